// The cluster version is a replicated number that determines which formats may be written to the
// log and the records. Every log begins at version 1, and a new cluster changes to the newest
// version (docs/formats/cluster-version.md). This header defines how a version affects records.
// runtime/replication/store stores the number and converts the stored data.
#pragma once

#include <cstdint>
#include <span>

#include "runtime/base/result.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

class StateReader;

using ClusterVersion = std::uint32_t;

// The lowest cluster version at which a node serves requests. A leader raises an older cluster to
// it. The rules of lower versions exist only to replay stored logs.
inline constexpr ClusterVersion version_floor = 5;

// Checks that the cluster may be asked to change to version `to`. Errors: conflict.
Result<void> check_floor(ClusterVersion to);

// From this cluster version on, the history table stores most superseded record versions in commit
// order, which makes writes cheaper. Every `history_by_key_every`-th version is still stored by
// record key, as a starting point for reads.
inline constexpr ClusterVersion history_in_order_version = 2;
inline constexpr Version history_by_key_every = 8;

// From this cluster version on, a jump of the clocks does not expire data early, and the cluster
// time can be set back (time_state.hpp).
inline constexpr ClusterVersion majority_time_version = 3;

// A log entry that changes the cluster version. It is ignored unless the current version is `from`,
// and takes effect with the next entry.
struct VersionChange {
  ClusterVersion from = 1;
  ClusterVersion to = 1;

  bool operator==(const VersionChange&) const = default;
};

// Converts records to and from the form of one cluster version. Both functions leave a record
// unchanged if it already has the target form.
struct RecordForm {
  // Converts from the previous version's form. `origin` is the node that accepted the write, or
  // empty for a record that is already stored.
  void (*take)(Record& record, NodeId origin);
  // Converts back to the previous version's form. Returns true if this loses data.
  bool (*leave)(Record& record);
};

// The RecordForm of a cluster version that does not change the form of records.
inline constexpr RecordForm same_form{[](Record&, NodeId) {}, [](Record&) { return false; }};

// The forms of the cluster versions 2, 3 and so on, in order.
using RecordForms = std::span<const RecordForm>;

// Returns the forms of all cluster versions that this release supports.
RecordForms known_forms();

// Returns the newest cluster version in `forms`.
inline ClusterVersion newest_version(RecordForms forms = known_forms()) {
  return static_cast<ClusterVersion>(1 + forms.size());
}

// Converts a stored record from cluster version `from` to `to`. Returns true if this loses data.
bool convert(Record& record, RecordForms forms, ClusterVersion from, ClusterVersion to);

// Returns how many records and old versions would lose data in that conversion.
std::uint64_t count_lossy(const StateReader& state, RecordForms forms, ClusterVersion from,
                          ClusterVersion to);

}  // namespace mainstay::record
