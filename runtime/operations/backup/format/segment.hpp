// The segments of a cluster's archived log. A segment is one compressed and encrypted file with the
// committed entries of some seconds or minutes. Segments may overlap, so two concurrent archivers
// do no harm. See docs/formats/backup.md.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time.hpp"
#include "runtime/operations/backup/format/file_entry.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/storage/storage.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::backup {

// The point in a cluster's history directly after one log entry. `at` is the cluster time in whole
// milliseconds, as `mainstay history` shows it. That time goes backwards only when it is reset (see
// log_time.hpp).
struct LogPoint {
  consensus::Index entry = 0;
  consensus::Term term = 0;  // The term of that entry.
  WallTime at{};

  bool operator==(const LogPoint&) const = default;
};

// The information in a segment's file name, which is readable without a key.
struct SegmentName {
  ClusterId cluster;
  consensus::Index first = 0;
  LogPoint end;  // The point after the segment's last entry.

  // Returns a name such as "00000000000186a1-00000000000186b0-7-20261221T002500.123Z".
  std::string text() const;
  // Returns nullopt if `text` is not the name of a segment.
  static std::optional<SegmentName> parse(ClusterId cluster, std::string_view text);
  // Returns the path within the repository, such as "<cluster>/log/20261221/….age".
  std::string path() const;

  bool operator==(const SegmentName&) const = default;
};

struct Segment {
  SegmentName name;
  consensus::Term term_before = 0;  // The term of the entry before the first.
  std::vector<consensus::Entry> entries;
  std::optional<Hash128> state_hash;  // The state hash after the last entry, if it is known.
};

// The maximum size of a segment before it is compressed.
inline constexpr std::size_t segment_bytes_max = 64 * limits::mib;

// Builds a segment from entries that directly follow the point `before`. That point is the end of
// the previous segment, or the state that the entries were applied to. Errors: corrupt, if the
// entries do not follow it in order.
Result<Segment> segment_behind(ClusterId cluster, const LogPoint& before,
                               std::vector<consensus::Entry> entries,
                               std::optional<Hash128> state_hash);
// Returns the cluster time after `entry`, which is normally the time at which it was proposed.
// `before` is the cluster time after the previous entry. Errors: corrupt, wrong_version.
Result<WallTime> time_behind(const consensus::Entry& entry, WallTime before);

// Writes the segment to the repository. Returns the file's size and checksum, or nullopt if the
// file already existed. Errors: too_large, and those of Storage::put().
Result<std::optional<FileEntry>> write_segment(Storage& storage, const Segment& segment,
                                               const std::vector<Recipient>& recipients);
// Reads, decrypts and checks a segment. Errors: unauthorized if none of the keys decrypts the file,
// corrupt, wrong_version, and those of Storage::get().
Result<Segment> read_segment(Storage& storage, const SegmentName& name,
                             const std::vector<SecretKey>& keys);

// Returns "<cluster>/log".
std::string log_folder(ClusterId cluster);
// Returns the name of the day's folder within a cluster's log, such as "20261221".
std::string log_day_of(WallTime time);
// Returns the day folders of the cluster's log, oldest first. The result is empty if there is no
// log.
Result<std::vector<std::string>> list_log_days(Storage& storage, ClusterId cluster);
// The size of each segment's file, by SegmentName::text().
using SegmentSizes = std::map<std::string, std::uint64_t>;
// Returns the segments of one day, sorted by first entry. Adds their sizes to `sizes` unless it is
// null.
Result<std::vector<SegmentName>> list_segments(Storage& storage, ClusterId cluster,
                                               const std::string& day,
                                               SegmentSizes* sizes = nullptr);
// Returns the segments of all days.
Result<std::vector<SegmentName>> list_segments(Storage& storage, ClusterId cluster);
// Returns the segment that holds the newest archived entry. An archiver continues after it.
Result<std::optional<SegmentName>> newest_segment(Storage& storage, ClusterId cluster);

}  // namespace mainstay::backup
