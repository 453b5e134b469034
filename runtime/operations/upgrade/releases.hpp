// Decides which release of the daemon a node runs. Releases are installed side by side, each in its
// own directory. A file in the node's data directory records which one starts. A release can run on
// trial, and is rolled back automatically if it fails. Only installed() does I/O.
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

// Compares releases numerically, so that 0.5.9 is older than 0.5.10.
bool is_older(const std::string& release, const std::string& than);

// Returns the highest cluster version that `release` supports. For a release newer than this
// program, it returns this program's highest version.
record::ClusterVersion version_known_by(const std::string& release);

// Returns the names of the subdirectories that contain a daemon, oldest release first. The list is
// empty if `directory` does not exist.
std::vector<std::string> installed(const sys::Path& directory);
sys::Path program_of(const sys::Path& directory, const std::string& release);

// A release on trial must become ready within this time at its first start.
inline constexpr Millis trial_ready_max{45'000};
// Once a release on trial has become ready, it may exit unexpectedly this many times. One more such
// exit abandons the trial.
inline constexpr std::uint64_t trial_ends_max = 2;

// The contents of the file `release.json` in the data directory.
struct Choice {
  // The permanent release. If empty, the newest installed release is used.
  std::string settled = {};
  std::string trial = {};  // The release on trial, if any.
  // How often the trial has started, not counting runs that were stopped deliberately.
  std::uint64_t starts = 0;
  bool ready = false;         // True if the trial has become ready at least once.
  std::uint64_t applied = 0;  // The index of the last log entry that was applied before the trial.
  std::string boot = {};      // The host's boot ID at the trial's last start.
  // The last release whose trial was rolled back, and the reason.
  std::string failed = {}, why = {};
  // If this is not 0, an abandoned trial may have written wrong records. They must then be rebuilt
  // from a state at or before this log index.
  std::uint64_t recompute = 0;

  bool operator==(const Choice&) const = default;
};
inline constexpr const char* choice_file = "release.json";
json::Value to_value(const Choice& choice);
Choice choice_of(const json::Value& value);

// Puts `release` on trial. `applied` is the index of the last log entry applied before the trial.
void begin_trial(Choice& choice, const std::string& release, std::uint64_t applied);
// Clears the trial, without marking it as failed.
void end_trial(Choice& choice);
// Abandons the trial as failed, so that the permanent release starts next. If the trial has run, it
// also sets `recompute`.
void take_back(Choice& choice, const std::string& why);

// Returns the release to start, and updates `choice`, which the caller must save. `boot` is the
// host's current boot ID. Each start of a trial is counted, so that a trial that keeps failing is
// abandoned. If the previous run ended with a reboot of the host, its start is not counted, because
// a reboot is not the release's fault. `installed` must not be empty.
std::string next_start(Choice& choice, const std::vector<std::string>& installed,
                       const std::string& boot);

}  // namespace mainstay::upgrade
