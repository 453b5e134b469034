// The functions get a Moment (replicator.hpp), which holds a view of this region's records, the
// stored state of the pair (record::Pairing), and the monotonic time. These fields of the pairing
// matter here:
//
//   position      the peer's revision up to which this region has merged the peer's commits
//   acknowledged  this region's revision up to which the peer has merged
//   beat_millis   the time of this region's last heartbeat
//   arbiter       the ID of the arbiter's record that this region uses
//   peer_arbiter  the ID of the arbiter's record that the peer uses
//
// Commits travel in batches called pages. An unresponsive peer passes two thresholds. It is cut off
// when neither its counter nor its acknowledgement has changed for a lease period. It is gone when
// its counter has stood still, and none of its commits has been merged, for the silence time. Only
// a peer that is gone is taken over.
#include "runtime/operations/region/arbiter.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/operations/region/receiver.hpp"

namespace mainstay::region {

namespace {

// The maximum number of attempts to read and update the arbiter's record in one round. The
// conditional write fails only if the other region has just written, so the second attempt usually
// succeeds.
constexpr int round_attempts_max = 3;
constexpr std::size_t arbiter_id_bytes_max = 64;
// If the peer kept working for longer than this while its writes did not arrive here, there is no
// automatic take-over, and an operator must decide. If the lease is longer, it is used as the limit
// instead.
constexpr std::uint64_t missed_work_ms_max = 30'000;
// `in_step_` holds the peer's heartbeat counter as of the last time when this region was up to date
// with the peer's writes. Storing it takes a commit, so it is updated only after the counter has
// advanced by this much.
constexpr std::uint64_t in_step_renewals = 4;

// The arbiter's record, from the point of view of this region.
struct ArbiterRecord {
  std::string id;
  std::uint64_t own_counter = 0;
  std::uint64_t peer_counter = 0;
  std::uint64_t lost = 0;  // The number of the region that is marked as lost, or 0.
  // A lower bound on how far each region has merged the other's commits. Each value is written by
  // the other region.
  record::Revision own_position = 0;
  record::Revision peer_position = 0;
};

// Returns the record's field list. The names of its fields contain the numbers of the regions.
auto arbiter_record_form(const record::Pairing& pairing) {
  return [&pairing](json::Fields& f, ArbiterRecord& row) {
    f.required("id", row.id);
    f(fmt::format("counter_{}", pairing.self), row.own_counter);
    f(fmt::format("counter_{}", pairing.peer), row.peer_counter);
    f(fmt::format("position_{}", pairing.self), row.own_position);
    f(fmt::format("position_{}", pairing.peer), row.peer_position);
    f("lost", row.lost);
    if (row.id.empty() || row.id.size() > arbiter_id_bytes_max) f.wrong("id", "a short text");
  };
}

Result<ArbiterRecord> parse_arbiter_record(const std::string& text,
                                           const record::Pairing& pairing) {
  TRY_ASSIGN(const json::Value value, json::parse(text));
  return json::read_strictly<ArbiterRecord>(value, "the pair's record at the arbiter",
                                            arbiter_record_form(pairing));
}

bool peer_holds_a_home(const Moment& moment) {
  return std::ranges::any_of(record::read_homes(moment.view), [&moment](const auto& entry) {
    return entry.second.holder == moment.pairing.peer;
  });
}

Millis lease_duration(const record::Pairing& pairing) {
  return Millis{static_cast<Millis::rep>(pairing.times.lease_ms)};
}

}  // namespace

void ArbiterRounds::begin() {
  if (stage_ != Stage::idle) return;
  stage_ = Stage::due;
  attempts_ = 0;
}

std::optional<ArbiterCall> ArbiterRounds::next_call(const Moment& moment) {
  if (stage_ == Stage::read) return decide(moment);
  if (stage_ != Stage::due) return std::nullopt;
  stage_ = Stage::reading;
  ++attempts_;
  pending_ = {};
  pending_.asked_at = moment.view.counters().revision;
  return ArbiterCall{moment.pairing.id};
}

// Decides what to write to the arbiter's record after it has been read:
//
//   1. Compare the peer's counter with the earlier rounds, to decide whether to take over.
//   2. End the round without a write if the peer has marked this region as lost, or if this
//      region has merged less than the record says (a rollback).
//   3. Otherwise grant the lease, set or clear the "lost" mark, and increment the own counter.
//
// The checks of the lease and of the peer's silence use the time of the last heartbeat, which is
// never later than the cluster time.
std::optional<ArbiterCall> ArbiterRounds::decide(const Moment& moment) {
  const record::Pairing& pairing = moment.pairing;
  // If the record does not exist yet, it gets an ID made of this region's number and revision.
  auto row = read_.version == 0
                 ? ArbiterRecord{fmt::format("{}-{}", pairing.self, pending_.asked_at)}
                 : parse_arbiter_record(read_.value, pairing);
  if (!row) {
    finish(Fault{Cause::arbiter_rejected, row.error().message});
    return std::nullopt;
  }
  pending_.arbiter = row->id;
  pending_.ends_override = read_override(moment.view, pairing) == Override::take_over &&
                           pairing.has_lease(pairing.beat_millis);
  watch_renewals(moment, row->peer_counter);
  check_fitness(moment, {row->id, row->peer_counter});
  const bool is_gone = is_peer_gone(moment, row->id, row->peer_counter) && !obstacle_;
  if (row->lost == pairing.self && !pending_.ends_override) {
    finish(Fault{Cause::marked_lost});
    return std::nullopt;
  }
  // The peer has recorded up to which revision this region had merged its commits (`own_position`).
  // If this region has now merged less, it was rolled back to older data, and the lost commits may
  // have given its homes away. While the lease is valid, however, this node may only be lagging, so
  // it skips the round without reporting a fault.
  if (pairing.position < row->own_position && row->lost != pairing.peer &&
      !pending_.ends_override) {
    stage_ = Stage::idle;
    if (!pairing.has_lease(pairing.beat_millis))
      finish(Fault{Cause::history_changed,
                   fmt::format("region {} had merged revision {}, but it went back to revision {}",
                               pairing.self_name, row->own_position, pairing.position)});
    return std::nullopt;
  }
  // Record how far the peer has merged, so that the peer can detect its own rollback. Before the
  // first acknowledgement, `acknowledged` holds only the start of the pairing.
  if (pairing.acknowledged > pairing.started_at)
    row->peer_position = std::max(row->peer_position, pairing.acknowledged);
  pending_.is_granted = true;
  pending_.must_take_over = is_gone;
  // Mark the peer as lost from the take-over until the peer has acknowledged it (awaits_return()),
  // so that the peer cannot renew its lease at the arbiter. Afterwards, clear the mark once the
  // peer is no longer silent. If this region is marked as lost at this point, an operator has
  // forced a take-over here, so that mark is removed too.
  if (is_gone || pairing.awaits_return())
    row->lost = pairing.peer;
  else if (row->lost == pairing.self || !pairing.is_peer_silent(pairing.beat_millis))
    row->lost = 0;
  ++row->own_counter;
  stage_ = Stage::writing;
  const json::Value value = json::write(*row, arbiter_record_form(pairing));
  return ArbiterCall{pairing.id, json::to_text(value), read_.version};
}

// Returns whether the peer's lease has certainly expired and the peer holds a home to take over.
// The peer's silence is also measured in monotonic time, because a wall clock that jumps forward
// makes the peer appear silent.
bool ArbiterRounds::is_peer_gone(const Moment& moment, const std::string& arbiter,
                                 std::uint64_t peer_counter) {
  const record::Pairing& pairing = moment.pairing;
  // While the arbiter was unreachable, an operator may have resumed the peer's lease. Restart the
  // wait, so that the peer has time to increment its counter.
  const bool missed_arbiter_reads =
      moment.now - std::exchange(watched_at_, moment.now) >= lease_duration(pairing);
  if (std::tuple seen{arbiter, peer_counter, pairing.position};
      seen != watched_ || missed_arbiter_reads) {
    watched_ = std::move(seen);
    watched_since_ = moment.now;
  }
  const bool has_stopped_renewing =
      moment.now - watched_since_ >= Millis{static_cast<Millis::rep>(pairing.times.silence_ms)};
  return pairing.arbiter == arbiter && pairing.peer_arbiter == arbiter &&
         pairing.is_peer_silent(pairing.beat_millis) &&
         (has_stopped_renewing || MUTANT(region_arbiter_not_asked)) && peer_holds_a_home(moment);
}

// Sets `obstacle_` if this region is too outdated to take over, or cannot run the peer's adapters
// and services. The peer increments its counter with each heartbeat. The counter therefore shows
// how long the peer has worked, even while this region was stopped.
void ArbiterRounds::check_fitness(const Moment& moment, const InStep& seen) {
  const record::Pairing& pairing = moment.pairing;
  if (!in_step_) in_step_ = read_report(moment.view, pairing).in_step;
  // Returns the number of the peer's heartbeats since this region was last up to date. If that is
  // unknown, the result is the maximum.
  const auto missed_heartbeats = [this, &seen] {
    const bool is_known = in_step_->arbiter == seen.arbiter && in_step_->counter <= seen.counter;
    return is_known ? seen.counter - in_step_->counter : UINT64_MAX;
  };
  if (missed_heartbeats() >= in_step_renewals && pairing.has_heard_peer() &&
      lag_ms_of(pairing, pairing.beat_millis) < pairing.times.lease_ms)
    in_step_ = seen;
  // The peer may have worked for only a limited time while its writes did not arrive here.
  // `missed_max` is that limit, converted from milliseconds to heartbeats.
  const std::uint64_t missed_max =
      std::max(std::min(missed_work_ms_max, pairing.times.hold_ms), pairing.times.lease_ms) /
      static_cast<std::uint64_t>(heartbeat_interval(pairing).count());
  obstacle_.reset();
  if (peer_holds_a_home(moment))
    // The last two fields state whether the primary role would move to this region, and whether
    // this region's copy of the peer's writes is recent enough.
    obstacle_ = check_receiver(
        moment.view, pairing,
        {pairing.self, !record::is_primary(moment.view), missed_heartbeats() <= missed_max});
}

// Tracks since when the peer has been unable to renew its lease. That time restarts as long as this
// region is catching up, because the pages that it merges then carry outdated acknowledgements.
void ArbiterRounds::watch_renewals(const Moment& moment, std::uint64_t peer_counter) {
  const record::Pairing& pairing = moment.pairing;
  const bool missed_arbiter_reads = moment.now - watched_at_ >= lease_duration(pairing);
  const bool is_behind =
      pairing.peer_clock_millis >= pairing.position_millis + pairing.times.lease_ms;
  const std::pair seen{peer_counter, pairing.acknowledged};
  if (seen == renewals_ && !missed_arbiter_reads && !is_behind) return;
  renewals_ = seen;
  renewals_since_ = moment.now;
}

bool ArbiterRounds::is_peer_cut_off(const Moment& moment) const {
  const record::Pairing& pairing = moment.pairing;
  const bool could_take_over = !fault_ && !obstacle_ && !last_arbiter_.empty() &&
                               pairing.peer_has_merged && pairing.arbiter == last_arbiter_ &&
                               pairing.peer_arbiter == last_arbiter_ &&
                               moment.now - watched_at_ < lease_duration(pairing);
  // The peer is cut off if neither its counter nor its acknowledgement has changed for a lease
  // period.
  return could_take_over && pairing.acknowledged == renewals_.second &&
         watched_at_ - renewals_since_ >= lease_duration(pairing) && peer_holds_a_home(moment);
}

void ArbiterRounds::on_answer(Result<ArbiterAnswer> answer) {
  if (stage_ != Stage::reading && stage_ != Stage::writing) return;
  // The peer has written the record since it was read, so the round starts again with a read.
  if (!answer && answer.error().code == Errc::precondition_failed) {
    stage_ = attempts_ < round_attempts_max ? Stage::due : Stage::idle;
  } else if (!answer) {
    finish(fault_of_arbiter(answer.error()));
  } else if (stage_ == Stage::writing) {
    finish(std::nullopt);
  } else {
    read_ = *std::move(answer);
    stage_ = Stage::read;
  }
}

void ArbiterRounds::finish(std::optional<Fault> fault) {
  stage_ = Stage::idle;
  fault_ = std::move(fault);
  // If the peer has marked this region as lost, the round has a fault, but it also yields a result
  // (`verdict_`) that denies the lease. Any other fault yields no result.
  if (fault_ && fault_->cause != Cause::marked_lost) return;
  verdict_ = pending_;
  last_arbiter_ = pending_.arbiter;
}

}  // namespace mainstay::region
