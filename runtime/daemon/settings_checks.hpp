// Runs a library's check of its settings on another thread. The thread that reads the definitions
// also places and supervises everything else, so it must not wait for a check that hangs.
#pragma once

#include <functional>
#include <future>
#include <map>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::daemon {

// Used by one thread.
class SettingsChecks {
 public:
  // `check` must own what it uses. Its exceptions reach the caller. While it is overdue, calls with
  // the same key return at once, and the first call after its end returns its result. Errors:
  // deadline_exceeded, and those of `check`.
  Result<void> run(const std::string& key, std::function<Result<void>()> check,
                   Millis within = Millis{10'000});

 private:
  std::map<std::string, std::future<Result<void>>> running_;
};

}  // namespace mainstay::daemon
