// The receiving side of the link: asks the peer for pages, checks them and has them merged. It asks
// for the next page while the last one is being merged. Passive: link.hpp describes how to run it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "runtime/record/regions/page.hpp"
#include "runtime/region/fault.hpp"

namespace mainstay::region {

// What one step of the link works with.
struct Moment {
  const record::StateReader& view;
  const record::Pairing& pairing;  // as `view` shows it
  const record::RegionFacts& here;
  MonotonicTime now;
};

// A request for a page. It must be answered once, by on_page() or on_fetch_failed().
struct Fetch {
  std::uint64_t ticket = 0;
  std::size_t endpoint = 0;  // which of the peer's nodes to ask
  record::PageRequest request;
  Millis wait{};                   // how long the peer may hold the request if it has no changes
  std::uint64_t after_millis = 0;  // the time of the peer's commit `request.after`; 0: unknown
};

class Replicator {
 public:
  // Near peers are not asked more often than this, so that a page carries many commits.
  static constexpr Millis fetch_interval{50};

  explicit Replicator(std::size_t endpoints) : endpoints_{endpoints} {}

  // Call both after each of the events below, in this order, and at wake_at().
  std::optional<record::Command> next_merge(const Moment& moment);
  std::optional<Fetch> next_fetch(const Moment& moment);
  MonotonicTime wake_at() const;
  std::size_t records_in_merge() const { return records_in_merge_; }

  // Answers to a request that has been given up are ignored.
  void on_page(std::uint64_t ticket, const Bytes& encoded);
  void on_fetch_failed(std::uint64_t ticket, Fault fault);
  void on_merged(const Result<record::Outcome>& outcome);
  // Another command of the link has been committed.
  void on_committed() { ++commits_; }

  // Whether the link has worked or failed since the start. Until then, fault() means nothing.
  bool has_result() const { return has_result_; }
  const std::optional<Fault>& fault() const { return merge_fault_ ? merge_fault_ : fetch_fault_; }
  // The peer's time minus this region's. It is too small by the time that a page travels.
  std::optional<std::int64_t> clock_offset_ms() const;

 private:
  enum class Stage : std::uint8_t { idle, running, finished };

  void settle_merge(const Moment& moment);
  bool accept(const Moment& moment, record::Page& page);
  void note_failure(Fault fault);
  void note_success();

  const std::size_t endpoints_;
  std::size_t endpoint_ = 0;
  std::uint64_t ticket_ = 0;
  bool is_fetching_ = false;
  MonotonicTime fetch_at_{};  // the earliest time for the next request
  bool must_back_off_ = false;

  std::optional<record::Page> fetched_;  // waits for the merge before it
  bool must_sample_clock_ = false;       // `fetched_` has just arrived and was small
  Stage merge_ = Stage::idle;
  record::Revision merge_end_ = 0;
  std::uint64_t merge_end_millis_ = 0;
  std::size_t records_in_merge_ = 0;

  // A node that lags asks from an old position, which looks to the peer like a region that went
  // back. The peer is believed only if the position is the same after this node has caught up.
  record::Revision asked_after_ = 0;
  std::optional<record::Revision> disputed_;  // the position that the peer has rejected
  std::uint64_t commits_ = 0;                 // since then
  bool is_position_confirmed_ = false;        // when the last request was made

  std::size_t failures_ = 0;            // endpoints that have failed in a row
  std::optional<Fault> worst_failure_;  // among those
  std::optional<Fault> fetch_fault_;    // set when all endpoints have failed
  std::optional<Fault> merge_fault_;
  bool has_result_ = false;
  std::deque<std::int64_t> clock_samples_;
};

}  // namespace mainstay::region
