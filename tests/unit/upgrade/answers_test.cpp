#include "runtime/upgrade/answers.hpp"

#include <gtest/gtest.h>

namespace mainstay::upgrade {
namespace {

Answers page_of(std::string_view body) {
  Answers answers;
  add_answer(answers, {"list", "/"}, "", body);
  return answers_of(to_value(answers));
}

constexpr const char* two_records =
    R"({"records":[{"key":"A","value":{"price":1.50}},{"key":"B","value":2}],"next":"B"})";

TEST(Answers, ALaterReleaseMaySayMore) {
  const Answers later =
      page_of(R"({"records":[{"value":{"price":1.50},"key":"A","size":14},{"key":"B","value":2}],)"
              R"("next":null,"count":2})");
  EXPECT_EQ(first_difference(page_of(two_records), later), "");
  EXPECT_EQ(first_difference(later, page_of(two_records)), "list /count");
}

TEST(Answers, ButNothingElse) {
  const auto difference = [](const std::string& records) {
    return first_difference(page_of(two_records), page_of(R"({"records":[)" + records + "]}"));
  };
  EXPECT_EQ(difference(R"({"key":"A","value":{"price":1.5}},{"key":"B","value":2})"),
            "list /records/value");
  EXPECT_EQ(difference(R"({"key":"A","value":{"price":1.50,"more":1}},{"key":"B","value":2})"),
            "list /records/value");
  EXPECT_EQ(difference(R"({"key":"B","value":2},{"key":"A","value":{"price":1.50}})"),
            "list /records/key");
  EXPECT_EQ(difference(""), "list /records/key");
}

TEST(Answers, AValueAloneCountsByteForByteWithItsTag) {
  const auto record_of = [](std::string_view etag, std::string_view body) {
    Answers answers;
    add_answer(answers, {"record", "/", true}, etag, body);
    return answers;
  };
  EXPECT_EQ(first_difference(record_of("1", "[1]"), record_of("1", "[1]")), "");
  EXPECT_EQ(first_difference(record_of("1", "[1]"), record_of("1", "[ 1]")), "record /value");
  EXPECT_EQ(first_difference(record_of("1", "[1]"), record_of("2", "[1]")), "record ETag");
}

TEST(Answers, TellNothingOfTheRecords) {
  const std::string row = json::to_text(to_value(page_of(two_records)));
  EXPECT_EQ(row.find("price"), std::string::npos) << row;
  EXPECT_EQ(row.find("1.50"), std::string::npos) << row;
}

}  // namespace
}  // namespace mainstay::upgrade
