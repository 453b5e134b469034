// Submits commands and answers with their outcomes; internal to runtime/api.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "runtime/api/context.hpp"

namespace mainstay::api {

// A command, and the places in the request's body that its parts come from (JSON pointers; none for
// requests that are one write).
struct Write {
  record::Command command;
  std::vector<std::string> checks, balances, actions;
};

// Where in the body the refused part stands; "" for the whole.
std::string pointer_of(const Write& write, const record::Outcome& outcome);

// What the client has seen with an outcome. One without a commit of its own shows what was there
// before: as of now, at the latest. On any thread, without waiting.
record::Revision revision_seen(const Call& call, const record::Outcome& outcome);

// Clients do not write to Mainstay's own collections. Errors: forbidden.
Result<void> check_writable(const std::string& collection);

// The operation id: Idempotency-Key, or one made here.
Result<std::string> operation_for(const Call& call);

// A leader whose group is short of disk space refuses what needs some, without a look at whether it
// was carried out before. `any_refused_so`: then there is a look. Calls `then` on the request's
// thread, with a view of everything committed before, or with null.
void look_for_repetitions(const CallPtr& call, bool any_refused_so,
                          std::function<void(const record::StateReader*)> then);
bool refused_for_space(const Result<record::Outcome>& outcome);
// What a repetition is answered: the same as the first time. `view` from look_for_repetitions().
Result<record::Outcome> as_the_first_time(const record::StateReader* view,
                                          const record::Command& command,
                                          Result<record::Outcome> outcome);

// Makes the answer of a write that was carried out.
using Render =
    std::function<http::Response(const record::Outcome& outcome, const std::string& operation)>;

// For writes to records: names this node and the leader by their IDs, so that a client can send its
// next write to the leader. An address would be of no use behind NAT or a load balancer.
void add_leader_headers(const Call& call, http::Response& response);

// Runs it and answers: with `render`, or with a problem. REQUIRES: the command is complete but for
// record::validate(), which is done here.
void submit(const CallPtr& call, Write write, Render render);
// The same with what is done before the answer is given: it must call `answer` once.
using Afterwards = std::function<void(const Result<record::Outcome>& outcome,
                                      const std::string& operation, std::function<void()> answer)>;
void submit(const CallPtr& call, Write write, Render render, Afterwards afterwards);

WriteSize write_size_of(const Call& call);
// For routes that write clients' data. If the cluster is overloaded, it responds and returns true.
bool reject_if_overloaded(const Call& call);

}  // namespace mainstay::api
