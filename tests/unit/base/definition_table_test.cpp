#include "runtime/base/definition_table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mainstay {
namespace {

using testing::HasSubstr;

TEST(DefinitionTableTest, MembersAreReadWithTheirDefaults) {
  const json::Value value =
      json::parse(R"({"name":"x","count":3,"flag":true,"pause":"5s","list":["a","b"],
                      "where":{"/site":["R1","R2"]}})")
          .value();
  DefinitionTable in{"here", value};
  EXPECT_EQ(in.text("name", ""), "x");
  EXPECT_EQ(in.text("absent", "other"), "other");
  EXPECT_EQ(in.number("count", 1, 0, 9), 3u);
  EXPECT_TRUE(in.boolean("flag", false));
  EXPECT_EQ(in.duration("pause", Millis{1}, Millis{0}, Millis{60'000}), Millis{5'000});
  EXPECT_EQ(in.texts("list"), (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(in.filter("where").size(), 2u);
  EXPECT_TRUE(in.finish());
}

TEST(DefinitionTableTest, TheFirstProblemIsToldWithItsPlace) {
  const json::Value value = json::parse(R"({"count":30,"pause":"5 s","odd":1})").value();
  DefinitionTable in{"here", value};
  in.number("count", 1, 0, 9);
  in.duration("pause", Millis{1}, Millis{0}, Millis{60'000});
  EXPECT_EQ(in.finish().error().message, "here.count: expected a whole number from 0 to 9");
  DefinitionTable other{"here", value};
  other.find("count");
  other.find("pause");
  EXPECT_THAT(other.finish().error().message, HasSubstr("here.odd: unknown field"));
}

TEST(DefinitionTableTest, AnOverflowIsNotZero) {
  const json::Value value =
      json::parse(R"({"count":99999999999999999999,"pause":"99999999999999999999s"})").value();
  EXPECT_EQ(DefinitionTable("here", value).number("count", 1, 0, 9), 1u);
  EXPECT_EQ(DefinitionTable("here", value).duration("pause", Millis{1}, Millis{0}, Millis{9}),
            Millis{1});
}

}  // namespace
}  // namespace mainstay
