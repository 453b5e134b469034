// Builds the LotGraph from production records and ledger entries (the add_*() functions), and
// answers the recall's questions from it. A Move is a stored ledger entry, and a LotMove is its
// interpretation by meaning_of(). Raw reads JSON fields, and yields "" for a missing text.
//
// For example, a job that makes the lot P from the plant's own lot M has these moves:
//
//   stock      -> production   60 of lot M   an issue: Job::taken of M is 60
//   production -> stock        50 of lot P   reason "production": Job::made of P is 50
//   production -> stock        10 of lot M   a leftover: Job::taken of M falls to 50
//
// Compound map keys join their parts with '\0', so a search for "LOT\0" finds all entries of a lot.
#include "runtime/answers/lot_graph.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "runtime/base/time_text.hpp"

namespace mainstay::answers {

namespace {

void read_move_data(Raw data, LotMove& move) {
  data.fields([&move](std::string_view name, Raw value) {
    if (name == "reason") move.reason = value.text();
    if (name == "shipment") move.shipment = value.text();
    if (name == "production_order") move.job = value.text();
  });
}

// Returns true if a line in a production record's input materials states a quantity of zero.
bool lists_nothing(Raw input) {
  const auto quantity = Decimal::parse(input["quantity"].text());
  return quantity && quantity->is_zero();
}

// Sets the role (`side`) of both ends from the move's reason. For example, the reason "ship" makes
// the target a customer. The location types take precedence, so a reason assigns no role that
// either location already has as its type.
void infer_sides(LotMove& move) {
  // A reversal runs in the opposite direction of the move that its reason describes.
  LotMove::End& source = move.reverses.empty() ? move.from : move.to;
  LotMove::End& target = move.reverses.empty() ? move.to : move.from;
  const auto assume = [&](LotMove::End& end, Side side) {
    if (source.type != side && target.type != side) end.side = side;
  };
  const bool is_sale = !move.shipment.empty();
  if (move.reason == "ship" || (is_sale && move.reason.empty() && target.type == Side::untyped))
    assume(target, Side::customer);
  if (is_sale && move.reason == "return" && source.type == Side::untyped)
    assume(source, Side::customer);
  if (move.reason == "consumption" && (target.type != Side::loss || !move.job.empty()))
    assume(target, Side::production);
  if (move.reason == "production") assume(source, Side::production);
  // A supplier that receives material for a production order is a subcontractor, and counts as
  // production.
  if (target.type == Side::supplier && !move.job.empty() &&
      (move.reason.empty() || move.reason == "transfer"))
    target.side = Side::production;
}

}  // namespace

std::string named_lot(std::string lot) {
  if (lot == "-") lot.clear();
  return lot;
}

Period period_of(const std::string& stated, const record::Record& stored) {
  const WallTime at = integration::fact_time(stated, stored);
  return {time_of(stated) ? at : WallTime{}, at};
}

void doubt_types(LotMove& move, const Move& entry) {
  if (move.from.lot != move.to.lot ||
      entry.dimension("from", "item") != entry.dimension("to", "item"))
    return;
  for (LotMove::End* end : {&move.from, &move.to})
    if (end->type == Side::stock && end->side == Side::production) end->type = Side::untyped;
}

LotGraph::Lot& LotGraph::lot(const std::string& name) {
  const auto [at, is_new] = lots_.try_emplace(name);
  if (is_new) keep_(sizeof(Lot));
  return at->second;
}

LotGraph::Job& LotGraph::job(const std::string& number) {
  const auto [at, is_new] = jobs_.try_emplace(number);
  if (!is_new) return at->second;
  keep_(sizeof(Job));
  at->second.number = number;
  return at->second;
}

void LotGraph::insert(std::set<std::string>& names, const std::string& name) {
  if (!name.empty() && names.insert(name).second) keep_(name.size());
}

void LotGraph::add_record(const std::string& name, Collection collection, std::string_view key) {
  if (name.empty()) return;
  std::string& records = lot(name).records;
  const std::size_t capacity = records.capacity();
  records.append(1, collection).append(key).push_back('\0');
  if (records.capacity() != capacity) keep_(records.capacity() - capacity);
}

LotGraph::BareUse& LotGraph::bare_use(const std::string& item, const std::string& number) {
  const auto [at, is_new] = uses_[item].bare.try_emplace(number);
  if (is_new) keep_(sizeof(BareUse));
  return at->second;
}

void LotGraph::add_user(std::vector<const Job*>& users, const Job& user) {
  const std::size_t capacity = users.capacity();
  if (users.empty() || users.back() != &user) users.push_back(&user);
  if (users.capacity() != capacity) keep_((users.capacity() - capacity) * sizeof(void*));
}

void LotGraph::add_maker(const std::string& name, const std::string& item,
                         const std::string& number) {
  Lot& known = lot(name);
  insert(known.items, item);
  if (!item.empty() && known.makers.emplace(item, number).second)
    keep_(item.size() + number.size());
}

// Records a production order's items, dates, planned product lot and planned material.
void LotGraph::add_job(std::string_view key, const record::Record& stored) {
  const Raw order{stored.value.view()};
  const std::string number = order["order"].text();
  Job& known = job(number);
  const std::string status = order["status"].text();
  if (status == "running" || status == "completed" || status == "closed") known.has_started = true;
  insert(known.items, order["item"].text());
  known.is_shared = known.items.size() > 1;
  for (const char* name : {"start", "end"})
    if (const std::string time = order[name].text(); time_of(time)) {
      if (!std::exchange(known.is_dated, true)) known.stated = {};
      known.stated.add(period_of(time, stored));
    }
  if (!known.is_dated) known.stated.add(period_of("", stored));
  insert(products_, order["item"].text());
  int steps = 0;
  order["segments"].items([&steps](Raw) { ++steps; });
  if (steps > 1) known.has_steps = true;
  if (const std::string made = named_lot(order["lot"].text()); !made.empty()) {
    insert(known.lots, made);
    known.planned_lot = made;
    add_maker(made, order["item"].text(), number);
  }
  std::set<std::string> inputs;
  order["inputs"].items([&](Raw input) {
    const std::string name = named_lot(input["lot"].text());
    inputs.insert(name);
    Uses& uses = uses_[input["item"].text()];
    if (!name.empty() || !lists_nothing(input))
      add_user(name.empty() ? uses.listed : uses.planned, known);
  });
  for (const std::string& input : inputs) add_record(input, jobs, key);
}

// Records the product lot and the material that a production report names. Material may be reported
// before the lot that it goes into, so it is attributed to the whole production order. A report
// that names no order is treated as a separate order.
void LotGraph::add_report(std::string_view key, const record::Record& stored) {
  const Raw report{stored.value.view()};
  std::string number = report["order"].text();
  if (number.empty()) number = key;
  Job& known = job(number);
  known.has_started = true;
  const Period period = period_of(report["time"].text(), stored);
  known.events.add(period);
  const std::string made = named_lot(report["lot"].text());
  add_record(made.empty() ? known.planned_lot : made, reported_outputs, key);
  if (!made.empty()) {
    insert(known.lots, made);
    for (const std::string& item : known.items) add_maker(made, item, number);
  }
  std::set<std::string> inputs;
  report["consumed"].items([&](Raw input) {
    const std::string name = named_lot(input["lot"].text());
    inputs.insert(name);
    const bool is_used = !lists_nothing(input);
    if (is_used && !name.empty()) {
      lot(name).is_used = true;
      return add_user(uses_[input["item"].text()].reported, known);
    }
    // A reported quantity of 0 also creates an entry, because it overrides the inputs in the order.
    BareUse& bare = bare_use(input["item"].text(), number);
    bare.is_reported = bare.is_reported || is_used;
    if (is_used) bare.period.add(period);
  });
  for (const std::string& input : inputs) add_record(input, reports, key);
}

void LotGraph::add_receipt(std::string_view key, Raw receipt) {
  if (const std::string status = receipt["status"].text();
      status != "received" && status != "put_away")
    return;
  std::set<std::string> names;
  receipt["lines"].items([&names](Raw line) { names.insert(named_lot(line["lot"].text())); });
  for (const std::string& name : names) add_record(name, receipts, key);
}

Side LotGraph::type_of(const std::string& location) {
  static const std::map<std::string, Side> sides{
      {"", Side::untyped},        {"customer", Side::customer}, {"production", Side::production},
      {"transit", Side::transit}, {"supplier", Side::supplier}, {"loss", Side::loss}};
  const auto [at, is_new] = types_.try_emplace(location, Side::stock);
  if (!is_new) return at->second;
  keep_(location.size());
  if (const auto side = sides.find(locations_.type_of(location)); side != sides.end())
    at->second = side->second;
  return at->second;
}

LotMove LotGraph::meaning_of(const record::StateReader& view, std::string_view key,
                             const Move& entry) {
  const auto end_of = [&](std::string_view name) {
    LotMove::End end{named_lot(entry.dimension(name, "lot")), entry.dimension(name, "location")};
    end.type = end.side = type_of(end.location);
    return end;
  };
  LotMove move{end_of("from"), end_of("to"), {}, {}, {}, reversed_key(key, entry)};
  read_move_data(entry.field("data"), move);
  if (!move.reverses.empty())
    if (const auto original = view.find_record(collections[moves], move.reverses))
      read_move_data(Raw{original->value.view()}["data"], move);
  infer_sides(move);
  return move;
}

// Records a move out of production as output of its job. The reversal of such a move subtracts from
// that output.
void LotGraph::add_output(const LotMove& move, const Move& entry) {
  const bool is_undone = move.from.side != Side::production;
  if (is_undone && (move.to.side != Side::production || move.reverses.empty())) return;
  if (move.job.empty() || move.reason == "consumption" || move.reason == "return") return;
  if (move.to.side == Side::loss && move.reason != "production") return;
  Job& known = job(move.job);
  known.has_started = true;
  const std::string& name = is_undone ? move.from.lot : move.to.lot;
  if (name.empty() && move.reason == "production" && move.to.side != Side::loss)
    known.has_output_without_lot = !is_undone;
  if (name.empty()) return insert(known.items, entry.dimension("to", "item"));
  const auto [at, is_new] =
      (move.reason == "production" ? known.made : known.moved_out).try_emplace(name);
  if (is_new) keep_(name.size());
  const Decimal quantity = is_undone ? entry.quantity().negated() : entry.quantity();
  at->second = at->second.plus(quantity).value_or(quantity);
}

// Records material that a job received or gave back, and goods that a supplier delivered for a job.
void LotGraph::add_use(std::string_view key, const LotMove& move, const Move& entry,
                       const record::Record& stored) {
  if (move.from.side == Side::supplier && !move.job.empty() && !move.to.lot.empty()) {
    const auto [at, is_new] = job(move.job).received.try_emplace({move.to.lot, move.from.location});
    if (is_new) keep_(move.to.lot.size());
    if (move.reason != "return")
      at->second = at->second.plus(entry.quantity()).value_or(at->second);
  }
  // Only a move with exactly one end in production is an issue of material to a job, or the return
  // of such material.
  const bool is_issue = move.to.side == Side::production;
  if (is_issue == (move.from.side == Side::production) || move.reason == "production") return;
  const char* end = is_issue ? "from" : "to";
  const std::string& name = is_issue ? move.from.lot : move.to.lot;
  const std::string item = entry.dimension(end, "item");
  const Decimal quantity = is_issue ? entry.quantity() : entry.quantity().negated();
  if (name.empty()) {
    BareUse& bare = bare_use(item, move.job);
    bare.issued = bare.issued.plus(quantity).value_or(quantity);
    if (is_issue) bare.period.add(period_of(entry.field("data")["time"].text(), stored));
    if (is_issue && move.job.empty()) uses_[item].bare_move = key;
    return;
  }
  Job& known = job(move.job);
  if (is_issue) add_user(uses_[item].moved, known);
  if (is_issue) lot(name).is_used = true;
  // Job::taken is used only to tell a job's leftover material from its products. A purchased lot
  // can be mistaken for a product only if it is transferred or sent to a subcontractor, so other
  // issues of a purchased lot are not recorded.
  if (move.job.empty() ||
      (lot(name).is_purchased && move.to.type != Side::supplier && move.reason != "transfer"))
    return;
  if (is_issue && move.to.type == Side::supplier) insert(known.contractors, move.to.location);
  const auto [at, is_new] =
      known.taken.try_emplace(name + '\0' + item + '\0' + entry.dimension(end, "unit"));
  if (is_new) keep_(at->first.size());
  at->second = at->second.plus(quantity).value_or(quantity);
}

// Subtracts a reversal from its original's quantity in `unreversed_`. At zero, both moves are
// "void", and the recall ignores them, unless the original is in `inexact_`. A move is put there if
// its reversal does not just swap `from` and `to`, for example because it names another lot. If a
// reversal is itself reversed, both it and its original are put there.
void LotGraph::add_reversal(const record::StateReader& view, std::string_view key,
                            const Move& entry, const record::Record& reversal) {
  const LotMove move = meaning_of(view, key, entry);
  const auto stored =
      move.reverses.empty() ? std::nullopt : view.find_record(collections[moves], move.reverses);
  if (!stored) return;
  Move original;
  original.read(stored->value.view());
  for (const char* name : {"item", "lot", "location", "unit"})
    if (entry.dimension("from", name) != original.dimension("to", name) ||
        entry.dimension("to", name) != original.dimension("from", name))
      insert(inexact_, move.reverses);
  if (const std::string first = meaning_of(view, move.reverses, original).reverses; !first.empty())
    for (const std::string* one : {&first, &move.reverses}) insert(inexact_, *one);
  Decimal& rest = unreversed_.try_emplace(move.reverses, original.quantity()).first->second;
  rest = rest.minus(entry.quantity()).value_or(rest);
  originals_.emplace(key, move.reverses);
  keep_(sizeof rest + key.size() + 2 * move.reverses.size());
  // Remember the lot of a reversed move. For a reversed receipt, also remember the period in which
  // the goods were booked under that lot.
  if (move.from.lot.empty()) return;
  Period& withdrawn = reversed_lots_[move.from.lot];
  if (move.to.side != Side::supplier) return;
  withdrawn.add(period_of(original.field("data")["time"].text(), *stored));
  const WallTime at = integration::fact_time(entry.field("data")["time"].text(), reversal);
  withdrawn.add({at, at});
}

bool LotGraph::is_void(std::string_view key) const {
  if (const auto original = originals_.find(key); original != originals_.end())
    key = original->second;
  const auto rest = unreversed_.find(key);
  return rest != unreversed_.end() && rest->second.is_zero() && !inexact_.contains(rest->first);
}

// Indexes one move in three steps:
//
//   1. Record what the move shows about the target lot: its purchase, maker and use.
//   2. List the move under its lots, and link the two lot numbers if they differ.
//   3. Update the totals of the move's job and shipment, through the other add_*() functions.
void LotGraph::add_move(const record::StateReader& view, std::string_view key, const Move& entry,
                        const record::Record& stored) {
  const LotMove move = meaning_of(view, key, entry);
  const LotMove::End &from = move.from, &to = move.to;
  const std::string item = entry.dimension("to", "item");
  if (!to.lot.empty()) {
    Lot& known = lot(to.lot);
    insert(known.items, item);
    if (from.type == Side::supplier && move.reason != "opening") known.is_purchased = true;
    const bool is_back =
        move.reason == "return" || move.reason == "consumption" || !move.reverses.empty();
    // Goods from a supplier count as bought unless the move names a job. Other goods count as made
    // if their lot number changes. They also count as made if they come from production or a
    // subcontractor, unless they are merely coming back (`is_back`).
    if (from.side == Side::supplier && move.job.empty()) {
      insert(known.bought, item);
    } else if (from.lot != to.lot ||
               (!is_back && (from.side == Side::production || from.side == Side::supplier))) {
      add_maker(to.lot, item, move.job);
      known.is_made_in_ledger = true;
    }
    if (to.side == Side::supplier && !is_back) known.went_to_supplier = true;
    if (to.side == Side::customer) known.is_used = true;
    if (entry.quantity() != Decimal{1, 0}) known.has_several = true;
  }
  // A plain transfer between two stock locations does not affect a recall.
  if (from.lot == to.lot && from.side == Side::stock && to.side == Side::stock &&
      entry.dimension("from", "item") == item &&
      entry.dimension("from", "unit") == entry.dimension("to", "unit"))
    return;
  add_record(from.lot, moves, key);
  if (from.lot != to.lot) {
    add_record(to.lot, moves, key);
    if (!from.lot.empty() && !entry.field("reverses").is_string())
      insert(lot(from.lot).relabeled_as, to.lot);
    if (!to.lot.empty() && move.reverses.empty() && move.reason != "production" &&
        entry.dimension("from", "item") == item)
      insert(lot(to.lot).former_numbers, from.lot);
  }
  if (!move.job.empty())
    job(move.job).events.add(period_of(entry.field("data")["time"].text(), stored));
  add_arrival(move, entry, item, stored);
  add_output(move, entry);
  add_use(key, move, entry, stored);
  const bool has_lot = !from.lot.empty() || !to.lot.empty();
  if (to.side == Side::customer) books_departures_ = true;
  if (!has_lot && from.side == Side::customer) {
    const auto [at, is_new] = bare_returns_[item].try_emplace(move.shipment);
    if (is_new) keep_(sizeof(Period) + move.shipment.size());
    at->second.add(period_of(entry.field("data")["time"].text(), stored));
  }
  if (has_lot && !move.shipment.empty()) add_shipped(move, entry, item);
}

// Records three kinds of event with their times: an arrival without a lot number, a lot's first
// departure to a customer, and a find or write-off.
void LotGraph::add_arrival(const LotMove& move, const Move& entry, const std::string& item,
                           const record::Record& stored) {
  if (!move.reverses.empty() || move.reason == "opening") return;
  const auto period = [&] { return period_of(entry.field("data")["time"].text(), stored); };
  if (move.reason == "production") insert(products_, item);
  if (move.to.lot.empty()) {
    if (move.to.side == Side::loss ||
        (move.from.side != Side::supplier && move.from.side != Side::production))
      return;
    const auto [at, is_new] = bare_arrivals_.try_emplace(item);
    if (is_new) keep_(item.size());
    at->second.add(period());
  } else if (move.to.side == Side::customer) {
    WallTime& first = lot(move.to.lot).first_departure;
    first = std::min(first, period().to);
  } else if (auto change = adjustment_of(move, entry)) {
    keep_(sizeof(Adjustment) + item.size());
    auto& changes = change->is_find ? finds_ : write_offs_;
    changes.emplace(period().to, *std::move(change));
  }
}

bool LotGraph::has_bare_arrival(const std::string& item, const Period& period) const {
  const auto at = bare_arrivals_.find(item);
  return at != bare_arrivals_.end() && at->second.meets(period);
}

bool LotGraph::may_be_material(const std::string& number, const std::string& name) {
  const auto& taken = job(number).taken;
  const auto first = taken.lower_bound(name + '\0');
  return lot(name).is_purchased || (first != taken.end() && first->first.starts_with(name + '\0'));
}

bool LotGraph::is_supplied_by_customer(const LotMove& move, const std::string& item, WallTime at) {
  if (move.from.side != Side::customer || move.reason != "receipt" || !move.shipment.empty() ||
      move.to.lot.empty())
    return false;
  const Lot& known = lot(move.to.lot);
  // The goods cannot be a return if all of this holds: the lot had not yet gone to any customer,
  // the plant did not buy this item under the lot number, and the plant does not make the item.
  return at < known.first_departure && !known.bought.contains(item) && !products_.contains(item);
}

// Adds a move to or from a customer to its shipment's net quantity. Returns do not reduce it.
void LotGraph::add_shipped(const LotMove& move, const Move& entry, const std::string& item) {
  const bool leaves = move.to.side == Side::customer;
  if (!leaves && (move.from.side != Side::customer || move.reason == "return")) return;
  integration::DatedAmounts& amounts = shipped_with_lot_[move.shipment + '\0' + item];
  if (amounts.empty()) keep_(move.shipment.size() + item.size() + sizeof(integration::DatedAmount));
  if (!add_amount(amounts, {leaves ? entry.quantity() : entry.quantity().negated(),
                            entry.dimension("to", "unit")}))
    amounts.clear();
}

integration::DatedAmounts LotGraph::shipped_with_lot(const std::string& shipment,
                                                     const std::string& item) const {
  const auto at = shipped_with_lot_.find(shipment + '\0' + item);
  return at == shipped_with_lot_.end() ? integration::DatedAmounts{} : at->second;
}

// Returns true if the lot is leftover material of the production order, which means that the order
// moved out no more of the lot than it received.
bool LotGraph::is_leftover(const std::string& number, const std::string& name) {
  const Job& known = job(number);
  const auto& makers = lot(name).makers;
  // The lot is a product if one of its items is the item that the order produces. It is also a
  // product if the order made one of its items, and either received none of that item or moved out
  // more than it received.
  for (const std::string& item : lot(name).items) {
    if (known.items.contains(item)) return false;
    if (!makers.contains({item, number})) continue;
    const std::string prefix = (name + '\0').append(item) + '\0';
    bool is_taken = false;
    for (auto at = known.taken.lower_bound(prefix);
         at != known.taken.end() && at->first.starts_with(prefix); ++at) {
      if (at->second.is_negative()) return false;
      is_taken = true;
    }
    if (!is_taken) return false;
  }
  const auto first = known.taken.lower_bound(name + '\0');
  return first != known.taken.end() && first->first.starts_with(name + '\0');
}

std::set<std::string> LotGraph::outputs_of(const std::string& number) {
  const Job& known = job(number);
  std::set<std::string> outputs = known.lots;
  for (const auto& [name, quantity] : known.made)
    if (!quantity.is_zero()) outputs.insert(name);
  std::set<std::string> leftovers;
  for (const auto& [name, quantity] : known.moved_out)
    if (!quantity.is_zero() && !lot(name).is_purchased)
      (is_leftover(number, name) ? leftovers : outputs).insert(name);
  for (const auto& receipt : known.received)
    if (const auto& [name, supplier] = receipt.first; known.contractors.contains(supplier))
      (is_leftover(number, name) ? leftovers : outputs).insert(name);
  // An order with no other output is rework, so its leftover material counts as its product.
  return outputs.empty() ? leftovers : outputs;
}

std::set<std::string> LotGraph::passed_through(const std::string& number) {
  const Job& known = job(number);
  std::set<std::string> passed;
  for (const auto& [goods, net] : known.taken) {
    const std::string name = goods.substr(0, goods.find('\0'));
    const auto out = known.moved_out.find(name);
    if (net.is_zero() && out != known.moved_out.end() && !out->second.is_zero())
      passed.insert(name);
    for (const std::string& supplier : known.contractors)
      if (const auto back = known.received.find({name, supplier});
          back != known.received.end() && back->second >= net)
        passed.insert(name);
  }
  return passed;
}

bool LotGraph::has_new_product(const std::string& number) {
  const Job& known = job(number);
  // An output lot is the job's own creation if it was not purchased, and the job either took none
  // of it or moved out more than it took.
  const auto is_new = [&](const auto& output) {
    const std::string prefix = output.first + '\0';
    const auto taken = known.taken.lower_bound(prefix);
    return output.second > Decimal{} && !lot(output.first).is_purchased &&
           (taken == known.taken.end() || !taken->first.starts_with(prefix) ||
            taken->second.is_negative());
  };
  return std::ranges::any_of(known.made, is_new) || std::ranges::any_of(known.moved_out, is_new);
}

bool LotGraph::is_only_planned(const std::string& name) {
  const Lot& known = lot(name);
  return !known.makers.empty() && std::ranges::none_of(known.makers, [this](const auto& maker) {
    return job(maker.second).has_started;
  });
}

bool LotGraph::has_origin(const std::string& name) const {
  const auto at = lots_.find(name);
  return at != lots_.end() && !(at->second.bought.empty() && at->second.makers.empty());
}

bool LotGraph::has_used_lot(const std::string& number, const std::string& item) {
  if (item.empty()) return false;
  const Job* user = &job(number);
  const Uses& uses = uses_[item];
  return std::ranges::count(uses.reported, user) + std::ranges::count(uses.moved, user) != 0;
}

// Three sources can show that a job used the item: its order, its reports and its issues. The first
// loop handles jobs with only an order, and the second loop handles the other two sources.
std::set<std::string> LotGraph::users_without_lot(const std::string& item, const Period& in_stock,
                                                  const Period& at_line) const {
  std::set<std::string> users;
  const auto found = uses_.find(item);
  if (found == uses_.end()) return users;
  const Uses& uses = found->second;
  const std::set<const Job*> planned(uses.planned.begin(), uses.planned.end());
  const std::set<const Job*> reported(uses.reported.begin(), uses.reported.end());
  const std::set<const Job*> moved(uses.moved.begin(), uses.moved.end());
  // Find the jobs whose order lists the item without a lot, and that have no report or issue for
  // it.
  for (const Job* user : uses.listed) {
    Period active = user->events;
    if (user->is_dated || active.is_empty()) active.add(user->stated);
    if (user->has_started && active.meets(at_line) && !planned.contains(user) &&
        !reported.contains(user) && !moved.contains(user) && !uses.bare.contains(user->number))
      users.insert(user->number);
  }
  // The jobs with a report or an issue that names no lot.
  for (const auto& [number, bare] : uses.bare) {
    const bool has_bare_move = bare.issued > Decimal{};
    if ((!bare.is_reported && !has_bare_move) ||
        !bare.period.meets(has_bare_move ? in_stock : at_line))
      continue;
    const Job* user = jobs_.contains(number) ? &jobs_.at(number) : nullptr;
    const bool is_reported = reported.contains(user), is_moved = moved.contains(user);
    // Skip the job if another of its records names a lot of the item. That is so if all its reports
    // of the item name a lot, if all its issues do, or if its order is the only record that names
    // one.
    if ((is_reported && !bare.is_reported) || (is_moved && !has_bare_move) ||
        (planned.contains(user) && !is_reported && !is_moved))
      continue;
    if (!number.empty()) users.insert(number);
    // An issue without a job counts only if no order or report names a lot of this item.
    else if (planned.empty() && reported.empty())
      users.insert(uses.bare_move);
  }
  return users;
}

bool LotGraph::has_bare_return(const std::string& item, const std::set<std::string>& shipments,
                               const Period& period) const {
  const auto returns = bare_returns_.find(item);
  return returns != bare_returns_.end() && !shipments.empty() &&
         std::ranges::any_of(returns->second, [&](const auto& one) {
           return one.second.meets(period) &&
                  // A return counts if it names one of the shipments, or a shipment for which the
                  // ledger shows no lot of the item.
                  (shipments.contains(one.first) || shipped_with_lot(one.first, item).empty());
         });
}

}  // namespace mainstay::answers
