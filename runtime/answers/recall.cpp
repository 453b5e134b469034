// Plans the recall query, compares each affected lot's stock moves with its shipment lines, and
// lists the result by customer. recall.hpp defines the terms.
#include "runtime/answers/recall.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/answers/questions.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

constexpr Gap unlisted_gap{"unlisted_deliveries",
                           "More of these lots went to customers than the shipments list"};
constexpr Gap unbooked_gap{
    "unbooked_shipments", "These lots have shipments without a stock move, so less may be on hand"};
constexpr Gap in_stock_gap{
    "shipped_into_stock",
    "These lots were shipped to a location of the plant, so they also count as on hand"};

Value sum_value(const Decimal& sum) {
  return quantity_value(rounded_sum(sum));
}

}  // namespace

Recall::Recall(Asker who, const std::string& lot) : LotTrace{std::move(who), lot} {
  set_columns({"shipment", "status", "shipped_at", "order", "customer", "item", "lot", "quantity",
               "unit", "collection", "key"});
  then_scan("shipments", [this](std::string_view key, const record::Record& stored) {
    if (!integration::may_be_copy(stored.value.view())) return take_shipment(key, stored, {});
    keep(key.size());
    possible_copies_.emplace_back(key);
  });
  then_each(possible_copies_, [this](const std::string& key) { take_possible_copy(key); });
  then([this] {
    check_lines_without_lot();
    return true;
  });
  then_each(trace().lots, [this](const std::string& reached) { balance(reached); });
  then([this] {
    plan_customers();
    plan_rows();
    return true;
  });
}

// Adds a gap if two systems may list the same delivery. A clerk may enter the warehouse's
// shipment in the ERP as well, with no link between the two records. Only stock moves for both,
// or a linked copy, prove that they are separate deliveries.
void Recall::check_repetitions(const Flows& lines) {
  const auto system_of = [](const Flow& line) {
    return line.key.substr(0, line.key.find('/') + 1);
  };
  for (const auto number : {&Flow::document, &Flow::order}) {
    std::map<std::string, std::map<std::string, std::string>> keys;  // By delivery and system.
    const auto alike = [&](const Flow& line) -> auto& {
      return keys[line.*number + '\0' + line.item];
    };
    for (const Flow& line : lines)
      if (!(line.*number).empty() && !copied_.contains(line.key))
        alike(line).emplace(system_of(line), line.key);
    for (const Flow& line : lines) {
      if (!has_rest(line) || alike(line).size() < 2) continue;
      for (const auto& one : alike(line))
        add_gap({"repeated_shipments", "Two systems may list the same delivery in these shipments"},
                one.second);
    }
  }
}

// Adds a gap for the lot's shipment lines that have no stock move. There are two exceptions:
//
// - If the ledger has no moves to customers at all, the lines stand in for such moves, up to the
//   quantity on hand.
// - If the lot began as opening stock, lines from before its first move are skipped, because the
//   opening quantity already excludes them. Undated lines are skipped too, and are covered by the
//   gap "opening_lots".
void Recall::check_unbooked(const std::string& lot, const Flows& lines) {
  const bool is_opening = trace().origins[lot] == Origin::opening;
  std::map<const Totals*, Decimal> taken;
  for (const Flow& line : lines) {
    if (!has_rest(line) ||
        (is_opening && time_of(line.time).value_or(WallTime{}) <= trace().first_moves[lot]))
      continue;
    is_all_in_ledger_ = false;
    const Totals& totals = trace().totals[{line.item, lot, line.unit}];
    add_to(taken[&totals], line.rest);
    if (graph().books_departures() || rounded_sum(taken[&totals]) > rounded_sum(totals.on_hand))
      add_remainder(unbooked_gap, lot, line);
  }
}

// Adds a gap if the lot's initial quantity is unknown, because nothing then proves that all of
// the lot was found.
void Recall::check_conservation(const std::string& lot, const DeliveryBook& book) {
  const Origin origin = trace().origins[lot];
  for (const Flow& flow : book.still_in_stock) add_remainder(in_stock_gap, lot, flow);
  // The origins from `opening` on, which are `opening` and `proven`, have a known initial
  // quantity.
  if (origin >= Origin::opening) check_unbooked(lot, book.delivered);
  if (origin == Origin::proven || (origin == Origin::never_stored && book.delivered.empty()))
    return;
  is_all_in_ledger_ = false;
  if (origin == Origin::opening)
    add_gap({"opening_lots",
             "These lots are opening stock, so earlier shipments and uses may be missing"},
            lot);
  else if (trace().is_known && asker().may_see("stock_moves"))
    add_gap({"unknown_origins", "No stock move shows how much of these lots was received or made"},
            lot);
}

// Compares the lot's moves with its shipment lines, and creates its result entries. Moves without
// a line are listed too, because a shipment document may be late, purged or without lot numbers.
void Recall::balance(const std::string& lot) {
  DeliveryBook& book = trace().books[lot];
  // Replace the shipment number of a copy with that of its original, so that moves and lines
  // match.
  for (Flows* flows :
       {&book.departures, &book.corrections, &book.returns, &book.passed_on, &book.delivered})
    for (Flow& flow : *flows) {
      spend(row_cost);
      const auto original =
          originals_.find(flow.key.substr(0, flow.key.find('/') + 1) + flow.document);
      if (original != originals_.end()) flow.document = original->second;
    }
  for (const Flow& excess : book.balance()) add_remainder(unlisted_gap, lot, excess);
  // `has_unmoved` is true if some shipment line has no matching stock move. A move that names no
  // shipment may then be that same delivery.
  const bool has_unmoved = std::ranges::any_of(book.delivered, has_rest);
  if (has_unmoved) check_repetitions(book.delivered);
  check_conservation(lot, book);
  for (Flows* flows : {&book.delivered, &book.waiting})
    for (Flow& flow : *flows) {
      const auto position = positions_.extract(positions_.lower_bound(flow.key + '\0' + lot));
      entries_.push_back({Kind::line, &lot, &flow, position.mapped()});
    }
  for (Flow& flow : book.departures) {
    if (flow.document.empty() && (flow.order.empty() || has_unmoved))
      add_remainder(unlisted_gap, lot, flow);
    entries_.push_back({Kind::move, &lot, &flow});
  }
  for (Flow& flow : book.returns) entries_.push_back({Kind::returned, &lot, &flow});
  for (Flow& flow : book.passed_on) {
    // These two fields describe the delivery to the next customer.
    flow.document = flow.order = "";
    entries_.push_back({Kind::passed_on, &lot, &flow});
  }
}

// Schedules the steps that find missing customers. The customer comes from the shipment's header
// if the header names the same order, and otherwise from the order.
void Recall::plan_customers() {
  for (const Entry& entry : entries_) {
    if (!entry.flow->customer.empty()) continue;
    unknown_[entry.flow->document].push_back(entry.flow);
    of_orders_.try_emplace(entry.flow->order);
  }
  if (unknown_.empty()) return;
  then_scan("shipments", [this](std::string_view key, const record::Record& stored) {
    note_parties(key, Raw{stored.value.view()});
  });
  then_scan("orders", [this](std::string_view key, const record::Record& stored) {
    const Raw order{stored.value.view()};
    if (const auto at = of_orders_.find(order["order"].text());
        at != of_orders_.end() && !at->first.empty())
      at->second.emplace(key, order["customer"].text());
  });
  then_each(entries_, [this](const Entry& entry) {
    Flow& flow = *entry.flow;
    if (!flow.customer.empty()) return;
    const Parties& named = of_shipments_[&flow];
    if (flow.order.empty()) flow.order = only_one_of(named.orders);
    const std::string ordering = customer_of_order(flow.order, named.keys);
    flow.customer = only_one_of(named.customers);
    if (!flow.customer.empty() && (named.has_head_order || ordering.empty())) return;
    flow.customer = ordering;
    if (!flow.order.empty()) asked_orders_.insert(flow.order);
  });
}

integration::Fact Recall::fact_at(const char* collection, const std::string& key) {
  return {key,
          read(collection, key),
          {},
          view().find_record(collection, key).value_or(record::Record{}).created_revision};
}

// Returns the customer of the order with this number, or "" if it is ambiguous. If several
// systems use the number, the shipments are matched to an order by the same rule as in the query
// for order progress.
std::string Recall::customer_of_order(const std::string& number,
                                      const std::set<std::string>& shipments) {
  std::set<std::string> customers;
  for (const auto& order : of_orders_[number]) customers.insert(order.second);
  if (customers.size() < 2) return only_one_of(customers);
  customers.clear();
  for (const auto& [key, customer] : of_orders_[number]) {
    integration::Facts rivals, own;
    for (const auto& other : of_orders_[number])
      if (other.first != key) rivals.push_back(fact_at("orders", other.first));
    for (const std::string& shipment : shipments) own.push_back(fact_at("shipments", shipment));
    keep_own_facts(fact_at("orders", key), rivals, own);
    if (!own.empty()) customers.insert(customer);
  }
  return only_one_of(customers);
}

// Collects the orders and customers that this shipment names for the flows that lack a customer.
void Recall::note_parties(std::string_view key, Raw shipment) {
  const auto flows = unknown_.find(shipment["shipment"].text());
  if (flows == unknown_.end() || flows->first.empty()) return;
  const Flow head = head_of(key, shipment);
  std::map<std::string, std::set<std::string>> orders;  // By item.
  shipment["lines"].items(
      [&](Raw line) { orders[line["item"].text()].insert(line_of(head, line).order); });
  for (const Flow* flow : flows->second) {
    // Only a stock move has a source location.
    const bool is_line = flow->from.empty();
    if (is_line && flow->key != key) continue;
    std::set<std::string> own =
        flow->order.empty() && !is_line ? orders[flow->item] : std::set{flow->order};
    if (own.empty()) own.insert(head.order);
    Parties& named = of_shipments_[flow];
    named.keys.emplace(key);
    named.has_head_order = !head.order.empty();
    for (const std::string& order : own) {
      of_orders_.try_emplace(order);
      named.orders.insert(order);
      const bool is_of_head = head.order.empty() ? own.size() == 1 : head.order == order;
      named.customers.insert(is_of_head ? head.customer : "");
    }
  }
}

// Schedules the last steps: sort and list the entries, write the totals, and check for purged
// records and missing messages.
void Recall::plan_rows() {
  for (const char* name : {"shipments", "production_orders", "production_reports"})
    then_check_purged(name);
  then([this] {
    std::ranges::stable_sort(entries_, {}, [](const Entry& entry) {
      return std::tie(entry.kind, entry.flow->key, entry.position);
    });
    return true;
  });
  then_each(entries_, [this](const Entry& entry) { list(entry); });
  then([this] {
    sum_up();
    if (!asked_orders_.empty()) then_check_sources({"orders"}, asked_orders_);
    return true;
  });
  std::set<std::string> shipments{trace().lots.begin(), trace().lots.end()}, jobs = shipments;
  for (const Entry& entry : entries_) shipments.insert(entry.flow->document);
  jobs.merge(trace().jobs);
  then_check_sources({"production_orders", "production_reports", "stock_moves"}, jobs);
  then_check_sources({"shipments"}, shipments);
  // A dead letter's line without a lot number may concern any lot of its item.
  if (!trace().items.empty()) then_check_sources({"shipments"}, trace().items, true);
}

// Adds a gap if the customer's code has different names in two systems, which may then use one
// code for different companies.
void Recall::check_identity(const Flow& flow, Customer& customer) {
  if (!asker().may_see("parties") || !asker().may_see("orders")) return;
  const auto index = index_of("orders", "order");
  if (!index) return;
  for (const std::string& key : keys_in("orders", *index, string_value(flow.order))) {
    const std::string system = integration::system_prefix(key);
    if (customer.systems.contains(system) ||
        text_of(read("orders", key), "customer") != flow.customer)
      continue;
    customer.systems.insert(system);
    const std::string party = system + integration::key_part(flow.customer);
    if (party.size() > limits::record_key_bytes_max) continue;
    if (const std::string name = text_of(read("parties", party), "name"); !name.empty())
      customer.names.insert(name);
  }
  if (customer.names.size() < 2) return;
  for (const std::string& name : customer.names)
    add_gap({"shared_customers", "These customer codes have different names in two systems"},
            flow.customer, name);
}

// Remembers that the flow's customer received the lot at the shipment's locations.
void Recall::note_holder(const std::string& lot, const Flow& flow) {
  // A move that names no shipment may belong to any shipment line.
  for (const std::string& shipment : {flow.document, std::string{}})
    for (const std::string& site : trace().books[lot].sites[shipment])
      if (holders_[{lot, site}].insert(flow.customer).second) keep(site.size());
}

// Adds the entry to the totals of its lot and customer. Deliveries must be counted before
// returns, because goods can come back only from a customer that received them at that location.
void Recall::count(const Entry& entry, const Decimal& amount) {
  Flow& flow = *entry.flow;
  const bool is_delivery = entry.kind <= Kind::move;
  if (is_delivery) note_holder(*entry.lot, flow);
  if (!is_delivery && flow.customer.empty())
    flow.customer = only_one_of(holders_[{*entry.lot, flow.from}]);
  const auto total = entry.kind == Kind::returned ? &Totals::returned : &Totals::shipped;
  const Decimal change = entry.kind == Kind::passed_on ? amount.negated() : amount;
  add_to(trace().totals[{flow.item, *entry.lot, flow.unit}].*total, change);
  const std::string& name = flow.document.empty() ? flow.key : flow.document;
  if (flow.customer.empty())
    return add_gap(
        {"unknown_customers", "No stored record names the customer of these shipments or returns"},
        name, sum_value(amount).text() + " " + flow.unit);
  Customer& customer = customers_[flow.customer];
  add_to(customer.totals[{flow.item, flow.unit}].*total, change);
  if (is_delivery) customer.shipments.insert(name);
  check_identity(flow, customer);
  Decimal& held = held_[{entry.lot, flow.customer, flow.unit}];
  add_to(held, is_delivery ? amount : amount.negated());
  if (is_delivery || !held.is_negative()) return;
  // The customer has given back more than it received.
  Flow excess = flow;
  excess.document = name;
  excess.rest = std::exchange(held, {}).negated();
  add_remainder(overdrawn_gap, *entry.lot, excess);
}

// Adds the entry to the totals and to the result. A move that shipment lines cover in part is
// listed with its remaining quantity.
void Recall::list(const Entry& entry) {
  const Flow& flow = *entry.flow;
  const bool is_whole = entry.kind == Kind::line || flow.rest == flow.amount;
  if (integration::has_left(flow.status)) count(entry, is_whole ? flow.amount : flow.rest);
  if (entry.kind == Kind::passed_on) return;
  const Value stated = flow.stated ? quantity_value(*flow.stated) : string_value("");
  Value row = Value::object(
      {{"shipment", string_value(flow.document)},
       {"status", string_value(flow.status)},
       {entry.kind == Kind::returned ? "time" : "shipped_at", string_value(flow.time)},
       {"order", string_value(flow.order)},
       {"customer", string_value(flow.customer)},
       {"item", string_value(flow.item)},
       {"lot", string_value(*entry.lot)},
       {"quantity", is_whole ? stated : sum_value(flow.rest)},
       {"unit", string_value(is_whole ? flow.stated_unit : flow.unit)},
       {"collection", string_value(entry.kind == Kind::line ? "shipments" : "stock_moves")},
       {"key", string_value(flow.key)}});
  if (entry.kind != Kind::returned) return add_row(row);
  for (const char* name : {"status", "collection"}) row.erase(name);
  returns_.push_back(std::move(row));
}

Value Recall::totals_row(const std::string& item, const std::string& unit, const Totals& totals) {
  return Value::object({{"item", string_value(item)},
                        {"unit", string_value(unit)},
                        {"shipped", sum_value(totals.shipped)},
                        {"returned", sum_value(totals.returned)}});
}

void Recall::set_list(const char* name, json::Array rows) {
  Value list = Value::array(std::move(rows));
  note_names(list);
  set(name, std::move(list));
}

// Writes the answer's summary fields: the affected lots, the totals per customer and per lot, the
// returns, and the unexplained quantities ("remainders").
void Recall::sum_up() {
  json::Array lots, customers, totals, remainders;
  for (const std::string& lot : trace().lots) lots.push_back(string_value(lot));
  for (const auto& [code, customer] : customers_) {
    json::Array own;
    for (const auto& [goods, sums] : customer.totals)
      own.push_back(totals_row(goods.first, goods.second, sums));
    customers.push_back(Value::object({{"customer", string_value(code)},
                                       {"shipments", Value::number(customer.shipments.size())},
                                       {"totals", Value::array(std::move(own))}}));
  }
  for (const auto& [goods, sums] : trace().totals) {
    const auto& [item, lot, unit] = goods;
    Value& row = totals.emplace_back(totals_row(item, unit, sums));
    row.set("lot", string_value(lot));
    if (!trace().has_moves) continue;  // Without moves, a stock of zero would be misleading.
    row.set("in_transit", sum_value(sums.in_transit));
    row.set("on_hand", sum_value(sums.on_hand));
  }
  for (const auto& [remainder_key, rest] : trace().remainders) {
    const auto& [gap, lot, document, item, unit] = remainder_key;
    if (gap->text != nullptr)
      add_gap(*gap, lot,
              fmt::format("{} {}{}{}", sum_value(rest).text(), unit, document.empty() ? "" : " in ",
                          document));
    remainders.push_back(Value::object({{"code", string_value(gap->code)},
                                        {"lot", string_value(lot)},
                                        {"item", string_value(item)},
                                        {"quantity", sum_value(rest)},
                                        {"unit", string_value(unit)},
                                        {"document", string_value(document)}}));
  }
  if (!trace().is_known && asker().wants_csv)
    add_gap({"unknown_lot", "No record names this lot"}, trace().lots.front());
  set("known", Value::boolean(trace().is_known));
  set("balanced", Value::boolean(trace().has_moves && remainders.empty() && is_all_in_ledger_ &&
                                 !trace().has_untyped_stock));
  set_list("lots", std::move(lots));
  set_list("customers", std::move(customers));
  set_list("totals", std::move(totals));
  set_list("returns", std::move(returns_));
  set_list("remainders", std::move(remainders));
}

QuestionPtr ask_recall(Asker asker, const std::string& lot) {
  return std::make_shared<Recall>(std::move(asker), lot);
}

}  // namespace mainstay::answers
