#include "runtime/operations/backup/archive/uploads.hpp"

#include <utility>

namespace mainstay::backup {

Uploads::Uploads(Storage& storage, std::string folder, std::optional<Spool> spool)
    : storage_{storage}, folder_{std::move(folder)}, spool_{std::move(spool)} {}

Uploads::~Uploads() {
  end_thread();
}

Result<void> Uploads::check_folder_is_new() {
  TRY_ASSIGN(const auto files, storage_.list(folder_));
  if (files.empty()) return {};
  return fail(Errc::already_exists, "the backup '" + folder_ + "' already exists in '" +
                                        storage_.text() + "' and will not be overwritten");
}

Result<void> Uploads::put_next(const std::string& content) {
  const std::string name = folder_ + "/" + rows_file_name(stored_);
  auto put = storage_.put(name, content);
  // A failed upload may still have created the file or its folder, so they are removed.
  if (!put && put.error().code != Errc::already_exists) static_cast<void>(storage_.remove(name));
  if (put) ++stored_;
  return put;
}

Result<void> Uploads::begin() {
  if (!spool_) return check_folder_is_new();
  uploader_ = std::async(std::launch::async, [this] { return upload_queue(); });
  return {};
}

Result<void> Uploads::add(std::string content) {
  if (!spool_) return put_next(content);
  constexpr Millis failure_check_every{100};
  const auto has_room = [this] { return queued_bytes_ < spool_->memory_bytes; };
  std::unique_lock guard{mutex_};
  do {
    // Before finish() is called, the thread ends only if it has failed.
    if (uploader_.wait_for(Millis{}) == std::future_status::ready) return uploader_.get();
  } while (!changed_.wait_for(guard, failure_check_every, has_room));
  queued_bytes_ += content.size();
  queue_.push_back(std::move(content));
  changed_.notify_one();
  return {};
}

Result<void> Uploads::upload_queue() {
  TRY(check_folder_is_new());
  while (true) {
    std::unique_lock guard{mutex_};
    changed_.wait(guard, [this] { return is_closed_ || !queue_.empty(); });
    if (queue_.empty()) return {};
    const std::string next = std::move(queue_.front());
    queue_.pop_front();
    queued_bytes_ -= next.size();
    changed_.notify_one();
    guard.unlock();
    if (!spool_->go_on()) return fail(Errc::busy, "the service is stopping");
    TRY(put_next(next));
  }
}

Result<void> Uploads::finish() {
  if (!spool_) return {};
  {
    const std::lock_guard guard{mutex_};
    is_closed_ = true;
  }
  changed_.notify_one();
  return uploader_.get();
}

void Uploads::end_thread() {
  if (!uploader_.valid()) return;
  {
    const std::lock_guard guard{mutex_};
    queue_.clear();
    is_closed_ = true;
  }
  changed_.notify_one();
  uploader_.wait();
}

void Uploads::discard() {
  end_thread();
  for (std::size_t i = 0; i < stored_; ++i)
    if (!storage_.remove(folder_ + "/" + rows_file_name(i))) return;
}

}  // namespace mainstay::backup
