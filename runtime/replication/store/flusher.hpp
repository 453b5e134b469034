// Writes applied rows from the memory tables to LMDB, and takes checkpoints of LMDB. A checkpoint
// makes the flushed rows durable. This header is private to runtime/replication/store.
// docs/design.md gives the reasons and the limits.
//
// The applier, which applies log entries, writes to the active memory table and then publishes its
// rows to readers. When that table is full or old enough, it is frozen and flushed in pieces
// (table_flush.hpp), while the applier fills the next table. Readers overlay both tables on LMDB,
// so the progress of a flush does not affect them. Any work that uses LMDB alone, such as a
// checkpoint or a copy, must begin between two flushes.
//
// A serving node flushes on a background thread. Without that thread, a caller that would have to
// wait writes the pieces itself. After a failure, nothing more is written, and every call from the
// applier returns that error. Other callers get `busy`, because only the applier may stop the node.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/memory_table.hpp"
#include "runtime/replication/store/record_store.hpp"
#include "runtime/replication/store/record_version.hpp"

namespace mainstay::store {

class TableFlush;

class Flusher {
 public:
  explicit Flusher(RecordStore::Impl& store);
  ~Flusher();
  Flusher(const Flusher&) = delete;
  Flusher& operator=(const Flusher&) = delete;

  // --- Called by the applier ---

  // Sets the counters with which LMDB was opened. REQUIRES: all rows are flushed, and the thread is
  // not running.
  void reset(const record::Counters& counters);
  // Limits the size of the memory tables, so that flushing them needs at most `bytes` of disk
  // space.
  void fit_into(std::uint64_t bytes);

  struct Room {
    std::shared_ptr<MemoryTable> table;
    std::size_t bytes_max = 0;  // At this size, the applier must call publish() and begin again.
  };
  // Returns the table to write to, which stays active until publish(). Blocks while the flush lags
  // too far.
  Result<Room> begin_applying();
  // Makes the rows written since begin_applying() visible to readers.
  void publish(const record::Counters& counters, const RecordVersion& version);

  // Writes all published rows to LMDB.
  Result<void> flush();
  // Works like flush(), and also stops the thread. The caller then has exclusive use of the LMDB
  // environment until it calls the flusher again.
  Result<void> flush_and_stop();
  // Call this about once per second. It starts a flush and a checkpoint if they are due.
  Result<void> tick();

  // --- Called from any thread. Errors: busy if the flush makes no progress. ---

  // Returns the published rows to overlay on the read transaction `txn`. It renews `txn` if that is
  // too old.
  Result<MemoryRows> rows_over(const lmdb::Txn& txn);
  // Returns whether a new read view may keep the memory tables alive (pin them). The result is
  // false while open views keep too many flushed tables in memory.
  bool may_pin();

  using Action = std::function<Result<void>()>;
  // Runs `action` while LMDB by itself holds a consistent state. No flush can begin meanwhile, so
  // `action` must be short.
  Result<void> between_flushes(const Action& action);
  // Works like between_flushes(), and the state includes all rows that were published before the
  // call.
  Result<void> after_flush(const Action& action);
  // Runs a long action that begins its own transaction at an unknown time. Flushes continue
  // meanwhile, but each writes a small table in a single commit, so LMDB is always consistent. Only
  // one caller may use this at a time.
  Result<void> with_whole_commits(const Action& action);

 private:
  using Guard = std::unique_lock<std::mutex>;
  using Step = std::uint64_t;  // Counts the calls of publish().
  enum class Caller : std::uint8_t { applier, other };
  static constexpr std::size_t small_table_bytes = limits::mib;

  // These functions require the mutex. The functions that take the guard may release it
  // temporarily.
  Result<void> await(Guard& guard, Caller caller, const std::function<bool()>& is_reached);
  // Requests a flush of all published rows, and waits for it.
  Result<void> flush(Guard& guard, Caller caller);
  // Returns the size at which a memory table is full.
  std::size_t table_bytes() const;
  // Returns the size up to which the applier may fill the active table. During a flush, it is less
  // than table_bytes().
  std::size_t active_bytes_max() const;
  bool is_active_full() const;
  bool may_apply() const;
  void freeze_if_wanted();
  // Returns whether write_piece() may write the next piece of the frozen table.
  bool can_write() const;
  void write_piece(Guard& guard);
  // Ends a completed flush, whose last LMDB transaction has the ID `commit`.
  void retire_frozen(std::size_t commit);
  bool can_checkpoint() const;
  void advance_checkpoint(Guard& guard);
  void start_thread();

  Result<void> start_checkpoint(consensus::Index index, std::size_t bytes);
  void run();
  void stop_thread();

  RecordStore::Impl& store_;
  std::thread thread_;  // The applier starts and stops this thread.
  // The log index of the running checkpoint. Only the flusher thread uses it.
  consensus::Index becoming_durable_ = 0;

  std::mutex mutex_;  // Guards the following fields. It is not held while LMDB writes.
  // `work_` wakes the flusher thread, and `progress_` wakes the callers that wait for it.
  std::condition_variable work_, progress_;
  Result<void> status_;
  bool has_thread_ = false;
  bool is_stopping_ = false;

  // The rows that readers see on top of LMDB: the active table as of the last publish(), and the
  // frozen table.
  MemoryRows published_;
  RecordVersion version_;  // The version that belongs to `published_`.
  std::shared_ptr<MemoryTable> active_;
  // True from begin_applying() until publish(). The active table cannot be frozen meanwhile.
  bool is_applying_ = false;
  // True if the previous table was frozen because it was full.
  bool follows_full_table_ = false;
  // The largest table that the free disk space allows.
  std::size_t fitting_bytes_ = small_table_bytes;
  std::size_t active_ticks_ = 0;  // The number of ticks since the active table was begun.
  std::size_t keys_at_tick_ = 0;  // The active table's key count at the last tick.

  // The last step that was published, frozen, flushed, and included in a checkpoint.
  Step published_step_ = 0, frozen_step_ = 0, flushed_step_ = 0, checkpoint_step_ = 0;
  // The values of the publish() counter up to which a flush and a checkpoint have been requested.
  Step flush_wanted_ = 0, checkpoint_wanted_ = 0;

  std::unique_ptr<TableFlush> flush_;  // The flush of the frozen table.
  bool is_flushing_ = false;           // LMDB may hold a part of the frozen table.
  bool is_writing_ = false;            // A thread is writing a piece.
  std::size_t rows_flushed_ = 0;
  std::size_t stalled_ticks_ = 0;  // The ticks since the last piece was written.
  std::size_t holders_ = 0;        // The number of callers in between_flushes().
  // with_whole_commits() sets these flags while it runs. The first limits a memory table to
  // `small_table_bytes`. The second makes each flush a single LMDB commit.
  bool keeps_tables_small_ = false, commits_whole_ = false;

  record::Counters flushed_;        // The counters as of the last complete flush.
  std::size_t flushed_commit_ = 0;  // The LMDB transaction ID of that flush's last commit.
  std::size_t bytes_since_checkpoint_ = 0;
  // The flushed tables that views may still hold, with their sizes in bytes.
  std::vector<std::pair<std::weak_ptr<const MemoryTable>, std::size_t>> retired_;
};

}  // namespace mainstay::store
