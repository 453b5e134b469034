// Writes the row files of one backup to the repository, in order. With a spool, a second thread
// does that while the caller makes the next files. Private to runtime/backup.
#pragma once

#include <condition_variable>
#include <deque>
#include <future>
#include <mutex>
#include <optional>
#include <string>

#include "runtime/backup/format/set.hpp"
#include "runtime/backup/places/place.hpp"

namespace mainstay::backup {

// The caller must not use `place` between begin() and finish() or discard().
class Uploads {
 public:
  Uploads(Place& place, std::string folder, std::optional<Spool> spool);
  ~Uploads();
  Uploads(const Uploads&) = delete;
  Uploads& operator=(const Uploads&) = delete;

  // With a spool, an error of the repository is returned by a later call.
  // Errors: already_exists: the folder has files.
  Result<void> begin();
  // Waits while the spool is full. Errors: those of Place::put().
  Result<void> add(std::string content);
  // All files are in the repository when this succeeds.
  Result<void> finish();
  // Removes the files that were written.
  void discard();

 private:
  Result<void> check_folder_is_new();
  Result<void> put_next(const std::string& content);
  Result<void> upload_queue();
  void end_thread();

  Place& place_;
  const std::string folder_;
  const std::optional<Spool> spool_;
  std::size_t stored_ = 0;  // the uploading thread's, while it runs
  std::shared_future<Result<void>> uploader_;

  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::deque<std::string> queue_;
  std::size_t queued_bytes_ = 0;
  bool is_closed_ = false;
};

}  // namespace mainstay::backup
