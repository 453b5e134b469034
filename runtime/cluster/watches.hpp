// Notifies parts of a node when particular collections change, so that they need not poll and are
// not woken by other writes. The class is thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace mainstay::cluster {

class Watches {
 public:
  struct Watch {
    std::vector<std::string> collections;
    std::function<void()> wake;  // May run on the network thread, and must not block.
    // The owner sets this flag before it reads the collections, so that it cannot miss a change
    // made during the read. The next change clears the flag and calls `wake`.
    std::atomic<bool> is_armed{false};
  };

  // Registers a watch. It stays registered as long as the returned pointer exists.
  std::shared_ptr<Watch> add(std::vector<std::string> collections, std::function<void()> wake) {
    auto watch = std::make_shared<Watch>();
    watch->collections = std::move(collections);
    watch->wake = std::move(wake);
    const std::lock_guard lock{mutex_};
    std::erase_if(watches_, [](const auto& weak) { return weak.expired(); });
    watches_.push_back(watch);
    return watch;
  }

  // Wakes the affected watches. Call it after the changes have become visible in views.
  // `has_changed` takes the name of a collection.
  template <class Predicate>
  void notify(const Predicate& has_changed) const {
    const std::lock_guard lock{mutex_};
    for (const auto& weak : watches_)
      if (const auto watch = weak.lock();
          watch && watch->is_armed && std::ranges::any_of(watch->collections, has_changed)) {
        watch->is_armed = false;
        watch->wake();
      }
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::weak_ptr<Watch>> watches_;
};

}  // namespace mainstay::cluster
