// The services of a node as its configuration has them: the kinds that are built in, those of
// shared libraries, and the definitions in services.directory, which are taken over while the node
// runs.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/kit/service.hpp"
#include "actors/service_host/definition.hpp"
#include "runtime/base/result.hpp"
#include "runtime/daemon/definition_files.hpp"
#include "runtime/daemon/libraries.hpp"
#include "runtime/daemon/settings_checks.hpp"
#include "runtime/placement/shards.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_notes.hpp"

namespace mainstay::daemon {

// Used by one thread.
class ServiceFiles {
 public:
  // "" has none. Errors: io_error (the directory cannot be read). The clock and `crashes`, which
  // may be null, must outlive it.
  static Result<std::unique_ptr<ServiceFiles>> open(std::string directory, const sys::Clock& clock,
                                                    sys::CrashNotes* crashes = nullptr,
                                                    Libraries loader = {});

  // The definitions as they are now.
  service_host::DefinitionsPtr look();

 private:
  struct Library {
    service::Kinds kinds;
    sys::CodeRange code;
  };

  ServiceFiles(std::string directory, const sys::Clock& clock, sys::CrashNotes* crashes)
      : files_{"services.directory", std::move(directory), clock, placement::actors_subdirectory},
        crashes_{crashes} {}
  void read(const std::vector<std::string>& definitions);
  Result<void> take(const std::string& file, service_host::Definitions& into);
  // Loads a library once. The path "" gives the built-in kinds.
  Result<Library> library_at(const std::string& path);

  DefinitionFiles files_;
  sys::CrashNotes* const crashes_;
  service_host::DefinitionsPtr now_ = std::make_shared<const service_host::Definitions>();
  std::map<std::string, Library> libraries_;
  Libraries loader_;
  SettingsChecks checks_;
};

}  // namespace mainstay::daemon
