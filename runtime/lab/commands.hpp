// The two tests of `mainstay-torture`. Each starts a temporary cluster, prints its verdict and
// returns the exit code. Ctrl-C ends a test early. Both fail with `already_exists` if the test's
// directory exists, or with the error that kept the test from starting.
#pragma once

#include "runtime/tool/lab/torture_arguments.hpp"

namespace mainstay::lab {

// Checks that Mainstay's guarantees hold under load and injected faults.
Result<int> run_test(const tool::Run& run, const tool::TortureArguments& options);
// Checks an upgrade from one release to another, and the way back.
Result<int> run_exercise(const tool::Run& run, const tool::ExerciseArguments& options);

}  // namespace mainstay::lab
