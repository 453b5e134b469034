// An index entry consists of an encoded value and the key of a record that has it. Entries are
// sorted by value, and then by key. A query scans the entries from the first key of its lower
// IndexBound to the last key of its upper one. That range can be slightly too wide, so each entry
// is also compared with both bounds.
#include "runtime/api/index_query.hpp"

#include <algorithm>
#include <compare>

#include "runtime/api/index_bounds.hpp"
#include "runtime/api/render.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/index_key.hpp"

namespace mainstay::api {

namespace {

using record::IndexState;

// Parses a JSON scalar. Text that is not valid JSON is taken as a string, so ACME means the same as
// "ACME".
Result<json::Value> scalar_of(const std::string& text, std::string_view name) {
  auto value = json::parse(text);
  if (!value) return json::Value::string(text);
  if (value->is(json::Type::array) || value->is(json::Type::object))
    return fail(Errc::invalid_argument,
                std::string{name} +
                    " must be a single value, such as 42 or ACME, not a JSON array or object");
  return value;
}

// Encodes a position in an index. It consists of one byte with the length of the encoded value,
// that value, and the record's key.
std::string index_position_of(std::string_view value, std::string_view key) {
  std::string position;
  position += static_cast<char>(value.size());
  position += value;
  position += key;
  return position;
}

Result<std::pair<std::string, std::string>> split_index_position(const std::string& position) {
  const std::size_t size = position.empty() ? 0 : static_cast<unsigned char>(position.front());
  if (position.empty() || 1 + size >= position.size())
    return fail(Errc::invalid_argument,
                "the parameter 'after' must be copied from the field 'next' of the previous page "
                "of results");
  return std::pair{position.substr(1, size), position.substr(1 + size)};
}

Failure being_built(const std::string& collection, const std::string& name) {
  return fail(Errc::not_ready, "index '" + name + "' of collection '" + collection +
                                   "' is still being built. Retry later");
}

Result<const IndexState*> index_in(const std::string& collection,
                                   const std::optional<record::Collection>& row,
                                   const std::string& name) {
  std::string names;
  if (row)
    for (const IndexState& index : row->indexes) {
      if (index.name != name) {
        names += (names.empty() ? "" : ", ") + index.name;
        continue;
      }
      if (!index.ready) return being_built(collection, name);
      return &index;
    }
  return fail(Errc::invalid_argument,
              "collection '" + collection + "' has no index '" + name + "'" +
                  (names.empty() ? ". Add the index to the collection's declaration"
                                 : ". Its indexes are: " + names));
}

// Returns the JSON pointer of the indexed field, from the collection's declaration.
Result<std::string> pointer_of(const record::StateReader& view, const std::string& collection,
                               const std::string& index) {
  const auto record = view.find_record(record::system_collection::collections, collection);
  if (record && !record->tombstone) {
    TRY_ASSIGN(const json::Value declared, json::parse(record->value.view()));
    if (const json::Value* list = declared.find("indexes"); list != nullptr)
      for (const json::Value& item : list->items())
        if (item.find("name")->text() == index) return item.find("pointer")->text();
  }
  return fail(Errc::not_ready, "index '" + index + "' is being changed. Retry later");
}

// Returns the value of the record's indexed field, or null if it has none that can be indexed.
json::Value indexed_value(const std::optional<record::Record>& record, const std::string& pointer) {
  if (!record) return {};
  const auto value = json::parse(record->value.view());
  const json::Value* found = value ? json::find(*value, pointer) : nullptr;
  return found != nullptr && record::index_key(*found) ? *found : json::Value{};
}

// The entries between two inclusive bounds. Either may be missing.
struct IndexRange {
  std::optional<IndexBound> from, to;

  std::string first_key() const {
    return from ? from->first_key() : to ? to->first_key_of_kind() : "";
  }
  std::string last_key() const {
    return to ? to->last_key() : from ? from->last_key_of_kind() : "\xff";
  }
};

bool asks_for_value(const IndexQuery& query) {
  return query.from && query.from == query.to;
}

// Returns the ranges of the query in index order. A number or a boolean is also looked up as the
// text that spells it, because a URL or a command line does not show which of the two is meant.
std::vector<IndexRange> ranges_of(const IndexQuery& query, const SeekIndex& seek) {
  std::vector<IndexRange> ranges(1);
  if (query.from) ranges[0].from.emplace(*query.from, seek);
  if (query.to) ranges[0].to.emplace(*query.to, seek);
  if (asks_for_value(query) &&
      (query.from->is(json::Type::number) || query.from->is(json::Type::boolean))) {
    const IndexBound as_text{json::Value::string(json::to_text(*query.from)), seek};
    ranges.push_back({as_text, as_text});
  }
  return ranges;
}

// Returns why the bounds of the range do not fit the stored values, or "". `first_keys` returns the
// first keys of the range.
std::string range_mismatch(const IndexRange& range, const SeekIndex& seek,
                           const std::function<std::vector<std::string>()>& first_keys) {
  const auto& [from, to] = range;
  for (const auto* bound : {&from, &to})
    if (auto why = *bound ? (*bound)->mismatch_in_range(seek, bound == &to) : ""; !why.empty())
      return why;
  if (from && to && from->is_plain_text() && to->is_plain_text() &&
      from->first_key() > to->last_key())
    return "the lower bound sorts after the upper bound. As text, SN998 sorts after SN1001";
  if ((!from && !to) || (from && !from->is_digits()) || (to && !to->is_digits())) return {};
  const std::vector<std::string> keys = first_keys();
  for (const auto* bound : {&from, &to})
    if (auto why = *bound ? (*bound)->digits_mismatch(seek, keys) : ""; !why.empty()) return why;
  return {};
}

}  // namespace

void append_record(std::string& out, std::string_view key, const record::Record& record,
                   bool with_author) {
  out += "{\"key\":";
  json::append_string(out, key);
  out += ",\"version\":" + std::to_string(record.version);
  out += ",\"revision\":" + std::to_string(record.revision);
  if (with_author) record::append_author(out, record);
  out += ",\"value\":";
  out += record.value.view();
  out += '}';
}

Result<std::optional<IndexQuery>> index_query_of(const http::Request& request) {
  const std::string* index = request.parameter("index");
  const std::string* value = request.parameter("value");
  const std::string* from = request.parameter("from");
  const std::string* to = request.parameter("to");
  if (index == nullptr) {
    if (value != nullptr || from != nullptr || to != nullptr)
      return fail(
          Errc::invalid_argument,
          "the parameters 'from', 'to' and 'value' require an index. Add index=NAME to the query");
    return std::optional<IndexQuery>{};
  }
  if (request.parameter("prefix") != nullptr)
    return fail(Errc::invalid_argument,
                "the parameters 'prefix' and 'index' cannot be used together");
  if (value != nullptr && (from != nullptr || to != nullptr))
    return fail(Errc::invalid_argument,
                "the parameter 'value' cannot be used together with 'from' or 'to'");
  IndexQuery query;
  query.index = *index;
  for (const auto& [text, target, name] : {std::tuple{value, &query.from, "value"},
                                           {value, &query.to, "value"},
                                           {from, &query.from, "from"},
                                           {to, &query.to, "to"}})
    if (text != nullptr) {
      TRY_ASSIGN(*target, scalar_of(*text, name));
    }
  if (const std::string* after = request.parameter("after"); after != nullptr) {
    TRY_ASSIGN(query.after, position_of_token(*after));
    TRY(split_index_position(query.after));
  }
  return std::optional{std::move(query)};
}

Result<void> scan_query(const record::StateReader& view, const std::string& collection,
                        const std::optional<record::Collection>& row, const IndexQuery& query,
                        Page& page, std::string& next, const AddRecord& add) {
  TRY_ASSIGN(const IndexState* index, index_in(collection, row, query.index));
  TRY_ASSIGN(const std::string pointer, pointer_of(view, collection, query.index));
  const auto keys_from = [&](const std::string& from, std::size_t count) {
    std::vector<std::string> keys;
    view.scan_index(row->id, index->id, from, "", [&](std::string_view value, std::string_view) {
      keys.emplace_back(value);
      return keys.size() < count;
    });
    return keys;
  };
  const SeekIndex seek = [&keys_from](const std::string& from) {
    std::vector<std::string> keys = keys_from(from, 1);
    return keys.empty() ? std::string{} : std::move(keys.front());
  };
  const std::vector<IndexRange> ranges = ranges_of(query, seek);
  std::pair<std::string, std::string> position;
  if (query.after.empty()) {
    const IndexRange& asked = ranges.front();
    const auto first_keys = [&] { return keys_from(asked.first_key(), limits::list_records_max); };
    const std::string why = asks_for_value(query) ? asked.from->mismatch_as_value(seek)
                                                  : range_mismatch(asked, seek, first_keys);
    if (!why.empty()) return fail(Errc::invalid_argument, why);
  } else {
    TRY_ASSIGN(position, split_index_position(query.after));
    // A cursor beyond the range is rejected, because an empty last page would wrongly suggest that
    // the query has no results.
    const IndexRange& own =
        position.first < ranges.back().first_key() ? ranges.front() : ranges.back();
    if (position.first > own.last_key()) return foreign_cursor();
  }
  std::string last;
  for (const IndexRange& range : ranges) {
    const auto begin = std::max(position, {range.first_key(), ""});
    const std::string end = range.last_key();
    view.scan_index(row->id, index->id, begin.first, begin.second,
                    [&](std::string_view value, std::string_view key) {
                      if (value > end || page.full() || !page.take_row()) return false;
                      last = index_position_of(value, key);
                      // The index truncates long values. order_of() calls this function if it needs
                      // the complete value.
                      const auto whole = [&] {
                        return indexed_value(view.find_record(collection, key), pointer);
                      };
                      if (range.from && range.from->order_of(value, std::ref(whole)) < 0)
                        return true;
                      if (range.to && range.to->order_of(value, std::ref(whole)) > 0) return true;
                      const auto record = view.find_record(collection, key);
                      if (record && !record->tombstone) add(key, *record);
                      return true;
                    });
  }
  next = json_string(token_of_position(last));
  return {};
}

}  // namespace mainstay::api
