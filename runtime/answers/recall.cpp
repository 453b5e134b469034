// The shipments and customers that received a lot, or anything that was made of it. One pass over
// the production records and the ledger builds a graph of lots and production orders, so the cost
// does not depend on the number of production stages.
#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "runtime/answers/moves.hpp"
#include "runtime/answers/questions.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

// The first letter of a node tells its kind. An empty node is one that the records do not name.
std::string lot_node(const std::string& lot) {
  return lot.empty() || lot == "-" ? "" : "L" + lot;
}
std::string job_node(const std::string& order) {
  return order.empty() ? "" : "J" + order;
}

class Recall final : public Question {
 public:
  Recall(Asker who, std::string lot) : Question{std::move(who)}, lot_{std::move(lot)} {
    set_columns({"shipment", "status", "shipped_at", "order", "customer", "item", "lot", "quantity",
                 "unit", "collection", "key"});
    scan("locations", &Recall::take_location);
    scan("production_orders", &Recall::take_job);
    scan("production_reports", &Recall::take_report);
    scan("stock_moves", &Recall::take_move);
    reach("L" + lot_);
    then_each(queue_, [this](const std::string& node) { follow(node); });
    scan("shipments", &Recall::take_shipment);
    then_each(departures_, [this](const auto& one) { take_departure(one.first, one.second); });
    then_each(unnamed_, [this](const Delivery& one) {
      if (Decimal{} < surplus_[one.lot]) deliveries_.push_back(one);
    });
    then([this] {
      plan_rows();
      return true;
    });
  }

 private:
  struct Delivery {
    std::string shipment, status, time, order, customer, item, lot, unit, collection, key;
    std::optional<Decimal> quantity;

    bool has_left() const { return status == "shipped" || status == "delivered"; }
  };

  void scan(const char* collection, void (Recall::*take)(std::string_view, Raw)) {
    then_scan(collection, [this, take](std::string_view key, const record::Record& record) {
      (this->*take)(key, Raw{record.value.view()});
    });
  }

  void link(const std::string& from, const std::string& to) {
    is_known_ = is_known_ || from == queue_.front() || to == queue_.front();
    if (!from.empty() && made_into_[from].insert(to).second) keep(from.size() + to.size());
  }

  void note_item(const std::string& node, const std::string& item) {
    if (!node.empty() && items_of_[node].insert(item).second) keep(node.size() + item.size());
  }

  void take_location(std::string_view key, Raw location) {
    keep(key.size());
    locations_.add(location);
  }

  void take_job(std::string_view, Raw order) {
    const std::string job = job_node(order["order"].text()), made = lot_node(order["lot"].text());
    link(job, made);
    note_item(made, order["item"].text());
    note_item(job, order["item"].text());
    order["inputs"].items([&](Raw input) { link(lot_node(input["lot"].text()), job); });
  }

  // Material may be reported before the lot that it goes into, so it counts for the whole order.
  void take_report(std::string_view, Raw report) {
    const std::string job = job_node(report["order"].text()), made = lot_node(report["lot"].text());
    link(job, made);
    if (const auto items = items_of_.find(job); items != items_of_.end())
      for (const std::string& item : items->second) note_item(made, item);
    report["consumed"].items(
        [&](Raw input) { link(lot_node(input["lot"].text()), job.empty() ? made : job); });
  }

  void take_move(std::string_view id, Raw entry) {
    move_.read(entry.source());
    if (const Raw undone = move_.field("reverses"); undone.is_string()) {
      keep(id.size());
      reversed_.insert(undone.text());
      return;
    }
    const std::string from = lot_node(move_.dimension("from", "lot"));
    const std::string to = lot_node(move_.dimension("to", "lot"));
    is_known_ = is_known_ || from == queue_.front();
    if (from != to) link(from, to);
    const std::string item = move_.dimension("to", "item");
    note_item(to, item);
    std::string reason, job, shipment;
    move_.field("data").fields([&](std::string_view name, Raw value) {
      if (name == "shipment") shipment = value.text();
      if (name == "reason") reason = value.text();
      if (name == "production_order") job = job_node(value.text());
    });
    const std::string target = locations_.type_of(move_.dimension("to", "location"));
    if (reason == "ship" || target == "customer" ||
        (!shipment.empty() && reason.empty() && target.empty())) {
      keep(id.size());
      departures_.emplace_back(to.empty() ? from : to, id);
      if (!departures_.back().first.empty() && lot_in_ledger_.insert(shipment + '\0' + item).second)
        keep(shipment.size() + item.size());
    }
    if (reason == "consumption" || target == "production")
      link(from, job);
    else if (reason == "production" ||
             (reason.empty() && !job.empty() &&
              locations_.type_of(move_.dimension("from", "location")) == "production"))
      link(job, to);
  }

  void reach(const std::string& node) {
    if (!node.empty() && reached_.insert(node).second) queue_.push_back(node);
  }

  bool leads_to(const std::string& node, char kind) {
    return std::ranges::any_of(made_into_[node],
                               [kind](const std::string& next) { return next.starts_with(kind); });
  }

  void follow(const std::string& node) {
    reached_items_.merge(items_of_[node]);
    for (const std::string& next : made_into_[node]) {
      reach(next);
      const bool is_lost =
          next.empty() ? !leads_to(node, 'J') : next[0] == 'J' && !leads_to(next, 'L');
      if (is_lost && node[0] == 'L')
        add_gap({"untraced_lots", "These lots went into a product whose lot is not recorded"},
                node.substr(1));
    }
  }

  void count_surplus(const std::string& lot, const Decimal& quantity) {
    Decimal& surplus = surplus_[lot];
    surplus = surplus.plus(quantity).value_or(surplus);
  }

  // If neither a line nor the ledger names the lot, it may be any lot of the item.
  void check_line_without_lot(Raw shipment, Raw line) {
    const std::string item = line["item"].text();
    if (!reached_items_.contains(item)) return;
    Delivery one;
    one.shipment = shipment["shipment"].text();
    one.status = shipment["status"].text();
    const auto shipped = Decimal::parse(line["shipped"].text());
    if (!one.has_left() || (shipped && shipped->is_zero())) return;
    if (!lot_in_ledger_.contains(one.shipment + '\0' + item))
      add_gap({"shipments_without_lot", "These shipments have an affected item without a lot"},
              one.shipment);
  }

  void take_shipment(std::string_view key, Raw shipment) {
    std::optional<Delivery> head;
    shipment["lines"].items([&](Raw line) {
      const std::string lot = line["lot"].text();
      if (lot_node(lot).empty()) check_line_without_lot(shipment, line);
      if (!reached_.contains("L" + lot)) return;
      is_known_ = true;
      if (!head) {
        head.emplace();
        head->shipment = shipment["shipment"].text();
        head->status = shipment["status"].text();
        head->time = shipment["shipped_at"].text();
        head->order = shipment["order"].text();
        head->customer = shipment["customer"].text();
        head->collection = "shipments";
        head->key = key;
      }
      Delivery one = *head;
      if (one.status == "cancelled") return;
      if (line["order"].is_string()) one.order = line["order"].text();
      one.item = line["item"].text();
      one.lot = lot;
      one.unit = line["unit"].text();
      for (const char* name : {"requested", "picked", "shipped"})
        if (const auto quantity = Decimal::parse(line[name].text())) one.quantity = *quantity;
      if (one.has_left()) {
        documented_.emplace(one.shipment, lot);
        count_surplus(lot, one.quantity.value_or(Decimal{}).negated());
      }
      keep(sizeof one);
      spend(parse_cost_factor * row_cost);
      deliveries_.push_back(std::move(one));
    });
  }

  // The ledger also knows of shipments whose document is late, is purged or names no lots.
  void take_departure(const std::string& node, const std::string& id) {
    if (!reached_.contains(node) || reversed_.contains(id)) return;
    const auto entry = view().find_record("stock_moves", id);
    if (!entry) return;
    spend(parse_cost_factor * row_cost);
    move_.read(entry->value.view());
    const Raw data = move_.field("data");
    Delivery one;
    one.shipment = data["shipment"].text();
    one.lot = node.substr(1);
    const bool is_documented = documented_.contains({one.shipment, one.lot});
    if (is_documented || one.shipment.empty()) count_surplus(one.lot, move_.quantity());
    if (is_documented) return;
    overtaken_.emplace(one.shipment, one.lot);
    one.status = "shipped";
    one.time = data["time"].text();
    one.order = data["order"].text();
    one.item = move_.dimension("to", "item");
    one.unit = move_.dimension("to", "unit");
    one.quantity = move_.quantity();
    one.collection = "stock_moves";
    one.key = id;
    keep(sizeof one);
    (one.shipment.empty() ? unnamed_ : deliveries_).push_back(std::move(one));
  }

  // Fills in the deliveries that lack a customer from the document that has their `number`. A
  // number that several systems use tells nothing.
  void plan_lookup(const char* collection, const char* field, std::string Delivery::*number) {
    const auto found = std::make_shared<std::map<std::string, std::vector<Delivery>>>();
    then([this, found, number] {
      for (const Delivery& one : deliveries_)
        if (one.customer.empty() && !(one.*number).empty()) found->try_emplace(one.*number);
      return true;
    });
    then_scan(collection, [found, field](std::string_view, const record::Record& record) {
      const Raw document{record.value.view()};
      const auto at = found->find(document[field].text());
      if (at == found->end() || at->second.size() > 1) return;
      Delivery& known = at->second.emplace_back();
      known.customer = document["customer"].text();
      known.order = document["order"].text();
    });
    then([this, found, number] {
      for (Delivery& one : deliveries_) {
        const auto at = found->find(one.*number);
        if (!one.customer.empty() || at == found->end() || at->second.size() != 1) continue;
        one.customer = at->second.front().customer;
        if (one.order.empty()) one.order = at->second.front().order;
      }
      return true;
    });
  }

  void plan_rows() {
    for (const char* name : {"production_orders", "production_reports", "shipments"})
      check_purged(name);
    if (std::ranges::any_of(deliveries_,
                            [](const Delivery& one) { return one.customer.empty(); })) {
      plan_lookup("shipments", "shipment", &Delivery::shipment);
      plan_lookup("orders", "order", &Delivery::order);
    }
    then_each(deliveries_, [this](const Delivery& one) { list(one); });
    then([this] {
      json::Array lots, customers;
      for (const std::string& node : queue_)
        if (node[0] == 'L') lots.push_back(string_value(node.substr(1)));
      for (const auto& [customer, shipments] : customers_)
        customers.push_back(Value::object({{"customer", string_value(customer)},
                                           {"shipments", Value::number(shipments.size())}}));
      if (!is_known_ && asker().wants_csv)
        add_gap({"unknown_lot", "No record names this lot"}, lot_);
      set("known", Value::boolean(is_known_));
      set("lots", Value::array(std::move(lots)));
      set("customers", Value::array(std::move(customers)));
      return true;
    });
  }

  void list(const Delivery& one) {
    if (!one.has_left() && overtaken_.contains({one.shipment, one.lot})) return;
    const std::string& name = one.shipment.empty() ? one.key : one.shipment;
    if (one.has_left() && one.customer.empty())
      add_gap({"unknown_customers", "No stored record names the customer of these shipments"},
              name);
    else if (one.has_left())
      customers_[one.customer].insert(name);
    add_row(Value::object(
        {{"shipment", string_value(one.shipment)},
         {"status", string_value(one.status)},
         {"shipped_at", string_value(one.time)},
         {"order", string_value(one.order)},
         {"customer", string_value(one.customer)},
         {"item", string_value(one.item)},
         {"lot", string_value(one.lot)},
         {"quantity", one.quantity ? quantity_value(*one.quantity) : string_value("")},
         {"unit", string_value(one.unit)},
         {"collection", string_value(one.collection)},
         {"key", string_value(one.key)}}));
  }

  const std::string lot_;
  bool is_known_ = false;
  Locations locations_;
  Move move_;
  std::unordered_map<std::string, std::set<std::string>> made_into_, items_of_;
  std::set<std::string> reached_items_;
  std::unordered_set<std::string> lot_in_ledger_;  // Each is a shipment, a zero byte and an item.
  std::unordered_set<std::string> reached_, reversed_;
  std::deque<std::string> queue_;  // The reached nodes in order, starting with the lot.
  // The lot's node and the ID of each move to a customer.
  std::deque<std::pair<std::string, std::string>> departures_;
  // The shipments and lots that have left by their documents, and those that only the ledger shows.
  std::set<std::pair<std::string, std::string>> documented_, overtaken_;
  // A move that names no shipment is listed only if more of its lot left than the documents show.
  std::deque<Delivery> deliveries_, unnamed_;
  std::map<std::string, Decimal> surplus_;
  std::map<std::string, std::set<std::string>> customers_;  // Each has its shipments.
};

}  // namespace

QuestionPtr ask_recall(Asker asker, std::string lot) {
  return std::make_shared<Recall>(std::move(asker), std::move(lot));
}

}  // namespace mainstay::answers
