// The first stage of a product recall. It follows a lot through production to all lots made from
// it, and reads the stock moves of each lot that it reaches.
//
// A "job" is a production order, and an "issue" is a stock move of material into production. A Flow
// is a quantity of a lot from one move or document line. A Gap is a reason why the result may be
// incomplete.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>

#include "runtime/answers/lot_accounts.hpp"
#include "runtime/answers/packs.hpp"
#include "runtime/answers/question.hpp"
#include "runtime/integration/canonical/item_units.hpp"

namespace mainstay::answers {

inline constexpr Gap overdrawn_gap{"overdrawn_lots",
                                   "More of these lots left a place than had arrived there"};

class LotTrace : public Question {
 protected:
  struct Totals {
    Decimal shipped, returned, in_transit, on_hand;
  };
  // The key of a quantity that could not be accounted for: gap, lot, document, item and unit.
  using Remainder = std::tuple<const Gap*, std::string, std::string, std::string, std::string>;
  // The evidence in the ledger for a lot's origin:
  //
  // - no_moves: The ledger does not mention the lot.
  // - never_stored: The lot needs no evidence, because it is only planned or went directly from one
  //   job to the next.
  // - missing: The lot has moves, but none shows its arrival.
  // - opening: The lot began as opening stock.
  // - proven: A move shows its purchase, production or relabeling.
  enum class Origin : std::uint8_t { no_moves, never_stored, missing, opening, proven };
  struct Trace {
    std::deque<std::string> lots;  // The affected lots, in the order in which they were reached.
    std::unordered_map<std::string, DeliveryBook> books;  // By lot.
    std::unordered_map<std::string, Origin> origins;      // By lot.
    // The latest possible time of each lot's first move.
    std::unordered_map<std::string, WallTime> first_moves;
    std::set<std::string> items, jobs;
    std::map<std::tuple<std::string, std::string, std::string>, Totals>
        totals;                               // By item, lot and unit.
    std::map<Remainder, Decimal> remainders;  // By gap, lot, document, item and unit.
    // `is_known` is true if some record mentions the requested lot. `has_moves` is true if an
    // affected lot has a stock move. `has_untyped_stock` is true if such a lot has a balance at a
    // location of unknown type.
    bool is_known = false, has_moves = false, has_untyped_stock = false;
  };

  // Schedules the steps that compute trace().
  LotTrace(Asker who, const std::string& lot);

  Trace& trace() { return trace_; }
  LotGraph& graph() { return graph_; }
  integration::ItemUnits& units();
  // Converts the flow's stated quantity to the item's common unit, and sets `unit`, `amount` and
  // `rest`.
  void convert(const std::string& lot, Flow& flow, const record::Record& stored);
  void add_to(Decimal& sum, const Decimal& more);
  // Records the flow's `rest`, if it has any, as a quantity that is unaccounted for.
  void add_remainder(const Gap& gap, const std::string& lot, const Flow& flow);
  // Returns true if `item` is a purchased item that has the same lot number as an affected product
  // only by coincidence.
  bool is_namesake(const std::string& lot, const std::string& item);
  // Adds a gap if `lot` was not reached, but may be another spelling of a reached lot.
  void check_spelling(const std::string& lot);
  // Returns the period in which the reached lots of the item may have been in the plant. REQUIRES:
  // all lots have been followed.
  Period life_of(const std::string& item) const;
  // Schedules a step that marks the result as partial if a purged record of the collection would
  // have been part of it.
  void then_check_purged(const std::string& collection);

 private:
  // The time by which a booking may differ from the real event. The period in which a lot may have
  // been in the plant is widened by this time at both ends.
  static constexpr std::chrono::days booking_delay{7};

  void reach(const std::string& lot);
  bool follow();
  void check_trail();
  void check_makers(const std::string& lot);
  void read_uses(const std::string& lot, const std::string& key, const record::Record& stored,
                 bool is_report);
  void read_output(const std::string& lot, const std::string& key, const record::Record& stored);
  void read_receipt(const std::string& lot, const std::string& key, const record::Record& stored);
  bool balance_arrivals(const std::string& lot, const Flows& used);
  void make_comparable(Flows& stated, const Flows& known);
  Flow flow_of_job(const std::string& key, Raw document, bool is_report);
  void read_move(const std::string& lot, const std::string& key, const record::Record& stored);
  void enter_source(const std::string& lot, const LotMove& move, const Flow& flow);
  void enter_target(const std::string& lot, const LotMove& move, const Flow& flow);
  void enter_return(const std::string& lot, const LotMove& move, const Flow& flow);
  Flow& enter_delivery(Flows& flows, const LotMove& move, const Flow& flow);
  void close_accounts(const std::string& lot);
  void follow_use(const std::string& lot, const Flow& use, bool is_converted);
  void count_stock(const std::string& lot, Side type, const Flow& flow, const Decimal& change);
  void end_life(const std::string& lot, bool has_leftovers);
  Period life_at_line(const std::string& item) const;
  bool is_missed(const record::Record& mark, bool is_of_job);
  void check_plans(const std::string& lot);
  void check_issues(const std::string& lot, const Flows& unbooked);
  void balance_production(const std::string& lot);

  LotGraph graph_{[this](std::size_t bytes) { keep(bytes); }};
  Trace trace_;
  Move entry_;
  Packs packs_;
  std::optional<integration::ItemUnits> units_;
  std::unordered_map<std::string, std::string> common_units_;  // By item.
  std::unordered_map<std::string, std::string>
      spellings_;  // The reached lots, keyed by their plain_spelling().
  std::map<std::tuple<std::string, std::string, std::string>, Decimal>
      factors_;  // The conversion factors used so far, by lot, item and unit.
  // The periods in which the reached lots may have been in the plant, by item. The key "" covers
  // the lots whose item is unknown.
  std::map<std::string, Period> lives_;
  // Items that a job received without reporting their use, so that some may have stayed at the
  // production line indefinitely.
  std::set<std::string> unreported_;
  // Maps a lot number that may be another number for an affected lot to that affected lot.
  std::map<std::string, std::string> renumbered_;
  // The earliest time at which any reached lot may have been in the plant.
  WallTime first_arrival_ = WallTime::max();
  // The index in `trace_.lots` of the lot that is being followed.
  std::size_t followed_ = 0;
  // The members below hold the state of the lot that is being followed. `next_record_` is the
  // offset of the next unread entry in its LotGraph::Lot::records.
  std::size_t next_record_ = 0;
  // The period that covers the lot's moves and the reports of its use.
  Period events_;
  // The earliest time of the lot's purchase or production.
  WallTime arrival_ = WallTime::max();
  ArrivalBook arrivals_;
  LotAccounts accounts_;
  ProductionBook production_;
  Flows unstarted_;  // The planned material of jobs that have not started.
};

}  // namespace mainstay::answers
