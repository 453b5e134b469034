// Runs the project's coding and documentation rules (rules.hpp) over the whole source tree.
#include <algorithm>

#include <gtest/gtest.h>

#include "tests/tidy/rules.hpp"

namespace mainstay::tidy {
namespace {

TEST(Tidy, TheWholeTreeKeepsTheRules) {
  const Tree tree = load_tree(std::filesystem::current_path());
  ASSERT_GT(tree.size(), 50u) << "run from the top of the tree";
  EXPECT_TRUE(
      std::ranges::includes(adapter_kinds_of(tree), std::set<std::string>{"file", "tryton"}))
      << "adapter_kinds_of() must find both built-in and loadable adapters";
  std::string text;
  const Findings findings = check_tree(tree);
  for (const Finding& finding : findings) text += to_string(finding) + "\n";
  EXPECT_TRUE(findings.empty()) << findings.size() << " findings:\n" << text;
}

}  // namespace
}  // namespace mainstay::tidy
