// The log as the Raft core sees it. It combines the durable entries, which are read through
// LogReader, with an in-memory tail that is not durable yet.
//
//   first … stored        in the log store (the newest ones are also cached in memory)
//   stored+1 … handed     handed to the log writer, but not acknowledged yet
//   handed+1 … last       not yet taken by take_ready()
//
// The store can be ahead of the core, if a commit has not been reported through stored() yet. It
// can also lag, if a truncation has not been written yet. The store is therefore read only at or
// below `stored`, where both always agree.
//
// Invariants: first - 1 <= stored <= handed <= last. The tail in memory is contiguous, ends at
// `last`, and includes stored+1 … last.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "runtime/replication/consensus/log_reader.hpp"

namespace mainstay::consensus {

class UnstableLog {
 public:
  // Caches up to `recent_bytes_max` of durable entries in memory, so that the store rarely has to
  // be read.
  UnstableLog(const LogReader& reader, std::size_t recent_bytes_max);

  Index first() const { return reader_.first_index(); }
  SnapshotMeta snapshot() const { return reader_.snapshot(); }
  Index last() const { return last_; }
  Term last_term() const { return last_term_; }
  Index stored() const { return stored_; }
  bool all_stored() const { return stored_ == last_ && !truncate_from_; }

  // Returns nullopt for an entry that is compacted or does not exist. Index 0 has term 0.
  std::optional<Term> term(Index index) const;
  bool matches(Index index, Term term_wanted) const { return term(index) == term_wanted; }
  // Returns true if a log that ends with (index, its_term) is at least as up-to-date as this log
  // (Raft paper, section 5.4.1).
  bool not_ahead_of(Index index, Term its_term) const;

  // Returns the entries from `low` up to and including `high`. Their size is at most `bytes_max`,
  // but at least one entry is returned. The result is empty if `low` is compacted.
  // REQUIRES: low <= high <= last().
  std::vector<Entry> entries(Index low, Index high, std::size_t bytes_max) const;

  // Returns the largest index <= `from` whose term is <= `bound`. The search stops at `floor`. The
  // result is the last index at which two diverging logs may match.
  Index last_with_term_at_most(Index from, Term bound, Index floor) const;

  // REQUIRES: entry.index == last() + 1 and its term is not below last_term().
  void append(Entry entry);
  // Removes the entry `from` and all later entries.
  // REQUIRES: first() <= from <= last().
  void truncate(Index from);

  bool has_unhanded() const { return handed_ != last_ || truncate_from_; }
  // These two functions return the truncation and the entries for the next write to the log store
  // (a Persist). The entries then count as handed to the log writer.
  std::optional<Index> take_truncation();
  std::vector<Entry> take_unhanded();
  // Records that the entries up to `index` are durable.
  void stored_to(Index index);
  // Empties the log after a snapshot has replaced it.
  void restart_after(Index index, Term term);

 private:
  Index tail_start() const { return last_ + 1 - tail_.size(); }
  const Entry& at(Index index) const { return tail_[index - tail_start()]; }
  // Drops the oldest durable entries from `tail_` until the cached entries fit `recent_bytes_max_`.
  void trim();

  const LogReader& reader_;
  const std::size_t recent_bytes_max_;
  std::deque<Entry> tail_;
  std::size_t recent_bytes_ = 0;  // The size of the durable entries in `tail_`.
  Index stored_ = 0;
  Index handed_ = 0;
  Index last_ = 0;
  Term last_term_ = 0;
  // If entries were truncated after they had been handed to the log writer, the next write must
  // remove them from the store. This is the index of the first such entry.
  std::optional<Index> truncate_from_;
};

}  // namespace mainstay::consensus
