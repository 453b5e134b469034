#include "runtime/record/ranges.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/limits.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::record {

namespace {

// The cost of a scan, in bytes that count toward the command's read limit. A record or index row
// costs 32, and a balance 256. A record also costs 1/8 of its value's size, which is only a
// fraction because the value is not parsed. Tombstones and non-matching balances are charged too.
//
// These costs and the digest affect the replicated state, so only a new cluster version may change
// them.
constexpr std::size_t range_row_cost = 32, range_balance_cost = 256, range_bytes_per_cost = 8;
// The idempotency key (`operation`) must leave room for this suffix, because the commit of a later
// step is named OPERATION/STEP.
constexpr std::size_t step_suffix_bytes_max = 4;

bool is_valid_range(const RowRange& range) {
  const auto fits = [](const std::string& text, std::size_t bytes_max) {
    return text.size() <= bytes_max && text.find('\0') == std::string::npos;
  };
  return !range.collection.empty() && fits(range.collection, limits::collection_name_bytes_max) &&
         fits(range.index, limits::index_name_bytes_max) &&
         fits(range.after, limits::record_key_bytes_max) &&
         range.dimensions.size() <= limits::ledger_dimensions_max &&
         // `match` is a key prefix, or for an index range the encoded value to look up.
         (range.kind == RangeKind::index ? range.match.size() <= limits::record_key_bytes_max
                                         : fits(range.match, limits::record_key_bytes_max));
}

class RangeScan {
 public:
  RangeScan(const StateReader& view, const Declaration& declared, const RowRange& range)
      : view_{view}, declared_{declared}, range_{range} {}

  Result<RangeRows> run() {
    if (range_.kind == RangeKind::records) scan_records();
    if (range_.kind == RangeKind::balances) TRY(scan_balances());
    if (range_.kind == RangeKind::index) TRY(scan_index());
    if (rows_.cost > limits::command_read_bytes_max)
      return fail(Errc::too_large,
                  "the query passes over too many deleted records or other balances of '" +
                      range_.collection + "'. Give a longer prefix, or the first dimensions");
    std::string digested = rows_.pointer;
    for (const std::string& key : rows_.keys) digested += '\n' + key;
    for (const Decimal& quantity : rows_.quantities) digested += '\n' + quantity.to_string();
    rows_.digest = xxh3_128(digested, rows_.keys.size());
    return std::move(rows_);
  }

 private:
  // Adds the cost of one row. Returns whether the scan may continue.
  bool goes_on(std::size_t cost) {
    rows_.cost += cost;
    return rows_.keys.size() < range_.limit && rows_.cost <= limits::command_read_bytes_max;
  }

  void scan_records() {
    view_.scan_records(
        range_.collection, range_.match, range_.after,
        [this](std::string_view key, const Record& stored) {
          if (!stored.tombstone) rows_.keys.emplace_back(key);
          return goes_on(range_row_cost + stored.value.size() / range_bytes_per_cost);
        });
  }

  Result<void> scan_balances() {
    if (!declared_.ledger)
      return fail(Errc::invalid_argument,
                  "the collection '" + range_.collection + "' is not a ledger");
    const LedgerDeclaration& ledger = *declared_.ledger;
    TRY_ASSIGN(const std::string prefix, position_prefix(ledger));
    view_.scan_balances(range_.collection, prefix, "",
                        [&](std::string_view position, const Balance& balance) {
                          if (has_dimensions(ledger, position, range_.dimensions)) {
                            rows_.keys.emplace_back(position);
                            rows_.quantities.push_back(balance.quantity);
                          }
                          return goes_on(range_balance_cost);
                        });
    return {};
  }

  // Validates the range's dimensions, and returns the key prefix for the scan. Only values for the
  // ledger's leading dimensions can be part of the prefix. With the dimensions (item, lot,
  // location), a query for item and location uses only the item.
  Result<std::string> position_prefix(const LedgerDeclaration& ledger) const {
    const Dimensions given = in_order(ledger, range_.dimensions);
    // `part` is a temporary ledger declaration. The loop adds each dimension of `given` to it.
    LedgerDeclaration part;
    std::string prefix;
    for (const auto& [name, value] : given) {
      if (std::ranges::count(ledger.dimensions, name) == 0 ||
          std::ranges::count(part.dimensions, name) != 0)
        return fail(Errc::invalid_argument,
                    "'" + name + "' is not a dimension of the ledger '" + range_.collection + "'");
      if (name == ledger.dimensions[part.dimensions.size()]) prefix += value + '\0';
      part.dimensions.push_back(name);
    }
    // Encodes the given values as a key of a ledger with only these dimensions, just to validate
    // them.
    TRY(position_of(part, given));
    return prefix;
  }

  // Collects the keys of the records that have the indexed value `range_.match`. The range's digest
  // also includes the index's JSON pointer, because the index can be declared again with a
  // different pointer.
  Result<void> scan_index() {
    const auto named = std::ranges::find(declared_.indexes, range_.index, &IndexDeclaration::name);
    if (named == declared_.indexes.end())
      return fail(Errc::invalid_argument,
                  "the collection '" + range_.collection + "' has no index '" + range_.index + "'");
    rows_.pointer = named->pointer;
    const Collection row = view_.find_collection(range_.collection).value_or(Collection{});
    const auto index = std::ranges::find(row.indexes, range_.index, &IndexState::name);
    if (index == row.indexes.end() || !index->ready)
      return fail(Errc::not_ready, "the index '" + range_.index + "' of '" + range_.collection +
                                       "' is still being built");
    view_.scan_index(row.id, index->id, range_.match, "",
                     [this](std::string_view value, std::string_view key) {
                       if (value != range_.match) return false;
                       rows_.keys.emplace_back(key);
                       return goes_on(range_row_cost);
                     });
    return {};
  }

  const StateReader& view_;
  const Declaration& declared_;
  const RowRange& range_;
  RangeRows rows_;
};

}  // namespace

bool has_valid_ranges_and_steps(const Command& command) {
  if (!has_ranges_or_steps(command)) return true;
  if (command.kind != CommandKind::transaction || command.ranges.size() > command_ranges_max ||
      command.operation.size() + step_suffix_bytes_max > limits::operation_id_bytes_max)
    return false;
  // The steps must start at strictly increasing indexes, so that no step is empty.
  std::uint32_t previous = 0;
  for (const std::uint32_t start : command.steps)
    if (start <= std::exchange(previous, start) || start >= command.actions.size()) return false;
  return std::ranges::all_of(command.ranges, is_valid_range, &RangeCheck::range);
}

std::span<const Action> actions_of_step(const Command& command, std::size_t step) {
  const std::size_t begin = step == 0 ? 0 : command.steps[step - 1];
  const std::size_t end =
      step < command.steps.size() ? command.steps[step] : command.actions.size();
  return std::span{command.actions}.subspan(begin, end - begin);
}

Result<RangeRows> read_range(const StateReader& view, const Declaration& declared,
                             const RowRange& range) {
  return RangeScan{view, declared, range}.run();
}

bool has_dimensions(const LedgerDeclaration& ledger, std::string_view position,
                    const Dimensions& wanted) {
  const Dimensions all = dimensions_of(ledger, position);
  return std::ranges::all_of(wanted,
                             [&all](const auto& one) { return std::ranges::count(all, one) != 0; });
}

}  // namespace mainstay::record
