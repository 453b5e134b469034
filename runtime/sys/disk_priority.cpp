#include "runtime/sys/disk_priority.hpp"

#include <fstream>

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace mainstay::sys {

namespace {

// These values are from ioprio_set(2). The kernel's header is not meant for C++, and the C library
// has no header for them.
constexpr int who_process = 1;
constexpr int class_shift = 13;
constexpr int class_idle = 3;

}  // namespace

// A failure is harmless and is ignored.
void let_others_to_the_disk_first() {
  ::syscall(SYS_ioprio_set, who_process, 0, class_idle << class_shift);
}

// On Linux, setpriority() affects only the calling thread.
void let_others_to_the_processor_first() {
  constexpr int nicer = 10;
  ::setpriority(PRIO_PROCESS, 0, nicer);
}

void bypass_page_cache(int descriptor) {
  if (const int flags = ::fcntl(descriptor, F_GETFL); flags >= 0)
    ::fcntl(descriptor, F_SETFL, flags | O_DIRECT);
}

void drop_from_page_cache(int descriptor) {
  ::posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED);
}

void let_others_go_first() {
  constexpr int first_to_end = 1000;
  let_others_to_the_processor_first();
  let_others_to_the_disk_first();
  std::ofstream{"/proc/self/oom_score_adj"} << first_to_end;
}

}  // namespace mainstay::sys
