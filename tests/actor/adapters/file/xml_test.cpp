#include "actors/adapters/file/xml.hpp"

#include <gmock/gmock.h>

#include "tests/actor/adapters/file/parts_of.hpp"
#include "tests/harness/growth.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::string_view orders = R"({"format":"xml","rows":"orders/order"})";

TEST(Xml, FollowsTheConvention) {
  const FileForm form = form_of(R"({"format":"xml","arrays":["part"]})", "file");
  const std::string text =
      R"(<order no="7"><customer>C1</customer><line><sku>A</sku></line>)"
      R"(<line>B<note/></line><part>p</part><!-- no --><t><![CDATA[a<b]]></t></order>)";
  const auto value = read_part(text, form);
  ASSERT_TRUE(value) << value.error().message;
  EXPECT_EQ(json::to_text(*value),
            R"({"order":{"@no":"7","customer":"C1","line":[{"sku":"A"},{"note":"","#text":"B"}],)"
            R"("part":["p"],"t":"a<b"}})");
  const auto again = read_part(write_file(*value, form).value(), form);
  ASSERT_TRUE(again);
  EXPECT_EQ(*again, *value);
}

TEST(Xml, RowsAreElements) {
  EXPECT_THAT(messages_of("<orders><order><n>1</n></order><x/><order><n>2</n></order></orders>",
                          form_of(orders)),
              ElementsAre(R"(1: {"order":{"n":"1"}})", R"(2: {"order":{"n":"2"}})"));
}

TEST(Xml, AFileInWhichNothingIsARowIsRefusedWithWhatItHolds) {
  const FileForm form = form_of(orders);
  const auto error_for = [&form](std::string_view text) { return messages_of(text, form).at(0); };
  EXPECT_THAT(error_for("<Orders><order><n>1</n></order></Orders>"),
              HasSubstr("no XML element at 'orders/order' (the path in the setting 'rows'). "
                        "The file has 'Orders' instead"));
  EXPECT_THAT(error_for("<s:orders xmlns:s='u'><s:order/></s:orders>"),
              HasSubstr("The file has 's:orders' instead"));
  EXPECT_THAT(error_for("<orders><Order><n>1</n></Order></orders>"),
              HasSubstr("The file has 'Order' instead"));
  EXPECT_THAT(error_for("<error>wrong password</error>"),
              HasSubstr("The file has 'error' instead"));
}

TEST(Xml, AnEmptyListHasNoRows) {
  EXPECT_THAT(messages_of("<orders/>", form_of(orders)), IsEmpty());
  EXPECT_THAT(messages_of("<orders><day>2026-12-20</day></orders>", form_of(orders)), IsEmpty());
}

TEST(Xml, ATextThatIsDefinedElsewhereIsNotTakenForItsName) {
  const FileForm form = form_of(R"({"format":"xml"})", "file");
  EXPECT_THAT(
      messages_of("<!DOCTYPE o [<!ENTITY firm \"Northwind > Sons\">]>\n<o>&firm;</o>", form),
      ElementsAre(HasSubstr("line 2: invalid XML: &firm; is an entity from a DTD")));
  EXPECT_THAT(messages_of("<o a='&nbsp;'/>", form),
              ElementsAre(HasSubstr("&nbsp; is an entity from a DTD")));
  EXPECT_THAT(messages_of("<!DOCTYPE o SYSTEM 'o.dtd'><o>R&D &amp; &#65;<![CDATA[&x;]]></o>", form),
              ElementsAre(R"(1: {"o":"R&D & A&x;"})"));
}

// A null character would end the text early in a parser that uses C strings.
TEST(Xml, ANumberThatIsNoCharacterIsRefused) {
  const FileForm form = form_of(R"({"format":"xml"})", "file");
  for (const char* number : {"#0", "#x00", "#xD800", "#x110000", "#99999999999"})
    EXPECT_THAT(
        messages_of("<o>A&" + std::string{number} + ";B</o>", form),
        ElementsAre(HasSubstr("&" + std::string{number} + "; is not a valid character reference")));
  EXPECT_THAT(messages_of("<o>&#x6df1;&#38;&#;&#x;&#11;</o>", form),
              ElementsAre(R"(1: {"o":"深&&#;&#x;\u000b"})"));
}

TEST(Xml, WhatIsNoXmlIsSaid) {
  const FileForm form = form_of(R"({"format":"xml"})", "file");
  EXPECT_FALSE(read_part("<a><b></a>", form));
  EXPECT_FALSE(read_part("", form));
  std::string deep;
  for (int i = 0; i < 40; ++i) deep += "<a>";
  for (int i = 0; i < 40; ++i) deep += "</a>";
  EXPECT_FALSE(read_part(deep, form));
  EXPECT_FALSE(write_file(json::parse(R"({"a":{"b c":1}})").value(), form));
  EXPECT_FALSE(write_file(json::parse("[1]").value(), form));
}

TEST(Xml, ManyNamesInOneElementTakeTimeInProportion) {
  EXPECT_TRUE(harness::grows_linearly(100'000, [](int names) {
    std::string text = "<orders><order";
    for (int i = 1; i <= names; ++i) text += " a" + std::to_string(i) + "='1'";
    text += ">";
    for (int i = 1; i <= names; ++i) text += "<e" + std::to_string(i) + "/>";
    return harness::processor_time([&] {
      EXPECT_THAT(messages_of(text + "</order></orders>", form_of(orders)),
                  ElementsAre(HasSubstr("\"@a" + std::to_string(names) + R"(":"1","e1":"")")));
    });
  }));
}

TEST(Xml, AnElementWithMoreThanAMessageMayHoldIsRefusedAtOnce) {
  std::string text = "<orders><order>";
  for (int i = 0; i < 1'000'000; ++i) text += "<a/>";
  EXPECT_THAT(messages_of(text + "</order></orders>", form_of(orders)),
              ElementsAre(HasSubstr("'order' contains more than 1000000 elements")));
}

TEST(Xml, SaysItsEncodingItself) {
  const FileForm form = form_of(R"({"format":"xml","encoding":"windows-1252"})", "file");
  for (const std::string_view text : {"<?xml version='1.0' encoding='iso-8859-1'?><a>Gr\xF6\xDF"
                                      "e</a>",
                                      "<?xml version='1.0' encoding='utf-8'?><a>Gr\xC3\xB6\xC3\x9F"
                                      "e</a>",
                                      "<?xml version='1.0'?><a>Gr\xF6\xDF"
                                      "e</a>",
                                      "\xEF\xBB\xBF<a>Gr\xC3\xB6\xC3\x9F"
                                      "e</a>",
                                      "<a>Gr\xF6\xDF"
                                      "e</a>"})
    EXPECT_THAT(messages_of(text, form), ElementsAre(R"(1: {"a":"Größe"})")) << text;
}

TEST(Xml, TextArrivesWholeOrIsRefused) {
  const FileForm form = form_of(R"({"format":"xml"})", "file");
  std::vector<std::string> characters{"\uFFFE", "\uFFFF"};
  for (char c = 0; c < 0x20; ++c) characters.emplace_back(1, c);
  for (const std::string& character : characters) {
    const auto text = json::Value::string("a" + character + "b");
    for (const json::Value& content :
         {text, json::Value::object({{"@x", text}}), json::Value::object({{"y", text}})}) {
      const auto document = json::Value::object({{"label", content}});
      const auto written = write_file(document, form);
      if (character == "\t" || character == "\n" || character == "\r")
        EXPECT_EQ(read_part(written.value(), form).value(), document);
      else
        EXPECT_THAT(written ? *written : written.error().message,
                    HasSubstr("cannot represent a control character"));
    }
  }
}

TEST(Xml, IsWrittenInTheEncodingThatItDeclares) {
  const FileForm form = form_of(R"({"format":"xml","encoding":"iso-8859-1"})", "file");
  const std::string text = write_file(json::parse(R"({"a":"ö"})").value(), form).value();
  EXPECT_THAT(text, HasSubstr("encoding=\"iso-8859-1\""));
  EXPECT_THAT(text, HasSubstr("<a>\xF6</a>"));
  EXPECT_FALSE(write_file(json::parse(R"({"a":"深"})").value(), form));
}

}  // namespace
}  // namespace mainstay::adapters
