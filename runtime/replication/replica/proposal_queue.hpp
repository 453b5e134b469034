// The leader's queue of write batches, from its own gateway and from its peers, that wait to become
// a log entry. As soon as few enough log writes are in flight, all queued batches go into one
// entry, up to the entry's size limits. Does no I/O.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "runtime/base/bytes.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::replica {

struct Proposal {
  NodeId from;           // The sending node, or empty for this node's gateway.
  std::uint64_t id = 0;  // The sender's request ID.
  Bytes batch;           // An encoded record::Batch.
  std::size_t commands = 0;
};

class ProposalQueue {
 public:
  // Returns false if the queue is full.
  bool push(Proposal proposal) {
    if (!waiting_.empty() && bytes_ + proposal.batch.size() > limits::gateway_buffer_bytes_max)
      return false;
    bytes_ += proposal.batch.size();
    waiting_.push_back(std::move(proposal));
    return true;
  }

  // Removes and returns the oldest proposals that fit into one log entry. The result is empty only
  // if the queue is.
  std::vector<Proposal> take_entry() {
    std::vector<Proposal> entry;
    std::size_t bytes = 0;
    std::size_t commands = 0;
    while (!waiting_.empty()) {
      const Proposal& next = waiting_.front();
      if (!entry.empty() && (bytes + next.batch.size() > limits::batch_bytes_max ||
                             commands + next.commands > limits::batch_commands_max))
        break;
      bytes += next.batch.size();
      commands += next.commands;
      entry.push_back(std::move(waiting_.front()));
      waiting_.pop_front();
    }
    bytes_ -= bytes;
    return entry;
  }

  // Returns the result of take_entry() to the front of the queue.
  void put_back(std::vector<Proposal> entry) {
    for (auto at = entry.rbegin(); at != entry.rend(); ++at) {
      bytes_ += at->batch.size();
      waiting_.push_front(std::move(*at));
    }
  }

  bool empty() const { return waiting_.empty(); }
  std::size_t size() const { return waiting_.size(); }
  std::size_t bytes() const { return bytes_; }

 private:
  std::deque<Proposal> waiting_;
  std::size_t bytes_ = 0;
};

}  // namespace mainstay::replica
