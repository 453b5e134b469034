// Adapts each service definition to the Service interface (service_host_api.hpp) that the
// ServiceHost runs. Each such service consists of a single Hosted actor, which runs the service's
// code. This file also defines ServiceGauges, services_of() and collections() of hosted.hpp.
//
// `parts_` holds the node's facilities, such as the cluster, the clock and the metrics registry.
// `health_` collects the service's lag and failures. A Follower chooses the next changes to
// deliver. Both survive restarts of the Hosted actor.
#include <algorithm>
#include <utility>

#include "actors/service_host/hosted.hpp"
#include "runtime/base/metrics/families.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/service_levels.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::service_host {

namespace {

class HostedService final : public Service {
 public:
  HostedService(std::shared_ptr<const Definition> definition, HostedParts parts)
      : Service{definition->name, definition->kind, definition->hash, definition->everywhere,
                definition->zone},
        definition_{std::move(definition)},
        parts_{std::move(parts)} {}

  kit::SupervisorSpec supervise(const ServiceEpoch& epoch) const override {
    kit::ChildSpec child;
    child.name = name;
    child.restart = kit::RestartKind::transient;
    child.answers_within = definition_->answers_within;
    child.start = [definition = definition_, parts = parts_, health = health_,
                   follower = make_follower(*definition_, parts_, health_),
                   epoch](kit::StartContext& context) -> Result<caf::actor> {
      if (!parts.threads) return context.spawn<Hosted>(definition, epoch, parts, health, follower);
      return context.spawn<Hosted, caf::detached>(definition, epoch, parts, health, follower);
    };
    kit::SupervisorSpec spec;
    spec.name = "service " + name;
    spec.budget = definition_->restarts;
    spec.children.push_back(std::move(child));
    return spec;
  }
  bool has_answer_limit() const override { return definition_->has_answer_limit; }
  placement::Content content() const override {
    return definition_->content ? definition_->content() : placement::Content{};
  }
  AccessTest access_test(const record::StateReader& view) const override {
    if (!definition_->access_test) return {};
    return definition_->access_test(view);
  }
  // Releases the service's hold on the log and clears its status, because the service is no longer
  // assigned to this node.
  void leave() const override {
    parts_.hold_log(name, 0);
    health_->reset();
  }
  placement::Progress progress() const override {
    const MonotonicTime now = parts_.clock->monotonic();
    // A service that runs on every node is reported as stuck while its node has no leader. Other
    // services need no such check, because they are moved to a node that has a leader.
    if (everywhere) health_->on_leader_check(now, parts_.cluster->standing().leader != NodeId{});
    return health_->report(now);
  }
  // Updates the service's metrics.
  void show(const record::StateReader& view) const override {
    metrics::Registry& registry = *parts_.registry;
    const placement::Progress now = progress();
    metrics::service_lag(registry, name).set(static_cast<double>(now.lag_seconds));
    metrics::service_stuck(registry, name).set(now.stuck.empty() ? 0 : 1);
    // Adding 0 creates the counter, so that it is exported before the first rejection.
    metrics::service_rejected_writes(registry, name).add(0);
    metrics::service_dead_letters(registry, name)
        .set(static_cast<double>(cluster::dead_letters::count(view, name)));
  }
  // Returns the first log index that the service would need on this node, or 0 if it needs none.
  // Only a backup service needs the log, from the first entry that it has not backed up yet.
  std::uint64_t needs_log_from(const record::StateReader& view) const override {
    if (kind != cluster::backups::kind || parts_.store == nullptr) return 0;
    return cluster::backups::unsaved_from(view, name, parts_.store->identity().cluster);
  }
  // Returns the reason why another node should run the service if possible, or "".
  std::string declines(const record::StateReader& view) const override {
    if (content().cannot_start) return "its program cannot start on this node";
    const std::uint64_t from = needs_log_from(view);
    if (from == 0 || parts_.store->log().read(from, from, 0)) return {};
    return "this node does not have all log entries that are still to be backed up";
  }

 private:
  const std::shared_ptr<const Definition> definition_;
  const HostedParts parts_;
  const std::shared_ptr<Health> health_ = std::make_shared<Health>();
};

}  // namespace

void ServiceGauges::set(metrics::Registry& registry, const std::string& service,
                        const std::string& name, const std::string& help, double value) {
  const std::lock_guard lock{mutex_};
  registry.make<metrics::Gauge>(name, help, {{"service", service}}).set(value);
  help_[service].try_emplace(name, help);
}

// Removes the gauges of services that have no definition any more, not even an invalid one.
void ServiceGauges::remove_undefined(metrics::Registry& registry, const Services& services) {
  const std::lock_guard lock{mutex_};
  std::erase_if(help_, [&registry, &services](const auto& one) {
    const std::string& service = one.first;
    if (std::ranges::count(services.usable, service, &Service::name) != 0) return false;
    for (const auto& [name, mistake] : services.mistakes)
      if (name == service) return false;
    for (const auto& [name, help] : one.second)
      registry.remove_gauge(name, help, {{"service", service}});
    return true;
  });
}

ServicesProvider services_of(DefinitionsProvider definitions, HostedParts parts) {
  ServicesProvider provider =
      services_from(with_shards(std::move(definitions)),
                    [parts](const std::shared_ptr<const Definition>& definition,
                            const Definitions&) -> ServicePtr {
                      return std::make_shared<const HostedService>(definition, parts);
                    });
  return [provider = std::move(provider), parts = std::move(parts)] {
    ServicesPtr services = provider();
    if (parts.registry != nullptr) parts.gauges->remove_undefined(*parts.registry, *services);
    return services;
  };
}

std::vector<std::pair<std::string, std::string>> collections() {
  auto all = cluster::backups::collections();
  all.insert(all.end(),
             {{placement::services.placed, R"({"description":"Services: where each runs"})"},
              {placement::services.nodes,
               R"({"description":"Which services each node could run, and how they do"})"},
              {cluster::service_levels::spans, R"({"description":"When each node was served"})"},
              {positions_collection,
               R"({"description":"How far each service has followed the changes"})"}});
  return all;
}

}  // namespace mainstay::service_host
