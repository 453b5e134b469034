// The part of LotTrace that checks where goods may have escaped the trace: in a record without a
// lot, under a number that never arrived, in goods without known material, or in a purged record.
// lot_trace.hpp defines the terms.
#include <algorithm>

#include "runtime/integration/answers/lot_trace.hpp"
#include "runtime/integration/canonical/lots.hpp"

namespace mainstay::answers {

namespace {

bool is_output(const Orphan& orphan) {
  return orphan.lot->is_made_without_job() || !orphan.lot->makers.empty();
}

// Returns true if the goods may come from the job, although no record says so. `items` are its
// products. If they are unknown, any output that names no job counts.
bool may_come_from(const Orphan& orphan, const Job& job, const std::set<std::string>& items) {
  const Lot& lot = *orphan.lot;
  if (lot.is_made_without_job()) return items.empty() || items.contains(lot.item);
  // Without an order or a report, the number in the output's move may be a typing error.
  const auto is_known = [](const Job* maker) { return maker->has_order || maker->has_report; };
  return items.contains(lot.item) && orphan.period.to >= job.events.from &&
         std::ranges::none_of(lot.makers, is_known);
}

}  // namespace

// Adds the life of the lot that has just been closed to `lives_`. A life has a start only if the
// lot has a known origin. It has an end only if all of the lot has left under its number, and no
// goods of the item have come in without a lot. Goods that were written off may be those that left
// without a lot, whenever that was booked.
void LotTrace::end_life(const Affected& affected) {
  const Lot& lot = *affected.lot;
  Life& life = lives_[lot.item];
  Period period = all_times;
  if (affected.origin == Origin::proven) {
    period.from = lot.events.from;
    const Lot* bare = graph_.find(lot.item, "");
    bool has_rest = bare != nullptr && bare->arrivals.meets(period);
    for (const auto& [unit, account] : affected.accounts)
      for (const Decimal& rest : {account.totals.on_hand, account.totals.in_transit,
                                  account.totals.in_production, account.totals.written_off})
        has_rest = has_rest || !rounded_sum(rest).is_zero();
    has_rest = has_rest || affected.gaps.contains(untraced_gap.code);
    if (!has_rest) period.to = lot.events.to;
    life.has_spare = life.has_spare || has_rest;
  }
  // A lot that is only planned has never been in the plant.
  if (affected.origin == Origin::never_stored && lot.events.is_empty()) period = {};
  life.period.add(period);
  if (lot.has_moves) life.first_move = std::min(life.first_move, lot.events.from);
}

// Treats the output that a job has reported without a lot like an affected lot of its item. Goods
// that leave without a known lot may then be that output.
void LotTrace::begin_unnamed_life(const Job& job) {
  for (const std::string& item : job.items) {
    trace_.items.insert(item);
    Life& life = lives_[item];
    life.period.add({job.events.from, WallTime::max()});
    life.first_move = std::min(life.first_move, job.events.from);
  }
}

Period LotTrace::life_of(const std::string& item) const {
  const auto known = lives_.find(item);
  return known == lives_.end() || lives_.contains("") ? all_times : known->second.period;
}

// Returns the period in which affected lots of the item may have been at the production line.
Period LotTrace::life_at_line(const std::string& item) const {
  const Period life = life_of(item);
  const auto known = lives_.find(item);
  const bool may_remain = known != lives_.end() && known->second.may_be_at_line;
  return {life.from, may_remain ? WallTime::max() : life.to};
}

void LotTrace::check_stray_number(const std::string& item, const std::string& number,
                                  const Period& period) {
  const auto life = lives_.find(item);
  if (life != lives_.end() && life->second.first_move <= period.to &&
      life->second.period.meets(period) && !trace_.by_number.contains(number) &&
      std::ranges::none_of(graph_.lots_named(number), &Lot::has_origin))
    add_gap(unknown_origin_gap, number);
}

// Returns true if a job without known output may have made goods at `since` or later.
bool LotTrace::may_have_made(const Job& job, WallTime since) const {
  return std::ranges::any_of(graph_.orphans(), [&](const Orphan& one) {
    return one.period.to >= since && may_come_from(one, job, job.items);
  });
}

// Returns true if the job may have made further lots besides `made`, from material that did not
// exist before `since`.
bool LotTrace::may_have_made_more(const Job& job, const std::vector<JobProducts::Product>& made,
                                  WallTime since) const {
  std::set<std::string> items = job.items;
  for (const JobProducts::Product& product : made) items.insert(product.lot->item);
  return std::ranges::any_of(graph_.orphans(), [&](const Orphan& one) {
    return one.period.to >= since && is_output(one) && may_come_from(one, job, items);
  });
}

// Returns true if the plant made goods without known material since the lot arrived. If the lot is
// such goods itself, the plant does not record its materials.
bool LotTrace::may_be_in_orphan(const Lot& lot) const {
  const Period period{lot.events.from, WallTime::max()};
  const auto counts = [&](const Orphan& one) { return one.period.meets(period) && is_output(one); };
  const auto is_itself = [&](const Orphan& one) { return one.lot == &lot && is_output(one); };
  return std::ranges::none_of(graph_.orphans(), is_itself) &&
         std::ranges::any_of(graph_.orphans(), counts);
}

void LotTrace::check_trail() {
  for (const auto& [name, lot] : graph_.lots()) {
    const bool has_left = is_positive(lot.taken) || lot.is_consumed;
    if (has_left && !lot.number.empty() && !lot.has_origin())
      check_stray_number(lot.item, lot.number, lot.events);
  }
  for (const std::string& item : trace_.items)
    for (const std::string& job : graph_.users_without_lot(item, life_of(item), life_at_line(item)))
      if (!trace_.jobs.contains(job))
        add_gap({"uses_without_lot",
                 "These production orders or moves used an affected item without a lot"},
                job, item);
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
  if (!lots.is_array())
    return std::ranges::any_of(lives_, [&mark](const auto& life) {
      return life.second.period.from <= WallTime{Millis{mark.stamp.millis}};
    });
  bool is_named = trace_.jobs.contains(row["job"].text());
  lots.items([&](Raw lot) {
    is_named = is_named || spellings_.contains(integration::plain_spelling(lot.text()));
  });
  Period used = period_of(row["time"].text(), mark);
  if (row["start"].is_string()) used.add(period_of(row["start"].text(), mark));
  // The mark lists the items that had no lot in the purged record. Such an item counts if its
  // affected lots may have been in the plant at the record's time. An item that only a production
  // order listed (`listed_by`) does not count if the job has recorded a lot for it.
  row["items"].items([&](Raw listed) {
    const std::string item = listed.text();
    const Period life = is_of_job ? life_at_line(item) : life_of(item);
    if (is_named || !trace_.items.contains(item) || !life.meets(used)) return;
    is_named =
        !row["listed_by"].is_string() || !graph_.job(row["listed_by"].text()).has_used_lot(item);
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
