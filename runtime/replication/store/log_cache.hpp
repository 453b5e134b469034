// The in-memory part of a log store. It holds the log's bounds, the terms, and the most recent
// entries in decoded form, so that the leader can replicate to followers without reading the disk.
// The class is private to runtime/replication/store. It is not thread-safe, and the log store
// protects it with a mutex.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::store {

// The position just before the log's first entry. It is set by the formation of the cluster, by an
// installed snapshot, or by compaction.
struct LogStart {
  consensus::Index index = 0;
  consensus::Term term = 0;
  // The chain hash of the entry at `index`, which covers that entry and its predecessors
  // (log_format.hpp). It is zero after cluster formation or a snapshot installation.
  Hash128 chain{};
  consensus::Membership membership;  // The membership as of `index`.
};

class LogCache {
 public:
  // Resets the cache to an empty log whose first entry will follow `start`.
  void restart(LogStart start);
  void append(const consensus::Entry& entry);
  // Registers an entry that was found on disk when the log was opened, without caching its content.
  void append_cold(consensus::Index index, consensus::Term term, consensus::EntryKind kind);
  void truncate(consensus::Index from);
  // Drops all entries up to and including start.index.
  void compact(LogStart start);

  const LogStart& start() const { return start_; }
  consensus::Index last() const { return last_; }

  // Returns nullopt if `index` is outside the log, or if its term is too old to be cached. In the
  // second case holds(index) is true, and the caller must read the term from disk.
  std::optional<consensus::Term> term(consensus::Index index) const;
  bool holds(consensus::Index index) const { return index > start_.index && index <= last_; }

  // Returns cached entries in [low, high), up to `bytes_max` bytes. The first entry may exceed that
  // limit. Returns nullopt if `low` is older than the oldest cached entry.
  std::optional<std::vector<consensus::Entry>> entries(consensus::Index low, consensus::Index high,
                                                       std::size_t bytes_max) const;
  // Returns the indexes of the entries that change the membership, in ascending order.
  const std::deque<consensus::Index>& memberships() const { return memberships_; }
  // Returns an upper bound for the index of the last entry that changed the cluster version.
  consensus::Index version_changed() const { return version_changed_; }

 private:
  // A sequence of consecutive entries that have the same term.
  struct TermRun {
    consensus::Index first = 0;
    consensus::Term term = 0;
  };

  consensus::Index tail_first() const { return last_ + 1 - tail_.size(); }

  LogStart start_;
  consensus::Index last_ = 0;
  std::deque<TermRun> runs_;  // The most recent runs, at most limits::log_term_runs_max.
  // The most recent entries, without gaps up to `last_`. Their size is limited by
  // limits::log_tail_bytes_max.
  std::deque<consensus::Entry> tail_;
  std::size_t tail_bytes_ = 0;
  std::deque<consensus::Index> memberships_;
  consensus::Index version_changed_ = 0;
};

}  // namespace mainstay::store
