// Takes applied rows from memory to LMDB, and from there to a checkpoint. Private to runtime/store.
// docs/decisions/0007-checkpoints.md gives the reasons and the limits.
//
// The applier writes to the active memory table. When that table is full or due, it is frozen and
// flushed in pieces (table_flush.hpp), while the applier fills the next one. Readers lay both
// tables over LMDB, so it does not matter to them how far the flush has come. Everything that uses
// LMDB alone, such as a checkpoint or a copy, must begin between two flushes.
//
// A serving node flushes on a thread of its own. Without that thread, a caller that would have to
// wait writes the pieces itself. After a failure, nothing is written any more, and every call of
// the applier returns that error. Other callers get busy, because only the applier stops the node.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/store/memory_table.hpp"
#include "runtime/store/record_store.hpp"
#include "runtime/store/record_version.hpp"

namespace mainstay::store {

class TableFlush;

class Flusher {
 public:
  explicit Flusher(RecordStore::Impl& store);
  ~Flusher();
  Flusher(const Flusher&) = delete;
  Flusher& operator=(const Flusher&) = delete;

  // --- the applier ---

  // LMDB was opened with these counters. REQUIRES: all rows are flushed, and no thread runs.
  void reset(const record::Counters& counters);
  // Rows in memory take no disk space yet, so the tables shrink when `bytes` of space get few.
  void fit_into(std::uint64_t bytes);

  struct Room {
    std::shared_ptr<MemoryTable> table;
    std::size_t bytes_max = 0;  // When the table reaches this size, publish and begin again.
  };
  // Waits while the flush lags too far behind. The table stays active until publish().
  Result<Room> begin_applying();
  void publish(const record::Counters& counters, const RecordVersion& version);

  // Writes all published rows to LMDB.
  Result<void> flush();
  // The same, and ends the thread. The caller then owns the environment until its next call.
  Result<void> flush_and_stop();
  // Call this about once per second. It starts the flush and the checkpoint that are due.
  Result<void> tick();

  // --- any thread; errors: busy if the flush makes no progress ---

  // The published rows that go with the read transaction `txn`, which may be renewed for that.
  Result<MemoryRows> rows_over(const lmdb::Txn& txn);
  // False while open views hold on to too many flushed tables.
  bool may_pin();

  using Action = std::function<Result<void>()>;
  // Runs `action` while LMDB alone holds a valid state. No flush begins meanwhile, so be quick.
  Result<void> between_flushes(const Action& action);
  // The same, and that state includes all rows that were published before the call.
  Result<void> after_flush(const Action& action);
  // For a long action that begins its own transaction at an unknown time. Flushes go on, with small
  // tables and one commit each. One caller at a time.
  Result<void> with_whole_commits(const Action& action);

 private:
  using Guard = std::unique_lock<std::mutex>;
  using Step = std::uint64_t;  // counts the calls of publish()
  enum class Caller : std::uint8_t { applier, other };
  static constexpr std::size_t small_table_bytes = limits::mib;

  // These need the mutex. Those that take the guard release it meanwhile.
  Result<void> await(Guard& guard, Caller caller, const std::function<bool()>& is_reached);
  Result<void> flush(Guard& guard, Caller caller);
  std::size_t table_bytes() const;
  std::size_t active_bytes_max() const;
  bool is_active_full() const;
  bool may_apply() const;
  void freeze_if_wanted();
  bool can_write() const;
  void write_piece(Guard& guard);
  void retire_frozen(std::size_t commit);
  bool can_checkpoint() const;
  void advance_checkpoint(Guard& guard);
  void start_thread();

  Result<void> start_checkpoint(consensus::Index index, std::size_t bytes);
  void run();
  void stop_thread();

  RecordStore::Impl& store_;
  std::thread thread_;                     // The applier starts and ends it.
  consensus::Index becoming_durable_ = 0;  // by the running checkpoint; the thread's own

  std::mutex mutex_;  // guards what follows, and is not held while LMDB writes
  std::condition_variable work_, progress_;
  Result<void> status_;
  bool has_thread_ = false;
  bool is_stopping_ = false;

  MemoryRows published_;
  RecordVersion version_;  // goes with `published_`
  std::shared_ptr<MemoryTable> active_;
  bool is_applying_ = false;
  bool follows_full_table_ = false;
  std::size_t fitting_bytes_ = small_table_bytes;
  std::size_t active_ticks_ = 0;  // the age of the active table
  std::size_t keys_at_tick_ = 0;  // its keys at the last tick

  Step published_step_ = 0, frozen_step_ = 0, flushed_step_ = 0, checkpoint_step_ = 0;
  Step flush_wanted_ = 0, checkpoint_wanted_ = 0;

  std::unique_ptr<TableFlush> flush_;  // of the frozen table
  bool is_flushing_ = false;           // LMDB may hold a part of the frozen table.
  bool is_writing_ = false;            // A thread is writing a piece.
  std::size_t rows_flushed_ = 0;
  std::size_t stalled_ticks_ = 0;  // since the last piece
  std::size_t holders_ = 0;        // callers of between_flushes()
  bool keeps_tables_small_ = false, commits_whole_ = false;

  record::Counters flushed_;        // as of the last complete flush
  std::size_t flushed_commit_ = 0;  // LMDB's ID of its last commit
  std::size_t bytes_since_checkpoint_ = 0;
  std::vector<std::pair<std::weak_ptr<const MemoryTable>, std::size_t>> retired_;  // with bytes
};

}  // namespace mainstay::store
