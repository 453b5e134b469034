// Runs one torture test. It starts a Lab of real nodes, sends load to every node, injects the
// planned faults, and then checks the results.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/lab/torture/report.hpp"

namespace mainstay::torture {

struct TortureOptions {
  std::uint64_t seed = 1;
  std::uint32_t nodes = 3;
  Millis length{600'000};  // The duration of the load.
  // The directory must not exist yet. The report and the logs are always kept there, and the nodes'
  // data only if the test fails.
  std::filesystem::path directory;
  // The paths of this program, of `mainstay`, of mainstayd, and of the library that is preloaded
  // into the nodes to inject disk and clock faults.
  std::filesystem::path program, tool, daemon, hook;
  // The mainstayd of another release, or empty. A node that a fault ends may restart with it. At
  // the end, all nodes run `daemon`.
  std::filesystem::path other_daemon;
  // Run an upgrade exercise. Before any fault, all nodes switch from `other_daemon` to `daemon`,
  // back, and forward again. If `daemon` supports a higher cluster version, the version is then
  // raised and lowered, and the nodes switch back and forward once more. `length` covers only the
  // phase with faults.
  bool exercise = false;
  std::vector<FaultKind> only;       // The kinds of fault to inject. If empty, all are used.
  Layout layout = Layout::one_site;  // With regions, `nodes` is the total of both.
  // The release of this program, for the report.
  std::string version;
  // Use the loopback interface instead of simulated hosts. Network faults are then skipped.
  bool loopback = false;
  // Count a write that was never sent as acknowledged, to prove that the test can fail.
  bool plant_lost_write = false;
  // The required percentage of timely responses while a quorum was running.
  double percent_in_time_min = 99.0;
  // The longest allowed time without an acknowledged write while a quorum was running.
  Millis gap_max{5000};
};

// Returns the planned faults. In an exercise, their times count from the end of the upgrade steps.
std::vector<Fault> plan_of(const TortureOptions& options);

// Returns the value of --fault for this kind, such as "clock-jump".
std::string option_value_of(FaultKind kind);

// Returns the options of `mainstay torture` that select the run's nodes and their layout.
std::vector<std::string> layout_words(const TortureOptions& options);

// Runs the test, and writes report.html, torture.json and summary.md into the directory. No child
// process, namespace or mount remains afterwards. Setting `interrupted` ends the run within
// seconds. `report_progress` receives a progress message at each step. The calling process must
// have only one thread. Fails if the run cannot start.
Result<Outcome> run_torture(const TortureOptions& options, const std::atomic<bool>& interrupted,
                            const std::function<void(const std::string&)>& report_progress);

}  // namespace mainstay::torture
