// The state of each service or adapter, judged from its placement and from what the nodes report.
// integration::adapter_health() adds what an adapter's heartbeats show. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "runtime/placement/rows.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::placement {

struct Health {
  enum class State : std::uint8_t { working, starting, standby, paused, unknown, stopped };
  // A node that has a valid definition.
  struct Host {
    bool draining = false;
    Candidate candidate;
  };

  Placement placed;
  std::string kind;
  bool everywhere = false;
  std::map<std::uint64_t, Host> hosts;
  std::map<std::uint64_t, std::string> mistakes;  // Errors in its definition, by node.
  Progress progress;                              // The worst of all nodes that run it.

  State state = State::starting;
  std::string cause;  // The code that GET /v1/services shows as `state`, such as "stuck".
  std::string detail;
};

// By name. `silent` are the nodes that do not respond. Their reports are stale and do not count.
std::map<std::string, Health> health_of(const record::StateReader& view, const Tables& tables,
                                        const std::set<std::uint64_t>& silent);

}  // namespace mainstay::placement
