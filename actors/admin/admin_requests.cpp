#include "actors/admin/admin_requests.hpp"

#include <utility>

namespace mainstay::admin {

namespace {

constexpr Millis pause_after_refusal{50};
// A request without a response is sent again after this time.
constexpr Millis resend_after{1000};
// A conflict is retried for this long, because a newly elected leader needs a moment to contact
// every voter. Leaders of releases before 0.6.0 also report a change that is still in progress as a
// conflict.
constexpr Millis conflict_retried_for{500};

}  // namespace

// Returns whether a rejection is temporary, for example during an election or another membership
// change.
bool AdminRequests::is_temporary_rejection(const wire::AdminReply& reply, Waiting& waiting,
                                           MonotonicTime now) {
  using Kind = wire::AdminRequest::Kind;
  // A transfer that fails with a conflict was tried, and is not repeated. A rejected target takes
  // the conflict's place, because the leader may not have heard yet that its drain has ended.
  const Errc passing =
      waiting.request.kind == Kind::transfer ? Errc::invalid_argument : Errc::conflict;
  if (reply.refused != passing) {
    waiting.conflict_since.reset();
    return reply.refused == Errc::not_leader || reply.refused == Errc::busy ||
           reply.refused == Errc::not_ready;
  }
  if (waiting.request.kind == Kind::set_version) return false;
  const MonotonicTime since = waiting.conflict_since.value_or(now);
  waiting.conflict_since = since;
  // A conflict is not retried close to the deadline, so that the caller receives the conflict error
  // instead of a timeout.
  return now - since < conflict_retried_for && now + conflict_retried_for < waiting.deadline;
}

AdminRequests::~AdminRequests() {
  for (auto& [id, waiting] : waiting_) waiting.done(fail(Errc::not_ready, "the node stopped"));
}

void AdminRequests::add(wire::AdminRequest request, MonotonicTime deadline, Done done,
                        std::string success) {
  if (success.empty()) success = sentence_of(request);
  request.id = next_id_++;
  const std::uint64_t id = request.id;
  waiting_.emplace(
      id, Waiting{std::move(request), deadline, {}, {}, std::move(done), std::move(success)});
}

std::vector<AdminRequests::Due> AdminRequests::due(MonotonicTime now, NodeId leader) {
  std::vector<Due> requests;
  for (auto& [id, waiting] : waiting_) {
    const NodeId to = is_for_the_node(waiting.request) ? waiting.request.member.id : leader;
    if (!to || now < waiting.next_try) continue;
    waiting.next_try = now + resend_after;
    requests.push_back({to, waiting.request});
  }
  return requests;
}

void AdminRequests::answered(const wire::AdminReply& reply, MonotonicTime now) {
  const auto at = waiting_.find(reply.id);
  if (at == waiting_.end()) return;
  Waiting& waiting = at->second;
  if (!reply.done && is_temporary_rejection(reply, waiting, now)) {
    waiting.next_try = now + pause_after_refusal;
    waiting.last_refusal = reply.message;
    return;
  }
  const Waiting done = std::move(waiting);
  waiting_.erase(at);
  if (reply.done)
    done.done(done.success);
  else
    done.done(fail(reply.refused, reply.message));
}

void AdminRequests::expire(MonotonicTime now) {
  for (auto at = waiting_.begin(); at != waiting_.end();) {
    if (now < at->second.deadline) {
      ++at;
      continue;
    }
    const Waiting late = std::move(at->second);
    at = waiting_.erase(at);
    const std::string why = late.last_refusal.empty() ? "no node responded" : late.last_refusal;
    late.done(fail(Errc::outcome_unknown, "the request timed out (" + why + ")"));
  }
}

bool is_for_the_node(const wire::AdminRequest& request) {
  using Kind = wire::AdminRequest::Kind;
  return request.kind == Kind::drain || request.kind == Kind::end_drain;
}

std::string sentence_of(const wire::AdminRequest& request) {
  const std::string node = "node " + to_string(request.member.id);
  switch (request.kind) {
    case wire::AdminRequest::Kind::add_member:
      return node + " is a member: it is a learner until it has caught up";
    case wire::AdminRequest::Kind::remove_member:
      return node + " is not a member";
    case wire::AdminRequest::Kind::promote_member:
      return node + " is a voter";
    case wire::AdminRequest::Kind::drain:
      return node +
             " drains: it cannot become the leader, and it serves requests until you stop it";
    case wire::AdminRequest::Kind::end_drain:
      return node + " serves and may lead again";
    case wire::AdminRequest::Kind::set_version:
      return "the cluster has version " + std::to_string(request.version);
    case wire::AdminRequest::Kind::transfer:
      break;
  }
  return request.member.id ? "leadership moved to " + node : "leadership moved";
}

}  // namespace mainstay::admin
