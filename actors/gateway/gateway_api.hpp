// The gateway's messages and request types. HTTP threads put requests into the Inbox, and the actor
// message that wakes the gateway carries no data.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include <caf/actor.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/types.hpp"
#include "runtime/replication/requests/write_class.hpp"

namespace mainstay::gateway {

// Notifies the gateway that its inbox has requests.
struct InboxFilled {};
// A timer message that repeats while a write or a linearizable read is pending.
struct GatewayTick {};
// A timer message that repeats while a request waits for a revision.
struct WaitTick {};
// Makes the gateway end all waiting change feeds because the node is draining or stopping. Their
// clients must continue on another node.
struct EndFeeds {};

struct WriteRequest {
  record::Command command;
  std::size_t weight = 0;  // The request's size in bytes, as it was passed to Admission::enter().
  MonotonicTime added;
  MonotonicTime deadline;
  std::function<void(Result<record::Outcome>)> done;
  // The queue for the write. `hosted` is for adapters and services inside the node.
  requests::WriteClass write_class = requests::WriteClass::hosted;
};
// The wait that precedes a linearizable read.
struct ReadRequest {
  MonotonicTime added;
  MonotonicTime deadline;
  std::function<void(Result<void>)> done;
};
// Waits until this node has applied a revision above `after`. A change feed uses this to wait for
// changes. A session read uses it to see at least a revision that its client already knows.
struct RevisionRequest {
  record::Revision after = 0;
  // True for a change feed, which receives the newest revision at the deadline. False for a session
  // read, which fails at the deadline.
  bool feed = false;
  MonotonicTime added;
  MonotonicTime deadline;
  std::function<void(Result<record::Revision>)> done;
};

// Counts and limits the requests that are pending in the gateway. A request counts from its
// admission until its response. Thread-safe.
class Admission {
 public:
  // Admits a request. Returns false if a limit would be exceeded, and the caller must then reject
  // the request.
  bool enter(std::size_t bytes) {
    const auto requests = requests_.fetch_add(1) + 1;
    const auto total = bytes_.fetch_add(bytes) + bytes;
    if (requests <= limits::gateway_requests_max && total <= limits::gateway_buffer_bytes_max)
      return true;
    leave(bytes);
    return false;
  }
  void leave(std::size_t bytes) {
    requests_.fetch_sub(1);
    bytes_.fetch_sub(bytes);
  }
  // Works like enter() for a change feed. Feeds are not included in requests(), because a stopping
  // node waits for pending requests but need not wait for feeds.
  bool enter_feed() {
    if (feeds_.fetch_add(1) < limits::gateway_feeds_max) return true;
    leave_feed();
    return false;
  }
  void leave_feed() { feeds_.fetch_sub(1); }
  std::size_t feeds() const { return feeds_.load(); }
  // On a busy node, feeds are paced, which means that they are woken only once per interval. A feed
  // must then wait for the gateway to wake it, even if a newer revision already exists.
  void pace_feeds(bool is_paced) { are_feeds_paced_.store(is_paced, std::memory_order_relaxed); }
  bool are_feeds_paced() const { return are_feeds_paced_.load(std::memory_order_relaxed); }
  // The gateway publishes which of its write queues are full.
  void set_full(requests::WriteClass queue, bool full) {
    full_.at(static_cast<std::size_t>(queue)).store(full, std::memory_order_relaxed);
  }
  bool is_full(requests::WriteClass queue) const {
    return full_.at(static_cast<std::size_t>(queue)).load(std::memory_order_relaxed);
  }

  std::size_t requests() const { return requests_.load(); }
  std::size_t bytes() const { return bytes_.load(); }

 private:
  std::atomic<std::size_t> requests_{0};
  std::atomic<std::size_t> bytes_{0};
  std::atomic<std::size_t> feeds_{0};
  std::atomic<bool> are_feeds_paced_{false};
  std::array<std::atomic<bool>, requests::write_classes> full_{};
};

// The queue in which other threads leave requests for the gateway. One wake-up message covers all
// requests that arrive before the next take(). The inbox outlives each gateway actor, so requests
// that arrive during a restart wait for the restarted gateway. Thread-safe.
class Inbox {
 public:
  struct Items {
    std::vector<WriteRequest> writes;
    std::vector<ReadRequest> reads;
    std::vector<RevisionRequest> revisions;

    bool empty() const { return writes.empty() && reads.empty() && revisions.empty(); }
  };

  // `wake` must send InboxFilled to the current gateway actor.
  explicit Inbox(std::function<void()> wake) : wake_{std::move(wake)} {}

  // The kinds of requests for which push() sends no wake-up message, because the gateway will soon
  // collect them anyway.
  enum class Gathering : std::uint8_t { nothing, reads, reads_and_writes };

  void push(WriteRequest request) {
    std::unique_lock lock{mutex_};
    items_.writes.push_back(std::move(request));
    if (gathering_ != Gathering::reads_and_writes) wake(std::move(lock));
  }
  void push(ReadRequest request) {
    std::unique_lock lock{mutex_};
    items_.reads.push_back(std::move(request));
    if (gathering_ == Gathering::nothing) wake(std::move(lock));
  }
  void push(RevisionRequest request) {
    std::unique_lock lock{mutex_};
    items_.revisions.push_back(std::move(request));
    wake(std::move(lock));
  }
  Items take() {
    Items taken;
    const std::lock_guard lock{mutex_};
    std::swap(taken, items_);
    woken_ = false;
    gathering_ = Gathering::nothing;
    return taken;
  }
  // Sets the Gathering mode until the next take().
  void gather(Gathering what) {
    const std::lock_guard lock{mutex_};
    gathering_ = what;
  }

 private:
  void wake(std::unique_lock<std::mutex> lock) {
    if (std::exchange(woken_, true)) return;
    lock.unlock();
    wake_();
  }

  const std::function<void()> wake_;
  std::mutex mutex_;
  Items items_;
  bool woken_ = false;
  Gathering gathering_ = Gathering::nothing;
};

}  // namespace mainstay::gateway

MAINSTAY_BEGIN_MESSAGES(gateway)
MAINSTAY_MESSAGE(gateway, mainstay::gateway::EndFeeds)
MAINSTAY_MESSAGE(gateway, mainstay::gateway::GatewayTick)
MAINSTAY_MESSAGE(gateway, mainstay::gateway::InboxFilled)
MAINSTAY_MESSAGE(gateway, mainstay::gateway::WaitTick)
MAINSTAY_END_MESSAGES(gateway)
