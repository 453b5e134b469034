// The command `mainstay torture` runs a temporary cluster under load and injected faults, and
// checks that Mainstay's guarantees hold.
//
// The test itself is torture::run_torture(), and its result is the "verdict". This file converts
// the command line (TortureOptions) to that function's settings (torture::TortureOptions, usually
// named `wanted`). A short test runs in this process. A long test is split over several clusters,
// each of which runs in a child process.
#include <atomic>
#include <cmath>
#include <csignal>
#include <filesystem>
#include <ostream>

#include <fmt/format.h>

#include "runtime/lab/torture/accounts.hpp"
#include "runtime/lab/torture/open_image.hpp"
#include "runtime/lab/torture/report.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/process.hpp"
#include "runtime/tool/lab/torture.hpp"
#include "runtime/tool/programs.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr int not_passed = 1;

// The maximum time for which one test cluster runs. The nodes keep the outcome of each write for
// two days, so their data grows throughout a run. One of the test cluster's disks is in memory, so
// that growth uses up memory. A longer run is therefore split over several clusters that run one
// after another.
constexpr double one_cluster_minutes_max = 20;
constexpr Millis cleans_up_within{90'000};
constexpr std::uint64_t verdict_bytes_max = 64ULL << 20U;

std::atomic<bool> interrupted{false};
static_assert(std::atomic<bool>::is_always_lock_free, "set by a signal handler");

// The first Ctrl-C ends the run and lets it clean up. A second Ctrl-C ends the process at once.
void on_interrupt(int number) {
  interrupted = true;
  std::signal(number, SIG_DFL);
}

struct TortureOptions {
  OwnCluster cluster;
  double minutes = 10;
  std::uint32_t nodes = 0;  // The value 0 selects the default for the cluster layout.
  bool zones = false, regions = false;
  std::uint64_t replay = 0;
  std::string daemon, other_daemon, image;
  std::vector<std::string> faults;
  std::uint32_t image_node = 0;
  // Counts a write that was never sent as acknowledged, to prove that the test can fail.
  bool lost_write = false;
  // Runs this process as the test's worker program instead of starting a test.
  bool serves_accounts = false;
  double one_cluster_minutes = one_cluster_minutes_max;
};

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

// Opens and verifies a copy of a node's data directory (an "image"), and prints the result. A run
// does this in a child process.
Result<int> open_one_image(const Run& run, const TortureOptions& options) {
  TRY_ASSIGN(const torture::Opened opened, torture::open_image(options.image, options.image_node));
  run.world.out << torture::to_line(opened) << "\n";
  return 0;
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
// process, which is another `mainstay torture`. The child's output goes to a .txt file next to the
// cluster's directory.
Result<json::Value> run_apart(const torture::TortureOptions& one) {
  const fs::path output_file = one.directory.string() + ".txt";
  torture::Command command;
  command.words = {
      one.tool.string(), "torture",
      "--minutes",       fmt::format("{}", static_cast<double>(one.length.count()) / 60'000),
      "--seed",          std::to_string(one.seed),
      "--directory",     one.directory.string(),
      "--in-time",       fmt::format("{}", one.percent_in_time_min),
      "--daemon",        one.daemon.string()};
  for (std::string& word : torture::layout_words(one)) command.words.push_back(std::move(word));
  if (!one.other_daemon.empty())
    command.words.insert(command.words.end(), {"--other-daemon", one.other_daemon.string()});
  for (const torture::FaultKind kind : one.only)
    command.words.insert(command.words.end(), {"--fault", torture::option_value_of(kind)});
  if (one.loopback) command.words.emplace_back("--loopback");
  if (one.plant_lost_write) command.words.emplace_back("--plant-lost-write");
  command.output = output_file.string();
  TRY_ASSIGN(torture::Process process, torture::Process::start(command));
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
  print(run,
        json::Value::object({{"passed", json::Value::boolean(all)},
                             {"clusters", json::Value::array(std::move(verdicts))}}),
        fmt::format("mainstay torture {}: {}\n{} of {} clusters passed; their reports: {}",
                    run.version, all ? "PASS" : (interrupted ? "INTERRUPTED" : "FAIL"), passed,
                    clusters.size(), wanted.directory.string()));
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

void choose_layout(const TortureOptions& options, torture::TortureOptions& wanted) {
  if (options.zones) {
    wanted.layout = torture::Layout::zones;
    wanted.nodes = 5;
  } else if (options.regions) {
    wanted.layout = torture::Layout::regions;
    wanted.nodes = 6;
  }
  if (options.nodes != 0) wanted.nodes = options.nodes;
}

Result<int> torture(const Run& run, const TortureOptions& options) {
  if (options.serves_accounts) return torture::serve_accounts();
  if (!options.image.empty()) return open_one_image(run, options);
  OwnCluster cluster = options.cluster;
  if (options.replay != 0) cluster.seed = options.replay;
  TRY_ASSIGN(torture::TortureOptions wanted, torture_of(run, cluster));
  TRY_ASSIGN(wanted.daemon, find_daemon(run.world.environment, options.daemon));
  if (!options.other_daemon.empty()) {
    TRY_ASSIGN(wanted.other_daemon, find_release(run.world.environment, options.other_daemon));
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

}  // namespace

void add_cluster_options(CLI::App* command, OwnCluster& options) {
  command
      ->add_option("--seed", options.seed,
                   "Random seed that determines which faults are injected. Default: a random seed.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000'000'000}));
  command->add_option("--directory", options.directory,
                      "Write the report and logs to this directory. Default: `torture-SEED` in the "
                      "current directory.");
  command
      ->add_option("--in-time", options.in_time,
                   "Minimum percentage of requests that must get a response within one second for "
                   "the test to pass.")
      ->check(CLI::Range(0.0, 100.0))
      ->capture_default_str();
  command->add_flag("--loopback", options.loopback,
                    "Run all nodes on the loopback interface. Use this option where network "
                    "namespaces are not permitted.");
}

Result<torture::TortureOptions> torture_of(const Run& run, const OwnCluster& options) {
  torture::TortureOptions wanted;
  TRY_ASSIGN(wanted.tool, this_program());
  const fs::path bin = wanted.tool.parent_path();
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
  return print(run,
               json::Value::object(
                   {{"seed", number(seed)}, {"faults", json::Value::array(std::move(faults))}}),
               lines);
}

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

void add_torture_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<TortureOptions>();
  CLI::App* command =
      app.add_subcommand("torture",
                         "Test a temporary cluster under load and injected faults. The command "
                         "starts its own cluster on this machine and checks Mainstay's guarantees. "
                         "The exit code is 0 only if all of them hold.");
  command
      ->add_option("--minutes", options->minutes,
                   "Duration of the test in minutes. A test longer than 20 minutes is split over "
                   "several temporary clusters, one after another.")
      ->check(CLI::Range(0.1, 100'000.0))
      ->capture_default_str();
  command
      ->add_option("--nodes", options->nodes,
                   "Number of nodes in the temporary cluster. Default: 3, or 5 with --zones.")
      ->check(CLI::IsMember({3U, 5U}));
  command
      ->add_option("--replay", options->replay,
                   "Seed of an earlier run whose faults you want to repeat. Use the same --nodes "
                   "and --minutes as in that run.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000'000'000}));
  command->add_option(
      "--other-daemon", options->other_daemon,
      "Test a cluster that runs two releases. Give the second release as a `mainstayd` executable "
      "or the name of an installed release. After a fault, a node may restart with the second "
      "release. All nodes return to the current release at the end.");
  command
      ->add_flag("--zones", options->zones,
                 "Spread the cluster over three zones with network delays between them. Kill whole "
                 "zones and cut the links between them.")
      ->excludes("--other-daemon");
  command
      ->add_flag("--regions", options->regions,
                 "Test two regions of three nodes each, which are 80 ms apart. Cut their link, "
                 "kill whole regions, and run hand-overs and take-overs.")
      ->excludes("--other-daemon", "--zones", "--nodes");
  command
      ->add_option(
          "--fault", options->faults,
          "Inject only this kind of fault, for example `clock-jump` or `rollback`. You can "
          "repeat this option.")
      ->delimiter(',');
  add_cluster_options(command, options->cluster);
  add_plan(run, command);
  // These options are hidden. They are used by tests and by the child processes of a run.
  command->add_option("--daemon", options->daemon)->group("");
  command->add_flag("--plant-lost-write", options->lost_write)->group("");
  command->add_option("--one-cluster-minutes", options->one_cluster_minutes)->group("");
  command->add_flag("--serve-accounts", options->serves_accounts)->group("");
  command->add_option("--open-image", options->image)->group("");
  command->add_option("--image-node", options->image_node)->group("");
  on(run, command, [&run, options] { return torture(run, *options); });
}

}  // namespace mainstay::tool
