#include "runtime/sys/program.hpp"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace mainstay::sys
