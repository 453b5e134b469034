#include "actors/backup/background_thread.hpp"

#include <mutex>
#include <utility>

#include "actors/kit/errors.hpp"

namespace mainstay::services {

struct BackgroundThread::Shared {
  std::atomic<bool> stopping{false};
  // This is held while a function runs. The destructor locks it to wait for that function.
  std::mutex at_work;
};

BackgroundThread::BackgroundThread(caf::event_based_actor& owner, std::string name, bool thread)
    : shared_{std::make_shared<Shared>()} {
  const auto work = [shared = shared_, name = std::move(name)](caf::event_based_actor* self) {
    kit::route_errors(*self, name);
    return caf::behavior{[shared](const BackgroundWork& next) {
      const std::lock_guard guard{shared->at_work};
      if (!shared->stopping) next.run();
    }};
  };
  // The thread is a CAF actor. `detached` gives it its own thread, and `linked` passes its failure
  // on to the owner.
  actor_ = thread ? owner.spawn<caf::linked + caf::detached>(work) : owner.spawn<caf::linked>(work);
}

BackgroundThread::~BackgroundThread() {
  shared_->stopping = true;
  const std::lock_guard guard{shared_->at_work};
  caf::anon_send_exit(actor_, caf::exit_reason::user_shutdown);
}

void BackgroundThread::give(std::function<void()> work) {
  caf::anon_send(actor_, BackgroundWork{std::move(work)});
}

const std::atomic<bool>& BackgroundThread::stopping() const {
  return shared_->stopping;
}

Result<sys::LockFile> lock_beside(const sys::Path& path) {
  TRY(sys::make_directory(path.parent_path()));
  auto lock = sys::LockFile::acquire(sys::Path{path} += ".lock");
  if (lock || lock.error().code != Errc::conflict) return lock;
  return fail(Errc::busy,
              "the previous instance of this service is still running: " + lock.error().message);
}

}  // namespace mainstay::services
