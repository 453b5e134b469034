// Detects an overload of the HTTP threads. If parsing requests is slower than applying them, they
// pile up before they reach the gateway actor, whose own queues then stay short and show no
// overload. Internal to runtime/api.
#pragma once

#include "runtime/api/context.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::api {

// Each HTTP thread has its own instance.
class ThreadBacklog {
 public:
  static constexpr Millis wait_max{100}, tolerated_for{1000};

  // Returns true if a request that has waited for the thread since `queued` should be rejected. A
  // request is "late" if it has waited longer than `wait_max`. A late request is rejected only if
  // it was queued more than `tolerated_for` after the current series of late requests began. A
  // single stall therefore rejects no request.
  bool is_excess(MonotonicTime queued, MonotonicTime now) {
    if (now - queued <= wait_max) return false;
    // A new series of late requests begins if no request has been late for a while.
    if (queued - last_late_ > 3 * wait_max) late_since_ = now;
    last_late_ = now;
    return queued - late_since_ > tolerated_for;
  }

 private:
  // When the current series of late requests began, and when its latest request was handled.
  MonotonicTime late_since_, last_late_;
};

// Calls the handler of a request with many writes, or rejects the request if the cluster or this
// thread is overloaded.
void run_unless_overloaded(const CallPtr& call, Handler handler);

}  // namespace mainstay::api
