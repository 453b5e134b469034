// Restores changes that a region take-over (forced failover) has overwritten. For example:
//
//   1. Region A imports an order from a message, and a client then edits the order.
//   2. Region A fails before it has replicated these writes, and region B takes over.
//   3. Region B reads the same message again, and writes the unedited order.
//   4. Region A returns. B's write has the latest timestamp, so it wins over the edit.
//
// Replication records each losing version as a conflict. The source worker finds such records among
// the conflicts, and writes their last losing version again. Region A is called the lost region.
#pragma once

#include <string>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/epoch.hpp"

namespace mainstay::integration {

// This character is appended to the JSON text of each record that a message writes while the lost
// region is away. Replication records no conflict between identical texts, but the conflict is
// needed as proof that both regions read the message.
inline constexpr char unshared_write_mark = ' ';

// Whether restore_lost_changes() will replace `current`, which is a record's current version.
bool awaits_lost_change(const record::StateReader& view, const RecordVersion& current);

// Restores the overwritten changes, and returns Step::idle or Step::ended. It does nothing until
// the peer has acknowledged the last take-over. Errors: those of the port.
Result<Step> restore_lost_changes(cluster::Port& port, const AdapterEpoch& epoch);

}  // namespace mainstay::integration
