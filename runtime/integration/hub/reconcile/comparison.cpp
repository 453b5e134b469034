#include "runtime/integration/hub/reconcile/comparison.hpp"

#include <algorithm>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/integration/mapping/units.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

constexpr std::string_view kinds[] = {"missing_here", "missing_there", "differs", "unexpected"};

// Collects the JSON pointers of all values that are not objects.
void leaves(const Value& value, const std::string& pointer, std::vector<std::string>& found) {
  if (!value.is(Type::object)) {
    found.push_back(pointer);
    return;
  }
  for (const auto& [name, member] : value.members())
    leaves(member, pointer + json::step_to(name), found);
}

Value at(const Value& value, const std::string& pointer) {
  const Value* found = json::find(value, pointer);
  return found != nullptr ? *found : Value{};
}

// Returns the value to store in a discrepancy row, truncated at a UTF-8 boundary if it is too long.
Value abbreviated(const Value& value) {
  std::string whole = json::to_text(value);
  if (whole.size() <= limits::discrepancy_value_bytes_max) return value;
  return Value::string(beginning_of(whole, limits::discrepancy_value_bytes_max) + "…");
}

// Compares two values of a field. Amounts are stored as strings but compared numerically, and
// different codes of the same unit count as equal.
bool same_field(std::string_view name, const Value& here, const Value& there) {
  constexpr std::string_view amounts[] = {
      "quantity", "cancelled", "requested", "picked", "shipped", "open",  "expected",
      "received", "put_away",  "good",      "scrap",  "rework",  "price", "total"};
  if (same_value(here, there)) return true;
  if (!here.is(Type::string) || !there.is(Type::string)) return false;
  if (name == "unit") {
    const Unit *mine = find_unit(here.text()), *theirs = find_unit(there.text());
    // `measures` is the physical quantity, and the other three fields define the conversion.
    return mine != nullptr && theirs != nullptr && mine->measures == theirs->measures &&
           mine->above == theirs->above && mine->below == theirs->below &&
           mine->offset == theirs->offset;
  }
  return std::ranges::count(amounts, name) != 0 && json::is_number(here.text()) &&
         same_value(Value::number(here.text()), there);
}

// Returns whether the hub's value matches the external one. Arrays are compared item by item, and
// the external system's items may have fewer fields.
bool agrees_with(std::string_view name, const Value& here, const Value& there) {
  if (here.is(Type::array) && there.is(Type::array))
    return std::equal(here.items().begin(), here.items().end(), there.items().begin(),
                      there.items().end(), [](const Value& mine, const Value& theirs) {
                        if (!mine.is(Type::object) || !theirs.is(Type::object))
                          return agrees_with("", mine, theirs);
                        return std::ranges::all_of(theirs.members(), [&mine](const auto& member) {
                          const Value* found = mine.find(member.first);
                          return found != nullptr &&
                                 agrees_with(member.first, *found, member.second);
                        });
                      });
  return same_field(name, here, there);
}

void field_difference_fields(json::Fields& f, FieldDifference& field) {
  f("pointer", field.pointer);
  f("here", field.here);
  f("there", field.there);
}

void discrepancy_row_fields(json::Fields& f, DiscrepancyRow& row) {
  f.required("adapter", row.adapter);
  f("name", row.name);
  f("key", row.difference.key);
  f.required("kind", row.difference.kind, json::Named{kinds, "a known kind"});
  f.optional("id", row.difference.id);
  f("fields", row.difference.fields, field_difference_fields);
  f("first", row.first);
  f("last", row.last);
  f.required("state", row.state);
  f.when(!row.explanation.empty(), "explained_by", row.explained_by);
  f.when(!row.explanation.empty(), "explained_at", row.explained_at);
  f.optional("explanation", row.explanation);
  // The field "open" puts the row into the index of each adapter's open rows.
  if (row.state == "open") f.write_only("open", row.adapter);
}

void reconciliation_row_fields(json::Fields& f, ReconciliationRow& row) {
  f.required("adapter", row.adapter);
  f.required("name", row.name);
  f.optional("cut", row.cut);
  f.optional("verified_through", row.verified_through);
  f("compared", row.compared);
  f("equal", row.equal);
  f("pending", row.pending);
  f("open", row.open);
  f("explained", row.explained);
  f.optional("accuracy", row.accuracy);
  f.optional("last_run", row.last_run);
  f("passed", row.passed);
  f.optional("every_ms", row.every_ms);
  f.optional("detail", row.detail);
  f.optional("pending_hashes", row.pending_hashes);
  f.optional("undecided", row.undecided);
  f.optional("advanced", row.advanced);
}

}  // namespace

bool same_value(const Value& here, const Value& there) {
  const auto is_amount = [](const Value& a, const Value& b) {
    return a.is(Type::number) && b.is(Type::string) && json::is_number(b.text());
  };
  if (is_amount(here, there) || is_amount(there, here))
    return json::number_of(here.text()) == json::number_of(there.text());
  return here == there;
}

std::vector<FieldDifference> differences(const Value& here, const Value& there,
                                         const std::vector<std::string>& fields,
                                         const std::vector<std::string>& also) {
  std::vector<std::string> pointers = fields;
  if (pointers.empty()) leaves(there, "", pointers);
  for (const std::string& pointer : also)
    if (!std::ranges::contains(pointers, pointer)) pointers.push_back(pointer);
  std::vector<FieldDifference> found;
  for (const std::string& pointer : pointers) {
    const Value mine = at(here, pointer), theirs = at(there, pointer);
    if (agrees_with(std::string_view{pointer}.substr(pointer.rfind('/') + 1), mine, theirs))
      continue;
    found.push_back({pointer, abbreviated(mine), abbreviated(theirs)});
    if (found.size() == limits::discrepancy_fields_max) break;
  }
  return found;
}

bool takes_part(const Value& value, const Where& where, const Where& except) {
  const auto holds = [&value](const std::pair<std::string, std::string>& wanted) {
    const Value* found = json::find(value, wanted.first);
    if (found == nullptr) return false;
    if (found->is(Type::boolean)) return wanted.second == (found->as_boolean() ? "true" : "false");
    return (found->is(Type::string) || found->is(Type::number)) &&
           same_value(*found, Value::string(wanted.second));
  };
  return std::ranges::none_of(except, holds) &&
         // Conditions on the same pointer are alternatives, so one of them must hold.
         std::ranges::all_of(where, [&](const auto& one) {
           return std::ranges::any_of(
               where, [&](const auto& other) { return other.first == one.first && holds(other); });
         });
}

std::string_view to_string(DifferenceKind kind) {
  return kinds[static_cast<std::size_t>(kind)];
}

Value to_value(const DiscrepancyRow& row) {
  return json::write(row, discrepancy_row_fields);
}

Result<DiscrepancyRow> discrepancy_row(const Value& value) {
  return json::read_strictly<DiscrepancyRow>(value, "a discrepancy", discrepancy_row_fields);
}

std::string discrepancy_key(std::string_view adapter, std::string_view name, std::string_view key) {
  return reconciliation_key(adapter, name) + '/' + key_part(key);
}

Value to_value(const ReconciliationRow& row) {
  return json::write(row, reconciliation_row_fields);
}

Result<ReconciliationRow> reconciliation_row(const Value& value) {
  return json::read_strictly<ReconciliationRow>(value, "a reconciliation result",
                                                reconciliation_row_fields);
}

std::string reconciliation_key(std::string_view adapter, std::string_view name) {
  return std::string{adapter} + '/' + key_part(name);
}

std::string accuracy_text(std::uint64_t equal, std::uint64_t all) {
  constexpr std::uint64_t scale = 1'000'000;
  if (equal >= all) return "1";
  std::string digits = std::to_string(equal * scale / all);
  digits.insert(0, 6 - digits.size(), '0');
  while (digits.size() > 1 && digits.back() == '0') digits.pop_back();
  return "0." + digits;
}

}  // namespace mainstay::integration
