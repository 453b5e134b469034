// Queues the writes that wait for room in the log (P9 in docs/guarantees.md). Each write class has
// its own queue, which passes its writes to PendingOperations in order, as its WritePace allows.
// The class does no I/O. The gateway actor owns it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "runtime/replication/requests/pending_operations.hpp"
#include "runtime/replication/requests/write_class.hpp"
#include "runtime/replication/requests/write_pace.hpp"

namespace mainstay::requests {

struct QueuedWrite {
  record::Command command;
  std::size_t bytes = 0;  // The command's size, plus the cost of its schema checks in bytes.
  MonotonicTime added;
  MonotonicTime deadline;
  OutcomeHandler done;  // It is called exactly once, and must not call the queues.
};

class WriteQueues {
 public:
  explicit WriteQueues(const PendingOptions& options) : operations_{options} {}
  // Completes all queued writes with not_ready.
  ~WriteQueues();
  WriteQueues(const WriteQueues&) = delete;
  WriteQueues& operator=(const WriteQueues&) = delete;

  // Returns the tracker of the writes that have left their queues.
  PendingOperations& operations() { return operations_; }

  // Returns whether further requests of this class should be rejected. add() accepts them
  // regardless.
  bool is_full(WriteClass write_class) const;
  void add(WriteClass write_class, QueuedWrite write, MonotonicTime now);
  // Moves writes to operations(). Call it before each series of PendingOperations::next_batch()
  // calls.
  void release(MonotonicTime now);
  void leader_changed(bool has_leader, MonotonicTime now);
  // Works like PendingOperations::expire(). A write that is still queued fails with busy, or with
  // not_ready if there is no leader.
  std::size_t expire(MonotonicTime now);

  std::size_t waiting() const;

 private:
  struct Queue {
    WritePace pace;
    std::deque<QueuedWrite> writes = {};
  };
  // The room that one sent write occupies in its class's window. The window limits how much work of
  // a class may be sent but not yet applied. WritePace maintains it.
  struct Slot {
    WritePace* pace = nullptr;
    std::size_t work = 0;
    MonotonicTime sent_at;
    // An exclusive upper bound for the sequence number of the write's batch. It is set only if the
    // client has timed out.
    std::uint64_t sequence_end = 0;
  };
  void send(WritePace& pace, QueuedWrite write, MonotonicTime now);
  void free_slots(MonotonicTime now);

  // The queues, in the order of WriteClass: small, bulk, hosted, control. The two numbers of each
  // are its minimum window and its minimum queue limit, in units of one small write. Under
  // overload, the classes share the log in proportion to their minimum windows.
  std::array<Queue, write_classes> queues_{
      {{WritePace{256, 512}}, {WritePace{128, 64}}, {WritePace{128, 64}}, {WritePace{256, 512}}}};
  std::deque<Slot> applied_;    // The writes applied since the last release().
  std::deque<Slot> abandoned_;  // The writes that timed out, but that may still be in the log.
  bool has_leader_ = false;
  // Declared last, because its destructor calls handlers that use the fields above.
  PendingOperations operations_;
};

}  // namespace mainstay::requests
