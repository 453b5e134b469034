#include "runtime/integration/hub/reconcile/comparison.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/coded_text.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/integration/mapping/units.hpp"
#include "runtime/record/rows.hpp"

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

void set_keys(Value& row, const char* name, const std::vector<std::string>& keys) {
  if (!keys.empty()) row.set(name, cluster::string_array(keys));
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

std::optional<DifferenceKind> difference_kind_of(std::string_view name) {
  for (std::size_t i = 0; i < std::size(kinds); ++i)
    if (kinds[i] == name) return static_cast<DifferenceKind>(i);
  return std::nullopt;
}

Value to_value(const DiscrepancyRow& row) {
  Value value = Value::object();
  value.set("adapter", json::string_value(row.adapter));
  value.set("name", json::string_value(row.name));
  value.set("key", json::string_value(row.difference.key));
  value.set("kind", json::string_value(to_string(row.difference.kind)));
  if (!row.difference.id.empty()) value.set("id", json::string_value(row.difference.id));
  json::Array fields;
  for (const FieldDifference& field : row.difference.fields)
    fields.push_back(Value::object({{"pointer", json::string_value(field.pointer)},
                                    {"here", field.here},
                                    {"there", field.there}}));
  value.set("fields", Value::array(std::move(fields)));
  value.set("first", json::string_value(row.first));
  value.set("last", json::string_value(row.last));
  value.set("state", json::string_value(row.state));
  if (!row.explanation.empty()) {
    value.set("explained_by", json::string_value(row.explained_by));
    value.set("explained_at", json::string_value(row.explained_at));
    value.set("explanation", json::string_value(row.explanation));
  }
  // The field "open" puts the row into the index of each adapter's open rows.
  if (row.state == "open") value.set("open", json::string_value(row.adapter));
  return value;
}

Result<DiscrepancyRow> discrepancy_row(const Value& value) {
  DiscrepancyRow row;
  row.adapter = text_of(value, "adapter");
  row.name = text_of(value, "name");
  row.difference.key = text_of(value, "key");
  row.difference.id = text_of(value, "id");
  row.first = text_of(value, "first");
  row.last = text_of(value, "last");
  row.state = text_of(value, "state");
  row.explained_by = text_of(value, "explained_by");
  row.explained_at = text_of(value, "explained_at");
  row.explanation = text_of(value, "explanation");
  const auto kind = difference_kind_of(text_of(value, "kind"));
  if (!kind || row.adapter.empty() || row.state.empty())
    return fail(Errc::corrupt,
                "cannot read a discrepancy that a reconciliation found, because its stored record "
                "is invalid");
  row.difference.kind = *kind;
  for (const Value& field : items_at(value, "fields"))
    row.difference.fields.push_back(
        {text_of(field, "pointer"), at(field, "/here"), at(field, "/there")});
  return row;
}

std::string discrepancy_key(std::string_view adapter, std::string_view name, std::string_view key) {
  return reconciliation_key(adapter, name) + '/' + key_part(key);
}

Value to_value(const ReconciliationRow& row) {
  Value value = Value::object(
      {{"adapter", json::string_value(row.adapter)}, {"name", json::string_value(row.name)}});
  record::set_if_any(value, "cut", row.cut);
  record::set_if_any(value, "verified_through", row.verified_through);
  value.set("compared", Value::number(row.compared));
  value.set("equal", Value::number(row.equal));
  value.set("pending", Value::number(row.pending));
  value.set("open", Value::number(row.open));
  value.set("explained", Value::number(row.explained));
  record::set_if_any(value, "accuracy", row.accuracy);
  record::set_if_any(value, "last_run", row.last_run);
  value.set("passed", Value::boolean(row.passed));
  if (!row.every.empty()) value.set("every_ms", Value::number(row.every));
  record::set_if_any(value, "detail", row.detail);
  set_keys(value, "pending_hashes", row.pending_hashes);
  set_keys(value, "undecided", row.undecided);
  if (row.advanced) value.set("advanced", Value::boolean(true));
  return value;
}

Result<ReconciliationRow> reconciliation_row(const Value& value) {
  ReconciliationRow row;
  row.adapter = text_of(value, "adapter");
  row.name = text_of(value, "name");
  if (row.adapter.empty() || row.name.empty())
    return fail(Errc::corrupt, "a stored reconciliation result is invalid");
  row.cut = text_of(value, "cut");
  row.verified_through = text_of(value, "verified_through");
  row.compared = number_at(value, "compared");
  row.equal = number_at(value, "equal");
  row.pending = number_at(value, "pending");
  row.open = number_at(value, "open");
  row.explained = number_at(value, "explained");
  row.accuracy = text_of(value, "accuracy");
  row.last_run = text_of(value, "last_run");
  row.passed = flag_at(value, "passed");
  row.advanced = flag_at(value, "advanced");
  if (value.find("every_ms") != nullptr) row.every = std::to_string(number_at(value, "every_ms"));
  row.detail = text_of(value, "detail");
  for (const Value& key : items_at(value, "pending_hashes"))
    row.pending_hashes.push_back(key.text());
  for (const Value& key : items_at(value, "undecided")) row.undecided.push_back(key.text());
  return row;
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
