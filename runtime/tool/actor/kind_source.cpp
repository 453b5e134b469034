// The path decides what is collected:
//
//   A directory    The kinds that its definitions name, each with all files of the directory.
//                  Without definitions, the directory must have exactly one program.
//   A definition   That kind, with all files of its directory.
//   A program      The kinds that it serves, with the program and the files that it loads.
#include "runtime/tool/actor/kind_source.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/actor/deployed_program.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/tool/actor/program_probe.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t source_files_max = 20'000;
constexpr std::size_t source_bytes_max = 1'024 * limits::mib;
constexpr const char* python_library_name = "mainstay_actor.py";

// The files to collect, by their relative paths in the installed program.
using SourcePaths = std::map<std::string, fs::path>;

bool source_exists(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

bool is_source_file(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored);
}

bool is_cmake_build(const fs::path& directory) {
  return source_exists(directory / "CMakeCache.txt");
}

bool is_startable(const fs::path& file) {
  std::error_code ignored;
  const bool is_executable =
      (fs::status(file, ignored).permissions() & fs::perms::owner_exec) != fs::perms::none;
  return is_source_file(file) && (file.extension() == ".py" || is_executable);
}

// Returns the entries without hidden ones and editors' backups, as `mainstay deploy` does.
Result<std::set<fs::path>> source_entries(const fs::path& directory) {
  std::set<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator at{directory, error}, end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename().string();
    if (!name.starts_with('.') && !name.ends_with('~') && name != "__pycache__")
      entries.insert(at->path());
  }
  if (error) return Failure{sys::system_error("list", directory, error.value())};
  return entries;
}

// Adds the files below `directory`, except for build directories and virtual environments.
// `excluded` also receives the directories above, so that symbolic links cannot lead in a circle.
Result<void> add_source_tree(const fs::path& directory, const fs::path& name,
                             std::set<fs::path> excluded, SourcePaths& paths) {
  std::error_code ignored;
  excluded.insert(fs::canonical(directory, ignored));
  TRY_ASSIGN(const auto entries, source_entries(directory));
  for (const fs::path& entry : entries) {
    if (is_source_file(entry))
      paths[(name / entry.filename()).string()] = entry;
    else if (fs::is_directory(entry, ignored) &&
             !excluded.contains(fs::canonical(entry, ignored)) && !is_cmake_build(entry) &&
             !source_exists(entry / "pyvenv.cfg"))
      TRY(add_source_tree(entry, name / entry.filename(), excluded, paths));
    if (paths.size() > source_files_max)
      return fail(Errc::too_large,
                  fmt::format("the directory has more than {} files. Give the path of the program, "
                              "or move it to a directory of its own",
                              source_files_max));
  }
  return {};
}

// Adds the file that a word of a command names in a CMake build directory. The word may include
// that directory, as in "build/tally", or be relative to it, as in "./tally".
Result<void> add_built_file(const fs::path& directory, const std::string& word,
                            SourcePaths& paths) {
  const fs::path name = fs::path{word}.lexically_normal();
  if (name.empty() || name.is_absolute() || *name.begin() == "..") return {};
  if (is_source_file(directory / name)) {
    paths[name.string()] = directory / name;
    return {};
  }
  TRY_ASSIGN(const auto entries, source_entries(directory));
  for (const fs::path& build : entries) {
    if (!is_cmake_build(build) || !is_source_file(build / name)) continue;
    const auto [known, is_new] = paths.try_emplace(name.string(), build / name);
    if (!is_new && known->second != build / name)
      return fail(Errc::conflict, fmt::format("both {} and {} exist. Deploy one of these paths",
                                              known->second.string(), (build / name).string()));
  }
  return {};
}

// Reads the files. Python code gets the library, unless it brings its own copy.
Result<SourceFiles> read_source_files(SourcePaths paths) {
  if (std::ranges::any_of(paths, [](const auto& one) { return one.first.ends_with(".py"); })) {
    TRY_ASSIGN(const fs::path library, python_library_directory());
    paths.try_emplace(python_library_name, library / python_library_name);
  }
  SourceFiles files;
  std::size_t bytes = 0;
  for (const auto& [name, path] : paths) {
    std::error_code ignored;
    bytes += fs::file_size(path, ignored);
    if (bytes > source_bytes_max)
      return fail(Errc::too_large, "the files exceed 1 GiB at " + path.string() +
                                       ". Keep large data outside the program's directory");
    TRY_ASSIGN(files[name].content, sys::read_file(path, source_bytes_max));
    files[name].permissions = fs::status(path, ignored).permissions();
  }
  return files;
}

// Returns the command for a single program, which is installed under its file name. A definition
// that names the program keeps its other words, such as the interpreter and the arguments.
std::vector<std::string> command_for_file(const fs::path& file, const json::Value& definition) {
  const std::string own = "./" + file.filename().string();
  std::vector<std::string> command = command_in_definition(definition);
  // A deployed command begins with `env -C VERSION`.
  if (!actor::deployed_version(command).empty())
    command.erase(command.begin(), command.begin() + 3);
  const auto word = std::ranges::find_if(
      command, [&file](const fs::path& one) { return one.filename() == file.filename(); });
  if (word != command.end()) {
    *word = own;
    return command;
  }
  if (file.extension() == ".py") return {"python3", own};
  return {own};
}

// Starts a program to learn its kinds. If it cannot start by itself, it may need the interpreter or
// the arguments of a definition next to it.
Result<ProbedProgram> probe_file(const SourceRequest& request, const fs::path& file) {
  const fs::path directory = file.parent_path();
  std::set<std::vector<std::string>> tried{command_for_file(file, {})};
  auto probed = probe_program(directory, *tried.begin(), request.search_path);
  if (probed) return probed;
  TRY_ASSIGN(auto entries, source_entries(directory));
  if (is_cmake_build(directory))
    entries.merge(source_entries(directory.parent_path()).value_or(std::set<fs::path>{}));
  for (const fs::path& entry : entries) {
    if (probed || entry.extension() != ".toml") continue;
    const auto command = command_for_file(file, read_toml_file(entry).value_or(json::Value{}));
    if (tried.insert(command).second)
      probed = probe_program(directory, command, request.search_path);
  }
  return probed;
}

void add_loaded_files(const fs::path& directory, const ProbedProgram& probed, SourcePaths& paths) {
  for (const std::string& reported : probed.files) {
    const fs::path loaded = directory / reported;
    const fs::path name = loaded.lexically_normal().lexically_relative(directory);
    if (is_source_file(loaded) && !name.empty() && *name.begin() != "..") paths[name] = loaded;
  }
}

// `paths` has the files to deploy besides those that the program loads.
Result<std::vector<KindSource>> collect_program(const SourceRequest& request, const fs::path& file,
                                                SourcePaths paths) {
  if (!is_startable(file))
    return fail(Errc::invalid_argument,
                file.string() +
                    " is neither a Python script nor an executable. Give the path of "
                    "a built program, of its definition or of its directory");
  const fs::path directory = file.parent_path();
  TRY_ASSIGN(ProbedProgram probed, probe_file(request, file));
  if (!request.kind.empty()) probed.kinds = {request.kind};
  if (probed.kinds.empty())
    return fail(Errc::invalid_argument,
                file.string() + " does not name its kinds. Use --kind, or deploy its definition");
  paths[file.filename().string()] = file;
  add_loaded_files(directory, probed, paths);
  std::vector<KindSource> kinds;
  for (const std::string& kind : probed.kinds) {
    TRY(cluster::mail::check_kind(kind));
    TRY_ASSIGN(const json::Value definition, definition_beside(file, kind));
    json::Value naming = definition;
    if (definition.is(json::Type::null)) {
      TRY_ASSIGN(naming, read_toml_file(request.installed / (kind + ".toml")));
    }
    const std::vector<std::string> command = command_for_file(file, naming);
    // With its arguments, the program may load further files. The command may fail here and still
    // work on the nodes, for example if only they have its interpreter.
    if (command != command_for_file(file, {}))
      if (const auto own = probe_program(directory, command, request.search_path))
        add_loaded_files(directory, *own, paths);
    kinds.push_back({kind, definition, command, {}});
  }
  TRY_ASSIGN(const SourceFiles files, read_source_files(std::move(paths)));
  for (KindSource& one : kinds) one.files = files;
  return kinds;
}

Result<fs::path> only_program_in(const fs::path& directory) {
  TRY_ASSIGN(auto programs, source_entries(directory));
  std::erase_if(programs, [](const fs::path& file) {
    return !is_startable(file) || file.filename() == python_library_name;
  });
  if (programs.size() == 1) return *programs.begin();
  return fail(Errc::invalid_argument,
              fmt::format("{} has {} programs and no definition. Give the path of the program, or "
                          "add a file KIND.toml that sets settings.program",
                          directory.string(), programs.size()));
}

// A definition is a .toml file that sets settings.program. Other .toml files are data.
Result<std::vector<KindSource>> collect_directory(const SourceRequest& request,
                                                  const fs::path& directory) {
  SourcePaths paths;
  TRY(add_source_tree(directory, {}, request.excluded, paths));
  TRY_ASSIGN(const auto entries, source_entries(directory));
  std::vector<KindSource> kinds;
  for (const fs::path& file : entries) {
    if (file.extension() != ".toml") continue;
    TRY_ASSIGN(const json::Value table, read_toml_file(file));
    if (json::find(table, "/settings/program") == nullptr) continue;
    paths.erase(file.filename().string());
    if (request.kind.empty() || request.kind == file.stem())
      kinds.push_back({file.stem().string(), table, command_in_definition(table), {}});
  }
  if (kinds.empty()) {
    TRY_ASSIGN(const fs::path program, only_program_in(directory));
    return collect_program(request, program, std::move(paths));
  }
  for (KindSource& one : kinds) {
    SourcePaths own = paths;
    for (const std::string& word : one.command) TRY(add_built_file(directory, word, own));
    TRY_ASSIGN(one.files, read_source_files(std::move(own)));
  }
  return kinds;
}

}  // namespace

Result<std::vector<KindSource>> collect_kinds(const SourceRequest& request) {
  std::error_code error;
  const fs::path path = fs::canonical(request.path, error);
  if (error) return Failure{sys::system_error("read", request.path, error.value())};
  if (fs::is_directory(path, error)) return collect_directory(request, path);
  if (path.extension() != ".toml") return collect_program(request, path, {});
  SourceRequest one_kind = request;
  one_kind.kind = path.stem().string();
  return collect_directory(one_kind, path.parent_path());
}

Result<json::Value> definition_beside(const sys::Path& program, const std::string& kind) {
  const fs::path directory = program.parent_path(), name = kind + ".toml";
  if (source_exists(directory / name)) return read_toml_file(directory / name);
  if (is_cmake_build(directory) && source_exists(directory.parent_path() / name))
    return read_toml_file(directory.parent_path() / name);
  return json::Value{};
}

std::vector<std::string> command_in_definition(const json::Value& definition) {
  const json::Value* settings = definition.find("settings");
  return settings == nullptr ? std::vector<std::string>{} : strings_at(*settings, "program");
}

}  // namespace mainstay::tool
