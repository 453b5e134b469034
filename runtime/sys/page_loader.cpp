#include "runtime/sys/page_loader.hpp"

#include <algorithm>
#include <utility>

#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>

#include "runtime/sys/clock.hpp"
#include "runtime/sys/memory.hpp"
#include "runtime/sys/read_ahead.hpp"

namespace mainstay::sys {

namespace {

constexpr std::uint64_t loaded_piece_bytes = 4 << 20;
constexpr Millis growth_check_interval{250};

}  // namespace

PageLoader::PageLoader(File file, std::span<const char> mapping, Options options)
    : file_{std::move(file)},
      mapping_{mapping},
      options_{options},
      first_size_{mapped_size()},
      thread_{[this] { run(); }} {}

PageLoader::~PageLoader() {
  {
    const std::lock_guard guard{mutex_};
    stopping_ = true;
  }
  stopped_.notify_one();
  thread_.join();
}

// The thread keeps the normal priority. Requests that have to load pages use much more CPU time and
// can saturate the processors, so a low-priority thread would never finish.
void PageLoader::run() {
  ::pthread_setname_np(::pthread_self(), "page_loader");
  for (;;) {
    note_growth();
    const bool has_more = load_next_piece();
    if (!has_more) split_next_piece();
    // Loading continues without a pause. Splitting, which caches appended data again as single
    // pages, pauses after each piece. If neither has work left, the thread sleeps until the next
    // sample of the file's size.
    Millis pause = has_more ? Millis{0} : growth_check_interval;
    if (!has_more && loaded_ <= split_until_) pause = std::max(pause, options_.flushed_after);
    std::unique_lock guard{mutex_};
    if (stopped_.wait_for(guard, pause, [this] { return stopping_; })) return;
  }
}

std::uint64_t PageLoader::mapped_size() const {
  const auto size = std::min<std::uint64_t>(file_.size().value_or(0), mapping_.size());
  return size - size % memory_page_bytes();
}

void PageLoader::note_growth() {
  if (monotonic_now() < next_check_) return;
  next_check_ = monotonic_now() + options_.flushed_after;
  flushed_size_ = std::exchange(seen_size_, mapped_size());
}

// Loads the next piece, and returns true if more remains. Errors are ignored, because they recur
// when the page is used.
bool PageLoader::load_next_piece() {
  const std::uint64_t size = flushed_size_;
  if (size < options_.bytes_min || size <= loaded_ || size > available_memory()) return false;
  const std::uint64_t bytes = std::min(size - loaded_, loaded_piece_bytes);
  load(loaded_, bytes);
  loaded_ += bytes;
  return loaded_ < size;
}

// Drops the next piece of appended data from the mapping and the page cache, and loads it again as
// single pages. This cannot lose data, because the kernel keeps a page that has not reached the
// disk.
void PageLoader::split_next_piece() {
  if (loaded_ <= split_until_) return;
  const std::uint64_t bytes = std::min(loaded_ - split_until_, loaded_piece_bytes);
  ::madvise(const_cast<char*>(mapping_.data()) + split_until_, bytes, MADV_DONTNEED);
  ::posix_fadvise(file_.descriptor(), static_cast<off_t>(split_until_), static_cast<off_t>(bytes),
                  POSIX_FADV_DONTNEED);
  load(split_until_, bytes);
  split_until_ += bytes;
}

// Reads the pages and maps them. Before Linux 5.14, they are read but not mapped.
void PageLoader::load(std::uint64_t offset, std::uint64_t bytes) {
  read_ahead(file_, offset, bytes);
  ::madvise(const_cast<char*>(mapping_.data()) + offset, bytes, MADV_POPULATE_READ);
}

}  // namespace mainstay::sys
