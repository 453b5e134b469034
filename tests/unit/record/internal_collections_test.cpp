#include "runtime/record/internal_collections.hpp"

#include "runtime/base/random.hpp"
#include "runtime/record/needs_space.hpp"
#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

TEST(InternalCollections, ControlAndStatusRowsMayUseTheReserveButQueuesMayNot) {
  for (const char* name :
       {"hub-backups", "hub-backup-requests", "hub-services", "hub-service-nodes", "hub-adapters",
        "hub-nodes", "hub-pauses", "hub-upgrade", "_unlisted"})
    EXPECT_FALSE(needs_space(writing(name, "key", "1"))) << name;
  for (const char* name : {"hub-inbox", "hub-effects", "hub-service-letters", "hub-mail-order",
                           "hub-backups2", "hub-unlisted", "hubs"})
    EXPECT_TRUE(needs_space(writing(name, "key", "1"))) << name;
}

TEST(InternalCollections, TheScopesAreThoseOfClusterVersion3) {
  const auto expect = [](bool replicated, bool homed, std::initializer_list<const char*> names) {
    for (const char* name : names) {
      EXPECT_EQ(is_replicated(name), replicated) << name;
      EXPECT_EQ(follows_home(name, {}), homed) << name;
    }
  };
  expect(false, false,
         {"_audit", "_time", "_regions", "_unlisted", "hub-adapters", "hub-nodes", "hub-paths",
          "hub-drills", "hub-upgrade", "hub-services", "hub-service-levels", "hub-service",
          "hub-backups", "hub-backups2"});
  expect(true, false, {"_tokens", "_homes", "_conflicts", "hub-pauses", "hub"});
  expect(true, true,
         {"hub-positions", "hub-commands", "hub-inbox", "hub-mail-service", "hub-nodes2", "hub-"});
}

class MailConflictTest : public TwoRegions, public testing::WithParamInterface<std::uint64_t> {};

TEST_P(MailConflictTest, MailThatLosesAfterATakeOverIsKeptFromVersion4On) {
  SeededRandom random{GetParam()};
  const bool is_finalized = GetParam() % 2 == 0;
  north.must(declaration("", "hub-mail-order"));
  exchange();
  if (is_finalized) finalize();
  const std::uint64_t unsent = random.between(1, 9), repeated = random.between(1, 9);
  for (std::uint64_t key = 0; key < unsent; ++key)
    north.must(writing("hub-mail-order", std::to_string(key), "1"));
  lose_north();
  for (std::uint64_t key = 0; key < repeated; ++key)
    south.must(writing("hub-mail-order", std::to_string(key), "2"));
  exchange();
  for (const TestRegion* region : {&north, &south}) {
    EXPECT_EQ(region->conflicts().size(), is_finalized ? std::min(unsent, repeated) : 0);
    for (const Conflict& conflict : region->conflicts())
      EXPECT_EQ(losing_value(region->state, conflict.id).view(), "1");
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, MailConflictTest, testing::Range<std::uint64_t>(0, 8));

}  // namespace
}  // namespace mainstay::record
