// Detects produced pieces that were counted twice around a region take-over (forced failover). An
// adapter that reads the piece counters of machines keeps one total per session of a device
// (MessageCapabilities::is_session_total). The two regions can assign the same pieces to different
// sessions, and both totals count once the lost region has returned.
//
// The hub therefore compares each machine's last reading before the take-over with its first
// reading afterwards. A machine is "silent" if it has sent no reading since the take-over. The
// progress is stored in `hub-states`:
//
//   %overlaps/<adapter>
//       Exists from a take-over until the sessions have been compared.
//   %overlaps/silent/<adapter>/<type>/<machine>
//       The lost region's last reading of a silent machine.
//   %overlaps/heard/<adapter>/<type>/<machine>
//       The session in which such a machine has resumed sending.
#pragma once

#include <vector>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// Returns the next writes of the comparison, if any. They create the rows above, or remove them and
// add a dead letter for each total that may overlap.
ActionGroups watch_overlaps(const record::StateReader& view, const AdapterDefinition& definition,
                            WallTime now);

// For each machine that had sent nothing since the take-over, records the counter session in which
// it has resumed sending. It must be called before the messages are stored. It writes nothing if
// the adapter's epoch has ended.
Result<void> note_first_readings(cluster::Port& port, const AdapterEpoch& epoch,
                                 const AdapterDefinition& definition,
                                 const std::vector<RawMessage>& messages);

}  // namespace mainstay::integration
