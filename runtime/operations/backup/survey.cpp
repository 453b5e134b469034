#include "runtime/operations/backup/survey.hpp"

#include <algorithm>
#include <tuple>

#include "runtime/base/mutant.hpp"
#include "runtime/operations/backup/format/rows.hpp"
#include "runtime/operations/backup/restore/rebuild.hpp"

namespace mainstay::backup {

using consensus::Index;

namespace {

const StorageEntry* file_named(const std::vector<StorageEntry>& files, std::string_view name) {
  const auto found = std::find_if(files.begin(), files.end(),
                                  [name](const StorageEntry& file) { return file.name == name; });
  return found == files.end() ? nullptr : &*found;
}

Result<bool> has_checksum(Storage& storage, const std::string& path, const FileEntry& expected) {
  const auto damage = read_back(storage, path, expected);
  if (!damage && damage.error().code != Errc::not_found) return Failure{damage.error()};
  return damage && damage->empty();
}

// Checks a backup that has no catalogue file, and thus no recorded sizes or checksums. The row
// files are numbered consecutively, so a missing file shows as a gap in the numbers.
std::string damage_by_names(const SetName& set, const std::vector<StorageEntry>& files) {
  const auto count = std::count_if(files.begin(), files.end(), [](const StorageEntry& file) {
    return file.name.starts_with("rows-") && file.name.ends_with(".age");
  });
  std::vector<std::string> names{std::string{manifest_file}, rows_file_name(0)};
  for (std::size_t i = 1; i < static_cast<std::size_t>(count); ++i)
    names.push_back(rows_file_name(i));
  for (const std::string& name : names)
    if (const StorageEntry* file = file_named(files, name); file == nullptr || file->bytes == 0)
      return "'" + set.folder() + "/" + name + "' is missing or empty";
  return {};
}

Result<std::string> damage_by_contents(Storage& storage, const SetName& set,
                                       const SetContents& contents,
                                       const std::vector<StorageEntry>& files, Depth depth) {
  for (const auto& [name, expected] : contents.files) {
    const std::string path = set.folder() + "/" + name;
    const StorageEntry* file = file_named(files, name);
    if (file == nullptr) return "'" + path + "' is missing";
    if (file->bytes != expected.bytes) return "'" + path + "' has the wrong size";
    if (depth == Depth::sizes) continue;
    TRY_ASSIGN(const bool matches, has_checksum(storage, path, expected));
    if (!matches) return "'" + path + "' has the wrong checksum";
  }
  return std::string{};
}

// Like check_set(), but does not check the full backup that a differential backup is based on.
Result<SetCheck> check_own_files(Storage& storage, const SetName& set, Depth depth) {
  SetCheck check;
  auto contents = read_contents(storage, set);
  if (!contents && contents.error().code != Errc::corrupt) return Failure{contents.error()};
  if (!contents) {
    check.damage = contents.error().message;
    return check;
  }
  check.contents = *std::move(contents);
  TRY_ASSIGN(const auto files, storage.list(set.folder()));
  if (!check.contents) {
    check.damage = damage_by_names(set, files);
    return check;
  }
  TRY_ASSIGN(check.damage, damage_by_contents(storage, set, *check.contents, files, depth));
  check.is_proven = check.damage.empty();
  return check;
}

// Returns the gap between a backup and the start of the archived log, if there is one. Pruning
// always leaves a log that begins at a backup. If the first segment continues no backup, the log's
// first files have therefore been lost. The gap then starts at the latest earlier backup, ignoring
// backups that were made from a stopped node's disk ("rescues").
Result<std::optional<Hole>> gap_before_log(Storage& storage, const Archive& archive) {
  const SegmentName& first = archive.segments.front();
  const SetName* before = nullptr;
  for (const SetName& set : archive.sets) {
    // The first segment contains or directly follows this backup's entry, so there is no gap.
    if (set.entry + 1 >= first.first && set.entry <= first.end.entry) return std::optional<Hole>{};
    // Skips a backup that is later than the first segment, or earlier than the candidate `before`.
    if (set.entry + 1 >= first.first || (before != nullptr && before->entry > set.entry)) continue;
    const auto contents = read_contents(storage, set);
    if (!contents && contents.error().code == Errc::unavailable) return Failure{contents.error()};
    if (!contents || !*contents || !(*contents)->is_rescue) before = &set;
  }
  if (before == nullptr) return std::optional<Hole>{};
  return std::optional{Hole{{before->entry, before->term, before->taken_at}, first.first}};
}

}  // namespace

Result<std::string> read_back(Storage& storage, const std::string& path,
                              const FileEntry& expected) {
  const auto content = storage.get(path, std::max<std::size_t>(expected.bytes, limits::mib));
  if (!content && content.error().code == Errc::io_error) return content.error().message;
  if (!content && content.error().code != Errc::too_large) return Failure{content.error()};
  if (!content || content->size() != expected.bytes) return "'" + path + "' has the wrong size";
  if (FileEntry::of(*content) != expected) return "'" + path + "' has the wrong checksum";
  return std::string{};
}

Result<void> confirm_upload(Storage& storage, const std::string& path, const FileEntry& expected) {
  const auto damage = read_back(storage, path, expected);
  if (!damage && damage.error().code != Errc::not_found) return Failure{damage.error()};
  if (damage && damage->empty()) return {};
  return fail(Errc::corrupt, "'" + storage.text() + "' accepted the file, but " +
                                 damage.value_or("'" + path + "' is missing") +
                                 ". Check the storage server and any proxy in front of it");
}

Result<SetCheck> check_set(Storage& storage, const SetName& set, Depth depth) {
  TRY_ASSIGN(SetCheck check, check_own_files(storage, set, depth));
  if (!check.is_proven || !check.contents || !check.contents->full) return check;
  TRY_ASSIGN(SetCheck full, check_own_files(storage, *check.contents->full, depth));
  check.damage = std::move(full.damage);
  check.is_proven = full.is_proven;
  return check;
}

Result<bool> is_proven(Storage& storage, const SegmentName& segment) {
  TRY_ASSIGN(const auto expected, read_receipt(storage, segment));
  if (!expected) return false;
  return has_checksum(storage, segment.path(), *expected);
}

Result<void> confirm_stored(Storage& storage, const SegmentName& segment, const FileEntry& file) {
  auto confirmed = confirm_upload(storage, segment.path(), file);
  // A damaged file is removed, because the backup service would later see its name and consider its
  // entries archived. If the removal fails, the expected size and checksum are recorded in the
  // catalogue, so that later checks find the mismatch.
  if (!confirmed && confirmed.error().code == Errc::corrupt && !storage.remove(segment.path()))
    TRY(write_receipt(storage, segment, file));
  return confirmed;
}

Result<void> add_catalogue(Storage& storage, ClusterId cluster, Archive& archive) {
  TRY_ASSIGN(archive.fork, read_fork(storage, cluster));
  TRY_ASSIGN(const auto head, read_head(storage, cluster));
  // The last segment that the catalogue records is added to `lost`, which lists files that are
  // known to have existed. The planner then notices if the listed log ends before that segment.
  if (head && !MUTANT(head_ignored)) archive.lost.push_back(*head);
  return {};
}

Result<Archive> read_archive(Storage& storage, ClusterId cluster, std::vector<SetName> sets) {
  Archive archive{std::move(sets), {}};
  // The catalogue is read before the segments are listed. A running service keeps adding to the
  // log, so the catalogue could otherwise name a segment that the listing lacks.
  TRY(add_catalogue(storage, cluster, archive));
  TRY_ASSIGN(archive.segments, list_segments(storage, cluster));
  sort(archive.segments);
  return archive;
}

Result<Archive> read_recent_archive(Storage& storage, ClusterId cluster,
                                    std::vector<SetName> sets) {
  Archive archive{std::move(sets), {}};
  TRY(add_catalogue(storage, cluster, archive));
  TRY_ASSIGN(const std::vector<std::string> days, list_log_days(storage, cluster));
  for (auto day = days.rbegin(); day != days.rend(); ++day) {
    TRY_ASSIGN(const auto more, list_segments(storage, cluster, *day));
    archive.segments.insert(archive.segments.end(), more.begin(), more.end());
    if (const auto plan = make_plan(archive, {}); plan && !plan->hole && !archive.segments.empty())
      break;
  }
  sort(archive.segments);
  return archive;
}

Result<std::vector<Hole>> find_gaps(Storage& storage, const Archive& archive) {
  std::vector<Hole> gaps;
  if (!archive.segments.empty()) {
    TRY_ASSIGN(const auto gap, gap_before_log(storage, archive));
    if (gap) gaps.push_back(*gap);
  }
  // A "stretch" is a contiguous range of the log. A gap between two stretches matters only if a
  // backup precedes it.
  const std::vector<Stretch> stretches = stretches_of(archive.segments);
  for (std::size_t i = 1; i < stretches.size(); ++i) {
    const Hole gap{stretches[i - 1].end, stretches[i].first};
    if (std::any_of(archive.sets.begin(), archive.sets.end(),
                    [&gap](const SetName& set) { return set.entry <= gap.until.entry; }))
      gaps.push_back(gap);
  }
  // Planning a restore of the latest state also reveals entries that are missing at the log's end.
  const auto newest = make_plan(archive, {});
  if (newest && newest->hole && (gaps.empty() || gaps.back().until.entry < newest->end.entry))
    gaps.push_back(*newest->hole);
  return gaps;
}

Result<Base> find_base(Storage& storage, std::vector<SetName> sets,
                       const std::vector<std::string>& recipients) {
  std::sort(sets.begin(), sets.end(), [](const SetName& a, const SetName& b) {
    return std::tie(a.entry, a.taken_at) > std::tie(b.entry, b.taken_at);
  });
  Base base;
  // Only the newest backup that a backup service made is examined. If it is unusable, no older
  // backup takes its place.
  for (const SetName& set : sets) {
    const auto check = check_set(storage, set, Depth::sizes);
    if (!check && check.error().code == Errc::unauthorized) continue;  // Another user made it.
    if (!check) return Failure{check.error()};
    if (!check->contents || check->contents->is_rescue) continue;
    base.damage = MUTANT(base_files_not_checked) ? "" : check->damage;
    const bool is_whole = check->is_proven || MUTANT(base_files_not_checked);
    base.has_other_keys = check->contents->recipients != recipients;
    if (is_whole && !base.has_other_keys) base.set = set;
    break;
  }
  return base;
}

Result<std::vector<SegmentName>> list_log_since(Storage& storage, ClusterId cluster,
                                                std::optional<Index> after, Index head,
                                                SegmentSizes& sizes) {
  TRY_ASSIGN(const std::vector<std::string> days, list_log_days(storage, cluster));
  std::vector<SegmentName> segments;
  const auto has_range = [after, head](const Stretch& stretch) {
    return stretch.end.entry >= head && (!after || stretch.first <= *after + 1);
  };
  // The log has one folder per day. They are read newest first.
  for (auto day = days.rbegin(); day != days.rend(); ++day) {
    TRY_ASSIGN(const auto more, list_segments(storage, cluster, *day, &sizes));
    segments.insert(segments.end(), more.begin(), more.end());
    sort(segments);
    if (std::ranges::any_of(stretches_of(segments), has_range)) break;
  }
  return segments;
}

Result<std::string> SizeCheck::find_damage(Storage& storage,
                                           const std::vector<SegmentName>& segments,
                                           const SegmentSizes& listed, Index after) {
  // No valid encrypted file is smaller than this.
  constexpr std::uint64_t age_file_bytes_min = 200;
  // The number of receipts (the files with a segment's expected size) that this call may still
  // read. Later calls read the others.
  int receipts_left = 32;
  std::erase_if(known_, [&listed](const auto& one) { return !listed.contains(one.first); });
  for (auto segment = segments.rbegin(); segment != segments.rend(); ++segment) {
    if (segment->end.entry <= after || MUTANT(segment_size_ignored)) continue;
    const std::string name = segment->text();
    const std::uint64_t bytes = listed.at(name);
    if (!known_.contains(name) && receipts_left-- > 0) {
      TRY_ASSIGN(const auto receipt, read_receipt(storage, *segment));
      known_[name] = receipt ? receipt->bytes : bytes;
    }
    const auto known = known_.find(name);
    if (bytes < age_file_bytes_min || (known != known_.end() && known->second != bytes))
      return "'" + segment->path() + "' has the wrong size";
  }
  return std::string{};
}

Result<WallTime> restorable_until(const Archive& archive) {
  TRY_ASSIGN(const Plan plan, make_plan(archive, {}));
  return plan.end.at;
}

Result<WallTime> current_until(Storage& storage, const Archive& archive,
                               const std::vector<SecretKey>& keys) {
  TRY_ASSIGN(const Plan plan, make_plan(archive, {}));
  if (!ends_with_rescue(storage, plan)) return plan.end.at;
  TRY_ASSIGN(const SetReader set, SetReader::open(storage, plan.set, keys));
  return std::min(plan.end.at, last_write_of(set.manifest().counters));
}

bool ends_with_rescue(Storage& storage, const Plan& plan) {
  if (!plan.segments.empty() || MUTANT(rescue_counts_as_fresh)) return false;
  const auto contents = read_contents(storage, plan.set);
  return contents && *contents && (*contents)->is_rescue;
}

}  // namespace mainstay::backup
