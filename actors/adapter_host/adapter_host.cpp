#include "actors/adapter_host/adapter_host.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/adapter_host/adapter_access.hpp"
#include "actors/adapter_host/adapter_metrics.hpp"
#include "actors/adapter_host/jobs.hpp"
#include "runtime/integration/canonical/item_factors.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/status/renamed.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::adapter_host {

namespace {

using Definition = std::shared_ptr<const integration::AdapterDefinition>;
using Kinds = std::shared_ptr<const integration::AdapterKinds>;

// One adapter, in the form that the service host can assign to a node and start.
class AdapterService final : public service_host::Service {
 public:
  AdapterService(Definition definition, Kinds kinds, const AdapterParts& parts)
      : Service{definition->name, definition->kind, definition->hash, false, definition->zone},
        definition_{std::move(definition)},
        kinds_{std::move(kinds)},
        parts_{parts} {}

  // Identifies this node's copy of the adapter by the hash of its definition and, if the adapter
  // reads files, by its directory.
  placement::Content content() const override {
    placement::Content own{definition_->content_hash};
    own.directory = definition_->capabilities.directory;
    return own;
  }

  // An adapter gets a test only if its kind allows it. Even its constructor may open a session.
  service_host::AccessTest access_test(const record::StateReader& /*view*/) const override {
    if (!definition_->capabilities.tests_access) return {};
    return [definition = definition_, kinds = kinds_, cluster = parts_.cluster] {
      return test_access(*definition, *kinds, *cluster);
    };
  }

  // Describes the adapter's supervisor, which has one worker for each job.
  kit::SupervisorSpec supervise(const service_host::ServiceEpoch& epoch) const override {
    JobParts parts;
    parts.definition = definition_;
    parts.kinds = kinds_;
    parts.epoch = {name, epoch.number};
    parts.cluster = parts_.cluster;
    parts.clock = parts_.clock;
    parts.random = parts_.random;
    parts.registry = parts_.registry;
    parts.stopping = epoch.stopping;
    kit::SupervisorSpec spec;
    spec.name = "adapter " + name;
    // The supervisor allows 20 restarts per minute before it fails itself.
    spec.budget = {20, Millis{60'000}};
    for (NamedJob& job : jobs_of(parts))
      spec.children.push_back(worker(std::move(job), epoch.suspect));
    return spec;
  }

  // Returns the writes that create the adapter's status rows before any of its workers starts. They
  // also pause an adapter that has never started and appears to be another adapter under a new
  // name.
  std::vector<record::Action> prepare(const record::StateReader& view) const override {
    auto actions = integration::prepare_adapter(view, *definition_, parts_.clock->wall());
    for (record::Action& action : integration::pause_if_renamed(view, *definition_))
      actions.push_back(std::move(action));
    return actions;
  }

  // Returns the writes for periodic housekeeping. They fail operator commands that no worker can
  // execute. When `rarely` is true (once a minute), they may instead advance the verification that
  // follows a restore, or remove old finished commands.
  std::vector<record::Action> tend(const record::StateReader& view, bool rarely) const override {
    auto actions = integration::refused_commands(view, *definition_);
    if (rarely && actions.empty())
      actions = integration::update_verification(view, *definition_, parts_.clock->wall());
    if (rarely && actions.empty())
      actions = integration::old_commands(view, name, parts_.clock->wall());
    return actions;
  }

  // Publishes the adapter's heartbeat metrics.
  void show(const record::StateReader& view) const override {
    show_paths_of(*parts_.registry, view, name, parts_.clock->wall());
  }

 private:
  // Describes the child actor that runs `job`. `suspect` identifies the adapter, so that a crash of
  // the process can be attributed to it.
  kit::ChildSpec worker(NamedJob job, const sys::SuspectPtr& suspect) const {
    kit::ChildSpec child;
    child.name = job.name;
    child.restart = kit::RestartKind::transient;
    // One step of a worker may make several calls, each of which can take its whole timeout.
    child.answers_within = std::max(Millis{120'000}, 6 * definition_->effects.call_timeout);
    child.start = [parts = parts_, suspect,
                   job = std::move(job)](kit::StartContext& context) -> Result<caf::actor> {
      if (!parts.threads)
        return context.spawn<Worker>(job.name, job.make, *parts.cluster, *parts.clock, suspect);
      return context.spawn<Worker, caf::detached>(job.name, job.make, *parts.cluster, *parts.clock,
                                                  suspect);
    };
    return child;
  }

  const Definition definition_;
  const Kinds kinds_;
  const AdapterParts parts_;
};

}  // namespace

service_host::ServicesProvider services_of(integration::DefinitionsProvider definitions,
                                           AdapterParts parts) {
  // Returns the current definitions. Whenever they have changed, it also updates the gauges that
  // report configuration errors.
  const auto provider = [definitions = std::move(definitions), registry = parts.registry,
                         seen = std::make_shared<integration::DefinitionsPtr>(),
                         shown = std::make_shared<std::set<std::string>>()] {
    integration::DefinitionsPtr now = definitions();
    if (now != *seen) show_definitions(*registry, *now, *shown);
    *seen = now;
    return now;
  };
  return service_host::services_from<integration::DefinitionsPtr>(
      provider,
      [parts](const Definition& definition,
              const integration::Definitions& all) -> service_host::ServicePtr {
        return std::make_shared<const AdapterService>(definition, all.kinds, parts);
      });
}

std::vector<std::pair<std::string, std::string>> collections() {
  std::vector<std::pair<std::string, std::string>> all;
  for (const auto* list : {&integration::hub_collections(), &integration::canonical_collections()})
    for (const integration::DeclaredCollection& collection : *list)
      all.emplace_back(collection.name, collection.declaration);
  return all;
}

std::vector<record::Command> save_factors(const record::StateReader& view, std::string& cursor) {
  record::Command save;
  save.actions = integration::save_some_factors(view, cursor);
  if (save.actions.empty()) return {};
  std::vector<record::Command> commands;
  // The factors are stored in the collection hub::states, which is declared first if it is missing.
  for (const integration::DeclaredCollection& one : integration::hub_collections())
    if (std::string_view{one.name} == integration::hub::states && !view.find_collection(one.name))
      commands.push_back(record::declare_rows(one.name, one.declaration));
  commands.push_back(std::move(save));
  return commands;
}

}  // namespace mainstay::adapter_host
