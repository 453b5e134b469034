#include "runtime/tool/lab/torture_arguments.hpp"

namespace mainstay::tool {

namespace {

void add_own_cluster_options(CLI::App* command, OwnCluster& given) {
  command
      ->add_option("--seed", given.seed,
                   "Random seed that determines which faults are injected. Default: a random seed.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000'000'000}));
  command->add_option("--directory", given.directory,
                      "Write the report and logs to this directory. Default: `torture-SEED` in the "
                      "current directory.");
  command
      ->add_option("--in-time", given.in_time,
                   "Minimum percentage of requests that must get a response within one second for "
                   "the test to pass.")
      ->check(CLI::Range(0.0, 100.0))
      ->capture_default_str();
  command->add_flag("--loopback", given.loopback,
                    "Run all nodes on the loopback interface. Use this option where network "
                    "namespaces are not permitted.");
}

}  // namespace

void add_torture_options(CLI::App* command, Run& run, TortureArguments& given) {
  command
      ->add_option("--minutes", given.minutes,
                   "Duration of the test in minutes. A test longer than 20 minutes is split over "
                   "several temporary clusters, one after another.")
      ->check(CLI::Range(0.1, 100'000.0))
      ->capture_default_str();
  command
      ->add_option("--nodes", given.nodes,
                   "Number of nodes in the temporary cluster. Default: 3, or 5 with --zones.")
      ->check(CLI::IsMember({3U, 5U}));
  command
      ->add_option("--replay", given.replay,
                   "Seed of an earlier run whose faults you want to repeat. Use the same --nodes "
                   "and --minutes as in that run.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000'000'000}));
  command->add_option(
      "--other-daemon", given.other_daemon,
      "Test a cluster that runs two releases. Give the second release as a `mainstayd` executable "
      "or the name of an installed release. After a fault, a node may restart with the second "
      "release. All nodes return to the current release at the end.");
  command
      ->add_flag("--zones", given.zones,
                 "Spread the cluster over three zones with network delays between them. Kill whole "
                 "zones and cut the links between them.")
      ->excludes("--other-daemon");
  command
      ->add_flag("--regions", given.regions,
                 "Test two regions of three nodes each, which are 80 ms apart. Cut their link, "
                 "kill whole regions, and run hand-overs and take-overs.")
      ->excludes("--other-daemon", "--zones", "--nodes");
  command
      ->add_option(
          "--fault", given.faults,
          "Inject only this kind of fault, for example `clock-jump` or `rollback`. You can "
          "repeat this option.")
      ->delimiter(',');
  add_own_cluster_options(command, given.cluster);
  add_plan(run, command);
  // These hidden options are for tests and for the parts of a long run.
  command->add_option("--daemon", given.daemon)->group("");
  command->add_flag("--plant-lost-write", given.lost_write)->group("");
  command->add_option("--one-cluster-minutes", given.one_cluster_minutes)->group("");
}

void add_exercise_options(CLI::App* command, Run& run, ExerciseArguments& given) {
  command
      ->add_option("--from", given.from,
                   "Release to start the test with. Give the path of a `mainstayd` executable, the "
                   "name of an installed release, or `this` for the tool's own release.")
      ->required();
  command->add_option("--to", given.to, "Release to upgrade to, in the same format as --from.")
      ->required();
  command
      ->add_option("--minutes", given.minutes, "Duration of the fault injection phase, in minutes.")
      ->check(CLI::Range(0.1, 20.0))
      ->capture_default_str();
  add_own_cluster_options(command, given.cluster);
  add_plan(run, command);
}

}  // namespace mainstay::tool
