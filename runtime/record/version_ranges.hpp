// Keeps record version numbers unique across regions and restores. A record's version is its ETag.
// The same number must therefore not identify a different value in the other region, or in the
// history that a restore discarded.
//
// Each region and each restored cluster uses its own range of numbers, and a record enters that
// range with its first write there. For example, version 7 is followed by START + 8, where START is
// the beginning of the range.
#pragma once

#include <optional>
#include <string_view>

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

class Draft;
struct ApplyContext;

// From this cluster version on, record versions have ranges. A region also keeps its fences
// (blocked idempotency keys) and tombstones for as long as the other region may need them.
inline constexpr ClusterVersion distinct_histories_version = 4;

// Ranges begin at multiples of this number, so a version modulo this number still counts the
// record's writes.
inline constexpr Version version_range_step = 1'000'000;

// Chooses and commits the version range of a cluster that was restored from a backup, unless it
// already has one. This includes the second region of a pair, which is created from a backup.
void choose_version_range(Draft& draft);

// Returns the version number of the write that replaces `before`.
Version version_after(const ApplyContext& context, std::string_view collection,
                      const std::optional<Record>& before);

// Returns the revision since which both regions have had at least the cluster version
// `distinct_histories_version`, or 0 if that is not yet the case.
Revision read_distinct_since(const StateReader& view);
// The field that stores this revision, in the record `progress` of the collection _regions.
inline constexpr const char* distinct_since_field = "distinct_since";

}  // namespace mainstay::record
