// After a restore, the adapters read the lost messages again. A payment among them may have come
// before a timer that is overdue by now. So the restored timers of a following kind wait for the
// resyncs, and the changes of that period precede them. Pure.
#pragma once

#include <string>

#include "runtime/record/state.hpp"

namespace mainstay::actor {

struct Recovery {
  record::Revision first = 0, last = 0;
  std::string awaited = {};  // An adapter whose resync has not ended, or "".

  bool includes(record::Revision revision) const {
    return first < revision && (revision <= last || !awaited.empty());
  }
};
Recovery read_recovery(const record::StateReader& view);

}  // namespace mainstay::actor
