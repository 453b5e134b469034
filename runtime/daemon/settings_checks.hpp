// Runs the function with which a service or adapter library validates its settings, on a separate
// thread. The thread that reads the definitions also starts and supervises the node's services and
// adapters, so it must not wait for a check that hangs.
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
  // Its exceptions reach the caller.
  //
  // If `check` does not finish in time, the call fails with `deadline_exceeded`, and `check` keeps
  // running. While it runs, calls with the same key fail at once. After it has finished, the next
  // call with that key returns its result.
  Result<void> run(const std::string& key, std::function<Result<void>()> check,
                   Millis within = Millis{10'000});

 private:
  std::map<std::string, std::future<Result<void>>> running_;
};

}  // namespace mainstay::daemon
