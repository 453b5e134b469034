#include "runtime/integration/hub/outbound/export_plan.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::integration {

using json::Value;
using record::Action;

namespace {

// After a restore, a record's versions continue at a much higher multiple of `version_range_step`.
// Such numbers do not fit into the fields of external systems, so only the remainder is exported.
// It still counts the record's writes.
record::Version exported_version(const record::Record& record) {
  return record.version < record::restored_revisions / 2
             ? record.version
             : record.version % record::version_range_step;
}

Result<Mapped> map_document(const ExportPlan& plan, const RecordVersion& input,
                            const Value& document, std::uint64_t revision = 0) {
  auto mapped = plan.mapping.apply(
      document, {plan.adapter, input.collection + "/" + input.key,
                 std::to_string(exported_version(input.record)),
                 time_text(WallTime{Millis{input.record.stamp.millis}}), std::to_string(revision)});
  if (mapped) {
    mapped->trace = beginning_of(mapped->trace, limits::record_key_bytes_max);
    keep_sent_keys(plan.sent_keys, mapped->effects);
  }
  return mapped;
}

bool has_same_effects(const Mapped& first, const Mapped& second) {
  return std::ranges::equal(first.effects, second.effects,
                            [](const MappedEffect& a, const MappedEffect& b) {
                              return a.key == b.key && a.type == b.type && a.document == b.document;
                            });
}

// Returns whether the mapping may treat deletions specially. A deletion has no fields, so a mapping
// can fail on it before it reads the flag /_record/removed. The mapping is therefore run on the
// record's earlier values, with and without that flag. If the outputs differ, or if this cannot be
// determined, the result is true.
bool may_describe_deletion(const ExportPlan& plan) {
  auto earlier = version_before(plan.view, plan.version);
  if (!earlier) return true;
  for (; earlier && !earlier->record.tombstone; earlier = version_before(plan.view, *earlier)) {
    Value flagged = document_of(*earlier);
    json::merge(flagged,
                Value::object({{"_record", Value::object({{"removed", Value::boolean(true)}})}}));
    const auto kept = plan.map(*earlier), removed = map_document(plan, *earlier, flagged);
    if (!kept || !removed) return true;
    if (!removed->effects.empty()) return !has_same_effects(*kept, *removed);
    if (!kept->effects.empty()) break;
  }
  return false;
}

}  // namespace

void keep_sent_keys(const SentKeys& keys, std::vector<MappedEffect>& effects) {
  for (MappedEffect& effect : effects)
    if (const auto sent = keys.find(effect.key); sent != keys.end()) {
      effect.key = sent->second.key;
      effect.subject = sent->second.subject;
      effect.revisions = sent->second.revisions;
    }
}

Value document_of(const RecordVersion& version) {
  const record::Record& record = version.record;
  Value document = version.value();
  if (!document.is(json::Type::object)) document = Value::object();
  Value about = Value::object();
  about.set("collection", Value::string(version.collection));
  about.set("key", Value::string(version.key));
  about.set("version", Value::number(exported_version(record)));
  about.set("revision", Value::number(record.revision));
  about.set("time", Value::string(time_text(WallTime{Millis{record.stamp.millis}})));
  about.set("removed", Value::boolean(record.tombstone));
  document.set("_record", std::move(about));
  return document;
}

Result<Mapped> ExportPlan::map(const RecordVersion& input, std::uint64_t revision) const {
  return map_document(*this, input, document_of(input), revision);
}

Value ExportPlan::written(const MappedEffect& effect) const {
  return definition.capabilities.operation(effect.type).written(effect.document);
}

bool ExportPlan::has_effect_like(const Mapped& mapped, const MappedEffect& effect) const {
  return std::ranges::any_of(mapped.effects, [&](const MappedEffect& one) {
    return one.key == effect.key && one.type == effect.type &&
           (one.document == effect.document || written(one) == written(effect));
  });
}

bool ExportPlan::is_ignored_deletion() const {
  if (!version.record.tombstone) return false;
  RecordVersion empty = version;
  empty.record.tombstone = false;
  empty.record.value = Bytes{std::string{"{}"}};
  const auto deleted = map(version), emptied = map(empty);
  if (deleted && emptied) return has_same_effects(*deleted, *emptied);
  // If the mapping fails with the same error on the deletion and on an empty record,
  // may_describe_deletion() decides by mapping the record's earlier values.
  return !deleted && !emptied && deleted.error().message == emptied.error().message &&
         !may_describe_deletion(*this);
}

std::optional<Value> ExportPlan::row(const char* collection, const std::string& key) const {
  const Action* planned = find_action(actions, collection, key);
  if (planned == nullptr || planned->kind != record::ActionKind::put)
    return find_value(view, collection, key);
  return json::parse(planned->value.view()).value_or(Value{});
}

std::optional<EffectRow> ExportPlan::effect(const std::string& key) const {
  const auto value = row(hub::effects, effect_key(adapter, key));
  if (!value) return std::nullopt;
  return effect_row(*value).value_or(EffectRow{});
}

void ExportPlan::add(Action action) const {
  if (Action* planned = find_action(actions, action.collection, action.key))
    *planned = std::move(action);
  else
    actions.push_back(std::move(action));
}

LetterRow ExportPlan::letter(LetterClass kind, const std::string& reason) const {
  LetterRow letter;
  letter.adapter = adapter;
  letter.direction = "export";
  letter.id = version.collection + "/" + version.key;
  letter.version = std::to_string(version.record.version);
  letter.type = version.collection;
  letter.subject = version.key;
  letter.kind = to_string(kind);
  letter.reason = beginning_of(reason, export_reason_bytes_max);
  letter.body = json::to_text(document_of(version));
  // The body can be omitted, because the record is still readable.
  if (!fits_in_letter(letter.body)) letter.body.clear();
  letter.content_type = "application/json";
  letter.mapping = mapping.label();
  letter.attempts = 1;
  letter.first = letter.last = time_text(now);
  return letter;
}

LetterRow ExportPlan::held_letter(MissingFact fact) const {
  LetterRow held = letter(LetterClass::refused, fact.reason);
  held.hold_for(std::move(fact.setting), definition.hash);
  return held;
}

Action* find_action(std::vector<Action>& actions, std::string_view collection,
                    const std::string& key) {
  const auto found = std::find_if(actions.begin(), actions.end(), [&](const Action& action) {
    return action.collection == collection && action.key == key;
  });
  return found == actions.end() ? nullptr : &*found;
}

}  // namespace mainstay::integration
