// Derives the lines of an order from its shipments, and the output of a production order from its
// reports. from_facts_lots.cpp derives the state of a lot.
//
// A line's `open` quantity has yet to be shipped. A report states how many parts were good, were
// scrap or need rework. The comment on fill_made() in the header defines step, counter, sheet and
// unplaced.
#include "runtime/integration/canonical/from_facts.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// Returns 0 if the field is missing or empty.
Result<Decimal> quantity_of(const Value& fact, const char* name) {
  const std::string text = text_of(fact, name);
  return text.empty() ? Result<Decimal>{Decimal{}} : Decimal::parse(text);
}

// --- The lines of an order, from its shipments ---

// The quantities that were shipped for one order line.
struct Shipped {
  DatedAmounts amounts;
  std::string wrong;  // An error message if a shipped amount is invalid, and otherwise "".
};

Result<LineState> state_of(const Value& line, bool is_cancelled, const Shipped& shipped,
                           ItemUnits& units) {
  if (!shipped.wrong.empty()) return fail(Errc::invalid_argument, shipped.wrong);
  TRY_ASSIGN(const Decimal ordered, quantity_of(line, "quantity"));
  TRY_ASSIGN(const Decimal taken_back, quantity_of(line, is_cancelled ? "quantity" : "cancelled"));
  TRY_ASSIGN(const Decimal left,
             units.total(text_of(line, "item"), shipped.amounts, text_of(line, "unit")));
  return line_state(ordered, taken_back, {left});
}

Result<void> add_shipped(const Value& ordered, const Value& line, WallTime at, ItemUnits& units,
                         Shipped& shipped) {
  TRY_ASSIGN(const Decimal quantity, quantity_of(line, "shipped"));
  DatedAmount amount{quantity, text_of(line, "unit")};
  if (amount.unit != text_of(ordered, "unit"))
    amount.at = units.period_of(text_of(ordered, "item"), at);
  return add_amount(shipped.amounts, std::move(amount));
}

// Returns true if the shipment `later` repeats an earlier shipment of another system, with the same
// number and quantities. A clerk has then entered it twice. A partial match only adds a warning.
// Shipments that both state an order key are copies only if they say so (copies.hpp).
bool is_entered_again(const Value& order, const Fact& later, const Facts& shipments,
                      ItemUnits& units, Uncounted& uncounted) {
  const std::string system = system_prefix(later.key);
  const Value* origin = order.find("origin");
  const bool is_of_erp = origin != nullptr && text_of(*origin, "system") + "/" == system;
  for (const Fact& first : shipments) {
    if (first.key.starts_with(system) || !has_left(first.value) ||
        std::tie(later.created, later.key) < std::tie(first.created, first.key))
      continue;
    if (!order_keys_of(first.value).empty() && !order_keys_of(later.value).empty()) continue;
    const bool has_number = text_of(first.value, "shipment") == text_of(later.value, "shipment");
    const bool agrees = (has_number || is_of_erp) && copy_agrees("shipments", first, later, units);
    if (has_number && agrees) return true;
    if (has_number || agrees)
      uncounted.push_back(later.key + " may be a copy of " + first.key + ", but both count");
  }
  return false;
}

// Sums up the shipments whose goods have left. The result is keyed by the index of the order line.
std::map<std::size_t, Shipped> shipped_of(const Value& order, const Facts& shipments,
                                          ItemUnits& units, Uncounted& uncounted) {
  std::map<std::size_t, Shipped> shipped;
  const bool has_one_system = std::ranges::all_of(shipments, [&shipments](const Fact& one) {
    return system_prefix(one.key) == system_prefix(shipments.front().key);
  });
  for (const Fact& shipment : shipments) {
    if (!has_left(shipment.value)) continue;
    if (!has_one_system && is_entered_again(order, shipment, shipments, units, uncounted)) continue;
    const LineMatcher matcher{order, shipment.value, units};
    for (const Value& line : items_at(shipment.value, "lines")) {
      if (order_of_line(shipment.value, line) != text_of(order, "order")) continue;
      const auto index = matcher.match_line(line);
      if (!index) {
        const auto quantity = quantity_of(line, "shipped");
        if ((!quantity || !quantity->is_zero()) &&
            !is_extra_line(order, shipment.value, line, units))
          uncounted.push_back(shipment.key + " " + index.error().message);
        continue;
      }
      Shipped& of_line = shipped[*index];
      const auto added =
          add_shipped(items_at(order, "lines")[*index], line, shipment.at, units, of_line);
      if (!added) of_line.wrong = shipment.key + ": " + added.error().message;
    }
  }
  return shipped;
}

// --- The output of a production order, from its reports ---

// The production step that a report belongs to. Only the good parts of the order's last step count
// as output.
enum class ReportedStep : std::uint8_t {
  earlier,
  last,
  shared,   // The report's machine performs both the last step and an earlier one.
  unknown,  // The report counts as if it belonged to the last step.
};

class ProductionSteps {
 public:
  explicit ProductionSteps(const Value& order)
      : names_{texts_in_list(order, "segments", "segment")},
        equipment_{texts_in_list(order, "segments", "equipment")} {}

  std::size_t size() const { return names_.size(); }

  ReportedStep of(const Value& report) const {
    const std::string segment = text_of(report, "segment"), machine = text_of(report, "machine");
    if (const std::string* known = segment.empty() ? nullptr : find_line_number(names_, segment))
      return known == &names_.back() ? ReportedStep::last : ReportedStep::earlier;
    const auto uses = machine.empty() ? 0 : std::ranges::count(equipment_, machine);
    if (uses == 0) return ReportedStep::unknown;
    if (machine != equipment_.back()) return ReportedStep::earlier;
    return uses == 1 ? ReportedStep::last : ReportedStep::shared;
  }

 private:
  std::vector<std::string> names_, equipment_;
};

bool ends_production(const Value& report, ReportedStep step) {
  return text_of(report, "state") == "finished" && step != ReportedStep::earlier &&
         (step == ReportedStep::last || text_of(report, "segment").empty());
}

Result<ProductionFact> production_of(const Fact& report, ReportedStep step) {
  const bool counts = json::flag_at(report.value, "cumulative");
  ProductionFact fact;
  if (counts) fact.machine = text_of(report.value, "machine");
  fact.session = counts ? text_of(report.value, "session") + "/" + text_of(report.value, "segment")
                        : report.key;
  if (step != ReportedStep::earlier) {
    TRY_ASSIGN(fact.good, quantity_of(report.value, "good"));
  }
  TRY_ASSIGN(fact.scrap, quantity_of(report.value, "scrap"));
  TRY_ASSIGN(fact.rework, quantity_of(report.value, "rework"));
  return fact;
}

// Warns if a machine's cumulative counter reports several lots in one counting session. If the lot
// is part of the report's key, there is one report per lot. These reports do not show whether the
// counter restarted at 0 for each lot or kept counting.
class CounterLots {
 public:
  void add(const Fact& report, const ProductionFact& fact) {
    const std::string lot = text_of(report.value, "lot");
    if (lot.empty() || (report.key + "/").find("/" + key_part(lot) + "/") == std::string::npos ||
        (fact.good.is_zero() && fact.scrap.is_zero() && fact.rework.is_zero()))
      return;
    const auto first = lots_.try_emplace({fact.machine, fact.session}, lot).first;
    if (first->second != lot && further_.empty()) further_ = report.key;
  }

  void report_to(Uncounted& uncounted) const {
    if (!further_.empty())
      uncounted.push_back(further_ +
                          " shares its counting session with another lot, so only the highest "
                          "value counts. If each lot begins at 0, add the lot to 'session'");
  }

 private:
  // The first lot of each machine and session.
  std::map<std::pair<std::string, std::string>, std::string> lots_;
  std::string further_;
};

// A counter names its machine by a full Sparkplug path, while an MES uses only the path's end.
bool is_same_machine(const std::string& one, const std::string& other) {
  return one == other || one.ends_with("/" + other) || other.ends_with("/" + one);
}

bool is_declared_parallel(const Value& record) {
  const Value* extension = record.find("extension");
  return extension != nullptr && json::flag_at(*extension, "parallel");
}

// Decides whose good parts count if the order's steps do not place a report. Machines in parallel
// each make a part of the output, whereas machines in sequence report the same parts. Only the user
// knows which applies, so the output of a second source is held until the records say so.
class OutputSources {
 public:
  OutputSources(const Value& order, const ProductionSteps& steps, const Facts& reports)
      : steps_{steps} {
    if (is_declared_parallel(order)) return;
    const auto rank = [&steps](const Fact& one) {
      return std::tuple{steps.of(one.value) == ReportedStep::unknown, one.created,
                        std::string_view{one.key}};
    };
    for (const Fact& report : reports)
      if (names_source(report) && (first_ == nullptr || rank(report) < rank(*first_)))
        first_ = &report;
  }

  bool holds(const Fact& report) const {
    if (first_ == nullptr || !names_source(report) ||
        steps_.of(report.value) != ReportedStep::unknown)
      return false;
    const std::string segment = text_of(report.value, "segment"),
                      first_segment = text_of(first_->value, "segment");
    if (!segment.empty() && !first_segment.empty()) return segment != first_segment;
    // All machines of an order with one step work in that step.
    return steps_.size() != 1 &&
           !is_same_machine(text_of(report.value, "machine"), text_of(first_->value, "machine"));
  }

 private:
  // A report that has neither a machine nor a segment applies to the whole order.
  bool names_source(const Fact& report) const {
    return steps_.of(report.value) != ReportedStep::earlier &&
           !is_declared_parallel(report.value) &&
           !quantity_of(report.value, "good").value_or(Decimal{}).is_zero() &&
           !(text_of(report.value, "machine") + text_of(report.value, "segment")).empty();
  }

  const ProductionSteps& steps_;
  const Fact* first_ = nullptr;  // A report of the last step, or else the first one to arrive.
};

// Warns about production reports that may describe the same good parts twice. The reports may also
// be correct, so they still count. There are two causes:
//
//   1. A non-cumulative report ("sheet") has parts that a machine's counter may also have counted.
//   2. A report counts as output although it may belong to an earlier one of the order's steps.
class RepeatedParts {
 public:
  void add(const Fact& report, ReportedStep step) {
    const std::string machine = text_of(report.value, "machine");
    (json::flag_at(report.value, "cumulative") ? counters_ : sheets_).emplace(machine, report.key);
    if (step == ReportedStep::shared && shared_.empty()) shared_ = report.key;
    if (step == ReportedStep::unknown && unplaced_.empty() && !is_declared_parallel(report.value) &&
        !(machine + text_of(report.value, "segment")).empty())
      unplaced_ = report.key;
  }

  // Adds the warnings. `steps` is the number of the order's steps.
  void report_to(std::size_t steps, bool exceeds_order, Uncounted& uncounted) const {
    for (const auto& [machine, key] : sheets_) {
      const auto is_own = [&machine](const auto& one) {
        return is_same_machine(one.first, machine);
      };
      if (std::ranges::any_of(counters_, is_own) ||
          (!counters_.empty() && (machine.empty() || exceeds_order)))
        uncounted.push_back(key +
                            " reports good parts that a machine counter may have counted too");
    }
    if (!unplaced_.empty() && steps > 1)
      uncounted.push_back(unplaced_ + " fits no step of the order, so its parts count as finished");
    else if (exceeds_order && !shared_.empty())
      uncounted.push_back(shared_ + " fits no single step of the order, so parts may count twice");
  }

 private:
  // The key of the first report of each machine. `counters_` has the cumulative reports, and
  // `sheets_` the others.
  std::map<std::string, std::string> counters_, sheets_;
  // The key of the first report that matches no production step, and the key of the first report
  // whose machine performs both the last step and an earlier one.
  std::string unplaced_, shared_;
};

// Reports grouped by unit, and by the validity period of the item's conversion factors.
using ReportGroups = std::map<std::pair<std::string, WallTime>, std::vector<ProductionFact>>;

// Returns the totals in the order's unit, or nullopt if no group can be converted.
// The groups are added one at a time. A group that cannot be summed or converted is left out and
// described in `uncounted`, so that the other groups still count.
std::optional<ProductionTotals> made_of(const Value& order, const ReportGroups& groups,
                                        ItemUnits& units, Uncounted& uncounted) {
  const std::string item = text_of(order, "item"), wanted = text_of(order, "unit");
  // The groups of reports that have been added so far, each with its totals in its own unit.
  std::vector<std::pair<ReportGroups::key_type, ProductionTotals>> parts;
  std::optional<ProductionTotals> made;
  // Recomputes the totals with one more group. It works on a copy, so a failure changes nothing.
  const auto add = [&](const ReportGroups::value_type& group) -> Result<void> {
    auto with = parts;
    TRY_ASSIGN(const ProductionTotals more, production_totals(group.second));
    with.emplace_back(group.first, more);
    ProductionTotals sum;
    for (Decimal ProductionTotals::*each :
         {&ProductionTotals::good, &ProductionTotals::scrap, &ProductionTotals::rework}) {
      DatedAmounts amounts;
      for (const auto& [name, part] : with)
        amounts.push_back({part.*each, name.first, name.second});
      TRY_ASSIGN(sum.*each, units.total(item, amounts, wanted));
    }
    parts = std::move(with);
    made = sum;
    return {};
  };
  for (const auto& group : groups)
    if (const auto added = add(group); !added)
      uncounted.push_back("reports in " + group.first.first + ": " + added.error().message);
  return made;
}

}  // namespace

bool fill_lines(Value& order, const Facts& shipments, ItemUnits& units, Uncounted& uncounted) {
  auto shipped = shipped_of(order, shipments, units, uncounted);
  const bool cancelled = text_of(order, "status") == "cancelled";
  json::Array lines = items_at(order, "lines");
  if (lines.empty() || (shipped.empty() && !cancelled)) return false;
  for (std::size_t index = 0; index < lines.size(); ++index) {
    Value& line = lines[index];
    if (!line.is(Type::object)) continue;
    const std::string name = text_of(line, "line");
    const bool is_withdrawn = text_of(line, "status") == "cancelled";
    const auto state = state_of(line, cancelled || is_withdrawn, shipped[index], units);
    if (!state) {
      // The quantities are removed, because a reader of a wrong `open` value could ship the goods
      // again.
      if (!is_withdrawn)
        line.set("status", Value::string(std::string{to_string(LineStatus::exception)}));
      line.erase("shipped"), line.erase("open");
      uncounted.push_back("line '" + name + "': " + state.error().message);
      continue;
    }
    if (!is_withdrawn || state->status == LineStatus::exception)
      line.set("status", Value::string(std::string{to_string(state->status)}));
    line.set("shipped", Value::string(state->shipped.to_string()));
    line.set("open", Value::string(state->open.to_string()));
  }
  order.set("lines", Value::array(std::move(lines)));
  return true;
}

void forget_lines(Value& order) {
  json::Array lines = items_at(order, "lines");
  for (Value& line : lines)
    for (const char* name : {"status", "shipped", "open"})
      if (line.is(Type::object) && text_of(line, name) != "cancelled") line.erase(name);
  if (!lines.empty()) order.set("lines", Value::array(std::move(lines)));
}

bool fill_made(Value& order, const Facts& reports, ItemUnits& units, Uncounted& uncounted) {
  const ProductionSteps steps{order};
  ReportGroups groups;
  // For each machine and counting session, the validity period whose unit conversion factors apply.
  // All cumulative reports of a session use the period of its first report, so that they stay in
  // one group and count only once.
  std::map<std::pair<std::string, std::string>, WallTime> periods;
  RepeatedParts repeated;
  CounterLots lots;
  bool finished = false;
  std::string stray_end, held;
  const OutputSources sources{order, steps, reports};
  for (const Fact& report : reports) {
    const ReportedStep step = steps.of(report.value);
    finished = finished || ends_production(report.value, step);
    if (step == ReportedStep::unknown && text_of(report.value, "state") == "finished" &&
        stray_end.empty())
      stray_end = report.key;
    auto fact = production_of(report, step);
    if (!fact) {
      uncounted.push_back(report.key + ": " + fact.error().message);
      continue;
    }
    if (sources.holds(report)) {
      if (held.empty()) held = report.key;
      fact->good = {};
    }
    if (!fact->good.is_zero()) repeated.add(report, step);
    lots.add(report, *fact);
    const auto period = periods.try_emplace({fact->machine, fact->session},
                                            units.period_of(text_of(order, "item"), report.at));
    groups[{text_of(report.value, "unit"), period.first->second}].push_back(*std::move(fact));
  }
  const std::string status = text_of(order, "status");
  if (!finished && !stray_end.empty() && status != "completed" && status != "closed")
    uncounted.push_back(stray_end +
                        " does not finish the order, which lacks its segment. If it is the final "
                        "report, remove 'segment'");
  lots.report_to(uncounted);
  auto made = made_of(order, groups, units, uncounted);
  if (!held.empty()) {
    uncounted.push_back(held +
                        " reports good parts from a second machine or step, which are held. If the "
                        "machines work in parallel, set extension.parallel in the order or the "
                        "reports. Otherwise, add the order's segments");
    // The order does not finish meanwhile. Figures that may have been sent are not taken back.
    finished = json::flag_at(order, "finished");
    if (made) made->good = std::max(made->good, quantity_of(order, "good").value_or(Decimal{}));
  }
  if (!made && !finished) return false;
  if (!made) forget_made(order);
  if (made) {
    order.set("good", Value::string(made->good.to_string()));
    order.set("scrap", Value::string(made->scrap.to_string()));
    order.set("rework", Value::string(made->rework.to_string()));
    repeated.report_to(steps.size(),
                       made->good > quantity_of(order, "quantity").value_or(made->good), uncounted);
  }
  if (finished)
    order.set("finished", Value::boolean(true));
  else
    order.erase("finished");
  return true;
}

void forget_made(Value& order) {
  for (const char* name : {"good", "scrap", "rework", "finished"}) order.erase(name);
}

}  // namespace mainstay::integration
