// Checks each #include against the allowed dependencies between folders (layers.txt), on
// third-party libraries (doors.txt) and on the supported headers.
#include <algorithm>
#include <set>
#include <sstream>

#include "tests/tidy/rules.hpp"

namespace mainstay::tidy {

namespace {

struct Include {
  std::size_t line = 0;
  std::string path;
  bool quoted = false;
};

std::vector<Include> includes_of(const SourceFile& file) {
  std::vector<Include> includes;
  for (std::size_t i = 0; i < file.code.size(); ++i) {
    // Quoted paths are blanked out in `code`, so it only shows whether the #include is real code.
    // The path is read from the original line.
    const std::size_t at = file.code[i].find_first_not_of(' ');
    if (at == std::string::npos || file.code[i].compare(at, 8, "#include") != 0) continue;
    const std::string& line = file.lines[i];
    const std::size_t open = line.find_first_of("<\"", at + 8);
    const std::size_t close = line.find_first_of(">\"", open + 1);
    if (open == std::string::npos || close == std::string::npos) continue;
    includes.push_back({i + 1, line.substr(open + 1, close - open - 1), line[open] == '"'});
  }
  return includes;
}

const Row* row_of(const Table& table, std::string_view key) {
  const auto at =
      std::find_if(table.begin(), table.end(), [&](const Row& row) { return row.key == key; });
  return at == table.end() ? nullptr : &*at;
}

// Returns the innermost folder of `path` that has its own row in `layers`. If there is none,
// returns the path's first two components.
std::string folder_of(const Table& layers, std::string_view path) {
  for (std::size_t end = path.rfind('/'); end != std::string_view::npos && end > 0;
       end = path.rfind('/', end - 1))
    if (row_of(layers, path.substr(0, end)) != nullptr) return std::string{path.substr(0, end)};
  return std::string{path.substr(0, path.find('/', path.find('/') + 1))};
}

const Row* layer_of(const Table& layers, const std::string& folder) {
  if (const Row* own = row_of(layers, folder)) return own;
  return in_folder(folder, "actors") ? row_of(layers, "actors/<x>") : nullptr;
}

// Returns whether one of the folders that `row` lists covers the file `path`. A folder covers its
// subfolders, except those with their own row in `layers`. "folder/*" covers those too.
bool covers(const Table& layers, const Row& row, std::string_view path) {
  if (row.value == "*") return true;
  const std::string owner = folder_of(layers, path);
  std::istringstream folders{row.value};
  for (std::string folder; folders >> folder;) {
    const bool with_subfolders = folder.ends_with("/*");
    if (with_subfolders) folder.resize(folder.size() - 2);
    if (in_folder(path, folder) && (with_subfolders || in_folder(folder, owner))) return true;
  }
  return false;
}

// Returns the layer of `folder`, which is a folder directly under runtime or a top-level folder.
std::string top_of(const std::string& folder) {
  constexpr std::string_view runtime = "runtime/";
  return folder.substr(0, folder.find('/', folder.starts_with(runtime) ? runtime.size() : 0));
}

// An actor in actors/x may include another actor's interface header, actors/y/y_api.hpp.
bool is_api_of_another(const std::string& folder, const std::string& target_folder,
                       const std::string& target) {
  if (!in_folder(folder, "actors") || !in_folder(target_folder, "actors") || folder == "actors/kit")
    return false;
  return target ==
         target_folder + "/" + target_folder.substr(target_folder.find('/') + 1) + "_api.hpp";
}

}  // namespace

Findings check_layers(const SourceFile& file, const Table& layers) {
  Findings findings;
  const std::string folder = folder_of(layers, file.path);
  const Row* layer = layer_of(layers, folder);
  for (const Include& include : includes_of(file)) {
    if (!include.quoted) continue;
    const std::string target = folder_of(layers, include.path);
    const auto report = [&](const std::string& message) {
      findings.push_back({file.path, include.line, "layers", message});
    };
    if (layer_of(layers, target) == nullptr) {
      report("\"" + include.path +
             "\" is not a path from the top of the tree to a folder of tests/tidy/layers.txt: "
             "write it in full");
    } else if (layer == nullptr) {
      report(folder + " has no row in tests/tidy/layers.txt: say there what it may include");
    } else if (target != folder && !covers(layers, *layer, include.path) &&
               !is_api_of_another(folder, target, include.path)) {
      report(folder + " may not include " + include.path +
             " (tests/tidy/layers.txt: " + layer->key + " : " + layer->value +
             "): move the code down, or give the lower layer an interface");
    }
  }
  return findings;
}

Findings check_layer_order(const Table& layers) {
  Findings findings;
  std::set<std::string> reached;
  std::string current;
  for (const Row& row : layers) {
    const auto report = [&](const std::string& message) {
      findings.push_back({"tests/tidy/layers.txt", 0, "layer order", row.key + message});
    };
    const std::string top = top_of(row.key);
    if (top != current && !reached.insert(top).second) report(" must stand with " + top);
    current = top;
    if (top == "tests" || top == "bench") continue;
    std::istringstream folders{row.value};
    for (std::string folder; folders >> folder;)
      if (!reached.contains(top_of(folder)))
        report(" may not permit " + folder + ", which is not in this or an earlier layer");
  }
  return findings;
}

Findings check_doors(const SourceFile& file, const Table& doors, const Table& layers) {
  Findings findings;
  if (in_folder(file.path, "tests") || in_folder(file.path, "bench")) return findings;
  for (const Include& include : includes_of(file)) {
    for (const Row& door : doors) {
      const bool whole_name = door.key.back() != '/' && include.path != door.key &&
                              include.path.compare(0, door.key.size() + 1, door.key + "/") != 0 &&
                              include.path != door.key + ".hpp" && include.path != door.key + ".h";
      if (include.path.compare(0, door.key.size(), door.key) != 0 || whole_name) continue;
      if (!covers(layers, door, file.path))
        findings.push_back({file.path, include.line, "doors",
                            include.path + " may be included only in: " +
                                (door.value.empty() ? "tests bench" : door.value) +
                                " (tests/tidy/doors.txt): go through that folder's interface"});
    }
  }
  return findings;
}

Findings check_example_adapter(const SourceFile& file, const std::vector<std::string>& supported) {
  constexpr std::string_view folder = "actors/adapters/tryton";
  Findings findings;
  if (!in_folder(file.path, folder)) return findings;
  for (const Include& include : includes_of(file))
    if (include.quoted && !in_folder(include.path, folder) &&
        !std::ranges::contains(supported, include.path))
      findings.push_back({file.path, include.line, "supported",
                          include.path +
                              " is not in config/cmake/headers-supported.txt: this adapter may "
                              "use only what a user's adapter can"});
  return findings;
}

}  // namespace mainstay::tidy
