// Defines the internal collections that hold the state of the backup services and the requests made
// to them. Only Mainstay itself writes these rows. The functions do no I/O.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::cluster::backups {

inline constexpr const char* kind = "backup";
// One row per service, with what it has saved and its current status. The API returns the row
// unchanged (schemas/openapi.yaml, Backup).
inline constexpr const char* states = "hub-backups";
// One row per service, with the last request for a backup.
inline constexpr const char* requests = "hub-backup-requests";

// One row per service, with the last listing of its repository (recovery.hpp).
inline constexpr const char* listings = "hub-backup-listings";

// A drill is a test restore, which proves that the cluster can be restored from a repository. The
// collection `drills` has one row per drill service, with the result of its last drill (Drill).
inline constexpr const char* drill_kind = "drill";
inline constexpr const char* drills = "hub-drills";

struct Request {
  std::string operation;  // The idempotency key of the request, or "" if there was no request.
  std::string what;       // "full" or "increment" (a differential backup).
  std::string asked_by;
  std::string at;  // An RFC 3339 time.
  // Accept a repository that differs from the one that the cluster has recorded.
  bool new_repository = false;
};
json::Value to_value(const Request& request);
Request request_of(const json::Value& row);

// Returns true if the commit holds no user data. It may change only the collections above, the
// availability records (service_levels.hpp), the replication progress between regions, and the
// heartbeats and read positions of adapters, services and actors.
bool is_bookkeeping(const record::Commit& commit);

// Returns true if no commit after `revision` holds user data (see is_bookkeeping()), so that a
// backup up to `revision` holds all user writes. Returns false if there are too many commits to
// check quickly.
bool is_idle_since(const record::StateReader& view, record::Revision revision);

// Returns the first entry of this cluster's log that the service has not saved according to its
// last report, or 0 if it has reported nothing.
std::uint64_t unsaved_from(const record::StateReader& view, const std::string& service,
                           ClusterId cluster);

// Adds to `found` the clusters from whose backups `cluster` was restored, according to one row of
// hub-backups. The oldest cluster comes first.
void add_ancestors(const json::Value& row, ClusterId cluster, std::vector<ClusterId>& found);
// Returns the clusters from whose backups `cluster` was restored, according to all rows of
// hub-backups.
std::vector<ClusterId> ancestors_in(const record::StateReader& view, ClusterId cluster);

// Returns the name and the declaration of each collection above.
std::vector<std::pair<std::string, std::string>> collections();

}  // namespace mainstay::cluster::backups
