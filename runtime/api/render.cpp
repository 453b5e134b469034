#include "runtime/api/render.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/api/request_parts.hpp"
#include "runtime/api/times.hpp"
#include "runtime/base/json.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/record/entry_wording.hpp"

namespace mainstay::api {

namespace {

// Returns the rejection's detail, or a standard text if the state machine supplied none.
std::string refusal_text(const record::Outcome& outcome) {
  if (!outcome.detail.empty()) return record::worded_as_rule(outcome.detail);
  switch (*outcome.refused) {
    case Errc::precondition_failed:
      return "the record's version does not satisfy If-Match or If-None-Match";
    case Errc::not_found:
      return "the collection has no record with this key";
    case Errc::operation_reused:
      return "this Idempotency-Key was already used for a request with a different method, record, "
             "body or condition. Use a new key";
    case Errc::operation_fenced:
      return "this operation was cancelled (fenced), so it has not been applied and never will be";
    case Errc::storage_full:
      return "the write was rejected because free disk space is below storage.free_min. Reads and "
             "deletes still work";
    default:
      return std::string{title_of(*outcome.refused)};
  }
}

}  // namespace

std::string json_string(std::string_view text) {
  std::string quoted;
  json::append_string(quoted, text);
  return quoted;
}

http::Response failure_response(const Error& error, const std::string& operation,
                                const std::string& instance, const std::string& pointer,
                                std::vector<std::pair<std::string, std::string>> members) {
  http::ProblemDetails details;
  details.instance = instance;
  details.operation = operation;
  details.pointer = pointer;
  details.members = std::move(members);
  Error reported = error;
  if (error.code == Errc::outcome_unknown)
    reported.message +=
        operation.empty()
            ? ". The change may still be applied. Check the current state before you retry"
            : fmt::format(
                  ". The write may still be applied. Retry it with Idempotency-Key: {0}, look it "
                  "up with GET /v1/operations/{0}, or cancel it with POST /v1/operations/{0}/fence",
                  operation);
  http::Response response = http::problem(reported, details);
  if (!operation.empty()) response.headers.emplace_back(operation_header, operation);
  return response;
}

http::Response refusal_response(const record::Outcome& outcome, const std::string& operation,
                                const std::string& instance, const std::string& pointer) {
  http::ProblemDetails details;
  details.instance = instance;
  details.operation = operation;
  details.pointer = pointer;
  http::Response response = http::problem(Error{*outcome.refused, refusal_text(outcome)}, details);
  if (outcome.found_version != 0)
    response.headers.emplace_back("ETag", etag_of(outcome.found_version));
  return response;
}

http::Response written_response(const record::Outcome& outcome, const std::string& operation) {
  const record::ActionResult result =
      outcome.results.empty() ? record::ActionResult{} : outcome.results.front();
  http::Response response = http::json_response(
      result.created ? 201 : 200,
      fmt::format(R"({{"version":{},"revision":{},"created":{},"operation":{}}})", result.version,
                  outcome.revision, result.created, json_string(operation)));
  if (outcome.revision != 0)
    response.headers.emplace_back(revision_header, std::to_string(outcome.revision));
  if (result.version != 0) response.headers.emplace_back("ETag", etag_of(result.version));
  return response;
}

std::string result_json(const record::ActionResult& result) {
  return fmt::format(R"({{"version":{},"created":{},"changed":{}}})", result.version,
                     result.created, result.changed);
}

std::string operation_json(const std::string& id, const record::Outcome& outcome,
                           std::uint64_t recorded_millis, bool whole) {
  const bool fenced = outcome.refused == Errc::operation_fenced;
  std::string text = "{\"operation\":" + json_string(id) + ",\"state\":";
  if (fenced) {
    text += "\"fenced\"";
  } else if (outcome.refused) {
    text += "\"refused\",\"error\":" + json_string(to_string(*outcome.refused));
    if (whole) text += ",\"detail\":" + json_string(refusal_text(outcome));
  } else {
    text += "\"committed\",\"revision\":" + std::to_string(outcome.revision);
  }
  if (whole && !outcome.refused) {
    text += ",\"results\":[";
    for (std::size_t i = 0; i < outcome.results.size(); ++i)
      text += (i == 0 ? "" : ",") + result_json(outcome.results[i]);
    text += ']';
  }
  if (recorded_millis != 0) text += ",\"time\":\"" + time_text(recorded_millis) + "\"";
  return text + '}';
}

http::Response checks_response(const std::vector<Check>& checks) {
  const bool ok =
      std::all_of(checks.begin(), checks.end(), [](const Check& check) { return check.ok; });
  std::string text = std::string{"{\"status\":\""} + (ok ? "ok" : "failing") + "\",\"checks\":[";
  for (const Check& check : checks) {
    if (text.back() != '[') text += ',';
    text += "{\"name\":" + json_string(check.name) + ",\"ok\":" + (check.ok ? "true" : "false") +
            ",\"detail\":" + json_string(check.detail) + "}";
  }
  http::Response response = http::json_response(ok ? 200 : 503, text + "]}");
  response.headers.emplace_back("Cache-Control", "no-store");
  return response;
}

}  // namespace mainstay::api
