#include "runtime/operations/backup/archive/archiver.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "runtime/base/mutant.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/archive/mark.hpp"
#include "runtime/operations/backup/restore/last_actions.hpp"
#include "runtime/operations/backup/restore/rebuild_plan.hpp"
#include "runtime/operations/backup/survey.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::backup {

using consensus::Entry;
using consensus::EntryKind;
using consensus::Index;

namespace {

// One call of save() runs save_piece() at most this often, so that the caller can report progress.
constexpr int pieces_max = 16;
// Fewer small files than this are not worth merging.
constexpr std::size_t merged_files_min = 8;
// Files of at least this average size are not merged. That would double the work of an already busy
// node.
constexpr std::size_t small_file_bytes_max = limits::mib;
// Bookkeeping alone is archived this often, which proves that the repository still accepts files.
// Each time takes two files, a segment and its receipt.
constexpr std::uint64_t bookkeeping_wait_ms = 180'000;
// More commits than this do not wait, because measure_loss() could not prove that they are only
// bookkeeping.
constexpr record::Revision waiting_commits_max = 1'800;

bool changes_cluster(const Entry& entry) {
  return entry.kind == EntryKind::membership || entry.kind == EntryKind::version;
}

bool has_only_bookkeeping_after(const record::StateReader& view, record::Revision revision) {
  bool is_bookkeeping = true;
  view.scan_commits(revision, [&is_bookkeeping](const record::Commit& commit) {
    is_bookkeeping = cluster::backups::is_bookkeeping(commit);
    return is_bookkeeping;
  });
  return is_bookkeeping;
}

// Returns false if the entries are only state hash checks and term changes, which a restore does
// not need.
bool is_worth_a_file(const std::vector<Entry>& entries) {
  return std::any_of(entries.begin(), entries.end(), [](const Entry& entry) {
    return entry.kind == EntryKind::batch || changes_cluster(entry);
  });
}

}  // namespace

void Archiver::continue_after(const std::vector<SegmentName>& segments,
                              const std::vector<SetName>& sets) {
  SavedLog found;
  if (const auto stretches = stretches_of(segments); !stretches.empty()) {
    found.first = stretches.back().first;
    found.end = stretches.back().end;
  } else if (!sets.empty()) {  // No log has been stored since the newest backup.
    found.first = sets.front().entry + 1;
    found.end = {sets.front().entry, sets.front().term, sets.front().taken_at};
  }
  goal_.reset();
  // A backup is usable only once the archived log has reached it, so nothing may wait until then.
  if (reached_ && !sets.empty() &&
      std::ranges::max(sets, {}, &SetName::entry).entry > reached_->entry)
    reached_.reset();
  // If the repository ends where this archiver has left it, the totals of the small files that
  // await merging stay valid, and are kept.
  if (found.end.entry != 0 && found.end == log_.end) {
    log_.first = found.first;
    return;
  }
  reached_.reset();
  log_ = found;
  log_.needed_from = log_.end.entry + 1;
  large_end_ = log_.end;
  small_bytes_ = small_files_ = 0;
}

Result<Archiver::Saved> Archiver::save() {
  if (!goal_) {
    TRY_ASSIGN(goal_, begin());
  }
  bool more = true;
  for (int pieces = 0; more && pieces < pieces_max && !*parts_.stopping; ++pieces) {
    TRY_ASSIGN(more, save_piece(*goal_));
  }
  const Saved saved{!more, goal_->entry, goal_->revision};
  if (saved.complete) reached_ = std::exchange(goal_, std::nullopt);
  return saved;
}

Result<Archiver::Goal> Archiver::begin() {
  TRY_ASSIGN(const auto view, parts_.node->records().read());
  const record::Counters applied = view->state().counters();
  mark_ = mark_of(view->state(), mark_);
  // If the repository is empty, the archived log starts after the last applied entry. A restored
  // cluster also archives what it did while this service was paused, because another restore of its
  // ancestor must repeat the revocations among those entries.
  if (log_.end.entry == 0) {
    const auto at = Millis{static_cast<Millis::rep>(applied.stamp.millis)};
    log_.end = {applied.applied_index, applied.applied_term, WallTime{at}};
    const Index discarded = parts_.node->log().first_index() - 1;
    if (const auto term = parts_.node->log().term(discarded);
        term && !ancestry_in(view->state(), parts_.cluster).clusters.empty())
      log_.end = {discarded, *term, WallTime{at}};
    large_end_ = log_.end;
    log_.first = log_.needed_from = log_.end.entry + 1;
  }
  if (MUTANT(archived_beyond_applied))
    return Goal{parts_.node->log().last_index(), applied.hash, applied.revision};
  const Goal goal{applied.applied_index, applied.hash, applied.revision, applied.stamp.millis};
  if (!can_wait(view->state(), goal)) reached_.reset();
  examined_ = goal;
  return reached_.value_or(goal);
}

bool Archiver::can_wait(const record::StateReader& view, const Goal& applied) const {
  if (!reached_ || applied.entry == reached_->entry) return false;
  // The first segment never waits. Without its receipt, `backup verify` cannot show that the
  // repository is current.
  if (log_.end.entry < log_.first) return false;
  // A node that is short of space discards even waiting entries. That gap must show at once.
  if (parts_.node->log().first_index() > log_.end.entry + 1) return false;
  const bool is_recent = applied.millis >= reached_->millis &&
                         applied.millis - reached_->millis < bookkeeping_wait_ms &&
                         applied.revision - reached_->revision <= waiting_commits_max &&
                         reached_->revision >= view.counters().floor;
  if (!is_recent || !has_only_bookkeeping_after(view, examined_.revision)) return false;
  if (applied.entry == examined_.entry) return true;
  const auto entries =
      parts_.node->log().read(examined_.entry + 1, applied.entry + 1, parts_.file_bytes);
  return entries && !entries->empty() && entries->back().index == applied.entry &&
         std::ranges::none_of(*entries, changes_cluster);
}

Result<void> Archiver::announce_downgrades(const std::vector<Entry>& entries) const {
  for (const Entry& entry : entries) {
    if (entry.kind != EntryKind::version || !parts_.before_downgrade) continue;
    TRY_ASSIGN(const auto change, wire::decode_version_change(entry.payload.view()));
    if (change.to < change.from) TRY(parts_.before_downgrade(entry.index));
  }
  return {};
}

Result<bool> Archiver::save_piece(const Goal& goal) {
  if (log_.end.entry >= goal.entry) return false;
  auto entries = parts_.node->log().read(log_.end.entry + 1, goal.entry + 1, parts_.file_bytes);
  // The node has already discarded the next entries from its log.
  if (!entries && entries.error().code == Errc::not_found) {
    pass_hole();
    return true;
  }
  if (!entries) return Failure{entries.error()};
  if (entries->empty()) return fail(Errc::unavailable, "the log of this node is not available yet");
  // If the rest of the round has only state hash checks and term changes, no file is written. These
  // entries go into the next file.
  if (entries->back().index == goal.entry && !is_worth_a_file(*entries)) return false;
  TRY(announce_downgrades(*entries));
  for (const Entry& entry : *entries) small_bytes_ += entry.bytes();
  ++small_files_;
  TRY(write(log_.end, *std::move(entries), goal, log_.end));
  TRY(write_large(goal));
  return log_.end.entry < goal.entry;
}

Result<void> Archiver::write(const LogPoint& before, std::vector<Entry> entries, const Goal& goal,
                             LogPoint& end) {
  std::optional<Hash128> hash;
  if (entries.back().index == goal.entry) hash = goal.hash;
  TRY_ASSIGN(const Segment segment,
             segment_behind(parts_.cluster, before, std::move(entries), hash));
  TRY_ASSIGN(const auto file, write_segment(*parts_.storage, segment, parts_.recipients));
  if (file && !MUTANT(upload_not_confirmed))
    TRY(confirm_stored(*parts_.storage, segment.name, *file));
  written_.push_back({segment.name, file});
  end = segment.name.end;
  return {};
}

// Writes the entries of the recent small files again as one large file, if enough bytes or time
// have accumulated. The node's log must keep these entries until then. Advancing `log_.needed_from`
// allows the node to discard them.
Result<void> Archiver::write_large(const Goal& goal) {
  // An entry that changes the cluster version makes this step due at once, because a downgrade
  // waits until the node has discarded that entry from its log.
  const Index changed = parts_.node->log().version_changed();
  const bool holds_change =
      changed >= log_.needed_from && changed <= log_.end.entry && !MUTANT(version_entry_held);
  const bool due = holds_change || small_bytes_ >= parts_.large_file_bytes ||
                   std::chrono::abs(log_.end.at - large_end_.at) >= parts_.large_file_every;
  if (!due) return {};
  if (small_files_ >= merged_files_min && small_bytes_ < small_files_ * small_file_bytes_max) {
    std::vector<Entry> entries = entries_after(large_end_.entry);
    if (!entries.empty()) {
      TRY(write(large_end_, std::move(entries), goal, large_end_));
      written_.back().is_large = true;
    }
  }
  large_end_ = log_.end;
  log_.needed_from = log_.end.entry + 1;
  small_bytes_ = small_files_ = 0;
  return {};
}

// Returns the entries after `entry` up to the end of the archived log. The result is empty if the
// node has already discarded some of them.
std::vector<Entry> Archiver::entries_after(Index entry) const {
  std::vector<Entry> entries;
  while (entry < log_.end.entry) {
    auto more = parts_.node->log().read(entry + 1, log_.end.entry + 1, parts_.large_file_bytes);
    if (!more || more->empty()) return {};
    entry = more->back().index;
    std::move(more->begin(), more->end(), std::back_inserter(entries));
  }
  return entries;
}

// Skips the entries that this node has discarded, and records the gap. The remaining entries are
// still archived, because another node's disk may have the missing ones.
void Archiver::pass_hole() {
  const Index first = parts_.node->log().first_index();
  log_.hole = LogHole{log_.end.entry + 1, first - 1};
  log_.end.entry = first - 1;
  log_.end.term = parts_.node->log().term(first - 1).value_or(log_.end.term);
  log_.first = log_.needed_from = first;
  large_end_ = log_.end;
  small_bytes_ = small_files_ = 0;
}

}  // namespace mainstay::backup
