// The main function of the test programs that several tests share (tests/CMakeLists.txt).
//
//   PROGRAM [GOOGLETEST OPTIONS] [PATH...]
//
// The program runs the cases whose source file begins with one of the paths, such as
// tests/unit/base/json_test.cpp or tests/unit/base/. Without a path, it runs all cases.
#include <algorithm>
#include <iostream>
#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace {

using Paths = std::vector<std::string_view>;

bool is_selected(const testing::TestInfo& test, const Paths& paths) {
  // The compiler cache makes the path relative to the build directory, unless it is in a unity
  // file.
  std::string_view file = test.file();
  while (file.starts_with("../")) file.remove_prefix(3);
  return std::ranges::any_of(paths,
                             [file](std::string_view path) { return file.starts_with(path); });
}

// Returns patterns for the cases that `paths` do not select, each followed by a colon. It adds the
// number of the other cases to `selected`.
std::string patterns_outside(const testing::TestSuite& suite, const Paths& paths, int& selected) {
  const int selected_before = selected;
  std::string patterns;
  for (int index = 0; index < suite.total_test_count(); ++index) {
    const testing::TestInfo& test = *suite.GetTestInfo(index);
    if (is_selected(test, paths))
      ++selected;
    else
      patterns.append(suite.name()).append(".").append(test.name()).append(":");
  }
  return selected > selected_before ? patterns : std::string{suite.name()} + ".*:";
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleMock(&argc, argv);
  const Paths paths{argv + 1, argv + argc};
  if (!paths.empty()) {
    int selected = 0;
    std::string excluded;
    const testing::UnitTest& all = *testing::UnitTest::GetInstance();
    for (int index = 0; index < all.total_test_suite_count(); ++index)
      excluded += patterns_outside(*all.GetTestSuite(index), paths, selected);
    if (selected == 0) {
      std::cerr << "This program has no test case in " << paths.front() << ".\n";
      return 2;
    }
    // The cases are added to the negative patterns, so that a filter of the user still applies.
    const std::string filter = GTEST_FLAG_GET(filter);
    GTEST_FLAG_SET(filter, filter + (filter.find('-') == std::string::npos ? "-" : ":") + excluded);
  }
  return RUN_ALL_TESTS();
}
