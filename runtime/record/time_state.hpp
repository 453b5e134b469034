// The cluster time is the time that the leader writes into each log entry. The time state is the
// state machine's record of irregularities in that time. It has two lists:
//
// - A gap is time that no leader observed. It delays the expiry of old data. For example, a cluster
//   that is stopped from 02:00 to 12:00 gets a gap of 10 hours.
// - An uncertain span is time in which writes may have wrong timestamps. For example, a span opens
//   when most clocks stop confirming the leader's time, and closes when they confirm it again.
//
// Below, `batch` is a log entry, and `stored_millis` is the cluster time before that entry. Times
// are in milliseconds since 1970. All functions are pure and deterministic. The design is in
// docs/design.md.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/record/state.hpp"

namespace mainstay::record {

// The record keys in system_collection::time. Only the state machine writes "state". A write to
// "reset" sets the cluster time back to the nodes' clocks.
inline constexpr const char* time_state_key = "state";
inline constexpr const char* time_reset_key = "reset";

// The numbers in this file affect the replicated state, so only a new cluster version may change
// them. Times that differ by no more than this tolerance count as equal.
inline constexpr std::uint64_t time_tolerance_ms = 10'000;
// The minimum length of a Gap. A shorter span counts towards retention even if no leader observed
// it.
inline constexpr std::uint64_t time_gap_ms_min = 60'000;
// The maximum length of each list in TimeState.
inline constexpr std::size_t time_spans_max = 32;

struct TimeState {
  // A time span that no leader observed, because the cluster was stopped or its clocks jumped.
  struct Gap {
    std::uint64_t from = 0;
    std::uint64_t until = 0;

    std::uint64_t length() const { return until - from; }
    bool operator==(const Gap&) const = default;
  };
  // A time span in which timestamps are unreliable, so they do not show whether a write came before
  // or after a given moment.
  struct Uncertain {
    std::uint64_t from = 0;
    std::uint64_t until = 0;  // 0 while the span has not ended.
    Revision revision = 0;    // The last commit before `until`.

    bool operator==(const Uncertain&) const = default;
  };

  // Both lists are in chronological order.
  std::vector<Gap> gaps;
  std::vector<Uncertain> uncertain;

  // Returns the effective time of a commit. It is earlier than the stored timestamp if the cluster
  // time was set back after the commit. Effective times thus never decrease from one revision to
  // the next.
  std::uint64_t time_of(Revision revision, std::uint64_t stamp_millis) const;
  std::uint64_t time_of(const Record& record) const {
    return time_of(record.revision, record.stamp.millis);
  }
  std::uint64_t time_of(const Commit& commit) const {
    return time_of(commit.revision, commit.stamp.millis);
  }

  // Returns by how many milliseconds expiry is delayed at the time `now`. Each gap adds its length,
  // until the leaders have observed `window_ms` of time after it. For example, after an outage of
  // 10 hours, data expires 10 hours later until the cluster has run for one full window.
  std::uint64_t retention_delay(std::uint64_t now, std::uint64_t window_ms) const;

  bool operator==(const TimeState&) const = default;
};

TimeState read_time_state(const StateReader& view);
std::string to_json(const TimeState& state);

// Returns the time to use instead of `now` when deciding whether data, such as an audit entry, is
// old enough to delete. It excludes recent outages and clock jumps, so that wrong clocks cannot
// cause early deletion.
WallTime expiry_time(const StateReader& view, WallTime now);

// Returns the time of the newest commit at or before `millis`, or 0 if no such commit is retained.
std::uint64_t last_commit_by(const StateReader& view, const TimeState& state, std::uint64_t millis);

// Returns whether the log entry sets the cluster time back from `stored_millis` to the entry's own
// time. The result does not depend on any record, so the log archive can compute it too.
bool sets_time_back(const LogBatch& batch, std::uint64_t stored_millis);

// Returns the time state after a log entry. `view` and `state` must be from before the entry.
TimeState time_state_after(const LogBatch& batch, const StateReader& view, TimeState state,
                           std::uint64_t window_ms);

// Returns whether a log entry can change the time state. This is false for nearly all entries.
bool changes_time_state(const LogBatch& batch, const TimeState& state, std::uint64_t stored_millis);

// Whether the entry's timestamp may be wrong, because no majority confirmed it or because the
// cluster time was already later.
bool is_misdated(const LogBatch& batch, std::uint64_t stored_millis);
// Whether most clocks jumped forward between `stored_millis` and the entry.
bool follows_jump(const LogBatch& batch, std::uint64_t stored_millis);

}  // namespace mainstay::record
