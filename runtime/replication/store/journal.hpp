// The write-ahead journal of a CheckpointedEnv (checkpoint.hpp), which is an LMDB environment that
// is durable only up to its last checkpoint. The journal holds the commits since then, with one
// disk flush per commit. This header is private to runtime/replication/store.
//
// Each commit is a frame, and frames belong to generations. Each checkpoint stores a note that
// names the generation to replay from. Taking a checkpoint starts the next generation in the other
// of two files, so that commits continue while the checkpoint is flushed. At most two generations
// are needed: the one in the note and the next.
//
// The files "journal.0" and "journal.1" are created at their full size, so that a flush writes no
// file system metadata. Each sector is checksummed (sealed_file.hpp). Generation g starts at the
// beginning of file g mod 2. Numbers are little-endian.
//
//   frame := crc32c:u32 (of the rest) ∙ bytes:u32 (of the body) ∙ generation:u64 ∙
//            sequence:u64 ∙ body ∙ zeros to a multiple of 8
//   mark  := crc32c:u32 (of the rest) ∙ ffffffff:u32 ∙ generation:u64 ∙ sequence:u64
//
// Once a frame is durable, a mark with its sequence number is written after it. The next frame
// overwrites the mark. The mark is not flushed, so it survives a process crash but may be lost in a
// power failure.
//
// Reading ends at the first invalid frame. A frame that a power failure interrupted was never
// acknowledged. No frame can follow it, because each frame is written only after the previous frame
// is durable. A later valid frame of the same generation, or the mark of a missing frame, therefore
// means corruption. So does a wrong sector checksum, because sector writes are atomic. If a
// corrupted last frame were mistaken for an interrupted write, the node would lose an acknowledged
// write.
//
// The environment's writer thread owns the journal.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"
#include "runtime/replication/store/sealed_file.hpp"

namespace mainstay::store {

class Journal {
 public:
  using Replay = std::function<Result<void>(std::string_view body)>;

  // Creates both files, each of size `file_bytes`. The files are tied to `owner`, so another node's
  // journal is rejected.
  static Result<Journal> create(const std::filesystem::path& directory, Incarnation owner,
                                std::uint64_t file_bytes);
  // Errors: corrupt (a file is missing or truncated), io_error.
  static Result<Journal> open(const std::filesystem::path& directory, Incarnation owner);

  // The position at which a replay begins.
  struct Position {
    std::uint64_t generation = 0;
    std::uint64_t sequence = 0;  // The sequence number of the generation's first frame.
  };

  // Calls `replay` for each frame's body from `from` on, oldest first. Returns the start of the
  // next generation, which has no frames yet. Errors: corrupt, and any error from `replay`.
  Result<Position> read(Position from, const Replay& replay) const;

  // Makes append() write from the beginning of this generation's file. REQUIRES: the file holds no
  // generation that a replay still needs.
  void begin(Position at);
  // Returns the position at which the next generation would begin.
  Position next() const { return {at_.generation + 1, at_.sequence}; }

  bool fits(std::size_t body_bytes) const;
  // Appends a frame with one disk flush, so it is durable on success. Errors: io_error, after which
  // nothing more may be appended. REQUIRES: fits(body.size()).
  Result<void> append(std::string_view body);

 private:
  Result<void> read_generation(Position& at, const Replay& replay) const;

  std::filesystem::path directory_;
  SealedFile& file() { return files_[at_.generation % files_.size()]; }
  const SealedFile& file() const { return files_[at_.generation % files_.size()]; }

  std::array<SealedFile, 2> files_;
  Position at_;        // The current generation, and the sequence number of the next frame.
  std::string frame_;  // A reused buffer.
};

}  // namespace mainstay::store
