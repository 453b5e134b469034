// An upgrade as one record that every node reads, and how it goes on. Each node runs the release
// that the record says for it; the leader's node alone changes the record, one node at a time:
//
//   checking ──► rehearsing ──► moving ── each watched ──► soaking ── finalize ► finalizing ► ended
//       │            │            │                           │
//       └─ a no ─────┴─► ended    └── a fault, or `back` ─────┴─► returning ── all back ──► ended
//
// An earlier release is not rehearsed, and may not read what is stored: `lowering`, before
// `moving`, takes the cluster to a version that it knows. `finalizing` takes it to the newest that
// all nodes know. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster_view.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/upgrade/judge.hpp"

namespace mainstay::upgrade {

// Keys: "plan", and "node/<id>" for each node.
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
  std::uint64_t number = 0;  // another one for each
  std::string from, to;
  State state = State::checking;
  std::vector<std::uint64_t> order;  // of the nodes: who leads comes last
  std::uint64_t moved = 0;           // so many of them are to run `to`
  Millis watch{};                    // how long each is watched before the next
  bool paused = false;
  bool rehearse = false;      // the next node has `to` apply its log first
  bool shadow_reads = false;  // those that have moved must answer as the last one does
  bool compare = true;        // how long reads and writes take, too
  bool accept_gap = false;    // requests may wait while a node is on its way
  bool accept_loss = false;   // `to` may not hold all that is stored
  std::uint64_t since = 0;    // Unix time in milliseconds: `state` or `moved` changed
  std::string why;            // it returns, waits or ended; "": all went well
  std::string asked_by;
  std::string rehearsal_note = {};  // That of the node that runs the rehearsal.
  // The code of `why`. The last two are no faults.
  enum class Cause : std::uint8_t { other, snapshot, requested };
  Cause cause = Cause::other;

  // Of the measurements by which nodes are compared; 0: they are not.
  Millis window() const;
  bool is_open() const { return state != State::ended; }
  // The release that the node is to run; "": the plan says nothing.
  std::string release_for(std::uint64_t node) const;
  bool operator==(const Plan&) const = default;
};
json::Value to_value(const Plan& plan);
Result<Plan> plan_of(const json::Value& value);

// What a node says of itself.
struct Host {
  std::uint64_t node = 0;
  std::string release = {};
  std::vector<std::string> installed = {};  // none: it runs without the starter
  std::uint64_t ready_since = 0;            // Unix time in milliseconds; 0: it is not ready
  std::uint64_t stored = 1;                 // the newest version of the cluster that its data have
  std::uint64_t lost_starts = 0;            // this release ended by itself so often, while on trial
  std::string failed = {}, why = {};        // the last trial that was taken back
  std::uint64_t answered = 0;        // the plan whose release was asked whether it would start
  std::uint64_t rehearsed = 0;       // the plan whose release has had its rehearsal here
  std::string problem = {};          // why it would not start, or what it did wrongly there
  std::string differs = {};          // how another node answered a read, and this one did not
  std::vector<Window> windows = {};  // the latest last
  bool preparing = false;            // It is creating the snapshot that a rollback would need.
  std::string rehearsal_note = {};   // Its rehearsal waits for writes, or has replayed only a few.

  bool operator==(const Host&) const = default;
};
json::Value to_value(const Host& host);
Result<Host> host_of(const json::Value& value);

// Of the node with the release, as far as its windows and the others' tell.
Judgement judge(const std::vector<Host>& hosts, std::uint64_t node, const std::string& release);

// What the leader's node sees.
struct Facts {
  std::vector<Host> hosts;
  std::vector<std::uint64_t> voters;
  std::vector<std::uint64_t> silent;   // for seconds
  std::vector<std::uint64_t> lost;     // for a minute
  std::vector<std::uint64_t> unready;  // not silent, for as long as a start may take
  bool hashes_agree = true;
  record::ClusterVersion version = 1;      // in force
  record::ClusterVersion version_max = 1;  // that every member knows; 0: one does not answer
  std::vector<std::uint64_t> needed;       // voters that the leader's quorum cannot spare now
};

// As any node or the tool sees them.
Facts facts_of(const cluster::ClusterView& view, std::vector<Host> hosts);

struct Wish {
  std::string to;
  Millis watch{};
  bool accept_gap = false, accept_loss = false, skip_rehearsal = false, skip_shadow_reads = false;
};

// Of the record of the last upgrade. Errors: conflict: no other can begin yet.
Result<void> check_ended(const json::Value& last);

// A plan for all nodes, without its number. Errors: conflict: naming the node that is in the way.
Result<Plan> make_plan(const Wish& wish, const Facts& facts, std::uint64_t leader);

// The version that the cluster must have before nodes can go to the release; nothing: it has it.
std::optional<record::ClusterVersion> version_needed_by(const std::string& release,
                                                        const Facts& facts);

// The newer cluster version that every member supports, if no open upgrade will raise the version.
// This happens when the releases were replaced by other means, such as a new container image.
std::optional<record::ClusterVersion> unfinalized_version(const std::optional<Plan>& last,
                                                          const Facts& facts);

// What people ask of an upgrade that is under way.
enum class Ask : std::uint8_t { pause, resume, back, finalize };
// Errors: conflict: it cannot be done now, and why.
Result<Plan> steer(Plan plan, Ask ask, const std::string& who, std::uint64_t now);

// What people should look at or decide; "": it goes on by itself, or is over.
std::string question_of(const Plan& plan, std::uint64_t now);

// The plan after the next step; nothing: it waits.
std::optional<Plan> next(const Plan& plan, const Facts& facts, std::uint64_t now);

// What the leader's node takes the cluster to meanwhile; nothing: it stays as it is.
std::optional<record::ClusterVersion> next_version(const Plan& plan, const Facts& facts);

}  // namespace mainstay::upgrade
