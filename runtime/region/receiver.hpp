// Whether a region can do the work that would move to it. A hand-over, and thus a drill, the
// arbiter and the status all use this one check. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/region/rows.hpp"

namespace mainstay::region {

// A peer whose release knows this cluster version serves GET /v1/region/duties.
inline constexpr record::ClusterVersion duties_version = 4;

// What this region runs while it is the primary. Adapters and services do not count if their node
// fails `is_alive`.
Duties duties_of(const record::StateReader& view,
                 const std::function<bool(std::uint64_t node)>& is_alive = nullptr);

struct Move {
  record::RegionNumber to = 0;
  bool has_default_home = true;     // so the adapters and services move too
  bool is_receiver_current = true;  // it has been receiving the writes of the other region
  // A take-over goes ahead despite a program that cannot start, because the other work can.
  bool is_planned = false;
};
// Why the homes must not move, if there is a reason. The duties are compared only if the peer has
// reported its own.
std::optional<Fault> check_receiver(const record::StateReader& view, const record::Pairing& pairing,
                                    const Move& move);

// Describes each duty whose code differs in the peer, or cannot start there.
std::vector<std::string> differences_from_peer(const record::StateReader& view,
                                               const record::Pairing& pairing);

}  // namespace mainstay::region
