// The pure part of reconciliation. It compares a record in the hub ("here") with the same object in
// the external system ("there"), and defines the rows that store the results.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::integration {

// Returns whether two values are equal as JSON. A number also equals a string with the same exact
// decimal value, such as 1.5 and "1.50". Two strings are equal only if they are identical.
bool same_value(const json::Value& here, const json::Value& there);

struct FieldDifference {
  std::string pointer;
  json::Value here;  // Null if the field is missing.
  json::Value there;
  bool operator==(const FieldDifference&) const = default;
};

// Returns the differences at the pointers in `fields` and in `also`. If `fields` is empty, every
// scalar and array in `there` is compared. At most limits::discrepancy_fields_max differences are
// returned.
std::vector<FieldDifference> differences(const json::Value& here, const json::Value& there,
                                         const std::vector<std::string>& fields,
                                         const std::vector<std::string>& also = {});

// A filter, as pairs of a JSON pointer and a value. Numbers are compared numerically. Several
// values for the same pointer are alternatives.
using Where = std::vector<std::pair<std::string, std::string>>;
// Returns whether the value matches `where` at each of its pointers, and matches no pair of
// `except`.
bool takes_part(const json::Value& value, const Where& where, const Where& except = {});

enum class DifferenceKind : std::uint8_t {
  missing_here,   // Only the external system has the object.
  missing_there,  // Only the hub has the record.
  differs,
  unexpected,  // The external object is duplicated, invalid, or was deleted in the hub.
};
std::string_view to_string(DifferenceKind kind);

struct Difference {
  DifferenceKind kind = DifferenceKind::differs;
  std::string key;  // The record's key, or a balance's joined dimensions.
  std::string id;   // The object's ID in the external system, or "".
  std::vector<FieldDifference> fields;

  // The ID does not count, because each new stock list gives the same row another one.
  bool operator==(const Difference& other) const {
    return kind == other.kind && key == other.key && fields == other.fields;
  }
};

inline constexpr std::size_t explanation_bytes_max = 1'024;

// One discrepancy. Its key is hub-discrepancies/<adapter>/<name>/<key>.
struct DiscrepancyRow {
  std::string adapter;
  std::string name;  // The name of the reconciliation.
  Difference difference;
  std::string first;
  std::string last;            // When it was last seen. Not updated by every run.
  std::string state = "open";  // "open", "explained" (by an operator) or "resolved".
  // For an explained discrepancy, the operator, the time and the explanation.
  std::string explained_by;
  std::string explained_at;
  std::string explanation;
};
json::Value to_value(const DiscrepancyRow& row);
Result<DiscrepancyRow> discrepancy_row(const json::Value& value);
std::string discrepancy_key(std::string_view adapter, std::string_view name, std::string_view key);

// The state of one reconciliation. Its key is hub-reconciliations/<adapter>/<name>.
struct ReconciliationRow {
  std::string adapter;
  std::string name;
  std::string cut;               // The last complete run compared the changes up to this time.
  std::string verified_through;  // All data agreed up to this time.
  std::uint64_t compared = 0;    // The sum of the next four counts.
  std::uint64_t equal = 0;
  // Objects that differ because a change is in transit or is a dead letter.
  std::uint64_t pending = 0;
  std::uint64_t open = 0;
  std::uint64_t explained = 0;
  std::string accuracy;  // The ratio `equal` / `compared`.
  std::string last_run;
  bool passed = false;         // Whether the last complete run found no open discrepancy.
  std::uint64_t every_ms = 0;  // The configured interval, for display and alerts.
  std::string detail;          // Why the last run failed, or "".
  // Sorted hashes of the keys that differed throughout the run but counted as pending.
  std::vector<std::string> pending_hashes;
  // The first keys for which that was so in the previous run too.
  std::vector<std::string> undecided;
  bool advanced = false;  // Whether the last complete run has set `verified_through`.
};
json::Value to_value(const ReconciliationRow& row);
Result<ReconciliationRow> reconciliation_row(const json::Value& value);
std::string reconciliation_key(std::string_view adapter, std::string_view name);

// Formats the ratio, such as "0.9997". It rounds down, so the result is 1 only if all objects are
// equal.
std::string accuracy_text(std::uint64_t equal, std::uint64_t all);

}  // namespace mainstay::integration
