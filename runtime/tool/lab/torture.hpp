// What commands share that start a cluster of their own for faults.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"
#include "runtime/torture/torture.hpp"

namespace mainstay::tool {

struct OwnCluster {
  std::uint64_t seed = 0;  // 0: chance
  std::string directory;   // "": torture-SEED, here
  double in_time = 99.0;
  bool loopback = false;
};
void add_cluster_options(CLI::App* command, OwnCluster& options);

// What they ask for, with this installation's tool and hook. Errors: internal.
Result<torture::TortureOptions> torture_of(const Run& run, const OwnCluster& options);

// What would be done in these clusters, and nothing else. The exit code.
int tell_faults(const Run& run, const std::vector<torture::TortureOptions>& clusters);

// Runs it, and prints its verdict; Ctrl-C ends it early. The exit code. Errors: already_exists; it
// could not begin.
Result<int> run_one_cluster(const Run& run, const torture::TortureOptions& wanted);

void add_exercise_command(CLI::App& upgrade, Run& run);

}  // namespace mainstay::tool
