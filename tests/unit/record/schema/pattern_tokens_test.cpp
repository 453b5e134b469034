#include "runtime/record/schema/pattern_tokens.hpp"

#include <string>

#include <gtest/gtest.h>

namespace mainstay::record {
namespace {

std::string tokens_of(std::string_view pattern) {
  std::string text;
  for (const PatternToken& token : tokenize_pattern(pattern))
    text += (text.empty() ? "" : " ") + std::string{token.text};
  return text;
}

TEST(PatternTokens, SplitsAsRe2Does) {
  EXPECT_EQ(tokens_of(R"(^(?P<n>螺|\x{41}\101){2,3}?\b$)"),
            R"(^ (?P<n> 螺 | \x{41} \101 ) {2,3}? \b $)");
  EXPECT_EQ(tokens_of(R"([]([:alpha:]\]]\p{Han}\pLx)"), R"([]([:alpha:]\]] \p{Han} \pL x)");
  EXPECT_EQ(tokens_of(R"(a{,3}{01}\Q(\\E(?i:b))"), R"(a { , 3 } { 0 1 } \Q ( \ \E (?i: b ))");
}

TEST(PatternTokens, ReadsTheMembersOfAClass) {
  const auto tokens = tokenize_pattern(R"([^d-f\ta-c\d\x41\102-])");
  ASSERT_EQ(tokens.size(), 1u);
  EXPECT_TRUE(tokens[0].is_negated);
  EXPECT_EQ(tokens[0].ranges, (std::vector<CodeRange>{{9, 9}, {'-', '-'}, {'A', 'B'}, {'a', 'f'}}));
  EXPECT_EQ(tokens[0].classes, std::vector<std::string_view>{R"(\d)"});
}

TEST(PatternTokens, AFlagLastsToTheEndOfItsGroup) {
  std::string ignoring;
  for (const PatternToken& token : tokenize_pattern("a(b(?i)c|d(?s-i:e)f)g(?i:h)"))
    if (token.kind == PatternToken::Kind::characters && token.ignores_case) ignoring += token.text;
  EXPECT_EQ(ignoring, "cdfh");
}

TEST(PatternTokens, ABrokenPatternIsReadToItsEnd) {
  const std::string whole = "))(?P<n>[^a-\\x{41}[:b:]\\p{L}]{1,2}\xff(?i)\\Q\\E";
  for (std::size_t size = 0; size <= whole.size(); ++size) {
    const std::string pattern = whole.substr(0, size);
    std::string joined;
    for (const PatternToken& token : tokenize_pattern(pattern)) joined += token.text;
    EXPECT_EQ(joined, pattern);
  }
}

}  // namespace
}  // namespace mainstay::record
