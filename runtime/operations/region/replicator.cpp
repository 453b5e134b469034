// A page passes through these steps:
//
//   1. next_fetch() requests it. During a merge, it asks for the commits after that merge's page.
//   2. on_page() decodes it into `fetched_`, where it waits for the running merge.
//   3. next_merge() checks it with accept(), and returns the command that merges it.
//   4. on_merged() records the outcome, and settle_merge() verifies the new position.
//
// The peer's nodes are the endpoints. After a failure, the next request goes to the next endpoint.
#include "runtime/operations/region/replicator.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/operations/region/rows.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::region {

namespace {

// The size of the batches of commits (pages) that are requested from the other region. Pages are
// large, because a region catches up at one page per round trip.
constexpr std::size_t requested_page_bytes = limits::mib;
// Only a response up to this size is used to measure the other region's clock. A larger one may be
// in transit for too long to give a useful sample.
constexpr std::size_t clock_sample_bytes_max = 64 * limits::kib;
constexpr std::size_t clock_samples_min = 3;
constexpr std::size_t clock_samples_max = 8;

std::optional<Fault> fault_of_merge(const Result<record::Outcome>& outcome) {
  if (!outcome) return Fault{Cause::merge_failed, outcome.error().message};
  // A failed precondition means that the page was late, or that the link has just been paused.
  if (!outcome->refused || outcome->refused == Errc::precondition_failed) return std::nullopt;
  if (outcome->refused == Errc::conflict)
    return Fault{Cause::declaration_conflict, outcome->detail};
  if (outcome->refused == Errc::wrong_cluster) return Fault{Cause::wrong_peer, outcome->detail};
  if (outcome->refused == Errc::busy || outcome->refused == Errc::storage_full)
    return Fault{Cause::merge_failed, outcome->detail};
  return Fault{Cause::merge_refused, outcome->detail};
}

}  // namespace

std::optional<record::Command> Replicator::next_merge(const Moment& moment) {
  if (std::exchange(must_sample_clock_, false) && fetched_) {
    clock_samples_.push_back(static_cast<std::int64_t>(fetched_->clock_millis) -
                             static_cast<std::int64_t>(moment.here.now_millis));
    if (clock_samples_.size() > clock_samples_max) clock_samples_.pop_front();
  }
  settle_merge(moment);
  if (merge_ != Stage::idle || !fetched_) return std::nullopt;
  record::Page page = *std::exchange(fetched_, std::nullopt);
  if (!accept(moment, page)) return std::nullopt;
  merge_ = Stage::running;
  merge_end_ = page.end;
  merge_end_millis_ = page.end_millis;
  records_in_merge_ = 0;
  for (const record::PageCommit& commit : page.commits) records_in_merge_ += commit.changes.size();
  return record::merge_page(page);
}

// Finishes a merge. If it failed or stopped early, the prefetched page no longer fits and is
// discarded.
void Replicator::settle_merge(const Moment& moment) {
  if (merge_ != Stage::finished) return;
  merge_ = Stage::idle;
  if (moment.pairing.position == merge_end_) return;
  is_fetching_ = false;
  fetched_.reset();
}

// Checks a fetched page, and records the success or failure of its endpoint. Returns whether the
// page should be merged.
bool Replicator::accept(const Moment& moment, record::Page& page) {
  // `page.acknowledged` is this region's revision up to which the peer has merged. A lagging node
  // may not have applied that revision yet. The value is therefore capped for this check, and the
  // merge checks the real value.
  const record::Revision acknowledged = page.acknowledged;
  page.acknowledged = std::min(acknowledged, moment.view.counters().revision);
  const auto refusal = record::check_page(moment.view, moment.here, page);
  page.acknowledged = acknowledged;
  if (refusal) {
    if (auto fault = fault_of(*refusal)) note_failure(*std::move(fault));
    return false;
  }
  // The state machine would accept such a page, because it must replay old logs. The page stays
  // unacknowledged, so the peer keeps its commits and sends them again after its upgrade.
  if (page.version < record::version_floor) {
    note_failure({Cause::cluster_version,
                  fmt::format("it has cluster version {}, but this release needs version {} or "
                              "later. Upgrade it to release 0.9.0 or later, and run `mainstay "
                              "upgrade finalize` there",
                              page.version, record::version_floor)});
    return false;
  }
  // A page that continues from this region's position is at least as recent as all pages merged so
  // far. If it acknowledges less than they did, the peer was rolled back.
  if (page.after == moment.pairing.position &&
      is_before_acknowledged(moment.pairing, acknowledged)) {
    note_failure({Cause::history_changed,
                  "region " + moment.pairing.peer_name + " had merged revision " +
                      std::to_string(moment.pairing.acknowledged) +
                      ", but it went back to revision " + std::to_string(acknowledged)});
    return false;
  }
  note_success();
  // A working region keeps committing heartbeats. If the responding node has no new commits, it may
  // therefore be disconnected from its cluster. Its empty page must not count as proof that the
  // peer is alive, and the next request goes to another node.
  if (page.end == page.after) endpoint_ = (endpoint_ + 1) % endpoints_;
  return page.end != page.after;
}

std::optional<Fetch> Replicator::next_fetch(const Moment& moment) {
  const Millis heartbeat = heartbeat_interval(moment.pairing);
  if (std::exchange(must_back_off_, false)) fetch_at_ = moment.now + heartbeat / 2;
  if (is_fetching_ || fetched_ || moment.now < fetch_at_) return std::nullopt;
  if (moment.here.now_millis < moment.pairing.paused_until_millis) {
    fetch_at_ = moment.now + heartbeat / 4;
    return std::nullopt;
  }
  is_fetching_ = true;
  fetch_at_ = moment.now + fetch_interval;
  Fetch fetch{++ticket_, endpoint_, {}, heartbeat};
  fetch.request.after = merge_ == Stage::idle ? moment.pairing.position : merge_end_;
  fetch.request.pairing = moment.pairing.id;
  fetch.request.bytes = requested_page_bytes;
  if (fetch.request.after == merge_end_) fetch.after_millis = merge_end_millis_;
  asked_after_ = fetch.request.after;
  // The peer has rejected a request for the commits after the revision `disputed_`, and claims that
  // this region was rolled back to older data. This node may only have been lagging, however. It
  // has certainly caught up with its cluster once the link has committed a command. Two commits are
  // required, because the first may have started before the peer's claim.
  is_position_confirmed_ = disputed_ == asked_after_ && commits_ >= 2;
  return fetch;
}

MonotonicTime Replicator::wake_at() const {
  return is_fetching_ || fetched_ ? MonotonicTime::max() : fetch_at_;
}

void Replicator::on_page(std::uint64_t ticket, const Bytes& encoded) {
  if (!is_fetching_ || ticket != ticket_) return;
  auto page = record::decode_page(encoded);
  if (!page) return on_fetch_failed(ticket, fault_of_peer(page.error()));
  is_fetching_ = false;
  fetched_ = *std::move(page);
  must_sample_clock_ = encoded.size() <= clock_sample_bytes_max;
}

void Replicator::on_fetch_failed(std::uint64_t ticket, Fault fault) {
  if (!is_fetching_ || ticket != ticket_) return;
  is_fetching_ = false;
  if (fault.cause != Cause::history_changed || is_position_confirmed_)
    return note_failure(std::move(fault));
  // The peer reports that this region was rolled back, but this node may only be lagging. Remember
  // the rejected revision, and ask again later. If a different revision was rejected before,
  // restart `commits_`, which counts the commits since the rejection.
  if (std::exchange(disputed_, asked_after_) != asked_after_) commits_ = 0;
  must_back_off_ = true;
}

void Replicator::on_merged(const Result<record::Outcome>& outcome) {
  if (merge_ != Stage::running) return;
  merge_ = Stage::finished;
  merge_fault_ = fault_of_merge(outcome);
  if (merge_fault_) must_back_off_ = true;
}

// Records that a request to one of the peer's nodes (endpoints) has failed, and switches to the
// next node. One working endpoint is enough, so a fault is reported only after all endpoints have
// failed. An error response is preferred to `unreachable`, because it is more informative.
void Replicator::note_failure(Fault fault) {
  endpoint_ = (endpoint_ + 1) % endpoints_;
  if (!worst_failure_ ||
      (worst_failure_->cause == Cause::unreachable && fault.cause != Cause::unreachable))
    worst_failure_ = std::move(fault);
  if (++failures_ < endpoints_) return;
  failures_ = 0;
  fetch_fault_ = std::exchange(worst_failure_, std::nullopt);
  // All endpoints have failed, so no page will arrive whose merge could clear a temporary merge
  // fault. That fault is dropped here, because fault() would report it instead of the fetch fault.
  if (merge_fault_ && !needs_operator(merge_fault_->cause)) merge_fault_.reset();
  has_result_ = must_back_off_ = true;
}

void Replicator::note_success() {
  failures_ = 0;
  worst_failure_.reset();
  fetch_fault_.reset();
  has_result_ = true;
}

// Each sample is the peer's time in a response minus this region's time on arrival. Network delay
// only lowers a sample, so the largest sample is the most accurate.
std::optional<std::int64_t> Replicator::clock_offset_ms() const {
  if (clock_samples_.size() < clock_samples_min) return std::nullopt;
  return std::ranges::max(clock_samples_);
}

}  // namespace mainstay::region
