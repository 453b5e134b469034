// Writes the row files of one backup to the repository, in order. A Spool holds the options for
// uploading in the background. If one is given, the files are queued in memory, and a thread
// uploads them while the caller builds the next files. Private to runtime/operations/backup.
#pragma once

#include <condition_variable>
#include <deque>
#include <future>
#include <mutex>
#include <optional>
#include <string>

#include "runtime/operations/backup/format/set.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

// The caller must not use `storage` between begin() and finish() or discard().
class Uploads {
 public:
  Uploads(Storage& storage, std::string folder, std::optional<Spool> spool);
  ~Uploads();
  Uploads(const Uploads&) = delete;
  Uploads& operator=(const Uploads&) = delete;

  // Prepares the uploads. Errors: already_exists, if the folder has files. With a Spool, the upload
  // thread does this check, and a later call returns the error.
  Result<void> begin();
  // Adds the next file. It blocks while the queue is full. Errors: those of Storage::put().
  Result<void> add(std::string content);
  // All files are in the repository when this succeeds.
  Result<void> finish();
  // Removes the files that were written.
  void discard();

 private:
  // Fails with already_exists if the folder has files.
  Result<void> check_folder_is_new();
  Result<void> put_next(const std::string& content);
  // The body of the upload thread. It runs until the queue is closed and empty, or an upload fails.
  Result<void> upload_queue();
  // Drops the queued files, and waits for the upload thread to end.
  void end_thread();

  Storage& storage_;
  const std::string folder_;
  const std::optional<Spool> spool_;
  // The number of uploaded files. The upload thread owns it while it runs.
  std::size_t stored_ = 0;
  std::shared_future<Result<void>> uploader_;

  std::mutex mutex_;  // It guards the members below.
  std::condition_variable changed_;
  std::deque<std::string> queue_;
  std::size_t queued_bytes_ = 0;
  bool is_closed_ = false;
};

}  // namespace mainstay::backup
