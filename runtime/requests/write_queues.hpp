// The writes that wait for room in the log (promise P9). Each class has a queue, which hands its
// writes to PendingOperations in order, as its WritePace allows. Passive. Owner: the gateway actor.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>

#include "runtime/requests/pending_operations.hpp"
#include "runtime/requests/write_class.hpp"
#include "runtime/requests/write_pace.hpp"

namespace mainstay::requests {

struct QueuedWrite {
  record::Command command;
  std::size_t bytes = 0;  // including the equivalent of its schema checks
  MonotonicTime added;
  MonotonicTime deadline;
  OutcomeHandler done;  // It is called exactly once, and must not call the queues.
};

class WriteQueues {
 public:
  explicit WriteQueues(const PendingOptions& options) : operations_{options} {}
  // Queued writes are answered with not_ready.
  ~WriteQueues();
  WriteQueues(const WriteQueues&) = delete;
  WriteQueues& operator=(const WriteQueues&) = delete;

  // The writes that have left their queues.
  PendingOperations& operations() { return operations_; }

  // Whether new requests of this class should be rejected. add() accepts them all the same.
  bool is_full(WriteClass write_class) const;
  void add(WriteClass write_class, QueuedWrite write, MonotonicTime now);
  // Moves writes to operations(). Call it before each series of next_batch().
  void release(MonotonicTime now);
  void leader_changed(bool has_leader, MonotonicTime now);
  // As PendingOperations::expire(). A write that is still queued ends with busy, or with not_ready
  // if there is no leader.
  std::size_t expire(MonotonicTime now);

  std::size_t waiting() const;

 private:
  struct Queue {
    WritePace pace;
    std::deque<QueuedWrite> writes = {};
  };
  // A write's part of the window.
  struct Slot {
    WritePace* pace = nullptr;
    std::size_t work = 0;
    MonotonicTime sent_at;
    std::uint64_t sequence_end = 0;  // of an abandoned write: its batch has a lower number
  };
  void send(WritePace& pace, QueuedWrite write, MonotonicTime now);
  void free_slots(MonotonicTime now);

  // In the order of WriteClass. Under overload, the classes share the log in proportion to their
  // smallest windows.
  std::array<Queue, write_classes> queues_{
      {{WritePace{256, 512}}, {WritePace{128, 64}}, {WritePace{128, 64}}, {WritePace{256, 512}}}};
  std::deque<Slot> applied_;    // since the last release()
  std::deque<Slot> abandoned_;  // Their clients have left, but the log may still hold them.
  bool has_leader_ = false;
  PendingOperations operations_;  // last, because its destructor calls the handlers
};

}  // namespace mainstay::requests
