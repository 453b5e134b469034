// Keeps `lot_status` up to date on the leader, so that a lot's status depends on no adapter. An
// exporter of the collection derives it too, because it reacts sooner and can create dead letters.
#pragma once

#include <optional>
#include <string>

#include "runtime/cluster/port.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::integration {

// From this cluster version on, the leader derives lot statuses, and items that share a lot number
// have their own records (shared_lots.hpp).
inline constexpr record::ClusterVersion item_lots_version = 6;

// Returns whether items may get their own records. The leader's stored position shows this, so all
// workers agree without knowing the cluster version.
bool keeps_lots_by_item(const record::StateReader& view);

// Undoes one batch of what `item_lots_version` has written, and returns whether it should be called
// again. It deletes the calculated statuses of single items. Each summary stays as the status of
// all its items, so no block ends. Errors: those of the port.
Result<bool> merge_item_statuses(cluster::Port& port);

// Follows the changes of quality results and lot statuses. It is not thread-safe.
class LotUpkeep {
 public:
  // Does one batch of work, and returns whether more is waiting. Only the leader of the primary
  // region may call it. Errors: those of the port. The next call then repeats the batch.
  Result<bool> step(cluster::Port& port, record::ClusterVersion version);

 private:
  Result<bool> follow(cluster::Port& port);
  // Reads all quality results, at the first start or if the change feed has expired.
  Result<bool> scan(cluster::Port& port);

  record::Revision cursor_ = 0;
  record::Revision stored_ = 0;         // The stored position from which `cursor_` has advanced.
  std::optional<std::string> scanned_;  // The last key of a running scan.
};

}  // namespace mainstay::integration
