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

  // Returns true if a request that waited for the thread since `queued` should be rejected. That
  // requires waits above `wait_max` to have continued for `tolerated_for`, so a single stall
  // rejects no request.
  bool is_excess(MonotonicTime queued, MonotonicTime now) {
    if (now - queued <= wait_max) return false;
    if (queued - last_late_ > 3 * wait_max) late_since_ = now;
    last_late_ = now;
    return queued - late_since_ > tolerated_for;
  }

 private:
  MonotonicTime late_since_, last_late_;
};

// Calls the handler of a request with many writes, or rejects the request if the cluster or this
// thread is overloaded.
void run_unless_overloaded(const CallPtr& call, Handler handler);

}  // namespace mainstay::api
