// A step is an EffectRow (an outbound operation). Its `mapping` is a label "<name>@<version>". Its
// `content` is non-empty only if it is a revision, whose key ends in "/<revision number>".
#include "runtime/integration/hub/outbound/postings.hpp"

#include <algorithm>
#include <map>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/outbound/sent_keys.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

namespace {

std::string mapping_name_of(const EffectRow& step) {
  return step.mapping.substr(0, step.mapping.rfind('@'));
}

std::string correction_key(const EffectRow& step) {
  return unsent_letter_key(step.adapter, step.source_collection, step.source_key,
                           mapping_name_of(step));
}

// Returns the open dead letter that reports an unsent correction of the step's record, or an empty
// object. Its field `keys` lists the affected operations, and `version` is the record version.
json::Value open_correction(const record::StateReader& view, const EffectRow& step) {
  const auto letter = find_value(view, hub::letters, correction_key(step));
  return letter && is_open(letter_state_of(*letter).value_or(LetterState::resolved))
             ? *letter
             : json::Value::object();
}

struct Remapped {
  std::vector<MappedEffect> effects;
  std::string mapping;
  record::Version version = 0;
  std::map<std::string, std::string> written = {};  // The result of written_hash(), by key.
};

Remapped map_version(const record::StateReader& view, const AdapterDefinition& definition,
                     const ExportDefinition& exported, const RecordVersion& version,
                     std::uint64_t revision) {
  Remapped made{possible_operations(view, definition, exported, version, revision),
                exported.mapping->label(), version.record.version};
  std::vector<record::Action> none;
  const ExportPlan plan{view, none, definition.name, *exported.mapping, version, {}, definition};
  Mapped unnumbered;
  unnumbered.effects = possible_operations(view, definition, exported, version, 0);
  const SentKeys keys = sent_keys_of(plan, exported);
  keep_sent_keys(keys, made.effects);
  keep_sent_keys(keys, unnumbered.effects);
  // The hash must not depend on the revision number.
  for (const MappedEffect& one : made.effects)
    if (plan.has_effect_like(unnumbered, one))
      made.written.emplace(one.key, written_hash(plan, one));
  return made;
}

// Maps the version `number` of the step's source record with the step's export. A withdrawal yields
// no operations.
Remapped map_source(const record::StateReader& view, const AdapterDefinition& definition,
                    const EffectRow& step, const std::string& number, std::uint64_t revision) {
  constexpr int versions_max = 100;
  auto version = version_at(view, step.source_collection, step.source_key);
  for (int left = versions_max; version && std::to_string(version->record.version) != number;
       --left)
    version = left > 0 ? version_before(view, *version) : std::nullopt;
  if (!version || version->record.tombstone) return {};
  const auto sends = [&](const ExportDefinition& exported) {
    if (!exported.takes_instruction)
      return takes_part(version->value(), exported.where, exported.except);
    const Instructed one{view, definition, exported, *version};
    return one.obstacle().empty() && (one.due() == Due::start || one.due() == Due::change);
  };
  for (const ExportDefinition& exported : definition.exports)
    if (exported.collection == step.source_collection &&
        exported.mapping->name() == mapping_name_of(step) && sends(exported))
      return map_version(view, definition, exported, *version, revision);
  return {};
}

// Gives the step the document of the matching operation in `made`. The step stays unchanged if
// there is no match, or if the result would be too large for a dead letter.
void take_document(EffectRow& step, const Remapped& made) {
  const bool is_revision = !step.content.empty();
  const std::string key = unnumbered_key(step);
  const auto found = std::ranges::find(made.effects, key, &MappedEffect::key);
  if (found == made.effects.end() || found->type != step.type || found->revisions != is_revision)
    return;
  EffectRow next = step;
  next.document = found->document;
  // If the adapter writes no revision number, a missing hash marks an earlier release's operation.
  if (!step.written.empty()) next.written = made.written.contains(key) ? made.written.at(key) : "";
  // `source_revision` is not changed, because it determines the step's position in the queue.
  next.source_version = made.version;
  // A revision keeps the name of the mapping with which its `content` hash was computed.
  if (!is_revision) next.mapping = made.mapping;
  if (is_parkable(next.document, json::to_text(to_value(next)).size())) step = std::move(next);
}

}  // namespace

std::vector<EffectRow> later_steps(const record::StateReader& view, const EffectRow& step) {
  std::vector<EffectRow> steps;
  scan_by(view, hub::effects, "subject", step.subject, step.adapter + "/",
          [&](std::string_view, const json::Value& value, const record::Record&) {
            if (text_of(value, "open") != step.adapter) return true;
            auto row = effect_row(value);
            if (row && row->content.empty() && row->position > step.position &&
                row->source_order() == step.source_order() && row->source_key == step.source_key &&
                mapping_name_of(*row) == mapping_name_of(step))
              steps.push_back(*std::move(row));
            return true;
          });
  std::ranges::sort(steps, {}, &EffectRow::position);
  return steps;
}

LetterRow letter_of_step(const EffectRow& step, LetterClass kind, const std::string& now) {
  LetterRow letter;
  letter.adapter = step.adapter;
  letter.direction = "out";
  letter.id = step.key;
  letter.type = step.type;
  letter.subject = step.subject;
  letter.trace = step.trace;
  letter.kind = to_string(kind);
  letter.reason = step.detail;
  letter.body = json::to_text(step.document);
  letter.content_type = "application/json";
  letter.mapping = step.mapping;
  letter.attempts = step.attempt;
  letter.first = letter.last = now;
  return letter;
}

// An adapter may have applied a part of a rejected operation, unless it states otherwise. It might
// then finish a draft that it has already created with the old content.
bool may_map_again(const record::StateReader& view, const AdapterDefinition& definition,
                   const LetterRow& letter, const EffectRow& step) {
  return definition.capabilities.rejects_whole &&
         (letter.kind == to_string(LetterClass::refused) ||
          letter.kind == to_string(LetterClass::unparsable)) &&
         !letter.edited && step.receipt.is(json::Type::null) &&
         !verification_of(view, definition.name);
}

void map_again(const record::StateReader& view, const AdapterDefinition& definition,
               std::vector<EffectRow>& steps) {
  const json::Value letter = open_correction(view, steps.front());
  const json::Value* unsent = letter.find("keys");
  // Caches the mapping's output by record version and revision number.
  std::map<std::pair<std::string, std::uint64_t>, Remapped> made;
  for (EffectRow& step : steps) {
    const bool is_corrected = unsent != nullptr && unsent->find(step.key) != nullptr;
    const std::string version =
        is_corrected ? text_of(letter, "version") : std::to_string(step.source_version);
    const std::uint64_t revision = step.content.empty() ? 0 : revision_number(step);
    const auto [at, is_new] = made.try_emplace({version, revision});
    if (is_new) at->second = map_source(view, definition, step, version, revision);
    take_document(step, at->second);
  }
}

std::string used_correction(const record::StateReader& view, const EffectRow& step) {
  const json::Value letter = open_correction(view, step);
  if (const json::Value* unsent = letter.find("keys"))
    for (const json::Member& one : unsent->members()) {
      const auto row = find_effect(view, effect_key(step.adapter, one.first));
      if (row && std::to_string(row->source_version) == text_of(letter, "version"))
        return correction_key(step);
    }
  return "";
}

}  // namespace mainstay::integration
