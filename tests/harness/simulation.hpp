// Simulates a cluster, its clients and a fault injector (the nemesis) in virtual time. One random
// seed determines the whole run, which has three phases:
//
//   1. Chaos: the nemesis injects faults while the clients send requests.
//   2. Liveness, if the plan asks for it: a quorum is healed and must make progress while the
//      other nodes stay faulty.
//   3. Convergence: all faults end and the replicas must agree. The responses that the clients
//      received are then checked.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <ostream>
#include <set>
#include <string>
#include <vector>

#include "tests/harness/corruption.hpp"
#include "tests/harness/plan.hpp"
#include "tests/harness/sim_node.hpp"
#include "tests/harness/workload.hpp"

namespace mainstay::harness {

struct SeedOptions {
  std::uint64_t seed = 1;
  std::uint32_t nodes = 0;  // The cluster size. With 0, the seed chooses it.
  bool liveness = false;
  std::ostream* transcript = nullptr;
  // If set, this file corruption is the only fault of the run.
  const Corruption* corruption = nullptr;
  bool zones = false;  // The nodes have zones and priorities (zones.cpp).
};

struct SeedResult {
  bool failed = false;
  // The name of the violated invariant, and the full failure message.
  std::string invariant;
  std::string what;
  std::uint64_t trace_hash = 0;
  std::uint64_t events = 0;
  SimTime simulated = 0;
  std::uint64_t committed = 0;
  std::uint64_t elections = 0;
  std::uint64_t calls = 0;
  std::uint64_t acknowledged = 0;
  // The number of records for which the linearizability check reached no verdict.
  std::uint64_t undecided = 0;
  std::uint64_t faults = 0;
  std::uint64_t revisions = 0;  // The number of commits that changed records.
  std::uint64_t changes = 0;    // The number of changes that the change feed's readers received.
  std::uint64_t quarantines = 0;
  // The outcome for each node that `SeedOptions::corruption` damaged.
  std::vector<DamageOutcome> outcomes;
};

SeedResult run_seed(const SeedOptions& options);

class Simulation {
 public:
  explicit Simulation(const SeedOptions& options);
  ~Simulation();

  // Runs all phases. Throws Violation if an invariant is broken.
  void run();
  SimNode& node(NodeId id) { return *nodes_.at(id); }
  std::vector<NodeId> node_ids() const;
  void report(SeedResult& result) const;

 private:
  // The member functions below are grouped by source file.
  //
  // --- simulation.cpp ---
  void make_cluster();
  void run_for(SimTime duration);
  bool run_until(SimTime duration, const std::function<bool()>& done);
  void demand_progress();
  void flood(std::uint64_t number);
  void converge();
  void final_checks();
  std::vector<NodeId> pick_majority();
  void heal_faults();
  std::string state_of_cluster() const;
  void settle_differences(bool by_checks);
  SimNode& add_node(NodeId id, const consensus::Membership* initial);
  SimNode* reachable_node();
  SimNode* leader() const;
  SimNode* random_up();
  const consensus::Membership& latest_membership() const;
  void restart_later(SimNode& node, SimTime delay);
  void bring_up(SimNode& node);
  bool is_member(const SimNode& node) const;
  void links_close(SimNode& node);

  // --- corruption.cpp ---
  void corrupt();
  std::vector<SimNode*> pick_victims(std::uint32_t count);
  void damage_files(const Corruption& corruption, std::vector<SimNode*>& victims);
  DamageOutcome probe(SimNode& node);
  void begin_anew(SimNode& node, DamageOutcome why);
  void watch_victims(const std::vector<SimNode*>& victims);

  // --- nemesis_rollback.cpp ---
  void strike_rollback();
  bool others_hold_log_of(SimNode& node);
  void roll_back(SimNode& node, const SimNode::Image& image);

  // --- fork.cpp ---
  using Writes = std::vector<std::string>;  // The keys of acknowledged writes.
  void fork();
  void wait_until_applied(const std::vector<SimNode*>& nodes);
  void write_some(const std::string& prefix, std::uint64_t count, Writes& acknowledged);
  void shuffle_leaders();
  bool has_settled(const std::vector<SimNode*>& nodes);
  void judge_fork(const std::vector<SimNode*>& nodes, const Writes& first, const Writes& second);

  // --- lone_writer.cpp ---
  void serve_lone_writer();
  void write_alone(SimNode& entrance, const std::vector<SimNode*>& healthy);

  // --- zones.cpp ---
  void plan_zones();
  void give_labels(NodeId id, NodeSettings& settings);
  void send_clock_reports();
  void demand_settled_leadership();
  void cut_zones();
  void lose_zone(std::uint64_t zone);
  std::vector<NodeId> neighbours_of(NodeId id);
  bool can_be_elected(NodeId id);
  bool has_settled_leader();
  void watch_leadership();

  // --- nemesis.cpp and the other nemesis_*.cpp files ---
  void let_days_pass();
  void start_nemesis();
  void schedule(Fault fault);
  void strike(Fault fault);
  void strike_process(Fault fault);
  void strike_network(Fault fault);
  void strike_disk(Fault fault);
  void strike_leadership(Fault fault);
  void ask_to_hand_over();
  void race_of_candidates(SimNode& leading);
  void partition();
  void cut_one_way();
  void isolate_leader();
  void late_answers(NodeId leading);
  void mend_later(SimTime delay);
  void on_receiving(SimNode& node);
  void mend_disk_later(SimNode& node);
  void mend_when_stopped(SimNode& node, int polls_left);
  void lose_disk(SimNode& node);
  void damage(SimNode& node);
  void damage_journal(SimNode& node);
  void on_quarantined(SimNode& node);
  bool someone_differs() const;
  bool someone_may_be_put_out() const;
  void stale_write_race();
  void chase_leader();
  // Cuts some of the leader's links and crashes it shortly afterwards.
  void fell(SimNode& leading);
  void strike_version();
  void swap_release();
  void change_membership();
  void on_role(SimNode& node, consensus::CoreRole role);
  void retire_when_removed(NodeId id);
  bool propose_replacement(SimNode& leader);
  void admit(NodeId id);
  bool disks_may_be_lost() const;

  SeedOptions options_;
  std::unique_ptr<SeededRandom> random_;
  Plan plan_;
  Scheduler scheduler_;
  Trace trace_;
  SimNetwork network_;
  Invariants invariants_;
  Model model_;
  SimWorld world_;
  std::string root_;
  std::map<NodeId, std::unique_ptr<SimNode>> nodes_;
  std::unique_ptr<Workload> workload_;
  bool chaos_ = true;
  bool flooding_ = false;
  std::set<NodeId> excluded_;  // The nodes that stay faulty in the liveness phase.
  // The nodes that were removed permanently, or that are waiting to rejoin.
  std::set<NodeId> retired_;
  std::set<NodeId> reachable_;  // The nodes that clients can reach. An empty set means all nodes.
  // The nodes that stopped because they failed to sync a received snapshot to disk.
  std::set<NodeId> unsynced_snapshots_;
  NodeId at_risk_;  // The node whose log has a flipped bit that has not been detected yet.
  // The index of the last log entry that was proposed to change the cluster version.
  consensus::Index version_changed_ = 0;
  NodeId newcomer_;  // The node that has started with an empty disk and is not yet a member.
  // The latest disk image of each node, for rolling the node back.
  std::map<NodeId, SimNode::Image> images_;
  // The number of leaders still to be crashed right after their election.
  std::uint64_t to_chase_ = 0;
  std::uint64_t faults_ = 0;
  std::uint64_t quarantines_ = 0;
  // Incrementing this counter cancels the network repairs that mend_later() has scheduled.
  std::uint64_t mend_epoch_ = 0;
  // The outcome for each node that `SeedOptions::corruption` damaged.
  std::map<NodeId, DamageOutcome> outcomes_;
};

// Runs the simulation to its end. A violation is reported in the result instead of being thrown.
SeedResult run(Simulation& simulation);

}  // namespace mainstay::harness
