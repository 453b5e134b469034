// Repeats requests to remote storage that failed for a temporary reason, with exponential backoff
// and jitter. Private to runtime/backup. One thread.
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

  // A request is repeated until `retry_for` has passed since its first failure. `pause` blocks the
  // thread by default.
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

  // Until the server has answered once, a request gets only a few attempts, because a wrong address
  // is more likely than an outage.
  void server_answered() { has_answered_ = true; }
  // The next pause lasts at least this long, as far as the time allows (Retry-After).
  void pause_at_least(Millis time) { requested_pause_ = time; }

 private:
  struct Progress {
    MonotonicTime started_at;
    std::optional<MonotonicTime> failed_at = {};
    int attempts = 0;
  };
  // Returns false if there is no further attempt, and then adds the attempts to the message.
  bool pause_after(Error& error, Progress& progress);

  const Millis retry_for_;
  const sys::Clock& clock_;
  const Pause pause_;
  bool has_answered_ = false;
  Millis requested_pause_{0};
};

bool is_temporary(const Error& error);

// Decides a write that found its file in place after an attempt whose outcome is unknown. If the
// `stored` file has our `content`, that attempt succeeded. Otherwise the result is `exists`.
Result<void> settle_repeated_write(const Result<std::string>& stored, std::string_view content,
                                   const Error& exists);

}  // namespace mainstay::backup
