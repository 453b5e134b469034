// The part of LotTrace that finds arrivals which were booked late. lot_trace.hpp defines the terms.
//
// A lot's life begins at the time that its receipt states, but a receipt may state the time of its
// booking. The books reveal that: goods of the item were used or shipped without a lot, although
// the lots that had arrived cannot have supplied them. This is a "shortage". The goods then came
// from a lot that was booked later, so the life of each such lot begins with the first shortage.
//
// A lot can supply only what never left under its number (Lot::spare).
#include <algorithm>

#include "runtime/integration/answers/lot_trace.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/instruction.hpp"

namespace mainstay::answers {

void LotTrace::then_find_shortages() {
  then([this] { begin_early_uses(); });
  then([this] { return read_bare_record(); });
  then_scan("shipments", [this](std::string_view, const record::Record& stored) {
    if (!early_uses_.empty()) read_bare_lines(stored);
  });
  then_each(early_uses_, [this](auto& one) {
    auto& [item, early] = one;
    for (const auto& [name, use] : early.jobs) {
      const Job& job = graph_.job(name.first);
      const Job::Part& part = job.parts.at(graph_.find(item, "")->id);
      const Decimal used = part.is_consumed ? use.reported() : use.listed;
      add_unbooked_use(item, part.is_consumed ? part.use : job.active(), {used, name.second});
    }
    integration::DatedAmounts booked;
    for (const auto& [key, move] : early.moves) booked.push_back(move);
    WallTime& begin = lives_.at(item).period.from;
    // A move that names no job or shipment may have the goods of any document. The sum of both
    // could count these goods twice.
    begin = std::min({begin, first_shortage(item, std::move(booked)),
                      first_shortage(item, std::move(early.unbooked))});
  });
}

// Selects the items whose affected lots have spare goods, and collects the item's other supplies.
void LotTrace::begin_early_uses() {
  for (const auto& [item, life] : lives_) {
    if (!life.has_spare || life.period.from <= WallTime{}) continue;
    early_uses_[item].users = graph_.users_without_lot(item, all_times, all_times);
    if (const Lot* bare = graph_.find(item, "")) bare_sources_.push_back(bare);
  }
  for (const auto& [name, lot] : graph_.lots()) {
    const auto early = early_uses_.find(lot.item);
    if (early == early_uses_.end()) continue;
    WallTime since = lot.is_opening ? WallTime::min() : lot.arrivals.from;
    for (const auto& [item, number] : lot.former_names)
      since = std::min(since, graph_.find(item, number)->arrivals.from);
    for (const integration::DatedAmount& spare : lot.spare)
      early->second.supplies.push_back({spare.amount, spare.unit, since});
  }
}

// Reads one record that names an item of `early_uses_` without a lot. Returns true if none is left.
bool LotTrace::read_bare_record() {
  if (bare_sources_.empty()) return true;
  const Lot& bare = *bare_sources_.back();
  const auto reference = bare.next_record(bare_offset_);
  if (!reference) {
    bare_sources_.pop_back();
    return false;
  }
  const auto& [kind, key] = *reference;
  const auto stored = view().find_record(Lot::collections[kind], key);
  if (!stored || stored->tombstone) return false;
  spend(stored->value.size());
  if (kind == Lot::moves)
    read_bare_move(bare.item, classified(view(), "stock_moves", locations(), key, *stored));
  else
    read_bare_material(bare, kind == Lot::reports, key, Raw{stored->value.view()});
  return false;
}

void LotTrace::read_bare_move(const std::string& item, const StockMove& move) {
  EarlyUses& early = early_uses_.at(item);
  const bool is_early = move.period.from < lives_.at(item).period.from;
  const auto is_bare = [&item](const StockMove::End& end) {
    return end.item == item && end.lot.empty();
  };
  // Goods without a lot may be booked late too, so all that precede the affected lots count.
  if (is_early && is_bare(move.to) && move.adds_spare())
    static_cast<void>(add_amount(early.supplies, {move.quantity, move.to.unit, WallTime::min()}));
  if (!is_bare(move.from) || !move.takes_spare()) return;
  if (!is_early && move.reverses.empty()) return;
  keep(move.key.size() + sizeof(integration::DatedAmount));
  // A reversal counts from the time of its original.
  integration::DatedAmount& net = early.moves[move.reverses.empty() ? move.key : move.reverses];
  net = {sum_of(net.amount, move.quantity), move.from.unit, std::min(net.at, move.period.to)};
}

// Reads the material of a production order or report, unless the job's moves show the same goods.
void LotTrace::read_bare_material(const Lot& bare, bool is_report, const std::string& key,
                                  Raw document) {
  EarlyUses& early = early_uses_.at(bare.item);
  const Job& job = graph_.job(document["order"].is_string() ? document["order"].text() : key);
  if (!early.users.contains(job.number) || !job.parts.at(bare.id).issued.empty()) return;
  integration::Amounts sums;
  document[is_report ? "consumed" : "inputs"].items([&](Raw line) {
    if (line["item"].text() == bare.item && named_lot(line["lot"].text()).empty())
      increase(sums[line["unit"].text()], amount_of(line["quantity"]));
  });
  for (const auto& [unit, amount] : sums) {
    keep(sizeof(JobUse));
    JobUse& use = early.jobs[{job.number, unit}];
    Decimal& largest = is_report ? use.reading(key, document, job.has_steps) : use.listed;
    largest = std::max(largest, amount);
  }
}

// Reads a shipment's lines without a lot, unless its moves or its original show the same goods.
void LotTrace::read_bare_lines(const record::Record& stored) {
  const Raw shipment{stored.value.view()};
  shipment["lines"].items([&](Raw line) {
    if (!named_lot(line["lot"].text()).empty()) return;
    const std::string item = line["item"].text();
    if (!early_uses_.contains(item)) return;
    const std::string number = shipment["shipment"].text();
    const bool has_moves = graph_.bare_departures().contains({number, item}) ||
                           !graph_.shipped_with_lot(number, item).empty();
    if (has_moves || !integration::has_left(shipment["status"].text()) ||
        integration::may_be_copy(stored.value.view()))
      return;
    add_unbooked_use(item, period_of(shipment["shipped_at"].text(), stored),
                     {quantity_of_line(line).value_or(Decimal{}), line["unit"].text()});
  });
}

// The ledger says nothing about the stock before its first move, so older documents prove nothing.
void LotTrace::add_unbooked_use(const std::string& item, const Period& period,
                                integration::DatedAmount goods) {
  const Period books{graph_.first_move(), lives_.at(item).period.from};
  if (!period.is_stated() || !period.meets(books)) return;
  keep(sizeof goods);
  goods.at = period.to;
  early_uses_.at(item).unbooked.push_back(std::move(goods));
}

// Returns the first time at which the `uses` exceed the item's supplies, or WallTime::max().
// Quantities that cannot be converted prove no supply.
WallTime LotTrace::first_shortage(const std::string& item, integration::DatedAmounts uses) {
  integration::DatedAmounts& supplies = early_uses_.at(item).supplies;
  for (integration::DatedAmounts* amounts : {&supplies, &uses})
    std::ranges::sort(*amounts, {}, &integration::DatedAmount::at);
  integration::Amounts rest;
  auto next = supplies.begin();
  for (const integration::DatedAmount& use : uses) {
    for (; next != supplies.end() && next->at <= use.at; ++next)
      increase(rest[next->unit], next->amount);
    increase(rest[use.unit], use.amount.negated());
    if (!is_positive(use.amount)) continue;
    const auto left = units().sum(item, rest, use.unit);
    if (!left || is_positive(left->negated())) return use.at;
  }
  return WallTime::max();
}

}  // namespace mainstay::answers
