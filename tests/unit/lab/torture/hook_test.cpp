// Tests the torture hook, a library that intercepts system calls, in a real process (scribe.cpp).
// The tests cover its recording of file operations, and how it changes syncs and the clock.
#include <cerrno>
#include <csignal>
#include <fstream>
#include <thread>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include "runtime/lab/torture/crash_image.hpp"
#include "runtime/lab/torture/hook/control.hpp"
#include "runtime/lab/torture/nemesis.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/process.hpp"

namespace mainstay::torture {
namespace {

namespace fs = std::filesystem;

constexpr Millis patience{20'000};

class HookTest : public ::testing::Test {
 protected:
  HookTest() : home_{fs::path{::testing::TempDir()} / "mainstay-hook-test"} {
    fs::remove_all(home_);
    fs::create_directories(home_ / "data");
    fs::create_directories(home_ / "base");
    const int fd = ::open((home_ / "control").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    EXPECT_EQ(::ftruncate(fd, sizeof(Control)), 0);
    control_ = static_cast<Control*>(
        ::mmap(nullptr, sizeof(Control), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0));
    ::close(fd);
  }
  ~HookTest() override {
    ::munmap(control_, sizeof(Control));
    fs::remove_all(home_);
  }

  sys::Process start(const std::vector<std::string>& words) const {
    auto process = sys::Process::start({words,
                                        {{"LD_PRELOAD", HOOK},
                                         {control_variable, (home_ / "control").string()},
                                         {data_variable, (home_ / "data").string()},
                                         {record_variable, (home_ / "recording").string()}},
                                        (home_ / "output").string()});
    EXPECT_TRUE(process);
    return *std::move(process);
  }

  // Runs the scribe program and returns its exit code. Its output is parsed into seconds_, error_,
  // day_seconds_ and allocator_seconds_.
  int run() {
    const int code = start({SCRIBE, (home_ / "data").string()}).wait(patience).value_or(-1);
    std::ifstream{home_ / "output"} >> seconds_ >> error_ >> day_seconds_ >> allocator_seconds_;
    return code;
  }

  std::string built(const CrashImages& images, const std::string& name) {
    fs::remove_all(home_ / "image");
    EXPECT_TRUE(images.build(home_ / "image", Kept::nothing, random_));
    std::ifstream file{home_ / "image" / name, std::ios::binary};
    return file ? std::string{std::istreambuf_iterator<char>{file}, {}} : "-";
  }

  // Runs a shell script that receives a file as $0. After `syncs` successful syncs, makes the next
  // sync fail, and returns how the script reacted.
  SyncFailure fail_next_sync_of(const std::string& script, std::uint64_t syncs, Millis within) {
    const std::string file = (home_ / "data" / "file").string();
    std::ofstream{file} << "content";
    sys::Process process = start({"/bin/sh", "-c", script, file});
    const auto until = std::chrono::steady_clock::now() + patience;
    while (control_->syncs < syncs && std::chrono::steady_clock::now() < until)
      std::this_thread::yield();
    const SyncFailure failure = fail_next_sync(process, *control_, within);
    ::kill(-process.id(), SIGKILL);  // Kills the script's child processes too.
    return failure;
  }

  const fs::path home_;
  Control* control_ = nullptr;
  SeededRandom random_{1};
  long long seconds_ = 0;
  int error_ = -1;
  long long day_seconds_ = 0;
  long long allocator_seconds_ = 0;
};

TEST_F(HookTest, RecordsWhatIsWrittenAndWhatIsDurable) {
  ASSERT_EQ(run(), 0);
  auto images =
      CrashImages::open(home_ / "recording", home_ / "data", home_ / "base", home_ / "state");
  ASSERT_TRUE(images);
  ASSERT_TRUE(images->advance(UINT64_MAX));
  EXPECT_EQ(images->position(), control_->recorded);
  EXPECT_EQ(built(*images, "a"), "one") << "two was never synced";
  EXPECT_EQ(built(*images, "b"), "content");
  EXPECT_EQ(built(*images, "b.tmp"), "-");
  fs::remove_all(home_ / "image");
  ASSERT_TRUE(images->build(home_ / "image", Kept::everything, random_));
  for (const char* name : {"a", "b"}) {
    std::ifstream built{home_ / "image" / name}, left{home_ / "data" / name};
    EXPECT_EQ((std::string{std::istreambuf_iterator<char>{built}, {}}),
              (std::string{std::istreambuf_iterator<char>{left}, {}}))
        << name << ": everything kept is what the process left";
  }
}

TEST_F(HookTest, ASyncFailsOnceWhenItIsTold) {
  control_->sync_error = EIO;
  EXPECT_EQ(run(), 1);
  EXPECT_EQ(error_, EIO);
  EXPECT_EQ(control_->sync_error, 0U);
}

TEST_F(HookTest, WhoEndsAfterAFailedSyncIsTold) {
  const auto found = fail_next_sync_of("while sync \"$0\"; do :; done; exit 74", 1, patience);
  EXPECT_TRUE(found.met);
  EXPECT_EQ(found.code, 74);
}

TEST_F(HookTest, WhoGoesOnAfterAFailedSyncIsFound) {
  const auto found = fail_next_sync_of("while :; do sync \"$0\"; done", 1, Millis{1000});
  EXPECT_TRUE(found.met);
  EXPECT_EQ(found.code, std::nullopt);
}

TEST_F(HookTest, WhoSyncsNothingHasNotFailed) {
  const auto found = fail_next_sync_of("while :; do :; done", 0, Millis{50});
  EXPECT_FALSE(found.met);
  EXPECT_EQ(found.code, std::nullopt);
}

TEST_F(HookTest, SyncsTakeLonger) {
  control_->sync_delay_ms = 100;
  const auto began = sys::system_clock().monotonic();
  EXPECT_EQ(run(), 0);
  EXPECT_GE(sys::system_clock().monotonic() - began, Millis{300}) << "three syncs";
}

TEST_F(HookTest, TheWallClockIsWrongByAsMuchAsItIsTold) {
  control_->clock_ahead_ms = -3'600'000;
  EXPECT_EQ(run(), 0);
  const auto now = static_cast<long long>(sys::millis_of(sys::system_clock().wall()) / 1000);
  EXPECT_NEAR(static_cast<double>(now - seconds_), 3600, 30);
  EXPECT_NEAR(static_cast<double>(now - day_seconds_), 3600, 30);
  EXPECT_NEAR(static_cast<double>(now - allocator_seconds_), 0, 30);
}

// For the kernel, this is the same as a wall clock that is set back by an hour during the wait.
TEST_F(HookTest, ATimeoutDoesNotDependOnTheWallClock) {
  control_->clock_ahead_ms = 3'600'000;
  EXPECT_EQ(run(), 0);
}

}  // namespace
}  // namespace mainstay::torture
