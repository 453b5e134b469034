#include "runtime/base/metrics/node_metrics.hpp"

#include "runtime/base/metrics/families.hpp"
#include "runtime/base/metrics/history.hpp"

namespace mainstay::metrics {

NodeMetrics::NodeMetrics(std::string_view release) : history{std::make_shared<History>()} {
  build_info(registry, release).set(1);
  // These two gauges start at their healthy value, until the first measurement arrives.
  hashes_agree.set(1);
  answered_in_time_ratio.set(1);
}

namespace {

// Returns one row of the Markdown table in docs/metrics.md.
std::string row(std::string_view name, std::string_view kind, const std::string& labels,
                std::string_view meaning) {
  return "| `" + std::string{name} + "` | " + std::string{kind} + " | " + labels + " | " +
         std::string{meaning} + " |\n";
}

template <typename Instrument, std::size_t Count>
std::string row(const Family<Instrument, Count>& family, std::string_view kind) {
  std::string labels;
  for (const char* label : family.labels)
    labels += (labels.empty() ? "`" : ", `") + std::string{label} + "`";
  return row(family.name, kind, labels, family.meaning);
}

}  // namespace

std::string metrics_document() {
  std::string text =
      "# Metrics reference\n\nEach node serves these metrics at `GET /metrics` in the Prometheus "
      "text format. The request needs a token unless `metrics.open` is `true`.\nCounters start at "
      "zero when the node starts. To set up dashboards and alerts, see "
      "[Monitoring](monitoring.md).\n\n"
      "| Name | Type | Labels | Description |\n|---|---|---|---|\n";
#define ONE(member, kind, name, meaning) text += row(name, #kind, "", meaning);
#define EACH(family, kind, name, meaning, ...) text += row(family, #kind);
#include "runtime/base/metrics/metrics.def"
#undef ONE
#undef EACH
  text +=
      "\nA service can add its own metrics, named `mainstay_service_<kind>_<name>`. See "
      "[CAF services](services.md).\n"
      "[Durable actors](actor-reference.md#metrics) have metrics for each kind and method.\n";
  return text;
}

}  // namespace mainstay::metrics
