// The reporter actor sends this node's report to its peers and publishes the reports of all nodes.
// It runs in the thread pool, so the network thread only forwards bytes. Requests to the API read
// what it has published, and cause no traffic between nodes. Restarts alone.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include <caf/event_based_actor.hpp>

#include "actors/admin/report_book.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/replica/replica_api.hpp"
#include "runtime/api/backend.hpp"

namespace mainstay::admin {

struct ReporterParts {
  NodeId node;
  api::Backend* backend = nullptr;                 // It outlives the actor.
  std::map<std::string, std::string> supervisors;  // as in cluster::NodeReport
  std::function<std::vector<cluster::Branch>()> branches;
  std::function<void(NodeId, wire::Body)> send;  // It must not block.
  std::shared_ptr<replica::Published<cluster::NodeReports>> reports;
  // Optional: they supply and take cluster::NodeReport::history.
  std::function<std::string()> own_history;
  std::function<void(NodeId, std::string_view)> take_history;
  // Optional: it supplies cluster::NodeReport::alerts.
  std::function<std::string()> own_alerts = {};
};

class Reporter final : public caf::event_based_actor {
 public:
  Reporter(caf::actor_config& config, ReporterParts parts);

  caf::behavior make_behavior() override;
  const char* name() const override { return "reporter"; }

  // Messages to itself.
  struct ReportTick {};

 private:
  void on_report_tick();
  void on_frame(const wire::Frame& frame);
  void on_peer_up(const peer_link::PeerUp& up);
  void report();
  void publish();

  const ReporterParts parts_;
  ReportBook book_;
};

}  // namespace mainstay::admin

MAINSTAY_OWN_MESSAGE(mainstay::admin::Reporter::ReportTick)
