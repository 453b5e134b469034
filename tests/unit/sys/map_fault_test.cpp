#include "runtime/sys/map_fault.hpp"

#include <filesystem>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

constexpr std::size_t page_bytes = 4096;

class MapFaultTest : public testing::Test {
 protected:
  MapFaultTest() {
    std::filesystem::create_directory(directory_);
    EXPECT_TRUE(write_file_durably(file_, std::string(4 * page_bytes, 'x')));
  }
  ~MapFaultTest() override { std::filesystem::remove_all(directory_); }

  // Runs in a child process. Maps the file from its second page, truncates the file, and then reads
  // a lost page on another thread, as LMDB could.
  [[noreturn]] void read_what_is_lost(int kind = MAP_SHARED) const {
    std::signal(SIGBUS, SIG_DFL);  // Removes the sanitizer's handler.
    note_map_faults(note_);
    const auto file = File::open(file_, File::Mode::write);
    const void* map =
        mmap(nullptr, 3 * page_bytes, PROT_READ, kind, file->descriptor(), page_bytes);
    std::filesystem::resize_file(file_, page_bytes);
    std::thread{[map] {
      const volatile char* byte = static_cast<const char*>(map) + page_bytes + 7;
      std::_Exit(*byte);
    }}.join();
    std::_Exit(0);
  }

  const Path directory_ =
      std::filesystem::temp_directory_path() / ("map fault " + std::to_string(getpid()));
  const Path file_ = directory_ / "data.mdb";
  const Path note_ = directory_ / "damaged.txt";
};

TEST_F(MapFaultTest, APartThatCannotBeReadEndsTheProcessWithANote) {
  const std::string expected = "cannot read byte 8199 of " + file_.string();
  EXPECT_EXIT(read_what_is_lost(), testing::ExitedWithCode(74), expected);
  EXPECT_EQ(read_file(note_, 1000).value_or(""), expected + "\n");
}

TEST_F(MapFaultTest, TheNextStartLooksWhetherItStillCannotBeRead) {
  EXPECT_TRUE(check_noted_fault(note_)) << "no note";
  EXPECT_EXIT(read_what_is_lost(), testing::ExitedWithCode(74), "");
  const auto damaged = check_noted_fault(note_);
  ASSERT_FALSE(damaged);
  EXPECT_EQ(damaged.error().code, Errc::corrupt);
  EXPECT_THAT(damaged.error().message, testing::HasSubstr("data.mdb: the file is truncated"));
  std::filesystem::resize_file(file_, 4 * page_bytes);
  EXPECT_TRUE(check_noted_fault(note_)) << "it was for a moment";
  std::filesystem::remove(file_);
  EXPECT_TRUE(check_noted_fault(note_)) << "set aside";
  ASSERT_TRUE(write_file_durably(note_, "record 7 is damaged\n"));
  EXPECT_TRUE(check_noted_fault(note_)) << "damage of another kind";
}

TEST_F(MapFaultTest, AnyOtherBusErrorIsACrash) {
  const auto crash = [this] {
    std::signal(SIGBUS, SIG_DFL);
    note_map_faults(note_);
    raise(SIGBUS);
  };
  EXPECT_EXIT(crash(), testing::KilledBySignal(SIGBUS), "");
  EXPECT_EXIT(read_what_is_lost(MAP_PRIVATE), testing::KilledBySignal(SIGBUS), "")
      << "a library that was replaced";
  EXPECT_FALSE(std::filesystem::exists(note_));
}

}  // namespace
}  // namespace mainstay::sys
