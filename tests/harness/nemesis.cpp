// The simulator's fault injector (the nemesis). This file schedules all faults, and implements
// those that affect processes. The nemesis_*.cpp files implement the others.
#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

void Simulation::start_nemesis() {
  for (std::size_t i = 0; i < fault_count; ++i)
    if (plan_.every[i] != 0) schedule(static_cast<Fault>(i));
}

void Simulation::schedule(Fault fault) {
  const SimTime mean = plan_.every[static_cast<std::size_t>(fault)];
  scheduler_.after(random_->between(mean / 4, 2 * mean), [this, fault] {
    if (!chaos_) return;
    ++faults_;
    trace_.mark("fault", static_cast<int>(fault));
    strike(fault);
    schedule(fault);
  });
}

void Simulation::strike(Fault fault) {
  switch (fault) {
    case Fault::kill:
    case Fault::power:
    case Fault::power_in_write:
    case Fault::power_all:
    case Fault::pause:
      strike_process(fault);
      break;
    case Fault::partition:
      partition();
      break;
    case Fault::one_way:
      cut_one_way();
      break;
    case Fault::isolate_leader:
      isolate_leader();
      break;
    case Fault::unseen:
      strike_network(fault);
      break;
    case Fault::slow_disk:
    case Fault::disk_error:
    case Fault::lost_disk:
    case Fault::damage:
    case Fault::differ:
      strike_disk(fault);
      break;
    case Fault::transfer:
    case Fault::storm:
    case Fault::drain:
    case Fault::check:
      strike_leadership(fault);
      break;
    case Fault::member:
      change_membership();
      break;
    case Fault::version:
      strike_version();
      break;
    case Fault::rollback:
      strike_rollback();
      break;
    case Fault::long_stop:
      let_days_pass();
      break;
    case Fault::chase_leader:
      chase_leader();
      break;
    case Fault::election_crash:
    case Fault::hasty_member:
      break;  // on_role() injects these faults when a node's role changes.
  }
}

// --- process faults ---

void Simulation::strike_process(Fault fault) {
  Random& random = *random_;
  if (fault == Fault::power_all) {
    trace_.print(0, "the power of all nodes is cut");
    for (auto& [id, node] : nodes_) {
      if (node->state() == SimNode::State::down) continue;
      node->crash(true);
      restart_later(*node, random.between(1, 300) * sim_ms);
    }
    return;
  }
  SimNode* node = random.between(0, 2) == 0 && leader() != nullptr ? leader() : random_up();
  if (node == nullptr) return;
  if (fault == Fault::pause) {
    trace_.print(node->id().value, "is paused");
    node->pause();
    scheduler_.after(random.between(20, 1'500) * sim_ms, [this, node] {
      if (excluded_.contains(node->id()) || node->state() != SimNode::State::paused) return;
      trace_.print(node->id().value, "goes on");
      node->resume();
    });
    return;
  }
  if (fault == Fault::power_in_write) {
    const bool loses_power = random.between(0, 2) != 0;
    node->die_in_write(random.between(0, 30), loses_power);
    // The fatal write may not come for a long time. After a delay, cancel the fault, and restart
    // the node if it is down.
    scheduler_.after(random.between(50, 1'500) * sim_ms, [this, node] {
      node->disk().disarm_cut();
      if (!excluded_.contains(node->id())) bring_up(*node);
    });
    return;
  }
  // Stall the links, so that messages for the old process may reach the restarted one.
  if (random.between(0, 2) == 0)
    for (const auto& [id, other] : nodes_)
      network_.stall(id, node->id(), random.between(1, 500) * sim_ms);
  const SimTime doomed_for = random.between(0, 20) * sim_ms;
  scheduler_.after(doomed_for, [this, node, fault] {
    if (!chaos_) return;
    node->crash(fault == Fault::power);
    if (random_->between(0, 1) == 0) links_close(*node);
    restart_later(*node, random_->between(1, 1'500) * sim_ms);
  });
}

// Advances all wall clocks by hours or days. The next log entry then finds many retention periods
// expired at once.
void Simulation::let_days_pass() {
  const std::uint64_t hours = random_->between(1, random_->between(0, 3) == 0 ? 400 * 24 : 5 * 24);
  const bool stopped = random_->between(0, 1) == 0;
  trace_.print(0, "{} hours pass while the cluster is {}", hours, stopped ? "off" : "idle");
  if (stopped) strike_process(Fault::power_all);
  for (auto& [id, node] : nodes_)
    node->settings().wall_skew_ms += static_cast<std::int64_t>(hours * 3'600'000);
}

// Kills several leaders in a row, each shortly after its election. This leaves entries of many
// terms on minorities (figure 8 of the Raft paper). It also leaves nodes in terms for which they
// have no entries.
void Simulation::chase_leader() {
  to_chase_ = random_->between(2, 6);
  if (SimNode* leading = leader()) fell(*leading);
}

// Cuts some of the leader's links, and crashes it shortly afterwards.
void Simulation::fell(SimNode& leading) {
  --to_chase_;
  // The leader's first messages reach only some of the other nodes, or none.
  for (const auto& [id, other] : nodes_)
    if (id != leading.id() && random_->between(0, 2) != 0) network_.cut(leading.id(), id);
  scheduler_.after(random_->between(0, 40 * sim_ms), [this, &leading] {
    if (!chaos_) return;
    leading.crash(random_->between(0, 1) == 0);
    for (const auto& [id, other] : nodes_) network_.mend(leading.id(), id);
    restart_later(leading, random_->between(1, 700) * sim_ms);
  });
}

}  // namespace mainstay::harness
