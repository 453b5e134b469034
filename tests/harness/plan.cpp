#include "tests/harness/plan.hpp"

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "tests/next/form.hpp"

namespace mainstay::harness {

namespace {

bool chance(Random& random, std::uint32_t percent) {
  return random.between(0, 99) < percent;
}

NetworkFaults draw_network(Random& random) {
  NetworkFaults network;
  network.delay_min = random.between(50, 500);
  network.delay_max = network.delay_min + random.between(50, chance(random, 25) ? 20'000 : 1'500);
  if (chance(random, 40)) network.drop = static_cast<std::uint32_t>(random.between(1, 150));
  if (chance(random, 40)) network.duplicate = static_cast<std::uint32_t>(random.between(1, 150));
  if (chance(random, 40)) network.reorder = static_cast<std::uint32_t>(random.between(10, 500));
  if (chance(random, 30)) network.straggle = static_cast<std::uint32_t>(random.between(1, 60));
  if (chance(random, 30)) network.slow_votes = static_cast<std::uint32_t>(random.between(100, 700));
  network.straggle_max = random.between(20, 1500) * sim_ms;
  return network;
}

NodeSettings draw_node(Random& random) {
  NodeSettings node;
  node.disk_min = random.between(20, 500);
  node.disk_max = node.disk_min + random.between(20, chance(random, 25) ? 30'000 : 1'000);
  node.report_max = random.between(0, chance(random, 25) ? 10'000 : 300);
  node.apply_max = node.apply_min + random.between(0, chance(random, 25) ? 20'000 : 500);
  if (chance(random, 60)) node.compact_every = static_cast<std::uint32_t>(random.between(3, 60));
  node.keep_entries = chance(random, 50) ? 0 : static_cast<std::uint32_t>(random.between(1, 20));
  node.honour_pins = chance(random, 60);
  node.loses_snapshots = chance(random, 40);
  node.sync_every = random.between(20, 500) * sim_ms;
  if (chance(random, 30)) {
    node.requests.reply_timeout = Millis{random.between(20, 250)};
    node.requests.accepted_timeout = Millis{random.between(20, 250)};
  }
  node.driver.persists_in_flight_max = random.between(1, 4);
  node.chunk_bytes = random.between(2'000, 20'000);
  consensus::CoreOptions& core = node.driver.core;
  core.promote_stable_ticks = static_cast<std::uint32_t>(random.between(2, 40));
  core.promote_lag_entries = static_cast<std::uint32_t>(random.between(2, 50));
  if (chance(random, 60))
    // A small cache of entries makes the core read the log, so that compaction errors show early.
    core.recent_bytes_max = random.between(0, 3'000);
  if (chance(random, 30)) core.append_bytes_max = random.between(100, 2'000);
  if (chance(random, 30)) core.inflight_appends_max = random.between(1, 8);
  if (chance(random, 20)) core.inflight_bytes_max = random.between(500, 10'000);
  if (chance(random, 20)) core.uncommitted_bytes_max = random.between(1'000, 20'000);
  return node;
}

// Draws the clients' behavior and the retention settings.
void draw_clients(Random& random, Plan& plan) {
  plan.clients = static_cast<std::uint32_t>(random.between(2, 5));
  plan.keys = static_cast<std::uint32_t>(random.between(1, 4));
  plan.think_max = random.between(5, 100) * sim_ms;
  plan.value_bytes_max = chance(random, 15) ? 12'000 : 64;
  plan.stock_percent = static_cast<std::uint32_t>(random.between(30, 70));
  if (chance(random, 40)) plan.fence_percent = static_cast<std::uint32_t>(random.between(2, 20));
  plan.readers = static_cast<std::uint32_t>(random.between(1, 2));
  plan.bulk = chance(random, 4);
  plan.node.apply.window_ms = limits::retention_window_ms;
  plan.short_window = chance(random, 25);
  if (!plan.short_window) return;
  static constexpr std::array<std::uint64_t, 4> rates{1, 1, 1'000, 50'000};
  plan.node.clock_rate = rates.at(random.between(0, rates.size() - 1));
  // At the highest rate, two simulated days pass during a run.
  if (plan.node.clock_rate < rates.back() || chance(random, 60))
    plan.node.apply.window_ms = random.between(50, 2'000) * plan.node.clock_rate;
  // With a small limit, some of the due rows must wait for later entries to expire.
  if (chance(random, 60)) plan.node.apply.expire_rows_min = random.between(2, 20);
  if (plan.bulk || !chance(random, 40)) return;
  plan.churn_percent = static_cast<std::uint32_t>(random.between(60, 90));
  plan.stock_percent = static_cast<std::uint32_t>(random.between(5, 20));
  plan.node.apply.window_ms = random.between(50, 500) * plan.node.clock_rate;
  plan.node.apply.expire_rows_min = random.between(2, 8);
}

}  // namespace

std::string_view to_string(Fault fault) {
  static constexpr std::array<std::string_view, fault_count> names{
      "kill",         "power",     "power_in_write", "power_all",  "pause",
      "partition",    "one_way",   "isolate_leader", "transfer",   "drain",
      "member",       "lost_disk", "slow_disk",      "disk_error", "damage",
      "chase_leader", "unseen",    "check",          "storm",      "election_crash",
      "hasty_member", "differ",    "version",        "rollback",   "long_stop"};
  return names.at(static_cast<std::size_t>(fault));
}

Plan draw_plan(Random& random, std::uint64_t seed, std::uint32_t nodes, bool liveness) {
  Plan plan;
  static constexpr std::array<std::uint32_t, 8> mix{3, 3, 5, 3, 4, 5, 7, 3};
  plan.nodes = nodes != 0 ? nodes : mix.at(random.between(0, mix.size() - 1));
  plan.chaos = random.between(2'500, 6'000) * sim_ms;
  // The percentage of fault kinds that stay disabled.
  const auto calm = static_cast<std::uint32_t>(random.between(50, 90));
  for (std::size_t i = 0; i < static_cast<std::size_t>(Fault::version); ++i)
    if (!chance(random, calm)) plan.every.at(i) = random.between(150, 1'500) * sim_ms;
  // This is derived from the seed instead of drawn, so that adding a fault kind changes no other
  // draw.
  const bool has_own_versions = seed % 5 == 4;
  plan.every.at(static_cast<std::size_t>(Fault::version)) =
      seed % 4 == 3 || has_own_versions ? 250 * sim_ms : 0;
  // Only state hash checks can detect a node that has diverged.
  SimTime& checks = plan.every.at(static_cast<std::size_t>(Fault::check));
  if ((plan.on(Fault::differ) || plan.on(Fault::damage)) && checks == 0) checks = 300 * sim_ms;
  plan.network = draw_network(random);
  plan.node = draw_node(random);
  draw_clients(random, plan);
  // The releases are this one and the previous one. In other seeds, they are one with only version
  // 1, and a made-up one whose version 2 converts every record.
  const record::RecordForms own = record::known_forms();
  plan.node.newer_forms = has_own_versions ? own : record::RecordForms{next::forms};
  if (has_own_versions) plan.node.older_forms = own.first(own.size() - 1);
  // In half of these seeds, the cluster works at version 1 until a restarted node leads.
  plan.node.gains_floor = seed % 10 == 9;
  // From version 4 on, expiring large values costs more, which the model does not cover.
  if (has_own_versions && plan.short_window) plan.value_bytes_max = Plan{}.value_bytes_max;
  plan.liveness = liveness || seed % 2 == 0;
  // Enable the flood only if the replication windows, the disks and the network can keep up with
  // it.
  const consensus::CoreOptions ample;
  plan.flood = chance(random, 60) && plan.node.disk_max < 1'500 && plan.network.delay_max < 2'500 &&
               plan.node.driver.core.append_bytes_max == ample.append_bytes_max &&
               plan.node.driver.core.inflight_appends_max == ample.inflight_appends_max &&
               plan.node.driver.core.inflight_bytes_max == ample.inflight_bytes_max &&
               plan.node.driver.core.uncommitted_bytes_max == ample.uncommitted_bytes_max;
  plan.skewed_ticks = chance(random, 40);
  plan.skewed_clocks = chance(random, 40);
  // These are also derived from the seed. Only clients that expect a short retention can cope with
  // days passing between two attempts. A fork needs a long retention, which is the only way to find
  // out which writes a snapshot lacks.
  if (seed % 8 <= 1) plan.every.at(static_cast<std::size_t>(Fault::rollback)) = 300 * sim_ms;
  if (seed % 8 == 2 && plan.short_window)
    plan.every.at(static_cast<std::size_t>(Fault::long_stop)) = 1'500 * sim_ms;
  // In a third of the seeds, all nodes keep their log as release 0.5 does.
  plan.node.periodic_snapshots = seed % 9 == 0 || seed % 9 == 6 || seed % 9 == 8;
  plan.mixes_releases = seed % 9 == 1 || seed % 9 == 2;
  plan.ends_in_fork = seed % 4 == 2 && !plan.short_window;
  // In three of eleven seeds, no node defers work or sleeps, as in release 0.7. The simulated
  // clients are too slow to reach the daemon's thresholds for deferral, so most other seeds lower
  // these thresholds.
  plan.node.driver.saves_wakeups = seed % 11 % 5 != 0;
  if (seed % 7 > 1) plan.node.driver.deferral = {.entries_min = 0, .client_ticks = 1};
  plan.ends_with_lone_writer = seed % 4 == 1 && plan.node.driver.saves_wakeups;
  // The lone writer's time limit holds only with the daemon's default for `client_ticks`.
  if (plan.ends_with_lone_writer)
    plan.node.driver.deferral.client_ticks = replica::DeferralOptions{}.client_ticks;
  return plan;
}

Plan draw_calm_plan(Random& random, std::uint32_t nodes) {
  Plan plan;
  plan.nodes = nodes;
  plan.chaos = 700 * sim_ms;
  draw_clients(random, plan);
  plan.think_max = 40 * sim_ms;
  plan.short_window = plan.bulk = false;
  plan.churn_percent = 0;
  plan.node = NodeSettings{};
  plan.node.apply.window_ms = limits::retention_window_ms;
  plan.node.compact_every = static_cast<std::uint32_t>(random.between(20, 60));
  plan.node.keep_entries = static_cast<std::uint32_t>(random.between(0, 20));
  plan.node.sync_every = random.between(50, 500) * sim_ms;
  plan.every.at(static_cast<std::size_t>(Fault::check)) = 300 * sim_ms;
  return plan;
}

std::string describe(const Plan& plan) {
  std::string text = fmt::format(
      "{} nodes, {} clients, {} keys, chaos {} ms, drop {} duplicate {} reorder {} straggle {} per "
      "mille, delay {}-{} us, disk {}-{} us, compaction every {}",
      plan.nodes, plan.clients, plan.keys, plan.chaos / sim_ms, plan.network.drop,
      plan.network.duplicate, plan.network.reorder, plan.network.straggle, plan.network.delay_min,
      plan.network.delay_max, plan.node.disk_min, plan.node.disk_max, plan.node.compact_every);
  for (std::size_t i = 0; i < fault_count; ++i)
    if (plan.every[i] != 0)
      text +=
          fmt::format(", {} every {} ms", to_string(static_cast<Fault>(i)), plan.every[i] / sim_ms);
  if (plan.short_window)
    text += fmt::format(", kept for {} ms, {} rows leave at once", plan.node.apply.window_ms,
                        plan.node.apply.expire_rows_min);
  if (plan.churn_percent != 0)
    text +=
        fmt::format(", {} % of the commands on histories that are cut short", plan.churn_percent);
  if (plan.node.clock_rate != 1)
    text += fmt::format(", clocks {} times as fast", plan.node.clock_rate);
  if (plan.ends_in_fork) text += ", ends with a rolled-back majority";
  return text + (plan.bulk ? ", bulk" : "") + (plan.liveness ? ", liveness demanded" : "");
}

}  // namespace mainstay::harness
