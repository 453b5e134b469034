// The functions in this file are the building blocks of export_record() and export_instruction().
// Most of them answer one question about the change or word one report. file(), at the end, stores
// the report.
//
// `plan.version` is the record version that is being exported. `Mapped` is a mapping's output,
// which is a list of MappedEffect values: operations that are not stored yet. An EffectRow is a
// stored operation. newest_operation() finds the highest revision under a key, and covers() returns
// whether an operation was made from a given version or a later one.
#include "runtime/integration/hub/outbound/export_change.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/line_amounts.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/outbound/sent_keys.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/remap/edits.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// Returns the name of the field that holds a document's own number.
const char* number_field(std::string_view collection) {
  if (collection == "shipments") return "shipment";
  return collection == "receipts" ? "receipt" : "order";
}

// Returns the quantities of a production report, a shipment or a receipt.
std::vector<Decimal> booked_quantities(const Value& booking) {
  std::vector<Decimal> quantities{quantity_at(booking, "/good").value_or(Decimal{}),
                                  quantity_at(booking, "/scrap").value_or(Decimal{})};
  for (const Value& line : items_at(booking, "lines"))
    for (const char* pointer : {"/shipped", "/received"})
      quantities.push_back(quantity_at(line, pointer).value_or(Decimal{}));
  return quantities;
}

// Returns whether the mapping marks a revision of this operation as such, but only in fields that
// the adapter does not write. A mapping with revisions but without any mark declares that the
// receiver recognizes a revision by itself.
bool drops_revision_mark(const ExportPlan& plan, const MappedEffect& effect) {
  const OperationCapabilities& form = plan.definition.capabilities.operation(effect.type);
  if (form.is_whole() || form.repetition == Repetition::replaces) return false;
  const MappedEffect first = numbered(plan, 1, effect), second = numbered(plan, 2, effect);
  return first.type == second.type && first.document != second.document &&
         form.written(first.document) == form.written(second.document);
}

}  // namespace

json::Array receiver_address(const AdapterDefinition& definition, const std::string& type,
                             const Value& document) {
  json::Array values;
  for (const std::string& pointer : definition.capabilities.operation(type).address_fields)
    if (const Value* value = json::find(document, pointer)) values.push_back(*value);
  return values;
}

bool has_progress(const Value& order) {
  for (const Value& line : items_at(order, "lines"))
    for (const char* pointer : {"/shipped", "/extension/shipped", "/received"})
      if (quantity_at(line, pointer).value_or(Decimal{}) > Decimal{}) return true;
  return false;
}

bool is_waiting_letter(const Value& row) {
  return flag_at(row, "waiting") && letter_state_of(row) == LetterState::parked;
}

bool has_effect_key(const Mapped& mapped, const std::string& key) {
  return std::ranges::find(mapped.effects, key, &MappedEffect::key) != mapped.effects.end();
}

std::string ExportChange::record_name() const {
  return plan.version.collection + "/" + plan.version.key;
}

ExportReport ExportChange::dead_letter(fmt::format_string<std::string> reason) const {
  return {ExportReport::Kind::letter, fmt::format(reason, record_name())};
}

std::string ExportChange::report_key() const {
  return letter_key(plan.adapter, "export", record_name() + "@held/" + plan.mapping.name());
}

Value ExportChange::report_row() const {
  return plan.row(hub::letters, report_key()).value_or(Value{});
}

bool ExportChange::has_open_letter() const {
  return is_open(letter_state_of(report_row()).value_or(LetterState::resolved));
}

std::vector<record::Action> ExportChange::old_notice_removal() const {
  Notice withdrawn;
  withdrawn.kind = "doubtful_export";
  withdrawn.document = fmt::format("{} ({})", record_name(), plan.mapping.name());
  return notice_changes(plan.view, plan.adapter, std::vector(1, withdrawn));
}

bool ExportChange::was_reported() const {
  const Value row = report_row();
  if (letter_state_of(row).value_or(LetterState::resolved) != LetterState::resolved)
    return !flag_at(row, "waiting");
  return !old_notice_removal().empty();
}

bool ExportChange::is_approved() const {
  if (!is_replayed()) return false;
  const Value row = report_row();
  return !flag_at(row, "waiting") && text_of(row, "missing").empty();
}

bool ExportChange::has_held_change() const {
  return has_open_letter() && flag_at(report_row(), "changed");
}

bool ExportChange::is_waiting() const {
  return is_waiting_letter(report_row());
}

bool ExportChange::is_replayed() const {
  if (cause != ExportCause::preview) return letter_state_of(report_row()) == LetterState::replay;
  // A preview counts as a replay if it is for the stored version and the dead letter is open.
  const auto stored = plan.view.find_record(plan.version.collection, plan.version.key);
  return stored && stored->revision == plan.version.record.revision && has_open_letter();
}

bool ExportChange::follows_before() const {
  return before && before->record.revision != plan.version.record.revision && !is_replayed();
}

std::optional<RecordVersion> ExportChange::last_version(
    const std::function<bool(const RecordVersion&)>& fits, bool may_skip) const {
  constexpr int versions_max = 100;
  auto earlier = version_before(plan.view, plan.version);
  for (int left = follows_before() && !may_skip ? 1 : versions_max; earlier && left > 0; --left) {
    if (!earlier->record.tombstone && fits(*earlier)) return earlier;
    earlier = version_before(plan.view, *earlier);
  }
  return std::nullopt;
}

std::optional<bool> ExportChange::was_due_before_since() const {
  const WallTime since = exported.since.value_or(WallTime{});
  // An operator sends a skipped record by writing it again unchanged.
  if (since == WallTime{} || !follows_before() || before->value() == plan.version.value())
    return false;
  for (auto one = before; one; one = version_before(plan.view, *one)) {
    if (one->record.tombstone || due_of(one->collection, one->value()) == Due::withdrawal)
      return false;
    if (WallTime{Millis{one->record.stamp.millis}} < since) return true;
    if (one->record.revision == one->record.created_revision) return false;
  }
  return std::nullopt;
}

std::optional<ExportReport> ExportChange::check_skipped_booking() const {
  if (!is_booking(plan.version) || is_waiting()) return std::nullopt;
  const auto is_skipped = was_due_before_since();
  if (is_skipped == false) return std::nullopt;
  // The receiver has the booking from elsewhere, so it lacks a correction of the quantities.
  const Value earlier = before->value(), now = plan.version.value();
  const bool is_corrected = !is_remapped() && booked_quantities(earlier) != booked_quantities(now);
  if (!is_skipped.has_value() || is_corrected) return unsent_old_booking();
  return ExportReport{ExportReport::Kind::unchanged};
}

bool ExportChange::is_renumbered_booking() const {
  if (moved_field(plan.version.collection) == nullptr || !is_booking(plan.version) ||
      exported.changed_bookings == ChangedBookings::send)
    return false;
  const char* field = number_field(plan.version.collection);
  const std::string number = text_of(plan.version.value(), field);
  const auto differs = [&](const RecordVersion& one) {
    return !is_booking(one) || text_of(one.value(), field) != number;
  };
  // A booking that was taken back in between may rightly return under another number.
  const auto earlier = last_version(differs, true);
  return earlier && is_booking(*earlier) && has_any_operation();
}

std::optional<EffectRow> ExportChange::operation_of(const MappedEffect& effect) const {
  auto row = effect.revisions ? newest_operation(plan, effect.key) : plan.effect(effect.key);
  if (row &&
      (row->source_collection != plan.version.collection || row->source_key != plan.version.key))
    row.reset();
  return row;
}

bool ExportChange::has_operations(const Mapped& mapped) const {
  return std::ranges::any_of(
      mapped.effects, [this](const MappedEffect& one) { return operation_of(one).has_value(); });
}

bool ExportChange::has_any_operation() const {
  bool is_found = false;
  scan_operations_of(plan.view, plan.adapter, plan.version, [&](const EffectRow& row) {
    is_found =
        row.state != EffectState::refused && row.mapping.starts_with(plan.mapping.name() + "@");
    return !is_found;
  });
  return is_found;
}

bool ExportChange::was_sent(const MappedEffect& effect) const {
  const auto row = operation_of(effect);
  return row && (row->state != EffectState::refused ||
                 (effect.revisions && row->key != effect.key + "/1"));
}

bool ExportChange::has_late_step(const Mapped& mapped) const {
  std::set<std::string> subjects;
  for (const MappedEffect& effect : mapped.effects) {
    if (effect.revisions) continue;
    const auto sent = operation_of(effect);
    if (!sent) subjects.insert(effect.subject);
    if (sent && subjects.contains(effect.subject) && !covers(plan.view, *sent, plan.version.record))
      return true;
  }
  return false;
}

bool ExportChange::receiver_holds(const Mapped& mapped) const {
  return std::ranges::any_of(mapped.effects, [this](const MappedEffect& one) {
    // Another export of the adapter may use the same keys.
    const auto sent = operation_of(one);
    return sent && sent->mapping.starts_with(plan.mapping.name() + "@") && was_sent(one) &&
           (!one.revisions || has_content_of(*sent, one) ||
            sent->written == written_hash(plan, one));
  });
}

std::string ExportChange::number_clash(const Mapped& mapped) const {
  const std::string& collection = plan.version.collection;
  if (!collection.ends_with("orders") && moved_field(collection) == nullptr) return "";
  const char* field = number_field(collection);
  for (const MappedEffect& effect : mapped.effects) {
    const auto sent = effect.revisions ? newest_operation(plan, effect.key) : std::nullopt;
    if (!sent || sent->source_collection != collection || sent->source_key == plan.version.key)
      continue;
    const auto other = find_value(plan.view, collection, sent->source_key);
    // This version's dead letter has been waiting, and the other record has meanwhile sent a later
    // operation under the same key. That operation would make this version wrongly count as
    // delivered. It is therefore a clash even if the other record has been withdrawn.
    const bool is_overtaken = is_waiting() && covers(plan.view, *sent, plan.version.record);
    if (is_overtaken || (other && !is_called_off(*other) && other->find(field) != nullptr &&
                         text_of(*other, field) == text_of(plan.version.value(), field)))
      return fmt::format(
          "the receiver already has {} under the same number. Give one of them another number",
          sent->source_key);
  }
  return "";
}

bool ExportChange::books_again(const ExportPlan& with, const Mapped& mapped) const {
  if (exported.changed_bookings == ChangedBookings::send) return false;
  const bool is_declared = exported.changed_bookings == ChangedBookings::hold;
  const auto is_booked_again = [&](const MappedEffect& one) {
    auto sent = one.revisions ? operation_of(one) : std::nullopt;
    if (!sent || !(is_declared || drops_revision_mark(with, one))) return false;
    // A version that is exported a second time sends nothing, unless a remap asks for it.
    if (cause != ExportCause::remap && covers(plan.view, *sent, plan.version.record)) return false;
    if (sent->state != EffectState::refused)
      return cause == ExportCause::remap || !looks_as_sent(with, *sent, one);
    // The receiver has booked nothing if an operator has discarded every revision.
    while (sent && sent->state == EffectState::refused)
      sent = plan.effect(fmt::format("{}/{}", one.key, revision_number(*sent) - 1));
    return sent.has_value();
  };
  // Only a remap could send a ledger entry again.
  const bool is_remapped_entry =
      cause == ExportCause::remap && is_ledger(plan.view, plan.version.collection);
  return (is_remapped_entry || is_booking(plan.version)) &&
         std::ranges::any_of(mapped.effects, is_booked_again);
}

bool ExportChange::changes_receiver(const Mapped& now, const Mapped& earlier) const {
  if (plan.version.collection != "production_orders") return false;
  return std::ranges::any_of(now.effects, [&](const MappedEffect& one) {
    auto sent = one.revisions && was_sent(one) ? operation_of(one) : std::nullopt;
    if (!sent || covers(plan.view, *sent, plan.version.record)) return false;
    if (sent->document.is(json::Type::null)) {
      const auto old = std::ranges::find(earlier.effects, one.key, &MappedEffect::key);
      if (old == earlier.effects.end()) return false;
      sent->document = old->document;
    }
    return receiver_address(definition, sent->type, sent->document) !=
           receiver_address(definition, one.type, one.document);
  });
}

std::optional<ExportReport> ExportChange::check_output(
    const Mapped& now, const std::function<Mapped()>& map_before) const {
  if (plan.version.collection != "production_orders") return std::nullopt;
  const Value job = plan.version.value();
  if (now.effects.empty()) {
    if (is_above_zero(job, "good")) return std::nullopt;
    ExportReport lost = dead_letter(
        "the output of {} was sent, but has since been corrected to 0, which the mapping skips. "
        "Correct it in the external system");
    if (has_open_letter() && text_of(report_row(), "reason") == lost.reason) return lost;
    if (follows_before() && is_above_zero(before->value(), "good") &&
        std::ranges::any_of(map_before().effects,
                            [this](const MappedEffect& one) { return was_sent(one); }))
      return lost;
    return std::nullopt;
  }
  // An adapter that starts a planned order cannot detect that its release was revoked.
  const auto was_released = [](const RecordVersion& one) {
    return text_of(one.value(), "status") != "planned";
  };
  if (!definition.capabilities.operation(now.effects.front().type).starts_planned_order ||
      text_of(job, "status") != "planned" || is_replayed() || receiver_holds(now) ||
      !(has_open_letter() || last_version(was_released, true)))
    return std::nullopt;
  return dead_letter(
      "the output of {} was not sent, because the order has been taken back. To start the order "
      "and post its output, release it again or replay the dead letter");
}

bool ExportChange::is_derived() const {
  return follows_before() && before->value() != plan.version.value() &&
         only_derives(plan.version.collection, before->value(), plan.version.value());
}

ExportReport ExportChange::unsent_withdrawal() const {
  if (MUTANT(rule_cancellation_unreported)) return {};
  if (is_cleanup(plan.view, plan.version)) return {ExportReport::Kind::unchanged};
  return dead_letter(
      "{} was sent, but it or a part of it has since been cancelled, deleted or reassigned. The "
      "mapping cannot withdraw it. Correct it in the external system. Or, if that system accepts "
      "withdrawals, add a column for 'action' to the column table (or read /action in a mapping "
      "file for instructions), and replay this dead letter");
}

// The reason includes the record's version number, so that a further change is reported even if an
// operator has discarded the dead letter of an earlier one.
ExportReport ExportChange::unsent_booking(const Mapped& mapped) const {
  const bool lacks_declaration =
      exported.changed_bookings == ChangedBookings::undeclared &&
      std::ranges::any_of(mapped.effects, [this](const MappedEffect& one) {
        return definition.capabilities.operation(one.type).repetition == Repetition::unknown;
      });
  return {ExportReport::Kind::letter,
          fmt::format("{} has changed in version {}, after it was sent. The external system would "
                      "book it a second time, so correct it there and discard this dead letter. If "
                      "that system replaces a booking, set changed_bookings = \"send\" in the "
                      "export, and replay the dead letter",
                      record_name(), plan.version.record.version),
          lacks_declaration ? "export.changed_bookings" : ""};
}

ExportReport ExportChange::unsent_old_booking() const {
  return dead_letter(
      "{} was not sent, because it is an earlier booking that the export has skipped. If the "
      "external system lacks it, replay this dead letter. Otherwise, discard it");
}

bool ExportChange::can_declare_begun_orders() const {
  return exported.takes_instruction && is_trade_order(exported.collection);
}

ExportReport ExportChange::unsent_order(const std::string& problem) const {
  if (exported.begun_orders == BegunOrders::undeclared)
    return {ExportReport::Kind::letter,
            fmt::format("{}. If the external system has such orders, add begun_orders = \"known\" "
                        "to the export. To send their open rest, add begun_orders = \"rest\"",
                        problem),
            "export.begun_orders"};
  return {ExportReport::Kind::letter,
          fmt::format("{}. The hub cannot tell what the external system has of it. To apply the "
                      "setting begun_orders, replay the dead letter. Otherwise, correct the order "
                      "there",
                      problem)};
}

ExportReport ExportChange::unsent_rest() const {
  if (can_declare_begun_orders())
    return unsent_order(fmt::format(
        "{} was not sent, because its work had begun before the export saw it", record_name()));
  return dead_letter(
      "{} was not sent, because its work had begun before the export saw it. If the external "
      "system has the order, discard this dead letter. If it knows only what has been done, replay "
      "the dead letter to send the whole order");
}

ExportReport ExportChange::unsent_move() const {
  return dead_letter(
      "{} was not moved to its new topic, because it has output or the mapping cannot withdraw it. "
      "Make sure that the old line stops, and that the new line makes only the rest. Then replay "
      "this dead letter");
}

ExportReport ExportChange::waiting_for(const std::string& obstacle) const {
  return {
      ExportReport::Kind::waiting,
      fmt::format("{} cannot be sent yet: {}. The hub tries again when the record, an order, an "
                  "item or the definition changes",
                  record_name(), obstacle)};
}

// The reason includes the record's version number, so that each change counts as a separate report
// for the operator.
ExportReport ExportChange::unsent_change(bool can_be_sent) const {
  if (!can_be_sent)
    return {ExportReport::Kind::letter,
            fmt::format("{} was stopped in version {}, but the hub has never sent it. If the "
                        "external system has the order, stop it there",
                        record_name(), plan.version.record.version)};
  if (can_declare_begun_orders())
    return unsent_order(
        fmt::format("{} was not sent in version {} either, because its work had begun",
                    record_name(), plan.version.record.version));
  return {ExportReport::Kind::letter,
          fmt::format("{} was not sent in version {} either, because its work had begun. If the "
                      "external system knows what has been delivered, replay the dead letter to "
                      "send the whole order. Otherwise, correct the order there",
                      record_name(), plan.version.record.version)};
}

bool ExportChange::is_remapped() const {
  if (!before) return false;
  if (is_written_by_remap(plan.version.record)) return true;
  const Value now = origin_in(plan.version.value()), earlier = origin_in(before->value());
  const auto stays = [&](const char* name) {
    return now.find(name) != nullptr && text_of(now, name) == text_of(earlier, name);
  };
  return stays("id") && (stays("version") || stays("sequence")) &&
         text_of(now, "mapping") != text_of(earlier, "mapping");
}

void ExportChange::file(const ExportReport& report) const {
  using Kind = ExportReport::Kind;
  Value row = report_row();
  const LetterState state = letter_state_of(row).value_or(LetterState::resolved);
  const HlcStamp written = plan.version.record.stamp;
  // The dead letter stores the timestamp of the version that it reports, in a form that sorts as
  // text. A version that the other region has already reported is skipped.
  const std::string stamp = fmt::format("{:016}.{:010}", written.millis, written.counter);
  if (may_be_known && text_of(row, "stamp") >= stamp) return;
  const auto store = [&](LetterState next) {
    json::merge(row, letter_patch(next, time_text(plan.now)));
    row.set("stamp", Value::string(stamp));
    plan.add(put_action(hub::letters, report_key(), row));
  };
  // With the kind `unchanged`, an earlier dead letter stays open. If an operator has replayed it,
  // it returns to the state `parked`. It is resolved only if the export was retrying it by itself
  // ("waiting").
  if (report.kind == Kind::unchanged) {
    if (is_open(state) && flag_at(row, "waiting")) return store(LetterState::resolved);
    if (is_replayed()) store(LetterState::parked);
    return;
  }
  for (record::Action& removal : old_notice_removal()) plan.add(std::move(removal));
  // The operator already sees this reason, or has discarded it.
  const bool is_known =
      text_of(row, "reason") == beginning_of(report.reason, export_reason_bytes_max) &&
      cause != ExportCause::preview;
  if (is_known && (state == LetterState::parked || state == LetterState::discarded)) return;
  if (report.kind == Kind::none) {
    if (is_open(state)) store(LetterState::resolved);
    return;
  }
  const bool waits = report.kind == Kind::waiting;
  LetterRow letter =
      plan.letter(waits ? LetterClass::refused : LetterClass::conflict, report.reason);
  letter.hold_for(report.missing, definition.hash);
  letter.trace = beginning_of(text_of(plan.version.value(), "order"), limits::record_key_bytes_max);
  if (is_open(state)) {
    letter.first = text_of(row, "first");
    letter.attempts += number_at(row, "attempts");
  }
  row = to_value(letter);
  if (waits) row.set("waiting", Value::boolean(true));
  if (letter.is_held() && follows_before()) row.set("changed", Value::boolean(true));
  store(LetterState::parked);
}

}  // namespace mainstay::integration
