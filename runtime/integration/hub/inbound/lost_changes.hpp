// Restores changes that a region take-over has overwritten. The surviving region reads messages
// again that the lost region had already read. Its writes have later timestamps, so they win over
// all subsequent changes that the lost region made to these records. When that region returns, the
// source finds such records among the replication conflicts, and writes their last losing version
// again.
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

// Whether restore_lost_changes() will replace this current version.
bool awaits_lost_change(const record::StateReader& view, const RecordVersion& current);

// Restores the overwritten changes, and returns Step::idle or Step::ended. It does nothing until
// the peer has acknowledged the last take-over. Errors: those of the port.
Result<Step> restore_lost_changes(cluster::Port& port, const AdapterEpoch& epoch);

}  // namespace mainstay::integration
