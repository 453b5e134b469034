// A preview has three stages. Intake, the importer of inbound messages, plans the writes of the
// message. A dry run of the record store shows whether they would be accepted. Each changed record
// is then passed to the Exporter of each adapter, which plans the outbound operations (effects).
//
// Previewer collects the result. It treats a dead letter according to its direction:
//
//   "in"      take_in()       A message failed. All three stages run.
//   "export"  export_again()  A record could not be mapped. Only the last stage runs.
//   "out"     send_again()    An operation failed. The preview shows its document.
//
// `Definitions` holds the adapter definitions of this node. adapter_health() reports where and with
// which definition each adapter really runs, and a difference causes a warning. Derived fields are
// fields that the hub computes from other records, and facts_of() names the collection of those.
#include "runtime/integration/hub/letters/replay_preview.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "runtime/base/exceptions.hpp"
#include "runtime/cluster/actor_deliveries.hpp"
#include "runtime/cluster/placement/health.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/letters/letter_groups.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/postings.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"
#include "runtime/integration/hub/trace/left_out.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/dry_run.hpp"
#include "runtime/record/internal_collections.hpp"

namespace mainstay::integration {

Intake::Preview Intake::preview(const record::StateReader& view, Incoming incoming) {
  // Other dead letters matter only with strict ordering, where this one may have to wait for them.
  if (definition_.source->order == SubjectOrder::strict) letters_.follow(view);
  Plan planned = plan(view, incoming);
  Preview result{std::move(planned.inbox), std::move(planned.actions), std::nullopt};
  for (record::Command& part : planned.parts) result.leading.push_back(std::move(part.actions));
  if (planned.end == Plan::End::parked) result.letter = std::move(planned.letters.front().second);
  return result;
}

namespace {

// A port that provides only the time, which is all that planning needs.
class PreviewPort final : public cluster::Port {
 public:
  explicit PreviewPort(WallTime now) : now_{now} {}

  Result<record::Outcome> commit(record::Command) override { return unavailable(); }
  Result<std::shared_ptr<const record::StateReader>> view() override { return unavailable(); }
  Result<record::Revision> wait(record::Revision, Millis) override { return unavailable(); }
  WallTime wall() const override { return now_; }
  MonotonicTime monotonic() const override { return {}; }

 private:
  static Failure unavailable() { return fail(Errc::internal, "a preview cannot use the cluster"); }

  const WallTime now_;
};

class Previewer {
 public:
  Previewer(const record::StateReader& view, const Definitions& definitions, WallTime now,
            record::ClusterVersion version)
      : view_{view}, definitions_{definitions}, version_{version}, port_{now} {}

  // Previews the replay of a dead letter.
  Result<ReplayPreview> run(const LetterName& name, const LetterRow& letter, bool is_edited) && {
    if (letter.direction == "out") return send_again(letter, is_edited);
    const AdapterDefinition* definition = definition_named(definitions_, name.adapter);
    if (definition == nullptr || (letter.direction == "in" && !definition->source))
      return fail(
          Errc::conflict,
          "this node has no definition of adapter '" + name.adapter +
              "' that can process the dead letter. Ask a node that has the definition file");
    if (letter.direction == "in")
      TRY(take_in(*definition, name, letter));
    else
      export_again(*definition, letter, is_edited);
    for (const auto& [adapter, health] : adapter_health(view_, port_.wall(), {}))
      warn_about_definition(adapter, health, adapter == name.adapter);
    preview_.pointer = fault_pointer(preview_.reason, letter.body);
    return std::move(preview_);
  }

  // Previews a client's write. Any warning about an adapter or an actor makes the outcome unknown.
  ReplayPreview run(const record::Action& action) && {
    Intake::Preview planned;
    planned.inbox.records.emplace_back(action.collection, action.key);
    planned.actions = {action};
    try_actions(planned);
    if (preview_.writes.empty() || preview_.writes.front().action == "unchanged")
      return std::move(preview_);
    const std::size_t certain = preview_.warnings.size();
    const auto all = adapter_health(view_, port_.wall(), {});
    for (const auto& [adapter, health] : all)
      if (may_export(adapter, health, action.collection))
        warn_about_definition(adapter, health, true);
    for (const AdapterDefinition* exporter : exporters_of(definitions_, action.collection))
      if (const auto found = all.find(exporter->name); found != all.end())
        warn_about_state(exporter->name, found->second.state);
    for (const auto& definition : definitions_.usable) warn_about_derived(*definition, action);
    if (preview_.warnings.size() > certain ||
        std::ranges::contains(preview_.warnings, "actor_follows", &cluster::CodedText::code))
      preview_.outcome = Outcome::unknown;
    return std::move(preview_);
  }

 private:
  using Outcome = ReplayPreview::Outcome;

  // Previews an outbound dead letter. If its body was not edited and the operation has had no
  // effect yet, a replay maps the record again, so the preview shows that document.
  Result<ReplayPreview> send_again(const LetterRow& letter, bool is_edited) {
    EffectRow& effect = preview_.sends.emplace_back();
    effect.adapter = letter.adapter;
    effect.type = letter.type;
    effect.subject = letter.subject;
    TRY_ASSIGN(effect.document, json::parse(letter.body));
    const AdapterDefinition* definition = definition_named(definitions_, letter.adapter);
    const auto step =
        effect_row(find_value(view_, hub::effects, effect_key(letter.adapter, letter.id))
                       .value_or(json::Value{}));
    if (definition != nullptr && step && !is_edited &&
        may_map_again(view_, *definition, letter, *step)) {
      std::vector<EffectRow> steps{*step};
      map_again(view_, *definition, steps);
      effect.document = steps.front().document;
    }
    preview_.outcome = Outcome::sends;
    return std::move(preview_);
  }

  Result<Intake::Preview> plan_message(const AdapterDefinition& definition, const LetterName& name,
                                       const LetterRow& letter) {
    const AdapterContext context{definition.name, definition.settings,
                                 definition.effects.call_timeout, definition.directory};
    TRY_ASSIGN(auto made, definitions_.kinds->make(definition.kind, context));
    const auto adapter = extended(std::move(made));
    adapter->take_mappings(definition.source->types);
    Incoming incoming;
    incoming.message = {letter.id,      letter.version,      letter.type,
                        letter.subject, letter.content_type, letter.body};
    incoming.letter = letter;
    incoming.letter_key = name.key();
    const AdapterEpoch epoch{definition.name};
    return Intake{definition, epoch, *adapter, port_}.preview(view_, std::move(incoming));
  }

  // Previews an inbound dead letter. Writes to the hub's own collections are not shown.
  Result<void> take_in(const AdapterDefinition& definition, const LetterName& name,
                       const LetterRow& letter) {
    if (const auto type = definition.source->types.find(letter.type);
        type != definition.source->types.end())
      preview_.collections = type->second->collections();
    auto planned =
        catching([&] { return plan_message(definition, name, letter); },
                 [](const std::string& what) {
                   return fail(Errc::conflict, "the adapter threw an exception: " + what);
                 });
    if (!planned) return Failure{planned.error()};
    if (planned->letter) {
      fails(planned->letter->kind, planned->letter->reason);
      return {};
    }
    if (const std::string& remark = planned->inbox.remark; !remark.empty())
      warn("remark", {{"remark", remark}}, remark);
    std::erase_if(planned->actions, [](const record::Action& action) {
      return action.collection.starts_with(record::hub_prefix);
    });
    try_actions(*planned);
    return {};
  }

  // Dry-runs the planned commits, and adds an entry to `writes` for each affected record.
  void try_actions(const Intake::Preview& planned) {
    ActionGroups commits = planned.leading;
    commits.push_back(planned.actions);
    const record::Outcome outcome = record::dry_run_in_turn(view_, commits, version_);
    if (outcome.refused)
      return fails(to_string(outcome.refused == Errc::conflict ? LetterClass::conflict
                                                               : LetterClass::refused),
                   std::string{to_string(*outcome.refused)} + ": " + outcome.detail);
    std::map<RecordName, std::pair<const record::Action*, record::ActionResult>> changes;
    auto result = outcome.results.begin();
    for (const auto& actions : commits)
      for (const record::Action& action : actions)
        changes[{action.collection, action.key}] = {&action, *result++};
    for (const auto& record_name : planned.inbox.records) {
      const auto stored = view_.find_record(record_name.first, record_name.second);
      const std::string before{stored ? stored->value.view() : ""};
      preview_.writes.push_back(
          {record_name.first, record_name.second, "unchanged", before, before});
      if (const auto& [action, done] = changes[record_name]; action != nullptr && done.changed)
        add_change(*action, done);
    }
  }

  // Completes the last entry of `writes`, and adds the operations that the change would cause.
  void add_change(const record::Action& action, const record::ActionResult& result) {
    record::Record written;
    written.value = action.value;
    written.version = result.version;
    written.revision = view_.counters().revision + 1;
    written.stamp.millis = static_cast<std::uint64_t>(
        std::chrono::floor<Millis>(port_.wall().time_since_epoch()).count());
    written.tombstone = action.kind == record::ActionKind::remove;
    ReplayPreview::Write& write = preview_.writes.back();
    write.after = action.value.view();
    write.action = result.created ? "create" : "update";
    if (written.tombstone) write.action = "delete";
    if (action.kind == record::ActionKind::post) write.action = "append";
    for (const AdapterDefinition* exporter : exporters_of(definitions_, action.collection))
      if (const auto reason = add_sends(*exporter, action.collection, action.key, written))
        warn("export_fails", {{"adapter", exporter->name}, {"reason", *reason}},
             fmt::format("adapter {} could not export the change: {}", exporter->name, *reason));
    warn_about_actors(action.collection);
  }

  // A preview runs no actor, so it cannot tell what an actor would write or send.
  void warn_about_actors(const std::string& collection) {
    std::set<std::string> kinds;
    for (const cluster::FollowedCollection& rule : cluster::followed_collections(view_))
      if (rule.collection == collection) kinds.insert(rule.kind);
    if (kinds.empty() || !followed_.insert(collection).second) return;
    const auto services = placement::health_of(view_, placement::services, {});
    for (const std::string& kind : kinds)
      if (services.contains(kind))
        warn("actor_follows", {{"kind", kind}, {"collection", collection}},
             fmt::format("the actors of {} follow {}, and may write records that an adapter sends",
                         kind, collection));
  }

  // Adds the operations that one adapter would send for this record version. Returns the reason if
  // the change would become a dead letter instead.
  std::optional<std::string> add_sends(const AdapterDefinition& definition,
                                       const std::string& collection, const std::string& key,
                                       const record::Record& record) {
    std::optional<std::string> reason;
    const std::size_t earlier_sends = preview_.sends.size();
    Exporter exporter{definition, {definition.name}, port_};
    for (const record::Action& action : exporter.preview(view_, collection, key, record)) {
      const json::Value row = json::parse(action.value.view()).value_or(json::Value{});
      if (action.collection == hub::letters && letter_state_of(row) == LetterState::parked)
        reason = text_of(row, "reason");
      else if (auto effect = effect_row(row); effect && action.collection == hub::effects)
        preview_.sends.push_back(*std::move(effect));
    }
    if (reason || preview_.sends.size() != earlier_sends) return reason;
    const std::string rule =
        rule_leaving_out(view_, definition, {collection, key, record}, port_.wall());
    if (!rule.empty())
      warn("left_out", {{"adapter", definition.name}, {"why", rule}},
           fmt::format("adapter {} does not send {}/{}: {}", definition.name, collection, key,
                       explain_leaving_out(rule)));
    return std::nullopt;
  }

  // Previews the dead letter of a failed export. Its `type` is the record's collection, and its
  // `subject` is the record's key.
  void export_again(const AdapterDefinition& definition, const LetterRow& letter, bool is_edited) {
    const std::string result_key = letter_key(letter.adapter, "export", letter.id + "@result");
    if (const auto result = find_letter(view_, result_key);
        result && result->reason == letter.reason) {
      preview_.outcome = Outcome::unknown;  // The replay would only store an operation's result.
      return;
    }
    preview_.collections = {letter.type};
    if (is_edited)
      preview_.warnings.push_back({"edit_ignored",
                                   {},
                                   "a replay maps the stored record again and ignores the edited "
                                   "body. Correct the record or the mapping instead"});
    if (letter.is_about_facts())
      preview_.outcome = Outcome::unknown;
    else if (const auto record = view_.find_record(letter.type, letter.subject))
      if (const auto reason = add_sends(definition, letter.type, letter.subject, *record))
        fails(to_string(LetterClass::refused), *reason);
  }

  // Adds a warning whose parameters are all texts.
  void warn(const char* code, const std::vector<std::pair<const char*, std::string>>& params,
            std::string text) {
    auto& warning = preview_.warnings.emplace_back(code, json::Object{}, std::move(text));
    for (const auto& [name, value] : params)
      warning.params.emplace_back(name, json::Value::string(value));
  }

  void fails(std::string_view kind, const std::string& reason) {
    preview_.outcome = Outcome::fails;
    preview_.kind = kind;
    preview_.reason = reason;
  }

  // Warns if this node lacks the adapter's definition. If `compares` is set, it also warns if the
  // node that runs the adapter has a different definition.
  void warn_about_definition(const std::string& name, const AdapterHealth& health, bool compares) {
    const AdapterDefinition* own = definition_named(definitions_, name);
    if (own != nullptr && compares && !health.definition_hash.empty() &&
        health.definition_hash != own->hash)
      preview_.warnings.push_back(
          {"definitions_differ",
           {{"node", json::Value::number(health.node)}},
           fmt::format("node {} runs adapter {} with a different definition, so the result may "
                       "differ from this preview",
                       health.node, name)});
    if (own == nullptr && (!health.kind.empty() || !health.hosting.mistakes.empty()))
      warn("definition_missing", {{"adapter", name}},
           "this node has no valid definition of adapter " + name +
               ", so the preview does not show what that adapter would send");
  }

  // Returns whether the adapter may export a change to this collection. A running adapter lists its
  // exports in its position row, which is used because its node may have a different definition.
  bool may_export(const std::string& name, const AdapterHealth& health,
                  const std::string& collection) const {
    const auto is_affected = [&](const std::string& exported) {
      return exported == collection || facts_of(exported) == collection;
    };
    const AdapterDefinition* own = definition_named(definitions_, name);
    if (health.state != AdapterState::running ||
        (own != nullptr &&
         std::ranges::any_of(own->exports, is_affected, &ExportDefinition::collection)))
      return true;
    const auto position = find_value(view_, hub::positions, name + "/feed");
    if (!position) return false;
    const json::Value* exports = position->find("exports");
    return exports == nullptr ||
           std::ranges::any_of(exports->items(), is_affected, &json::Value::text);
  }

  void warn_about_state(const std::string& name, AdapterState state) {
    if (state == AdapterState::standby)
      warn("adapter_elsewhere", {{"adapter", name}},
           "adapter " + name + " runs in the other region, where its definition may differ");
    if (is_stalled(state))
      warn("adapter_stalled", {{"adapter", name}},
           "adapter " + name +
               " is paused or failing. It handles this change later, after "
               "the changes that are already waiting");
  }

  // Returns whether the write may make the hub recalculate derived fields in the collection
  // `exported`.
  bool changes_derived(const std::string& exported, const record::Action& action) const {
    if (exported != action.collection) return facts_of(exported) == action.collection;
    const json::Value written = json::parse(action.value.view()).value_or(json::Value{});
    json::Value filled = written;
    static_cast<void>(fill_derived(view_, exported, action.key, filled));
    return filled != written;
  }

  void warn_about_derived(const AdapterDefinition& definition, const record::Action& action) {
    for (const ExportDefinition& exported : definition.exports)
      if (changes_derived(exported.collection, action))
        return warn(
            "derived", {{"adapter", definition.name}, {"collection", exported.collection}},
            fmt::format("the hub then recalculates derived fields in {}, and adapter {} may send "
                        "that change too",
                        exported.collection, definition.name));
  }

  const record::StateReader& view_;
  const Definitions& definitions_;
  const record::ClusterVersion version_;
  PreviewPort port_;
  ReplayPreview preview_;
  std::set<std::string> followed_;  // The collections whose actors already have a warning.
};

}  // namespace

Result<ReplayPreview> preview_replay(const record::StateReader& view,
                                     const Definitions& definitions, const LetterName& name,
                                     const std::optional<LetterEdit>& edit, WallTime now,
                                     record::ClusterVersion version) {
  // The commands are built but not committed, so that the preview fails whenever the real edit or
  // replay would.
  TRY(edit ? edit_letter(view, name, *edit) : replay_letter(view, name));
  TRY_ASSIGN(const json::Value stored, letter_named(view, name));
  TRY_ASSIGN(LetterRow letter, letter_row(stored));
  // A preview needs the complete body. For a truncated body, edit_letter() always fails, and is
  // called only to produce that error.
  if (!letter.has_whole_body()) TRY(edit_letter(view, name, {}));
  const bool is_edited = letter.edited || (edit && edit->body != letter.body);
  if (edit) {
    letter.body = edit->body;
    letter.content_type = edit->content_type.value_or(letter.content_type);
    letter.edited = is_edited;
  }
  return Previewer{view, definitions, now, version}.run(name, letter, is_edited);
}

ReplayPreview preview_change(const record::StateReader& view, const Definitions& definitions,
                             const record::Action& action, WallTime now,
                             record::ClusterVersion version) {
  return Previewer{view, definitions, now, version}.run(action);
}

}  // namespace mainstay::integration
