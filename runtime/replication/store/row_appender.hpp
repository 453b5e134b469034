// Fills empty LMDB tables with rows that arrive in key order. The work runs as a pipeline. While
// the caller produces a batch of rows, a second thread appends the previous batch. A third thread
// writes the new pages to disk, so that the final sync has little to do. This header is private to
// runtime/replication/store.
#pragma once

#include <future>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/replication/store/lmdb.hpp"

namespace mainstay::store {

// Only one thread may use this class. After an error, only the destructor may be called.
class RowAppender {
 public:
  // `env` must outlive this object, and must have no other write transaction until finish() has
  // returned. Without `background`, the calling thread does all the work.
  RowAppender(const lmdb::Env& env, bool background) : env_{env}, background_{background} {}

  // REQUIRES: the key is greater than every key in the table. An error may concern an earlier row.
  Result<void> add(MDB_dbi table, std::string_view key, std::string_view value);
  // Commits all rows. They are not durable yet.
  Result<void> finish();

 private:
  struct Batch {
    struct Row {
      MDB_dbi table = 0;
      std::size_t key_bytes = 0;
      std::size_t value_bytes = 0;
    };
    std::vector<Row> rows;
    std::string bytes;  // The keys and values of all rows, concatenated.
  };

  Result<void> hand_over();
  Result<void> append(const Batch& batch) const;
  Result<void> write_back_if_idle();

  const lmdb::Env& env_;
  const bool background_;
  // The batch that the caller is filling, and the batch that is being appended.
  Batch filling_, handed_;
  // These come last, because their destructors wait for the threads.
  std::future<Result<void>> appending_, writing_back_;
};

}  // namespace mainstay::store
