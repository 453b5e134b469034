// Batches the linearizable reads that are waiting on this node (Raft's ReadIndex). A round is one
// request for the leader's commit index, and all reads that arrived before it share the result.
// Only one round is outstanding at a time. Later reads wait for the next round, because a read may
// only use an index that was requested after the read began.
//
// A confirmed round waits until this node has applied the log up to its index. A rejected or lost
// round is repeated with a different context number. If a round's result can be used only long
// after it was requested, because this process was paused or the applier lags, its reads go through
// one more round. The class does no I/O and is not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::requests {

struct ReadBatcherOptions {
  // Must be greater than every context used before, so that an old response cannot match a later
  // request.
  std::uint64_t first_context = 1;
  // A round without a response for this long counts as lost. After a lost or slow round, the
  // timeout becomes twice that round's duration. Otherwise no read could ever finish on a network
  // on which every round takes longer than this.
  Millis round_timeout{100};
  Millis retry_pause{10};  // The pause after a rejection.
  // If a round's result is used later than this after its request, its reads need a second round.
  Millis fresh_for{200};
  Millis round_timeout_max{5'000};
};

using ReadHandler = std::function<void(Result<void>)>;

class ReadBatcher {
 public:
  explicit ReadBatcher(const ReadBatcherOptions& options)
      : options_{options},
        next_context_{options.first_context},
        round_timeout_{options.round_timeout} {}
  // Completes all waiting reads with not_ready.
  ~ReadBatcher();
  ReadBatcher(const ReadBatcher&) = delete;
  ReadBatcher& operator=(const ReadBatcher&) = delete;

  // `done` is called exactly once, from a later call on this object.
  void add(MonotonicTime deadline, ReadHandler done);

  // Returns the context of the round that the caller must request, if one is due.
  std::optional<std::uint64_t> next_round(MonotonicTime now);

  // Reports the response to a round. An index of 0 means that it was rejected.
  void read_point(std::uint64_t context, std::uint64_t index, MonotonicTime now);

  // Repeats the outstanding round, because the previous leader may never respond.
  void leader_changed();

  // Reports that this node has applied the log up to `index`.
  void applied(std::uint64_t index, MonotonicTime now);

  // Repeats lost rounds, and fails the reads that are past their deadline. Call it every few
  // milliseconds while any read is waiting.
  void expire(MonotonicTime now);

  std::size_t waiting() const;
  // Returns whether a round is outstanding. A read that arrives meanwhile must wait for it to end.
  bool is_asking() const { return asked_.has_value(); }
  // The number of rounds that were started, and how often reads had to be queued for another round.
  std::uint64_t rounds() const { return rounds_; }
  std::uint64_t repeated() const { return repeated_; }

 private:
  struct Read {
    MonotonicTime deadline;
    ReadHandler done;
    bool is_in_second_round = false;
  };
  struct Round {
    std::uint64_t context = 0;
    MonotonicTime asked;
    std::vector<Read> reads;
  };

  void adapt_timeout(Millis took);
  // Abandons the outstanding round, and queues its reads again.
  void take_back();
  // Puts the reads at the front of the queue for the next round.
  void again(std::vector<Read> reads);
  // Completes the reads of a round whose index has been applied, or queues them for a second round.
  void serve(Round round, MonotonicTime now);
  // Fails and removes the reads that are past their deadline.
  static void give_up(std::vector<Read>& reads, MonotonicTime now);

  ReadBatcherOptions options_;
  std::uint64_t next_context_;
  std::uint64_t applied_ = 0;
  std::uint64_t rounds_ = 0;
  std::uint64_t repeated_ = 0;
  Millis round_timeout_;  // The timeout of the outstanding round.
  MonotonicTime not_before_{};
  // The reads that wait for the next round.
  std::vector<Read> queue_;
  // The outstanding round.
  std::optional<Round> asked_;
  std::multimap<std::uint64_t, Round> confirmed_;  // Keyed by read index.
};

}  // namespace mainstay::requests
