// upgrade exercise: a cluster of its own goes from one release to another and back.
#include <cmath>

#include "runtime/tool/programs.hpp"
#include "runtime/tool/torture.hpp"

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
  if (run.plan) return tell_faults(run, {wanted});
  return run_one_cluster(run, wanted);
}

}  // namespace

void add_exercise_command(CLI::App& upgrade, Run& run) {
  const auto options = std::make_shared<ExerciseOptions>();
  CLI::App* command = upgrade.add_subcommand(
      "exercise",
      "Start a cluster of its own on this machine, take it from one release to another, back and "
      "over again under load, finalize and downgrade it, then mix them under faults; exit code 0 "
      "only if no client saw anything lost, doubled, different or refused");
  command
      ->add_option("--from", options->from,
                   "A mainstayd, the name of an installed release, or the word this.")
      ->required();
  command->add_option("--to", options->to, "The same, of the other release.")->required();
  command->add_option("--minutes", options->minutes, "How long the faults last.")
      ->check(CLI::Range(0.1, 20.0))
      ->capture_default_str();
  add_cluster_options(command, options->cluster);
  add_plan(run, command);
  on(run, command, [&run, options] { return exercise(run, *options); });
}

}  // namespace mainstay::tool
