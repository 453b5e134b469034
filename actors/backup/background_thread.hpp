// A background thread for a service's slow work. It runs the submitted functions in order while the
// service continues. The functions may use the node for as long as the service lives, because the
// destructor waits for a running function.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <caf/actor.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::services {

class BackgroundThread {
 public:
  // If a submitted function throws, `owner` exits too. Tests pass false for `thread` to run without
  // a separate thread.
  BackgroundThread(caf::event_based_actor& owner, std::string name, bool thread);
  ~BackgroundThread();
  BackgroundThread(const BackgroundThread&) = delete;
  BackgroundThread& operator=(const BackgroundThread&) = delete;

  // Queues the function and returns immediately.
  void give(std::function<void()> work);
  // Becomes true when the object is being destroyed. Long-running work must check it and return
  // soon.
  const std::atomic<bool>& stopping() const;

 private:
  struct Shared;
  const std::shared_ptr<Shared> shared_;
  caf::actor actor_;
};

// Acquires the lock file "<path>.lock" for work that writes to `path`. Errors: busy if work from
// the service's previous instance still holds the lock.
Result<sys::LockFile> lock_beside(const sys::Path& path);

// A callback that sends the result of background work to a service. It does nothing if the service
// has exited.
template <class Message>
class AnswerTo {
 public:
  explicit AnswerTo(const caf::event_based_actor& service) : address_{service.address()} {}
  void operator()(Message message) const {
    if (const auto to = caf::actor_cast<caf::actor>(address_))
      caf::anon_send(to, std::move(message));
  }

 private:
  caf::actor_addr address_;
};

// The message that passes a function to the background thread.
struct BackgroundWork {
  std::function<void()> run;
};

}  // namespace mainstay::services

MAINSTAY_OWN_MESSAGE(mainstay::services::BackgroundWork)
