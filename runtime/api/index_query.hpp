// Lists records through a declared secondary index. Internal to runtime/api.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "runtime/api/reading.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::api {

// The parsed query ?index=NAME, with either the inclusive bounds &from= and &to=, or &value=.
struct IndexQuery {
  std::string index;
  std::optional<json::Value> from, to;  // Scalar values. For &value=, both are that value.
  std::string after;  // The decoded cursor from the previous page, or "" for the first page.
};

// Returns nullopt if the request names no index. Errors: invalid_argument.
Result<std::optional<IndexQuery>> index_query_of(const http::Request& request);

// A callback that adds a live record to the page if the record passes the caller's filter.
using AddRecord = std::function<void(std::string_view key, const record::Record& record)>;

// Fills the page in the order of the indexed values, and sets `next` to the cursor of the last
// entry, as JSON. `row` is the collection's metadata, which lists its indexes. Errors:
// invalid_argument if there is no such index or the bounds do not fit its values, or not_ready if
// it is still being built.
Result<void> scan_query(const record::StateReader& view, const std::string& collection,
                        const std::optional<record::Collection>& row, const IndexQuery& query,
                        Page& page, std::string& next, const AddRecord& add);

// Appends the record as {"key":…,"version":…,"revision":…,"value":…}.
void append_record(std::string& out, std::string_view key, const record::Record& record,
                   bool with_author = false);

}  // namespace mainstay::api
