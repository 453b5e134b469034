// A helper program that hook_test.cpp runs under the torture hook. It writes, syncs and renames
// files in the given directory, as a node does. It prints the wall clock and the errno of a failed
// call (or 0). It then prints the time of day twice: as an ordinary thread, and under the name of
// jemalloc's background thread. Finally, it waits for a timeout of one millisecond.
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <ctime>
#include <mutex>
#include <string>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

int main(int count, char** arguments) {
  if (count != 2) return 2;
  const std::string directory = arguments[1];
  const int a = ::open((directory + "/a").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  bool good = ::pwrite(a, "one", 3, 0) == 3 && ::fdatasync(a) == 0;
  iovec parts[] = {{const_cast<char*>("tw"), 2}, {const_cast<char*>("o"), 1}};
  good = good && ::lseek(a, 3, SEEK_SET) == 3 && ::writev(a, parts, 2) == 3;
  const int b =
      ::open((directory + "/b.tmp").c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  good = good && ::write(b, "content", 7) == 7 && ::fsync(b) == 0;
  good = good && ::rename((directory + "/b.tmp").c_str(), (directory + "/b").c_str()) == 0;
  const int names = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  good = good && ::fsync(names) == 0;
  good = good && ::pwrite(b, "never synced", 12, 100) == 12;
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  std::printf("%lld %d\n", static_cast<long long>(now.tv_sec), good ? 0 : errno);
  for (const char* thread : {"scribe", "jemalloc_bg_thd"}) {
    timeval day{};
    ::prctl(PR_SET_NAME, thread);
    ::gettimeofday(&day, nullptr);
    std::printf("%lld\n", static_cast<long long>(day.tv_sec));
  }
  std::mutex mutex;
  std::unique_lock lock{mutex};
  std::condition_variable{}.wait_for(lock, std::chrono::milliseconds{1}, [] { return false; });
  return good ? 0 : 1;
}
