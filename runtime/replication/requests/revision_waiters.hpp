// Tracks the requests that wait until this node has applied a revision. Change feeds wait for any
// later revision, and session reads wait for the revision that their client has already seen. A
// call of applied() completes all satisfied waiters, and costs nothing for the others. The class
// does no I/O. The gateway actor owns it, and it is not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::requests {

// Is called exactly once, with the newest applied revision or an error.
using RevisionHandler = std::function<void(Result<record::Revision>)>;

class RevisionWaiters {
 public:
  // The result for a waiter whose deadline passes.
  enum class Late {
    answered,  // It gets the newest revision, as for a change feed without changes.
    failed,    // It fails with deadline_exceeded, as for a read that needs the revision.
  };

  RevisionWaiters() = default;
  // Completes all remaining waiters with not_ready.
  ~RevisionWaiters();
  RevisionWaiters(const RevisionWaiters&) = delete;
  RevisionWaiters& operator=(const RevisionWaiters&) = delete;

  // Waits for a revision greater than `after`. `done` may be called immediately.
  void add(record::Revision after, MonotonicTime deadline, Late late, RevisionHandler done);

  // Reports that this node has applied everything up to `revision`.
  void applied(record::Revision revision);

  void expire(MonotonicTime now);

  // Completes all change feeds with not_ready when the node stops, so that their clients continue
  // at another node.
  void end_feeds();

  std::size_t waiting() const { return waiters_.size(); }
  MonotonicTime next_deadline() const {
    return by_deadline_.empty() ? MonotonicTime::max() : by_deadline_.begin()->first;
  }
  record::Revision revision() const { return revision_; }

 private:
  struct Waiter {
    record::Revision after = 0;
    MonotonicTime deadline;
    Late late = Late::answered;
    RevisionHandler done;
  };
  using Waiters = std::map<std::uint64_t, Waiter>;

  // Removes a waiter from all tables and returns its handler. The waiter must be removed before its
  // handler runs, because the handler may call add().
  RevisionHandler take(Waiters::iterator at);
  // Completes a waiter whose deadline has passed.
  void give_up(std::uint64_t id);

  record::Revision revision_ = 0;
  std::uint64_t next_ = 1;
  Waiters waiters_;
  std::set<std::pair<record::Revision, std::uint64_t>> by_revision_;
  std::set<std::pair<MonotonicTime, std::uint64_t>> by_deadline_;
};

}  // namespace mainstay::requests
