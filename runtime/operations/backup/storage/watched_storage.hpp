// Lets another thread detect that a call to backup storage hangs, for example on a hard NFS mount
// whose server is down.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

// Watches the storage calls of one worker thread. Only the watching thread may call the member
// functions.
class CallWatch {
 public:
  // A function that wraps `storage` for the worker thread. The wrapper forwards each call, and
  // records its start and end.
  using Wrap = std::function<std::unique_ptr<Storage>(std::unique_ptr<Storage> storage)>;
  Wrap wrapper() const;

  // Returns how long the current call has been running, or zero between calls. The time counts from
  // the first waiting() that observed the call, so call this function regularly.
  Millis waiting(MonotonicTime now);

 private:
  // Counts the beginnings and ends of calls, so it is odd during a call.
  std::shared_ptr<std::atomic<std::uint64_t>> steps_ =
      std::make_shared<std::atomic<std::uint64_t>>(0);
  // The value of `steps_` at the last waiting(), and the time at which that value was first seen.
  std::uint64_t seen_ = 0;
  MonotonicTime seen_since_{};
};

}  // namespace mainstay::backup
