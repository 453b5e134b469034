#include "runtime/integration/text/decoder.hpp"

#include <gmock/gmock.h>

#include "runtime/integration/text/encoding.hpp"

namespace mainstay::text {
namespace {

using testing::HasSubstr;

std::string read(std::string_view bytes, const EncodingHints& hints = {}) {
  const auto decoded = to_utf8(bytes, hints);
  return decoded ? decoded->text : "refused: " + decoded.error().message;
}

std::string in(const std::string& encoding, std::string_view text) {
  return from_utf8(text, encoding).value();
}

EncodingHints set(std::string encoding) {
  return {.set = std::move(encoding)};
}

TEST(Decoder, AMarkCountsMoreThanWhatIsSaid) {
  for (const EncodingHints& hints :
       {EncodingHints{}, set("windows-1252"), EncodingHints{.declared = "iso-8859-1"}}) {
    EXPECT_EQ(read("\xEF\xBB\xBFGröße", hints), "Größe");
    EXPECT_EQ(read("\xFF\xFE" + in("utf-16le", "Größe 深😀"), hints), "Größe 深😀");
    EXPECT_EQ(read("\xFE\xFF" + in("utf-16be", "Größe"), hints), "Größe");
    EXPECT_EQ(read(std::string{"\xFF\xFE\0\0", 4} + in("utf-32le", "Größe"), hints), "Größe");
  }
  EXPECT_EQ(read("\xEF\xBB\xBF\xEF\xBB\xBF"
                 "a"),
            "a")
      << "from files that were put together";
}

TEST(Decoder, Utf16NeedsNoMarkWhereItsZerosTell) {
  EXPECT_EQ(read(in("utf-16le", "sku,größe")), "sku,größe");
  EXPECT_EQ(read(in("utf-16be", "sku,größe")), "sku,größe");
  EXPECT_EQ(read(in("utf-16le", "深,a"), set("utf-16")), "深,a");
}

TEST(Decoder, ReadsWhatTheSettingNames) {
  const std::pair<const char*, const char*> texts[] = {
      {"windows-1250", "Łódź"},  {"windows-1251", "Болт М8"}, {"windows-1253", "Βίδα"},
      {"iso-8859-2", "Škoda"},   {"iso-8859-15", "5 €"},      {"gbk", "深圳市电子 €"},
      {"gb18030", "深圳市电子"}, {"shift_jis", "ネジ ①"},     {"big5", "螺絲"},
      {"euc-kr", "나사 똠"},     {"koi8-r", "Болт"},          {"cp850", "Größe"}};
  for (const auto& [encoding, text] : texts) {
    EXPECT_EQ(read(in(encoding, text), set(encoding)), text) << encoding;
    EXPECT_THAT(read(in(encoding, text)), HasSubstr("refused: line 1: the byte")) << encoding;
  }
  EXPECT_EQ(read("5 \x80", set("iso-8859-1")), "5 €") << "the code page that extends it is meant";
}

TEST(Decoder, TheFilesOwnWordCountsMoreThanTheSetting) {
  EXPECT_EQ(read("Gr\xF6\xDF"
                 "e",
                 {.declared = "iso-8859-1", .set = "utf-8"}),
            "Größe");
  EXPECT_EQ(read("Größe", {.declared = "utf-8", .set = "iso-8859-1"}), "Größe");
  EXPECT_EQ(read("\xA3\xF3"
                 "d\xBC",
                 {.declared = "ISO-8859-2"}),
            "Łódź");
}

TEST(Decoder, Utf8WithAWrongByteIsNotTakenForWhatIsSet) {
  EXPECT_THAT(read("M\xC3\xBCller, Gr\xC3\xB6\xC3\x9F\x65, Ti\xEB bleibt", set("windows-1252")),
              HasSubstr("the byte EB is not utf-8"));
  EXPECT_EQ(read("M\xFCller \xC4\xBB, Gr\xF6\xDF\x65", set("windows-1252")), "Müller Ä», Größe");
  EXPECT_EQ(read("Mu\xCC\x88ller", set("windows-1252")), "Mu\xCC\x88ller")
      << "an accent of its own";
}

TEST(Decoder, WhatTheBytesCannotBeDoesNotCount) {
  EXPECT_EQ(read("Müller", set("windows-1252")), "Müller");
  EXPECT_EQ(read("深圳市", set("gbk")), "深圳市");
  EXPECT_EQ(read("Болт", set("windows-1251")), "Болт");
  EXPECT_EQ(read("<a>Größe</a>", {.declared = "utf-16"}), "<a>Größe</a>");
  EXPECT_EQ(read("Gr\xF6\xDF"
                 "e",
                 {.declared = "utf-8", .set = "windows-1252"}),
            "Größe");
  // These bytes are also valid UTF-8, but would decode to implausible text.
  EXPECT_EQ(read("NESCAF\xC9\xAE", set("windows-1252")), "NESCAFÉ®");
  EXPECT_EQ(read(in("gbk", "目录"), set("gbk")), "目录");
}

TEST(Decoder, ARefusalNamesLineAndByteAndHowOthersReadIt) {
  const std::string text = read(
      "sku,name\r\nA-1,Gr\xF6\xDF"
      "e L\r\n");
  EXPECT_THAT(text, HasSubstr("refused: line 2: the byte F6 is not utf-8"));
  EXPECT_THAT(text, HasSubstr("windows-1252 reads \"Größe\""));
  EXPECT_THAT(read(in("gbk", "深圳市电子")), HasSubstr("gbk reads \"深圳市电子\""));
  EXPECT_THAT(read("a\x81", set("windows-1252")), HasSubstr("the byte 81 is not windows-1252"));
  EXPECT_THAT(read("5 \x80"),
              testing::EndsWith("windows-1252 reads \"€\", windows-1251 reads \"Ђ\""));
  EXPECT_THAT(read("\x8A", set("iso-8859-2")), HasSubstr("windows-1252 reads \"Š\""));
  EXPECT_THAT(read("a", set("klingon")), HasSubstr("'klingon' is not a known encoding"));
}

TEST(Decoder, OtherFilesAreCalledWhatTheyAre) {
  EXPECT_THAT(read("PK\x03\x04\x14"), HasSubstr("an Excel workbook"));
  EXPECT_THAT(read("\x1F\x8B\x08\x08"), HasSubstr("gunzip"));
  EXPECT_EQ(read("PK,name\n"), "PK,name\n");
}

TEST(Decoder, CtrlZEndsOldFiles) {
  EXPECT_EQ(read("a\r\n\x1A"), "a\r\n");
  EXPECT_EQ(read("a\x1A"
                 "b\x1A\x1A"),
            "a\x1A"
            "b");
}

TEST(Decoder, PiecesOfAnySizeGiveTheSameText) {
  const std::string text = "sku,größe 深😀\r\nplain\r\nŠ";
  for (const std::string encoding : {"utf-8", "utf-16le", "gb18030"}) {
    const std::string bytes = in(encoding, text);
    for (std::size_t size = 1; size < 8; ++size) {
      Decoder decoder{set(encoding)};
      std::string out;
      for (std::size_t at = 0; at < bytes.size(); at += size)
        ASSERT_TRUE(decoder.take(std::string_view{bytes}.substr(at, size), false, out));
      ASSERT_TRUE(decoder.take("", true, out));
      EXPECT_EQ(out, text) << encoding << " " << size;
    }
  }
}

TEST(Decoder, GoesOnBehindAWrongByteAndTellsItsLine) {
  Decoder decoder{{}, Decoder::Wrong::is_reported};
  std::string out;
  ASSERT_TRUE(
      decoder.take("Größe\r\nGr\xF6\xDF"
                   "e\r\nend",
                   true, out));
  EXPECT_EQ(out,
            "Größe\r\nGr\xEF\xBF\xBD\xEF\xBF\xBD"
            "e\r\nend");
  EXPECT_EQ(decoder.wrong_between(1, 1), "");
  EXPECT_THAT(decoder.wrong_between(2, 3), HasSubstr("line 2: the byte F6"));
  EXPECT_EQ(decoder.wrong_between(3, 9), "");
}

TEST(Decoder, XmlSaysItsEncoding) {
  EXPECT_EQ(declared_by_xml(R"(<?xml version="1.0" encoding="ISO-8859-1"?><a/>)"), "ISO-8859-1");
  EXPECT_EQ(declared_by_xml("\xEF\xBB\xBF<?xml version='1.0' encoding = 'utf-8' ?>"), "utf-8");
  EXPECT_EQ(declared_by_xml("<?xml version=\"1.0\"?><a encoding=\"x\"/>"), "");
  EXPECT_EQ(declared_by_xml("<a/>"), "");
}

}  // namespace
}  // namespace mainstay::text
