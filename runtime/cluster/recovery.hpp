// Reports which times the backups can restore, and how much data a disaster would lose at this
// moment. All inputs are replicated rows, so any node can compute this without access to the
// repository. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/backup_cause.hpp"
#include "runtime/cluster/backup_listing.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::cluster::backups {

// The status of one backup service. Most fields come from the service's row in the collection
// `states` (backups.hpp), where the service reports what it has saved.
struct SavedState {
  struct Set {
    std::string name;
    std::optional<WallTime> at;
  };
  std::string cluster, repository, problem;
  Cause cause = Cause::none;  // The cause of `problem`.
  std::string running;        // The kind of the backup in progress, or "".
  // `at` is the time of the service's last report, and `problem_since` is when `problem` began.
  // `restorable_until` is the latest time that the backups can restore. `next_full` is when the
  // next full backup is due.
  std::optional<WallTime> at, problem_since, restorable_until, next_full;
  Set full, increment;            // The newest full backup and the newest differential backup.
  record::Revision revision = 0;  // The last commit that can be restored, or 0 if it is unknown.
  // The log index of the newest full or differential backup.
  std::uint64_t newest_set_entry = 0;
  // Other clusters in the repository that continue the same history as this one, so that a restore
  // cannot choose among them.
  std::vector<std::string> rivals;
  std::string prune_problem;  // Why the last attempt to delete old backups failed, or "".

  // The remaining fields are not stored in the row.
  std::string name, state;  // The service's name and state, as in GET /v1/services.
  bool definitions_differ = false;
  std::optional<std::uint64_t> unsaved_commits;  // Empty if the commits cannot be counted.
  std::optional<WallTime> unsaved_since;         // The time of the oldest unsaved commit.
  std::vector<Listing::Loss> losses;             // See Listing::losses.
  std::string drill_problem;  // Why the last drill of the repository failed, or "".
};
// Parses a stored row or an item of GET /v1/backups, as written by any release.
SavedState saved_state_of(const json::Value& row);
// Sets `unsaved_commits` and `unsaved_since`. If there are more than `commits_max` commits, the
// count is an upper bound.
void measure_loss(const record::StateReader& view, std::uint64_t commits_max, SavedState& saved);

// How well one backup service protects the cluster, and how much data a disaster would lose.
struct Exposure {
  // From best to worst.
  enum class State : std::uint8_t { safe, behind, failing, unknown, no_backup };

  State state = State::no_backup;
  Cause cause = Cause::none;
  std::optional<Millis> report_age;  // An idle service reports once an hour.
  // True if the service has a problem that has lasted for a minute, or that only an operator can
  // fix.
  bool needs_attention = false;
  // True if backups are known to be damaged or lost, or if a drill could not restore them. Lost
  // restore points count until an operator acknowledges them, even in the state `safe`.
  bool is_damaged = false;
  // True if it is unknown whether the backups that the service has written can be restored.
  bool is_unconfirmed = false;
  std::string service;
  std::optional<WallTime> restorable_until;
  // The next two fields are empty if they are unknown.
  std::optional<Millis> lost_time;  // The age of the oldest unsaved write.
  std::optional<std::uint64_t> lost_commits;
  std::string reason;  // Why the service is failing.

  bool is_better_than(const Exposure& other) const;
  std::string text() const;
};
std::string_view to_string(Exposure::State state);

// Evaluates a backup service. No other code decides whether a service protects the cluster. Pass an
// empty `now` if `saved` may be stale.
Exposure exposure_of(const SavedState& saved, std::optional<WallTime> now);

// Brings a listing, which can be several minutes old, in line with the service's current status.
// The newest restorable period (Window) grows by the data that was saved since. If later evidence
// contradicts the listing, all its periods become unconfirmed.
void update_listing(Listing& listing, const SavedState& saved, const Exposure& exposure);

}  // namespace mainstay::cluster::backups
