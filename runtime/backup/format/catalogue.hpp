// The unencrypted files that describe a repository: its identity, who writes to it, what each
// backup consists of, and how far the log reaches. They hold no records, and each is written once.
// Releases before 0.6.0 neither write nor read them. docs/formats/backup.md.
//
// All functions can fail with the errors of Place.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/backup/format/file_entry.hpp"
#include "runtime/backup/format/keys.hpp"
#include "runtime/backup/format/segment.hpp"
#include "runtime/backup/format/set_name.hpp"
#include "runtime/backup/places/place.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::backup {

// The public keys as text, sorted and without duplicates, so that two lists can be compared.
std::vector<std::string> recipient_names(const std::vector<Recipient>& recipients);

// --- the repository ---

// The IDs in a listing of the repository's root. There are several if two clusters began at once.
std::vector<std::string> repository_ids(const std::vector<PlacedFile>& root);
Result<void> write_repository_id(Place& place, const std::string& id);

// --- a backup ---

inline constexpr std::string_view contents_file = "contents.json";

struct SetContents {
  std::vector<std::string> recipients;
  bool is_rescue = false;       // made from a stopped node, so its last entries may be uncommitted
  std::optional<SetName> full;  // of a differential backup
  std::vector<std::pair<std::string, FileEntry>> files;  // including the manifest

  bool operator==(const SetContents&) const = default;
};

Result<void> write_contents(Place& place, const SetName& set, const SetContents& contents);
// Empty if an older release made the backup. Errors: also corrupt.
Result<std::optional<SetContents>> read_contents(Place& place, const SetName& set);

// --- a cluster ---

// A backup service announces itself with a claim before it writes. Claims are numbered from 1.
struct Claim {
  std::uint64_t number = 0;
  std::string writer;  // a random token; empty if the file is unreadable
  std::vector<std::string> recipients;
  // A restore must start from a backup at or after this entry. The log before it has other
  // recipients, or needs a newer release.
  consensus::Index sets_from = 0;

  bool operator==(const Claim&) const = default;
};

std::string claim_path(ClusterId cluster, const std::string& service, std::uint64_t number);
// Errors: also already_exists.
Result<void> write_claim(Place& place, ClusterId cluster, const std::string& service,
                         const Claim& claim);
Result<std::optional<Claim>> read_last_claim(Place& place, ClusterId cluster,
                                             const std::string& service);
using ClaimsByService = std::map<std::string, Claim>;
// The last claim of each service other than `service`.
Result<ClaimsByService> read_other_claims(Place& place, ClusterId cluster,
                                          const std::string& service);

// The paths of all claims but the last two of each service, the oldest first.
Result<std::vector<std::string>> list_old_claims(Place& place, ClusterId cluster);
// The highest Claim::sets_from in the last claims of the cluster's services; 0 if there are none.
Result<consensus::Index> sets_required_from(Place& place, ClusterId cluster);

// Records that two clusters with the same ID have written different logs after `common`.
Result<void> write_fork(Place& place, ClusterId cluster, consensus::Index common);
Result<std::optional<consensus::Index>> read_fork(Place& place, ClusterId cluster);

// Records that another cluster with this ID was shut out. It had archived the log up to `entry`.
Result<void> write_refusal(Place& place, ClusterId cluster, consensus::Index entry);
// The highest such entry.
Result<std::optional<consensus::Index>> read_refusal(Place& place, ClusterId cluster);

// A place in the history of one cluster.
struct Position {
  consensus::Index entry = 0;
  std::uint64_t revision = 0;
};
using Positions = std::map<ClusterId, Position>;
json::Value to_value(const Positions& positions);
// Adds the positions in the field `name` of an object.
void add_positions(const json::Value& object, const char* name, Positions& positions);

struct Ancestry {
  std::vector<ClusterId> clusters;  // from whose backups a cluster was restored, the oldest first
  Positions inherited = {};  // How much of each it took over. Release 0.6.0 does not record this.
  Positions offered = {};    // How much of each the repository had at the restore.
};
Result<void> write_ancestors(Place& place, ClusterId cluster, const Ancestry& ancestry);
Result<Ancestry> read_ancestors(Place& place, ClusterId cluster);

// Records that `cluster` was still archiving when its descendant `copy` began to.
Result<void> write_copy(Place& place, ClusterId cluster, ClusterId copy);
Result<std::vector<ClusterId>> read_copies(Place& place, ClusterId cluster);

// Records that an operator has given up the cluster's writes up to `end`.
Result<void> write_retirement(Place& place, ClusterId cluster, const Position& end);
Result<std::optional<Position>> read_retirement(Place& place, ClusterId cluster);

// --- the log ---

// What the cluster had committed at the end of a segment (archive/mark.hpp).
struct Mark {
  std::uint64_t revision = 0;
  std::string commit;            // a fingerprint of the commit with that revision
  std::uint64_t last_write = 0;  // No later revision has changed the users' data.
};

// A receipt states that a segment was written. The receipt with the highest entry is the head of
// the log. Not every segment has a receipt.
std::string receipt_path(const SegmentName& segment);
// `file` is empty if another writer stored the segment first.
Result<void> write_receipt(Place& place, const SegmentName& segment,
                           const std::optional<FileEntry>& file,
                           const std::optional<Mark>& mark = {});
// Empty if there is no receipt, or if it has no mark.
Result<std::optional<Mark>> read_mark(Place& place, const SegmentName& segment);
// Empty if there is no receipt, or if it has no checksum.
Result<std::optional<FileEntry>> read_receipt(Place& place, const SegmentName& segment);
Result<std::optional<SegmentName>> read_head(Place& place, ClusterId cluster);
// In the order of their last entries.
Result<std::vector<SegmentName>> list_receipts(Place& place, ClusterId cluster);

// Whether a small file of the catalogue exists.
Result<bool> has_file(Place& place, const std::string& path);

}  // namespace mainstay::backup
