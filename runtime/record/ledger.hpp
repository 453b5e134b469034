// Parses and formats ledger entries, and encodes the keys of balances. All functions are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/decimal.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

// A ledger entry, which moves a quantity from one balance to another:
//
//   {"quantity":"5.000", "item":"A", "unit":"EA", "lot":"L1",
//    "from":{"location":"R1"}, "to":{"location":"R2"}, "reverses":"<entry id>", "data":{…}}
//
// Each dimension is given either at the top level, where it applies to both sides, or in both
// `from` and `to`. The two sides must differ. `quantity` is a positive decimal, as a string or a
// number, with no more decimal places than the ledger's scale. `reverses` names an entry of the
// same ledger that this entry undoes exactly, with the same quantity and swapped sides. An entry
// can be reversed only once, and a reversal cannot be reversed.
struct LedgerEntry {
  std::string id;
  Decimal quantity;  // Has the ledger's scale.
  Dimensions from;
  Dimensions to;
  std::optional<std::string> reverses;
  json::Value data;  // JSON null if the entry has no data.

  bool operator==(const LedgerEntry&) const = default;
};

// Errors: invalid_argument, with the name of the invalid field.
Result<LedgerEntry> parse_entry(const LedgerDeclaration& ledger, std::string_view id,
                                std::string_view json);
// Returns the stored form of the entry. It is canonical JSON, so equal entries have equal text.
std::string to_json(const LedgerEntry& entry);

// Sorts dimensions into the ledger's declared order, because clients may give them in any order.
// Unknown dimensions are sorted last.
Dimensions in_order(const LedgerDeclaration& ledger, Dimensions dimensions);

// Encodes the position, which is the key of a balance. It consists of all dimension values in the
// declared order, each followed by a zero byte. For example, item A at location R1 gives "A\0R1\0",
// so all balances of one item share a prefix. Errors: invalid_argument, including for a key longer
// than limits::balance_key_bytes_max.
Result<std::string> position_of(const LedgerDeclaration& ledger, const Dimensions& dimensions);
// Decodes a position. REQUIRES: position_of() made it for a ledger with the same dimensions.
Dimensions dimensions_of(const LedgerDeclaration& ledger, std::string_view position);

// Returns whether the ledger's `never_below` bound applies to this balance.
bool is_guarded(const LedgerDeclaration& ledger, const Dimensions& dimensions);

}  // namespace mainstay::record
