#include "runtime/backup/archive/uploads.hpp"

#include <utility>

#include "runtime/base/limits.hpp"

namespace mainstay::backup {

namespace {

// A flush of the node's log waits for one such piece at most.
constexpr std::uint64_t spool_piece_bytes = 2 * limits::mib;
constexpr std::size_t spooled_file_bytes_max = 2 * rows_file_bytes;

}  // namespace

Uploads::Uploads(Place& place, std::string folder, std::optional<Spool> spool)
    : place_{place}, folder_{std::move(folder)}, spool_{std::move(spool)} {}

Uploads::~Uploads() {
  end_thread();
  std::error_code ignored;
  if (spool_) std::filesystem::remove_all(spool_->directory, ignored);
}

Result<void> Uploads::check_folder_is_new() {
  TRY_ASSIGN(const auto files, place_.list(folder_));
  if (files.empty()) return {};
  return fail(Errc::already_exists, "the backup '" + folder_ + "' already exists in '" +
                                        place_.text() + "' and will not be overwritten");
}

Result<void> Uploads::put_next(const std::string& content) {
  const std::string name = folder_ + "/" + rows_file_name(stored_);
  auto put = place_.put(name, content);
  // It may be there although nobody said so, or its folder alone.
  if (!put && put.error().code != Errc::already_exists) static_cast<void>(place_.remove(name));
  if (put) ++stored_;
  return put;
}

Result<void> Uploads::begin() {
  if (!spool_) return check_folder_is_new();
  uploader_ = std::async(std::launch::async, [this] { return upload_queue(); });
  return {};
}

sys::Path Uploads::spooled_path(std::size_t number) const {
  return spool_->directory / rows_file_name(number);
}

Result<void> Uploads::write_to_spool(const std::string& content) const {
  TRY(spool_->check_room(content.size()));
  TRY(sys::make_directory(spool_->directory));
  TRY_ASSIGN(sys::File file, sys::File::open(spooled_path(added_), sys::File::Mode::create));
  TRY(file.write_at(0, content));
  return file.write_back(spool_piece_bytes);
}

Result<void> Uploads::add(std::string content) {
  if (!spool_) return put_next(content);
  // Before finish(), the thread ends only with an error.
  if (uploader_.wait_for(Millis{}) == std::future_status::ready) return uploader_.get();
  std::unique_lock guard{mutex_};
  if (queued_bytes_ < spool_->memory_bytes) {
    queued_bytes_ += content.size();
    queue_.emplace_back(std::move(content));
  } else {
    guard.unlock();
    TRY(write_to_spool(content));
    guard.lock();
    queue_.emplace_back();
  }
  ++added_;
  changed_.notify_one();
  return {};
}

Result<void> Uploads::upload(std::optional<std::string> content) {
  if (!spool_->go_on()) return fail(Errc::busy, "the service is stopping");
  if (content) return put_next(*content);
  const sys::Path path = spooled_path(stored_);
  TRY_ASSIGN(const std::string spooled, sys::read_file(path, spooled_file_bytes_max));
  std::error_code ignored;
  std::filesystem::remove(path, ignored);
  return put_next(spooled);
}

Result<void> Uploads::upload_queue() {
  TRY(check_folder_is_new());
  while (true) {
    std::unique_lock guard{mutex_};
    changed_.wait(guard, [this] { return is_closed_ || !queue_.empty(); });
    if (queue_.empty()) return {};
    std::optional<std::string> next = std::move(queue_.front());
    queue_.pop_front();
    if (next) queued_bytes_ -= next->size();
    guard.unlock();
    TRY(upload(std::move(next)));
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
    if (!place_.remove(folder_ + "/" + rows_file_name(i))) return;
}

}  // namespace mainstay::backup
