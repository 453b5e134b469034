// The internal state and methods of LogStore, which log_open.cpp, log_write.cpp and log_read.cpp
// implement. This header is private to runtime/replication/store.
//
// A write is stored in three places:
//
//   journal  makes it durable with one disk flush, as a frame
//   env      holds the LMDB tables `log` and `meta`, which are durable up to the last checkpoint
//   cache    holds the log's bounds and its most recent entries in memory, for readers
//
// Each log record has a chain hash, which covers the record and its predecessor's chain hash.
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>

#include "runtime/replication/store/checkpoint.hpp"
#include "runtime/replication/store/journal.hpp"
#include "runtime/replication/store/log_cache.hpp"
#include "runtime/replication/store/log_format.hpp"
#include "runtime/replication/store/log_store_open.hpp"

namespace mainstay::store {

// Returns the LMDB key of a log entry, which is the index in native byte order, as MDB_INTEGERKEY
// requires. The returned view points into `index`.
inline std::string_view log_key_of(const consensus::Index& index) {
  return {reinterpret_cast<const char*>(&index), sizeof index};
}
consensus::Index index_of_log_key(std::string_view key);

Result<void> put_start(lmdb::Txn& txn, MDB_dbi meta, const LogStart& start);
Result<LogStart> get_start(const lmdb::Txn& txn, MDB_dbi meta);

// The bounds of the log as seen inside the writer's open transaction. They apply to the tables once
// that transaction commits. `start` is the index just before the first entry, and `snapshot` is the
// index of the snapshot that is offered to peers, or 0.
struct LogPosition {
  consensus::Index start = 0;
  Hash128 start_chain{};
  consensus::Index last = 0;
  Hash128 chain{};  // The chain hash of the record at `last`.
  consensus::Index snapshot = 0;
};

struct LogStore::Impl {
  FatalHandler fatal;
  CheckpointedEnv env;
  Journal journal;
  std::size_t scrub_piece_bytes = 0;
  MDB_dbi log = 0;
  MDB_dbi meta = 0;

  // Only the writer thread modifies the members of this group.
  LogPosition position;
  // The open transaction, which holds writes that are in the journal but are not yet committed to
  // the tables.
  std::optional<lmdb::Txn> gathering;
  std::size_t gathered_bytes = 0;
  // The number of bytes that this node leaves unused in the first journal file after it starts. The
  // value depends on the node id. All nodes write the same log, so without this offset they would
  // all switch journal files and flush a checkpoint at the same entry.
  std::uint64_t journal_left_out = 0;
  bool failed = false;
  // Used only by the test mutant `hard_state_not_in_commit`.
  std::optional<consensus::HardState> late_hard_state;
  // Used only by the test mutant `snapshot_switch_not_durable`.
  std::optional<LogStart> late_start;
  std::atomic<std::uint64_t> commits{0};

  // Guards the members below. It is held only to copy values, and never during disk I/O.
  mutable std::mutex mutex;
  LogCache cache;
  // The last index that is committed to the tables. Later entries can be read only from the cache.
  consensus::Index settled = 0;
  consensus::HardState hard_state;
  consensus::SnapshotMeta snapshot;

  [[noreturn]] void stop(const Error& error) const {
    fatal(error);
    UNREACHABLE();
  }

  // `table_flags` is MDB_CREATE for a new log, and 0 for an existing one.
  Result<void> open(const LogStoreOptions& options, unsigned table_flags);
  // Repeats the writes that the journal holds after the last checkpoint.
  Result<void> replay_journal();
  Result<void> create(const Ownership& owner);
  // Verifies all records in the tables, and fills `cache` and `position` from them.
  Result<void> load();
  // Removes the records from `bad` onwards. Used only by the test mutant `corrupt_tail_truncated`.
  Result<void> cut_from(consensus::Index bad);

  Result<void> commit(lmdb::Txn& txn);
  Result<void> checkpoint();
  // Makes room for a frame in the journal. Returns false if the frame is too large for a journal
  // file.
  Result<bool> make_room(std::size_t frame_bytes);
  // Returns whether LMDB's memory map certainly has room for these writes.
  bool has_room_for(const std::vector<const consensus::Persist*>& persists,
                    std::size_t bytes) const;
  Result<void> write(const std::vector<const consensus::Persist*>& persists);
  // gather() adds writes to the open transaction `gathering`, and settle() commits that
  // transaction. absorb() applies the writes to the cache.
  Result<void> gather(const std::vector<const consensus::Persist*>& persists, std::size_t bytes);
  Result<void> settle();
  void absorb(const std::vector<const consensus::Persist*>& persists);
  // The stage functions write one change to the tables in `txn`, and update the bounds `at`.
  Result<void> stage(lmdb::Txn& txn, LogPosition& at, const consensus::Persist& persist);
  Result<void> stage_restart(lmdb::Txn& txn, LogPosition& at,
                             const consensus::SnapshotMeta& snapshot);
  Result<void> stage_truncation(lmdb::Txn& txn, LogPosition& at, consensus::Index from) const;
  Result<void> stage_append(lmdb::Txn& txn, LogPosition& at, const consensus::Entry& entry) const;
  Result<void> stage_hard_state(lmdb::Txn& txn, const consensus::HardState& state);
  void absorb(const consensus::Persist& persist);
  Result<consensus::Index> compact(consensus::Index to);

  // The progress of a scan that verifies the records in order, possibly in several pieces. The
  // fields describe the last verified record.
  struct Walk {
    consensus::Index last = 0;
    Hash128 chain{};
    consensus::Term term = 0;
    bool ended = false;
  };
  using Visit = std::function<void(const LogHeader& header)>;
  // Verifies the whole log, calls `visit` for each record, and returns the log's bounds.
  Result<LogPosition> walk(const lmdb::Txn& txn, const LogStart& start, const Visit& visit) const;
  // Continues a scan after the record `at`, until about `bytes_max` bytes of records are verified.
  // For the first call, `at` is the log's start.
  Result<void> walk_on(const lmdb::Txn& txn, const LogStart& start, Walk& at, std::size_t bytes_max,
                       const Visit& visit) const;
  // Returns true if the last record that the scan verified is still unchanged in the log.
  Result<bool> stands(const lmdb::Txn& txn, const LogStart& start, const Walk& at) const;
  Result<void> verify(const GoOn& go_on) const;
  Result<std::string_view> record_at(const lmdb::Txn& txn, consensus::Index index) const;
  Result<Hash128> chain_at(const lmdb::Txn& txn, const LogStart& start,
                           consensus::Index index) const;
  Result<std::vector<consensus::Entry>> read(consensus::Index low, consensus::Index high,
                                             std::size_t bytes_max) const;
  Result<consensus::Entry> entry_at(const lmdb::Txn& txn, consensus::Index index) const;
  Result<std::vector<consensus::Entry>> read_memberships() const;
  Result<std::optional<consensus::Membership>> membership_at(consensus::Index index) const;
};

}  // namespace mainstay::store
