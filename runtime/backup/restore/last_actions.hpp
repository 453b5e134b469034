// What a restored cluster leaves alone until somebody takes over: whoever had the records before
// may still run, and counterparts may know more than the records do.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "runtime/backup/format/catalogue.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::backup {

// The names of the adapters and services that have a definition file on a host.
struct DefinedNames {
  std::set<std::string> adapters, services;
};

// Adapters and services rest, those of the records and those of `defined`, and all adapters are in
// doubt (runtime/integration/hub/doubt.hpp).
std::vector<record::Action> rest_everything(const record::StateReader& view, DefinedNames defined);
// The same for a plan of format 1, as in release 0.6.0: a kind that never ran is left out.
std::vector<record::Action> rest_known_kinds(const record::StateReader& view, DefinedNames defined);

// Notes in the rows of the backup services that the records are those of `source` at `restored`,
// and that its archive ended at `offered`.
std::vector<record::Action> note_restore_point(const record::StateReader& view, ClusterId source,
                                               const record::Counters& restored,
                                               const Position& offered);
// What those rows tell of the origin of the cluster `own`.
Ancestry ancestry_in(const record::StateReader& view, ClusterId own);

// A new region pauses nothing, because its peer stays the primary. It only forgets the peer's
// upgrade and backups, so that it does not pass for the peer's successor in a shared repository.
std::vector<record::Action> forget_peer_state(const record::StateReader& view);

// The adapters and services of `on_host` that rest_everything(view, planned) does not know.
std::vector<std::string> left_running(const record::StateReader& view, DefinedNames planned,
                                      const DefinedNames& on_host);

}  // namespace mainstay::backup
