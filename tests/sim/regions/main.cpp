// The mainstay-region-sim program. It simulates two regions in virtual time for many seeds, and
// prints a summary. For a failing seed, it prints the command that replays the seed.
#include <chrono>
#include <csignal>
#include <iostream>

#include <CLI/CLI.hpp>
#include <unistd.h>

#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "tests/sim/regions/run.hpp"

namespace {

using namespace mainstay;
using namespace mainstay::sim::regions;

std::string replay_line;  // The message that shows how to replay the running seed.

// A failed assertion ends the process, so its seed must be printed here.
void on_abort(int) {
  std::_Exit(::write(STDERR_FILENO, replay_line.data(), replay_line.size()) < 0 ? 3 : 2);
}

int run_seeds(std::uint64_t first, std::uint64_t seeds, const RunOptions& options) {
  const auto begun = std::chrono::steady_clock::now();
  std::uint64_t failures = 0;
  Tally total;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    replay_line = fmt::format("  replay: mainstay-region-sim --replay {} --storm {}\n", seed,
                              options.storm / std::chrono::seconds{1});
    const RunResult result = run_seed(seed, options);
    for (const auto& [event, count] : result.tally) total[event] += count;
    if (!result.failure) continue;
    ++failures;
    std::cout << "seed " << seed << " FAILED: " << *result.failure << "\n"
              << replay_line << std::flush;
  }
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
  std::cout << seeds << " seeds, " << failures << " failed";
  for (const auto& [event, count] : total) std::cout << ", " << count << " " << event;
  std::cout << fmt::format("; {:.1f} s, {:.1f} seeds/s\n", took.count(),
                           static_cast<double>(seeds) / took.count());
  return failures == 0 ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app{"Runs two simulated regions: real state machines, links and hub workers."};
  RunOptions options;
  std::uint64_t seeds = 1'000;
  std::uint64_t first = 1;
  std::uint64_t replay = 0;
  std::int64_t storm = options.storm / std::chrono::seconds{1};
  app.add_option("--seeds", seeds, "how many seeds to run")->capture_default_str();
  app.add_option("--first", first, "the first seed")->capture_default_str();
  app.add_option("--storm", storm, "simulated seconds with faults in each run")
      ->check(CLI::Range(10, 600))
      ->capture_default_str();
  app.add_option("--replay", replay, "run this one seed and print what happens");
#ifdef MAINSTAY_MUTANTS
  std::string mutant;
  app.add_option("--mutant", mutant, "switch this planted bug on");
#endif
  CLI11_PARSE(app, argc, argv);
#ifdef MAINSTAY_MUTANTS
  active_mutant = mutant.c_str();
#endif
  start_logging({LogLevel::error, false});
  std::signal(SIGABRT, on_abort);
  options.storm = std::chrono::seconds{storm};
  if (replay == 0) return run_seeds(first, seeds, options);
  options.transcript = &std::cout;
  return run_seeds(replay, 1, options);
}
