// An OwnUnit is a unit code together with its size in the item's base unit, such as {"box", "12"}.
// convert(quantity, from, to, units, rounding) converts a quantity with such a list. Quantities are
// decimal strings.
#include "runtime/integration/canonical/item_factors.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr const char* factor_rows = "hub-states";
constexpr std::size_t replaced_factors_max = 1'000;
constexpr std::size_t factor_items_scanned_max = 2'000, factor_rows_saved_max = 50;
constexpr std::size_t factor_bytes_saved_max = 256U << 10U;

std::string factor_row_key(std::string_view key) {
  return item_factors_prefix + key_part(key);
}

std::vector<OwnUnit> units_in(const record::Record& item) {
  return own_units(json::parse(item.value.view()).value_or(Value{}));
}

bool is_same_factor(const std::string& one, const std::string& other) {
  const auto a = Decimal::parse(one), b = Decimal::parse(other);
  return a && b ? *a == *b : one == other;
}

// Compares two successive versions of an item's units. Adds each factor of `before` that `after`
// changes or lacks to `replaced`, as valid until `time`. Index 0 is the base unit, which is
// skipped.
void add_replaced(const std::vector<OwnUnit>& before, const std::vector<OwnUnit>& after,
                  WallTime time, std::vector<ReplacedFactor>& replaced) {
  for (std::size_t i = 1; i < before.size(); ++i) {
    const auto now = convert("1", before[i].code, before.front().code, after, {});
    if (!now || !is_same_factor(*now, before[i].quantity))
      replaced.push_back({before[i].code, before[i].quantity, before.front().code, time});
  }
}

// Adds the factors that were replaced after the row was saved. It reads the item's history from
// newest to oldest, and compares each version with its successor. It stops at the time that the row
// already covers, which is `factors.through` on entry. For example, if an update at 10:00 changed a
// box from 12 to 10 pieces, it adds "1 box = 12 pieces until 10:00".
void add_from_history(const record::StateReader& view, std::string_view key,
                      const record::Record& item, ItemFactors& factors) {
  const record::TimeState times = record::read_time_state(view);
  WallTime time{Millis{times.time_of(item)}};
  const WallTime saved = std::exchange(factors.through, time);
  // In the scan, `after` and `time` belong to the version that follows the visited one.
  std::vector<OwnUnit> after = factors.current;
  std::vector<ReplacedFactor> found;
  view.scan_history("items", key, item.revision - 1, [&](const record::Record& version) {
    if (time <= saved) return false;
    if (version.tombstone) return true;
    std::vector<OwnUnit> before = units_in(version);
    add_replaced(before, after, time, found);
    after = std::move(before);
    time = WallTime{Millis{times.time_of(version)}};
    return true;
  });
  factors.is_saved = found.empty();
  auto& all = factors.replaced;
  all.insert(all.end(), found.rbegin(), found.rend());
  if (all.size() > replaced_factors_max) all.erase(all.begin(), all.end() - replaced_factors_max);
}

void replaced_factor_fields(json::Fields& f, ReplacedFactor& factor) {
  f("unit", factor.unit);
  f("quantity", factor.quantity);
  f("of", factor.of);
  f("until", factor.until);
}

void item_factors_fields(json::Fields& f, ItemFactors& factors) {
  f("through", factors.through);
  f("replaced", factors.replaced, replaced_factor_fields);
}

}  // namespace

std::vector<OwnUnit> ItemFactors::at(WallTime time) const {
  // Start from the current factors, and undo each replacement that happened after `time`, newest
  // first.
  std::vector<OwnUnit> units = current;
  for (auto old = replaced.rbegin(); old != replaced.rend() && old->until > time; ++old) {
    const std::string base = units.front().code;
    // Express the old factor in the current base unit. If the old unit has since become the base
    // unit, the factor is inverted. For example, "1 box = 4 pieces" becomes "1 piece = 0.25 boxes".
    const bool is_base = old->unit == base;
    Result<std::string> quantity{old->quantity};
    if (is_base)
      quantity = sum_of_quotients({{{"1"}, {old->quantity}}}, {18, Rounding::half_even});
    else if (old->of != base)  // The old factor is in an earlier base unit.
      quantity = convert(old->quantity, old->of, base, units, {});
    const std::string& code = is_base ? old->of : old->unit;
    if (code == base) continue;
    std::erase_if(units, [&code](const OwnUnit& one) { return one.code == code; });
    if (quantity && !is_same_factor(*quantity, "0")) units.push_back({code, *quantity});
  }
  return units;
}

Value to_value(const ItemFactors& factors) {
  return json::write(factors, item_factors_fields);
}

ItemFactors read_factors(const record::StateReader& view, std::string_view key) {
  ItemFactors factors;
  const auto item = view.find_record("items", key);
  if (item && !item->tombstone) factors.current = units_in(*item);
  if (factors.current.empty()) return factors;
  if (const auto row = record::find_value(view, factor_rows, factor_row_key(key)))
    json::read_into(*row, factors, item_factors_fields);
  std::erase_if(factors.replaced,
                [](const ReplacedFactor& one) { return !json::is_number(one.quantity); });
  add_from_history(view, key, *item, factors);
  return factors;
}

std::vector<record::Action> save_some_factors(const record::StateReader& view,
                                              std::string& cursor) {
  std::vector<record::Action> actions;
  std::size_t scanned = 0, bytes = 0;
  const auto save = [&](std::string_view key, const record::Record& item) {
    // A cheap text search skips the items whose earlier versions had no conversion factors.
    bool had_factors = false;
    view.scan_history("items", key, item.revision - 1, [&](const record::Record& version) {
      had_factors = version.value.view().find("conversions") != std::string_view::npos;
      return !had_factors;
    });
    if (const auto factors = had_factors ? read_factors(view, key) : ItemFactors{};
        !factors.is_saved) {
      actions.push_back(record::put_action(factor_rows, factor_row_key(key), to_value(factors)));
      bytes += actions.back().value.size();
    }
    // Setting `cursor` ends the scan, and tells the next call where to continue.
    if (++scanned == factor_items_scanned_max || actions.size() == factor_rows_saved_max ||
        bytes > factor_bytes_saved_max)
      cursor = key;
    return cursor.empty();
  };
  view.scan_records("items", "", std::exchange(cursor, {}), save);
  return actions;
}

Result<record::Command> drop_factor(const record::StateReader& view, std::string_view key,
                                    const OwnUnit& mistyped) {
  ItemFactors factors = read_factors(view, key);
  const auto last = std::find_if(
      factors.replaced.rbegin(), factors.replaced.rend(), [&mistyped](const ReplacedFactor& one) {
        return one.unit == mistyped.code && is_same_factor(one.quantity, mistyped.quantity);
      });
  if (last == factors.replaced.rend())
    return fail(Errc::not_found, "the item '" + std::string{key} + "' has no replaced factor " +
                                     mistyped.code + "=" + mistyped.quantity +
                                     ". If that is its current factor, correct the item first");
  factors.replaced.erase(std::next(last).base());
  return record::guarded_put(view, factor_rows, factor_row_key(key), to_value(factors));
}

}  // namespace mainstay::integration
