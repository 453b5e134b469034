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

TEST(Decoder, Utf16WithoutAMarkMustBeNamed) {
  for (const char* encoding : {"utf-16le", "utf-16be"}) {
    EXPECT_THAT(read(in(encoding, "sku,name")), HasSubstr("line 1: the byte 00 is not utf-8"));
    EXPECT_EQ(read(in(encoding, "sku,größe"), set(encoding)), "sku,größe");
  }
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

TEST(Decoder, TheSettingAppliesToBytesThatAreValidUtf8) {
  EXPECT_EQ(read("Müller", set("windows-1252")), "MÃ¼ller");
  EXPECT_EQ(read("NESCAF\xC9\xAE", set("windows-1252")), "NESCAFÉ®");
  EXPECT_EQ(read(in("gbk", "目录"), set("gbk")), "目录");
}

TEST(Decoder, GbkIsReadAsGb18030WithTheEuroOfWindows) {
  EXPECT_EQ(read(in("gb18030", "Ø5 m³ µ €"), set("gbk")), "Ø5 m³ µ €");
  EXPECT_EQ(read("\x80\x81\x80\x80", set("gbk")), "€亐€") << "0x80 can also be a second byte";
}

TEST(Decoder, ARefusalNamesLineByteAndSetting) {
  const std::string text = read("sku,name\r\nA-1,Gr\xF6\xDF L\r\n");
  EXPECT_THAT(text, HasSubstr("refused: line 2: the byte F6 is not utf-8"));
  EXPECT_THAT(text, HasSubstr("--encoding for `mainstay import` or with 'encoding'"));
  EXPECT_THAT(read("a\x81", set("windows-1252")), HasSubstr("the byte 81 is not windows-1252"));
  EXPECT_THAT(read("a\n\x8A", set("iso-8859-2")), HasSubstr("line 2: the byte 8A is not iso"));
  EXPECT_THAT(read("a\n\xC9", set("gbk")), HasSubstr("line 2: the byte C9 is not gbk"));
  EXPECT_THAT(read("a\xF6", {.declared = "utf-8", .set = "latin1"}), HasSubstr("F6 is not utf-8"));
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

TEST(Decoder, XmlSaysItsEncoding) {
  EXPECT_EQ(declared_by_xml(R"(<?xml version="1.0" encoding="ISO-8859-1"?><a/>)"), "ISO-8859-1");
  EXPECT_EQ(declared_by_xml("\xEF\xBB\xBF<?xml version='1.0' encoding = 'utf-8' ?>"), "utf-8");
  EXPECT_EQ(declared_by_xml("<?xml version=\"1.0\"?><a encoding=\"x\"/>"), "");
  EXPECT_EQ(declared_by_xml("<a/>"), "");
  EXPECT_EQ(declared_by_xml("<?xml version='1.0' encoding='utf-16'?>"), "");
  EXPECT_EQ(declared_by_xml(in("utf-16be", "<?xml version='1.0'?>")), "utf-16be");
}

}  // namespace
}  // namespace mainstay::text
