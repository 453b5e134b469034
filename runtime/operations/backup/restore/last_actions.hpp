// Builds the final changes that a restore makes to the restored records. Most of them pause
// adapters and services until an operator resumes the cluster. The pause is needed because the
// original cluster may still be running, and external systems may have newer data than the restored
// records.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/operations/backup/restore/restore_steps.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::backup {

// The names of the adapters and services that have a definition file on a host.
struct DefinedNames {
  std::set<std::string> adapters, services;
};

// Returns the actions that pause all adapters and services, both those in the records and those in
// `defined`. They include the actions of `steps`, which start the verification of every adapter.
std::vector<record::Action> rest_everything(const record::StateReader& view, DefinedNames defined,
                                            const RestoreSteps& steps);
// Like rest_everything(), but for a restore plan of format 1, which must behave as in release
// 0.6.0. It pauses no adapters if no adapter has ever run, and no services if no service has.
std::vector<record::Action> rest_known_kinds(const record::StateReader& view, DefinedNames defined,
                                             const RestoreSteps& steps);

// Returns the actions that record the origin of the restored data in the state row of each backup
// service. The data comes from cluster `source`, and `restored` holds its counters at the restore
// point. `offered` is the position at which the archive of `source` ended at the time of the
// restore.
std::vector<record::Action> note_restore_point(const record::StateReader& view, ClusterId source,
                                               const record::Counters& restored,
                                               const Position& offered);
// Returns the clusters from whose backups the cluster `own` descends, and how far each was
// restored. It reads them from the state rows of the backup services.
Ancestry ancestry_in(const record::StateReader& view, ClusterId own);

// Returns the actions for a cluster that is restored to join a peer as a second region. They pause
// nothing, because the peer stays the primary. They only remove the peer's upgrade plan and backup
// state, so that the region is not mistaken for the peer's successor in a shared repository.
std::vector<record::Action> forget_peer_state(const record::StateReader& view);

// Returns the adapters and services in `on_host` that rest_everything() does not pause if it is
// given `planned`.
std::vector<std::string> left_running(const record::StateReader& view, DefinedNames planned,
                                      const DefinedNames& on_host);

}  // namespace mainstay::backup
