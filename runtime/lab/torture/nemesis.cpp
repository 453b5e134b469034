// strike() runs one fault in these steps:
//
//   1. obstacle() decides whether the fault must be skipped.
//   2. choose_programs() selects the release for each node that the fault will stop.
//   3. act() injects the fault, and waits for its duration.
//   4. make_well() undoes all faults, and waits until the cluster is "well". That means that
//      all nodes are ready voters that have caught up.
//
// In this file, `struck` is the record of the fault that is being injected. Setting
// `struck.left_out` marks the fault as skipped. evidence_.wrong() reports a violation of a check. A
// Control is the shared memory through which the test tells a node's hook which disk and clock
// faults to inject.
//
// A run may use two releases. The "other" release is the earlier one. It may be unable to read data
// of a cluster version above record::version_floor, so the nodes in `later_data_` never start with
// it.
#include "runtime/lab/torture/nemesis.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <limits>
#include <numeric>

#include <fmt/format.h>
#include <poll.h>

#include "runtime/lab/torture/recovery.hpp"
#include "runtime/lab/torture/time_probe.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr int nemesis_poll_ms = 10;
constexpr Millis restart_after{200};
constexpr Millis well_within{30'000};
constexpr Millis drained_within{30'000};
constexpr Millis version_within{120'000};  // A version change converts every record.
constexpr Millis ends_within{5000};        // The time for a node to exit after a failed sync.
constexpr int exit_no_start = 1;           // A node cannot start while its disk is full.
constexpr int exit_io_error = 74;  // A failed write or sync ends a node (docs/guarantees.md, P7).
constexpr int exit_rejoin = 75;    // A node that was rolled back sets its data aside and restarts.

std::vector<std::uint32_t> all_nodes(const Lab& lab) {
  std::vector<std::uint32_t> nodes(lab.nodes());
  std::iota(nodes.begin(), nodes.end(), 1U);
  return nodes;
}

// Returns true if the plan restarts this node with the other release. Node n is bit n - 1 of the
// mask.
bool comes_back_as_other(const Fault& fault, std::uint32_t node) {
  return ((fault.others >> (node - 1)) & 1U) != 0;
}

}  // namespace

std::string InjectedFault::target() const {
  if (!site.empty()) return site;
  return node == 0 ? "all" : fmt::format("node {}", node);
}

Nemesis::Nemesis(Lab& lab, Courier& courier, Evidence& evidence, const Timeline& timeline,
                 const std::atomic<bool>& interrupted, const NemesisOptions& options)
    : lab_{lab},
      courier_{courier},
      evidence_{evidence},
      timeline_{timeline},
      interrupted_{interrupted},
      options_{options},
      random_{options.seed},
      probe_{std::make_unique<TimeProbe>(courier, evidence)} {}

Nemesis::~Nemesis() = default;

// --- Waiting, and restarting nodes that exit ---

void Nemesis::supervise() {
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) {
    if (const auto code = lab_.take_end(node)) {
      const bool expected =
          (faulty_disk_ == node && (*code == exit_io_error || *code == exit_no_start)) ||
          (rolled_back_ == node && *code == exit_rejoin);
      if (!expected)
        evidence_.wrong(
            check::ends,
            fmt::format(
                "{:.1f} s: node {} exited unexpectedly with code {}",
                static_cast<double>(timeline_.since_begin(sys::monotonic_now()).count()) / 1000,
                node, *code));
      start_again_[node] = sys::monotonic_now() + restart_after;
    }
    const auto due = start_again_.find(node);
    if (due != start_again_.end() && sys::monotonic_now() >= due->second) start(node);
  }
}

void Nemesis::start(std::uint32_t node, const std::filesystem::path& recording) {
  start_again_.erase(node);
  if (later_data_.contains(node)) lab_.choose_other(node, false);
  evidence_.count_examined(check::ends);
  if (const auto started = lab_.start(node, recording); !started)
    evidence_.wrong(check::ends, fmt::format("node {}: {}", node, started.error().message));
}

bool Nemesis::wait_until(Millis patience, const std::function<bool()>& done) {
  const auto until = sys::monotonic_now() + patience;
  for (;;) {
    supervise();
    if (done()) return true;
    if (sys::monotonic_now() >= until) return false;
    ::poll(nullptr, 0, nemesis_poll_ms);
  }
}

void Nemesis::idle(Millis time) {
  wait_until(time, [this] { return interrupted_.load(); });
}

void Nemesis::idle_until(Millis since_begin) {
  idle(since_begin - timeline_.since_begin(sys::monotonic_now()));
}

// --- Querying the nodes ---

std::optional<json::Value> Nemesis::view(std::uint32_t node) {
  const Answer answer = courier_.ask_node(node, {http::Method::get, "/v1/cluster"}, Millis{500});
  if (!answer.good()) return std::nullopt;
  return object_in(answer.body);
}

std::uint32_t Nemesis::leader(Millis patience) {
  std::uint32_t found = 0;
  wait_until(patience, [&] {
    std::uint64_t term = 0;
    for (const std::uint32_t node : leading_cluster()) {
      const auto seen = view(node);
      // A deposed leader may still claim to lead, so the highest term wins.
      if (!seen || text_of(*seen, "role") != "leader" || number_at(*seen, "term") < term) continue;
      term = number_at(*seen, "term");
      found = node;
    }
    return found != 0 || interrupted_;
  });
  return found;
}

bool Nemesis::ready(std::uint32_t node) {
  return courier_.ask_node(node, {http::Method::get, "/readyz"}, Millis{500}).good();
}

bool Nemesis::make_well(Millis patience) {
  if (lab_.network() != nullptr) lab_.network()->heal();
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) {
    if (Control* control = lab_.control(node); control != nullptr) {
      control->clock_ahead_ms = skipped_.count();
      control->sync_delay_ms = 0;
      control->sync_error = 0;
    }
    if (sys::Process* process = lab_.process(node); process != nullptr)
      process->signal(SIGCONT);
    else if (!start_again_.contains(node))
      start(node);
  }
  // A Recovery decides from the nodes' status reports whether all of them have caught up. There is
  // one for each cluster, and the key is the list of the cluster's nodes. Two regions are two
  // clusters.
  std::map<std::vector<std::uint32_t>, Recovery> clusters;
  for (const std::uint32_t node : all_nodes(lab_))
    clusters.try_emplace(lab_.sites().cluster_of(node));
  const auto has_caught_up = [this](auto& cluster) {
    std::vector<json::Value> views;
    views.reserve(cluster.first.size());
    for (const std::uint32_t node : cluster.first)
      views.push_back(view(node).value_or(json::Value{}));
    return cluster.second.is_complete(views);
  };
  const bool well = wait_until(patience, [&] {
    for (std::uint32_t node = 1; node <= lab_.nodes(); ++node)
      if (!ready(node)) return false;
    // All nodes must be voters. If a node that rejoined the cluster were still a learner, the next
    // fault could break the quorum.
    return all_voters() && std::ranges::all_of(clusters, has_caught_up);
  });
  if (well) faulty_disk_ = rolled_back_ = 0;
  return well;
}

bool Nemesis::agreed(Millis patience) {
  return wait_until(patience, [this] {
    // For each cluster, the log index at which its nodes have compared their hashes. All nodes of
    // the cluster must report the same index. The key is the cluster's first node.
    std::map<std::uint32_t, std::uint64_t> checked_by_cluster;
    for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) {
      std::uint64_t& checked = checked_by_cluster[lab_.sites().cluster_of(node).front()];
      const auto seen = view(node);
      if (!seen || !flag_at(*seen, "hashes_agree")) return false;
      const std::uint64_t at = number_at(*seen, "checked_index");
      if (at == 0 || number_at(*seen, "applied") < at || (checked != 0 && at != checked))
        return false;
      checked = at;
    }
    return all_voters();
  });
}

std::vector<std::string> Nemesis::releases() {
  std::vector<std::string> found;
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) {
    const auto seen = view(node);
    found.push_back(seen ? text_of(*seen, "release") : "?");
  }
  return found;
}

bool Nemesis::all_voters() {
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) {
    const auto seen = view(node);
    const json::Value* members = seen ? seen->find("members") : nullptr;
    if (members == nullptr || members->items().size() != lab_.sites().cluster_of(node).size())
      return false;
    for (const json::Value& member : members->items())
      if (text_of(member, "role") != "voter") return false;
  }
  return true;
}

// --- Injecting one fault ---

std::string Nemesis::obstacle(const Fault& fault) const {
  const Abilities& abilities = lab_.abilities();
  if (options_.two_programs && needs_one_release(fault.kind))
    return "a run with two releases does not use this fault";
  switch (need_of(fault.kind)) {
    case Need::nothing:
      return {};
    case Need::network:
      return abilities.no_network;
    case Need::hook:
      return abilities.no_hook;
    case Need::mount:
      return abilities.no_mount;
    case Need::version:
      return one_version_;
  }
  return {};
}

bool Nemesis::strike(const Fault& fault) {
  idle_until(fault.at);
  if (interrupted_) return false;
  InjectedFault struck;
  bool well = true;
  struck.fault = fault;
  struck.left_out = obstacle(fault);
  struck.from = timeline_.since_begin(sys::monotonic_now());
  if (struck.happened()) {
    // Node 0 in the plan means the current leader.
    struck.node = fault.node != 0 ? fault.node : leader(Millis{5000});
    if (fault.kind == FaultKind::disk_full) struck.node = lab_.small_disk();
    if (struck.node == 0) struck.node = 1;
    struck.from = timeline_.since_begin(sys::monotonic_now());
    choose_programs(struck);
    act(struck);
    struck.healed = timeline_.since_begin(sys::monotonic_now());
    if (struck.happened()) evidence_.count_examined(check::recovers);
    well = make_well(well_within);
    if (!well)
      evidence_.wrong(check::recovers,
                      fmt::format("at least one node was still behind or not ready {} s after the "
                                  "test injected the fault: {}",
                                  well_within.count() / 1000, to_string(fault)));
    if (options_.regions != nullptr) await_regions(struck);
    struck.well = timeline_.since_begin(sys::monotonic_now());
    struck.releases = releases();
  }
  struck_.push_back(std::move(struck));
  return well;
}

void Nemesis::choose_programs(const InjectedFault& struck) {
  const Ends ends = ends_of(struck.fault.kind);
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node)
    if (ends == Ends::everybody || (ends == Ends::one && node == struck.node))
      lab_.choose_other(node, comes_back_as_other(struck.fault, node));
}

void Nemesis::act(InjectedFault& struck) {
  if (is_site_fault(struck.fault.kind)) return act_on_site(struck);
  switch (need_of(struck.fault.kind)) {
    case Need::nothing:
      return act_on_process(struck);
    case Need::network:
      return act_on_network(struck);
    case Need::hook:
    case Need::mount:
      return act_on_disk(struck);
    case Need::version:
      return struck.fault.kind == FaultKind::finalize ? finalize(struck) : downgrade(struck);
  }
}

void Nemesis::act_on_process(InjectedFault& struck) {
  const Fault& fault = struck.fault;
  switch (fault.kind) {
    case FaultKind::kill:
      lab_.kill(struck.node);
      return idle(fault.lasts);
    case FaultKind::freeze:
      if (sys::Process* process = lab_.process(struck.node);
          process != nullptr && !process->freeze())
        struck.note = "the test could not suspend the node's process within one second";
      return idle(fault.lasts);
    case FaultKind::drain:
    case FaultKind::other_release:
      return drain(struck.node, struck);
    case FaultKind::rolling_drain:
      drain_in_turn(all_nodes(lab_), struck);
      return;
    case FaultKind::kill_all:
      return kill_all(struck);
    case FaultKind::rollback:
      return rollback(struck);
    case FaultKind::overload:
      return overload(struck);
    case FaultKind::replace:
      return replace(struck);
    default:
      return membership(struck);
  }
}

void Nemesis::kill_all(InjectedFault& struck) {
  struck.node = 0;
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) lab_.kill(node);
  for (std::uint32_t node = 1; node <= lab_.nodes(); ++node) start(node);
}

void Nemesis::drain(std::uint32_t node, InjectedFault& struck) {
  sys::Process* process = lab_.process(node);
  if (process == nullptr) return;
  // `later_data_` lists the nodes whose data may be too new for the earlier release. The node's
  // stored cluster version is read before the node stops. If it is the floor and the node exits
  // cleanly, the node leaves that set, and may restart with the earlier release.
  const auto seen = later_data_.contains(node) ? view(node) : std::nullopt;
  const auto began = sys::monotonic_now();
  process->signal(SIGTERM);
  const auto code = process->wait(drained_within);
  struck.note +=
      fmt::format("{}node {} exited after {:.1f} s", struck.note.empty() ? "" : ", ", node,
                  std::chrono::duration<double>(sys::monotonic_now() - began).count());
  if (code != 0)
    evidence_.wrong(check::ends,
                    fmt::format("node {} did not exit cleanly after a drain (exit code: {})", node,
                                code ? std::to_string(*code) : "none, still running"));
  else if (seen && number_at(*seen, "cluster_version_stored") == record::version_floor)
    later_data_.erase(node);
  lab_.kill(node);
  start(node);
}

bool Nemesis::drain_in_turn(const std::vector<std::uint32_t>& nodes, InjectedFault& struck) {
  struck.node = 0;
  for (const std::uint32_t node : nodes) {
    if (interrupted_) return false;
    drain(node, struck);
    if (make_well(well_within)) continue;
    // The cluster has not recovered. The remaining nodes are not drained, because that could break
    // the quorum.
    evidence_.wrong(
        check::recovers,
        fmt::format("at least one node was still behind or not ready {} s after the test drained "
                    "node {}. The test did not drain the remaining nodes",
                    well_within.count() / 1000, node));
    return false;
  }
  return true;
}

void Nemesis::membership(InjectedFault& struck) {
  const std::uint32_t leading = leader(Millis{5000});
  // This fault needs a follower. If the target is the leader, the node with the next number becomes
  // the target instead.
  if (struck.node == leading || struck.fault.node == 0) struck.node = leading % lab_.nodes() + 1;
  const auto seen = view(struck.node);
  const json::Value* members = seen ? seen->find("members") : nullptr;
  json::Value self = json::Value::object();
  if (members != nullptr)
    for (const json::Value& member : members->items())
      if (number_at(member, "id") == struck.node) self = member;
  const std::string target = fmt::format("/v1/cluster/members/{}", struck.node);
  if (!courier_.ask_quietly({http::Method::remove, target}).good()) {
    struck.left_out = "the cluster did not remove the node";
    return;
  }
  idle(struck.fault.lasts);
  const std::string body = fmt::format(
      R"({{"id":{},"incarnation":"{}","peer_address":"{}","api_address":"{}"}})", struck.node,
      text_of(self, "incarnation"), text_of(self, "peer_address"), text_of(self, "api_address"));
  const bool added = wait_until(well_within, [&] {
    return courier_
        .ask_quietly({http::Method::post,
                      "/v1/cluster/members",
                      body,
                      {},
                      {{"Content-Type", "application/json"}}},
                     Millis{2000})
        .good();
  });
  if (!added)
    evidence_.wrong(
        check::recovers,
        fmt::format("the test removed node {} from the cluster but could not add it again",
                    struck.node));
}

// --- Changing the cluster version ---

std::uint64_t Nemesis::newest_version() {
  const auto seen = view(1);
  const json::Value* members = seen ? seen->find("members") : nullptr;
  if (members == nullptr) return 0;
  std::uint64_t newest = std::numeric_limits<std::uint64_t>::max();
  for (const json::Value& member : members->items()) {
    if (!flag_at(member, "connected")) return 0;
    newest = std::min(newest, number_at(member, "cluster_version_max"));
  }
  return newest;
}

bool Nemesis::all_have(std::uint64_t version) {
  for (const std::uint32_t node : all_nodes(lab_)) {
    const auto seen = view(node);
    if (!seen || number_at(*seen, "cluster_version") != version ||
        number_at(*seen, "cluster_version_stored") != version)
      return false;
  }
  return true;
}

bool Nemesis::go_to_version(std::uint64_t to) {
  const Ask ask{http::Method::post,
                "/v1/cluster/version",
                fmt::format(R"({{"to":{},"accept_loss":{}}})", to, to == record::version_floor),
                {},
                {{"Content-Type", "application/json"}}};
  std::string last_body;
  // The request is rejected while any member is disconnected, so it is retried.
  const auto accepted = [&] {
    const Answer answer = courier_.ask_quietly(ask, Millis{2000});
    last_body = answer.body;
    return answer.good() || interrupted_;
  };
  if (wait_until(well_within, accepted) &&
      wait_until(version_within, [&] { return all_have(to) || interrupted_; }))
    return !interrupted_;
  evidence_.wrong(
      check::recovers,
      fmt::format(
          "the test could not switch the cluster to cluster version {}. The response was: {:.300}",
          to, last_body));
  return false;
}

void Nemesis::finalize(InjectedFault& struck) {
  // The nodes that still run the earlier release. They are restarted with the later one first.
  std::vector<std::uint32_t> earlier;
  for (const std::uint32_t node : all_nodes(lab_)) {
    lab_.choose_other(node, false);
    if (lab_.runs_other(node)) earlier.push_back(node);
  }
  if (!drain_in_turn(earlier, struck)) return;
  std::uint64_t newest = 0;
  wait_until(well_within, [&] { return (newest = newest_version()) != 0 || interrupted_; });
  if (newest == record::version_floor)
    one_version_ = fmt::format("both releases support only cluster version {}", newest);
  struck.left_out = one_version_;
  if (!struck.happened()) return;
  for (const std::uint32_t node : all_nodes(lab_)) later_data_.insert(node);
  go_to_version(newest);
}

bool Nemesis::allow_earlier_release() {
  InjectedFault unseen;
  // The leader of a new cluster raises the cluster version by itself, and may not have done so yet.
  // The version is lowered only after that has happened.
  wait_until(well_within, [this] { return all_have(newest_version()) || interrupted_; });
  for (const std::uint32_t node : all_nodes(lab_)) later_data_.insert(node);
  return go_to_version(record::version_floor) && drain_in_turn(all_nodes(lab_), unseen);
}

void Nemesis::downgrade(InjectedFault& struck) {
  struck.node = 0;
  if (!go_to_version(record::version_floor)) return;
  std::vector<std::uint32_t> back;
  for (const std::uint32_t node : all_nodes(lab_))
    if (comes_back_as_other(struck.fault, node)) back.push_back(node);
  drain_in_turn(back, struck);
}

// --- Disk and clock faults ---

SyncFailure fail_next_sync(sys::Process& process, Control& control, Millis within) {
  control.sync_error = EIO;
  SyncFailure failure;
  failure.code = process.wait(within);
  // The hook, a library that is preloaded into the node, resets `sync_error` to 0 when it makes a
  // sync fail.
  failure.met = control.sync_error.exchange(0) == 0;
  // The sync may have failed only a moment ago, so the process gets more time to exit.
  if (!failure.code && failure.met) failure.code = process.wait(within);
  return failure;
}

void Nemesis::sync_error(InjectedFault& struck) {
  sys::Process* process = lab_.process(struck.node);
  if (process == nullptr) {
    struck.left_out = "the node was not running";
    return;
  }
  faulty_disk_ = struck.node;
  const auto [met, code] = fail_next_sync(*process, *lab_.control(struck.node), ends_within);
  if (code)
    struck.note = fmt::format("the node exited with code {}", *code);
  else if (met)
    evidence_.wrong(
        check::ends,
        fmt::format(
            "node {} should have stopped, but kept running after a failed disk sync (fault: {})",
            struck.node, to_string(struck.fault)));
  else
    struck.left_out =
        "the injected disk fault had no effect, because the node did not sync its disk during the "
        "fault";
}

void Nemesis::act_on_disk(InjectedFault& struck) {
  const Fault& fault = struck.fault;
  switch (fault.kind) {
    case FaultKind::sync_error:
      return sync_error(struck);
    case FaultKind::sync_stall:
      lab_.control(struck.node)->sync_delay_ms = static_cast<std::uint32_t>(fault.amount);
      return idle(fault.lasts);
    case FaultKind::clock_step:
      lab_.control(struck.node)->clock_ahead_ms = skipped_.count() + fault.amount;
      return idle(fault.lasts);
    case FaultKind::clock_jump:
      return clock_jump(struck);
    case FaultKind::long_stop:
    case FaultKind::long_idle:
      return skip_time(struck);
    case FaultKind::crash_images:
      return crash_images(struck);
    default:
      break;
  }
  // The remaining kind is FaultKind::disk_full.
  faulty_disk_ = struck.node;
  if (const auto filled = lab_.fill_disk(); !filled) {
    struck.left_out = filled.error().message;
    return;
  }
  idle(fault.lasts);
  const auto seen = view(struck.node);
  struck.note = !seen                        ? "the node did not respond"
                : flag_at(*seen, "disk_low") ? "the node reported low disk space"
                                             : "";
  if (const auto freed = lab_.free_disk(); !freed)
    evidence_.wrong(check::recovers, freed.error().message);
}

}  // namespace mainstay::torture
