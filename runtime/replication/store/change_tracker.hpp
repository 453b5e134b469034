// Tracks which rows of the record store change, so that a differential backup reads only these
// rows. The flusher (flusher.hpp) writes batches of changed rows to LMDB, and each batch is a
// flush. It passes a note about each row to the tracker's inbox in memory. The tracker's owner
// moves the notes to an unlinked temporary file, so they do not survive a restart. Their format is:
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
#include "runtime/replication/store/record_store.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

struct ChangeInbox;

// A row that was written or erased, with the size and hash of its previous value.
struct ChangedRow {
  std::uint8_t table = 0;
  std::uint32_t old_bytes = 0;  // 0 if the row did not exist.
  std::string_view key;
  Hash128 old_hash{};  // The old row's contribution to the state hash.
};

struct ChangedRows {
  std::vector<ChangedRow> rows;        // Each row appears once, sorted by table and key.
  std::unique_ptr<std::string> notes;  // Owns the memory of the rows' keys.
};

// Thread-safe. A tracker that fails or reaches its size limit stops permanently and frees its
// space.
class ChangeTracker {
 public:
  // Tracks all flushes that begin after this call. `file` is created and immediately unlinked.
  ChangeTracker(RecordStore& records, const sys::Path& file, std::uint64_t bytes_max);

  // Moves the notes from memory to the file. Call it about once a second.
  void flush();
  bool is_running() const;
  // Returns the rows that the log entries after `from`, up to and including `to`, have changed.
  // Both indexes must be the last entry of a flush, as the applied index of a LiveRows object is.
  // Returns nullopt if some of these changes were not tracked.
  std::optional<ChangedRows> between(consensus::Index from, consensus::Index to);

 private:
  void stop();

  const std::uint64_t bytes_max_;
  mutable std::mutex mutex_;            // Guards the following fields.
  std::shared_ptr<ChangeInbox> inbox_;  // Null once the tracker has stopped.
  sys::File file_;
  std::uint64_t bytes_ = 0;
};

// The flusher's interface to all trackers of one store. It is private to runtime/replication/store.
class ChangeTrackers {
 public:
  // May be called from any thread.
  void add(std::weak_ptr<ChangeInbox> inbox);

  // Begins a flush. `applied` is the last entry before the flush. Returns whether any tracker needs
  // notes.
  bool begin(consensus::Index applied);
  // Records that the flush changes a row. `old` is the row's previous value, or empty if the row
  // did not exist.
  void note(std::uint8_t table, std::string_view key, std::string_view old);
  // Ends a flush whose last entry is `applied`, and delivers its notes. Must be called before the
  // flush's last commit, so that the notes exist for every state that a backup can copy.
  void end(consensus::Index applied);

 private:
  std::mutex mutex_;  // guards inboxes_
  std::vector<std::weak_ptr<ChangeInbox>> inboxes_;

  // The state of the current flush: the inboxes of the running trackers, the last log entry before
  // the flush, and the encoded notes about its rows.
  std::vector<std::shared_ptr<ChangeInbox>> receivers_;
  consensus::Index before_ = 0;
  std::string rows_;
};

}  // namespace mainstay::store
