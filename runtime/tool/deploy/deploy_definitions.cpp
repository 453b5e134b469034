#include "runtime/tool/deploy/deploy_definitions.hpp"

#include <map>

#include "runtime/tool/deploy/deploy_folder.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

Result<std::vector<fs::path>> gathered_files(const fs::path& directory) {
  std::vector<fs::path> files;
  std::error_code error;
  for (fs::recursive_directory_iterator at{directory, error}, end; !error && at != end;
       at.increment(error))
    if (at->is_regular_file(error)) files.push_back(at->path().lexically_relative(directory));
  if (error) return Failure{sys::system_error("list", directory, error.value())};
  return files;
}

Result<void> copy_both_directories(const fs::path& from, const fs::path& to) {
  std::error_code error;
  for (const char* name : {"services", "adapters"})
    if (fs::is_directory(from / name, error)) TRY(copy_definitions(from / name, to / name));
  return {};
}

// Removes the services that each region defines for itself (backup, drill and region), and the
// files that only they refer to.
Result<void> remove_regional_services(const fs::path& directory) {
  TRY_ASSIGN(const auto files, gathered_files(directory));
  std::string regional_json, remaining_json;
  for (const fs::path& file : files) {
    if (file.extension() != ".toml" && file.extension() != ".conf") continue;
    const json::Value definition = read_toml_file(directory / file).value_or(json::Value::object());
    const std::string kind = text_of(definition, "kind");
    const bool is_regional = file.parent_path() == "services" &&
                             (kind == "backup" || kind == "drill" || kind == "region");
    (is_regional ? regional_json : remaining_json) += json::to_text(definition);
    if (is_regional) TRY(sys::remove_durably(directory / file));
  }
  // References are found by searching the definitions' JSON text for a string that ends with the
  // file's name.
  for (const fs::path& file : files) {
    const std::string name = file.filename().string() + "\"";
    if (regional_json.find("/" + name) != std::string::npos &&
        remaining_json.find(name) == std::string::npos)
      TRY(sys::remove_durably(directory / file));
  }
  return {};
}

}  // namespace

Result<void> gather_definitions(const fs::path& own, const fs::path& shared, const fs::path& to) {
  TRY(sys::make_directory(to));
  if (shared.empty()) return copy_both_directories(own, to);
  if (!fs::exists(shared / "services"))
    return fail(Errc::not_found, "this region gets its definitions from " + shared.string() +
                                     ", but they are missing. Restore that directory");
  TRY(copy_both_directories(shared, to));
  TRY(remove_regional_services(to));
  TRY_ASSIGN(const auto files, gathered_files(to));
  std::map<fs::path, json::Value> merged;
  for (const fs::path& file : files) {
    if (!fs::exists(own / file)) continue;
    // The copy of the shared file is removed so that the site's own file can replace it even if it
    // is read-only.
    TRY(sys::remove_durably(to / file));
    if (file.extension() != ".toml") continue;
    TRY_ASSIGN(merged[file], read_toml_file(shared / file));
    TRY_ASSIGN(const json::Value differences, read_toml_file(own / file));
    json::merge(merged[file], differences);
  }
  TRY(copy_both_directories(own, to));
  for (const auto& [file, definition] : merged)
    TRY(sys::write_file_durably(to / file, toml_text_of(definition)));
  return {};
}

std::set<std::string> paths_named_in(const fs::path& definitions) {
  std::set<std::string> paths;
  for (const fs::path& file : gathered_files(definitions).value_or(std::vector<fs::path>{})) {
    if (file.extension() != ".toml" && file.extension() != ".conf") continue;
    const std::string all =
        json::to_text(read_toml_file(definitions / file).value_or(json::Value::object()));
    for (std::size_t at = 0; (at = all.find("\"/etc/mainstay/", at)) != std::string::npos;) {
      ++at;
      paths.insert(all.substr(at, all.find('"', at) - at));
    }
  }
  return paths;
}

}  // namespace mainstay::tool
