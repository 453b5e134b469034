// The declaration of a collection, which defines its kind and the rules for its records. These
// structs are the parsed form of the JSON that docs/data-model.md describes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/schema/schema.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

enum class Kind : std::uint8_t { document, ledger };
std::string_view to_string(Kind kind);

// Selects which version is kept when two regions write the same record concurrently. The rule is
// always stored, but matters only in a pair of regions.
enum class ConflictRule : std::uint8_t { last_writer_wins, home_region, keep_both };
std::string_view to_string(ConflictRule rule);

struct IndexDeclaration {
  std::string name;  // Up to limits::index_name_bytes_max characters from a-z, 0-9, '_' and '-'.
  // A JSON pointer (RFC 6901). Records without a scalar value there are not indexed.
  std::string pointer;

  bool operator==(const IndexDeclaration&) const = default;
};

// The settings of a ledger. A ledger's entries move quantities between balances, and a balance is
// identified by one value for each dimension. For example:
//   "ledger": {"dimensions":["item","lot","location","unit"], "scale":3,
//              "never_below":"0", "except":[{"location":"SUPPLIER"}]}
struct LedgerDeclaration {
  std::vector<std::string> dimensions;  // 1 to limits::ledger_dimensions_max names
  unsigned scale = 0;                   // The number of decimal places of every quantity.
  std::optional<Decimal> never_below;   // No entry may lower a balance below this bound.
  // A balance that matches all values of one of these items is exempt from `never_below`.
  std::vector<Dimensions> except;

  bool operator==(const LedgerDeclaration&) const = default;
};

struct Declaration {
  Kind kind = Kind::document;
  // The schema of a document, or of a ledger entry's `data`. Null allows any JSON value.
  std::shared_ptr<const Schema> schema;
  std::vector<IndexDeclaration> indexes;
  std::uint64_t value_bytes_max = 0;  // The size limit of one record. 0 selects the general limit.
  std::uint64_t records_max = 0;      // The maximum number of live records. 0 means no limit.
  // How long superseded versions are kept. The retention window is the minimum.
  std::uint64_t history_ms = 0;
  ConflictRule conflict = ConflictRule::last_writer_wins;
  std::optional<LedgerDeclaration> ledger;  // Set only if `kind` is ledger.
  std::string description;
};

// Errors: invalid_argument, with the name of the invalid or unknown field and the expected value.
Result<Declaration> parse_declaration(std::string_view json);
// Returns the JSON that is stored and shown. It has every field, with defaults filled in, and the
// schema as it was submitted.
std::string to_json(const Declaration& declaration);

// Checks a change to the declaration of a collection that has records. The kind, dimensions and
// scale must stay the same. Errors: conflict.
Result<void> check_change(const Declaration& from, const Declaration& to);

// Returns the declaration of a system collection, or null for any other name.
const Declaration* system_declaration(std::string_view collection);

}  // namespace mainstay::record
