// The stock query. Current stock comes from the ledger's balances, and past stock from its entries.
// Quantities are added per item and unit into Holdings, then converted, then added up to the result
// rows. If an item needs a conversion and its factors have changed, its current stock is also
// summed from the entries, because a balance has no time by which to choose the factor.
//
// - A "position" is a balance's key. It is the list of its dimension values, each followed by a
//   zero byte.
// - A "factor" converts between two units of an item, such as 12 pieces per box. A "period" is a
//   time span in which the item's factors did not change.
// - "Opening stock" is an entry that books the stock that existed when the ledger was introduced.
// - The "cut-off" is the end of the time for which past stock is requested.
// - A "gap" marks the answer as incomplete, and gives the reason.
//
// The then*() functions of the base class schedule steps, which run later in short time slices.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "runtime/base/time_parts.hpp"
#include "runtime/integration/answers/cut_off.hpp"
#include "runtime/integration/answers/packs.hpp"
#include "runtime/integration/answers/questions.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::answers {

class Stock final : public Question {
 public:
  Stock(Asker who, StockQuery query, CutOff cut_off);

 private:
  // One dimension of the ledger. `wanted` is the value that the query filters by, or "". `is_kept`
  // means that the dimension is a column of the result. `is_item` and `is_unit` are set only if
  // units may be converted.
  struct Dimension {
    std::string name, wanted;
    bool is_kept = false, is_location = false, is_item = false, is_unit = false;
  };
  // The quantities that one item contributes to one result row, in all of its units.
  struct Holding {
    std::string item;
    integration::DatedAmounts amounts;
    // True if the item's factors have changed, so that its amounts are kept per period.
    bool has_periods = false;
    // The amounts by lot, and by whether their location is outside the plant. It is used only if
    // `has_periods` is true.
    std::map<std::pair<std::string, bool>, integration::DatedAmounts> lots;
    std::string undated;  // An undated entry that was committed after the cut-off.
    // True if the entry in `undated` is opening stock, which the holding's amounts therefore lack.
    bool lacks_opening = false;
  };
  // The opening stock of one lot at one location.
  struct Opening {
    struct Entry {
      std::string id;
      Millis time;  // It is Millis::min() if the entry states no time.
      Decimal quantity;
      record::Revision revision;
      bool is_from_hub;  // True if an adapter posted the entry, which then has `data.origin`.
    };
    std::vector<Entry> entries;  // In the order of time.
    // The net quantity of the entries dated before the opening stock, and the ID of one such entry.
    Decimal stock_before;
    std::string earlier_move;
  };

  // These functions schedule the query, sum the balances, convert units and build the rows.
  // stock.cpp explains them.
  void plan_rows();
  void plan_dimensions();
  bool sum_balances();
  void add_balance(std::string_view position, const Decimal& quantity);
  void note_netted_locations();
  Holding* holding_at(std::string_view position);
  void add(integration::DatedAmounts& amounts, const Decimal& quantity, WallTime period);
  void apply_sizes(Holding& holding);
  void convert(Holding& holding);
  void add_to_rows(const std::string& group, Holding& holding);
  bool is_location_included(const std::string& location);
  json::Value row_of(std::string_view group, const Decimal& quantity) const;

  // These functions sum the ledger's entries, and check their times against the cut-off and the
  // opening stock. stock_entries.cpp explains them.
  void plan_entries();
  void plan_future_entries();
  void take_back(const std::string& id);
  void list_end(std::string_view id, Raw end, const Decimal& change, Millis time, Millis committed);
  void note_reversal(std::string_view id, const record::Record& entry);
  bool is_out_of_force(std::string_view id, const Decimal& quantity) const;
  void read_entry(const record::Record& entry);
  std::string dimension(Raw end, std::string_view name) const;
  Holding* holding_of(Raw end);
  WallTime factor_time(const record::Record& entry) const;
  void note_packs(std::string_view id, const record::Record& entry);
  void recount_entry(std::string_view id, const record::Record& entry);
  bool add_end(Raw end, const Decimal& change, const record::Record& entry);
  bool is_in_force(std::string_view id);
  std::optional<TimeParts> time_of_entry(std::string_view id, Raw data);
  void sum_entry(std::string_view id, const record::Record& entry);
  std::string lot_location(Raw end) const;
  Millis latest_moment(const TimeParts& time) const;
  void note_earlier_move(std::string_view id, const record::Record& entry, const TimeParts& time);
  void plan_openings();
  void note_opening(std::string_view id, const record::Record& entry);
  std::map<Millis, std::string> counts_of(const Opening& opening) const;
  bool has_repeated_openings() const;
  void report_openings();
  void note_undated(std::string_view id);

  const StockQuery query_;
  const CutOff cut_off_;
  std::vector<Dimension> dimensions_;
  std::string area_;  // The location in the query's filter, or "".
  // The cached results of is_location_included(), by location.
  std::unordered_map<std::string, bool> counted_;
  // Whether units may be converted, and whether the scan of the entries has been scheduled.
  bool converts_ = false, reads_entries_ = false;
  bool may_net_locations_ = false;  // A row may mix locations inside and outside the plant.
  // The holdings that are being summed. The key joins the item and the values of the result's
  // dimensions, except for the unit.
  std::unordered_map<std::string, Holding> holdings_;
  std::unordered_set<std::string> recounted_;  // Items that must be summed from their entries.
  Packs packs_;
  // Entries are immutable, so a reversal is the only way to resolve a gap about an entry.
  std::set<std::string, std::less<>> reversals_;
  std::map<std::string, Decimal, std::less<>> reversed_;  // The net reversed quantity, by entry.
  std::map<std::string, Opening> openings_;               // By lot_location().
  std::vector<std::string> future_;  // The IDs of the entries that are dated in the future.
  json::Array entries_;              // The results of list_end().
  Millis last_opening_ = Millis::min();
  // The quantity of each result row, by its dimension values, each followed by a zero byte.
  std::map<std::string, Decimal> sums_;
  // The position at which sum_balances() continues in the next slice.
  std::string after_;
  // The store's revision when the scan of the entries was planned. Entries that were committed
  // later are ignored.
  record::Revision revision_ = 0;
  record::TimeState times_;
  // `late_` counts the included entries that were committed after the cut-off. `undated_` counts
  // the entries without a time.
  std::size_t late_ = 0, undated_ = 0;
  // The state of the ledger entry or balance that is being read. These buffers are reused for each
  // of them.
  std::vector<std::pair<std::string, Raw>> fields_;
  Raw from_, to_, data_;
  Decimal quantity_;
  std::vector<Original> originals_;  // The entries that it reverses.
  std::string position_, group_;
  std::string_view item_, unit_;
};

}  // namespace mainstay::answers
