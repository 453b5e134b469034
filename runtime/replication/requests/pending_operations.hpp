// Tracks the writes that are waiting on this node (P3 and P4 in docs/guarantees.md). Each write is
// called an operation. The class batches them for the leader, and resends them with the same
// idempotency keys after an election or a lost reply. A write completes when this node has applied
// it from the log, or fails at its deadline. The class does no I/O: time and events arrive as
// calls, and batches are returned as values. The gateway actor owns it, and it is not thread-safe.
//
// Commands are identified by their position in a batch, because idempotency keys are not unique
// here. A fence (a request that cancels a write) goes to the log as a separate command with the key
// of that write. The first of the two in the log determines the outcome of both.
//
// A batch that has been sent is a Flight, with these states:
//
//   sent ──► accepted(term, index) ──► applied: the outcomes complete its operations
//     │                └──► lost: an entry of a later term, or at or after its index, was
//     │                     applied without it ──► sent again
//     └──► rejected, leader changed, or no reply in time ──► sent again
//
// If the earlier copy of a resent batch is applied after all, its outcomes count, and the later
// copy is deduplicated. The outcome `busy` means that the entry had no capacity left for the
// operation, which is then sent again.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::requests {

struct PendingOptions {
  NodeId node;
  BootId boot;
  // Must be greater than every sequence number that an earlier gateway used in this boot.
  std::uint64_t first_sequence = 1;
  // The limit on batches that are sent but not yet accepted or rejected.
  std::size_t unanswered_batches_max = 4;
  // A batch without a reply is sent again after this time. It is long, because a leader change or a
  // lost link triggers an immediate resend, and extra copies would only burden a slow leader.
  Millis reply_timeout{2000};
  Millis retry_pause{10};  // The pause after a rejection.
  // The pause after a rejection for lack of disk space, before writes that need space are tried
  // again.
  Millis full_pause{200};
  // An accepted batch that has not been applied is sent again after this time.
  Millis accepted_timeout{2000};
};

using OutcomeHandler = std::function<void(Result<record::Outcome>)>;

struct OutgoingBatch {
  std::uint64_t sequence = 0;
  record::Batch batch;
  bool resent = false;  // True if it contains operations that were sent before.
};

class PendingOperations {
 public:
  explicit PendingOperations(const PendingOptions& options)
      : options_{options}, next_sequence_{options.first_sequence} {}
  // Completes all waiting operations with outcome_unknown.
  ~PendingOperations();
  PendingOperations(const PendingOperations&) = delete;
  PendingOperations& operator=(const PendingOperations&) = delete;

  // `done` is called exactly once, from a later call on this object.
  void add(record::Command command, MonotonicTime now, MonotonicTime deadline, OutcomeHandler done);

  // Returns the next batch for the leader. Call it until it returns nullopt, which means that
  // nothing is queued, too many batches have no reply, or a retry pause is in effect. `version` is
  // the cluster version that this node has applied.
  std::optional<OutgoingBatch> next_batch(MonotonicTime now, record::ClusterVersion version = 1);

  // Reports that the leader has appended the batch `sequence` to its log at `term` and `index`.
  void accepted(std::uint64_t sequence, std::uint64_t term, std::uint64_t index, MonotonicTime now);
  // Handles the leader's rejection of a batch, whose operations are normally sent again. There are
  // two exceptions:
  // - storage_full means that most disks are nearly full. Operations that need space and were sent
  //   only in this batch fail with that error.
  // - invalid_argument means that no node will ever accept this batch. Its operations are sent
  //   again one by one, and an operation that is rejected on its own fails with that error.
  void refused(std::uint64_t sequence, Errc why, MonotonicTime now);
  // Resends the batches without a reply, because they went to a node that may no longer be the
  // leader.
  void leader_changed(MonotonicTime now);

  // Reports that this node has applied the log up to `index`, whose entry has the term `term`.
  // `outcomes` holds the results of the batches that this node has sent since it started. `jumped`
  // is true if a snapshot was installed, so that entries were skipped. Returns the number of
  // completed operations.
  std::size_t applied(std::uint64_t index, std::uint64_t term,
                      const std::vector<record::BatchOutcome>& outcomes, bool jumped,
                      MonotonicTime now);

  // Fails the operations that are past their deadline, and resends the batches that got no reply.
  // Call it every few milliseconds while any operation is waiting. Returns the number of operations
  // that ended with an unknown outcome.
  std::size_t expire(MonotonicTime now);

  std::size_t waiting() const { return operations_.size(); }
  std::size_t queued() const { return queue_.size(); }
  std::uint64_t next_sequence() const { return next_sequence_; }
  // Returns whether every batch with a lower sequence number has been applied or abandoned.
  bool is_settled_before(std::uint64_t sequence) const;
  // Returns the arrival time of the oldest waiting operation, or `now` if there is none.
  MonotonicTime oldest(MonotonicTime now) const;

 private:
  using OperationId = std::uint64_t;  // A local counter that each add() increments.
  struct Operation {
    record::Command command;
    MonotonicTime added;
    MonotonicTime deadline;
    OutcomeHandler done;
    // The sequence number of the newest batch that contains it, or 0 while it is queued.
    std::uint64_t flight = 0;
    // How often it has been sent. If this is not 0, it may have been applied.
    std::uint32_t flights = 0;
    bool alone = false;  // True if it was in an invalid batch, so that it must be sent alone.
  };
  struct Flight {
    std::vector<OperationId> operations;  // in the order of the batch's commands
    MonotonicTime since;
    std::uint64_t term = 0;
    std::uint64_t index = 0;
    // `superseded` means that its operations were queued again, although it may still be applied.
    enum class State { unanswered, accepted, superseded } state = State::unanswered;
  };

  // Marks a sent batch as superseded, and queues its unfinished operations again.
  void requeue(std::uint64_t sequence, Flight& flight);
  // Returns whether all operations of this sent batch have finished.
  bool idle(const Flight& flight) const;
  void forget_idle_flights();
  // Keeps an operation that needs disk space out of the next batch while most disks are nearly
  // full. An operation that was never sent fails instead. Returns false if it needs no space.
  bool hold(OperationId id, Operation& operation);
  void refuse_as_invalid(const Flight& flight, std::uint64_t sequence);
  void refuse_for_space(const Flight& flight, std::uint64_t sequence);
  // Completes the operations of a sent batch with their outcomes, and returns how many were
  // completed.
  std::size_t complete(Flight& flight, const record::BatchOutcome& outcome);
  void finish(OperationId id, Result<record::Outcome> result);

  PendingOptions options_;
  std::uint64_t next_sequence_;
  std::uint64_t applied_index_ = 0;
  std::uint64_t applied_term_ = 0;
  OperationId next_operation_ = 1;
  // No batch is sent before this time.
  MonotonicTime not_before_{};
  MonotonicTime full_until_{};  // Until this time, most nodes are assumed to lack disk space.
  // The number of sent batches that the leader has neither accepted nor rejected yet.
  std::size_t unanswered_ = 0;
  std::map<OperationId, Operation> operations_;  // oldest first
  std::deque<OperationId> queue_;  // May contain finished operations, which are skipped.
  // Operations that next_batch() skips and then returns to the front of the queue.
  std::vector<OperationId> held_;
  // The sent batches, by sequence number.
  std::map<std::uint64_t, Flight> flights_;
};

}  // namespace mainstay::requests
