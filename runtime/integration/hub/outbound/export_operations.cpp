// The part of Exporter that passes one record version through the adapter's exports, and creates
// the rows of the resulting outbound operations (effects). The comment in exporter.cpp shows its
// place in the whole. Nothing here commits.
#include <algorithm>
#include <ranges>

#include <fmt/format.h>

#include "runtime/base/mutant.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/export_change.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/integration/hub/outbound/lot_export.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/outbound/sent_keys.hpp"
#include "runtime/integration/hub/outbound/undone.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/remap/edits.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

using json::Value;
using record::Action;

namespace {

// Returns whether the external system must be asked for the operation before it is sent, because a
// restore or take-over may have lost the record of an earlier call. This always applies during the
// verification that follows such a loss. It can also apply later, because a client can repeat a
// lost write at any time. For an operation with revisions, number_revision() handles that later
// case.
bool needs_lookup(const ExportPlan& plan, const MappedEffect& effect) {
  if (verification_of(plan.view, plan.adapter)) return true;
  return !effect.revisions && has_lost_operations(plan.view, plan.adapter) &&
         (undone_operation(plan, effect.key) ||
          author_of(plan.view, plan.version) == Author::client);
}

// Returns whether the value has more than `levels` levels of arrays and objects.
bool is_deeper_than(const Value& value, std::size_t levels) {
  if (!value.is(json::Type::array) && !value.is(json::Type::object)) return false;
  if (levels == 0) return true;
  const auto is_deep = [levels](const Value& part) { return is_deeper_than(part, levels - 1); };
  return value.is(json::Type::array)
             ? std::ranges::any_of(value.items(), is_deep)
             : std::ranges::any_of(value.members(), is_deep, &json::Member::second);
}

// Checks that the store accepts the operation's row of `bytes` bytes, and also its dead letter.
Result<void> check_storable(const EffectRow& row, std::size_t bytes) {
  constexpr std::size_t levels_max = json::depth_max - 1;  // The row itself is one level.
  if (is_deeper_than(row.document, levels_max))
    return fail(Errc::too_large,
                fmt::format("the outbound operation '{}' is nested more than {} levels deep. Use a "
                            "mapping that produces a flatter document",
                            row.key, levels_max));
  if (is_parkable(row.document, bytes)) return {};
  return fail(Errc::too_large,
              fmt::format("the outbound operation '{}' is too large ({} bytes). Change the mapping "
                          "so that it produces several smaller operations",
                          row.key, bytes));
}

// Returns the time that an export compares with its setting `since`. A remap only corrects an
// earlier write, so it must not make an old record look new.
WallTime time_of_write(const record::StateReader& view, RecordVersion version) {
  while (is_written_by_remap(version.record)) {
    auto corrected = version_before(view, version);
    if (!corrected) break;
    version = *std::move(corrected);
  }
  return WallTime{Millis{version.record.stamp.millis}};
}

}  // namespace

ExportPlan Exporter::plan_of(const record::StateReader& view, std::vector<Action>& actions,
                             const ExportDefinition& exported, const RecordVersion& version) const {
  return {view, actions, epoch_.adapter, *exported.mapping, version, port_.wall(), definition_};
}

// Creates a dead letter for a change that the mapping rejects. An operator must fix the mapping or
// the record, and then replay the dead letter.
void Exporter::park(const ExportPlan& plan, const Error& why, bool may_be_known) {
  const LetterRow letter = plan.letter(LetterClass::refused, to_string(why));
  const std::string version = version_name(placement::region_role(plan.view), plan.version.record);
  const std::string key =
      letter_key(epoch_.adapter, "export", letter.id + "@" + version + "/" + plan.mapping.name());
  if (find_action(plan.actions, hub::letters, key) != nullptr) return;
  if (may_be_known && find_value(plan.view, hub::letters, key)) return;
  plan.add(put_action(hub::letters, key, to_value(letter)));
}

void Exporter::plan_effects(const ExportPlan& plan, const Mapped& mapped, bool may_be_known,
                            bool is_correction) {
  std::uint64_t position = 0;
  const auto first = std::ssize(plan.actions);
  const std::uint64_t intents = counts_.intents;
  for (MappedEffect effect : mapped.effects) {
    EffectRow row;
    // Skip the operation if an operator must decide about an earlier one that a restore undid.
    if (!settle_undone(plan, effect)) continue;
    if (effect.revisions && !number_revision(plan, is_blind_, is_correction, effect, row)) continue;
    const std::string key = effect_key(epoch_.adapter, effect.key);
    // The key identifies the operation, so it is created only once, however often the change is
    // exported.
    const auto known = plan.view.find_record(hub::effects, key);
    if (known && !known->tombstone && !MUTANT(intent_made_again)) continue;
    row.adapter = epoch_.adapter;
    row.key = effect.key;
    row.type = effect.type;
    row.subject = effect.subject.empty() ? effect.key : effect.subject;
    row.trace = mapped.trace;
    // The ERP's copy of an order finds its original through this field (copies.hpp).
    if (row.trace.empty() && plan.version.collection == "orders")
      row.trace = text_of(plan.version.value(), "order");
    row.document = effect.document;
    row.mapping = plan.mapping.label();
    row.source_collection = plan.version.collection;
    row.source_key = plan.version.key;
    row.source_version = plan.version.record.version;
    row.set_source_order(order_of(placement::region_role(plan.view), plan.version.record));
    row.position += position++;
    row.created = time_text(plan.now);
    if (needs_lookup(plan, effect) && !MUTANT(effects_not_looked_up_in_doubt))
      row.state = EffectState::unknown;
    if (find_action(plan.actions, hub::effects, key) != nullptr) continue;
    Action put = put_action(hub::effects, key, to_value(row));
    if (const auto storable = check_storable(row, put.value.size()); !storable) {
      // The steps of a posting depend on each other, so none of them is sent.
      const auto dropped = std::ranges::remove(plan.actions | std::views::drop(first),
                                               std::string_view{hub::effects}, &Action::collection);
      plan.actions.erase(dropped.begin(), dropped.end());
      counts_.intents = intents;
      return park(plan, storable.error(), may_be_known);
    }
    plan.actions.push_back(std::move(put));
    ++counts_.intents;
  }
}

void Exporter::plan(const record::StateReader& view, const Change& change,
                    std::vector<Action>& actions) {
  if (change.cause != ExportCause::retry) ++counts_.changes;
  const RecordVersion& version = change.version;
  if (is_purged_at(view, version.collection, version.key, version.record.revision)) return;
  std::optional<RecordVersion> before;
  if (change.after == Change::After::same_version) before = version;
  if (change.after == Change::After::previous_version) before = version_before(view, version);
  if (version.record.tombstone && change.cause != ExportCause::preview)
    mark_deletion(view, version, actions);
  // A catch-up scan also finds the versions that all exports have handled.
  if (change.cause == ExportCause::catch_up && before) return;
  const WallTime written = time_of_write(view, version);
  for (const ExportDefinition& exported : definition_.exports) {
    if (exported.collection != version.collection || written < exported.since ||
        std::ranges::contains(held_, &exported) ||
        (change.only_added && !std::ranges::contains(added_, &exported)))
      continue;
    const ExportPlan planned = plan_of(view, actions, exported, version);
    const LotExport lot = lot_export_of(planned);
    if (lot != LotExport::skipped) plan_export(planned, exported, change, before);
    if (lot == LotExport::blocks_other_items)
      park(planned,
           {Errc::invalid_argument,
            "the mapping does not tell the items with this lot number apart, so the block covers "
            "them all. Put the item into the operation's key and document, and run `mainstay flow "
            "remap`"},
           change.may_be_known);
  }
}

void Exporter::plan_export(ExportPlan plan, const ExportDefinition& exported, const Change& change,
                           const std::optional<RecordVersion>& before) {
  const auto send = [&](const ExportPlan& with, const Mapped& mapped) {
    plan_effects(with, mapped, change.may_be_known);
  };
  // `one.file()` below stores the outcome as a dead letter.
  const ExportChange one{plan,         definition_,         exported, before,
                         change.cause, change.may_be_known, send};
  // A retry concerns only the export whose dead letter is waiting.
  if (change.cause == ExportCause::retry && !one.is_waiting()) return;
  const record::Record& record = plan.version.record;
  if (change.cause != ExportCause::feed || record.revision != record.created_revision)
    plan.sent_keys = sent_keys_of(plan, exported, std::ranges::contains(added_, &exported));
  const std::size_t planned = plan.actions.size();
  const auto report = exported.takes_instruction ? Result<ExportReport>{export_instruction(one)}
                                                 : export_record(one);
  if (report)
    one.file(*report);
  else
    park(plan, report.error(), change.may_be_known);
  for (std::size_t i = planned; i < plan.actions.size(); ++i)
    if (plan.actions[i].collection == hub::letters &&
        letter_state_of(json::parse(plan.actions[i].value.view()).value_or(Value{})) ==
            LetterState::parked)
      ++counts_.parked;
}

}  // namespace mainstay::integration
