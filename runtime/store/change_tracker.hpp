// Notes which rows of the record store change, so that a differential backup reads only those. The
// flusher hands its notes over in memory, and the owner of a tracker moves them to a file without a
// name. They do not survive a restart.
//
//   notes := flush …
//   flush := entry before:u64 ∙ last entry:u64 ∙ bytes of the rows:u64 ∙ row …
//   row   := table:u8 ∙ key bytes:u16 ∙ old value bytes:u32 ∙ key ∙ [old hash:u64 u64]
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/checksum.hpp"
#include "runtime/store/record_store.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

struct ChangeInbox;

// A row that was written or erased, and what it was before.
struct ChangedRow {
  std::uint8_t table = 0;
  std::uint32_t old_bytes = 0;  // of the value; 0: the row did not exist
  std::string_view key;
  Hash128 old_hash{};  // its part in the state hash
};

struct ChangedRows {
  std::vector<ChangedRow> rows;        // each once, in the order of their tables and keys
  std::unique_ptr<std::string> notes;  // holds the keys
};

// Any thread. A tracker that fails or reaches its limit stops for good, and frees its space.
class ChangeTracker {
 public:
  // Tracks the flushes that begin from now on. `file` is created and removed at once.
  ChangeTracker(RecordStore& records, const sys::Path& file, std::uint64_t bytes_max);

  // Moves the notes from memory to the file. To be called every second or so.
  void flush();
  bool is_running() const;
  // The rows that the entries after `from`, up to `to`, have changed. Both entries must be those of
  // LiveRows. Empty if not all of these changes were tracked.
  std::optional<ChangedRows> between(consensus::Index from, consensus::Index to);

 private:
  void stop();

  const std::uint64_t bytes_max_;
  mutable std::mutex mutex_;            // guards what follows
  std::shared_ptr<ChangeInbox> inbox_;  // null once stopped
  sys::File file_;
  std::uint64_t bytes_ = 0;
};

// The flusher's side: all trackers of one store. Private to runtime/store.
class ChangeTrackers {
 public:
  // Any thread.
  void add(std::weak_ptr<ChangeInbox> inbox);

  // `applied`: the last entry before the flush. Returns whether any tracker wants notes.
  bool begin(consensus::Index applied);
  // `old` is empty if the row did not exist.
  void note(std::uint8_t table, std::string_view key, std::string_view old);
  // Before the last commit of the flush, so that the notes of every copy are there.
  void end(consensus::Index applied);

 private:
  std::mutex mutex_;  // guards inboxes_
  std::vector<std::weak_ptr<ChangeInbox>> inboxes_;

  // Of the current flush.
  std::vector<std::shared_ptr<ChangeInbox>> receivers_;
  consensus::Index before_ = 0;
  std::string rows_;
};

}  // namespace mainstay::store
