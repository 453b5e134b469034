// The version of the cluster: a replicated number that decides what may be written into the log and
// the records. Release 0.5.0 writes version 1; a new cluster begins with the newest
// (docs/formats/cluster-version.md). Here is what a version means to records; runtime/store keeps
// the number and converts what is stored.
#pragma once

#include <cstdint>
#include <span>

#include "runtime/record/types.hpp"

namespace mainstay::record {

class StateReader;

using ClusterVersion = std::uint32_t;

// From this version on, superseded versions of records are kept in the order in which they were
// superseded, but for one of so many.
inline constexpr ClusterVersion history_in_order_version = 2;
inline constexpr Version history_by_key_every = 8;

// From this version on, retention survives a jump of the clocks, and the cluster time can be set
// back (time_state.hpp).
inline constexpr ClusterVersion majority_time_version = 3;

// An entry of the log. Says something only where `from` is in force; counts from the next entry on.
struct VersionChange {
  ClusterVersion from = 1;
  ClusterVersion to = 1;

  bool operator==(const VersionChange&) const = default;
};

// How a version writes records. Both functions leave a record alone that has the wanted form.
struct RecordForm {
  // From the form of the version before. `origin`: the node that takes the write; none: the record
  // was there already.
  void (*take)(Record& record, NodeId origin);
  // Back to it. True: it cannot hold all of this record.
  bool (*leave)(Record& record);
};

// Of a version that changes something else.
inline constexpr RecordForm same_form{[](Record&, NodeId) {}, [](Record&) { return false; }};

// Of the versions 2, 3 … in order.
using RecordForms = std::span<const RecordForm>;

// Those that this release knows.
RecordForms known_forms();

// The newest version that these forms belong to.
inline ClusterVersion newest_version(RecordForms forms = known_forms()) {
  return static_cast<ClusterVersion>(1 + forms.size());
}

// Gives a stored record of version `from` the form of `to`. True: that cannot hold all of it.
bool convert(Record& record, RecordForms forms, ClusterVersion from, ClusterVersion to);

// How many records and old versions that is. Below the version of regions, conflicts count too.
std::uint64_t count_lossy(const StateReader& state, RecordForms forms, ClusterVersion from,
                          ClusterVersion to);

}  // namespace mainstay::record
