// Tracks the disk writes (Persists) that were handed to the log writer and are not durable yet,
// oldest first. It also holds the messages that wait for them.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "runtime/replication/consensus/core.hpp"

namespace mainstay::consensus {

struct PendingPersist {
  PersistMark mark;
  // When this write completes, the log is durable up to this index. A later truncation lowers it.
  // For example, if the write holds entries 5 to 8 and the log is then truncated from 7, it becomes
  // 6. The completed write thus never counts for the entries that replaced 7 and 8.
  Index stores_to = 0;
  std::optional<HardState> hard_state;
  std::optional<SnapshotMeta> snapshot;
  std::uint64_t tick = 0;     // The tick at which the write was handed over.
  std::vector<Message> held;  // Later acknowledgements that must also wait for this write.
};

class PersistQueue {
 public:
  bool empty() const { return pending_.empty(); }
  // Assigns the next mark to `persist` and adds it to the queue.
  // REQUIRES: !persist.empty().
  void push(Persist& persist, std::uint64_t tick);
  // Holds the messages until all writes handed over so far are durable.
  // REQUIRES: !empty().
  void hold(std::vector<Message> messages);
  // Records a truncation of the log. The pending writes then no longer cover `from` and later
  // entries.
  void truncated(Index from);
  // Removes and returns all writes up to `mark`, because a group commit may report only its last
  // mark. Returns nothing for a mark that was already reported.
  std::vector<PendingPersist> complete(const PersistMark& mark);
  // Returns how many ticks the oldest pending write has been waiting.
  std::uint64_t oldest_age(std::uint64_t tick) const;

 private:
  std::deque<PendingPersist> pending_;
  std::uint64_t sequence_ = 0;
};

}  // namespace mainstay::consensus
