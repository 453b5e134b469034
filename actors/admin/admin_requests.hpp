// Tracks pending administrative requests and decides when to send them. The class does no I/O and
// is not thread-safe.
//
// A request goes to the leader, except that a request to begin or end a drain goes to the affected
// node. Until its deadline, a request is sent again after a temporary rejection or a missing
// response, each time to the current leader. Retries are safe, because a repeated request succeeds
// if its change has already been made.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::admin {

class AdminRequests {
 public:
  using Done = std::function<void(Result<std::string>)>;
  // `first_id` must be higher than every request ID used before.
  explicit AdminRequests(std::uint64_t first_id) : next_id_{first_id} {}
  // Fails all pending requests with not_ready.
  ~AdminRequests();
  AdminRequests(const AdminRequests&) = delete;
  AdminRequests& operator=(const AdminRequests&) = delete;

  // `success` is the message passed to `done` on success. The default is sentence_of(request).
  void add(wire::AdminRequest request, MonotonicTime deadline, Done done, std::string success = {});
  struct Due {
    NodeId to;
    wire::AdminRequest request;
  };
  // Returns the requests to send at this time. `leader` is unset if no leader is known.
  std::vector<Due> due(MonotonicTime now, NodeId leader);
  void answered(const wire::AdminReply& reply, MonotonicTime now);
  // Fails the requests whose deadline has passed with outcome_unknown.
  void expire(MonotonicTime now);
  bool empty() const { return waiting_.empty(); }

 private:
  struct Waiting {
    wire::AdminRequest request;
    MonotonicTime deadline;
    MonotonicTime next_try{};
    std::string last_refusal;
    Done done;
    std::string success;
    // The start of the current series of rejections with Errc::conflict.
    std::optional<MonotonicTime> conflict_since = {};
  };

  static bool is_temporary_rejection(const wire::AdminReply& reply, Waiting& waiting,
                                     MonotonicTime now);

  std::uint64_t next_id_;
  std::map<std::uint64_t, Waiting> waiting_;
};

// True if the request goes to the node that it names, and not to the leader.
bool is_for_the_node(const wire::AdminRequest& request);

// Returns the success message for a request, such as "node 4 is a voter".
std::string sentence_of(const wire::AdminRequest& request);

}  // namespace mainstay::admin
