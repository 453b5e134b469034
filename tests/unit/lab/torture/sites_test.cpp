#include "runtime/lab/torture/sites.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mainstay::torture {
namespace {

using ::testing::ElementsAre;

TEST(SitesTest, OneSiteHasNoDelays) {
  const Sites sites{Layout::one_site, 3};
  EXPECT_THAT(sites.nodes_of(0), ElementsAre(1, 2, 3));
  EXPECT_EQ(sites.delay_between(1, 3), Millis{0});
}

TEST(SitesTest, NoZoneHoldsAMajority) {
  for (const std::uint32_t nodes : {3U, 5U}) {
    const Sites sites{Layout::zones, nodes};
    EXPECT_EQ(sites.cluster_of(2).size(), nodes);
    for (std::uint32_t zone = 0; zone < sites.count(); ++zone)
      EXPECT_LE(sites.nodes_of(zone).size(), nodes / 2);
  }
}

TEST(SitesTest, TheThirdZoneIsFarthestAndLeastPreferred) {
  const Sites sites{Layout::zones, 5};
  EXPECT_EQ(sites.delay_between(1, 4), Millis{0});
  EXPECT_LT(sites.delay_between(1, 2), sites.delay_between(1, 3));
  EXPECT_EQ(sites.site_of(1), preferred_zone);
  EXPECT_GT(sites.priority_of(1), sites.priority_of(2));
  EXPECT_EQ(sites.priority_of(3), 0U);
}

TEST(SitesTest, RegionsAreSeparateClusters) {
  const Sites sites{Layout::regions, 6};
  EXPECT_THAT(sites.cluster_of(5), ElementsAre(4, 5, 6));
  EXPECT_EQ(sites.name_of(sites.site_of(3)), "north");
  EXPECT_EQ(sites.delay_between(3, 4) + sites.delay_between(4, 3), Millis{80});
}

}  // namespace
}  // namespace mainstay::torture
