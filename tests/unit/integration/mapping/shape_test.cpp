// Tests the mapping rules that build the structure of a result.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/integration/mapping/mapping_lab.hpp"

namespace mainstay::integration {
namespace {

using mapping_lab::bad_rule;
using mapping_lab::made;
using mapping_lab::mapping;
using mapping_lab::run;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(MappingRules, PathsAndConstants) {
  const char* document = R"({"a":{"b":[10,20.50]},"x/y":1,"n":null,"s":"t"})";
  EXPECT_EQ(made(R"("/a/b/1")", document), "20.50");
  EXPECT_EQ(made(R"("a/b")", document), "[10,20.50]");
  EXPECT_EQ(made(R"("/x~1y")", document), "1");
  EXPECT_EQ(made(R"("/none")", document), "nothing");
  EXPECT_EQ(made(R"("/n")", document), "nothing") << "null is nothing,";
  EXPECT_EQ(made(R"({"$path":"/n","keep_null":true})", document), "null")
      << "unless it is asked for";
  EXPECT_EQ(made("null", document), "null");
  EXPECT_EQ(made("[1,true,\"s\",\"none\"]", document), R"([1,true,"t"])");
  EXPECT_EQ(made(R"({"$const":{"$a":["/x"]}})", document), R"({"$a":["/x"]})");
  EXPECT_EQ(made(R"({"$path":"none","default":{"$path":"s"}})", document), "\"t\"");
  EXPECT_EQ(made(R"({"$path":"none","required":true})", document),
            "at '/none': records[0].value.v: a required value is missing");
  EXPECT_EQ(made(R"({"$path":"s","when":{"value":"s","equals":"u"}})", document), "nothing");
  EXPECT_EQ(made(R"({"$first":["none","n","s"]})", document), "\"t\"");
  EXPECT_EQ(made(R"({"$context":"id"})", document), "\"sale.sale,17\"");
}

TEST(MappingRules, LoopsOverWhatIsNoList) {
  const char* document = R"({"one":{"v":1},"many":[{"v":1},{"v":2}]})";
  EXPECT_EQ(made(R"({"$each":"one","single":true,"value":"v"})", document), "[1]");
  EXPECT_EQ(made(R"({"$each":{"path":"one","single":true},"value":"v"})", document), "[1]");
  EXPECT_EQ(made(R"({"$each":"many","value":"v","where":{"value":"v","above":1}})", document),
            "[2]");
  EXPECT_EQ(made(R"({"$each":"none","value":"v"})", document), "nothing");
  EXPECT_THAT(made(R"({"$each":"one","value":"v"})", document), HasSubstr("at '/one'"));
}

TEST(MappingRules, ListsInLists) {
  const char* document = R"({"no":7,"lots":[{"lot":"A","items":[{"q":1},{"q":2}]},{"lot":"B"},
      {"lot":"C","items":{"q":3}}]})";
  EXPECT_EQ(made(R"({"$each":["/lots","items"],"single":true,
                     "value":{"n":{"$index":1},"lot":"../lot","q":"q","of":"../../no"}})",
                 document),
            R"([{"n":1,"lot":"A","q":1,"of":7},{"n":2,"lot":"A","q":2,"of":7},)"
            R"({"n":3,"lot":"C","q":3,"of":7}])");
  EXPECT_EQ(made(R"({"$pick":["/lots",{"path":"items","single":true}],"by":{"q":3},
                     "value":"../lot"})",
                 document),
            "\"C\"");
}

TEST(MappingRules, PickTakesAnItemByItsQualifier) {
  const char* document = R"({"parties":[{"entity":"BY","id":"1"},{"entity":"ST","id":"2"},
      {"entity":"IV","id":"3"}],"none":null,"one":{"entity":"ST","id":"7"},
      "prices":[{"type":"net","unit":"EA","p":1.50},{"type":"gross","unit":"EA","p":2},
                {"type":"net","unit":"BX","p":12},{"p":9}]})";
  EXPECT_EQ(made(R"({"$pick":"/parties","by":{"entity":"ST"},"value":"id"})", document), "\"2\"");
  EXPECT_EQ(made(R"({"$pick":"/parties","by":{"entity":["DP","IV","BY"]},"value":"id"})", document),
            "\"3\"")
      << "the best that is there, wherever it stands";
  EXPECT_EQ(made(R"({"$pick":"/parties","by":{"entity":"BY"}})", document),
            R"({"entity":"BY","id":"1"})");
  EXPECT_EQ(made(R"({"$pick":"/parties","by":{"entity":"SU"},"value":"id"})", document), "nothing");
  EXPECT_EQ(
      made(R"({"$pick":"/parties","by":{"entity":"SU"},"value":"id","required":true})", document),
      "at '/parties': records[0].value.v: a required value is missing");
  EXPECT_EQ(made(R"({"$pick":"/none","by":{"entity":"ST"}})", document), "nothing");
  EXPECT_EQ(made(R"({"$pick":"/one","single":true,"by":{"entity":"ST"},"value":"id"})", document),
            "\"7\"");
  EXPECT_EQ(
      made(R"({"$pick":"/prices","by":{"unit":["KG","BX"],"type":"net"},"value":"p"})", document),
      "12");
  EXPECT_EQ(made(R"({"$pick":"/prices","by":{"type":["list",null]},"value":"p"})", document), "9")
      << "null: the item has no such member";
  EXPECT_EQ(
      made(R"({"$pick":"/parties","by":{"entity":"ST"},"value":{"$format":"{../one/id}-{id}"}})",
           document),
      "\"7-2\"")
      << "rules within stand at the item";
}

TEST(MappingRules, PickRefusesToGuessAmongSeveral) {
  const char* document = R"({"dates":[{"code":"2","at":"A"},{"code":"2"},{"code":"2","at":"B"},
      {"code":"10","at":"C"},{"code":"10","at":"C"}]})";
  EXPECT_EQ(made(R"({"$pick":"/dates","by":{"code":"2"},"value":"at"})", document),
            "at '/dates': records[0].value.v: the rule must select one array item, but several "
            "items match and have different values: \"A\" and \"B\". Add more fields to \"by\", or "
            "set \"first\": true to use the first match");
  EXPECT_EQ(made(R"({"$pick":"/dates","by":{"code":"2"},"value":"at","first":true})", document),
            "\"A\"");
  EXPECT_EQ(made(R"({"$pick":"/dates","by":{"code":10},"value":"at"})", document), "\"C\"")
      << "a number is the text of its digits";
  EXPECT_EQ(made(R"({"$pick":"/dates","by":{"code":"10"},"value":"at"})", document), "\"C\"")
      << "they say the same";
  EXPECT_EQ(made(R"({"$pick":"/dates","by":{"code":["10","2"]},"value":"at"})", document), "\"C\"")
      << "the second best are not asked";
  for (const char* rule : {R"({"$pick":"/l"})", R"({"$pick":"/l","by":{}})",
                           R"({"$pick":"/l","by":"ST"})", R"({"$pick":"/l","by":{"a":[]}})",
                           R"({"$pick":"/l","by":{"a":{"b":1}}})", R"({"$pick":[],"by":{"a":1}})"})
    EXPECT_EQ(bad_rule(rule).substr(0, 16), "records[0].value") << rule;
}

TEST(MappingCoverage, ItemsThatNoPickCanTakeAreReported) {
  const auto party = mapping(R"({"mapping":"m","version":1,"records":[{"collection":"c","key":"k",
      "value":{"to":{"$pick":"/p","by":{"entity":["ST","BY"]},"value":"id"}}}]})");
  const auto made = run(*party, R"({"k":"k","p":[{"entity":"ST","id":"1"},{"entity":"BY","id":"2"},
      {"entity":"UC","id":"3"}]})");
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_THAT(made->unmapped, ElementsAre("/p/2/id"));
}

}  // namespace
}  // namespace mainstay::integration
