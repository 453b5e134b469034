// The values that rows had when a copy of the records began, for the rows that have changed since
// (frozen_rows.hpp). They are kept in memory, and beyond a limit in a file without a name. Private
// to runtime/store. Thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "runtime/store/lmdb.hpp"
#include "runtime/store/record_store_open.hpp"

namespace mainstay::store {

inline std::string row_name(std::uint8_t table, std::string_view key) {
  return std::string(1, static_cast<char>(table)).append(key);
}

class EarlierRows {
 public:
  struct Row {
    std::string name;   // the table's number as one byte, and then the key
    std::string value;  // empty if the row did not exist
  };

  EarlierRows(const RecordStoreOptions& options, std::size_t memory_bytes)
      : options_{options}, memory_bytes_{memory_bytes} {}

  // The flusher is about to change `row`, in a flush that follows the entry `after`. This
  // waits for the reader or the disk only if the reader has left `memory_bytes` of notes unread.
  void note(consensus::Index after, Row row);
  // Frees everything. From now on, update() and first_from() return `why`.
  void cancel(Error why);

  // The copy shows the state after the entry `moment`, at which each table ended with this name.
  void begin(consensus::Index moment, std::vector<std::string> last_names);
  // Takes in the flusher's notes, and forgets the rows before `position`.
  // Errors: storage_full; io_error.
  Result<void> update(const std::string& position);
  Result<std::optional<Row>> first_from(const std::string& name);

 private:
  struct Note {
    consensus::Index after = 0;
    Row row;
  };

  void take_notes();
  Result<void> open_file();
  Result<void> move_to_file();
  void discard(Error why);

  const RecordStoreOptions& options_;
  const std::size_t memory_bytes_;

  std::mutex notes_mutex_;  // guards the next two members
  std::vector<Note> notes_;
  std::size_t note_bytes_ = 0;

  std::mutex mutex_;  // guards the rest, and is locked first
  Result<void> status_;
  std::optional<consensus::Index> moment_;
  std::vector<std::string> last_names_;
  std::string position_;
  std::map<std::string, std::string> rows_;
  std::size_t row_bytes_ = 0;
  lmdb::Env file_;  // Its value of a row is older than the one in `rows_`.
  MDB_dbi table_ = 0;
};

}  // namespace mainstay::store
