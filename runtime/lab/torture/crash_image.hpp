// Builds crash images, which are copies of a directory as a power failure could have left it. The
// inputs are an earlier copy of the directory and a recording of all later file operations (see
// hook/recording.hpp).
//
// At any point of the recording, all synced data is in the image. Any part of the unsynced data may
// be in it too. For each block, the image has a prefix of its unsynced writes, and the next write
// may be torn at sector boundaries. Of the unsynced directory changes, it has a prefix, as in a
// journaling file system.
//
// The name of a new file counts as durable as soon as the file is, as on ext4. Writes through
// mapped memory are not recorded, but LMDB writes no pages that way.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/base/result.hpp"
#include "runtime/lab/torture/hook/recording.hpp"

namespace mainstay::torture {

inline constexpr std::uint64_t image_block_bytes = 4096;
inline constexpr std::uint64_t image_sector_bytes = 512;

// How much of the unsynced data an image keeps.
enum class Kept : std::uint8_t { nothing, everything, some };

// Replays a recording once from start to end, and builds images along the way. Not thread-safe.
class CrashImages {
 public:
  // `root` is the path of the recorded directory. `base` is a copy of that directory from when the
  // recording began. `work` is a directory for the simulated disk, which this object creates and
  // removes. Fails with `io_error`.
  static Result<CrashImages> open(const std::filesystem::path& recording,
                                  const std::filesystem::path& root,
                                  const std::filesystem::path& base,
                                  const std::filesystem::path& work);
  CrashImages(CrashImages&&) = default;
  CrashImages& operator=(CrashImages&&) = default;
  ~CrashImages();

  // Replays the recording until `records` operations in total are done, or until it ends. Fails
  // with `corrupt` if the recording is invalid, or with `io_error`.
  Result<void> advance(std::uint64_t records);
  std::uint64_t position() const { return position_; }
  bool at_end() const;

  // Writes an image of a power failure at the current position into `directory`, which must not
  // exist.
  Result<void> build(const std::filesystem::path& directory, Kept kept, Random& random) const;

  std::uint64_t unsynced() const;  // The number of writes that are not synced yet.

 private:
  struct Change {  // An unsynced write to a file, or a change of its size.
    bool resize = false;
    std::uint64_t offset = 0;  // For a resize, this is the new size.
    std::string data;
    // The position of this operation in the recording.
    std::uint64_t record = 0;
  };
  struct File {
    // The changes that are not synced yet, oldest first.
    std::vector<Change> pending;
    // The syncs in progress. Each sync's number maps to the position in the recording at which it
    // began.
    std::map<std::uint64_t, std::uint64_t> syncs;
  };
  struct DirectoryChange {  // A directory operation, such as a rename or an unlink.
    RecordKind kind;
    std::string from, to;
  };
  CrashImages() = default;
  // Replays one recorded operation on the simulated disk.
  Result<void> carry_out(const RecordHeader& header, const std::string& body);
  // Handles a recorded operation that assigns a file ID to a path.
  Result<void> see_file(const RecordHeader& header, const std::string& body);
  // Makes the file's changes durable that were recorded before the sync with this number began.
  Result<void> finish_sync(std::uint32_t file, std::uint64_t number);
  // Makes the pending directory operations durable, up to the last one that affects `directory`.
  void finish_directory_sync(const std::string& directory);
  // Returns the path in `work_` that holds the durable contents of the file with this ID.
  std::filesystem::path content(std::uint32_t file) const;
  // Converts a recorded absolute path to a path relative to `root_`.
  std::string relative(const std::string& path) const;

  std::filesystem::path recording_, root_, work_;
  // `position_` counts the replayed operations. `offset_` is the byte offset of the next one, and
  // `size_` is the size of the recording.
  std::uint64_t position_ = 0, offset_ = 0, size_ = 0;
  // The unsynced state of each file, by the file's ID.
  std::map<std::uint32_t, File> files_;
  std::map<std::string, std::uint32_t> names_;  // The file ID of each path, as stored durably.
  // The file ID of each path, as the process sees it.
  std::map<std::string, std::uint32_t> live_names_;
  // The paths of the directories that exist durably.
  std::vector<std::string> directories_;
  std::vector<DirectoryChange> namings_;  // The directory operations that are not synced yet.
  // The next provisional ID for a file of the base copy. The recording replaces it when it names
  // the file.
  std::uint32_t next_base_file_ = 1'000'000;
};

}  // namespace mainstay::torture
