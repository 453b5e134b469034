// The stock query. Current stock comes from the ledger's balances, and past stock from its entries.
// Quantities are added per item and unit, then converted, then added up to the result rows.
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
#include <algorithm>
#include <chrono>
#include <unordered_map>
#include <unordered_set>

#include "runtime/answers/cut_off.hpp"
#include "runtime/answers/moves.hpp"
#include "runtime/answers/packs.hpp"
#include "runtime/answers/questions.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/item_units.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

// Removes and returns the first value of a list in which each value ends with a zero byte.
std::string_view take_value(std::string_view& values) {
  const std::string_view value = values.substr(0, values.find('\0'));
  values.remove_prefix(std::min(value.size() + 1, values.size()));
  return value;
}

class Stock final : public Question {
 public:
  Stock(Asker who, StockQuery query, CutOff cut_off)
      : Question{std::move(who)}, query_{std::move(query)}, cut_off_{std::move(cut_off)} {
    plan_dimensions();
    then_scan("locations", [this](std::string_view key, const record::Record& record) {
      keep(key.size());
      locations_.add(Raw{record.value.view()});
    });
    if (query_.at.empty()) then([this] { return sum_balances(); });
    then([this] {
      if (!query_.at.empty() || !recounted_.empty()) plan_entries();
      plan_rows();
      return true;
    });
  }

 private:
  // A result row's dimension values, in the format of a position, and a quantity for that row.
  using Sum = std::pair<std::string, Decimal>;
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
    // With `has_periods`, the amounts by lot and by whether their location is outside the plant.
    std::map<std::pair<std::string, bool>, integration::DatedAmounts> lots;
    std::string undated;  // An undated entry that was committed after the cut-off.
    // True if that entry is opening stock.
    bool lacks_opening = false;
    // True if the holding has opening stock, or entries that no adapter posted.
    bool is_loaded = false;
    // The times of the earliest ordinary entry and of the latest opening stock.
    Millis first_move = Millis::max(), last_opening = Millis::min();
  };
  // The earliest dated entry of opening stock for one lot at one location.
  struct Opening {
    Millis time = Millis::max();
    record::Revision revision = 0;
    // True if an adapter posted the entry. Such entries have the field `data.origin`.
    bool is_from_hub = false;
    // The net quantity of the entries dated before this one, and the ID of one of them to report.
    Decimal stock_before = {};
    std::string earlier_move = {};
  };
  using Holdings = std::unordered_map<std::string, Holding>;

  integration::ItemUnits& units() {
    if (!units_) units_.emplace(view(), "", asker().may_see("items"));
    units_->use_view(view());
    return *units_;
  }

  void plan_rows() {
    sums_.reserve(order_.size());
    then_each(order_, [this](Holdings::value_type* one) { add_to_rows(one->first, one->second); });
    then([this] {
      add_up_rows();
      return true;
    });
    then_each(sums_, [this](const Sum& sum) {
      if (!sum.second.is_zero()) add_row(row_of(sum));
    });
    std::set<std::string> subjects;
    for (const auto& [name, value] : query_.filters)
      if (name == "item" || name == "lot") subjects.insert(value);
    then_check_sources({query_.ledger}, subjects);
  }

  void plan_dimensions() {
    std::vector<std::string> columns;
    converts_ = query_.in_base_units || query_.ledger == "stock_moves";
    for (const std::string& name : query_.declaration.dimensions) {
      Dimension one{name,
                    "",
                    names_unit(name) || std::ranges::count(query_.by, name) != 0,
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
        std::ranges::any_of(
            dimensions_, [](const Dimension& one) { return !one.is_kept && one.wanted.empty(); });
    columns.emplace_back("quantity");
    set_columns(columns);
  }

  // Adds the ledger's current balances to the holdings. Returns true when all are added. A time
  // slice ends only between two items, so that goods that move meanwhile count exactly once.
  bool sum_balances() {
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
  void add_balance(std::string_view position, const Decimal& quantity) {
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

  // Schedules two scans of the ledger's entries. The first finds the reversals, and the second adds
  // up the quantities. Entries are immutable, so every time slice reads the same entries up to
  // `revision_`.
  void plan_entries() {
    revision_ = view().counters().revision;
    times_ = record::read_time_state(view());
    for (auto& [group, holding] : holdings_) {
      holding.has_periods = recounted_.contains(holding.item);
      if (holding.has_periods) holding.amounts.clear();
    }
    reads_entries_ = true;
    then_scan(query_.ledger, [this](std::string_view id, const record::Record& entry) {
      if (entry.revision <= revision_ && reversals_.add(view(), query_.ledger, id, entry))
        keep(row_cost);
    });
    then_scan(query_.ledger, [this](std::string_view id, const record::Record& entry) {
      if (entry.revision > revision_) return;
      move_.read(entry.value.view());
      original_ = reversals_.original_of(view(), query_.ledger, id);
      if (converts_) note_commit(entry);
      if (query_.at.empty())
        recount_entry(entry);
      else
        sum_entry(id, entry);
    });
    if (query_.at.empty()) return;
    then([this] {
      set("until", string_value(time_text(WallTime{cut_off_.until})));
      set("late", Value::number(late_));
      set("undated", Value::number(undated_));
      if (may_precede_opening_) plan_earlier_moves();
      return true;
    });
  }

  // Remembers when the first entry of the current item was committed.
  void note_commit(const record::Record& entry) {
    const WallTime time{Millis{times_.time_of(entry)}};
    const auto [first, is_new] = first_commits_.try_emplace(move_.dimension("to", "item"), time);
    if (is_new) keep(first->first.size());
    first->second = std::min(first->second, time);
  }

  // Passes the current entry to `packs_`, which determines the pack size of each lot.
  void note_packs(const record::Record& entry) {
    if (!converts_ || !units().has_several_factors(move_.dimension("to", "item"))) return;
    const record::Record& fact = original_ ? *original_ : entry;
    const WallTime at = integration::fact_time(Raw{fact.value.view()}["data"]["time"].text(), fact);
    if (packs_.add(move_, at, locations_, units())) keep(row_cost);
  }

  void recount_entry(const record::Record& entry) {
    if (recounted_.contains(move_.dimension("to", "item"))) note_packs(entry);
    for (const char* end : {"from", "to"})
      if (recounted_.contains(move_.dimension(end, "item"))) add_end(end, entry);
  }

  // Adds one end of the current entry. Returns null if that end is not part of the result.
  Holding* add_end(std::string_view end, const record::Record& entry) {
    Holding* holding = holding_at(position_at(end));
    if (holding == nullptr) return nullptr;
    WallTime period = WallTime::max();
    const Decimal change = end == "to" ? move_.quantity() : move_.quantity().negated();
    if (holding->has_periods) {
      // A reversal uses its original's factor, so that it cancels the same number of pieces.
      const record::Record& fact = original_ ? *original_ : entry;
      const Raw data = Raw{fact.value.view()}["data"];
      period = units().period_of(holding->item, integration::fact_time(data["time"].text(), fact));
      if (!data["origin"].is_object() || data["reason"].text() == "opening")
        holding->is_loaded = true;
      auto& part =
          holding->lots[{move_.dimension(end, "lot"),
                         is_outside(locations_.type_of(move_.dimension(end, "location")))}];
      if (part.empty()) keep(2 * sizeof(integration::DatedAmount));
      add(part, change, period);
    }
    add(holding->amounts, change, period);
    return holding;
  }

  // Returns true if the current entry affects the result, is not a reversal, and is not fully
  // reversed. Only such entries are reported in gaps.
  bool is_in_force(std::string_view id) {
    return !reversals_.is_out_of_force(id, move_.quantity()) &&
           (holding_at(position_at("from")) != nullptr || holding_at(position_at("to")) != nullptr);
  }

  // Returns the entry's stated time, if any. A plain date is interpreted in the plant's time zone.
  std::optional<TimeParts> time_of_entry(std::string_view id, Raw data) {
    if (query_.by_commit_time) return std::nullopt;
    Raw given, day;
    data.fields([&](std::string_view name, Raw value) {
      if (name == "time") given = value;
      if (name == "extension") day = value["day"];
    });
    if (auto date = day.is_string() ? time_parts_of(day.text()) : std::nullopt) return date;
    auto time = time_parts_of(given.text());
    const auto is_set = [](Raw field) {
      return !field.source().empty() && field.source() != "null";
    };
    if (!time && (is_set(given) || is_set(day)) && is_in_force(id))
      add_gap(
          {"unreadable_times", "These entries have an invalid time and count from their commit"},
          id);
    // Earlier versions of the example mappings stored a plain date as midnight UTC, and also set
    // the field `original`. Such a time is read as a local date if the ID of the entry's origin
    // starts with "stock.move,". Otherwise it stays UTC, and a gap is added if the difference
    // affects the result.
    if (!time || !given.source().ends_with("T00:00:00Z\"") || !data["original"].is_object())
      return time;
    TimeParts local = *time;
    local.zone.clear();
    if (data["origin"]["id"].text().starts_with("stock.move,")) return local;
    if ((cut_off_.moment_of(local) < cut_off_.until) != (time->unix_time() < cut_off_.until) &&
        is_in_force(id))
      add_gap({"ambiguous_days",
               "These entries are dated midnight UTC, which may stand for a day in the time zone "
               "of the plant"},
              id);
    return time;
  }

  // Adds the current entry if it happened before the cut-off. An entry counts from its stated time,
  // or else from its commit. A reversal without a time counts from the time of its original.
  void sum_entry(std::string_view id, const record::Record& entry) {
    const Millis committed{static_cast<Millis::rep>(times_.time_of(entry))};
    auto time = time_of_entry(id, move_.field("data"));
    const Millis posted = original_ && !query_.by_commit_time
                              ? Millis{static_cast<Millis::rep>(times_.time_of(*original_))}
                              : committed;
    if (original_) {
      const auto own = time_of_entry(id, Raw{original_->value.view()}["data"]);
      // If the original has no time, its reversal must not count before the original's commit.
      if (!time || (!own && posted >= cut_off_.until)) time = own;
    }
    if ((time ? cut_off_.moment_of(*time) : posted) >= cut_off_.until) {
      if (!time && !query_.by_commit_time) note_undated(id);
      return;
    }
    note_packs(entry);
    if (may_net_locations_)
      if (const Holding* source = holding_at(position_at("from"));
          source != nullptr && source == holding_at(position_at("to")))
        note_netted_locations();
    Holding *source = add_end("from", entry), *target = add_end("to", entry);
    if (source == nullptr && target == nullptr) return;
    if (time && query_.ledger == "stock_moves")
      note_opening_times(id, entry, *time, source, target);
    late_ += committed >= cut_off_.until ? 1 : 0;
    undated_ += time ? 0 : 1;
  }

  std::string lot_location(const char* end) const {
    return move_.dimension(end, "item") + '\0' + move_.dimension(end, "lot") + '\0' +
           move_.dimension(end, "location");
  }

  // Returns the latest moment that `time` can mean. Exactly midnight may stand for the whole day.
  Millis latest_moment(const TimeParts& time) const {
    constexpr Millis day = std::chrono::days{1};
    return cut_off_.moment_of(time) +
           (time.unix_time() % day == Millis{0} ? day - Millis{1} : Millis{0});
  }

  // Records the times of opening stock and of other entries, to detect entries that are dated
  // before the opening stock.
  void note_opening_times(std::string_view id, const record::Record& entry, const TimeParts& time,
                          Holding* source, Holding* target) {
    const Raw data = move_.field("data");
    const bool is_opening = data["reason"].text() == "opening";
    if (is_opening && target != nullptr && is_in_force(id)) {
      const Millis at = cut_off_.moment_of(time);
      const auto [first, is_new] = openings_.try_emplace(lot_location("to"));
      if (is_new) keep(first->first.size());
      if (at < first->second.time) first->second = {at, entry.revision, data["origin"].is_object()};
      target->last_opening = std::max(target->last_opening, at);
    }
    for (Holding* one : {source, target}) {
      if (one == nullptr) continue;
      if (!is_opening) one->first_move = std::min(one->first_move, latest_moment(time));
      may_precede_opening_ = may_precede_opening_ || one->first_move < one->last_opening;
    }
  }

  // Reports entries that are dated before the opening stock. The opening stock probably includes
  // them, so they would count twice. Nothing is reported if an adapter posted whichever of the two
  // was committed later, because a person has then decided to count both.
  void plan_earlier_moves() {
    then_scan(query_.ledger, [this](std::string_view id, const record::Record& entry) {
      if (entry.revision > revision_) return;
      move_.read(entry.value.view());
      for (const bool is_target : {false, true}) {
        const auto found = openings_.find(lot_location(is_target ? "to" : "from"));
        if (found == openings_.end()) continue;
        Opening& opening = found->second;
        const Raw data = move_.field("data");
        const auto time = time_of_entry(id, data);
        if (!time || latest_moment(*time) >= opening.time || !is_in_force(id)) continue;
        const Decimal change = is_target ? move_.quantity() : move_.quantity().negated();
        opening.stock_before = opening.stock_before.plus(change).value_or(change);
        if (!(entry.revision > opening.revision ? data["origin"].is_object() : opening.is_from_hub))
          opening.earlier_move = id;
      }
    });
    then([this] {
      for (const auto& [lot_key, opening] : openings_)
        if (!opening.stock_before.is_zero() && !opening.earlier_move.empty())
          add_gap({"before_opening",
                   "These entries are older than the opening stock, which probably includes them. "
                   "If it does, reverse them"},
                  opening.earlier_move);
      return true;
    });
  }

  void note_netted_locations() {
    may_net_locations_ = false;
    add_gap({"no_locations",
             "These ledgers have no dimension 'location', so sources such as suppliers offset the "
             "stock. Group or filter by the dimension that holds the place"},
            query_.ledger);
  }

  // Handles an entry without a time that was committed after the cut-off. It is left out, but is
  // remembered for a gap because it may belong to the period.
  void note_undated(std::string_view id) {
    Holding* target = holding_at(position_at("to"));
    if (target != nullptr || holding_at(position_at("from")) != nullptr) ++undated_;
    if (target == nullptr || target->lacks_opening || !is_in_force(id)) return;
    target->undated = id;
    target->lacks_opening = move_.field("data")["reason"].text() == "opening";
  }

  // Returns the position at one end of the current entry. Dimensions that the query ignores are
  // empty.
  std::string_view position_at(std::string_view end) {
    position_.clear();
    for (const Dimension& one : dimensions_) {
      if (one.is_kept || one.is_location || one.is_item || !one.wanted.empty())
        position_ += move_.dimension(end, one.name);
      position_ += '\0';
    }
    return position_;
  }

  // Returns the holding to which the position contributes, and creates it if necessary. Returns
  // null if the position is not part of the result. Also sets `item_` and `unit_`.
  Holding* holding_at(std::string_view position) {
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
    order_.push_back(&*at);
    holding.item = item_;
    holding.has_periods = reads_entries_ && units().has_several_factors(holding.item);
    return &holding;
  }

  void add(integration::DatedAmounts& amounts, const Decimal& quantity, WallTime period) {
    if (const auto added = add_amount(amounts, {quantity, std::string{unit_}, period}); !added)
      give_up(added.error());
  }

  // Returns true if goods were issued in a different unit than they were received in.
  static bool is_mixed(const integration::DatedAmounts& amounts) {
    if (amounts.size() < 2) return false;
    integration::Amounts sums;
    for (const auto& one : amounts)
      sums[one.unit] = sums[one.unit].plus(one.amount).value_or(one.amount);
    std::erase_if(sums, [](const auto& one) { return one.second.is_zero(); });
    return sums.size() > 1 &&
           std::ranges::any_of(sums, [](const auto& one) { return one.second.is_negative(); });
  }

  // Sums the holding again, using the pack size that applies to each lot.
  void apply_sizes(Holding& holding) {
    holding.amounts.clear();
    const std::string base = units().base_unit(holding.item);
    for (auto& [lot_key, amounts] : holding.lots) {
      spend(parse_cost_factor * row_cost);
      integration::Amounts sums;
      for (const auto& one : amounts)
        sums[one.unit] = sums[one.unit].plus(one.amount).value_or(one.amount);
      if (std::ranges::all_of(sums, [](const auto& one) { return one.second.is_zero(); })) continue;
      // Skips a lot whose units cancel out, as when it was repacked and then issued in full.
      if (const auto left = units().total(holding.item, amounts, base);
          sums.size() > 1 && left && left->is_zero())
        continue;
      for (auto& one : amounts) {
        const Packs::Size size = packs_.size_of(holding.item, lot_key.first, one.unit, units());
        if (size.at && !(size.is_only_of_stock && lot_key.second))
          one.at = *size.at;
        else if (size.is_doubtful)
          add_gap(changed_factors_gap, holding.item, lot_key.first == "-" ? "" : lot_key.first);
        unit_ = one.unit;
        add(holding.amounts, one.amount, one.at);
      }
    }
  }

  // Adds a gap if the total depends on a factor that had already been replaced when the item's
  // first entry was committed. That factor may have been a mistake that was then corrected.
  void check_factors(const Holding& holding, const std::string& unit, const Decimal& total) {
    integration::DatedAmounts corrected = holding.amounts;
    for (auto& one : corrected) one.at = std::max(one.at, first_commits_[holding.item]);
    if (units().total(holding.item, corrected, unit).value_or(total) != total)
      add_gap({"doubtful_factors",
               "These items use a factor that was replaced before their first entry was posted. If "
               "it was a mistake, drop it with `mainstay flow factors`"},
              holding.item);
  }

  // Converts the holding's amounts to one unit. This is the item's base unit, or else the unit with
  // the largest amount.
  void convert(Holding& holding) {
    if (holding.has_periods) apply_sizes(holding);
    if (std::ranges::all_of(holding.amounts, [](const auto& one) { return one.amount.is_zero(); }))
      return;
    spend(parse_cost_factor * row_cost);
    const std::string& base = units().base_unit(holding.item);
    const std::string unit =
        !base.empty()
            ? base
            : std::ranges::max(holding.amounts, {}, &integration::DatedAmount::amount).unit;
    const auto total = units().total(holding.item, holding.amounts, unit);
    if (total && holding.is_loaded) check_factors(holding, unit, *total);
    if (total) holding.amounts = {{*total, unit}};
    if (total && !(base.empty() && query_.in_base_units)) return;
    // This call adds a gap if the client may not read the items, which hold the factors.
    may_read("items");
    add_gap(
        {"unconverted_units", "These items have quantities that cannot be converted to one unit"},
        holding.item);
  }

  void add_to_rows(const std::string& group, Holding& holding) {
    if (query_.in_base_units || is_mixed(holding.amounts)) convert(holding);
    // Missing opening stock or a negative quantity suggests that an undated entry belongs to the
    // period.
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
      if (!part.amount.is_zero()) sums_.emplace_back(group_, part.amount);
    }
    if (is_doubtful && !holding.undated.empty())
      add_gap({"undated_entries",
               "These entries have no time and arrived later, but may belong to the period"},
              holding.undated);
  }

  // Merges the sums of each result row. The last sum gets the total, and the others become 0.
  void add_up_rows() {
    std::ranges::sort(sums_, {}, &Sum::first);
    for (std::size_t i = 1; i < sums_.size(); ++i) {
      if (sums_[i].first != sums_[i - 1].first) continue;
      const auto total = sums_[i].second.plus(std::exchange(sums_[i - 1].second, {}));
      if (!total) return give_up(total.error());
      sums_[i].second = *total;
    }
  }

  // Returns whether stock at the location is part of the result. It must lie within the requested
  // area. Locations outside the plant count only if the query asks for them.
  bool is_location_included(const std::string& location) {
    const auto [at, is_new] = counted_.try_emplace(location);
    if (!is_new) return at->second;
    keep(location.size());
    if (!area_.empty() && !locations_.is_within(location, area_)) {
      if (locations_.may_be_within(location, area_)) add_gap(unknown_locations_gap, location);
      return false;
    }
    if (query_.all_locations || location == area_ || is_outside(locations_.type_of(area_)))
      return at->second = true;
    const std::string type = locations_.type_of(location);
    if (type.empty()) add_gap(untyped_locations_gap, location);
    return at->second = !is_outside(type);
  }

  Value row_of(const Sum& sum) const {
    Value row = Value::object();
    row.members().reserve(dimensions_.size() + 2);
    std::string_view group = sum.first;
    for (const Dimension& one : dimensions_) {
      if (!one.is_kept) continue;
      const std::string value{take_value(group)};
      row.set(one.name, string_value(value));
      if (one.is_location) row.set("location_type", string_value(locations_.type_of(value)));
    }
    row.set("quantity", quantity_value(sum.second));
    return row;
  }

  const StockQuery query_;
  const CutOff cut_off_;
  std::vector<Dimension> dimensions_;
  std::string area_;  // The location in the query's filter, or "".
  Locations locations_;
  // The cached results of `is_location_included`(), by location.
  std::unordered_map<std::string, bool> counted_;
  bool converts_ = false, reads_entries_ = false;
  bool may_net_locations_ = false;  // A row may mix locations inside and outside the plant.
  std::optional<integration::ItemUnits> units_;
  Holdings holdings_;
  // The holdings, in the order of their creation.
  std::vector<Holdings::value_type*> order_;
  std::unordered_set<std::string> recounted_;  // Items that must be summed from their entries.
  Packs packs_;
  Reversals reversals_;
  std::map<std::string, Opening> openings_;  // By lot_location().
  bool may_precede_opening_ = false;
  std::unordered_map<std::string, WallTime> first_commits_;  // By item.
  std::vector<Sum> sums_;
  std::string after_;
  record::Revision revision_ = 0;
  record::TimeState times_;
  // `late_` counts the included entries that were committed after the cut-off. `undated_` counts
  // the entries without a time.
  std::size_t late_ = 0, undated_ = 0;
  // These buffers are reused for each entry.
  Move move_;
  std::optional<record::Record> original_;  // The entry that `move_` reverses.
  std::string position_, group_;
  std::string_view item_, unit_;
};

}  // namespace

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
  CutOff cut_off;
  if (!query.at.empty()) {
    TRY_ASSIGN(cut_off, cut_off_of(query.at, query.zone));
  } else if (!query.zone.empty()) {
    TRY(integration::find_zone(query.zone));
  }
  return QuestionPtr{
      std::make_shared<Stock>(std::move(asker), std::move(query), std::move(cut_off))};
}

}  // namespace mainstay::answers
