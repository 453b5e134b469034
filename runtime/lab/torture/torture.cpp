// Torture::run() is the main sequence:
//
//   1. prepare() creates the Lab, which runs the nodes, and start_cluster() starts them.
//   2. The Load starts to send requests. The Timeline records their latencies and errors.
//   3. The Nemesis injects the faults. `struck` lists them, including the skipped ones.
//   4. The load stops, and the checks run. The Evidence collects the results of all checks.
//   5. finish() writes the reports from the Outcome.
//
// A run may use two releases. The "other" release is `options.other_daemon`. An "exercise" is a run
// that first switches all nodes between the two. A "step" is an action outside the random plan,
// such as restarting one node with another release. The "plant" is a simulated ERP and warehouse
// that exchange files with the cluster, and Mes is a simulated manufacturing execution system.
#include "runtime/lab/torture/torture.hpp"

#include <algorithm>
#include <fstream>
#include <system_error>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>

#include "runtime/base/time_text.hpp"
#include "runtime/lab/torture/accounts.hpp"
#include "runtime/lab/torture/files.hpp"
#include "runtime/lab/torture/load.hpp"
#include "runtime/lab/torture/mes.hpp"
#include "runtime/lab/torture/region_load.hpp"
#include "runtime/lab/torture/time_probe.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::torture {

namespace fs = std::filesystem;

namespace check {
constexpr const char* hashes = "state hashes equal";
constexpr const char* availability = "answered within 1 s";
constexpr const char* gaps = "no long gap without a write";
constexpr const char* errors = "no client saw an error in a step";
constexpr const char* release = "all nodes end on one release";
}  // namespace check

namespace {

constexpr Millis start_within{60'000};
constexpr Millis agree_within{60'000};
constexpr Millis effect_after{1000};  // Effects up to this long after a fault are attributed to it.
constexpr Millis finalized_for{5000};  // How long an exercise stays at the raised cluster version.

std::string machine_text() {
  utsname name{};
  ::uname(&name);
  return fmt::format("{} {} {}, {} cores", name.sysname, name.release, name.machine,
                     std::thread::hardware_concurrency());
}

// Returns the command that repeats this run.
std::string replay_of(const TortureOptions& options) {
  std::string command =
      options.exercise
          ? fmt::format("mainstay upgrade exercise --from {} --to {} --seed {}",
                        options.other_daemon.string(), options.daemon.string(), options.seed)
          : fmt::format("mainstay torture --replay {} {}", options.seed,
                        fmt::join(layout_words(options), " "));
  command += fmt::format(" --minutes {} --in-time {}",
                         static_cast<double>(options.length.count()) / 60'000,
                         options.percent_in_time_min);
  if (!options.exercise && !options.other_daemon.empty())
    command += " --other-daemon " + options.other_daemon.string();
  for (const FaultKind kind : options.only) command += " --fault " + option_value_of(kind);
  if (options.loopback) command += " --loopback";
  if (options.plant_lost_write) command += " --plant-lost-write";
  return command;
}

// Registers the checks of a run, each with the kind of item that it counts. A registered check that
// examines nothing fails, unless it is waived.
void expect_checks(Evidence& evidence, Layout layout) {
  const bool one_cluster = layout != Layout::regions;
  if (one_cluster) evidence.expect(check::linearizable, "calls");
  evidence.expect(check::acknowledged, "rows");
  if (one_cluster) evidence.expect(check::doubled, "rows");
  evidence.expect(check::outcome, "writes");
  evidence.expect(check::atomic, "pairs");
  if (one_cluster) evidence.expect(check::feed, "changes");
  evidence.expect(check::ledger, "balances");
  evidence.expect(check::files, "orders");
  evidence.expect(check::jobs, "orders");
  evidence.expect(check::hashes, "nodes");
  if (layout == Layout::one_site) evidence.expect(check::images, "images");
  evidence.expect(check::ends, "starts");
  evidence.expect(check::recovers, "faults");
  evidence.expect(check::availability, "requests");
  evidence.expect(check::gaps, "seconds");
}

void expect_zone_checks(Evidence& evidence) {
  evidence.expect(check::zones_serve, "cuts");
  evidence.expect(check::preferred, "leaders");
}

void expect_region_checks(Evidence& evidence) {
  evidence.expect(check::equal, "records");
  evidence.expect(check::traced, "versions");
  evidence.expect(check::replaced, "versions");
  evidence.expect(check::concurrent, "conflicts");
  evidence.expect(check::merged, "commits");
  evidence.expect(check::homes, "writes");
  evidence.expect(check::converges, "faults");
  evidence.expect(check::moves, "moves");
}

void expect_release_checks(Evidence& evidence) {
  evidence.expect(check::errors, "steps");
  evidence.expect(check::release, "nodes");
}

void expect_time_checks(Evidence& evidence) {
  evidence.expect(check::true_time, "writes");
  evidence.expect(check::deduplicated, "retries");
}

void waive_time_checks(const std::vector<InjectedFault>& struck, Evidence& evidence) {
  if (std::any_of(struck.begin(), struck.end(), [](const InjectedFault& one) {
        return one.happened() && is_time_fault(one.fault.kind);
      }))
    return;
  evidence.waive(check::true_time);
  evidence.waive(check::deduplicated);
}

// Excuses the checks whose faults were skipped or never planned, because they had nothing to
// examine.
void waive_checks(const std::vector<InjectedFault>& struck, Layout layout, Evidence& evidence) {
  const auto never = [&struck](FaultKind kind) {
    return std::none_of(struck.begin(), struck.end(), [kind](const InjectedFault& one) {
      return one.happened() && one.fault.kind == kind;
    });
  };
  const bool no_fault = std::none_of(struck.begin(), struck.end(),
                                     [](const InjectedFault& one) { return one.happened(); });
  if (no_fault) evidence.waive(check::recovers);
  if (layout == Layout::one_site && never(FaultKind::crash_images)) evidence.waive(check::images);
  if (layout == Layout::one_site && never(FaultKind::overload)) evidence.waive(check::overload);
  if (layout == Layout::zones && never(FaultKind::zone_link)) evidence.waive(check::zones_serve);
  if (layout != Layout::regions) return;
  if (no_fault) evidence.waive(check::converges);
  if (never(FaultKind::hand_over) && never(FaultKind::take_over)) evidence.waive(check::moves);
}

// Returns true if [from, to] overlaps a fault that left no quorum, including the recovery from it.
bool without_majority(const std::vector<InjectedFault>& struck, Millis from, Millis to) {
  return std::any_of(struck.begin(), struck.end(), [&](const InjectedFault& one) {
    return one.happened() && !leaves_majority(one.fault.kind) && one.from <= to &&
           one.well + effect_after >= from;
  });
}

// Computes the statistics of `outcome` from the timeline. The `served_` counts and `longest_gap`
// leave out the times without a quorum. A gap is a time without an acknowledged write.
void measure(Outcome& outcome, const Timeline& timeline) {
  outcome.seconds = timeline.seconds();
  outcome.requests = timeline.requests();
  outcome.late = timeline.late();
  outcome.latency = timeline.overall();
  for (std::size_t i = 0; i < outcome.seconds.size(); ++i) {
    const Millis from{static_cast<std::int64_t>(i) * 1000};
    if (without_majority(outcome.struck, from, from + Millis{1000})) continue;
    outcome.served_requests += outcome.seconds[i].requests();
    outcome.served_late += outcome.seconds[i].late;
  }
  for (const Gap& gap : timeline.gaps()) {
    if (gap.lasted >= in_time) outcome.gaps.push_back(gap);
    if (!without_majority(outcome.struck, gap.from, gap.from + gap.lasted))
      outcome.longest_gap = std::max(outcome.longest_gap, gap.lasted);
  }
  for (const InjectedFault& struck : outcome.struck) {
    const Millis until = (is_step(struck.fault.kind) ? struck.well : struck.healed) + effect_after;
    outcome.effects.push_back(
        {timeline.longest_gap(struck.from, until), timeline.longest_request(struck.from, until),
         timeline.longest_read_gap(struck.from, until), timeline.errors(struck.from, until)});
  }
}

// Checks that no request failed during an upgrade step. Only one node at a time is down in such a
// step, so clients must not notice it.
void judge_steps(const Outcome& outcome, Evidence& evidence) {
  bool any = false;
  for (std::size_t i = 0; i < outcome.struck.size(); ++i) {
    if (!is_step(outcome.struck[i].fault.kind) || !outcome.struck[i].happened()) continue;
    any = true;
    evidence.count_examined(check::errors);
    if (outcome.effects[i].errors > 0)
      evidence.wrong(check::errors,
                     fmt::format("{} requests failed during this step: {}",
                                 outcome.effects[i].errors, to_string(outcome.struck[i].fault)));
  }
  if (!any) evidence.waive(check::errors);
}

// Checks that enough requests got a timely response, and that writes never stalled for too long.
void judge_service(const Outcome& outcome, const TortureOptions& options, Evidence& evidence) {
  const double percent = percent_in_time(outcome.served_requests, outcome.served_late);
  evidence.count_examined(check::availability, outcome.served_requests);
  evidence.note(check::availability,
                fmt::format("{:.3f}%, at least {}%", percent, options.percent_in_time_min));
  if (percent < options.percent_in_time_min)
    evidence.wrong(check::availability, fmt::format("{:.3f}%", percent));
  evidence.count_examined(check::gaps, outcome.seconds.size());
  evidence.note(check::gaps, fmt::format("longest {} ms, at most {} ms",
                                         outcome.longest_gap.count(), options.gap_max.count()));
  if (outcome.longest_gap > options.gap_max)
    evidence.wrong(check::gaps, fmt::format("{} ms", outcome.longest_gap.count()));
}

class Torture {
 public:
  Torture(const TortureOptions& options, const std::atomic<bool>& interrupted,
          const std::function<void(const std::string&)>& report_progress)
      : options_{options}, interrupted_{interrupted}, report_progress_{report_progress} {
    expect_checks(evidence_, options.layout);
    if (options.layout == Layout::zones)
      expect_zone_checks(evidence_);
    else if (options.layout == Layout::regions)
      expect_region_checks(evidence_);
    else if (two_programs())
      expect_release_checks(evidence_);
    else
      expect_time_checks(evidence_);
    if (one_site()) evidence_.expect(check::overload, "batches");
    if (replaces_node()) evidence_.expect(check::transfers, "nodes");
    outcome_.version = options.version;
    outcome_.machine = machine_text();
    outcome_.began = utc_text(sys::system_clock().wall(), "%F %T UTC");
    outcome_.seed = options.seed;
    outcome_.nodes = options.nodes;
    outcome_.layout = options.layout;
    outcome_.length = options.length;
    outcome_.directory = options.directory.string();
    outcome_.replay = replay_of(options);
    outcome_.exercise = options.exercise;
  }

  Result<Outcome> run() {
    TRY(prepare());
    outcome_.abilities = lab_->abilities();
    TRY(start_cluster());
    Timeline timeline{sys::system_clock().monotonic(), one_site() ? pace : sites_pace};
    Courier courier{endpoints(), 0, timeline};
    const std::unique_ptr<RegionPair> regions = make_regions(timeline);
    const std::unique_ptr<Load> load = make_load(timeline, regions.get());
    Nemesis nemesis = make_nemesis(courier, timeline, regions.get(), load.get());
    if (options_.plant_lost_write) load->plant_lost_write();
    load->start();
    if (!options_.exercise ||
        (go_over_and_back(nemesis, timeline) && finalize_and_downgrade(nemesis, timeline))) {
      do_faults(nemesis, timeline);
      if (replaces_node()) take_step(nemesis, timeline, {FaultKind::replace});
      end_on_one_release(nemesis, timeline);
    }
    report_progress_("the test has stopped sending requests and is checking the results");
    const MonotonicTime end = sys::system_clock().monotonic();
    load->stop();
    timeline.stop(end);
    outcome_.ran = timeline.since_begin(sys::system_clock().monotonic());
    outcome_.struck = nemesis.struck();
    measure(outcome_, timeline);
    judge_service(outcome_, options_, evidence_);
    if (two_programs())
      judge_steps(outcome_, evidence_);
    else if (one_site())
      waive_time_checks(outcome_.struck, evidence_);
    waive_checks(outcome_.struck, options_.layout, evidence_);
    if (!interrupted_) check_end(nemesis, *load);
    outcome_.interrupted = interrupted_;
    if (lab_->network() != nullptr) outcome_.packets = lab_->network()->counts();
    outcome_.checks = evidence_.checks();
    TRY(finish());
    return std::move(outcome_);
  }

 private:
  bool two_programs() const { return !options_.other_daemon.empty(); }
  bool one_site() const { return options_.layout == Layout::one_site; }
  // A run with one site, one release and all fault kinds ends by replacing a node's disk.
  bool replaces_node() const { return one_site() && !two_programs() && options_.only.empty(); }

  // Injects the planned faults. In an exercise, their times count from this call.
  void do_faults(Nemesis& nemesis, const Timeline& timeline) {
    const Millis begin = options_.exercise ? now_in(timeline) : Millis{0};
    const Millis end = begin + options_.length;
    for (Fault fault : plan_of(options_)) {
      fault.at += begin;
      if (interrupted_) return;
      // Slow recoveries or crash images may have used up the time for the last faults.
      if (now_in(timeline) > std::max(end, fault.at)) {
        ++outcome_.no_time;
        continue;
      }
      nemesis.strike(fault);
      if (interrupted_) return;
      report_last_fault(nemesis.struck());
    }
    nemesis.idle_until(end);
  }

  // Switches all nodes from the earlier release (`other_daemon`) to the later one (`daemon`), back,
  // and forward again. It measures the speed before and after each switch. Returns false if a node
  // did not recover, and then switches no further node.
  bool go_over_and_back(Nemesis& nemesis, const Timeline& timeline) {
    measure_speed(nemesis, timeline);
    for (const bool other : {false, true, false}) {
      if (!change_releases(nemesis, timeline, other)) return false;
      measure_speed(nemesis, timeline);
    }
    return !interrupted_;
  }

  // Raises the cluster version and lowers it again. It then switches all nodes back to the earlier
  // release and forward again. The earlier release cannot start while the version is raised.
  // Returns false if the nodes did not recover from a step.
  bool finalize_and_downgrade(Nemesis& nemesis, const Timeline& timeline) {
    if (!take_step(nemesis, timeline, {FaultKind::finalize})) return false;
    if (!nemesis.struck().back().happened()) return true;
    nemesis.idle_until(now_in(timeline) + finalized_for);
    return take_step(nemesis, timeline, {FaultKind::downgrade}) &&
           change_releases(nemesis, timeline, true) && change_releases(nemesis, timeline, false);
  }

  // Restarts each node that still runs the other release with this release, under load.
  void end_on_one_release(Nemesis& nemesis, const Timeline& timeline) {
    for (std::uint32_t node = 1; node <= options_.nodes; ++node) {
      lab_->choose_other(node, false);
      if (lab_->runs_other(node) && !change_release(nemesis, timeline, node, false)) return;
    }
    nemesis.idle_until(now_in(timeline) + effect_after);
  }

  // Restarts the nodes one by one, with the other release if `other` is true, and else with this
  // one.
  bool change_releases(Nemesis& nemesis, const Timeline& timeline, bool other) {
    for (std::uint32_t node = 1; node <= options_.nodes; ++node)
      if (!change_release(nemesis, timeline, node, other)) return false;
    return true;
  }

  bool change_release(Nemesis& nemesis, const Timeline& timeline, std::uint32_t node, bool other) {
    Fault step{FaultKind::other_release, node};
    step.others = other ? 1U << (node - 1) : 0;
    return take_step(nemesis, timeline, step);
  }

  // Runs one action outside the random fault plan at once, such as restarting a node with another
  // release. Returns false if the nodes did not recover afterwards, or if the run was interrupted.
  bool take_step(Nemesis& nemesis, const Timeline& timeline, Fault step) {
    step.at = now_in(timeline);
    step.lasts = Millis{500};
    const bool well = nemesis.strike(step);
    if (!interrupted_) report_last_fault(nemesis.struck());
    return well;
  }

  void measure_speed(Nemesis& nemesis, const Timeline& timeline) {
    const Millis lasts = std::clamp(options_.length / 20, Millis{2000}, Millis{10'000});
    Sprint sprint{endpoints(), std::to_string(outcome_.speeds.size())};
    nemesis.idle_until(now_in(timeline) + lasts);
    outcome_.speeds.push_back(sprint.stop());
    outcome_.speeds.back().release = nemesis.releases().front();
  }

  static Millis now_in(const Timeline& timeline) {
    return timeline.since_begin(sys::monotonic_now());
  }

  Result<void> prepare() {
    std::error_code error;
    fs::create_directories(options_.directory, error);
    if (error) return fail(Errc::io_error, options_.directory.string() + ": " + error.message());
    TRY_ASSIGN(const fs::path adapters, make_plant(options_.directory / "plant"));
    LabOptions lab;
    lab.directory = options_.directory;
    lab.daemon = options_.daemon;
    lab.other_daemon = options_.other_daemon;
    lab.hook = options_.hook;
    lab.nodes = options_.nodes;
    lab.layout = options_.layout;
    // With this short delay, leadership and adapters move back to the preferred zone between
    // faults.
    if (options_.layout == Layout::zones) lab.flags = {"--cluster-failback-delay", "5s"};
    has_actors_ = options_.layout != Layout::regions && !two_programs();
    if (has_actors_) {
      const fs::path services = options_.directory / "plant/services";
      TRY(define_accounts(services, options_.program));
      lab.flags.insert(lab.flags.end(), {"--services-directory", services.string()});
    }
    lab.seed = options_.seed;
    lab.loopback = options_.loopback;
    lab.adapters = adapters;
    // Keeping only a short log forces snapshot transfers to nodes that fall behind. A run with two
    // releases keeps the default length.
    if (!two_programs()) lab.log_entries = 200;
    TRY_ASSIGN(lab_, Lab::make(lab));
    for (std::uint32_t node = 1; node <= options_.nodes; ++node)
      lab_->choose_other(node, options_.exercise);
    TRY_ASSIGN(mes_, Mes::start(lab_->clients_address()));
    return mes_->define(adapters);
  }

  // Returns null unless the run has regions.
  std::unique_ptr<RegionPair> make_regions(Timeline& timeline) {
    if (options_.layout != Layout::regions) return nullptr;
    const Sites sites = lab_->sites();
    return std::make_unique<RegionPair>(lab_->endpoints(sites.nodes_of(north)),
                                        lab_->endpoints(sites.nodes_of(south)), timeline,
                                        evidence_);
  }

  std::unique_ptr<Load> make_load(Timeline& timeline, RegionPair* regions) {
    const fs::path plant = options_.directory / "plant";
    if (regions != nullptr)
      return std::make_unique<RegionLoad>(*regions, timeline.client_pace(), evidence_,
                                          options_.seed, plant, *mes_, interrupted_);
    auto load = std::make_unique<ClusterLoad>(endpoints(), timeline, evidence_, options_.seed,
                                              plant, *mes_, interrupted_);
    if (has_actors_) load->add_accounts(options_.seed);
    return load;
  }

  Nemesis make_nemesis(Courier& courier, const Timeline& timeline, RegionPair* regions,
                       Load* load = nullptr) {
    NemesisOptions wanted{options_.directory, options_.program, options_.tool, options_.seed};
    wanted.two_programs = two_programs();
    wanted.judges_timing = options_.percent_in_time_min > 0;
    wanted.regions = regions;
    if (load != nullptr) wanted.pause_load = [load](bool paused) { load->pause(paused); };
    // Each crash image takes seconds to build, so a short run has time for only a few.
    wanted.images = static_cast<std::uint32_t>(
        std::clamp<std::int64_t>(options_.length / Millis{60'000}, 2, 4));
    return {*lab_, courier, evidence_, timeline, interrupted_, wanted};
  }

  // Checks that every node has loaded the preloaded library that injects disk and clock faults (the
  // hook). A ready node has synced its files, and the hook counts each sync, so the count cannot be
  // 0.
  Result<void> check_hook_is_loaded() const {
    for (std::uint32_t node = 1; node <= options_.nodes; ++node)
      if (const Control* control = lab_->control(node); control != nullptr && control->syncs == 0)
        return fail(Errc::unavailable,
                    fmt::format("cannot inject disk and clock faults, because node {} did not load "
                                "the library {}. Its path must not contain ':' or ';'. The nodes' "
                                "logs are in {}",
                                node, options_.hook.string(), options_.directory.string()));
    return {};
  }

  // Starts the nodes, and waits until they have formed a cluster.
  Result<void> start_cluster() {
    report_progress_(fmt::format("starting {} nodes", options_.nodes));
    Timeline timeline{sys::system_clock().monotonic()};
    Courier courier{endpoints(), 0, timeline};
    const std::unique_ptr<RegionPair> regions = make_regions(timeline);
    Nemesis nemesis = make_nemesis(courier, timeline, regions.get());
    if (regions) TRY(nemesis.pair_regions());
    if (!nemesis.make_well(start_within))
      return fail(Errc::unavailable, "the nodes did not become ready. Their logs are in " +
                                         options_.directory.string());
    TRY(check_hook_is_loaded());
    if (two_programs() && !options_.exercise && !nemesis.allow_earlier_release())
      return fail(Errc::unavailable,
                  "cannot start the test: the cluster did not change to the cluster version that "
                  "the older release requires. The nodes' logs are in " +
                      options_.directory.string());
    return regions ? Result<void>{} : declare_collections(courier);
  }

  std::vector<config::Endpoint> endpoints() const {
    std::vector<config::Endpoint> found;
    for (std::uint32_t node = 1; node <= options_.nodes; ++node)
      found.push_back(lab_->endpoint(node));
    return found;
  }

  static std::string releases_text(const InjectedFault& struck) {
    return fmt::format("the nodes run {}", fmt::join(struck.releases, " "));
  }

  void report_last_fault(const std::vector<InjectedFault>& struck) const {
    const InjectedFault& last = struck.back();
    report_progress_(to_string(last.fault) +
                     (last.happened()
                          ? fmt::format("; {}; recovered after {} ms{}{}", last.target(),
                                        (last.well - last.healed).count(),
                                        last.note.empty() ? "" : "; " + last.note,
                                        two_programs() ? "; " + releases_text(last) : "")
                          : "; left out: " + last.left_out));
  }

  void check_end(Nemesis& nemesis, Load& load) {
    if (!nemesis.make_well(start_within))
      evidence_.wrong(check::recovers,
                      "at least one node is behind or not ready at the end of the test");
    load.check();
    if (interrupted_) return;
    evidence_.count_examined(check::hashes, options_.nodes);
    if (!nemesis.agreed(agree_within))
      evidence_.wrong(check::hashes,
                      "the nodes do not report equal state hashes at the end of the test, so their "
                      "data may differ");
    outcome_.releases = nemesis.releases();
    if (options_.layout == Layout::zones) nemesis.check_preferred_leader();
    if (two_programs()) check_release();
  }

  void check_release() {
    evidence_.count_examined(check::release, options_.nodes);
    for (std::uint32_t node = 1; node <= options_.nodes; ++node)
      if (lab_->runs_other(node) || outcome_.releases[node - 1] != outcome_.releases[0])
        evidence_.wrong(check::release,
                        fmt::format("node {} runs {}", node, outcome_.releases[node - 1]));
  }

  // Writes the reports. Unless the test has failed, it then deletes everything except the reports
  // and the logs.
  Result<void> finish() {
    const json::Value verdict = verdict_document(outcome_);
    TRY(sys::write_file_durably(options_.directory / "torture.json", to_text(verdict) + "\n"));
    TRY(sys::write_file_durably(options_.directory / "summary.md", summary_text({verdict})));
    TRY(sys::write_file_durably(options_.directory / "report.html", verdict_page(outcome_)));
    if (!outcome_.passed() && !outcome_.interrupted) {
      if (const auto kept = lab_->keep_small_disk(); !kept) report_progress_(kept.error().message);
      lab_.reset();
      return {};
    }
    lab_.reset();
    std::error_code ignored;  // Files that cannot be removed are left to the user.
    for (std::uint32_t node = 1; node <= options_.nodes; ++node) {
      const fs::path home = options_.directory / fmt::format("node{}", node);
      fs::rename(home / "mainstayd.log", options_.directory / fmt::format("node{}.log", node),
                 ignored);
      fs::remove_all(home, ignored);
    }
    for (const char* name : {"certs", "plant", "images", "regions"})
      fs::remove_all(options_.directory / name, ignored);
    return {};
  }

  const TortureOptions options_;
  const std::atomic<bool>& interrupted_;
  const std::function<void(const std::string&)>& report_progress_;
  Evidence evidence_;
  Outcome outcome_;
  bool has_actors_ = false;
  std::unique_ptr<Mes> mes_;
  std::unique_ptr<Lab> lab_;
};

}  // namespace

std::vector<Fault> plan_of(const TortureOptions& options) {
  return make_plan({options.seed, options.nodes, options.length, !options.other_daemon.empty(),
                    options.exercise, options.only, options.layout});
}

std::vector<std::string> layout_words(const TortureOptions& options) {
  if (options.layout == Layout::regions) return {"--regions"};
  std::vector<std::string> words{"--nodes", std::to_string(options.nodes)};
  if (options.layout == Layout::zones) words.emplace_back("--zones");
  return words;
}

std::string option_value_of(FaultKind kind) {
  std::string name{to_string(kind)};
  std::replace(name.begin(), name.end(), ' ', '-');
  return name;
}

Result<Outcome> run_torture(const TortureOptions& options, const std::atomic<bool>& interrupted,
                            const std::function<void(const std::string&)>& report_progress) {
  return Torture{options, interrupted, report_progress}.run();
}

}  // namespace mainstay::torture
