// Computes the derived fields of one record from its facts. followers.cpp decides when to do so.
//
// The arithmetic is in other files: fill_lines() for orders, fill_made() for production orders, and
// settle_lot_status() for lots. A "copy" is the record that another system creates for an order or
// shipment that the hub has sent to it. original_of() and copy_of_order() follow that link.
#include "runtime/integration/hub/derived.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derivations.hpp"
#include "runtime/integration/hub/manual_status.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// Returns the facts that name an order or lot number, or that state the order's `key`. They are
// found through the index on `by`, or else through `hub-references`. Copies of shipments are left
// out, so that no shipment counts twice.
Facts facts_about(const record::StateReader& view, const Derivation& derivation,
                  const std::string& subject, const std::string& key = "") {
  Facts facts;
  std::set<std::string> seen;
  const auto take = [&](std::string_view at, const Value& value, const record::Record& stored) {
    if (seen.emplace(at).second &&
        (derivation.facts != "shipments" || !original_of(view, derivation.facts, at, value)))
      facts.push_back({std::string{at}, value, fact_time(value, stored), stored.created_revision});
    return true;
  };
  const auto take_referenced = [&](std::string_view, const Value& row) {
    const std::string at = text_of(row, "key");
    const auto stored = view.find_record(derivation.facts, at);
    if (!stored || stored->tombstone) return true;
    const auto value = json::parse(stored->value.view());
    return !value || take(at, *value, *stored);
  };
  scan_by(view, derivation.facts, derivation.by, subject, "", take);
  if (derivation.has_number)
    for (const std::string& name : {subject, key})
      scan_rows(view, hub::references, reference_key(derivation.facts, name, ""), take_referenced);
  return facts;
}

// Keeps only the facts that certainly belong to this order. If the ERP has copied it under the same
// number, the warehouse ships the copy, so only facts that state this order's key remain.
void keep_unambiguous_facts(const record::StateReader& view, std::string_view collection,
                            std::string_view key, const Value& order, Facts& facts,
                            Uncounted& uncounted) {
  const auto has_been_copied = [&](std::string_view at, const Value& value) {
    return collection == "orders" && copy_of_order(view, at, value).has_value();
  };
  Facts rivals;
  record::Revision created = UINT64_MAX;
  scan_by(view, collection, "order", text_of(order, "order"), "",
          [&](std::string_view at, const Value& value, const record::Record& stored) {
            if (at == key)
              created = stored.created_revision;
            else
              rivals.push_back({std::string{at}, value, {}, stored.created_revision});
            return true;
          });
  if (!rivals.empty() && has_been_copied(key, order))
    std::erase_if(facts, [](const Fact& fact) { return order_keys_of(fact.value).empty(); });
  std::erase_if(rivals, [&](const Fact& rival) { return has_been_copied(rival.key, rival.value); });
  if (keep_own_facts({std::string{key}, order, {}, created}, rivals, facts)) return;
  facts.clear();
  uncounted.push_back("the record " + rivals.front().key +
                      " has the same number, so their facts cannot be told apart");
}

// Copies the derived fields from `stored`. Both records must have the same number of lines.
void keep_derived(const Value& stored, Value& record) {
  const auto keep = [](const Value& from, Value& to, std::initializer_list<const char*> names) {
    for (const char* name : names)
      if (const Value* field = from.find(name)) to.set(name, *field);
  };
  keep(stored, record, {"good", "scrap", "rework", "finished", derived_marker});
  const json::Array& lines = json::items_at(stored, "lines");
  for (std::size_t i = 0; i < lines.size(); ++i)
    keep(lines[i], record.find("lines")->items()[i], {"status", "shipped", "open"});
}

void keep_shipped_at(const record::StateReader& view, std::string_view key, Value& shipment) {
  if (text_of(shipment, "status") != "delivered" || shipment.find("shipped_at") != nullptr) return;
  if (const auto stored = find_value(view, "shipments", key))
    set_if_any(shipment, "shipped_at", text_of(*stored, "shipped_at"));
}

void forget(const Derivation& derivation, Value& record) {
  if (record.find(derived_marker) == nullptr) return;
  derivation.forget(record);
  record.erase(derived_marker);
}

Value without_derivable(const Derivation& derivation, Value record) {
  if (is_marked_manual(record)) return record;
  derivation.forget(record);
  record.erase(derived_marker);
  return record;
}

}  // namespace

Value without_remarks(Value record) {
  if (!record.is(Type::object)) return record;
  const Value* parallel = json::find(record, "/extension/parallel");
  if (parallel != nullptr) record.set("parallel", Value{*parallel});
  for (const char* name : {"origin", "extension"}) record.erase(name);
  if (Value* lines = record.find("lines"); lines != nullptr && lines->is(Type::array))
    for (Value& line : lines->items())
      if (line.is(Type::object)) line.erase("extension");
  return record;
}

// Each exporter lists its collections in the field `exports` of its row <adapter>/feed. Earlier
// releases store no such list, so their exporters are assumed to export everything.
bool is_exported(const record::StateReader& view, std::string_view collection) {
  bool found = false;
  scan_rows(view, hub::positions, "", [&](std::string_view key, const Value& row) {
    const Value* exports = row.find("exports");
    found =
        key.ends_with("/feed") &&
        (exports == nullptr || std::ranges::contains(exports->items(), collection, &Value::text));
    return !found;
  });
  return found;
}

Value without_derived(std::string_view collection, Value record) {
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !record.is(Type::object)) continue;
    if (collection == "lot_status" && !json::flag_at(record, derived_marker) &&
        !text_of(record, "status").empty())
      continue;
    record = without_derivable(derivation, std::move(record));
  }
  return record;
}

bool only_derives(std::string_view collection, Value before, Value after) {
  if (before.find(derived_marker) == nullptr && after.find(derived_marker) == nullptr) return false;
  const auto* derivation = std::ranges::find(derivations, collection, &Derivation::collection);
  if (derivation == std::end(derivations) || !after.is(Type::object)) return false;
  // The record was created. The hub creates only lot statuses, and never orders.
  if (!before.is(Type::object)) return !derivation->has_number;
  return without_derivable(*derivation, std::move(before)) ==
         without_derivable(*derivation, std::move(after));
}

std::string_view facts_of(std::string_view collection) {
  for (const Derivation& derivation : derivations)
    if (derivation.collection == collection) return derivation.facts;
  return {};
}

Uncounted fill_derived(const record::StateReader& view, std::string_view collection,
                       std::string_view key, Value& record) {
  Uncounted uncounted;
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !record.is(Type::object)) continue;
    const std::string subject = text_of(record, derivation.by);
    if (subject.empty()) continue;
    Facts facts = facts_about(view, derivation, subject, std::string{key});
    if (collection == "lot_status") return settle_lot_status(view, key, facts, record);
    if (derivation.has_number && !facts.empty())
      keep_unambiguous_facts(view, collection, key, record, facts, uncounted);
    ItemUnits units{view, key};
    if (derivation.fill(record, facts, units, uncounted))
      record.set(derived_marker, Value::boolean(true));
    else
      forget(derivation, record);
  }
  return uncounted;
}

void add_item_statuses(const record::StateReader& view, Followers::Records& records) {
  const Derivation& derivation =
      *std::ranges::find(derivations, "lot_status", &Derivation::collection);
  std::set<std::string> lots;
  for (const auto& [name, fresh] : records)
    if (name.first == derivation.collection)
      lots.insert(text_of(find_value(view, name.first, name.second).value_or(fresh), "lot"));
  lots.erase("");
  for (const std::string& lot : lots)
    for (auto& [key, fresh] : outdated_item_statuses(view, lot, facts_about(view, derivation, lot)))
      records.insert_or_assign({std::string{derivation.collection}, key}, std::move(fresh));
}

void fill_if_kept(const record::StateReader& view, std::string_view collection,
                  std::string_view key, Value& record) {
  if (collection == "shipments") keep_shipped_at(view, key, record);
  if (collection == "quality_results") keep_disposition(view, key, record);
  for (const Derivation& derivation : derivations) {
    if (derivation.collection != collection || !record.is(Type::object)) continue;
    // Without an export, no worker would keep an order's fields up to date.
    if (derivation.has_number && !is_exported(view, collection)) return forget(derivation, record);
    // An order that is read again unchanged keeps its stored derived fields.
    const auto stored = derivation.has_number ? find_value(view, collection, key) : std::nullopt;
    // A production order with held output keeps the figures that it has.
    if (stored && collection == "production_orders" && record.find("good") == nullptr &&
        stored->find(derived_marker) != nullptr)
      keep_derived(*stored, record);
    // The exporter of the collection reports uncountable facts, so the result is ignored here.
    if (!stored || without_remarks(without_derived(collection, *stored)) !=
                       without_remarks(without_derived(collection, record)))
      static_cast<void>(fill_derived(view, collection, key, record));
    else if (stored->find(derived_marker) != nullptr)
      keep_derived(*stored, record);
  }
}

}  // namespace mainstay::integration
