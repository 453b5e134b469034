#include "runtime/replication/replica/successor.hpp"

#include <string>

namespace mainstay::replica {

Result<void> check_successor(NodeId target, const std::vector<Successor>& successors) {
  NodeId draining;
  for (const Successor& one : successors) {
    if (target && one.id != target) continue;
    if (!one.is_draining) return {};
    draining = one.id;
  }
  if (!draining) return {};
  const std::string id = to_string(draining);
  return fail(Errc::invalid_argument, "cannot transfer leadership to node " + id +
                                          ", because it is draining. First run `mainstay drain " +
                                          id + " --end`");
}

}  // namespace mainstay::replica
