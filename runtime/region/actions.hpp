// Plans an operator's actions on a pair of regions. Each function returns a Plan, which states
// whether the action is allowed and what it would do, and holds the command to submit. The state
// machine checks the rules again. A home is a region's right to write to a collection. Does no I/O.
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
  std::vector<cluster::CodedText> effects;
  std::vector<cluster::CodedText> warnings;
  std::string result;  // The message for the operator after the change has been made.
  // The command to submit, unless `refusal` is set. The caller must add an idempotency key.
  record::Command change;
};

// In all following functions, `now_millis` is the cluster time.

struct NewPair {
  std::string self;
  std::string peer;
  record::PairingTimes times = {};
  // True if the operator specified neither the lease nor the silence time.
  bool are_default_times = false;
};
Plan plan_add(const record::StateReader& view, std::uint64_t now_millis, const NewPair& pair,
              record::ClusterVersion version);
Plan plan_times(const record::StateReader& view, std::uint64_t now_millis,
                const record::WantedTimes& times, record::ClusterVersion version);
Plan plan_remove(const record::StateReader& view, std::uint64_t now_millis);
Plan plan_home(const record::StateReader& view, std::uint64_t now_millis,
               const std::string& collection, const std::string& region);
Plan plan_hand_over(const record::StateReader& view, std::uint64_t now_millis, bool back);
// `is_confirmed` is true if the operator has confirmed that the peer is stopped.
Plan plan_take_over(const record::StateReader& view, std::uint64_t now_millis, bool is_confirmed);
Plan plan_resume(const record::StateReader& view, std::uint64_t now_millis);
// A duration of 0 ends the pause.
Plan plan_pause(const record::StateReader& view, std::uint64_t now_millis, Millis duration);

}  // namespace mainstay::region
