// The part of Draft (draft.hpp) that reads ranges: lists of records, index lookups and ledger
// balances. A Draft collects the reads and writes of one turn (one run of an actor's handler), or
// of the batch of turns that is committed as one command. A result combines the stored rows with
// the writes of this turn and its batch, which are not committed yet. The stored rows become a
// range condition of the command, which fails if they change before the commit.
//
// The functions use these members:
//
//   records_     This node's replica. or_wait() turns its errors into "retry later".
//   batch_       The draft of the turn's batch, or null.
//   queries_     The ranges that were read, with their stored rows.
//   writes_      The uncommitted value of each written record. An empty value is a deletion.
//   movements_   The uncommitted change of each ledger position.
//
// MUTANT() is false, except in test builds that plant a bug on purpose.
#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/actor/draft.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/record/unit_dimension.hpp"

namespace mainstay::actor {

namespace {

constexpr std::size_t found_records_max = 200;
constexpr std::size_t found_balances_max = 1'000;
// No row limit. The limit on the cost of a scan still applies.
constexpr std::uint32_t all_rows = std::numeric_limits<std::uint32_t>::max();

// Returns how many stored rows to read in order to get `wanted` rows and to learn whether more
// follow. Up to `changed` stored rows may drop out because of uncommitted writes. For example, a
// page of 100 rows with 2 uncommitted deletions needs 103 rows.
std::uint32_t rows_for(std::size_t wanted, std::size_t changed) {
  return static_cast<std::uint32_t>(wanted + 1 + (MUTANT(actor_range_too_short) ? 0 : changed));
}

// Returns the record's value at `pointer`. If there is none, it returns a JSON object, which never
// matches because an index holds no objects.
json::Value indexed_value(const Bytes& record, const std::string& pointer) {
  const auto parsed = json::parse(record.view());
  const json::Value* value = parsed ? json::find(*parsed, pointer) : nullptr;
  return value != nullptr ? *value : json::Value::object();
}

// Converts a number to a string without trailing zeros, so that 7.0, 7 and "7" compare as equal.
// Actor keys use the same form. Any other value is returned unchanged.
json::Value as_key_text(const json::Value& value) {
  if (!value.is(json::Type::number)) return value;
  auto number = Decimal::parse(value.text());
  if (!number) return value;
  while (number->scale() != 0 && number->units() % 10 == 0)
    number = Decimal{number->units() / 10, number->scale() - 1};
  return json::Value::string(number->to_string());
}

std::optional<WallTime> as_instant(const json::Value& value) {
  return value.is(json::Type::string) ? time_of(value.text()) : std::nullopt;
}

// Returns whether two values are equal, or are spellings of the same number or the same instant.
bool is_found_by(const json::Value& stored, const json::Value& wanted) {
  return stored == wanted || as_key_text(stored) == as_key_text(wanted) ||
         (as_instant(wanted) && as_instant(stored) == as_instant(wanted));
}

// Returns the index keys of all spellings of `value`, such as 7 and "7". A timestamp has too many
// spellings to list, so the index is searched for the stored spellings in each time zone.
std::set<std::string> forms_in_index(const record::StateReader& view, const std::string& collection,
                                     const std::string& name, const json::Value& value) {
  std::set<std::string> forms;
  const auto add = [&](const json::Value& form) {
    if (is_found_by(form, value)) forms.insert(record::index_key(form).value_or(""));
  };
  add(value);
  add(as_key_text(value));
  if (value.is(json::Type::string)) add(json::parse(value.text()).value_or(value));
  const auto time = as_instant(value);
  if (!time) return forms;
  const auto stored = view.find_collection(collection).value_or(record::Collection{});
  const auto index = std::ranges::find(stored.indexes, name, &record::IndexState::name);
  using namespace std::chrono_literals;
  // For each time zone, format the local time to the second, and visit every distinct index key
  // that starts with that text. add() keeps the keys that denote the same instant.
  for (std::chrono::minutes zone = -12h; index != stored.indexes.end() && zone <= 14h;
       zone += 15min) {
    const std::string clock = time_text(*time + zone);
    const std::string second =
        record::index_key(json::Value::string(clock.substr(0, clock.find('.')))).value_or("");
    // Each scan reads one index entry, and sets `next` to continue after that index key. `next`
    // stays empty, which ends the loop, once the keys no longer start with `second`.
    for (std::string next = second; !next.empty();)
      view.scan_index(stored.id, index->id, std::exchange(next, {}), "",
                      [&](std::string_view form, std::string_view) {
                        if (!form.starts_with(second)) return false;
                        // The first byte of an index key is a type tag.
                        add(json::Value::string(std::string{form.substr(1)}));
                        next = record::after_index_key(form);
                        return false;
                      });
  }
  return forms;
}

// Both positions have the ledger's dimensions in the same order.
Result<void> check_same_unit(const record::Dimensions& one, const record::Dimensions& other) {
  for (std::size_t at = 0; at < one.size(); ++at)
    if (one[at] != other[at] && record::names_unit(one[at].first))
      return fail(Errc::invalid_argument,
                  fmt::format("the balance would add quantities in the units '{}' and '{}'. Give "
                              "the dimension '{}', or use balances",
                              one[at].second, other[at].second, one[at].first));
  return {};
}

}  // namespace

const Draft::Query* Draft::known_query(const record::RowRange& range) const {
  const auto known = std::ranges::find(queries_, range, &Query::range);
  return known == queries_.end() ? nullptr : &*known;
}

// Returns the stored rows of a range. Each range is read only once per batch, and is remembered in
// `queries_`.
Result<const record::RangeRows*> Draft::query(const record::RowRange& range) {
  if (const Query* own = known_query(range)) return own->rows.get();
  if (const Query* shared = batch_ != nullptr ? batch_->known_query(range) : nullptr)
    return queries_.emplace_back(*shared).rows.get();
  TRY_ASSIGN(const auto* declared, records_.declaration(range.collection));
  TRY_ASSIGN(const auto view, or_wait(records_.view()));
  TRY_ASSIGN(auto rows, record::read_range(*view, *declared, range));
  queries_.push_back({range, std::make_shared<const record::RangeRows>(std::move(rows))});
  return queries_.back().rows.get();
}

// Returns the uncommitted writes of this draft and its batch to the collection, by key.
std::map<std::string, Bytes> Draft::written_to(const std::string& collection) const {
  std::map<std::string, Bytes> written;
  if (batch_ != nullptr && !MUTANT(actor_query_misses_batch))
    written = batch_->written_to(collection);
  for (auto at = writes_.lower_bound({collection, ""});
       at != writes_.end() && at->first.first == collection; ++at)
    written[at->first.second] = at->second.value;
  return written;
}

// Returns up to `limit` records whose keys start with `prefix` and sort after `after`.
Result<Draft::Page> Draft::list(const std::string& collection, const std::string& prefix,
                                const std::string& after, std::size_t limit) {
  std::set<std::string> keys, deleted;
  for (const auto& [key, value] : written_to(collection))
    if (key.starts_with(prefix) && key > after) (value.empty() ? deleted : keys).insert(key);
  TRY_ASSIGN(const auto* stored, query({record::RangeKind::records, collection,
                                        rows_for(limit, deleted.size()), prefix, after}));
  for (const std::string& key : stored->keys)
    if (!deleted.contains(key)) keys.insert(key);
  Page page{{}, keys.size() > limit};
  for (const std::string& key : keys) {
    if (page.records.size() == limit) break;
    TRY_ASSIGN(Bytes value, get(collection, key));
    TRY(check_size());
    if (!value.empty()) page.records.emplace_back(key, std::move(value));
  }
  return page;
}

// Returns all records that have `value` in the index.
Result<Draft::Page> Draft::find(const std::string& collection, const std::string& index,
                                const json::Value& value) {
  if (!record::index_key(value))
    return fail(Errc::invalid_argument, "an index has no arrays or objects to find");
  const auto written = written_to(collection);
  // One instant can be written in many ways, for example in different time zones. The range
  // conditions cover only the forms that are already in this replica's index. They would miss a
  // record in another form that the replica has not applied yet, so the replica catches up first.
  if (as_instant(value)) TRY(or_wait(records_.catch_up()));
  TRY_ASSIGN(auto view, or_wait(records_.view()));
  const auto forms = forms_in_index(*view, collection, index, value);
  view.reset();
  std::set<std::string> keys;
  std::string pointer;
  for (const std::string& form : forms) {
    const auto stored = query({record::RangeKind::index, collection,
                               rows_for(found_records_max, written.size()), form, "", index});
    // A missing index or collection is not the message's fault, so the turn waits instead of
    // failing.
    if (!stored && stored.error().code == Errc::invalid_argument)
      return fail(Errc::not_ready, stored.error().message);
    if (!stored) return Failure{stored.error()};
    pointer = (*stored)->pointer;
    for (const std::string& key : (*stored)->keys)
      if (!written.contains(key)) keys.insert(key);
  }
  for (const auto& [key, text] : written)
    if (is_found_by(indexed_value(text, pointer), value)) keys.insert(key);
  if (keys.size() > found_records_max)
    return fail(Errc::too_large, "more than 200 records of '" + collection + "' have this value");
  Page page;
  for (const std::string& key : keys) {
    TRY_ASSIGN(Bytes text, get(collection, key));
    TRY(check_size());
    // The index holds only a prefix of a long string, so compare the full value.
    if (is_found_by(indexed_value(text, pointer), value))
      page.records.emplace_back(key, std::move(text));
  }
  return page;
}

// Returns the nonzero balances that match the dimension values in `at`.
Result<Draft::Balances> Draft::read_balances(const std::string& ledger,
                                             const record::Dimensions& at) {
  TRY_ASSIGN(const auto declared, ledger_of(ledger));
  // Start with the uncommitted movements of this turn and its batch. The stored balances are added
  // below.
  std::map<std::string, Decimal> sums;
  for (const Draft* draft = this; draft != nullptr;
       draft = MUTANT(actor_balance_misses_batch) ? nullptr : draft->batch_)
    for (const auto& [name, change] : draft->movements_)
      if (name.first == ledger && record::has_dimensions(declared, name.second, at)) {
        TRY_ASSIGN(sums[name.second], sums[name.second].plus(change));
      }
  const bool is_single = at.size() == declared.dimensions.size();
  const record::RowRange range{.kind = record::RangeKind::balances,
                               .collection = ledger,
                               .limit = is_single ? 1 : all_rows,
                               .dimensions = record::in_order(declared, at)};
  TRY_ASSIGN(const auto* stored, query(range));
  for (std::size_t row = 0; row < stored->keys.size(); ++row) {
    Decimal& sum = sums[stored->keys[row]];
    TRY_ASSIGN(sum, sum.plus(stored->quantities[row]));
  }
  Balances found;
  for (const auto& [position, sum] : sums)
    if (!sum.is_zero()) found.emplace_back(record::dimensions_of(declared, position), sum);
  return found;
}

Result<Draft::Balances> Draft::balances(const std::string& ledger, const record::Dimensions& at) {
  TRY_ASSIGN(Balances found, read_balances(ledger, at));
  if (found.size() <= found_balances_max) return found;
  return fail(Errc::too_large,
              "more than 1,000 balances of '" + ledger + "' match. Give more dimensions");
}

Result<Decimal> Draft::balance(const std::string& ledger, const record::Dimensions& at) {
  TRY_ASSIGN(const auto declared, ledger_of(ledger));
  TRY_ASSIGN(const Balances found, read_balances(ledger, at));
  Decimal sum{0, declared.scale};
  for (const auto& [dimensions, quantity] : found) {
    TRY(check_same_unit(found.front().first, dimensions));
    TRY_ASSIGN(sum, sum.plus(quantity));
  }
  return sum;
}

}  // namespace mainstay::actor
