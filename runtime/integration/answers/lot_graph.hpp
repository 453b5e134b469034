// An in-memory index of the lots and production orders for a recall. It is built by one scan of the
// stock ledger and the production records, so a recall's cost does not depend on the number of
// production stages. The class starts no threads.
//
// A lot is an item and a number. An item's goods without a number form its "bare" lot. A "job" is a
// production order, and its "parts" are the lots that went into it or came out of it.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "runtime/integration/answers/moves.hpp"
#include "runtime/integration/canonical/item_units.hpp"

namespace mainstay::answers {

struct Job;

struct Lot {
  // The kinds of record that mention a lot, as indexes into `collections`.
  enum Records : char { moves, jobs, reports };
  static constexpr const char* collections[] = {"stock_moves", "production_orders",
                                                "production_reports"};

  std::size_t id = 0;  // The lots are numbered in the order of their first mention.
  std::string item, number;
  // The keys of the records. Each entry is one byte of Records, the key, and a zero byte.
  std::string records;
  std::vector<const Job*> makers;
  std::set<std::pair<std::string, std::string>> former_names;  // Item and number before a relabel.
  Period events;    // It covers the lot's moves and reports.
  Period arrivals;  // It covers the moves that brought goods into the plant's stock.
  // The latest time at which a move made some of the lot without naming a job.
  WallTime made_without_job = WallTime::min();
  WallTime first_departure = WallTime::max();
  // The net quantities that the moves created, and took away. The units are ignored, so only the
  // signs have a meaning.
  Decimal created, taken;
  // The goods of a numbered lot that came into stock, and never left it under their number.
  integration::DatedAmounts spare;
  bool has_moves = false, is_bought = false, is_opening = false, is_consumed = false;
  bool is_scrap = false;  // True if the job that made the lot scrapped goods before any output.

  // Returns the entry of `records` at `offset`, and advances `offset`. After the last entry, it
  // returns nullopt and resets `offset`.
  std::optional<std::pair<Records, std::string>> next_record(std::size_t& offset) const;
  bool is_made_without_job() const { return made_without_job != WallTime::min(); }
  // Returns true if a move shows that some of the lot was bought, relabeled or opening stock.
  bool is_supplied() const { return is_bought || is_opening || !former_names.empty(); }
  bool has_origin() const { return created > Decimal{} || !makers.empty(); }
  // Returns true if only documents name the lot, and none of them shows where it came from. They
  // may mean another lot with this number, because systems can have their own item codes.
  bool is_alias() const { return !has_moves && makers.empty(); }
};

struct Job {
  enum class Source : std::uint8_t { move, report, counter };
  struct Output {
    // The net quantities of the moves. `made` has the reason "production", `back` left production
    // without a clear reason, and `received` came from `supplier`.
    integration::DatedAmounts made, back, received;
    std::string supplier;
    std::map<std::string, integration::DatedAmount> good;  // The reported quantity, by step.
    // The first and last time at which the lot came out. `last` is WallTime::max() if a time is not
    // stated.
    WallTime first = WallTime::max(), last = WallTime::min();
    // Whether the order or a report names the lot as the product, and a report counts some of it.
    bool is_named = false, is_counted = false;
  };
  struct Part {
    const Lot* lot = nullptr;
    integration::DatedAmounts issued;  // The net quantity of the issues.
    Period use;                        // It covers the issues, and the reports of use.
    // Whether the order lists the lot as material, a report uses it, or a report uses 0 of it.
    bool is_listed = false, is_consumed = false, is_denied = false;
    std::unique_ptr<Output> output;  // It is null for mere material, which saves memory.
  };

  std::string number;
  std::set<std::string> items;        // The products of the orders with this number.
  std::map<std::size_t, Part> parts;  // By Lot::id.
  std::set<std::string> contractors;  // The suppliers that got material for the job.
  Lot* planned_lot = nullptr;
  Period events;  // It covers the job's reports and moves.
  Period stated;  // The order's start and end, or any time up to its commit.
  integration::DatedAmount ordered;
  // The net scrap of the product, by source and unit. The sources may state the same goods.
  std::map<std::pair<Source, std::string>, Decimal> scrap;
  bool has_order = false, has_report = false, has_steps = false;
  bool has_started = false, is_finished = false;
  bool expects_no_output = false;   // True if the job was aborted, or its final report has `good`.
  bool has_unnamed_output = false;  // True if a report counts good output of an unknown lot.

  // Returns the period of the job's events, and of its order if that states one.
  Period active() const;
  // Returns true if a report or a move shows that the job used a numbered lot of the item.
  bool has_used_lot(const std::string& item) const;
  // Returns true if the job has finished, and its scrap explains why it may have no output.
  bool is_scrapped() const;
};

// Goods whose material no record shows. They came from no job or from a job without material, or
// they were only found or have only left.
struct Orphan {
  const Lot* lot;
  Period period;  // It covers the times at which the goods appeared.
};

// The net quantity of an item that left for a customer without a lot.
struct BareDeparture {
  Decimal quantity;
  Period period;
};
// The key is the shipment and the item. The move's key stands in for a missing shipment.
using BareDepartures = std::map<std::pair<std::string, std::string>, BareDeparture>;

class LotGraph {
 public:
  // The graph calls `keep` with the number of bytes whenever it uses more memory.
  explicit LotGraph(std::function<void(std::size_t)> keep) : keep_{std::move(keep)} {}

  // Add the records in the order of these functions, and then call finish().
  void add_move(const StockMove& move);
  void add_job(std::string_view key, const record::Record& stored);
  void add_report(std::string_view key, const record::Record& stored);
  void finish();

  // lot() and job() create the entry if it does not exist. References stay valid.
  Lot& lot(const std::string& item, const std::string& number);
  Job& job(const std::string& number);
  const Lot* find(const std::string& item, const std::string& number) const;
  std::vector<Lot*> lots_named(const std::string& number);
  const std::map<std::string, Lot>& lots() const { return lots_; }

  WallTime first_move() const { return first_move_; }
  bool has_orders() const { return has_orders_; }
  bool books_departures() const { return books_departures_; }
  bool is_product(const std::string& item) const { return products_.contains(item); }
  const std::vector<Orphan>& orphans() const { return orphans_; }
  const BareDepartures& bare_departures() const { return bare_departures_; }
  // Returns the jobs that used the item without naming its lot. A job with an issue counts if that
  // happened during `in_stock`. Any other job used material that was already at the production
  // line, so `at_line` applies. For an issue that names no job, the result has the move's key.
  std::set<std::string> users_without_lot(const std::string& item, const Period& in_stock,
                                          const Period& at_line) const;
  // Returns the net quantity of the item that left with the shipment in moves that name a lot. The
  // result is empty if there are no such moves.
  integration::DatedAmounts shipped_with_lot(const std::string& shipment,
                                             const std::string& item) const;

 private:
  // A move that wrote goods of a job off in production.
  struct Waste {
    Job* job;
    Lot* lot;
    integration::DatedAmount amount;
  };

  Job::Part& part(Job& job, const Lot& lot);
  Job::Output& add_maker(Job& job, Lot& lot);
  void add_record(Lot& lot, Lot::Records kind, std::string_view key);
  void add_source(const StockMove& move, Lot& source, Lot& target);
  void add_target(const StockMove& move, Lot& target);
  void add_shipped(const StockMove& move);
  void add_bare_departure(const StockMove& move);
  std::vector<Lot*> reported_lots(Job& job, const std::string& number);
  void add_scrap(const Waste& waste);

  std::function<void(std::size_t)> keep_;
  std::map<std::string, Lot> lots_;  // By number, a zero byte and item.
  std::unordered_map<std::string, Job> jobs_;
  std::unordered_map<std::string, std::vector<const Job*>> bare_users_;  // By item.
  // The key of an issue that names neither a lot nor a job, by item.
  std::map<std::string, std::string> bare_issues_;
  std::set<std::string> products_;
  std::set<std::string> documented_items_;  // An order or a report names a lot of these materials.
  std::vector<Waste> wastes_;
  std::vector<Orphan> orphans_;
  BareDepartures bare_departures_;
  std::unordered_map<std::string, integration::DatedAmounts> shipped_with_lot_;
  WallTime first_move_ = WallTime::max();
  bool has_orders_ = false, books_departures_ = false;
};

}  // namespace mainstay::answers
