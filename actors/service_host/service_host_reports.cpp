// The part of ServiceHost (service_host.hpp) that reports on its services. It writes this node's
// row, the record that tells the leader which services this node can run and how they are doing. It
// also publishes the services' states, metrics and supervision tree for this node's API.
//
// The functions use these members:
//
//   services_           The valid definitions (`usable`) and configuration errors (`mistakes`).
//   running_, failed_   The services that run here, and those that wait for a restart.
//   access_checks_      The access tests of the definitions that are not paused.
//   quarantines_        The services that must not run, because they have crashed a node.
//   parts_.statuses     Receives the services' states. It is null in the host of the adapters.
//   shown_              The names for which a quarantine metric was last set.
#include <algorithm>
#include <iterator>
#include <utility>

#include "actors/service_host/instance.hpp"
#include "actors/service_host/service_host.hpp"
#include "runtime/base/metrics/families.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::service_host {

namespace {

// Returns the status entry for an invalid definition, whose configuration error is `mistake`. It is
// separate from the service's own entry, because the service may still be running with an earlier
// definition.
kit::ChildStatus invalid_definition(const std::string& name, const std::string& mistake,
                                    bool has_earlier) {
  const std::string effect = has_earlier ? "the service keeps its last valid definition only until "
                                           "this node restarts: "
                                         : "the service cannot run on this node: ";
  return {name + " (definition)", kit::ChildState::failed, false, 0, 0, effect + mistake};
}

cluster::Branch branch_of(std::string name, std::string parent, const kit::ChildStatus& status) {
  return {std::move(name), std::move(parent), std::string{to_string(status.state)}, status.restarts,
          status.last_end};
}

}  // namespace

// Paused work must leave its external system alone, for example after a restore.
placement::Access ServiceHost::check_access(const record::StateReader& view,
                                            const ServicePtr& service) {
  const placement::Placement placed = placement::find_placement(view, parts_.tables, service->name);
  if (placed.paused || quarantines_.reasons().contains(service->name)) {
    access_checks_.erase(service);
    return {};
  }
  const AccessCheck::ThreadCount threads = parts_.threads ? live_children_ : nullptr;
  AccessCheck& check = access_checks_.try_emplace(service, *parts_.clock, threads).first->second;
  if (check.is_due())
    check.start(service->access_test(view),
                parts_.crashes ? parts_.crashes->running(service->name, placed.releases) : nullptr);
  return check.result();
}

// Appends a write of this node's row to `writes` if the row has changed. The row has one candidate
// for each service that this node can run.
void ServiceHost::show_node(const record::StateReader& view, const cluster::Standing& standing,
                            std::vector<record::Command>& writes) {
  std::erase_if(access_checks_, [this](const auto& one) {
    return std::ranges::count(services_->usable, one.first) == 0;
  });
  placement::Node row;
  row.node = parts_.node.value;
  row.boot = boot_text_;
  row.draining = standing.draining;
  row.zone = parts_.zone;
  row.priority = parts_.priority;
  for (const ServicePtr& service : services_->usable) {
    // The three empty fields are the state, its detail and the progress. They are filled in below.
    row.candidates.push_back({service->name,
                              service->kind,
                              service->hash,
                              service->everywhere,
                              "",
                              "",
                              {},
                              service->zone,
                              declines(view, *service),
                              service->content()});
    row.candidates.back().content.access = check_access(view, service);
  }
  for (const kit::ChildStatus& status : states())
    for (placement::Candidate& candidate : row.candidates)
      if (candidate.name == status.name) {
        candidate.state = to_string(status.state);
        candidate.detail = well_formed(status.last_end);
        if (const auto at = progress_.find(status.name); at != progress_.end())
          candidate.progress = at->second;
      }
  row.mistakes = services_->mistakes;
  const std::string key = std::to_string(parts_.node.value);
  const json::Value value = to_value(parts_.tables, row);
  // Nothing is written if the stored row is up to date, or if the node has neither a row nor any
  // definitions. A node that has lost all of its definitions overwrites its existing row.
  const auto known = record::find_value(view, parts_.tables.nodes, key);
  if (known ? *known == value : services_->empty()) return;
  writes.push_back(record::guarded_put(view, parts_.tables.nodes, key, value));
}

// Publishes the state of each service and of each invalid definition, and sets the gauges that show
// whether a service is down.
void ServiceHost::show_states() {
  std::map<std::string, bool> is_down;
  for (const ServicePtr& service : services_->usable) is_down[service->name] = false;
  std::vector<kit::ChildStatus> all = states();
  for (const kit::ChildStatus& status : all)
    is_down[status.name] =
        status.state != kit::ChildState::running && status.state != kit::ChildState::starting;
  for (const auto& [name, mistake] : services_->mistakes) {
    const bool has_earlier = std::ranges::any_of(
        services_->usable, [&name = name](const ServicePtr& one) { return one->name == name; });
    all.push_back(invalid_definition(name, mistake, has_earlier));
    is_down[name] = true;
  }
  for (const auto& [name, down] : is_down)
    metrics::service_down(*parts_.registry, name).set(down ? 1 : 0);
  parts_.statuses->set(std::make_shared<const std::vector<kit::ChildStatus>>(std::move(all)));
}

// Sets the quarantine gauge of each definition, and resets the gauges of removed definitions.
void ServiceHost::show_quarantines() {
  if (parts_.registry == nullptr) return;
  // Only the host of the services has `statuses`. The other host runs the adapters.
  const auto& family =
      parts_.statuses ? metrics::service_quarantined : metrics::adapter_quarantined;
  const std::set<std::string> names = defined_names();
  for (const std::string& name : names)
    family(*parts_.registry, name).set(quarantines_.reasons().contains(name) ? 1 : 0);
  // A definition that was removed must not keep an alert firing.
  for (const std::string& name : std::exchange(shown_, names)) {
    if (names.contains(name)) continue;
    family(*parts_.registry, name).set(0);
    if (!parts_.statuses) continue;
    for (const auto& gauge : {metrics::service_down, metrics::service_lag, metrics::service_stuck,
                              metrics::service_dead_letters})
      gauge(*parts_.registry, name).set(0);
  }
}

// Returns the status of each service that is running, has failed or is quarantined.
std::vector<kit::ChildStatus> ServiceHost::states() const {
  std::vector<kit::ChildStatus> all;
  all.reserve(running_.size());
  for (const auto& [name, running] : running_) all.push_back(running.status);
  for (const auto& [name, failed] : failed_)
    if (!running_.contains(name)) all.push_back(failed.status);
  for (const auto& [name, reason] : quarantines_.reasons())
    all.push_back({name, kit::ChildState::quarantined, false, 0, 0, reason});
  return all;
}

// Publishes the entries (branches) of the supervision tree that are not in `statuses`. These are
// the services' child actors and worker processes, or all adapters with their workers. Adapter
// names get a prefix, because a service may have the same name.
void ServiceHost::show_branches() const {
  std::vector<cluster::Branch> all;
  const std::string prefix = std::string{parts_.tables.one} + " ";
  if (!parts_.statuses) {
    for (const kit::ChildStatus& status : states())
      all.push_back(branch_of(prefix + status.name, parts_.name, status));
    for (const auto& [name, running] : running_)
      for (const kit::ChildStatus& worker : running.children)
        all.push_back(branch_of(worker.name, prefix + name, worker));
  }
  for (const auto& [name, running] : running_)
    std::ranges::move(running.instances->branches(name), std::back_inserter(all));
  parts_.branches->set(std::make_shared<const std::vector<cluster::Branch>>(std::move(all)));
}

}  // namespace mainstay::service_host
