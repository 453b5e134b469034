// The interface through which the Raft core reads the durable log. runtime/replication/store
// implements it over LMDB. The caller owns the reader, which must outlive the core.
#pragma once

#include <optional>
#include <vector>

#include "runtime/replication/consensus/types.hpp"

namespace mainstay::consensus {

// Only the core's thread calls these functions. They show the entries that the log writer has made
// durable. The core itself keeps the entries that are not stored yet. No function returns an error,
// because an implementation stops the process when it finds corruption.
class LogReader {
 public:
  virtual ~LogReader() = default;

  // These functions return the first and the last index in the log. For an empty log, the first
  // index is the snapshot's index + 1, and the last index is the first index - 1.
  virtual Index first_index() const = 0;
  virtual Index last_index() const = 0;

  // Returns the term of an entry in [first_index() - 1, last_index()], or nullopt outside that
  // range. first_index() - 1 is the last entry that a snapshot or a compaction removed.
  virtual std::optional<Term> term(Index index) const = 0;

  // Returns contiguous entries from [low, high), starting at `low`. The sum of their Entry::bytes()
  // is at most `bytes_max`, but at least one entry is returned. The result is empty if `low` has
  // been compacted.
  // REQUIRES: low < high <= last_index() + 1.
  virtual std::vector<Entry> entries(Index low, Index high, std::size_t bytes_max) const = 0;

  // Returns the newest snapshot that other nodes may download. Its index is 0 if there is none.
  virtual SnapshotMeta snapshot() const = 0;

  // Returns every membership entry in (snapshot index, last_index()], oldest first. The core reads
  // them once at the start. The latest one is in effect, whether it is committed or not (Raft
  // thesis, section 4.1).
  virtual std::vector<Entry> membership_entries() const = 0;
};

}  // namespace mainstay::consensus
