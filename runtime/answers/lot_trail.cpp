// The part of LotTrace that checks where goods may have escaped the trace: under another lot number
// or spelling, in a record without a lot, or in a purged record. Each finding adds a "gap", which
// marks the answer as incomplete.
//
// `trace_` holds the result of the trace. Its `lots` are the affected lots, beginning with the
// requested lot, and its `books` has an entry for each of them. `graph_` (LotGraph) indexes all
// lots and production orders ("jobs"), whether affected or not.
//
// A lot's "life" is the period in which it may have been in the plant. A record that names an item
// but no lot can concern the lot only during its life. A "namesake" is an unrelated purchased item
// with the same lot number, and is ignored.
//
// end_life() runs once for each traced lot. check_makers() and check_trail() run after all lots
// have been traced.
#include <algorithm>
#include <utility>

#include "runtime/answers/lot_trace.hpp"
#include "runtime/integration/canonical/lots.hpp"

namespace mainstay::answers {

namespace {

constexpr Gap renumbered_gap{
    "renumbered_lots", "These lots are left out, but may be other numbers of an affected lot"};

using integration::plain_spelling;

}  // namespace

// Returns true if the item is a "namesake": an unrelated purchased item that shares its lot number
// with an affected product. The item was then bought under this lot number, whereas the goods made
// under that number are of other items.
//
// The requested lot has no namesakes. Neither has a lot that went to a supplier, because the
// supplier may have made or packed the product and delivered it under another item code.
bool LotTrace::is_namesake(const std::string& lot, const std::string& item) {
  const LotGraph::Lot& known = graph_.lot(lot);
  return lot != trace_.lots.front() && known.bought.contains(item) && known.is_made_in_ledger &&
         !known.went_to_supplier &&
         std::ranges::none_of(known.makers, [&](const auto& one) { return one.first == item; });
}

void LotTrace::check_spelling(const std::string& lot) {
  const auto like = spellings_.find(plain_spelling(lot));
  if (like == spellings_.end() || trace_.books.contains(lot)) return;
  // Two spellings, such as "0042" and "42", count as different lots only if each has its own
  // purchase or production, and may_be_one_lot() rules out a connection.
  if (!graph_.has_origin(lot) || !graph_.has_origin(like->second) ||
      graph_.may_be_one_lot(lot, like->second))
    add_gap(
        {"similar_lots", "These lots are left out, but may be other spellings of an affected lot"},
        lot);
}

// Adds a gap if the lot number also covers an item that no affected production order made. That
// item stays in the recall, because two systems may have different codes for the same item.
void LotTrace::check_makers(const std::string& lot) {
  if (lot == trace_.lots.front()) return;
  std::set<std::string> affected, others;
  for (const auto& [item, job] : graph_.lot(lot).makers)
    (trace_.jobs.contains(job) ? affected : others).insert(item);
  for (const std::string& item : graph_.lot(lot).bought)
    if (!is_namesake(lot, item)) others.insert(item);
  if (affected.empty() && others.size() < 2) return;
  for (const std::string& item : others)
    if (!affected.contains(item))
      add_gap({"shared_lots", "These lot numbers also include products that may be unaffected"},
              lot, item);
}

// Adds gaps for the places where the goods may have escaped the trace: under another lot number,
// under another spelling, or in a job that recorded no lot.
void LotTrace::check_trail() {
  for (const auto& [number, lot] : renumbered_)
    if (!trace_.books.contains(number)) add_gap(renumbered_gap, number, lot);
  const std::string& wanted = trace_.lots.front();
  for (const std::string& item : graph_.lot(wanted).items)
    for (const std::string& former : graph_.former_lots(wanted, item, life_of(item)))
      if (!trace_.books.contains(former)) add_gap(renumbered_gap, former, wanted);
  for (const auto& known : graph_.lots()) check_spelling(known.first);
  for (const std::string& item : trace_.items)
    for (const std::string& job : graph_.users_without_lot(item, life_of(item), life_at_line(item)))
      if (!trace_.jobs.contains(job))
        add_gap({"uses_without_lot",
                 "These production orders or moves used an affected item without a lot"},
                job, item);
}

// Computes the "life" of the lot that has just been traced, which is the period in which it may
// have been in the plant, and adds it to `lives_`. Also resets `events_` and `arrival_` for the
// next lot. These hold the period of the lot's records and the time of its first purchase or
// production.
//
// The life has a start only if the lot's first event is its arrival. It has an end only if it has a
// start and nothing of the lot is left, in stock, in transit or as a return without a lot number.
// Both ends are widened by `booking_delay`. For example, a lot that arrived on 10 March and was
// used up on 20 March lives from 3 to 27 March.
void LotTrace::end_life(const std::string& lot, bool has_leftovers) {
  const Period events = std::exchange(events_, {});
  const WallTime arrival = std::exchange(arrival_, WallTime::max());
  const std::set<std::string>& items = graph_.lot(lot).items;
  for (const std::string& item : items)
    for (auto at = trace_.totals.lower_bound({item, lot, ""});
         at != trace_.totals.end() && std::get<0>(at->first) == item &&
         std::get<1>(at->first) == lot;
         ++at)
      if (!rounded_sum(at->second.on_hand).is_zero() ||
          !rounded_sum(at->second.in_transit).is_zero())
        has_leftovers = true;
  Period life{WallTime::min(), WallTime::max()};
  const bool has_arrived = arrival != WallTime::max() && arrival - booking_delay <= events.from;
  if (has_arrived) life.from = arrival - booking_delay;
  std::set<std::string> shipments;
  for (const auto& site : trace_.books[lot].sites) shipments.insert(site.first);
  for (const std::string& item : items)
    has_leftovers = has_leftovers || graph_.has_bare_return(item, shipments, life);
  if (has_arrived && !has_leftovers) life.to = events.to + booking_delay;
  first_arrival_ = std::min(first_arrival_, life.from);
  for (const std::string& item : items) lives_[item].add(life);
  if (items.empty()) lives_[""].add(life);
}

Period LotTrace::life_of(const std::string& item) const {
  const auto known = lives_.find(item);
  return known == lives_.end() || lives_.contains("") ? Period{WallTime::min(), WallTime::max()}
                                                      : known->second;
}

// Returns the period in which affected lots of the item may have been at the production line. It
// equals life_of(), but has no end if a job received the item without reporting how much it used.
Period LotTrace::life_at_line(const std::string& item) const {
  const Period life = life_of(item);
  return {life.from, unreported_.contains(item) ? WallTime::max() : life.to};
}

// Returns true if a purged record may have belonged to this recall. `mark` is the summary that the
// record has left behind, with its lots, items, job and times. `is_of_job` is true for a production
// order or report, and false for a shipment.
//
// If no remaining record mentions the requested lot, every mark counts. Marks from before cluster
// version 5 name no lots, so only their time can be compared.
bool LotTrace::is_missed(const record::Record& mark, bool is_of_job) {
  if (!trace_.is_known) return true;
  const Raw row{mark.value.view()}, lots = row["lots"];
  if (!lots.is_array()) return first_arrival_ <= WallTime{Millis{mark.stamp.millis}};
  bool is_named = trace_.jobs.contains(row["job"].text());
  lots.items(
      [&](Raw lot) { is_named = is_named || spellings_.contains(plain_spelling(lot.text())); });
  Period used = period_of(row["time"].text(), mark);
  if (row["start"].is_string()) used.add(period_of(row["start"].text(), mark));
  // The mark lists the items that had no lot in the purged record. Such an item counts if its
  // affected lots may have been in the plant at the record's time. An item that only a production
  // order listed (`listed_by`) does not count if the job has recorded a lot for it.
  row["items"].items([&](Raw item) {
    const Period life = is_of_job ? life_at_line(item.text()) : life_of(item.text());
    is_named = is_named || (trace_.items.contains(item.text()) && life.meets(used) &&
                            !(row["listed_by"].is_string() &&
                              graph_.has_used_lot(row["listed_by"].text(), item.text())));
  });
  return is_named;
}

void LotTrace::then_check_purged(const std::string& collection) {
  then_check_marks(collection,
                   [this, is_of_job = collection != "shipments"](const record::Record& mark) {
                     return is_missed(mark, is_of_job);
                   });
}

}  // namespace mainstay::answers
