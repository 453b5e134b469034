#include "runtime/integration/hub/epoch.hpp"

#include "runtime/cluster/placement/epoch.hpp"

namespace mainstay::integration {

record::RecordCheck check_of(const AdapterEpoch& epoch) {
  return placement::check_of(placement::adapters, epoch.adapter, epoch.number);
}

bool is_over(const record::Outcome& outcome, const record::Command& command) {
  return placement::is_over(placement::adapters, outcome, command);
}

}  // namespace mainstay::integration
