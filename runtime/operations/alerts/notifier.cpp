// Two threads drive the Notifier. read() may block on the disk. It loads the definition, runs the
// doctor, and passes the result (a Reading) to the Tracker. notify() never blocks, and takes these
// steps:
//
//   1. It merges the alerts that the peers have sent into the Tracker.
//   2. serve() collects each channel's finished delivery. If this node is the channel's sender,
//      it then sends the notices that the Tracker reports as due.
//   3. retry_deferred() resends mails to recipients that rejected them temporarily.
//
// A Survey holds the status reports of all nodes. Each report includes that node's status(), which
// is how the nodes agree on a sender without the replicated log. A node is "settled" if it has
// observed all findings for long enough to be a reliable sender.
#include "runtime/operations/alerts/notifier.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "runtime/base/log.hpp"

namespace mainstay::alerts {

namespace {

constexpr Millis load_interval{2'000};
// DingTalk and WeCom accept 20 messages a minute.
constexpr Millis message_gap_min{4'000};
constexpr Millis retry_wait_max{30'000};
constexpr Millis heartbeat_interval_max{60'000};
constexpr std::chrono::hours deferred_time_max{4};
constexpr std::size_t deferred_mails_max = 100;
// A call of notify() or a run of the doctor that is overdue by this long is assumed to hang.
constexpr Millis lateness_max{10'000};

// Diagnoses the cluster from the nodes' status reports alone. This is the fallback for when the
// full diagnosis hangs, because findings about nodes need no records from the disk.
doctor::Diagnosis diagnosis_from_memory(const doctor::Survey& survey, WallTime now) {
  doctor::Evidence evidence = doctor::evidence_of(survey, now);
  evidence.unseen.push_back({"/v1/doctor", "node " + to_string(survey.observer) +
                                               " cannot read its records in time. Check its disk"});
  return doctor::diagnose(survey, evidence);
}

bool is_failing(const doctor::ChannelStatus& status) {
  return status.failed_ms != 0 && !status.problem.empty();
}

// Returns true if every channel fails on all settled peers. A node is settled if it has observed
// all findings for long enough to be a reliable sender.
bool settled_peers_reach_nobody(const Definition& definition,
                                const std::map<NodeId, doctor::AlertStatus>& peers) {
  bool has_failure = false;
  for (const Channel& channel : definition.channels)
    for (const auto& [node, peer] : peers) {
      const auto at = peer.channels.find(channel.name);
      if (channel.kind == ChannelKind::heartbeat || !peer.settled || at == peer.channels.end())
        continue;
      if (!is_failing(at->second)) return false;
      has_failure = true;
    }
  return has_failure;
}

// Returns true if more nodes agree on a different receiver address for the channel than on this
// node's address. That happens after this node has missed a change of the definition.
bool is_outvoted(const Channel& channel, const std::map<NodeId, doctor::AlertStatus>& peers) {
  const std::string own = receiver_of(channel);
  std::map<std::string, int> votes{{own, 1}};
  for (const auto& [node, peer] : peers)
    if (const auto at = peer.channels.find(channel.name);
        at != peer.channels.end() && !at->second.receiver.empty())
      ++votes[at->second.receiver];
  return std::ranges::any_of(votes, [&](const auto& one) { return one.second > votes.at(own); });
}

}  // namespace

Notifier::Notifier(NotifierParts parts)
    : parts_{std::move(parts)},
      diagnosed_{parts_.clock->monotonic()},
      memory_{parts_.saved, parts_.clock->wall()} {
  save();
}

void Notifier::stop() {
  stop_.request_stop();
  save();
  std::future<void> running;  // Its destructor waits, after the mutex is released.
  const std::lock_guard lock{mutex_};
  running = std::move(test_);
}

// Reads the alert definition from disk, and makes it current. If it is invalid, the last valid
// definition stays in use. An alert about the error can then still be sent.
Result<DefinitionPtr> Notifier::reload() {
  auto loaded = parts_.load();
  std::unique_lock lock{mutex_};
  const MonotonicTime now = parts_.clock->monotonic();
  next_load_ = now + load_interval;
  const std::string error = loaded ? "" : loaded.error().message;
  if (std::exchange(definition_error_, error) != error && !loaded)
    log_error("alerts", "cannot load the alert definition: {}", error);
  if (!loaded || (*loaded && definition_ && **loaded == *definition_)) return loaded;
  if (*loaded) log_info("alerts", "loaded the alert definition");
  if (!*loaded && definition_)
    log_warn("alerts", "alerts.conf was removed, so this node no longer sends alerts");
  if (!definition_) defined_ = now;
  changed_ = now;
  definition_ = *loaded;
  for (auto& [name, outbox] : outboxes_) outbox.status = {};
  // The recipients of the deferred mails may no longer be in the definition. Clearing a mail's
  // notices makes retry_deferred() drop it.
  for (Deferred& mail : deferred_) mail.message.notices.clear();
  lock.unlock();
  // If no valid definition was loaded before, the loader returns the valid channels of a partly
  // invalid file once, and the error on its next call. Loading again therefore reveals that error.
  return *loaded ? reload() : loaded;
}

void Notifier::read() {
  save();
  const MonotonicTime now = parts_.clock->monotonic();
  std::unique_lock lock{mutex_};
  if (now >= next_load_) {
    lock.unlock();
    std::ignore = reload();  // The status reports the error.
    doctor::LocalFaults faults = parts_.faults();
    lock.lock();
    faults_ = std::move(faults);
  }
  const bool was_current = parts_.is_current();
  // Diagnose at once when the node has caught up for the first time.
  const bool is_first = was_current && !std::exchange(was_ever_current_, true);
  if (!is_first && now - diagnosed_ < check_interval()) return;
  lock.unlock();
  const Reading reading{parts_.diagnose(), now, was_current && parts_.is_current()};
  lock.lock();
  diagnosed_ = now;
  if (now > observed_) observe(reading);
}

void Notifier::save() {
  const std::lock_guard saving{saving_};
  std::unique_lock lock{mutex_};
  std::string text = memory_.text(tracker_.shared(), !stop_.stop_requested());
  lock.unlock();
  if (text != saved_ && parts_.save(text)) saved_ = std::move(text);
}

Millis Notifier::check_interval() const {
  return definition_ ? definition_->check_interval() : Definition{}.check_interval();
}

void Notifier::observe(const Reading& reading) {
  if (definition_) tracker_.observe(reading, *definition_);
  observed_ = reading.time;
  sees_all_ = reading.is_current && std::ranges::count(reading.diagnosis.unchecked, "failed",
                                                       &doctor::Unchecked::reason) == 0;
  if (sees_all_) memory_.observe(reading.diagnosis.stopped, reading.diagnosis.time);
  if (parts_.registry != nullptr) gauges_.show(reading, *parts_.registry);
}

// Restores the sent alerts that the previous process saved. They are discarded if any peer is
// settled (see is_settled()). That peer has more recent information, whereas the saved alerts may
// have ended long ago.
void Notifier::recall_alerts(const Peers& peers) {
  if (std::ranges::any_of(peers, [](const auto& peer) { return peer.second.settled; }))
    memory_.take_sent();
  else if (notified_ - defined_ >= definition_->delay / 3)
    tracker_.merge(memory_.take_sent(), *definition_, parts_.clock->wall());
}

void Notifier::notify() {
  if (stop_.stop_requested()) return;
  const doctor::Survey survey = parts_.survey();
  const std::lock_guard lock{mutex_};
  const MonotonicTime now = notified_ = parts_.clock->monotonic();
  if (const std::uint64_t free = survey.own().disk_free_bytes; survey.own().disk_total_bytes != 0)
    disk_.observe(now, free - std::min(free, parts_.disk_reserve_bytes));
  const Millis interval = check_interval();
  // If the full diagnosis hangs, fall back to the nodes' status reports.
  if (now - diagnosed_ >= interval + lateness_max && now - observed_ >= interval)
    observe({diagnosis_from_memory(survey, parts_.clock->wall()), now, parts_.is_current()});
  if (!definition_) return;
  const Peers peers = merge_peer_statuses(survey);
  // Just after the definition changes, the other nodes may not have reported their new channel
  // addresses yet. The addresses are therefore compared only after `delay`.
  is_outvoted_ = now - changed_ >= definition_->delay &&
                 std::ranges::any_of(definition_->channels, [&peers](const Channel& one) {
                   return is_outvoted(one, peers);
                 });
  recall_alerts(peers);
  for (const Channel& channel : definition_->channels) serve(channel, peers);
  retry_deferred();
}

// Retries the deferred mails in round-robin order, so that one full mailbox does not block the
// other mails.
void Notifier::retry_deferred() {
  if (deferred_.empty()) return;
  Deferred& mail = deferred_.front();
  if (!mail.delivery.valid()) {
    if (mail.message.notices.empty()) return deferred_.pop_front();
    if (notified_ - mail.attempted >= definition_->delay)
      mail.delivery = parts_.send(mail.channel, mail.message, stop_.get_token());
    return;
  }
  if (mail.delivery.wait_for(Millis{0}) != std::future_status::ready) return;
  if (const Delivery result = mail.delivery.get(); result.delivered)
    mail.channel.to = result.deferred;
  mail.attempted = notified_;
  if (!mail.channel.to.empty() && parts_.clock->wall() - mail.message.time < deferred_time_max)
    deferred_.push_back(std::move(mail));
  deferred_.pop_front();
}

// Decodes the alert status of each peer, and merges the alerts that it has sent into `tracker_`.
Notifier::Peers Notifier::merge_peer_statuses(const doctor::Survey& survey) {
  Peers peers;
  for (const doctor::SurveyedNode& node : survey.nodes) {
    if (node.unknown || node.member.id == parts_.node) continue;
    auto theirs = doctor::decode_alert_status(node.report->alerts);
    if (!theirs) continue;
    // A peer has delivered to these channels, so this node's error is cleared. `failed_ms` stays
    // set, so that the peer remains the sender.
    for (const auto& channel : tracker_.merge(theirs->sent, *definition_, parts_.clock->wall()))
      outboxes_[channel].status.problem.clear();
    peers.emplace(node.member.id, *std::move(theirs));
  }
  return peers;
}

// Returns whether this node is settled. That requires a complete diagnosis, no larger group of
// nodes with another channel address (`is_outvoted_`), and observation of the findings for twice
// the alert delay. Settled nodes are preferred as senders, because a node that keeps restarting
// never observes a finding for long enough to send it.
bool Notifier::is_settled() const {
  return sees_all_ && !is_outvoted_ && observed_ - defined_ >= 2 * definition_->delay;
}

// Returns true if this node has the lowest rank for the channel. A node with a delivery in progress
// comes first, then a settled node, then the node with no failure or the oldest failure, and then
// the lowest node ID.
bool Notifier::is_sender(const std::string& channel, const Peers& peers) const {
  const auto rank = [](const doctor::ChannelStatus& of, bool settled, NodeId node) {
    return std::tuple{!of.sending, !settled, of.failed_ms, node.value};
  };
  const auto own = rank(outboxes_.at(channel).status, is_settled(), parts_.node);
  return std::ranges::none_of(peers, [&](const auto& peer) {
    const auto at = peer.second.channels.find(channel);
    if (at == peer.second.channels.end()) return false;
    // Normally a settled peer ranks above an unsettled node. If this node is unsettled and the
    // peer's deliveries fail, the peer loses that advantage, so that this node can try. An
    // unsettled peer is never promoted in this way, because it may not have observed the finding.
    const bool is_preferred = peer.second.settled && (is_settled() || !is_failing(at->second));
    return rank(at->second, is_preferred, peer.first) < own;
  });
}

// Returns true if this node's last delivery failed on every channel other than the heartbeats.
bool Notifier::reaches_nobody() const {
  bool has_failure = false;
  for (const Channel& channel : definition_->channels) {
    if (channel.kind == ChannelKind::heartbeat) continue;
    const auto at = outboxes_.find(channel.name);
    if (at == outboxes_.end() || !is_failing(at->second.status)) return false;
    has_failure = true;
  }
  return has_failure;
}

// Collects the result of the channel's last delivery, and starts the next delivery if it is due.
void Notifier::serve(const Channel& channel, const Peers& peers) {
  const MonotonicTime now = parts_.clock->monotonic();
  const bool is_heartbeat = channel.kind == ChannelKind::heartbeat;
  Outbox& outbox = outboxes_[channel.name];
  if (outbox.delivery.valid()) {
    if (outbox.delivery.wait_for(Millis{0}) != std::future_status::ready) return;
    const Delivery result = outbox.delivery.get();
    note_result(channel.name, result);
    // Deferred mails lose their notices about the same alerts, so that an older notice cannot
    // arrive after a newer one.
    for (Deferred& mail : deferred_)
      if (result.delivered && mail.channel.name == channel.name)
        std::erase_if(mail.message.notices, [&outbox](const Notice& old) {
          return std::ranges::count(outbox.notices, old.id, &Notice::id) != 0;
        });
    if (!result.deferred.empty() && deferred_.size() < deferred_mails_max) {
      deferred_.push_back({channel, message_of(*definition_, outbox.notices), now, {}});
      deferred_.back().channel.to = result.deferred;
    }
    Millis wait = std::min(definition_->delay / 2, retry_wait_max);
    if (result.delivered) {
      tracker_.record_sent(outbox.channel, outbox.notices, parts_.clock->wall());
      wait = is_heartbeat ? std::min(definition_->delay, heartbeat_interval_max) : Millis{0};
    }
    outbox.next_attempt = now + std::max(wait, message_gap_min);
  }
  // While another node is the sender, the next attempt keeps being postponed. When this node takes
  // over, the previous sender's last status report thus has time to arrive.
  if (!is_heartbeat && !is_sender(channel.name, peers))
    outbox.next_attempt = std::max(outbox.next_attempt, now + message_gap_min);
  if (now < outbox.next_attempt) return;
  outbox.notices = is_heartbeat ? std::vector<Notice>{}
                                : tracker_.due(channel, *definition_, parts_.clock->wall());
  // If no channel works, the heartbeat is withheld. A missing heartbeat is then the only remaining
  // way to raise an alarm.
  if (is_heartbeat ? reaches_nobody() : outbox.notices.empty()) return;
  // A node that has not observed the findings for long (is not settled) may not have tried to send
  // yet. It therefore withholds its heartbeat if all channels fail on its settled peers.
  if (is_heartbeat && !is_settled() && settled_peers_reach_nobody(*definition_, peers)) return;
  const Message message = message_of(*definition_, outbox.notices);
  if (!is_heartbeat) log_info("alerts", "sending to {}: {}", channel.name, title_of(message));
  outbox.delivery = parts_.send(channel, message, stop_.get_token());
  outbox.channel = channel;
  outbox.status.sending = true;
}

void Notifier::note_result(const std::string& channel, const Delivery& result) {
  doctor::ChannelStatus& known = outboxes_[channel].status;
  if (!result.problem.empty())
    log_warn("alerts", "a delivery to {} failed: {}", channel, result.problem);
  known = {result.problem, result.delivered ? 0 : sys::millis_of(parts_.clock->wall()), false};
}

Message Notifier::message_of(const Definition& definition, std::vector<Notice> notices) const {
  return {definition.name.empty() ? parts_.cluster : definition.name,
          parts_.node,
          definition.console_url.empty() ? parts_.console_url : definition.console_url,
          definition.chinese,
          parts_.clock->wall(),
          std::move(notices)};
}

std::string Notifier::status() const {
  const std::lock_guard lock{mutex_};
  if (next_load_ == MonotonicTime{} || parts_.clock->monotonic() - notified_ > lateness_max)
    return {};
  doctor::AlertStatus own;
  own.definition_error = definition_error_;
  own.disk_seconds_left = disk_.seconds_left();
  own.faults = faults_;
  memory_.add_to(own, parts_.clock->wall());
  if (definition_) {
    own.definition_hash = definition_->hash;
    own.settled = is_settled();
    own.sent = tracker_.shared();
    for (const Channel& channel : definition_->channels)
      if (const auto at = outboxes_.find(channel.name); at != outboxes_.end()) {
        doctor::ChannelStatus& shown = own.channels[channel.name] = at->second.status;
        if (channel.kind != ChannelKind::heartbeat) shown.receiver = receiver_of(channel);
      }
  }
  return encode(own);
}

void Notifier::test(const std::function<void(Result<json::Value>)>& done) {
  std::future<void> previous;  // Its destructor waits for the thread, after the mutex is released.
  std::unique_lock lock{mutex_};
  if (is_testing_ || stop_.stop_requested()) {
    lock.unlock();
    return done(
        fail(Errc::busy, "the node is running another test, or is stopping. Retry shortly"));
  }
  auto work = [this, respond = done]() mutable {
    auto result = send_samples();
    std::unique_lock ending{mutex_};
    is_testing_ = false;
    ending.unlock();
    // The callback is destroyed after the call. Otherwise, the future would keep it, and the
    // caller's connection with it, after the test has ended.
    std::exchange(respond, nullptr)(std::move(result));
  };
  previous = std::exchange(test_, std::async(std::launch::async, std::move(work)));
  is_testing_ = true;
}

// Sends a test message to every channel, and returns the results. A failure is reported directly to
// the caller, so only a success changes the channel's status.
Result<json::Value> Notifier::send_samples() {
  const auto loaded = reload();
  if (!loaded) return fail(Errc::invalid_argument, loaded.error().message);
  if (!*loaded)
    return fail(Errc::not_found, "node " + to_string(parts_.node) +
                                     " has no alert definition. Set services.directory, and save "
                                     "alerts.conf there, as described in docs/monitoring.md");
  const Definition& definition = **loaded;
  std::map<std::string, std::future<Delivery>> deliveries;
  for (const Channel& channel : definition.channels)
    deliveries[channel.name] = parts_.send(channel, message_of(definition, {}), stop_.get_token());
  json::Array results;
  for (auto& [name, delivery] : deliveries) {
    const Delivery result = delivery.get();
    results.push_back(to_json(doctor::Params{
        {"channel", name}, {"delivered", result.delivered}, {"problem", result.problem}}));
    const std::lock_guard lock{mutex_};
    if (result.problem.empty()) note_result(name, result);
  }
  return to_json(
      doctor::Params{{"node", parts_.node}, {"channels", json::Value::array(std::move(results))}});
}

}  // namespace mainstay::alerts
