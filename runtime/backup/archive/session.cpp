#include "runtime/backup/archive/session.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/mutant.hpp"

namespace mainstay::backup {

using consensus::Index;

namespace {

// Each round of archiving earns one credit. A short burst of writes gets a receipt in every round,
// and a cluster that writes all the time gets one in every tenth round.
constexpr int receipt_cost = 10, receipt_credit_max = 300;

}  // namespace

RepositorySession::RepositorySession(ArchiverParts parts, std::shared_ptr<Guard> guard)
    : guard_{std::move(guard)},
      place_{parts.place},
      node_{*parts.node},
      cluster_{parts.cluster},
      recipients_{recipient_names(parts.recipients)},
      archiver_{guarded(std::move(parts), guard_)},
      receipt_credit_{receipt_credit_max} {}

ArchiverParts RepositorySession::guarded(ArchiverParts parts, const std::shared_ptr<Guard>& guard) {
  parts.before_downgrade = [guard, place = parts.place](Index entry) {
    return MUTANT(downgrade_ignored) ? Result<void>{} : guard->require_sets_from(*place, entry);
  };
  return parts;
}

Result<RepositorySession::Seen> RepositorySession::look() {
  TRY(guard_->look(*place_));
  Seen seen;
  TRY_ASSIGN(seen.other_keys, guard_->find_other_keys(*place_));
  TRY_ASSIGN(SetListing listing, list_sets_of(*place_, cluster_));
  seen.sets = std::move(listing.sets);
  TRY_ASSIGN(seen.base, find_base(*place_, seen.sets, recipients_));
  TRY_ASSIGN(const auto head, read_head(*place_, cluster_));
  const Index known = std::max(guard_->remembered().head, head ? head->end.entry : 0);
  SegmentSizes sizes;
  TRY_ASSIGN(unchecked_, list_log_since(*place_, cluster_, seen.base.set, known, sizes));
  if (seen.base.set) {
    TRY_ASSIGN(seen.base.damage,
               size_check_.find_damage(*place_, unchecked_, sizes, seen.base.set->entry));
    if (!seen.base.damage.empty()) seen.base.set.reset();
  }
  archiver_.continue_after(unchecked_, seen.sets);
  if (seen.base.set) {
    const auto plan = make_plan({{*seen.base.set}, unchecked_}, {});
    if (plan) seen.base.gap = plan->hole;
  }
  seen.lost_head = archiver_.log().end.entry < known;
  seen.needs_claim = !guard_->has_claim();
  last_receipt_ = head ? receipt_path(*head) : "";
  return seen;
}

// Everything that an instance of this service has archived was committed, so this node has applied
// it, with the same term. Any other segment comes from another history.
Result<Index> RepositorySession::check_history() {
  TRY_ASSIGN(const auto view, node_.records().read());
  const record::Counters counters = view->state().counters();
  const Index applied = counters.applied_index;
  // A challenger's log may look like ours, but this instance knows how far it has written.
  const Index limit = guard_->is_challenged() ? guard_->remembered().head : applied;
  const Archive listed{{}, std::exchange(unchecked_, {})};
  if (const auto fork = find_fork(listed); fork && !MUTANT(line_not_compared))
    return guard_->refuse_foreign_log(*place_, fork->common,
                                      "its log has two histories that contradict each other");
  for (const SegmentName& segment : listed.segments) {
    const LogPoint& end = segment.end;
    const auto term = node_.log().term(end.entry);
    std::string here;
    if (end.entry > applied)
      here = fmt::format("has only reached entry {}", applied);
    else if (term && *term != end.term)
      here = fmt::format("wrote that entry in term {}", *term);
    else if (end.term > counters.applied_term)
      here = fmt::format("has only reached term {}", counters.applied_term);
    else if (end.entry > limit)
      here = fmt::format("has only archived entries up to {}", limit);
    else if (segment.text() == guard_->remembered().foreign_segment)
      here = "had not written that entry when the file appeared";
    if (here.empty() || MUTANT(line_not_compared)) continue;
    // A copy may have the same term, so the evidence would vanish when this log has grown.
    if (!MUTANT(foreign_segment_forgotten)) guard_->note_foreign(segment);
    return guard_->refuse_foreign_log(
        *place_, segment.first - 1,
        fmt::format("the repository has log entry {} of term {}, but this cluster {}", end.entry,
                    end.term, here));
  }
  return applied;
}

Result<bool> RepositorySession::is_undisturbed() {
  if (MUTANT(checked_at_look_only)) return true;
  TRY_ASSIGN(const bool has_claim, guard_->finds_own_claim(*place_));
  if (!has_claim) return false;
  if (!last_receipt_.empty()) {
    TRY_ASSIGN(const bool has_head, has_file(*place_, last_receipt_));
    if (!has_head) return false;
  }
  return guard_->finds_no_later_claim(*place_);
}

Result<RepositorySession::Step> RepositorySession::save() {
  TRY_ASSIGN(const Index applied, check_history());
  if (!guard_->has_claim()) {
    TRY_ASSIGN(const bool must_wait, guard_->claim(*place_, applied));
    if (must_wait) return Step{Next::wait_a_bit};
  }
  TRY_ASSIGN(const bool undisturbed, is_undisturbed());
  if (!undisturbed) return Step{Next::look};
  const Index before = archiver_.log().end.entry;
  const auto saved = archiver_.save();
  guard_->note_head(archiver_.log().end.entry);
  if (!saved) return Failure{saved.error()};
  TRY(write_receipts(saved->complete));
  if (archiver_.log().end.entry != before && !MUTANT(checked_at_look_only)) {
    // The share may have been unmounted while the files were written.
    TRY_ASSIGN(const bool has_claim, guard_->finds_own_claim(*place_));
    if (!has_claim) return Step{Next::look};
  }
  return Step{saved->complete ? Next::promise : Next::save, *saved};
}

// A large segment always gets a receipt, because pruning needs its checksum.
Result<void> RepositorySession::write_receipts(bool is_complete) {
  const auto write = [this](const Archiver::Written& segment) -> Result<void> {
    TRY(write_receipt(*place_, segment.name, segment.file));
    last_receipt_ = receipt_path(segment.name);
    without_receipt_.reset();
    return {};
  };
  for (const Archiver::Written& segment : archiver_.take_written()) {
    guard_->note_archived();
    if (segment.file) size_check_.note_written(segment.name, segment.file->bytes);
    without_receipt_ = segment;
    if (segment.is_large) TRY(write(segment));
  }
  receipt_credit_ = std::min(receipt_credit_ + 1, receipt_credit_max);
  if (!without_receipt_ || !is_complete || receipt_credit_ < receipt_cost) return {};
  receipt_credit_ -= receipt_cost;
  return write(*without_receipt_);
}

}  // namespace mainstay::backup
