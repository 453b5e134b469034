// The command line of the program `mainstay-torture`. The tool has the same options, so that it
// can document, complete and check them without that program.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// The options that `mainstay torture` and `mainstay upgrade exercise` share.
struct OwnCluster {
  std::uint64_t seed = 0;  // The value 0 selects a random seed.
  std::string directory;   // If this is empty, the run uses torture-SEED in the current directory.
  // The minimum percentage of requests that must get a response within one second.
  double in_time = 99.0;
  bool loopback = false;
};

struct TortureArguments {
  OwnCluster cluster;
  double minutes = 10;
  std::uint32_t nodes = 0;  // The value 0 selects the default for the cluster layout.
  bool zones = false, regions = false;
  std::uint64_t replay = 0;
  std::string daemon, other_daemon;
  std::vector<std::string> faults;
  // Counts a write that was never sent as acknowledged, to prove that the test can fail.
  bool lost_write = false;
  // The maximum time for which one test cluster runs. The nodes keep the outcome of each write for
  // two days, so their data grows throughout a run. One of the test cluster's disks is in memory,
  // so that growth uses up memory. A longer run is therefore split over several clusters that run
  // one after another.
  double one_cluster_minutes = 20;
};

struct ExerciseArguments {
  OwnCluster cluster;
  std::string from, to;
  double minutes = 5;
};

// These two functions add the options of `mainstay torture` and of `mainstay upgrade exercise` to
// `command`. Parsing stores their values in `given`.
void add_torture_options(CLI::App* command, Run& run, TortureArguments& given);
void add_exercise_options(CLI::App* command, Run& run, ExerciseArguments& given);

}  // namespace mainstay::tool
