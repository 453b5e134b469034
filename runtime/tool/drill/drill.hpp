// What the drills share: a drill is made to the end whatever goes wrong, and tells what came of it.
#pragma once

#include <chrono>
#include <string>

#include "runtime/tool/restore/restore_source.hpp"

namespace mainstay::tool {

// Of a drill that takes everything from a repository.
struct DrillOptions {
  RestoreSource source;
  std::string scratch;
  bool evidence = false;      // is kept there
  std::string configuration;  // of the node that signs it; "": nobody does
};
void add_drill_options(CLI::App* command, DrillOptions& options);

// For a drill on a running cluster, which needs a repository only to save its report.
void add_evidence_options(CLI::App* command, DrillOptions& options);
// Call it before such a drill starts. Errors: the report could not be signed or saved.
Result<void> prepare_evidence(Run& run, DrillOptions& options);
// Declares the collection of test records unless it exists. Of two regions, only the primary can.
Result<void> declare_probes(Run& run);

// What came of a drill; `figures` also of one that failed, as far as it came.
struct Drilled {
  json::Value figures = json::Value::object();
  std::string problem;  // "": it has passed
};
// Prints {"at":…,"<name>":figures,"passed":…,"problem":…}, or `text`, and keeps it as evidence if
// that is wanted. Exit code 0 or 1. Errors: the evidence cannot be kept.
Result<int> end_drill(const Run& run, const DrillOptions& options, const std::string& name,
                      WallTime began, const Drilled& drilled, const std::string& text);
// Of one that had to stop. Errors: `why`, where it says nothing of the backups.
Result<int> end_drill(const Run& run, const DrillOptions& options, const std::string& name,
                      WallTime began, const Error& why);

// "12.3" of a JSON document.
json::Value seconds_value(std::chrono::duration<double> time);

inline constexpr const char* probes = "drill-probes";  // the collection that drills write into

void add_moment_drill(CLI::App& drill, Run& run);
void add_record_drill(CLI::App& drill, Run& run);
void add_region_drill(CLI::App& drill, Run& run);
void add_site_drill(CLI::App& drill, Run& run);
void add_zone_drill(CLI::App& drill, Run& run);

}  // namespace mainstay::tool
