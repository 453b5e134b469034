// Detects stuck adapters and measures their latency. A "path" is one stage of an adapter's data
// flow. Each path carries heartbeats through the same fetches, commits and calls as real data. A
// stuck path is therefore visible even if its process is alive. The paths are:
//
//   source   The heartbeat is sent when a fetch begins. It arrives when all messages that
//            the external system had at that time are committed.
//   export   It is sent as a commit. It arrives when the exporter has read it from the
//            change feed, and has committed the outbound operations for all earlier changes.
//   lane-N   Delivery worker N (a "lane") queues the export's heartbeat after the operations
//            that are ready. It arrives when the external system responds to Adapter::probe().
//
// The row hub-paths/<adapter>/<path> stores the newest heartbeat that has arrived. Data newer than
// its `sent` time may still be in transit. Each row has a single writer. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::integration {

inline constexpr std::string_view source_path = "source";
inline constexpr std::string_view export_path = "export";
std::string lane_path(std::size_t number);

// The row hub-paths/<adapter>/<path>. Times are in RFC 3339 format.
struct PathRow {
  std::string adapter;
  std::string path;
  std::uint64_t every_ms = 0;  // The heartbeat interval.
  std::string since;           // The time at which the path was created.
  // On the export path, the send time of a heartbeat that is committed but that the exporter has
  // not yet read back from the change feed.
  std::string next;
  std::string sent;  // The send time of the newest heartbeat that has arrived, or "".
  std::string arrived;
  // For a delivery worker, how far the heartbeat got: "counterpart" (the external system), or
  // "lane" if the adapter has no probe.
  std::string reached;
  std::string breaker;   // For a delivery worker, the circuit breaker's state: "open" or "closed".
  std::string trouble;   // The worker's latest problem with the external system, or "".
  LeftFiles files = {};  // The unread files on the source path, or the uncollected files on lane-0.
  // A hash of the adapter's kind and of its external system's address, by which the hub recognizes
  // a renamed adapter. It is set only on the source and export paths.
  std::string target = {};
  // The last time that the path made progress while its heartbeat was delayed.
  std::string progressed = {};
  // Set while the source has a backlog. It is the number of waiting files, or 0 if that is unknown.
  std::optional<std::uint64_t> waiting = {};

  bool operator==(const PathRow&) const = default;
};
json::Value to_value(const LeftFiles& files);
json::Value to_value(const PathRow& row);
// Parses a stored row. Errors: corrupt.
Result<PathRow> path_row(const json::Value& value);
std::string path_key(std::string_view adapter, std::string_view path);

// Returns a row for each path that the definition requires. A path without a stored row starts at
// `now`.
std::vector<PathRow> paths_of(const record::StateReader& view, const AdapterDefinition& definition,
                              WallTime now);
// Returns the row of one path, which must be a path that the definition requires. A path without a
// stored row starts at `now`.
PathRow path_of(const record::StateReader& view, const AdapterDefinition& definition,
                std::string_view path, WallTime now);
// Returns the writes that make the stored rows match the definition. They add missing paths and
// remove obsolete ones.
std::vector<record::Action> path_changes(const record::StateReader& view,
                                         const AdapterDefinition& definition, WallTime now);
record::Action put_path(const PathRow& row);
// Returns the stored rows of an adapter. A delivery worker that is only waiting for a busy exporter
// inherits the exporter's `progressed` time.
std::vector<PathRow> stored_paths(const record::StateReader& view, const std::string& adapter);

// Records that the path has made progress, if its heartbeat is late. Returns whether the row has
// changed.
bool note_progress(PathRow& row, WallTime now);

// Returns the time since the newest arrived heartbeat was sent, or since the path was created if
// none has arrived. Recorded progress counts as a heartbeat.
Millis heartbeat_age(const PathRow& row, WallTime now);
// Returns how long the newest heartbeat took to arrive, or how far a busy path lags. Returns 0 if
// no heartbeat has arrived.
Millis heartbeat_delay(const PathRow& row);
// Returns whether the heartbeat's age exceeds three intervals plus a grace period.
bool is_overdue(const PathRow& row, WallTime now);

}  // namespace mainstay::integration
