// A service definition is loaded in these steps (ServiceFiles::take()):
//
//   1. DefinitionFiles (`files_`) reads the file, and watches it for changes.
//   2. service_definition_of() parses it.
//   3. Libraries (`loader_`) opens the definition's shared library, if it is new or rebuilt.
//   4. The service's kind (`made_by`) is looked up, and checks the settings.
//
// take_each() repeats this for every file. If a file is invalid, it records the error and keeps the
// previous definition. sys::CrashNotes (`crashes_`) records which service has crashed the process.
#include "runtime/daemon/services.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <utility>

#include <dlfcn.h>

#include "actors/backup/repository_access.hpp"
#include "actors/services/services.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/daemon/content_hash.hpp"

namespace mainstay::daemon {

namespace {

// Lets the opened library register its service kinds. Returns the addresses at which the library is
// loaded, so that a crash inside it can be attributed to its service.
Result<sys::CodeRange> load_kinds(void* library, const std::string& path, service::Kinds& kinds) {
  const auto* release = static_cast<const char* const*>(dlsym(library, "mainstay_service_release"));
  const auto add = reinterpret_cast<service::AddServices>(dlsym(library, "mainstay_add_services"));
  if (release == nullptr || add == nullptr)
    return fail(Errc::unsupported, "library '" + path +
                                       "' is not a service library: its source code must register "
                                       "the services with the macro MAINSTAY_SERVICES(…)");
  if (std::string_view{*release} != service::interface_release)
    return fail(Errc::wrong_version, "library '" + path +
                                         "' was built for the service interface of release " +
                                         *release + ", but this node requires " +
                                         service::interface_release + ". Rebuild the library");
  add(kinds);
  dl_find_object loaded{};
  if (_dl_find_object(reinterpret_cast<void*>(add), &loaded) != 0) return sys::CodeRange{};
  return sys::CodeRange{reinterpret_cast<std::uintptr_t>(loaded.dlfo_map_start),
                        reinterpret_cast<std::uintptr_t>(loaded.dlfo_map_end)};
}

// Parses a definition. `is_in_actors` is true for a file in the subdirectory "actors". Definitions
// of durable actors must be in that subdirectory, and all other services must be outside it.
Result<service_host::Definition> service_definition_of(const sys::Path& path, json::Value table,
                                                       bool is_in_actors) {
  if (is_in_actors && table.find("kind") == nullptr)
    table.set("kind", json::Value::string(placement::actor_kind));
  TRY_ASSIGN(auto definition, service_host::parse_definition(path.stem().string(), table));
  if (definition.runs_actors() != is_in_actors)
    return fail(
        Errc::invalid_argument,
        is_in_actors
            ? "this directory is only for durable actors. Move the file to its parent directory"
            : "move this file to the subdirectory 'actors', where durable actors are defined");
  definition.directory = std::filesystem::absolute(path.parent_path()).string();
  return definition;
}

}  // namespace

Result<std::unique_ptr<ServiceFiles>> ServiceFiles::open(std::string directory,
                                                         const sys::Clock& clock,
                                                         sys::CrashNotes* crashes,
                                                         Libraries loader) {
  std::unique_ptr<ServiceFiles> files{new ServiceFiles{std::move(directory), clock, crashes}};
  files->loader_ = std::move(loader);
  TRY_ASSIGN(const auto definitions, files->files_.open());
  files->read(definitions);
  return files;
}

service_host::DefinitionsPtr ServiceFiles::poll() {
  if (const auto definitions = files_.poll(!now_->mistakes.empty())) read(*definitions);
  return now_;
}

void ServiceFiles::read(const std::vector<std::string>& definitions) {
  auto next = std::make_shared<service_host::Definitions>();
  // Leave out each actors/NAME.toml for which a service NAME.toml exists, and report the clash as a
  // configuration error (`mistakes`). The file is still read, so that it is watched for changes.
  std::vector<std::string> distinct;
  for (const std::string& file : definitions) {
    const sys::Path path{file}, service = path.parent_path().parent_path() / path.filename();
    const auto is_service = [&service](const std::string& other) { return service == other; };
    if (!files_.is_in_subdirectory(path) || std::ranges::none_of(definitions, is_service))
      distinct.push_back(file);
    else if (files_.read(file))
      next->mistakes.emplace(
          path.stem().string(),
          file + ": " + service.string() + " has the same name. Rename or remove one of them");
  }
  take_each(distinct, *now_, *next,
            [this](const std::string& file, service_host::Definitions& into) {
              return take(file, into);
            });
  now_ = std::move(next);
}

Result<void> ServiceFiles::take(const std::string& file, service_host::Definitions& into) {
  TRY_ASSIGN(const std::string text, files_.read(file));
  TRY_ASSIGN(const json::Value table, config::read_table(file, text));
  const sys::Path path{file};
  const auto good = [&]() -> Result<void> {
    TRY_ASSIGN(service_host::Definition definition,
               service_definition_of(path, table, files_.is_in_subdirectory(path)));
    const std::string library =
        definition.library.empty() ? "" : (path.parent_path() / definition.library).string();
    // load_contained() turns an exception into an error, and skips a service whose loading has
    // crashed this node before.
    TRY(sys::load_contained(crashes_, definition.name, [&] { return load_library(library); }));
    const std::string hash = content_hash(table, {}, loader_.version_of(library));
    // An unchanged definition with an unchanged library keeps its object, so that the running
    // service is not restarted.
    if (const auto known = find_definition(*now_, definition.name);
        known && known->hash == definition.hash && known->content().hash == hash) {
      into.usable.push_back(known);
      return {};
    }
    const auto load = [&]() -> Result<void> {
      const Library& loaded = libraries_.at(library);
      TRY_ASSIGN(definition.made_by, loaded.kinds.find(definition.kind));
      const auto check = std::bind_front(definition.made_by.check, definition.settings);
      // The library's check of the settings could hang, so `checks_` runs it on another thread with
      // a timeout.
      TRY(library.empty() ? check() : checks_.run(file + definition.hash + hash, check));
      if (crashes_ != nullptr) crashes_->set_library(definition.name, loaded.code);
      return {};
    };
    TRY(sys::load_contained(crashes_, definition.name, load));
    definition.content = [hash] { return placement::Content{hash}; };
    if (library.empty())
      definition.access_test =
          std::bind_front(services::repository_test, definition.kind, definition.settings);
    into.usable.push_back(std::make_shared<const service_host::Definition>(std::move(definition)));
    return {};
  }();
  if (!good) return fail(good.error().code, file + ": " + good.error().message);
  return {};
}

Result<void> ServiceFiles::load_library(const std::string& path) {
  if (path.empty() ? libraries_.contains(path) : !loader_.must_load(path, files_)) return {};
  Library library;
  if (path.empty()) {
    services::add_built_in_kinds(library.kinds);
  } else {
    const auto accept = [&](void* handle) -> Result<void> {
      TRY_ASSIGN(library.code, load_kinds(handle, path, library.kinds));
      return {};
    };
    TRY(loader_.load(path, accept));
  }
  libraries_[path] = std::move(library);
  return {};
}

}  // namespace mainstay::daemon
