// Loads a node's integration adapters from the definitions in adapters.directory, and reloads them
// while the node runs. An adapter's kind is either built in or comes from a shared library.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/daemon/definition_files.hpp"
#include "runtime/daemon/libraries.hpp"
#include "runtime/daemon/settings_checks.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_notes.hpp"

namespace mainstay::daemon {

// One parsed adapter definition whose adapter has not been instantiated. It is used to test
// mappings.
struct OneAdapter {
  integration::AdapterDefinition definition;
  // The built-in kinds and those of the definition's library.
  std::shared_ptr<const integration::AdapterKinds> kinds;
};
// Reads one definition file. It fails with the same configuration errors that AdapterFiles reports.
Result<OneAdapter> read_adapter(const std::string& file);
// Creates the adapter, and checks that it supports the features that its definition uses. If
// required settings are missing, it fails with MissingDeclarations::code, and lists all of them.
Result<std::unique_ptr<integration::ExtendedAdapter>> make_checked(
    const integration::AdapterDefinition& definition, const integration::AdapterKinds& kinds);

// Only one thread may use this class, except for the functions marked as thread-safe.
class AdapterFiles {
 public:
  // Loads the definitions in `directory`. If that is "", there are none. Fails with `io_error` if
  // the directory cannot be read. `clock` and `crashes` must outlive the object. `crashes` may be
  // null.
  static Result<std::unique_ptr<AdapterFiles>> open(std::string directory, const sys::Clock& clock,
                                                    const sys::CrashNotes* crashes = nullptr,
                                                    Libraries loader = {});

  // Reloads changed files and returns the current definitions. Each definition is read with its
  // mappings, and its adapter is created once as a test. A configuration error thus shows
  // immediately, and not only at a failover. It affects only that adapter.
  integration::DefinitionsPtr poll();
  // Returns the definitions that were loaded last. Thread-safe.
  integration::DefinitionsPtr current() const;
  // Returns the files of a usable definition as they were loaded, without secrets. Thread-safe.
  json::Value shown(const std::string& name) const;
  // Returns the errors of the definitions that lack required settings.
  const std::vector<std::string>& incomplete() const { return incomplete_; }

 private:
  AdapterFiles(std::string directory, const sys::Clock& clock, const sys::CrashNotes* crashes);
  // Loads all these definition files, and makes the result the current definitions.
  void read(const std::vector<std::string>& definitions);
  // Adds the adapter kinds of a shared library to `into`, unless its current build is loaded.
  Result<void> load_library(const std::string& file, integration::Definitions& into);
  // Reads and tests one definition file, and adds the definition to `into`.
  Result<void> take(const std::string& file, integration::Definitions& into);

  DefinitionFiles files_;
  const sys::CrashNotes* const crashes_;
  mutable std::mutex mutex_;  // Guards writes to `now_` and `shown_`, and reads by other threads.
  // The current definitions. Their field `mistakes` holds the configuration errors.
  integration::DefinitionsPtr now_;
  // The result of shown() for each adapter name.
  std::map<std::string, json::Value> shown_;
  std::vector<std::string> incomplete_;
  Libraries loader_;
  // Runs the test of a library's adapter on another thread, with a timeout.
  SettingsChecks checks_;
};

}  // namespace mainstay::daemon
