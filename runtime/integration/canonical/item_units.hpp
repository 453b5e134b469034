// Converts quantities when they are read, by the table of units and by the factors that an item had
// at the time (item_factors.hpp). Records keep the unit that their sender used. One thread.
#pragma once

#include <map>
#include <optional>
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

// What was said of one thing, by unit; "": in the unit of who asks.
using Amounts = std::map<std::string, Decimal>;

struct DatedAmount {
  Decimal amount;
  std::string unit;
  WallTime at = WallTime::max();  // The default selects the current factors.
};
using DatedAmounts = std::vector<DatedAmount>;

// Adds to the element with the same unit and time. Errors: invalid_argument (more than 38 digits).
Result<void> add_amount(DatedAmounts& amounts, DatedAmount more);

// The time whose factors apply to a fact: the time that it states, but at most that of its commit.
WallTime fact_time(std::string_view stated, const record::Record& stored);
// The same for a shipment, a receipt, a production report or a stock move.
WallTime fact_time(const json::Value& fact, const record::Record& stored);

class ItemUnits {
 public:
  // `key` belongs to the record that the quantities count for, or is empty. The item of that
  // record's system comes first. The items of other systems apply if they agree with each other.
  // Without `uses_factors`, only the table of units applies. The view must outlive its use.
  ItemUnits(const record::StateReader& view, std::string_view key, bool uses_factors = true);

  // Continues with another view or record, and keeps the items that it has read.
  void look_at(const record::StateReader& view, std::string_view key = {});

  // Whether the record's own system has this item, or another system that also has one of
  // `ordered`.
  bool is_own_item(const std::string& item, const std::vector<std::string>& ordered) const;
  // The unit in which the item is counted, or "" if that is unknown.
  const std::string& base_unit(const std::string& item);
  // Whether a factor has been replaced, so that a balance cannot be converted as a whole.
  bool has_several_factors(const std::string& item);
  // Returns one and the same time for all times at which the item had the same factors.
  WallTime period_of(const std::string& item, WallTime at);

  // Adds exactly. A result that has no finite decimal form is rounded once, to six places.
  // Errors: invalid_argument (a factor is missing; more than 38 digits).
  Result<Decimal> total(const std::string& item, const DatedAmounts& amounts,
                        const std::string& unit);
  // The same with the current factors.
  Result<Decimal> sum(const std::string& item, const Amounts& amounts, const std::string& unit);

 private:
  const ItemFactors& factors_of(const std::string& item);

  const record::StateReader* view_;
  std::string system_;  // "erp/"; "" where keys name none
  bool uses_factors_;
  std::optional<std::vector<std::string>> systems_;     // All that have items.
  std::unordered_map<std::string, ItemFactors> items_;  // By `system_`, a zero byte and the code.
};

}  // namespace mainstay::integration
