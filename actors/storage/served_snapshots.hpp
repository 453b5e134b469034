// Tracks the snapshots that peers are currently fetching from this node, so that their files are
// kept. The snapshots actor writes to it, and the applier reads it. Thread-safe.
#pragma once

#include <iterator>
#include <map>
#include <mutex>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::storage {

class ServedSnapshots {
 public:
  // Records that a chunk of the snapshot at `index` was sent.
  void note(consensus::Index index, MonotonicTime now) {
    const std::lock_guard lock{mutex_};
    last_piece_[index] = now;
  }
  // Forgets the snapshots of which no chunk has been sent since `time`.
  void forget_before(MonotonicTime time) {
    const std::lock_guard lock{mutex_};
    for (auto at = last_piece_.begin(); at != last_piece_.end();)
      at = at->second < time ? last_piece_.erase(at) : std::next(at);
  }
  bool holds(consensus::Index index) const {
    const std::lock_guard lock{mutex_};
    return last_piece_.count(index) != 0;
  }
  // Returns `others` plus the indexes of the snapshots being fetched.
  std::vector<consensus::Index> with(std::vector<consensus::Index> others) const {
    const std::lock_guard lock{mutex_};
    for (const auto& [index, time] : last_piece_) others.push_back(index);
    return others;
  }

 private:
  mutable std::mutex mutex_;
  std::map<consensus::Index, MonotonicTime> last_piece_;
};

}  // namespace mainstay::storage
