// The test itself is torture::run_torture(), and its result is the "verdict". This file converts
// the command line to that function's settings (torture::TortureOptions, usually named `wanted`).
// A short test runs in this process. A long test is split over several clusters, each of which runs
// in a child process.
#include "runtime/lab/commands.hpp"

#include <atomic>
#include <cmath>
#include <csignal>
#include <filesystem>
#include <ostream>

#include <fmt/format.h>

#include "runtime/lab/torture/report.hpp"
#include "runtime/lab/torture/torture.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/process.hpp"
#include "runtime/tool/programs.hpp"

namespace mainstay::lab {

namespace {

namespace fs = std::filesystem;
using tool::number;
using tool::Run;
using tool::text;

constexpr int not_passed = 1;

constexpr Millis cleans_up_within{90'000};
constexpr std::uint64_t verdict_bytes_max = 64ULL << 20U;

std::atomic<bool> interrupted{false};
static_assert(std::atomic<bool>::is_always_lock_free, "set by a signal handler");

// The first Ctrl-C ends the run and lets it clean up. A second Ctrl-C ends the process at once.
void on_interrupt(int signal_number) {
  interrupted = true;
  std::signal(signal_number, SIG_DFL);
}

Millis minutes(double count) {
  return Millis{std::llround(count * 60'000)};
}

// Returns an unused directory name for this seed, so that repeating a failed run does not overwrite
// its files.
fs::path new_directory(std::uint64_t seed) {
  const std::string name = fmt::format("torture-{}", seed);
  fs::path found = name;
  for (int number = 2; fs::exists(found); ++number) found = fmt::format("{}-{}", name, number);
  return found;
}

// Splits a run into equal parts that last at most `longest`. Each part is a cluster with its own
// seed, directory and report.
std::vector<torture::TortureOptions> clusters_of(const torture::TortureOptions& whole,
                                                 Millis longest) {
  const auto count = (whole.length + longest - Millis{1}) / longest;
  if (count <= 1) return {whole};
  std::vector<torture::TortureOptions> clusters;
  for (std::int64_t i = 0; i < count; ++i) {
    torture::TortureOptions& one = clusters.emplace_back(whole);
    one.length = whole.length / count;
    one.seed = whole.seed + static_cast<std::uint64_t>(i);
    one.directory = whole.directory / std::to_string(one.seed);
  }
  return clusters;
}

// Runs one of the clusters into which a long test is split, and returns its verdict (the content of
// torture.json). Running a test changes the state of the process, so the cluster runs in a child
// process, which is another `mainstay-torture`. The child's output goes to a .txt file next to the
// cluster's directory.
Result<json::Value> run_apart(const torture::TortureOptions& one) {
  const fs::path output_file = one.directory.string() + ".txt";
  sys::Command command;
  const double length = static_cast<double>(one.length.count()) / 60'000;
  command.words = {one.program.string()};
  const auto add = [&command](const char* option, const auto& value) {
    command.words.emplace_back(option);
    command.words.push_back(fmt::format("{}", value));
  };
  add("--minutes", length);
  add("--seed", one.seed);
  add("--directory", one.directory.string());
  add("--in-time", one.percent_in_time_min);
  add("--daemon", one.daemon.string());
  for (std::string& word : torture::layout_words(one)) command.words.push_back(std::move(word));
  if (!one.other_daemon.empty()) add("--other-daemon", one.other_daemon.string());
  for (const torture::FaultKind kind : one.only) add("--fault", torture::option_value_of(kind));
  if (one.loopback) command.words.emplace_back("--loopback");
  if (one.plant_lost_write) command.words.emplace_back("--plant-lost-write");
  command.output = output_file.string();
  TRY_ASSIGN(sys::Process process, sys::Process::start(command));
  while (!interrupted && !process.wait(Millis{200})) {
  }
  if (interrupted) {
    process.signal(SIGINT);
    process.wait(cleans_up_within);
  }
  const auto verdict = sys::read_file(one.directory / "torture.json", verdict_bytes_max);
  if (!verdict)
    return fail(Errc::unavailable,
                "the test ended before it could report a pass or a failure. See its output in " +
                    output_file.string());
  return json::parse(*verdict);
}

json::Value no_verdict(const torture::TortureOptions& one, const Error& error) {
  return json::Value::object({{"passed", json::Value::boolean(false)},
                              {"seed", number(one.seed)},
                              {"error", text(error.message)}});
}

// Checks that the run's directory is unused, installs the signal handlers and prints the seed.
Result<void> begin_run(const Run& run, const torture::TortureOptions& wanted) {
  if (fs::exists(wanted.directory))
    return fail(Errc::already_exists,
                wanted.directory.string() + " already exists. Choose another --directory");
  std::signal(SIGINT, on_interrupt);
  std::signal(SIGTERM, on_interrupt);
  run.world.err << "seed " << wanted.seed << ", in " << wanted.directory.string() << "\n";
  return {};
}

// Runs the clusters of a split run one after another, and reports their combined verdict.
Result<int> torture_several(const Run& run, const torture::TortureOptions& wanted,
                            const std::vector<torture::TortureOptions>& clusters) {
  std::error_code error;
  fs::create_directories(wanted.directory, error);
  if (error) return fail(Errc::io_error, wanted.directory.string() + ": " + error.message());
  json::Array verdicts;
  std::size_t passed = 0;
  for (const torture::TortureOptions& one : clusters) {
    if (interrupted) break;
    auto judged = run_apart(one);
    json::Value verdict = judged ? std::move(*judged) : no_verdict(one, judged.error());
    const json::Value* good = verdict.find("passed");
    if (good != nullptr && *good == json::Value::boolean(true)) ++passed;
    run.world.err << torture::verdict_line(verdict) << std::endl;
    verdicts.push_back(std::move(verdict));
  }
  const bool all = passed == clusters.size();
  const std::string summary = torture::summary_text(verdicts);
  tool::print(run,
              json::Value::object({{"passed", json::Value::boolean(all)},
                                   {"clusters", json::Value::array(std::move(verdicts))}}),
              fmt::format("mainstay torture {}: {}\n{} of {} clusters passed; their reports: {}",
                          run.version, all ? "PASS" : (interrupted ? "INTERRUPTED" : "FAIL"),
                          passed, clusters.size(), wanted.directory.string()));
  TRY(sys::write_file_durably(wanted.directory / "summary.md", summary));
  return all ? 0 : not_passed;
}

Result<torture::FaultKind> fault_named(const std::string& name, torture::Layout layout) {
  std::vector<std::string> names;
  for (const torture::FaultKind kind : torture::kinds_of(layout)) {
    names.push_back(torture::option_value_of(kind));
    if (name == names.back() || name == to_string(kind)) return kind;
  }
  return fail(Errc::invalid_argument, fmt::format("there is no fault '{}'. --fault accepts: {}",
                                                  name, fmt::join(names, ", ")));
}

void choose_layout(const tool::TortureArguments& options, torture::TortureOptions& wanted) {
  if (options.zones) {
    wanted.layout = torture::Layout::zones;
    wanted.nodes = 5;
  } else if (options.regions) {
    wanted.layout = torture::Layout::regions;
    wanted.nodes = 6;
  }
  if (options.nodes != 0) wanted.nodes = options.nodes;
}

// Converts the shared options to those of a run, which uses the tool and the fault injection
// library of this installation.
Result<torture::TortureOptions> torture_of(const Run& run, const tool::OwnCluster& options) {
  torture::TortureOptions wanted;
  TRY_ASSIGN(wanted.program, tool::this_program());
  const fs::path bin = wanted.program.parent_path();
  wanted.tool = bin / "mainstay";
  for (const char* lib : {"lib", MAINSTAY_LIBDIR})
    if (const fs::path hook = bin.parent_path() / lib / "mainstay/mainstay_torture_hook.so";
        fs::exists(hook))
      wanted.hook = hook;
  wanted.version = run.version;
  wanted.seed = options.seed != 0 ? options.seed : 1 + run.world.random.next() % 1'000'000'000;
  wanted.loopback = options.loopback;
  wanted.percent_in_time_min = options.in_time;
  wanted.directory = fs::absolute(options.directory.empty() ? new_directory(wanted.seed)
                                                            : fs::path{options.directory});
  return wanted;
}

// Prints the faults that would be injected into these clusters, without starting them.
int print_faults(const Run& run, const std::vector<torture::TortureOptions>& clusters) {
  const std::uint64_t seed = clusters.front().seed;
  json::Array faults;
  std::string lines = fmt::format("seed {}", seed);
  for (const torture::TortureOptions& one : clusters) {
    if (one.seed != seed) lines += fmt::format("\nthen another cluster, seed {}", one.seed);
    for (const torture::Fault& fault : torture::plan_of(one)) {
      faults.push_back(text(torture::to_string(fault)));
      lines.append("\n").append(torture::to_string(fault));
    }
  }
  return tool::print(run,
                     json::Value::object({{"seed", number(seed)},
                                          {"faults", json::Value::array(std::move(faults))}}),
                     lines);
}

// Runs the test on one cluster, and prints the verdict.
Result<int> run_one_cluster(const Run& run, const torture::TortureOptions& wanted) {
  TRY(begin_run(run, wanted));
  const auto outcome = torture::run_torture(
      wanted, interrupted, [&run](const std::string& line) { run.world.err << line << std::endl; });
  if (!outcome) return fail(outcome.error().code, outcome.error().message);
  if (run.json)
    run.world.out << json::to_text(torture::verdict_document(*outcome)) << "\n";
  else
    run.world.out << torture::verdict_text(*outcome);
  return outcome->passed() ? 0 : not_passed;
}

}  // namespace

Result<int> run_test(const tool::Run& run, const tool::TortureArguments& options) {
  tool::OwnCluster cluster = options.cluster;
  if (options.replay != 0) cluster.seed = options.replay;
  TRY_ASSIGN(torture::TortureOptions wanted, torture_of(run, cluster));
  TRY_ASSIGN(wanted.daemon, tool::find_daemon(run.world.environment, options.daemon));
  if (!options.other_daemon.empty()) {
    TRY_ASSIGN(wanted.other_daemon,
               tool::find_release(run.world.environment, options.other_daemon));
  }
  choose_layout(options, wanted);
  for (const std::string& name : options.faults) {
    TRY_ASSIGN(wanted.only.emplace_back(), fault_named(name, wanted.layout));
  }
  wanted.length = minutes(options.minutes);
  wanted.plant_lost_write = options.lost_write;
  const auto clusters = clusters_of(wanted, minutes(options.one_cluster_minutes));
  if (run.plan) return print_faults(run, clusters);
  if (clusters.size() == 1) return run_one_cluster(run, wanted);
  TRY(begin_run(run, wanted));
  return torture_several(run, wanted, clusters);
}

Result<int> run_exercise(const tool::Run& run, const tool::ExerciseArguments& options) {
  TRY_ASSIGN(torture::TortureOptions wanted, torture_of(run, options.cluster));
  TRY_ASSIGN(wanted.other_daemon, tool::find_release(run.world.environment, options.from));
  TRY_ASSIGN(wanted.daemon, tool::find_release(run.world.environment, options.to));
  wanted.length = minutes(options.minutes);
  wanted.exercise = true;
  if (run.plan) return print_faults(run, {wanted});
  return run_one_cluster(run, wanted);
}

}  // namespace mainstay::lab
