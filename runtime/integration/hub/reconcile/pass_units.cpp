// The part of ReconcilePass that compares stock balances for which the two sides use different
// units or different levels of locations. For example, the hub ("here") may hold 2 boxes and 5
// pieces in two bins, while the external system ("there") reports 25 pieces for the warehouse.
//
// A "group" is the key of one balance, made of its dimensions. A "family" is the set of balances
// that differ only in their unit. merge_units() converts each family that disagrees to one unit.
//
// The functions use these members:
//
//   what_              the reconciliation's definition, which names the ledger
//   dimensions_        the dimensions that the external system reports; unset if it has
//                      reported no balance
//   sums_              both sides of each balance, by group; `parts` splits the hub's side by unit
//   waiting_           the groups whose difference a change in transit may explain
//   waiting_families_  the families of these groups
#include <algorithm>
#include <utility>

#include "runtime/integration/canonical/warehouses.hpp"
#include "runtime/integration/hub/reconcile/pass.hpp"

namespace mainstay::integration {

namespace {

std::string dimension_in(const record::Dimensions& dimensions, std::string_view wanted) {
  for (const auto& [name, value] : dimensions)
    if (name == wanted) return value;
  return {};
}

// Returns false if the ledger entry certainly names none of the items. This text search avoids
// parsing most entries. A code with an escape sequence counts as a possible match.
bool may_name_item(std::string_view entry, const std::set<std::string>& items) {
  constexpr std::string_view field = R"("item":")";
  for (std::size_t at = entry.find(field); at != entry.npos; at = entry.find(field, at)) {
    at += field.size();
    const std::string code{entry.substr(at, entry.find('"', at) - at)};
    if (items.contains(code) || code.find('\\') != code.npos) return true;
  }
  return false;
}

}  // namespace

// Finds the bins whose stock is compared as part of their warehouse. This applies if the external
// system reports a warehouse but none of its bins.
void ReconcilePass::find_warehouses(const record::StateReader& view) {
  if (!dimensions_ || !dimensions_->contains("location")) return;
  warehouses_ = warehouses_by_location(view);
  std::set<std::string> undivided = locations_;
  for (const auto& [bin, warehouse] : warehouses_)
    if (locations_.contains(bin)) undivided.erase(warehouse);
  std::erase_if(warehouses_,
                [&undivided](const auto& one) { return !undivided.contains(one.second); });
}

// Returns the warehouse for a bin that is compared as part of it, and otherwise `value`.
const std::string& ReconcilePass::compared_as(const std::string& dimension,
                                              const std::string& value) const {
  const auto found = dimension == "location" ? warehouses_.find(value) : warehouses_.end();
  return found == warehouses_.end() ? value : found->second;
}

// Returns whether a balance is compared at all. The definition has two filters: `where_` selects
// balances, and `except_` excludes them. The free function takes_part() applies the filters that it
// is given, here only `except_`, to the balance's own bin. The member takes_part() then applies
// both filters, with the bin replaced by its warehouse if it is compared as part of that. `except_`
// can thus name either.
bool ReconcilePass::takes_part_at(const record::Dimensions& dimensions) const {
  json::Value value = json::Value::object();
  for (const auto& [name, text] : dimensions) value.set(name, json::Value::string(text));
  if (!integration::takes_part(value, {}, except_)) return false;
  for (const auto& [name, text] : dimensions)
    value.set(name, json::Value::string(compared_as(name, text)));
  return takes_part(value);
}

// Returns the balance's group without its unit. Returns "" if the comparison is not by item,
// because conversion factors belong to an item.
std::string ReconcilePass::family_of(record::Dimensions dimensions) const {
  if (dimension_in(dimensions, "item").empty() || (dimensions_ && !dimensions_->contains("item")))
    return "";
  std::erase_if(dimensions, [](const auto& one) { return one.first == "unit"; });
  return group_of(dimensions);
}

ReconcilePass::Sum& ReconcilePass::sum_at(const record::Dimensions& dimensions) {
  const auto [at, is_new] = sums_.try_emplace(group_of(dimensions));
  Sum& sum = at->second;
  if (!is_new) return sum;
  sum.family = family_of(dimensions);
  sum.item = dimension_in(dimensions, "item");
  if (!dimensions_ || dimensions_->contains("unit")) sum.unit = dimension_in(dimensions, "unit");
  return sum;
}

// Marks a balance (a stock "position") as affected by a change in transit, so that its difference
// is not reported yet. Its family is marked too, because merge_units() may merge the balance into
// one with another unit.
void ReconcilePass::position_waits(const record::Dimensions& dimensions) {
  waiting_.insert(group_of(dimensions));
  if (std::string family = family_of(dimensions); !family.empty())
    waiting_families_.insert(std::move(family));
}

// Sums the ledger entries of `items` by family. The conversion factors of these items have changed
// over time, so each amount is kept with the period in which it was booked.
void ReconcilePass::sum_entries(const record::StateReader& view, const std::set<std::string>& items,
                                ItemUnits& units,
                                std::map<std::string, DatedAmounts>& families) const {
  const auto add = [&](const record::Dimensions& end, const Decimal& quantity, WallTime time) {
    const std::string item = dimension_in(end, "item");
    const auto family = families.find(family_of(end));
    if (!items.contains(item) || family == families.end() || !takes_part_at(end)) return;
    const DatedAmount amount{quantity, dimension_in(end, "unit"), units.period_of(item, time)};
    if (!add_amount(family->second, amount)) family->second.push_back(amount);
  };
  view.scan_records(what_.collection, "", "", [&](std::string_view key, const auto& stored) {
    if (!may_name_item(stored.value.view(), items)) return true;
    if (const auto entry = record::parse_entry(*ledger_, key, stored.value.view())) {
      // Skip an entry that is later than the time for which the balances are compared.
      if (is_later_entry(entry->data, stored)) return true;
      // fact_time() returns the time whose conversion factors apply: the entry's stated time, but
      // no later than its commit. A reversal uses its original's time, so that it cancels the same
      // amount.
      const auto original =
          entry->reverses ? view.find_record(what_.collection, *entry->reverses) : std::nullopt;
      const WallTime time =
          original
              ? fact_time(json::parse(original->value.view()).value_or(json::Value{}), *original)
              : fact_time(entry->data, stored);
      add(entry->from, entry->quantity.negated(), time);
      add(entry->to, entry->quantity, time);
    }
    return true;
  });
}

// Merges balances that differ only in their unit into one, in the external system's unit. If that
// system reports no unit, the item's base unit is assumed.
Result<void> ReconcilePass::merge_family(const std::vector<Sums::iterator>& members,
                                         const DatedAmounts& here, ItemUnits& units) {
  // The merged balance is kept in the first of these balances that the external system has
  // reported, or else in the first of them. Only a reported balance has an `id`.
  const auto stated =
      std::ranges::find_if(members, [](const auto& one) { return !one->second.id.empty(); });
  Sum& sum = (stated == members.end() ? members.front() : *stated)->second;
  const std::string unit = sum.unit.empty() ? units.base_unit(sum.item) : sum.unit;
  DatedAmounts there;
  for (const auto& one : members) there.push_back({one->second.there, one->second.unit});
  TRY_ASSIGN(const Decimal ours, units.total(sum.item, here, unit));
  TRY_ASSIGN(const Decimal theirs, units.total(sum.item, there, unit));
  TRY_ASSIGN(const Decimal rest, ours.minus(theirs));
  // A tiny difference is ignored, because a conversion can give more digits than the ledger and the
  // external system keep.
  const Decimal smallest{1, std::max<unsigned>(ledger_->scale, 6)};
  sum.here = std::max(rest, rest.negated()) < smallest ? theirs : ours;
  sum.there = theirs;
  for (const auto& one : members) {
    sum.revision = std::max(sum.revision, one->second.revision);
    if (&one->second != &sum) sums_.erase(one);
  }
  return {};
}

// Merges each family in which a balance disagrees. `here` collects the hub's amounts of these
// families in one of two ways:
//
//   - Normally, the amounts are the `parts` of the family's balances.
//   - If the item's conversion factors have changed over time, the balances are not enough, because
//     each entry needs the factor of its own time. sum_entries() then reads the ledger's entries.
void ReconcilePass::merge_units(const record::StateReader& view) {
  if (std::ranges::count(ledger_->dimensions, "unit") == 0) return;
  std::map<std::string, DatedAmounts> here;
  for (const auto& [group, sum] : sums_)
    if (sum.here != sum.there && !sum.family.empty()) here.try_emplace(sum.family);
  ItemUnits units{view, ""};
  std::map<std::string, std::vector<Sums::iterator>> families;
  std::set<std::string> items_with_changed_factors;
  for (auto at = sums_.begin(); at != sums_.end(); ++at) {
    const Sum& sum = at->second;
    const auto amounts = here.find(sum.family);
    if (amounts == here.end()) continue;
    families[sum.family].push_back(at);
    if (units.has_several_factors(sum.item))
      items_with_changed_factors.insert(sum.item);
    else
      amounts->second.insert(amounts->second.end(), sum.parts.begin(), sum.parts.end());
  }
  if (!items_with_changed_factors.empty())
    sum_entries(view, items_with_changed_factors, units, here);
  // If a conversion factor is missing, each unit remains a separate discrepancy.
  for (const auto& [family, members] : families)
    static_cast<void>(merge_family(members, here[family], units));
}

}  // namespace mainstay::integration
