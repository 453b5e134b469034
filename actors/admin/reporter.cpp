#include "actors/admin/reporter.hpp"

#include <utility>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "runtime/base/log.hpp"
#include "runtime/operations/doctor/collect.hpp"

namespace mainstay::admin {

namespace {

// The interval at which the node checks for a change of its role or state. A change is reported at
// once, without waiting for the next regular report.
constexpr Millis report_tick{250};

bool has_changed(const cluster::NodeReport& last, const cluster::ClusterView& view, bool ready) {
  return last.view.role != view.role || last.view.leader != view.leader ||
         last.view.voters_taking_part != view.voters_taking_part ||
         state_of(last.view, cluster::is_ready(last.checks)) != state_of(view, ready);
}

}  // namespace

Reporter::Reporter(caf::actor_config& config, ReporterParts parts)
    : caf::event_based_actor{config}, parts_{std::move(parts)} {}

caf::behavior Reporter::make_behavior() {
  kit::route_errors(*this, "reporter");
  send(this, ReportTick{});
  return {
      [this](ReportTick) { on_report_tick(); },
      [this](const peer_link::FrameReceived& received) { on_frame(received.frame); },
      [this](const peer_link::PeerUp& up) { on_peer_up(up); },
      [this](const peer_link::PeerDown& down) { book_.link_down(down.node), publish(); },
      [](const peer_link::PeerCongested&) {},
  };
}

void Reporter::on_report_tick() {
  delayed_send(this, report_tick, ReportTick{});
  const MonotonicTime now = kit::now_of(*this);
  const auto own = book_.reports().find(parts_.node);
  if (own == book_.reports().end() || now - own->second.received >= cluster::report_interval ||
      has_changed(*own->second.latest, parts_.backend->cluster(),
                  cluster::is_ready(parts_.backend->readiness())))
    report();
}

void Reporter::report() {
  const MonotonicTime now = kit::now_of(*this);
  cluster::NodeReport own{parts_.backend->cluster(), parts_.backend->readiness(),
                          parts_.backend->samples(doctor::metrics_for_conditions()),
                          parts_.supervisors, parts_.own_history ? parts_.own_history() : ""};
  if (parts_.branches) own.branches = parts_.branches();
  if (parts_.own_alerts) own.alerts = parts_.own_alerts();
  const Bytes bytes{encode(own)};
  for (const auto& [node, heard] : book_.reports())
    if (heard.linked) parts_.send(node, wire::StatusReport{bytes});
  book_.add(parts_.node, std::move(own), now);
  publish();
}

void Reporter::on_frame(const wire::Frame& frame) {
  const auto* body = std::get_if<wire::StatusReport>(&frame.body);
  if (body == nullptr) return;
  auto report = cluster::decode_node_report(body->json.view());
  if (!report || report->view.self != frame.from)
    return log_debug("reporter", "ignored an invalid status report from node {}", frame.from.value);
  if (parts_.take_history) parts_.take_history(frame.from, report->history);
  book_.add(frame.from, *std::move(report), kit::now_of(*this));
  publish();
}

void Reporter::on_peer_up(const peer_link::PeerUp& up) {
  book_.link_up(up.node, up.boot, up.hello.release);
  report();
}

void Reporter::publish() {
  parts_.reports->set(std::make_shared<const cluster::NodeReports>(book_.reports()));
}

}  // namespace mainstay::admin
