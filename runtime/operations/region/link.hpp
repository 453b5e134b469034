// The logic of one region's end of the replication link between two regions. It does no I/O and
// reads no clock, so the `region` service and the simulator run the same code.
//
// A Replicator fetches pages (batches of commits) from the other region, the peer, and merges them
// into this region's records. A Keeper renews this region's lease, with the help of an optional
// third cluster, the arbiter. The link also stores its own state in a row, the report, so that
// every node can show it.
//
// Call step() initially, after each on_…() call, and at Work::wake_at. Start all work that it
// returns, and report each result exactly once. Report an error if a deadline passes. The view must
// include all commits whose outcomes have been reported. The caller sets the commands' idempotency
// keys.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "runtime/operations/region/keeper.hpp"
#include "runtime/operations/region/replicator.hpp"

namespace mainstay::region {

struct LinkOptions {
  std::size_t endpoints = 1;  // The number of known addresses of the peer's nodes.
  bool has_arbiter = false;
};

struct Work {
  std::optional<Fetch> fetch;            // Report with on_page() or on_fetch_failed().
  std::optional<record::Command> merge;  // Report with on_merged().
  std::size_t merged_records = 0;        // The number of changes in `merge`, for metrics.
  // A heartbeat, report or cleanup command. Report with on_upkeep().
  std::optional<record::Command> upkeep;
  std::optional<ArbiterCall> arbiter;  // Report with on_arbiter().
  // Asks the caller to request the list of the peer's adapters and services (its duties) from the
  // endpoint of `fetch`. Call on_duties() only if that request succeeds.
  bool wants_duties = false;
  MonotonicTime wake_at{};
};

class Link {
 public:
  explicit Link(LinkOptions options) : options_{options} {}

  Work step(const record::StateReader& view, const record::RegionFacts& here, MonotonicTime now);

  void on_page(std::uint64_t ticket, const Bytes& encoded);
  // If the peer returned an error, convert it with fault_of_peer().
  void on_fetch_failed(std::uint64_t ticket, Fault fault);
  void on_merged(const Result<record::Outcome>& outcome);
  void on_upkeep(const Result<record::Outcome>& outcome);
  void on_arbiter(Result<ArbiterAnswer> answer);
  void on_duties(Duties duties);
  // Reports when the first of the arbiter's certificates expires, in Unix milliseconds, or 0 if it
  // has none. The caller decides when to ask the arbiter.
  void on_arbiter_expiry(std::uint64_t millis) { arbiter_expires_millis_ = millis; }

 private:
  // The state for one pairing. It is replaced if the regions are paired again.
  struct Parts {
    Parts(std::string id, const LinkOptions& options)
        : pairing{std::move(id)}, replicator{options.endpoints}, keeper{options.has_arbiter} {}

    std::string pairing;
    Replicator replicator;
    Keeper keeper;
    // The pairing as of the last step. It is set only while the peer is cut off, which means that
    // the peer has reached neither this region nor the arbiter for a full lease period.
    std::optional<record::Pairing> cut_off;
    std::optional<Duties> peer_duties;
  };

  std::optional<record::Command> next_upkeep(const Moment& moment);
  std::optional<record::Command> next_report(const Moment& moment);
  std::optional<record::Command> next_cleanup(const Moment& moment);

  const LinkOptions options_;
  std::optional<Parts> parts_;
  std::size_t outstanding_ = 0;  // The number of results that the caller has yet to report.
  // True while a Work::upkeep command is outstanding. Only one may run at a time.
  bool is_in_upkeep_ = false;
  MonotonicTime report_at_{};  // The earliest time for the next report.
  // The earliest time for a report that changes only the detail texts of faults.
  MonotonicTime detail_at_{};
  MonotonicTime cleanup_at_{};
  MonotonicTime duties_at_{};
  std::optional<std::uint64_t> arbiter_expires_millis_;
};

}  // namespace mainstay::region
