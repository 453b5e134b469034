// A record's version is its ETag, so it must not name another value in the other region, or in the
// history that a restore has discarded. Each of these therefore counts in a range of its own, which
// a record enters with its first write there. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

class Draft;
struct ApplyContext;

// From this version on, record versions have ranges, and a region keeps its fences and deletions
// for its peer.
inline constexpr ClusterVersion distinct_histories_version = 4;

// Ranges begin at multiples of this, so the remainder of a version still counts the writes.
inline constexpr Version version_range_step = 1'000'000;

// Commits the range of a restored cluster or a joined region, unless it has one.
void choose_version_range(Draft& draft);

// The version of the write that replaces `before`.
Version version_after(const ApplyContext& context, std::string_view collection,
                      const std::optional<Record>& before);

// The revision since which both regions have had `distinct_histories_version`, or 0.
Revision read_distinct_since(const StateReader& view);
inline constexpr const char* distinct_since_field = "distinct_since";  // of the record `progress`

}  // namespace mainstay::record
