// For each batch of changes, the service takes these steps:
//
//   1. add_level_keys() finds the stock levels that the changes may affect.
//   2. proposal_for() adds up the item's stock at the level's location and all locations below it.
//   3. shortage_of() compares that stock with the minimum.
//   4. on_changes() commits the resulting proposals.
//
// service::Self is the service's access to the cluster. Its finish() commits a command together
// with the position in the change feed. service::must() returns a result's value or throws its
// error. integration::Amounts maps units to quantities, and integration::ItemUnits converts between
// an item's units.
#include "actors/services/low_stock.hpp"

#include "runtime/base/definition_table.hpp"
#include "runtime/integration/canonical/item_units.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::services {

namespace {

using json::Value;

struct Names {
  std::string ledger, levels, proposals;
};

Result<Names> names_of(const Value& settings) {
  DefinitionTable in{"settings", settings};
  Names names;
  names.ledger = in.text("ledger", "stock_moves");
  names.levels = in.text("levels", "stock_levels");
  names.proposals = in.text("proposals", "purchase_proposals");
  TRY(in.finish());
  return names;
}

// Returns the value of a dimension, such as "item", for one side of a ledger entry. `end` is "from"
// or "to". If that side does not have the dimension, the entry's top-level field applies.
std::string end_of(const Value& entry, const char* end, const char* dimension) {
  const Value* part = entry.find(end);
  const std::string own = part != nullptr ? json::text_of(*part, dimension) : "";
  return own.empty() ? json::text_of(entry, dimension) : own;
}

// Adds `location` and, recursively, its child locations to `area`. Children that hold no stock of
// the warehouse, such as supplier or transit locations, are skipped.
void add_area(const record::StateReader& view, const std::string& location,
              std::set<std::string>& area) {
  std::vector<std::string> codes{location};
  for (std::size_t i = 0; i < codes.size(); ++i)
    if (const std::string code = codes[i]; area.insert(code).second)
      integration::scan_by(view, "locations", "parent", code, "",
                           [&codes](std::string_view, const Value& bin, const record::Record&) {
                             if (!integration::is_outside(json::text_of(bin, "type")))
                               codes.push_back(json::text_of(bin, "location"));
                             return true;
                           });
}

// Returns the item's balances, by location.
std::map<std::string, integration::Amounts> holdings_of(const record::StateReader& view,
                                                        const std::string& ledger,
                                                        const std::string& item) {
  std::map<std::string, integration::Amounts> holdings;
  const auto stored = view.find_record(record::system_collection::collections, ledger);
  const auto declared = record::parse_declaration(stored ? stored->value.view() : "");
  if (!declared || !declared->ledger) return holdings;
  const record::LedgerDeclaration& shape = *declared->ledger;
  view.scan_balances(
      // Balance keys join the dimension values with '\0'. If the item is the first dimension, only
      // its balances need to be scanned.
      ledger, shape.dimensions.front() == "item" ? item + '\0' : "", "",
      [&shape, &item, &holdings](std::string_view position, const record::Balance& balance) {
        const record::Dimensions values = record::dimensions_of(shape, position);
        std::map<std::string, std::string> at(values.begin(), values.end());
        if (at["item"] != item) return true;
        Decimal& sum = holdings[at["location"]][at["unit"]];
        sum = sum.plus(balance.quantity).value_or(sum);
        return true;
      });
  return holdings;
}

struct Shortage {
  // The quantity on hand.
  Decimal left;
  // `state` is the proposal's state. It is "open" if the stock is too low, "" if there is enough,
  // and "unknown" if that is uncertain. `doubt` explains why the result is uncertain.
  std::string state, doubt;
};

// Compares the stock (`amounts`, by unit) with the minimum. The minimum has no unit, so it may be
// meant in the item's base unit or in the only unit that the stock has. If these two readings
// disagree, the result is marked as uncertain. For example, 3 boxes of 10 pieces are below a
// minimum of 20 boxes, but not below a minimum of 20 pieces.
Shortage shortage_of(const record::StateReader& view, const std::string& item,
                     integration::Amounts amounts, const Decimal& minimum) {
  std::erase_if(amounts, [](const auto& one) { return one.second.is_zero(); });
  // `unconverted` adds the amounts without converting their units. `total` is in the base unit.
  Decimal unconverted;
  for (const auto& one : amounts) unconverted = unconverted.plus(one.second).value_or(unconverted);
  integration::ItemUnits units{view, ""};
  const std::string base = units.base_unit(item);
  const auto total = units.sum(item, amounts, base);
  if (base.empty() || !total) {
    if (amounts.size() < 2) return {unconverted, unconverted < minimum ? "open" : "", ""};
    return {unconverted, unconverted < minimum ? "open" : "unknown",
            "the stock has several units, and the item lacks its unit or a factor"};
  }
  if (amounts.size() == 1 && (unconverted < minimum) != (*total < minimum))
    return {unconverted, unconverted < minimum ? "open" : "unknown",
            "on_hand is in " + amounts.begin()->first + ", but the minimum may be in " + base};
  return {*total, *total < minimum ? "open" : "", ""};
}

}  // namespace

Result<void> LowStock::check(const Value& settings) {
  TRY(names_of(settings));
  return {};
}

LowStock::LowStock(service::Self& self) : self_{self} {
  const Names names = service::must(names_of(self.settings()));
  ledger_ = names.ledger;
  levels_ = names.levels;
  proposals_ = names.proposals;
}

caf::behavior LowStock::make_behavior() {
  self_.follow({ledger_, levels_, proposals_});
  return {[this](const service::Changes& changes) { on_changes(changes); }};
}

// Writes the purchase proposals that a batch of changes calls for. A proposal is written only if
// none is open, and the last command also stores the position in the change feed. After a failure,
// the next instance therefore neither misses nor duplicates a proposal, on any node.
void LowStock::on_changes(const service::Changes& changes) {
  std::vector<record::Command> proposals = proposals_for(changes);
  const auto count = [this](std::size_t written) {
    if (written > 0)
      self_.count("proposals_total", "Purchase proposals written", static_cast<double>(written));
  };
  const record::Command last = std::move(proposals.back());
  proposals.pop_back();
  // A rejection restarts the service, because the position must not pass unwritten proposals.
  for (const record::Command& command : proposals) {
    service::must_accept(self_.commit(command));
    count(command.actions.size());
  }
  if (!service::must(self_.finish(changes, last)).refused) count(last.actions.size());
}

// Returns the proposals, split into commands of limited size. There is always at least one command.
std::vector<record::Command> LowStock::proposals_for(const service::Changes& changes) const {
  constexpr std::size_t proposals_max = 100;
  const auto view = service::must(self_.view());
  std::set<std::string> level_keys;
  for (const service::Change& change : changes.changes) add_level_keys(*view, change, level_keys);
  if (changes.from_start)
    record::scan_rows(*view, levels_, "", [&level_keys](std::string_view level_key, const Value&) {
      level_keys.emplace(level_key);
      return true;
    });
  Areas areas;
  std::vector<record::Command> commands(1);
  for (const std::string& level_key : level_keys) {
    const Value proposal = proposal_for(*view, level_key, areas);
    if (proposal.is(json::Type::null)) continue;
    if (commands.back().actions.size() >= proposals_max) commands.emplace_back();
    record::append(commands.back(), record::guarded_put(*view, proposals_, level_key, proposal));
  }
  return commands;
}

void LowStock::add_level_keys(const record::StateReader& view, const service::Change& change,
                              std::set<std::string>& level_keys) const {
  if (change.collection != ledger_) {
    level_keys.insert(change.key);
    return;
  }
  for (const char* end : {"from", "to"})
    record::scan_rows(view, levels_, end_of(change.value, end, "item") + "/",
                      [&level_keys](std::string_view level_key, const Value&) {
                        level_keys.emplace(level_key);
                        return true;
                      });
}

Value LowStock::proposal_for(const record::StateReader& view, const std::string& level_key,
                             Areas& areas) const {
  const auto level = record::find_value(view, levels_, level_key);
  std::size_t slash = level_key.rfind('/');
  if (!level || slash == std::string::npos) return {};
  const auto minimum = Decimal::parse(json::text_of(*level, "minimum"));
  const Value known = record::find_value(view, proposals_, level_key).value_or(Value::object());
  if (!minimum || json::text_of(known, "state") == "open") return {};
  // The key is "<item>/<location>", and both parts may contain slashes. Use the longest prefix that
  // is an item in the ledger.
  auto holdings = holdings_of(view, ledger_, level_key.substr(0, slash));
  while (holdings.empty() && slash != level_key.find('/')) {
    slash = level_key.rfind('/', slash - 1);
    holdings = holdings_of(view, ledger_, level_key.substr(0, slash));
  }
  const std::string item = level_key.substr(0, slash), location = level_key.substr(slash + 1);
  std::set<std::string>& area = areas[location];
  add_area(view, location, area);
  integration::Amounts amounts;
  for (const auto& [bin, held] : holdings)
    if (area.contains(bin))
      for (const auto& [unit, amount] : held)
        amounts[unit] = amounts[unit].plus(amount).value_or(amount);
  const Shortage found = shortage_of(view, item, std::move(amounts), *minimum);
  const bool was_unknown = json::text_of(known, "state") == "unknown";
  // Nothing is written if the stored proposal's state is "unknown" and the result is still
  // uncertain. If the stock suffices, a write is needed only to close a proposal in the state
  // "unknown".
  if (found.state == (was_unknown ? "unknown" : "")) return {};
  Value proposal =
      Value::object({{"item", Value::string(item)},
                     {"location", Value::string(location)},
                     {"on_hand", Value::string(found.left.to_string())},
                     {"minimum", Value::string(minimum->to_string())},
                     {"order", Value::string(json::text_of(*level, "order"))},
                     {"state", Value::string(found.state.empty() ? "closed" : found.state)}});
  record::set_if_any(proposal, "doubt", found.doubt);
  return proposal;
}

}  // namespace mainstay::services
