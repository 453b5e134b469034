// The final phase of some simulator runs, which forks the cluster's history. All nodes but one are
// rolled back, and continue without the writes that only the remaining node still has. Raft's
// invariants cannot hold after that, so the following rules are checked instead:
//
// - A quorum serves requests again, and all serving nodes have the same records.
// - Every acknowledged write is on the serving nodes, or on a node that has stopped serving and
//   reports that it holds lost writes.
// - No node reports lost writes if the lost history is known to contain no write.
#include <algorithm>

#include "runtime/record/state_machine.hpp"
#include "tests/harness/collections.hpp"
#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

namespace {

constexpr SimTime fork_step_time_max = 20 * sim_second;

std::unique_ptr<store::ReadView> records_of(SimNode& node) {
  auto view = node.store().records().read();
  if (!view) throw NodeStopped{view.error()};
  return std::move(*view);
}

bool has_all(SimNode& node, const std::vector<std::string>& keys) {
  const auto view = records_of(node);
  return std::ranges::all_of(keys, [&view](const std::string& key) {
    return view->state().find_record(names::stock, key).has_value();
  });
}

}  // namespace

void Simulation::fork() {
  run_for(2'500 * sim_ms);  // Wait until the clients' last retries have ended.
  const consensus::Membership members = invariants_.membership();
  if (!disks_may_be_lost() || members.voters().size() != nodes_.size()) return;
  std::vector<SimNode*> all;
  all.reserve(nodes_.size());
  for (auto& [id, node] : nodes_) all.push_back(node.get());
  if (!records_of(*all.front())->state().find_collection(names::stock)) return;
  invariants_.suspend();
  std::vector<SimNode*> others = all;
  std::swap(others[random_->between(0, others.size() - 1)], others.back());
  SimNode& keeper = *others.back();
  others.pop_back();
  trace_.print(keeper.id().value, "will be the only node that is not rolled back");
  for (SimNode* node : others) images_[node->id()] = node->take_image();
  Writes first, second;
  shuffle_leaders();
  write_some("first-", random_->between(0, 2) == 0 ? 0 : random_->between(1, 20), first);
  shuffle_leaders();
  wait_until_applied(all);
  const bool keeper_runs_on = random_->between(0, 3) == 0;
  for (SimNode* node : others) {
    node->roll_back(images_.at(node->id()));
    network_.cut(keeper.id(), node->id());
    network_.cut(node->id(), keeper.id());
  }
  if (!keeper_runs_on) keeper.stop();
  run_for(50 * sim_ms);  // Wait until the messages in flight have been dropped.
  for (SimNode* node : others) {
    node->start();
    reachable_.insert(node->id());
  }
  shuffle_leaders();
  write_some("second-", random_->between(0, random_->between(0, 1) == 0 ? 10 : 80), second);
  shuffle_leaders();
  wait_until_applied(others);
  network_.mend_all();
  bring_up(keeper);
  if (!run_until(fork_step_time_max, [&] { return has_settled(all); }))
    throw Violation{"a majority serves after a fork", state_of_cluster()};
  // The daemon compares state hashes every second, which detects a divergence that the logs do not
  // reveal. Trigger one such check.
  if (SimNode* leading = leader())
    leading->operate(
        [](consensus::RecordedCore& core) { static_cast<void>(core.propose_check().has_value()); });
  run_for(2 * sim_second);
  wait_until_applied(all);
  judge_fork(all, first, second);
}

// Makes up to two leadership transfers. Each of the two histories thus has its own elections, and
// they may end up with the same terms or with different ones.
void Simulation::shuffle_leaders() {
  for (std::uint64_t left = random_->between(0, 2); left > 0; --left) {
    for (auto& [id, node] : nodes_)
      if (node->leads())
        node->operate([](consensus::RecordedCore& core) {
          static_cast<void>(core.transfer(NodeId{}).has_value());
        });
    run_for(random_->between(50, 500) * sim_ms);
  }
}

void Simulation::write_some(const std::string& prefix, std::uint64_t count, Writes& acknowledged) {
  for (std::uint64_t number = 0; number < count; ++number) {
    const std::string key = prefix + std::to_string(number);
    record::Command command =
        record::single({record::ActionKind::put, names::stock, key, Bytes{"1"}});
    command.operation = key;
    command.request_hash = {5, number};
    const auto done = std::make_shared<bool>(false);
    for (int attempt = 0; attempt < 40 && !*done; ++attempt) {
      reachable_node()->submit(command, [done](const record::Outcome&) { *done = true; });
      run_until(500 * sim_ms, [done] { return *done; });
    }
    if (!*done) throw Violation{"a majority takes writes around a fork", state_of_cluster()};
    acknowledged.push_back(key);
  }
}

// Returns whether the serving nodes form a quorum and have applied their leader's entire log.
bool Simulation::has_settled(const std::vector<SimNode*>& nodes) {
  const auto leading = std::ranges::find_if(nodes, &SimNode::leads);
  if (leading == nodes.end()) return false;
  const consensus::Status status = (*leading)->core().status();
  std::size_t serving = 0;
  for (const SimNode* node : nodes) {
    if (node->is_quarantined()) continue;
    if (!node->up() || node->core().leader() != status.id || node->applied() != status.last)
      return false;
    ++serving;
  }
  return 2 * serving > nodes_.size();
}

void Simulation::wait_until_applied(const std::vector<SimNode*>& nodes) {
  if (!run_until(fork_step_time_max, [&] { return has_settled(nodes); }))
    throw Violation{"replicas agree around a fork", state_of_cluster()};
}

void Simulation::judge_fork(const std::vector<SimNode*>& nodes, const Writes& first,
                            const Writes& second) {
  std::vector<SimNode*> serving, holders;
  for (SimNode* node : nodes) {
    if (node->holds_lost_writes()) holders.push_back(node);
    if (!node->is_quarantined()) serving.push_back(node);
  }
  // Two histories with the same term can be distinguished only by their entries. If those have been
  // compacted, the state hash decides, and the quarantined node keeps its data in evidence/.
  const bool compacts = plan_.node.compact_every != 0;
  if (compacts)
    for (SimNode* node : nodes)
      if (node->is_quarantined() && !node->core().conflict()) holders.push_back(node);
  const Hash128 hash = records_of(*serving.front())->state().counters().hash;
  for (SimNode* node : serving)
    require(records_of(*node)->state().counters().hash == hash, "nodes that serve agree", "{}",
            state_of_cluster());
  for (const Writes* writes : {&first, &second}) {
    const auto holds = [writes](SimNode* node) { return has_all(*node, *writes); };
    require(holds(serving.front()) || std::ranges::any_of(holders, holds),
            "lost writes are kept and reported", "{}", state_of_cluster());
  }
  require(!first.empty() || compacts || holders.empty() ||
              (!second.empty() && has_all(*holders.front(), second)),
          "only lost writes are reported as lost", "{}", state_of_cluster());
  trace_.print(0, "{} nodes hold lost writes", holders.size());
}

}  // namespace mainstay::harness
