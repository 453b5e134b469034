// The recall query, which lists the customers that received a lot or any product made from it. The
// base class LotTrace finds the affected lots and reads their stock moves. The parts of this class
// then work in turn:
//
//   recall_shipments.cpp  reads the shipments and receipts, and finds the customers.
//   recall.cpp            matches the moves with the lines, and writes the answer.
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
#include <unordered_map>
#include <utility>
#include <vector>

#include "runtime/integration/answers/lot_trace.hpp"
#include "runtime/integration/canonical/copies.hpp"

namespace mainstay::answers {

class Recall final : public LotTrace {
 public:
  Recall(Asker who, const std::string& item, const std::string& number);

 private:
  // The kinds of entry, in the order in which they are listed: a shipment line, a departure that no
  // line lists, goods in transit, a return, and goods that moved on to another customer.
  enum class Kind : std::uint8_t { line, move, in_transit, returned, passed_on };
  struct Entry {
    Kind kind;
    Affected* lot;
    const std::string* unit;
    Flow* flow;
    Decimal amount;
    const Gap* gap = nullptr;    // A gap that concerns only this entry.
    const Gap* doubt = nullptr;  // The reason why the entry may have other goods.
  };
  struct Customer {
    std::set<std::string> shipments;
    std::map<std::pair<std::string, std::string>, Totals> totals;  // By item and unit.
    std::set<std::string> doubts;  // The codes of the gaps for which its lots may be unaffected.
    bool is_certain = false;
  };

  // recall_shipments.cpp
  void index_moves(Affected& affected);
  void find_bare_moves();
  void explain_bare_moves(Raw shipment);
  void name_moves(std::string_view key, Raw shipment);
  Affected* lot_of_line(const std::string& item, const std::string& number);
  Affected& own_lot(Affected& affected, const std::string& item);
  void note_similar(const std::string& item, const std::string& number);
  void take_receipt(std::string_view key, Raw receipt);
  void take_shipment(std::string_view key, const record::Record& stored);
  void note_untraced_lines(const Flow& head, const record::Record& stored);
  void take_possible_copy(const std::string& key);
  void find_customer(Flow& flow);
  std::string customer_of_order(const Flow& flow);

  // recall.cpp
  void plan_entries();
  bool names_customer(const Flow& flow) const;
  void balance(Affected& affected);
  void add_line(Affected& affected, const std::string& unit, Flow& line, Decimal& unbooked);
  void check_origin(Affected& affected, bool has_lines);
  void plan_rows();
  void count(const Entry& entry);
  void list(const Entry& entry);
  void set_customers();
  void set_similar();
  void set_lots();
  void set_path();
  void set_remainders();

  // The moves to and from customers that name a shipment, by its number.
  std::unordered_map<std::string, std::vector<Flow*>> moves_;
  // The keys of the shipments that may be copies. They are read after all other shipments.
  std::vector<std::string> possible_copies_;
  // Maps a copy's system and shipment number to the original's shipment number.
  std::map<std::string, std::string> originals_;
  std::map<std::string, std::set<std::string>> without_lot_;  // Shipment numbers, by item.
  // The shipment and the item of the departures without a lot that no shipment line explains.
  std::set<std::pair<std::string, std::string>> bare_moves_;
  std::size_t lines_read_ = 0;
  std::vector<Entry> entries_;
  // False if the ledger lacks the origin of a lot, or the move of a shipment line.
  bool is_all_in_ledger_ = true;
  // The customers that received each lot, by lot and location.
  std::map<std::pair<const Affected*, std::string>, std::set<std::string>> holders_;
  // The quantity that each customer still has, by lot, customer and unit.
  std::map<std::tuple<const Affected*, std::string, std::string>, Decimal> held_;
  // The numbers of the orders that were needed to find a customer.
  std::set<std::string> asked_orders_;
  std::map<std::string, Customer> customers_;  // The code "" stands for all unknown customers.
  json::Array returns_, receipts_;
  // The items and numbers of the lots that differ from the query only in the item or the spelling.
  std::set<std::pair<std::string, std::string>> similar_;
  const bool names_item_;       // Whether the query names the item of the lot.
  const std::string spelling_;  // The plain_spelling() of the query's lot.
  // True if no move or production record names the lot.
  bool is_only_listed_ = false;
};

}  // namespace mainstay::answers
