// The gateway actor passes client requests from the HTTP threads to the replica, which is the actor
// that runs Raft. It runs on the network thread. There are three kinds of requests:
//   - Writes are queued and sent to the leader in batches (WriteQueues).
//   - Linearizable reads wait for a read point, which is the leader's commit index, and then
//     until this node has applied it (ReadBatcher). One request for it, a round, serves many
//     reads.
//   - Session reads and change feeds wait until this node has applied a given revision
//     (RevisionWaiters).
//
// Other threads leave their requests in the Inbox. Admission counts each request from its arrival
// until its response, so that an overloaded node can reject further requests.
//
// If the gateway fails, it is restarted without affecting other actors. Its pending writes then
// fail with outcome_unknown, and its other pending requests fail with not_ready. Requests that are
// still in the inbox wait for the restarted gateway.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "actors/gateway/gateway_api.hpp"
#include "actors/kit/network_actor.hpp"
#include "actors/peer_link/peer_link_api.hpp"
#include "actors/replica/replica_api.hpp"
#include "actors/storage/storage_api.hpp"
#include "runtime/base/metrics/ledger.hpp"
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/replication/requests/feed_pace.hpp"
#include "runtime/replication/requests/read_batcher.hpp"
#include "runtime/replication/requests/revision_waiters.hpp"
#include "runtime/replication/requests/write_queues.hpp"

namespace mainstay::gateway {

// The callbacks through which the gateway sends messages. The node sets them, and they must not
// block.
struct Ports {
  std::function<void(replica::ProposeBatch)> propose;         // Sends to this node's replica.
  std::function<void(replica::AskReadPoint)> ask_read_point;  // Sends to this node's replica.
  std::function<void(NodeId, Incarnation, wire::Body)> send;  // Sends to a peer.
  // Tells this node's replica that clients are waiting here, so that it applies entries without
  // delay.
  std::function<void(replica::ExpectOutcomes)> expect_outcomes = [](replica::ExpectOutcomes) {};
};

struct GatewayOptions {
  NodeId node;
  BootId boot;
  // The interval for retries and timeouts of writes and linearizable reads.
  Millis tick{10};
  Millis wait_tick{20};  // A wait for a revision may time out up to this much too late.
};

class Gateway final : public kit::NetworkActor {
 public:
  // `metrics` must outlive the actor.
  Gateway(caf::actor_config& config, const GatewayOptions& options, std::shared_ptr<Inbox> inbox,
          std::shared_ptr<Admission> admission,
          std::shared_ptr<const replica::Published<replica::View>> view,
          std::shared_ptr<const storage::SharedState> storage, metrics::NodeMetrics& metrics,
          std::shared_ptr<const Ports> ports);

  caf::behavior make_behavior() override;
  const char* name() const override { return "gateway"; }
  void on_exit() override;

 private:
  void on_inbox_filled();
  void on_batch_answered(const wire::ProposeReply& reply);
  void on_leader_changed(const replica::LeaderChanged& change);
  // Handles the results of this node's writes after their log entries have been applied.
  void on_own_outcomes(const storage::OwnOutcomes& event);
  void on_read_points(const replica::ReadPoints& event);
  void on_peer_down(const peer_link::PeerDown& down);
  void on_gateway_tick();
  void on_wait_tick();

  // These two update `leader_` from the view that the replica publishes.
  void refresh_leader();
  void correct_leader_incarnation();
  // Moves all requests from the inbox to `writes_`, `reads_`, `revisions_` or `feeds_`.
  void take_inbox();
  void take(WriteRequest request);
  void take(ReadRequest request);
  void take(RevisionRequest request);
  // Completes the session reads and change feeds whose revision has been applied.
  void wake_waiters();
  // Sends all write batches and read point requests that are ready.
  void pump();
  void propose(requests::OutgoingBatch batch);
  // Returns the kinds of requests that may stay in the inbox without waking the gateway.
  Inbox::Gathering may_gather() const;
  // Tells the replica that a reader is waiting here, so that replication to this node is not
  // delayed.
  void announce_reader(bool is_feed);
  // These start the timers if requests are pending. await_wait_tick() starts only the timer for
  // `revisions_` and `feeds_`.
  void keep_ticking();
  void await_wait_tick();
  // Updates the metrics.
  void measure();

  const GatewayOptions options_;
  const std::shared_ptr<Inbox> inbox_;
  const std::shared_ptr<Admission> admission_;
  const std::shared_ptr<const replica::Published<replica::View>> view_;
  const std::shared_ptr<const storage::SharedState> storage_;
  metrics::NodeMetrics& metrics_;
  const std::shared_ptr<const Ports> ports_;
  std::optional<requests::WriteQueues> writes_;
  std::optional<requests::ReadBatcher> reads_;
  std::optional<requests::RevisionWaiters> revisions_;  // Session reads that wait for a revision.
  // Change feed requests that wait for a revision.
  std::optional<requests::RevisionWaiters> feeds_;
  // On a busy node, change feeds are paced. They are then woken once per interval, not at every
  // change.
  requests::FeedPace feed_pace_;
  // Tracks the share of requests answered in time, and the longest wait for a write.
  metrics::Ledger ledger_;
  replica::LeaderChanged leader_;
  // The kinds of requests that currently stay in the inbox without waking the gateway.
  Inbox::Gathering gathering_ = Inbox::Gathering::nothing;
  bool ticking_ = false;
  // The time of the next WaitTick. The maximum value means that no timer is running.
  MonotonicTime wait_tick_due_ = MonotonicTime::max();
  // The earliest times at which to notify the replica again that writers or readers are waiting on
  // this node.
  MonotonicTime announce_writer_from_{}, announce_reader_from_{};
  // The applied revision at the time when the replica was last told that readers are waiting here.
  record::Revision announced_revision_ = 0;
  // The number of read point requests (rounds) and of repeated rounds that `reads_` had counted at
  // the last measure(). The metrics are increased by the difference.
  std::uint64_t rounds_ = 0;
  std::uint64_t repeated_ = 0;
};

}  // namespace mainstay::gateway
