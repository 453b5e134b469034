// Quarantines a service or adapter on all nodes after it has crashed this node, and tracks which
// services or adapters must therefore not run. Only the host's thread may use it.
//
// A crash leaves a crash note on this node's disk. After the restart, the node reports the crash by
// marking the service as quarantined in its placement row. That row is the record that assigns the
// service to a node, and all nodes read it.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/state.hpp"
#include "runtime/sys/crash_notes.hpp"

namespace mainstay::service_host {

class Quarantines {
 public:
  // `notes` must outlive the object. If it is null, crashes on this node are not recorded.
  Quarantines(const placement::Tables& tables, std::uint64_t node, sys::CrashNotes* notes)
      : tables_{tables}, node_{node}, notes_{notes} {}

  // Returns the writes that report this node's crashes to the cluster. `names` lists the
  // definitions on this node. `view` must include everything that was committed before this process
  // started.
  std::vector<record::Command> update(const record::StateReader& view,
                                      const std::set<std::string>& names);

  // Returns the reason for each quarantine by service name, as of the last update(). This includes
  // crashes that have not been reported to the cluster yet.
  const std::map<std::string, std::string>& reasons() const { return reasons_; }

 private:
  // Updates the local crash note from the placement row. Returns true if the crash still has to be
  // reported to the cluster.
  bool settle_note(const placement::Placement& row);
  std::string reason_of(const sys::CrashNote& note) const;

  const placement::Tables tables_;
  const std::uint64_t node_;
  sys::CrashNotes* const notes_;
  std::map<std::string, std::string> reasons_;
};

}  // namespace mainstay::service_host
