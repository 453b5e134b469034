#include "actors/adapters/file/formats.hpp"

#include <gmock/gmock.h>

#include "tests/actor/adapters/file/parts_of.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

std::string name_in(std::string_view content, std::string_view settings) {
  const auto messages = messages_of(content, form_of(settings));
  return messages.size() == 1 ? messages[0] : std::to_string(messages.size()) + " messages";
}

TEST(Encodings, TheFilesOwnWordCountsBeforeTheSetting) {
  constexpr std::string_view set = R"({"format":"csv","encoding":"windows-1252"})";
  const std::string right = R"(1: {"no":"1","name":"Müller"})";
  EXPECT_EQ(name_in("no;name\n1;M\xFCller\n", set), right);
  EXPECT_EQ(name_in("no;name\n1;M\xC3\xBCller\n", set), R"(1: {"no":"1","name":"MÃ¼ller"})");
  EXPECT_EQ(name_in("\xEF\xBB\xBFno;name\n1;M\xC3\xBCller\n", set), right);
  std::string wide = "\xFF\xFE";
  for (const char c : std::string_view{"no;name\n1;M\xFCller\n"}) (wide += c) += '\0';
  EXPECT_EQ(name_in(wide, set), right);
}

TEST(Encodings, WithoutAWordTextIsNotGuessed) {
  EXPECT_THAT(name_in("no;name\n1;M\xFCller\n", R"({"format":"csv"})"),
              HasSubstr("line 2: the byte FC is not utf-8"));
  EXPECT_EQ(name_in("no;name\n1;\xC9\xEE\xDB\xDA\n", R"({"format":"csv","encoding":"gbk"})"),
            R"(1: {"no":"1","name":"深圳"})");
}

// The flag `as_set` changes the message's version. If the file was misread before, the hub
// therefore does not skip the correct reading as a duplicate.
TEST(Encodings, ATextInAnotherOneThanWasSetIsMarked) {
  const FileForm form = form_of(R"({"format":"csv","encoding":"windows-1252"})");
  EXPECT_TRUE(text_of_file("a\n\xFC\n", form)->as_set);
  EXPECT_TRUE(text_of_file("a\nb\n", form)->as_set);
  EXPECT_FALSE(text_of_file("\xEF\xBB\xBFx\n\xC3\xBC\n", form)->as_set);
}

TEST(Encodings, AMarkTellsSpreadsheetsThatItIsUtf8) {
  FileForm form = form_of(R"({"format":"csv","columns":["a"]})");
  const json::Value document = json::parse(R"({"a":"ö"})").value();
  EXPECT_EQ(write_file(document, form).value(), "a\r\nö\r\n");
  form.mark = true;
  EXPECT_EQ(write_file(document, form).value(),
            "\xEF\xBB\xBF"
            "a\r\nö\r\n");
  form = form_of(R"({"format":"csv","columns":["a"],"encoding":"utf-16le"})");
  EXPECT_EQ(write_file(document, form).value().substr(0, 4), (std::string_view{"\xFF\xFE"
                                                                               "a\0",
                                                                               4}));
}

TEST(Json, ItemsOfAnArrayAreRows) {
  const FileForm form = form_of(R"({"format":"json","rows":"/orders"})");
  EXPECT_THAT(messages_of(R"({"orders":[{"n":1.50}, {"n":2}]})", form),
              ElementsAre(R"(1: {"n":1.50})", R"(2: {"n":2})"));
  EXPECT_THAT(messages_of("{}", form).at(0), HasSubstr("the file has no array at '/orders'"));
}

TEST(Json, ADocumentWithMoreThanAMessageMayHoldIsRefusedAtOnce) {
  std::string zeros = "[0";
  for (int i = 0; i < 1'000'000; ++i) zeros += ",0";
  zeros += "]";
  EXPECT_THAT(messages_of(zeros, form_of(R"({"format":"json"})", "file")).at(0),
              HasSubstr("more than 1000000 values"));
  EXPECT_THAT(messages_of("[" + zeros + ",1]", form_of(R"({"format":"json"})")),
              ElementsAre(HasSubstr("more than 1000000 values"), "2: 1"));
}

TEST(Ndjson, LinesAreRows) {
  const FileForm form = form_of(R"({"format":"ndjson","rows":"/rows"})");
  EXPECT_THAT(messages_of("{\"n\":1}\r\n\n{\"n\":2}", form),
              ElementsAre(R"(1: {"n":1})", R"(2: {"n":2})"));
  EXPECT_THAT(messages_of("{\"n\":1}\r{\"n\":2}\r", form),
              ElementsAre(R"(1: {"n":1})", R"(2: {"n":2})"));
  EXPECT_EQ(write_file(json::parse(R"({"rows":[1,2]})").value(), form).value(), "1\n2\n");
}

TEST(Ndjson, AFileThatIsNoListIsToldOnce) {
  EXPECT_THAT(messages_of("[\n{\"n\":\n1},\n", form_of(R"({"format":"ndjson"})")),
              ElementsAre(HasSubstr("error: expected one complete JSON value on each line of the "
                                    "file, but no line is valid")));
}

TEST(Ndjson, AnArrayIsTakenForLinesAndLinesForAnArray) {
  const auto rows = ElementsAre(R"(1: {"n":1})", R"(2: {"n":2})");
  EXPECT_THAT(messages_of("[\n{\"n\":1},\n{\"n\":2}\n]\n", form_of(R"({"format":"ndjson"})")),
              rows);
  EXPECT_THAT(messages_of("{\"n\":1}\n{\"n\":2}\n", form_of(R"({"format":"json"})")), rows);
}

}  // namespace
}  // namespace mainstay::adapters
