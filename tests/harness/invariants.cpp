#include "tests/harness/invariants.hpp"

#include <fmt/format.h>

#include "tests/harness/describe.hpp"

namespace mainstay::harness {

using consensus::Core;
using consensus::CoreRole;
using consensus::Entry;
using consensus::EntryKind;
using consensus::HardState;
using consensus::Index;
using consensus::LogReader;
using consensus::Member;
using consensus::MemberRole;
using consensus::Membership;
using consensus::MembershipPtr;
using consensus::Message;
using consensus::MessageType;
using consensus::Persist;
using consensus::Term;

namespace {

std::string name(MemberKey who) {
  return "n" + to_string(who.first);
}

}  // namespace

std::optional<Term> Invariants::Shadow::term(Index index) const {
  if (index == base) return base_term;
  if (index < base || index > last()) return std::nullopt;
  return digests[index - base - 1].term;
}

void Invariants::Shadow::apply(const Persist& persist) {
  if (persist.snapshot) {
    base = persist.snapshot->index;
    base_term = persist.snapshot->term;
    digests.clear();
  }
  if (persist.truncate_from && *persist.truncate_from <= last())
    digests.resize(*persist.truncate_from > base ? *persist.truncate_from - base - 1 : 0);
  for (const Entry& entry : persist.entries) {
    require(entry.index == last() + 1, "log contiguous", "entry {} follows {}", entry.index,
            last());
    digests.push_back(digest_of(entry));
  }
  if (persist.hard_state) hard_state = *persist.hard_state;
}

Invariants::EntryDigest Invariants::digest_of(const Entry& entry) {
  const std::uint64_t seed = static_cast<std::uint64_t>(entry.kind) + 1;
  if (entry.kind == EntryKind::membership && entry.membership)
    return {entry.term, xxh3_128(describe(*entry.membership), seed), true};
  return {entry.term, xxh3_128(entry.payload.view(), seed), false};
}

void Invariants::opened(MemberKey who, const LogReader& log, const HardState& hard_state) {
  if (suspended_) return;
  Shadow found;
  found.base = log.first_index() - 1;
  found.base_term = log.term(found.base).value_or(0);
  found.hard_state = hard_state;
  if (log.last_index() > found.base)
    for (const Entry& entry :
         log.entries(found.base + 1, log.last_index() + 1, std::size_t{1} << 40))
      found.digests.push_back(digest_of(entry));
  auto [at, fresh] = nodes_.try_emplace(who);
  Node& node = at->second;
  if (!fresh && !node.rolled_back) {
    const bool as_promised =
        same(node.durable, found) || (node.in_flight && same(*node.in_flight, found));
    require(
        as_promised, "durable log kept",
        "{} promised entries to {}@t{} with term {} vote {}, but its disk holds {}..{}@t{} with "
        "term {} vote {}",
        name(who), node.durable.last(), node.durable.term(node.durable.last()).value_or(0),
        node.durable.hard_state.term, node.durable.hard_state.vote.value, found.base, found.last(),
        found.term(found.last()).value_or(0), hard_state.term, hard_state.vote.value);
  }
  node = Node{};
  node.believed = node.durable = found;
}

bool Invariants::same(const Shadow& shadow, const Shadow& found) {
  if (shadow.last() != found.last() || !(shadow.hard_state == found.hard_state)) return false;
  const Index base = std::max(shadow.base, found.base);
  if (shadow.term(base) != found.term(base)) return false;
  for (Index index = base + 1; index <= found.last(); ++index)
    if (!(shadow.digests[index - shadow.base - 1] == found.digests[index - found.base - 1]))
      return false;
  return true;
}

void Invariants::writing(MemberKey who, const std::vector<const Persist*>& persists) {
  if (suspended_) return;
  Node& node = nodes_[who];
  node.in_flight = node.durable;
  for (const Persist* persist : persists) node.in_flight->apply(*persist);
  require(node.in_flight->hard_state.term >= node.durable.hard_state.term, "term never goes back",
          "{} stores term {} after {}", name(who), node.in_flight->hard_state.term,
          node.durable.hard_state.term);
}

void Invariants::written(MemberKey who) {
  if (suspended_) return;
  Node& node = nodes_[who];
  node.durable = std::move(*node.in_flight);
  node.in_flight.reset();
}

void Invariants::crashed(MemberKey who) {
  Node& node = nodes_[who];
  node.role = CoreRole::follower;
  node.believed = node.durable;
}

// The shadow log is kept. The member's acknowledgements may still be in flight, and they are valid
// because the disk had the entries when they were sent.
void Invariants::disk_lost(MemberKey who) {
  nodes_[who].in_flight.reset();
}

void Invariants::rolled_back(MemberKey who) {
  nodes_[who].rolled_back = true;
  std::erase_if(votes_, [who](const auto& vote) { return vote.first.first == who; });
}

bool Invariants::holds_log_of(MemberKey other, MemberKey who) const {
  const Node& node = nodes_.at(who);
  const Shadow& own = node.in_flight ? *node.in_flight : node.durable;
  const Shadow& theirs = nodes_.at(other).durable;
  return theirs.hard_state.term >= own.hard_state.term &&
         (theirs.base > own.last() || theirs.term(own.last()) == own.term(own.last()));
}

void Invariants::on_compacted(MemberKey who, Index first, Index durable_applied) {
  require(first <= durable_applied + 1, "compaction behind applied",
          "{} forgot entries up to {} but only {} is safely applied", name(who), first - 1,
          durable_applied);
}

void Invariants::after_input(MemberKey who, const Core& core) {
  if (suspended_) return;
  Node& node = nodes_[who];
  const Term term = core.term();
  const CoreRole role = core.role();
  require(term >= node.term, "term never goes back", "{} went from term {} to {}", name(who),
          node.term, term);
  const bool new_leader = role == CoreRole::leader && (node.role != role || node.term != term);
  node.role = role;
  node.term = term;
  if (role == CoreRole::leader) note_durable_commit(node, core);
  if (!new_leader) return;
  auto [at, fresh] = leaders_.try_emplace(term, who);
  require(at->second == who, "one leader per term", "{} and {} both lead term {}", name(at->second),
          name(who), term);
  require(fresh, "one leader per term", "{} leads term {} a second time", name(who), term);
  node.commit_at_election = core.status().commit;
  check_vote(who, term, who.first);
  check_new_leader(who, node);
}

void Invariants::check_new_leader(MemberKey who, const Node& node) {
  for (Index index = node.believed.base + 1; index <= committed_.size(); ++index) {
    const Committed& entry = committed_[index - 1];
    if (entry.commit_term >= node.term) continue;
    require(node.believed.term(index) == entry.digest.term, "leader has all committed",
            "{} leads term {} without {}@t{}, committed in term {}", name(who), node.term, index,
            entry.digest.term, entry.commit_term);
  }
}

void Invariants::check_vote(MemberKey who, Term term, NodeId candidate) {
  auto [at, fresh] = votes_.try_emplace({who, term}, candidate);
  require(at->second == candidate, "one vote per term", "{} voted for n{} and n{} in term {}",
          name(who), at->second.value, candidate.value, term);
}

void Invariants::on_persist(MemberKey who, const Core& core, const Persist& persist) {
  if (suspended_) return;
  Node& node = nodes_[who];
  check_appended(who, node, persist);
  node.believed.apply(persist);
  if (core.role() == CoreRole::leader) check_leader_appends(who, core, persist);
}

void Invariants::check_appended(MemberKey who, const Node& node, const Persist& persist) {
  if (persist.truncate_from && *persist.truncate_from <= committed_.size()) {
    const Index from = *persist.truncate_from;
    for (Index index = from; index <= std::min<Index>(node.believed.last(), committed_.size());
         ++index)
      require(node.believed.term(index) != committed_[index - 1].digest.term,
              "committed never truncated", "{} truncates from {}, but {} is committed", name(who),
              from, index);
  }
  std::optional<Term> before;
  for (const Entry& entry : persist.entries) {
    if (!before) {
      if (persist.snapshot && persist.snapshot->index == entry.index - 1)
        before = persist.snapshot->term;
      else
        before = node.believed.term(entry.index - 1);
    }
    const EntryDigest digest = digest_of(entry);
    auto [at, fresh] =
        made_.try_emplace({entry.index, entry.term}, Made{digest.hash, before.value_or(0)});
    require(at->second.hash == digest.hash, "logs match",
            "two different entries at {}@t{}, one on {}", entry.index, entry.term, name(who));
    require(!before || at->second.term_before == *before, "logs match",
            "{} holds {}@t{} after an entry of term {}, others after one of term {}", name(who),
            entry.index, entry.term, *before, at->second.term_before);
    before = entry.term;
  }
}

void Invariants::on_committed(MemberKey who, const Core& core, const std::vector<Entry>& entries) {
  if (suspended_) return;
  const Shadow& durable = nodes_[who].durable;
  for (const Entry& entry : entries) {
    const EntryDigest digest = digest_of(entry);
    require(entry.index <= durable.base || durable.term(entry.index) == entry.term,
            "applied is stored", "{} applies {}@t{} which its own disk does not hold", name(who),
            entry.index, entry.term);
    require(entry.index <= committed_.size() + 1, "commits without gaps",
            "{} commits {} while {} is the highest known", name(who), entry.index,
            committed_.size());
    if (entry.index <= committed_.size()) {
      require(committed_[entry.index - 1].digest == digest, "committed is for ever",
              "{} commits {}@t{}, others committed {}@t{} there", name(who), entry.index,
              entry.term, entry.index, committed_[entry.index - 1].digest.term);
      continue;
    }
    check_durable_on_majority(who, core, entry);
    check_counted_own_term(who, core, entries);
    committed_.push_back({digest, core.term()});
    if (entry.kind == EntryKind::membership) check_membership(entry);
  }
}

// Checks that a leader advances the commit index only to an entry of its own term. The exception is
// a commit index that it learned as a follower before its election.
void Invariants::check_counted_own_term(MemberKey who, const Core& core,
                                        const std::vector<Entry>& entries) const {
  const Node& node = nodes_.at(who);
  if (core.role() != CoreRole::leader || node.role != CoreRole::leader || node.term != core.term())
    return;
  if (entries.back().term == core.term()) return;
  // These entries may have been committed together with a later entry that this disk does not have
  // yet.
  const Index commit = core.status().commit;
  const Term reached = node.believed.term(commit).value_or(0);
  require(commit <= node.commit_at_election || reached == core.term(),
          "commits by counting its own term", "{} leads term {} and commits up to {}@t{}",
          name(who), core.term(), commit, reached);
}

// Checks a commit against the membership at the moment of the commit. A later check could use the
// wrong membership, because applying may wait for a tick, and that tick may also promote a learner.
void Invariants::note_durable_commit(const Node& leader, const Core& core) {
  const Index commit = core.status().commit;
  Entry entry;
  for (entry.index = committed_.size() + 1; entry.index <= commit; ++entry.index) {
    const auto term = leader.believed.term(entry.index);
    if (!term || unapplied_commits_.contains(entry.index)) continue;
    entry.term = *term;
    if (majority_holds(core.membership(), entry)) unapplied_commits_[entry.index] = entry.term;
  }
}

// Checks that a committed entry is durable on a quorum. A leader counts the quorum by the latest
// membership in its log, even for entries before that membership. A follower may report the commit
// first, and may have an older or a newer membership. The leader's membership may also be
// uncommitted.
void Invariants::check_durable_on_majority(MemberKey who, const Core& core, const Entry& entry) {
  if (const auto noted = unapplied_commits_.extract(entry.index)) {
    require(noted.mapped() == entry.term, "committed is for ever",
            "{} commits {}@t{}, a leader committed {}@t{} there", name(who), entry.index,
            entry.term, entry.index, noted.mapped());
    return;
  }
  const bool leads = core.role() == CoreRole::leader;
  const bool held = majority_holds(core.membership(), entry) ||
                    (!leads && (majority_holds(membership(), entry) ||
                                leaders_majority_holds(core.term(), entry)));
  require(held, "committed is durable on a majority",
          "{} commits {}@t{} which the disks of a majority of {} do not hold", name(who),
          entry.index, entry.term, describe(core.membership()));
}

bool Invariants::leaders_majority_holds(Term term, const Entry& entry) const {
  const auto leader = leaders_.find(term);
  if (leader == leaders_.end()) return false;
  const MembershipPtr& appended = nodes_.at(leader->second).appended;
  return appended && majority_holds(*appended, entry);
}

bool Invariants::majority_holds(const Membership& members, const Entry& entry) const {
  std::size_t voters = 0;
  std::size_t holding = 0;
  for (const Member& member : members.members) {
    if (member.role != MemberRole::voter) continue;
    ++voters;
    const auto at = nodes_.find({member.id, member.incarnation});
    if (at == nodes_.end()) continue;
    const Shadow& durable = at->second.durable;
    if (durable.base >= entry.index || durable.term(entry.index) == entry.term) ++holding;
  }
  return 2 * holding > voters;
}

// Checks the rules for membership changes. A leader may have only one uncommitted membership entry.
// It may append none before an entry of its own term is committed. See section 4.1 of Ongaro's Raft
// thesis, and its correction of 2015.
void Invariants::check_leader_appends(MemberKey who, const Core& core, const Persist& persist) {
  const Shadow& log = nodes_.at(who).believed;
  for (const Entry& entry : persist.entries) {
    if (entry.kind != EntryKind::membership || entry.term != core.term()) continue;
    const Index commit = core.status().commit;
    nodes_.at(who).appended = entry.membership;
    for (Index index = std::max(log.base, commit) + 1; index < entry.index; ++index)
      require(!log.digests[index - log.base - 1].membership, "one membership change at a time",
              "{} appends a membership at {} while that at {} is not committed", name(who),
              entry.index, index);
    Index first_of_term = entry.index;
    while (first_of_term > log.base + 1 && log.term(first_of_term - 1) == core.term())
      --first_of_term;
    require(commit >= first_of_term, "no change before a commit of the term",
            "{} appends a membership at {} with commit {}, its term began at {}", name(who),
            entry.index, commit, first_of_term);
  }
}

void Invariants::check_membership(const Entry& entry) {
  const Membership& before = membership();
  const Membership& now = *entry.membership;
  std::size_t changed = 0;
  for (const Member& member : now.members) {
    const Member* old = before.find(member.id);
    changed += old == nullptr || !(*old == member) ? 1 : 0;
  }
  for (const Member& member : before.members) changed += now.find(member.id) == nullptr ? 1 : 0;
  require(changed <= 1, "one membership change at a time", "from {} to {} at {}", describe(before),
          describe(now), entry.index);
  memberships_.emplace_back(entry.index, entry.membership);
}

const Membership& Invariants::membership() const {
  return memberships_.empty() ? initial_ : *memberships_.back().second;
}

void Invariants::on_send(MemberKey who, const Message& message) {
  if (suspended_) return;
  const Node& node = nodes_[who];
  if (message.type == MessageType::vote_reply && !message.reject) {
    check_vote(who, message.term, message.to);
    const HardState& durable = node.durable.hard_state;
    const bool kept =
        durable.term > message.term || (durable.term == message.term && durable.vote == message.to);
    require(kept, "vote durable before it is told",
            "{} tells n{} its vote of term {} while its disk holds term {} vote {}", name(who),
            message.to.value, message.term, durable.term, durable.vote.value);
  }
  if (message.type == MessageType::vote) check_candidate(who, message);
  if (message.type == MessageType::append_reply && !message.reject)
    check_append_reply(who, message);
}

// Checks that the last log entry which a candidate names in its vote request is durable.
void Invariants::check_candidate(MemberKey who, const Message& message) const {
  const Node& node = nodes_.at(who);
  // One disk write may hold both the candidate's vote and entries from the election's winner. That
  // is equivalent to sending the request between two separate writes, so it is allowed.
  if (node.role == CoreRole::follower && node.term >= message.term) return;
  const Shadow& durable = node.durable;
  require(durable.term(message.index) == message.log_term, "campaigns with what is stored",
          "{} asks for votes with {}@t{} while its disk ends at {}@t{}", name(who), message.index,
          message.log_term, durable.last(), durable.term(durable.last()).value_or(0));
}

void Invariants::check_append_reply(MemberKey who, const Message& message) {
  const Node& node = nodes_[who];
  // One disk write may hold both an append and its truncation in a later term. That is equivalent
  // to a delayed response that was sent between two separate writes, so it is allowed.
  if (node.durable.hard_state.term > message.term) return;
  require(node.durable.last() >= message.index, "acknowledged is stored",
          "{} acknowledges {} while its disk ends at {}", name(who), message.index,
          node.durable.last());
  const auto leader = leaders_.find(message.term);
  if (leader == leaders_.end()) return;
  const auto at = nodes_.find(leader->second);
  if (at == nodes_.end() || at->second.role != CoreRole::leader || at->second.term != message.term)
    return;
  const auto theirs = at->second.believed.term(message.index);
  const auto ours = node.durable.term(message.index);
  const bool below = message.index < at->second.believed.base || message.index < node.durable.base;
  require(below || (theirs && ours && *theirs == *ours), "acknowledged is what the leader sent",
          "{} acknowledges {}@t{} in term {}, the leader {} has {}@t{}", name(who), message.index,
          ours.value_or(0), message.term, name(leader->second), message.index, theirs.value_or(0));
}

void Invariants::on_applied(MemberKey who, const record::Counters& counters) {
  const Index index = counters.applied_index;
  require(index <= committed_.size(), "applied is committed", "{} applied {}, {} is committed",
          name(who), index, committed_.size());
  auto [at, fresh] = states_.try_emplace(index, counters.hash, counters.stamp);
  require(at->second == std::pair{counters.hash, counters.stamp}, "states equal",
          "{} holds another state than others at {}", name(who), index);
  if (!fresh) return;
  const auto next = std::next(at);
  const bool ordered = (at == states_.begin() || std::prev(at)->second.second <= counters.stamp) &&
                       (next == states_.end() || counters.stamp <= next->second.second);
  require(ordered, "replicated time never goes back", "at {} on {}", index, name(who));
}

void Invariants::on_damaged_report(MemberKey who, Index index, const Hash128& hash) const {
  const auto at = states_.find(index);
  require(at == states_.end() || at->second.first != hash, "damage is told",
          "{} vouches for its state at {} though a scrub found it damaged", name(who), index);
}

bool Invariants::is_known_state(const record::Counters& counters) const {
  const auto at = states_.find(counters.applied_index);
  return at != states_.end() && at->second == std::pair{counters.hash, counters.stamp};
}

void Invariants::on_read(Index committed_at_start, Index applied) const {
  require(applied >= committed_at_start, "read sees what was committed",
          "a read that began when {} was committed is served at {}", committed_at_start, applied);
}

}  // namespace mainstay::harness
