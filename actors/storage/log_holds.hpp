// Named holds on this node's log. A hold keeps the entries from a given index on from being
// discarded, up to a size limit (RetentionPolicy::held_bytes_min). Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/mutant.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::storage {

class LogHolds {
 public:
  // Holds the entries from the index `from` on. 0 releases the hold.
  void hold(const std::string& name, consensus::Index from) {
    const std::lock_guard lock{mutex_};
    if (from == 0)
      holds_.erase(name);
    else
      holds_[name] = from;
  }

  // Works like hold(), for a hold that the caller has computed on behalf of all backup services
  // from their stored progress. It therefore also covers services that have not started yet.
  void hold_for_all(const std::string& name, consensus::Index from) {
    hold(name, from);
    complete_ = from != 0;
  }
  // Returns whether hold_for_all() has set a hold. Without such a hold, a node that has just
  // started must wait for the holders to register.
  bool is_complete() const { return complete_; }

  // Returns the lowest index among all holds and `other`. In `other` and in the result, 0 means
  // that no entry is needed.
  consensus::Index first(consensus::Index other) const {
    // MUTANT() is false, except in test builds that plant a bug on purpose.
    if (MUTANT(log_hold_ignored)) return other;
    const std::lock_guard lock{mutex_};
    for (const auto& [name, from] : holds_) other = other == 0 ? from : std::min(other, from);
    return other;
  }

  std::vector<std::pair<std::string, consensus::Index>> all() const {
    const std::lock_guard lock{mutex_};
    return {holds_.begin(), holds_.end()};
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::string, consensus::Index> holds_;
  std::atomic<bool> complete_{false};
};

}  // namespace mainstay::storage
