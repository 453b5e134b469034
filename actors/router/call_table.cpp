#include "actors/router/call_table.hpp"

#include "runtime/base/limits.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/shards.hpp"

namespace mainstay::router {

namespace {

constexpr std::size_t waiting_bytes_max = 32 * limits::mib;
constexpr std::size_t link_bytes_max = 4 * limits::mib;
// The maximum number of in-flight calls to one remote shard. This also limits the replies, whose
// size is not known in advance.
constexpr std::size_t shard_calls_max = 64;
constexpr Millis owners_age_max{20};
constexpr Millis resend_after{1'000};

// Returns the bytes that a call counts against the limits, including a fixed overhead.
std::size_t weight_of(const wire::ActorCall& call) {
  return call.body.size() + 2 * limits::kib;
}

wire::ActorReply no_runner() {
  return {Errc::not_leader, "the actor's shard did not respond"};
}

}  // namespace

CallTable::CallTable(NodeId self, std::uint64_t first_id, Glance glance, Send send)
    : self_{self}, glance_{std::move(glance)}, send_{std::move(send)}, next_id_{first_id} {}

// Returns the owner of each shard of an actor kind. The size of the result is the number of shards.
//
// The owners are read from the placement rows, the records that assign shards to nodes. A shard
// that was removed keeps its row, but the row names no node. Such rows at the end are therefore not
// counted. If the count is briefly wrong, a call runs on another shard than usual, which still
// gives a correct result.
const std::vector<CallTable::Owner>& CallTable::owners_of(const std::string& kind,
                                                          MonotonicTime now) {
  if (now - owners_read_at_ >= owners_age_max) {
    owners_.clear();
    owners_read_at_ = now;
  }
  std::vector<Owner>& owners = owners_[kind];
  if (!owners.empty()) return owners;
  owners.resize(1);
  for (std::uint32_t shard = 0; shard < placement::shards_max; ++shard) {
    const auto found = glance_(placement::services.placed, placement::shard_name(kind, shard))
                           .value_or(record::Lookup{});
    if (!found.record) break;
    const auto row = placement::placement_of(
        placement::services, json::parse(found.record->value.view()).value_or(json::Value{}));
    if (!row || row->node == 0) continue;
    owners.resize(shard + 1);
    if (!row->paused) owners[shard] = {NodeId{row->node}, row->epoch};
  }
  return owners;
}

void CallTable::add(RouteCall request, MonotonicTime now) {
  if (bytes_ >= waiting_bytes_max)
    return request.done({Errc::busy, "too many calls of actors are waiting. Retry later"});
  bytes_ += weight_of(request.call);
  request.call.id = ++next_id_;
  // A call that this node relays for another node must not be relayed again.
  const bool may_relay = !std::exchange(request.call.is_relayed, false);
  advance(calls_.emplace(next_id_, Waiting{std::move(request), may_relay}).first, now);
}

void CallTable::tick(MonotonicTime now) {
  for (auto call = calls_.begin(); call != calls_.end();) advance(call++, now);
}

void CallTable::on_runner_started(MonotonicTime now) {
  owners_.clear();
  tick(now);
}

// Takes the next step for one call:
//
//   1. Fail the call if its deadline has passed.
//   2. Wait if a copy was sent to the current owner recently.
//   3. Hold the call back if too much is in flight to that node or shard. on_reply() or a later
//      tick tries again.
//   4. Send a copy, and count it against those limits.
//
// A call that `is_patient` waits for an owner until its deadline.
void CallTable::advance(Calls::iterator call, MonotonicTime now) {
  Waiting& waiting = call->second;
  wire::ActorCall& frame = waiting.request.call;
  if (now >= waiting.request.deadline) return finish(call, no_runner());
  const std::vector<Owner>& owners = owners_of(frame.kind, now);
  const auto shard = static_cast<std::uint32_t>(cluster::mail::slot_of(frame.key) % owners.size());
  const Owner owner = owners[shard];
  // The pause grows with each resend, so that copies do not pile up at a slow runner.
  if (waiting.sent_to == owner && now - waiting.sent_at < resend_after * waiting.unanswered) return;
  recall(waiting);
  frame.shard = shard;
  frame.within_ms =
      static_cast<std::uint32_t>(std::chrono::ceil<Millis>(waiting.request.deadline - now).count());
  const bool is_remote = owner.node && owner.node != self_;
  if (is_remote && (bytes_sent_[owner.node] >= link_bytes_max ||
                    windows_[{frame.kind, shard}].sent >= shard_calls_max)) {
    windows_[{frame.kind, shard}].held.insert(frame.id);
    return;
  }
  if (!owner.node || !transmit(waiting, owner.node)) {
    // There is no reachable owner. A call that is not `is_patient` fails at once, unless an earlier
    // copy may still get a reply.
    if (!waiting.request.is_patient && waiting.unanswered == 0) finish(call, no_runner());
    return;
  }
  waiting.sent_to = owner;
  waiting.sent_at = now;
  ++waiting.unanswered;
  if (!is_remote) return;
  bytes_sent_[owner.node] += weight_of(frame);
  ++windows_[{frame.kind, shard}].sent;
}

// Sends a call directly or through a third node. A relay is needed if only this node has lost
// contact with the owner, because a shard does not move while the leader can reach its node. A
// broken link can appear healthy for a while, so resends alternate between the two routes.
bool CallTable::transmit(Waiting& waiting, NodeId owner) {
  wire::ActorCall& frame = waiting.request.call;
  const bool may_relay = waiting.may_relay && owner != self_;
  // The first copy goes directly, and each later copy takes the route that the previous copy did
  // not. If the chosen route is unavailable, the other route is tried.
  frame.is_relayed = may_relay && waiting.unanswered != 0 && !frame.is_relayed;
  if (send_(owner, frame)) return true;
  frame.is_relayed = may_relay && !frame.is_relayed;
  return may_relay && send_(owner, frame);
}

// Marks a call as not in flight, so that it no longer counts against the byte limit of its target
// node or the call limit of its shard.
void CallTable::recall(Waiting& waiting) {
  const auto owner = std::exchange(waiting.sent_to, std::nullopt);
  const wire::ActorCall& frame = waiting.request.call;
  const auto window = windows_.find({frame.kind, frame.shard});
  if (window == windows_.end()) return;
  window->second.held.erase(frame.id);
  if (!owner || owner->node == self_) return;
  bytes_sent_[owner->node] -= weight_of(frame);
  --window->second.sent;
}

void CallTable::on_reply(wire::ActorReply reply, MonotonicTime now) {
  const auto call = calls_.find(reply.id);
  if (call == calls_.end() || call->second.unanswered == 0) return;
  Waiting& waiting = call->second;
  --waiting.unanswered;
  // not_leader means that this copy of the call did not reach the service that runs the shard. The
  // next tick sends the call again.
  if (reply.error == Errc::not_leader && (waiting.request.is_patient || waiting.unanswered != 0))
    return recall(waiting);
  const auto window = windows_.find({waiting.request.call.kind, waiting.request.call.shard});
  finish(call, std::move(reply));
  // Give the freed slot to the oldest held call. Otherwise later calls could starve it until its
  // deadline.
  if (window != windows_.end() && !window->second.held.empty())
    advance(calls_.find(*window->second.held.begin()), now);
}

void CallTable::finish(Calls::iterator call, wire::ActorReply reply) {
  Waiting waiting = std::move(calls_.extract(call).mapped());
  recall(waiting);
  bytes_ -= weight_of(waiting.request.call);
  // A shard stores the final result of a call as a receipt, and the reply then has that write's
  // revision. An error with the revision 0 is therefore not final. If another copy of the call is
  // still unanswered, that copy may succeed, so the outcome is unknown.
  if (reply.error && reply.revision == 0 && waiting.unanswered != 0)
    reply.error = Errc::outcome_unknown;
  waiting.request.done(std::move(reply));
}

}  // namespace mainstay::router
