// Keeps a memory-mapped file in memory while it grows. A thread of its own does two jobs.
//
// Loading: Pages that were written with write() and never touched through the mapping look unused
// to the kernel. A host that trims its page cache drops them first, and then each random access
// waits for the disk. The loader therefore maps every page once, in file order. That also warms the
// cache after a restart. The kernel can still reclaim the pages when it needs the memory.
//
// Splitting: Recent kernels cache a long write as one large block, and then walk the whole block
// each time that one page of it is rewritten or flushed. After appended data has reached the disk,
// the loader therefore drops it from the cache and reads it again, which caches it as single pages.
// It does so slowly, because a file that grows fast already keeps the disk busy.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <span>
#include <thread>

#include "runtime/base/time.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::sys {

class PageLoader {
 public:
  struct Options {
    // A smaller file is not loaded. Neither is a file that exceeds the available memory.
    std::uint64_t bytes_min = 0;
    Millis flushed_after{0};  // How long written data usually takes to reach the disk.
  };

  // `mapping` is a shared, read-only mapping of `file` from its start. It may reach past the end of
  // the file, and must outlive the loader.
  PageLoader(File file, std::span<const char> mapping, Options options);
  ~PageLoader();
  PageLoader(const PageLoader&) = delete;
  PageLoader& operator=(const PageLoader&) = delete;

 private:
  void run();
  // Returns the size of the file's mapped part, rounded down to whole pages.
  std::uint64_t mapped_size() const;
  // Samples the file's size once per `flushed_after`, to advance `flushed_size_`.
  void note_growth();
  // These two functions each process one piece of the file. load_next_piece() returns true if more
  // remains to be loaded.
  bool load_next_piece();
  void split_next_piece();
  void load(std::uint64_t offset, std::uint64_t bytes);

  const File file_;
  const std::span<const char> mapping_;
  const Options options_;
  // The file's size when the loader started. Only data that is appended later is split, that is,
  // dropped from the page cache and read again as single pages.
  const std::uint64_t first_size_;
  // The data before this offset has been loaded.
  std::uint64_t loaded_ = 0;
  std::uint64_t split_until_ =
      first_size_;  // The data before this offset is cached as single pages.
  // The file's size at the second most recent check. The data up to here should have reached the
  // disk.
  std::uint64_t flushed_size_ = first_size_;
  // The file's size at the most recent check.
  std::uint64_t seen_size_ = first_size_;
  MonotonicTime next_check_;

  std::mutex mutex_;
  std::condition_variable stopped_;
  bool stopping_ = false;
  std::thread thread_;  // This member is declared last because the thread uses the other members.
};

}  // namespace mainstay::sys
