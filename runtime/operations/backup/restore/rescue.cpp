// The check uses "landmarks", which are points in the repository's history (entry, term and time)
// that file names reveal. The disk must agree with the last landmark that its log reaches
// (compare_at()). It must also not be ahead of the next landmark in term or time (overtakes()).
#include "runtime/operations/backup/restore/rescue.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/operations/backup/restore/rebuild.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::backup {

namespace {

// How much later than the time in a backup's name its last write may be dated. That time is in
// whole seconds, and may come from another node's clock.
constexpr Millis backup_time_tolerance{2'000};

// A point in the repository's history that is known from a file name.
struct Landmark {
  LogPoint point;
  // True if `point.at` is the time of the last write up to the entry. False if it is the time at
  // which a backup was taken.
  bool is_exact = true;

  WallTime latest_write() const { return is_exact ? point.at : point.at + backup_time_tolerance; }
};

// Returns the landmarks, sorted by entry. A backup is included only if it is beyond the end of the
// archived log.
std::vector<Landmark> landmarks_of(const Archive& history) {
  std::vector<Landmark> landmarks;
  consensus::Index log_end = 0;
  for (const SegmentName& segment : history.segments) {
    // An archiver that starts from a backup uses the backup's time as a lower bound for the times
    // in segment names. If a segment's time equals a backup's, it may therefore not be the time of
    // a write, and counts as not exact.
    const bool is_exact = std::ranges::count(history.sets, segment.end.at, &SetName::taken_at) == 0;
    landmarks.push_back({segment.end, is_exact});
    log_end = std::max(log_end, segment.end.entry);
  }
  for (const SetName& set : history.sets)
    if (set.entry > log_end) landmarks.push_back({{set.entry, set.term, set.taken_at}, false});
  std::ranges::stable_sort(landmarks, {}, [](const Landmark& one) { return one.point.entry; });
  return landmarks;
}

// Returns true if an earlier landmark has the same time as `point`. While the cluster time stands
// still, many writes share one timestamp, so the timestamp does not identify a write.
bool time_stood_still(const std::vector<Landmark>& landmarks, const LogPoint& point) {
  return std::ranges::any_of(landmarks, [&point](const Landmark& one) {
    return one.point.entry < point.entry && one.point.at == point.at;
  });
}

// Compares the disk with a landmark, which is a point in the repository's history that a file name
// reveals. The disk's log must reach at least to the landmark's entry.
//
// The first test that gives an answer decides. The tests compare the terms, then the times of the
// last write up to that entry, and finally look for a commit with the landmark's time.
// `time_is_unique` is false if other landmarks have the same time, so that such a commit proves
// nothing.
Result<Continuity::Kind> compare_at(const Landmark& landmark, bool time_is_unique,
                                    const RescuedDisk& disk) {
  using Kind = Continuity::Kind;
  const LogPoint& point = landmark.point;
  // The disk has not reached the landmark's term, so it ends with entries that a later leader has
  // replaced. A restore ignores a backup of such a disk, so that backup cannot cause a loss of
  // data.
  if (disk.counters.applied_term < point.term) return Kind::proven;
  TRY_ASSIGN(const auto logged, disk.find_entry(point.entry));
  if (logged && logged->term != point.term) return Kind::diverged;
  if (MUTANT(rescue_compares_terms_only)) return Kind::proven;
  // `written` is the time of the disk's last write up to the landmark's entry, or 0 if its log no
  // longer shows that write. The same time as the landmark's proves that it is the same write.
  const store::LoggedEntry entry = logged.value_or(store::LoggedEntry{});
  const WallTime written{Millis{static_cast<Millis::rep>(entry.write_millis)}};
  if (logged && written == point.at) return Kind::proven;
  // The node that owns the disk has itself archived this entry, so the repository's entry matches
  // the disk's.
  if (disk.archived >= point.entry) return Kind::proven;
  // An inexact landmark has the time of a backup, not of a write. That is only an upper bound for
  // the time of the last write, and cannot prove a divergence.
  if (!landmark.is_exact)
    return entry.write_term == point.term && written <= landmark.latest_write() ? Kind::proven
                                                                                : Kind::unproven;
  // The histories differ if the disk's last write up to this entry is later than the landmark's
  // time, or if even its newest write is earlier than that time.
  if (written > point.at || last_write_of(disk.counters) < point.at) return Kind::diverged;
  // The disk's log no longer shows the write. The remaining evidence is a commit with the same
  // time.
  return time_is_unique && disk.has_commit_at(point.at) ? Kind::proven : Kind::unproven;
}

// Checks a landmark that lies beyond the end of the disk's log. Returns true if the disk has a
// later term or a later write than the landmark, which is impossible within one history.
bool overtakes(const Landmark& landmark, const RescuedDisk& disk) {
  if (disk.counters.applied_term != landmark.point.term)
    return disk.counters.applied_term > landmark.point.term;
  return landmark.is_exact && last_write_of(disk.counters) > landmark.point.at;
}

// Returns the last entry that the disk's backup services archived in the repository with the given
// IDs. This is reliable, because a backup service records progress only if the repository's log
// matches its own.
consensus::Index last_entry_archived_in(const std::vector<std::string>& ids,
                                        const store::RowExport& rows) {
  consensus::Index archived = 0;
  record::scan_rows(rows.stopped_state(), cluster::backups::states, "",
                    [&](std::string_view, const json::Value& row) {
                      const json::Value* catalogue = row.find("catalogue");
                      if (catalogue != nullptr &&
                          text_of(row, "cluster") == to_string(rows.identity().cluster) &&
                          std::ranges::count(ids, text_of(*catalogue, "id")) != 0)
                        archived = std::max(archived, json::number_at(row, "archived_entry"));
                      return true;
                    });
  return archived;
}

}  // namespace

Result<Archive> read_committed_history(Storage& storage, ClusterId cluster) {
  Archive history;
  TRY_ASSIGN(history.segments, list_segments(storage, cluster));
  // The last segment's file may be missing. Its receipt, a small file that confirms the segment,
  // still gives its name, and read_head() returns that name.
  TRY_ASSIGN(const auto head, read_head(storage, cluster));
  if (head) history.segments.push_back(*head);
  TRY_ASSIGN(const SetListing listing, list_sets_of(storage, cluster));
  for (const SetName& set : listing.sets) {
    const auto contents = read_contents(storage, set);
    if (!contents && contents.error().code == Errc::unavailable) return Failure{contents.error()};
    if (!contents || !*contents || !(*contents)->is_rescue) history.sets.push_back(set);
  }
  return history;
}

Result<Continuity> check_continuity(const Archive& history, const RescuedDisk& disk) {
  const std::vector<Landmark> landmarks = landmarks_of(history);
  if (landmarks.empty()) return Continuity{};
  const LogPoint end = landmarks.back().point;
  const auto next = std::ranges::find_if(landmarks, [&disk](const Landmark& one) {
    return one.point.entry > disk.counters.applied_index;
  });
  if (next != landmarks.end() && overtakes(*next, disk))
    return Continuity{Continuity::Kind::diverged, next->point, end};
  if (next == landmarks.begin()) return Continuity{};
  const Landmark& reached = *std::prev(next);
  TRY_ASSIGN(const Continuity::Kind kind,
             compare_at(reached, !time_stood_still(landmarks, reached.point), disk));
  return Continuity{kind, reached.point, end};
}

Result<Continuity> compare_with_repository(Storage& repository, const std::string& data,
                                           const store::RowExport& rows) {
  TRY_ASSIGN(const Archive history, read_committed_history(repository, rows.identity().cluster));
  TRY_ASSIGN(const auto root, repository.list(""));
  RescuedDisk disk;
  disk.counters = rows.counters();
  disk.archived = last_entry_archived_in(repository_ids(root), rows);
  disk.find_entry = [&data, &rows](consensus::Index entry) {
    return store::find_in_stopped_log(data, rows.identity(), entry);
  };
  disk.has_commit_at = [&state = rows.stopped_state()](WallTime time) {
    const auto millis =
        static_cast<std::uint64_t>(std::chrono::floor<Millis>(time).time_since_epoch().count());
    return record::last_commit_by(state, record::read_time_state(state), millis) == millis;
  };
  return check_continuity(history, disk);
}

}  // namespace mainstay::backup
