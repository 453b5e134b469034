// Converts quantities between units when they are read. It uses the standard table of units and the
// factors that the item had at the time (item_factors.hpp). Records keep the unit that their sender
// used. An ItemUnits object is not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/integration/canonical/item_factors.hpp"
#include "runtime/integration/mapping/own_units.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Quantities of one item, keyed by unit. The key "" stands for whichever unit the caller requests.
using Amounts = std::map<std::string, Decimal>;

struct DatedAmount {
  Decimal amount;
  std::string unit;
  WallTime at = WallTime::max();  // The default selects the current factors.
};
using DatedAmounts = std::vector<DatedAmount>;

// Adds `more` to the element with the same unit and time, or appends it. Errors: invalid_argument
// (the sum has more than 38 digits).
Result<void> add_amount(DatedAmounts& amounts, DatedAmount more);

// Returns the time whose conversion factors apply to a record. This is the time that the record
// states, but no later than its commit time.
WallTime fact_time(std::string_view stated, const record::Record& stored);
// Calls the overload above with the time that `fact` states. `fact` is a shipment, a receipt, a
// production report or a stock move.
WallTime fact_time(const json::Value& fact, const record::Record& stored);

class ItemUnits {
 public:
  // `key` is the key of the record that the quantities belong to, or is empty. Items are first
  // looked up in that record's system. Items of other systems are used only if their factors agree
  // with each other. If `uses_factors` is false, only the table of units applies. The view must
  // stay valid while it is in use.
  ItemUnits(const record::StateReader& view, std::string_view key, bool uses_factors = true);

  // Switches to another view or record, and keeps the cached items.
  void use_view(const record::StateReader& view, std::string_view key = {});
  const record::StateReader& view() const { return *view_; }
  const std::string& key() const { return key_; }

  // Returns whether `item` has a record in the system of `key`, or is an imported item without a
  // system. An item of another system also counts if that system has one of the item codes in
  // `ordered`.
  bool is_own_item(const std::string& item, const std::vector<std::string>& ordered) const;
  // Returns whether any record of `orders`, which names a collection, has the item. The first call
  // reads the whole collection.
  bool is_ordered_item(const std::string& orders, const std::string& item) const;
  // The unit in which the item is counted, or "" if that is unknown.
  const std::string& base_unit(const std::string& item);
  // Returns whether any factor of the item has been replaced. A balance then cannot be converted
  // with a single factor.
  bool has_several_factors(const std::string& item);
  // Returns the last millisecond of the period around `at` in which the item's factors did not
  // change, or WallTime::max() for the current period. Amounts with the same result use the same
  // factors.
  WallTime period_of(const std::string& item, WallTime at);

  // Returns the exact sum of the amounts in `unit`. A result that has no finite decimal form is
  // rounded once, to six places. Errors: invalid_argument (a factor is missing, or the sum has more
  // than 38 digits).
  Result<Decimal> total(const std::string& item, const DatedAmounts& amounts,
                        const std::string& unit);
  // Does the same as total(), with the current factors.
  Result<Decimal> sum(const std::string& item, const Amounts& amounts, const std::string& unit);

 private:
  // Returns the item's factors from the cache, or reads them. They are empty for an unknown item.
  const ItemFactors& factors_of(const std::string& item);

  const record::StateReader* view_;
  std::string key_;
  std::string system_;  // The key prefix, such as "erp/". It is empty if the key names no system.
  bool uses_factors_;
  // The key prefixes of all systems that have items, read on first use.
  std::optional<std::vector<std::string>> systems_;
  // The cache. Its key is `system_`, a zero byte and the item code.
  std::unordered_map<std::string, ItemFactors> items_;
  // The item codes that occur in each collection of orders, read on first use.
  mutable std::map<std::string, std::set<std::string, std::less<>>> ordered_items_;
};

}  // namespace mainstay::integration
