#include "runtime/base/json_validate.hpp"

#include <string>

#include <gtest/gtest.h>

#include "runtime/base/json.hpp"
#include "runtime/base/random.hpp"

namespace mainstay::json {
namespace {

// Returns whether the text is valid, after checking that validate() and parse() agree on it.
bool judged_alike(const std::string& text) {
  const auto parsed = parse(text);
  const auto valid = validate(text);
  EXPECT_EQ(valid.has_value(), parsed.has_value()) << text;
  if (!valid && !parsed) {
    EXPECT_EQ(to_string(valid.error()), to_string(parsed.error())) << text;
  }
  return valid.has_value();
}

std::string with_names(int count, const std::string& last) {
  std::string text = "{";
  for (int i = 0; i < count; ++i) text += "\"n" + std::to_string(i) + "\":{},";
  return text + "\"" + last + "\":1}";
}

// Several of the names are the same once their escapes are decoded.
std::string drawn_json(Random& random, int depth) {
  constexpr const char* names[] = {"",  "a",       "\\u0061", "b", "ab",  "a\\u0062", "ba", "abc",
                                   "é", "\\u00e9", "\\n",     "/", "\\/", "\\u0000",  "id", "item"};
  constexpr const char* scalars[] = {"null", "true", "-0", "1.5e3", "\"a\"", "\"\\ud83d\\ude00\""};
  const auto kind = random.between(depth == 0 ? 3 : 0, 3);
  if (kind == 3) return scalars[random.between(0, std::size(scalars) - 1)];
  std::string text;
  for (auto left = random.between(0, 4); left > 0; --left) {
    if (kind != 0)
      text += std::string{"\""} + names[random.between(0, std::size(names) - 1)] + "\":";
    text += drawn_json(random, depth - 1) + (left > 1 ? "," : "");
  }
  return kind == 0 ? "[" + text + "]" : "{" + text + "}";
}

TEST(JsonValidate, ANameMayRecurOnlyInAnotherObject) {
  EXPECT_TRUE(judged_alike(R"({"a":{"a":1,"b":[{"a":1},{"a":2}]},"b":{}})"));
  EXPECT_FALSE(judged_alike(R"({"a":{"b":1},"a":2})"));
  EXPECT_FALSE(judged_alike(R"([{"x":{"a":1,"\u0061":2}}])"));
  EXPECT_TRUE(judged_alike(with_names(1000, "last")));
  EXPECT_FALSE(judged_alike(with_names(1000, "n500")));
}

// The parser delivers a long name with escapes in several parts.
TEST(JsonValidate, LongNamesAreComparedWhole) {
  const std::string stem = "\\n" + std::string(20'000, 'x');
  EXPECT_TRUE(judged_alike("{\"a" + stem + "\":1,\"b" + stem + "\":2}"));
  EXPECT_TRUE(judged_alike("{\"" + stem + "a\":1,\"" + stem + "b\":2}"));
  EXPECT_FALSE(judged_alike("{\"" + stem + "a\":1,\"" + stem + "\\u0061\":2}"));
}

TEST(JsonValidate, HasTheLimitsOfParse) {
  EXPECT_TRUE(judged_alike(std::string(depth_max, '[') + std::string(depth_max, ']')));
  EXPECT_FALSE(judged_alike(std::string(depth_max + 1, '[') + std::string(depth_max + 1, ']')));
  for (const char* text : {"", "1 2", "1e2147483648", "\"\xff\"", "\"\\ud800\"", "[1,]", "tru"})
    EXPECT_FALSE(judged_alike(text));
}

TEST(JsonValidate, AgreesWithParseOnDrawnTexts) {
  SeededRandom random{108};
  int accepted = 0;
  for (int i = 0; i < 3000; ++i) {
    std::string text = drawn_json(random, 4);
    accepted += judged_alike(text) ? 1 : 0;
    text[random.between(0, text.size() - 1)] = static_cast<char>(random.next());
    judged_alike(text);
  }
  EXPECT_GT(accepted, 1000);
  EXPECT_LT(accepted, 2500);
}

}  // namespace
}  // namespace mainstay::json
