// Generates well-formed Raft messages that ignore the protocol, as cloned or rolled-back nodes may
// send them. Their terms and indexes are mostly close to the receiver's, so that the messages pass
// its first checks.
#pragma once

#include <memory>

#include "runtime/replication/consensus/core.hpp"

namespace mainstay::consensus::testing {

class ArbitraryMessages {
 public:
  // Node `id` has the incarnation `first_incarnation` + `incarnation_step` * `id`.
  ArbitraryMessages(Random& random, std::uint64_t first_incarnation, std::uint64_t incarnation_step)
      : random_{random}, first_{first_incarnation}, step_{incarnation_step} {}

  bool one_in(std::uint64_t count) { return random_.between(1, count) == 1; }

  std::uint64_t around(std::uint64_t number) {
    if (one_in(100)) return ~std::uint64_t{0} - random_.between(0, 2);
    if (one_in(10)) return random_.between(0, number + 20);
    return one_in(2) ? number : std::max<std::uint64_t>(number + random_.between(0, 4), 2) - 2;
  }

  Member member(std::uint64_t id) {
    Member made;
    made.id = NodeId{id};
    made.incarnation = Incarnation{one_in(30) ? random_.between(0, 2) : first_ + step_ * id};
    made.role = one_in(5) ? MemberRole::learner : MemberRole::voter;
    made.auto_promote = one_in(2);
    made.peer_address = one_in(10) ? "" : "node:1";
    return made;
  }

  Membership membership() {
    Membership made;
    for (std::uint64_t id = 1; id <= 4; ++id)
      if (!one_in(5)) made.members.push_back(member(id));
    return made;
  }

  // Returns a random message for node 1, whose status and log are given.
  Message next(const Status& status, const LogReader& log) {
    Message message;
    message.type =
        one_in(4) ? MessageType::append : static_cast<MessageType>(random_.between(0, 12));
    const bool from_leader = status.leader && status.leader != status.id && !one_in(4);
    const Member sender = member(from_leader ? status.leader.value : random_.between(2, 4));
    message.from = sender.id;
    message.from_incarnation = sender.incarnation;
    message.to = NodeId{1};
    message.to_incarnation = Incarnation{first_ + step_};
    message.term = one_in(12) ? around(status.term) : status.term;
    if (message.type == MessageType::pre_vote_reply) message.term = status.term + 1;
    message.index = around(one_in(3) ? status.commit : status.last);
    message.log_term = one_in(8) ? around(status.term) : log.term(message.index).value_or(0);
    message.commit = one_in(4) ? around(status.last) : status.commit;
    message.applied = around(status.commit);
    message.context = around(2);
    message.reject = one_in(5);
    message.forced = one_in(4);
    message.hint_index = around(status.last);
    message.hint_term = one_in(2) ? 0 : around(status.term);
    message.disk_low = one_in(10);
    message.draining = one_in(10);
    if (message.type == MessageType::append) add_entries(message);
    if (message.type == MessageType::snapshot)
      message.snapshot = {.index = around(status.last + 1),
                          .term = around(status.term),
                          .membership = membership(),
                          .id = std::to_string(random_.between(1, 3))};
    return message;
  }

 private:
  void add_entries(Message& message) {
    Term term = message.log_term;
    for (std::uint64_t left = random_.between(0, 4); left > 0; --left) {
      Entry entry;
      entry.index = message.index + message.entries.size() + 1;
      entry.term = term = one_in(2) ? message.term : term;
      entry.kind = static_cast<EntryKind>(one_in(2) ? 1 : random_.between(0, 4));
      entry.payload = Bytes{std::string{one_in(10) ? "other" : "x"}};
      if (entry.kind == EntryKind::membership)
        entry.membership = std::make_shared<const Membership>(membership());
      message.entries.push_back(std::move(entry));
    }
  }

  Random& random_;
  const std::uint64_t first_, step_;
};

}  // namespace mainstay::consensus::testing
