// Manages the files in snapshots/. To make a snapshot for a peer, the node copies its LMDB
// environment to copying/ and renames the finished copy to <id>.snap. A snapshot that the node
// receives is collected (staged) in <id>.part. An id has the form <log index>-<term>-<checksum>, in
// hexadecimal. docs/formats/snapshot.md describes the format. This header is private to
// runtime/replication/store.
//
// Any thread may call read_chunk(), prune() and interrupt(). Only one thread at a time may call
// copy(), drop_copy() and publish(). The remaining methods belong to a single thread.
#pragma once

#include <filesystem>
#include <functional>
#include <mutex>
#include <vector>

#include "runtime/replication/consensus/types.hpp"
#include "runtime/replication/store/lmdb.hpp"
#include "runtime/replication/store/usage.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

class SnapshotFiles {
 public:
  // `free_bytes_min` is the disk space that must stay free when a snapshot is created or received.
  SnapshotFiles(std::filesystem::path directory, std::uint64_t free_bytes_min, FreeBytes free_bytes)
      : directory_{std::move(directory)},
        free_bytes_min_{free_bytes_min},
        free_bytes_{std::move(free_bytes)} {}

  // Creates the directory, and removes any incomplete copy that a crash left.
  Result<void> prepare();

  // Makes a durable, compacted copy of the environment as of the start of the call. Returns the
  // directory that holds the copy. Fails with `storage_full`, or with `busy` if interrupt() is
  // called or `go_on` returns false at the start.
  Result<std::filesystem::path> copy(const lmdb::Env& env, std::uint64_t used_bytes,
                                     const std::function<bool()>& go_on);
  // Removes the copy. Errors are ignored, because the next copy() also removes it. A reader that
  // has the file open can continue to read.
  void drop_copy() const;
  // Renames the copy to <id>.snap, and returns `meta` with the checksum, size and id filled in. The
  // caller supplies the other fields. Fails with `busy` if `go_on` returns false.
  Result<consensus::SnapshotMeta> publish(consensus::SnapshotMeta meta,
                                          const std::function<bool()>& go_on);
  // Makes a running copy() fail soon with `busy`.
  void interrupt();
  Result<std::string> read_chunk(const std::string& id, std::uint64_t offset,
                                 std::size_t bytes_max) const;
  // Returns true if <id>.snap exists.
  bool holds(const std::string& id) const;
  // Verifies the file against the checksum at the end of its name. Fails with `corrupt` or `busy`.
  Result<void> check(const std::string& id, const std::function<bool()>& go_on) const;
  // Removes all .snap files except those whose log index is in `kept`.
  Result<void> prune(const std::vector<consensus::Index>& kept);
  // Returns how many bytes of disk space must be freed before a file of `bytes` fits, or 0 if it
  // fits.
  Result<std::uint64_t> lacking_for(std::uint64_t bytes) const;

  // Returns how many bytes of this snapshot have been received.
  std::uint64_t staged_bytes(const std::string& id) const;
  // Removes the partly received snapshots whose index is at most `up_to`.
  Result<void> drop_parts(consensus::Index up_to) const;
  // Appends received bytes to <id>.part. `offset` must equal staged_bytes(). The first chunk
  // removes all other partly received snapshots.
  Result<void> stage_chunk(const consensus::SnapshotMeta& meta, std::uint64_t offset,
                           std::string_view data);
  // Verifies the size and checksum of the received file, makes it durable and returns its path.
  // Fails with `corrupt` if the checksum is wrong, and with `io_error` if the file cannot be
  // synced. The file is removed in both cases.
  Result<std::filesystem::path> finish(const consensus::SnapshotMeta& meta);

 private:
  // Returns the path for a snapshot id. The id comes from another node and becomes a file name, so
  // it is validated. An invalid id causes `invalid_argument`.
  Result<std::filesystem::path> path_of(const std::string& id, const char* ending) const;
  Result<void> check_space(std::uint64_t wanted) const;
  Result<void> drop_other_parts(const std::filesystem::path& kept) const;
  // Writes the compacted copy to copying/ and syncs it.
  Result<void> write_copy(const lmdb::Env& env, std::uint64_t used_bytes,
                          const std::function<bool()>& go_on);

  std::filesystem::path directory_;
  std::uint64_t free_bytes_min_;
  FreeBytes free_bytes_;
  // The id of the snapshot for which this process has received bytes. A failed sync clears it.
  std::string receiving_;
  std::mutex copy_mutex_;  // Guards the members below.
  // The file that write_copy() is writing, or null.
  const sys::File* copying_ = nullptr;
  bool interrupted_ = false;
};

// Returns the XXH3-128 hash of a whole file. Fails with `busy` if `go_on` returns false.
Result<Hash128> checksum_of_file(const std::filesystem::path& path,
                                 const std::function<bool()>& go_on = {});

}  // namespace mainstay::store
