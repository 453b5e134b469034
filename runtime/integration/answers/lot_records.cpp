// The part of LotTrace that reads the moves and documents of one lot into its accounts.
// lot_trace.hpp defines the terms.
#include <algorithm>

#include "runtime/integration/answers/lot_trace.hpp"

namespace mainstay::answers {

namespace {

// Returns true if a move changes stock at a location that should have the type `production`. Its
// goods would wrongly count as on hand, or as missing.
bool lacks_production_type(const StockMove& move, const StockMove::End& end) {
  return end.place == Place::stock && !move.is_relabel() &&
         (end.role == Role::issue || end.role == Role::output);
}

Flow flow_of(const StockMove& move) {
  Flow flow;
  flow.key = move.key;
  flow.shipment = move.shipment;
  flow.order = move.order;
  flow.order_key = move.order_key;
  flow.status = "shipped";
  flow.time = move.time;
  flow.reverses = move.reverses;
  flow.is_shipped = move.reason == "ship";
  flow.stated = move.quantity;
  return flow;
}

}  // namespace

std::pair<std::string, Decimal> LotTrace::convert(const Lot& lot, const Decimal& quantity,
                                                  const std::string& unit, WallTime at,
                                                  const std::string& document) {
  // A lot whose item is unknown shares its unit with no other lot.
  std::string& common = common_units_[lot.item.empty() ? '\0' + lot.number : lot.item];
  if (common.empty()) common = units().base_unit(lot.item);
  if (common.empty()) common = unit;
  if (unit == common || unit.empty() || quantity.is_zero()) return {common, quantity};
  const auto converted = [&]() -> Result<Decimal> {
    // A conversion keeps six decimal places. Multiplying the amount by a million first keeps
    // twelve. times({1, 6}) below divides by a million again.
    TRY_ASSIGN(const Decimal millionths, quantity.times({1'000'000, 0}));
    // If the item's factor has changed, use the pack size with which this lot arrived.
    if (units().has_several_factors(lot.item)) {
      if (const Packs::Size size = packs_.size_of(lot.item, lot.number, unit, units());
          size.at && !size.is_only_of_stock)
        at = *size.at;
      TRY_ASSIGN(const Decimal factor,
                 units().total(lot.item, {{Decimal{1, 0}, unit, at}}, common));
      if (factors_.try_emplace({&lot, unit}, factor).first->second != factor)
        add_gap(changed_factors_gap, lot.item, lot.number);
    }
    TRY_ASSIGN(const Decimal total, units().total(lot.item, {{millionths, unit, at}}, common));
    return rounded_sum(total).times({1, 6});
  }();
  spend(parse_cost_factor * row_cost);
  if (converted) return {common, *converted};
  add_gap({"unconverted_units", "A factor between the units of these items is missing"}, lot.item,
          document);
  return {unit, quantity};
}

LotTrace::Balance& LotTrace::balance_in(const std::string& unit) {
  Account& account = trace_.lots[followed_].accounts[unit];
  return reading_->balances.try_emplace(unit, Balance{account}).first->second;
}

void LotTrace::read_next_record(Affected& affected) {
  const Lot& named = *reading_->sources.back();
  const auto reference = named.next_record(reading_->offset);
  if (!reference) return reading_->sources.pop_back();
  const auto& [kind, key] = *reference;
  const auto stored = view().find_record(Lot::collections[kind], key);
  if (!stored || stored->tombstone) return;
  spend(parse_cost_factor * stored->value.size());
  if (kind == Lot::moves) return read_move(affected, key, *stored);
  read_document(named, kind == Lot::reports, key, *stored);
}

// Books one stock move, at each of its ends that has this lot.
void LotTrace::read_move(Affected& affected, const std::string& key, const record::Record& stored) {
  const Lot& lot = *affected.lot;
  StockMove move = classified(view(), "stock_moves", locations(), key, stored);
  if (move.from.role == Role::provided) {
    const bool may_be_return = !move.shipment.empty() || lot.first_departure <= move.period.to ||
                               lot.is_bought || graph_.is_product(lot.item);
    if (may_be_return) move.from.role = Role::returned;
  }
  // Consumption without a job is a sample or the like, unless some output lacks its material.
  const bool is_lost = move.from.role == Role::own && move.to.role == Role::write_off;
  if (is_lost && move.reason == "consumption" && may_be_in_orphan(lot)) move.to.role = Role::issue;
  affected.first_move = std::min(affected.first_move, move.period.to);
  Flow flow = flow_of(move);
  for (const StockMove::End* end : {&move.from, &move.to}) {
    if (end->lot != lot.number || end->item != lot.item) continue;
    const auto [unit, amount] =
        convert(lot, move.quantity, end->unit, integration::fact_time(move.time, stored), key);
    flow.item = lot.item;
    flow.stated_unit = end->unit;
    flow.amount = amount;
    flow.site = end->location;
    Balance& balance = balance_in(unit);
    book_place(move, *end, balance, flow);
    if (end == &move.from) {
      book_giver(move, balance, flow);
      continue;
    }
    book_arrival(lot, move, balance, amount);
    book_target(move, balance, flow);
    const bool is_bought = move.from.role == Role::receipt && is_positive(amount);
    if (is_bought || move.to.role == Role::loan)
      balance.exchanges.emplace(std::pair{move.period.to, stored.revision},
                                is_bought ? amount.negated() : amount);
  }
}

// Appends a move to `forward`, or to `backward` if it is a reversal.
void LotTrace::enter(Flow flow, Flows& forward, Flows& backward) {
  Flows& flows = flow.stated->is_negative() ? backward : forward;
  flow.stated = std::max(*flow.stated, flow.stated->negated());
  flow.rest = flow.amount = std::max(flow.amount, flow.amount.negated());
  keep(sizeof flow);
  flows.push_back(std::move(flow));
}

// Books the change of the stock on hand or in transit at one end, as the stock query counts it.
void LotTrace::book_place(const StockMove& move, const StockMove::End& end, Balance& balance,
                          const Flow& flow) {
  Account& account = balance.account;
  const bool is_source = &end == &move.from;
  const Decimal change = is_source ? flow.amount.negated() : flow.amount;
  if (!is_on_hand(end.place) && end.place != Place::transit) return;
  add_to(end.place == Place::transit ? account.totals.in_transit : account.totals.on_hand, change);
  add_to(account.locations[end.location], change);
  if (end.place == Place::untyped || lacks_production_type(move, end))
    increase(balance.untyped[end.location], change);
  if (end.place != Place::transit || move.from.place == move.to.place) return;
  DeliveryBook& book = account.deliveries;
  enter(flow, is_source ? book.arrived : book.sent, is_source ? book.sent : book.arrived);
}

// Books the goods that production or a customer gives up, and the goods that become another lot.
void LotTrace::book_giver(const StockMove& move, Balance& balance, const Flow& flow) {
  DeliveryBook& book = balance.account.deliveries;
  if (move.is_relabel() && move.to.lot.empty()) increase(balance.unnumbered, flow.amount);
  if (move.is_relabel() && !move.to.lot.empty()) {
    const Lot& next = graph_.lot(move.to.item, move.to.lot);
    reading_->relabeled[next.id] = {&next,
                                    sum_of(reading_->relabeled[next.id].second, move.quantity)};
  }
  const Role role = move.from.role;
  if (role == Role::returned) enter(flow, book.returns, book.departures);
  if (role == Role::correction) enter(flow, book.corrections, book.departures);
  if (role == Role::passed_on) enter(flow, book.passed_on, book.departures);
  if (role == Role::unused) balance.issue(move.job, flow.amount.negated());
  if (role == Role::handover) balance.issue("", flow.amount.negated());
  if (role == Role::waste)
    increase(move.job.empty() ? balance.handed_back : balance.jobs[move.job].out, flow.amount);
}

// Books the goods that a move adds to the lot.
void LotTrace::book_arrival(const Lot& lot, const StockMove& move, Balance& balance,
                            const Decimal& amount) {
  Role role = move.from.role;
  const Job& job = graph_.job(move.job);
  if (role == Role::receipt && job.contractors.contains(move.from.location)) role = Role::leftover;
  if (role == Role::opening) return increase(balance.opening, amount);
  if (move.is_relabel()) role = Role::receipt;
  if (role == Role::find) {
    reading_->first_find = std::min(reading_->first_find, move.period.to);
    return increase(balance.found, amount);
  }
  const bool is_output = role == Role::output, is_leftover = role == Role::leftover;
  if (!move.job.empty() && (is_output || is_leftover) && !products_of(job).creates(lot))
    return is_output ? increase(balance.jobs[move.job].out, amount)
                     : balance.issue(move.job, amount.negated());
  if (!is_output && !is_leftover && role != Role::receipt && role != Role::provided) return;
  increase(is_leftover && move.job.empty() ? balance.handed_back : balance.arrived, amount);
  reading_->first_arrival = std::min(reading_->first_arrival, move.period.to);
}

// Books where the goods of a move went.
void LotTrace::book_target(const StockMove& move, Balance& balance, const Flow& flow) {
  DeliveryBook& book = balance.account.deliveries;
  const Role role = move.to.role;
  if (move.from.role == Role::used_up) return;
  if (role == Role::write_off) add_to(balance.account.totals.written_off, flow.amount);
  if (role == Role::staged) increase(balance.staged, flow.amount);
  if (role == Role::staged || role == Role::issue)
    balance.issue(role == Role::issue ? move.job : "", flow.amount);
  if (role == Role::departure) {
    enter(flow, book.departures, book.corrections);
    book.sites[move.shipment].insert(move.to.location);
    if (move.to.place == Place::untyped) add_gap(untyped_place_gap, move.to.location, move.to.lot);
  }
  if (move.shipment.empty()) return;
  if (role == Role::departure && !move.quantity.is_negative()) {
    book.delivered.insert(move.shipment);
    return;
  }
  // Picking, and any other move within one warehouse, does not show where a shipment went.
  const bool is_picking = role == Role::own && move.from.role == Role::own &&
                          is_on_hand(move.from.place) && is_on_hand(move.to.place) &&
                          (move.reason == "pick" || !locations().is_in_other_warehouse(
                                                        move.from.location, move.to.location));
  const bool takes_goods_away = role != Role::own && role != Role::write_off;
  const bool is_own_transport = role == Role::own && move.from.role == Role::own && !is_picking;
  if (takes_goods_away || is_own_transport || move.from.role == Role::correction)
    book.diverted.insert(move.shipment);
}

// Books the material that a production order or a report lists. `named` is the lot as the document
// names it, which may be an alias.
void LotTrace::read_document(const Lot& named, bool is_report, const std::string& key,
                             const record::Record& stored) {
  const Raw document{stored.value.view()};
  const Job& job = graph_.job(document["order"].is_string() ? document["order"].text() : key);
  if (document["status"].text() == "aborted" && !job.has_started && job.events.is_empty()) return;
  if (!named.item.empty()) trace_.items.insert(named.item);
  const WallTime at = integration::fact_time(document[is_report ? "time" : "start"].text(), stored);
  std::map<std::string, Decimal> sums;  // By unit.
  document[is_report ? "consumed" : "inputs"].items([&](Raw line) {
    if (line["lot"].text() != named.number || line["item"].text() != named.item) return;
    const auto [unit, amount] = convert(*trace_.lots[followed_].lot, amount_of(line["quantity"]),
                                        line["unit"].text(), at, job.number);
    increase(sums[unit], amount);
  });
  const auto part = job.parts.find(named.id);
  const bool is_denied =
      part != job.parts.end() && part->second.is_denied && !part->second.is_consumed;
  for (const auto& [unit, amount] : sums) {
    JobUse& use = balance_in(unit).jobs[job.number];
    use.is_named = use.is_named || !is_denied;
    Decimal& largest = is_report ? use.reading(key, document, job.has_steps) : use.listed;
    if (is_report || job.has_started) largest = std::max(largest, amount);
  }
}

}  // namespace mainstay::answers
