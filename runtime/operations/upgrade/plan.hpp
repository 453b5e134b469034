// The state machine of a rolling upgrade. The whole upgrade is one record, the Plan, which every
// node reads. Each node runs the release that the plan assigns to it. Only the leader advances the
// plan, and it switches one node at a time. These functions do no I/O.
//
// The states are:
//
//   checking    Each node checks that the new release would start. A failure ends the plan.
//   rehearsing  One node tries the new release on a copy of its data. A failure ends the plan.
//   lowering    The cluster version is lowered, so that an older release can read the data.
//   moving      The nodes switch one by one. Each is monitored before the next one switches.
//   soaking     All nodes run the new release, until an operator finalizes the upgrade.
//   finalizing  The cluster version is raised to the highest that all nodes support.
//   returning   The nodes roll back, after a fault or at an operator's request.
//   ended       The upgrade was finalized, was rolled back, or failed before any node switched.
//
// A change to an older release is not rehearsed. It goes through `lowering` if that release cannot
// read the stored data, and it ends without `soaking`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster_view.hpp"
#include "runtime/operations/upgrade/judge.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::upgrade {

// The collection of the upgrade's rows. Its keys are "plan", and "node/<id>" for each node.
inline constexpr const char* rows = "hub-upgrade";
inline constexpr const char* plan_key = "plan";
std::string node_key(std::uint64_t node);
inline constexpr const char* declaration =
    R"({"description":"The upgrade under way, and what each node runs"})";

enum class State : std::uint8_t {
  checking,
  rehearsing,
  lowering,
  moving,
  soaking,
  finalizing,
  returning,
  ended
};
std::string_view to_string(State state);

struct Plan {
  std::uint64_t number = 0;  // Different for each upgrade.
  std::string from, to;
  State state = State::checking;
  std::vector<std::uint64_t> order;  // The order in which the nodes switch. The leader comes last.
  std::uint64_t moved = 0;           // The first `moved` nodes in `order` must run release `to`.
  Millis watch{};  // How long each node is monitored before the next one switches.
  bool paused = false;
  // True if the upgrade starts with a rehearsal. One node then lets release `to` replay its log on
  // a copy of its data, before any node switches.
  bool rehearse = false;
  // Whether switched nodes must give the same responses as the last node in `order`.
  bool shadow_reads = false;
  bool compare = true;       // Whether latencies and memory use are compared too.
  bool accept_gap = false;   // Whether requests may have to wait while a node restarts.
  bool accept_loss = false;  // Whether data that release `to` cannot store may be lost.
  std::uint64_t since = 0;   // When `state` or `moved` last changed, as Unix time in milliseconds.
  // Why the upgrade is rolling back, waiting or has ended. It is empty if all is well.
  std::string why;
  std::string asked_by;
  std::string rehearsal_note = {};  // A copy of the rehearsing node's Host::rehearsal_note.
  // The category of `why`. `snapshot` (a wait for a snapshot) and `requested` (an operator's
  // rollback) are not faults.
  enum class Cause : std::uint8_t { other, snapshot, requested };
  Cause cause = Cause::other;

  // Returns the length of the measurement windows, or 0 if nodes are not compared.
  Millis window() const;
  bool is_open() const { return state != State::ended; }
  bool is_downgrade() const;
  // Such a plan needs no finalization, but scripts may still ask for one.
  bool is_finished_downgrade() const { return !is_open() && why.empty() && is_downgrade(); }
  // Returns the release that the node must run, or "" if the node is not in the plan.
  std::string release_for(std::uint64_t node) const;
  bool operator==(const Plan&) const = default;
};
json::Value to_value(const Plan& plan);
Result<Plan> plan_of(const json::Value& value);

// The status row that each node writes about itself.
struct Host {
  std::uint64_t node = 0;
  std::string release = {};
  // Empty if the node runs without the starter program, and therefore cannot switch releases.
  std::vector<std::string> installed = {};
  std::uint64_t ready_since = 0;  // Unix time in milliseconds, or 0 if the node is not ready.
  std::uint64_t stored = 1;       // The highest cluster version of the node's stored data.
  std::uint64_t lost_starts = 0;  // How often the release on trial has exited unexpectedly.
  // The last release whose trial was rolled back, and the reason.
  std::string failed = {}, why = {};
  std::uint64_t answered = 0;   // The number of the last plan whose release the node has checked.
  std::uint64_t rehearsed = 0;  // The number of the last plan whose release the node has rehearsed.
  std::string problem = {};  // Why the other release would not start, or why its rehearsal failed.
  std::string differs = {};  // Describes a shadow read to which another node responded differently.
  std::vector<Window> windows = {};  // The measurements, oldest first.
  bool preparing = false;  // The node is creating the snapshot that a rollback would need.
  // A note that the rehearsal is waiting for writes to replay, or has replayed only a few writes.
  // It is empty otherwise.
  std::string rehearsal_note = {};

  bool operator==(const Host&) const = default;
};
json::Value to_value(const Host& host);
Result<Host> host_of(const json::Value& value);

// Compares the node's measurements under `release` with those of the other nodes (see judge.hpp).
Judgement judge(const std::vector<Host>& hosts, std::uint64_t node, const std::string& release);

// The state of the cluster, as the leader sees it.
struct Facts {
  std::vector<Host> hosts;
  std::vector<std::uint64_t> voters;
  std::vector<std::uint64_t> silent;  // The nodes that have not responded for some seconds.
  std::vector<std::uint64_t> lost;    // The nodes that have not responded for a minute.
  // The nodes that respond, but have not been ready for longer than a start may take.
  std::vector<std::uint64_t> unready;
  bool hashes_agree = true;
  record::ClusterVersion version = 1;  // The current cluster version.
  // The highest version that all members support, or 0 if a member does not respond.
  record::ClusterVersion version_max = 1;
  // The voters that are not safe to stop, because the leader's quorum needs them.
  std::vector<std::uint64_t> needed;
};

// Derives the facts from the cluster status, which any node or the tool can get. It leaves `lost`
// and `unready` empty.
Facts facts_of(const cluster::ClusterView& view, std::vector<Host> hosts);

// The default of `Plan::watch`. An upgrade of three nodes takes five such periods and the restarts:
// one for the baseline, at most one for the rehearsal, and one for each node.
inline constexpr Millis watch_default{45'000};

// The options of an operator's request for an upgrade.
struct UpgradeRequest {
  std::string to;
  Millis watch{};
  bool accept_gap = false, accept_loss = false, skip_rehearsal = false, skip_shadow_reads = false;
};

// `last` is the record of the last upgrade. Fails with `conflict` if that upgrade is still in
// progress.
Result<void> check_ended(const json::Value& last);

// Returns a plan for all nodes, without a number. Fails with `conflict` if the upgrade cannot
// start, and names the node that prevents it.
Result<Plan> make_plan(const UpgradeRequest& wish, const Facts& facts, std::uint64_t leader);

// Returns the version to which the cluster must be lowered before nodes can run `release`, or
// nullopt if that is not needed.
std::optional<record::ClusterVersion> version_needed_by(const std::string& release,
                                                        const Facts& facts);

// Returns a higher cluster version that all members support, if no upgrade in progress will raise
// the version. This happens when the releases were replaced by other means, such as a new container
// image.
std::optional<record::ClusterVersion> unfinalized_version(const std::optional<Plan>& last,
                                                          const Facts& facts);

// An operator's command for an upgrade in progress.
enum class Ask : std::uint8_t { pause, resume, back, finalize };
// Returns the plan after the command. Fails with `conflict` and a reason if the command is not
// possible in this state.
Result<Plan> steer(Plan plan, Ask ask, const std::string& who, std::uint64_t now);

// Describes what needs an operator's attention or decision. Returns "" if the upgrade continues by
// itself or is over.
std::string question_of(const Plan& plan, std::uint64_t now);

// Returns the plan after its next step, or nullopt if it must wait.
std::optional<Plan> next(const Plan& plan, const Facts& facts, std::uint64_t now);

// Returns the cluster version that the leader must set in the plan's current state, or nullopt if
// it stays unchanged.
std::optional<record::ClusterVersion> next_version(const Plan& plan, const Facts& facts);

}  // namespace mainstay::upgrade
