// Tests sample files against an adapter for the API, one file at a time. A spreadsheet can take
// seconds to read, so the test runs on its own thread. It has no access to the cluster or to any
// external system.
#pragma once

#include <functional>
#include <mutex>
#include <thread>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/api/sample_file.hpp"

namespace mainstay::daemon {

// All member functions are thread-safe.
class SampleTester {
 public:
  using Done = std::function<void(Result<json::Value>)>;

  // Starts a test, and passes its result to `done`. Errors: busy, not_ready, invalid_argument, and
  // the errors of the adapter's settings.
  void start(api::SampleFile sample, Done done);
  // Completes a running test with an error, because its request must not outlive the HTTP server.
  void stop();

 private:
  std::mutex mutex_;
  Done done_;  // Set while a test runs.
  bool is_stopped_ = false;
  std::jthread thread_;
};

}  // namespace mainstay::daemon
