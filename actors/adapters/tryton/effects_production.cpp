// Implements the Tryton adapter's "production_report" operation, which posts the output of a
// production order. An Effect is one outbound operation. Start reading at report_production().
//
// A report states the total of good parts made so far. The ERP records output as stock moves, which
// are open while they are only planned, and posted once they have changed the stock. The adapter
// posts the difference between the reported total and the posted moves, so repeating a report
// changes nothing. The final report also completes the order.
//
// A Production (`job`) holds the order and its output moves, with the ordered (`planned`), posted
// and reported (`good`) quantities. rpc_.press() performs a workflow transition, like a button in
// Tryton's UI. A list field such as "outputs" is changed with commands such as ["write", ids,
// values], ["create", rows] and ["delete", ids]. "uom" is a unit of measure.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "actors/adapters/tryton/effect_documents.hpp"
#include "actors/adapters/tryton/effects.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::tryton {

using integration::Effect;
using json::Type;
using json::Value;

// Returns true if the ERP has posted the reported total and, for a final report, completed the
// order.
bool Effects::Production::has_report() const {
  return posted >= good && (!is_final || text_at(order, "/state") == "done");
}

// Reads the production order that the report names, and totals its posted output.
Result<Effects::Production> Effects::production(const Value& document) {
  TRY_ASSIGN(const Decimal good, amount(document, "/good"));
  TRY_ASSIGN(const std::string number, required(document, "/order"));
  TRY_ASSIGN(const Id id,
             find_exactly_one("production", list({clause("number", "=", text(number))}),
                              "production order " + number));
  TRY_ASSIGN(const json::Array rows,
             rpc_.read("production", {id},
                       {"number", "state", "product", "uom.digits", "quantity", "inputs", "outputs",
                        "write_uid", "_timestamp"}));
  if (rows.empty()) return fail(Errc::conflict, "the production order no longer exists in the ERP");
  Production job;
  job.order = rows[0];
  job.is_final = json::flag_at(document, "final");
  TRY(round_quantities(job.order));
  std::vector<std::string> fields = move_fields();
  fields.emplace_back("write_uid");
  fields.emplace_back("write_date");
  TRY_ASSIGN(job.outputs, rpc_.read(move_model, ids_at(job.order, "outputs"), fields));
  std::erase_if(job.outputs, [&job](const Value& move) {
    return id_at(move, "product") != id_at(job.order, "product");
  });
  std::ranges::sort(job.outputs, {}, id_of);
  const Value& first = job.outputs.empty() ? job.order : job.outputs.front();
  // Converts a quantity from the unit of `row` to the unit of the first output move.
  const auto converted = [this, &first](const Decimal& stated, const Value& row) {
    Line line;
    line.item = text_at(first, "/product/code");
    line.unit = id_at(row, "uom");
    line.names_unit = line.unit != 0;
    line.quantity = stated;
    return quantity_in(id_at(first, "uom"), line);
  };
  TRY_ASSIGN(job.ordered, quantity_of(job.order));
  TRY_ASSIGN(job.made, good.plus(amount(document, "/scrap").value_or(Decimal{})));
  TRY_ASSIGN(job.planned, converted(job.ordered, job.order));
  TRY_ASSIGN(job.good, converted(good, job.order));
  // Totals the posted moves, and notes whether another user has written the most recent of them.
  std::string latest;
  for (Value& move : job.outputs) {
    if (text_at(move, "/state") != "done") continue;
    TRY(round_quantities(move));
    TRY_ASSIGN(const Decimal stated, quantity_of(move));
    TRY_ASSIGN(const Decimal moved, converted(stated, move));
    TRY_ASSIGN(job.posted, job.posted.plus(moved));
    if (text_at(move, "/write_date") < latest) continue;
    latest = text_at(move, "/write_date");
    const Id user = id_at(move, "write_uid");
    job.is_last_foreign = user != 0 && user != rpc_.user();
  }
  return job;
}

// Returns the receipt for a report that the ERP already reflects. Tryton cannot reverse a posted
// move. If its stock is therefore wrong, the receipt has a warning, which becomes a dead letter.
Value Effects::confirm_output(const Production& job) const {
  const std::string number = text_at(job.order, "/number");
  Value receipt = job.order;
  receipt.erase("inputs");
  receipt.set("posted", Value::number(job.posted.to_string()));
  receipt.set("model", text("production"));
  receipt.erase("write_uid");
  // Later reports may still catch up with the posted quantity.
  if (!job.is_final) return receipt;
  std::vector<std::string> warnings;
  if (job.posted > job.good)
    warnings.push_back(fmt::format(
        "the ERP has posted {} for production order {}, but only {} were reported. The adapter "
        "cannot take output back, so check the stock in the ERP",
        job.posted.to_string(), number, job.good.to_string()));
  const bool has_by_products = ids_at(job.order, "outputs").size() > job.outputs.size();
  // A user who completes the order in the ERP also decides about its materials.
  const Id user = id_at(job.order, "write_uid");
  if ((user == 0 || user == rpc_.user()) &&
      ((job.made < job.ordered && !ids_at(job.order, "inputs").empty()) ||
       (job.made != job.ordered && has_by_products)))
    warnings.push_back(
        fmt::format("the production order ends at {} of {}, but the ERP posts its materials "
                    "and by-products as planned. Correct their stock in the ERP",
                    job.made.to_string(), job.ordered.to_string()));
  if (!warnings.empty())
    receipt.set(std::string{integration::receipt_warning},
                text(fmt::to_string(fmt::join(warnings, "; "))));
  return receipt;
}

// Brings the ERP's production order up to date with a report. Each iteration reads the order again
// and takes one step. The order goes through the states "draft", "waiting", "assigned" and
// "running", and then its output is posted.
Effects::Receipt Effects::report_production(const Effect& effect) {
  for (std::size_t step = 0; step < steps_max; ++step) {
    TRY_ASSIGN(const Production job, production(effect.document));
    if (job.has_report()) return confirm_output(job);
    const std::string state = text_at(job.order, "/state");
    const Id id = id_of(job.order);
    if (state == "running" && job.is_last_foreign && !options_.includes_foreign_output)
      return object(
          {{held_for_member, text("settings.foreign_output")},
           {"reason", text("another user has posted output for this production order. If such "
                           "output is a part of the reported total, add foreign_output = "
                           "\"included\" to [settings]. Otherwise, post the report in the ERP")}});
    if (state == "draft") {
      TRY(rpc_.press("production", "wait", {id}));
    } else if (state == "waiting") {
      TRY_ASSIGN(const Value assigned, rpc_.press("production", "assign_try", {id}));
      if (!is_true(assigned))
        return fail(Errc::conflict, "the ERP does not have enough stock for the production order");
    } else if (state == "assigned") {
      TRY(rpc_.press("production", "run", {id}));
    } else if (state == "running" && job.posted < job.good) {
      TRY(post_output(job));
    } else if (state == "running") {
      TRY(finish_production(job));
    } else {
      return fail(Errc::forbidden, "cannot post the reported quantity " + job.good.to_string() +
                                       ", because the production order has the state '" + state +
                                       "' in the ERP. The quantity posted so far is " +
                                       job.posted.to_string());
    }
  }
  return fail(Errc::conflict,
              "the production order is still not complete in the ERP after several attempts to "
              "complete it");
}

// Posts the reported quantity that the ERP does not have yet. One transaction rewrites the open
// output moves into one move for that quantity and one for the rest of the plan. A second call then
// posts the first of these moves. For example, with 100 planned, 30 posted and 50 reported, it
// posts a move of 20 and leaves an open move of 50.
Result<void> Effects::post_output(const Production& job) {
  const Value& order = job.order;
  const Id product = id_at(order, "product");
  if (job.outputs.empty())
    return fail(Errc::forbidden,
                "cannot post the produced quantity, because the production order in the ERP does "
                "not list its product as an output");
  // A created move copies its locations and price from this move.
  const Value& pattern = job.outputs.back();
  const Id unit = id_at(job.outputs.front(), "uom");
  json::Array open = job.outputs;
  std::erase_if(open, [](const Value& move) { return !is_open(move); });
  TRY_ASSIGN(const Decimal to_post, job.good.minus(job.posted));
  TRY_ASSIGN(const Decimal still_planned, job.planned.minus(job.good));
  TRY_ASSIGN(const Id company, rpc_.company());

  Value changes = Value::array();
  // Gives the open move at `index` this quantity. If there is no such move, it is created.
  const auto set_open_move = [&](std::size_t index, const Decimal& amount) {
    if (index < open.size()) {
      changes.items().push_back(
          list({text("write"), ids({id_of(open[index])}),
                object({{"quantity", quantity(amount)}, {"uom", integer(unit)}})}));
      return;
    }
    Value values = object({{"product", integer(product)},
                           {"uom", integer(unit)},
                           {"quantity", quantity(amount)},
                           {"from_location", integer(id_at(pattern, "from_location"))},
                           {"to_location", integer(id_at(pattern, "to_location"))},
                           {"company", integer(company)}});
    if (const Id currency = id_at(pattern, "currency"); currency != 0) {
      values.set("currency", integer(currency));
      values.set("unit_price",
                 money(Decimal::parse(text_at(pattern, "/unit_price")).value_or(Decimal{})));
    }
    changes.items().push_back(list({text("create"), list({std::move(values)})}));
  };
  set_open_move(0, to_post);
  Ids moves_to_delete;
  if (still_planned > Decimal{}) set_open_move(1, still_planned);
  for (std::size_t i = still_planned > Decimal{} ? 2 : 1; i < open.size(); ++i)
    moves_to_delete.push_back(id_of(open[i]));
  if (!moves_to_delete.empty())
    changes.items().push_back(list({text("delete"), ids(moves_to_delete)}));
  TRY(rpc_.write("production", {id_of(order)}, object({{"outputs", std::move(changes)}})));

  if (!open.empty()) {
    TRY(rpc_.press(move_model, "do", {id_of(open[0])}));
    return {};
  }
  // There was no open move to reuse, so the move to post was just created. It has the lowest ID of
  // the product's open moves.
  TRY_ASSIGN(const json::Array again, rpc_.read("production", {id_of(order)}, {"outputs"}));
  TRY_ASSIGN(const json::Array all,
             rpc_.read(move_model, ids_at(again.at(0), "outputs"), move_fields()));
  Id lowest = 0;
  for (const Value& move : all)
    if (id_at(move, "product") == product && is_open(move) && (lowest == 0 || id_of(move) < lowest))
      lowest = id_of(move);
  TRY(rpc_.press(move_model, "do", lowest == 0 ? Ids{} : Ids{lowest}));
  return {};
}

// Completes the production order. It deletes the product's remaining planned output and stops the
// order's work steps (Tryton's "works"). Tryton then posts the moves of materials and by-products
// with their planned quantities, because a report has no quantities for them.
Result<void> Effects::finish_production(const Production& job) {
  const Id id = id_of(job.order);
  Ids moves_to_delete;
  for (const Value& move : job.outputs)
    if (is_open(move)) moves_to_delete.push_back(id_of(move));
  if (!moves_to_delete.empty())
    TRY(rpc_.write("production", {id},
                   object({{"outputs", list({list({text("delete"), ids(moves_to_delete)})})}})));
  TRY_ASSIGN(const Value fields, rpc_.call("production", "fields_get", {Value::array()}));
  // Work steps exist only if Tryton's optional module for them is installed.
  if (fields.is(Type::object) && fields.find("works") != nullptr) {
    TRY_ASSIGN(const json::Array works,
               rpc_.search_read("production.work", list({clause("production", "=", integer(id))}),
                                {"state"}));
    for (const Value& work : works) {
      const std::string state = text_at(work, "/state");
      if (state == "finished" || state == "done") continue;
      if (state != "running") TRY(rpc_.press("production.work", "start", {id_of(work)}));
      TRY(rpc_.press("production.work", "stop", {id_of(work)}));
    }
  }
  TRY(rpc_.press("production", "done", {id}));
  return {};
}

}  // namespace mainstay::adapters::tryton
