#include "runtime/integration/hub/inbound/updated_record.hpp"

#include <set>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/mapping/list_merge.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// Returns the numbers of the deleted lines. An order change deletes a line by cancelling it with
// the quantity 0. A later nonzero quantity restores the line.
std::set<std::string> deleted_lines(const Value& stored, const Value& change) {
  std::set<std::string> names;
  for (const Value* order : {&stored, &change})
    for (const Value& line : json::items_at(*order, "lines"))
      if (text_of(line, "status") == "cancelled" && text_of(line, "quantity") == "0")
        names.insert(text_of(line, "line"));
  return names;
}

void revive_lines(const std::set<std::string>& deleted, Value& merged) {
  if (deleted.empty() || json::items_at(merged, "lines").empty()) return;
  for (Value& line : merged.find("lines")->items())
    if (deleted.contains(text_of(line, "line")) && text_of(line, "status") == "cancelled" &&
        text_of(line, "quantity") != "0")
      line.erase("status");
}

// Keeps the stored address if a change repeats the ID of the order's destination without its
// address.
void keep_address(const Value& stored, Value& change) {
  const Value* address = json::find(change, "/extension/ship_to");
  const std::string ship_to = text_of(change, "ship_to");
  if (address != nullptr && address->is(Type::null) && !ship_to.empty() &&
      ship_to == text_of(stored, "ship_to"))
    change.find("extension")->erase("ship_to");
}

// Returns the stored record with a merge update applied. A missing record starts as
// `mapped.initial`.
Value merged_record(const std::optional<Value>& stored, MappedRecord& mapped) {
  Value value = stored.value_or(mapped.initial.is(Type::object) ? mapped.initial : Value::object());
  // The hash describes the previous message, and must not outlive it.
  if (Value* origin = value.find(origin_member); origin != nullptr && origin->is(Type::object))
    origin->erase("hash");
  const bool amends_order = !mapped.lists.empty() && mapped.collection == "orders";
  if (amends_order) keep_address(value, mapped.value);
  const auto deleted = amends_order ? deleted_lines(value, mapped.value) : std::set<std::string>{};
  merge_lists(value, mapped);
  json::merge(value, mapped.value);
  revive_lines(deleted, value);
  return value;
}

}  // namespace

Value updated_record(const record::StateReader& view, MappedRecord mapped,
                     const std::optional<Value>& stored) {
  using Operation = MappedRecord::Operation;
  if (mapped.operation == Operation::remove) return {};
  Value value = mapped.operation == Operation::merge ? merged_record(stored, mapped)
                                                     : std::move(mapped.value);
  if (mapped.operation != Operation::post) fill_if_kept(view, mapped.collection, mapped.key, value);
  return value;
}

bool has_same_data(const std::string& collection, const Value& one, const Value& other) {
  return one.is(Type::object) && other.is(Type::object) &&
         without_origin(without_derived(collection, one)) ==
             without_origin(without_derived(collection, other));
}

}  // namespace mainstay::integration
