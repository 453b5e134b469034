// The messages that a supervisor handles, and the status that it reports for its children.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <caf/actor.hpp>

#include "actors/kit/type_ids.hpp"

namespace mainstay::kit {

enum class ChildState : std::uint8_t {
  // The child has not been started, or it stopped on request.
  stopped,
  running,
  stopping,
  // The child exited without being asked to, or its start function failed.
  ended,
  failed,  // The child kept failing, so its supervisor has stopped restarting it or is backing off.
  // The next three states apply to children with a liveness probe (ChildSpec::answers_within).
  starting,       // The child has not responded to its first probe yet.
  not_started,    // The child has never responded, and a probe has timed out.
  not_answering,  // The child responded earlier, but its last probe timed out.
  quarantined,    // The child is a service whose code has crashed a node.
};
std::string_view to_string(ChildState state);

struct ChildStatus {
  std::string name;
  ChildState state = ChildState::stopped;
  bool critical = false;
  std::uint64_t restarts = 0;  // The number of restarts since the supervisor started.
  caf::actor_id actor = 0;     // The child's actor ID, or 0 if it is not running.
  std::string last_end;        // The reason for the last exit, or "" if the child never exited.
};

// Requests the status of all children. The response is a ChildList in start order.
struct ListChildren {};
struct ChildList {
  std::vector<ChildStatus> children;
};

// Requests a child's handle. The response is a ChildFound, whose `child` is empty if the child is
// not running.
struct FindChild {
  std::string name;
};
struct ChildFound {
  caf::actor child;
};

// The supervisor sends this to itself when a child's shutdown timeout expires.
struct ShutdownTick {
  std::size_t child = 0;
  std::uint64_t round = 0;
};

// The supervisor sends this to itself when a child's next liveness probe is due.
struct LifeTick {
  std::size_t child = 0;
  std::uint64_t life = 0;
};

}  // namespace mainstay::kit

MAINSTAY_BEGIN_MESSAGES(kit)
MAINSTAY_MESSAGE(kit, mainstay::kit::ChildFound)
MAINSTAY_MESSAGE(kit, mainstay::kit::ChildList)
MAINSTAY_MESSAGE(kit, mainstay::kit::FindChild)
MAINSTAY_MESSAGE(kit, mainstay::kit::LifeTick)
MAINSTAY_MESSAGE(kit, mainstay::kit::ListChildren)
MAINSTAY_MESSAGE(kit, mainstay::kit::ShutdownTick)
MAINSTAY_END_MESSAGES(kit)
