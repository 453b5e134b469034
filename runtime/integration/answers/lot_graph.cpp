#include "runtime/integration/answers/lot_graph.hpp"

#include <algorithm>

#include "runtime/base/time_text.hpp"

namespace mainstay::answers {

namespace {

using integration::DatedAmounts;

// An overflow is ignored here, because the recall reports it when it adds up its totals.
void add_quantity(DatedAmounts& amounts, const Decimal& quantity, const std::string& unit) {
  static_cast<void>(add_amount(amounts, {quantity, unit}));
}

bool has_positive(const DatedAmounts& amounts) {
  return std::ranges::any_of(amounts, [](const auto& one) { return one.amount > Decimal{}; });
}

bool states_zero(Raw line) {
  const auto quantity = Decimal::parse(line["quantity"].text());
  return quantity && quantity->is_zero();
}

WallTime latest_time(const Period& period) {
  return period.is_stated() ? period.to : WallTime::max();
}

bool lacks_material(const Job* job) {
  return std::ranges::all_of(job->parts, [](const auto& one) {
    const Job::Part& part = one.second;
    return part.output && part.issued.empty() && !part.is_consumed;
  });
}

// Which records of a job name a lot of one item.
struct NamedUses {
  bool is_listed = false, is_consumed = false, is_issued = false;
};

NamedUses named_uses(const Job& job, const std::string& item) {
  NamedUses named;
  for (const auto& [id, part] : job.parts) {
    if (part.lot->item != item || part.lot->number.empty()) continue;
    named.is_listed = named.is_listed || part.is_listed;
    named.is_consumed = named.is_consumed || part.is_consumed;
    named.is_issued = named.is_issued || has_positive(part.issued);
  }
  return named;
}

// Returns true if the job used the bare lot `bare`, and no other of its records names the lot.
bool lacks_lot(const Job& job, const Job::Part& bare, const Period& in_stock,
               const Period& at_line) {
  const NamedUses named = named_uses(job, bare.lot->item);
  const bool is_issued = has_positive(bare.issued);
  const bool is_recorded = named.is_consumed || named.is_issued;
  if (named.is_listed && !is_recorded) return false;
  if (is_issued || bare.is_consumed) {
    const bool is_explained =
        (named.is_consumed && !bare.is_consumed) || (named.is_issued && !is_issued);
    return !is_explained && bare.use.meets(is_issued ? in_stock : at_line);
  }
  // Without a report or a move, a started job has used what its order lists.
  return bare.is_listed && !bare.is_denied && !is_recorded && job.has_started &&
         job.active().meets(at_line);
}

}  // namespace

std::optional<std::pair<Lot::Records, std::string>> Lot::next_record(std::size_t& offset) const {
  if (offset == records.size()) {
    offset = 0;
    return std::nullopt;
  }
  std::pair entry{static_cast<Records>(records[offset]), std::string{&records[offset + 1]}};
  offset += entry.second.size() + 2;
  return entry;
}

Period Job::active() const {
  Period period = events;
  if (stated.is_stated() || period.is_empty()) period.add(stated);
  return period;
}

bool Job::has_used_lot(const std::string& item) const {
  const NamedUses named = named_uses(*this, item);
  return !item.empty() && (named.is_consumed || named.is_issued);
}

bool Job::is_scrapped() const {
  const auto suffices = [this](const auto& one) {
    const auto& [source, amount] = one;
    const bool is_whole =
        source.second == ordered.unit && is_positive(ordered.amount) && amount >= ordered.amount;
    return is_positive(amount) && (expects_no_output || is_whole);
  };
  return is_finished && !has_unnamed_output && std::ranges::any_of(scrap, suffices);
}

Lot& LotGraph::lot(const std::string& item, const std::string& number) {
  const auto [at, is_new] = lots_.try_emplace(number + '\0' + item);
  if (!is_new) return at->second;
  keep_(sizeof(Lot) + 2 * at->first.size());
  at->second.id = lots_.size();
  at->second.item = item;
  at->second.number = number;
  return at->second;
}

Job& LotGraph::job(const std::string& number) {
  const auto [at, is_new] = jobs_.try_emplace(number);
  if (!is_new) return at->second;
  keep_(sizeof(Job));
  at->second.number = number;
  return at->second;
}

const Lot* LotGraph::find(const std::string& item, const std::string& number) const {
  const auto at = lots_.find(number + '\0' + item);
  return at == lots_.end() ? nullptr : &at->second;
}

std::vector<Lot*> LotGraph::lots_named(const std::string& number) {
  std::vector<Lot*> lots;
  const std::string prefix = number + '\0';
  for (auto at = lots_.lower_bound(prefix); at != lots_.end() && at->first.starts_with(prefix);
       ++at)
    lots.push_back(&at->second);
  return lots;
}

Job::Part& LotGraph::part(Job& job, const Lot& lot) {
  const auto [at, is_new] = job.parts.try_emplace(lot.id);
  if (!is_new) return at->second;
  keep_(sizeof(Job::Part));
  at->second.lot = &lot;
  if (lot.number.empty()) bare_users_[lot.item].push_back(&job);
  return at->second;
}

Job::Output& LotGraph::add_maker(Job& job, Lot& lot) {
  std::unique_ptr<Job::Output>& output = part(job, lot).output;
  if (output) return *output;
  keep_(sizeof(Job::Output));
  lot.makers.push_back(&job);
  return *(output = std::make_unique<Job::Output>());
}

void LotGraph::add_record(Lot& lot, Lot::Records kind, std::string_view key) {
  const std::string entry = static_cast<char>(kind) + std::string{key} + '\0';
  if (lot.records.ends_with(entry)) return;
  const std::size_t capacity = lot.records.capacity();
  lot.records += entry;
  if (lot.records.capacity() != capacity) keep_(lot.records.capacity() - capacity);
}

void LotGraph::add_move(const StockMove& move) {
  Lot& source = lot(move.from.item, move.from.lot);
  Lot& target = move.is_relabel() ? lot(move.to.item, move.to.lot) : source;
  for (Lot* one : {&source, &target}) {
    add_record(*one, Lot::moves, move.key);
    one->has_moves = true;
    one->events.add(move.period);
  }
  if (move.is_relabel()) {
    increase(source.taken, move.quantity);
    if (!source.number.empty() && target.former_names.emplace(source.item, source.number).second)
      keep_(source.item.size() + source.number.size());
  }
  first_move_ = std::min(first_move_, move.period.is_stated() ? move.period.from : move.period.to);
  if (!source.number.empty() && move.takes_spare())
    add_quantity(source.spare, move.quantity.negated(), move.from.unit);
  if (!target.number.empty() && move.adds_spare())
    add_quantity(target.spare, move.quantity, move.to.unit);
  add_source(move, source, target);
  add_target(move, target);
  if (!move.job.empty()) job(move.job).events.add(move.period);
  if (!move.shipment.empty() && !target.number.empty()) add_shipped(move);
  if (target.number.empty()) add_bare_departure(move);
}

// Records where the goods of a move came from.
void LotGraph::add_source(const StockMove& move, Lot& source, Lot& target) {
  const Role role = move.from.role;
  const bool is_discarded =
      role == Role::output && target.number.empty() && move.to.role == Role::write_off;
  if ((role == Role::waste || is_discarded) && !move.job.empty() && !move.is_relabel()) {
    keep_(sizeof(Waste));
    wastes_.push_back({&job(move.job), &target, {move.quantity, move.to.unit}});
    return;
  }
  const bool is_made = role == Role::output || role == Role::leftover;
  const bool is_new = is_made || role == Role::opening || role == Role::receipt ||
                      role == Role::find || role == Role::provided || move.is_relabel();
  if (is_new) increase(target.created, move.quantity);
  if (role != Role::own || move.is_relabel()) target.arrivals.add(move.period);
  if (role == Role::opening) target.is_opening = true;
  if (role == Role::output) products_.insert(target.item);
  if (role == Role::unused)
    add_quantity(part(job(move.job), source).issued, move.quantity.negated(), move.from.unit);
  if (move.job.empty()) {
    target.is_bought = target.is_bought || role == Role::receipt;
    if (is_made)
      target.made_without_job = std::max(target.made_without_job, latest_time(move.period));
    return;
  }
  if (!is_made && role != Role::receipt) return;
  Job& maker = job(move.job);
  maker.has_started = maker.has_started || is_made;
  Job::Output& known = add_maker(maker, target);
  known.first = std::min(known.first, move.period.from);
  known.last = std::max(known.last, latest_time(move.period));
  if (role == Role::receipt) known.supplier = move.from.location;
  DatedAmounts& from_production = role == Role::output ? known.made : known.back;
  add_quantity(is_made ? from_production : known.received, move.quantity, move.to.unit);
}

// Records where the goods of a move went.
void LotGraph::add_target(const StockMove& move, Lot& target) {
  if (move.to.role != Role::own) increase(target.taken, move.quantity);
  if (move.to.role == Role::departure) {
    books_departures_ = true;
    target.first_departure = std::min(target.first_departure, move.period.to);
  }
  if (move.to.role != Role::issue) return;
  Job& user = job(move.job);
  if (move.to.place == Place::supplier) user.contractors.insert(move.to.location);
  Job::Part& known = part(user, target);
  add_quantity(known.issued, move.quantity, move.to.unit);
  if (!move.quantity.is_negative()) known.use.add(move.period);
  if (move.job.empty() && target.number.empty()) bare_issues_[target.item] = move.key;
}

// Adds a move that takes goods out of the plant's stock, or corrects that, to its shipment.
void LotGraph::add_shipped(const StockMove& move) {
  const bool leaves = move.from.place != Place::transit &&
                      (move.to.role != Role::own || move.to.place == Place::transit);
  if (!leaves && move.from.role != Role::correction) return;
  DatedAmounts& amounts = shipped_with_lot_[move.shipment + '\0' + move.to.item];
  if (amounts.empty()) keep_(move.shipment.size() + sizeof(integration::DatedAmount));
  add_quantity(amounts, leaves ? move.quantity : move.quantity.negated(), move.to.unit);
}

void LotGraph::add_bare_departure(const StockMove& move) {
  const bool leaves = move.to.role == Role::departure;
  if (!leaves && move.from.role != Role::correction) return;
  const std::string& own = move.reverses.empty() ? move.key : move.reverses;
  const std::string name{move.shipment.empty() ? own : move.shipment};
  BareDeparture& departure = bare_departures_[{name, move.to.item}];
  if (departure.period.is_empty()) keep_(name.size() + sizeof departure);
  increase(departure.quantity, leaves ? move.quantity : move.quantity.negated());
  departure.period.add(move.period);
}

DatedAmounts LotGraph::shipped_with_lot(const std::string& shipment,
                                        const std::string& item) const {
  const auto at = shipped_with_lot_.find(shipment + '\0' + item);
  return at == shipped_with_lot_.end() ? DatedAmounts{} : at->second;
}

// Records a production order's item, dates, planned lot and planned material.
void LotGraph::add_job(std::string_view key, const record::Record& stored) {
  const Raw order{stored.value.view()};
  const std::string status = order["status"].text(), item = order["item"].text();
  Job& known = job(order["order"].is_string() ? order["order"].text() : std::string{key});
  has_orders_ = known.has_order = true;
  const bool is_done = status == "completed" || status == "closed";
  known.has_started = known.has_started || is_done || status == "running";
  known.is_finished = known.is_finished || is_done || status == "aborted";
  known.expects_no_output = known.expects_no_output || status == "aborted";
  known.ordered = {amount_of(order["quantity"]), order["unit"].text()};
  if (!item.empty()) known.items.insert(item);
  products_.insert(item);
  Period stated;
  for (const char* name : {"start", "end"})
    if (const std::string time = order[name].text(); time_of(time))
      stated.add(period_of(time, stored));
  known.stated.add(stated.is_empty() ? period_of("", stored) : stated);
  int steps = 0;
  order["segments"].items([&steps](Raw) { ++steps; });
  known.has_steps = known.has_steps || steps > 1;
  if (const std::string number = named_lot(order["lot"].text()); !number.empty()) {
    known.planned_lot = &lot(item, number);
    add_maker(known, *known.planned_lot).is_named = true;
  }
  order["inputs"].items([&](Raw input) {
    if (states_zero(input)) return;
    Lot& material = lot(input["item"].text(), named_lot(input["lot"].text()));
    part(known, material).is_listed = true;
    if (!material.number.empty()) documented_items_.insert(material.item);
    add_record(material, Lot::jobs, key);
  });
}

// Returns the lots that a report of the job means by this number. A report names no item, so the
// job's moves or its order must tell.
std::vector<Lot*> LotGraph::reported_lots(Job& job, const std::string& number) {
  if (number.empty())
    return job.planned_lot == nullptr ? std::vector<Lot*>{} : std::vector{job.planned_lot};
  std::vector<Lot*> lots = lots_named(number);
  std::erase_if(lots, [&job](const Lot* one) {
    const auto at = job.parts.find(one->id);
    const Job::Output* output = at == job.parts.end() ? nullptr : at->second.output.get();
    return output == nullptr || (!output->is_named && output->made.empty());
  });
  if (!lots.empty()) return lots;
  for (const std::string& item : job.items) lots.push_back(&lot(item, number));
  if (!lots.empty()) return lots;
  lots = lots_named(number);
  std::erase_if(lots, [&job](const Lot* one) {
    return !one->is_made_without_job() && std::ranges::count(one->makers, &job) == 0;
  });
  if (lots.empty()) lots.push_back(&lot("", number));
  return lots;
}

// Records the product and the material that a production report names. Material may be reported
// before the lot that it goes into, so it belongs to the whole job. A report that names no order is
// a job of its own.
void LotGraph::add_report(std::string_view key, const record::Record& stored) {
  const Raw report{stored.value.view()};
  Job& known = job(report["order"].is_string() ? report["order"].text() : std::string{key});
  known.has_started = known.has_report = true;
  // Only the order knows whether a step that has finished is its last.
  if (report["state"].text() == "finished" && !known.has_steps) {
    known.is_finished = true;
    // An absent quantity does not state that nothing was made.
    if (Decimal::parse(report["good"].text())) known.expects_no_output = true;
  }
  const Period period = period_of(report["time"].text(), stored);
  known.events.add(period);
  const Decimal good = amount_of(report["good"]), scrap = amount_of(report["scrap"]);
  const bool counts = is_positive(good) || is_positive(scrap);
  // A counter states a running total, and may repeat the output of the other reports.
  const bool is_counter = report["cumulative"].source() == "true";
  if (is_positive(scrap)) {
    const auto source = is_counter ? Job::Source::counter : Job::Source::report;
    Decimal& total = known.scrap[{source, report["unit"].text()}];
    total = is_counter ? std::max(total, scrap) : sum_of(total, scrap);
  }
  const std::vector<Lot*> products = reported_lots(known, named_lot(report["lot"].text()));
  if (products.empty() && is_positive(good)) known.has_unnamed_output = true;
  for (Lot* product : products) {
    Job::Output& output = add_maker(known, *product);
    output.is_named = true;
    output.is_counted = output.is_counted || counts;
    output.first = std::min(output.first, period.from);
    output.last = std::max(output.last, latest_time(period));
    product->events.add(period);
    if (product->has_moves || !is_positive(good)) continue;
    const std::string machine = known.has_steps ? report["machine"].text() : "";
    auto& step = output.good[report["segment"].text() + (is_counter ? "#" : "/") + machine];
    step = {is_counter ? std::max(step.amount, good) : sum_of(step.amount, good),
            report["unit"].text()};
  }
  report["consumed"].items([&](Raw input) {
    Lot& material = lot(input["item"].text(), named_lot(input["lot"].text()));
    Job::Part& use = part(known, material);
    add_record(material, Lot::reports, key);
    use.is_denied = use.is_denied || states_zero(input);
    if (states_zero(input)) return;
    use.is_consumed = material.is_consumed = true;
    use.use.add(period);
    material.events.add(period);
    if (!material.number.empty()) documented_items_.insert(material.item);
  });
}

// Waste of the order's item is the job's own product, unless the goods came from elsewhere. Such
// goods were never in stock, so they need no arrival.
void LotGraph::add_scrap(const Waste& waste) {
  Job& maker = *waste.job;
  Lot& lot = *waste.lot;
  const auto at = maker.parts.find(lot.id);
  const bool is_material =
      at != maker.parts.end() && (at->second.is_consumed || !at->second.issued.empty());
  const bool is_foreign = !lot.number.empty() && lot.has_origin() &&
                          (lot.created > Decimal{} || std::ranges::count(lot.makers, &maker) == 0);
  if (!maker.items.contains(lot.item) || is_material || is_foreign) return;
  increase(maker.scrap[{Job::Source::move, waste.amount.unit}], waste.amount.amount);
  if (lot.number.empty()) return;
  add_maker(maker, lot).is_named = lot.is_scrap = true;
  increase(lot.taken, waste.amount.amount.negated());
}

void LotGraph::finish() {
  for (const Waste& waste : wastes_) add_scrap(waste);
  for (const auto& [name, lot] : lots_) {
    const bool is_created = lot.created > Decimal{}, is_bare = lot.number.empty();
    const WallTime first = lot.events.is_stated() ? lot.events.from : lot.events.to;
    if (lot.is_made_without_job()) {
      if (is_created && !lot.is_bought && (is_bare || lot.makers.empty()))
        orphans_.push_back({&lot, {lot.events.from, lot.made_without_job}});
    } else if ((is_created || lot.taken > Decimal{}) && !is_bare && !lot.is_supplied() &&
               std::ranges::all_of(lot.makers, lacks_material)) {
      orphans_.push_back({&lot, {lot.events.from, first}});
    }
  }
}

std::set<std::string> LotGraph::users_without_lot(const std::string& item, const Period& in_stock,
                                                  const Period& at_line) const {
  std::set<std::string> users;
  const auto found = bare_users_.find(item);
  if (found == bare_users_.end()) return users;
  const std::size_t id = find(item, "")->id;
  for (const Job* user : found->second) {
    const Job::Part& bare = user->parts.at(id);
    if (!user->number.empty()) {
      if (lacks_lot(*user, bare, in_stock, at_line)) users.insert(user->number);
    } else if (has_positive(bare.issued) && bare.use.meets(in_stock) &&
               !documented_items_.contains(item) && bare_issues_.contains(item)) {
      users.insert(bare_issues_.at(item));
    }
  }
  return users;
}

}  // namespace mainstay::answers
