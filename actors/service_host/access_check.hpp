// Repeats the access test of one adapter or service on this node, and keeps its latest result. The
// test tries the share or server that the work needs, whether or not the work runs on this node.
// runtime/cluster/placement/access.hpp compares the nodes' results.
//
// Each test runs on its own thread, so that a hanging mount or server stalls nothing else. No
// further test starts until that thread has ended.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <future>
#include <memory>
#include <optional>

#include "runtime/base/result.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_blame.hpp"

namespace mainstay::service_host {

// A test must change nothing. It must not log in either, because a login can take the session of
// the running work, and failed logins can lock its account. It fails with `unsupported` if there is
// nothing to test, and so does an empty function.
using AccessTest = std::function<Result<void>()>;

// Only one thread may use this class.
class AccessCheck {
 public:
  using ThreadCount = std::shared_ptr<std::atomic<std::size_t>>;

  // `clock` must outlive this object. `threads` counts the tests that are running, which may
  // outlive it. If `threads` is null, tests run on the caller's thread.
  AccessCheck(const sys::Clock& clock, ThreadCount threads)
      : clock_{clock}, threads_{std::move(threads)} {}

  bool is_due() const { return !running_.valid() && clock_.monotonic() >= next_test_; }
  // Starts a test. If it crashes the process, `suspect` is blamed. REQUIRES: is_due().
  void start(AccessTest test, sys::SuspectPtr suspect);
  // Returns the latest result. It never waits.
  const placement::Access& result();

 private:
  void note(const Result<void>& result);

  const sys::Clock& clock_;
  const ThreadCount threads_;
  std::future<Result<void>> running_;
  MonotonicTime next_test_{};
  placement::Access access_;
  std::optional<Errc> error_;  // The code of `access_.problem`.
};

}  // namespace mainstay::service_host
