// The simulator's disk faults, which make a disk slow, fail, become corrupted or get lost.
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <iterator>
#include <optional>

#include "runtime/replication/store/sealed_file.hpp"
#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

using consensus::Member;
using consensus::Membership;

bool Simulation::disks_may_be_lost() const {
  // At most one member may be without its disk, and none while the membership is changing.
  if (newcomer_ || at_risk_ || !retired_.empty() || someone_may_be_put_out()) return false;
  const Membership& members = invariants_.membership();
  if (members.voters().size() < 3) return false;
  for (const Member& member : members.members) {
    const auto at = nodes_.find(member.id);
    if (at != nodes_.end() && at->second->up() && !(at->second->core().membership() == members))
      return false;
    if (at == nodes_.end() || !at->second->up() || at->second->key().second != member.incarnation)
      return false;
    if (at->second->met_damage()) return false;
  }
  return true;
}

void Simulation::strike_disk(Fault fault) {
  Random& random = *random_;
  SimNode* node = random.between(0, 1) == 0 && leader() != nullptr ? leader() : random_up();
  if (node == nullptr) return;
  if (fault == Fault::slow_disk) {
    if (random.between(0, 1) == 0 && leader() != nullptr) {
      stale_write_race();
      return;
    }
    trace_.print(node->id().value, "its disk is slow");
    node->settings().disk_min = random.between(5, 100) * sim_ms;
    node->settings().disk_max = node->settings().disk_min + random.between(0, 900) * sim_ms;
    scheduler_.after(random.between(100, 2'000) * sim_ms, [this, node] {
      node->settings().disk_min = plan_.node.disk_min;
      node->settings().disk_max = plan_.node.disk_max;
    });
  } else if (fault == Fault::disk_error) {
    const std::uint64_t where = random.between(0, 7);
    if (where < 3) {
      node->disk().fail_from_sync_of(where == 0 ? "log/checkpoint" : "records/checkpoint", EIO);
    } else {
      const int error = random.between(0, 1) == 0 ? EIO : ENOSPC;
      node->disk().fail_after(random.between(0, 20), error);
    }
    mend_disk_later(*node);
  } else if (disks_may_be_lost() && is_member(*node)) {
    if (fault == Fault::lost_disk) {
      node->crash(true);
      lose_disk(*node);
    } else if (fault == Fault::differ) {
      if (!node->was_altered()) node->alter_next();
    } else {
      damage(*node);
    }
  }
}

// Called when a node starts to receive a snapshot. That is rare, so random faults would seldom hit
// it, and the snapshot's sync is made to fail on purpose. The node restarts while the same snapshot
// is still on offer, and loses power soon after it fetches the snapshot again.
void Simulation::on_receiving(SimNode& node) {
  if (!chaos_ || !(plan_.on(Fault::disk_error) || plan_.on(Fault::power))) return;
  if (unsynced_snapshots_.erase(node.id()) != 0) {
    scheduler_.after(random_->between(5, 200) * sim_ms, [this, &node] {
      if (!chaos_ || !node.up()) return;
      node.crash(true);
      restart_later(node, random_->between(1, 300) * sim_ms);
    });
  } else if (random_->between(0, 1) == 0) {
    trace_.print(node.id().value, "its disk will fail to sync the snapshot");
    node.disk().fail_from_sync_of(node.fetches_rows() ? "records.next/data.mdb" : ".part", EIO);
    mend_when_stopped(node, 40);
  }
}

void Simulation::mend_when_stopped(SimNode& node, int polls_left) {
  scheduler_.after(random_->between(1, 50) * sim_ms, [this, &node, polls_left] {
    const bool stopped = node.state() == SimNode::State::down;
    if (!stopped && polls_left > 0) return mend_when_stopped(node, polls_left - 1);
    node.disk().clear_failure();
    if (stopped) unsynced_snapshots_.insert(node.id());
    if (!excluded_.contains(node.id())) bring_up(node);
  });
}

void Simulation::mend_disk_later(SimNode& node) {
  scheduler_.after(random_->between(20, 800) * sim_ms, [this, &node] {
    node.disk().clear_failure();
    if (excluded_.contains(node.id())) return;
    const bool stopped = node.state() == SimNode::State::down;
    bring_up(node);
    // The restarted node uses the data that the failed sync left in the page cache. Make its next
    // checkpoint sync fail too, which can discard that data.
    if (!chaos_ || !stopped || random_->between(0, 2) == 0) return;
    node.disk().fail_from_sync_of("records/checkpoint", EIO);
    mend_disk_later(node);
  });
}

// Lets the leader reach only one follower, which has a slow disk, and then cuts the leader off
// entirely. The follower is still writing entries that only these two nodes have when another
// leader replaces those entries.
void Simulation::stale_write_race() {
  const SimNode* old = leader();
  std::vector<SimNode*> others;
  for (const auto& [id, node] : nodes_)
    if (id != old->id() && node->up()) others.push_back(node.get());
  if (others.empty()) return;
  SimNode* slow = others[random_->between(0, others.size() - 1)];
  trace_.print(slow->id().value, "its disk is slow, and only it hears n{}", old->id().value);
  slow->settings().disk_min = random_->between(100, 400) * sim_ms;
  slow->settings().disk_max = slow->settings().disk_min + random_->between(0, 400) * sim_ms;
  for (const SimNode* other : others) {
    if (other == slow) continue;
    network_.cut(old->id(), other->id());
    network_.cut(other->id(), old->id());
  }
  scheduler_.after(random_->between(20, 200) * sim_ms, [this, from = old->id(), to = slow->id()] {
    if (!chaos_) return;
    network_.cut(from, to);
    network_.cut(to, from);
  });
  mend_later(random_->between(500, 1'500) * sim_ms);
  scheduler_.after(random_->between(600, 2'000) * sim_ms, [this, slow] {
    slow->settings().disk_min = plan_.node.disk_min;
    slow->settings().disk_max = plan_.node.disk_max;
  });
}

// Gives the node an empty disk. It then has another incarnation, so the cluster must admit it as a
// different member.
void Simulation::lose_disk(SimNode& node) {
  if (at_risk_ == node.id()) at_risk_ = NodeId{};
  node.lose_disk();
  retired_.insert(node.id());
  scheduler_.after(random_->between(10, 500) * sim_ms, [this, id = node.id()] { admit(id); });
}

// Called when a node is quarantined because it has diverged from the quorum. The node discards its
// data and rejoins as a different member.
void Simulation::on_quarantined(SimNode& node) {
  if (invariants_.suspended()) return;  // The checks in fork.cpp need the node unchanged.
  ++quarantines_;
  if (outcomes_.contains(node.id())) outcomes_[node.id()] = DamageOutcome::quarantined;
  scheduler_.after(random_->between(0, 50) * sim_ms, [this, which = &node] {
    if (retired_.contains(which->id())) return;
    if (at_risk_ == which->id()) at_risk_ = NodeId{};
    which->crash(false);
    which->start_over();
    retired_.insert(which->id());
    scheduler_.after(random_->between(10, 300) * sim_ms, [this, id = which->id()] { admit(id); });
  });
}

bool Simulation::someone_differs() const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [](const auto& each) { return each.second->differs(); });
}

bool Simulation::someone_may_be_put_out() const {
  return std::any_of(nodes_.begin(), nodes_.end(),
                     [](const auto& each) { return each.second->may_be_put_out(); });
}

namespace {

// Returns the offset of a random byte near the end of the last frame in a journal file
// (docs/formats/log.md). The frame is found through the end mark that follows it.
std::optional<std::uint64_t> last_frame_byte(const std::filesystem::path& path, Random& random) {
  constexpr std::size_t sector = store::SealedFile::sector_bytes;
  constexpr std::size_t of_content = store::SealedFile::content_bytes;
  std::ifstream file{path, std::ios::binary};
  const std::string bytes{std::istreambuf_iterator<char>{file}, {}};
  std::string content;
  for (std::size_t at = 0; at + sector <= bytes.size(); at += sector)
    content.append(bytes, at, of_content);
  std::uint64_t newest = 0;
  std::optional<std::uint64_t> offset;
  for (std::size_t at = 0; at + 24 <= content.size(); at += 8) {
    std::uint64_t sequence = 0;
    std::memcpy(&sequence, &content[at + 16], sizeof sequence);
    if (content.compare(at + 4, 4, "\xff\xff\xff\xff") != 0 || sequence <= newest || at < 24)
      continue;
    newest = sequence;
    const std::size_t byte = at - std::min<std::size_t>(at, random.between(8, 24));
    offset = byte / of_content * sector + byte % of_content;
  }
  return offset;
}

}  // namespace

void Simulation::damage(SimNode& node) {
  if (random_->between(0, 1) == 0) {
    damage_journal(node);
    return;
  }
  // Pick one of the oldest entries, because the latest ones are only in the journal.
  const store::LogStore& log = node.store().log();
  const consensus::Index first = log.first_index();
  if (log.last_index() < first) return;
  const consensus::Index index =
      first + random_->between(0, std::min<std::uint64_t>(7, log.last_index() - first));
  const std::string text{log.entries(index, index + 1, 1).front().payload.view()};
  if (text.empty() || !node.disk().flip_bit("log/data.mdb", text, *random_)) return;
  trace_.print(node.id().value, "a bit flips in its log");
  node.expect_trouble(true);
  at_risk_ = node.id();
  // Either a scrub finds the damage and the node is quarantined, or the node finds it when it opens
  // the log again.
  if (random_->between(0, 2) != 0) node.scrub();
  if (node.differs()) return;
  SimNode* damaged = &node;
  scheduler_.after(random_->between(0, 300) * sim_ms, [this, damaged] {
    damaged->crash(false);
    restart_later(*damaged, random_->between(1, 100) * sim_ms);
  });
}

// Crashes the node and then flips a bit in its journal, either anywhere or in the last frame. If
// the crash is a power cut, the end mark after the last frame can be lost too.
void Simulation::damage_journal(SimNode& node) {
  if (node.disk().failure_happened()) return;
  const std::string file = random_->between(0, 1) == 0 ? "log/journal.0" : "log/journal.1";
  const bool any = random_->between(0, 3) == 0;
  const auto last = last_frame_byte(node.disk().directory() / file, *random_);
  node.crash(random_->between(0, 1) == 0);
  restart_later(node, random_->between(1, 400) * sim_ms);
  const bool flipped = any || !last ? node.disk().flip_any_bit(file, *random_)
                                    : node.disk().flip_bit_at(file, *last, *random_);
  if (!flipped) return;
  trace_.print(node.id().value, "a bit flips in {}", file);
  node.expect_trouble(true);
  at_risk_ = node.id();
}

}  // namespace mainstay::harness
