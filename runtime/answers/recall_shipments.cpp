// The part of the recall query that reads the shipments, and books their lines for the affected
// lots. recall.hpp defines the terms.
//
// trace().books has one DeliveryBook per affected lot. To "book" a line is to append it to that
// book as a Flow: to `delivered` if the goods have left, and otherwise to `waiting`. graph()
// indexes the ledger's moves, and units() converts between an item's units. spend() and keep()
// account for the query's work and memory.
//
// Ordinary shipments go directly to take_shipment(). Possible copies go through
// take_possible_copy() afterwards, and check_lines_without_lot() runs last.
#include <optional>

#include "runtime/answers/recall.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/instruction.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

}  // namespace

// Books the shipment's lines for the affected lots. If the shipment is a copy, `counted` lists
// the items that were already counted from its original.
void Recall::take_shipment(std::string_view key, const record::Record& stored,
                           const std::set<std::string>& counted) {
  const Raw shipment{stored.value.view()};
  std::optional<Flow> head;
  bool lacks_lots = false;
  shipment["lines"].items([&](Raw line) {
    const std::string lot = named_lot(line["lot"].text());
    const auto book = trace().books.find(lot);
    // A line of an unaffected lot matters only if its number may be a misspelling of an affected
    // lot.
    if (book == trace().books.end() && !lot.empty()) return check_spelling(lot);
    trace().is_known = trace().is_known || !lot.empty();
    if (!head) head = head_of(key, shipment);
    const std::string item = line["item"].text();
    if (head->status == "cancelled" || counted.contains(item)) return;
    lacks_lots = lacks_lots || lot.empty();
    if (lot.empty() || is_namesake(lot, item)) return;
    if (!item.empty()) trace().items.insert(item);
    Flows& flows =
        integration::has_left(head->status) ? book->second.delivered : book->second.waiting;
    Flow& flow = flows.emplace_back(line_of(*head, line));
    // A collection without a schema accepts lines that name only the lot.
    if (item.empty()) flow.item = only_one_of(graph().lot(lot).items);
    convert(lot, flow, stored);
    positions_.emplace(flow.key + '\0' + lot, positions_.size());
    keep(sizeof(Flow));
    spend(parse_cost_factor * row_cost);
  });
  if (lacks_lots && integration::has_left(head->status))
    note_lines_without_lot(*head, stored, counted);
}

// Returns a Flow with the fields of the shipment's header.
Flow Recall::head_of(std::string_view key, Raw shipment) {
  Flow head;
  head.key = key;
  shipment.fields([&head](std::string_view name, Raw value) {
    if (name == "shipment") head.document = value.text();
    if (name == "status") head.status = value.text();
    if (name == "shipped_at") head.time = value.text();
    if (name == "order") head.order = value.text();
    if (name == "customer") head.customer = value.text();
  });
  return head;
}

// Returns `flow`, which holds the shipment's header, completed with the item and quantity of one
// line. One truck can carry the orders of several customers, so a line's own order replaces the
// header's order and clears its customer.
Flow Recall::line_of(Flow flow, Raw line) {
  if (const std::string order = line["order"].text(); !order.empty() && order != flow.order) {
    flow.order = order;
    flow.customer.clear();
  }
  flow.item = line["item"].text();
  flow.stated_unit = line["unit"].text();
  for (const char* name : {"shipped", "picked", "requested"})
    if (const auto quantity = Decimal::parse(line[name].text())) {
      flow.stated = *quantity;
      break;
    }
  return flow;
}

// Remembers the shipment if neither its line nor the ledger names an item's lot, because the
// goods may then be from any lot. The gap is added after the scan, because a later shipment can
// still show that the item is affected.
void Recall::note_lines_without_lot(const Flow& head, const record::Record& stored,
                                    const std::set<std::string>& counted) {
  // A gap lists at most 20 names. One more shipment number is kept, so that the gap's text ends
  // with "and others".
  constexpr std::size_t numbers_max = 21;
  std::map<std::string, integration::DatedAmounts> listed;
  std::set<std::string> items;
  const WallTime at = integration::fact_time(head.time, stored);
  Raw{stored.value.view()}["lines"].items([&](Raw line) {
    const Flow flow = line_of({}, line);
    if ((flow.stated && flow.stated->is_zero()) || counted.contains(flow.item)) return;
    listed[flow.item].push_back({flow.stated.value_or(Decimal{}), flow.stated_unit, at});
    if (named_lot(line["lot"].text()).empty()) items.insert(flow.item);
  });
  for (const std::string& item : items) {
    std::set<std::string>& numbers = without_lot_[item];
    if (numbers.size() == numbers_max || !life_of(item).meets(period_of(head.time, stored)))
      continue;
    const integration::DatedAmounts moved = graph().shipped_with_lot(head.document, item);
    integration::DatedAmounts& amounts = listed[item];
    for (const auto& one : moved) amounts.push_back({one.amount.negated(), one.unit, at});
    // Skip the item if moves with a lot cover the whole listed quantity.
    const auto rest = units().total(item, amounts, amounts.back().unit);
    if (!moved.empty() && rest && *rest <= Decimal{}) continue;
    if (numbers.insert(head.document).second) keep(head.document.size());
  }
}

void Recall::check_lines_without_lot() {
  for (const std::string& item : trace().items)
    for (const std::string& number : without_lot_[item])
      add_gap({"shipments_without_lot", "These shipments have an affected item without a lot"},
              number);
}

// Books a shipment that may be the ERP's copy of another. A copy's lines count only if they show a
// delivery of the lot that appears in neither the original nor the ledger.
//
//   1. A shipment without affected items or lots, or without an original, is handled as usual.
//   2. Otherwise, collect in `counted` the items that the original or the ledger accounts for.
//   3. If either document names an affected lot, book the copy's remaining items. A gap is
//      added if the two documents differ.
void Recall::take_possible_copy(const std::string& key) {
  const auto stored = view().find_record("shipments", key);
  if (!stored || stored->tombstone) return;
  spend(stored->value.size());
  bool has_item = false, has_lot = false;
  Raw{stored->value.view()}["lines"].items([&](Raw line) {
    has_item = has_item || trace().items.contains(line["item"].text());
    has_lot = has_lot || trace().books.contains(line["lot"].text());
  });
  if (!has_item && !has_lot) return take_shipment(key, *stored, {});
  integration::Fact copy{key, read("shipments", key)};
  copy.at = integration::fact_time(copy.value, *stored);
  const auto original = integration::original_of(view(), "shipments", key, copy.value);
  if (!original) return take_shipment(key, *stored, {});
  const std::string number = text_of(original->value, "shipment");
  originals_[key.substr(0, key.find('/') + 1) + text_of(copy.value, "shipment")] = number;
  keep(key.size() + number.size());
  const bool agrees = integration::copy_agrees("shipments", *original, copy, units());
  const bool has_left = integration::has_left(text_of(original->value, "status"));
  std::set<std::string> counted;
  for (const Value& line : items_at(original->value, "lines")) {
    const std::string lot = named_lot(text_of(line, "lot")), item = text_of(line, "item");
    const bool is_reached = trace().books.contains(lot);
    has_lot = has_lot || is_reached;
    // The copy's lines for this item are skipped if the item is already counted. Any one of these
    // cases is enough:
    //
    //   - The documents agree, and the original's line names a lot.
    //   - They differ, the original's line names an affected lot, and its goods have left.
    //   - The ledger has a move of this item for this shipment, and the move names a lot.
    if ((agrees ? !lot.empty() : is_reached && has_left) ||
        !graph().shipped_with_lot(number, item).empty())
      counted.insert(item);
  }
  if (!has_lot) return;
  copied_.insert(original->key);
  if (!agrees)
    add_gap({"differing_copies", "These documents differ from their copies in the ERP"},
            original->key, key);
  take_shipment(key, *stored, counted);
}

}  // namespace mainstay::answers
