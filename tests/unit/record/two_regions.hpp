// A test fixture with two state machines that are paired as regions. The tests replicate between
// them explicitly, by passing pages (batches of commits) from one to the other.
#pragma once

#include <gmock/gmock.h>

#include "runtime/record/regions/conflicts.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/state_hash.hpp"
#include "tests/unit/record/commands.hpp"

namespace mainstay::record {

struct TestRegion : Replica {
  static constexpr std::uint64_t second = 1000, hour = 3600 * second, start = 500'000 * hour;

  explicit TestRegion(std::string id) : cluster{std::move(id)} {
    options = {.window_ms = 48 * hour, .version = regions_version};
  }

  Outcome run(Command command) {
    const std::uint64_t index = state.counters().applied_index + 1;
    if (command.operation.empty()) command = named(cluster + std::to_string(index), command);
    const auto version = static_cast<std::uint16_t>(options.version);
    const LogBatch batch{now,
                         {{NodeId{1}, BootId{2}, 3, {std::move(command)}, version}},
                         {.steady_since = start, .confirmed = is_confirmed}};
    return apply(state, declarations, index, 1, batch, options).at(0).outcomes.at(0);
  }
  Outcome must(Command command) {
    Outcome outcome = run(std::move(command));
    EXPECT_FALSE(outcome.refused) << outcome.detail;
    return outcome;
  }
  std::optional<Errc> refusal(Command command) { return run(std::move(command)).refused; }

  Pairing pairing() const { return read_pairing(state); }
  RegionFacts facts() const { return {cluster, options.version, newest, now}; }
  std::vector<Conflict> conflicts() const {
    std::vector<Conflict> all;
    scan_conflicts(state, "", [&all](const Conflict& conflict) {
      all.push_back(conflict);
      return true;
    });
    return all;
  }

  std::string cluster;
  std::uint64_t now = start;
  bool is_confirmed = true;
  ClusterVersion newest = regions_version;  // The newest cluster version that its release supports.
};

inline Command writing(std::string collection, std::string key, std::string value) {
  return single(action(ActionKind::put, std::move(collection), std::move(key), std::move(value)));
}
inline Command deleting(std::string collection, std::string key) {
  return single(action(ActionKind::remove, std::move(collection), std::move(key)));
}
inline Command moving(std::string ledger, std::string id, int quantity, const std::string& from,
                      const std::string& to, const std::string& reverses = "") {
  return single(action(ActionKind::post, std::move(ledger), std::move(id),
                       R"({"quantity":)" + std::to_string(quantity) + R"(,"from":{"at":")" + from +
                           R"("},"to":{"at":")" + to + R"("})" +
                           (reverses.empty() ? "}" : R"(,"reverses":")" + reverses + R"("})")));
}

// Two paired regions, of which north is the primary. Both may write to `orders` and `moves`.
// `counters` and `stock` have a home, so only the region that holds it may write to them.
class TwoRegions : public testing::Test {
 protected:
  static constexpr std::uint64_t second = TestRegion::second, hour = TestRegion::hour;

  TwoRegions() {
    north.must(declaration("", "orders"));
    north.must(declaration("", "drafts", R"({"conflict":"keep_both"})"));
    north.must(declaration("", "counters", R"({"conflict":"home_region"})"));
    north.must(declaration("", "moves", R"({"kind":"ledger","ledger":{"dimensions":["at"]}})"));
    north.must(declaration("", "stock", R"({"kind":"ledger","ledger":{"dimensions":["at"],
                                            "never_below":"0","except":[{"at":"SUPPLIER"}]}})"));
    north.must(pair_regions("north", "south"));
    join(south, north, "south");
    exchange();
  }
  ~TwoRegions() override {
    for (const TestRegion* region : {&north, &south})
      EXPECT_EQ(full_hash(region->state), region->state.counters().hash) << region->cluster;
  }

  // Makes `joining` a restored copy of `first`, and adds it to the pair under `name`.
  static void join(TestRegion& joining, const TestRegion& first, const std::string& name) {
    joining.state = first.state;
    joining.declarations = {};
    joining.now = first.now;
    Counters counters = first.state.counters();
    const Revision copied = counters.revision;
    counters.revision = last_restore(copied) + restored_revisions;
    joining.state.set_counters(counters);
    joining.must(join_region(name, copied, first.cluster));
  }
  static Result<Page> page_for(const TestRegion& receiver, const TestRegion& sender,
                               std::size_t commits = page_commits_max) {
    return make_page(sender.state, sender.facts(),
                     {.after = receiver.pairing().position, .pairing = {}, .commits = commits});
  }
  static void pull(TestRegion& receiver, const TestRegion& sender,
                   std::size_t commits = page_commits_max) {
    receiver.must(merge_page(page_for(receiver, sender, commits).value()));
  }
  void exchange() {
    for (int round = 0; round < 3; ++round) {
      pull(south, north);
      pull(north, south);
    }
  }
  void wait(std::uint64_t millis) {
    north.now += millis;
    south.now += millis;
  }
  // Raises both regions to the newest cluster version, as at the end of an upgrade.
  void finalize() {
    for (TestRegion* region : {&north, &south})
      region->options.version = region->newest = newest_version();
    exchange();
  }
  // Simulates the loss of north. South takes over after the minimum wait of 30 seconds.
  void lose_north() {
    wait(30 * second);
    south.must(take_over());
  }

  TestRegion north{"n"};
  TestRegion south{"s"};
};

}  // namespace mainstay::record
