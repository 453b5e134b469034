#include "runtime/sys/read_ahead.hpp"

#include <chrono>
#include <thread>
#include <vector>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

// Returns the number of the file's pages that are in the page cache.
std::size_t resident(const File& file, std::size_t bytes) {
  void* const map = ::mmap(nullptr, bytes, PROT_READ, MAP_SHARED, file.descriptor(), 0);
  std::vector<unsigned char> pages(bytes / static_cast<std::size_t>(::sysconf(_SC_PAGESIZE)));
  EXPECT_EQ(::mincore(map, bytes, pages.data()), 0);
  ::munmap(map, bytes);
  std::size_t count = 0;
  for (const unsigned char page : pages) count += page & 1U;
  return count;
}

TEST(ReadAheadTest, TheWholeFileIsInTheMemoryAfterwards) {
  std::string name = std::filesystem::temp_directory_path() / "mainstay-read-ahead-XXXXXX";
  ::close(::mkstemp(name.data()));
  constexpr std::size_t bytes = 8 << 20;
  File file = *File::open(name, File::Mode::write);
  ASSERT_TRUE(file.write_at(0, std::string(bytes, 'x')));
  ASSERT_TRUE(file.sync());
  const std::size_t all = resident(file, bytes);
  // This evicts the pages, except on a tmpfs.
  ::posix_fadvise(file.descriptor(), 0, 0, POSIX_FADV_DONTNEED);
  const std::size_t left = resident(file, bytes);
  read_ahead(name, [] { return false; });
  EXPECT_EQ(resident(file, bytes), left);
  read_ahead(name, [] { return true; });
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds{10};
  while (resident(file, bytes) < all && std::chrono::steady_clock::now() < until)
    std::this_thread::yield();
  EXPECT_EQ(resident(file, bytes), all);
  ::unlink(name.c_str());
}

TEST(ReadAheadTest, AMissingFileIsNoMistake) {
  read_ahead("/nonexistent", [] { return true; });
}

}  // namespace
}  // namespace mainstay::sys
