#include "runtime/integration/answers/lot_trace.hpp"

#include <algorithm>

#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/lots.hpp"

namespace mainstay::answers {

namespace {

constexpr Gap unissued_gap{"unbooked_uses",
                           "These lots were used without a stock move, so less may be on hand",
                           Effect::excess};
constexpr Gap supplier_gap{
    "lots_at_suppliers",
    "These lots went to a supplier other than as a return, and did not come back"};
constexpr Gap shared_job_gap{
    "shared_jobs",
    "These lots count, but may only have shared a production order with an affected lot",
    Effect::excess};
constexpr Gap replaced_gap{
    "replaced_lots",
    "These production orders planned an affected lot, but recorded only other lots",
    Effect::excess};
// Weighed and booked quantities often differ, so these are only remainders.
constexpr Gap use_variance{unissued_gap.code, nullptr}, at_line_rest{"left_in_production", nullptr};

}  // namespace

LotTrace::LotTrace(Asker who, const std::string& item, const std::string& number)
    : Question{std::move(who)} {
  then_read_locations();
  then_scan("stock_moves", [this](std::string_view key, const record::Record& stored) {
    const StockMove move = classified(view(), "stock_moves", locations(), key, stored);
    graph_.add_move(move);
    if (units().has_several_factors(move.to.item) &&
        packs_.add(move, integration::fact_time(move.time, stored), units()))
      keep(row_cost);
  });
  then_scan("production_orders", std::bind_front(&LotGraph::add_job, &graph_));
  then_scan("production_reports", std::bind_front(&LotGraph::add_report, &graph_));
  then([this, item, number] {
    graph_.finish();
    start(item, number);
  });
  then([this] { return follow(); });
  then_find_shortages();
  then([this] {
    for (const Link& step : trace_.links)
      if (step.doubt == &shared_job_gap && affected_.at(step.to)->doubt != nullptr)
        add_gap(shared_job_gap, step.to->number, step.document);
    check_trail();
  });
}

void LotTrace::add_lot_gap(const Gap& gap, Affected& affected) {
  affected.gaps.insert(gap.code);
  add_gap(gap, affected.lot->number);
}

void LotTrace::add_remainder(const Gap& gap, Affected& affected, const std::string& unit,
                             const Decimal& rest, const std::string& document) {
  if (!is_positive(rest) || MUTANT(rule_lot_not_balanced)) return;
  auto& [cause, sum] =
      trace_.remainders[{gap.code, affected.lot->number, document, affected.lot->item, unit}];
  add_to(sum, rest);
  if (gap.text == nullptr) return;
  cause = &gap;
  affected.gaps.insert(gap.code);
}

void LotTrace::start(const std::string& item, const std::string& number) {
  std::vector<Lot*> lots = graph_.lots_named(number);
  if (!item.empty())
    std::erase_if(lots, [&](const Lot* one) { return one->item != item && !one->item.empty(); });
  trace_.is_known = !lots.empty();
  // The records of an alias are read with those of the lot that it stands for.
  if (!std::ranges::all_of(lots, &Lot::is_alias)) std::erase_if(lots, std::mem_fn(&Lot::is_alias));
  if (lots.empty()) lots.push_back(&graph_.lot(item, number));
  for (const Lot* lot : lots) request(*lot);
}

LotTrace::Affected& LotTrace::request(const Lot& lot) {
  reach(lot, nullptr);
  trace_.requested = trace_.lots.size();
  return *affected_.at(&lot);
}

// Adds the lot to the affected lots, unless it is already among them.
void LotTrace::reach(const Lot& lot, const Gap* doubt) {
  Affected*& known = affected_[&lot];
  if (known != nullptr && doubt == nullptr) known->doubt = nullptr;
  if (known != nullptr) return;
  keep(sizeof(Affected) + sizeof(Account));
  known = &trace_.lots.emplace_back(Affected{&lot});
  known->doubt = doubt;
  trace_.by_number[lot.number].push_back(known);
  if (!lot.item.empty()) trace_.items.insert(lot.item);
  trace_.has_moves = trace_.has_moves || lot.has_moves;
  spellings_.insert(integration::plain_spelling(lot.number));
}

void LotTrace::link(Link step) {
  reach(*step.to, step.doubt != nullptr ? step.doubt : trace_.lots[followed_].doubt);
  keep(sizeof step);
  trace_.links.push_back(std::move(step));
}

// Reads one record of the current lot, or closes it. Returns true when all lots are closed.
bool LotTrace::follow() {
  Affected& affected = trace_.lots[followed_];
  const Lot& lot = *affected.lot;
  if (!reading_) {
    reading_ = Reading{};
    // The number leads to another item only if that item has no origin of its own. An output that
    // names no job is no such origin if a job's product lacks its moves.
    for (const Lot* other : graph_.lots_named(lot.number)) {
      if (other == &lot || affected_.contains(other) || !other->makers.empty()) continue;
      const bool is_output = !lot.has_moves && !lot.makers.empty() && !other->is_bought &&
                             other->is_made_without_job();
      if (other->is_alias())
        reading_->sources.push_back(other);
      else if (is_output || (!other->has_origin() && is_positive(other->taken)))
        link({&lot, other, "number", ""});
    }
    reading_->sources.push_back(&lot);
  }
  if (!reading_->sources.empty()) {
    read_next_record(affected);
    return false;
  }
  close_lot(affected);
  reading_.reset();
  return ++followed_ == trace_.lots.size();
}

const JobProducts& LotTrace::products_of(const Job& job) {
  const auto [at, is_new] = products_.try_emplace(&job, job, units());
  if (is_new) keep(job.parts.size() * sizeof(JobProducts::Product));
  return at->second;
}

void LotTrace::close_lot(Affected& affected) {
  const Lot& lot = *affected.lot;
  affected.origin = origin_of(lot);
  for (const Job* maker : lot.makers) {
    const auto& steps = maker->parts.at(lot.id).output->good;
    if (lot.has_moves || steps.empty()) continue;
    // Output that is never stored stays in production. Each step reports it again, minus its scrap.
    const auto amount_of_step = [](const auto& step) { return step.second.amount; };
    const auto& good = std::ranges::min_element(steps, {}, amount_of_step)->second;
    const auto [unit, amount] = convert(lot, good.amount, good.unit, good.at, maker->number);
    increase(balance_in(unit).staged, amount);
    balance_in(unit).issue("", amount);
  }
  for (auto& [unit, balance] : reading_->balances) {
    balance_production(affected, unit, balance);
    check_stock(affected, unit, balance);
    check_loans(affected, unit, balance);
  }
  for (const auto& [id, next] : reading_->relabeled)
    if (is_positive(next.second)) link({&lot, next.first, "relabel", ""});
  for (const Job* maker : lot.makers)
    if (maker->parts.at(lot.id).output->is_named && products_of(*maker).may_lack_number(lot))
      add_lot_gap(untraced_gap, affected);
  end_life(affected);
}

LotTrace::Origin LotTrace::origin_of(const Lot& lot) {
  bool has_arrived = false;
  for (const auto& [unit, balance] : reading_->balances) {
    // Some systems book their opening stock as a count.
    if (is_positive(balance.opening) ||
        (is_positive(balance.found) && reading_->first_find < reading_->first_arrival))
      return Origin::opening;
    has_arrived = has_arrived || is_positive(balance.arrived) || is_positive(balance.handed_back);
  }
  if (has_arrived) return Origin::proven;
  // A job may book its output under other numbers than it planned. These lots share the material,
  // but a recall of the planned number does not reach them.
  const bool is_requested = followed_ < trace_.requested;
  const auto is_explained = [&](const Job* maker) {
    if (maker->parts.at(lot.id).output->is_counted) return true;
    const bool has_other_output = products_of(*maker).has_made_lot_of(lot.item);
    return !lot.is_consumed &&
           (!maker->is_finished || (has_other_output ? !is_requested : maker->is_scrapped()));
  };
  // All moves of a lot that was booked by mistake are reversed.
  const bool is_withdrawn = lot.has_moves && !lot.is_consumed && !lot.is_scrap;
  const bool needs_no_move = is_withdrawn || std::ranges::any_of(lot.makers, is_explained);
  return needs_no_move && !is_positive(lot.taken) ? Origin::never_stored : Origin::unknown;
}

// Reports stock that is negative, has lost its lot number, or is at a location of unknown type.
void LotTrace::check_stock(Affected& affected, const std::string& unit, Balance& balance) {
  const Totals& totals = balance.account.totals;
  add_remainder(untraced_gap, affected, unit, balance.unnumbered, "");
  // Without an arrival, negative stock is expected. The missing origin has its own gap.
  if (affected.origin != Origin::unknown)
    for (const Decimal& rest : {totals.on_hand, totals.in_transit, balance.issued})
      add_remainder(overdrawn_gap, affected, unit, rest.negated(), "");
  for (const auto& [location, quantity] : balance.untyped) {
    if (rounded_sum(quantity).is_zero()) continue;
    trace_.has_untyped_stock = true;
    affected.gaps.insert(untyped_place_gap.code);
    add_gap(untyped_place_gap, location, affected.lot->number);
  }
}

// Reports goods that went to a supplier and did not come back. Only a later receipt counts as their
// return, and the first receipt of a purchased lot is its purchase.
void LotTrace::check_loans(Affected& affected, const std::string& unit, Balance& balance) {
  bool is_purchase = affected.origin == Origin::proven && affected.lot->makers.empty() &&
                     affected.lot->former_names.empty() && !affected.lot->is_made_without_job();
  Decimal away;
  for (const auto& [moment, change] : balance.exchanges)
    if (!change.is_negative() || !std::exchange(is_purchase, false))
      away = excess_of(away, change.negated());
  add_remainder(supplier_gap, affected, unit, away, "");
}

// Follows the lot through its jobs, and accounts for all of it that went to production. Jobs share
// material at the line, and an issue may name no job, so only the sum has to add up.
void LotTrace::balance_production(Affected& affected, const std::string& unit, Balance& balance) {
  Account& account = balance.account;
  // If the lot has another origin, the goods that were handed back are unused material.
  if (is_positive(balance.arrived) || affected.origin == Origin::opening)
    balance.issued = std::min(balance.issued, excess_of(balance.issued, balance.handed_back));
  Decimal rest = balance.issued;
  std::map<std::string, Decimal> running{{"", balance.staged}}, at_line;
  Decimal unassigned = balance.issued;  // The issues that name no job.
  for (const auto& [number, use] : balance.jobs) increase(unassigned, use.issued.negated());
  std::string unissued;  // A job that reports the lot, but has no issue of it.
  for (const auto& [number, use] : balance.jobs) {
    if (!is_positive(use.issued) && !use.is_named) continue;
    const bool is_issued = is_positive(use.issued), is_reported = !use.readings.empty();
    const Decimal got = is_issued ? use.issued : use.listed;
    const Decimal used = is_reported ? std::max(use.reported(), use.out) : got;
    const Outcome outcome = follow_use(affected, graph_.job(number), use);
    const Decimal inside = excess_of(std::max(got, used), use.out);
    if (outcome == Outcome::in_production) running[number] = inside;
    if (outcome == Outcome::untraced) add_remainder(untraced_gap, affected, unit, inside, number);
    if (outcome == Outcome::used) at_line[number] = excess_of(use.issued, used);
    if (outcome == Outcome::used && is_issued && !is_reported)
      lives_[affected.lot->item].may_be_at_line = true;
    if (is_reported && !is_issued) unissued = number;
    const Decimal gone = outcome == Outcome::used
                             ? used
                             : sum_of(use.out, outcome == Outcome::untraced ? inside : Decimal{});
    // A quantity that is only planned explains no more than was issued.
    increase(
        rest,
        (is_issued || is_reported ? gone : std::min(gone, excess_of(unassigned, {}))).negated());
    if (!is_issued) unassigned = excess_of(unassigned, gone);
  }
  if (is_positive(account.totals.on_hand))
    add_remainder(unissued.empty() ? use_variance : unissued_gap, affected, unit, rest.negated(),
                  unissued);
  for (const auto* holders : {&running, &at_line})
    for (const auto& [number, wanted] : *holders) {
      const Decimal held = std::min(wanted, rest);
      if (!is_positive(held)) continue;
      increase(rest, held.negated());
      add_to(account.totals.in_production, held);
      account.jobs[number] = held;
      if (holders == &at_line) add_remainder(at_line_rest, affected, unit, held, number);
    }
  add_remainder(untraced_gap, affected, unit, rest, "");
}

// Returns the time before which no goods of the lot existed. Only a known origin proves that. The
// goods are older than a relabel, and a job may hand them on before its output is booked.
WallTime LotTrace::start_of(const Affected& affected) {
  const Lot& lot = *affected.lot;
  const bool is_known =
      affected.origin == Origin::proven || affected.origin == Origin::never_stored;
  if (!is_known || lot.events.is_empty() || !lot.former_names.empty()) return WallTime::min();
  Period period = lot.events;
  for (const Job* maker : lot.makers) period.add(maker->events);
  return period.from;
}

// Adds the products that the job made of the lot to the recall.
LotTrace::Outcome LotTrace::follow_use(Affected& affected, const Job& job, const JobUse& use) {
  const Lot& lot = *affected.lot;
  const JobProducts& products = products_of(job);
  trace_.jobs.insert(job.number);
  spend(row_cost * job.parts.size());
  // A worker may have used the planned lot without scanning it, so the job's products count.
  const bool is_recorded = is_positive(use.issued) || !use.readings.empty();
  const bool is_replaced = !is_recorded && job.has_used_lot(lot.item);
  if (is_replaced) add_gap(replaced_gap, job.number, lot.number);
  const WallTime since = start_of(affected);
  const auto made = products.made_of(lot, since);
  for (const JobProducts::Product& product : made) {
    const Gap* doubt = product.is_doubtful ? &shared_job_gap : nullptr;
    link({&lot, product.lot, "production", job.number, is_replaced ? &replaced_gap : doubt});
  }
  if (products.has_output_without_lot()) {
    if (job.planned_lot == nullptr) return Outcome::untraced;
    // If that output may be a named product, the product gets the gap.
    const auto has_gap = [&products](const JobProducts::Product& one) {
      return one.is_named && products.may_lack_number(*one.lot);
    };
    if (std::ranges::none_of(made, has_gap)) add_lot_gap(untraced_gap, affected);
  }
  if (std::ranges::any_of(made, &JobProducts::Product::exists)) {
    if (may_have_made_more(job, made, since)) add_lot_gap(untraced_gap, affected);
    return Outcome::used;
  }
  if (products.gives_back(lot) || products.creates(lot))
    return job.has_order && !job.is_finished ? Outcome::in_production : Outcome::used;
  if (job.has_unnamed_output && !job.is_finished) begin_unnamed_life(job);
  // If the plant stores its production orders, a job that only moves name may be a typing error.
  const bool is_known_job = job.has_order || job.has_report || !graph_.has_orders();
  // The number of scrapped goods need not be that of the good output.
  const auto is_only_scrap = [&job](const JobProducts::Product& one) {
    return one.lot->is_scrap && one.lot != job.planned_lot;
  };
  const bool may_lack_output =
      std::ranges::all_of(made, is_only_scrap) && may_have_made(job, since);
  if (job.is_scrapped() && !may_lack_output) return Outcome::used;
  return is_known_job && !job.is_finished && !may_lack_output ? Outcome::in_production
                                                              : Outcome::untraced;
}

}  // namespace mainstay::answers
