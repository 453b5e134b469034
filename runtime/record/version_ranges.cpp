#include "runtime/record/version_ranges.hpp"

#include "runtime/base/json_members.hpp"
#include "runtime/record/draft.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/region_state.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::record {

namespace {

// After a restore, revisions continue at the next multiple of `restored_revisions` (10^12).
// last_restore() returns that revision, or 0 if the cluster was never restored. The cluster's
// version range starts at that revision plus an offset, which the record with this key stores.
constexpr const char* version_range_key = "versions";
// This number has two uses. It is the limit of the offset, and is half of the distance between two
// restores, so that the range of the next restore is always higher. It is also the start of the
// range of a region that was never restored (see peer_may_have_next_version()).
constexpr Version version_range_offset_max = restored_revisions / 2;

// Returns whether the collection's record versions use a separate number range in each region and
// restored cluster. Only users' collections and declarations need ranges, because clients make
// conditional writes only to these.
bool has_version_ranges(std::string_view collection) {
  return collection == system_collection::collections || !is_internal(collection);
}

// Returns whether the other region (the peer) may already have used the record's next version
// number.
//
// The first region of a pair was never restored, so it normally keeps counting 1, 2, 3. A peer
// whose cluster version has no ranges counts in the same way. After a conflict, the record may then
// have version 7 here and version 8 there. All records are at risk while the peer has no ranges
// (`distinct_since` is 0). Afterwards, the risk remains for the records that last changed between
// the pairing and `distinct_since`.
bool peer_may_have_next_version(const ApplyContext& context, const std::optional<Record>& before) {
  if (!context.is_paired()) return false;
  const RegionState& regions = *context.regions;
  return regions.distinct_since == 0 || (before && before->revision > regions.pairing.paired_at &&
                                         before->revision < regions.distinct_since);
}

}  // namespace

// Stores the offset at which a restored cluster's range of record versions starts. Two restores of
// the same backup have the same revisions, so the offset is derived from the current time, which
// makes their ranges differ.
void choose_version_range(Draft& draft) {
  const ApplyContext& context = draft.context();
  const Revision restored = last_restore(context.counters.revision);
  if (context.options.version < distinct_histories_version || restored == 0 ||
      context.wall_millis == 0)
    return;
  const auto row = context.state.find_record(system_collection::regions, version_range_key);
  // A row from before the last restore came from the backup, and is replaced.
  if (row && row->revision > restored) return;
  const Version offset = context.wall_millis / 1000 * version_range_step % version_range_offset_max;
  draft.commit_system_rows(
      {put_action(system_collection::regions, version_range_key,
                  json::Value::object({{"offset", json::Value::number(offset)}}))},
      "versions-" + std::to_string(context.counters.applied_index));
}

Version version_after(const ApplyContext& context, std::string_view collection,
                      const std::optional<Record>& before) {
  const Version last = before ? before->version : 0;
  if (context.options.version < distinct_histories_version || !has_version_ranges(collection))
    return last + 1;
  const Version count = last % version_range_step + 1;
  // In a restored cluster, a version below the restore's first revision comes from the backup, or
  // is 0. The record then enters this cluster's range. For example, version 7 is followed by 10^12
  // + offset + 8.
  if (const Revision restored = last_restore(context.counters.revision); last < restored) {
    const auto row = find_value(context.state, system_collection::regions, version_range_key);
    return restored + (row ? json::number_at(*row, "offset") : 0) + count;
  }
  if (last < version_range_offset_max && peer_may_have_next_version(context, before))
    return version_range_offset_max + count;
  return last + 1;
}

Revision read_distinct_since(const StateReader& view) {
  const auto row = find_value(view, system_collection::regions, progress_key);
  return row ? json::number_at(*row, distinct_since_field) : 0;
}

}  // namespace mainstay::record
