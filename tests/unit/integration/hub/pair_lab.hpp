// A test fixture with two paired regions in memory, north and south. Both can run the integration
// hub's workers against the same simulated external system (`counterpart`).
#pragma once

#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {

struct PairTest : testing::Test {
  PairTest() {
    south.operation_prefix = "south-";
    north.declare("orders");
    definition.effects.lanes = 1;
  }

  // Runs the command, and fails the test if the region rejects it.
  static void must(LabHub& region, record::Command command) {
    const record::Outcome outcome = region.run(std::move(command));
    EXPECT_FALSE(outcome.refused) << outcome.detail;
  }
  static void write(LabHub& region, std::vector<record::Action> actions) {
    record::Command command;
    command.actions = std::move(actions);
    if (!command.actions.empty()) must(region, std::move(command));
  }
  static record::RegionFacts facts(const LabHub& region) {
    const auto now = std::chrono::floor<Millis>(region.wall().time_since_epoch());
    return {.cluster = region.operation_prefix,
            .version = region.version,
            .newest_version = region.version,
            .now_millis = static_cast<std::uint64_t>(now.count())};
  }
  // Replicates the next `commits` commits of region `from` to region `to`.
  static void send(LabHub& from, LabHub& to, std::size_t commits = record::page_commits_max) {
    record::PageRequest request;
    request.after = record::read_pairing(to.state).position;
    request.commits = commits;
    must(to, record::merge_page(record::make_page(from.state, facts(from), request).value()));
  }
  static void order(LabHub& region, const std::string& id, const std::string& state) {
    region.put("orders", id, R"({"id":")" + id + R"(","state":")" + state + R"("})");
  }

  // Pairs the regions. South starts from a copy of north's data, as if it had restored a backup.
  void pair() {
    must(north, record::pair_regions("north", "south"));
    south.state = north.state;
    record::Counters counters = south.state.counters();
    const record::Revision copied = std::exchange(counters.revision, record::restored_revisions);
    south.state.set_counters(counters);
    must(south, record::join_region("south", copied));
    exchange();
  }
  // Replicates in both directions for three rounds, with a heartbeat from each region in each
  // round.
  void exchange() {
    for (int round = 0; round < 3; ++round) {
      for (LabHub* region : {&north, &south}) must(*region, record::region_heartbeat());
      send(north, south);
      send(south, north);
    }
  }
  // Advances both clocks. Each paired region that is not lost then commits a heartbeat.
  void pass(Millis time) {
    for (LabHub* region : {&north, &south}) {
      region->advance(time);
      if (region != lost && record::read_pairing(region->state).is_paired())
        must(*region, record::region_heartbeat());
    }
  }
  void hand_over(LabHub& from) {
    must(from, record::hand_over(false));
    exchange();
  }
  // Simulates the loss of north. After 31 seconds without replication, south takes over as primary.
  void lose_north() {
    lost = &north;
    for (int second = 0; second < 31; ++second) pass(Millis{1'000});
    must(south, record::take_over());
  }
  void return_north() {
    lost = nullptr;
    exchange();
  }

  // Begins an epoch for the adapter and prepares its rows, as a node does before it starts workers.
  AdapterEpoch start(LabHub& region) {
    AdapterEpoch epoch = region.begin("erp");
    write(region, prepare_adapter(region.state, definition, region.wall()));
    return epoch;
  }
  // Runs the worker until it has no more work.
  template <class Worker>
  static void drain(Worker& worker) {
    for (int i = 0; i < 1'000; ++i) {
      const auto step = worker.step();
      ASSERT_TRUE(step) << to_string(step.error());
      if (*step != Step::worked) return;
    }
    FAIL() << "the worker does not end";
  }
  void export_in(LabHub& region) {
    Exporter exporter{definition, start(region), region};
    drain(exporter);
  }
  // Creates an exporter and a delivery worker (Lane), and runs them for `seconds` of simulated
  // time.
  void work(LabHub& region, int seconds = 0) {
    const AdapterEpoch epoch = start(region);
    Exporter exporter{definition, epoch, region};
    Lane lane{definition, epoch, 0, adapter, region, random};
    for (int second = 0; second <= seconds; ++second) {
      if (second != 0) pass(Millis{1'000});
      drain(exporter);
      drain(lane);
    }
  }

  Executioner executioner;
  LabHub north{executioner};
  LabHub south{executioner};
  const LabHub* lost = nullptr;
  LabCounterpart counterpart;
  LabAdapter adapter{counterpart, executioner};
  AdapterDefinition definition = lab_definition();
  SeededRandom random{1};
};

}  // namespace mainstay::integration
