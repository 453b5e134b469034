// Each log entry carries the leader's time (`wall_millis`) and its evidence about that time
// (`proof`):
//
//   steady_since   the leader has seen the time advance without a jump since then
//   confirmed      a majority of the voters' clocks agree with the time
//   jumped_to      the time to which most clocks last jumped forward
//   undoes_jump    the clocks have gone back into a period that such a jump skipped
//
// time_state_after() compares this with the stored cluster time. It adds a gap for time that no
// leader observed, and keeps an uncertain span open while entries are misdated. MUTANT(name) is
// false except in tests that inject the named bug.
#include "runtime/record/time_state.hpp"

#include <algorithm>
#include <optional>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::record {

namespace {

using Gap = TimeState::Gap;
using Uncertain = TimeState::Uncertain;

void time_state_fields(json::Fields& f, TimeState& state) {
  f("gaps", state.gaps, [](json::Fields& inner, Gap& gap) {
    inner("from", gap.from);
    inner("until", gap.until);
  });
  f("uncertain", state.uncertain, [](json::Fields& inner, Uncertain& span) {
    inner("from", span.from);
    inner("until", span.until);
    inner("revision", span.revision);
  });
}

// Returns whether the entry carries evidence about its time. Entries of release 0.5 and entries
// that a restore creates have none.
bool has_proof(const LogBatch& batch) {
  return batch.proof.steady_since != 0;
}

// Returns whether the entry's time is earlier than the stored time by more than the tolerance.
bool is_behind(const LogBatch& batch, std::uint64_t stored_millis) {
  return stored_millis > time_tolerance_ms && batch.wall_millis < stored_millis - time_tolerance_ms;
}

// Returns whether this log entry follows time that no leader observed. That is the case if the
// leader's observation (`steady_since`) began more than `time_gap_ms_min` after the stored cluster
// time.
bool follows_gap(const LogBatch& batch, std::uint64_t stored_millis) {
  return batch.proof.steady_since > stored_millis + time_gap_ms_min && !MUTANT(time_gap_ignored);
}

bool is_still_uncertain(const TimeState& state) {
  return !state.uncertain.empty() && state.uncertain.back().until == 0;
}

bool requests_reset(const LogBatch& batch) {
  for (const Batch& part : batch.batches)
    for (const Command& command : part.commands)
      for (const Action& action : command.actions)
        if (action.collection == system_collection::time && action.key == time_reset_key)
          return true;
  return false;
}

// A gap is time that no leader observed, such as an outage. Returns how many of the newest gaps
// still delay the expiry of old data. It walks back from `now` and adds up the observed time
// between the gaps, until that time fills the retention window (`window`).
std::size_t gaps_in_window(const std::vector<Gap>& gaps, std::uint64_t now, std::uint64_t window) {
  std::size_t count = 0;
  std::uint64_t seen = 0;
  while (count < gaps.size()) {
    const Gap& gap = gaps[gaps.size() - 1 - count];
    seen += now - std::min(now, gap.until);
    if (seen >= window) break;
    now = gap.from;
    ++count;
  }
  return count;
}

// Appends a gap, and drops the gaps that no longer delay expiry. If the list is full, the shortest
// gap is dropped too.
void add_gap(std::vector<Gap>& gaps, Gap gap, std::uint64_t window) {
  const auto kept = static_cast<std::ptrdiff_t>(gaps_in_window(gaps, gap.from, window));
  gaps.erase(gaps.begin(), gaps.end() - kept);
  gaps.push_back(gap);
  if (gaps.size() > time_spans_max) gaps.erase(std::ranges::min_element(gaps, {}, &Gap::length));
}

// Opens an uncertain span. If the list is full, the two oldest spans are merged.
void begin_uncertain(std::vector<Uncertain>& spans, std::uint64_t from) {
  spans.push_back({from, 0, 0});
  if (spans.size() <= time_spans_max) return;
  spans[1].from = std::min(spans[0].from, spans[1].from);
  spans.erase(spans.begin());
}

// Returns the start of an uncertain span that begins with this log entry. There are three cases:
// - Normally, the span starts at the stored time.
// - If the entry's time is earlier than the stored time, the newest commits seem to be in the
//   future, so they were misdated. To include them, the span starts at the last commit before the
//   entry's time. With commits at 9:50 and 10:20 and an entry at 10:00, it starts at 9:50.
// - If the entry's time is earlier by more than `window`, the span starts at the stored time.
//   Either the clocks are wrong, or a later reset of the time will mark those commits.
std::uint64_t uncertain_from(const LogBatch& batch, const StateReader& view, const TimeState& state,
                             std::uint64_t window) {
  const std::uint64_t stored = view.counters().stamp.millis;
  if (!is_behind(batch, stored) || stored - batch.wall_millis > window) return stored;
  return last_commit_by(view, state, batch.wall_millis);
}

// Updates the state when the cluster time is set back to `now`. Gaps are cut off at `now`. The
// uncertain spans that are open or end after `now` are replaced by one closed span, which covers
// all commits with wrong timestamps.
//
// For example, the clocks jump from 10:00 to 15:00, which adds a gap. Ten minutes later, the time
// is set back from 15:10 to 10:10. The gap then ends at 10:10, and the span runs from 10:00 or
// earlier to 10:10. time_of() returns 10:10 for the commits that were stamped 15:00 to 15:10.
void set_back(TimeState& state, const StateReader& view, std::uint64_t now) {
  const Counters counters = view.counters();
  std::uint64_t from = last_commit_by(view, state, now);
  // A forward jump of the clocks leaves a gap. If a gap is at least as long as the step back to
  // `now`, it counts as the cause. The timestamps have then been wrong since that gap began.
  const auto cause = std::find_if(state.gaps.rbegin(), state.gaps.rend(), [&](const Gap& gap) {
    return gap.length() + time_tolerance_ms >= counters.stamp.millis - now;
  });
  if (cause != state.gaps.rend()) from = std::min(from, cause->from);
  std::erase_if(state.gaps, [now](const Gap& gap) { return gap.from >= now; });
  for (Gap& gap : state.gaps) gap.until = std::min(gap.until, now);
  while (is_still_uncertain(state) ||
         (!state.uncertain.empty() && state.uncertain.back().until > now)) {
    from = std::min(from, state.uncertain.back().from);
    state.uncertain.pop_back();
  }
  begin_uncertain(state.uncertain, from);
  state.uncertain.back() = {from, now, counters.revision};
}

std::optional<Commit> first_commit_after(const StateReader& view, Revision after) {
  std::optional<Commit> found;
  view.scan_commits(after, [&found](const Commit& commit) {
    found = commit;
    return false;
  });
  return found;
}

}  // namespace

std::uint64_t TimeState::time_of(Revision revision, std::uint64_t stamp_millis) const {
  for (const Uncertain& span : uncertain)
    if (span.until != 0 && revision <= span.revision) return std::min(stamp_millis, span.until);
  return stamp_millis;
}

std::uint64_t TimeState::retention_delay(std::uint64_t now, std::uint64_t window_ms) const {
  std::uint64_t delay = 0;
  for (std::size_t i = gaps.size() - gaps_in_window(gaps, now, window_ms); i < gaps.size(); ++i)
    delay += gaps[i].length();
  return std::min(delay, now);
}

TimeState read_time_state(const StateReader& view) {
  const auto row = find_value(view, system_collection::time, time_state_key);
  return row ? json::read<TimeState>(*row, time_state_fields) : TimeState{};
}

std::string to_json(const TimeState& state) {
  return json::to_text(json::write(state, time_state_fields));
}

WallTime expiry_time(const StateReader& view, WallTime now) {
  // The result is based on the stored cluster time if that is earlier than `now`, because no leader
  // has confirmed the time since the last write.
  const auto now_ms = std::chrono::duration_cast<Millis>(now.time_since_epoch()).count();
  const std::uint64_t stored =
      std::min(static_cast<std::uint64_t>(now_ms), view.counters().stamp.millis);
  const std::uint64_t delay =
      read_time_state(view).retention_delay(stored, limits::retention_window_ms);
  return WallTime{Millis{stored - delay}};
}

std::uint64_t last_commit_by(const StateReader& view, const TimeState& state,
                             std::uint64_t millis) {
  const Counters counters = view.counters();
  std::uint64_t last = 0;
  // A binary search over the retained commits, which are those after the revision `floor`.
  for (Revision low = counters.floor, high = counters.revision; low < high;) {
    const Revision middle = low + (high - low) / 2;
    const auto commit = first_commit_after(view, middle);
    if (commit && state.time_of(*commit) <= millis) {
      last = state.time_of(*commit);
      low = commit->revision;
    } else {
      high = middle;
    }
  }
  return last;
}

bool sets_time_back(const LogBatch& batch, std::uint64_t stored_millis) {
  return is_behind(batch, stored_millis) && batch.proof.confirmed &&
         (batch.proof.undoes_jump || requests_reset(batch));
}

bool is_misdated(const LogBatch& batch, std::uint64_t stored_millis) {
  return has_proof(batch) && (!batch.proof.confirmed || is_behind(batch, stored_millis)) &&
         !MUTANT(time_misdating_unmarked);
}

bool follows_jump(const LogBatch& batch, std::uint64_t stored_millis) {
  return batch.proof.jumped_to > stored_millis + time_tolerance_ms;
}

bool changes_time_state(const LogBatch& batch, const TimeState& state,
                        std::uint64_t stored_millis) {
  if (!has_proof(batch) || stored_millis == 0) return false;
  return follows_gap(batch, stored_millis) || follows_jump(batch, stored_millis) ||
         // This comparison is true if an uncertain span must be opened or closed.
         is_misdated(batch, stored_millis) != is_still_uncertain(state) ||
         sets_time_back(batch, stored_millis);
}

TimeState time_state_after(const LogBatch& batch, const StateReader& view, TimeState state,
                           std::uint64_t window_ms) {
  const Counters counters = view.counters();
  const std::uint64_t stored = counters.stamp.millis;
  if (sets_time_back(batch, stored)) {
    set_back(state, view, batch.wall_millis);
    return state;
  }
  if (follows_gap(batch, stored))
    add_gap(state.gaps, {stored, batch.proof.steady_since}, window_ms);
  const bool misdated = is_misdated(batch, stored);
  if ((misdated || follows_jump(batch, stored)) && !is_still_uncertain(state))
    begin_uncertain(state.uncertain, uncertain_from(batch, view, state, window_ms));
  // A log entry with a reliable timestamp closes the open span of unreliable timestamps. After a
  // forward jump of the clocks, this can be the span that was just opened.
  if (!misdated && is_still_uncertain(state)) {
    state.uncertain.back().until = std::max(stored, batch.wall_millis);
    state.uncertain.back().revision = counters.revision;
  }
  return state;
}

}  // namespace mainstay::record
