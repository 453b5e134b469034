// Publishes the metrics of an adapter's workers. In each class, show() copies the worker's current
// counts to the registry. `shown_` holds the counts from the previous call, so that only the
// increase is added. In metric names, "parked" means moved to the dead-letter queue.
//
// Counters count from this node's start, and gauges show the adapter's state while it runs on this
// node. Each object belongs to one worker. The registry is thread-safe and must outlive the
// objects.
#pragma once

#include <set>
#include <string>

#include "runtime/base/metrics/registry.hpp"
#include "runtime/integration/hub/inbound/source.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::adapter_host {

// The metrics of the worker that reads messages from the external system.
class SourceMetrics {
 public:
  SourceMetrics(metrics::Registry& registry, const std::string& adapter);
  // Resets `up_` to 1 (healthy), so that this node does not keep reporting a failure after the
  // source has moved to another node.
  ~SourceMetrics();
  SourceMetrics(const SourceMetrics&) = delete;
  SourceMetrics& operator=(const SourceMetrics&) = delete;
  void show(const integration::Source& source);

 private:
  // `stale_` counts updates that were older than the stored record. `unmapped_` counts messages
  // with fields that the mapping does not use.
  metrics::Counter accepted_, duplicates_, parked_, stale_, unmapped_, records_;
  metrics::Gauge up_;
  integration::SourceCounts shown_;
};

// The metrics of the worker that turns record changes into outbound operations ("intents").
class ExportMetrics {
 public:
  ExportMetrics(metrics::Registry& registry, const std::string& adapter);
  void show(const integration::Exporter& exporter);

 private:
  metrics::Counter changes_, intents_, parked_;
  metrics::Gauge revision_;
  integration::ExporterCounts shown_;
};

// The metrics of one delivery worker (a Lane).
class LaneMetrics {
 public:
  LaneMetrics(metrics::Registry& registry, const std::string& adapter, std::size_t lane);
  ~LaneMetrics();  // Resets the backlog gauges to 0, because this node no longer delivers.
  LaneMetrics(const LaneMetrics&) = delete;
  LaneMetrics& operator=(const LaneMetrics&) = delete;
  void show(const integration::Lane& lane);

 private:
  metrics::Counter calls_, lookups_, acknowledged_, found_, transient_, unknown_, parked_;
  metrics::Gauge waiting_, oldest_, breaker_;
  integration::LaneCounts shown_;
};

// Sets a gauge for each adapter whose definition file has a configuration error. `shown` collects
// all adapters ever reported, so that the gauges of removed adapters are reset.
void show_definitions(metrics::Registry& registry, const integration::Definitions& definitions,
                      std::set<std::string>& shown);

// Publishes the latest result of each of the adapter's reconciliations.
void show_reconciliations(metrics::Registry& registry, const record::StateReader& view,
                          const std::string& adapter);

// Publishes the age and the delay of the latest heartbeat of each worker. A heartbeat is a test
// signal that takes the same route as real data, so that a stuck worker is noticed. The routes are
// called paths, and are named "source", "export" and "lane-N".
void show_paths_of(metrics::Registry& registry, const record::StateReader& view,
                   const std::string& adapter, WallTime now);

}  // namespace mainstay::adapter_host
