// Code shared by the commands that start a temporary cluster and inject faults into it: `mainstay
// torture` and `mainstay upgrade exercise`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/lab/torture/torture.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// The command-line options that `mainstay torture` and `mainstay upgrade exercise` share.
struct OwnCluster {
  std::uint64_t seed = 0;  // The value 0 selects a random seed.
  std::string directory;   // If this is empty, the run uses torture-SEED in the current directory.
  // The minimum percentage of requests that must get a response within one second.
  double in_time = 99.0;
  bool loopback = false;
};
void add_cluster_options(CLI::App* command, OwnCluster& options);

// Converts the command-line options to the options of a run. The run uses the tool and the fault
// injection library of this installation. Fails with `internal` if the tool's own path is unknown.
Result<torture::TortureOptions> torture_of(const Run& run, const OwnCluster& options);

// Prints the faults that would be injected into these clusters, without starting them. Returns the
// exit code.
int print_faults(const Run& run, const std::vector<torture::TortureOptions>& clusters);

// Runs the test on one cluster, prints the verdict and returns the exit code. Ctrl-C ends the run
// early. Fails with `already_exists` if the directory exists, or with the error that kept the run
// from starting.
Result<int> run_one_cluster(const Run& run, const torture::TortureOptions& wanted);

void add_exercise_command(CLI::App& upgrade, Run& run);

}  // namespace mainstay::tool
