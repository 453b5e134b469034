#include "runtime/replication/requests/read_batcher.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "runtime/base/mutant.hpp"

namespace mainstay::requests {

ReadBatcher::~ReadBatcher() {
  const auto stop = [](std::vector<Read>& reads) {
    for (Read& read : reads) read.done(fail(Errc::not_ready, "the node stopped"));
  };
  stop(queue_);
  if (asked_) stop(asked_->reads);
  for (auto& [index, round] : confirmed_) stop(round.reads);
}

void ReadBatcher::add(MonotonicTime deadline, ReadHandler done) {
  const bool joins = MUTANT(replica_reads_at_earlier_point) && asked_;
  (joins ? asked_->reads : queue_).push_back(Read{deadline, std::move(done)});
}

std::optional<std::uint64_t> ReadBatcher::next_round(MonotonicTime now) {
  if (queue_.empty() || asked_ || now < not_before_) return std::nullopt;
  const std::uint64_t context = MUTANT(replica_repeats_read_contexts) ? 1 : next_context_++;
  asked_ = Round{context, now, std::move(queue_)};
  queue_.clear();
  ++rounds_;
  return asked_->context;
}

void ReadBatcher::read_point(std::uint64_t context, std::uint64_t index, MonotonicTime now) {
  if (!asked_ || asked_->context != context) return;
  Round round = std::move(*asked_);
  asked_.reset();
  adapt_timeout(std::chrono::ceil<Millis>(now - round.asked));
  if (index == 0) {
    not_before_ = now + options_.retry_pause;
    again(std::move(round.reads));
  } else if (index <= applied_ || MUTANT(replica_reads_before_applied)) {
    serve(std::move(round), now);
  } else {
    confirmed_.emplace(index, std::move(round));
  }
}

void ReadBatcher::applied(std::uint64_t index, MonotonicTime now) {
  applied_ = std::max(applied_, index);
  while (!confirmed_.empty() && confirmed_.begin()->first <= applied_) {
    auto node = confirmed_.extract(confirmed_.begin());
    serve(std::move(node.mapped()), now);
  }
}

void ReadBatcher::leader_changed() {
  round_timeout_ = options_.round_timeout;
  take_back();
}

void ReadBatcher::expire(MonotonicTime now) {
  if (asked_ && now - asked_->asked >= round_timeout_) {
    adapt_timeout(round_timeout_);
    take_back();
  }
  give_up(queue_, now);
  if (asked_) give_up(asked_->reads, now);
  for (auto& [index, round] : confirmed_) give_up(round.reads, now);
}

void ReadBatcher::adapt_timeout(Millis took) {
  round_timeout_ = std::clamp(2 * took, options_.round_timeout, options_.round_timeout_max);
}

std::size_t ReadBatcher::waiting() const {
  std::size_t count = queue_.size() + (asked_ ? asked_->reads.size() : 0);
  for (const auto& [index, round] : confirmed_) count += round.reads.size();
  return count;
}

// Abandons the outstanding request for the leader's commit index (the round), and queues its reads
// again.
void ReadBatcher::take_back() {
  if (!asked_) return;
  Round round = std::move(*asked_);
  asked_.reset();
  again(std::move(round.reads));
}

// Queues the reads for another round. They go to the front, because they have waited longest.
void ReadBatcher::again(std::vector<Read> reads) {
  ++repeated_;
  queue_.insert(queue_.begin(), std::make_move_iterator(reads.begin()),
                std::make_move_iterator(reads.end()));
}

// Completes the reads that share one request for the leader's commit index (a round), after this
// node has applied that index. If the round was requested too long ago, its reads go through one
// more round, but only once.
void ReadBatcher::serve(Round round, MonotonicTime now) {
  const bool fresh = now - round.asked < options_.fresh_for;
  std::vector<Read> second_round;
  for (Read& read : round.reads) {
    if (fresh || read.is_in_second_round) {
      read.done({});
    } else {
      read.is_in_second_round = true;
      second_round.push_back(std::move(read));
    }
  }
  if (!second_round.empty()) again(std::move(second_round));
}

// Fails and removes the reads that are past their deadline.
void ReadBatcher::give_up(std::vector<Read>& reads, MonotonicTime now) {
  const auto late = std::stable_partition(reads.begin(), reads.end(),
                                          [now](const Read& read) { return now < read.deadline; });
  for (auto at = late; at != reads.end(); ++at)
    at->done(fail(Errc::deadline_exceeded,
                  "the read timed out because this node could not confirm with a majority of the "
                  "nodes that its data is current"));
  reads.erase(late, reads.end());
}

}  // namespace mainstay::requests
