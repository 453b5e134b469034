#include "runtime/integration/text/documents.hpp"

#include <gmock/gmock.h>

#include "tests/unit/integration/text/pieces.hpp"

namespace mainstay::text {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Returns each document's line number, followed by its value or its fault. If reading ends with an
// error, that is the last element.
std::vector<std::string> read_documents(const std::string& text, std::size_t bytes_max = 100) {
  Documents documents = Documents::open(Source::of(text), bytes_max).value();
  std::vector<std::string> all;
  while (true) {
    auto next = documents.next();
    if (!next) all.push_back("ended: " + next.error().message);
    if (!next || !*next) return all;
    const Document& document = **next;
    all.push_back(document.fault.empty() ? std::to_string(document.line) + " " + document.text
                                         : document.fault);
  }
}

TEST(Documents, AValueALine) {
  const std::string a = R"({"a":"} \" ]"})";
  EXPECT_THAT(read_documents(a + "\n\n  \n" + a + "\r\n7\n"),
              ElementsAre("1 " + a, "4 " + a, "5 7"));
  EXPECT_THAT(read_documents(a + "\r" + a + "\r"), ElementsAre("1 " + a, "2 " + a));
  EXPECT_THAT(read_documents("\xEF\xBB\xBF" + a + "\x1A"), ElementsAre("1 " + a));
  // A truncated line does not affect the lines after it.
  EXPECT_THAT(read_documents(a + "\n{\"b\":\n" + a), ElementsAre("1 " + a, "2 {\"b\":", "3 " + a));
  EXPECT_THAT(read_documents(""), ElementsAre());
}

TEST(Documents, ValuesOverSeveralLines) {
  EXPECT_THAT(read_documents("{\n \"a\": 1\n}\n{\n \"b\": [2]}{\"c\":3}"),
              ElementsAre("1 {\n \"a\": 1\n}", "4 {\n \"b\": [2]}", "5 {\"c\":3}"));
  EXPECT_THAT(read_documents("{\n \"a\": 1\n"),
              ElementsAre("ended: line 1 starts a JSON value that is not closed"));
}

TEST(Documents, TheItemsOfAnArray) {
  EXPECT_THAT(read_documents("[\n {\"a\": [1, \"]\"]},\r\n 2 ,\"x,y\",[3]\n]\n"),
              ElementsAre("2 {\"a\": [1, \"]\"]}", "3 2", "3 \"x,y\"", "3 [3]"));
  EXPECT_THAT(read_documents("[]"), ElementsAre());
  EXPECT_THAT(read_documents("[1,"), ElementsAre("1 1", HasSubstr("the JSON array is not closed")));
  EXPECT_THAT(read_documents("[1] 2"),
              ElementsAre("1 1", HasSubstr("unexpected data after the end of the JSON array")));
}

TEST(Documents, WhatIsTooLongIsPassedOver) {
  const std::string large = "{\"a\":\"" + std::string(200, 'x') + "\"}";
  EXPECT_THAT(read_documents(large + "\n1\n"),
              ElementsAre("line 1 contains a value larger than 0 MiB", "2 1"));
  EXPECT_THAT(read_documents("[" + large + ",1]"),
              ElementsAre(HasSubstr("line 1 contains a value larger than"), "1 1"));
}

TEST(Documents, AnInvalidByteEndsTheReading) {
  EXPECT_THAT(Documents::open(Source::of("\"ä\"\n\"\xE4\"\n3\n4"), 100).error().message,
              HasSubstr("line 2: the byte E4"));
}

TEST(Documents, ALargeArrayIsReadItemByItem) {
  std::string text = "[";
  for (int i = 0; i < 100'000; ++i) text += (i == 0 ? "" : ",") + std::to_string(i);
  text += "]";
  Documents documents = Documents::open(in_pieces(text), 100).value();
  EXPECT_LT(documents.source().bytes(), text.size());
  int count = 0;
  while (const auto next = documents.next().value()) ASSERT_EQ(next->text, std::to_string(count++));
  EXPECT_EQ(count, 100'000);
}

}  // namespace
}  // namespace mainstay::text
