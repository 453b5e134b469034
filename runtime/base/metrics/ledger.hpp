// Tracks this node's availability with two figures. The first is the fraction of requests that got
// a response within one second. The second is the longest time during which writes were waiting and
// none was acknowledged. The class does no I/O and is not thread-safe.
#pragma once

#include <cstdint>

#include "runtime/base/time.hpp"

namespace mainstay::metrics {

class Ledger {
 public:
  // Records a request that ended after `took`. `served` is true for a definite response, and false
  // for a failure of the cluster (busy, unknown outcome or missed deadline).
  void answered(Millis took, bool served);

  // Records that a write was acknowledged, which ends a gap. A gap is a period in which writes were
  // waiting and none was acknowledged. `waiting_since` is the arrival time of the oldest write that
  // was waiting until `now`.
  void acknowledged(MonotonicTime now, MonotonicTime waiting_since);

  std::uint64_t requests() const { return requests_; }
  std::uint64_t in_time() const { return in_time_; }
  // Returns 1 if there have been no requests.
  double share_in_time() const;
  Millis longest_gap() const { return longest_gap_; }
  Millis last_gap() const { return last_gap_; }

 private:
  std::uint64_t requests_ = 0;
  std::uint64_t in_time_ = 0;
  MonotonicTime last_acknowledged_{};
  Millis longest_gap_{};
  Millis last_gap_{};
};

}  // namespace mainstay::metrics
