#include "runtime/tool/drill/drill_room.hpp"

#include <gmock/gmock.h>

#include "runtime/base/limits.hpp"

namespace mainstay::tool {
namespace {

constexpr std::uint64_t exbibyte = 1ULL << 60U;

TEST(DrillRoomTest, WhatIsNotThereIsRefused) {
  const auto disk = check_room("/", {exbibyte, 0});
  EXPECT_EQ(disk.error().code, Errc::storage_full);
  EXPECT_THAT(disk.error().message, testing::HasSubstr("plus a reserve of 2.0 GiB"));
  const auto memory = check_room("/", {0, exbibyte});
  EXPECT_EQ(memory.error().code, Errc::busy);
  EXPECT_THAT(memory.error().message, testing::HasSubstr("not enough memory"));
}

TEST(DrillRoomTest, MoreNodesAndMoreRecordsNeedMore) {
  const Room small = room_for(1, 0), large = room_for(3, limits::mib);
  EXPECT_GE(large.disk_bytes, 3 * small.disk_bytes + 3 * limits::mib);
  EXPECT_EQ(large.memory_bytes, 3 * small.memory_bytes);
}

}  // namespace
}  // namespace mainstay::tool
