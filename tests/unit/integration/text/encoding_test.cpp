#include "runtime/integration/text/encoding.hpp"

#include <gmock/gmock.h>

namespace mainstay::text {
namespace {

using testing::HasSubstr;

TEST(Encoding, AnyUsualNameWillDo) {
  const std::pair<const char*, const char*> names[] = {
      {"UTF8", "utf-8"},
      {"us-ascii", "utf-8"},
      {"Unicode", "utf-16"},
      {"cp1252", "windows-1252"},
      {"Windows-1250", "windows-1250"},
      {"x-cp1251", "windows-1251"},
      {"1258", "windows-1258"},
      {"ISO_8859-1:1987", "iso-8859-1"},
      {"latin1", "iso-8859-1"},
      {"Latin-2", "iso-8859-2"},
      {"ISO 8859-15", "iso-8859-15"},
      {"GB2312", "gbk"},
      {"CP936", "gbk"},
      {"GB18030", "gb18030"},
      {"MS932", "shift_jis"},
      {"Shift-JIS", "shift_jis"},
      {"Windows-31J", "shift_jis"},
      {"Big5", "big5"},
      {"ks_c_5601-1987", "euc-kr"},
      {"EUC_KR", "euc-kr"},
      {"KOI8-R", "koi8-r"},
      {"cp850", "cp850"},
  };
  for (const auto& [name, usual] : names) EXPECT_EQ(encoding_named(name).value(), usual) << name;
  for (const char* name : {"", "klingon", "UTF-8//IGNORE", "iso-8859-12", "../etc", "1259"})
    EXPECT_EQ(encoding_named(name).error().code, Errc::invalid_argument) << name;
}

TEST(Encoding, TextIsWrittenAsItsBytesOrRefused) {
  EXPECT_EQ(from_utf8("Käufer Köln", "iso-8859-1").value(), "K\xE4ufer K\xF6ln");
  EXPECT_EQ(from_utf8("5 €", "windows-1252").value(), "5 \x80");
  EXPECT_EQ(from_utf8("Łódź", "iso-8859-2").value(),
            "\xA3\xF3"
            "d\xBC");
  EXPECT_EQ(from_utf8("深圳", "gbk").value(), "\xC9\xEE\xDB\xDA");
  EXPECT_EQ(from_utf8("①", "shift_jis").value(), "\x87\x40");
  EXPECT_EQ(from_utf8("é", "utf-8").value(), "é");
  const auto euro = from_utf8("5 €", "iso-8859-1");
  EXPECT_THAT(euro.error().message, HasSubstr("iso-8859-1 cannot represent '€'"));
  EXPECT_FALSE(from_utf8("\xFF", "iso-8859-1"));
}

}  // namespace
}  // namespace mainstay::text
