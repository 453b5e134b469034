// A blocking interface for committing commands and reading records, for worker threads. In a node,
// NodePort implements it through the gateway. Tests implement it with an in-memory state machine,
// and can kill the worker at any call. Only one thread may use a Port.
#pragma once

#include <memory>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::cluster {

class Port {
 public:
  virtual ~Port() = default;

  // Runs the command at most once, and waits for its outcome. An empty idempotency key is replaced
  // by a generated one. A rejected command is reported as an Outcome, not as an error.
  // Errors: unavailable, busy, outcome_unknown. After an error, the worker stops and restarts from
  // the committed state.
  virtual Result<record::Outcome> commit(record::Command command) = 0;

  // Returns a view that includes at least everything that this port has committed. Release the view
  // before calling commit(), wait() or view() again. These calls block while a snapshot is being
  // installed, and the installation waits until all views are released.
  virtual Result<std::shared_ptr<const record::StateReader>> view() = 0;

  // Waits until a revision later than `after` is applied, or until `most` has passed.
  virtual Result<record::Revision> wait(record::Revision after, Millis most) = 0;

  virtual WallTime wall() const = 0;
  virtual MonotonicTime monotonic() const = 0;
};

}  // namespace mainstay::cluster
