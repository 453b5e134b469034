// Submits the commands of write requests, and responds with their outcomes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "runtime/api/context.hpp"

namespace mainstay::api {

// A command, together with the JSON pointers to the parts of the request body that its checks,
// balance checks and actions come from. The lists are empty for a request that is a single write.
struct Write {
  record::Command command;
  std::vector<std::string> checks, balances, actions;
};

// Returns the JSON pointer to the part of the body that was rejected, or "" for the whole body.
std::string pointer_of(const Write& write, const record::Outcome& outcome);

// Returns the revision for the client's session token after this outcome. An outcome without a
// commit reflects earlier state, so the node's current revision is used as an upper bound. Any
// thread may call it, and it does not block.
record::Revision revision_seen(const Call& call, const record::Outcome& outcome);

// Rejects a client's write to one of Mainstay's internal collections. Errors: forbidden.
Result<void> check_writable(const std::string& collection);

// Returns the request's header Idempotency-Key, or a generated key if there is none.
Result<std::string> operation_for(const Call& call);

// The next three functions keep a retry correct while the cluster is low on disk space. The leader
// then rejects a write without checking whether it is a retry of an applied write. This node must
// therefore look up the idempotency key itself, for which it needs a view of the records.
//
// check_for_duplicates() only gets that view, and passes it to `then` on the request's thread. Set
// `needs_view` if refused_for_space() is true. `then` receives a linearizable view if the flag is
// set and the read succeeds, and otherwise null.
void check_for_duplicates(const CallPtr& call, bool needs_view,
                          std::function<void(const record::StateReader*)> then);
// Returns true if the write was rejected because the cluster is low on disk space.
bool refused_for_space(const Result<record::Outcome>& outcome);
// If the write was rejected for lack of space but is a retry, returns the outcome of its first
// attempt. Otherwise, returns `outcome`. `view` comes from `check_for_duplicates()`.
Result<record::Outcome> as_the_first_time(const record::StateReader* view,
                                          const record::Command& command,
                                          Result<record::Outcome> outcome);

// A function that builds the response for a write that was applied.
using Render =
    std::function<http::Response(const record::Outcome& outcome, const std::string& operation)>;

// For writes to records, adds headers with the IDs of this node and of the leader, so that a client
// can send its next write to the leader. IDs are used because an address would be useless through
// NAT or a load balancer.
void add_leader_headers(const Call& call, http::Response& response);

// Validates and submits the write. It responds with the result of `render`, or with a problem
// document. REQUIRES: the command is complete. The caller need not call record::validate().
void submit(const CallPtr& call, Write write, Render render);
// A callback that receives the outcome before the response is sent, for example to write an audit
// entry. It must call `answer` exactly once to send the response.
using Afterwards = std::function<void(const Result<record::Outcome>& outcome,
                                      const std::string& operation, std::function<void()> answer)>;
// Like the submit() above, but passes the outcome to `afterwards` first.
void submit(const CallPtr& call, Write write, Render render, Afterwards afterwards);

// Classifies the request as a small or a bulk write by the size of its body, for overload control.
WriteSize write_size_of(const Call& call);
// If the cluster is overloaded, rejects the call and returns true. It is for routes that write
// clients' data.
bool reject_if_overloaded(const Call& call);

}  // namespace mainstay::api
