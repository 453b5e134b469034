// The network between simulated nodes. It delays, drops, duplicates and reorders messages, and its
// links can be cut. All random choices come from the seed.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "runtime/base/random.hpp"
#include "runtime/replication/wire/frame.hpp"
#include "tests/harness/scheduler.hpp"
#include "tests/harness/trace.hpp"

namespace mainstay::harness {

// One message on the network. It is the body of a frame, with at most one consensus message. An
// empty Parcel notifies the receiver that the sender's connection has closed.
using Parcel = std::optional<wire::Body>;

// The probabilities are in thousandths.
struct NetworkFaults {
  std::uint32_t drop = 0;
  std::uint32_t duplicate = 0;
  std::uint32_t reorder = 0;
  std::uint32_t straggle = 0;  // A message is delayed by up to `straggle_max`.
  // Like `straggle`, but only for votes, so that the candidates of one term compete.
  std::uint32_t slow_votes = 0;
  SimTime delay_min = 100;
  SimTime delay_max = 800;
  SimTime straggle_max = 500 * sim_ms;
};

class SimNetwork {
 public:
  using Deliver = std::function<void(NodeId from, NodeId to, const Parcel&)>;

  SimNetwork(Scheduler& scheduler, Random& random, Trace& trace, Deliver deliver)
      : scheduler_{scheduler}, random_{random}, trace_{trace}, deliver_{std::move(deliver)} {}

  void set_faults(const NetworkFaults& faults) { faults_ = faults; }
  const NetworkFaults& faults() const { return faults_; }

  void send(NodeId from, NodeId to, Parcel parcel);

  // Cuts the link in one direction only.
  void cut(NodeId from, NodeId to) { cuts_.insert({from, to}); }
  void mend(NodeId from, NodeId to) { cuts_.erase({from, to}); }
  void mend_all() { cuts_.clear(); }
  bool is_cut(NodeId from, NodeId to) const { return cuts_.contains({from, to}); }

  // Simulates a stalled connection. Messages that are sent in this direction during the next
  // `duration` arrive only after that time.
  void stall(NodeId from, NodeId to, SimTime duration) {
    stalled_until_[{from, to}] = scheduler_.now() + duration;
  }

  // Drops all messages that are in flight to this node, as if its connections had closed.
  void drop_in_flight(NodeId to) { ++epochs_[to]; }

  std::uint64_t sent() const { return sent_; }

 private:
  bool chance(std::uint32_t thousandths) { return random_.between(0, 999) < thousandths; }
  bool straggles(const Parcel& parcel);
  void schedule(NodeId from, NodeId to, const Parcel& parcel);

  Scheduler& scheduler_;
  Random& random_;
  Trace& trace_;
  Deliver deliver_;
  NetworkFaults faults_;
  std::set<std::pair<NodeId, NodeId>> cuts_;
  std::map<std::pair<NodeId, NodeId>, SimTime> last_arrival_;
  std::map<std::pair<NodeId, NodeId>, SimTime> stalled_until_;
  std::map<NodeId, std::uint64_t> epochs_;
  std::uint64_t sent_ = 0;
};

}  // namespace mainstay::harness
