// What the gateway understands. Requests come from the HTTP threads through its Inbox; the wake-up
// message carries nothing.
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
#include "runtime/requests/write_class.hpp"

namespace mainstay::gateway {

// To the gateway: there is something new in the inbox.
struct InboxFilled {};
// Timer: while any request waits.
struct GatewayTick {};
// Timer: while anybody waits for a revision.
struct WaitTick {};
// To the gateway: the node stops; feeds are to go on elsewhere.
struct EndFeeds {};

struct WriteRequest {
  record::Command command;
  std::size_t weight = 0;  // that Admission counted in
  MonotonicTime added;
  MonotonicTime deadline;
  std::function<void(Result<record::Outcome>)> done;
  requests::WriteClass write_class = requests::WriteClass::hosted;
};
struct ReadRequest {
  MonotonicTime added;
  MonotonicTime deadline;
  std::function<void(Result<void>)> done;
};
// Until this node shows a revision above `after`.
struct RevisionRequest {
  record::Revision after = 0;
  // Of a feed: at the deadline, the newest revision is the answer. Else of a read that needs it.
  bool feed = false;
  MonotonicTime added;
  MonotonicTime deadline;
  std::function<void(Result<record::Revision>)> done;
};

// How much waits in the gateway: counted in when a request is admitted, out when it is answered.
// Thread-safe.
class Admission {
 public:
  // False: at the bound; refuse the request now.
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
  // The same for feeds, which are no requests: a node may stop while they wait.
  bool enter_feed() {
    if (feeds_.fetch_add(1) < limits::gateway_feeds_max) return true;
    leave_feed();
    return false;
  }
  void leave_feed() { feeds_.fetch_sub(1); }
  std::size_t feeds() const { return feeds_.load(); }
  // While the gateway paces the feeds, it decides when they learn of new revisions.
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

// Where foreign threads leave requests for the gateway: one wake-up message for all that came since
// it last looked. Thread-safe. Outlives every gateway actor, so that requests that come during a
// restart wait for the next one.
class Inbox {
 public:
  struct Items {
    std::vector<WriteRequest> writes;
    std::vector<ReadRequest> reads;
    std::vector<RevisionRequest> revisions;

    bool empty() const { return writes.empty() && reads.empty() && revisions.empty(); }
  };

  // `wake` sends InboxFilled to the gateway that runs now.
  explicit Inbox(std::function<void()> wake) : wake_{std::move(wake)} {}

  // What wakes nobody, because the gateway comes for it by itself.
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
  // Until the next take().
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
