#include "runtime/operations/region/link.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "runtime/operations/region/receiver.hpp"
#include "runtime/record/regions/conflicts.hpp"

namespace mainstay::region {

namespace {

constexpr Millis unpaired_interval{250};
// The longest time between two calls of Link::step(). It is limited, because nothing wakes the link
// when an operator shortens the lease.
constexpr Millis link_sleep_max{2'000};
// Storing the link's status row (the report) costs a commit. A change that affects only a fault's
// detail text is therefore stored at most once per `detail_interval`. A change of the clock offset
// is stored only if it reaches `clock_offset_step_ms`.
constexpr Millis detail_interval{60'000};
constexpr std::int64_t clock_offset_step_ms = 100;
constexpr Millis cleanup_interval{60'000};
constexpr const char* cut_off_detail =
    "it cannot connect to this region or the arbiter, so this region ignores it and will take over";

bool differs_only_in_details(const Report& a, const Report& b) {
  return has_same_cause(a.link, b.link) && has_same_cause(a.arbiter, b.arbiter) &&
         a.has_arbiter == b.has_arbiter && a.clock_offset_ms == b.clock_offset_ms &&
         a.peer_duties == b.peer_duties && a.in_step == b.in_step &&
         a.arbiter_expires_millis == b.arbiter_expires_millis;
}

// Returns whether this batch of the other region's commits (a page) shows that the region is still
// isolated. That is the case if it has acknowledged no further commits of this region, and still
// depends on the same arbiter for its lease.
bool is_still_cut_off(const Bytes& encoded, const record::Pairing& pairing) {
  const auto page = record::decode_page(encoded);
  return page && page->pairing == pairing.id && page->acknowledged <= pairing.acknowledged &&
         page->arbiter == pairing.peer_arbiter;
}

}  // namespace

Work Link::step(const record::StateReader& view, const record::RegionFacts& here,
                MonotonicTime now) {
  const record::Pairing pairing = record::read_pairing(view);
  const bool is_current = parts_ && parts_->pairing == pairing.id;
  Work work;
  work.wake_at = now + unpaired_interval;
  // Wait for the outstanding results of an earlier pairing, so that they cannot reach the state of
  // the current pairing.
  if (!pairing.is_paired() || (!is_current && outstanding_ != 0)) return work;
  if (!is_current) parts_.emplace(pairing.id, options_);

  const Moment moment{view, pairing, here, now};
  work.merge = parts_->replicator.next_merge(moment);
  if (work.merge) work.merged_records = parts_->replicator.records_in_merge();
  work.fetch = parts_->replicator.next_fetch(moment);
  if (pairing.has_heard_peer() && work.fetch && now >= duties_at_ && !parts_->replicator.fault()) {
    work.wants_duties = true;
    duties_at_ = now + heartbeat_interval(pairing) / 2;
  }
  work.arbiter = parts_->keeper.next_call(moment);
  parts_->cut_off.reset();
  if (parts_->keeper.is_peer_cut_off(moment)) parts_->cut_off = pairing;
  if (!is_in_upkeep_) work.upkeep = next_upkeep(moment);
  is_in_upkeep_ = is_in_upkeep_ || work.upkeep.has_value();
  for (const bool is_started : {work.merge.has_value(), work.fetch.has_value(),
                                work.arbiter.has_value(), work.upkeep.has_value()})
    if (is_started) ++outstanding_;
  work.wake_at =
      std::min(parts_->replicator.wake_at(),
               is_in_upkeep_ ? now + heartbeat_interval(pairing) : parts_->keeper.wake_at());
  work.wake_at = std::min(work.wake_at, now + link_sleep_max);
  return work;
}

std::optional<record::Command> Link::next_upkeep(const Moment& moment) {
  if (auto command = parts_->keeper.next_command(moment)) return command;
  if (auto report = next_report(moment)) return report;
  return next_cleanup(moment);
}

// Returns the command that stores the link's status row (the report), if the status has changed
// enough.
std::optional<record::Command> Link::next_report(const Moment& moment) {
  if (moment.now < report_at_) return std::nullopt;
  const Replicator& replicator = parts_->replicator;
  const Report stored = read_report(moment.view, moment.pairing);
  Report report = stored;
  if (replicator.has_result()) report.link = replicator.fault();
  if (const auto offset = replicator.clock_offset_ms();
      offset && (!stored.clock_offset_ms ||
                 std::abs(*offset - *stored.clock_offset_ms) >= clock_offset_step_ms))
    report.clock_offset_ms = offset;
  if (parts_->peer_duties) report.peer_duties = parts_->peer_duties;
  if (arbiter_expires_millis_ || !options_.has_arbiter)
    report.arbiter_expires_millis = arbiter_expires_millis_.value_or(0);
  parts_->keeper.fill(report, moment.pairing);
  if (report == stored || (moment.now < detail_at_ && differs_only_in_details(report, stored)))
    return std::nullopt;
  report_at_ = moment.now + heartbeat_interval(moment.pairing) / 2;
  detail_at_ = moment.now + detail_interval;
  return record::single(put_report(moment.pairing, report));
}

// Returns the command that deletes expired conflicts, which are the losing versions of concurrent
// writes. Only the primary region deletes them. After a deletion, it soon looks for more.
std::optional<record::Command> Link::next_cleanup(const Moment& moment) {
  if (moment.now < cleanup_at_) return std::nullopt;
  auto command = record::is_primary(moment.view)
                     ? record::drop_expired_conflicts(moment.view, moment.pairing.beat_millis)
                     : std::nullopt;
  cleanup_at_ = moment.now + (command ? heartbeat_interval(moment.pairing) : cleanup_interval);
  return command;
}

void Link::on_page(std::uint64_t ticket, const Bytes& encoded) {
  --outstanding_;
  // A peer is cut off if it has reached neither this region nor the arbiter for a full lease
  // period. Its pages (batches of commits) are then discarded. The acknowledgement of a merged page
  // could later renew the peer's lease, so a take-over requires a silence period without any merge.
  if (parts_->cut_off && is_still_cut_off(encoded, *parts_->cut_off))
    parts_->replicator.on_fetch_failed(ticket, Fault{Cause::silent, cut_off_detail});
  else
    parts_->replicator.on_page(ticket, encoded);
}

void Link::on_fetch_failed(std::uint64_t ticket, Fault fault) {
  --outstanding_;
  parts_->replicator.on_fetch_failed(ticket, std::move(fault));
}

void Link::on_merged(const Result<record::Outcome>& outcome) {
  --outstanding_;
  parts_->replicator.on_merged(outcome);
}

void Link::on_upkeep(const Result<record::Outcome>& outcome) {
  --outstanding_;
  is_in_upkeep_ = false;
  parts_->keeper.on_committed(outcome);
  if (outcome) parts_->replicator.on_committed();
}

void Link::on_duties(Duties duties) {
  parts_->peer_duties = std::move(duties);
}

void Link::on_arbiter(Result<ArbiterAnswer> answer) {
  --outstanding_;
  parts_->keeper.on_arbiter(std::move(answer));
}

}  // namespace mainstay::region
