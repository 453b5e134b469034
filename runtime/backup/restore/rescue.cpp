#include "runtime/backup/restore/rescue.hpp"

#include <algorithm>

#include "runtime/backup/format/catalogue.hpp"
#include "runtime/backup/restore/rebuild.hpp"
#include "runtime/base/mutant.hpp"

namespace mainstay::backup {

namespace {

// The name of a backup has whole seconds, which may come from another node's clock.
constexpr Millis backup_time_tolerance{2'000};

// A place in the repository's history.
struct Landmark {
  LogPoint point;
  // The time is that of the last write up to the entry. Otherwise it is that of a backup.
  bool is_exact = true;

  WallTime latest_write() const { return is_exact ? point.at : point.at + backup_time_tolerance; }
};

// In the order of their entries. A backup counts only where the log does not reach.
std::vector<Landmark> landmarks_of(const Archive& history) {
  std::vector<Landmark> landmarks;
  consensus::Index log_end = 0;
  for (const SegmentName& segment : history.segments) {
    // An archiver that starts from a backup takes that backup's time as a lower limit.
    const bool is_exact = std::ranges::count(history.sets, segment.end.at, &SetName::taken_at) == 0;
    landmarks.push_back({segment.end, is_exact});
    log_end = std::max(log_end, segment.end.entry);
  }
  for (const SetName& set : history.sets)
    if (set.entry > log_end) landmarks.push_back({{set.entry, set.term, set.taken_at}, false});
  std::ranges::stable_sort(landmarks, {}, [](const Landmark& one) { return one.point.entry; });
  return landmarks;
}

// While the cluster time stands still, many writes share one time, which then identifies none.
bool time_stood_still(const std::vector<Landmark>& landmarks, const LogPoint& point) {
  return std::ranges::any_of(landmarks, [&point](const Landmark& one) {
    return one.point.entry < point.entry && one.point.at == point.at;
  });
}

// The disk's log has reached the landmark.
Result<Continuity::Kind> compare_at(const Landmark& landmark, bool time_is_unique,
                                    const RescuedDisk& disk) {
  using Kind = Continuity::Kind;
  const LogPoint& point = landmark.point;
  // The disk ends with entries that a later leader has replaced. A restore ignores such a rescue.
  if (disk.counters.applied_term < point.term) return Kind::proven;
  TRY_ASSIGN(const auto logged, disk.find_entry(point.entry));
  if (logged && logged->term != point.term) return Kind::diverged;
  if (MUTANT(rescue_compares_terms_only)) return Kind::proven;
  const store::LoggedEntry entry = logged.value_or(store::LoggedEntry{});
  const WallTime written{Millis{static_cast<Millis::rep>(entry.write_millis)}};
  if (logged && written == point.at) return Kind::proven;
  if (disk.archived >= point.entry) return Kind::proven;
  if (!landmark.is_exact)
    return entry.write_term == point.term && written <= landmark.latest_write() ? Kind::proven
                                                                                : Kind::unproven;
  if (written > point.at || last_write_of(disk.counters) < point.at) return Kind::diverged;
  return time_is_unique && disk.has_commit_at(point.at) ? Kind::proven : Kind::unproven;
}

// The disk's log ends before the landmark, so it cannot have a later term or a later write.
bool overtakes(const Landmark& landmark, const RescuedDisk& disk) {
  if (disk.counters.applied_term != landmark.point.term)
    return disk.counters.applied_term > landmark.point.term;
  return landmark.is_exact && last_write_of(disk.counters) > landmark.point.at;
}

}  // namespace

Result<Archive> read_committed_history(Place& place, ClusterId cluster) {
  Archive history;
  TRY_ASSIGN(history.segments, list_segments(place, cluster));
  // The last file may be missing. Its receipt has the same name.
  TRY_ASSIGN(const auto head, read_head(place, cluster));
  if (head) history.segments.push_back(*head);
  TRY_ASSIGN(const SetListing listing, list_sets_of(place, cluster));
  for (const SetName& set : listing.sets) {
    const auto contents = read_contents(place, set);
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

}  // namespace mainstay::backup
