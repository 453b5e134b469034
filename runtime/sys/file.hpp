// File and directory operations, with the syncs that make a change survive a power failure. Errors
// have the code `io_error`, or `not_found` for a missing path, and their message names the path and
// the system's reason. A failed sync is never retried, because the page cache may then hold data
// that is not on the disk.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::sys {

using Path = std::filesystem::path;

// This advice is appended to every error about a full disk.
inline constexpr std::string_view full_disk_advice = " (the disk is full: free some space on it)";

// Converts an errno value to an Error with the message "cannot <action> '<path>': <reason>".
Error system_error(std::string_view action, const Path& path, int error_number);

// An open file, which the destructor closes. One thread at a time owns it, but several threads may
// call read_at() concurrently.
class File {
 public:
  enum class Mode : std::uint8_t {
    read,    // Opens an existing file for reading.
    write,   // Opens for reading and writing, and creates a missing file.
    create,  // Like `write`, but also truncates an existing file.
  };
  // Fails with `not_found` if the file must exist but is missing.
  static Result<File> open(const Path& path, Mode mode);

  File() = default;
  File(File&& other) noexcept;
  File& operator=(File&& other) noexcept;
  ~File();

  // Reads `bytes_max` bytes at `offset`. Returns fewer bytes only at the end of the file.
  Result<std::string> read_at(std::uint64_t offset, std::size_t bytes_max) const;
  Result<void> write_at(std::uint64_t offset, std::string_view data);
  Result<std::uint64_t> size() const;
  // Makes the content and the size durable (fdatasync).
  Result<void> sync();
  // Writes the file's dirty pages to the disk in pieces, regardless of which descriptor wrote them.
  // Each piece starts after the previous one has completed. Other flushes then wait for at most one
  // piece, and a later sync() has little left to do. This call does not make the data durable.
  Result<void> write_back(std::uint64_t piece_bytes) const;
  int descriptor() const { return descriptor_; }
  // Makes every later write to this descriptor fail as if the disk were full. This aborts a long
  // write by a library that has no way to cancel it. Thread-safe.
  void refuse_writes() const;

 private:
  int descriptor_ = -1;
  Path path_;
};

// Returns the whole content of a file. Fails with `not_found`, or with `too_large` if the file
// exceeds `bytes_max`.
Result<std::string> read_file(const Path& path, std::size_t bytes_max);
// Works like read_file(), for a file that a person edits. The content is passed through
// editor_text() in runtime/base/utf8.hpp.
Result<std::string> read_text_file(const Path& path, std::size_t bytes_max);
// Returns a sentence to append to the error of a library that cannot read UTF-16. Returns "" if the
// file is not UTF-16.
std::string utf16_advice(const Path& path);

// Atomically replaces the file with `content`. After a crash, the file holds either the complete
// old content or the complete new content. The function writes and syncs "<path>.tmp", renames it,
// and syncs the directory.
Result<void> write_file_durably(const Path& path, std::string_view content);

// Makes names created, renamed or removed in this directory durable.
Result<void> sync_directory(const Path& directory);

// Creates the directory and its parents where missing, and makes the names durable.
Result<void> make_directory(const Path& directory);

// Renames within one file system and syncs the directories concerned.
Result<void> rename_durably(const Path& from, const Path& to);

// Durably removes a file, or a directory with all its contents. A missing path is not an error.
Result<void> remove_durably(const Path& path);

// Returns how many bytes an unprivileged process may still write to the file system that holds
// `path`.
Result<std::uint64_t> free_bytes(const Path& path);
// Returns the size of the file system that holds `path`.
Result<std::uint64_t> total_bytes(const Path& path);

// An advisory lock on a file, which is held as long as the object lives. The kernel releases it
// when the process ends.
class LockFile {
 public:
  // Creates the file if it is missing, locks it, and writes the process id into it for diagnostics.
  // If the lock is already held, fails with `conflict` and names the holder's process id.
  static Result<LockFile> acquire(const Path& path);

 private:
  explicit LockFile(File file) : file_{std::move(file)} {}
  File file_;
};

}  // namespace mainstay::sys
