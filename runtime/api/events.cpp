// The route GET /v1/events, which lists this node's recent events.
#include <algorithm>
#include <charconv>
#include <limits>

#include <fmt/format.h>

#include "runtime/api/monitoring.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/operations/events/event_log.hpp"

namespace mainstay::api {

namespace {

using json::Value;

struct EventQuery {
  // Events are listed newest first, so the cursor ?after= continues with the events before this
  // position.
  events::Position before;
  WallTime since;
  std::size_t limit = 0;
};

// Parses a cursor of the form "MILLIS-ID". Without a cursor, it returns a position after all
// events.
Result<events::Position> event_position_of(const std::string* cursor) {
  events::Position position{std::numeric_limits<std::uint64_t>::max(), 0};
  if (cursor == nullptr || cursor->empty()) return position;
  const char* end = cursor->data() + cursor->size();
  auto read = std::from_chars(cursor->data(), end, position.millis);
  if (read.ec == std::errc{} && read.ptr != end && *read.ptr == '-') {
    read = std::from_chars(read.ptr + 1, end, position.id);
    if (read.ec == std::errc{} && read.ptr == end) return position;
  }
  return fail(Errc::invalid_argument,
              "the parameter 'after' must be the value of 'next' from the previous page");
}

Result<EventQuery> event_query_of(const http::Request& request) {
  TRY(check_query(request, {"after", "limit", "since"}));
  EventQuery query;
  TRY_ASSIGN(query.before, event_position_of(request.parameter("after")));
  TRY_ASSIGN(query.since, since_parameter(request));
  TRY_ASSIGN(query.limit, limit_of(request));
  return query;
}

Value event_value(std::uint64_t id, const events::Event& event) {
  return Value::object({{"id", Value::number(id)},
                        {"time", Value::string(mainstay::time_text(event.time))},
                        {"code", Value::string(event.code)},
                        {"severity", Value::string(std::string{to_string(event.severity)})},
                        {"parameters", Value::object(event.parameters)},
                        {"message", Value::string(event.message)}});
}

Value event_page(const Call& call, const EventQuery& query) {
  static const events::EventLog empty;
  const ApiOptions& options = call.context->options;
  const events::EventLog& log = options.events ? *options.events : empty;
  json::Array items;
  events::Position last;
  Value next;
  log.scan(query.before, [&](const events::Position& position, const events::Event& event) {
    if (event.time < query.since) return false;
    if (!event.collection.empty() && !call.principal.may_see(event.collection)) return true;
    if (items.size() == query.limit) {
      next = Value::string(fmt::format("{}-{}", last.millis, last.id));
      return false;
    }
    items.push_back(event_value(position.id, event));
    last = position;
    return true;
  });
  // The log holds no events from before the node's start, and drops its oldest events when it is
  // full.
  const WallTime complete_since = std::max(options.started, log.dropped_until());
  return Value::object({{"node", Value::number(call.backend().cluster().self.value)},
                        {"recorded_since", Value::string(mainstay::time_text(complete_since))},
                        {"events", Value::array(std::move(items))},
                        {"next", std::move(next)}});
}

void list_events(const CallPtr& call) {
  const auto query = event_query_of(call->request);
  if (!query) return call->refuse(query.error());
  http::Response response = http::json_response(200, json::to_text(event_page(*call, *query)));
  response.compressible = true;
  call->answer(std::move(response));
}

}  // namespace

Result<WallTime> since_parameter(const http::Request& request) {
  const std::string* given = request.parameter("since");
  if (given == nullptr) return WallTime{};
  if (const auto time = time_of(*given)) return std::max(*time, WallTime{});
  return fail(Errc::invalid_argument,
              "the parameter 'since' must be a time such as 2026-12-01T08:00:00Z");
}

void add_event_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/events", list_events);
}

}  // namespace mainstay::api
