// A seeded simulation of a cluster under write load, in steps of one millisecond. Three real
// WriteQueues feed one log. Like the real applier, the model applies all waiting batches together.
// Load is measured in abstract units of work, of which the applier can do `capacity` per second.
#pragma once

#include <algorithm>
#include <deque>
#include <utility>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/replication/requests/write_queues.hpp"

namespace mainstay::requests {

// An open-loop client. Its requests arrive at random, independently of the outcome of earlier ones.
struct ModelClient {
  WriteClass write_class = WriteClass::bulk;
  double rate = 0;  // Units of work per second.
  std::size_t commands = 4, command_work = 25;
  Millis deadline{1000};
  std::size_t nodes = 3;  // The number of nodes over which the client spreads its requests.

  struct Tally {
    double done = 0, rejected = 0, timed_out = 0;  // In units of work.
    Millis slowest{0};
  } tally = {};
};

class QueueModel {
 public:
  QueueModel(std::uint64_t seed, double work_per_second)
      : capacity{work_per_second}, random_{seed} {
    for (int i = 0; i < 3; ++i) nodes_.emplace_back(PendingOptions{}).leader_changed(true, now_);
  }

  double capacity;
  Millis round_trip{3};  // The time that it takes to commit a batch.
  // The longest time from proposing a batch until it was applied. A read waits at most twice as
  // long.
  Millis longest_in_log{0};
  std::deque<ModelClient> clients;

  void run(Millis time) {
    for (const auto end = now_ + time; now_ < end; now_ += Millis{1}) step();
  }
  void clear_tallies() {
    for (ModelClient& client : clients) client.tally = {};
    longest_in_log = {};
  }
  void stall(Millis time) { busy_until_ = std::max(busy_until_, now_) + time; }
  // Simulates a failover. The leader hangs for `unnoticed`, and then there is no leader for
  // `leaderless`. Uncommitted batches are lost.
  void elect(Millis unnoticed, Millis leaderless) {
    stall(unnoticed + leaderless);
    run(unnoticed);
    log_.clear();
    set_leader(false);
    run(leaderless);
    log_.push_back({0, ++index_, ++term_, now_, 0, {}});
    set_leader(true);
  }

  void send(ModelClient& client) {
    WriteQueues& node = nodes_[random_.between(0, client.nodes - 1)];
    const auto work = static_cast<double>(client.command_work);
    if (client.write_class <= WriteClass::bulk && node.is_full(client.write_class)) {
      client.tally.rejected += work * static_cast<double>(client.commands);
      return;
    }
    record::Command command;
    // The hash field carries the command's cost to the model's applier.
    command.request_hash[0] = client.command_work;
    const auto done = [this, &client, work, sent = now_](const Result<record::Outcome>& outcome) {
      (outcome ? client.tally.done : client.tally.timed_out) += work;
      client.tally.slowest = std::max(client.tally.slowest, since(sent));
    };
    for (std::size_t i = 0; i < client.commands; ++i)
      node.add(client.write_class,
               {command, 2048 * (client.command_work - 1), now_, now_ + client.deadline, done},
               now_);
  }

 private:
  struct Entry {
    std::size_t node;
    std::uint64_t index, term;
    MonotonicTime sent;
    double work;
    record::BatchOutcome outcome;
  };

  Millis since(MonotonicTime then) const { return std::chrono::duration_cast<Millis>(now_ - then); }
  double uniform() { return static_cast<double>(random_.between(0, 999'999)) / 1e6; }
  void set_leader(bool has_leader) {
    has_leader_ = has_leader;
    for (WriteQueues& node : nodes_) node.leader_changed(has_leader, now_);
  }

  void step() {
    for (ModelClient& client : clients) {
      const double due =
          client.rate / static_cast<double>(1000 * client.commands * client.command_work);
      // Adding a random fraction rounds the count up or down so that its mean is `due`.
      for (auto count = static_cast<int>(due + uniform()); count > 0; --count) send(client);
    }
    if (now_ >= busy_until_) apply();
    for (std::size_t node = 0; node < nodes_.size(); ++node) {
      if (since({}).count() % 10 == 0) nodes_[node].expire(now_);
      nodes_[node].release(now_);
      if (has_leader_) propose(node);
    }
  }

  void propose(std::size_t node) {
    PendingOperations& operations = nodes_[node].operations();
    while (const auto out = operations.next_batch(now_)) {
      Entry entry{node, ++index_, term_, now_, 0, {}};
      for (const auto& command : out->batch.commands)
        entry.work += static_cast<double>(command.request_hash[0]);
      entry.outcome.sequence = out->sequence;
      entry.outcome.outcomes.resize(out->batch.commands.size());
      log_.push_back(std::move(entry));
      operations.accepted(out->sequence, term_, index_, now_);
    }
  }

  // Reports the batches that the applier has finished, and starts on all that are committed by now.
  // They keep it busy in proportion to their work, with 30% of random variation.
  void apply() {
    for (std::size_t node = 0; node < nodes_.size() && !applying_.empty(); ++node) {
      longest_in_log = std::max(longest_in_log, since(applying_.front().sent));
      std::vector<record::BatchOutcome> own;
      for (Entry& entry : applying_)
        if (entry.node == node) own.push_back(std::move(entry.outcome));
      nodes_[node].operations().applied(applying_.back().index, applying_.back().term, own, false,
                                        now_);
    }
    applying_.clear();
    double work = 0;
    for (; !log_.empty() && since(log_.front().sent) >= round_trip; log_.pop_front())
      work += applying_.emplace_back(std::move(log_.front())).work;
    busy_until_ =
        now_ + Micros{static_cast<std::int64_t>(1e6 * work / capacity * (0.7 + 0.6 * uniform()))};
  }

  SeededRandom random_;
  MonotonicTime now_{Millis{1'000'000}}, busy_until_;
  std::uint64_t index_ = 0, term_ = 1;
  bool has_leader_ = true;
  std::deque<Entry> log_, applying_;
  // Declared last, because their destructors call the handlers, which use the other members.
  std::deque<WriteQueues> nodes_;
};

}  // namespace mainstay::requests
