// Plans an operator's actions on a pair of regions, which are two clusters that replicate to each
// other. Each function returns a Plan, which states whether the action is allowed and what it would
// do, and holds the command to submit. The state machine checks the rules again. Does no I/O.
//
// The other region is the peer. A home is a region's right to write to a collection. The holder of
// the default home is the primary region, and runs the adapters and services. A region can use its
// homes only while it has a lease. The silence time is how long the peer must be silent before a
// take-over is allowed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::region {

struct Refusal {
  std::string reason;  // A stable code, such as "peer_not_silent".
  Error error;
};

struct Plan {
  std::optional<Refusal> refusal;
  // The steps that the action would take, described for the operator.
  std::vector<cluster::CodedText> effects;
  std::vector<cluster::CodedText> warnings;
  std::string result;  // The message for the operator after the change has been made.
  // The command to submit, unless `refusal` is set. The caller must add an idempotency key.
  record::Command change;
};

struct NewPair {
  std::string self;
  std::string peer;
  record::PairingTimes times = {};
  // True if the operator specified neither the lease nor the silence time.
  bool are_default_times = false;
};
// Plans pairing this cluster, as the primary, with another region. In all of these functions,
// `now_millis` is the cluster time.
Plan plan_add(const record::StateReader& view, std::uint64_t now_millis, const NewPair& pair);
// Plans changing the pair's lease and silence times.
Plan plan_times(const record::StateReader& view, std::uint64_t now_millis,
                const record::WantedTimes& times);
// Plans ending the pairing.
Plan plan_remove(const record::StateReader& view, std::uint64_t now_millis);
// Plans moving the home of `collection` to `region`.
Plan plan_home(const record::StateReader& view, std::uint64_t now_millis,
               const std::string& collection, const std::string& region);
// Plans giving this region's homes to the peer. With `back`, only the homes that belong to the peer
// are given.
Plan plan_hand_over(const record::StateReader& view, std::uint64_t now_millis, bool back);
// Plans taking all homes from a silent peer. `is_confirmed` is true if the operator has confirmed
// that the peer is stopped.
Plan plan_take_over(const record::StateReader& view, std::uint64_t now_millis, bool is_confirmed);
// Plans renewing this region's expired lease without contact with the peer.
Plan plan_resume(const record::StateReader& view, std::uint64_t now_millis);
// Plans pausing the replication between the regions. A duration of 0 ends the pause.
Plan plan_pause(const record::StateReader& view, std::uint64_t now_millis, Millis duration);

}  // namespace mainstay::region
