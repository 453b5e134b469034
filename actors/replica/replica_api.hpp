// What the replica says and understands: the actor that owns the Raft core of one group on this
// node.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/consensus/core.hpp"
#include "runtime/replica/view.hpp"
#include "runtime/wire/frame.hpp"

namespace mainstay::replica {

// From this node's gateway: an encoded record::Batch. Answered to the gateway by BatchAnswered with
// the same id.
struct ProposeBatch {
  std::uint64_t id = 0;
  Bytes batch;
};
struct BatchAnswered {
  wire::ProposeReply reply;
};

// From the gateway, now and then: its clients wait for entries to be applied.
struct ExpectOutcomes {};

// From the gateway: a linearizable read point is wanted. Answered by ReadPoints, not always (ask
// again after a time-out).
struct AskReadPoint {
  std::uint64_t context = 0;
};
struct ReadPoints {
  std::vector<consensus::ReadState> points;
};

// From the admin actor: what only the leader can do. Answered to it by AdministerReply, once the
// change is committed.
struct Administer {
  wire::AdminRequest request;
};
struct AdministerReply {
  wire::AdminReply reply;
};

// Give leadership away and do not take it again, until this says otherwise.
struct SetDraining {
  bool draining = false;
};

// The last inputs of the core, as bytes that the simulator replays; `done` is called once, soon, on
// the replica's thread.
struct DumpInputs {
  std::function<void(std::string)> done;
};

// To the node: this replica's state differs from the majority's: it has stopped serving and voting.
struct Quarantined {
  std::string evidence;
  bool holds_lost_writes = false;  // The node must keep its data instead of starting over.
};

// A value that one actor replaces and any thread reads. The replica shows its View so: a new one at
// most every 50 ms and at each change of leadership.
template <class T>
class Published {
 public:
  std::shared_ptr<const T> get() const {
    const std::lock_guard lock{mutex_};
    return value_;
  }
  void set(std::shared_ptr<const T> value) {
    const std::lock_guard lock{mutex_};
    value_.swap(value);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const T> value_ = std::make_shared<const T>();
};

// Self-message of the replica: everything that was in the mailbox has been taken in; run the core's
// effects.
struct RunEffects {};

}  // namespace mainstay::replica

MAINSTAY_BEGIN_MESSAGES(replica)
MAINSTAY_MESSAGE(replica, mainstay::replica::Administer)
MAINSTAY_MESSAGE(replica, mainstay::replica::AdministerReply)
MAINSTAY_MESSAGE(replica, mainstay::replica::AskReadPoint)
MAINSTAY_MESSAGE(replica, mainstay::replica::BatchAnswered)
MAINSTAY_MESSAGE(replica, mainstay::replica::DumpInputs)
MAINSTAY_MESSAGE(replica, mainstay::replica::LeaderChanged)
MAINSTAY_MESSAGE(replica, mainstay::replica::ProposeBatch)
MAINSTAY_MESSAGE(replica, mainstay::replica::Quarantined)
MAINSTAY_MESSAGE(replica, mainstay::replica::ReadPoints)
MAINSTAY_MESSAGE(replica, mainstay::replica::RunEffects)
MAINSTAY_MESSAGE(replica, mainstay::replica::SetDraining)
MAINSTAY_MESSAGE(replica, mainstay::replica::ExpectOutcomes)
MAINSTAY_END_MESSAGES(replica)
