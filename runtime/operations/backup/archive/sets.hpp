// Makes a backup (a "set") of this node's records. A full backup reads all rows. A differential
// backup (an "increment") reads only the changed rows if the changes were tracked. Otherwise, it
// compares all rows with the digest of the last full backup.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/format/set.hpp"
#include "runtime/replication/store/change_tracker.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::backup {

// A full backup that this node made, and a tracker that has recorded the changed rows since before
// that backup.
struct TrackedBackup {
  Manifest full;
  std::shared_ptr<store::ChangeTracker> changes;
};

// The parameters for one backup.
struct SetOrder {
  // Requests a differential backup. Without a suitable base, a full one is made.
  bool increment = false;
  std::vector<Recipient> recipients;
  WallTime at{};
  sys::Path digest;                             // The path of the last full backup's digest.
  const std::atomic<bool>* stopping = nullptr;  // If it becomes true, the backup is aborted.
  bool uploads_in_background = false;
  std::optional<TrackedBackup> tracked;
  std::string release;  // The release of this program.
};

struct MadeSet {
  Manifest manifest;
  bool has_scanned = true;  // True if all rows were read.
};

// Makes the backup. After an error, the partial backup is removed. REQUIRES: no other backup uses
// the digest file. Errors: storage_full (on this node or in the repository), busy (retry later),
// and the errors of Storage.
Result<MadeSet> make_set(Storage& storage, store::NodeStore& node, const SetOrder& order);

}  // namespace mainstay::backup
