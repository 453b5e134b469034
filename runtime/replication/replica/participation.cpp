#include "runtime/replication/replica/participation.hpp"

#include <algorithm>
#include <variant>

namespace mainstay::replica {

void CatchUp::committed(consensus::Index commit, MonotonicTime at) {
  pending_.emplace_back(commit, at);
}

void CatchUp::applied(consensus::Index index, MonotonicTime now) {
  // Find the newest reported commit index that the node has applied. The node has all entries that
  // were committed at the time of that report.
  const auto reached = std::find_if(pending_.rbegin(), pending_.rend(),
                                    [index](const auto& report) { return report.first <= index; });
  if (reached != pending_.rend()) {
    current_as_of_ = reached->second;
    pending_.erase(pending_.begin(), reached.base());
  }
  while (!pending_.empty() && now - pending_.front().second > lag_to_leave) pending_.pop_front();
  caught_up_ =
      current_as_of_ && now - *current_as_of_ <= (caught_up_ ? lag_to_leave : lag_to_enter);
}

void CatchUp::reset() {
  *this = CatchUp{};
}

void ParticipationTracker::observe(const wire::Body& body, MonotonicTime now) {
  if (const auto* frame = std::get_if<wire::ConsensusMessages>(&body))
    for (const consensus::Message& message : frame->messages) observe(message, now);
}

void ParticipationTracker::observe(const consensus::Message& message, MonotonicTime now) {
  using Type = consensus::MessageType;
  const bool from_leader = message.type == Type::append || message.type == Type::heartbeat ||
                           message.type == Type::snapshot;
  if (!from_leader || message.to_incarnation != own_) return;
  LeaderReport& heard = heard_[message.from];
  if (message.term != heard.term) heard = LeaderReport{.term = message.term};
  heard.at = now;
  if (message.type == Type::append) {
    // A new leader learns the commit index only when its first entry is committed, so
    // `message.commit` may be too low. The end of the first append is used as the initial estimate.
    const consensus::Index end = message.index + message.entries.size();
    heard.commit = std::max(heard.commit.value_or(end), message.commit);
  } else if (message.type == Type::snapshot) {
    heard.snapshot = message.snapshot.index;
    heard.commit = std::max(heard.commit.value_or(0), heard.snapshot);
  } else if (message.hint_term != 0) {
    // This heartbeat carries the leader's report, in the fields that participation.hpp lists.
    heard.commit = std::max(heard.commit.value_or(0), message.applied);
    heard.voters = message.hint_term;
    heard.voters_taking_part = message.hint_index;
    heard.takes_part = message.forced;
    heard.space_needed = message.disk_low;
  }
}

void ParticipationTracker::add_report(wire::Body& body) const {
  auto* frame = std::get_if<wire::ConsensusMessages>(&body);
  if (frame == nullptr) return;
  for (consensus::Message& message : frame->messages) {
    if (message.type != consensus::MessageType::heartbeat || message.term != leading_term_)
      continue;
    message.applied = state_.leader_commit;
    message.hint_term = state_.voters;
    message.hint_index = state_.voters_taking_part;
    message.forced = std::ranges::count(state_.members_taking_part, message.to) != 0;
    message.disk_low = std::ranges::count(state_.members_space_needed, message.to) != 0;
  }
}

const Participation& ParticipationTracker::update(const View& view, consensus::Index applied,
                                                  MonotonicTime now) {
  const MonotonicTime started = started_.value_or(now);
  started_ = started;
  state_ = Participation{};
  if (view.status.role == consensus::CoreRole::leader) {
    lead(view, applied, now);
  } else {
    follow(view.status, applied);
    self_.applied(applied, now);
  }
  state_.caught_up = self_.caught_up();
  state_.current_as_of = self_.current_as_of().value_or(started);
  return state_;
}

void ParticipationTracker::follow(const consensus::Status& status, consensus::Index applied) {
  leading_term_ = 0;
  const auto found = heard_.find(status.leader);
  if (found == heard_.end() || found->second.term != status.term) return;
  const LeaderReport& heard = found->second;
  state_.voters = heard.voters;
  state_.voters_taking_part = heard.voters_taking_part;
  state_.takes_part = heard.takes_part;
  state_.space_needed = heard.space_needed;
  state_.leader_commit = heard.commit.value_or(0);
  state_.needs_snapshot = heard.snapshot > applied;
  if (state_.needs_snapshot)
    self_.reset();
  else if (heard.commit)
    self_.committed(*heard.commit, heard.at);
}

void ParticipationTracker::lead(const View& view, consensus::Index applied, MonotonicTime now) {
  const consensus::Status& status = view.status;
  if (std::exchange(leading_term_, status.term) != status.term) {
    term_start_ = status.last;
    members_.clear();
  }
  std::erase_if(members_,
                [&status](const auto& known) { return !status.membership.is_voter(known.first); });
  // A new leader's commit index may be too low, so all entries that it started with count as
  // committed.
  state_.leader_commit = std::max(status.commit, term_start_);
  self_.committed(state_.leader_commit, now);
  self_.applied(applied, now);
  for (const consensus::MemberStatus& member : status.members)
    if (status.membership.is_voter(member.id) && member_takes_part(view, member, now))
      state_.members_taking_part.push_back(member.id);
  state_.voters = status.membership.voters().size();
  state_.voters_taking_part = state_.members_taking_part.size();
  state_.takes_part = std::ranges::count(state_.members_taking_part, status.id) != 0;
  find_needed_space(status);
}

// Finds the voters without which no quorum would have free disk space. A leader rejects writes
// without such a quorum.
void ParticipationTracker::find_needed_space(const consensus::Status& status) {
  std::vector<NodeId> with_space = state_.members_taking_part;
  for (const consensus::MemberStatus& member : status.members)
    if (member.disk_low) std::erase(with_space, member.id);
  const std::size_t quorum = state_.voters / 2 + 1;
  // The quorum depends on no single voter's free disk space if no participating voter is low on
  // space, or if more voters than a quorum have space.
  if (with_space.size() == state_.voters_taking_part || with_space.size() > quorum) return;
  state_.space_needed = std::ranges::count(with_space, status.id) != 0;
  state_.members_space_needed = std::move(with_space);
}

// Returns whether a voter takes part, as seen by the leader. The Raft core drops messages from any
// other incarnation (data directory) than the member's. A node with a new or an outdated directory
// is therefore never `recently_active`, even though its link is up.
bool ParticipationTracker::member_takes_part(const View& view,
                                             const consensus::MemberStatus& member,
                                             MonotonicTime now) {
  if (member.id == view.status.id) return self_.caught_up() && !view.draining && !view.quarantined;
  CatchUp& progress = members_[member.id];
  const bool answers = member.recently_active && view.connected.contains(member.id);
  // After a restart, the member's progress is outdated until it has acknowledged an append.
  if (!answers || member.state != consensus::ProgressState::replicate) {
    progress.reset();
    return false;
  }
  progress.committed(state_.leader_commit, now);
  progress.applied(std::min(member.match, member.applied), now);
  return progress.caught_up() && !member.draining;
}

}  // namespace mainstay::replica
