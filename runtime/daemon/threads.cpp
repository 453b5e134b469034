#include "runtime/daemon/threads.hpp"

#include <cerrno>
#include <memory>
#include <new>

#include <dlfcn.h>
#include <pthread.h>

#include "runtime/sys/crash_blame.hpp"

void mainstay::daemon::watch_threads() {
  // Constructing a RunningAs gives the thread its signal stack. Null means that no service or
  // adapter is blamed if this thread crashes.
  const sys::RunningAs nobody{nullptr};
}

#ifndef MAINSTAY_SANITIZED

namespace {

struct ThreadStart {
  void* (*routine)(void*);
  void* argument;
  mainstay::sys::SuspectPtr suspect;
};

void* run_watched_thread(void* given) {
  const std::unique_ptr<ThreadStart> start{static_cast<ThreadStart*>(given)};
  const mainstay::sys::RunningAs running{start->suspect};
  return start->routine(start->argument);
}

}  // namespace

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" __attribute__((visibility("default"))) int pthread_create(
    pthread_t* thread, const pthread_attr_t* attributes, void* (*routine)(void*),
    void* argument) noexcept {
  using Create = int (*)(pthread_t*, const pthread_attr_t*, void* (*)(void*), void*);
  static const auto create = reinterpret_cast<Create>(dlsym(RTLD_NEXT, "pthread_create"));
  auto* start = new (std::nothrow) ThreadStart{routine, argument, mainstay::sys::current_suspect()};
  if (start == nullptr) return EAGAIN;
  const int error = create(thread, attributes, run_watched_thread, start);
  if (error != 0) delete start;
  return error;
}

#endif
