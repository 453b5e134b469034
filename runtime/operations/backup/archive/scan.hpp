// Lists the part of a backup repository that its backup service must know: the backups, the log
// since the newest backup, and the related clusters.
//
// A day of the log can have 86,400 files, so a scan of remote storage can take minutes. A scan only
// reads, and shares nothing with the RepositorySession. It can therefore run on another thread
// while the session keeps archiving.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/survey.hpp"

namespace mainstay::backup {

struct ScanOrder {
  ClusterId cluster;
  std::vector<std::string> recipients;
  consensus::Index archived = 0;  // The last entry that the cluster has recorded as archived.
  // True for a region of a pair. It has the keys of the other region, but did not start empty.
  bool is_paired = false;
  SizeCheck size_check;
  // If there is a base backup, and an intact head that reaches this entry, the log is not listed.
  std::optional<consensus::Index> unlisted_from = {};
};

struct Scan {
  std::vector<SetName> sets;          // The backups of the cluster, newest first.
  Base base;                          // Its `gap` is not set.
  std::optional<SegmentName> head;    // The last segment that has a receipt.
  std::vector<SegmentName> segments;  // The log since `base`, sorted by first entry.
  bool is_log_listed = true;          // If it is false, `segments` holds only the head.
  // Other clusters that may hold the current data instead of this one. It is unset if they could
  // not be determined.
  std::optional<std::vector<ClusterId>> rivals;
  SizeCheck size_check;  // The order's SizeCheck, with the sizes that this scan has learned.
};

// Errors: those of Storage.
Result<Scan> scan_repository(Storage& storage, ScanOrder order);

}  // namespace mainstay::backup
