// A leader can offer a member a stream of rows instead of a snapshot file
// (docs/formats/snapshot.md). In such an offer, SnapshotMeta::index is the oldest state from which
// the leader's log can continue. The state that the member receives may be newer, and comes with
// its own index, term and membership.
#pragma once

#include <string_view>

namespace mainstay::consensus {

inline constexpr std::string_view row_stream_prefix = "rows-";

inline bool is_row_stream(std::string_view snapshot_id) {
  return snapshot_id.starts_with(row_stream_prefix);
}

}  // namespace mainstay::consensus
