// Most handlers pass their event to `writes_` or `reads_`, which do no I/O, and then call pump() to
// send the requests that have become ready.
//
//   write   take() queues it, and propose() sends its batch to the leader. on_batch_answered()
//           learns whether the leader has accepted the batch. on_own_outcomes() responds to the
//           client once this node has applied it.
//   read    take() queues it, pump() asks for a read point, and on_read_points() receives that
//           log index. The read completes once this node has applied the index.
//
// `storage_` holds the log index and the revision that this node has applied. writes_->release()
// moves writes from their queues to writes_->operations(), which forms and tracks the batches.
#include "actors/gateway/gateway.hpp"

#include <algorithm>
#include <utility>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "runtime/base/log.hpp"
#include "runtime/replication/replica/deferral.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::gateway {

namespace {

using Gathering = Inbox::Gathering;

// To save work, the replica may defer replication to a node without waiting clients until its next
// tick (runtime/replication/replica/deferral.hpp). The gateway prevents that delay by announcing
// that it has clients. An announcement is valid for `client_ticks`, and is repeated after half that
// time.
constexpr replica::DeferralOptions deferral;
constexpr std::uint32_t announce_ticks = deferral.client_ticks / 2;
constexpr Millis announce_every{announce_ticks * limits::tick_ms};
// The longest pause between checks for waiting requests. Polling is needed because the applier (the
// actor that applies the log to storage) sends no event for the revision that it loads at startup.
constexpr Millis wait_tick_max{500};

double seconds(MonotonicTime from, MonotonicTime to) {
  return std::chrono::duration<double>(to - from).count();
}

Millis millis(MonotonicTime from, MonotonicTime to) {
  return std::chrono::duration_cast<Millis>(to - from);
}

// Returns a starting sequence number above any that an earlier gateway of this process has used.
// Sequence numbers grow by one at a time, whereas the clock grows by one every nanosecond.
std::uint64_t first_number(MonotonicTime now) {
  return static_cast<std::uint64_t>(now.time_since_epoch().count());
}

}  // namespace

Gateway::Gateway(caf::actor_config& config, const GatewayOptions& options,
                 std::shared_ptr<Inbox> inbox, std::shared_ptr<Admission> admission,
                 std::shared_ptr<const replica::Published<replica::View>> view,
                 std::shared_ptr<const storage::SharedState> storage, metrics::NodeMetrics& metrics,
                 std::shared_ptr<const Ports> ports)
    : kit::NetworkActor{config},
      options_{options},
      inbox_{std::move(inbox)},
      admission_{std::move(admission)},
      view_{std::move(view)},
      storage_{std::move(storage)},
      metrics_{metrics},
      ports_{std::move(ports)},
      feed_pace_{storage_->revision, kit::now_of(*this)} {
  const std::uint64_t first = first_number(kit::now_of(*this));
  requests::PendingOptions pending;
  pending.node = options.node;
  pending.boot = options.boot;
  pending.first_sequence = first;
  writes_.emplace(pending);
  requests::ReadBatcherOptions reads;
  reads.first_context = first;
  reads_.emplace(reads);
  reads_->applied(storage_->applied, kit::now_of(*this));
  revisions_.emplace();
  feeds_.emplace();
  refresh_leader();
}

caf::behavior Gateway::make_behavior() {
  kit::route_errors(*this, "gateway");
  send(this, InboxFilled{});
  return {
      [this](InboxFilled) { on_inbox_filled(); },
      [this](const replica::ReadPoints& event) { on_read_points(event); },
      [this](const storage::OwnOutcomes& event) { on_own_outcomes(event); },
      [this](const replica::BatchAnswered& event) { on_batch_answered(event.reply); },
      [this](const peer_link::FrameReceived& received) {
        if (const auto* reply = std::get_if<wire::ProposeReply>(&received.frame.body))
          on_batch_answered(*reply);
      },
      [this](const replica::LeaderChanged& event) { on_leader_changed(event); },
      [this](GatewayTick) { on_gateway_tick(); },
      [this](WaitTick) { on_wait_tick(); },
      [this](EndFeeds) { feeds_->end_feeds(); },
      [](const peer_link::PeerUp&) {},
      [this](const peer_link::PeerDown& down) { on_peer_down(down); },
      [](const peer_link::PeerCongested&) {},
  };
}

void Gateway::on_exit() {
  // Requests that were left in the inbox without a wake-up message are taken now, so that they fail
  // along with the pending requests.
  if (gathering_ != Gathering::nothing) take_inbox();
  writes_.reset();
  reads_.reset();
  revisions_.reset();
  feeds_.reset();
}

// Updates the leader from the replica's published view. This is needed because a LeaderChanged
// message is lost if it is sent while the gateway restarts. The replica publishes its view before
// it sends LeaderChanged, so the view is never older than such a message.
void Gateway::refresh_leader() {
  const auto published_view = view_->get();
  const consensus::Status& status = published_view->status;
  if (status.term < leader_.term ||
      (status.term == leader_.term && status.leader == leader_.leader))
    return;
  const consensus::Member* member = status.membership.find(status.leader);
  leader_ = replica::LeaderChanged{
      status.leader, member != nullptr ? member->incarnation : Incarnation{}, status.term};
  writes_->leader_changed(static_cast<bool>(leader_.leader), kit::now_of(*this));
}

// A node can learn of a leader before it has the membership entry with the leader's incarnation
// (the ID of its data directory), for example after a restore of all nodes. The leader drops
// messages that are addressed to another incarnation, so the gateway corrects the incarnation as
// soon as that entry arrives.
void Gateway::correct_leader_incarnation() {
  const auto published_view = view_->get();
  if (published_view->status.term != leader_.term) return;
  const consensus::Member* member = published_view->status.membership.find(leader_.leader);
  if (member == nullptr || member->incarnation == leader_.incarnation) return;
  leader_.incarnation = member->incarnation;
  writes_->leader_changed(static_cast<bool>(leader_.leader), kit::now_of(*this));
}

void Gateway::on_inbox_filled() {
  refresh_leader();
  correct_leader_incarnation();
  take_inbox();
  pump();
}

void Gateway::take_inbox() {
  gathering_ = Gathering::nothing;
  Inbox::Items items = inbox_->take();
  for (WriteRequest& request : items.writes) take(std::move(request));
  for (ReadRequest& request : items.reads) take(std::move(request));
  // Update the waiters' revision from the shared state first. No later event reports a revision
  // that was applied before these requests arrived.
  wake_waiters();
  for (RevisionRequest& request : items.revisions) take(std::move(request));
}

void Gateway::take(WriteRequest request) {
  auto answer = [this, weight = request.weight, added = request.added,
                 done = std::move(request.done)](Result<record::Outcome> result) {
    const MonotonicTime end = kit::now_of(*this);
    admission_->leave(weight);
    ledger_.answered(millis(added, end), result.has_value());
    if (result)
      metrics_.writes_acknowledged.add();
    else if (result.error().code == Errc::busy)
      metrics_.requests_busy.add();
    metrics_.write_latency.observe(seconds(added, end));
    done(std::move(result));
  };
  writes_->add(request.write_class,
               {std::move(request.command), request.weight, request.added, request.deadline,
                std::move(answer)},
               kit::now_of(*this));
}

void Gateway::take(ReadRequest request) {
  reads_->add(request.deadline,
              [this, added = request.added, done = std::move(request.done)](Result<void> result) {
                const MonotonicTime end = kit::now_of(*this);
                admission_->leave(0);
                ledger_.answered(millis(added, end), result.has_value());
                metrics_.read_barrier_latency.observe(seconds(added, end));
                done(std::move(result));
              });
}

void Gateway::take(RevisionRequest request) {
  announce_reader(request.feed);
  if (request.feed)
    return feeds_->add(request.after, request.deadline, requests::RevisionWaiters::Late::answered,
                       [this, done = std::move(request.done)](Result<record::Revision> revision) {
                         admission_->leave_feed();
                         done(std::move(revision));
                       });
  revisions_->add(request.after, request.deadline, requests::RevisionWaiters::Late::failed,
                  [this, added = request.added,
                   done = std::move(request.done)](Result<record::Revision> revision) {
                    const MonotonicTime end = kit::now_of(*this);
                    admission_->leave(0);
                    ledger_.answered(millis(added, end), revision.has_value());
                    metrics_.read_barrier_latency.observe(seconds(added, end));
                    done(std::move(revision));
                  });
}

// Announces that a reader is waiting on this node, so that replication to the node is not deferred.
// A leader only needs to notify its own replica. A follower sends a dummy request for a read point,
// which notifies both its replica and the leader. Its ID (context) is 0, which no real read has.
//
// A change feed needs no announcement while feeds are paced, because it is delayed anyway. Nor does
// it need one while changes are too rare for the replica to defer them (`is_quiet`).
void Gateway::announce_reader(bool is_feed) {
  const MonotonicTime now = kit::now_of(*this);
  const record::Revision newest = storage_->revision;
  const bool is_quiet = newest < announced_revision_ + announce_ticks * deferral.entries_min;
  if (now < announce_reader_from_ || (is_feed && (is_quiet || feed_pace_.is_busy()))) return;
  announce_reader_from_ = now + announce_every;
  announced_revision_ = newest;
  if (leader_.leader == options_.node) return ports_->expect_outcomes({});
  ports_->ask_read_point(replica::AskReadPoint{0});
}

// Completes the session reads whose revision has been applied. Change feeds are woken only as often
// as `feed_pace_` allows, which is once per interval on a busy node. A feed waits only if it has
// already seen the revision of the last wake-up, so this limit does not slow down a reader that is
// catching up.
void Gateway::wake_waiters() {
  const record::Revision newest = storage_->revision;
  const MonotonicTime now = kit::now_of(*this);
  revisions_->applied(newest);
  if (!feed_pace_.may_wake(newest, now)) return;
  admission_->pace_feeds(feed_pace_.is_busy());
  feeds_->applied(newest);
  feeds_->expire(now);
}

// Sends all write batches and read point requests that are ready, and restarts the timers.
void Gateway::pump() {
  const MonotonicTime now = kit::now_of(*this);
  // The applied index is taken from the shared state, because no event reports the index that is
  // loaded at startup.
  reads_->applied(storage_->applied, now);
  // The gateway may have told the inbox to hold requests back without a wake-up (see may_gather()).
  // If the reason for that has ended, those requests are collected here.
  if (may_gather() < gathering_) take_inbox();
  writes_->release(now);
  for (const auto queue : {requests::WriteClass::small, requests::WriteClass::bulk})
    admission_->set_full(queue, writes_->is_full(queue));
  if (leader_.leader)
    while (auto batch = writes_->operations().next_batch(now, storage_->version))
      propose(std::move(*batch));
  while (const auto context = reads_->next_round(now))
    ports_->ask_read_point(replica::AskReadPoint{*context});
  // Tells the inbox which requests to hold back, if that has changed.
  if (const Gathering what = may_gather(); what != std::exchange(gathering_, what))
    inbox_->gather(what);
  keep_ticking();
}

// Returns the kinds of requests that may stay in the inbox without waking the gateway. While a read
// point request is in flight, further reads must wait for the next round anyway. If writes are
// pending too, further writes would mostly wait for them. The gateway collects these requests when
// the response arrives, or at the next tick.
Gathering Gateway::may_gather() const {
  if (!reads_->is_asking()) return Gathering::nothing;
  return writes_->waiting() > 0 ? Gathering::reads_and_writes : Gathering::reads;
}

void Gateway::propose(requests::OutgoingBatch out) {
  metrics_.batches_sent.add();
  if (out.resent) metrics_.batches_resent.add();
  Bytes bytes{wire::encode(out.batch)};
  if (leader_.leader == options_.node)
    return ports_->propose(replica::ProposeBatch{out.sequence, std::move(bytes)});
  if (const MonotonicTime now = kit::now_of(*this); now >= announce_writer_from_) {
    announce_writer_from_ = now + announce_every;
    ports_->expect_outcomes({});
  }
  ports_->send(leader_.leader, leader_.incarnation,
               wire::ProposeRequest{out.sequence, std::move(bytes)});
}

void Gateway::on_batch_answered(const wire::ProposeReply& reply) {
  const MonotonicTime now = kit::now_of(*this);
  if (reply.accepted)
    writes_->operations().accepted(reply.id, reply.term, reply.index, now);
  else
    writes_->operations().refused(reply.id, reply.refused, now);
  if (!reply.accepted && reply.refused == Errc::not_leader) refresh_leader();
  pump();
}

void Gateway::on_leader_changed(const replica::LeaderChanged& change) {
  leader_ = change;
  writes_->leader_changed(static_cast<bool>(leader_.leader), kit::now_of(*this));
  reads_->leader_changed();
  pump();
}

void Gateway::on_peer_down(const peer_link::PeerDown& down) {
  if (down.node != leader_.leader) return;
  // Batches may have been lost with the connection. Treating this as a change of leader resends
  // those without a reply.
  writes_->leader_changed(static_cast<bool>(leader_.leader), kit::now_of(*this));
}

void Gateway::on_own_outcomes(const storage::OwnOutcomes& event) {
  const MonotonicTime now = kit::now_of(*this);
  const MonotonicTime waiting_since = writes_->operations().oldest(now);
  // `jumped` means that a snapshot was installed. applied() returns the number of completed writes.
  if (writes_->operations().applied(event.index, event.term, event.outcomes, event.jumped, now) > 0)
    ledger_.acknowledged(now, waiting_since);
  reads_->applied(event.index, now);
  wake_waiters();
  pump();
}

void Gateway::on_read_points(const replica::ReadPoints& event) {
  const MonotonicTime now = kit::now_of(*this);
  for (const consensus::ReadState& point : event.points)
    reads_->read_point(point.context, point.index, now);
  pump();
}

void Gateway::on_gateway_tick() {
  ticking_ = false;
  correct_leader_incarnation();
  if (gathering_ != Gathering::nothing) on_inbox_filled();
  const MonotonicTime now = kit::now_of(*this);
  const std::size_t unknown = writes_->expire(now);
  metrics_.writes_unknown.add(static_cast<double>(unknown));
  reads_->expire(now);
  pump();
  measure();
}

void Gateway::on_wait_tick() {
  if (kit::now_of(*this) >= wait_tick_due_) wait_tick_due_ = MonotonicTime::max();
  revisions_->expire(kit::now_of(*this));
  wake_waiters();
  keep_ticking();
}

// Schedules the next WaitTick, the timer for requests that wait for a revision. On a busy node,
// where change feeds are woken at intervals, it fires at every `wait_tick`. Otherwise it fires at
// the next deadline, or after `wait_tick_max` at the latest.
void Gateway::await_wait_tick() {
  if (revisions_->waiting() + feeds_->waiting() == 0) return;
  const MonotonicTime now = kit::now_of(*this);
  const MonotonicTime needed =
      feed_pace_.is_busy()
          ? now
          : std::min({revisions_->next_deadline(), feeds_->next_deadline(), now + wait_tick_max});
  const MonotonicTime due = std::max(needed, now + options_.wait_tick);
  if (due >= wait_tick_due_) return;
  wait_tick_due_ = due;
  set_alarm(due, caf::make_message(WaitTick{}));
}

// Keeps the timers running while requests are pending. An idle gateway has no timer.
void Gateway::keep_ticking() {
  await_wait_tick();
  const bool idle =
      writes_->waiting() == 0 && reads_->waiting() == 0 && gathering_ == Gathering::nothing;
  if (ticking_ || idle) return;
  ticking_ = true;
  remind(options_.tick, caf::make_message(GatewayTick{}));
}

void Gateway::measure() {
  metrics_.requests_waiting.set(static_cast<double>(admission_->requests()));
  metrics_.feeds_waiting.set(static_cast<double>(admission_->feeds()));
  metrics_.request_bytes_waiting.set(static_cast<double>(admission_->bytes()));
  metrics_.read_rounds.add(
      static_cast<double>(reads_->rounds() - std::exchange(rounds_, reads_->rounds())));
  metrics_.read_rounds_repeated.add(
      static_cast<double>(reads_->repeated() - std::exchange(repeated_, reads_->repeated())));
  metrics_.answered_in_time_ratio.set(ledger_.share_in_time());
  metrics_.longest_ack_gap.set(std::chrono::duration<double>(ledger_.longest_gap()).count());
}

}  // namespace mainstay::gateway
