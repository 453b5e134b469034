// Retries requests to remote backup storage that failed for a temporary reason, with exponential
// backoff and jitter. Private to runtime/operations/backup. The class is not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/result.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::backup {

class Retries {
 public:
  using Pause = std::function<void(Millis)>;

  // A request is retried until `retry_for` has passed since its first failure. The default `pause`
  // puts the thread to sleep.
  explicit Retries(Millis retry_for, const sys::Clock& clock = sys::system_clock(),
                   Pause pause = {});

  // Calls `attempt`, which returns a Result, until it succeeds or fails with an error other than
  // unavailable and deadline_exceeded, or until the time is up.
  template <class Attempt>
  auto run(Attempt attempt) {
    for (Progress progress{clock_.monotonic()};;) {
      auto result = attempt();
      if (result) server_answered();
      if (result || !pause_after(result.error(), progress)) return result;
    }
  }

  // Records that the server has responded. Until then, a request gets only a few attempts, because
  // a wrong address is more likely than an outage.
  void server_answered() { has_answered_ = true; }
  // Makes the next pause last at least `time`, within the remaining retry time. Callers pass the
  // value of a Retry-After header.
  void pause_at_least(Millis time) { requested_pause_ = time; }

 private:
  struct Progress {
    MonotonicTime started_at;
    std::optional<MonotonicTime> failed_at = {};
    int attempts = 0;
  };
  // Pauses before the next attempt and returns true. If no further attempt is allowed, it returns
  // false, and notes any retries in the error message.
  bool pause_after(Error& error, Progress& progress);

  const Millis retry_for_;
  const sys::Clock& clock_;
  const Pause pause_;
  bool has_answered_ = false;
  Millis requested_pause_{0};
};

// Returns true for the errors that are worth a retry: unavailable and deadline_exceeded.
bool is_temporary(const Error& error);

// Decides the result of a write that failed with the error `exists` because its file was already
// there. An earlier attempt whose response was lost may have written the file. If the `stored` file
// equals `content`, the write counts as successful. If reading the file failed temporarily, that
// error is returned. Otherwise the result is `exists`.
Result<void> settle_repeated_write(const Result<std::string>& stored, std::string_view content,
                                   const Error& exists);

}  // namespace mainstay::backup
