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
  const std::optional<IndexBound> from{query.from}, to{query.to};
  const std::string end = to ? to->last_key() : "\xff";
  std::pair<std::string, std::string> begin{from ? from->first_key() : "", ""};
  if (!query.after.empty()) {
    TRY_ASSIGN(const auto position, split_index_position(query.after));
    // A cursor beyond the range is rejected, because an empty last page would wrongly suggest that
    // the query has no results.
    if (position.first > end) return foreign_cursor();
    begin = std::max(begin, position);
  }
  std::string last;
  view.scan_index(row->id, index->id, begin.first, begin.second,
                  [&](std::string_view value, std::string_view key) {
                    if (value > end || page.full() || !page.take_row()) return false;
                    last = index_position_of(value, key);
                    // The index truncates long values. order_of() calls this function if it needs
                    // the complete value.
                    const auto whole = [&] {
                      return indexed_value(view.find_record(collection, key), pointer);
                    };
                    if (from && from->order_of(value, std::ref(whole)) < 0) return true;
                    if (to && to->order_of(value, std::ref(whole)) > 0) return true;
                    const auto record = view.find_record(collection, key);
                    if (record && !record->tombstone) add(key, *record);
                    return true;
                  });
  next = json_string(token_of_position(last));
  return {};
}

std::string warning_about(const record::StateReader& view, const record::Collection& row,
                          const IndexQuery& query) {
  const auto index = std::ranges::find(row.indexes, query.index, &IndexState::name);
  if (index == row.indexes.end() || !query.after.empty()) return {};
  const SeekIndex seek = [&](const std::string& from) {
    std::string found;
    view.scan_index(row.id, index->id, from, "",
                    [&found](std::string_view value, std::string_view) {
                      found = value;
                      return false;
                    });
    return found;
  };
  const bool is_equality = query.from == query.to;
  std::string upper = query.to ? IndexBound{*query.to}.warning(seek, is_equality, true) : "";
  if (is_equality) return upper;
  const IndexBound from{query.from.value_or(json::Value{})}, to{query.to.value_or(json::Value{})};
  // Each end of the range is checked. A missing lower bound has its own warning, because the range
  // then includes null and "". The upper bound's warning is preferred, unless the lower one is a
  // "mismatch", which is more severe than a "doubt".
  const std::string lower = query.from ? from.warning(seek, false, false) : to.blank_warning(seek);
  std::string warning = upper.empty() || lower.starts_with("mismatch") ? lower : upper;
  const std::string end = query.to ? to.last_key() : "\xff";
  if (warning.empty() && from.first_key() > end)
    return "doubt: the range is empty, because its lower bound sorts after its upper bound. As "
           "text, SN998 sorts after SN1001";
  if (!warning.empty() || !(from.is_digits() || to.is_digits())) return warning;
  // A bound is a number in a string, such as "10", and sampling the index gave no warning. The
  // first entries of the range itself are therefore also checked for digits that sort differently
  // as text. std::max() picks a warning that is not empty.
  std::size_t rows = 0;
  view.scan_index(row.id, index->id, from.first_key(), "",
                  [&](std::string_view value, std::string_view) {
                    warning = std::max(from.order_warning(value), to.order_warning(value));
                    return warning.empty() && value <= end && ++rows < limits::list_records_max;
                  });
  return warning;
}

}  // namespace mainstay::api
