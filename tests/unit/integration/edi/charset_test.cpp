#include "runtime/integration/edi/charset.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/edi/envelope.hpp"
#include "tests/unit/integration/edi/samples.hpp"

namespace mainstay::edi {
namespace {

using testing::HasSubstr;

std::string in_charset(const std::string& identifier, const std::string& name) {
  return with(with(orders_edifact(), "UNOC", identifier), "Gate", name);
}

std::string read_as_text(const std::string& file, const std::string& encoding = "") {
  const auto text = text_of(file, encoding);
  return text ? *text : text.error().message;
}

// Splits `text` into fixed-length records of `size` bytes. If `trimmed` is true, each record loses
// its trailing spaces.
std::string in_records(const std::string& text, std::size_t size, bool trimmed) {
  std::string plain;
  for (const char c : text)
    if (c != '\n' && c != '\r') plain += c;
  std::string out;
  for (std::size_t at = 0; at < plain.size(); at += size) {
    std::string record = plain.substr(at, size);
    while (trimmed && record.ends_with(' ')) record.pop_back();
    out += record + "\r\n";
  }
  return out;
}

TEST(EdiCharset, WhatUnbNamesIsReadAndWritten) {
  const std::pair<const char*, std::pair<const char*, const char*>> sets[] = {
      {"UNOC", {"K\xf6ln", "Köln"}},
      {"UNOD",
       {"\xa3\xf3"
        "d\xbc",
        "Łódź"}},
      {"UNOE", {"\xbc\xde\xe1\xda", "Моск"}},
      {"UNOF", {"\xc1\xe8\xde", "Αθή"}},
      {"UNOI", {"\xc5\xc7", "إا"}},
      {"UNOJ", {"\xf9\xec", "של"}},
      {"UNOK",
       {"\xde"
        "eker",
        "Şeker"}},
      {"UNOG",
       {"\xe6"
        "a",
        "ĉa"}},
      {"UNOH", {"\xbf", "ŋ"}},
      {"UNOY", {"Łódź", "Łódź"}},
      {"UNOW", {"Αθή", "Αθή"}}};
  for (const auto& [identifier, names] : sets) {
    const std::string text = read_as_text(in_charset(identifier, names.first));
    EXPECT_THAT(text, HasSubstr(std::string{"DEL+++"} + names.second)) << identifier;
    const auto bytes = bytes_of(text, "");
    ASSERT_TRUE(bytes) << identifier << ": " << bytes.error().message;
    EXPECT_THAT(*bytes, HasSubstr(std::string{"DEL+++"} + names.first)) << identifier;
  }
}

TEST(EdiCharset, WhatASetDoesNotHaveIsRefusedByName) {
  EXPECT_THAT(bytes_of(in_charset("UNOC", "Łódź"), "").error().message, HasSubstr("Ł"));
  EXPECT_THAT(bytes_of(in_charset("UNOB", "Tür"), "").error().message,
              HasSubstr("UNOB cannot represent 'ü'"));
  EXPECT_THAT(bytes_of(in_charset("UNOA", "Gate b"), "").value(), HasSubstr("DEL+++GATE B"));
}

TEST(EdiCharset, Utf8IsReadUnlessAnotherSetIsStated) {
  EXPECT_THAT(read_as_text(in_charset("UNOA", "Łódź")), HasSubstr("DEL+++Łódź"));
  EXPECT_THAT(read_as_text(in_charset("UNOC", "Tür")), HasSubstr("DEL+++TÃ¼r"));
  EXPECT_THAT(read_as_text("\xef\xbb\xbf" + order_850()), testing::StartsWith("ISA*"));
  EXPECT_EQ(read_as_text(order_850()), order_850());
}

TEST(EdiCharset, X12IsInWhatTheSettingSays) {
  const std::string file = with(order_850(), "Shop 7",
                                "\xa3\xf3"
                                "d\xbc");
  EXPECT_THAT(read_as_text(file, "iso-8859-2"), HasSubstr("N1*ST*Łódź"));
  EXPECT_THAT(read_as_text(with(order_850(), "Shop 7", "T\xfcr")), HasSubstr("FC is not utf-8"));
  const std::string text = with(order_850(), "Shop 7", "Łódź");
  EXPECT_EQ(bytes_of(text, "iso-8859-2").value(), file);
  EXPECT_EQ(bytes_of(text, "").value(), text);
}

TEST(EdiCharset, RecordsOfMainframesAreJoined) {
  for (const std::string& text : {order_850(), orders_edifact()}) {
    const auto whole = read_interchanges(text).value();
    for (const std::size_t size : {80U, 72U, 128U})
      for (const bool trimmed : {false, true}) {
        const std::string file = in_records(text, size, trimmed);
        const auto read = read_interchanges(read_as_text(file));
        ASSERT_TRUE(read) << size << trimmed << read.error().message;
        const auto& one = read->at(0).groups.at(0).transactions.at(0);
        const auto& other = whole.at(0).groups.at(0).transactions.at(0);
        ASSERT_EQ(one.segments.size(), other.segments.size());
        for (std::size_t i = 0; i < one.segments.size(); ++i)
          EXPECT_EQ(one.segments[i].elements, other.segments[i].elements) << size << trimmed;
      }
  }
}

TEST(EdiCharset, ATextWithoutEdiStaysAsItIs) {
  EXPECT_EQ(read_as_text("no EDI\nat all"), "no EDI\nat all");
  EXPECT_EQ(read_as_text(""), "");
  EXPECT_EQ(read_as_text("ISA"), "ISA");
  EXPECT_EQ(read_as_text("UNA\nUNB"), "UNA\nUNB");
}

TEST(EdiDelimiters, ThoseBeyondAsciiAreReplaced) {
  const auto swapped = [](const std::string& text, char delimiter, const std::string& other) {
    std::string out;
    for (const char c : text) out += c == delimiter ? other : std::string(1, c);
    return out;
  };
  const std::string edifact = "UNA:+.? 'UNB+UNOC:3+A+B+261128:0715+1'UNZ+0+1'";
  for (const char* high : {"\x85", "\xA7", "\xC2\x85", "\xE2\x80\xA6"}) {
    for (const char delimiter : {'~', '*', '>'})
      EXPECT_EQ(text_of(swapped(order_850(), delimiter, high), "").value(), order_850());
    EXPECT_EQ(text_of(swapped(edifact, '\'', high), "").value(), edifact);
    EXPECT_EQ(text_of(with(swapped(order_850(), '~', high), "PO-1001", "PO~1001"), "").value(),
              with(swapped(order_850(), '~', "|"), "PO-1001", "PO~1001"));
  }
}

}  // namespace
}  // namespace mainstay::edi
