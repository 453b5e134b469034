// Repeats the access test of one adapter or service on this node, and keeps its latest result. The
// test tries the share or server that the work needs, whether or not the work runs on this node.
// runtime/placement/access.hpp compares the nodes' results.
//
// Each test runs on its own thread, so that a hanging mount or server stalls nothing else. No
// further test starts until that thread has ended.
//
// A test that fails with `unauthorized` has had its login rejected, and repeating it could lock the
// account. It is repeated only after an hour, when a file that the settings name has changed (such
// as a password file), or when another node has begun to pass.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/placement/rows.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/crash_blame.hpp"

namespace mainstay::service_host {

struct AccessTest {
  // Makes the test, which must change nothing and take no session from the running work. It fails
  // with `unsupported` if there is nothing to test, and so does an empty function.
  std::function<Result<void>()> run = nullptr;
  // The work's settings, and the directory against which their relative paths are resolved.
  json::Value settings = {};
  std::string directory = {};
};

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
  // Reports the latest time at which any node began to pass. Each later time allows one more login,
  // because the account may have been repaired on the server.
  void note_latest_pass(WallTime since);
  // Returns the latest result. It never waits.
  const placement::Access& result();

 private:
  struct Attempt {
    // Empty if the test was left out, because its login would be rejected again.
    std::optional<Result<void>> result;
    std::string files;  // Identifies the state of the files that the settings name.
  };

  static Attempt attempt(const AccessTest& test, const std::optional<std::string>& rejected_files);
  void finish(const Attempt& attempt);
  void note(const Result<void>& result);

  const sys::Clock& clock_;
  const ThreadCount threads_;
  std::future<Attempt> running_;
  MonotonicTime next_test_{};
  // After a rejected login, the state of the files at that time, and when to try anyway.
  std::string rejected_files_;
  MonotonicTime next_login_{};
  WallTime latest_pass_{};
  placement::Access access_;
  std::optional<Errc> error_;  // The code of `access_.problem`.
};

}  // namespace mainstay::service_host
