// Supports a copy of the records that runs while the node keeps writing (frozen_rows.hpp). For each
// row that changes during the copy, this class stores the value that the row had when the copy
// began. The flusher, which writes changed rows to LMDB, passes each old value as a note. The
// values are kept in memory up to a limit, and then in an unlinked temporary file. The class is
// thread-safe and private to runtime/replication/store.
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "runtime/replication/store/lmdb.hpp"
#include "runtime/replication/store/record_store_open.hpp"

namespace mainstay::store {

// Returns the name of a row. Names sort by table and then by key, which is the order of the copy.
inline std::string row_name(std::uint8_t table, std::string_view key) {
  return std::string(1, static_cast<char>(table)).append(key);
}

class EarlierRows {
 public:
  struct Row {
    std::string name;   // The table's number as one byte, followed by the key.
    std::string value;  // Empty if the row did not exist.
  };

  EarlierRows(const RecordStoreOptions& options, std::size_t memory_bytes)
      : options_{options}, memory_bytes_{memory_bytes} {}

  // Records the value of `row` before the flusher changes it. `after` is the last log entry of the
  // previous flush. The call blocks on the copying thread or the disk only if more than
  // `memory_bytes` of notes are unprocessed.
  void note(consensus::Index after, Row row);
  // Frees all storage. Afterwards, update() and first_from() return `why`.
  void cancel(Error why);

  // Starts the copy of the state after the log entry `moment`. `last_names` holds the name of each
  // table's last row in that state.
  void begin(consensus::Index moment, std::vector<std::string> last_names);
  // Stores the old row values that the flusher has queued. Discards the rows before `position`,
  // because the copy has already read them. Errors: storage_full, io_error.
  Result<void> update(const std::string& position);
  // Returns the first stored row whose name is not less than `name`.
  Result<std::optional<Row>> first_from(const std::string& name);

 private:
  struct Note {
    consensus::Index after = 0;
    Row row;
  };

  // Moves the old row values that the copy still needs from the queue `notes_` to `rows_`. If
  // `rows_` then exceeds the memory limit, move_to_file() moves its rows to `file_`.
  void take_notes();
  Result<void> open_file();
  Result<void> move_to_file();
  void discard(Error why);

  const RecordStoreOptions& options_;
  const std::size_t memory_bytes_;

  std::mutex notes_mutex_;  // Guards the next two fields.
  std::vector<Note> notes_;
  std::size_t note_bytes_ = 0;

  std::mutex mutex_;  // Guards the remaining fields. It must be locked before `notes_mutex_`.
  Result<void> status_;
  // The arguments of begin(). `moment_` is empty until then.
  std::optional<consensus::Index> moment_;
  std::vector<std::string> last_names_;
  // The name of the first row that the copy has not passed yet.
  std::string position_;
  // The earlier values by row name.
  std::map<std::string, std::string> rows_;
  std::size_t row_bytes_ = 0;
  lmdb::Env file_;  // Its values are older than those in `rows_`, and take precedence.
  MDB_dbi table_ = 0;
};

}  // namespace mainstay::store
