// The route that returns the recent history of the metrics, with one array of values per metric for
// use in charts.
#include <fmt/format.h>

#include "runtime/api/monitoring.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/metrics/history.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::api {

namespace {

using json::Value;
using metrics::LoadSample;
using Measure = std::optional<double>;

// Returns a quantile of the latency histogram, or nullopt if it is empty. A `share` of 0.99 gives
// the 99th percentile.
Measure latency_ms(const metrics::BucketCounts& counts, double share) {
  const Measure seconds = metrics::quantile_of(counts, share);
  return seconds ? Measure{*seconds * 1000} : std::nullopt;
}

struct HistoryColumn {
  const char* name;
  Measure (*of)(const LoadSample& sample);
};

constexpr HistoryColumn history_columns[] = {
    {"reads_per_second", [](const LoadSample& s) { return Measure{s.reads}; }},
    {"writes_per_second", [](const LoadSample& s) { return Measure{s.writes}; }},
    {"errors_per_second", [](const LoadSample& s) { return Measure{s.errors}; }},
    {"read_p50_ms", [](const LoadSample& s) { return latency_ms(s.read_latency, 0.5); }},
    {"read_p99_ms", [](const LoadSample& s) { return latency_ms(s.read_latency, 0.99); }},
    {"write_p50_ms", [](const LoadSample& s) { return latency_ms(s.write_latency, 0.5); }},
    {"write_p99_ms", [](const LoadSample& s) { return latency_ms(s.write_latency, 0.99); }},
    {"flush_ms", [](const LoadSample& s) { return Measure{s.flush_ms}; }},
    {"lag_entries", [](const LoadSample& s) { return Measure{s.lag_entries}; }},
    {"integration_delay_seconds", [](const LoadSample& s) { return s.integration_delay_seconds; }},
    {"messages_in_per_second",
     [](const LoadSample& s) { return Measure{s.integration.messages_in}; }},
    {"operations_out_per_second",
     [](const LoadSample& s) { return Measure{s.integration.operations_out}; }},
};

// Returns the value as a JSON number, or null if it is missing. It is rounded to four significant
// digits, or to a whole number from 1000 on, which is enough for a chart.
Value measure_value(Measure measure) {
  if (!measure) return {};
  return Value::number(*measure < 1000 ? fmt::format("{:.4g}", *measure)
                                       : fmt::format("{:.0f}", *measure));
}

// Returns an object with one array per metric, which has one value per point in time. The array
// "nodes" tells how many nodes have contributed to each point. A point without any is null in all
// arrays.
Value columns_value(const std::vector<metrics::HistoryPoint>& points) {
  json::Array nodes;
  for (const metrics::HistoryPoint& point : points)
    nodes.push_back(point.nodes == 0 ? Value{} : Value::number(point.nodes));
  Value columns = Value::object();
  columns.set("nodes", Value::array(std::move(nodes)));
  for (const HistoryColumn& column : history_columns) {
    json::Array values;
    values.reserve(points.size());
    for (const metrics::HistoryPoint& point : points)
      values.push_back(point.nodes == 0 ? Value{} : measure_value(column.of(point.sample)));
    columns.set(column.name, Value::array(std::move(values)));
  }
  return columns;
}

Result<metrics::HistoryQuery> history_query_of(const http::Request& request) {
  constexpr std::uint64_t node_max = 65535;
  TRY(check_query(request, {"range", "node", "since"}));
  const std::string* range = request.parameter("range");
  if (range != nullptr && *range != "hour" && *range != "day")
    return fail(Errc::invalid_argument, "the parameter 'range' must be hour or day");
  TRY_ASSIGN(const auto node, number_parameter(request, "node", 1, node_max));
  TRY_ASSIGN(const WallTime since, since_parameter(request));
  return metrics::HistoryQuery{range != nullptr && *range == "day", NodeId{node.value_or(0)},
                               since};
}

Value metric_history_value(const Call& call, const metrics::HistoryQuery& query) {
  static const metrics::History empty;
  const ApiOptions& options = call.context->options;
  const metrics::HistorySeries series =
      (options.history ? *options.history : empty).read(query, call.context->clock.wall());
  const ClusterView cluster = call.backend().cluster();
  json::Array nodes, missing, adapters;
  for (const NodeId node : series.nodes) nodes.push_back(Value::number(node.value));
  for (const MemberView& member : cluster.members)
    if (!series.current_nodes.contains(member.id) && (!query.node || query.node == member.id))
      missing.push_back(Value::number(member.id.value));
  for (const auto& [name, rates] : series.adapters)
    adapters.push_back(
        Value::object({{"adapter", Value::string(name)},
                       {"messages_in_per_second", measure_value(rates.messages_in)},
                       {"operations_out_per_second", measure_value(rates.operations_out)}}));
  Value value =
      Value::object({{"node", Value::number(cluster.self.value)},
                     {"scope", Value::string(query.node ? "node" : "cluster")},
                     {"range", Value::string(query.day ? "day" : "hour")},
                     {"step_seconds", Value::number(series.step / std::chrono::seconds{1})},
                     {"start", Value::string(mainstay::time_text(series.start))},
                     {"recorded_since", Value::string(mainstay::time_text(options.started))},
                     {"nodes", Value::array(std::move(nodes))},
                     {"missing_nodes", Value::array(std::move(missing))},
                     {"adapters", Value::array(std::move(adapters))}});
  value.set("series", columns_value(series.points));
  return value;
}

void show_metric_history(const CallPtr& call) {
  const auto query = history_query_of(call->request);
  if (!query) return call->refuse(query.error());
  http::Response response =
      http::json_response(200, json::to_text(metric_history_value(*call, *query)));
  response.compressible = true;
  call->answer(std::move(response));
}

}  // namespace

void add_metric_history_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/metrics/history", show_metric_history);
}

}  // namespace mainstay::api
