#include "runtime/sys/program.hpp"

#include <array>
#include <cerrno>
#include <cstddef>

#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

TEST(Program, TellsWhatItSaidAndHowItEnded) {
  const auto ran = run_program({"/bin/sh", "-c", "echo out; echo err >&2; exit 3"}, Millis{5'000});
  ASSERT_TRUE(ran) << to_string(ran.error());
  EXPECT_EQ(ran->exit_code, 3);
  EXPECT_EQ(ran->output, "out\nerr\n");
  EXPECT_EQ(run_program({"/bin/sh", "-c", "kill -9 $$"}, Millis{5'000})->exit_code, -9);
}

TEST(Program, IsEndedWhenItTakesTooLong) {
  const auto ran = run_program({"/bin/sleep", "60"}, Millis{50});
  EXPECT_EQ(ran.error().code, Errc::deadline_exceeded);
}

TEST(Program, IsEndedWhenItIsNoLongerWanted) {
  int asked = 0;
  EXPECT_FALSE(run_program({"/bin/sleep", "1000"}, Millis{1'000'000}, [&] { return ++asked < 2; }));
  EXPECT_EQ(asked, 2);
}

TEST(Program, ThatIsMissingIsAnError) {
  EXPECT_FALSE(run_program({"/no/such/program"}, Millis{5'000}));
  EXPECT_NE(become_program({"/no/such/program"}).message.find("/no/such/program"),
            std::string::npos);
}

void become_shell_without_close_range() {
  std::array<::sock_filter, 4> rules{
      {{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(::seccomp_data, nr)},
       {BPF_JMP | BPF_JEQ, 0, 1, SYS_close_range},
       {BPF_RET, 0, 0, SECCOMP_RET_ERRNO | ENOSYS},
       {BPF_RET, 0, 0, SECCOMP_RET_ALLOW}}};
  const ::sock_fprog filter{rules.size(), rules.data()};
  if (::dup2(STDERR_FILENO, 100) == 100 && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
      ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0)
    static_cast<void>(
        become_program({"/bin/sh", "-c", "test -e /dev/fd/2 && ! test -e /dev/fd/100"}));
}

TEST(Program, InheritsNoFileOnAnOldKernel) {
  EXPECT_EXIT(become_shell_without_close_range(), ::testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace mainstay::sys
