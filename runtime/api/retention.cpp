// The routes that show and set the retention window, which is how long idempotency keys, feed
// changes and old record versions are kept.
#include "runtime/record/retention.hpp"

#include <fmt/format.h>

#include "runtime/api/audit.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/times.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

struct RetentionChange {
  std::uint64_t hours = 0;
  bool accept_loss = false;
  std::string operation;
};

std::uint64_t retention_hours_in(const record::StateReader& view) {
  return record::retention_window_ms(view) / record::retention_hour_ms;
}

http::Response retention_response(const record::StateReader& view) {
  using json::Value;
  Value oldest;
  // Commits up to the revision `floor` have expired, so the next commit is the oldest change.
  view.scan_commits(view.counters().floor, [&](const record::Commit& commit) {
    oldest = Value::string(time_text(record::read_time_state(view).time_of(commit)));
    return false;
  });
  return http::json_response(
      200, json::to_text(Value::object({{"window_hours", Value::number(retention_hours_in(view))},
                                        {"oldest_change", std::move(oldest)}})));
}

void show_retention(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  read(call, {ReadLevel::linearizable, 0},
       [](const record::StateReader& view) -> Result<http::Response> {
         return retention_response(view);
       });
}

Result<RetentionChange> retention_change_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY_ASSIGN(const json::Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto hours, members.optional_number("window_hours", record::retention_hours_min,
                                                       record::retention_hours_max));
  RetentionChange change;
  if (const json::Value* accept = members.take("accept_loss"); accept != nullptr) {
    if (!accept->is(json::Type::boolean))
      return members.at("accept_loss").wrong("the field 'accept_loss' must be true or false");
    change.accept_loss = accept->as_boolean();
  }
  TRY(members.finish());
  if (!hours) return members.at("window_hours").wrong("the field 'window_hours' is required");
  change.hours = *hours;
  TRY_ASSIGN(change.operation, operation_for(call));
  return change;
}

Result<Write> retention_write_of(const Call& call, const RetentionChange& change) {
  TRY_ASSIGN(const auto view, call.backend().view());
  const std::uint64_t before = retention_hours_in(*view);
  // Shortening the retention window requires `accept_loss`. A retry is exempt, because it only
  // returns the outcome of its first attempt.
  const bool is_retry = record::find_outcome(*view, change.operation).has_value();
  if (change.hours < before && !change.accept_loss && !is_retry)
    return fail(
        Errc::conflict,
        fmt::format("shortening the retention window from {} to {} hours permanently "
                    "deletes older idempotency keys, feed changes and record versions. To "
                    "allow this, add --accept-loss, or set 'accept_loss' to true in the API",
                    before, change.hours));
  Write write;
  write.command = record::set_retention(*view, change.hours);
  write.command.request_hash = xxh3_128(fmt::format("retain for {} hours", change.hours));
  write.command.operation = change.operation;
  return write;
}

void submit_retention(const CallPtr& call, const RetentionChange& change) {
  auto write = retention_write_of(*call, change);
  if (!write) return call->refuse(write.error());
  submit(
      call, *std::move(write),
      [hours = change.hours](const record::Outcome&, const std::string&) {
        return http::json_response(
            200, fmt::format(R"({{"result":"the retention window is {} hours"}})", hours));
      },
      audited(call, "set retention", fmt::format("{} hours", change.hours)));
}

void change_retention(const CallPtr& call) {
  std::string wrong_at;
  auto change = retention_change_of(*call, wrong_at);
  if (!change) return call->refuse(change.error(), {}, wrong_at);
  call->backend().read_barrier(
      {ReadLevel::linearizable, 0}, call->deadline,
      [call, change = *std::move(change)](const Result<void>& ready) {
        if (!ready) return call->refuse(ready.error());
        call->responder.post([call, change] { submit_retention(call, change); });
      });
}

}  // namespace

void add_retention_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/cluster/retention", show_retention);
  routes.add(http::Method::put, "/v1/cluster/retention", change_retention);
}

}  // namespace mainstay::api
