#include "actors/metrics/metrics.hpp"

#include <algorithm>
#include <utility>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "runtime/base/metrics/families.hpp"

namespace mainstay::metrics {

namespace {

constexpr Millis tick{1000};
// The timeout for the requests to other actors.
constexpr Millis answer_max{900};

// Returns the increase of a counter that another actor keeps. If the counter has decreased, that
// actor has restarted and counted from zero again.
double counter_increase(std::uint64_t before, std::uint64_t now) {
  return static_cast<double>(now >= before ? now - before : now);
}

}  // namespace

MetricsActor::MetricsActor(caf::actor_config& config, NodeMetrics& metrics, MetricsSources sources)
    : caf::event_based_actor{config},
      metrics_{metrics},
      sources_{std::move(sources)},
      started_{kit::now_of(*this)} {}

caf::behavior MetricsActor::make_behavior() {
  kit::route_errors(*this, "metrics");
  send(this, MetricsTick{});
  return {
      [this](const GetMetricsText& request) { on_get_metrics_text(request); },
      [this](MetricsTick) { on_metrics_tick(); },
  };
}

void MetricsActor::measure() {
  const auto up = kit::now_of(*this) - started_;
  metrics_.uptime.set(std::chrono::duration<double>(up).count());
  metrics_.revision.set(static_cast<double>(sources_.storage->revision));
  metrics_.durable_applied_index.set(static_cast<double>(sources_.storage->durable_applied));
  if (sources_.daemon) sources_.daemon(metrics_);
}

void MetricsActor::on_get_metrics_text(const GetMetricsText& request) {
  measure();
  request.done(metrics_.registry.text());
}

void MetricsActor::on_metrics_tick() {
  delayed_send(this, tick, MetricsTick{});
  const auto ignore = [](const caf::error&) {};
  if (const caf::actor links = sources_.links())
    request(links, answer_max, peer_link::GetLinkStatus{})
        .then([this](const peer_link::LinkStatus& status) { take_links(status); }, ignore);
  const std::vector<caf::actor> supervisors = sources_.supervisors();
  for (std::size_t i = 0; i < supervisors.size(); ++i)
    if (supervisors[i])
      request(supervisors[i], answer_max, kit::ListChildren{})
          .then([this, i](const kit::ChildList& list) { take_children(i, list); }, ignore);
  take_write_time();
  measure();
}

// Records the slowest log write since the last tick. A write that is still running counts too, so
// that a hanging write becomes visible.
void MetricsActor::take_write_time() {
  // Both values are in nanoseconds. `began` is the start time of the running write, or 0 if none is
  // running. `slowest_finished` is the duration of the slowest finished write.
  const std::int64_t began = sources_.storage->log_write_began;
  const std::int64_t slowest_finished = sources_.storage->log_write_slowest_ns.exchange(0);
  const std::int64_t now = kit::now_of(*this).time_since_epoch().count();
  const std::int64_t slowest = std::max(slowest_finished, began == 0 ? 0 : now - began);
  overview_.fsync_ms = static_cast<double>(slowest) / 1e6;
  metrics_.log_write_slowest.set(static_cast<double>(slowest) / 1e9);
  publish_overview();
}

void MetricsActor::publish_overview() {
  sources_.overview->set(std::make_shared<const Overview>(overview_));
}

void MetricsActor::take_links(const peer_link::LinkStatus& status) {
  std::set<std::string> peers;
  for (const peer_link::LinkReport& link : status.links) {
    const std::string& peer = *peers.insert(std::to_string(link.node.value)).first;
    link_up(metrics_.registry, peer).set(link.state == peer_link::LinkState::up ? 1 : 0);
    if (link.rtt_us == 0)
      link_rtt.remove(metrics_.registry, peer);
    else
      link_rtt(metrics_.registry, peer).set(static_cast<double>(link.rtt_us) / 1e6);
  }
  for (const std::string& former : std::exchange(peers_, peers)) {
    if (peers.contains(former)) continue;
    link_up.remove(metrics_.registry, former);
    link_rtt.remove(metrics_.registry, former);
  }
  for (std::size_t i = 0; i < peer_link::refusals; ++i) {
    const std::string reason{to_string(static_cast<peer_link::Refusal>(i))};
    const std::uint64_t before = std::exchange(refused_[i], status.refused[i]);
    links_refused(metrics_.registry, reason).add(counter_increase(before, status.refused[i]));
  }
  metrics_.certificate_expires.set(static_cast<double>(status.certificate_expires_unix));
  metrics_.ca_certificate_expires.set(static_cast<double>(status.ca_expires_unix));
  overview_.links = status;
  publish_overview();
}

void MetricsActor::take_children(std::size_t supervisor, const kit::ChildList& list) {
  for (const kit::ChildStatus& child : list.children) {
    const std::uint64_t before = std::exchange(restarts_[child.name], child.restarts);
    actor_restarts(metrics_.registry, child.name).add(counter_increase(before, child.restarts));
  }
  children_[supervisor] = list.children;
  overview_.actors.clear();
  for (const auto& [index, children] : children_)
    overview_.actors.insert(overview_.actors.end(), children.begin(), children.end());
  publish_overview();
}

}  // namespace mainstay::metrics
