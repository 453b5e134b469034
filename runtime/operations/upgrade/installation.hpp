// Lets the daemon inspect the releases that are installed on its host, and choose which one starts
// next. The starter (runtime/daemon/starter) is the program that launches the chosen release, and
// passes its settings in environment variables.
//
// The Choice is stored in a file in the data directory. It names the permanent release, and
// possibly a release "on trial". If a release on trial fails, the starter returns to the permanent
// one. All functions are thread-safe. The comments say which ones are slow.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "runtime/operations/upgrade/releases.hpp"

namespace mainstay::upgrade {

// The environment variables in which the starter passes its own path and the directory of the
// releases.
inline constexpr const char* starter_variable = "MAINSTAY_STARTER";
inline constexpr const char* releases_variable = "MAINSTAY_RELEASES";

class Installation {
 public:
  // Returns null if the process runs without the starter, as in a build directory. It then cannot
  // switch releases.
  static std::unique_ptr<Installation> of_process(const std::string& release,
                                                  const sys::Path& data_directory);

  const std::string& release() const { return release_; }
  std::vector<std::string> installed() const { return upgrade::installed(releases_); }
  Choice choice() const;
  bool on_trial() const { return choice().trial == release_; }

  // Checks that another release would start with this process's configuration, which takes seconds.
  // The check also passes if this release would reject the configuration too. Fails with
  // `not_found` if the release is not installed, or with `invalid_argument` and that release's
  // error message.
  Result<void> check(const std::string& release) const;
  // Runs another release on the copy of the data that was prepared for it (see
  // runtime/replication/store/rehearsal.hpp), and returns its output. This takes minutes. The run
  // is killed after the time `most`, or when `go_on` returns false. Fails with the errors of
  // sys::run_program(), or with `invalid_argument` and that release's error message.
  Result<std::string> rehearse(const std::string& release, Millis most,
                               const std::function<bool()>& go_on) const;

  // Makes `release` the permanent choice from the next start on. Fails with `io_error`.
  Result<void> choose(const std::string& release);
  // Makes `release` start next, on trial. `applied` is the index of the last applied log entry.
  Result<void> choose_for_trial(const std::string& release, std::uint64_t applied);
  // Clears the note about the last trial that was rolled back.
  Result<void> forget_failure();
  // Notes that the records which an abandoned trial may have corrupted have been rebuilt.
  Result<void> record_recomputed();
  // Reports that this release is ready, which cancels the starter's timeout. Unless the release is
  // on trial, it becomes the permanent choice.
  Result<void> record_ready();
  // Abandons the trial, so that the permanent (`settled`) release starts next.
  Result<void> give_up(const std::string& why);
  // Called when the stored data has a cluster version that this release does not support. It
  // abandons a trial, or else chooses the next newer release. Fails with `not_found` if no newer
  // release is installed.
  Result<void> leave_to_later();
  // Reports a deliberate stop, so that this start does not count as a failure of the trial.
  Result<void> record_clean_end();

  // Replaces this process with the starter, which runs the chosen release. Returns only on failure.
  Error start_again() const;

 private:
  Installation(std::string release, const sys::Path& data_directory, sys::Path starter,
               sys::Path releases);
  // Reads the Choice file, applies `change` to it, and writes it back if it has changed.
  template <class Change>
  Result<void> change(Change&& change);

  const std::string release_;
  const sys::Path file_, starter_, releases_;
  const std::vector<std::string> arguments_;
  mutable std::mutex mutex_;
};

// Reads the Choice file of a data directory. Returns an empty Choice if the file is missing or
// unreadable.
Choice read_choice(const sys::Path& file);
Result<void> write_choice(const sys::Path& file, const Choice& choice);

// Returns true if `program` would start with these arguments, and false if neither it nor `other`
// would. If only `other` would start, it fails with `invalid_argument` and the error message of
// `program`.
Result<bool> check_start(const sys::Path& program, const sys::Path& other,
                         const std::vector<std::string>& arguments);
// Returns the kernel's boot ID, which changes at every reboot, or "" if it cannot be read.
std::string boot_of_host();

}  // namespace mainstay::upgrade
