// What an operator can do to a pair of regions. Each function returns the command together with its
// plan: whether it is allowed, and what it would do. The state machine checks the rules again.
// Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::region {

struct Refusal {
  std::string reason;  // stable, such as "peer_not_silent"
  Error error;
};

struct Plan {
  std::optional<Refusal> refusal;
  std::vector<cluster::CodedText> effects;
  std::vector<cluster::CodedText> warnings;
  std::string result;      // what to tell the operator after the change
  record::Command change;  // without an operation id; not to be submitted if there is a refusal
};

// In all of these, `now_millis` is the cluster time.

struct NewPair {
  std::string self;
  std::string peer;
  record::PairingTimes times = {};
  bool are_default_times = false;  // The operator gave neither a lease nor a silence.
};
Plan plan_add(const record::StateReader& view, std::uint64_t now_millis, const NewPair& pair,
              record::ClusterVersion version);
Plan plan_times(const record::StateReader& view, std::uint64_t now_millis,
                const record::WantedTimes& times, record::ClusterVersion version);
Plan plan_remove(const record::StateReader& view, std::uint64_t now_millis);
Plan plan_home(const record::StateReader& view, std::uint64_t now_millis,
               const std::string& collection, const std::string& region);
Plan plan_hand_over(const record::StateReader& view, std::uint64_t now_millis, bool back);
// `is_confirmed`: the operator has stated that the peer is stopped.
Plan plan_take_over(const record::StateReader& view, std::uint64_t now_millis, bool is_confirmed);
Plan plan_resume(const record::StateReader& view, std::uint64_t now_millis);
// A duration of 0 ends the pause.
Plan plan_pause(const record::StateReader& view, std::uint64_t now_millis, Millis duration);

}  // namespace mainstay::region
