// A simulated disk that can lose unsynced data. The files are real and lie on a memory file system,
// and the real LMDB runs on them. disk_calls.cpp intercepts the program's write, sync and rename
// calls. It records how to undo every block write and directory change that has not been synced
// yet. A power cut undoes a random subset of them, and kill -9 undoes none.
//
// The following changes are durable:
//
// - Blocks after an fsync or fdatasync of their file has returned.
// - Writes through an O_DSYNC descriptor, which LMDB uses for its meta page.
// - Directory changes after an fsync of their directory. Of the unsynced changes, only the most
//   recent ones are undone, as in a journaling file system.
//
// A failed sync drops the blocks that it should have written, as Linux does. The page cache still
// shows them, and later syncs succeed without writing them.
//
// Each SimDisk belongs to one simulated node, and is used by the simulation's thread. It has a lock
// because LMDB's copy thread may write at the same time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/random.hpp"

namespace mainstay::harness {

class SimDisk {
 public:
  // Simulates all files under `directory`, which is created if it is missing. The destructor
  // removes the directory.
  explicit SimDisk(std::filesystem::path directory);
  ~SimDisk();
  SimDisk(const SimDisk&) = delete;
  SimDisk& operator=(const SimDisk&) = delete;

  const std::filesystem::path& directory() const { return directory_; }

  // Prepares for the teardown of the simulated process. Until attach(), every call reports success
  // but has no effect on the disk.
  void detach();
  // Makes the disk usable for the next process.
  void attach();

  // Undoes a random subset of the changes that are not durable. The LMDB environments on the disk
  // must be closed. Returns the number of lost blocks and directory changes.
  std::size_t power_cut(Random& random);

  // Cuts the power after `operations` more writes and syncs. All later operations have no effect
  // and return EIO. cut_happened() then returns true, and the caller must treat the process as dead
  // and ignore its remaining actions.
  void cut_after(std::uint64_t operations);
  bool cut_happened() const;
  void clear_cut();
  void disarm_cut();  // Cancels a cut that has not happened yet.

  // After `operations` more writes and syncs, every write and sync fails with `error` (EIO or
  // ENOSPC) until clear_failure() is called.
  void fail_after(std::uint64_t operations, int error);
  // Like fail_after(), but the failures start with the next sync of a file whose path ends with
  // `suffix`.
  void fail_from_sync_of(const std::string& suffix, int error);
  // Makes only the syncs of matching files fail. failure_happened() does not report this fault, but
  // only the two above.
  void fail_syncs_of(const std::string& suffix, int error);
  bool failure_happened() const;
  void clear_failure();

  // Flips one bit in every occurrence of `text` in a file whose path ends with `suffix`. All
  // occurrences are changed because most are stale copies that the database never reads. Returns
  // false if there is none.
  bool flip_bit(const std::string& suffix, const std::string& text, Random& random);

  // Flips a random bit in a matching file, at or before its last nonzero byte.
  bool flip_any_bit(const std::string& suffix, Random& random);

  // Flips a random bit of the byte at the offset `at` in a matching file.
  bool flip_bit_at(const std::string& suffix, std::uint64_t at, Random& random);

  // Replaces the disk with an empty one.
  void wipe();

  // The content of all files as a running process would read them, by relative path. A directory
  // has no content.
  using Image = std::map<std::filesystem::path, std::optional<std::string>>;
  Image take_image() const;
  // Durably replaces all files with the image. No process may be using the disk.
  void restore(const Image& image);

  std::uint64_t writes() const;
  std::uint64_t syncs() const;
  std::size_t unsynced_blocks() const;

  struct State;

 private:
  std::filesystem::path directory_;
  std::unique_ptr<State> state_;
};

}  // namespace mainstay::harness
