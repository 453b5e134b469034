#include "runtime/base/http_date.hpp"

#include <gtest/gtest.h>

#include "runtime/base/time_text.hpp"

namespace mainstay {
namespace {

constexpr WallTime rfc_9110_example{std::chrono::seconds{784'111'777}};

TEST(HttpDate, WritesWholeSeconds) {
  EXPECT_EQ(http_date(rfc_9110_example + Millis{999}), "Sun, 06 Nov 1994 08:49:37 GMT");
  EXPECT_EQ(utc_text(rfc_9110_example, "%FT%TZ"), "1994-11-06T08:49:37Z");
}

TEST(HttpDate, ReadsAllThreeFormats) {
  for (const char* text : {"Sun, 06 Nov 1994 08:49:37 GMT", "Sunday, 06-Nov-94 08:49:37 GMT",
                           "Sun Nov  6 08:49:37 1994"})
    EXPECT_EQ(parse_http_date(text), rfc_9110_example) << text;
  EXPECT_FALSE(parse_http_date("120"));
}

}  // namespace
}  // namespace mainstay
