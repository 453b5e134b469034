#include "runtime/sys/spawn.hpp"

#include <csignal>
#include <string>
#include <utility>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

int exit_code_of_script(const std::string& script, SpawnOptions options = {}) {
  options.words = {"/bin/sh", "-c", script};
  return wait_for_exit(spawn(std::move(options)).value()).value();
}

TEST(Spawn, ReportsTheExitCodeOrTheSignal) {
  EXPECT_EQ(exit_code_of_script("exit 3"), 3);
  EXPECT_EQ(exit_code_of_script("kill -9 $$"), -SIGKILL);
}

TEST(Spawn, OnlyAChildThatSharesTheTerminalInheritsFiles) {
  const int output = ::open("/dev/null", O_WRONLY);
  const std::string has_file = "test -e /dev/fd/" + std::to_string(output);
  EXPECT_EQ(exit_code_of_script(has_file), 0);
  EXPECT_EQ(exit_code_of_script(has_file, {.words = {}, .output = output}), 1);
  ::close(output);
}

TEST(Spawn, AnIgnoredSignalStaysIgnoredExceptInAUsersProgram) {
  const auto before = std::signal(SIGHUP, SIG_IGN);
  EXPECT_EQ(exit_code_of_script("kill -HUP $$"), 0);
  EXPECT_EQ(exit_code_of_script("kill -HUP $$", {.words = {}, .is_user_program = true}), -SIGHUP);
  std::signal(SIGHUP, before);
}

TEST(Spawn, OnlyAUsersProgramIsSearchedInThePath) {
  const Result<int> missing = spawn({.words = {"true"}});
  ASSERT_FALSE(missing);
  EXPECT_EQ(missing.error().code, Errc::not_found);
  EXPECT_EQ(wait_for_exit(spawn({.words = {"true"}, .is_user_program = true}).value()), 0);
}

}  // namespace
}  // namespace mainstay::sys
