// Wraps a Raft core and records its inputs in a ring
// (runtime/replication/consensus/input_ring.hpp). The owner passes every input through this class,
// so that a dump is complete. Only the owner's thread may use it.
#pragma once

#include <string>
#include <utility>

#include "runtime/replication/consensus/core.hpp"
#include "runtime/replication/consensus/input_ring.hpp"

namespace mainstay::consensus {

class RecordedCore {
 public:
  // `log` and `random` must outlive this object.
  RecordedCore(const CoreOptions& options, const InitialState& initial, const LogReader& log,
               Random& random)
      : options_{options},
        log_{log},
        random_{ring_, random},
        core_{options, initial, log, random_} {}

  void tick() {
    record({Kind::tick, 1});
    core_.tick();
  }
  void step(Message message) {
    Input input{Kind::step};
    input.message = std::move(message);
    record(input);
    core_.step(std::move(input.message));
  }
  Result<Index> propose(Bytes payload, EntryKind kind = EntryKind::batch) {
    record({Kind::propose, payload.size()});
    return core_.propose(std::move(payload), kind);
  }
  Result<Index> propose_check() {
    record({Kind::propose_check});
    return core_.propose_check();
  }
  Result<Index> propose_membership(Membership next) {
    record({.kind = Kind::propose_membership, .membership = next});
    return core_.propose_membership(std::move(next));
  }
  void read_index(std::uint64_t context) {
    record({Kind::read_index, context});
    core_.read_index(context);
  }
  Result<void> transfer(NodeId to) {
    record({Kind::transfer, to.value});
    return core_.transfer(to);
  }
  void set_draining(bool draining) {
    record({Kind::draining, draining});
    core_.set_draining(draining);
  }
  void set_disk_low(bool low) {
    record({Kind::disk_low, low});
    core_.set_disk_low(low);
  }
  void set_reach(std::uint8_t voters) {
    record({Kind::reach, voters});
    core_.set_reach(voters);
  }
  void set_quarantined(bool quarantined) {
    record({Kind::quarantined, quarantined});
    core_.set_quarantined(quarantined);
  }
  void report_unreachable(NodeId peer) {
    record({Kind::unreachable, peer.value});
    core_.report_unreachable(peer);
  }
  void stored(const PersistMark& mark) {
    record({.kind = Kind::stored, .mark = mark});
    core_.stored(mark);
  }
  void applied(Index index) {
    record({Kind::applied, index});
    core_.applied(index);
  }
  void snapshot_received(const SnapshotMeta& snapshot, bool ok) {
    record({.kind = Kind::snapshot_received, .number = ok, .snapshot = snapshot});
    core_.snapshot_received(snapshot, ok);
  }
  void snapshot_lacks_writes(const SnapshotMeta& snapshot) {
    record({.kind = Kind::snapshot_lacks_writes, .snapshot = snapshot});
    core_.snapshot_lacks_writes(snapshot);
  }
  Ready take_ready() { return core_.take_ready(); }

  // These operators give read-only access to the core.
  const Core& operator*() const { return core_; }
  const Core* operator->() const { return &core_; }
  const InputRing& inputs() const { return ring_; }

 private:
  using Kind = Input::Kind;

  // Records each random number that the core draws.
  class RecordedRandom final : public Random {
   public:
    RecordedRandom(InputRing& ring, Random& source) : ring_{ring}, source_{source} {}
    std::uint64_t next() override {
      const std::uint64_t drawn = source_.next();
      ring_.add({Kind::draw, drawn});
      return drawn;
    }

   private:
    InputRing& ring_;
    Random& source_;
  };

  void record(const Input& input) {
    if (ring_.add(input)) return;
    ring_.begin(options_, core_, log_);
    ring_.add(input);
  }

  const CoreOptions options_;
  const LogReader& log_;
  InputRing ring_;
  RecordedRandom random_;
  Core core_;
};

}  // namespace mainstay::consensus
