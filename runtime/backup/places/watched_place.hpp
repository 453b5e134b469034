// Lets another thread see that a call to a repository does not return, as on a hard NFS mount whose
// server is down.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "runtime/backup/places/place.hpp"

namespace mainstay::backup {

// Watches the calls of one worker thread. All its functions are for the watching thread.
class CallWatch {
 public:
  // Returns a place for the worker that passes every call on to `place`.
  using Wrap = std::function<std::unique_ptr<Place>(std::unique_ptr<Place> place)>;
  Wrap wrapper() const;

  // For how long the current call has been seen to run; zero between calls. Call it regularly.
  Millis waiting(MonotonicTime now);

 private:
  // Counts the beginnings and ends of calls, so it is odd during a call.
  std::shared_ptr<std::atomic<std::uint64_t>> steps_ =
      std::make_shared<std::atomic<std::uint64_t>>(0);
  std::uint64_t seen_ = 0;
  MonotonicTime seen_since_{};
};

}  // namespace mainstay::backup
