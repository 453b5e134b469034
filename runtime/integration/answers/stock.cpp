// Plans the stock query, adds up the ledger's balances, and turns the holdings into result rows.
// stock.hpp defines the terms.
#include "runtime/integration/answers/stock.hpp"

#include <algorithm>
#include <set>

#include "runtime/base/time_text.hpp"
#include "runtime/record/unit_dimension.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

constexpr Gap unknown_locations_gap{
    "unknown_locations",
    "These locations are left out, because the collection 'locations' does not say where they are"};
constexpr Gap untyped_locations_gap{
    "untyped_locations",
    "The collection 'locations' gives no clear type for these locations, so they count as on hand",
    Effect::excess};

// Removes and returns the first value of a list in which each value ends with a zero byte.
std::string_view take_value(std::string_view& values) {
  const std::string_view value = values.substr(0, values.find('\0'));
  values.remove_prefix(std::min(value.size() + 1, values.size()));
  return value;
}

integration::Amounts sums_by_unit(const integration::DatedAmounts& amounts) {
  integration::Amounts sums;
  for (const auto& one : amounts) increase(sums[one.unit], one.amount);
  return sums;
}

// Returns true if goods were issued in a different unit than they were received in.
bool is_mixed(const integration::DatedAmounts& amounts) {
  if (amounts.size() < 2) return false;
  integration::Amounts sums = sums_by_unit(amounts);
  std::erase_if(sums, [](const auto& one) { return one.second.is_zero(); });
  return sums.size() > 1 &&
         std::ranges::any_of(sums, [](const auto& one) { return one.second.is_negative(); });
}

}  // namespace

Stock::Stock(Asker who, StockQuery query, CutOff cut_off)
    : Question{std::move(who)}, query_{std::move(query)}, cut_off_{std::move(cut_off)} {
  plan_dimensions();
  then_read_locations();
  if (query_.at.empty()) then([this] { return sum_balances(); });
  then([this] { plan_openings(); });
}

void Stock::plan_rows() {
  if (!query_.at.empty()) {
    set("until", string_value(time_text(WallTime{cut_off_.until})));
    set("late", Value::number(late_));
    set("undated", Value::number(undated_));
  }
  if (query_.lists_entries) set("entries", Value::array(std::move(entries_)));
  report_openings();
  then_each(future_, [this](const std::string& id) { take_back(id); });
  then_each(holdings_, [this](auto& one) { add_to_rows(one.first, one.second); });
  then_each(sums_, [this](const auto& sum) {
    if (!sum.second.is_zero()) add_row(row_of(sum.first, sum.second));
  });
  std::set<std::string> subjects;
  for (const auto& [name, value] : query_.filters)
    if (name == "item" || name == "lot") subjects.insert(value);
  then_check_sources({query_.ledger}, subjects);
}

// Fills `dimensions_` from the ledger's declaration and the query's filters and grouping, and sets
// the result's columns.
void Stock::plan_dimensions() {
  std::vector<std::string> columns;
  converts_ = query_.in_base_units || query_.ledger == "stock_moves";
  for (const std::string& name : query_.declaration.dimensions) {
    Dimension one{name,
                  "",
                  record::names_unit(name) || std::ranges::count(query_.by, name) != 0,
                  name == "location",
                  converts_ && name == "item",
                  converts_ && name == "unit"};
    for (const auto& [filtered, value] : query_.filters)
      if (filtered == name) (one.is_location ? area_ : one.wanted) = value;
    if (one.is_kept) columns.push_back(name);
    if (one.is_kept && one.is_location) columns.emplace_back("location_type");
    dimensions_.push_back(std::move(one));
  }
  // Without a dimension named "location", another dimension probably holds the place. Summing
  // over it would offset the stock against its sources, such as suppliers.
  may_net_locations_ =
      !query_.all_locations && std::ranges::none_of(dimensions_, &Dimension::is_location) &&
      std::ranges::any_of(dimensions_,
                          [](const Dimension& one) { return !one.is_kept && one.wanted.empty(); });
  columns.emplace_back("quantity");
  set_columns(columns);
}

// Adds the ledger's current balances to the holdings. Returns true when all are added. A time slice
// ends only between two items, so that goods that are moved between two slices count exactly once.
bool Stock::sum_balances() {
  const std::string& wanted = dimensions_.front().wanted;
  const bool may_pause = dimensions_.front().name == "item";
  std::string item;
  view().scan_balances(query_.ledger, wanted.empty() ? "" : wanted + '\0',
                       std::exchange(after_, {}),
                       [&](std::string_view position, const record::Balance& balance) {
                         const bool is_spent = !spend(row_cost);
                         if (item.empty() || !position.starts_with(item)) {
                           if (is_spent && may_pause && !item.empty()) after_ = item + '\xff';
                           if (!after_.empty()) return false;
                           item = position.substr(0, position.find('\0') + 1);
                         }
                         add_balance(position, balance.quantity);
                         return true;
                       });
  return after_.empty();
}

// Adds one balance. If its item needs a conversion and its factors have changed, the item is
// marked to be summed from its entries instead. A balance has no time by which to choose the
// factor.
void Stock::add_balance(std::string_view position, const Decimal& quantity) {
  Holding* holding = holding_at(position);
  if (holding != nullptr && may_net_locations_ && !quantity.is_zero())
    for (const auto& sum : holding->amounts)
      if (!sum.amount.is_zero() && sum.amount.is_negative() != quantity.is_negative())
        note_netted_locations();
  if (holding != nullptr) add(holding->amounts, quantity, WallTime::max());
  if ((query_.in_base_units || (holding != nullptr && is_mixed(holding->amounts))) &&
      units().has_several_factors(std::string{item_}))
    recounted_.emplace(item_);
}

void Stock::note_netted_locations() {
  may_net_locations_ = false;
  add_gap({"no_locations",
           "These ledgers have no dimension 'location', so sources such as suppliers offset the "
           "stock. Group or filter by the dimension that holds the place"},
          query_.ledger);
}

// Returns the holding to which the balance with the key `position` contributes, and creates it if
// necessary. Returns null if that balance is not part of the result. Also sets `item_` and `unit_`.
Stock::Holding* Stock::holding_at(std::string_view position) {
  std::string location;
  group_.clear();
  item_ = {};
  for (const Dimension& one : dimensions_) {
    const std::string_view value = take_value(position);
    if (!one.wanted.empty() && one.wanted != value) return nullptr;
    if (one.is_location) location = value;
    if (one.is_item) item_ = value;
    if (one.is_unit)
      unit_ = value;
    else if (one.is_kept || one.is_item)
      group_.append(value).push_back('\0');
  }
  if ((!location.empty() || !area_.empty()) && !is_location_included(location)) return nullptr;
  const auto [at, is_new] = holdings_.try_emplace(group_);
  Holding& holding = at->second;
  if (!is_new) return &holding;
  keep(group_.size() + sizeof holding);
  holding.item = item_;
  holding.has_periods = reads_entries_ && units().has_several_factors(holding.item);
  return &holding;
}

void Stock::add(integration::DatedAmounts& amounts, const Decimal& quantity, WallTime period) {
  if (const auto added = add_amount(amounts, {quantity, std::string{unit_}, period}); !added)
    give_up(added.error());
}

// Sums the holding again, using the pack size that applies to each lot.
void Stock::apply_sizes(Holding& holding) {
  holding.amounts.clear();
  const std::string base = units().base_unit(holding.item);
  for (auto& [lot_key, amounts] : holding.lots) {
    spend(parse_cost_factor * row_cost);
    const integration::Amounts sums = sums_by_unit(amounts);
    if (std::ranges::all_of(sums, [](const auto& one) { return one.second.is_zero(); })) continue;
    // Skips a lot whose amounts in different units add up to zero, as when it was repacked and then
    // issued in full.
    if (const auto left = units().total(holding.item, amounts, base);
        sums.size() > 1 && left && left->is_zero())
      continue;
    for (auto& one : amounts) {
      const Packs::Size size = packs_.size_of(holding.item, lot_key.first, one.unit, units());
      if (size.at && !(size.is_only_of_stock && lot_key.second))
        one.at = *size.at;
      else if (size.is_doubtful)
        add_gap(changed_factors_gap, holding.item, lot_key.first);
      unit_ = one.unit;
      add(holding.amounts, one.amount, one.at);
    }
  }
}

// Converts the holding's amounts to one unit. This is the item's base unit, or else the unit with
// the largest amount.
void Stock::convert(Holding& holding) {
  if (holding.has_periods) apply_sizes(holding);
  if (std::ranges::all_of(holding.amounts, [](const auto& one) { return one.amount.is_zero(); }))
    return;
  spend(parse_cost_factor * row_cost);
  const std::string& base = units().base_unit(holding.item);
  const std::string unit =
      !base.empty() ? base
                    : std::ranges::max(holding.amounts, {}, &integration::DatedAmount::amount).unit;
  const auto total = units().total(holding.item, holding.amounts, unit);
  if (total) holding.amounts = {{*total, unit}};
  if (total && !(base.empty() && query_.in_base_units)) return;
  // This call adds a gap if the client may not read the items, which hold the factors.
  may_read("items");
  add_gap({"unconverted_units", "These items have quantities that cannot be converted to one unit"},
          holding.item);
}

// Converts the holding's units if necessary, and adds its quantity in each unit to `sums_`.
// `group` is the holding's key in `holdings_`.
void Stock::add_to_rows(const std::string& group, Holding& holding) {
  if (query_.in_base_units || is_mixed(holding.amounts)) convert(holding);
  // An undated entry that was committed after the cut-off may have happened before it. That is
  // likely if the entry is opening stock, or if a quantity is negative without it.
  bool is_doubtful = holding.lacks_opening;
  for (const integration::DatedAmount& part : holding.amounts) {
    is_doubtful = is_doubtful || part.amount.is_negative();
    std::string_view values = group;
    group_.clear();
    for (const Dimension& one : dimensions_) {
      if (!one.is_kept && !one.is_item) continue;
      const std::string_view value = one.is_unit ? part.unit : take_value(values);
      if (one.is_kept) group_.append(value).push_back('\0');
    }
    if (!part.amount.is_zero()) add_to(sums_[group_], part.amount);
  }
  if (is_doubtful && !holding.undated.empty())
    add_gap({"undated_entries",
             "These entries have no time and arrived later, but may belong to the period"},
            holding.undated);
}

// Returns whether stock at the location is part of the result. It must lie within the requested
// area. Locations outside the plant count only if the query asks for them.
bool Stock::is_location_included(const std::string& location) {
  const auto [at, is_new] = counted_.try_emplace(location);
  if (!is_new) return at->second;
  keep(location.size());
  if (!area_.empty() && !locations().is_within(location, area_)) {
    if (locations().may_be_within(location, area_)) add_gap(unknown_locations_gap, location);
    return false;
  }
  if (query_.all_locations || location == area_ || !is_on_hand(locations().place_of(area_)))
    return at->second = true;
  const Place place = locations().place_of(location);
  if (place == Place::untyped) add_gap(untyped_locations_gap, location);
  return at->second = is_on_hand(place);
}

Value Stock::row_of(std::string_view group, const Decimal& quantity) const {
  Value row = Value::object();
  row.members().reserve(dimensions_.size() + 2);
  for (const Dimension& one : dimensions_) {
    if (!one.is_kept) continue;
    const std::string value{take_value(group)};
    row.set(one.name, string_value(value));
    if (one.is_location) row.set("location_type", string_value(locations().type_of(value)));
  }
  row.set("quantity", quantity_value(quantity));
  return row;
}

Result<QuestionPtr> ask_stock(Asker asker, StockQuery query) {
  const std::vector<std::string>& dimensions = query.declaration.dimensions;
  const auto has = [&](const std::string& name) {
    return std::ranges::count(dimensions, name) != 0;
  };
  std::vector<std::string> named = query.by;
  if (query.in_base_units) named.insert(named.end(), {"item", "unit"});
  std::set<std::string> filtered;
  for (const auto& [name, value] : query.filters) {
    if (value.empty() || !filtered.insert(name).second)
      return fail(Errc::invalid_argument, "the filter for '" + name + "' needs exactly one value");
    named.push_back(name);
  }
  if (const auto unknown = std::ranges::find_if_not(named, has); unknown != named.end())
    return fail(Errc::invalid_argument,
                "the ledger '" + query.ledger + "' has no dimension '" + *unknown + "'");
  if (query.by.empty())
    query.by =
        has("item") && has("location") ? std::vector<std::string>{"item", "location"} : dimensions;
  if (query.lists_entries && (query.at.empty() || asker.wants_csv))
    return fail(Errc::invalid_argument, "'entries' needs 'at', and is not available as CSV");
  CutOff cut_off;
  if (!query.at.empty()) {
    TRY_ASSIGN(cut_off, cut_off_of(query.at, query.zone));
  } else if (!query.zone.empty()) {
    TRY(find_zone(query.zone));
  }
  return QuestionPtr{
      std::make_shared<Stock>(std::move(asker), std::move(query), std::move(cut_off))};
}

}  // namespace mainstay::answers
