// An in-memory index of lots and production orders for a product recall, with the keys of the
// records that mention them. It is built by scanning the production records and the stock ledger,
// so a recall's cost does not depend on the number of production stages. Quantities are read later,
// and only for the lots that the recall reaches. The class starts no threads.
//
// The recall fills the graph with the add_*() functions. It then walks from a lot to the jobs that
// used it, and on to the lots that these jobs made. The other queries find possible links where the
// records lack a lot number or use several numbers for the same goods.
//
// A "job" is a production order. An "issue" is a stock move of material into production. "Bare"
// means without a lot number. In parameters, `name` is a lot number and `number` is a job's number.
// Move is a ledger entry as stored, and LotMove is its interpretation. Raw reads stored JSON text.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "runtime/answers/moves.hpp"
#include "runtime/integration/canonical/item_units.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::answers {

// Returns `lot`, or "" if it is "-", the ledger's placeholder for goods without a lot.
std::string named_lot(std::string lot);

// A time interval that includes both ends. A default-constructed Period is empty.
struct Period {
  WallTime from = WallTime::max(), to = WallTime::min();

  void add(const Period& more) { *this = {std::min(from, more.from), std::max(to, more.to)}; }
  bool is_empty() const { return from > to; }
  bool meets(const Period& other) const { return from <= other.to && other.from <= to; }
};
// Returns the period in which a record's event happened. That is the `stated` time if there is one,
// and otherwise any time up to the record's commit.
Period period_of(const std::string& stated, const record::Record& stored);

// The kind of location at one end of a stock move. `untyped` and `stock` count as on hand.
enum class Side : std::uint8_t { untyped, stock, customer, production, transit, supplier, loss };

// The parts of a stock move that matter for tracing its lots.
struct LotMove {
  struct End {
    std::string lot, location;
    Side type = Side::untyped;
    // The role of this end. It equals `type`, unless the move's reason implies another role.
    Side side = Side::untyped;
  };
  End from, to;
  std::string reason, job, shipment;
  std::string reverses;  // The key of the move that this one corrects, wholly or in part.
};

// Changes the type of a stock location to `untyped` if the move consumes or produces goods there.
// With the type `stock`, such goods would wrongly count as on hand or as missing.
void doubt_types(LotMove& move, const Move& entry);

class LotGraph {
 public:
  struct Lot {
    // The lot's items, and the lot numbers that its goods were relabeled as.
    std::set<std::string> items, relabeled_as;
    // The lots of the same item that were relabeled as this lot.
    std::set<std::string> former_numbers;
    // The items that came from a supplier in a move that names no job.
    std::set<std::string> bought;
    // Pairs of an item and the job that made it. The job may be "".
    std::set<std::pair<std::string, std::string>> makers;
    // The keys of the records that mention the lot, packed into one string. Each entry is one byte
    // with the index into `collections`, then the key, then a zero byte.
    std::string records;
    WallTime first_departure = WallTime::max();
    bool is_purchased = false;
    bool is_used = false;  // True if some of the lot went to production or to a customer.
    // True if a move has a quantity other than 1, so the lot number is not a serial number.
    bool has_several = false;
    bool is_made_in_ledger = false;
    // True if some of the lot went to a supplier, neither for a job nor as a return.
    bool went_to_supplier = false;
  };
  struct Job {
    // The items that the job makes, and the product lots that its order or reports name.
    std::set<std::string> items, lots;
    std::string number, planned_lot;
    Period events;  // The period that covers the job's reports and moves.
    // The order's start and end. Without them, it is any time up to the order's commit.
    Period stated;
    // True if the order states a start or an end.
    bool is_dated = false;
    bool is_shared = false;  // True if production orders for different items have this number.
    // The net quantity of each lot that came out of production. `made` counts the moves with the
    // reason "production", and `moved_out` counts the moves with other reasons.
    std::map<std::string, Decimal> made, moved_out;
    // The net quantity issued to the job, by lot, item and unit.
    std::map<std::string, Decimal> taken;
    std::set<std::string> contractors;  // The suppliers that received material for this job.
    // The quantity received from suppliers, by lot and supplier.
    std::map<std::pair<std::string, std::string>, Decimal> received;
    bool has_started = false, has_steps = false, has_output_without_lot = false;
  };
  // The kinds of record that mention a lot, as indexes into `collections`. A production report
  // counts as `reports` for its material and as `reported_outputs` for its product.
  enum Collection : char { jobs, reports, moves, reported_outputs, receipts };
  static constexpr const char* collections[] = {"production_orders", "production_reports",
                                                "stock_moves", "production_reports", "receipts"};

  // The graph calls `keep` with the number of bytes whenever it uses more memory.
  explicit LotGraph(std::function<void(std::size_t)> keep) : keep_{std::move(keep)} {}

  // Add the records in the order of these functions: locations, jobs, reports, then receipts.
  void add_location(Raw location) { locations_.add(location); }
  void add_job(std::string_view key, const record::Record& stored);
  void add_report(std::string_view key, const record::Record& stored);
  void add_receipt(std::string_view key, Raw receipt);
  // The stock ledger is added in two passes. The first pass calls add_reversal() for each reversal.
  // After that, is_void() returns true for the fully reversed moves and their reversals. The second
  // pass calls add_move() for all moves that are not void.
  void add_reversal(const record::StateReader& view, std::string_view key, const Move& entry,
                    const record::Record& reversal);
  bool is_void(std::string_view key) const;
  void add_move(const record::StateReader& view, std::string_view key, const Move& entry,
                const record::Record& stored);

  // Returns the move's lots, locations, reason and references. A reversal takes its reason and
  // references from the original move, where that has them.
  LotMove meaning_of(const record::StateReader& view, std::string_view key, const Move& entry);
  const Locations& locations() const { return locations_; }
  bool knows(const std::string& name) const {
    return lots_.contains(name) || reversed_lots_.contains(name);
  }
  // lot() and job() return the entry for a lot number or a job number. They create it if it does
  // not exist.
  Lot& lot(const std::string& name);
  Job& job(const std::string& number);
  // Returns the lots that the job produced.
  std::set<std::string> outputs_of(const std::string& number);
  // Returns the lots that the job received and moved out again in full, other than as a return. The
  // job may have processed them.
  std::set<std::string> passed_through(const std::string& number);
  // Returns true if the ledger shows a lot that the job created, rather than only processed.
  bool has_new_product(const std::string& number);
  // Returns true if a receipt from a customer brings material that the customer provides, rather
  // than returned goods.
  bool is_supplied_by_customer(const LotMove& move, const std::string& item, WallTime at);
  // Finds lots that may hold the same goods under another number. A worker may correct a lot number
  // with two moves: a write-off of the old lot, and a "find" that books the new lot in.
  //   - If `move` is a write-off, returns the lots of the matching finds.
  //   - If `move` is a find and `looks_back` is set, returns the lots of the matching write-offs,
  //     but only lots that went to production or to a customer.
  std::set<std::string> counterparts_of(const LotMove& move, const Move& entry, WallTime at,
                                        bool looks_back) const;
  // Returns the lots that may be earlier numbers of this lot, and that went to production or to a
  // customer. Such a lot was either relabeled as this lot, or its only receipt was reversed during
  // the period `life`.
  std::set<std::string> former_lots(const std::string& name, const std::string& item,
                                    const Period& life);
  // Returns true if two similar lot numbers, each with its own origin, may be two deliveries of one
  // lot.
  bool may_be_one_lot(const std::string& name, const std::string& other);
  // Returns true if the lot is material that the job may have taken from stock.
  bool may_be_material(const std::string& number, const std::string& name);
  // Returns true if the item was received or made without a lot number during `period`.
  bool has_bare_arrival(const std::string& item, const Period& period) const;
  // Returns true if the lot is the product only of jobs that have not started.
  bool is_only_planned(const std::string& name);
  const std::unordered_map<std::string, Lot>& lots() const { return lots_; }
  // Returns true if the ledger or a production record shows where the lot came from.
  bool has_origin(const std::string& name) const;
  // Returns true if a report or a move shows that the job used some named lot of the item.
  bool has_used_lot(const std::string& number, const std::string& item);
  // Returns the jobs (production orders) that used the item without naming its lot. `in_stock` is
  // the period in which the recalled goods may have been in stock, and `at_line` the period in
  // which they may have been at the production line.
  //
  // - A job with an issue (a move into production) counts if that happened during `in_stock`. If
  //   the issue names no job, its key is returned instead.
  // - A job without an issue used material that was already at the line, so `at_line` applies.
  // - If no report or move mentions the item, a started job is assumed to have used the inputs in
  //   its order.
  std::set<std::string> users_without_lot(const std::string& item, const Period& in_stock,
                                          const Period& at_line) const;

  // Returns the net quantity of the item that left with the shipment in moves that name a lot. The
  // result is empty if there are no such moves.
  integration::DatedAmounts shipped_with_lot(const std::string& shipment,
                                             const std::string& item) const;
  // Returns true if the ledger has any move to a customer.
  bool books_departures() const { return books_departures_; }
  // Returns true if goods that may come from these shipments were returned without a lot number
  // during `period`.
  bool has_bare_return(const std::string& item, const std::set<std::string>& shipments,
                       const Period& period) const;

 private:
  // How a job used an item without naming its lot.
  struct BareUse {
    Period period;
    bool is_reported = false;
    Decimal issued;  // The net quantity of the moves.
  };
  // The jobs that used one item. Nearly all jobs name the item's lot, and to save memory these are
  // stored only as pointers.
  struct Uses {
    // The jobs that name a lot of the item in their order, in a report, and in an issue.
    std::vector<const Job*> planned, reported, moved;
    std::vector<const Job*> listed;  // The jobs whose order lists the item without a lot.
    // The uses without a lot, by job number. The key "" holds the issues that name no job.
    std::map<std::string, BareUse> bare;
    std::string bare_move;  // The key of an issue that names neither a lot nor a job.
  };

  // A move to or from a location of the type `loss`.
  struct Adjustment {
    std::string lot, item;
    Decimal quantity;
    // `is_find` is true if goods come from the `loss` location, and false if they are written off
    // to it. `is_counted` means that the move's reason is a stock count.
    bool is_find = false, is_counted = false;
  };

  static std::optional<Adjustment> adjustment_of(const LotMove& move, const Move& entry);
  // Records the times of arrivals without a lot, first departures to customers, finds and
  // write-offs.
  void add_arrival(const LotMove& move, const Move& entry, const std::string& item,
                   const record::Record& stored);
  BareUse& bare_use(const std::string& item, const std::string& number);
  // Appends `user` to `users`, unless it is already the last element.
  void add_user(std::vector<const Job*>& users, const Job& user);
  // Records that the job `number` made the lot `name` of the item.
  void add_maker(const std::string& name, const std::string& item, const std::string& number);
  // Records material that a job received or gave back, and goods that a supplier delivered for it.
  void add_use(std::string_view key, const LotMove& move, const Move& entry,
               const record::Record& stored);
  // Returns true if the lot is leftover material of the job rather than its product. The job then
  // moved out no more of the lot than it received.
  bool is_leftover(const std::string& number, const std::string& name);
  Side type_of(const std::string& location);
  // Appends a record's key to the `records` of the lot `name`.
  void add_record(const std::string& name, Collection collection, std::string_view key);
  // Records a move out of production as output of its job.
  void add_output(const LotMove& move, const Move& entry);
  void add_shipped(const LotMove& move, const Move& entry, const std::string& item);
  // Adds a nonempty `name` to `names`, and reports the added memory to `keep_`.
  void insert(std::set<std::string>& names, const std::string& name);

  std::function<void(std::size_t)> keep_;
  Locations locations_;
  // Caches type_of() by location.
  std::unordered_map<std::string, Side> types_;
  std::unordered_map<std::string, Lot> lots_;
  std::unordered_map<std::string, Job> jobs_;
  // Maps the key of a reversal to the key of the move that it reverses.
  std::map<std::string, std::string, std::less<>> originals_;
  // The quantity of each reversed move that remains after its reversals.
  std::map<std::string, Decimal, std::less<>> unreversed_;
  std::set<std::string>
      inexact_;  // Moves whose reversal does not mirror them exactly, or was itself reversed.
  // The lots that have a reversed move. For a reversed receipt, the value is the period from the
  // receipt to its reversal.
  std::map<std::string, Period> reversed_lots_;
  std::unordered_map<std::string, Uses> uses_;  // By item.
  std::unordered_map<std::string, integration::DatedAmounts> shipped_with_lot_;
  std::map<std::string, std::map<std::string, Period>> bare_returns_;  // By item and shipment.
  std::map<std::string, Period> bare_arrivals_;                        // By item.
  std::multimap<WallTime, Adjustment> finds_, write_offs_;
  std::set<std::string> products_;  // The items that the plant makes.
  bool books_departures_ = false;
};

}  // namespace mainstay::answers
