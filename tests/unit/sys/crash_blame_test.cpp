#include "runtime/sys/crash_blame.hpp"

#include <array>
#include <filesystem>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

using testing::StartsWith;

int overflow_the_stack(int depth) {
  std::array<volatile char, 1024> frame{};
  frame[0] = static_cast<char>(depth);
  return depth < 0 ? 0 : overflow_the_stack(depth + 1) + frame[0];
}

class CrashBlameTest : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(folder_); }

  // Runs `code` in a child process that must crash. The thread is attributed to a Suspect, the
  // service to blame for a crash. Returns the crash note that was written.
  std::string note_after(void (*code)(), CodeRange library = {}) {
    std::filesystem::remove_all(folder_);
    const auto die = [&] {
      // Remove the sanitizer's signal handlers, which would report the intentional crash.
      for (int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT}) std::signal(signal, SIG_DFL);
      const auto suspect = std::make_shared<const Suspect>("service 'a'", note_, "head ", library);
      std::thread{[&] {
        const RunningAs running{suspect};
        code();
      }}.join();
      std::_Exit(0);
    };
    EXPECT_DEATH(die(), "");
    return read_file(note_, 1000).value_or("none");
  }

  Path folder_ = std::filesystem::temp_directory_path() / ("blame-" + std::to_string(getpid()));
  Path note_ = folder_ / "crashes" / "a";
};

TEST_F(CrashBlameTest, EveryKindOfCrashOnASuspectsThreadIsNoted) {
  EXPECT_THAT(note_after([] { std::abort(); }), StartsWith("head SIGABRT"));
  EXPECT_THAT(note_after([] { throw 1; }), StartsWith("head SIGABRT"));
  EXPECT_THAT(note_after([] { raise(SIGFPE); }), StartsWith("head SIGFPE"));
  EXPECT_THAT(note_after([] { overflow_the_stack(0); }), StartsWith("head SIGSEGV"));
  EXPECT_EQ(note_after([] { std::exit(3); }), "head a call of exit()");
}

TEST_F(CrashBlameTest, AKillAndTheCrashOfOtherCodeBlameNobody) {
  EXPECT_EQ(note_after([] { raise(SIGKILL); }), "none");
  EXPECT_EQ(note_after([] { std::thread{std::abort}.join(); }), "none");
  const auto leaves_first = [] {
    const RunningAs nobody{nullptr};
    std::abort();
  };
  EXPECT_EQ(note_after(leaves_first), "none");
}

TEST_F(CrashBlameTest, ASignalFromKillBlamesNobodyEvenIfItReachesASuspectsThread) {
  const auto receives_it = [] {
    siginfo_t info{};
    info.si_signo = SIGABRT;
    info.si_code = SI_USER;
    blame_thread(info);
    raise(SIGKILL);
  };
  EXPECT_EQ(note_after(receives_it), "none");
}

TEST_F(CrashBlameTest, OnASharedThreadTheCallStackDecides) {
  const auto elsewhere = [] { std::thread{std::abort}.join(); };
  EXPECT_THAT(note_after(elsewhere, {1, UINTPTR_MAX}), StartsWith("head SIGABRT"));
  EXPECT_EQ(note_after(elsewhere, {1, 2}), "none");
}

}  // namespace
}  // namespace mainstay::sys
