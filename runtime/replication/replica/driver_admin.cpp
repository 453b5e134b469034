// The part of the Driver (driver.hpp) that starts administrative requests (drain, leadership
// transfer, membership and version changes), and responds once their result is known. It uses these
// members:
// - `core_`: the Raft core.
// - `effects_`: sends the responses, and starts or ends a drain of this node.
// - `admin_`: the started requests that wait for their result. Each AdminWait has the requesting
//   node (empty for this node), the request's ID, and the log index and term of the change.
// - `version_`: the cluster version that this node has applied.
#include <utility>

#include "runtime/replication/replica/driver.hpp"
#include "runtime/replication/replica/successor.hpp"

namespace mainstay::replica {

using consensus::CoreRole;

namespace {

std::vector<Successor> successors_in(const consensus::Status& leader) {
  std::vector<Successor> all;
  for (const consensus::MemberStatus& member : leader.members)
    if (member.id != leader.id && member.recently_active && leader.membership.is_voter(member.id))
      all.push_back({member.id, member.draining});
  return all;
}

}  // namespace

// Starts a request from the node `from`. It responds at once if the result is already known, and
// otherwise adds the request to `admin_`.
void Driver::administer(NodeId from, const wire::AdminRequest& request) {
  AdminWait wait{from, request.id, 0, core_->term()};
  if (request.kind == wire::AdminRequest::Kind::drain) {  // Any node handles this itself.
    effects_.drain();
    return answer_admin(wait, {});
  }
  if (request.kind == wire::AdminRequest::Kind::end_drain) {
    effects_.end_drain();
    return answer_admin(wait, {});
  }
  if (core_->role() != CoreRole::leader)
    return answer_admin(wait, fail(Errc::not_leader, "this node is not the leader"));
  if (request.kind == wire::AdminRequest::Kind::transfer) {
    if (request.member.id == options_.core.id) return answer_admin(wait, {});
    if (auto allowed = check_successor(request.member.id, successors_in(core_->status())); !allowed)
      return answer_admin(wait, std::move(allowed));
    if (auto started = core_.transfer(request.member.id); !started)
      return answer_admin(wait, std::move(started));
    wait.target = request.member.id;
    admin_.push_back(wait);
    return;
  }
  const auto index = request.kind == wire::AdminRequest::Kind::set_version
                         ? request_version(request.version)
                         : change_membership(request);
  if (!index) return answer_admin(wait, Failure{index.error()});
  if (*index == 0) return answer_admin(wait, {});
  wait.index = *index;
  if (request.kind == wire::AdminRequest::Kind::set_version) wait.version = request.version;
  admin_.push_back(wait);
}

void Driver::answer_admin(const AdminWait& wait, Result<void> result) {
  wire::AdminReply reply;
  reply.id = wait.id;
  reply.done = result.has_value();
  if (!result) {
    reply.refused = result.error().code;
    reply.message = result.error().message;
  }
  if (wait.from)
    effects_.send(wait.from, Incarnation{}, std::move(reply));
  else
    effects_.administered(reply);
}

// Returns the result of a leadership transfer, or nullopt while it is running or no leader is
// known. The transfer has failed if this node is still the leader, or if a node other than the
// requested target has become the leader.
std::optional<Result<void>> Driver::result_of_transfer(const AdminWait& wait,
                                                       const consensus::Status& status) {
  if (!status.leader || (status.transferring && status.term == wait.term)) return std::nullopt;
  if (status.leader == status.id)
    return fail(
        Errc::conflict,
        "the leadership transfer timed out because the target node did not become the leader");
  if (!wait.target || status.leader == wait.target) return Result<void>{};
  return fail(Errc::conflict, "node " + to_string(status.leader) +
                                  " became the leader instead of node " + to_string(wait.target) +
                                  ". Retry the request");
}

// Returns the result of a membership or cluster version change, or nullopt while it is pending. A
// membership change succeeds once it is committed, even if it has removed this node. A version
// change must also be applied, because the state machine may still ignore it.
std::optional<Result<void>> Driver::result_of_change(const AdminWait& wait,
                                                     const consensus::Status& status) const {
  const consensus::Index reached = wait.version == 0 ? status.commit : status.applied;
  if (status.term == wait.term && reached >= wait.index) {
    if (wait.version == 0 || wait.version == version_) return Result<void>{};
    return fail(Errc::conflict,
                "the cluster version was changed by another request in the meantime");
  }
  if (status.term == wait.term && status.role == CoreRole::leader) return std::nullopt;
  return fail(Errc::not_leader,
              "the leader changed while the request was in progress. Retry the request");
}

// Responds to each waiting request whose result is known. An `index` of 0 marks a leadership
// transfer.
void Driver::finish_admin() {
  if (admin_.empty()) return;
  const consensus::Status status = core_->status();
  std::erase_if(admin_, [this, &status](const AdminWait& wait) {
    const auto result =
        wait.index == 0 ? result_of_transfer(wait, status) : result_of_change(wait, status);
    if (result) answer_admin(wait, *result);
    return result.has_value();
  });
}

}  // namespace mainstay::replica
