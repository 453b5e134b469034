// The part of the Driver (driver.hpp) that changes the cluster version, a replicated number that
// determines which data formats the nodes write. Besides the Raft core (`core_`), it uses these
// members:
// - `version_`: the cluster version that this node has applied.
// - `version_known_at_`: the log index that this leader must have applied before `version_` is
//   certain to be current.
// - `known_leader_`: the leader and the term that the Driver last saw.
// - `founding_ticks_`: the ticks left in which this node may set a new cluster's first version.
#include "runtime/replica/driver.hpp"
#include "runtime/replica/version_change.hpp"
#include "runtime/wire/codec.hpp"

namespace mainstay::replica {

// Handles an operator's request to change the cluster version. The change is based on `version_`,
// which is the version that this node has applied. That value may be out of date until this leader
// has applied its own last change and the entries of earlier leaders. Until then, the request fails
// with `busy`.
Result<consensus::Index> Driver::request_version(record::ClusterVersion to) {
  if (known_leader_.term != core_->term() || known_leader_.leader != options_.core.id ||
      core_->status().applied < version_known_at_)
    return fail(Errc::busy,
                "the leader has not yet applied all log entries that may change the cluster "
                "version. Retry the request");
  return change_version(to);
}

// Proposes the log entry that changes the cluster version to `to`. Returns the index of the entry,
// or 0 if the cluster already has that version.
Result<consensus::Index> Driver::change_version(record::ClusterVersion to) {
  if (to == version_) return consensus::Index{0};
  if (to == 0) return fail(Errc::invalid_argument, "the cluster version must be at least 1");
  TRY(check_version(view(), to));
  TRY_ASSIGN(version_known_at_,
             core_.propose(Bytes{wire::encode(record::VersionChange{version_, to})},
                           consensus::EntryKind::version));
  return version_known_at_;
}

// Proposes the first cluster version of a new cluster. `founding_ticks_` is nonzero only for a
// short time after this node has created the cluster with its initial members. The proposal is
// tried on each call until it succeeds, which requires a connection to all other members.
void Driver::give_first_version() {
  if (founding_ticks_ == 0 || core_->role() != consensus::CoreRole::leader) return;
  if (version_ >= options_.first_version || change_version(options_.first_version))
    founding_ticks_ = 0;
}

}  // namespace mainstay::replica
