// The part of the stock query that adds up the ledger's entries. stock.hpp defines the terms. There
// are two modes:
//
// - Past stock (`query_.at` is set): sum_entry() adds every entry before the cut-off.
// - Current stock: recount_entry() adds only the entries of the items in `recounted_`, whose
//   factors have changed. All other items keep the sums of their balances.
//
// An entry has two ends. It subtracts its quantity at "from", and adds it at "to". The "current
// entry" is in `move_`, and `original_` is the entry that it reverses, if any. holding_at() returns
// the Holding for a position, or null if the query leaves that position out.
#include <algorithm>
#include <chrono>

#include "runtime/answers/stock.hpp"
#include "runtime/record/draft.hpp"

namespace mainstay::answers {

// Schedules the scans of the ledger's entries that the query needs, and then the rows. The first
// scan finds the reversals, and the second adds up the quantities. Entries are immutable, so every
// time slice reads the same entries up to `revision_`.
void Stock::plan_entries() {
  reads_entries_ = !query_.at.empty() || !recounted_.empty();
  if (reads_entries_ || has_repeated_openings()) then_scan(query_.ledger, reversal_visitor());
  if (!reads_entries_) return then([this] { plan_rows(); });
  for (auto& [group, holding] : holdings_) {
    holding.has_periods = query_.at.empty() ? recounted_.contains(holding.item)
                                            : units().has_several_factors(holding.item);
    if (holding.has_periods) holding.amounts.clear();
  }
  then_scan(query_.ledger, [this](std::string_view id, const record::Record& entry) {
    if (entry.revision > revision_) return;
    move_.read(entry.value.view());
    original_ = reversals_.original_of(view(), query_.ledger, id);
    if (query_.at.empty())
      recount_entry(entry);
    else
      sum_entry(id, entry);
  });
  then([this] { plan_rows(); });
}

Stock::Visit Stock::reversal_visitor() {
  return [this](std::string_view id, const record::Record& entry) {
    if (entry.revision <= revision_ && reversals_.add(view(), query_.ledger, id, entry))
      keep(row_cost);
  };
}

// Passes the current entry to `packs_`, which determines the pack size of each lot.
void Stock::note_packs(const record::Record& entry) {
  if (!converts_ || !units().has_several_factors(move_.dimension("to", "item"))) return;
  const record::Record& fact = original_ ? *original_ : entry;
  const WallTime at = integration::fact_time(Raw{fact.value.view()}["data"]["time"].text(), fact);
  if (packs_.add(move_, at, locations_, units())) keep(row_cost);
}

// Adds those ends of the current entry whose item is in `recounted_`.
void Stock::recount_entry(const record::Record& entry) {
  if (recounted_.contains(move_.dimension("to", "item"))) note_packs(entry);
  for (const char* end : {"from", "to"})
    if (recounted_.contains(move_.dimension(end, "item"))) add_end(end, entry);
}

// Adds one end of the current entry. Returns null if that end is not part of the result.
Stock::Holding* Stock::add_end(std::string_view end, const record::Record& entry) {
  Holding* holding = holding_at(position_at(end));
  if (holding == nullptr) return nullptr;
  WallTime period = WallTime::max();
  const Decimal change = end == "to" ? move_.quantity() : move_.quantity().negated();
  if (holding->has_periods) {
    // A reversal uses its original's factor, so that it cancels the same number of pieces.
    const record::Record& fact = original_ ? *original_ : entry;
    const Raw data = Raw{fact.value.view()}["data"];
    period = units().period_of(holding->item, integration::fact_time(data["time"].text(), fact));
    auto& part = holding->lots[{move_.dimension(end, "lot"),
                                is_outside(locations_.type_of(move_.dimension(end, "location")))}];
    if (part.empty()) keep(2 * sizeof(integration::DatedAmount));
    add(part, change, period);
  }
  add(holding->amounts, change, period);
  return holding;
}

// Returns true if the current entry affects the result, is not a reversal, and is not fully
// reversed. Only such entries are reported in gaps.
bool Stock::is_in_force(std::string_view id) {
  return !reversals_.is_out_of_force(id, move_.quantity()) &&
         (holding_at(position_at("from")) != nullptr || holding_at(position_at("to")) != nullptr);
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
  auto time = time_of_entry(id, move_.field("data"));
  // `posted` is the time from which the entry counts if it states no time. It is the entry's commit
  // time. For a reversal, it is the commit time of the reversed entry, unless the query goes by
  // commit times.
  const Millis posted = original_ && !query_.by_commit_time
                            ? Millis{static_cast<Millis::rep>(times_.time_of(*original_))}
                            : committed;
  if (original_) {
    const auto own = time_of_entry(id, Raw{original_->value.view()}["data"]);
    // A reversal without a time takes its original's time. If the original has no time and was
    // committed after the cut-off, the reversal's own time is ignored too, so that the reversal
    // does not count without its original.
    if (!time || (!own && posted >= cut_off_.until)) time = own;
  }
  if ((time ? cut_off_.moment_of(*time) : posted) >= cut_off_.until) {
    if (!time && !query_.by_commit_time) note_undated(id);
    return;
  }
  note_packs(entry);
  // Without a dimension "location", both ends may fall into one holding and cancel out. That is
  // reported as a gap.
  if (may_net_locations_)
    if (const Holding* source = holding_at(position_at("from"));
        source != nullptr && source == holding_at(position_at("to")))
      note_netted_locations();
  Holding *source = add_end("from", entry), *target = add_end("to", entry);
  if (source == nullptr && target == nullptr) return;
  if (time && latest_moment(*time) < last_opening_) note_earlier_move(id, entry, *time);
  late_ += committed >= cut_off_.until ? 1 : 0;
  undated_ += time ? 0 : 1;
}

std::string Stock::lot_location(const char* end) const {
  return move_.dimension(end, "item") + '\0' + move_.dimension(end, "lot") + '\0' +
         move_.dimension(end, "location");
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
  then_scan_index(query_.ledger, index_of(query_.ledger, "reason", "/data"), "opening",
                  [this](std::string_view id, const auto& entry) { note_opening(id, entry); });
  then([this] {
    const auto mapped = index_of(query_.ledger, "reverses", "/data/extension");
    if (mapped && has_repeated_openings())
      for (const std::uint16_t index : {*mapped, record::reversal_index})
        then_scan_index(query_.ledger, index, "", reversal_visitor());
    then([this] { plan_entries(); });
  });
}

void Stock::note_opening(std::string_view id, const record::Record& entry) {
  if (entry.revision > revision_ || entry.value.view().find("opening\"") == std::string::npos)
    return;
  move_.read(entry.value.view());
  if (holding_at(position_at("to")) == nullptr) return;
  const StockMove move = classified(view(), locations_, id, entry, move_);
  if (move.from.role != Role::opening || move.to.role != Role::own) return;
  const Raw data = move_.field("data");
  const std::string day = data["extension"]["day"].text();
  const auto time = time_parts_of(day.empty() ? move.time : day);
  const Millis at = !time               ? Millis::min()
                    : query_.at.empty() ? time->unix_time()
                                        : cut_off_.moment_of(*time);
  const Millis committed{static_cast<Millis::rep>(times_.time_of(entry))};
  if (!query_.at.empty() && (time && !query_.by_commit_time ? at : committed) >= cut_off_.until)
    return;
  keep(sizeof(Opening) + sizeof(Opening::Entry) + id.size());
  last_opening_ = std::max(last_opening_, at);
  auto& entries = openings_[lot_location("to")].entries;
  entries.insert(
      std::ranges::upper_bound(entries, at, {}, &Opening::Entry::time),
      {std::string{id}, at, move_.quantity(), entry.revision, data["origin"].is_object()});
}

// Remembers the current entry if it is dated before the opening stock of its lot and location. For
// example, an opening stock on 1 March probably includes a receipt of 20 February. It is not
// reported if an adapter posted the later of the two, because a person has then decided that.
void Stock::note_earlier_move(std::string_view id, const record::Record& entry,
                              const TimeParts& time) {
  for (const bool is_target : {false, true}) {
    const auto found = openings_.find(lot_location(is_target ? "to" : "from"));
    if (found == openings_.end()) continue;
    Opening& opening = found->second;
    const auto first = std::ranges::find_if(opening.entries, [this](const Opening::Entry& one) {
      return one.time != Millis::min() && !reversals_.is_out_of_force(one.id, one.quantity);
    });
    if (first == opening.entries.end() || latest_moment(time) >= first->time || !is_in_force(id))
      continue;
    const Decimal change = is_target ? move_.quantity() : move_.quantity().negated();
    opening.stock_before = opening.stock_before.plus(change).value_or(change);
    if (!(entry.revision > first->revision ? move_.field("data")["origin"].is_object()
                                           : first->is_from_hub))
      opening.earlier_move = id;
  }
}

std::map<Millis, std::string> Stock::Opening::counts(const Reversals& reversals) const {
  std::map<Millis, std::string> ids;
  for (const Entry& one : entries)
    if (!reversals.is_out_of_force(one.id, one.quantity)) ids.emplace(one.time, one.id);
  return ids;
}

bool Stock::has_repeated_openings() const {
  return std::ranges::any_of(openings_, [this](const auto& one) {
    return one.second.entries.size() > 1 && one.second.counts(reversals_).size() > 1;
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
    const auto counts = opening.counts(reversals_);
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
  Holding* target = holding_at(position_at("to"));
  if (target != nullptr || holding_at(position_at("from")) != nullptr) ++undated_;
  if (target == nullptr || target->lacks_opening || !is_in_force(id)) return;
  target->undated = id;
  target->lacks_opening = move_.field("data")["reason"].text() == "opening";
}

// Returns the balance key for one end of the current entry. Dimensions that the query ignores are
// empty in it.
std::string_view Stock::position_at(std::string_view end) {
  position_.clear();
  for (const Dimension& one : dimensions_) {
    if (one.is_kept || one.is_location || one.is_item || !one.wanted.empty())
      position_ += move_.dimension(end, one.name);
    position_ += '\0';
  }
  return position_;
}

}  // namespace mainstay::answers
