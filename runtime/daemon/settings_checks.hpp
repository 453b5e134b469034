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

// Only one thread may use this class.
class SettingsChecks {
 public:
  // Runs `check`, and waits up to `within` for its result. `check` must own the data that it uses.
  // Its exceptions reach the caller. If it does not finish in time, the call fails with
  // `deadline_exceeded`. Later calls with the same key then fail at once, until the first call
  // after the check has finished returns its result.
  Result<void> run(const std::string& key, std::function<Result<void>()> check,
                   Millis within = Millis{10'000});

 private:
  std::map<std::string, std::future<Result<void>>> running_;
};

}  // namespace mainstay::daemon
