// The recall query, which lists the shipments and customers that received a lot or any product made
// from it. The base class LotTrace finds the affected lots and reads their stock moves. This class
// then works in four steps:
//
//   1. Read all shipments, and collect their lines for the affected lots.
//   2. Match each lot's moves to customers with these lines (balance()).
//   3. Find the customers that the lines and moves do not name (plan_customers()).
//   4. List the rows, and add up the totals per customer and lot (plan_rows()).
//
// A Flow is the quantity in one move or shipment line, and its `rest` is the part that the other
// side does not match. For example, a move of 10 and a line of 8 leave the move with a rest of 2.
// Any unexplained quantity adds a "gap", which marks the answer as incomplete.
//
// A warehouse's shipment (the "original") can also be stored as a "copy" from the ERP. Its goods
// must count only once.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "runtime/answers/lot_trace.hpp"
#include "runtime/integration/canonical/copies.hpp"

namespace mainstay::answers {

class Recall final : public LotTrace {
 public:
  Recall(Asker who, const std::string& lot);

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
    // The external systems that hold the customer's orders, and the customer's names in those
    // systems.
    std::set<std::string> systems, names;
    std::set<std::string> shipments;
    std::map<std::pair<std::string, std::string>, Totals> totals;  // By item and unit.
  };
  // The customers, orders and record keys found in the shipments that have one shipment number.
  struct Parties {
    std::set<std::string> customers, orders, keys;
    // True if the shipment's header names an order.
    bool has_head_order = false;
  };

  // Returns the only value in the set, or "" if it has none or several.
  static std::string only_one_of(const std::set<std::string>& values) {
    return values.size() == 1 ? *values.begin() : "";
  }

  // Step 1, which reads the shipments. recall_shipments.cpp explains these functions.
  void take_shipment(std::string_view key, const record::Record& stored,
                     const std::set<std::string>& counted);
  static Flow head_of(std::string_view key, Raw shipment);
  static Flow line_of(Flow flow, Raw line);
  void note_lines_without_lot(const Flow& head, const record::Record& stored,
                              const std::set<std::string>& counted);
  void check_lines_without_lot();
  void take_possible_copy(const std::string& key);

  // Step 2, which matches moves with lines and adds gaps for the differences. recall.cpp explains
  // these and the following functions.
  void check_repetitions(const Flows& lines);
  void check_unbooked(const std::string& lot, const Flows& lines);
  void check_conservation(const std::string& lot, const DeliveryBook& book);
  void balance(const std::string& lot);
  // Step 3, which finds missing customers in the shipments' headers and in the orders.
  void plan_customers();
  integration::Fact fact_at(const char* collection, const std::string& key);
  std::string customer_of_order(const std::string& number, const std::set<std::string>& shipments);
  void note_parties(std::string_view key, Raw shipment);
  // Step 4, which counts and lists the entries.
  void plan_rows();
  void check_identity(const Flow& flow, Customer& customer);
  void note_holder(const std::string& lot, const Flow& flow);
  void count(const Entry& entry, const Decimal& amount);
  void list(const Entry& entry);
  static json::Value totals_row(const std::string& item, const std::string& unit,
                                const Totals& totals);
  void set_list(const char* name, json::Array rows);
  void sum_up();

  // The keys of the shipments that may be copies. They are read after all other shipments.
  std::vector<std::string> possible_copies_;
  std::map<std::string, std::string>
      originals_;  // Maps a copy's system and shipment number to the original's shipment number.
  std::map<std::string, std::set<std::string>> without_lot_;  // Shipment numbers, by item.
  // The order in which the shipment lines were read (Entry::position), by shipment key and lot.
  std::multimap<std::string, std::size_t> positions_;
  std::set<std::string> copied_;  // The keys of the shipments that have a copy.
  std::vector<Entry> entries_;
  // False if the ledger does not show how much of some lot was received or made, or lacks a move
  // for a shipment line.
  bool is_all_in_ledger_ = true;
  // The customers that received each lot, by lot and location.
  std::map<std::pair<std::string, std::string>, std::set<std::string>> holders_;
  // The quantity that each customer still has, by lot, customer and unit.
  std::map<std::tuple<const std::string*, std::string, std::string>, Decimal> held_;
  // The flows that lack a customer, by shipment.
  std::map<std::string, std::vector<const Flow*>> unknown_;
  // The parties that the shipments name for each flow in `unknown_`.
  std::map<const Flow*, Parties> of_shipments_;
  // The customer of each order, by order number and then by the order's record key.
  std::map<std::string, std::map<std::string, std::string>> of_orders_;
  // The numbers of the orders that were needed to find a customer.
  std::set<std::string> asked_orders_;
  std::map<std::string, Customer> customers_;
  json::Array returns_;
};

}  // namespace mainstay::answers
