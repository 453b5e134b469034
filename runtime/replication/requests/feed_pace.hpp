// Decides when the readers of the change feed are woken. Each wake-up costs a read per reader,
// however few changes there are. A busy node therefore wakes all readers together once per
// interval. Otherwise it wakes them at every change. The gateway actor owns this object.
#pragma once

#include "runtime/base/time.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::requests {

class FeedPace {
 public:
  static constexpr Millis interval{100};
  // A node is busy if it applies at least this many revisions per interval.
  static constexpr record::Revision busy_revisions = 50;

  FeedPace(record::Revision revision, MonotonicTime now) : revision_{revision}, began_{now} {}

  // Returns whether the readers may be woken. `revision` is the newest applied revision. The first
  // call after the end of an interval always returns true, and decides whether the node is busy.
  bool may_wake(record::Revision revision, MonotonicTime now) {
    const auto intervals = static_cast<record::Revision>((now - began_) / interval);
    if (intervals == 0) return !is_busy_;
    is_busy_ = revision >= revision_ + busy_revisions * intervals;
    revision_ = revision;
    began_ = now;
    return true;
  }

  bool is_busy() const { return is_busy_; }

 private:
  record::Revision revision_;  // The revision at the start of the interval.
  MonotonicTime began_;
  bool is_busy_ = false;
};

}  // namespace mainstay::requests
