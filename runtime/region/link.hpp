// All decisions of one region's end of the link. It does no I/O and reads no clock, so the service
// `region` and the simulator run the same code.
//
// Call step() at first, after each on_…(), and at Work::wake_at. Start whatever it returns, and
// report each result exactly once, with an error if a deadline passes. The view must show all
// commits whose outcomes were reported. The caller sets the operation ids.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "runtime/region/keeper.hpp"
#include "runtime/region/replicator.hpp"

namespace mainstay::region {

struct LinkOptions {
  std::size_t endpoints = 1;  // how many nodes of the peer are known
  bool has_arbiter = false;
};

struct Work {
  std::optional<Fetch> fetch;             // on_page() or on_fetch_failed()
  std::optional<record::Command> merge;   // on_merged()
  std::size_t merged_records = 0;         // the changes in `merge`, for metrics
  std::optional<record::Command> upkeep;  // on_upkeep()
  std::optional<ArbiterCall> arbiter;     // on_arbiter()
  bool wants_duties = false;  // on_duties(), but only if the endpoint of `fetch` tells them
  MonotonicTime wake_at{};
};

class Link {
 public:
  explicit Link(LinkOptions options) : options_{options} {}

  Work step(const record::StateReader& view, const record::RegionFacts& here, MonotonicTime now);

  void on_page(std::uint64_t ticket, const Bytes& encoded);
  // For an error of the peer, use fault_of_peer().
  void on_fetch_failed(std::uint64_t ticket, Fault fault);
  void on_merged(const Result<record::Outcome>& outcome);
  void on_upkeep(const Result<record::Outcome>& outcome);
  void on_arbiter(Result<ArbiterAnswer> answer);
  void on_duties(Duties duties);

 private:
  // The state for one pairing.
  struct Parts {
    Parts(std::string id, const LinkOptions& options)
        : pairing{std::move(id)}, replicator{options.endpoints}, keeper{options.has_arbiter} {}

    std::string pairing;
    Replicator replicator;
    Keeper keeper;
    std::optional<record::Pairing> cut_off;  // as of the last step, while the peer is cut off
    std::optional<Duties> peer_duties;
  };

  std::optional<record::Command> next_upkeep(const Moment& moment);
  std::optional<record::Command> next_report(const Moment& moment);
  std::optional<record::Command> next_cleanup(const Moment& moment);

  const LinkOptions options_;
  std::optional<Parts> parts_;
  std::size_t outstanding_ = 0;  // results that the caller has yet to report
  bool is_in_upkeep_ = false;
  MonotonicTime report_at_{};  // the earliest time for the next report
  MonotonicTime detail_at_{};  // the same for a report that changes only details
  MonotonicTime cleanup_at_{};
  MonotonicTime duties_at_{};
};

}  // namespace mainstay::region
