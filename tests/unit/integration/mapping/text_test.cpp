// Tests the mapping rules for text and dates.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/integration/mapping/mapping_lab.hpp"

namespace mainstay::integration {
namespace {

using mapping_lab::bad_rule;
using mapping_lab::made;
using testing::HasSubstr;

TEST(MappingRules, Texts) {
  const char* document = R"({"a":"SO-1","b":7,"t":"  Ab ","o":"sale.sale,17","d":"22.11.2026 10:00",
    "x":{"z":1,"y":2.0}})";
  EXPECT_EQ(made(R"({"$format":"{{{a}/{b}}}"})", document), "\"{SO-1/7}\"");
  EXPECT_EQ(made(R"({"$format":"{a}-{none}"})", document), "nothing");
  EXPECT_EQ(made(R"({"$concat":["a","b",{"$const":true}],"separator":"|"})", document),
            "\"SO-1|7|true\"");
  EXPECT_EQ(made(R"({"$text":"t","trim":true,"case":"upper"})", document), "\"AB\"");
  EXPECT_EQ(made(R"({"$text":"b"})", document), "\"7\"");
  EXPECT_THAT(made(R"({"$text":"x"})", document), HasSubstr("at '/x'"));
  EXPECT_EQ(made(R"({"$split":"o","by":",","part":1})", document), "\"17\"");
  EXPECT_EQ(made(R"({"$split":"o","by":",","part":2})", document), "nothing");
  EXPECT_EQ(made(R"({"$date":"d","pattern":"%d.%m.%Y %H:%M","offset":"+01:00"})", document),
            "\"2026-11-22T09:00:00Z\"");
  EXPECT_EQ(made(R"({"$key":["a",{"$const":"x/y"}]})", document), "\"SO-1/x%2Fy\"");
  EXPECT_EQ(made(R"({"$hash":"x"})", document), made(R"({"$hash":{"y":2,"z":1}})", document))
      << "equal values have one hash";
  EXPECT_EQ(made(R"({"$uuid":[{"$const":"order"},"a"]})", document),
            made(R"({"$uuid":[{"$const":"order"},{"$const":"SO-1"}]})", document));
}

TEST(MappingRules, ZerosInFrontOfNumbers) {
  const char* document =
      R"({"n":115,"sap":"000000000000004711","a":"A-10","zero":"000","long":"12345"})";
  EXPECT_EQ(made(R"({"$text":"n","width":6})", document), "\"000115\"");
  EXPECT_EQ(made(R"({"$text":"sap","width":1})", document), "\"4711\"");
  EXPECT_EQ(made(R"({"$text":"a","width":18})", document), "\"A-10\"") << "a name stays";
  EXPECT_EQ(made(R"({"$text":"zero","width":1})", document), "\"0\"");
  EXPECT_EQ(made(R"({"$text":"long","width":3})", document), "\"12345\"");
}

TEST(MappingRules, DatesInTheTimeOfAPlace) {
  const char* document =
      R"({"sap":"20260701100000","utc":"2026-07-01T22:30:00Z","t":115,"d":20260701})";
  EXPECT_EQ(made(R"({"$date":"sap","pattern":"%Y%m%d%H%M%S","zone":"Europe/Berlin"})", document),
            "\"2026-07-01T08:00:00Z\"");
  EXPECT_EQ(made(R"({"$date":"utc","zone":"Europe/Berlin","as":"date"})", document),
            "\"2026-07-02\"");
  EXPECT_EQ(made(R"({"$date":"utc","as":"date"})", document), "\"2026-07-01\"")
      << "without a place as it is written";
  EXPECT_EQ(made(R"({"$date":"utc","zone":"+08:00","as":"%d.%m.%Y %H:%M"})", document),
            "\"02.07.2026 06:30\"");
  EXPECT_EQ(made(R"({"$date":{"$concat":["d",{"$text":"t","width":6}]},"pattern":"%Y%m%d%H%M%S",
                     "zone":"Europe/Berlin"})",
                 document),
            "\"2026-06-30T22:01:15Z\"")
      << "of two fields, with the zeros that a number loses";
}

TEST(MappingRules, DatesThatCannotBeToldAreRefusedAtOnce) {
  const auto wrong = [](const std::string& options) {
    return bad_rule(R"({"$date":"d",)" + options + "}");
  };
  EXPECT_THAT(wrong(R"("zone":"Europe/Berln")"),
              HasSubstr("records[0].value.zone: there is no time zone 'Europe/Berln'"));
  EXPECT_THAT(wrong(R"("zone":"Z","offset":"Z")"), HasSubstr("use either \"zone\" or \"offset\""));
  EXPECT_THAT(wrong(R"("offset":"+01:00","as":"%Y%m%d")"),
              HasSubstr("cannot be combined with a date pattern in the option \"as\""));
  EXPECT_THAT(wrong(R"("offset":"Europe/Berlin")"), HasSubstr("expected a UTC offset such as"));
  EXPECT_THAT(wrong(R"("as":"text")"), HasSubstr(R"("date" or a pattern)"));
  EXPECT_THAT(wrong(R"("pattern":"%d.%m.%Y")"), HasSubstr("has no UTC offset (%z)"));
}

}  // namespace
}  // namespace mainstay::integration
