// The first stage of a recall. It follows a lot through production to all lots made from it, and
// checks that the quantities of each lot add up. The parts of the class are:
//
//   lot_trace.cpp     walks from lot to lot, breadth first, and balances each of them.
//   lot_records.cpp   reads the moves and documents of one lot into its accounts.
//   lot_shortage.cpp  finds arrivals that were booked late.
//   lot_trail.cpp     checks where goods may have escaped the trace.
//
// A "job" is a production order, and an "issue" is a stock move of material into production. A
// lot's "life" is the period in which it may have been in the plant. A record that names an item
// but no lot can concern the lot only during its life.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "runtime/integration/answers/job_products.hpp"
#include "runtime/integration/answers/lot_books.hpp"
#include "runtime/integration/answers/packs.hpp"
#include "runtime/integration/answers/question.hpp"

namespace mainstay::answers {

inline constexpr Gap overdrawn_gap{"overdrawn_lots",
                                   "More of these lots left a place than had arrived there"};
inline constexpr Gap untraced_gap{"untraced_lots",
                                  "These lots went into a product whose lot is not recorded"};
inline constexpr Gap untyped_place_gap{
    "untyped_locations", "These locations have no clear type, so they count as on hand"};
inline constexpr Gap unknown_origin_gap{
    "unknown_origins", "No stock move shows how much of these lots was received or made"};

class LotTrace : public Question {
 protected:
  struct Totals {
    Decimal shipped, returned, in_transit, on_hand, in_production, written_off;
  };
  // The quantities of a lot in one unit. A lot has several only if a conversion factor is missing.
  struct Account {
    Totals totals;
    std::map<std::string, Decimal> locations;  // The goods on hand and in transit.
    std::map<std::string, Decimal> jobs;       // The goods in production.
    DeliveryBook deliveries;
  };
  enum class Origin : std::uint8_t {
    unknown,
    never_stored,  // The lot is only planned, was scrapped, or went directly to the next job.
    opening,       // The lot began as opening stock.
    proven,        // A move shows its purchase, production or relabeling.
  };
  struct Affected {
    const Lot* lot;
    std::map<std::string, Account> accounts = {};  // By unit.
    Origin origin = Origin::unknown;
    WallTime first_move = WallTime::max();  // The latest possible time of the first move.
    std::set<std::string> gaps = {};        // The codes of the gaps that concern the lot.
    const Gap* doubt = nullptr;             // The reason why the lot may be unaffected, or null.
  };
  // One step of the path. `via` is "production", "relabel" or "number".
  struct Link {
    const Lot *from, *to;
    const char* via;
    std::string document;
    const Gap* doubt = nullptr;
  };
  // The key of a quantity that could not be accounted for: gap code, lot, document, item and unit.
  using Remainder = std::tuple<std::string, std::string, std::string, std::string, std::string>;
  struct Trace {
    // The affected lots, in the order in which they were reached. The first `requested` of them are
    // the lots of the question.
    std::deque<Affected> lots;
    std::size_t requested = 0;
    std::unordered_map<std::string, std::vector<Affected*>> by_number;
    std::vector<Link> links;
    std::set<std::string> items, jobs;
    std::map<Remainder, std::pair<const Gap*, Decimal>> remainders;
    // `is_known` is true if some record mentions the requested lot, and `has_moves` if an affected
    // lot has a stock move.
    bool is_known = false, has_moves = false, has_untyped_stock = false;
  };

  // Schedules the steps that compute trace(). An empty `item` selects all lots with the number.
  LotTrace(Asker who, const std::string& item, const std::string& number);

  Trace& trace() { return trace_; }
  LotGraph& graph() { return graph_; }
  // Adds the lot to the requested lots, unless it is among them.
  // REQUIRES: no other lots are affected.
  Affected& request(const Lot& lot);

  // Converts a quantity of the lot to its item's common unit. Returns the unit, which is the stated
  // one if a factor is missing, and the quantity. `document` is named in that gap.
  std::pair<std::string, Decimal> convert(const Lot& lot, const Decimal& quantity,
                                          const std::string& unit, WallTime at,
                                          const std::string& document);
  void add_lot_gap(const Gap& gap, Affected& affected);
  // Records a quantity that is unaccounted for, unless it is 0. A Gap without text is not reported.
  void add_remainder(const Gap& gap, Affected& affected, const std::string& unit,
                     const Decimal& rest, const std::string& document);
  // Returns the period in which the affected lots of the item may have been in the plant.
  // REQUIRES: all lots have been followed.
  Period life_of(const std::string& item) const;
  // Adds a gap if goods of an affected item left during `period` under a number that never arrived.
  // They were then taken from another lot, which may be an affected one.
  void check_stray_number(const std::string& item, const std::string& number, const Period& period);
  // Schedules a step that adds a gap if a purged record of the collection would have counted.
  void then_check_purged(const std::string& collection);

 private:
  // The working figures of the lot that is being followed, in one unit.
  struct Balance {
    Account& account;
    std::map<std::string, JobUse> jobs = {};
    Decimal issued = {};  // The net quantity that went to production, with or without a job.
    Decimal staged = {};  // The part of `issued` that was made there.
    // The goods that went to suppliers (positive) or came from them (negative), in the order of
    // time.
    std::multimap<std::pair<WallTime, record::Revision>, Decimal> exchanges = {};
    std::map<std::string, Decimal> untyped = {};  // The stock at locations without a clear type.
    Decimal arrived = {}, opening = {}, found = {};
    Decimal handed_back = {};  // Goods that left production with neither a job nor a clear reason.
    Decimal unnumbered = {};   // Goods that lost their lot number.

    void issue(const std::string& job, const Decimal& amount) {
      increase(issued, amount);
      if (!job.empty()) increase(jobs[job].issued, amount);
    }
  };
  // The state of the lot that is being followed.
  struct Reading {
    // The lots whose records remain to be read, and the offset in the records of the last of them.
    std::vector<const Lot*> sources;
    std::size_t offset = 0;
    std::map<std::string, Balance> balances;  // By unit.
    // The net quantity that became each other lot, by its ID.
    std::map<std::size_t, std::pair<const Lot*, Decimal>> relabeled;
    WallTime first_arrival = WallTime::max(), first_find = WallTime::max();
  };
  // What has become of the material that a job got.
  enum class Outcome : std::uint8_t { used, in_production, untraced };
  struct Life {
    Period period;
    WallTime first_move = WallTime::max();
    // True if a job got the item without reporting its use, so some may have stayed at the line.
    bool may_be_at_line = false;
    bool has_spare = false;  // True if some of the lots may have left without their number.
  };
  // The goods of an item that came and went before the life of its affected lots. In each amount,
  // `at` is the time at which that happened.
  struct EarlyUses {
    integration::DatedAmounts supplies;
    // The goods that left without a lot: the moves by their keys, and the documents without moves.
    std::map<std::string, integration::DatedAmount> moves;
    integration::DatedAmounts unbooked;
    std::set<std::string> users;  // The jobs that used the item without a lot, at any time.
    std::map<std::pair<std::string, std::string>, JobUse> jobs;  // By job and unit.
  };

  // lot_trace.cpp
  void start(const std::string& item, const std::string& number);
  void reach(const Lot& lot, const Gap* doubt);
  void link(Link step);
  bool follow();
  const JobProducts& products_of(const Job& job);
  void close_lot(Affected& affected);
  Origin origin_of(const Lot& lot);
  void check_stock(Affected& affected, const std::string& unit, Balance& balance);
  void check_loans(Affected& affected, const std::string& unit, Balance& balance);
  void balance_production(Affected& affected, const std::string& unit, Balance& balance);
  static WallTime start_of(const Affected& affected);
  Outcome follow_use(Affected& affected, const Job& job, const JobUse& use);

  // lot_records.cpp
  Balance& balance_in(const std::string& unit);
  void read_next_record(Affected& affected);
  void read_move(Affected& affected, const std::string& key, const record::Record& stored);
  void book_place(const StockMove& move, const StockMove::End& end, Balance& balance,
                  const Flow& flow);
  void book_giver(const StockMove& move, Balance& balance, const Flow& flow);
  void book_arrival(const Lot& lot, const StockMove& move, Balance& balance, const Decimal& amount);
  void book_target(const StockMove& move, Balance& balance, const Flow& flow);
  void enter(Flow flow, Flows& forward, Flows& backward);
  void read_document(const Lot& named, bool is_report, const std::string& key,
                     const record::Record& stored);

  // lot_shortage.cpp
  void then_find_shortages();
  void begin_early_uses();
  bool read_bare_record();
  void read_bare_move(const std::string& item, const StockMove& move);
  void read_bare_material(const Lot& bare, bool is_report, const std::string& key, Raw document);
  void read_bare_lines(const record::Record& stored);
  void add_unbooked_use(const std::string& item, const Period& period,
                        integration::DatedAmount goods);
  WallTime first_shortage(const std::string& item, integration::DatedAmounts uses);

  // lot_trail.cpp
  void end_life(const Affected& affected);
  void begin_unnamed_life(const Job& job);
  Period life_at_line(const std::string& item) const;
  bool may_have_made(const Job& job, WallTime since) const;
  bool may_have_made_more(const Job& job, const std::vector<JobProducts::Product>& made,
                          WallTime since) const;
  bool may_be_in_orphan(const Lot& lot) const;
  void check_trail();
  bool is_missed(const record::Record& mark, bool is_of_job);

  LotGraph graph_{[this](std::size_t bytes) { keep(bytes); }};
  Trace trace_;
  Packs packs_;
  std::unordered_map<std::string, std::string> common_units_;      // By item.
  std::map<std::pair<const Lot*, std::string>, Decimal> factors_;  // The factors used, by unit.
  std::unordered_map<const Lot*, Affected*> affected_;
  std::unordered_map<const Job*, JobProducts> products_;
  std::map<std::string, Life> lives_;  // By item. The key "" covers lots whose item is unknown.
  std::set<std::string> spellings_;  // The plain_spelling() of the affected lots, as purges use it.
  std::size_t followed_ = 0;         // The index in `trace_.lots` of the lot being followed.
  std::optional<Reading> reading_;
  std::map<std::string, EarlyUses> early_uses_;  // By item.
  // The bare lots whose records remain to be read, and the offset in those of the last of them.
  std::vector<const Lot*> bare_sources_;
  std::size_t bare_offset_ = 0;
};

}  // namespace mainstay::answers
