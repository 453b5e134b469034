// Plans the recall query, compares each affected lot's stock moves with its shipment lines, and
// writes the answer. recall.hpp defines the terms.
#include "runtime/integration/answers/recall.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/integration/answers/questions.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/canonical/lots.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

constexpr Gap unbooked_gap{"unbooked_shipments",
                           "These lots have shipments without a stock move, so less may be on hand",
                           Effect::excess};
constexpr Gap unknown_customer_gap{
    "unknown_customers", "No stored record names the customer of these shipments or returns"};
// All customers are named then, but one of them has less than its total says.
constexpr Gap unknown_returner_gap{unknown_customer_gap.code, unknown_customer_gap.text,
                                   Effect::excess};
constexpr Gap other_item_gap{"other_items",
                             "These shipments count, but have the lot's number with another item",
                             Effect::excess};

Value sum_value(const Decimal& sum) {
  return quantity_value(rounded_sum(sum));
}

Value lot_row(const Lot& lot) {
  return Value::object({{"item", string_value(lot.item)}, {"lot", string_value(lot.number)}});
}

Value link_row(const Lot& from, const Lot& to, const char* via, const std::string& document) {
  Value row = lot_row(to);
  row.set("from_item", string_value(from.item));
  row.set("from_lot", string_value(from.number));
  row.set("via", string_value(via));
  row.set("document", string_value(document));
  return row;
}

// Marks a row with the codes of the gaps that concern it.
void mark_row(Value& row, const std::set<std::string>& codes) {
  json::Array list;
  for (const std::string& code : codes) list.push_back(string_value(code));
  if (!list.empty()) row.set("gaps", Value::array(std::move(list)));
}

}  // namespace

Recall::Recall(Asker who, const std::string& item, const std::string& number)
    : LotTrace{std::move(who), item, number},
      names_item_{!item.empty()},
      spelling_{integration::plain_spelling(number)} {
  set_columns({"shipment", "status", "shipped_at", "order", "customer", "item", "lot", "quantity",
               "unit", "collection", "key"});
  then_each(trace().lots, [this](Affected& affected) { index_moves(affected); });
  then([this] {
    is_only_listed_ = !trace().is_known;
    find_bare_moves();
  });
  then_scan("shipments", [this](std::string_view key, const record::Record& stored) {
    explain_bare_moves(Raw{stored.value.view()});
    name_moves(key, Raw{stored.value.view()});
    if (!integration::may_be_copy(stored.value.view())) return take_shipment(key, stored);
    keep(key.size());
    possible_copies_.emplace_back(key);
  });
  then_each(possible_copies_, [this](const std::string& key) { take_possible_copy(key); });
  then([this] {
    if (!trace().is_known)
      then_scan("receipts", [this](std::string_view key, const record::Record& stored) {
        take_receipt(key, Raw{stored.value.view()});
      });
    plan_entries();
  });
}

// Schedules the steps that balance the lots, and find the customers of their entries.
void Recall::plan_entries() {
  then_each(trace().lots, [this](Affected& affected) { balance(affected); });
  then([this] {
    for (const auto& [shipment, goods] : bare_moves_) without_lot_[goods].insert(shipment);
    for (const std::string& affected : trace().items)
      for (const std::string& shipment : without_lot_[affected])
        add_gap({"shipments_without_lot", "These shipments have an affected item without a lot"},
                shipment);
    const auto needs_order = [](const Entry& entry) {
      return entry.flow->customer.empty() && !entry.flow->order.empty();
    };
    if (std::ranges::any_of(entries_, needs_order)) then_link("orders");
    then_each(entries_, [this](const Entry& entry) { find_customer(*entry.flow); });
    plan_rows();
  });
}

// A shipment to another warehouse of the plant may name that warehouse as its customer.
bool Recall::names_customer(const Flow& flow) const {
  return !flow.customer.empty() && locations().place_of(flow.customer) != Place::stock;
}

// Compares the lot's moves with its shipment lines, and creates its entries. Moves without a line
// are listed too, because a shipment document may be late, purged or without lot numbers.
void Recall::balance(Affected& affected) {
  bool has_lines = false;
  for (auto& [unit, account] : affected.accounts) {
    DeliveryBook& book = account.deliveries;
    // Moves and lines must name a shipment by the number of its original.
    for (Flows* flows : {&book.departures, &book.corrections, &book.returns, &book.lines})
      for (Flow& flow : *flows) {
        spend(row_cost);
        const auto original = originals_.find(integration::system_prefix(flow.key) + flow.shipment);
        if (original == originals_.end()) continue;
        for (auto* numbers : {&book.delivered, &book.diverted})
          if (numbers->contains(flow.shipment)) numbers->insert(original->second);
        flow.shipment = original->second;
      }
    // An arrival without a reference ends the transfers first, so that it hides no customer.
    std::ranges::stable_sort(book.sent, {}, [this](const Flow& flow) {
      return std::pair{names_customer(flow), flow.is_shipped};
    });
    book.balance();
    has_lines = has_lines || !book.lines.empty();
    Decimal unbooked;
    for (Flow& line : book.lines) add_line(affected, unit, line, unbooked);
    for (Flow& flow : book.passed_on) {
      // These fields describe the delivery to the next customer.
      flow.shipment = flow.order = flow.order_key = flow.customer = flow.addressee = "";
    }
    for (auto [kind, flows] :
         {std::pair{Kind::line, &book.waiting}, std::pair{Kind::move, &book.departures},
          std::pair{Kind::in_transit, &book.sent}, std::pair{Kind::returned, &book.returns},
          std::pair{Kind::passed_on, &book.passed_on}})
      for (Flow& flow : *flows) entries_.push_back({kind, &affected, &unit, &flow, flow.rest});
  }
  check_origin(affected, has_lines);
}

// Creates the entry of a shipment line. The part that no move confirms makes a gap, except:
//
// - If the shipment's moves were a transfer or were corrected, the line is outdated.
// - If the lot began as opening stock, the opening quantity already lacks the earlier shipments.
// - If the ledger has no departures at all, the lines stand in for them, up to the stock on hand.
//   `unbooked` is the sum of such lines.
void Recall::add_line(Affected& affected, const std::string& unit, Flow& line, Decimal& unbooked) {
  const Account& account = affected.accounts[unit];
  const bool is_diverted = account.deliveries.diverted.contains(line.shipment);
  const bool has_moves = is_diverted || account.deliveries.delivered.contains(line.shipment);
  Entry entry{Kind::line, &affected, &unit, &line,
              has_moves ? excess_of(line.amount, line.rest) : line.amount};
  const bool precedes_opening = affected.origin == Origin::opening && !has_moves &&
                                time_of(line.time).value_or(WallTime{}) <= affected.first_move;
  if (is_positive(line.rest) && !is_diverted && !precedes_opening &&
      affected.origin >= Origin::opening) {
    is_all_in_ledger_ = false;
    add_to(unbooked, line.rest);
    if (graph().books_departures() || rounded_sum(unbooked) > rounded_sum(account.totals.on_hand)) {
      add_remainder(unbooked_gap, affected, unit, line.rest, line.shipment);
      entry.gap = &unbooked_gap;
    }
  }
  // Only a move proves that another code means the lot's item.
  if (line.item != affected.lot->item && !affected.lot->item.empty() && is_positive(line.rest) &&
      !has_moves) {
    entry.doubt = &other_item_gap;
    affected.gaps.insert(other_item_gap.code);
    add_gap(other_item_gap, line.shipment.empty() ? line.key : line.shipment, line.item);
  }
  if (!is_diverted || is_positive(entry.amount)) entries_.push_back(entry);
}

// Adds a gap if the lot's initial quantity is unknown, because nothing then proves that all of the
// lot was found.
void Recall::check_origin(Affected& affected, bool has_lines) {
  const Origin origin = affected.origin;
  // Reports alone prove nothing, but a lot that is only planned needs no proof.
  const bool is_confirmed = trace().has_moves || affected.lot->events.is_empty();
  if (origin == Origin::proven || (origin == Origin::never_stored && !has_lines && is_confirmed))
    return;
  is_all_in_ledger_ = false;
  if (origin == Origin::opening)
    add_lot_gap({"opening_lots",
                 "These lots are opening stock, so earlier shipments and uses may be missing"},
                affected);
  else if (trace().is_known && asker().may_see("stock_moves"))
    add_lot_gap(unknown_origin_gap, affected);
}

// Schedules the last steps: sort and list the entries, write the totals, and check for purged
// records and missing messages.
void Recall::plan_rows() {
  for (const char* name : {"shipments", "production_orders", "production_reports"})
    then_check_purged(name);
  then([this] {
    std::ranges::stable_sort(entries_, {}, [](const Entry& entry) {
      return std::tie(entry.kind, entry.flow->key, entry.flow->position);
    });
  });
  then_each(entries_, [this](const Entry& entry) { list(entry); });
  then([this] {
    set("known", Value::boolean(trace().is_known));
    set_remainders();
    set_lots();
    set_customers();
    set_path();
    set("returns", Value::array(std::move(returns_)));
    if (!receipts_.empty()) set("receipts", Value::array(std::move(receipts_)));
    if (!trace().is_known) set_similar();
    if (!trace().is_known && asker().wants_csv)
      add_gap({"unknown_lot", "No record names this lot"}, trace().lots.front().lot->number);
    if (!asked_orders_.empty()) then_check_sources({"orders"}, asked_orders_);
  });
  std::set<std::string> shipments;
  for (const auto& [number, lots] : trace().by_number) shipments.insert(number);
  std::set<std::string> jobs = shipments;
  for (const Entry& entry : entries_) shipments.insert(entry.flow->shipment);
  jobs.insert(trace().jobs.begin(), trace().jobs.end());
  then_check_sources({"production_orders", "production_reports", "stock_moves"}, jobs);
  then_check_sources({"shipments"}, shipments);
  // A dead letter's line without a lot number may concern any lot of its item.
  if (!trace().items.empty())
    then_check_sources({"shipments", "stock_moves", "production_reports"}, trace().items, true);
}

// Adds the entry to the totals of its lot and customer. Deliveries must be counted before returns,
// because goods can come back only from a customer that received them at that location.
void Recall::count(const Entry& entry) {
  Flow& flow = *entry.flow;
  Account& account = entry.lot->accounts[*entry.unit];
  const bool is_delivery = entry.kind <= Kind::in_transit;
  // A move that names no shipment may belong to any shipment line.
  if (is_delivery)
    for (const std::string& shipment : {flow.shipment, std::string{}})
      for (const std::string& site : account.deliveries.sites[shipment])
        if (holders_[{entry.lot, site}].insert(flow.customer).second) keep(site.size());
  if (const auto& holders = holders_[{entry.lot, flow.site}];
      !is_delivery && flow.customer.empty() && holders.size() == 1)
    flow.customer = *holders.begin();
  const auto total = entry.kind == Kind::returned ? &Totals::returned : &Totals::shipped;
  const Decimal change = entry.kind == Kind::passed_on ? entry.amount.negated() : entry.amount;
  if (entry.kind != Kind::in_transit) add_to(account.totals.*total, change);
  const std::string& name = flow.shipment.empty() ? flow.key : flow.shipment;
  if (flow.customer.empty()) {
    add_gap(is_delivery ? unknown_customer_gap : unknown_returner_gap, name,
            sum_value(entry.amount).text() + " " + *entry.unit);
    if (!is_delivery) return;
  }
  Customer& customer = customers_[flow.customer];
  add_to(customer.totals[{flow.item, *entry.unit}].*total, change);
  if (is_delivery) customer.shipments.insert(name);
  const Gap* doubt = entry.doubt != nullptr ? entry.doubt : entry.lot->doubt;
  if (doubt != nullptr) customer.doubts.insert(doubt->code);
  customer.is_certain = customer.is_certain || doubt == nullptr;
  Decimal& held = held_[{entry.lot, flow.customer, *entry.unit}];
  add_to(held, is_delivery ? entry.amount : entry.amount.negated());
  // The customer has given back more than it received.
  if (!is_delivery && held.is_negative())
    add_remainder(overdrawn_gap, *entry.lot, *entry.unit, std::exchange(held, {}).negated(), name);
}

// Adds the entry to the totals and to the result. An entry that is only a part of its record has
// the item's common unit.
void Recall::list(const Entry& entry) {
  const Flow& flow = *entry.flow;
  // Goods in transit without a customer are on their way to another place of the plant. For goods
  // that were shipped, only their shipment can show that.
  const bool lacks_shipment =
      flow.is_shipped && flow.shipment_keys.empty() && flow.customer.empty();
  if (entry.kind == Kind::in_transit && !names_customer(flow) && !lacks_shipment) return;
  const bool has_left = integration::has_left(flow.status);
  if (has_left) count(entry);
  if (entry.kind == Kind::passed_on) return;
  const bool is_whole = entry.amount == flow.amount;
  const Value stated = flow.stated ? quantity_value(*flow.stated) : string_value("");
  Value row = Value::object(
      {{"shipment", string_value(flow.shipment)},
       {"status", string_value(flow.status)},
       {entry.kind == Kind::returned ? "time" : "shipped_at", string_value(flow.time)},
       {"order", string_value(flow.order)},
       {"customer", string_value(flow.customer)},
       {"item", string_value(flow.item)},
       {"lot", string_value(entry.lot->lot->number)},
       {"quantity", is_whole ? stated : sum_value(entry.amount)},
       {"unit", string_value(is_whole ? flow.stated_unit : *entry.unit)},
       {"collection", string_value(entry.kind == Kind::line ? "shipments" : "stock_moves")},
       {"key", string_value(flow.key)}});
  std::set<std::string> gaps;
  for (const Gap* gap : {entry.gap, entry.doubt, entry.lot->doubt})
    if (gap != nullptr) gaps.insert(gap->code);
  if (has_left && flow.customer.empty()) gaps.insert(unknown_customer_gap.code);
  if (!asker().wants_csv) mark_row(row, gaps);
  if (entry.kind != Kind::returned) return add_row(row);
  for (const char* name : {"status", "collection"}) row.erase(name);
  returns_.push_back(std::move(row));
}

void Recall::set_customers() {
  json::Array rows;
  for (const auto& [code, customer] : customers_) {
    json::Array totals;
    for (const auto& [goods, sums] : customer.totals)
      totals.push_back(Value::object({{"item", string_value(goods.first)},
                                      {"unit", string_value(goods.second)},
                                      {"shipped", sum_value(sums.shipped)},
                                      {"returned", sum_value(sums.returned)}}));
    rows.push_back(Value::object({{"customer", string_value(code)},
                                  {"shipments", Value::number(customer.shipments.size())},
                                  {"totals", Value::array(std::move(totals))}}));
    if (!customer.is_certain) mark_row(rows.back(), customer.doubts);
  }
  if (customers_.contains("")) {
    mark_row(rows.front(), {unknown_customer_gap.code});
    set("unknown_customer", std::move(rows.front()));
    rows.erase(rows.begin());
  }
  set("customers", Value::array(std::move(rows)));
}

// Writes the lots that a query for an unknown lot may have meant.
void Recall::set_similar() {
  for (const auto& [name, lot] : graph().lots())
    if (&lot != trace().lots.front().lot) note_similar(lot.item, lot.number);
  json::Array rows;
  for (const auto& [item, number] : similar_) rows.push_back(lot_row(graph().lot(item, number)));
  set("similar", Value::array(std::move(rows)));
}

// Writes the affected lots, their totals, and the places of their remaining goods.
void Recall::set_lots() {
  json::Array numbers, totals, stock;
  std::map<std::tuple<std::string, std::string, std::string>, Affected*> sorted;
  for (Affected& affected : trace().lots) {
    const Lot& lot = *affected.lot;
    if (trace().by_number[lot.number].front() == &affected)
      numbers.push_back(string_value(lot.number));
    for (const auto& [unit, account] : affected.accounts)
      if (!unit.empty() || !account.deliveries.lines.empty())
        sorted[{lot.item, lot.number, unit}] = &affected;
  }
  for (const auto& [name, affected] : sorted) {
    const Account& account = affected->accounts[std::get<2>(name)];
    Value goods = lot_row(*affected->lot);
    goods.set("unit", string_value(std::get<2>(name)));
    Value& row = totals.emplace_back(goods);
    row.set("shipped", sum_value(account.totals.shipped));
    row.set("returned", sum_value(account.totals.returned));
    if (affected->doubt != nullptr) affected->gaps.insert(affected->doubt->code);
    mark_row(row, affected->gaps);
    if (!trace().has_moves) continue;  // Without moves, a stock of zero would be misleading.
    row.set("in_transit", sum_value(account.totals.in_transit));
    row.set("on_hand", sum_value(account.totals.on_hand));
    row.set("in_production", sum_value(account.totals.in_production));
    row.set("written_off", sum_value(account.totals.written_off));
    const auto add_stock = [&](const char* place, const char* field, const auto& position) {
      if (rounded_sum(position.second).is_zero()) return;
      Value& part = stock.emplace_back(goods);
      part.set("place", string_value(place));
      part.set(field, string_value(position.first));
      part.set("quantity", sum_value(position.second));
    };
    for (const auto& one : account.locations)
      add_stock(is_on_hand(locations().place_of(one.first)) ? "on_hand" : "in_transit", "location",
                one);
    for (const auto& one : account.jobs) add_stock("in_production", "production_order", one);
  }
  set("lots", Value::array(std::move(numbers)));
  set("totals", Value::array(std::move(totals)));
  set("stock", Value::array(std::move(stock)));
}

// Writes the requested lots, the steps that lead on from them, and the relabels that led to them.
void Recall::set_path() {
  json::Array requested, links, sources;
  for (std::size_t i = 0; i < trace().requested && trace().is_known; ++i) {
    const Lot& lot = *trace().lots[i].lot;
    // The lot without an item has only stood in for those that own_lot() has found.
    if (is_only_listed_ && trace().requested > 1 && lot.item.empty()) continue;
    requested.push_back(lot_row(lot));
    for (const auto& [item, number] : lot.former_names)
      sources.push_back(link_row(graph().lot(item, number), lot, "relabel", ""));
  }
  for (const Link& step : trace().links) {
    links.push_back(link_row(*step.from, *step.to, step.via, step.document));
    if (step.doubt != nullptr) mark_row(links.back(), {step.doubt->code});
  }
  set("requested", Value::array(std::move(requested)));
  set("links", Value::array(std::move(links)));
  set("sources", Value::array(std::move(sources)));
}

// Writes the quantities that are unaccounted for, and adds their gaps.
void Recall::set_remainders() {
  json::Array rows;
  for (const auto& [name, remainder] : trace().remainders) {
    const auto& [code, lot, document, item, unit] = name;
    const Value rest = sum_value(remainder.second);
    if (remainder.first != nullptr)
      add_gap(
          *remainder.first, lot,
          fmt::format("{} {}{}{}", rest.text(), unit, document.empty() ? "" : " in ", document));
    rows.push_back(Value::object({{"code", string_value(code)},
                                  {"lot", string_value(lot)},
                                  {"item", string_value(item)},
                                  {"quantity", rest},
                                  {"unit", string_value(unit)},
                                  {"document", string_value(document)}}));
  }
  set("balanced", Value::boolean(trace().has_moves && rows.empty() && is_all_in_ledger_ &&
                                 !trace().has_untyped_stock));
  set("remainders", Value::array(std::move(rows)));
}

QuestionPtr ask_recall(Asker asker, const std::string& lot, const std::string& item) {
  return std::make_shared<Recall>(std::move(asker), item, lot);
}

}  // namespace mainstay::answers
