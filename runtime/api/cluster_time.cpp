// The routes that show the cluster time, and reset it after the nodes' clocks were wrong.
//
// The "cluster time" is derived from the nodes' clocks, and is "confirmed" if a majority of the
// voters' clocks agree with it. The "stored time" is the timestamp of the last write. Timestamps do
// not go back on their own, so after the clocks ran ahead, the stored time stays ahead of the
// cluster time. A reset sets the stored time back.
#include <algorithm>

#include "runtime/api/audit.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/monitoring.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/record_restore.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/times.hpp"
#include "runtime/record/retention.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

json::Value time_or_null(std::uint64_t millis) {
  return millis == 0 ? json::Value{} : json::Value::string(time_text(millis));
}

json::Value uncertain_span(std::uint64_t from, std::uint64_t until) {
  return json::Value::object(
      {{"from", json::Value::string(time_text(from))}, {"until", time_or_null(until)}});
}

// Returns the time spans in which commit times are unreliable. These are the recorded spans, plus a
// span without an end for a current clock problem that no write has recorded yet. `ahead_ms` is how
// far the stored time is ahead of the cluster time.
json::Array uncertain_spans(const record::StateReader& view, const record::TimeState& state,
                            const ClusterView& cluster, std::uint64_t ahead_ms) {
  json::Array spans;
  for (const record::TimeState::Uncertain& span : state.uncertain)
    spans.push_back(uncertain_span(span.from, span.until));
  if (ahead_ms > record::time_tolerance_ms)
    spans.push_back(uncertain_span(record::last_commit_by(view, state, cluster.clock.millis), 0));
  return spans;
}

void show_cluster_time(const CallPtr& call) {
  if (auto query = check_query(call->request, {}); !query) return call->refuse(query.error());
  read(call, {ReadLevel::linearizable, 0},
       [call](const record::StateReader& view) -> Result<http::Response> {
         return http::json_response(
             200, json::to_text(cluster_time_value(view, call->backend().cluster())));
       });
}

Result<Write> time_reset_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY(check_no_members(call.request, wrong_at));
  TRY_ASSIGN(std::string operation, operation_for(call));
  if (!call.backend().cluster().clock.confirmed)
    return fail(Errc::conflict,
                "cannot reset the cluster time because no majority of the nodes' clocks agrees. "
                "Correct the clocks or start the missing nodes, and try again");
  Write write;
  // Writing this special record makes the state machine reset the time.
  write.command = record::single({record::ActionKind::put, record::system_collection::time,
                                  record::time_reset_key, Bytes{std::string{"{}"}}});
  write.command.request_hash = xxh3_128("reset the cluster time");
  write.command.operation = std::move(operation);
  return write;
}

void reset_cluster_time(const CallPtr& call) {
  std::string wrong_at;
  auto write = time_reset_of(*call, wrong_at);
  if (!write) return call->refuse(write.error(), {}, wrong_at);
  submit(
      call, *std::move(write),
      [](const record::Outcome&, const std::string&) {
        return http::json_response(200, R"({"result":"the cluster time was reset"})");
      },
      audited(call, "reset time", "cluster"));
}

}  // namespace

json::Value cluster_time_value(const record::StateReader& view, const ClusterView& cluster) {
  using json::Value;
  const ClockStatus& clock = cluster.clock;
  const record::TimeState state = record::read_time_state(view);
  const std::uint64_t stored = view.counters().stamp.millis;
  const std::uint64_t ahead = clock.millis == 0 ? 0 : stored - std::min(stored, clock.millis);
  const std::uint64_t delay = state.retention_delay(stored, record::retention_window_ms(view));
  return Value::object(
      {{"time", time_or_null(clock.millis)},
       {"confirmed", Value::boolean(clock.confirmed)},
       {"jump_ms", Value::number(clock.jump_ms)},
       {"stored_time", time_or_null(stored)},
       {"stored_ahead_ms", Value::number(ahead > record::time_tolerance_ms ? ahead : 0)},
       {"retention_delay_ms", Value::number(delay)},
       {"uncertain", Value::array(uncertain_spans(view, state, cluster, ahead))}});
}

bool is_time_uncertain(const record::StateReader& view, const ClusterView& cluster,
                       std::uint64_t millis) {
  const std::uint64_t stored = view.counters().stamp.millis, now = cluster.clock.millis;
  const std::uint64_t ahead = now == 0 ? 0 : stored - std::min(stored, now);
  const json::Array spans = uncertain_spans(view, record::read_time_state(view), cluster, ahead);
  // All times have the same fixed-width format, so comparing them as text orders them correctly.
  return std::any_of(spans.begin(), spans.end(), [at = time_text(millis)](const json::Value& span) {
    const std::string until = text_of(span, "until");
    return text_of(span, "from") <= at && (until.empty() || at < until);
  });
}

void add_cluster_time_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/cluster/time", show_cluster_time);
  routes.add(http::Method::post, "/v1/cluster/time/reset", reset_cluster_time);
}

}  // namespace mainstay::api
