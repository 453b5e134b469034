#include "actors/adapter_host/adapter_metrics.hpp"

#include <charconv>
#include <utility>

#include "runtime/base/metrics/families.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"

namespace mainstay::adapter_host {

namespace {

// Adds the increase from `shown` to `now` to the counter, and updates `shown`.
void grow(metrics::Counter& counter, std::uint64_t& shown, std::uint64_t now) {
  if (now > shown) counter.add(static_cast<double>(now - shown));
  shown = now;
}

}  // namespace

SourceMetrics::SourceMetrics(metrics::Registry& registry, const std::string& adapter)
    : accepted_{metrics::adapter_messages(registry, adapter, "accepted")},
      duplicates_{metrics::adapter_messages(registry, adapter, "duplicate")},
      parked_{metrics::adapter_messages(registry, adapter, "parked")},
      stale_{metrics::adapter_stale(registry, adapter)},
      unmapped_{metrics::adapter_unmapped(registry, adapter)},
      records_{metrics::adapter_records(registry, adapter)},
      up_{metrics::adapter_source_up(registry, adapter)} {}

SourceMetrics::~SourceMetrics() {
  up_.set(1);
}

void SourceMetrics::show(const integration::Source& source) {
  const integration::SourceCounts& now = source.counts();
  grow(accepted_, shown_.accepted, now.accepted);
  grow(duplicates_, shown_.duplicates, now.duplicates);
  grow(parked_, shown_.parked, now.parked);
  grow(stale_, shown_.stale, now.stale);
  grow(unmapped_, shown_.unmapped, now.unmapped);
  grow(records_, shown_.records, now.records);
  up_.set(source.trouble().empty() ? 1 : 0);
}

ExportMetrics::ExportMetrics(metrics::Registry& registry, const std::string& adapter)
    : changes_{metrics::adapter_changes(registry, adapter)},
      intents_{metrics::adapter_intents(registry, adapter)},
      parked_{metrics::adapter_changes_parked(registry, adapter)},
      revision_{metrics::adapter_exported(registry, adapter)} {}

void ExportMetrics::show(const integration::Exporter& exporter) {
  const integration::ExporterCounts& now = exporter.counts();
  grow(changes_, shown_.changes, now.changes);
  grow(intents_, shown_.intents, now.intents);
  grow(parked_, shown_.parked, now.parked);
  revision_.set(static_cast<double>(exporter.seen()));
}

LaneMetrics::LaneMetrics(metrics::Registry& registry, const std::string& adapter, std::size_t lane)
    : calls_{metrics::adapter_calls(registry, adapter)},
      lookups_{metrics::adapter_lookups(registry, adapter)},
      acknowledged_{metrics::adapter_effects(registry, adapter, "acknowledged")},
      found_{metrics::adapter_effects(registry, adapter, "found")},
      transient_{metrics::adapter_effects(registry, adapter, "transient")},
      unknown_{metrics::adapter_effects(registry, adapter, "unknown")},
      parked_{metrics::adapter_effects(registry, adapter, "parked")},
      waiting_{metrics::adapter_waiting(registry, adapter, std::to_string(lane))},
      oldest_{metrics::adapter_oldest(registry, adapter, std::to_string(lane))},
      breaker_{metrics::adapter_breaker(registry, adapter, std::to_string(lane))} {}

LaneMetrics::~LaneMetrics() {
  waiting_.set(0);
  oldest_.set(0);
}

void LaneMetrics::show(const integration::Lane& lane) {
  const integration::LaneCounts& now = lane.counts();
  grow(calls_, shown_.calls, now.calls);
  grow(lookups_, shown_.lookups, now.lookups);
  grow(acknowledged_, shown_.acknowledged, now.acknowledged);
  grow(found_, shown_.found, now.found);
  grow(transient_, shown_.transient, now.transient);
  grow(unknown_, shown_.unknown, now.unknown);
  grow(parked_, shown_.parked, now.parked);
  waiting_.set(static_cast<double>(lane.waiting()));
  // Converts milliseconds to seconds.
  oldest_.set(static_cast<double>(lane.oldest_age().count()) / 1000);
  breaker_.set(static_cast<double>(lane.breaker()));
}

void show_definitions(metrics::Registry& registry, const integration::Definitions& definitions,
                      std::set<std::string>& shown) {
  for (const auto& definition : definitions.usable) shown.insert(definition->name);
  for (const auto& [adapter, mistake] : definitions.mistakes) shown.insert(adapter);
  for (const std::string& adapter : shown)
    metrics::adapter_mistaken(registry, adapter)
        .set(definitions.mistakes.contains(adapter) ? 1 : 0);
}

void show_reconciliations(metrics::Registry& registry, const record::StateReader& view,
                          const std::string& adapter) {
  integration::scan_rows(
      view, integration::hub::reconciliations, adapter + "/",
      [&registry, &adapter](std::string_view, const json::Value& value) {
        const auto row = integration::reconciliation_row(value);
        if (!row) return true;
        double accuracy = 0;
        std::from_chars(row->accuracy.data(), row->accuracy.data() + row->accuracy.size(),
                        accuracy);
        metrics::adapter_accuracy(registry, adapter, row->name).set(accuracy);
        metrics::adapter_open(registry, adapter, row->name).set(static_cast<double>(row->open));
        return true;
      });
}

void show_paths_of(metrics::Registry& registry, const record::StateReader& view,
                   const std::string& adapter, WallTime now) {
  // The adapter does not run in a standby region, so no heartbeat is expected there.
  const bool is_standby = placement::region_role(view).is_standby;
  const auto seconds = [is_standby](Millis time) {
    return is_standby ? 0.0 : static_cast<double>(time.count()) / 1000;
  };
  for (const integration::PathRow& row : integration::stored_paths(view, adapter)) {
    metrics::adapter_heartbeat_age(registry, adapter, row.path)
        .set(seconds(integration::heartbeat_age(row, now)));
    metrics::adapter_heartbeat_delay(registry, adapter, row.path)
        .set(seconds(integration::heartbeat_delay(row)));
  }
}

}  // namespace mainstay::adapter_host
