// The messages of the replica actor, which owns this node's Raft core.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/replication/consensus/core.hpp"
#include "runtime/replication/replica/view.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::replica {

// Sent by this node's gateway to propose an encoded record::Batch. The replica responds with a
// BatchAnswered that has the same ID.
struct ProposeBatch {
  std::uint64_t id = 0;
  Bytes batch;
};
struct BatchAnswered {
  wire::ProposeReply reply;
};

// Sent periodically by the gateway to tell the replica that this node's clients are waiting for
// entries to be applied, for example for writes that were forwarded to the leader.
struct ExpectOutcomes {};

// Sent by the gateway to request the log index for a linearizable read. The response is ReadPoints.
// A response is not guaranteed, so the gateway repeats the request after a timeout.
struct AskReadPoint {
  std::uint64_t context = 0;
};
struct ReadPoints {
  std::vector<consensus::ReadState> points;
};

// An administrative request from the admin actor. The replica responds with an AdministerReply, for
// a membership change only after the change has been committed.
struct Administer {
  wire::AdminRequest request;
};
struct AdministerReply {
  wire::AdminReply reply;
};

// While `draining` is set, the replica hands over leadership and does not become the leader again.
struct SetDraining {
  bool draining = false;
};

// Requests the Raft core's recent inputs in the format that the simulator replays. `done` is called
// once, on the replica's thread.
struct DumpInputs {
  std::function<void(std::string)> done;
};

// Reports that this replica's state has diverged from the majority. The replica has stopped serving
// and voting.
struct Quarantined {
  std::string evidence;
  bool holds_lost_writes = false;  // If true, the node must keep its data instead of rebuilding it.
};

// An immutable value that one actor replaces and any thread may read. For example, the replica
// publishes its View this way, about every 50 ms and at each change of leadership.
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

// The replica sends this message to itself to run the Raft core's pending actions after all earlier
// messages have been handled.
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
