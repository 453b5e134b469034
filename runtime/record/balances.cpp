#include "runtime/record/balances.hpp"

#include <algorithm>

#include "runtime/record/declaration.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::record {

Decimal balance_of(const StateReader& view, const std::string& ledger, const Dimensions& at) {
  const auto record = view.find_record(system_collection::collections, ledger);
  if (!record || record->tombstone) return {};
  const auto declared = parse_declaration(record->value.view());
  if (!declared || !declared->ledger) return {};
  // A balance's key starts with the value of the first dimension. If `at` includes that dimension,
  // only keys with that prefix need to be scanned.
  std::string prefix;
  for (const auto& [name, value] : at)
    if (name == declared->ledger->dimensions.front()) prefix = value + '\0';
  Decimal sum;
  view.scan_balances(ledger, prefix, "", [&](std::string_view position, const Balance& balance) {
    const Dimensions here = dimensions_of(*declared->ledger, position);
    const bool fits = std::all_of(at.begin(), at.end(), [&here](const auto& wanted) {
      return std::find(here.begin(), here.end(), wanted) != here.end();
    });
    if (fits) sum = sum.plus(balance.quantity).value_or(sum);
    return true;
  });
  return sum;
}

}  // namespace mainstay::record
