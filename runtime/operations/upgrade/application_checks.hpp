// The questions that a rolling upgrade asks the application which runs the adapters.
#pragma once

#include <map>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::upgrade {

class ApplicationChecks {
 public:
  virtual ~ApplicationChecks() = default;

  // Returns the reason for each adapter that makes no progress, by the adapter's name.
  virtual std::map<std::string, std::string> stalled_adapters(const record::StateReader& view,
                                                              WallTime now) const = 0;
  // The leader calls it during a downgrade, after it has lowered the cluster version to `version`.
  // It rewrites one batch of the records that the older release would mishandle, and returns
  // whether more are left. The downgrade waits until none are. Errors: those of the port.
  virtual Result<bool> downgrade_records(cluster::Port& port,
                                         record::ClusterVersion version) const = 0;
};

}  // namespace mainstay::upgrade
