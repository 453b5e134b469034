// Reads the archived log after the restore point, and collects the events that a restore cannot
// undo, such as outbound operations and token revocations.
#pragma once

#include <map>
#include <set>

#include "runtime/base/json.hpp"
#include "runtime/operations/backup/format/segment.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/restore/rebuild_plan.hpp"
#include "runtime/operations/backup/restore/restore_steps.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::backup {

struct UndoneLog {
  UndoneOperations operations;
  std::set<std::string> revoked_tokens;  // The IDs of restored tokens that were revoked later.
  // The rows of the tokens that were created after the restore point and not revoked, by ID.
  std::map<std::string, json::Value> new_tokens;
  // Whether text was erased after the restore point.
  bool has_erasure = false;
  // With two paired regions, the log holds the other region's writes in the order of their arrival
  // here. A write that the other region made before the restore point may have arrived after it,
  // and the restore then lacks that write. The next two messages describe such writes, and are
  // empty if there are none.
  std::string peer_loss;  // Set if an outage had delayed the writes.
  // Set if the missing writes were merely in transit at the restore point, or if the log does not
  // show whether any are missing.
  std::string peer_notice;
  std::optional<Error> error;  // If set, the other fields are incomplete for this reason.
};

// Reads the archived log of `cluster` from the restore point up to the entry `last`. It then reads
// the whole log of each of the `successors`, which are clusters that were restored from it earlier.
// `restored` is the state at the restore point, and `moment` is the restore point as the user
// requested it.
UndoneLog read_undone_log(Storage& storage, const std::vector<SecretKey>& keys, ClusterId cluster,
                          const record::StateReader& restored, const Moment& moment,
                          consensus::Index last, const Clusters& successors,
                          const RestoreSteps& steps);

// Returns a message which says that the backup has the other region's writes only up to
// `pairing.position_millis`.
std::string unheard_peer_text(const record::Pairing& pairing);

}  // namespace mainstay::backup
