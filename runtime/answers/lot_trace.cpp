// The trace first builds a LotGraph, which lists the records that mention each lot. It then visits
// the lots breadth first, starting with the requested lot. For each lot it reads these records,
// checks that the quantities add up, and "reaches" the output lots of every job that used the lot.
//
// A lot's "life" is the period in which it may have been in the plant. A record that names an item
// but no lot can concern the lot only during its life. A "namesake" is an unrelated purchased item
// with the same lot number, and is ignored.
#include "runtime/answers/lot_trace.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/lots.hpp"

namespace mainstay::answers {

namespace {

constexpr Gap untraced_gap{"untraced_lots",
                           "These lots went into a product whose lot is not recorded"};
constexpr Gap unissued_gap{"unbooked_uses",
                           "These lots were used without a stock move, so less may be on hand"};
// Weighed and booked quantities often differ, so this Gap has no text and is not reported as a gap.
constexpr Gap variance_gap{unissued_gap.code, nullptr};
constexpr Gap at_line_gap{"left_in_production", nullptr};
constexpr Gap arrival_gap{"unbooked_arrivals",
                          "More of these lots was made or received than their moves and uses show"};
constexpr Gap arrival_variance_gap{arrival_gap.code, nullptr};
// Up to this share (0.05) of a documented arrival may lack a move, and counts as a normal loss.
constexpr Decimal yield_loss_max{5, 2};
constexpr Gap supplier_gap{
    "lots_at_suppliers",
    "These lots went to a supplier other than as a return, and did not come back"};
constexpr Gap shared_job_gap{
    "shared_jobs",
    "These lots count, but may only have shared a production order with an affected lot"};

using integration::plain_spelling;

}  // namespace

LotTrace::LotTrace(Asker who, const std::string& lot) : Question{std::move(who)} {
  then_scan("locations", [this](std::string_view key, const record::Record& stored) {
    keep(key.size());
    graph_.add_location(Raw{stored.value.view()});
  });
  then_scan("production_orders", [this](std::string_view key, const record::Record& stored) {
    graph_.add_job(key, stored);
  });
  then_scan("production_reports", [this](std::string_view key, const record::Record& stored) {
    graph_.add_report(key, stored);
  });
  if (asker().may_see("receipts"))
    then_scan("receipts", [this](std::string_view key, const record::Record& stored) {
      graph_.add_receipt(key, Raw{stored.value.view()});
    });
  then_scan("stock_moves", [this](std::string_view key, const record::Record& stored) {
    if (!may_be_reversal(stored)) return;
    entry_.read(stored.value.view());
    graph_.add_reversal(view(), key, entry_, stored);
  });
  then_scan("stock_moves", [this](std::string_view key, const record::Record& stored) {
    if (graph_.is_void(key)) return;
    entry_.read(stored.value.view());
    graph_.add_move(view(), key, entry_, stored);
    if (!units().has_several_factors(entry_.dimension("to", "item"))) return;
    const WallTime at = integration::fact_time(entry_.field("data")["time"].text(), stored);
    if (packs_.add(entry_, at, graph_.locations(), units())) keep(row_cost);
  });
  then([this, lot] {
    trace_.is_known = graph_.knows(lot);
    reach(lot);
    return true;
  });
  then([this] { return follow(); });
  then_each(trace_.lots, [this](const std::string& reached) { check_makers(reached); });
  then([this] {
    check_trail();
    return true;
  });
}

integration::ItemUnits& LotTrace::units() {
  if (!units_) units_.emplace(view(), "", asker().may_see("items"));
  units_->use_view(view());
  return *units_;
}

void LotTrace::convert(const std::string& lot, Flow& flow, const record::Record& stored) {
  std::string& common = common_units_[flow.item];
  if (common.empty()) common = units().base_unit(flow.item);
  if (common.empty()) common = flow.stated_unit;
  flow.unit = flow.stated_unit;
  flow.rest = flow.amount = flow.stated.value_or(Decimal{});
  if (flow.unit == common) return;
  const auto converted = [&]() -> Result<Decimal> {
    // A conversion keeps six decimal places. Multiplying the amount by a million first keeps
    // twelve. times({1, 6}) below divides by a million again.
    TRY_ASSIGN(const Decimal millionths, flow.amount.times({1'000'000, 0}));
    WallTime at = integration::fact_time(flow.time, stored);
    // If the item's factor has changed, use the pack size with which this lot arrived.
    if (units().has_several_factors(flow.item)) {
      if (const Packs::Size size = packs_.size_of(flow.item, lot, flow.unit, units());
          size.at && !size.is_only_of_stock)
        at = *size.at;
      TRY_ASSIGN(const Decimal factor,
                 units().total(flow.item, {{Decimal{1, 0}, flow.unit, at}}, common));
      if (factors_.try_emplace({lot, flow.item, flow.unit}, factor).first->second != factor)
        add_gap(changed_factors_gap, flow.item, lot);
    }
    TRY_ASSIGN(const Decimal total,
               units().total(flow.item, {{millionths, flow.unit, at}}, common));
    return rounded_sum(total).times({1, 6});
  }();
  spend(parse_cost_factor * row_cost);
  if (!converted)
    return add_gap({"unconverted_units", "A factor between the units of these items is missing"},
                   flow.item, flow.document.empty() ? flow.key : flow.document);
  flow.unit = common;
  flow.rest = flow.amount = *converted;
}

void LotTrace::add_to(Decimal& sum, const Decimal& more) {
  if (const auto result = sum.plus(more))
    sum = *result;
  else
    give_up(result.error());
}

void LotTrace::add_remainder(const Gap& gap, const std::string& lot, const Flow& flow) {
  if (has_rest(flow) && !MUTANT(rule_lot_not_balanced))
    add_to(trace_.remainders[{&gap, lot, flow.document, flow.item, flow.unit}], flow.rest);
}

// Adds the lot to the affected lots, unless it is already among them.
void LotTrace::reach(const std::string& lot) {
  if (trace_.books.try_emplace(lot).second) trace_.lots.push_back(lot);
  spellings_.try_emplace(plain_spelling(lot), lot);
}

// Reads one record of the current lot, or finishes it. Returns true when all lots are finished.
bool LotTrace::follow() {
  const std::string& lot = trace_.lots[followed_];
  const LotGraph::Lot& known = graph_.lot(lot);
  if (next_record_ == known.records.size()) {
    for (const std::string& item : known.items)
      if (!is_namesake(lot, item)) trace_.items.insert(item);
    close_accounts(lot);
    balance_production(lot);
    for (const std::string& next : known.relabeled_as) reach(next);
    next_record_ = 0;
    return ++followed_ == trace_.lots.size();
  }
  // Each entry of `records` is one byte for the collection, the key, and a zero byte.
  const auto collection = static_cast<LotGraph::Collection>(known.records[next_record_]);
  const std::string key{&known.records[next_record_ + 1]};
  next_record_ += key.size() + 2;
  const auto stored = view().find_record(LotGraph::collections[collection], key);
  if (!stored || stored->tombstone) return false;
  spend(parse_cost_factor * stored->value.size());
  if (collection == LotGraph::moves)
    read_move(lot, key, *stored);
  else if (collection == LotGraph::reported_outputs)
    read_output(lot, key, *stored);
  else if (collection == LotGraph::receipts)
    read_receipt(lot, key, *stored);
  else
    read_uses(lot, key, *stored, collection == LotGraph::reports);
  return false;
}

// Returns a Flow with the job, time and step of a production report or order, but without a
// quantity.
Flow LotTrace::flow_of_job(const std::string& key, Raw document, bool is_report) {
  Flow flow;
  flow.key = flow.counter = key;
  flow.document = document["order"].text();
  if (flow.document.empty()) flow.document = key;
  flow.time = document[is_report ? "time" : "start"].text();
  // Cumulative reports of one machine, session and step are readings of one counter. Any other
  // record is a counter of its own.
  if (document["cumulative"].source() == "true")
    flow.counter = document["machine"].text() + '\0' + document["session"].text() + '\0' +
                   document["segment"].text();
  flow.step = document["segment"].text();
  if (flow.step.empty() && graph_.job(flow.document).has_steps)
    flow.step = document["machine"].text();
  return flow;
}

// Books the good quantity in a production report as output of the lot. A report that names no lot
// counts only if the job has no other output lot.
void LotTrace::read_output(const std::string& lot, const std::string& key,
                           const record::Record& stored) {
  const Raw report{stored.value.view()};
  Flow flow = flow_of_job(key, report, true);
  const LotGraph::Job& job = graph_.job(flow.document);
  const bool has_other_lots = job.lots.size() > 1 || job.made.size() > job.made.count(lot);
  if (report["lot"].text() != lot && has_other_lots) return;
  // A cumulative report (a counter reading) and a plain report may state the same output. The
  // cumulative reports therefore get a step name of their own, so that the two are not added up.
  if (flow.counter != key) flow.step += '\0';
  if (job.items.size() == 1) flow.item = *job.items.begin();
  flow.rest = Decimal::parse(report["good"].text()).value_or(Decimal{});
  flow.unit = report["unit"].text();
  if (Decimal::parse(report["scrap"].text()).value_or(Decimal{}) > Decimal{})
    arrivals_.has_scrap = true;
  if (has_rest(flow)) arrivals_.reported.push_back(std::move(flow));
}

void LotTrace::read_receipt(const std::string& lot, const std::string& key,
                            const record::Record& stored) {
  const Raw receipt{stored.value.view()};
  receipt["lines"].items([&](Raw line) {
    if (line["lot"].text() != lot || is_namesake(lot, line["item"].text())) return;
    Flow& flow = arrivals_.received.emplace_back();
    // The key's prefix names the system that sent the receipt.
    flow.step = key.substr(0, key.find('/') + 1);
    flow.item = line["item"].text();
    flow.unit = line["unit"].text();
    flow.rest = Decimal::parse(line["received"].text()).value_or(Decimal{});
  });
}

// Books the quantities of the lot that a production report consumed, or that an order lists as
// input.
void LotTrace::read_uses(const std::string& lot, const std::string& key,
                         const record::Record& stored, bool is_report) {
  const Raw document{stored.value.view()};
  Flow flow = flow_of_job(key, document, is_report);
  const LotGraph::Job& job = graph_.job(flow.document);
  const std::string status = document["status"].text();
  if (status == "aborted" && !job.has_started && job.events.is_empty()) return;
  Flows* uses = job.has_started ? &production_.planned : &unstarted_;
  if (status == "completed" || status == "closed") uses = &production_.finished;
  if (is_report) uses = &production_.reported;
  if (is_report) events_.add(period_of(flow.time, stored));
  document[is_report ? "consumed" : "inputs"].items([&](Raw line) {
    if (line["lot"].text() != lot) return;
    flow.item = line["item"].text();
    flow.stated = Decimal::parse(line["quantity"].text()).value_or(Decimal{});
    flow.stated_unit = line["unit"].text();
    if (is_namesake(lot, flow.item)) return;
    convert(lot, flow, stored);
    keep(sizeof flow);
    uses->push_back(flow);
  });
}

// Books one stock move, at each of its ends that has this lot.
void LotTrace::read_move(const std::string& lot, const std::string& key,
                         const record::Record& stored) {
  trace_.has_moves = true;
  entry_.read(stored.value.view());
  LotMove move = graph_.meaning_of(view(), key, entry_);
  Flow flow;
  flow.key = key;
  flow.reverses = move.reverses;
  flow.status = "shipped";
  flow.time = entry_.field("data")["time"].text();
  flow.stated = entry_.quantity();
  const Period period = period_of(flow.time, stored);
  events_.add(period);
  WallTime& first = trace_.first_moves.try_emplace(lot, period.to).first->second;
  first = std::min(first, period.to);
  const std::string item = entry_.dimension("from", "item");
  if (graph_.is_supplied_by_customer(move, item, period.to)) move.from.side = Side::supplier;
  if (!is_namesake(lot, item))
    for (const std::string& other :
         graph_.counterparts_of(move, entry_, period.to, lot == trace_.lots.front()))
      renumbered_.try_emplace(other, lot);
  doubt_types(move, entry_);
  if (move.to.lot == lot && move.reverses.empty() && move.reason != "opening" &&
      (move.from.side == Side::supplier || move.reason == "production"))
    arrival_ = std::min(arrival_, period.from);
  for (const LotMove::End* end : {&move.from, &move.to}) {
    if (end->lot != lot) continue;
    const bool is_source = end == &move.from;
    flow.item = entry_.dimension(is_source ? "from" : "to", "item");
    flow.stated_unit = entry_.dimension(is_source ? "from" : "to", "unit");
    if (is_namesake(lot, flow.item)) continue;
    convert(lot, flow, stored);
    count_stock(lot, end->type, flow, is_source ? flow.amount.negated() : flow.amount);
    accounts_.add(move, is_source, flow, {period.to, stored.revision});
    if (end->side == Side::supplier) keep(row_cost);
    if (!is_source && (begins_lot(move) || move.from.side == Side::customer))
      arrivals_.moves.emplace_back(flow).document = move.job;
    if (is_source) enter_source(lot, move, flow);
    // The loop visits only those ends of the move that have a lot number. An end without one is
    // therefore booked when the other end is visited.
    if (is_source || move.from.lot.empty()) enter_return(lot, move, flow);
    if (!is_source || move.to.lot.empty()) enter_target(lot, move, flow);
  }
}

// Determines the lot's origin once all its moves are read, and reports the balances that are
// negative, at suppliers or at locations of unknown type.
void LotTrace::close_accounts(const std::string& lot) {
  LotAccounts accounts = std::exchange(accounts_, {});
  Origin& origin = trace_.origins[lot];
  if (production_.reported.empty() && production_.finished.empty() && graph_.is_only_planned(lot))
    origin = Origin::never_stored;
  if (accounts.has_moves()) origin = Origin::missing;
  if (accounts.is_opening_stock()) origin = Origin::opening;
  if (accounts.has_origin()) origin = Origin::proven;
  const LotAccounts::Findings found = accounts.close();
  // If no move shows the lot's arrival, negative stock is expected and is not reported. The missing
  // origin has its own gap.
  if (origin != Origin::missing)
    for (const Flow& flow : found.overdrawn) add_remainder(overdrawn_gap, lot, flow);
  for (const Flow& flow : found.at_suppliers) add_remainder(supplier_gap, lot, flow);
  for (const Flow& flow : found.untyped) {
    if (!has_rest(flow)) continue;
    trace_.has_untyped_stock = true;
    add_gap({"untyped_locations", "These locations have no clear type, so they count as on hand"},
            flow.document, lot);
  }
}

void LotTrace::count_stock(const std::string& lot, Side type, const Flow& flow,
                           const Decimal& change) {
  Totals& totals = trace_.totals[{flow.item, lot, flow.unit}];
  // The sides up to `stock`, which are `untyped` and `stock`, count as on hand.
  if (type <= Side::stock) add_to(totals.on_hand, change);
  if (type == Side::transit) add_to(totals.in_transit, change);
}

// Books the quantity that the move took out of the lot.
void LotTrace::enter_source(const std::string& lot, const LotMove& move, const Flow& flow) {
  const bool is_output =
      move.reason == "production" && (move.from.side == Side::production || !move.reverses.empty());
  const bool is_issue = move.to.side == Side::production && !is_output;
  const bool loses_lot =
      move.to.lot.empty() && (move.to.side <= Side::stock || move.to.side == Side::transit);
  if (loses_lot && move.reverses.empty()) add_remainder(untraced_gap, lot, flow);
  if (!is_issue) return;
  accounts_.add_issue(flow, flow.amount);
  keep(sizeof flow);
  production_.issues.emplace_back(flow).document = move.job;
}

// Books the quantity that the move brought back from production or delivered to a customer.
void LotTrace::enter_target(const std::string& lot, const LotMove& move, const Flow& flow) {
  const bool is_from_contractor =
      !move.job.empty() && graph_.job(move.job).contractors.contains(move.from.location);
  if (move.from.side == Side::production || is_from_contractor) {
    // Goods that leave production are either products (`made`) or material that the job did not
    // use. Material that goes straight on to another job also counts as unused.
    const bool is_handed_on = move.to.side == Side::production && move.reason != "production";
    const bool is_unused = !move.reverses.empty() || move.reason == "consumption" ||
                           move.reason == "return" ||
                           (move.reason == "correction" && graph_.may_be_material(move.job, lot)) ||
                           (graph_.lot(lot).is_purchased && move.job.empty());
    if (is_unused && move.reason != "production" && move.reason != "scrap")
      accounts_.add_issue(flow, flow.amount.negated());
    Flows& flows = is_handed_on || is_unused ? production_.unused : production_.made;
    flows.emplace_back(flow).document = is_handed_on ? "" : move.job;
    keep(sizeof flow);
  }
  if (move.to.side != Side::customer) return;
  Flow& departure = enter_delivery(trace_.books[lot].departures, move, flow);
  departure.ends_in_stock = move.to.type == Side::stock;
  if (trace_.books[lot].sites[move.shipment].insert(move.to.location).second)
    keep(move.shipment.size());
}

// Books the quantity that the move took away from a customer. Goods that were consumed or lost at
// the customer's location still count as delivered to that customer.
void LotTrace::enter_return(const std::string& lot, const LotMove& move, const Flow& flow) {
  if (move.from.side != Side::customer) return;
  const bool is_gone =
      move.reason == "consumption" || (move.to.side == Side::loss && move.reason != "return");
  if (is_gone && move.reverses.empty()) return;
  const bool is_correction =
      !move.reverses.empty() || move.reason == "correction" || move.reason == "ship";
  DeliveryBook& book = trace_.books[lot];
  Flows& back = is_correction ? book.corrections : book.returns;
  enter_delivery(move.to.side == Side::customer ? book.passed_on : back, move, flow);
}

// Appends a move to or from a customer to `flows`, with its shipment, order and locations.
Flow& LotTrace::enter_delivery(Flows& flows, const LotMove& move, const Flow& flow) {
  Flow& entered = flows.emplace_back(flow);
  entered.document = move.shipment;
  entered.order = entry_.field("data")["order"].text();
  entered.from = move.from.location;
  if (move.to.type != Side::customer) entered.to = move.to.location;
  keep(sizeof flow);
  return entered;
}

// Adds a gap for each production order that planned this lot but recorded only other lots. The
// order stays in the recall, because a worker may have used the planned lot without scanning it.
void LotTrace::check_plans(const std::string& lot) {
  std::set<std::string> actual;
  for (const Flows* flows : {&production_.issues, &production_.reported})
    for (const Flow& flow : *flows) actual.insert(flow.document);
  for (const Flows* flows : {&production_.planned, &production_.finished, &unstarted_})
    for (const Flow& plan : *flows)
      if (!actual.contains(plan.document) && graph_.has_used_lot(plan.document, plan.item))
        add_gap({"replaced_lots",
                 "These production orders planned an affected lot, but recorded only other lots"},
                plan.document, lot);
}

// Reports material that was used without a stock move into production (an issue), if the ledger
// still shows stock of it. If none of the used quantity was issued, that is a gap. If only part of
// it was, that is just a variance.
void LotTrace::check_issues(const std::string& lot, const Flows& unbooked) {
  for (const Flow& use : unbooked) {
    const auto totals = trace_.totals.find({use.item, lot, use.unit});
    if (totals == trace_.totals.end() || totals->second.on_hand <= Decimal{}) continue;
    add_remainder(use.rest == use.amount ? unissued_gap : variance_gap, lot, use);
  }
}

// Converts each flow in `stated` to the item and unit of a matching flow in `known`, and drops the
// flows that have no match. This is needed because a production report names no item.
void LotTrace::make_comparable(Flows& stated, const Flows& known) {
  for (Flow& flow : std::exchange(stated, {})) {
    auto like = std::ranges::find(known, flow.item, &Flow::item);
    if (like == known.end() && !flow.document.empty())
      like = std::ranges::find(known, flow.document, &Flow::document);
    if (like == known.end() && flow.item.empty()) like = known.begin();
    if (like == known.end()) continue;
    const auto amount = units().total(like->item, {{flow.rest, flow.unit, arrival_}}, like->unit);
    if (!amount) continue;
    flow.item = like->item;
    flow.unit = like->unit;
    flow.rest = *amount;
    stated.push_back(std::move(flow));
  }
}

// Compares the lot's documented output and receipts with its moves. `used` is material consumed
// without a stock move. Returns true if some of the lot may be in the plant without a lot number.
bool LotTrace::balance_arrivals(const std::string& lot, const Flows& used) {
  ArrivalBook book = std::exchange(arrivals_, {});
  Origin& origin = trace_.origins[lot];
  // True if the job reported only scrap, so that there was nothing to put into stock.
  const bool is_dumped = book.has_scrap && book.reported.empty() && used.empty();
  Flows known = used;
  std::erase_if(known, std::not_fn(has_rest));
  for (Flow& use : known) use.document.clear();
  known.insert(known.end(), book.moves.begin(), book.moves.end());
  make_comparable(book.reported, known);
  make_comparable(book.received, book.moves);
  if (origin == Origin::no_moves && (is_dumped || !book.reported.empty()))
    origin = Origin::never_stored;
  if (origin != Origin::proven && origin != Origin::never_stored) return false;
  const Flows excess = book.unbooked(used);
  const Period life{events_.from - booking_delay, events_.to + booking_delay};
  for (const Flow& flow : excess) {
    const bool is_loss = flow.rest <= flow.amount.times(yield_loss_max).value_or(Decimal{}) &&
                         !graph_.has_bare_arrival(flow.item, life);
    add_remainder(is_loss ? arrival_variance_gap : arrival_gap, lot, flow);
  }
  return !excess.empty() || std::ranges::any_of(book.moves, [this](const Flow& move) {
    return graph_.job(move.document).has_output_without_lot;
  });
}

// Balances the lot's use in production, and follows it to the resulting lots. An order that has not
// started is followed through its planned material, but that plan does not offset any stock move.
void LotTrace::balance_production(const std::string& lot) {
  check_plans(lot);
  ProductionBook book = std::exchange(production_, {});
  Flows uses = book.uses();
  check_issues(lot, book.unbooked);
  for (const Flow& flow : book.at_line) add_remainder(at_line_gap, lot, flow);
  end_life(lot, balance_arrivals(lot, book.direct) || book.has_leftovers);
  if (book.is_unreported)
    for (const Flow& use : uses) unreported_.insert(use.item);
  // `working` holds the jobs that used the lot. `converting` holds the jobs that made an item with
  // this lot number which they did not also use, as when a product keeps its material's lot number.
  std::set<std::string> working, converting;
  auto makers = graph_.lot(lot).makers;
  for (const Flow& use : uses) {
    working.insert(use.document);
    makers.erase({use.item, use.document});
  }
  for (const auto& maker : makers) converting.insert(maker.second);
  for (Flow& plan : std::exchange(unstarted_, {}))
    if (!working.contains(plan.document)) uses.push_back(std::move(plan));
  for (const Flow& use : uses) follow_use(lot, use, converting.contains(use.document));
}

// Adds the output lots of the production order in `use` to the recall. `is_converted` means that
// the order made another item under the same lot number.
//
// Some lots are added but also reported as a gap, because their link to this lot is unproven. These
// are the lots that only passed through the order. They also include all of its outputs if this lot
// itself left the order unchanged, or if orders for different items share the number.
void LotTrace::follow_use(const std::string& lot, const Flow& use, bool is_converted) {
  if (use.document.empty()) return add_remainder(untraced_gap, lot, use);
  const LotGraph::Job& job = graph_.job(use.document);
  trace_.jobs.insert(use.document);
  trace_.items.insert(job.items.begin(), job.items.end());
  std::set<std::string> outputs = graph_.outputs_of(use.document);
  std::set<std::string> doubtful = graph_.passed_through(use.document);
  spend(row_cost * (outputs.size() + job.taken.size()));
  if (doubtful.contains(lot) || (outputs.contains(lot) && !is_converted) ||
      (job.is_shared && outputs.size() > 1))
    doubtful.insert(outputs.begin(), outputs.end());
  else
    std::erase_if(doubtful, [&](const std::string& one) {
      // A purchased lot that the order moved out again is probably just unused material, if the
      // order also made a new product.
      const bool may_be_spare = graph_.lot(one).is_purchased && job.moved_out.contains(one);
      return outputs.contains(one) || (may_be_spare && graph_.has_new_product(use.document));
    });
  for (const std::string& other : doubtful) {
    if (!trace_.books.contains(other)) add_gap(shared_job_gap, other, use.document);
    reach(other);
  }
  if (!job.lots.contains(lot) && !is_converted) outputs.erase(lot);
  for (const std::string& output : outputs) reach(output);
  // Material that went into no recorded lot cannot be traced further.
  if (outputs.empty() || (job.has_output_without_lot && job.lots.empty()))
    add_remainder(untraced_gap, lot, use);
}

}  // namespace mainstay::answers
