// The internal state and methods of RecordStore, which record_store.cpp, record_read.cpp and
// record_snapshots.cpp implement. This header is private to runtime/replication/store.
//
// One thread at a time, the applying thread, applies log entries. It writes the resulting rows to a
// memory table, and then publishes them, which makes them visible to readers. `flusher` later
// writes the memory table to LMDB, and a checkpoint makes the flushed rows durable. Any thread may
// read through a `View`, which overlays the memory tables on an LMDB read transaction.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

#include "runtime/base/time.hpp"
#include "runtime/replication/store/change_tracker.hpp"
#include "runtime/replication/store/checkpoint.hpp"
#include "runtime/replication/store/flusher.hpp"
#include "runtime/replication/store/record_store_open.hpp"
#include "runtime/replication/store/record_tables.hpp"
#include "runtime/replication/store/record_version.hpp"
#include "runtime/replication/store/scrub.hpp"
#include "runtime/replication/store/snapshot_files.hpp"
#include "runtime/sys/page_loader.hpp"

namespace mainstay::store {

class EarlierRows;

// Returns the LMDB options for a record store in the subdirectory `name` of the data directory.
lmdb::EnvOptions record_env_options(const RecordStoreOptions& options, const char* name,
                                    bool create = false);
// Returns the error with which the store rejects calls after a failed write.
Failure earlier_write_failed();

// The context in which entries are applied. It exists until their rows are published to readers.
struct Applying {
  // `tables` and `fatal` must outlive this object.
  Applying(lmdb::Txn begun, MemoryRows published, Flusher::Room given, const RecordTables& tables,
           const FatalHandler& fatal)
      : txn{std::move(begun)},
        room{std::move(given)},
        rows{{room.table}, std::move(published.frozen), published.counters},
        writer{txn, tables, fatal, rows, *room.table} {}
  Applying(const Applying&) = delete;
  Applying& operator=(const Applying&) = delete;

  bool is_full() const { return room.table->bytes() >= room.bytes_max; }

  lmdb::Txn txn;  // A read-only transaction. Writes go to the memory table.
  // The memory table that receives the writes, and its size limit.
  const Flusher::Room room;
  // The in-memory rows that the writer reads: its own table, and the one that is being flushed.
  const MemoryRows rows;
  TableWriter writer;
};

// Opens a compacted copy of the records, such as a snapshot, for reading. Only one thread may use
// it.
struct CopiedRecords {
  lmdb::Env env;
  std::optional<lmdb::Txn> txn;
  RecordTables tables;
  record::Counters counters;

  Result<void> open(const std::filesystem::path& directory, std::uint64_t map_bytes);
};

struct RecordStore::Impl {
  explicit Impl(const RecordStoreOptions& wanted)
      : options{wanted},
        scrub{wanted.scrub_piece_bytes},
        files{wanted.data_directory / snapshots_name, wanted.free_bytes_min, wanted.free_bytes} {}
  ~Impl() { drop_idle(); }

  RecordStoreOptions options;
  // The LMDB environment, with its checkpoints.
  CheckpointedEnv env;
  // Keeps the data file in memory. It must be destroyed before `env`. Only the applying thread uses
  // it.
  std::optional<sys::PageLoader> page_loader;
  RecordTables tables;
  // The trackers that record which rows the flushes change, for differential backups.
  ChangeTrackers trackers;
  // The integrity check of all rows.
  Scrub scrub;
  // The files in snapshots/.
  SnapshotFiles files;
  std::mutex one_copy;  // Held while a snapshot is copied, until the copy has its final file name.
  // The index of the snapshot in records.next/. Only the thread that calls finish_staging() uses
  // it.
  consensus::Index staged = 0;
  // The last applied log entry, and the last one that is included in a checkpoint.
  std::atomic<consensus::Index> applied{0};
  std::atomic<consensus::Index> durable{0};
  // True after a failed write. Only the applying thread uses this member and the next two.
  bool failed = false;
  // A cache of the parsed collection declarations.
  record::Declarations declarations;
  // The cluster version, and the progress of converting the rows to it.
  RecordVersion version;
  // Copies of the values in `version`, which any thread may read.
  std::atomic<record::ClusterVersion> version_in_force{1}, version_newest{1};
  std::optional<Applying> applying;  // Only the applying thread uses this member.

  std::mutex mutex;  // Guards the members below.
  // Signalled when a read ends, and when a snapshot installation ends.
  std::condition_variable changed;
  // A FrozenRows object reads all rows as they were at one moment, while flushes continue. Each
  // such reader has one element here, to which a flush passes the old values of the rows that it
  // changes.
  std::vector<std::shared_ptr<EarlierRows>> copies;
  std::vector<MDB_txn*>
      // Read transactions that were reset and are kept for reuse, which avoids searching for a
      // reader slot.
      idle;
  // The number of read transactions between begin_read() and end_read().
  std::size_t open_views = 0;
  // The start times of the open views that read() returned.
  std::multiset<MonotonicTime> views_began;
  // The longest duration of a view that ended since the last take_longest_view().
  Micros longest_view{0};
  // True while a snapshot is being installed. It is written only under the mutex.
  std::atomic<bool> switching{false};
  // True if the store has no tables to read, because an installation is replacing them or has
  // failed.
  bool gone = false;
  // Set by end_copies(), when the store is about to close.
  std::atomic<bool> copies_end{false};
  // The last measured usage, which is reported during a snapshot installation.
  StoreUsage known_usage;

  // This member is declared last because its thread uses the other members.
  Flusher flusher{*this};

  // `table_flags` is MDB_CREATE for a new store, and 0 for an existing one.
  Result<void> open(const char* name, unsigned table_flags);
  // Initialises the in-memory state from the opened tables.
  Result<void> load();
  void start_page_loader();
  // begin_applying() creates `applying`. publish() makes its rows visible to readers and destroys
  // it. apply() calls both as needed, and apply_one() for each entry.
  Result<void> begin_applying();
  Result<void> apply(std::span<const consensus::Entry> entries, ApplyResult& result);
  void publish();
  Result<void> apply_one(TableWriter& writer, const consensus::Entry& entry, ApplyResult& result);
  Result<void> change_version(const TableWriter& writer, const consensus::Entry& entry);
  // Limits the size of the memory tables to the space that is left for flushing them.
  void fit_memory_tables();

  // Begins a read transaction on LMDB alone, without the memory tables. `patience` is the longest
  // time to wait for a snapshot installation, and defaults to `view_wait_ms`.
  Result<MDB_txn*> begin_read(std::optional<Millis> patience = {});
  // A `glance` fails with `busy` instead of waiting for an installation or reading a large record.
  enum class LookupMode : std::uint8_t { full, glance };
  Result<record::Lookup> look_up(std::string_view collection, std::string_view key,
                                 LookupMode mode = LookupMode::full);
  // Ends a read that begin_read() has begun. `txn` may be null.
  void end_read(MDB_txn* txn);
  // Aborts the transactions in `idle`.
  void drop_idle();
  // Record the start and the end of a view, for take_longest_view().
  std::multiset<MonotonicTime>::iterator note_view();
  void forget_view(std::multiset<MonotonicTime>::iterator began);
  Micros take_longest_view();
  // Makes the readers in `copies` fail.
  void cancel_copies();
  bool copies_go_on() const { return !switching && !copies_end; }
  // Copies the records to a temporary snapshot file, and returns the directory that holds it.
  Result<std::filesystem::path> copy();
  // Verifies the staged snapshot and stores this node's identity in it.
  Result<void> adopt(const consensus::SnapshotMeta& snapshot) const;
  Result<void> install(const consensus::SnapshotMeta& snapshot);
  // Sets `switching`, and waits until `open_views` is 0. Fails with `busy` after `view_wait_ms`.
  Result<void> wait_for_views();
  StoreUsage usage();
};

// A ReadView that holds an LMDB read transaction until it is destroyed. If `timed` is true, its
// duration counts for take_longest_view().
class View final : public ReadView {
 public:
  View(RecordStore::Impl& owner, MDB_txn* txn, const FatalHandler& fatal, bool timed)
      : owner_{owner},
        txn_{owner.env.env(), txn},
        reader_{txn_, owner.tables, fatal},
        timed_{timed} {
    if (timed_) began_ = owner_.note_view();
  }
  ~View() override {
    if (timed_) owner_.forget_view(began_);
    owner_.end_read(txn_.release());
  }
  View(const View&) = delete;
  View& operator=(const View&) = delete;

  // Makes the rows in the memory tables visible. Without this call, the view shows only LMDB.
  Result<void> add_memory_rows() {
    TRY_ASSIGN(memory_, owner_.flusher.rows_over(txn_));
    reader_.overlay(memory_);
    return {};
  }

  const record::StateReader& state() const override { return reader_; }
  const TableReader& rows() const { return reader_; }

 private:
  RecordStore::Impl& owner_;
  lmdb::Txn txn_;
  MemoryRows memory_;
  TableReader reader_;
  const bool timed_;
  std::multiset<MonotonicTime>::iterator began_;
};

}  // namespace mainstay::store
