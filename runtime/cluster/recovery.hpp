// What the backups can restore, and what a disaster would lose right now. Everything is read from
// replicated rows, so any node can answer without access to the repository. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/backup_cause.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::cluster::backups {

// What a backup service found in its repository: its row in `listings`. Times are RFC 3339.
struct Listing {
  struct Window {
    std::string from, until;
  };
  struct Hole {
    std::string from, until;
    bool is_lost = false;  // log files are missing; otherwise they were pruned or never written
  };
  struct Set {
    std::string name, at;
    std::string until;  // the log continues from it up to this time
    bool is_full = true;
    std::uint64_t entry = 0;
    std::uint64_t bytes = 0;  // 0 if an older release made it
    std::string damage = {};
  };

  std::string cluster, repository;
  std::string at;               // "" if the repository has never been listed
  std::string problem;          // why the last attempt failed
  std::vector<Window> windows;  // oldest first, like the holes between them
  std::vector<Hole> holes;
  std::vector<Set> sets;  // the newest, newest first
  std::uint64_t sets_total = 0;
};
json::Value to_value(const Listing& listing);
Listing listing_of(const json::Value& row);

// A backup service's row in `states`, and what the cluster knows about that service.
struct SavedState {
  struct Set {
    std::string name;
    std::optional<WallTime> at;
  };
  std::string cluster, repository, problem;
  Cause cause = Cause::none;  // of the problem
  std::string running;        // the kind of the backup in progress, or ""
  std::optional<WallTime> at, problem_since, restorable_until, next_full;
  Set full, increment;            // the newest of each kind
  record::Revision revision = 0;  // the last commit that can be restored; 0 if it is not known
  std::uint64_t newest_set_entry = 0;
  std::vector<std::string> rivals;  // related clusters between which a restore cannot choose

  // The row does not have the rest.
  std::string name, state;  // of the service, as in GET /v1/services
  bool definitions_differ = false;
  std::optional<std::uint64_t> unsaved_commits;  // empty if they cannot be counted
  std::optional<WallTime> unsaved_since;         // the time of the oldest one
};
// Reads a row, or an item of GET /v1/backups, of any release.
SavedState saved_state_of(const json::Value& row);
// Sets the last two members. Beyond `commits_max`, the count is an upper bound.
void measure_loss(const record::StateReader& view, std::uint64_t commits_max, SavedState& saved);

struct Exposure {
  // From best to worst.
  enum class State : std::uint8_t { safe, behind, failing, unknown, no_backup };

  State state = State::no_backup;
  Cause cause = Cause::none;
  std::optional<Millis> report_age;  // An idle service reports once an hour.
  bool needs_attention = false;  // The cause has lasted for a minute, or will not end by itself.
  std::string service;
  std::optional<WallTime> restorable_until;
  // Both are empty if they are not known.
  std::optional<Millis> lost_time;  // the age of the oldest write that is not saved
  std::optional<std::uint64_t> lost_commits;
  std::string reason;  // of a failing service

  bool is_better_than(const Exposure& other) const;
  std::string text() const;
};
std::string_view to_string(Exposure::State state);

// The only judgement of a backup service. `now` is empty if `saved` may be stale.
Exposure exposure_of(const SavedState& saved, std::optional<WallTime> now);

// A listing is some minutes old. This extends its newest window to what the service has saved
// since.
void extend_newest_window(Listing& listing, const SavedState& saved, const Exposure& exposure);

}  // namespace mainstay::cluster::backups
