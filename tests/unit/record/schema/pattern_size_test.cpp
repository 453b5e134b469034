#include "runtime/record/schema/pattern_size.hpp"

#include <cstdint>
#include <ostream>

#include <gtest/gtest.h>

namespace mainstay::record {

void PrintTo(const PatternSize& size, std::ostream* out) {
  *out << "width " << size.width << ", reach " << size.reach;
}

namespace {

constexpr std::size_t all = SIZE_MAX;

TEST(PatternSize, ARepetitionThatCanBeginAnywhereIsAsWideAsItIsLong) {
  EXPECT_EQ(size_of("[a-z]{1,500} [0-9]"), (PatternSize{502, all}));
  EXPECT_EQ(size_of("a.{900}0"), (PatternSize{902, all}));
  EXPECT_EQ(size_of(".{1,255}$"), (PatternSize{255, all}));
  EXPECT_EQ(size_of("^.*a.{900}0$"), (PatternSize{903, all})) << "behind .* it can, too";
  EXPECT_EQ(size_of("(?m)^[a-z]{1,500}$"), (PatternSize{500, all})) << "on each line";
  EXPECT_EQ(size_of("^a|b{40}"), (PatternSize{41, all}));
  EXPECT_EQ(size_of("((x{10}){10}){10}"), (PatternSize{1000, all}));
}

TEST(PatternSize, OneThatBeginsWithTheTextIsFollowedCharacterByCharacter) {
  EXPECT_EQ(size_of("^.{1,255}$"), (PatternSize{1, 255}));
  EXPECT_EQ(size_of(R"(\A[\s\S]{0,1000}\z)"), (PatternSize{1, 1000}));
  EXPECT_EQ(size_of("^[A-Z]{2}-?[0-9]{6}$"), (PatternSize{3, 9}));
  EXPECT_EQ(size_of("^.{0,900}[0-9]$"), (PatternSize{2, 901}));
  EXPECT_EQ(size_of("^(ab|cd){20}$"), (PatternSize{2, 40}));
  EXPECT_EQ(size_of(R"(^\S+@\S+\.\S+$)"), (PatternSize{5, all}));
}

TEST(PatternSize, EveryFormOfACharacterIsOne) {
  for (const char* one : {"a",
                          ".",
                          "ä",
                          "汉",
                          R"(\d)",
                          R"(\pL)",
                          R"(\p{Greek})",
                          R"(\P{L})",
                          R"(\x41)",
                          R"(\x{4e00})",
                          R"(\101)",
                          R"(\.)",
                          R"(\\)",
                          "[abc]",
                          "[]a]",
                          "[^]a]",
                          R"([\]a])",
                          "[[:alpha:]_]",
                          R"([\p{L}\d])",
                          "(a)",
                          "(?:a)",
                          "(?i:a)",
                          "(?P<name>a)",
                          R"(\Qa\E)",
                          "a$",
                          R"(\ba\b)",
                          "(?i)a"})
    EXPECT_EQ(size_of(one).width, 1u) << one;
  EXPECT_EQ(size_of(R"([+-[:]\Q:]\)").width, 1u) << "read as one class that ends in a backslash";
}

TEST(PatternSize, RepetitionsAreWrittenOut) {
  EXPECT_EQ(size_of("a{3}").width, 3u);
  EXPECT_EQ(size_of("a{3,}?").width, 3u);
  EXPECT_EQ(size_of("a{3,5}").width, 5u);
  EXPECT_EQ(size_of("a{0}b").width, 1u);
  EXPECT_EQ(size_of(R"(\Qa{3}\E)").width, 4u) << "as text";
  EXPECT_EQ(size_of("a{,3}").width, 5u) << "no repetition to RE2";
  EXPECT_EQ(size_of("(a*b+c?){10}").width, 30u);
}

}  // namespace
}  // namespace mainstay::record
