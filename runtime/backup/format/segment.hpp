// The archive of a cluster's log: its committed entries, sealed files of some seconds or minutes
// each. They may overlap, so two archivers at once do no harm. docs/formats/backup.md.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/backup/format/file_entry.hpp"
#include "runtime/backup/format/keys.hpp"
#include "runtime/backup/places/place.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time.hpp"
#include "runtime/consensus/types.hpp"

namespace mainstay::backup {

// A moment in the life of a cluster: behind this entry of its log. Its time is the cluster's own,
// in whole milliseconds, as `mainstay history` shows it: it goes back only at a reset
// (log_time.hpp).
struct LogPoint {
  consensus::Index entry = 0;
  consensus::Term term = 0;  // of that entry
  WallTime at{};

  bool operator==(const LogPoint&) const = default;
};

// What the name of a segment tells without any key.
struct SegmentName {
  ClusterId cluster;
  consensus::Index first = 0;
  LogPoint end;  // behind its last entry

  // "00000000000186a1-00000000000186b0-7-20261221T002500.123Z"
  std::string text() const;
  // Nothing: it is no name of a segment.
  static std::optional<SegmentName> parse(ClusterId cluster, std::string_view text);
  // "<cluster>/log/20261221/….age", within the repository.
  std::string path() const;

  bool operator==(const SegmentName&) const = default;
};

struct Segment {
  SegmentName name;
  consensus::Term term_before = 0;  // of the entry before the first
  std::vector<consensus::Entry> entries;
  std::optional<Hash128> state_hash;  // that the records have behind the last entry, if it is known
};

// Of the entries of a segment, as they are stored.
inline constexpr std::size_t segment_bytes_max = 64 * limits::mib;

// The segment of these entries, which follow `before`: where the segment before it ends, or where
// the records stand that they were applied to. Errors: corrupt: they do not.
Result<Segment> segment_behind(ClusterId cluster, const LogPoint& before,
                               std::vector<consensus::Entry> entries,
                               std::optional<Hash128> state_hash);
// When it was proposed; `before`: the entry before it. Errors: corrupt, wrong_version.
Result<WallTime> time_behind(const consensus::Entry& entry, WallTime before);

// Returns the size and checksum of the file, or nothing if the file already existed.
// Errors: those of Place::put(); too_large.
Result<std::optional<FileEntry>> write_segment(Place& place, const Segment& segment,
                                               const std::vector<Recipient>& recipients);
// Errors: those of Place::get(); unauthorized: none of the keys opens it; corrupt, wrong_version.
Result<Segment> read_segment(Place& place, const SegmentName& name,
                             const std::vector<SecretKey>& keys);

// "<cluster>/log".
std::string log_folder(ClusterId cluster);
// The folder for that time within a cluster's log: "20261221".
std::string log_day_of(WallTime time);
// The folders that there are, oldest first. None: no log.
Result<std::vector<std::string>> list_log_days(Place& place, ClusterId cluster);
// The size of each segment's file, by SegmentName::text().
using SegmentSizes = std::map<std::string, std::uint64_t>;
// The segments of one, by their first entry. Adds their sizes to `sizes`, if given.
Result<std::vector<SegmentName>> list_segments(Place& place, ClusterId cluster,
                                               const std::string& day,
                                               SegmentSizes* sizes = nullptr);
// All of them.
Result<std::vector<SegmentName>> list_segments(Place& place, ClusterId cluster);
// The one that ends last: where an archiver goes on.
Result<std::optional<SegmentName>> newest_segment(Place& place, ClusterId cluster);

}  // namespace mainstay::backup
