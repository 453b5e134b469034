// The integration adapters of a node as its configuration has them: the kinds that are built in,
// those of shared libraries, and the definitions in adapters.directory, which are taken over while
// the node runs.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/daemon/definition_files.hpp"
#include "runtime/daemon/libraries.hpp"
#include "runtime/daemon/settings_checks.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_notes.hpp"

namespace mainstay::daemon {

// One definition as a node reads it, without trying it out; for looking at its mappings.
struct OneAdapter {
  integration::AdapterDefinition definition;
  std::shared_ptr<const integration::AdapterKinds> kinds;  // with that of its library
};
// Errors: as the mistakes of AdapterFiles.
Result<OneAdapter> read_adapter(const std::string& file);
// Makes the adapter, and checks that it can do what its definition asks for.
Result<std::unique_ptr<integration::Adapter>> make_checked(
    const integration::AdapterDefinition& definition, const integration::AdapterKinds& kinds);

// Used by one thread, except for current().
class AdapterFiles {
 public:
  // "" has none. Errors: io_error (the directory cannot be read). The clock and `crashes`, which
  // may be null, must outlive it.
  static Result<std::unique_ptr<AdapterFiles>> open(std::string directory, const sys::Clock& clock,
                                                    const sys::CrashNotes* crashes = nullptr,
                                                    Libraries loader = {});

  // The definitions as they are now. Every definition is read with its mappings, and its adapter is
  // made once, so that a mistake shows now and not when another node dies; it concerns that adapter
  // alone.
  integration::DefinitionsPtr look();
  // The result of the last look. Thread-safe.
  integration::DefinitionsPtr current() const;
  // The files of a usable definition as they were when it was loaded, without secrets. Thread-safe.
  json::Value shown(const std::string& name) const;

 private:
  AdapterFiles(std::string directory, const sys::Clock& clock, const sys::CrashNotes* crashes);
  void read(const std::vector<std::string>& definitions);
  Result<void> load_library(const std::string& file, integration::Definitions& into);
  Result<void> take(const std::string& file, integration::Definitions& into);

  DefinitionFiles files_;
  const sys::CrashNotes* const crashes_;
  mutable std::mutex mutex_;  // guards writes to now_ and shown_, and reads by other threads
  integration::DefinitionsPtr now_;
  std::map<std::string, json::Value> shown_;
  std::set<std::string> libraries_;
  Libraries loader_;
  SettingsChecks checks_;
};

}  // namespace mainstay::daemon
