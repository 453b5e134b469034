// Normalizes the spelling of lot numbers, and finds the items that have a given lot in the ledger
// `stock_moves`. Nothing here writes to the store.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Converts the text to upper case, and the full-width forms U+FF01 to U+FF5E to ASCII. Chinese
// input methods can produce these forms.
std::string in_ascii_capitals(std::string_view text);
// Returns in_ascii_capitals(lot) without white space and leading zeros.
std::string plain_spelling(const std::string& lot);
// Folds the case of Latin, Greek and Cyrillic letters, so that names can be compared. All other
// bytes stay unchanged.
std::string folded_case(std::string_view text);
// Returns another lot of the item in the ledger that has the same plain_spelling(), or "".
std::string similar_lot(const record::StateReader& view, const std::string& item,
                        const std::string& lot);

// Finds the items that have a given lot. The ledger's balances are ordered by item and then by lot,
// so the first query takes one lookup per item. A cursor per item remembers the last lookup. For
// example, if a lookup of lot "B" found "F" as the item's next lot, queries for "B" to "F" need no
// further lookup for that item. Queries are thus cheapest in ascending order of lots. The view must
// outlive this object.
class LedgerLots {
 public:
  explicit LedgerLots(const record::StateReader& view) : view_{view} {}

  std::set<std::string> items_of(const std::string& lot);

 private:
  struct Cursor {
    std::string item;
    std::string from = {}, next = {};  // `next` is the item's first lot that is at least `from`.
  };

  const record::StateReader& view_;
  std::optional<std::vector<Cursor>> cursors_;
};

}  // namespace mainstay::integration
