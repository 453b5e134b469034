// The command `mainstay upgrade exercise` tests an upgrade from one release to another, and the way
// back, on a temporary cluster.
#include <cmath>

#include "runtime/tool/lab/torture.hpp"
#include "runtime/tool/programs.hpp"

namespace mainstay::tool {

namespace {

struct ExerciseOptions {
  OwnCluster cluster;
  std::string from, to;
  double minutes = 5;
};

Result<int> exercise(const Run& run, const ExerciseOptions& options) {
  TRY_ASSIGN(torture::TortureOptions wanted, torture_of(run, options.cluster));
  TRY_ASSIGN(wanted.other_daemon, find_release(run.world.environment, options.from));
  TRY_ASSIGN(wanted.daemon, find_release(run.world.environment, options.to));
  wanted.length = Millis{std::llround(options.minutes * 60'000)};
  wanted.exercise = true;
  if (run.plan) return print_faults(run, {wanted});
  return run_one_cluster(run, wanted);
}

}  // namespace

void add_exercise_command(CLI::App& upgrade, Run& run) {
  const auto options = std::make_shared<ExerciseOptions>();
  CLI::App* command = upgrade.add_subcommand(
      "exercise",
      "Test an upgrade between two releases on a temporary cluster. The command starts its own "
      "cluster on this machine. While test clients send requests, it upgrades the cluster, rolls "
      "back, upgrades again, finalizes and downgrades. It then injects faults while the nodes run "
      "a mix of both releases. The exit code is 0 only if no client saw a lost or duplicated "
      "write, a wrong result or a rejected request.");
  command
      ->add_option("--from", options->from,
                   "Release to start the test with. Give the path of a `mainstayd` executable, the "
                   "name of an installed release, or `this` for the tool's own release.")
      ->required();
  command->add_option("--to", options->to, "Release to upgrade to, in the same format as --from.")
      ->required();
  command
      ->add_option("--minutes", options->minutes,
                   "Duration of the fault injection phase, in minutes.")
      ->check(CLI::Range(0.1, 20.0))
      ->capture_default_str();
  add_cluster_options(command, options->cluster);
  add_plan(run, command);
  on(run, command, [&run, options] { return exercise(run, *options); });
}

}  // namespace mainstay::tool
