// The recall query, which lists the shipments and customers that received a lot or any product made
// from it. LotTrace finds the affected lots, and this file compares their stock moves with the
// shipments. A Flow is the quantity in one move or shipment line, and its `rest` is the part that
// the other side does not match. Any unexplained quantity adds a "gap", which marks the answer as
// incomplete.
//
// A warehouse's shipment (the "original") can also be stored as a "copy" from the ERP.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/answers/lot_trace.hpp"
#include "runtime/answers/questions.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/copies.hpp"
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

// Returns the only value in the set, or "" if it has none or several.
std::string only_one_of(const std::set<std::string>& values) {
  return values.size() == 1 ? *values.begin() : "";
}

class Recall final : public LotTrace {
 public:
  Recall(Asker who, const std::string& lot) : LotTrace{std::move(who), lot} {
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

 private:
  // The kinds of entry: a shipment line, a departure that no line lists, a return, and goods that
  // moved on from one customer to another.
  enum class Kind : std::uint8_t { line, move, returned, passed_on };
  // One row of the result. It is a shipment line, or a stock move to or from a customer.
  struct Entry {
    Kind kind;
    const std::string* lot;
    Flow* flow;
    std::size_t position = 0;  // For a shipment line, the order in which it was read.
  };
  struct Customer {
    // The systems that hold its orders, and its names in them.
    std::set<std::string> systems, names;
    std::set<std::string> shipments;
    std::map<std::pair<std::string, std::string>, Totals> totals;  // By item and unit.
  };
  // The customers, orders and record keys found in the shipments that have one shipment number.
  struct Parties {
    std::set<std::string> customers, orders, keys;
    bool has_head_order = false;
  };

  // Books the shipment's lines for the affected lots. If the shipment is a copy, `counted` lists
  // the items that were already counted from its original.
  void take_shipment(std::string_view key, const record::Record& stored,
                     const std::set<std::string>& counted) {
    const Raw shipment{stored.value.view()};
    std::optional<Flow> head;
    bool lacks_lots = false;
    shipment["lines"].items([&](Raw line) {
      const std::string lot = named_lot(line["lot"].text());
      const auto book = trace().books.find(lot);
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
  static Flow head_of(std::string_view key, Raw shipment) {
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

  // One truck can carry the orders of several customers, so a line's own order overrides the
  // header's order and customer.
  static Flow line_of(Flow flow, Raw line) {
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
  void note_lines_without_lot(const Flow& head, const record::Record& stored,
                              const std::set<std::string>& counted) {
    // One more than a gap can list, so that it shows "and others".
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

  void check_lines_without_lot() {
    for (const std::string& item : trace().items)
      for (const std::string& number : without_lot_[item])
        add_gap({"shipments_without_lot", "These shipments have an affected item without a lot"},
                number);
  }

  // Books a shipment that may be the ERP's copy of another. A copy's lines count only if they show
  // a delivery of the lot that appears in neither the original nor the ledger.
  void take_possible_copy(const std::string& key) {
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
      // An item is not counted again if the original already accounts for it, or if the ledger
      // shows its lot for this shipment.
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

  // Adds a gap if two systems may list the same delivery. A clerk may enter the warehouse's
  // shipment in the ERP as well, with no link between the two records. Only stock moves for both,
  // or a linked copy, prove that they are separate deliveries.
  void check_repetitions(const Flows& lines) {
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
          add_gap(
              {"repeated_shipments", "Two systems may list the same delivery in these shipments"},
              one.second);
      }
    }
  }

  // Adds a gap for shipment lines that have no stock move. If the plant books no departures at all,
  // its shipments replace the moves, up to the quantity on hand. For opening stock, earlier and
  // undated shipments are skipped. The opening quantity already excludes the former, and the gap
  // "opening_lots" covers the latter.
  void check_unbooked(const std::string& lot, const Flows& lines) {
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
  void check_conservation(const std::string& lot, const DeliveryBook& book) {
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
      add_gap(
          {"unknown_origins", "No stock move shows how much of these lots was received or made"},
          lot);
  }

  // Compares the lot's moves with its shipment lines, and creates its result entries. Moves without
  // a line are listed too, because a shipment document may be late, purged or without lot numbers.
  void balance(const std::string& lot) {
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
    // If some line has no moves, a move without a line may be that same delivery.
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
      flow.document = flow.order = "";  // These fields refer to the next customer.
      entries_.push_back({Kind::passed_on, &lot, &flow});
    }
  }

  // Schedules the steps that find missing customers. The customer comes from the shipment's header
  // if the header names the same order, and otherwise from the order.
  void plan_customers() {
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

  integration::Fact fact_at(const char* collection, const std::string& key) {
    return {key,
            read(collection, key),
            {},
            view().find_record(collection, key).value_or(record::Record{}).created_revision};
  }

  // Returns the customer of the order with this number, or "" if it is ambiguous. If several
  // systems use the number, the shipments are matched to an order by the same rule as in the query
  // for order progress.
  std::string customer_of_order(const std::string& number, const std::set<std::string>& shipments) {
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
  void note_parties(std::string_view key, Raw shipment) {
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

  void plan_rows() {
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
  void check_identity(const Flow& flow, Customer& customer) {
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
  void note_holder(const std::string& lot, const Flow& flow) {
    // A move that names no shipment may belong to any shipment line.
    for (const std::string& shipment : {flow.document, std::string{}})
      for (const std::string& site : trace().books[lot].sites[shipment])
        if (holders_[{lot, site}].insert(flow.customer).second) keep(site.size());
  }

  // Adds the entry to the totals of its lot and customer. Deliveries must be counted before
  // returns, because goods can come back only from a customer that received them at that location.
  void count(const Entry& entry, const Decimal& amount) {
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
      return add_gap({"unknown_customers",
                      "No stored record names the customer of these shipments or returns"},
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
  void list(const Entry& entry) {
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

  static Value totals_row(const std::string& item, const std::string& unit, const Totals& totals) {
    return Value::object({{"item", string_value(item)},
                          {"unit", string_value(unit)},
                          {"shipped", sum_value(totals.shipped)},
                          {"returned", sum_value(totals.returned)}});
  }

  void set_list(const char* name, json::Array rows) {
    Value list = Value::array(std::move(rows));
    note_names(list);
    set(name, std::move(list));
  }

  void sum_up() {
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
                fmt::format("{} {}{}{}", sum_value(rest).text(), unit,
                            document.empty() ? "" : " in ", document));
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

  std::vector<std::string> possible_copies_;
  std::map<std::string, std::string>
      originals_;  // Maps a copy's system and shipment number to the original's shipment number.
  std::map<std::string, std::set<std::string>> without_lot_;  // Shipment numbers, by item.
  // The position of each line, by shipment key and lot.
  std::multimap<std::string, std::size_t> positions_;
  std::set<std::string> copied_;  // The keys of the shipments that have a copy.
  std::vector<Entry> entries_;
  bool is_all_in_ledger_ = true;
  // The customers that received each lot, by lot and location.
  std::map<std::pair<std::string, std::string>, std::set<std::string>> holders_;
  // The quantity that each customer still has, by lot, customer and unit.
  std::map<std::tuple<const std::string*, std::string, std::string>, Decimal> held_;
  // The flows that lack a customer, by shipment.
  std::map<std::string, std::vector<const Flow*>> unknown_;
  std::map<const Flow*, Parties> of_shipments_;
  // The customers of the orders, by number and key.
  std::map<std::string, std::map<std::string, std::string>> of_orders_;
  // The numbers of the orders that were needed to find a customer.
  std::set<std::string> asked_orders_;
  std::map<std::string, Customer> customers_;
  json::Array returns_;
};

}  // namespace

QuestionPtr ask_recall(Asker asker, const std::string& lot) {
  return std::make_shared<Recall>(std::move(asker), lot);
}

}  // namespace mainstay::answers
