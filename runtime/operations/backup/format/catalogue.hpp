// The catalogue consists of the unencrypted files that describe a backup repository. They state its
// ID, which services write to it, which files each backup has, and how far the archived log
// reaches. They contain no records, and each file is written only once. Releases before 0.6.0
// neither write nor read them. See docs/formats/backup.md.
//
// A "set" is one backup, and a "segment" is one file of the archived log. All functions can fail
// with the errors of Storage, the backup storage.
//
// The files are listed below. N is a number in hexadecimal, and C is "<cluster>/catalogue".
//
//   repository-<id>.json           The repository's ID.
//   <cluster>/<set>/contents.json  The files of one backup.
//   C/claim-<service>-N.json       A backup service marks the repository as its own.
//   C/fork-N.json                  Two clusters with this ID have archived different logs.
//   C/refused-N.json               A second cluster with this ID was denied the repository.
//   C/ancestors.json               The clusters that this cluster was restored from.
//   C/copy-<cluster>.json          A cluster was restored from this one while it still ran.
//   C/retired-N.json               An operator has given up this cluster's data.
//   C/pruned-N.json                The restore points before this entry were deleted on purpose.
//   C/receipts/…/<segment>.json    The confirmation that a segment was written.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/operations/backup/format/file_entry.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/format/segment.hpp"
#include "runtime/operations/backup/format/set_name.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

// Returns the public keys as text, sorted and without duplicates, so that two lists can be
// compared.
std::vector<std::string> recipient_names(const std::vector<Recipient>& recipients);

// --- The repository ---

// Returns the repository IDs in a listing of the root folder. There are several if two clusters
// initialized the repository at the same time.
std::vector<std::string> repository_ids(const std::vector<StorageEntry>& root);
Result<void> write_repository_id(Storage& storage, const std::string& id);

// --- A backup ---

inline constexpr std::string_view contents_file = "contents.json";

// The content of a backup's contents.json, which lists its files with their sizes and checksums.
struct SetContents {
  std::vector<std::string> recipients;
  // True if it was made from a stopped node, so its last entries may be uncommitted.
  bool is_rescue = false;
  std::optional<SetName> full;  // For a differential backup, its full backup.
  std::vector<std::pair<std::string, FileEntry>> files;  // All files, including the manifest.

  bool operator==(const SetContents&) const = default;
};

Result<void> write_contents(Storage& storage, const SetName& set, const SetContents& contents);
// Returns nullopt if an older release made the backup. Additional error: corrupt.
Result<std::optional<SetContents>> read_contents(Storage& storage, const SetName& set);

// --- A cluster ---

// A backup service writes a claim before it writes any data, to mark the repository as its own.
// Claims are numbered from 1.
struct Claim {
  std::uint64_t number = 0;
  std::string writer;  // The service instance's random token, or "" if the file is unreadable.
  std::vector<std::string> recipients;
  // A restore must start from a backup at or after this entry. The earlier log is encrypted for
  // other keys, or needs a newer release.
  consensus::Index sets_from = 0;
  // A fingerprint of each node of the cluster (predecessor.hpp). Older releases write none.
  std::vector<std::string> members = {};

  bool operator==(const Claim&) const = default;
};

std::string claim_path(ClusterId cluster, const std::string& service, std::uint64_t number);
// Writes the claim's file. Additional error: already_exists, if the service has a claim with that
// number.
Result<void> write_claim(Storage& storage, ClusterId cluster, const std::string& service,
                         const Claim& claim);
Result<std::optional<Claim>> read_last_claim(Storage& storage, ClusterId cluster,
                                             const std::string& service);
using ClaimsByService = std::map<std::string, Claim>;
// Returns the last claim of each service other than `service`.
Result<ClaimsByService> read_other_claims(Storage& storage, ClusterId cluster,
                                          const std::string& service);

// Returns the paths of all claims except the last two of each service, oldest first.
Result<std::vector<std::string>> list_old_claims(Storage& storage, ClusterId cluster);
// Returns the highest Claim::sets_from in the last claims of the cluster's services, or 0 if there
// are none.
Result<consensus::Index> sets_required_from(Storage& storage, ClusterId cluster);

// Records that two clusters with the same ID have written different logs after `common`.
Result<void> write_fork(Storage& storage, ClusterId cluster, consensus::Index common);
// Returns the lowest entry that write_fork() has recorded, or nullopt.
Result<std::optional<consensus::Index>> read_fork(Storage& storage, ClusterId cluster);

// Records that another cluster with this ID was denied the use of the repository. That cluster had
// archived its log up to `entry`.
Result<void> write_refusal(Storage& storage, ClusterId cluster, consensus::Index entry);
// Returns the highest entry that write_refusal() has recorded, or nullopt.
Result<std::optional<consensus::Index>> read_refusal(Storage& storage, ClusterId cluster);

// Records that pruning gives up the restore points before `entry`, and removes the earlier records.
Result<void> write_pruned(Storage& storage, ClusterId cluster, consensus::Index entry);
// Returns the highest entry that write_pruned() has recorded, or 0.
Result<consensus::Index> read_pruned(Storage& storage, ClusterId cluster);

// A position in the history of one cluster.
struct Position {
  consensus::Index entry = 0;
  std::uint64_t revision = 0;
};
using Positions = std::map<ClusterId, Position>;
json::Value to_value(const Positions& positions);
// Reads the positions from the JSON field `name` of `object`, and adds them to `positions`.
void add_positions(const json::Value& object, const char* name, Positions& positions);

// The origin of a restored cluster.
struct Ancestry {
  std::vector<ClusterId> clusters;  // The clusters from whose backups it descends, oldest first.
  // The position up to which each of these clusters was restored. Release 0.6.0 does not record it.
  Positions inherited = {};
  Positions offered = {};  // The end of each cluster's archive at the time of the restore.
};
Result<void> write_ancestors(Storage& storage, ClusterId cluster, const Ancestry& ancestry);
Result<Ancestry> read_ancestors(Storage& storage, ClusterId cluster);

// Records that `cluster` was still archiving when its descendant `copy` started to archive.
Result<void> write_copy(Storage& storage, ClusterId cluster, ClusterId copy);
Result<std::vector<ClusterId>> read_copies(Storage& storage, ClusterId cluster);

// Records that an operator has retired the cluster, and thereby given up its writes up to `end`.
Result<void> write_retirement(Storage& storage, ClusterId cluster, const Position& end);
Result<std::optional<Position>> read_retirement(Storage& storage, ClusterId cluster);

// --- The log ---

// Identifies the cluster's last commit at the end of a segment. A cluster compares it with its own
// commit to tell its log from that of a clone with the same ID.
struct Mark {
  std::uint64_t revision = 0;
  std::string commit;            // A fingerprint of the commit with that revision.
  std::uint64_t last_write = 0;  // No later revision has changed user data.
};

// A receipt is a catalogue file that confirms that a segment was written. The receipt with the
// highest entry is called the head of the log. A segment lacks its receipt if its writer failed
// in between, or was an older release.
std::string receipt_path(const SegmentName& segment);
// Writes the segment's receipt. `file` is the segment's size and checksum. It is unset if another
// writer stored the segment first.
Result<void> write_receipt(Storage& storage, const SegmentName& segment,
                           const std::optional<FileEntry>& file,
                           const std::optional<Mark>& mark = {});
// Returns the Mark in the segment's receipt, or nullopt if there is no receipt or it has no Mark.
Result<std::optional<Mark>> read_mark(Storage& storage, const SegmentName& segment);
// Returns the size and checksum in the segment's receipt, or nullopt if there is no receipt or it
// has no checksum.
Result<std::optional<FileEntry>> read_receipt(Storage& storage, const SegmentName& segment);
// Returns the segment whose receipt has the highest entry, or nullopt if there is no receipt.
Result<std::optional<SegmentName>> read_head(Storage& storage, ClusterId cluster);
// Returns the segments that have receipts, sorted by last entry.
Result<std::vector<SegmentName>> list_receipts(Storage& storage, ClusterId cluster);

// Returns true if the file exists. It reads the file, so use it only for small catalogue files.
Result<bool> has_file(Storage& storage, const std::string& path);

}  // namespace mainstay::backup
