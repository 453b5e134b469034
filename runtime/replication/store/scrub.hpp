// A scrub is an integrity check of the record store. It reads every row of every table, and
// compares the sum of the row hashes with the stored state hash. It reads in pieces, each in its
// own transaction, because one long transaction would pin every page that is freed meanwhile. This
// header is private to runtime/replication/store.
//
// The flusher, which is the thread that writes rows to LMDB, continues during a scrub, so a row can
// change after its hash was added to the sum. Each commit therefore reports the difference between
// the new and the old hash of every changed row. Before the next piece, the scrub adds the
// differences of the rows that it has already read. It ignores the other differences, because it
// will read those rows with their new values. A mutex prevents any commit between adding the
// differences and beginning the next transaction.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/replication/store/go_on.hpp"
#include "runtime/replication/store/record_tables.hpp"

namespace mainstay::store {

// Returns the row's contribution to the state hash, or zero if its table is not hashed. Fails with
// `corrupt` or `wrong_version`.
Result<Hash128> hash_of_row(Table table, std::string_view key, std::string_view value);

// Reads an environment's whole data file with ordinary file I/O, to detect unreadable sectors. In
// LMDB's memory map, such a sector would crash the process. Fails with `io_error`, or with `busy`
// if `go_on` returns false.
Result<void> read_file_of(const std::filesystem::path& environment, const GoOn& go_on);

class Scrub {
 public:
  // Provides the read transactions of a scrub.
  class Views {
   public:
    virtual ~Views() = default;
    // Begins a read transaction on the committed rows. May fail with `busy`.
    virtual Result<lmdb::Txn> begin() = 0;
    virtual void end(lmdb::Txn txn) = 0;
    // Runs `action` while no flush is partly committed, so that the rows and the counters in LMDB
    // are consistent.
    virtual Result<void> between_flushes(const std::function<Result<void>()>& action) = 0;
    virtual const RecordTables& tables() const = 0;
  };

  explicit Scrub(std::size_t piece_bytes) : piece_bytes_{piece_bytes} {}

  // Returns true while a scrub runs. A write transaction that begins then must collect its row
  // changes for commit().
  bool running() const { return running_; }
  // Commits `txn` and passes its changes to the running scrub. `noted` is null if no scrub was
  // running when the transaction began.
  Result<void> commit(lmdb::Txn& txn, RowChanges* noted);
  // Makes the running scrub fail, because the tables are about to be replaced.
  void abandon();

  // Runs a scrub. Fails with `corrupt` if the check fails. Fails with `busy` if `go_on` returns
  // false, another scrub is running, abandon() is called, or too many rows are written
  // concurrently.
  Result<void> run(Views& views, const GoOn& go_on);

 private:
  // The scan position. All rows before it are included in the sum.
  struct Position {
    std::size_t table = 0;
    std::string key;
    bool has_passed(const RowChange& change) const;
  };

  // Reads all tables piece by piece, and then compares the hashes.
  Result<void> walk(Views& views, const GoOn& go_on);
  // Updates `sum_` with the changes that were committed since the last piece, and begins a read
  // transaction that sees exactly these changes.
  Result<lmdb::Txn> catch_up_and_begin(Views& views);
  // Adds the hashes of about `piece_bytes_` bytes of rows to `sum_`, and advances the position.
  Result<void> read_piece(const lmdb::Txn& txn, const RecordTables& tables, const GoOn& go_on);
  // Fails with `corrupt` if `sum_` differs from the stored state hash.
  Result<void> compare(const lmdb::Txn& txn, const RecordTables& tables) const;

  const std::size_t piece_bytes_;
  std::atomic<bool> running_{false};  // Written only under the mutex.

  std::mutex mutex_;  // Guards the next three members, and is held during each commit.
  // True if a transaction was committed without recording its changes. The scrub must then start
  // again.
  bool missed_ = false;
  bool abandoned_ = false;
  RowChanges pending_;  // The changes since the current piece's transaction began.

  // Only the scrubbing thread uses these members.
  Position position_;
  Hash128 sum_{};
};

}  // namespace mainstay::store
