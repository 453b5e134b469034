// An LMDB environment whose commits do not wait for the disk. It reopens in the state of its last
// checkpoint, and its owner replays the later changes. The record store replays the Raft log, and
// the log store replays its journal. This header is private to runtime/replication/store.
//
// The environment runs with MDB_NOSYNC. A checkpoint syncs it and stores a durable copy of LMDB's
// two header pages in a separate file. It also holds a read transaction until the next checkpoint,
// so that LMDB reuses no page that these headers refer to. Opening first restores the copied
// headers. Any pages of later commits that reached the disk are then unreachable. The reasoning is
// in docs/design.md.
//
// The file "checkpoint" consists of checksummed sectors (sealed_file.hpp). Its two halves are
// slots, which are written alternately. The valid slot with the higher sequence number is used.
// Numbers are little-endian, and `note` is the owner's record of where to replay from.
//
//   slot := crc32c:u32 (of the rest) ∙ version:u32 = 2 ∙ sequence:u64 ∙ page_bytes:u32 ∙
//           note_bytes:u32 ∙ note ∙ header pages
//
// If a slot is invalid although all sector checksums match, a power failure interrupted its write.
// The other slot is then intact, and none of its pages has been reused. A wrong sector checksum
// means corruption, and the whole file is rejected. The corrupted slot may have been the newer
// slot, in which case pages of the older slot may have been reused.
//
// The single thread that writes to the environment owns this object. Any thread may read through
// env().
#pragma once

#include <cstdint>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/ids.hpp"
#include "runtime/replication/store/lmdb.hpp"
#include "runtime/replication/store/sealed_file.hpp"

namespace mainstay::store {

inline constexpr const char* checkpoint_name = "checkpoint";
inline constexpr std::uint64_t checkpoint_slot_sectors = 512;
inline constexpr std::size_t checkpoint_note_bytes_max = 4096;

// These functions return the IDs that go into the sector checksums of the two checkpoint files, so
// that a file of another node or purpose is rejected. The numbers 0 and 1 are used by the two
// journal files.
inline SealedFile::FileId log_checkpoint_of(Incarnation owner) {
  return {owner.value, 2};
}
inline SealedFile::FileId records_checkpoint_of(Incarnation owner) {
  return {owner.value, 3};
}

struct CheckpointSlot {
  std::uint64_t sequence = 0;
  std::string note;
  std::string pages;
};
std::string encode(const CheckpointSlot& slot);
// Returns nullopt if the slot was never written, or only partly.
std::optional<CheckpointSlot> decode_checkpoint_slot(std::string_view bytes);

class CheckpointedEnv {
 public:
  // Opens the environment in the state of its last checkpoint. Without a checkpoint file, the
  // environment is used as it is, so it must be new or a synced copy. The caller must then take a
  // first checkpoint. MDB_NOSYNC is added to `options.flags`. If `background` is set, checkpoints
  // are flushed on a separate thread while commits continue. Otherwise start() flushes before it
  // returns. `file_id` identifies the owner, and another owner's checkpoint file is rejected.
  // Errors: corrupt (a wrong sector checksum, or no valid slot), io_error.
  static Result<CheckpointedEnv> open(const lmdb::EnvOptions& options, SealedFile::FileId file_id,
                                      bool background);

  CheckpointedEnv() = default;
  CheckpointedEnv(CheckpointedEnv&&) noexcept = default;
  CheckpointedEnv& operator=(CheckpointedEnv&& other) noexcept;
  ~CheckpointedEnv() { close(); }

  lmdb::Env& env() { return env_; }
  const lmdb::Env& env() const { return env_; }

  // Returns the note of the newest durable checkpoint, or nullopt before the first checkpoint.
  const std::optional<std::string>& note() const { return note_; }

  // start() begins a checkpoint of everything committed so far, and stores `note` with it. With
  // `at_leisure`, a background flush has the lowest disk priority, which suits a caller that will
  // not wait for it. After any error, the environment must not be used. REQUIRES: no write
  // transaction is open, !running(), and note.size() <= checkpoint_note_bytes_max.
  enum class Haste : std::uint8_t { soon, at_leisure };
  Result<void> start(std::string_view note, Haste haste = Haste::soon);
  bool running() const { return flushing_.valid(); }
  // Completes the running checkpoint if its flush has ended. Returns true if no checkpoint is
  // running afterwards.
  Result<bool> poll();
  // Waits for the running checkpoint, if there is one.
  Result<void> finish();
  // Takes a checkpoint, which is durable when the call returns.
  Result<void> checkpoint(std::string_view note);

  void close();

 private:
  struct EndRead {
    void operator()(MDB_txn* txn) const { mdb_txn_abort(txn); }
  };
  using Pin = std::unique_ptr<MDB_txn, EndRead>;

  Result<Pin> pin_now() const;
  Result<void> flush(std::uint64_t sequence, const std::string& slot);

  lmdb::Env env_;
  SealedFile::FileId file_id_;
  std::optional<SealedFile> file_;  // Empty before the first checkpoint.
  bool background_ = false;
  std::uint64_t sequence_ = 0;
  std::optional<std::string> note_;
  // The read transaction that protects the pages of the last checkpoint.
  Pin pin_;

  // The state of the running checkpoint.
  std::future<Result<void>> flushing_;
  std::string next_note_;
  Pin next_pin_;
};

}  // namespace mainstay::store
