// Limits the load that clients without a valid token can cause on a node. One instance serves all
// requests, and is thread-safe. Internal to runtime/api.
#pragma once

#include <cstddef>
#include <mutex>
#include <optional>

#include "runtime/base/limits.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::api {

class StrangerLimits {
 public:
  // Reserves a slot for a second lookup of a token that this node does not know. Another node may
  // have just created the token, so that lookup first waits until this node is up to date. Returns
  // false if all slots are in use. Each successful call must be followed by `end_recheck()`.
  bool begin_recheck();
  void end_recheck();

  // Applies the rate limit for recording a denied call in the audit log. Returns nullopt if this
  // denial must be skipped. Otherwise, returns the number of denials that were skipped since the
  // last recorded one.
  std::optional<std::size_t> admit_denial(MonotonicTime now);

 private:
  std::mutex mutex_;
  std::size_t rechecks_ = 0;
  // The number of denials that may still be recorded (a token bucket).
  std::size_t entries_ = limits::denial_entries_max;
  // The number of denials that were skipped since the last recorded one.
  std::size_t left_out_ = 0;
  MonotonicTime counted_{};  // The time up to which `entries_` has been refilled.
};

}  // namespace mainstay::api
