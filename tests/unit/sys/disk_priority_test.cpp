#include "runtime/sys/disk_priority.hpp"

#include <thread>

#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

// ioprio_get(2) of the calling thread.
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
