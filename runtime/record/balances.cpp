#include "runtime/record/balances.hpp"

#include <stdexcept>

#include "runtime/record/declaration.hpp"
#include "runtime/record/ranges.hpp"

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
  Result<Decimal> sum = Decimal{};
  view.scan_balances(ledger, prefix, "", [&](std::string_view position, const Balance& balance) {
    if (has_dimensions(*declared->ledger, position, at)) sum = sum->plus(balance.quantity);
    return sum.has_value();
  });
  if (!sum) throw std::overflow_error{sum.error().message};
  return *sum;
}

}  // namespace mainstay::record
