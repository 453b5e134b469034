// The receiving side of the link between two regions. It fetches pages from the other region (the
// peer), checks them, and returns the commands that merge them into this region's records. A page
// is a consecutive range of the peer's commits. This region's position is the peer's revision up to
// which it has merged.
//
// The next page is fetched while the previous page is being merged. The class does no I/O itself,
// and link.hpp describes how it is driven.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "runtime/operations/region/fault.hpp"
#include "runtime/record/regions/page.hpp"

namespace mainstay::region {

// The inputs of one step of the link.
struct Moment {
  const record::StateReader& view;
  const record::Pairing& pairing;  // The pairing as stored in `view`.
  const record::RegionFacts& here;
  MonotonicTime now;
};

// A request for a page. Its result must be reported exactly once, with on_page() or
// on_fetch_failed().
struct Fetch {
  // Identifies this request when its result is reported.
  std::uint64_t ticket = 0;
  std::size_t endpoint = 0;  // The index of the peer's node to send it to.
  record::PageRequest request;
  Millis wait{};  // How long the peer may delay its response if it has no changes.
  // The time of the peer's commit `request.after`, or 0 if unknown.
  std::uint64_t after_millis = 0;
};

class Replicator {
 public:
  // The minimum time between requests. Even with a nearby peer, a page then carries many commits.
  static constexpr Millis fetch_interval{50};

  explicit Replicator(std::size_t endpoints) : endpoints_{endpoints} {}

  // These functions return the next merge command and the next request, if one is due. Call both,
  // in this order, after each of the on_…() calls below and at wake_at().
  std::optional<record::Command> next_merge(const Moment& moment);
  std::optional<Fetch> next_fetch(const Moment& moment);
  MonotonicTime wake_at() const;
  std::size_t records_in_merge() const { return records_in_merge_; }

  // Responses to an abandoned request are ignored.
  void on_page(std::uint64_t ticket, const Bytes& encoded);
  void on_fetch_failed(std::uint64_t ticket, Fault fault);
  void on_merged(const Result<record::Outcome>& outcome);
  // Must be called when any other command of the link has been committed.
  void on_committed() { ++commits_; }

  // Returns whether the link has either worked or failed since the start. Until then, fault() is
  // meaningless.
  bool has_result() const { return has_result_; }
  const std::optional<Fault>& fault() const { return merge_fault_ ? merge_fault_ : fetch_fault_; }
  // Returns the peer's time minus this region's time. The result is too low by a page's transit
  // time.
  std::optional<std::int64_t> clock_offset_ms() const;

 private:
  enum class Stage : std::uint8_t { idle, running, finished };

  // Completes a merge whose outcome has been reported. If the merge stopped before the end of its
  // page, the prefetched next page is discarded.
  void settle_merge(const Moment& moment);
  // Checks a fetched page, and returns whether it should be merged.
  bool accept(const Moment& moment, record::Page& page);
  void note_failure(Fault fault);
  void note_success();

  const std::size_t endpoints_;
  std::size_t endpoint_ = 0;
  std::uint64_t ticket_ = 0;
  bool is_fetching_ = false;
  MonotonicTime fetch_at_{};  // The earliest time for the next request.
  // True if next_fetch() must first pause for half a heartbeat interval.
  bool must_back_off_ = false;

  std::optional<record::Page> fetched_;  // A page that is waiting for the previous merge to finish.
  bool must_sample_clock_ = false;       // True if `fetched_` has just arrived and is small.
  // next_merge() sets `running`, on_merged() sets `finished`, and the following next_merge()
  // returns to `idle`.
  Stage merge_ = Stage::idle;
  // The peer's last revision in the page of the latest merge, and the time of that revision.
  record::Revision merge_end_ = 0;
  std::uint64_t merge_end_millis_ = 0;
  std::size_t records_in_merge_ = 0;

  // The following fields prevent a false alarm about a rollback. A node that lags behind its own
  // cluster requests an old position, and the peer then reports that this region was rolled back.
  // That report is believed only if the position is still the same after this node has caught up.
  //
  // `asked_after_` is the position in the latest request.
  record::Revision asked_after_ = 0;
  std::optional<record::Revision> disputed_;  // The position that the peer has rejected.
  std::uint64_t commits_ = 0;                 // The number of commits since that rejection.
  // Whether this node had caught up when it last requested `disputed_`.
  bool is_position_confirmed_ = false;

  std::size_t failures_ = 0;            // The number of consecutive endpoints that have failed.
  std::optional<Fault> worst_failure_;  // The most informative of these failures.
  std::optional<Fault> fetch_fault_;    // Set when all endpoints have failed.
  std::optional<Fault> merge_fault_;
  bool has_result_ = false;
  std::deque<std::int64_t> clock_samples_;
};

}  // namespace mainstay::region
