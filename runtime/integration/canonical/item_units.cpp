#include "runtime/integration/canonical/item_units.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/mutant.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/mapping/exact.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

namespace {

constexpr const char* item_records = "items";
// The search for systems stops after this many systems, or after this many keys without a system
// prefix.
constexpr std::size_t item_systems_max = 64, bare_item_keys_max = 10'000;

// Returns whether the whole key is the item's code. An imported part number such as "PIC16F84-I/SO"
// contains a slash, but has no system prefix.
bool is_keyed_by_code(std::string_view key, const record::Record& item) {
  std::string quoted;
  json::append_string(quoted, key);
  if (item.value.view().find(quoted) == std::string_view::npos) return false;
  const auto value = json::parse(item.value.view());
  return value && text_of(*value, "item") == key;
}

// Returns the key prefixes of all systems that have items, such as "erp/". The first prefix is "",
// for imported items, whose key is only their code. Other keys are "<system>/<code>".
//
// Each pass of the loop scans to the next key that has a prefix, and then skips all keys with that
// prefix. `is_code` means that the prefix is only the start of an item code with a slash, and thus
// names no system. `bare` counts the keys without a system.
std::vector<std::string> systems_with_items(const record::StateReader& view) {
  std::vector<std::string> systems{""};
  std::size_t bare = 0;
  for (std::string after; systems.size() <= item_systems_max;) {
    std::string next;
    bool is_code = false;
    view.scan_records(item_records, "", after,
                      [&](std::string_view key, const record::Record& item) {
                        next = system_prefix(key);
                        is_code = !next.empty() && is_keyed_by_code(key, item);
                        return next.empty() && ++bare < bare_item_keys_max;
                      });
    if (next.empty() || (is_code && ++bare >= bare_item_keys_max)) break;
    after = next + '\xff';  // Skips all keys with this prefix, as UTF-8 never contains 0xff.
    if (!is_code) systems.push_back(std::move(next));
  }
  return systems;
}

// Returns the item's key in a system. Imported items have no system, and use the unescaped code as
// their key.
std::string item_key_in(const std::string& system, const std::string& item) {
  return system.empty() ? item : system + key_part(item);
}

// Returns whether `all` contains each factor of `some`. The comparison is rounded, because a
// fraction such as a twelfth is stored rounded.
bool covers_factors(const std::vector<OwnUnit>& all, const std::vector<OwnUnit>& some) {
  return std::ranges::all_of(some, [&](const OwnUnit& one) {
    const auto ratio =
        convert(one.quantity, some.front().code, one.code, all, {12, Rounding::half_even});
    return ratio && Decimal::parse(*ratio).value_or(Decimal{}) == Decimal{1, 0};
  });
}

// Adds the value of each string field `item` in the JSON text. Searching the text is much faster
// than parsing each order.
void add_item_codes(std::string_view stored, std::set<std::string, std::less<>>& codes) {
  constexpr std::string_view field = "\"item\"";
  for (std::size_t at = stored.find(field); at != stored.npos; at = stored.find(field, at)) {
    at += field.size();
    const std::size_t begin = stored.find_first_not_of(" \t\r\n:", at);
    if (begin == stored.npos || stored[begin] != '"') continue;
    for (at = begin + 1; at < stored.size() && stored[at] != '"';) at += stored[at] == '\\' ? 2 : 1;
    const std::string_view code = stored.substr(begin + 1, at - begin - 1);
    if (code.find('\\') == code.npos) {
      if (!codes.contains(code)) codes.emplace(code);
    } else if (const auto unescaped = json::parse(stored.substr(begin, code.size() + 2))) {
      codes.insert(unescaped->text());
    }
  }
}

}  // namespace

Result<void> add_amount(DatedAmounts& amounts, DatedAmount more) {
  for (DatedAmount& one : amounts) {
    if (one.at != more.at || one.unit != more.unit) continue;
    TRY_ASSIGN(one.amount, one.amount.plus(more.amount));
    return {};
  }
  amounts.push_back(std::move(more));
  return {};
}

WallTime fact_time(std::string_view stated, const record::Record& stored) {
  const WallTime committed{Millis{stored.stamp.millis}};
  return stated.empty() ? committed : std::min(committed, time_of(stated).value_or(committed));
}

WallTime fact_time(const json::Value& fact, const record::Record& stored) {
  const json::Value* data = fact.find("data");
  std::string stated;
  for (const char* name : {"shipped_at", "delivered_at", "received_at", "time"})
    if (stated.empty()) stated = text_of(data != nullptr ? *data : fact, name);
  return fact_time(std::string_view{stated}, stored);
}

ItemUnits::ItemUnits(const record::StateReader& view, std::string_view key, bool uses_factors)
    : view_{&view}, key_{key}, system_{system_prefix(key)}, uses_factors_{uses_factors} {}

void ItemUnits::use_view(const record::StateReader& view, std::string_view key) {
  view_ = &view;
  key_ = key;
  system_ = system_prefix(key);
}

bool ItemUnits::is_own_item(const std::string& item,
                            const std::vector<std::string>& ordered) const {
  const auto exists_in = [&](const std::string& system, const std::string& code) {
    const auto found = view_->find_record(item_records, item_key_in(system, code));
    return found && !found->tombstone;
  };
  if (exists_in(system_, item) || exists_in("", item)) return true;
  return std::ranges::any_of(systems_with_items(*view_), [&](const std::string& system) {
    return exists_in(system, item) && std::ranges::any_of(ordered, [&](const std::string& one) {
             return exists_in(system, one);
           });
  });
}

bool ItemUnits::is_ordered_item(const std::string& orders, const std::string& item) const {
  const bool is_read = ordered_items_.contains(orders);
  auto& codes = ordered_items_[orders];
  if (!is_read)
    view_->scan_records(orders, "", "", [&codes](std::string_view, const record::Record& order) {
      if (!order.tombstone) add_item_codes(order.value.view(), codes);
      return true;
    });
  return codes.contains(item);
}

const ItemFactors& ItemUnits::factors_of(const std::string& item) {
  const auto [at, is_new] = items_.try_emplace(system_ + '\0' + item);
  ItemFactors& best = at->second;
  if (!is_new || item.empty() || !uses_factors_) return best;
  if (!system_.empty()) best = read_factors(*view_, item_key_in(system_, item));
  if (!best.current.empty()) return best;
  // The record's own system lacks the item. Use the system that knows the most units of it. If the
  // factors of two systems contradict each other, use none.
  if (!systems_) systems_ = systems_with_items(*view_);
  for (const std::string& system : *systems_) {
    ItemFactors other = read_factors(*view_, item_key_in(system, item));
    if (other.current.size() > best.current.size()) std::swap(best, other);
    if (!covers_factors(best.current, other.current)) return best = {};
  }
  return best;
}

const std::string& ItemUnits::base_unit(const std::string& item) {
  static const std::string unknown;
  const std::vector<OwnUnit>& units = factors_of(item).current;
  return units.empty() ? unknown : units.front().code;
}

bool ItemUnits::has_several_factors(const std::string& item) {
  return !factors_of(item).replaced.empty();
}

WallTime ItemUnits::period_of(const std::string& item, WallTime at) {
  for (const ReplacedFactor& one : factors_of(item).replaced)
    // The period is represented by its last millisecond.
    if (at < one.until) return one.until - Millis{1};
  return WallTime::max();
}

Result<Decimal> ItemUnits::total(const std::string& item, const DatedAmounts& amounts,
                                 const std::string& unit) {
  // `same` sums up the amounts that need no conversion. `others` collects the remaining amounts as
  // exact fractions, so that their sum is rounded at most once.
  Decimal same;
  std::vector<Quotient> others;
  bool has_fraction = false;
  for (const auto& [amount, from, at] : amounts) {
    if (from.empty() || unit.empty() || from == unit) {
      TRY_ASSIGN(same, same.plus(amount));
      continue;
    }
    if (amount.is_zero()) continue;
    std::vector<OwnUnit> own = factors_of(item).at(at);
    // This is a planted bug for mutation testing. MUTANT() is false in a normal build.
    if (MUTANT(rule_units_not_converted))
      for (OwnUnit& one : own) one.quantity = "1";
    // A factor that uses all 18 decimal places is a rounded fraction, such as a twelfth, unless it
    // is only padded with zeros. The result is then rounded to six places, so that twelve twelfths
    // give 1.
    for (const OwnUnit& one : own)
      if (const auto point = one.quantity.find('.');
          point != std::string::npos && !one.quantity.ends_with("000000"))
        has_fraction = has_fraction || one.quantity.size() - point > Decimal::scale_max;
    auto converted = quotient_of(amount.to_string(), from, unit, own);
    if (!converted)
      return fail(Errc::invalid_argument,
                  fmt::format("{} {} of item '{}' cannot be converted to the unit {}: {}",
                              amount.to_string(), from, item, unit, converted.error().message));
    others.push_back(*std::move(converted));
  }
  if (others.empty()) return same;
  // Try the exact sum first. If it has no finite decimal form, or if a factor is itself rounded,
  // round it to six places.
  auto digits = sum_of_quotients(others, {});
  if (!digits || has_fraction) digits = sum_of_quotients(others, {6, Rounding::half_even});
  if (!digits) return Failure{digits.error()};
  TRY_ASSIGN(const Decimal converted, Decimal::parse(*digits));
  return same.plus(converted);
}

Result<Decimal> ItemUnits::sum(const std::string& item, const Amounts& amounts,
                               const std::string& unit) {
  DatedAmounts current;
  for (const auto& [from, amount] : amounts) current.push_back({amount, from});
  return total(item, current, unit);
}

}  // namespace mainstay::integration
