// Wakes the parts of a node that depend on a few collections, so that they neither poll nor wake
// for other writes. Thread-safe.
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
    std::function<void()> wake;  // It runs on the thread that applies, and must not block.
    // Set it before taking a view. The next change clears it and calls `wake`.
    std::atomic<bool> is_armed{false};
  };

  // The watch ends with the returned pointer.
  std::shared_ptr<Watch> add(std::vector<std::string> collections, std::function<void()> wake) {
    auto watch = std::make_shared<Watch>();
    watch->collections = std::move(collections);
    watch->wake = std::move(wake);
    const std::lock_guard lock{mutex_};
    std::erase_if(watches_, [](const auto& weak) { return weak.expired(); });
    watches_.push_back(watch);
    return watch;
  }

  // Call it when views show the changes. `has_changed` takes the name of a collection.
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
