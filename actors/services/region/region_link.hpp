// The service `region`: this region's end of the link. runtime/region decides everything, and this
// actor makes the calls and commits. No error ends it, because a service that fails repeatedly is
// suspended for longer than the lease lasts.
#pragma once

#include <memory>
#include <optional>

#include "actors/kit/service.hpp"
#include "actors/services/region/remote.hpp"
#include "runtime/region/link.hpp"

namespace mainstay::services {

struct PageFetched {
  std::uint64_t ticket = 0;
  std::shared_ptr<RemoteResult> result;
};
struct DutiesFetched {
  std::shared_ptr<RemoteResult> result;
};
struct ArbiterAnswered {
  bool was_read = false;
  std::shared_ptr<RemoteResult> result;
};

class RegionLink {
 public:
  explicit RegionLink(service::Self& self);

  static Result<void> check(const json::Value& settings);
  caf::behavior make_behavior();

 private:
  void step();
  Result<region::Work> decide();
  void log_changes(const record::StateReader& view);
  void fetch(const region::Fetch& wanted);
  void fetch_duties(std::size_t endpoint);
  void ask_arbiter(const region::ArbiterCall& wanted);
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
  region::Link link_;
  std::size_t records_in_merge_ = 0;
  // What the log has told so far.
  region::Report logged_;
  std::optional<record::Revision> logged_take_over_;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::PageFetched)
MAINSTAY_OWN_MESSAGE(mainstay::services::DutiesFetched)
MAINSTAY_OWN_MESSAGE(mainstay::services::ArbiterAnswered)
