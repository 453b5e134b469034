// The checks that need the whole source tree: where files may be, and whether the build files and
// documents match the sources.
#include <algorithm>
#include <cctype>
#include <iterator>
#include <regex>
#include <set>
#include <utility>

#include "tests/tidy/rules.hpp"

namespace mainstay::tidy {

namespace {

const SourceFile* find(const Tree& tree, std::string_view path) {
  const auto at = std::lower_bound(
      tree.begin(), tree.end(), path,
      [](const SourceFile& file, std::string_view wanted) { return file.path < wanted; });
  return at != tree.end() && at->path == path ? &*at : nullptr;
}

Table table_of(const Tree& tree, std::string_view path) {
  const SourceFile* file = find(tree, path);
  return file == nullptr ? Table{} : parse_table(file->text);
}

std::string trimmed(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r");
  if (first == std::string_view::npos) return {};
  return std::string{text.substr(first, text.find_last_not_of(" \t\r") - first + 1)};
}

// Returns whether the source map (docs/architecture.md) must list `folder`. It lists all folders of
// the node's code, and only the upper levels of the other folders.
bool needs_row(const std::string& folder) {
  return in_folder(folder, "runtime") || in_folder(folder, "actors") ||
         std::count(folder.begin(), folder.end(), '/') <= (folder.starts_with('.') ? 0 : 1);
}

std::set<std::string> folders_of(const Tree& tree) {
  std::set<std::string> folders;
  for (const SourceFile& file : tree)
    for (auto at = file.path.find('/'); at != std::string::npos; at = file.path.find('/', at + 1))
      folders.insert(file.path.substr(0, at));
  return folders;
}

// Adds "Suite.Test" to `tests` for a line such as "TEST_F(Suite, Test) {".
void add_test_of(const std::string& line, std::set<std::string>& tests) {
  const std::size_t open = line.find('(');
  const std::size_t comma = line.find(", ", open);
  const std::size_t close = line.find(')', comma);
  if (line.rfind("TEST", 0) != 0 || close == std::string::npos) return;
  tests.insert(line.substr(open + 1, comma - open - 1) + "." +
               line.substr(comma + 2, close - comma - 2));
}

// Adds "Suite.test_name" to `tests` for a line "def test_name(self):" inside "class Suite(...):".
// `suite` carries the class name from line to line.
void add_python_test_of(const std::string& line, std::string& suite, std::set<std::string>& tests) {
  const std::size_t open = line.find('(');
  if (open == std::string::npos) return;
  if (line.rfind("class ", 0) == 0) suite = line.substr(6, open - 6);
  if (line.rfind("    def test_", 0) == 0) tests.insert(suite + "." + line.substr(8, open - 8));
}

void add_tests_of(const SourceFile& file, std::set<std::string>& tests) {
  for (const std::string& line : file.code) add_test_of(line, tests);
  std::string suite;
  if (file.path.ends_with(".py"))
    for (const std::string& line : file.lines) add_python_test_of(line, suite, tests);
}

std::vector<std::string> code_spans_in(const std::string& line) {
  std::vector<std::string> spans;
  for (std::size_t at = line.find('`'); at != std::string::npos; at = line.find('`', at)) {
    const std::size_t end = line.find('`', at + 1);
    if (end == std::string::npos) break;
    spans.push_back(line.substr(at + 1, end - at - 1));
    at = end + 1;
  }
  return spans;
}

// A test name has the form Suite.Test. File names and similar spans begin with a lower-case letter.
bool names_test(const std::string& span) {
  return std::isupper(static_cast<unsigned char>(span[0])) != 0 &&
         span.find('.') != std::string::npos;
}

}  // namespace

std::string to_string(const Finding& finding) {
  return finding.path + ":" + std::to_string(finding.line) + ": [" + finding.rule + "] " +
         finding.message;
}

Table parse_table(std::string_view text) {
  Table table;
  for (const std::string& line : make_source("table", std::string{text}).lines) {
    const std::size_t colon = line.find(':');
    if (line.empty() || line[0] == '#' || colon == std::string::npos) continue;
    table.push_back({trimmed(line.substr(0, colon)), trimmed(line.substr(colon + 1))});
  }
  return table;
}

Findings check_top_level(const Tree& tree) {
  static const std::set<std::string> folders{".ci",     ".github", "actors", "bench",
                                             "clients", "config",  "docs",   "release",
                                             "runtime", "schemas", "tests"};
  static const std::set<std::string> files{".clang-format",   ".clang-tidy",    ".gitignore",
                                           "CHANGELOG.md",    "CMakeLists.txt", "CMakePresets.json",
                                           "CONTRIBUTING.md", "LICENSE",        "README.md",
                                           "check",           "quickstart"};
  Findings findings;
  for (const SourceFile& file : tree) {
    const std::size_t slash = file.path.find('/');
    const bool known = slash == std::string::npos ? files.count(file.path) != 0
                                                  : folders.count(file.path.substr(0, slash)) != 0;
    if (!known)
      findings.push_back(
          {file.path, 0, "top level",
           "the top of the tree is closed: put it into the folder where a newcomer would look"});
  }
  return findings;
}

Findings check_source_map(const Tree& tree) {
  const std::string path = "docs/architecture.md";
  const SourceFile* page = find(tree, path);
  const std::set<std::string> folders = folders_of(tree);
  std::set<std::string> without_row = folders;
  Findings findings;
  for (std::size_t i = 0; page != nullptr && i < page->lines.size(); ++i) {
    bool is_row = page->lines[i].starts_with("| `");
    for (std::string name : code_spans_in(page->lines[i])) {
      if (name.ends_with('/')) name.pop_back();
      if (std::exchange(is_row, false)) {
        if (without_row.erase(name) == 0)
          findings.push_back(
              {path, i + 1, "source map",
               name + (folders.contains(name) ? " has a second row" : " is not a folder")});
      } else if (folders.contains(name.substr(0, name.find('/'))) && !folders.contains(name) &&
                 find(tree, name) == nullptr) {
        findings.push_back({path, i + 1, "source map", name + " does not exist"});
      }
    }
  }
  for (const std::string& folder : without_row)
    if (needs_row(folder)) findings.push_back({folder, 0, "source map", "needs a row in " + path});
  return findings;
}

Findings check_dead_files(const Tree& tree) {
  Findings findings;
  for (const SourceFile& file : tree) {
    if (!file.path.ends_with(".cpp")) continue;
    bool named = false;
    for (std::string folder = file.path; !named && folder.find('/') != std::string::npos;) {
      folder.erase(folder.rfind('/'));
      const SourceFile* lists = find(tree, folder + "/CMakeLists.txt");
      named = lists != nullptr &&
              lists->text.find(file.path.substr(folder.size() + 1)) != std::string::npos;
    }
    // Files in config/cmake are exempt, because the build system compiles them in other ways.
    if (!named && !in_folder(file.path, "config/cmake"))
      findings.push_back(
          {file.path, 0, "dead files", "is not built: name it in a CMakeLists.txt, or remove it"});
  }
  return findings;
}

Findings check_console_blocks(const Tree& tree, const Table& console) {
  Findings findings;
  std::set<std::string> listed;
  for (const Row& row : console) listed.insert(row.key);
  for (const SourceFile& file : tree) {
    if (!file.path.ends_with(".md")) continue;
    const bool has_block =
        std::any_of(file.lines.begin(), file.lines.end(),
                    [](const std::string& line) { return trimmed(line) == "```console"; });
    const bool is_listed = listed.erase(file.path) != 0;
    if (has_block && !is_listed)
      findings.push_back(
          {file.path, 0, "console",
           "shows commands: have a test run them and say so in tests/tidy/console.txt"});
    if (!has_block && is_listed)
      findings.push_back(
          {file.path, 0, "console", "shows no commands: take it out of tests/tidy/console.txt"});
  }
  for (const std::string& path : listed)
    findings.push_back(
        {path, 0, "console", "is in tests/tidy/console.txt and not in the tree: take it out"});
  return findings;
}

Findings check_evidence(const Tree& tree) {
  Findings findings;
  std::set<std::string> tests;
  for (const SourceFile& file : tree)
    if (in_folder(file.path, "tests")) add_tests_of(file, tests);
  const SourceFile* page = find(tree, "docs/testing.md");
  for (std::size_t i = 0; page != nullptr && i < page->lines.size(); ++i)
    for (const std::string& name : code_spans_in(page->lines[i]))
      if (names_test(name) && tests.count(name) == 0)
        findings.push_back({page->path, i + 1, "evidence", "there is no test " + name});
  return findings;
}

Findings check_old_versions(const Tree& tree) {
  const auto is_product = [](const SourceFile& file) {
    return in_folder(file.path, "runtime") || in_folder(file.path, "actors");
  };
  const std::regex typed{R"(constexpr (?:record::)?ClusterVersion (\w+) = (\d+);)"};
  // Some headers of runtime/record use the underlying type.
  const std::regex plain{R"(constexpr std::uint32_t (\w+_version) = (\d+);)"};
  std::map<std::string, int> versions;
  for (const SourceFile& file : tree)
    for (const std::string& line : file.code)
      if (std::smatch match;
          is_product(file) && line.contains("constexpr") &&
          (std::regex_search(line, match, typed) ||
           (in_folder(file.path, "runtime/record") && std::regex_search(line, match, plain))))
        versions[match.str(1)] = std::stoi(match.str(2));
  const int lowest_served = versions["version_floor"];
  versions.erase("version_floor");
  std::erase_if(versions, [&](const auto& version) { return version.second > lowest_served; });

  Findings findings;
  for (const SourceFile& file : tree) {
    if (!is_product(file) || in_folder(file.path, "runtime/record") ||
        in_folder(file.path, "runtime/replication/store") ||
        in_folder(file.path, "runtime/replication/wire"))
      continue;
    for (std::size_t i = 0; i < file.code.size(); ++i)
      for (const auto& [name, number] : versions)
        if (file.code[i].contains(name) &&
            std::regex_search(file.code[i], std::regex{"\\b" + name + "\\b"}))
          findings.push_back({file.path, i + 1, "old versions",
                              name + " is cluster version " + std::to_string(number) +
                                  ", which every serving node has: delete the branch. Only "
                                  "runtime/record, store and wire keep old rules, for replay"});
  }
  return findings;
}

Findings check_tree(const Tree& tree) {
  const Table layers = table_of(tree, "tests/tidy/layers.txt");
  const Table doors = table_of(tree, "tests/tidy/doors.txt");
  const SourceFile* headers = find(tree, "config/cmake/headers-supported.txt");
  const auto supported = headers == nullptr ? std::vector<std::string>{} : headers->lines;
  Findings all;
  const auto take = [&](Findings found) {
    std::move(found.begin(), found.end(), std::back_inserter(all));
  };
  for (const SourceFile& file : tree) {
    take(check_layers(file, layers));
    take(check_doors(file, doors, layers));
    take(check_example_adapter(file, supported));
    take(check_shape(file));
    take(check_words(file));
    take(check_catches(file));
    take(check_usings(file));
    take(check_terms(file));
  }
  take(check_layer_order(layers));
  take(check_kind_names(tree));
  take(check_top_level(tree));
  take(check_source_map(tree));
  take(check_dead_files(tree));
  take(check_links(tree));
  take(check_old_releases(tree));
  take(check_evidence(tree));
  take(check_old_versions(tree));
  take(check_console_blocks(tree, table_of(tree, "tests/tidy/console.txt")));

  for (const Row& row : table_of(tree, "tests/tidy/exceptions.txt")) {
    const auto excused = std::remove_if(all.begin(), all.end(), [&](const Finding& finding) {
      return finding.path + " " + finding.rule == row.key;
    });
    if (excused == all.end())
      all.push_back({row.key, 0, "exceptions",
                     "nothing to excuse: take it out of tests/tidy/exceptions.txt"});
    else
      all.erase(excused, all.end());
  }
  return all;
}

}  // namespace mainstay::tidy
