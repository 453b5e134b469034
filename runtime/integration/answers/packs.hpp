// Determines the pack size (the unit conversion factor) that applies to each lot. A box keeps the
// size that it had when it arrived, even if the item's factor changes later. For example, a lot
// that arrived in boxes of 12 still counts 12 per box after the item has changed to boxes of 10.
//
// The size is derived from all stock moves of the items whose factors have changed. Pass each of
// these moves to add(), and then call size_of(). A "period" is a time span in which an item's
// factors did not change, and is represented by one time within it. integration::ItemUnits supplies
// the periods and the factors. The class starts no threads.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "runtime/integration/answers/moves.hpp"
#include "runtime/integration/canonical/item_units.hpp"

namespace mainstay::answers {

class Packs {
 public:
  struct Size {
    // The pack size is the item's conversion factor at this time. If it is unset, each move uses
    // the factor of its own time.
    std::optional<WallTime> at;
    // True if the size applies only to the remaining stock, because earlier boxes had other sizes.
    bool is_only_of_stock = false;
    // True if the moves suggest that boxes of different sizes were mixed up.
    bool is_doubtful = false;
  };

  // Adds a stock move that happened at `at`. Returns true if that used more memory.
  bool add(const StockMove& move, WallTime at, integration::ItemUnits& units);
  // Returns the size of the lot's packs in this unit. A lot without moves in that unit gets a
  // default Size.
  Size size_of(const std::string& item, const std::string& lot, const std::string& unit,
               integration::ItemUnits& units) const;

 private:
  // The totals of one lot and unit in one period. `arrived` excludes returns and transfers within
  // the plant. `net` is the change in stock, and `has_issues` is true if any goods were moved away.
  struct Flows {
    Decimal arrived, net;
    bool has_issues = false;
    Decimal relabelled;  // The part of `arrived` that had another lot number.
    std::set<std::string> earlier_lots;
  };
  using Periods = std::map<WallTime, Flows>;

  // Returns the periods up to `until` in which boxes arrived from outside the plant. Each period
  // has one conversion factor. Arrivals count for `lots`, and for any lot that was relabelled as
  // one of them.
  std::set<WallTime> arrivals_of(const std::string& item, std::set<std::string> lots,
                                 const std::string& unit, WallTime until) const;

  // By item and lot, and then by unit.
  std::map<std::pair<std::string, std::string>, std::map<std::string, Periods>> lots_;
};

}  // namespace mainstay::answers
