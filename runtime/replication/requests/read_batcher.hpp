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
  // The maximum age of a read index, counted from its request. If the index is older by the time
  // that it can be used, the waiting reads request a new one, but only once.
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

  // If a request for the leader's commit index is due, returns its ID (the context). The caller
  // must then send that request.
  std::optional<std::uint64_t> next_round(MonotonicTime now);

  // Reports the leader's commit index in response to the request `context`. An index of 0 means
  // that the request was rejected.
  void read_point(std::uint64_t context, std::uint64_t index, MonotonicTime now);

  // Requests the leader's commit index again if a request is outstanding, because the previous
  // leader may never respond.
  void leader_changed();

  // Reports that this node has applied the log up to `index`.
  void applied(std::uint64_t index, MonotonicTime now);

  // Repeats lost rounds, and fails the reads that are past their deadline. Call it every few
  // milliseconds while any read is waiting.
  void expire(MonotonicTime now);

  std::size_t waiting() const;
  // Returns whether a request for the leader's commit index (a round) awaits its response. A read
  // that arrives meanwhile must wait for the next round.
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
  // Abandons the outstanding request for the leader's commit index, and queues its reads again.
  void take_back();
  // Puts the reads at the front of the queue for the next request for the leader's commit index.
  void again(std::vector<Read> reads);
  // Completes the reads of `round`, after this node has applied the round's read index. If the
  // round was requested too long ago, its reads are queued for one more round instead.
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
  // The reads that wait for the next request for the leader's commit index.
  std::vector<Read> queue_;
  // The request for the leader's commit index that awaits its response.
  std::optional<Round> asked_;
  std::multimap<std::uint64_t, Round> confirmed_;  // Keyed by read index.
};

}  // namespace mainstay::requests
