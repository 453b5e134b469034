// Which release of the daemon a node runs. Releases lie side by side on its host, each in a folder
// of its own; a file in the node's data directory says which one starts. Pure, but for installed().
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::upgrade {

// By their numbers: 0.5.10 is newer than 0.5.9.
bool is_older(const std::string& release, const std::string& than);

// The newest version of the cluster that the release knows, as far as this one does.
record::ClusterVersion version_known_by(const std::string& release);

// The folders of `directory` that hold a daemon, the oldest first. None: there is no such
// directory.
std::vector<std::string> installed(const sys::Path& directory);
sys::Path program_of(const sys::Path& directory, const std::string& release);

// A release that a node tries must be ready so soon, at its first start.
inline constexpr Millis trial_ready_max{45'000};
// One that was ready is given up when it has ended by itself so often.
inline constexpr std::uint64_t trial_ends_max = 2;

// The file `release.json` in the data directory.
struct Choice {
  std::string settled = {};           // "": the newest that is installed
  std::string trial = {};             // "": none
  std::uint64_t starts = 0;           // of the trial, but for those that somebody ended
  bool ready = false;                 // the trial has been
  std::uint64_t applied = 0;          // the last entry of the log that was, before the trial
  std::string boot = {};              // of the host, at the trial's last start
  std::string failed = {}, why = {};  // the last trial that was taken back
  // The records are to be computed anew, from no later entry: a trial had them. 0: they are right.
  std::uint64_t recompute = 0;

  bool operator==(const Choice&) const = default;
};
inline constexpr const char* choice_file = "release.json";
json::Value to_value(const Choice& choice);
Choice choice_of(const json::Value& value);

void begin_trial(Choice& choice, const std::string& release, std::uint64_t applied);
void end_trial(Choice& choice);
void take_back(Choice& choice, const std::string& why);

// The release to start now, and what is to be kept of it. A trial counts this start, unless the
// host was started anew, which is no fault of the release. REQUIRES: some are installed.
std::string next_start(Choice& choice, const std::vector<std::string>& installed,
                       const std::string& boot);

}  // namespace mainstay::upgrade
