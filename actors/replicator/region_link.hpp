// The service `region`, which runs this region's end of the link to the other region (the peer).
// All decisions are made in runtime/operations/region, and this actor performs the HTTP calls and
// the commits that they ask for:
//
//   page      A batch of the peer's changes, which is fetched and then merged into the records.
//   duties    The list of the adapters and services that the peer runs.
//   upkeep    A heartbeat, report or cleanup command.
//   arbiter   An optional cluster at a third site that settles which region may take over.
//
// The service does not exit on errors. A service that fails repeatedly is suspended for longer than
// the region's lease, its time-limited permission to write, lasts.
#pragma once

#include <memory>
#include <optional>

#include "actors/kit/service.hpp"
#include "actors/replicator/remote.hpp"
#include "runtime/operations/region/link.hpp"

namespace mainstay::services {

struct PageFetched {
  std::uint64_t ticket = 0;
  std::shared_ptr<RemoteResult> result;
};
struct DutiesFetched {
  std::shared_ptr<RemoteResult> result;
};
struct ArbiterAnswered {
  // True if the call was a read, and false if it was a write.
  bool was_read = false;
  std::shared_ptr<RemoteResult> result;
};
struct ArbiterStatusFetched {
  std::shared_ptr<RemoteResult> result;
};

class RegionLink {
 public:
  explicit RegionLink(service::Self& self);

  static Result<void> check(const json::Value& settings);
  caf::behavior make_behavior();

 private:
  // Asks `link_` what to do next, starts that work, and sets the timer for the next step.
  void step();
  // Reads the records and returns the work that `link_` asks for.
  Result<region::Work> decide();
  void log_changes(const record::StateReader& view);
  void fetch(const region::Fetch& wanted);
  void fetch_duties(std::size_t endpoint);
  void ask_arbiter(const region::ArbiterCall& wanted);
  // Asks the arbiter from time to time when its certificates expire.
  void fetch_arbiter_status();
  void on_arbiter_status(const ArbiterStatusFetched& fetched);
  void on_page_fetched(const PageFetched& fetched);
  void on_duties_fetched(const DutiesFetched& fetched);
  void on_arbiter_answered(const ArbiterAnswered& answered);
  void on_submitted(const service::Submitted& submitted);

  service::Self& self_;
  const RegionSettings settings_;
  const std::string cluster_id_;
  Remote peer_;
  std::optional<Remote> arbiter_;
  std::size_t arbiter_endpoint_ = 0;
  MonotonicTime arbiter_status_at_{};  // When to call fetch_arbiter_status() next.
  // The decision logic. It does no I/O, and receives each result through its on_...() functions.
  region::Link link_;
  std::size_t records_in_merge_ = 0;
  // The last state that was logged, so that only changes are logged.
  region::Report logged_;
  std::optional<record::Revision> logged_take_over_;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::PageFetched)
MAINSTAY_OWN_MESSAGE(mainstay::services::DutiesFetched)
MAINSTAY_OWN_MESSAGE(mainstay::services::ArbiterAnswered)
MAINSTAY_OWN_MESSAGE(mainstay::services::ArbiterStatusFetched)
