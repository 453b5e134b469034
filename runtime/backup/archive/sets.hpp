// Makes a backup set of what this node holds. A full backup reads all rows. A differential backup
// reads only the changed ones if they were tracked, and otherwise compares all with the digest.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/backup/format/set.hpp"
#include "runtime/store/change_tracker.hpp"
#include "runtime/store/node_store.hpp"

namespace mainstay::backup {

// A full backup of this node, and a tracker that was started before it.
struct TrackedBackup {
  Manifest full;
  std::shared_ptr<store::ChangeTracker> changes;
};

struct SetOrder {
  bool increment = false;  // without a full set that it could follow, it is one itself
  std::vector<Recipient> recipients;
  WallTime at{};
  sys::Path digest;                             // of the last full set
  const std::atomic<bool>* stopping = nullptr;  // gives up
  bool uploads_in_background = false;
  std::optional<TrackedBackup> tracked;
  std::string release;  // of this program
};

struct MadeSet {
  Manifest manifest;
  bool has_scanned = true;  // all rows were read
};

// REQUIRES: nobody else uses the digest. Nothing is left of it after an error. Errors:
// storage_full, here or there; busy: later; those of the place.
Result<MadeSet> make_set(Place& place, store::NodeStore& node, const SetOrder& order);

}  // namespace mainstay::backup
