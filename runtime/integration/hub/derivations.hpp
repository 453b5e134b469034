// Lists the collections that have derived fields, for derived.cpp and followers.cpp. A "subject" is
// the order or lot number that links a record to its facts.
#pragma once

#include <string>
#include <string_view>

#include "runtime/integration/canonical/from_facts.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

// The field that marks a record whose values the hub has derived, rather than received.
inline constexpr const char* derived_marker = "derived";

// Describes how one collection is derived. `fill` computes the fields and returns whether it
// derived any. `forget` removes them.
struct Derivation {
  std::string_view collection;
  std::string_view facts;
  const char* by;      // The field that links a record to its facts.
  const char* listed;  // The pointer to further links in a fact's lines, which no index covers.
  // True if `by` is an order number, which several systems may use for different records. False for
  // lots.
  bool has_number = false;
  bool (*fill)(json::Value& record, const Facts& facts, ItemUnits& units,
               Uncounted& uncounted) = nullptr;
  void (*forget)(json::Value& record) = nullptr;
};
inline constexpr Derivation derivations[] = {
    {"orders", "shipments", "order", "/lines/*/order", true, fill_lines, forget_lines},
    {"production_orders", "production_reports", "order", nullptr, true, fill_made, forget_made},
    {"lot_status", "quality_results", "lot", nullptr, false, fill_lot, forget_lot},
};

// Returns the key of the row in `hub-references` that leads from `subject` to the fact `key`.
inline std::string reference_key(std::string_view collection, const std::string& subject,
                                 std::string_view key) {
  return std::string{collection} + "/" + key_part(subject) + "/" + key_part(key);
}

// Strips `origin` and `extension`. Reading a message again can change these fields, and only
// `extension.parallel`, which is kept, affects a derived field.
json::Value without_remarks(json::Value record);

}  // namespace mainstay::integration
