// The crashes that services or adapters have caused on this node. The dying process writes one
// file, called a note, for each culprit (crash_blame.hpp). The next process reads the notes, so
// that the cluster can quarantine the culprits. A quarantined service or adapter does not run until
// an operator releases it.
//
//   <data directory>/crashes/<type>.<name>
//   note = ("running" | "loading") " " releases " " ("new" | "reported") LF cause
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/sys/crash_blame.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::sys {

struct CrashNote {
  // True if the crash occurred while the library or the settings of the service or adapter were
  // being loaded.
  bool while_loading = false;
  // How often the service or adapter had been released from quarantine when the crashed instance
  // started.
  std::uint64_t releases = 0;
  // True if the cluster has quarantined the service or adapter for this crash.
  bool is_reported = false;
  std::string cause;

  bool operator==(const CrashNote&) const = default;
};

// Only one thread at a time may use this class.
class CrashNotes {
 public:
  // Reads the notes of this type, which is "service" or "adapter". A note that cannot be read still
  // counts as a crash.
  CrashNotes(const Path& data_directory, std::string type);

  const std::map<std::string, CrashNote>& all() const { return notes_; }
  Result<void> mark_reported(const std::string& name);
  Result<void> remove(const std::string& name);

  // Records where the library of this name is loaded.
  void set_library(const std::string& name, CodeRange library) { libraries_[name] = library; }
  // Returns the Suspect to blame if a thread of the instance that is about to start crashes.
  // `releases` is stored as CrashNote::releases.
  SuspectPtr running(const std::string& name, std::uint64_t releases) const;
  // Returns the Suspect to blame if the thread that loads the definition of `name` crashes.
  SuspectPtr loading(const std::string& name) const;

 private:
  Path path_of(const std::string& name) const { return folder_ / (type_ + "." + name); }
  SuspectPtr suspect(const std::string& name, const CrashNote& note, CodeRange library) const;

  const Path folder_;
  const std::string type_;
  std::map<std::string, CrashNote> notes_;
  std::map<std::string, CodeRange> libraries_;
};

// Calls `load`, which runs code of the service or adapter `name`. An exception becomes an error. If
// loading has crashed this node before, `load` is not called. `notes` may be null.
Result<void> load_contained(const CrashNotes* notes, const std::string& name,
                            const std::function<Result<void>()>& load);

}  // namespace mainstay::sys
