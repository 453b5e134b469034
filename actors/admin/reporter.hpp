// The reporter actor sends this node's status report to its peers and publishes the reports of all
// nodes. It runs outside the network thread, so that encoding and parsing reports does not delay
// that thread. API requests read the published reports and cause no traffic between nodes. If this
// actor fails, it is restarted without affecting other actors.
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
  api::Backend* backend = nullptr;  // Must outlive the actor.
  // Maps each actor's name to the name of its supervisor.
  std::map<std::string, std::string> supervisors;
  // An optional callback that lists the adapters, workers and other children of the services.
  std::function<std::vector<cluster::Branch>()> branches;
  std::function<void(NodeId, wire::Body)> send;  // Must not block.
  std::shared_ptr<replica::Published<cluster::NodeReports>> reports;
  // Optional callbacks for the metric history in cluster::NodeReport::history. The first supplies
  // this node's history, and the second receives a peer's.
  std::function<std::string()> own_history;
  std::function<void(NodeId, std::string_view)> take_history;
  // An optional callback that supplies cluster::NodeReport::alerts.
  std::function<std::string()> own_alerts = {};
};

class Reporter final : public caf::event_based_actor {
 public:
  Reporter(caf::actor_config& config, ReporterParts parts);

  caf::behavior make_behavior() override;
  const char* name() const override { return "reporter"; }

  // The timer message that the actor sends to itself.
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
