// Exports one record change through a mapping that receives the plain record. Such a mapping cannot
// look up orders or items, so the hub checks its output. To find out whether a mapping uses a
// field, a check changes that field and maps the record again.
//
// RecordExport::run() is the entry point. It plans the outbound operations (effects), and returns a
// report for the operator: a dead letter (`letter`), or `unchanged`, which keeps the last
// report. An operation with `revisions` can be amended later, and any other is sent only once.
//
// `ExportPlan` maps the record version and collects the writes. `ExportChange` adds the previous
// version (`before`), finds and plans operations, and words the reports (unsent_…()). due_of()
// tells whether a value requires a first sending (`start`), a change or a withdrawal. covers() is
// true if an operation stems from this record version or a later one. moved_field() names the
// quantity field of shipments and receipts, and is null for other records.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/related_order.hpp"
#include "runtime/integration/hub/outbound/export_change.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/mapping/reads.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

RecordVersion version_with(RecordVersion version, const Value& value) {
  version.record.tombstone = false;
  version.record.value = Bytes{json::to_text(value)};
  return version;
}

// Maps the record as if it had this value. A mapping error yields no operations.
Mapped map_variant(const ExportPlan& plan, const Value& value) {
  return plan.map(version_with(plan.version, value)).value_or(Mapped{});
}

// Returns whether the adapter writes the same fields for both lists of operations.
bool write_the_same(const ExportPlan& plan, const Mapped& first, const Mapped& second) {
  const auto written = [&plan](const MappedEffect& one) { return plan.written(one); };
  return std::ranges::equal(first.effects, second.effects, {}, written, written);
}

// Returns a copy of the record with the status in which mappings usually send it.
Value in_sendable_status(std::string_view collection, Value value) {
  constexpr std::pair<std::string_view, const char*> statuses[] = {{"orders", "confirmed"},
                                                                   {"purchase_orders", "confirmed"},
                                                                   {"production_orders", "firm"},
                                                                   {"shipments", "shipped"},
                                                                   {"receipts", "put_away"}};
  if (value.find("status") == nullptr) return value;
  for (const auto& [name, status] : statuses)
    if (name == collection) value.set("status", Value::string(status));
  if (value.find("shipped_at") == nullptr && value.find("delivered_at") != nullptr)
    value.set("shipped_at", *value.find("delivered_at"));
  return value;
}

// Compares the lines of a shipment or receipt with their orders. It finds lines that the receiver
// would misread. For example, an order asks for 24 pieces, the shipment states 2 boxes, and the
// mapping sends the quantity without its unit.
//
// The constructor runs check() on each line. Each suspicion alters the suspect field in a copy of
// the record (a Correction). fault() then maps these copies, and reports a suspicion only
// if the output changes. `RelatedOrder` finds the order line for a line, and `ItemUnits` converts
// quantities.
class LineCheck {
 public:
  LineCheck(const ExportPlan& plan, const Mapped& mapped)
      : plan_{plan},
        mapped_{mapped},
        moved_{moved_field(plan.version.collection)},
        record_{plan.version.key, plan.version.value()},
        is_read_{values_read_by(plan.mapping, record_.value)},
        units_{plan.view, record_.key} {
    record_.at = fact_time(record_.value, plan.version.record);
    const json::Array& lines = items_at(record_.value, "lines");
    // A mapping that copies whole lines omits nothing, so those lines need no check.
    if (lines.empty() || is_read_(record_.value) || reads(record_.value, "lines")) return;
    for (std::size_t i = 0; i < lines.size(); ++i)
      if (!is_read_(lines[i]) && reads(lines[i], moved_)) check(i, lines[i]);
  }

  // Returns why the receiver would misread the lines, or "".
  std::string fault() const {
    return reason_if_relevant(quantities_).value_or(reason_if_relevant(numbers_).value_or(""));
  }

 private:
  // A copy of the record in which suspect fields are altered. The suspicion matters only if the
  // mapping produces different documents from that copy.
  struct Correction {
    Value value;
    std::string reason;
  };

  bool reads(const Value& object, const char* name) const {
    return object.find(name) != nullptr && is_read_(*object.find(name));
  }

  // Returns a line of the correction's copy of the record, for the caller to alter. The first call
  // creates the copy and stores `reason`. Later calls keep that first reason.
  Value& correct_line(Correction& correction, std::size_t index, std::string reason) const {
    if (correction.reason.empty()) correction = {record_.value, std::move(reason)};
    return correction.value.find("lines")->items()[index];
  }

  // Returns the correction's reason if the altered copy changes the mapping's output.
  std::optional<std::string> reason_if_relevant(const Correction& correction) const {
    if (correction.reason.empty() ||
        write_the_same(plan_, map_variant(plan_, correction.value), mapped_))
      return std::nullopt;
    return correction.reason;
  }

  void check(std::size_t index, const Value& line) {
    const auto quantity = Decimal::parse(text_of(line, moved_));
    if (!quantity || quantity->is_zero()) return;
    const std::string number = order_of_line(record_.value, line);
    const RelatedOrder& related = orders_
                                      .try_emplace(number, plan_.view, plan_.version.collection,
                                                   record_, number, plan_.adapter)
                                      .first->second;
    const Value* ordered = related.line_for(line).value_or(nullptr);
    units_.use_view(plan_.view, related.order() != nullptr ? related.order()->key : record_.key);
    if (!reads(line, "unit")) check_unit(index, line, *quantity, ordered);
    // The mapping sends only the order line number, but that line is not for this item.
    if (related.order() != nullptr && reads(line, "order_line") && !reads(line, "item") &&
        text_of(related.order()->value, "order") == number &&
        (ordered == nullptr ||
         !is_same_line_number(text_of(*ordered, "line"), text_of(line, "order_line"))))
      correct_line(numbers_, index,
                   fmt::format("line '{}' of the order is not for the item '{}'",
                               text_of(line, "order_line"), text_of(line, "item")))
          .set("order_line", Value::string("0"));
  }

  // Checks a quantity whose unit the mapping ignores. Without an order line, the item's unit is
  // expected. If the item is unknown too, all of its lines must have the same unit.
  void check_unit(std::size_t index, const Value& line, const Decimal& quantity,
                  const Value* ordered) {
    const std::string item = text_of(ordered != nullptr ? *ordered : line, "item");
    const std::string unit = text_of(line, "unit");
    std::string expected = ordered != nullptr ? text_of(*ordered, "unit") : units_.base_unit(item);
    if (expected.empty()) expected = first_units_.try_emplace(item, unit).first->second;
    // `meant` is the quantity converted to the expected unit, if a conversion is known.
    const auto meant = units_.total(item, {{quantity, unit, record_.at}}, expected);
    if (meant && *meant == quantity) return;
    correct_line(
        quantities_, index,
        fmt::format("line '{}' is counted in {} instead of {}, but the mapping ignores the unit",
                    text_of(line, "line"), unit, expected))
        // The quantity is doubled only to test whether the mapping's output depends on it.
        .set(moved_, Value::string(quantity.plus(quantity).value_or(Decimal{}).to_string()));
  }

  const ExportPlan& plan_;
  const Mapped& mapped_;
  const char* const moved_;
  Fact record_;
  const std::function<bool(const Value&)> is_read_;
  ItemUnits units_;
  std::map<std::string, RelatedOrder> orders_;
  std::map<std::string, std::string> first_units_;
  // A quantity is in the wrong unit, and an order line number belongs to another item.
  Correction quantities_, numbers_;
};

class RecordExport {
 public:
  explicit RecordExport(const ExportChange& change)
      : change_{change},
        plan_{change.plan},
        collection_{plan_.version.collection},
        value_{plan_.version.value()} {}

  // Exports the record version, and returns the report for the operator. Deletions, values that are
  // not objects, delivered shipments that the mapping skips, and cancellations each have their own
  // handler. Any other version is sent, and the lines of a shipment or receipt are checked first.
  Result<ExportReport> run() const {
    if (plan_.version.record.tombstone || !is_selected(value_)) return handle_unselected();
    TRY_ASSIGN(const Mapped mapped, plan_.map(plan_.version));
    if (!value_.is(Type::object) && needs_content(mapped)) return hold_value(mapped);
    const std::string status = text_of(value_, "status");
    if (mapped.effects.empty() && collection_ == "shipments" && status == "delivered")
      return check_arrival();
    if (auto held =
            change_.check_output(mapped, [this] { return map_variant(plan_, earlier_value()); }))
      return *std::move(held);
    if (moves_job(mapped)) return change_.unsent_move();
    const bool is_stopped = is_called_off(value_) || is_taken_back();
    // A cancellation under a shared number would cancel the other record.
    if (const std::string clash = change_.number_clash(mapped); !clash.empty())
      return is_stopped ? ExportReport{} : change_.waiting_for(clash);
    if (is_stopped || closes_short()) return cancel(mapped);
    if (starts_by_progress(mapped)) return hold_back();
    if (auto held = check_first_booking(mapped)) return *std::move(held);
    if (moved_field(collection_) != nullptr && !mapped.effects.empty())
      return send_lines(plan_, mapped);
    if (collection_ == "production_reports") return send_unless_booked(plan_, mapped);
    send(plan_, mapped);
    if (collection_ == "orders" && status == "partial" && !has_operations(mapped))
      return check_partial_order();
    return ExportReport{};
  }

 private:
  using Kind = ExportReport::Kind;

  bool is_selected(const Value& value) const {
    return takes_part(value, change_.exported.where, change_.exported.except) ||
           MUTANT(rule_route_ignored);
  }
  Value earlier_value() const { return change_.before ? change_.before->value() : Value{}; }
  Mapped map_sendable(const Value& value) const {
    return map_variant(plan_, in_sendable_status(collection_, value));
  }
  bool has_operations(const Mapped& mapped) const {
    return std::ranges::any_of(mapped.effects, [this](const MappedEffect& one) {
      return one.revisions ? newest_operation(plan_, one.key).has_value()
                           : plan_.effect(one.key).has_value();
    });
  }
  // Returns whether an operation was sent for this record value, either with its own status or with
  // the status in which mappings usually send it, such as "confirmed".
  bool was_sent(const Value& value) const {
    const auto is_sent = [this](const MappedEffect& one) { return change_.was_sent(one); };
    return value.is(Type::object) &&
           (std::ranges::any_of(map_variant(plan_, value).effects, is_sent) ||
            std::ranges::any_of(map_sendable(value).effects, is_sent));
  }
  // Returns whether an earlier version has already caused the same operations.
  bool is_old(const Mapped& mapped) const {
    if (!change_.before || change_.has_open_letter() || !has_operations(mapped)) return false;
    const Mapped earlier = map_variant(plan_, earlier_value());
    return std::ranges::all_of(mapped.effects, [&](const MappedEffect& one) {
      return plan_.has_effect_like(earlier, one);
    });
  }

  // Returns whether a production order (job) would go to another receiver, while its old line
  // still has it. A mapping of plain records cannot withdraw it there.
  bool moves_job(const Mapped& mapped) const {
    const auto has_address = [](const auto& entry) { return !entry.second.address_fields.empty(); };
    const Capabilities& capabilities = change_.definition.capabilities;
    const bool has_receivers = !capabilities.other_operations.address_fields.empty() ||
                               std::ranges::any_of(capabilities.operations, has_address);
    if (!has_receivers || change_.is_approved()) return false;
    const bool was_withdrawn = change_.follows_before() && !change_.has_open_letter() &&
                               due_of(collection_, earlier_value()) == Due::withdrawal;
    return !was_withdrawn && change_.changes_receiver(mapped, map_sendable(earlier_value()));
  }

  // Returns the report for an order that was never sent, although work on it has begun. That is
  // intended if the order precedes `since`.
  ExportReport hold_back() const {
    if (is_finished_document(plan_.view, plan_.version)) return {};
    if (change_.was_due_before_since().value_or(false)) return {Kind::unchanged};
    return change_.unsent_rest();
  }

  // Handles a partly shipped order that the mapping skips. If the mapping would send it as a
  // confirmed order, the receiver may lack it. It is then reported, and a replay sends it.
  ExportReport check_partial_order() const {
    const RecordVersion confirmed =
        version_with(plan_.version, in_sendable_status(collection_, value_));
    const Mapped whole = plan_.map(confirmed).value_or(Mapped{});
    if (whole.effects.empty() || has_operations(whole)) return {};
    if (!change_.is_approved()) return hold_back();
    send(plan_.with(confirmed), whole);
    return {};
  }

  // Returns a report if an edit would send an earlier booking under a key that is still unused.
  std::optional<ExportReport> check_first_booking(const Mapped& mapped) const {
    if (!is_booking(plan_.version) || mapped.effects.empty() || has_operations(mapped))
      return std::nullopt;
    if (change_.is_renumbered_booking()) return change_.unsent_booking(mapped);
    if (!change_.before || !is_selected(earlier_value())) return std::nullopt;
    const Mapped earlier = map_variant(plan_, earlier_value());
    if (earlier.effects.empty() || has_operations(earlier)) return std::nullopt;
    return change_.check_skipped_booking();
  }

  // Returns whether an update of derived fields, such as the shipped quantity, would send an order
  // for the first time. This can happen if the setting `since` or an earlier filter had skipped it.
  bool starts_by_progress(const Mapped& mapped) const {
    const ExportDefinition& exported = change_.exported;
    if ((exported.since <= WallTime{} && exported.where.empty() && exported.except.empty()) ||
        !collection_.ends_with("orders") || mapped.effects.empty() || !change_.is_derived())
      return false;
    return !has_operations(mapped) && is_selected(earlier_value()) &&
           plan_.has_effect_like(map_variant(plan_, earlier_value()), mapped.effects.front());
  }

  // Plans the operations. Returns whether a reused operation key has caused a dead letter.
  bool send(const ExportPlan& plan, const Mapped& mapped) const {
    change_.send(plan, mapped);
    return report_reused_keys(plan, mapped, change_.before, change_.may_be_known);
  }

  // Returns whether the mapping would use the content of a record that is an array or a scalar. A
  // mapping receives such a record as an empty object.
  bool needs_content(const Mapped& mapped) const {
    // `shown` offers the value under the key "", and array items under "0", "1" and so on.
    Value shown = Value::object({{"", value_}});
    if (value_.is(Type::array))
      for (const Value& item : value_.items())
        shown.members().emplace_back(std::to_string(shown.members().size() - 1), item);
    return !write_the_same(plan_, map_variant(plan_, shown), mapped);
  }

  // Reports a record that is not sent because it is not a JSON object.
  ExportReport hold_value(const Mapped& mapped) const {
    if (change_.before && earlier_value() == value_ && is_old(mapped)) return {Kind::unchanged};
    return change_.dead_letter(
        "the content of {} was not sent, because it is not a JSON object. Put it in an object, or "
        "set input = \"instruction\" and map /value");
  }

  // Sends a shipment or receipt, unless LineCheck finds a fault in its lines. A missing order or
  // conversion factor can be the cause, so the export tries again by itself.
  ExportReport send_lines(const ExportPlan& plan, const Mapped& mapped) const {
    const std::string fault = LineCheck{plan, mapped}.fault();
    if (fault.empty()) return send_unless_booked(plan, mapped);
    if (is_old(mapped)) return {Kind::unchanged};
    return {Kind::waiting,
            fmt::format("{} was not sent: {}. Correct the record, or use a mapping with input = "
                        "\"instruction\". If the units are equal, add that conversion to the item",
                        change_.record_name(), fault)};
  }

  // Sends the operations, unless the receiver would book the record a second time.
  ExportReport send_unless_booked(const ExportPlan& plan, const Mapped& mapped) const {
    if (change_.books_again(plan, mapped))
      return is_old(mapped) ? ExportReport{Kind::unchanged} : change_.unsent_booking(mapped);
    send(plan, mapped);
    return {};
  }

  // Handles a delivered shipment that the mapping skips. If the mapping would send it in the status
  // "shipped", the receiver may have missed it. It is then reported, and a replay sends it.
  ExportReport check_arrival() const {
    const RecordVersion shipped =
        version_with(plan_.version, in_sendable_status(collection_, value_));
    const auto mapped = plan_.map(shipped);
    if (mapped && mapped->effects.empty()) return {};
    if (mapped && (change_.is_replayed() || change_.is_waiting()))
      return send_lines(plan_.with(shipped), *mapped);
    const Value earlier = earlier_value();
    const bool had_left = has_left(text_of(earlier, "status"));
    if (change_.has_open_letter() || (!mapped && had_left)) return {Kind::unchanged};
    const bool is_known = mapped && has_operations(*mapped);
    if (is_known && !(had_left && has_other_lines(*mapped, earlier))) return {};
    // Its departure was skipped on purpose, such as by `since`.
    if (had_left && !is_known) return {Kind::unchanged};
    return change_.dead_letter(
        "{} is delivered, but the mapping sends it only in the status 'shipped', so the external "
        "system lacks its lines. A replay of its dead letter sends it");
  }

  // Returns whether using the lines of the `earlier` value would change the documents in `mapped`.
  bool has_other_lines(const Mapped& mapped, const Value& earlier) const {
    Value same_lines = value_;
    same_lines.set("lines", Value::array(items_at(earlier, "lines")));
    return !write_the_same(plan_, map_sendable(same_lines), mapped);
  }

  // Returns whether a shipment or receipt that had moved goods has been reversed.
  bool is_taken_back() const {
    return moved_field(collection_) != nullptr && due_of(collection_, value_) == Due::withdrawal &&
           (due_of(collection_, earlier_value()) == Due::start || change_.has_open_letter());
  }

  // Returns whether this version closes a sales order whose rest the receiver may still ship.
  bool closes_short() const {
    const bool was_open =
        change_.follows_before() && text_of(earlier_value(), "status") != "closed";
    return collection_ == "orders" && (was_open || change_.has_open_letter()) &&
           with_rest_cancelled(plan_.view, collection_, plan_.version.key, value_) != value_;
  }

  // Returns whether the change came from the external system that this export sends to.
  bool is_from_receiver() const {
    const Value* system = json::find(value_, "/origin/system");
    return system != nullptr && *system == Value::string(plan_.adapter) &&
           (!change_.follows_before() || author_of(plan_.view, plan_.version) != Author::client);
  }

  // Sends the mapping's output for a cancelled record. Returns a report if the receiver got the
  // record earlier, and none of the operations tells it about the cancellation.
  ExportReport cancel(const Mapped& mapped) const {
    const Value earlier = earlier_value();
    const bool is_known = was_sent(earlier) || was_sent(value_);
    if (send(plan_, mapped)) return {};
    const Value sendable = in_sendable_status(collection_, value_);
    const Mapped active = map_variant(plan_, sendable);
    // `active` is what the mapping would produce if the record were not cancelled. It can be used
    // for comparison only if replacing the status has really made the record sendable.
    const bool is_comparable = sendable != value_ && due_of(collection_, sendable) == Due::start;
    // An operation tells the receiver about the cancellation if it stems from this version, or
    // differs from the output in `active`.
    const auto informs_counterpart = [&](const MappedEffect& one) {
      const auto sent = change_.operation_of(one);
      if (!sent) return false;
      if (covers(plan_.view, *sent, plan_.version.record)) return true;
      if (is_comparable) return !plan_.has_effect_like(active, one);
      return one.revisions || is_called_off(earlier);
    };
    if (std::ranges::any_of(mapped.effects, informs_counterpart)) return {};
    if (!is_known) return {is_called_off(earlier) ? Kind::unchanged : Kind::none};
    if (is_from_receiver() || is_called_off(earlier)) return {Kind::unchanged};
    return change_.unsent_withdrawal();
  }

  // Handles a record that is deleted or no longer matches the filter. The mapping receives both
  // cases as a deletion. If it produces no operation that withdraws the record, and the receiver
  // got the record earlier, the operator is told.
  Result<ExportReport> handle_unselected() const {
    const bool is_deleted = plan_.version.record.tombstone;
    // `last` is the latest earlier version that the filter accepted.
    const auto last =
        change_.last_version([this](const RecordVersion& one) { return is_selected(one.value()); });
    const bool has_filter = !change_.exported.where.empty() || !change_.exported.except.empty();
    const auto has_sent_it = [this](const ExportDefinition& other) {
      return other.collection == collection_ && other.mapping->name() == plan_.mapping.name() &&
             takes_part(earlier_value(), other.where, other.except);
    };
    // The record was just cancelled. The current filter never accepted it, but the receiver got it
    // under an earlier filter, so an operator must withdraw it.
    if (has_filter && !last && is_called_off(value_) && change_.follows_before() &&
        !is_called_off(earlier_value()) &&
        std::ranges::none_of(change_.definition.exports, has_sent_it) &&
        change_.receiver_holds(map_variant(plan_, earlier_value())))
      return change_.unsent_withdrawal();
    if (has_filter && !last && (!is_deleted || version_before(plan_.view, plan_.version)))
      return ExportReport{Kind::unchanged};
    const Value earlier = last ? last->value() : Value{};
    const bool is_known = was_sent(earlier);
    if (!is_deleted && !is_known) return ExportReport{};
    RecordVersion deletion = plan_.version;
    deletion.record.tombstone = true;
    const ExportPlan plan = plan_.with(deletion);
    const auto mapped = plan.map(deletion);
    // `is_ignored` means that the mapping treats a deletion like any empty record.
    const bool is_ignored = plan.is_ignored_deletion();
    if (!mapped && !is_ignored && is_deleted) return Failure{mapped.error()};
    if (mapped && !mapped->effects.empty() && (is_deleted || !is_ignored)) {
      send(plan, *mapped);
      if (!is_ignored || mapped->effects.front().revisions) return ExportReport{};
    }
    const std::string status = text_of(earlier, "status");
    if (!last || is_called_off(earlier)) return ExportReport{Kind::unchanged};
    if (!is_known || status == "closed" || status == "completed") return ExportReport{};
    // The receiver would still carry out a deleted open order, and keep a deleted booking. Any
    // other deletion matters only if the receiver mirrors the record, and the mapping has not
    // chosen to skip deletions. A one-time operation, such as a request, is simply over.
    const bool is_work = holds_work_documents(collection_) &&
                         due_of(collection_, earlier) != Due::withdrawal &&
                         !(collection_.ends_with("orders") && status.empty());
    const bool is_mirrored =
        is_ignored && std::ranges::any_of(map_sendable(earlier).effects, &MappedEffect::revisions);
    return !is_deleted || is_work || is_mirrored ? change_.unsent_withdrawal() : ExportReport{};
  }

  const ExportChange& change_;
  const ExportPlan& plan_;
  const std::string& collection_;
  const Value value_;
};

}  // namespace

Result<ExportReport> export_record(const ExportChange& change) {
  return RecordExport{change}.run();
}

std::string misread_lines(const ExportPlan& plan) {
  if (moved_field(plan.version.collection) == nullptr) return "";
  const Mapped mapped = plan.map(plan.version).value_or(Mapped{});
  return LineCheck{plan, mapped}.fault();
}

}  // namespace mainstay::integration
