// The part of the Driver (driver.hpp) that changes the cluster version, a replicated number that
// determines which data formats the nodes write. Besides the Raft core (`core_`), it uses these
// members:
// - `version_`: the cluster version that this node has applied.
// - `version_known_at_`: the log index that this leader must have applied before `version_` is
//   certain to be current.
// - `known_leader_`: the leader and the term that the Driver last saw.
// - `founding_ticks_`: the ticks left in which this node may set a new cluster's first version.
#include "runtime/base/log.hpp"
#include "runtime/replication/replica/driver.hpp"
#include "runtime/replication/replica/version_change.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::replica {

// Returns whether this node leads, and `version_` is current. That value may be out of date until
// this leader has applied its own last change and the entries of earlier leaders.
bool Driver::knows_version() const {
  return core_->role() == consensus::CoreRole::leader && known_leader_.term == core_->term() &&
         known_leader_.leader == options_.core.id && core_->status().applied >= version_known_at_;
}

// Handles an operator's request to change the cluster version. It fails with `busy` while the
// current version is uncertain.
Result<consensus::Index> Driver::request_version(record::ClusterVersion to) {
  if (!knows_version())
    return fail(Errc::busy,
                "the leader has not yet applied all log entries that may change the cluster "
                "version. Retry the request");
  if (to == 0) return fail(Errc::invalid_argument, "the cluster version must be at least 1");
  if (to < options_.version_floor) TRY(record::check_floor(to));
  return change_version(to);
}

// Proposes the log entry that changes the cluster version to `to`. Returns the index of the entry,
// or 0 if the cluster already has that version.
Result<consensus::Index> Driver::change_version(record::ClusterVersion to) {
  if (to == version_) return consensus::Index{0};
  TRY(check_version(view(), to));
  return propose_version(to);
}

Result<consensus::Index> Driver::propose_version(record::ClusterVersion to) {
  TRY_ASSIGN(version_known_at_,
             core_.propose(Bytes{wire::encode(record::VersionChange{version_, to})},
                           consensus::EntryKind::version));
  return version_known_at_;
}

// Proposes the changes of the cluster version that no operator asks for. Each is tried on every
// call until it succeeds.
//
// - A new cluster gets its first version, which requires a connection to all other members.
//   `founding_ticks_` is nonzero only for a short time after this node has created the cluster.
// - Any other cluster below the floor is raised to the floor. A quorum is enough for that, because
//   the peer links accept only releases that support the floor.
void Driver::raise_version() {
  const bool is_below_floor = version_ < options_.version_floor;
  if (version_ >= options_.first_version) founding_ticks_ = 0;
  if ((founding_ticks_ == 0 && !is_below_floor) || !knows_version()) return;
  if (founding_ticks_ > 0 && change_version(options_.first_version))
    founding_ticks_ = 0;
  else if (is_below_floor && propose_version(options_.version_floor))
    log_info("replica",
             "raising the cluster version from {} to {}, the lowest version at which this release "
             "serves requests",
             version_, options_.version_floor);
}

// Once a new cluster has had its first version, no later leader may set it again, because an
// operator may have lowered it. The raise to the floor does not count as the first version.
void Driver::note_version_entry(const consensus::Entry& entry) {
  const auto change = wire::decode_version_change(entry.payload.view());
  if (!change || change->from >= change->to || change->to != options_.version_floor)
    founding_ticks_ = 0;
}

}  // namespace mainstay::replica
