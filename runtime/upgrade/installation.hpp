// This process as one of the releases that its host has: started by the starter (runtime/starter),
// which the environment tells. Functions are thread-safe; those that may take long say so.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "runtime/upgrade/releases.hpp"

namespace mainstay::upgrade {

// What the starter tells a release: where it is itself, and where the releases are.
inline constexpr const char* starter_variable = "MAINSTAY_STARTER";
inline constexpr const char* releases_variable = "MAINSTAY_RELEASES";

class Installation {
 public:
  // Null: the process runs without the starter, as in a build, and keeps its release.
  static std::unique_ptr<Installation> of_process(const std::string& release,
                                                  const sys::Path& data_directory);

  const std::string& release() const { return release_; }
  std::vector<std::string> installed() const { return upgrade::installed(releases_); }
  Choice choice() const;
  bool on_trial() const { return choice().trial == release_; }

  // Asks another release whether it would start with this process' configuration: seconds. What
  // this release does not accept either is no difference. Errors: not_found: it is not installed;
  // invalid_argument, with its own words.
  Result<void> check(const std::string& release) const;
  // What another release says of the copy that was left for it (runtime/store/rehearsal.hpp):
  // minutes. Errors: those of sys::run_program(); invalid_argument, with its own words.
  Result<std::string> rehearse(const std::string& release, Millis most,
                               const std::function<bool()>& go_on) const;

  // From the next start on, for good. Errors: io_error.
  Result<void> choose(const std::string& release);
  // To be tried. `applied`: the last entry of the log that was.
  Result<void> choose_for_trial(const std::string& release, std::uint64_t applied);
  Result<void> forget_failure();
  Result<void> tell_recomputed();
  // This release has come up: the starter's alarm is off, and it is the one that starts from now
  // on, unless it is only tried.
  Result<void> tell_ready();
  // It is given up: the settled one starts next.
  Result<void> give_up(const std::string& why);
  // What is stored has a version of the cluster that this release does not know: the next newer
  // one starts from now on, or the settled one. Errors: not_found: none is installed.
  Result<void> leave_to_later();
  // The process ends because somebody wanted it to: that start does not count.
  Result<void> tell_clean_end();

  // Becomes the release that was chosen; returns only when that fails.
  Error start_again() const;

 private:
  Installation(std::string release, const sys::Path& data_directory, sys::Path starter,
               sys::Path releases);
  template <class Change>
  Result<void> change(Change&& change);

  const std::string release_;
  const sys::Path file_, starter_, releases_;
  const std::vector<std::string> arguments_;
  mutable std::mutex mutex_;
};

// What is kept in this data directory; nothing kept, or nothing that can be read, is a Choice
// without any.
Choice read_choice(const sys::Path& file);
Result<void> write_choice(const sys::Path& file, const Choice& choice);

// Whether the program would start with these arguments; false: `other` would not either. Errors:
// invalid_argument, with its words: only `other` would.
Result<bool> check_start(const sys::Path& program, const sys::Path& other,
                         const std::vector<std::string>& arguments);
std::string boot_of_host();

}  // namespace mainstay::upgrade
