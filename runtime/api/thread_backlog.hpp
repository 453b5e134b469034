// Recognizes an overload of the HTTP threads. If parsing is slower than applying, requests pile up
// before the gateway, whose queues then stay short. Internal to runtime/api.
#pragma once

#include "runtime/api/context.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::api {

// Passive; one for each thread.
class ThreadBacklog {
 public:
  static constexpr Millis wait_max{100}, tolerated_for{1000};

  // Whether to reject a request that has waited for the thread. A single stall rejects none.
  bool is_excess(MonotonicTime queued, MonotonicTime now) {
    if (now - queued <= wait_max) return false;
    if (queued - last_late_ > 3 * wait_max) late_since_ = now;
    last_late_ = now;
    return queued - late_since_ > tolerated_for;
  }

 private:
  MonotonicTime late_since_, last_late_;
};

// Calls the handler of a request with many writes, unless the cluster or this thread is overloaded.
void run_unless_overloaded(const CallPtr& call, Handler handler);

}  // namespace mainstay::api
