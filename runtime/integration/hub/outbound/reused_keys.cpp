// For each operation (effect) that the mapping produces, this file compares the document with the
// one that was already sent under the same key. In an EffectRow, a non-empty `content` marks an
// operation with revisions, and the state `refused` means that an operator has discarded it.
// covers() is true if an operation was created from this record version or a later one.
#include "runtime/integration/hub/outbound/reused_keys.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/integration/hub/outbound/postings.hpp"
#include "runtime/integration/hub/outbound/results.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/record/regions/conflicts.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

constexpr std::size_t reported_keys_max = 200;  // The maximum number of keys in one dead letter.

// Returns whether `sent` equals `now` in all stable values. `later` is the same record mapped with
// a later write time, so a value in which it differs from `now` depends on that time and is
// ignored.
bool agrees_where_stable(const Value& sent, const Value& now, const Value& later) {
  if (now == later || now.type() != later.type()) return sent == now;
  if (sent.type() != now.type()) return false;
  if (now.is(Type::array)) {
    bool agrees = sent.items().size() == now.items().size();
    for (std::size_t i = 0; agrees && i < std::min(now.items().size(), later.items().size()); ++i)
      agrees = agrees_where_stable(sent.items()[i], now.items()[i], later.items()[i]);
    return agrees;
  }
  if (!now.is(Type::object)) return true;
  return sent.members().size() == now.members().size() &&
         std::all_of(now.members().begin(), now.members().end(), [&](const json::Member& member) {
           const Value* old = sent.find(member.first);
           const Value* next = later.find(member.first);
           return old != nullptr && next != nullptr &&
                  agrees_where_stable(*old, member.second, *next);
         });
}

// Returns whether the operation comes from the same record and mapping as the plan.
bool is_of_export(const ExportPlan& plan, const EffectRow& effect) {
  return effect.source_collection == plan.version.collection &&
         effect.source_key == plan.version.key &&
         (effect.mapping.empty() || effect.mapping.starts_with(plan.mapping.name() + "@"));
}

// Returns whether another stock move has used the key. This happens if the key is built from the
// message ID and two messages, such as files, have the same ID. The two moves are separate even if
// their contents are equal.
bool is_of_other_move(const ExportPlan& plan, const EffectRow& sent) {
  if (sent.source_collection != "stock_moves" || sent.source_key == plan.version.key) return false;
  const Value move = plan.version.value();
  const Value* id = json::find(move, "/data/origin/id");
  return id != nullptr && id->is(Type::string) && sent.key.ends_with(id->text());
}

// Detects a record that changes from A to B and back to A, where each value has its own operation
// key. The key for A is already used, but the external system last received B. Returns the key of
// such a later operation, or "". `candidates` are keys to check first.
std::string overriding_key(const ExportPlan& plan, const Mapped& mapped, const EffectRow& sent,
                           const std::vector<std::string>& candidates) {
  SourceOrder newest;
  for (const MappedEffect& effect : mapped.effects)
    if (const auto known = plan.effect(effect.key))
      newest = std::max(newest, known->source_order());
  std::string found;
  const auto examine = [&](const EffectRow& other) {
    if (other.adapter == plan.adapter && is_of_export(plan, other) && other.content.empty() &&
        other.state != EffectState::refused && other.source_order() > newest &&
        !covers(plan.view, other, plan.version.record))
      found = other.key;
    return found.empty();
  };
  for (const std::string& key : candidates)
    if (const auto other = plan.effect(key); other && !examine(*other)) return found;
  scan_by(plan.view, hub::effects, "subject", sent.subject, plan.adapter + "/",
          [&examine](std::string_view, const Value& row, const record::Record&) {
            return examine(effect_row(row).value_or(EffectRow{}));
          });
  return found;
}

// Maps the earlier value with the metadata of the current version.
Mapped map_earlier(const ExportPlan& plan, const std::optional<RecordVersion>& before) {
  if (!before) return {};
  RecordVersion earlier = plan.version;
  earlier.record.value = before->record.value;
  earlier.record.tombstone = before->record.tombstone;
  return plan.map(earlier).value_or(Mapped{});
}

// Makes a discarded operation a dead letter again if a later change asks for it anew. It is not
// sent at once, because an operator also discards an operation that the external system already
// has.
void reopen_discarded(const ExportPlan& plan, const MappedEffect& effect,
                      const std::function<Mapped()>& map_before) {
  auto row = effect.revisions ? std::nullopt : plan.effect(effect.key);
  if (!row || row->state != EffectState::refused || !is_of_export(plan, *row)) return;
  const std::string key = effect_key(plan.adapter, effect.key);
  const auto discarded = plan.view.find_record(hub::effects, key);
  const record::Record& version = plan.version.record;
  if (!discarded || discarded->revision >= version.revision ||
      plan.has_effect_like(map_before(), effect))
    return;
  row->type = effect.type;
  row->document = effect.document;
  row->mapping = plan.mapping.label();
  row->source_version = version.version;
  row->set_source_order(order_of(placement::region_role(plan.view), version));
  row->state = EffectState::parked;
  row->finished.clear();
  row->detail =
      "an operator has discarded this operation, and its record now asks for it again. To send it "
      "unless the external system has its key, replay the dead letter. Otherwise, discard it";
  row->results = results_collection(plan.definition, row->source_collection, row->mapping);
  record::Action put = put_action(hub::effects, key, to_value(*row));
  if (!is_parkable(row->document, put.value.size())) return;
  const std::string now = time_text(plan.now);
  plan.add(put_action(hub::letters, letter_key(plan.adapter, "out", effect.key),
                      to_value(letter_of_step(*row, LetterClass::conflict, now))));
  for (record::Action& action : result_changes(plan.view, *row, now)) plan.add(std::move(action));
  // The writes may need several commits. Until the last one, another worker plans them all again.
  plan.add(std::move(put));
}

// Returns a JSON object whose field names are the operation keys that cannot be sent. Each value is
// the key of a later operation that has overridden it, or "". `reported` is the object from the
// open dead letter, if there is one.
Value unsent_keys(const ExportPlan& plan, const Mapped& mapped,
                  const std::function<Mapped()>& map_before, const Value& reported) {
  Value unsent = Value::object();
  std::optional<Mapped> earlier;
  for (const MappedEffect& effect : mapped.effects) {
    const auto sent = effect.revisions ? std::nullopt : plan.effect(effect.key);
    if (!sent || unsent.members().size() == reported_keys_max) continue;
    const bool is_own = is_of_export(plan, *sent);
    if ((is_own || sent->source_collection.empty()) &&
        covers(plan.view, *sent, plan.version.record))
      continue;
    if (!earlier) earlier = map_before();
    // The earlier version produced the same operation, so this change has not caused a difference.
    // The key is examined further only if the open dead letter already lists it.
    if (plan.has_effect_like(*earlier, effect) && reported.find(effect.key) == nullptr) continue;
    std::vector<std::string> candidates{text_of(reported, effect.key)};
    for (const MappedEffect& one : earlier->effects) candidates.push_back(one.key);
    const std::string overriding = is_own ? overriding_key(plan, mapped, *sent, candidates) : "";
    if (!overriding.empty() || is_of_other_move(plan, *sent) ||
        !has_same_content(plan, effect, *sent))
      unsent.set(effect.key, Value::string(overriding));
  }
  return unsent;
}

}  // namespace

// To find the fields that hold the version and the time, the same value is mapped again as if it
// had been written much later.
bool has_same_content(const ExportPlan& plan, const MappedEffect& effect, const EffectRow& sent) {
  if (effect.type != sent.type) return false;
  if (effect.document == sent.document) return true;
  if (const auto row = plan.row(hub::effects, effect_key(plan.adapter, sent.key));
      row && is_shrunk(*row))
    return has_document(*row, effect.document);
  const OperationCapabilities& form = plan.definition.capabilities.operation(effect.type);
  const Value old = form.written(sent.document), now = form.written(effect.document);
  if (old == now) return true;
  using namespace std::chrono_literals;
  RecordVersion rewritten = plan.version;
  rewritten.record.version += 1;
  rewritten.record.revision += 1;
  // The offset is chosen so that the formatted date, hour, minute, second and millisecond all
  // change.
  rewritten.record.stamp.millis += Millis{400 * 24h + 3h + 1min + 1s + 1ms}.count();
  const Mapped again = plan.map(rewritten).value_or(Mapped{});
  const auto later = std::ranges::find(again.effects, effect.key, &MappedEffect::key);
  return later != again.effects.end() &&
         agrees_where_stable(old, now, form.written(later->document));
}

std::string unsent_letter_key(const std::string& adapter, const std::string& collection,
                              const std::string& key, const std::string& mapping) {
  return letter_key(adapter, "export", collection + "/" + key + "@unsent/" + mapping);
}

bool has_unsent_change(const ExportPlan& plan) {
  const auto row = plan.row(hub::letters, unsent_letter_key(plan.adapter, plan.version.collection,
                                                            plan.version.key, plan.mapping.name()));
  return row && is_open(letter_state_of(*row).value_or(LetterState::resolved));
}

bool report_reused_keys(const ExportPlan& plan, const Mapped& mapped,
                        const std::optional<RecordVersion>& before, bool may_be_known) {
  return report_reused_keys(
      plan, mapped, [&] { return map_earlier(plan, before); }, may_be_known);
}

bool report_reused_keys(const ExportPlan& plan, const Mapped& mapped,
                        const std::function<Mapped()>& map_before, bool may_be_known) {
  if (mapped.effects.empty() || plan.is_ignored_deletion()) return false;
  const RecordVersion& version = plan.version;
  const std::string key =
      unsent_letter_key(plan.adapter, version.collection, version.key, plan.mapping.name());
  Value row = plan.row(hub::letters, key).value_or(Value{});
  // The version's write time, as sortable text. The dead letter stores it, so that a version that
  // the other region has already handled is not reported twice.
  const std::string stamp =
      fmt::format("{:016}.{:010}", version.record.stamp.millis, version.record.stamp.counter);
  if (may_be_known && text_of(row, "stamp") >= stamp) return false;
  for (const MappedEffect& effect : mapped.effects) reopen_discarded(plan, effect, map_before);
  const bool was_open = is_open(letter_state_of(row).value_or(LetterState::resolved));
  const Value* reported = was_open ? row.find("keys") : nullptr;
  Value unsent = unsent_keys(plan, mapped, map_before, reported != nullptr ? *reported : Value{});
  const bool is_unsent = !unsent.members().empty();
  if (!is_unsent && !was_open) return false;
  if (is_unsent) {
    LetterRow letter = plan.letter(
        LetterClass::conflict,
        fmt::format(
            "the change was not sent, because the mapping gives it the operation key '{}', "
            "which is already used. If that operation was refused, preview and replay its dead "
            "letter. Otherwise, correct the external system and discard this one. Only if the "
            "external system accepts changes, add a column for 'action' to the column table (or "
            "set \"revisions\": true in a mapping file), and replay it",
            unsent.members().front().first));
    if (const auto sent = plan.effect(unsent.members().front().first);
        sent && is_of_other_move(plan, *sent))
      letter.reason = fmt::format(
          "the move was not sent, because the move '{}' has the same operation key. Build the key "
          "from /_record/key in the mapping, and replay this dead letter",
          sent->source_key);
    else if (sent && sent->source_collection == "shipments" && sent->source_key != version.key)
      letter.reason = fmt::format(
          "the shipment was not sent, because the shipment '{}' has already used its operation "
          "key. If they are different shipments, give this one another number",
          sent->source_key);
    letter.trace = mapped.trace;
    if (was_open) {
      letter.first = text_of(row, "first");
      letter.attempts += json::number_at(row, "attempts");
    }
    row = to_value(letter);
    row.set("keys", std::move(unsent));
  } else {
    json::merge(row, letter_patch(LetterState::resolved, time_text(plan.now)));
  }
  row.set("stamp", Value::string(stamp));
  plan.add(put_action(hub::letters, key, row));
  return is_unsent;
}

std::string outdated_operation(const ExportPlan& plan) {
  if (plan.version.record.tombstone) return "";
  const Mapped mapped = plan.map(plan.version).value_or(Mapped{});
  for (const MappedEffect& effect : mapped.effects) {
    const auto sent = effect.revisions ? std::nullopt : plan.effect(effect.key);
    // An old row that keeps only a digest of its document is skipped. A digest cannot distinguish a
    // changed timestamp from changed content.
    if (!sent || sent->document.is(Type::null) || sent->mapping != plan.mapping.label() ||
        covers(plan.view, *sent, plan.version.record) || has_same_content(plan, effect, *sent))
      continue;
    const auto letter = find_letter(plan.view, letter_key(plan.adapter, "out", effect.key));
    if (!letter || !letter->edited) return effect.key;
  }
  return "";
}

std::vector<record::Action> report_keys_of_both_regions(const record::StateReader& view,
                                                        const std::string& adapter, WallTime now) {
  std::vector<record::Action> actions;
  record::scan_conflicts(view, "", [&](const record::Conflict& conflict) {
    if (conflict.collection != hub::effects || !conflict.key.starts_with(adapter + "/"))
      return true;
    const auto lost =
        effect_row(json::parse(record::losing_value(view, conflict.id).view()).value_or(Value{}));
    const Value row = find_value(view, hub::effects, conflict.key).value_or(Value{});
    const auto kept = effect_row(row);
    // Reports only an operation without revisions that both regions called with different
    // documents. A change that merely repeats the other region's change is not reported.
    if (!lost || !kept || lost->attempt == 0 || !lost->content.empty() ||
        has_document(row, lost->document) || kept->source_collection.empty() ||
        kept->state != EffectState::acknowledged || novelty_of(view, *kept) == Novelty::repeated)
      return true;
    const std::string key = letter_key(adapter, "export", kept->key);
    if (view.find_record(hub::letters, key) || find_action(actions, hub::letters, key) != nullptr)
      return true;
    const std::string reason = fmt::format(
        "the two regions sent different content under the operation key '{}', so the external "
        "system may have ignored the later one. Compare its data with the record, and then discard "
        "this dead letter",
        kept->key);
    actions.push_back(
        put_action(hub::letters, key, to_value(letter_about_key(*kept, reason, now))));
    return true;
  });
  return actions;
}

LetterRow letter_about_key(const EffectRow& effect, std::string reason, WallTime now) {
  LetterRow letter;
  letter.adapter = effect.adapter;
  letter.direction = "export";
  letter.id = effect.key;
  letter.type = effect.source_collection;
  letter.subject = effect.source_key;
  letter.trace = effect.trace;
  letter.kind = to_string(LetterClass::conflict);
  letter.reason = std::move(reason);
  letter.mapping = effect.mapping;
  letter.first = letter.last = time_text(now);
  return letter;
}

}  // namespace mainstay::integration
