// The expected results come from the RE2 version in Debian 12. If a test fails on a newer system,
// nodes on that system would diverge from older nodes. In that case, extend
// translate_for_newer_re2() and do not change the expectation.
#include "runtime/record/schema/pattern_dialect.hpp"

#include <gtest/gtest.h>

#include "runtime/record/schema/pattern.hpp"

namespace mainstay::record {
namespace {

// Checks both the pattern and its translation, so that the translation is also tested on systems
// that do not need it.
void expect_match(const std::string& pattern, const std::string& text, bool expected) {
  const auto translated = translate_for_newer_re2(pattern);
  ASSERT_TRUE(translated) << pattern;
  for (const std::string& source : {pattern, *translated}) {
    const auto compiled = Pattern::compile(source);
    ASSERT_TRUE(compiled) << source;
    EXPECT_EQ(compiled->text(), source);
    EXPECT_EQ(compiled->matches(text), expected) << source << " on " << text;
  }
}

TEST(PatternDialect, OrdinaryPatternsStayAsTheyAre) {
  for (const char* pattern :
       {"^[A-Z]{2}[0-9]{6}$", R"((?i)^\S+@\S+$)", R"(^(\d|[xX])$)", R"([(?<]\(?<\Q(?<\pL\E)"})
    EXPECT_EQ(translate_for_newer_re2(pattern).value_or("refused"), pattern);
}

TEST(PatternDialect, SyntaxErrorsAreThoseOfTheOldRe2) {
  const std::pair<std::string, std::string> cases[] = {
      {"(?<name>a)", "invalid perl operator: (?<"},
      {"(a(?<=b)", "invalid perl operator: (?<"},
      {"(?<!b)[", "invalid perl operator: (?<"},
      {"a**(?<name>a)", "bad repetition operator: **"},
      {"a)(?<name>a)", "unexpected ): a)(?<name>a)"},
      {"(?P<\U0002ebf0>a)", "invalid named capture group: (?P<\U0002ebf0>"},
      {R"([z-a\pL])", "invalid character class range: z-a"},
      {R"(\p{Garay})", R"(invalid character class range: \p{Garay})"}};
  for (const auto& [pattern, message] : cases) {
    const auto compiled = Pattern::compile(pattern);
    const auto translated = translate_for_newer_re2(pattern);
    ASSERT_FALSE(compiled || translated) << pattern;
    EXPECT_EQ(compiled.error().message, message);
    EXPECT_EQ(translated.error().message, message);
  }
}

TEST(PatternDialect, ClassesAreThoseOfUnicode15) {
  const std::string added_in_15 = "\U00031350";
  const std::string added_later = "\U0002ebf0";
  for (const char* pattern :
       {R"(\p{Han})", R"(\pL)", R"([\d\p{Lo}_])", R"((?i)[^\PL])", R"(\P{^L})"}) {
    expect_match(pattern, added_in_15, true);
    expect_match(pattern, added_later, false);
  }
  for (const char* pattern : {R"(\P{Han})", R"([^\pL\d])", R"([\p{^L}a])", R"((?i)\PL)"}) {
    expect_match(pattern, added_in_15, false);
    expect_match(pattern, added_later, true);
  }
  expect_match(R"([\pL\x{2ebf0}])", added_later, true);
  expect_match(R"([^\pL\x{2ebf0}])", added_later, false);
  expect_match(R"(\p{Any})", added_later, true);
  expect_match(R"(\p{So})", "\u31ef", false);
  expect_match(R"(\pL)", "\u1c89", false);  // This letter was added in Unicode 16.
  expect_match(R"([kK\p{Han}])", "\u212a", false);
}

TEST(PatternDialect, CaseFoldingIsThatOfUnicode15) {
  for (const char* pattern : {R"((?i)\x{390})", R"((?i)[a\x{380}-\x{3a0}])", "(?i)\\Q\u0390\\E"}) {
    expect_match(pattern, "\u0390", true);
    expect_match(pattern, "\u1fd3", false);
  }
  expect_match(R"((?i)[a\x{fb05}])", "A", true);
  expect_match(R"((?i)[^\x{fb05}])", "\ufb06", true);
  expect_match(R"((?i)[^\x{fb05}])", "\ufb05", false);
  expect_match(R"((?i)[^\x{fb05}\pL])", "\ufb06", false);
}

TEST(PatternDialect, ALetterBehindAClassThatHasItLosesItsCapital) {
  expect_match("^([a-z]|[Xx])$", "x", true);
  expect_match("^([a-z]|[Xx])$", "X", false);
  expect_match(R"(^0(\p{Ll}|(?i:x))$)", "0X", false);
  expect_match("^([Xx]|[a-z])$", "X", true);
}

TEST(PatternDialect, TheSamePatternsAreTooLarge) {
  std::string large;
  for (int i = 0; i < 43; ++i) large += "[ab]{1000}";
  const std::pair<std::string, std::string> limits[] = {{R"(^\pL{27}$)", R"(^\pL{28}$)"},
                                                        {large + "[ab]{632}", large + "[ab]{633}"}};
  for (const auto& [largest, too_large] : limits) {
    expect_match(largest, "", false);
    const auto refused = Pattern::compile(too_large);
    ASSERT_FALSE(refused) << too_large;
    EXPECT_EQ(refused.error().message, "pattern too large - compile failed");
  }
}

}  // namespace
}  // namespace mainstay::record
