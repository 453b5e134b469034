#include "runtime/sys/disk_priority.hpp"

#include <thread>

#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

// Returns the I/O priority class of the calling thread. See ioprio_get(2).
long priority_class() {
  return ::syscall(SYS_ioprio_get, 1, 0) >> 13;
}

TEST(DiskPriority, OnlyTheCallingThreadWaits) {
  const long before = priority_class();
  long there = -1;
  std::thread{[&there] {
    let_others_to_the_disk_first();
    there = priority_class();
  }}.join();
  EXPECT_EQ(there, 3) << "the idle class";
  EXPECT_EQ(priority_class(), before);
}

}  // namespace
}  // namespace mainstay::sys
