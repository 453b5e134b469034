// Implements `mainstay actor new`, which copies a template project from clients/actor and renames
// it for the chosen kind of actors.
#include <algorithm>
#include <filesystem>
#include <map>

#include "runtime/base/limits.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/new_file.hpp"
#include "runtime/tool/actor/actor_commands.hpp"
#include "runtime/tool/programs.hpp"

namespace mainstay::tool {

namespace {

struct ProjectOptions {
  std::string kind, language = "python", directory;
};

// Replaces the templates' placeholders with the kind. The placeholder is my-kind, or my_kind where
// a name cannot contain '-'.
std::string with_kind(std::string source, const std::string& kind) {
  std::string identifier = kind;
  std::ranges::replace(identifier, '-', '_');
  // An identifier cannot start with a digit.
  if (kind.front() <= '9') identifier.insert(0, "kind_");
  for (const auto& [mark, name] : {std::pair{"my_kind", identifier}, std::pair{"my-kind", kind}})
    for (std::size_t at = 0; (at = source.find(mark, at)) != std::string::npos; at += name.size())
      source.replace(at, std::string_view{mark}.size(), name);
  return source;
}

// Returns the project's files, as a map from file name to content.
Result<std::map<std::string, std::string>> project_files(const ProjectOptions& options) {
  TRY_ASSIGN(const sys::Path tool, this_program());
  std::map<std::string, std::string> files;
  sys::Path folder;
  for (const char* data : {"share", MAINSTAY_DATADIR}) {
    folder = tool.parent_path().parent_path() / data / "mainstay/actor" / options.language;
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator{folder, ignored}) {
      if (!entry.is_regular_file(ignored)) continue;
      TRY_ASSIGN(std::string source, sys::read_file(entry.path(), limits::mib));
      files[with_kind(entry.path().filename(), options.kind)] =
          with_kind(std::move(source), options.kind);
    }
    if (!files.empty()) return files;
  }
  return fail(Errc::not_found,
              "the template " + folder.string() + " is missing. Install the package mainstay");
}

Result<int> create_project(Run& run, const ProjectOptions& options) {
  TRY(cluster::mail::check_kind(options.kind));
  if (options.kind == "mainstay")
    return fail(Errc::invalid_argument, "the library uses the name 'mainstay'. Choose another one");
  TRY_ASSIGN(const auto files, project_files(options));
  const sys::Path directory = options.directory.empty() ? options.kind : options.directory;
  std::error_code ignored;
  json::Array names;
  for (const auto& [name, source] : files) {
    if (std::filesystem::exists(directory / name, ignored))
      return fail(Errc::already_exists,
                  (directory / name).string() + " exists. Choose another place with --directory");
    names.push_back(text(name));
  }
  TRY(sys::make_directory(std::filesystem::absolute(directory, ignored)));
  for (const auto& [name, source] : files) TRY(sys::write_new_file(directory / name, source, 0644));
  return print(run,
               json::Value::object({{"directory", text(directory.string())},
                                    {"files", json::Value::array(std::move(names))}}),
               "created the project. " + (directory / "README.md").string() +
                   " shows how to test and deploy it");
}

}  // namespace

void add_actor_new_command(CLI::App& actor, Run& run) {
  const auto options = std::make_shared<ProjectOptions>();
  CLI::App* command = actor.add_subcommand(
      "new", "Create a project with a working actor, its definition and a unit test.");
  command->add_option("kind", options->kind, "Name of the new kind of actors.")->required();
  command->add_option("--language", options->language, "Language of the project.")
      ->check(CLI::IsMember({"python", "cpp"}))
      ->capture_default_str();
  command->add_option("--directory", options->directory,
                      "Directory for the project. The default is the name of the kind.");
  on(run, command, [&run, options] { return create_project(run, *options); });
}

}  // namespace mainstay::tool
