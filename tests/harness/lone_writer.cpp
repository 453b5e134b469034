// The final phase of some simulator runs, which tests deferred replication. One client writes as
// fast as it can, so that the leader defers sending entries to some followers. A follower in the
// quorum then slows down, hangs or dies. No write may wait much longer than the deferral time, and
// no other voter may fall behind.
#include <algorithm>

#include "runtime/record/state_machine.hpp"
#include "tests/harness/collections.hpp"
#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

namespace {

// Both sending and applying may wait for a tick, and some nodes tick slowly.
constexpr SimTime lone_write_time_max = 30 * sim_ms;
constexpr SimTime lone_lag_max = 50 * sim_ms;

void make_fast(NodeSettings& settings) {
  settings.disk_min = settings.apply_min = 100;
  settings.disk_max = settings.apply_max = 300;
  settings.report_min = settings.report_max = 50;
}

}  // namespace

void Simulation::serve_lone_writer() {
  run_for(2'500 * sim_ms);  // Wait until the last faults and retries have ended.
  network_.set_faults({.delay_min = 100, .delay_max = 300});
  for (auto& [id, node] : nodes_) make_fast(node->settings());
  run_for(200 * sim_ms);
  SimNode* const leading = leader();
  require(leading != nullptr, "a healed cluster has a leader", "{}", state_of_cluster());
  std::vector<SimNode*> voters;
  for (const NodeId id : latest_membership().voters()) voters.push_back(&node(id));
  const auto is_well = [this](SimNode* one) { return one->up() && is_member(*one); };
  if (voters.size() < 3 || !std::ranges::all_of(voters, is_well)) return;
  SimNode* const entrance = random_->between(0, 1) == 0 ? leading : voters.front();
  write_alone(*entrance, voters);
  write_alone(*entrance, voters);
  SimNode* const victim = std::ranges::max(voters, {}, [&](SimNode* one) {
    return one == leading || one == entrance ? 0 : one->core().status().last;
  });
  std::erase(voters, victim);
  const std::uint64_t fate = random_->between(0, 3);
  trace_.print(victim->id().value, "fails the lone writer");
  if (fate == 0) victim->settings().disk_max = 80 * sim_ms;
  if (fate == 1) victim->pause();
  if (fate >= 2) victim->crash(false);
  if (fate == 3) links_close(*victim);
  write_alone(*entrance, voters);
}

// Writes for `lone_lag_max`. Within that time, the healthy nodes must apply every entry that was
// committed at the start.
void Simulation::write_alone(SimNode& entrance, const std::vector<SimNode*>& healthy) {
  const consensus::Index committed = invariants_.committed();
  for (const SimTime end = scheduler_.now() + lone_lag_max; scheduler_.now() < end;) {
    const SimTime began = scheduler_.now();
    record::Command command =
        record::single({record::ActionKind::put, names::stock, "alone", Bytes{"1"}});
    command.operation = "alone-" + std::to_string(began);
    command.request_hash = {6, began};
    const auto done = std::make_shared<bool>(false);
    entrance.submit(
        command, [done](const record::Outcome&) { *done = true; }, Millis{1'000});
    while (!*done && scheduler_.now() - began <= lone_write_time_max) scheduler_.step();
    require(*done, "a lone writer waits for no failed follower", "{}", state_of_cluster());
  }
  for (const SimNode* one : healthy)
    require(one->applied() >= committed, "deferred entries arrive in time", "n{} lacks entry {}",
            one->id().value, committed);
}

}  // namespace mainstay::harness
