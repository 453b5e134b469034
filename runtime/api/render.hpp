// Builds the API's HTTP responses, both JSON results and problem documents (RFC 9457). These
// functions do no I/O.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "runtime/api/backend.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::api {

// Returns the response to a single write, with its version and revision. The status is 201 if the
// record was created, and otherwise 200. REQUIRES: the write was not rejected.
http::Response written_response(const record::Outcome& outcome, const std::string& operation);

// Returns the problem document for a rejected write. If the outcome has the record's current
// version, it is sent as the ETag.
http::Response refusal_response(const record::Outcome& outcome, const std::string& operation,
                                const std::string& instance, const std::string& pointer);

// Returns the problem document for a failed read or write. `operation` (the idempotency key) and
// `pointer` (a JSON pointer into the request body) may be empty. `members` lists additional fields,
// each as a name and its JSON text.
http::Response failure_response(const Error& error, const std::string& operation,
                                const std::string& instance, const std::string& pointer = {},
                                std::vector<std::pair<std::string, std::string>> members = {});

// Returns `text` as a quoted and escaped JSON string.
std::string json_string(std::string_view text);

// Returns {"version":…,"created":…,"changed":…}.
std::string result_json(const record::ActionResult& result);

// Returns {"operation":…,"state":"committed"|"refused"|"fenced",…}. `recorded_millis` is 0 if the
// time is unknown. Unless `whole` is set, the results of a committed write and the detail of a
// rejection are omitted.
std::string operation_json(const std::string& id, const record::Outcome& outcome,
                           std::uint64_t recorded_millis, bool whole);
// Returns the response of a health probe. Its status is 200 if all checks pass, and otherwise 503.
http::Response checks_response(const std::vector<Check>& checks);

}  // namespace mainstay::api
