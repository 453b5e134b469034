// After a take-over, the new primary reads messages that the lost region had read too. Its writes
// have later timestamps, so they win against everything that the lost region did to these records
// afterwards. When that region has returned, the source finds such records among the conflicts and
// writes their last losing version again.
#pragma once

#include <string>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/tenure.hpp"

namespace mainstay::integration {

// Appended to the JSON text of a message's record while the lost region is away. A merge records no
// conflict between equal texts, but that conflict is the proof that both regions read the message.
inline constexpr char unshared_write_mark = ' ';

// Whether restore_lost_changes() will replace this current version.
bool awaits_lost_change(const record::StateReader& view, const RecordVersion& current);

// Returns idle or ended. It does nothing until the peer has acknowledged the last take-over.
// Errors: of the port.
Result<Step> restore_lost_changes(cluster::Port& port, const Tenure& tenure);

}  // namespace mainstay::integration
