// Restores the cluster from its repository into a scratch directory, as people would after a
// disaster, and throws it away: what was proven is what counts. One thread.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "runtime/backup/format/keys.hpp"
#include "runtime/backup/places/place.hpp"
#include "runtime/backup/restore/rebuild.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/random.hpp"
#include "runtime/record/types.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

struct Rehearsed {
  std::string set;            // that it began with
  record::Counters counters;  // of the moment
  std::string damage;         // what is missing or had to be gone around; "": nothing
};

// For people and evidence.
json::Value figures_of(const Rehearsed& done, std::chrono::duration<double> took);

class Rehearsal {
 public:
  struct Parts {
    Place* place = nullptr;
    std::vector<SecretKey> keys;
    ClusterId cluster;
    sys::Path scratch;                  // what it writes there is removed
    std::uint64_t left_free_bytes = 0;  // for the node itself
    Random* random = nullptr;
    Watcher watcher;  // its progress() may give up by throwing
  };
  // Errors: not_found: there is no finished backup; those of the place.
  static Result<Rehearsal> prepare(Parts parts);

  // Every row and entry is read, applied and held against the state hashes that the nodes had.
  // Errors: not_found, corrupt, unauthorized: it cannot be restored, and why; storage_full: no room
  // here; those of the place.
  Result<Rehearsed> newest() { return rebuild(sets_, {}); }
  // A moment drawn from all that can be restored.
  Result<Rehearsed> any();
  // What leads to a moment, up to the first state hash behind it.
  Result<Rehearsed> along(const Plan& plan);

 private:
  explicit Rehearsal(Parts parts) : parts_{std::move(parts)} {}
  Result<Rehearsed> rebuild(std::vector<SetName> sets, Moment moment);
  Result<std::vector<SetName>> current_sets() const;
  Result<consensus::Index> draw(const std::vector<SetName>& sets) const;
  Result<void> check_room(const Manifest& manifest) const;

  Parts parts_;
  std::vector<SetName> sets_;  // newest first
};

}  // namespace mainstay::backup
