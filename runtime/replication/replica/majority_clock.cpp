// Every clock in this file is an offset: its wall time minus this node's monotonic time. An offset
// stays constant while its clock runs normally, so readings from different moments can be compared,
// and a jump appears as a change. Each update() finds the range of offsets that a quorum supports,
// and follow() moves the cluster time (`offset_`) into that range.
//
// For example, if the clocks of three voters show 10:00, 10:01 and 15:00, the range is only the
// median, 10:01. If the clock at 10:01 is unknown, the range is 10:00 to 15:00, and a confirmed
// cluster time within that range stays as it is.
#include "runtime/replication/replica/majority_clock.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::replica {

namespace {

using std::chrono::abs;
using std::chrono::duration_cast;

constexpr Millis clock_tolerance{record::time_tolerance_ms};
// A peer's report of its clock is usually delayed by less than this.
constexpr Millis report_delay_max{500};
// A peer's clock is ignored once its last report is older than this.
constexpr Millis report_age_max{15'000};
// Within this distance of the majority, a node uses its own clock, which it can read exactly.
constexpr Millis own_clock_distance_max{1'000};
constexpr std::chrono::hours jump_shown_for{24};
// Reported times are capped at the year 2200, because WallTime ends in 2262.
constexpr std::uint64_t reported_millis_max = 7'258'118'400'000;

Micros offset_of(Micros since_1970, MonotonicTime now) {
  return since_1970 - duration_cast<Micros>(now.time_since_epoch());
}

Micros offset_of_millis(std::uint64_t wall_millis, MonotonicTime now) {
  return offset_of(Millis{std::min(wall_millis, reported_millis_max)}, now);
}

std::uint64_t millis_at(Micros offset, MonotonicTime when) {
  const Millis time =
      duration_cast<Millis>(offset + duration_cast<Micros>(when.time_since_epoch()));
  return static_cast<std::uint64_t>(std::max<Millis::rep>(time.count(), 1));
}

}  // namespace

StoredTime stored_time_of(const record::StateReader& view) {
  StoredTime stored{.millis = view.counters().stamp.millis};
  if (const auto reset = view.find_record(record::system_collection::time, record::time_reset_key))
    stored.reset = reset->revision;
  const record::TimeState state = record::read_time_state(view);
  for (const record::TimeState::Gap& gap : state.gaps) {
    const bool is_recent = gap.until + limits::retention_window_ms > stored.millis;
    if (!is_recent || gap.length() < stored.gap_until - stored.gap_from) continue;
    stored.gap_from = gap.from;
    stored.gap_until = gap.until;
  }
  return stored;
}

void MajorityClock::report(NodeId peer, std::uint64_t wall_millis, MonotonicTime now) {
  const Micros offset = offset_of_millis(wall_millis, now);
  const auto [at, is_first] = peers_.try_emplace(peer);
  Peer& known = at->second;
  const bool repeats = known.earlier && abs(offset - *known.earlier) <= report_delay_max;
  // Accept the report unless its time is unexpectedly early, which may be due to network delay. An
  // early time is accepted only when a later report confirms it. The two reports must arrive at
  // least `report_delay_max` apart, so that a single delay cannot explain both.
  if (is_first || offset >= known.offset - report_delay_max ||
      (repeats && now - known.earlier_since >= report_delay_max) ||
      MUTANT(time_delayed_report_believed)) {
    known = {offset, now, std::nullopt, {}};
  } else if (!repeats) {
    known.earlier = offset;
    known.earlier_since = now;
  }
}

// Returns the usable clock offsets of the voters, in ascending order.
std::vector<Micros> MajorityClock::readings(const std::vector<NodeId>& voters,
                                            MonotonicTime now) const {
  std::vector<Micros> clocks;
  clocks.reserve(voters.size());
  for (const NodeId voter : voters) {
    const auto peer = peers_.find(voter);
    if (voter == self_)
      clocks.push_back(own_);
    else if (peer != peers_.end() && !peer->second.earlier &&
             now - peer->second.heard <= report_age_max)
      clocks.push_back(peer->second.offset);
  }
  std::ranges::sort(clocks);
  return clocks;
}

void MajorityClock::update(const std::vector<NodeId>& voters, const StoredTime& stored,
                           WallTime own, MonotonicTime now) {
  if (stored.reset != stored_.reset) jump_ = {};
  stored_ = stored;
  own_ = offset_of(duration_cast<Micros>(own.time_since_epoch()), now);
  follow_majority(voters, now);
}

void MajorityClock::follow_majority(const std::vector<NodeId>& voters, MonotonicTime now) {
  const std::vector<Micros> clocks = readings(voters, now);
  const std::size_t quorum = voters.size() / 2 + 1;
  if (clocks.size() < quorum) return;
  // A quorum of clocks shows at least `low`, and a quorum shows at most `high`. If all clocks of an
  // odd number of voters are known, both are the median.
  const Micros low = clocks[clocks.size() - quorum];
  const Micros high = clocks[quorum - 1];
  if (MUTANT(time_leader_clock_believed)) {
    follow(own_, now);
    confirmed_ = true;
  } else if (confirmed_) {
    follow(closest_to(*offset_, low, high), now);
  } else if (high - low <= clock_tolerance) {
    follow(closest_to(own_, low, high), now);
    confirmed_ = true;
  } else {
    follow(guess(clocks, low, high, now), now);
  }
}

// Clamps `expected` to the range from `low` to `high`. A real clock near the result is preferred,
// so that the time does not drift with the monotonic clock.
Micros MajorityClock::closest_to(Micros expected, Micros low, Micros high) const {
  const Micros allowed = std::clamp(expected, low, high);
  for (const Micros clock : {own_, low, high})
    if (abs(clock - allowed) <= own_clock_distance_max) return clock;
  return allowed;
}

// Picks a time when the clocks have disagreed ever since this node started. A clock that is earlier
// than the last write must be wrong. The earliest remaining clock is the safest choice, because the
// time can still move forward later.
Micros MajorityClock::guess(const std::vector<Micros>& clocks, Micros low, Micros high,
                            MonotonicTime now) const {
  const Micros last_write = offset_of_millis(stored_.millis, now) - clock_tolerance;
  const auto possible = std::ranges::lower_bound(clocks, std::max(low, last_write));
  return possible == clocks.end() ? high : std::min(*possible, high);
}

void MajorityClock::follow(Micros offset, MonotonicTime now) {
  const Micros step = offset_ ? offset - *offset_ : Micros{};
  if (!offset_ || abs(step) > clock_tolerance) steady_since_ = now;
  if (confirmed_ && abs(step) > clock_tolerance) {
    jump_ = step;
    jumped_at_ = now;
  }
  offset_ = offset;
}

EntryTime MajorityClock::entry_time(std::uint64_t term, MonotonicTime now) {
  // `steady_since_` is the time since which the clock has not jumped. It restarts with each term,
  // because this node may have missed a jump that an earlier leader saw.
  if (term != term_) steady_since_ = now;
  term_ = term;
  // Without a quorum of clocks, the entry repeats the time of the last write.
  if (!offset_) {
    const std::uint64_t unchanged = stored_.millis != 0 ? stored_.millis : millis_at(own_, now);
    return {unchanged, {.steady_since = unchanged}};
  }
  // The proof tells the state machine since when the time has advanced steadily, and to which time
  // it last jumped forward. `undoes_jump` is true if the clocks have gone back into a period that
  // the cluster time had skipped.
  const std::uint64_t millis = millis_at(*offset_, now);
  return {millis,
          {.steady_since = millis_at(*offset_, steady_since_),
           .jumped_to = jump_ > Micros{} ? millis_at(*offset_, jumped_at_) : 0,
           .confirmed = confirmed_,
           .undoes_jump = millis + record::time_tolerance_ms >= stored_.gap_from &&
                          millis < stored_.gap_until}};
}

ClockStatus MajorityClock::status(MonotonicTime now) const {
  if (!offset_) return {};
  const Micros recent_jump = now - jumped_at_ < jump_shown_for ? jump_ : Micros{};
  const std::uint64_t millis = millis_at(*offset_, now);
  return {.millis = millis,
          .confirmed = confirmed_,
          .difference_ms = duration_cast<Millis>(own_ - *offset_).count(),
          .jump_ms = duration_cast<Millis>(recent_jump).count(),
          .stored_ahead_ms = stored_.millis - std::min(stored_.millis, millis)};
}

}  // namespace mainstay::replica
