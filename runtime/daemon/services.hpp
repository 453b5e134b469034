// Loads a node's services from the definitions in services.directory, and reloads them while the
// node runs. A service's kind is either built in or comes from a shared library.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/kit/service.hpp"
#include "actors/service_host/definition.hpp"
#include "runtime/base/result.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/daemon/definition_files.hpp"
#include "runtime/daemon/libraries.hpp"
#include "runtime/daemon/settings_checks.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_notes.hpp"

namespace mainstay::daemon {

// Only one thread may use this class.
class ServiceFiles {
 public:
  // Loads the definitions in `directory`. If that is "", there are none. Fails with `io_error` if
  // the directory cannot be read. `clock` and `crashes` must outlive the object. `crashes` may be
  // null.
  static Result<std::unique_ptr<ServiceFiles>> open(std::string directory, const sys::Clock& clock,
                                                    sys::CrashNotes* crashes = nullptr,
                                                    Libraries loader = {});

  // Reloads changed files and returns the current definitions.
  service_host::DefinitionsPtr poll();

 private:
  struct Library {
    service::Kinds kinds;
    sys::CodeRange code;
  };

  ServiceFiles(std::string directory, const sys::Clock& clock, sys::CrashNotes* crashes)
      : files_{"services.directory", std::move(directory), clock, placement::actors_subdirectory},
        crashes_{crashes} {}
  // Loads all these definition files, and makes the result the current definitions (`now_`).
  void read(const std::vector<std::string>& definitions);
  // Reads and checks one definition file, and adds the definition to `into`.
  Result<void> take(const std::string& file, service_host::Definitions& into);
  // Loads the library into `libraries_`, unless its current build is already there. The path ""
  // gives the built-in kinds.
  Result<void> load_library(const std::string& path);

  DefinitionFiles files_;
  sys::CrashNotes* const crashes_;
  service_host::DefinitionsPtr now_ = std::make_shared<const service_host::Definitions>();
  std::map<std::string, Library> libraries_;
  Libraries loader_;
  // Runs a library's check of the settings on another thread, with a timeout.
  SettingsChecks checks_;
};

}  // namespace mainstay::daemon
