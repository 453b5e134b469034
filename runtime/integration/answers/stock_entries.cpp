// The part of the stock query that adds up the ledger's entries. stock.hpp defines the terms. There
// are two modes:
//
// - Past stock (`query_.at` is set): sum_entry() adds every entry before the cut-off.
// - Current stock: recount_entry() adds only the entries of the items in `recounted_`, whose
//   factors have changed. All other items keep the sums of their balances.
//
// An entry has two ends. It subtracts its quantity at "from", and adds it at "to". The "current
// entry" is the one that read_entry() has read last.
#include <algorithm>
#include <chrono>

#include "runtime/base/time_text.hpp"
#include "runtime/integration/answers/stock.hpp"
#include "runtime/record/draft.hpp"

namespace mainstay::answers {

// Schedules the scans of the ledger's entries that the query needs, and then the rows. The first
// scan finds the reversals, and the second adds up the quantities. Entries are immutable, so every
// time slice reads the same entries up to `revision_`.
void Stock::plan_entries() {
  reads_entries_ = !query_.at.empty() || !recounted_.empty();
  if (reads_entries_ || has_repeated_openings() || !future_.empty())
    then_scan(query_.ledger, std::bind_front(&Stock::note_reversal, this));
  if (!reads_entries_) return then([this] { plan_rows(); });
  for (auto& [group, holding] : holdings_) {
    holding.has_periods = query_.at.empty() ? recounted_.contains(holding.item)
                                            : units().has_several_factors(holding.item);
    if (holding.has_periods) holding.amounts.clear();
  }
  then_scan(query_.ledger, [this](std::string_view id, const record::Record& entry) {
    if (entry.revision > revision_) return;
    read_entry(entry);
    originals_.clear();
    if (reversals_.contains(id)) originals_ = originals_of(view(), query_.ledger, id, entry);
    if (query_.at.empty())
      recount_entry(id, entry);
    else
      sum_entry(id, entry);
  });
  then([this] { plan_rows(); });
}

// Schedules the search for the entries that the balances include although their time has not come.
// A nearer time may be the local time of a clock that is mistaken for UTC.
void Stock::plan_future_entries() {
  const WallTime latest = asker().now + zone_offset_max;
  const auto note = [this, latest](std::string_view id, const record::Record& entry) {
    const auto time = time_of(Raw{entry.value.view()}["data"]["time"].text());
    if (!time || *time <= latest || entry.revision > revision_) return;
    read_entry(entry);
    if (holding_of(from_) == nullptr && holding_of(to_) == nullptr) return;
    keep(id.size());
    future_.emplace_back(id);
  };
  then_scan_index(query_.ledger, index_of(query_.ledger, "data/time"), time_text(asker().now), note,
                  Values::from);
}

// Subtracts the unreversed part of a future entry from the current stock. The date may be a typing
// error, so the answer is partial.
void Stock::take_back(const std::string& id) {
  const auto entry = view().find_record(query_.ledger, id);
  if (!entry) return;
  read_entry(*entry);
  originals_.clear();
  if (!is_in_force(id)) return;
  const Decimal rest = excess_of(quantity_, reversed_[id]);
  add_end(from_, rest, *entry);
  add_end(to_, rest.negated(), *entry);
  add_gap({"future_entries",
           "These entries are left out, because they are dated in the future. If a date is wrong, "
           "reverse the entry and post it again"},
          id);
}

void Stock::note_reversal(std::string_view id, const record::Record& entry) {
  const std::vector<Original> chain = originals_of(view(), query_.ledger, id, entry);
  if (chain.empty() || entry.revision > revision_ || !reversals_.emplace(id).second) return;
  keep(row_cost);
  // The reversal of a reversal restores the quantity.
  const Decimal quantity = entry_quantity(Raw{entry.value.view()}["quantity"]);
  increase(reversed_[chain.back().key], chain.size() % 2 == 1 ? quantity : quantity.negated());
}

// Returns true if the entry is a reversal, or if its whole `quantity` is reversed.
bool Stock::is_out_of_force(std::string_view id, const Decimal& quantity) const {
  const auto at = reversed_.find(id);
  return reversals_.contains(id) || (at != reversed_.end() && at->second == quantity);
}

void Stock::read_entry(const record::Record& entry) {
  fields_.clear();
  data_ = {};
  Raw{entry.value.view()}.fields([this](std::string_view name, Raw value) {
    if (name == "from") from_ = value;
    if (name == "to") to_ = value;
    if (name == "data") data_ = value;
    if (name == "quantity") quantity_ = entry_quantity(value);
    if (value.is_string()) fields_.emplace_back(name, value);
  });
}

// Returns a dimension at one end of the current entry. A dimension with the same value at both ends
// is stored only once, at the top level.
std::string Stock::dimension(Raw end, std::string_view name) const {
  for (const auto& [shared, value] : fields_)
    if (shared == name) return value.text();
  return end[name].text();
}

// Returns the holding of one end of the current entry, or null if it is not part of the result.
Stock::Holding* Stock::holding_of(Raw end) {
  position_.clear();
  for (const Dimension& one : dimensions_) {
    if (one.is_kept || one.is_location || one.is_item || !one.wanted.empty())
      position_ += dimension(end, one.name);
    position_ += '\0';
  }
  return holding_at(position_);
}

// A reversal uses its original's factor, so that it cancels the same number of pieces.
WallTime Stock::factor_time(const record::Record& entry) const {
  const record::Record& fact = originals_.empty() ? entry : originals_.front().stored;
  return integration::fact_time(Raw{fact.value.view()}["data"]["time"].text(), fact);
}

// Passes the current entry to `packs_`, which determines the pack size of each lot.
void Stock::note_packs(std::string_view id, const record::Record& entry) {
  if (!converts_ || !units().has_several_factors(dimension(to_, "item"))) return;
  const StockMove move = classified(view(), query_.ledger, locations(), id, entry);
  if (packs_.add(move, factor_time(entry), units())) keep(row_cost);
}

// Adds those ends of the current entry whose item is in `recounted_`.
void Stock::recount_entry(std::string_view id, const record::Record& entry) {
  if (recounted_.contains(dimension(from_, "item"))) add_end(from_, quantity_.negated(), entry);
  if (!recounted_.contains(dimension(to_, "item"))) return;
  note_packs(id, entry);
  add_end(to_, quantity_, entry);
}

// Adds one end of the current entry. Returns false if that end is not part of the result.
bool Stock::add_end(Raw end, const Decimal& change, const record::Record& entry) {
  Holding* holding = holding_of(end);
  if (holding == nullptr) return false;
  WallTime period = WallTime::max();
  if (holding->has_periods) {
    period = units().period_of(holding->item, factor_time(entry));
    const bool is_outside = !is_on_hand(locations().place_of(dimension(end, "location")));
    auto& part = holding->lots[{named_lot(dimension(end, "lot")), is_outside}];
    if (part.empty()) keep(2 * sizeof(integration::DatedAmount));
    add(part, change, period);
  }
  add(holding->amounts, change, period);
  return true;
}

// Returns true if the current entry affects the result, is not a reversal, and is not fully
// reversed. Only such entries are reported in gaps.
bool Stock::is_in_force(std::string_view id) {
  return !is_out_of_force(id, quantity_) &&
         (holding_of(from_) != nullptr || holding_of(to_) != nullptr);
}

// Returns the time that an entry states in its `data`, or nullopt if the commit time applies. The
// field `extension.day` takes precedence over `time`. A plain date is returned without a zone, so
// that `cut_off_` interprets it in the plant's time zone.
std::optional<TimeParts> Stock::time_of_entry(std::string_view id, Raw data) {
  if (query_.by_commit_time) return std::nullopt;
  Raw given, day;
  data.fields([&](std::string_view name, Raw value) {
    if (name == "time") given = value;
    if (name == "extension") day = value["day"];
  });
  if (auto date = day.is_string() ? time_parts_of(day.text()) : std::nullopt) return date;
  auto time = time_parts_of(given.text());
  const auto is_set = [](Raw field) { return !field.source().empty() && field.source() != "null"; };
  if (!time && (is_set(given) || is_set(day)) && is_in_force(id))
    add_gap({"unreadable_times", "These entries have an invalid time and count from their commit"},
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
void Stock::sum_entry(std::string_view id, const record::Record& entry) {
  const Millis committed{static_cast<Millis::rep>(times_.time_of(entry))};
  auto time = time_of_entry(id, data_);
  // The entry counts from `posted` if it states no time.
  Millis posted = committed;
  if (!originals_.empty() && !query_.by_commit_time) {
    const record::Record& original = originals_.front().stored;
    posted = Millis{static_cast<Millis::rep>(times_.time_of(original))};
    const auto own = time_of_entry(id, Raw{original.value.view()}["data"]);
    // A reversal without a time takes its original's time. If the original has no time and was
    // committed after the cut-off, the reversal's own time is ignored too, so that the reversal
    // does not count without its original.
    if (!time || (!own && posted >= cut_off_.until)) time = own;
  }
  const Millis moment = time ? cut_off_.moment_of(*time) : posted;
  if (moment >= cut_off_.until) {
    if (!time && !query_.by_commit_time) note_undated(id);
    return;
  }
  note_packs(id, entry);
  // Without a dimension "location", both ends may fall into one holding and cancel out. That is
  // reported as a gap.
  if (may_net_locations_ && holding_of(to_) != nullptr && holding_of(to_) == holding_of(from_))
    note_netted_locations();
  const bool has_source = add_end(from_, quantity_.negated(), entry);
  const bool has_target = add_end(to_, quantity_, entry);
  if (!has_source && !has_target) return;
  if (has_source) list_end(id, from_, quantity_.negated(), moment, committed);
  if (has_target) list_end(id, to_, quantity_, moment, committed);
  if (time && latest_moment(*time) < last_opening_) note_earlier_move(id, entry, *time);
  late_ += committed >= cut_off_.until ? 1 : 0;
  undated_ += time ? 0 : 1;
}

// Lists one end of the current entry, which counts from `time`, if the query asks for that.
void Stock::list_end(std::string_view id, Raw end, const Decimal& change, Millis time,
                     Millis committed) {
  if (!query_.lists_entries) return;
  json::Value position = json::Value::object();
  for (const Dimension& one : dimensions_)
    position.set(one.name, string_value(dimension(end, one.name)));
  entries_.push_back(json::Value::object({{"id", string_value(id)},
                                          {"time", string_value(time_text(WallTime{time}))},
                                          {"posted", string_value(time_text(WallTime{committed}))},
                                          {"reason", string_value(data_["reason"].text())},
                                          {"change", quantity_value(change)},
                                          {"position", std::move(position)}}));
  keep(parse_cost_factor * row_cost);
}

std::string Stock::lot_location(Raw end) const {
  return dimension(end, "item") + '\0' + dimension(end, "lot") + '\0' + dimension(end, "location");
}

// Returns the latest moment that `time` can mean. Exactly midnight may stand for the whole day.
Millis Stock::latest_moment(const TimeParts& time) const {
  constexpr Millis day = std::chrono::days{1};
  return cut_off_.moment_of(time) +
         (time.unix_time() % day == Millis{0} ? day - Millis{1} : Millis{0});
}

// Schedules the search for the opening stock, and then the rest of the query. If a position has
// several openings, the indexes usually show that the outdated ones are reversed, which saves the
// scan in plan_entries().
void Stock::plan_openings() {
  revision_ = view().counters().revision;
  times_ = record::read_time_state(view());
  if (query_.ledger != "stock_moves") return plan_entries();
  if (query_.at.empty() && !query_.by_commit_time) plan_future_entries();
  then_scan_index(query_.ledger, index_of(query_.ledger, "data/reason"), "opening",
                  std::bind_front(&Stock::note_opening, this));
  then([this] {
    const auto mapped = index_of(query_.ledger, "data/extension/reverses");
    if (mapped && has_repeated_openings())
      for (const std::uint16_t index : {*mapped, record::reversal_index})
        then_scan_index(query_.ledger, index, "", std::bind_front(&Stock::note_reversal, this));
    then([this] { plan_entries(); });
  });
}

void Stock::note_opening(std::string_view id, const record::Record& entry) {
  if (entry.revision > revision_ || entry.value.view().find("opening\"") == std::string::npos)
    return;
  read_entry(entry);
  if (holding_of(to_) == nullptr) return;
  const StockMove move = classified(view(), query_.ledger, locations(), id, entry);
  if (move.from.role != Role::opening || move.to.role != Role::own) return;
  const std::string day = data_["extension"]["day"].text();
  const auto time = time_parts_of(day.empty() ? move.time : day);
  const Millis at = !time               ? Millis::min()
                    : query_.at.empty() ? time->unix_time()
                                        : cut_off_.moment_of(*time);
  const Millis committed{static_cast<Millis::rep>(times_.time_of(entry))};
  if (!query_.at.empty() && (time && !query_.by_commit_time ? at : committed) >= cut_off_.until)
    return;
  keep(sizeof(Opening) + sizeof(Opening::Entry) + id.size());
  last_opening_ = std::max(last_opening_, at);
  auto& entries = openings_[lot_location(to_)].entries;
  entries.insert(std::ranges::upper_bound(entries, at, {}, &Opening::Entry::time),
                 {std::string{id}, at, quantity_, entry.revision, data_["origin"].is_object()});
}

// Remembers the current entry if it is dated before the opening stock of its lot and location. For
// example, an opening stock on 1 March probably includes a receipt of 20 February. It is not
// reported if an adapter posted the later of the two, because a person has then decided that.
void Stock::note_earlier_move(std::string_view id, const record::Record& entry,
                              const TimeParts& time) {
  for (const bool is_target : {false, true}) {
    const auto found = openings_.find(lot_location(is_target ? to_ : from_));
    if (found == openings_.end()) continue;
    Opening& opening = found->second;
    const auto first = std::ranges::find_if(opening.entries, [this](const Opening::Entry& one) {
      return one.time != Millis::min() && !is_out_of_force(one.id, one.quantity);
    });
    if (first == opening.entries.end() || latest_moment(time) >= first->time || !is_in_force(id))
      continue;
    increase(opening.stock_before, is_target ? quantity_ : quantity_.negated());
    if (!(entry.revision > first->revision ? data_["origin"].is_object() : first->is_from_hub))
      opening.earlier_move = id;
  }
}

// Returns the ID of one unreversed entry for each time. Entries with one time are the lines of one
// count.
std::map<Millis, std::string> Stock::counts_of(const Opening& opening) const {
  std::map<Millis, std::string> ids;
  for (const Opening::Entry& one : opening.entries)
    if (!is_out_of_force(one.id, one.quantity)) ids.emplace(one.time, one.id);
  return ids;
}

bool Stock::has_repeated_openings() const {
  return std::ranges::any_of(openings_, [this](const auto& one) {
    return one.second.entries.size() > 1 && counts_of(one.second).size() > 1;
  });
}

// Reports the entries that precede an opening stock, and the positions whose opening stock was
// loaded twice, as after a rehearsal.
void Stock::report_openings() {
  for (const auto& [position, opening] : openings_) {
    if (!opening.stock_before.is_zero() && !opening.earlier_move.empty())
      add_gap({"before_opening",
               "These entries are older than the opening stock, which probably includes them. "
               "If it does, reverse them",
               Effect::excess},
              opening.earlier_move);
    const auto counts = counts_of(opening);
    if (counts.size() < 2) continue;
    std::string name = position;
    std::ranges::replace(name, '\0', '/');
    for (const auto& [time, id] : counts)
      add_gap({"repeated_openings",
               "These positions have opening stock of several times, and all of it counts. Reverse "
               "the outdated entries",
               Effect::excess},
              name, id);
  }
}

// Handles an entry without a time that was committed after the cut-off. It is left out, but is
// remembered for a gap because it may belong to the period.
void Stock::note_undated(std::string_view id) {
  Holding* target = holding_of(to_);
  if (target != nullptr || holding_of(from_) != nullptr) ++undated_;
  if (target == nullptr || target->lacks_opening || !is_in_force(id)) return;
  target->undated = id;
  target->lacks_opening = data_["reason"].text() == "opening";
}

}  // namespace mainstay::answers
