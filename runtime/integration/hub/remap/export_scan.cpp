#include "runtime/integration/hub/remap/export_scan.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/outbound/export_remap.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/remap/edits.hpp"
#include "runtime/integration/hub/remap/remap_run.hpp"

namespace mainstay::integration {

namespace {

constexpr std::size_t remapped_per_step_max = 200;
constexpr Millis remap_poll_interval{500};

// Returns the exported collections that the remap covers, and records their mappings.
std::set<std::string> select_collections(const AdapterDefinition& definition, RemapRun& run) {
  const std::string asked = run.argument("collection");
  std::set<std::string> collections;
  for (const ExportDefinition& one : definition.exports) {
    if (!asked.empty() && one.collection != asked) continue;
    collections.insert(one.collection);
    run.add_mapping(*one.mapping);
  }
  return collections;
}

bool is_new_operation(const record::Action& action) {
  return action.collection == hub::effects && action.kind == record::ActionKind::put;
}

void note_export(RemapRun& run, const RecordVersion& version, ExportRemap result) {
  if (result.outcome != ExportRemapOutcome::skipped) run.count("out", "records");
  static const std::map<ExportRemapOutcome, const char*> names{
      {ExportRemapOutcome::changed, "changed"},
      {ExportRemapOutcome::finished, "finished"},
      {ExportRemapOutcome::held, "held"},
      {ExportRemapOutcome::open_rest, "closed_short"}};
  const auto name = names.find(result.outcome);
  if (name == names.end()) return;
  RemapFinding finding{name->second, version.collection, version.key, std::move(result.reason)};
  if (!result.differences.empty() && !result.differences.front().sent.is(json::Type::null)) {
    finding.before = std::move(result.differences.front().sent);
    finding.after = std::move(result.differences.front().now);
  }
  run.add("out", std::move(finding));
}

}  // namespace

bool stays_finished(const record::StateReader& view, const RecordVersion& before,
                    const RecordVersion& after) {
  return is_finished_document(view, before) && is_finished_document(view, after);
}

bool corrects_finished_document(const record::StateReader& view, const RecordVersion& version) {
  return is_written_by_remap(version.record) &&
         stays_finished(view, version_before(view, version).value_or(version), version);
}

// Compares the next records of the collection in the progress field "range", and moves on to the
// next collection after the last record.
void Exporter::remap_records(const record::StateReader& view, RemapRun& run,
                             std::vector<record::Action>& actions) {
  const std::set<std::string> collections = select_collections(definition_, run);
  if (collections.empty())
    return run.fail(fmt::format("adapter '{}' does not export the collection '{}'", epoch_.adapter,
                                run.argument("collection")));
  if (run.text("range").empty()) {
    run.enter("exports");
    run.set("range", *collections.begin());
  }
  const std::string collection = run.text("range");
  std::size_t examined = 0;
  bool is_complete = true;
  view.scan_records(
      collection, "", run.text("position"), [&](std::string_view key, const record::Record& row) {
        // A version that the change feed has not delivered yet must take that way first.
        is_complete = row.revision <= cursor_.revision && examined < remapped_per_step_max &&
                      actions.size() < commit_actions_max / 2;
        if (!is_complete) return false;
        ++examined;
        const RecordVersion version{collection, std::string{key}, row};
        if (!row.tombstone) note_export(run, version, remap(view, version, actions));
        run.set("position", version.key);
        return true;
      });
  run.set("read", run.number("read") + examined);
  if (!is_complete) return;
  const auto next = collections.upper_bound(collection);
  if (next == collections.end()) return run.finish();
  run.set("range", *next);
  run.set("position", "");
}

// The progress is written after the operations. If it is lost, the next worker finds that these
// operations exist.
Result<Step> Exporter::remap_step() {
  if (port_.monotonic() < next_remap_) return Step::idle;
  std::vector<record::Action> actions;
  {
    TRY_ASSIGN(const auto view, port_.view());
    auto command = find_command(*view, epoch_, {remap_exports_command});
    if (!command && !definition_.source) command = find_command(*view, epoch_, {remap_command});
    if (!command || RemapRun{*command}.is_early(port_.wall())) {
      next_remap_ = port_.monotonic() + remap_poll_interval;
      return Step::idle;
    }
    RemapRun run{*std::move(command)};
    if (const std::string type = run.argument("type"); !type.empty())
      run.fail(fmt::format("adapter '{}' has no message type '{}'", epoch_.adapter, type));
    else if (run.resume(definition_))
      remap_records(*view, run, actions);
    if (run.is_dry()) actions.clear();
    counts_.intents += static_cast<std::uint64_t>(std::ranges::count_if(actions, is_new_operation));
    std::ranges::move(run.save(), std::back_inserter(actions));
  }
  return write(std::move(actions), false);
}

}  // namespace mainstay::integration
