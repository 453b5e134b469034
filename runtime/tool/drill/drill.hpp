// The code that all `mainstay drill` commands share. A drill tests a recovery procedure. It always
// ends with a report, even if a step fails. The code calls a report that is saved in the backup
// repository "evidence".
#pragma once

#include <chrono>
#include <string>

#include "runtime/tool/restore/restore_source.hpp"

namespace mainstay::tool {

// The options of a drill that restores from a backup repository.
struct DrillOptions {
  RestoreSource source;
  std::string scratch;
  bool evidence = false;  // If true, the report is saved in the repository.
  // The configuration file of the node whose certificate signs the report, or "" for an unsigned
  // report.
  std::string configuration;
};
void add_drill_options(CLI::App* command, DrillOptions& options);

// Adds the options for a drill on a running cluster, which needs a repository only to save its
// report.
void add_evidence_options(CLI::App* command, DrillOptions& options);
// Checks that the report can be signed and that the repository holds the cluster's backups. Call it
// before a drill on a running cluster starts.
Result<void> prepare_evidence(Run& run, DrillOptions& options);
// Declares the collection `probes`, which holds the drills' test records, unless it exists. In a
// pair of regions, only the primary can do that.
Result<void> declare_probes(Run& run);

// The result of a drill. If the drill failed, `figures` holds the measurements up to the failure.
struct Drilled {
  json::Value figures = json::Value::object();
  std::string problem;  // The reason for the failure, or "" if the drill passed.
};
// Prints the result as {"at":…,"<name>":figures,"passed":…,"problem":…} with --json, and otherwise
// as `text` or the failure. Saves the report if `options.evidence` is set. Returns the exit code,
// which is 0 if the drill passed and 1 otherwise. Fails only if the report cannot be saved.
Result<int> end_drill(const Run& run, const DrillOptions& options, const std::string& name,
                      WallTime began, const Drilled& drilled, const std::string& text);
// Reports a drill that the error `why` has stopped. `invalid_argument` and `storage_full` do not
// indicate a problem with the backups, so they are returned as errors instead.
Result<int> end_drill(const Run& run, const DrillOptions& options, const std::string& name,
                      WallTime began, const Error& why);

// Returns a duration in seconds as a JSON number with one decimal place, such as 12.3.
json::Value seconds_value(std::chrono::duration<double> time);

// The collection to which drills write their test records.
inline constexpr const char* probes = "drill-probes";

void add_moment_drill(CLI::App& drill, Run& run);
void add_record_drill(CLI::App& drill, Run& run);
void add_region_drill(CLI::App& drill, Run& run);
void add_site_drill(CLI::App& drill, Run& run);
void add_zone_drill(CLI::App& drill, Run& run);

}  // namespace mainstay::tool
