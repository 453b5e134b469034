// Ordinary builds do not build the test release "next". These tests check that its tables stay
// consistent with this source tree.
#include <string>

#include <gtest/gtest.h>

#include "runtime/operations/upgrade/releases.hpp"
#include "runtime/record/versions/forms_differ.hpp"
#include "tests/next/versions.hpp"

namespace mainstay::compat {
namespace {

TEST(NextRelease, DowngradesToTheNewestVersionThatThisTreeKnows) {
  record::ClusterVersion version = 1;
  for (const std::string_view first : next::all_releases)
    if (!upgrade::is_older(MAINSTAY_RELEASE, std::string{first})) version += 1;
  EXPECT_EQ(version, record::newest_version());
}

TEST(NextRelease, ChangesRecordsOnlyWithItsOwnVersion) {
  EXPECT_FALSE(record::forms_differ(next::all_forms, record::newest_version(), next::version - 1));
  EXPECT_TRUE(record::forms_differ(next::all_forms, next::version - 1, next::version));
}

}  // namespace
}  // namespace mainstay::compat
