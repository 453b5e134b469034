#include "runtime/upgrade/older_release.hpp"

#include <gtest/gtest.h>

namespace mainstay::upgrade {
namespace {

std::string warning_codes(const char* from, const char* to, record::ClusterVersion peer = 0) {
  std::string codes;
  for (const auto& warning : older_release_warnings(from, to, peer)) codes += warning.code + " ";
  return codes;
}

TEST(OlderRelease, OnlyTheWayBackToAReleaseThatResetsCollectionsWarns) {
  EXPECT_EQ(warning_codes("0.7.0", "0.6.0"), "resets_collections forgets_authors ");
  EXPECT_EQ(warning_codes("0.10.0", "0.5.1"), "resets_collections forgets_authors ");
  EXPECT_EQ(warning_codes("0.6.0", "0.7.0"), "");
  EXPECT_EQ(warning_codes("0.8.0", "0.7.0"), "");
}

TEST(OlderRelease, APeerMustHaveAVersionThatTheReleaseKnows) {
  EXPECT_EQ(warning_codes("0.7.0", "0.6.0", 4),
            "resets_collections forgets_authors peer_version_newer ");
  EXPECT_EQ(warning_codes("0.8.0", "0.7.0", 5), "peer_version_newer ");
  EXPECT_EQ(warning_codes("0.7.0", "0.6.0", 3), "resets_collections forgets_authors ");
}

}  // namespace
}  // namespace mainstay::upgrade
