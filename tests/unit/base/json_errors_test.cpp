#include "runtime/base/json_errors.hpp"

#include <gtest/gtest.h>

#include "runtime/base/json.hpp"
#include "runtime/base/json_items.hpp"

namespace mainstay::json {
namespace {

// The expected results are those of Boost.JSON 1.81, which releases 0.5.0 and 0.5.1 use.
void expect_refusal(const std::string& text, const std::string& reason) {
  const auto parsed = parse(text);
  const auto checked = check(text, 100);
  ASSERT_FALSE(parsed) << text;
  ASSERT_FALSE(checked) << text;
  EXPECT_EQ(parsed.error().message, "not JSON: " + reason) << text;
  EXPECT_EQ(checked.error().message, "not JSON: " + reason) << text;
}

TEST(JsonErrors, AnExponentBeyond32BitsOverflows) {
  const std::string padding(40, ' ');
  const std::pair<std::string, std::size_t> cases[] = {
      {"1e2147483648", 11},
      {"0e-99999999999", 12},
      {"-1E+002147483648", 15},
      {"0.05e-2147483647", 16},
      {"18446744073709551616e2147483647", 31},
      {"-9223372036854775809e2147483647", 31},
      // If enough text follows the number, the parser keeps more digits of the fraction.
      {"99.9999999999999999e-2147483633" + padding, 31}};
  for (const auto& [text, at] : cases) {
    expect_refusal(text, "exponent overflow at byte " + std::to_string(at));
    EXPECT_EQ(exponent_overflow_at(text, std::string_view{text}.substr(0, text.find(' '))), at);
  }
  expect_refusal(R"({"a":1e2147483648})", "exponent overflow at byte 16");
}

TEST(JsonErrors, TheLargestExponentsAreAccepted) {
  for (const std::string_view text :
       {"1e2147483647", "0.5e-2147483647", "1e00000000000000000001", "12345678901.12345678901",
        "18446744073709551615e2147483647", "99.9999999999999999e-2147483633"}) {
    EXPECT_TRUE(parse(text)) << text;
    EXPECT_FALSE(exponent_overflow_at(text, text)) << text;
  }
}

TEST(JsonErrors, AShortWrongLiteralIsReportedAtItsFirstWrongLetter) {
  struct Case {
    std::string text;
    std::size_t start;
    std::size_t reported;
  };
  const Case cases[] = {{"no", 0, 1},          {"[tr]", 1, 3},        {R"({"a":fal})", 5, 8},
                        {R"(["{", n])", 6, 7}, {"[nulx]", 1, 1},      {"[1 n]", 3, 3},
                        {"[tn", 2, 2},         {R"({"[":1,n})", 7, 7}};
  for (const Case& each : cases) {
    expect_refusal(each.text, "syntax error at byte " + std::to_string(each.reported));
    EXPECT_EQ(syntax_error_at(each.text, each.start), each.reported) << each.text;
  }
}

TEST(JsonErrors, OtherRefusalsKeepTheirWords) {
  expect_refusal("tru", "incomplete JSON at byte 3");
  expect_refusal("NaN", "syntax error at byte 0");
  expect_refusal("-Infinity", "syntax error at byte 1");
  expect_refusal("1 2", "more follows the value at byte 2");
  expect_refusal("\"\xff\xff\xff\xff\"", "syntax error at byte 1");
  expect_refusal(std::string(33, '['), "nested deeper than 32 at byte 32");
}

}  // namespace
}  // namespace mainstay::json
