// The main function of a mutation test (`./check --mutants`, or mainstay_mutation_gate() in CMake).
// It runs the tests that are linked with it once for each mutant (deliberate bug) in a list, each
// time in a separate process. Every mutant must make a test fail, and all tests must pass without a
// mutant.
#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/base/mutant.hpp"

namespace {

struct Mutant {
  const char* name;
  const char* sentence;
};

constexpr Mutant mutants[] = {
#define X(name, sentence) {#name, sentence},
#include MAINSTAY_MUTANTS_LIST
#undef X
};

// The limits on CPU time and wall time for one run. The wall time limit is generous, so that a
// timeout on a loaded machine is not mistaken for a detected mutant.
constexpr unsigned seconds_max = 120;
constexpr unsigned wall_seconds_max = 20 * seconds_max;

// Returns the last line of the first failure, which is the test's own message if it has one.
std::string reason_of(const testing::TestResult& result) {
  for (int part = 0; part < result.total_part_count(); ++part) {
    if (!result.GetTestPartResult(part).failed()) continue;
    const std::string text = result.GetTestPartResult(part).summary();
    return ": " + text.substr(text.rfind('\n') + 1, 120);
  }
  return "";
}

std::string failed_test() {
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  for (int suite = 0; suite < all.total_test_suite_count(); ++suite)
    for (int test = 0; test < all.GetTestSuite(suite)->total_test_count(); ++test) {
      const testing::TestInfo& one = *all.GetTestSuite(suite)->GetTestInfo(test);
      if (one.result()->Failed())
        return std::string{one.test_suite_name()} + "." + one.name() + reason_of(*one.result());
    }
  return "";
}

// Runs the tests with `mutant` in a child process. Returns the failed test, or a note that the
// process ended abnormally. The result is empty if all tests pass.
std::string caught_by(const char* mutant) {
  int name[2] = {};
  if (pipe(name) != 0) return "no pipe";
  const pid_t child = fork();
  if (child == 0) {
    const rlimit most{seconds_max, seconds_max};
    setrlimit(RLIMIT_CPU, &most);
    alarm(wall_seconds_max);
    const int nowhere = open("/dev/null", O_WRONLY);
    dup2(nowhere, STDOUT_FILENO);
    dup2(nowhere, STDERR_FILENO);
    mainstay::active_mutant = mutant;
    testing::FLAGS_gtest_fail_fast = true;  // One failed test is enough.
    const int result = RUN_ALL_TESTS();
    const std::string failed = failed_test();
    std::_Exit(write(name[1], failed.data(), failed.size()) < 0 ? EXIT_FAILURE : result);
  }
  close(name[1]);
  char text[400];
  const ssize_t bytes = read(name[0], text, sizeof text);
  close(name[0]);
  int status = 0;
  waitpid(child, &status, 0);
  if (bytes > 0) return std::string(text, static_cast<std::size_t>(bytes));
  return WIFEXITED(status) && WEXITSTATUS(status) == 0 ? "" : "the end of the process";
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  if (const std::string failed = caught_by(""); !failed.empty()) {
    std::printf("without a planted bug: %s\n", failed.c_str());
    return EXIT_FAILURE;
  }
  std::size_t caught = 0;
  for (const Mutant& mutant : mutants) {
    const std::string failed = caught_by(mutant.name);
    caught += failed.empty() ? 0 : 1;
    const std::string missed = std::string{"NOT CAUGHT: "} + mutant.sentence;
    std::printf("%-34s %s\n", mutant.name, failed.empty() ? missed.c_str() : failed.c_str());
    std::fflush(stdout);
  }
  std::printf("%zu of %zu mutants caught\n", caught, std::size(mutants));
  return caught == std::size(mutants) ? EXIT_SUCCESS : EXIT_FAILURE;
}
