#include "runtime/integration/hub/heartbeat.hpp"

#include <algorithm>

#include "runtime/base/json_fields.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/status/renamed.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr std::int64_t missed_max = 3;
// The time that a heartbeat may be late in addition to `missed_max` intervals, before it counts as
// overdue. It allows for a slow call or commit.
constexpr Millis grace{10'000};

std::vector<std::string> names_of(const AdapterDefinition& definition) {
  std::vector<std::string> names;
  if (definition.source) names.emplace_back(source_path);
  if (definition.exports.empty()) return names;
  names.emplace_back(export_path);
  for (std::size_t number = 0; number < definition.effects.lanes; ++number)
    names.push_back(lane_path(number));
  return names;
}

// Returns the stored row, unless it predates the adapter's last move to this region.
std::optional<Value> current_path(const record::StateReader& view, const std::string& key) {
  if (const record::Revision moved_at = placement::region_role(view).moved_at; moved_at != 0)
    if (const auto stored = view.find_record(hub::paths, key))
      if (stored->revision < moved_at) return std::nullopt;
  return find_value(view, hub::paths, key);
}

void left_files_fields(json::Fields& f, LeftFiles& files) {
  f("count", files.count);
  f("overdue", files.overdue);
  f("names", files.names);
  f("since", files.since);
}

void path_row_fields(json::Fields& f, PathRow& row) {
  f.required("adapter", row.adapter);
  f.required("path", row.path);
  f("every_ms", row.every_ms);
  f("since", row.since);
  f.optional("next", row.next);
  f.optional("sent", row.sent);
  f.optional("arrived", row.arrived);
  f.optional("reached", row.reached);
  f.optional("breaker", row.breaker);
  f.optional("trouble", row.trouble);
  f.when(row.files.count != 0, "files", row.files, left_files_fields);
  f.optional("target", row.target);
  f.optional("progressed", row.progressed);
  f.optional("waiting", row.waiting);
}

}  // namespace

std::string lane_path(std::size_t number) {
  return "lane-" + std::to_string(number);
}

std::string path_key(std::string_view adapter, std::string_view path) {
  return std::string{adapter} + "/" + std::string{path};
}

Value to_value(const LeftFiles& files) {
  return json::write(files, left_files_fields);
}

Value to_value(const PathRow& row) {
  return json::write(row, path_row_fields);
}

Result<PathRow> path_row(const Value& value) {
  return json::read_strictly<PathRow>(value, "a stored adapter heartbeat", path_row_fields);
}

PathRow path_of(const record::StateReader& view, const AdapterDefinition& definition,
                std::string_view path, WallTime now) {
  PathRow row = path_row(current_path(view, path_key(definition.name, path)).value_or(Value{}))
                    .value_or(PathRow{});
  row.adapter = definition.name;
  row.path = path;
  if (path == source_path || path == export_path) row.target = target_of(definition);
  if (row.since.empty()) row.since = time_text(now);
  Millis every = definition.heartbeat;
  if (path == source_path) {
    ASSERT(definition.source);
    // A source's heartbeat is recorded only during a fetch, so it cannot be more frequent than the
    // polls.
    every = std::max(every, definition.source->poll);
  }
  row.every_ms = static_cast<std::uint64_t>(every.count());
  return row;
}

std::vector<PathRow> paths_of(const record::StateReader& view, const AdapterDefinition& definition,
                              WallTime now) {
  std::vector<PathRow> rows;
  for (const std::string& name : names_of(definition))
    rows.push_back(path_of(view, definition, name, now));
  return rows;
}

std::vector<record::Action> path_changes(const record::StateReader& view,
                                         const AdapterDefinition& definition, WallTime now) {
  std::vector<record::Action> actions;
  std::vector<std::string> keys;
  for (const PathRow& row : paths_of(view, definition, now)) {
    keys.push_back(path_key(row.adapter, row.path));
    const auto before = find_value(view, hub::paths, keys.back());
    if (!before || *before != to_value(row)) actions.push_back(put_path(row));
  }
  scan_rows(view, hub::paths, definition.name + "/", [&](std::string_view key, const Value&) {
    if (!std::ranges::contains(keys, key))
      actions.push_back(record::remove_action(hub::paths, std::string{key}));
    return true;
  });
  return actions;
}

record::Action put_path(const PathRow& row) {
  return put_action(hub::paths, path_key(row.adapter, row.path), to_value(row));
}

std::vector<PathRow> stored_paths(const record::StateReader& view, const std::string& adapter) {
  std::vector<PathRow> rows;
  scan_rows(view, hub::paths, adapter + "/", [&rows](std::string_view, const Value& value) {
    if (auto row = path_row(value)) rows.push_back(*std::move(row));
    return true;
  });
  const auto exporter = std::ranges::find(rows, export_path, &PathRow::path);
  for (PathRow& row : rows)
    // A delivery worker with the same `sent` time as the exporter has handled the newest heartbeat
    // that the exporter has passed on. It is only waiting for the exporter, so it inherits the
    // exporter's time of progress.
    if (exporter != rows.end() && row.path != source_path && row.sent == exporter->sent &&
        row.trouble.empty())
      row.progressed = std::max(row.progressed, exporter->progressed);
  return rows;
}

bool note_progress(PathRow& row, WallTime now) {
  // A path that keeps up gets its next heartbeat within 1.5 intervals, and needs no extra write.
  if (heartbeat_age(row, now) < Millis{row.every_ms + row.every_ms / 2}) return false;
  row.progressed = time_text(now);
  return true;
}

Millis heartbeat_age(const PathRow& row, WallTime now) {
  const auto then = time_of(std::max(row.sent.empty() ? row.since : row.sent, row.progressed));
  if (!then || *then >= now) return Millis{0};
  return std::chrono::duration_cast<Millis>(now - *then);
}

Millis heartbeat_delay(const PathRow& row) {
  const auto sent = time_of(row.sent), arrived = time_of(std::max(row.arrived, row.progressed));
  if (!sent || !arrived || *arrived < *sent) return Millis{0};
  return std::chrono::duration_cast<Millis>(*arrived - *sent);
}

bool is_overdue(const PathRow& row, WallTime now) {
  const Millis every{static_cast<std::int64_t>(row.every_ms)};
  return heartbeat_age(row, now) > missed_max * every + grace;
}

}  // namespace mainstay::integration
