#include "runtime/base/utf8.hpp"

#include <gtest/gtest.h>

namespace mainstay {
namespace {

TEST(Utf8, TellsCodePointsFromOtherBytes) {
  const std::string good = "a\x7f\xc2\x80\xc3\xa9\xed\x9f\xbf\xf0\x9f\x98\x80\xf4\x8f\xbf\xbf";
  EXPECT_EQ(well_formed(good), good);
  for (const char* bad : {"\x80", "\xc3", "\xc0\xaf", "\xe0\x80\xaf", "\xed\xa0\x80",
                          "\xf0\x80\x80\xaf", "\xf4\x90\x80\x80", "\xff"})
    EXPECT_EQ(code_point_at(bad, 0).bytes, 0u) << bad;
}

TEST(Utf8, KnowsControlCharacters) {
  for (const char* control : {"\x1f", "\x7f", "\xc2\x85"})
    EXPECT_TRUE(code_point_at(control, 0).is_control());
  for (const char* other : {" ", "~", "\xc2\xa0"})
    EXPECT_FALSE(code_point_at(other, 0).is_control());
}

TEST(Utf8, ReplacesWhatIsNone) {
  EXPECT_EQ(well_formed("a\xffz\xc3"), "a\xef\xbf\xbdz\xef\xbf\xbd");
  EXPECT_EQ(well_formed(""), "");
}

TEST(Utf8, WritesWhatItReads) {
  for (const std::uint32_t value : {0x7fu, 0x80u, 0x7ffu, 0x800u, 0xffffu, 0x10000u, 0x10ffffu}) {
    std::string text;
    append_utf8(text, value);
    EXPECT_EQ(code_point_at(text, 0).value, value);
    EXPECT_EQ(code_point_at(text, 0).bytes, text.size());
  }
}

TEST(EditorText, DropsTheMarkAndConvertsOnlyWellFormedUtf16) {
  for (const char* saved : {"螺😁", "\xEF\xBB\xBF螺😁", "\xFF\xFE\xBA\x87\x3D\xD8\x01\xDE",
                            "\xFE\xFF\x87\xBA\xD8\x3D\xDE\x01"})
    EXPECT_EQ(editor_text(saved), "螺😁");
  for (const char* other : {"", "\xFF", "\xFF\xFEx", "\xFF\xFE\x3D\xD8", "\xFF\xFE\x3D\xD8xx",
                            "\xFF\xFE\x01\xDE\x01\xDE"})
    EXPECT_EQ(editor_text(other), other);
}

}  // namespace
}  // namespace mainstay
