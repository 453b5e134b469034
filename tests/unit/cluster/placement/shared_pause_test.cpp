#include "runtime/cluster/placement/shared_pause.hpp"

#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/cluster/placement/region_lab.hpp"

namespace mainstay::placement {
namespace {

struct SharedPauseTest : RegionLabTest {
  SharedPauseTest() {
    must(record::declare_rows(services.placed, "{}"));
    must(record::declare_rows(services.nodes, "{}"));
    must(declare_shared_pauses());
  }
  void share(bool paused) { must(record::single(share_pause(state, services, "s", paused).at(0))); }
  bool is_paused_after_following() {
    for (record::Command& command : follow_shared_pauses(state, region_role(state), services))
      must(std::move(command));
    return find_placement(state, services, "s").paused;
  }
};

TEST_F(SharedPauseTest, ThePlacementFollowsInEitherRegion) {
  EXPECT_TRUE(share_pause(state, services, "s", true).empty());
  pair();
  share(true);
  become_south();
  EXPECT_TRUE(has_shared_pause(state, region_role(state), services, "s"));
  EXPECT_FALSE(has_shared_pause(state, region_role(state), adapters, "s"));
  EXPECT_TRUE(is_paused_after_following());
  share(false);
  EXPECT_FALSE(is_paused_after_following());
}

TEST_F(SharedPauseTest, AResumeInTheOtherRegionEndsNoQuarantine) {
  pair();
  const Placement row = quarantined(find_placement(state, services, "s"), "crash");
  must(record::guarded_put(state, services.placed, "s", to_value(services, row)));
  share(false);
  EXPECT_TRUE(is_paused_after_following());
}

TEST_F(SharedPauseTest, APauseOfAnEarlierPairingDoesNotCount) {
  pair();
  share(true);
  must(record::remove_region());
  pair();
  EXPECT_FALSE(is_paused_after_following());
}

TEST_F(SharedPauseTest, EachRegionPausesItsOwnBackup) {
  pair();
  const auto node = json::parse(R"({"node":1,"boot":"b","services":{"s":{"kind":"backup"}}})");
  must(record::guarded_put(state, services.nodes, "1", node.value()));
  EXPECT_TRUE(share_pause(state, services, "s", true).empty());
}

}  // namespace
}  // namespace mainstay::placement
