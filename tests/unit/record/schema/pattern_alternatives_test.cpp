#include "runtime/record/schema/pattern_alternatives.hpp"

#include <string>

#include <gtest/gtest.h>

namespace mainstay::record {
namespace {

std::string letters_without_capital(std::string_view pattern) {
  const auto matches = [](const PatternToken& token, std::uint32_t code) {
    return token.has_in_ranges(code) != token.is_negated;
  };
  std::string letters;
  for (const auto& [at, letter] : lost_capitals(tokenize_pattern(pattern), matches))
    letters += letter;
  return letters;
}

TEST(PatternAlternatives, ALetterLosesItsCapitalBehindAClassThatHasIt) {
  EXPECT_EQ(letters_without_capital("a|[aA]"), "a");
  EXPECT_EQ(letters_without_capital("^([a-z]|-|(?i:x)|[Yy])$"), "xy");
  EXPECT_EQ(letters_without_capital("0[0-9]{2}a|0[0-9]{2}[aA]"), "a") << "after a common prefix";
  EXPECT_EQ(letters_without_capital("(no|a)|([aA])"), "a") << "across groups";
  EXPECT_EQ(letters_without_capital("[^a-z]|[sS]"), "s") << "the class has the long s";
}

TEST(PatternAlternatives, OtherLettersKeepIt) {
  for (const char* pattern :
       {"[aA]|a", "b|[aA]", "a|no|[aA]", "a|[aA]+", "0a|1[aA]", "a|[aA]b|[aA]", "a*a|a*[aA]",
        "k|(?i:k)", "(?i)a|a", "^([Yy]es|y)$", "(|)()[aA]"})
    EXPECT_EQ(letters_without_capital(pattern), "") << pattern;
}

}  // namespace
}  // namespace mainstay::record
