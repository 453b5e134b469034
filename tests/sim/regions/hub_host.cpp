#include "tests/sim/regions/hub_host.hpp"

#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "tests/harness/violation.hpp"
#include "tests/sim/regions/clients.hpp"

namespace mainstay::sim::regions {

using harness::require;
namespace hub = integration::hub;

namespace {

constexpr const char* adapter_name = "erp";
constexpr const char* reconciliation_name = "orders";

integration::AdapterDefinition make_definition(const char* key) {
  const std::string mapping = fmt::format(
      R"({{"mapping": "order-out", "version": 1,
           "when": {{"value": "/state", "exists": true}},
           "effects": [{{"type": "ship", "subject": "/id", {},
                         "document": {{"state": "/state"}}}}]}})",
      key);
  integration::AdapterDefinition definition;
  definition.name = adapter_name;
  definition.kind = "simulated";
  definition.heartbeat = std::chrono::minutes{2};
  definition.effects.lanes = 1;
  definition.effects.settle = std::chrono::seconds{2};
  definition.effects.backoff_max = std::chrono::seconds{2};
  auto parsed = integration::Mapping::parse(json::parse(mapping).value());
  if (!parsed) throw harness::Violation{"the mapping is valid", to_string(parsed.error())};
  definition.exports.push_back({orders, *std::move(parsed)});
  definition.reconciles.emplace_back().name = reconciliation_name;
  return definition;
}

const integration::AdapterDefinition& definition_for(const Counterpart& counterpart) {
  static const auto numbered = make_definition(R"("key": {"$key": ["/id"]}, "revisions": true)");
  static const auto by_state = make_definition(R"("key": {"$key": ["/id", "/state"]})");
  return counterpart.uses_revisions() ? numbered : by_state;
}

}  // namespace

HubHost::HubHost(Stage& stage, Site& site, Counterpart& counterpart)
    : stage_{stage},
      site_{site},
      counterpart_{counterpart},
      definition_{definition_for(counterpart)},
      epoch_{adapter_name, 1} {
  placement::Placement row;
  row.name = adapter_name;
  row.node = 1;
  row.boot = site.name();
  row.epoch = epoch_.number;
  site.must_run(record::single(
      record::put_action(hub::adapters, adapter_name, to_value(placement::adapters, row))));
}

void HubHost::declare(Site& site) {
  // Only the hub collections that the simulation uses are declared, to save time.
  const std::set<std::string> used{hub::adapters,        hub::positions, hub::effects,
                                   hub::letters,         hub::commands,  hub::paths,
                                   hub::reconciliations, hub::states};
  for (const auto& collection : integration::hub_collections())
    if (used.contains(collection.name))
      site.must_run(record::declare_rows(collection.name, collection.declaration));
}

bool HubHost::commit(std::vector<record::Action> actions) {
  if (actions.empty()) return true;
  const auto step = integration::commit_actions(site_, epoch_, std::move(actions));
  return step && *step != integration::Step::ended;
}

bool HubHost::start() {
  if (!commit(integration::prepare_adapter(site_.state(), definition_, site_.wall()))) return false;
  const placement::RegionRole role = placement::region_role(site_.state());
  term_ = role.term;
  has_take_over_ = role.take_over.has_value();
  exporter_.emplace(definition_, epoch_, site_);
  lane_.emplace(definition_, epoch_, 0, counterpart_, site_, stage_.random);
  return true;
}

void HubHost::stop() {
  exporter_.reset();
  lane_.reset();
  is_idle_ = false;
}

template <class Worker>
std::optional<bool> HubHost::drive(Worker& worker) {
  // While faults are injected, a worker takes only a few steps. That leaves unfinished work for the
  // other region.
  for (std::uint64_t left = stage_.is_stormy ? stage_.below(4) : 200; left > 0; --left) {
    const auto step = worker.step();
    if (step && *step == integration::Step::idle) return true;
    if (step && *step == integration::Step::worked) continue;
    stage_.note(site_.name(), "a worker ends: {}", step ? "deposed" : to_string(step.error()));
    return std::nullopt;
  }
  return false;
}

bool HubHost::step() {
  is_idle_ = false;
  const bool may_act = placement::may_act(site_.state(), site_.wall());
  // The real host can be late in stopping its workers, so they must be safe if they keep running.
  if (!(stage_.is_stormy && stage_.chance(30)) && lane_ &&
      (!may_act || placement::region_role(site_.state()).term != term_))
    stop();
  if (!lane_ && !(may_act && start())) return true;
  if (has_take_over_ && may_act && stage_.chance(30)) update_verification();
  try {
    const std::optional<bool> has_exported = drive(*exporter_);
    const std::optional<bool> has_called = has_exported ? drive(*lane_) : std::nullopt;
    if (has_called)
      is_idle_ = *has_exported && *has_called && lane_->waiting() == 0 &&
                 exporter_->seen() == site_.state().counters().revision;
    else
      stop();
    return true;
  } catch (const KilledInCall&) {
    stop();
    return false;
  }
}

bool HubHost::is_verifying() const {
  return integration::verification_of(site_.state(), adapter_name).has_value();
}

// Advances the verification that follows a take-over. Reconciliation always passes here. That is
// the worst case, because reconciliation cannot detect changes that the other region has not sent
// yet.
void HubHost::update_verification() {
  if (!is_verifying()) return;
  const bool awaits_return = record::read_pairing(site_.state()).awaits_return();
  const json::Value now = json::Value::string(time_text(site_.wall()));
  const json::Value passed =
      json::Value::object({{"verified_through", now}, {"advanced", json::Value::boolean(true)}});
  auto actions = integration::update_verification(site_.state(), definition_, site_.wall());
  if (actions.empty())
    actions.push_back(record::put_action(
        hub::reconciliations, integration::reconciliation_key(adapter_name, reconciliation_name),
        passed));
  commit(std::move(actions));
  if (is_verifying()) return;
  require(!awaits_return, "doubt lasts until the peer has returned", "in {}", site_.name());
  stage_.count("doubts ended");
}

void HubHost::end_verification() {
  if (record::read_pairing(site_.state()).awaits_return()) stage_.has_ended_verification = true;
  if (auto command = integration::end_verification(site_.state(), adapter_name, "operator"))
    site_.run(*std::move(command));
}

void HubHost::resolve_key_conflicts() {
  if (!lane_) return;
  std::vector<std::string> names;
  integration::scan_open(
      site_.state(), hub::letters, adapter_name,
      [&names](std::string_view key, const json::Value& row, const record::Record&) {
        const integration::LetterRow letter = integration::letter_row(row).value();
        if (letter.kind == "conflict" && letter.state == integration::LetterState::parked)
          names.emplace_back(key.substr(key.find('/') + 1));
        return true;
      });
  for (const std::string& name : names) {
    if (stage_.has_two_primaries)
      site_.run(integration::discard_letter(site_.state(), {adapter_name, name}, "operator",
                                            time_text(site_.wall()))
                    .value());
    else if (name.starts_with("out/"))
      site_.run(integration::replay_letter(site_.state(), {adapter_name, name}).value());
  }
}

}  // namespace mainstay::sim::regions
