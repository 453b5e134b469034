// The inside of a record store, shared by the files record_store, record_read and record_snapshots.
// Private to runtime/store.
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
#include "runtime/store/change_tracker.hpp"
#include "runtime/store/checkpoint.hpp"
#include "runtime/store/flusher.hpp"
#include "runtime/store/record_store_open.hpp"
#include "runtime/store/record_tables.hpp"
#include "runtime/store/record_version.hpp"
#include "runtime/store/scrub.hpp"
#include "runtime/store/snapshot_files.hpp"
#include "runtime/sys/page_loader.hpp"

namespace mainstay::store {

class EarlierRows;

lmdb::EnvOptions record_env_options(const RecordStoreOptions& options, const char* name,
                                    bool create = false);
Failure earlier_write_failed();

// What entries are applied in, until their rows are published.
struct Applying {
  // `tables` and `fatal` must outlive it.
  Applying(lmdb::Txn begun, MemoryRows published, Flusher::Room given, const RecordTables& tables,
           const FatalHandler& fatal)
      : txn{std::move(begun)},
        room{std::move(given)},
        rows{{room.table}, std::move(published.frozen), published.counters},
        writer{txn, tables, fatal, rows, *room.table} {}
  Applying(const Applying&) = delete;
  Applying& operator=(const Applying&) = delete;

  bool is_full() const { return room.table->bytes() >= room.bytes_max; }

  lmdb::Txn txn;  // only reads
  const Flusher::Room room;
  const MemoryRows rows;
  TableWriter writer;
};

// A compacting copy of the records, for reading. One thread.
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
  CheckpointedEnv env;
  std::optional<sys::PageLoader> page_loader;  // must end before `env`; applying thread only
  RecordTables tables;
  ChangeTrackers trackers;
  Scrub scrub;
  SnapshotFiles files;
  std::mutex one_copy;          // held by whoever makes a copy, until it has a place of its own
  consensus::Index staged = 0;  // of the snapshot in records.next/; thread of finish_staging()
  std::atomic<consensus::Index> applied{0};
  std::atomic<consensus::Index> durable{0};
  bool failed = false;                // applying thread only
  record::Declarations declarations;  // applying thread only
  RecordVersion version;              // applying thread only
  std::atomic<record::ClusterVersion> version_in_force{1}, version_newest{1};  // as it says
  std::optional<Applying> applying;  // applying thread only

  std::mutex mutex;  // guards what follows
  std::condition_variable changed;
  std::vector<std::shared_ptr<EarlierRows>> copies;  // one for each FrozenRows
  std::vector<MDB_txn*>
      idle;  // read transactions that were reset: reusing one costs no reader slot search
  std::size_t open_views = 0;
  std::multiset<MonotonicTime> views_began;  // of those that read() gave
  Micros longest_view{0};                    // of those that ended, since it was asked for
  std::atomic<bool> switching{false};        // written under the mutex
  bool gone = false;                         // a switch has failed, and there is nothing to read
  std::atomic<bool> copies_end{false};
  StoreUsage known_usage;  // for the length of a switch

  Flusher flusher{*this};  // last, because its thread uses the other members

  Result<void> open(const char* name, unsigned table_flags);
  Result<void> load();
  void start_page_loader();
  Result<void> begin_applying();
  Result<void> apply(std::span<const consensus::Entry> entries, ApplyResult& result);
  void publish();
  Result<void> apply_one(TableWriter& writer, const consensus::Entry& entry, ApplyResult& result);
  Result<void> change_version(const TableWriter& writer, const consensus::Entry& entry);
  void fit_memory_tables();

  // LMDB alone. `patience`: how long an installation may hold it up; default: view_wait_ms.
  Result<MDB_txn*> begin_read(std::optional<Millis> patience = {});
  enum class Look : std::uint8_t { full, glance };
  Result<record::Lookup> look_up(std::string_view collection, std::string_view key,
                                 Look look = Look::full);
  void end_read(MDB_txn* txn);
  void drop_idle();
  std::multiset<MonotonicTime>::iterator note_view();
  void forget_view(std::multiset<MonotonicTime>::iterator began);
  Micros take_longest_view();
  void cancel_copies();
  bool copies_go_on() const { return !switching && !copies_end; }
  Result<std::filesystem::path> copy();
  Result<void> adopt(const consensus::SnapshotMeta& snapshot) const;
  Result<void> install(const consensus::SnapshotMeta& snapshot);
  Result<void> wait_for_views();
  StoreUsage usage();
};

// A read transaction for as long as it lives.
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

  // Without this call, the view shows LMDB alone.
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
