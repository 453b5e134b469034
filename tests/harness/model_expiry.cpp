// The part of the reference model (model.hpp) that expires commits, old versions and tombstones.
#include <algorithm>
#include <ranges>

#include "tests/harness/model.hpp"

namespace mainstay::harness {

using record::ChangeKind;
using record::Revision;

namespace {

// The kind of a queued step that applies a shortened history period to one record.
constexpr record::Expiry::Kind review_step{3};
constexpr std::size_t review_step_versions = 32;

}  // namespace

// Expires the rows that are due, in order, and only a limited number per log entry. The limit is at
// least twice the number of rows that the entry has added.
void Model::expire() {
  const Budget rows = version_ >= 4 && added_ != 0 ? 32 : 256;
  const Budget step =
      version_ >= 3 ? std::min<Budget>(options_.expire_rows_min, rows) : options_.expire_rows_min;
  const Budget most = std::max<Budget>(step, 2 * added_);
  added_ = 0;
  for (Budget left = most; left > 0; ++floor_) {
    if (floor_ == commits_.size()) break;
    const Commit& commit = commits_[floor_];
    if (commit.millis + options_.window_ms > millis_) break;
    left -= std::min<Budget>(left, 1 + commit.changes.size());
    age(commit, floor_ + 1, left);
  }
  for (Budget left = most; left > 0 && !due_.empty();) {
    const auto [millis, kind, key, revision] = *due_.begin();
    if (millis > millis_) break;
    due_.erase(due_.begin());
    expire({millis, kind, key.first, key.second, revision}, left);
    left -= std::min<Budget>(left, 1);
  }
  floors_.push_back(floor_);
}

void Model::age(const Commit& commit, Revision revision, Budget& budget) {
  operations_.erase(commit.operation);
  hashes_.erase(commit.operation);
  for (const record::Change& change : commit.changes) {
    const Key key{change.collection, change.key};
    const auto home = collections_.find(change.collection);
    const std::uint64_t kept = home == collections_.end() ? 0 : home->second.history_ms;
    const std::uint64_t due = commit.millis + kept;
    bool waits = kept > options_.window_ms;
    if (change.previous != 0) {
      waits = waits || !forget_history(key, change.previous, budget);
      if (waits) due_.insert({due, record::Expiry::Kind::history, key, change.previous});
    }
    if (change.kind != ChangeKind::remove) continue;
    if (waits)
      due_.insert({due, record::Expiry::Kind::tombstone, key, revision});
    else
      forget_tombstone(key, revision);
  }
}

void Model::expire(const record::Expiry& expiry, Budget& budget) {
  const Key key{expiry.collection, expiry.key};
  if (expiry.kind == review_step) return review(key, expiry.revision, budget);
  if (version_ >= 4 && expiry.kind != record::Expiry::Kind::operation)
    return expire_by_period(expiry, budget);
  switch (expiry.kind) {
    case record::Expiry::Kind::operation:
      operations_.erase(expiry.key);
      hashes_.erase(expiry.key);
      return;
    case record::Expiry::Kind::history:
      if (!forget_history(key, expiry.revision, budget))
        due_.insert({expiry.due_millis, expiry.kind, key, expiry.revision});
      return;
    case record::Expiry::Kind::tombstone:
      forget_tombstone(key, expiry.revision);
  }
}

// Expires the tombstone, unless the record has been written again since.
void Model::forget_tombstone(const Key& key, Revision revision) {
  if (records_.at(key).back().revision == revision) gone_.insert({key, revision});
}

// Expires the record's old versions up to `until`, oldest first. Returns false if the budget ran
// out before the last one.
bool Model::forget_history(const Key& key, Revision until, Budget& budget) {
  for (Version& version : records_.at(key)) {
    if (version.revision > until) break;
    if (!version.held_at(index())) continue;
    if (budget == 0) {
      forgot_in_part_.insert(index());
      return false;
    }
    --budget;
    version.forgotten = index();
  }
  return true;
}

// --- changed history periods, from cluster version 4 on ---

std::vector<const Model::Version*> Model::stored_versions(const Key& key) const {
  std::vector<const Version*> stored;
  const std::vector<Version>& all = records_.at(key);
  if (!gone_.contains({key, all.back().revision})) stored.push_back(&all.back());
  for (const Version& version : all | std::views::reverse)
    if (version.held_at(index())) stored.push_back(&version);
  return stored;
}

// An old version's period begins with its successor, and a tombstone's begins with itself.
std::uint64_t Model::period_end(const Key& key, const Version& successor) const {
  const auto home = collections_.find(key.first);
  const std::uint64_t kept = home == collections_.end() ? 0 : home->second.history_ms;
  return successor.millis + std::max(kept, options_.window_ms);
}

// Expires a queued row if it is due by the collection's present period, and otherwise queues it
// again. A tombstone takes the older versions with it.
void Model::expire_by_period(const record::Expiry& expiry, Budget& budget) {
  const Key key{expiry.collection, expiry.key};
  const std::vector<const Version*> stored = stored_versions(key);
  const auto queued = std::ranges::find_if(
      stored, [&expiry](const Version* each) { return each->revision <= expiry.revision; });
  const bool is_tombstone = expiry.kind == record::Expiry::Kind::tombstone;
  if (queued == stored.end() || is_tombstone != (queued == stored.begin())) return;
  const std::uint64_t due = period_end(key, is_tombstone ? **queued : **std::prev(queued));
  if (due > millis_)
    due_.insert({due, expiry.kind, key, expiry.revision});
  else if (!forget_history(key, expiry.revision, budget))
    due_.insert({expiry.due_millis, expiry.kind, key, expiry.revision});
  else if (is_tombstone)
    forget_tombstone(key, expiry.revision);
}

// Queues a review step for the collection's next record after `key`.
void Model::review_after(const Key& key) {
  for (auto at = records_.upper_bound(key); at != records_.end() && at->first.first == key.first;
       ++at) {
    const Revision revision = at->second.back().revision;
    if (gone_.contains({at->first, revision})) continue;
    due_.insert({0, review_step, at->first, revision});
    return;
  }
}

// Queues the record's versions again by the present period, from the revision `from` backwards.
// Versions that a retained commit has replaced are left to the expiry of that commit.
void Model::review(const Key& key, Revision from, Budget& budget) {
  std::vector<const Version*> step = stored_versions(key);
  std::erase_if(step, [from](const Version* each) { return each->revision > from; });
  step.resize(std::min(step.size(), review_step_versions));
  const auto queue = [&](record::Expiry::Kind kind, const Version& row, const Version& successor) {
    if (successor.revision <= floor_)
      due_.insert({period_end(key, successor), kind, key, row.revision});
  };
  if (!step.empty() && step.front()->tombstone && step.front()->superseded == 0)
    queue(record::Expiry::Kind::tombstone, *step.front(), *step.front());
  for (std::size_t i = 1; i < step.size(); ++i)
    queue(record::Expiry::Kind::history, *step[i], *step[i - 1]);
  if (step.size() == review_step_versions)
    due_.insert({0, review_step, key, step.back()->revision});
  else
    review_after(key);
  budget -= std::min<Budget>(budget, step.size());
}

}  // namespace mainstay::harness
