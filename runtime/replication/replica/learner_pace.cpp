// The throttle is a token bucket. Each throttled learner has a credit in bytes, which grows with
// the clients' writes and with time. A held append is released while the credit is not negative,
// and its size is then subtracted.
#include "runtime/replication/replica/learner_pace.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace mainstay::replica {

namespace {

constexpr std::size_t learner_ticks_per_second = 1000 / limits::tick_ms;
constexpr std::int64_t learner_credit_max = limits::append_bytes_max;

bool continues_append(const consensus::Message& earlier, const consensus::Message& later) {
  return later.term == earlier.term && later.to_incarnation == earlier.to_incarnation &&
         later.index == earlier.index + earlier.entries.size();
}

}  // namespace

void LearnerPace::count_written(std::size_t bytes) {
  written_ += bytes;
  grant(write_factor * bytes);
}

void LearnerPace::tick(std::uint32_t periods, Micros lateness) {
  shortage_.tick(lateness);
  periods = std::min<std::uint32_t>(periods, ticks_averaged);
  for (std::uint32_t i = 0; i < periods; ++i) written_ -= written_ / ticks_averaged;
  grant(periods * base_bytes_per_second / learner_ticks_per_second);
}

void LearnerPace::grant(std::size_t bytes) {
  for (auto& [id, learner] : learners_) learner.credit += static_cast<std::int64_t>(bytes);
}

bool LearnerPace::paces(NodeId node, const consensus::Membership& members) const {
  const std::size_t bytes_per_second = written_ * learner_ticks_per_second / ticks_averaged;
  if (!shortage_.is_short() || bytes_per_second < heavy_bytes_per_second) return false;
  const consensus::Member* member = members.find(node);
  return member != nullptr && member->role == consensus::MemberRole::learner;
}

// While append messages are held back for a learner, later appends must be held too. An append that
// overtook them would be rejected.
bool LearnerPace::applies_to(const consensus::Message& message,
                             const consensus::Membership& members) const {
  return message.type == consensus::MessageType::append &&
         (learners_.contains(message.to) || paces(message.to, members));
}

// An append that does not continue the held appends replaces them. In that case the Raft core has
// restarted replication at another index, and no longer counts the held appends as in flight. The
// core also repeats its probe for the learner's last index after each heartbeat, so these probes
// would otherwise queue up faster than they are sent.
void LearnerPace::hold(consensus::Message message) {
  Learner& learner = learners_[message.to];
  if (!learner.held.empty() && !continues_append(learner.held.back(), message))
    learner.held.clear();
  learner.held.push_back(std::move(message));
}

std::vector<consensus::Message> LearnerPace::release(const consensus::Membership& members) {
  std::vector<consensus::Message> due;
  for (auto at = learners_.begin(); at != learners_.end();) {
    Learner& learner = at->second;
    const bool is_paced = paces(at->first, members);
    for (; !learner.held.empty() && (!is_paced || learner.credit >= 0); learner.held.pop_front()) {
      for (const consensus::Entry& entry : learner.held.front().entries)
        learner.credit -= static_cast<std::int64_t>(entry.bytes());
      due.push_back(std::move(learner.held.front()));
    }
    learner.credit = std::min(learner.credit, learner_credit_max);
    at = is_paced ? std::next(at) : learners_.erase(at);
  }
  return due;
}

}  // namespace mainstay::replica
