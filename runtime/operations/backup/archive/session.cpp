// `inspect()` lists the repository, but does not judge the log that it finds. The next save() does
// that, because the node must first have applied everything that was committed before the listing.
// A segment that does not fit the node's own log or commits then proves that a copy of the cluster,
// with the same ID, has written to the repository.
//
// save() takes these steps:
//
//   1. check_history() compares the listed segments' entry numbers and terms with the node's log.
//      It calls check_content(), which compares their marks with the node's commits.
//   2. The Guard writes a claim, unless this instance already holds the last one.
//   3. is_undisturbed() checks that the claim and the last receipt are still in place.
//   4. The Archiver writes segments, and write_receipts() confirms them.
//   5. note_copies() looks for clusters that were restored from this one.
#include "runtime/operations/backup/archive/session.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/mutant.hpp"
#include "runtime/operations/backup/archive/mark.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/repository.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::backup {

using consensus::Index;

namespace {

// The number of segments whose marks (fingerprints of their last commit) are compared with this
// cluster's commits. One is not enough, because the mark is stored in a segment's receipt, and a
// crashed writer may have left its last segment without one.
constexpr std::size_t marks_compared_max = 3;

}  // namespace

RepositorySession::RepositorySession(ArchiverParts parts, std::shared_ptr<Guard> guard)
    : guard_{std::move(guard)},
      storage_{parts.storage},
      node_{*parts.node},
      cluster_{parts.cluster},
      recipients_{recipient_names(parts.recipients)},
      archiver_{guarded(std::move(parts), guard_)},
      compared_to_{guard_->remembered().head} {}

ArchiverParts RepositorySession::guarded(ArchiverParts parts, const std::shared_ptr<Guard>& guard) {
  parts.before_downgrade = [guard, storage = parts.storage](Index entry) {
    return MUTANT(downgrade_ignored) ? Result<void>{} : guard->require_sets_from(*storage, entry);
  };
  return parts;
}

Result<RepositorySession::Seen> RepositorySession::inspect(bool was_intact) {
  TRY(guard_->inspect(*storage_));
  ScanOrder order = order_scan();
  const Remembered& remembered = guard_->remembered();
  const bool has_met_copy = guard_->is_challenged() || !remembered.foreign_segment.empty();
  if (was_intact && !has_begun_ && !has_met_copy)
    order.unlisted_from = std::max(remembered.head, node_.log().first_index() - 1);
  TRY_ASSIGN(Scan scan, scan_repository(*storage_, std::move(order)));
  return adopt(std::move(scan));
}

ScanOrder RepositorySession::order_scan() {
  for (const Archiver::Written& segment : std::exchange(unscanned_, {}))
    if (segment.file) size_check_.note_written(segment.name, segment.file->bytes);
  unscanned_head_.reset();
  const auto view = node_.records().read();
  const bool is_paired = view && record::read_pairing((*view)->state()).is_paired();
  return {cluster_, recipients_, guard_->remembered().head, is_paired,
          std::exchange(size_check_, {})};
}

Result<RepositorySession::Seen> RepositorySession::inspect(Scan scan) {
  TRY(guard_->inspect(*storage_));
  // The scan may have missed any of the segments that were written while it ran. The next scan
  // checks that they are still there.
  for (const Archiver::Written& segment : unscanned_) scan.segments.push_back(segment.name);
  sort(scan.segments);
  scan.segments.erase(std::unique(scan.segments.begin(), scan.segments.end()), scan.segments.end());
  if (unscanned_head_ && (!scan.head || scan.head->end.entry < unscanned_head_->end.entry))
    scan.head = unscanned_head_;
  return adopt(std::move(scan));
}

Result<RepositorySession::Seen> RepositorySession::adopt(Scan scan) {
  Seen seen;
  TRY_ASSIGN(seen.other_keys, guard_->find_other_keys(*storage_));
  seen.sets = std::move(scan.sets);
  seen.base = std::move(scan.base);
  seen.rivals = std::move(scan.rivals);
  size_check_ = std::move(scan.size_check);
  unchecked_ = std::move(scan.segments);
  seen.is_log_listed = is_log_listed_ = scan.is_log_listed;
  if (!is_log_listed_) {
    // Until the next scan, the log counts as complete from the base backup to the head.
    SegmentName since_base = *scan.head;
    since_base.first = std::min(since_base.first, seen.base.set->entry + 1);
    archiver_.continue_after({since_base}, seen.sets);
  } else {
    archiver_.continue_after(unchecked_, seen.sets);
  }
  // Planning a restore of the latest state from the base backup reveals a gap in the log after it.
  if (seen.base.set && is_log_listed_) {
    const auto plan = make_plan({{*seen.base.set}, unchecked_}, {});
    if (plan) seen.base.gap = plan->hole;
  }
  // `known` is the last entry that the cluster or the repository has recorded as archived.
  const Index known = std::max(guard_->remembered().head, scan.head ? scan.head->end.entry : 0);
  seen.lost_head = archiver_.log().end.entry < known;
  seen.needs_claim = !guard_->has_claim();
  last_receipt_ = scan.head ? receipt_path(*scan.head) : "";
  base_ = seen.base.set;
  TRY(read_marks(scan.head));
  return seen;
}

// Reads the marks (commit fingerprints) of the last segments that this session did not write, for
// check_content(). Checking only the newest segment is not enough. A host that is resumed from a
// memory snapshot keeps its claim and its term, and soon writes the newest segment itself. The
// other cluster's segments would then go unnoticed.
Result<void> RepositorySession::read_marks(const std::optional<SegmentName>& head) {
  std::vector<SegmentName> added;
  for (const SegmentName& segment : unchecked_)
    if (segment.end.entry > compared_to_ && !written_.contains(segment.text()) &&
        !MUTANT(only_head_compared))
      added.push_back(segment);
  if (head && std::ranges::count(added, *head) == 0) added.push_back(*head);
  marks_.clear();
  if (!added.empty()) common_ = std::min(compared_to_, added.front().first - 1);
  for (std::size_t i = 1; i <= std::min(added.size(), marks_compared_max); ++i) {
    const SegmentName& segment = added[added.size() - i];
    TRY_ASSIGN(const auto mark, read_mark(*storage_, segment));
    if (mark) marks_.emplace_back(segment, *mark);
  }
  return {};
}

Result<void> RepositorySession::check_content(const record::StateReader& view) {
  for (const auto& [segment, mark] : std::exchange(marks_, {})) {
    // A mark is a fingerprint of a segment's last commit. `is_own` is unset if this cluster's
    // commit with that revision has expired, and the mark is then accepted.
    const auto is_own = is_own_mark(view, mark);
    if (is_own.value_or(false)) archiver_.learn(mark);
    if (is_own.value_or(true) || MUTANT(content_not_compared)) continue;
    // The segment is remembered as foreign, because the proof is lost once this cluster's own
    // commit with that revision expires.
    guard_->note_foreign(segment);
    return guard_->refuse_foreign_log(
        *storage_, common_,
        fmt::format("the repository has a write with revision {} that this cluster never made",
                    mark.revision));
  }
  // Before its first claim, an instance commits its token, which adds a log entry. Every earlier
  // backup of this cluster therefore ends before the view's last applied entry. If the base backup
  // reaches that entry or has a later term, another cluster made it.
  const record::Counters own = view.counters();
  if (!guard_->has_claim() && base_ &&
      (base_->entry >= own.applied_index || base_->term > own.applied_term))
    return guard_->refuse_foreign_log(*storage_, compared_to_,
                                      "this cluster never made the backup " + base_->text());
  return {};
}

// Records a cluster that was restored from this one as a "copy" if its folder appears while this
// cluster is still archiving. A copy is not treated as this cluster's successor. The check runs
// with every save(), because nothing else distinguishes a brief test restore from a real recovery.
//
// A restored cluster that already exists when the session starts is not recorded, because this
// cluster may be a failed site that restarts after it was replaced.
Result<void> RepositorySession::note_copies() {
  TRY_ASSIGN(const auto clusters, list_clusters(*storage_));
  if (!known_clusters_) known_clusters_ = clusters;
  if (MUTANT(successor_taken_for_copy)) known_clusters_->clear();
  for (const ClusterId other : clusters) {
    if (std::ranges::count(*known_clusters_, other) != 0) continue;
    // A read error is ignored, because a folder can appear before its first file, or belong to
    // another user.
    const auto ancestry = read_ancestors(*storage_, other);
    if (!ancestry || std::ranges::count(ancestry->clusters, cluster_) == 0) continue;
    if (!MUTANT(copy_taken_for_successor)) TRY(write_copy(*storage_, cluster_, other));
    known_clusters_->push_back(other);
  }
  return {};
}

// Checks that the listed segments fit this node's log, and returns the node's last applied entry.
// Every entry that an instance of this service has archived was committed, so this node has applied
// it with the same term. A segment that contradicts this comes from another cluster.
Result<Index> RepositorySession::check_history() {
  TRY_ASSIGN(const auto view, node_.records().read());
  const record::Counters counters = view->state().counters();
  const Index applied = counters.applied_index;
  // `limit` is the last entry that a segment of this cluster can contain. If a copy of the cluster
  // has claimed the repository, the copy's log may look like this cluster's. The limit is then the
  // last entry that this instance has archived.
  const Index limit = guard_->is_challenged() ? guard_->remembered().head : applied;
  const Archive listed{{}, std::exchange(unchecked_, {})};
  if (const auto fork = find_fork(listed); fork && !MUTANT(line_not_compared))
    return guard_->refuse_foreign_log(*storage_, fork->common,
                                      "its log has two histories that contradict each other");
  for (const SegmentName& segment : listed.segments) {
    const LogPoint& end = segment.end;
    const auto term = node_.log().term(end.entry);
    std::string contradiction;
    if (end.entry > applied)
      contradiction = fmt::format("has only reached entry {}", applied);
    else if (term && *term != end.term)
      contradiction = fmt::format("wrote that entry in term {}", *term);
    else if (end.term > counters.applied_term)
      contradiction = fmt::format("has only reached term {}", counters.applied_term);
    else if (end.entry > limit)
      contradiction = fmt::format("has only archived entries up to {}", limit);
    else if (segment.text() == guard_->remembered().foreign_segment)
      contradiction = "had not written that entry when the file appeared";
    if (contradiction.empty() || MUTANT(line_not_compared)) continue;
    // The segment is remembered as foreign, because the contradiction may be temporary. A copy may
    // use the same term as this cluster. Once this node's log has grown past the segment, the
    // checks above would then accept it.
    if (!MUTANT(foreign_segment_forgotten)) guard_->note_foreign(segment);
    return guard_->refuse_foreign_log(
        *storage_, segment.first - 1,
        fmt::format("the repository has log entry {} of term {}, but this cluster {}", end.entry,
                    end.term, contradiction));
  }
  TRY(check_content(view->state()));
  if (!listed.segments.empty() && is_log_listed_) {
    compared_to_ = archiver_.log().end.entry;
    written_.clear();
  }
  return applied;
}

Result<bool> RepositorySession::is_undisturbed() {
  if (MUTANT(checked_at_look_only)) return true;
  TRY_ASSIGN(const bool has_claim, guard_->finds_own_claim(*storage_));
  if (!has_claim) return false;
  if (!last_receipt_.empty()) {
    TRY_ASSIGN(const bool has_head, has_file(*storage_, last_receipt_));
    if (!has_head) return false;
  }
  return guard_->finds_no_later_claim(*storage_);
}

Result<RepositorySession::Step> RepositorySession::save() {
  TRY_ASSIGN(const Index applied, check_history());
  if (!guard_->has_claim()) {
    TRY_ASSIGN(const bool must_wait, guard_->claim(*storage_, applied));
    if (must_wait) return Step{Next::wait_a_bit};
  }
  has_begun_ = true;
  TRY_ASSIGN(const bool undisturbed, is_undisturbed());
  if (!undisturbed) return Step{Next::inspect};
  const Index before = archiver_.log().end.entry;
  const auto saved = archiver_.save();
  guard_->note_head(archiver_.log().end.entry);
  if (!saved) return Failure{saved.error()};
  TRY(write_receipts(saved->complete));
  TRY(note_copies());
  if (archiver_.log().end.entry != before && !MUTANT(checked_at_look_only)) {
    // The claim is checked again, because a network share may have been unmounted while the files
    // were written.
    TRY_ASSIGN(const bool has_claim, guard_->finds_own_claim(*storage_));
    if (!has_claim) return Step{Next::inspect};
  }
  return Step{saved->complete ? Next::promise : Next::save, *saved};
}

// Writes receipts, the unencrypted files with the checksums of the segments just archived. The last
// segment's receipt waits until the archiver has finished its round (`is_complete`), because it
// then also gets the mark.
Result<void> RepositorySession::write_receipts(bool is_complete) {
  const auto write = [this, is_complete](const Archiver::Written& segment) -> Result<void> {
    std::optional<Mark> mark;
    if (is_complete && segment.name.end == archiver_.log().end) mark = archiver_.mark();
    TRY(write_receipt(*storage_, segment.name, segment.file, mark));
    last_receipt_ = receipt_path(segment.name);
    unscanned_head_ = segment.name;
    without_receipt_.reset();
    return {};
  };
  for (const Archiver::Written& segment : archiver_.take_written()) {
    guard_->note_archived();
    written_.insert(segment.name.text());
    unscanned_.push_back(segment);
    if (without_receipt_) TRY(write(*without_receipt_));
    without_receipt_ = segment;
    if (segment.is_large) TRY(write(segment));
  }
  if (!without_receipt_ || !is_complete) return {};
  return write(*without_receipt_);
}

}  // namespace mainstay::backup
