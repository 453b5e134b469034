#include "runtime/integration/mapping/mapping.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "runtime/base/limits.hpp"
#include "tests/unit/integration/mapping/mapping_lab.hpp"

namespace mainstay::integration {
namespace {

using mapping_lab::bad_rule;
using mapping_lab::context;
using mapping_lab::made;
using mapping_lab::mapping;
using mapping_lab::refusal;
using mapping_lab::run;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr const char* order_mapping = R"({
  "mapping": "erp-order", "version": 3,
  "when": {"value": "/state", "in": ["confirmed", "processing"]},
  "tables": {"units": {"u": "EA", "kg": "KGM"}, "states": {"confirmed": "confirmed"}},
  "records": [
    {"collection": "orders", "key": {"$key": [{"$context": "adapter"}, "/number"]},
     "sequence": "/revision",
     "value": {
       "order": "/number",
       "status": {"$lookup": "/state", "table": "states", "default": {"$const": "released"}},
       "ordered": {"$date": "/date", "as": "date"},
       "lines": {"$each": "/lines", "value": {
         "line": {"$text": {"$index": 1}},
         "item": {"$path": "product/code", "required": true},
         "quantity": {"$decimal": "quantity", "scale": 6},
         "unit": {"$lookup": "unit", "table": "units"},
         "order": "../number"}}}},
    {"collection": "stock_moves", "operation": "post", "each": "/lines",
     "when": {"value": "quantity", "above": 0},
     "key": {"$format": "{/number}-{product/code}"},
     "value": {"quantity": {"$decimal": "quantity"}, "item": "product/code",
               "unit": {"$lookup": "unit", "table": "units"}, "lot": {"$const": ""},
               "from": {"location": {"$const": "R1"}}, "to": {"location": {"$const": "CUSTOMER"}}}}
  ],
  "trace": "/number",
  "drop": ["/lines/*/id"]
})";

constexpr const char* sample_order = R"({"number":"SO-1","state":"confirmed","revision":7,
  "date":"2026-11-22","note":"x","lines":[
    {"id":1,"product":{"code":"A"},"quantity":1.50,"unit":"u"},
    {"id":2,"product":{"code":"B"},"quantity":"2","unit":"kg","colour":"red"}]})";

TEST(Mapping, AnOrderBecomesRecordsAndEntries) {
  const auto made = run(*mapping(order_mapping), sample_order);
  ASSERT_TRUE(made) << made.error().message;
  ASSERT_EQ(made->records.size(), 3U);
  const MappedRecord& record = made->records[0];
  EXPECT_EQ(record.collection, "orders");
  EXPECT_EQ(record.key, "erp/SO-1");
  EXPECT_EQ(record.operation, MappedRecord::Operation::put);
  EXPECT_EQ(record.sequence, "7");
  EXPECT_EQ(json::to_text(record.value),
            R"({"order":"SO-1","status":"confirmed","ordered":"2026-11-22","lines":[)"
            R"({"line":"1","item":"A","quantity":"1.500000","unit":"EA","order":"SO-1"},)"
            R"({"line":"2","item":"B","quantity":"2.000000","unit":"KGM","order":"SO-1"}]})");
  EXPECT_EQ(made->records[2].key, "SO-1-B");
  EXPECT_EQ(made->records[2].operation, MappedRecord::Operation::post);
  EXPECT_EQ(json::to_text(made->records[1].value),
            R"({"quantity":"1.50","item":"A","unit":"EA","lot":"",)"
            R"("from":{"location":"R1"},"to":{"location":"CUSTOMER"}})");
  EXPECT_EQ(made->trace, "SO-1");
  EXPECT_THAT(made->unmapped, ElementsAre("/note", "/lines/1/colour"));
}

TEST(Mapping, AnUnwantedDocumentGivesNothing) {
  const auto made = run(*mapping(order_mapping), R"({"state":"draft","what":"ever"})");
  ASSERT_TRUE(made);
  EXPECT_TRUE(made->records.empty());
  EXPECT_TRUE(made->unmapped.empty());
}

TEST(Mapping, ErrorsNameTheRuleAndThePlaceInTheDocument) {
  const auto error = [](std::string_view document) {
    const auto made = run(*mapping(order_mapping), document);
    return made ? "fine" : made.error().message;
  };
  EXPECT_EQ(
      error(R"({"state":"confirmed","number":"1","lines":[{},{"quantity":1}]})"),
      "at '/lines/0/product/code': records[0].value.lines.value.item: a required value is missing");
  EXPECT_EQ(error(R"({"state":"confirmed","number":"1","lines":[
              {"product":{"code":"A"},"quantity":"many"}]})"),
            "at '/lines/0/quantity': records[0].value.lines.value.quantity: \"many\" is not a "
            "decimal number");
  EXPECT_EQ(error(R"({"state":"confirmed","number":"1","lines":[
              {"product":{"code":"A"},"quantity":1,"unit":"box"}]})"),
            "at '/lines/0/unit': records[0].value.lines.value.unit: the value 'box' is not in the "
            "mapping's lookup table units");
  EXPECT_THAT(error(R"({"state":"confirmed","lines":[]})"), HasSubstr("records[0].key"));
  EXPECT_THAT(error(R"({"state":"confirmed","number":"1","lines":{"a":1}})"),
              HasSubstr("at '/lines': expected an array, but the value is of type object"));
}

TEST(Mapping, OfEffects) {
  const auto out = mapping(R"({"mapping":"out","version":1,
    "when":{"all":[{"value":"/status","equals":"shipped"},{"not":{"value":"/test","exists":true}}]},
    "effects":[{"type":"delivery","key":{"$format":"delivery/{/shipment}"},"subject":"/order",
                "document":{"number":"/shipment","lines":{"$each":"/lines","value":{"n":"shipped"}}}}]})");
  const auto made = run(
      *out, R"({"status":"shipped","shipment":"S-1","order":"SO-1","lines":[{"shipped":"2"}]})");
  ASSERT_TRUE(made) << made.error().message;
  ASSERT_EQ(made->effects.size(), 1U);
  EXPECT_EQ(made->effects[0].type, "delivery");
  EXPECT_EQ(made->effects[0].key, "delivery/S-1");
  EXPECT_EQ(made->effects[0].subject, "SO-1");
  EXPECT_EQ(json::to_text(made->effects[0].document), R"({"number":"S-1","lines":[{"n":"2"}]})");
  EXPECT_TRUE(run(*out, R"({"status":"shipped","test":1,"shipment":"S"})")->effects.empty());
}

TEST(Mapping, NestedEachAndOuterItems) {
  const auto moves = mapping(R"({"mapping":"m","version":1,"records":[{
    "collection":"c","each":["/orders","lines"],"key":{"$key":["../no",{"$index":0}]},
    "value":{"order":"../no","qty":"q","item":".","all":"../../plant"}}]})");
  const auto made = run(*moves, R"({"plant":"P","orders":[
    {"no":"A","lines":[{"q":1},{"q":2}]},{"no":"B"},{"no":"C/D","lines":[{"q":3}]}]})");
  ASSERT_TRUE(made) << made.error().message;
  ASSERT_EQ(made->records.size(), 3U);
  EXPECT_EQ(made->records[1].key, "A/1");
  EXPECT_EQ(made->records[2].key, "C%2FD/0");
  EXPECT_EQ(json::to_text(made->records[2].value),
            R"({"order":"C/D","qty":3,"item":{"q":3},"all":"P"})");
  EXPECT_THAT(made->unmapped, ElementsAre("/orders/1/no"));
}

TEST(Mapping, TheSameRecordTwiceIsRefusedUnlessItIsTheSame) {
  const auto twice = mapping(R"({"mapping":"m","version":1,"records":[
    {"collection":"c","each":"/l","key":"k","value":{"v":"v"}}]})");
  EXPECT_EQ(run(*twice, R"({"l":[{"k":"a","v":1},{"k":"a","v":1.0}]})")->records.size(), 1U);
  EXPECT_THAT(run(*twice, R"({"l":[{"k":"a","v":1},{"k":"a","v":2}]})").error().message,
              HasSubstr("produces the record c/a twice with different content"));
}

TEST(MappingRules, Conditions) {
  const auto holds = [](const std::string& condition) {
    return made(R"({"$if":)" + condition + R"(,"then":true,"else":false})",
                R"({"a":"x","n":1.0,"t":"12.5","e":null})");
  };
  EXPECT_EQ(holds(R"({"value":"a","equals":"x"})"), "true");
  EXPECT_EQ(holds(R"({"value":"n","equals":1})"), "true");
  EXPECT_EQ(holds(R"({"value":"n","equals":"1"})"), "false");
  EXPECT_EQ(holds(R"({"value":"a","in":["y","x"]})"), "true");
  EXPECT_EQ(holds(R"({"value":"a","in":[]})"), "false");
  EXPECT_EQ(holds(R"({"value":"e","exists":true})"), "false");
  EXPECT_EQ(holds(R"({"value":"e","exists":false})"), "true");
  EXPECT_EQ(holds(R"({"value":"t","above":12,"below":"12.6"})"), "true");
  EXPECT_EQ(holds(R"({"value":"t","above":12.5})"), "false");
  EXPECT_EQ(holds(R"({"value":"none","above":0})"), "false");
  EXPECT_EQ(holds(R"({"value":"t","same":{"$text":"t"}})"), "true");
  EXPECT_EQ(holds(R"({"value":"t","same":{"$const":"other"}})"), "false");
  EXPECT_EQ(holds(R"({"value":"none","same":"none"})"), "false");
  EXPECT_THAT(holds(R"({"value":"a","above":0})"), HasSubstr("at '/a'"));
  EXPECT_EQ(holds(R"({"any":[{"value":"a","equals":"y"},{"not":{"value":"a","equals":"y"}}]})"),
            "true");
  EXPECT_EQ(holds(R"({"all":[{"value":"a","equals":"x"},{"value":"n","equals":2}]})"), "false");
}

TEST(Mapping, WhatItDoesNotKnowIsRefusedWithThePlace) {
  EXPECT_EQ(bad_rule(R"({"a":{"$pfad":"x"}})").substr(0, 39),
            "records[0].value.a: unknown rule '$pfad");
  EXPECT_EQ(bad_rule(R"({"a":{"$decimal":"x","sclae":2}})"),
            "records[0].value.a: unknown field 'sclae'. Allowed fields: $decimal, scale, round, "
            "as, negate, absolute, point, group, when, default, required, keep_null");
  EXPECT_EQ(bad_rule(R"({"a":{"$decimal":"x","round":"half_even"}})"),
            "records[0].value.a.round: requires \"scale\"");
  for (const char* rule : {R"({"a":{"$decimal":"x","scale":19}})",
                           R"({"a":{"$decimal":"x","scale":2,"round":"up!"}})",
                           R"({"a":{"$lookup":"x","table":"none"}})",
                           R"({"a":{"$date":"x","pattern":"%Y"}})",
                           R"({"a":{"$format":"{x"}})",
                           R"({"a":{"$format":"x}"}})",
                           R"({"a":{"$format":"{}"}})",
                           R"({"a":{"$concat":"x"}})",
                           R"({"a":{"$if":{"value":"x"},"then":1}})",
                           R"({"a":{"$if":{"all":[]},"then":1}})",
                           R"({"a":{"$path":"x","$text":"y"}})",
                           R"({"a":"/x~2"})",
                           R"({"a":""})",
                           R"({"a":"/"})",
                           R"({"a":"..//x"})",
                           R"({"a":{"$each":"x"}})",
                           R"({"a":{"$split":"x","by":","}})",
                           R"({"a":{"$context":"host"}})",
                           R"({"a":{"$path":"x","required":1}})",
                           R"({"a":{"$if":{"value":"x","equals":1,"in":[1]},"then":1}})",
                           R"({"a":{"$if":{"value":"x","matches":"y"},"then":1}})"})
    EXPECT_EQ(bad_rule(rule).substr(0, 18), "records[0].value.a") << rule;
  EXPECT_THAT(refusal(R"({"mapping":"m","version":1,"recrods":[]})"),
              HasSubstr("there is no member 'recrods'"));
  for (
      const char* text :
      {"[]", "{}", R"({"mapping":"m","version":1})", R"({"mapping":"m","version":-1,"records":[]})",
       R"({"mapping":"m","version":1,"records":[{"collection":"c","value":1}]})",
       R"({"mapping":"m","version":1,"records":[{"collection":"hub-inbox","key":"k","value":1}]})",
       R"({"mapping":"m","version":1,"records":[{"collection":"_tokens","key":"k","value":1}]})",
       R"({"mapping":"m","version":1,"records":[{"collection":"c","key":"k"}]})",
       R"({"mapping":"m","version":1,"records":[{"collection":"c","key":"k","operation":"remove","value":1}]})",
       R"({"mapping":"m","version":1,"effects":[{"type":"t","key":"k"}]})",
       R"({"mapping":"m","version":1,"records":[],"drop":["x"]})"})
    EXPECT_NE(refusal(text), "accepted") << text;
}

TEST(Mapping, AnEffectIsNotNamedByWhatEveryWriteOfTheRecordChanges) {
  const auto effect = [](const std::string& key, const std::string& document,
                         const std::string& more = "") {
    return R"({"mapping":"m","version":1,"effects":[{"type":"t","key":)" + key + R"(,"document":)" +
           document + more + "}]}";
  };
  const std::string number = R"({"$context":"revision"})";
  EXPECT_THAT(refusal(effect(R"({"$format":"order/{/no}/{/_record/version}"})", R"("/no")")),
              HasSubstr("effects[0].key: must not use the record's version or time"));
  for (const std::string& key : {std::string{R"({"$key":["/no","/_record/revision"]})"},
                                 std::string{R"({"$concat":["/no",{"$context":"time"}]})"}, number})
    EXPECT_THAT(refusal(effect(key, R"("/no")")), HasSubstr(R"(set "revisions": true)")) << key;
  EXPECT_THAT(refusal(effect(R"("/no")", R"({"v":"/_record/version"})", R"(,"revisions":true)")),
              HasSubstr(R"(Use {"$context": "revision"})"));
  EXPECT_EQ(refusal(effect(R"("/no")", R"({"v":"/_record/version"})")), "accepted");
  const auto wanted =
      mapping(effect(R"("/no")", R"({"v":)" + number + "}", R"(,"revisions":true)"));
  const auto made = wanted->apply(json::parse(R"({"no":"1"})").value(), {"a", "1", "", "", "7"});
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_TRUE(made->effects.at(0).revisions);
  EXPECT_EQ(json::to_text(made->effects.at(0).document), R"({"v":7})");
}

TEST(Mapping, IsBounded) {
  const auto nested = [](std::size_t levels) {
    return std::string(levels, '[') + "1" + std::string(levels, ']');
  };
  EXPECT_THAT(bad_rule(nested(limits::mapping_depth_max)), HasSubstr("levels deep"));
  std::string wide = "[";
  for (std::size_t i = 0; i < limits::mapping_rules_max; ++i) wide += "1,";
  EXPECT_THAT(bad_rule(wide + "1]"), HasSubstr("at most 4096 rules"));

  // This document can exceed the limits on the number of records, evaluation steps and output size.
  std::string list = R"({"long":")" + std::string(50'000, 'x') + R"(","l":[0)";
  for (int i = 1; i < 1500; ++i) list += "," + std::to_string(i);
  list += "]}";
  const auto refused = [&](const std::string& records) {
    const auto made =
        run(*mapping(R"({"mapping":"m","version":1,"records":[)" + records + "]}"), list);
    return made ? "made" : made.error().message;
  };
  EXPECT_EQ(refused(R"({"collection":"c","each":"/l","key":".","value":1})"), "made");
  const auto sends = mapping(R"({"mapping":"m","version":1,
      "effects":[{"type":"t","each":"/l","key":".","document":1}]})");
  EXPECT_THAT(run(*sends, list).error().message, HasSubstr("more than 200 outbound operations"));
  EXPECT_THAT(refused(R"({"collection":"c","key":{"$const":"k"},
                "value":{"$each":"/l","value":{"$each":"/l","value":"none"}}})"),
              HasSubstr("exceeds the limit of 1000000 evaluation steps"));
  EXPECT_THAT(refused(R"({"collection":"c","key":{"$const":"k"},
                "value":{"$each":"/l","value":"/long"}})"),
              HasSubstr("exceeds the size limit"));
  // A field lookup in a large object costs steps in proportion to the object's number of fields.
  std::string members = R"({"o":{"a":1)";
  for (int i = 0; i < 20'000; ++i) members += ",\"m" + std::to_string(i) + "\":1";
  members += R"(},"l":[0)";
  for (int i = 0; i < 2'000; ++i) members += ",0";
  const auto large = mapping(R"({"mapping":"m","version":1,"records":[{"collection":"c",
    "key":{"$const":"k"},"value":{"$each":"/l","value":"/o/none"}}]})");
  EXPECT_THAT(run(*large, members + "]}").error().message,
              HasSubstr("exceeds the limit of 1000000 evaluation steps"));
  // A mapping also rejects a value that the cluster could not store.
  const auto copy = mapping(R"({"mapping":"m","version":1,"records":[{"collection":"c",
    "key":{"$const":"k"},"value":{"v":"."}}]})");
  EXPECT_THAT(run(*copy, nested(json::depth_max)).error().message,
              HasSubstr("a value that is nested more than"));
  EXPECT_THAT(
      run(*copy, '"' + std::string(limits::record_value_bytes_max, 'x') + '"').error().message,
      HasSubstr("a value that is larger than the limit of"));
  // A branch that is not taken costs no steps.
  EXPECT_EQ(refused(R"({"collection":"c","key":{"$const":"k"},"value":{"$if":
                {"value":"/none","exists":true},"then":
                {"$each":"/l","value":{"$each":"/l","value":1}},"else":1}})"),
            "made");
  const auto keys = mapping(R"({"mapping":"m","version":1,"records":[
    {"collection":"c","key":"k","value":1}]})");
  EXPECT_FALSE(run(*keys, R"({"k":")" + std::string(401, 'k') + "\"}"));
  EXPECT_FALSE(run(*keys, R"({"k":"a\nb"})"));
  EXPECT_FALSE(run(*keys, R"({"k":""})"));
  EXPECT_FALSE(run(*keys, R"({"k":[]})"));
}

TEST(MappingCoverage, CountsWhatAnyRuleCouldRead) {
  const auto choice = mapping(R"({"mapping":"m","version":1,"records":[
    {"collection":"c","key":"k","value":{"v":{"$if":{"value":"a","equals":1},"then":"b","else":"c"},
     "w":{"$first":["d","e"]},"x":"whole",
     "y":{"$path":"a","default":"otherwise","when":{"value":"asked","equals":1}}}},
    {"collection":"c","key":"no","when":{"value":"a","equals":2},"value":"f"}],
    "drop":["/g","/h/*/i"]})");
  const auto made =
      run(*choice, R"({"k":"k","a":1,"b":2,"c":3,"d":4,"e":5,"f":6,"no":0,"otherwise":7,"asked":0,
    "whole":{"x":[1,{"y":2}]},"g":{"q":1},"h":[{"i":1,"j/k":2},{"i":3}],"n":null})");
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_THAT(made->unmapped, ElementsAre("/h/0/j~1k", "/n"));
}

// A ship notice has this shape: one flat list of levels, which the rules of each order scan again.
TEST(MappingCoverage, GrowsLinearlyIfEachItemCouldScanTheWholeList) {
  const auto notice = mapping(R"({"mapping":"m","version":1,"records":[
    {"collection":"c","each":"/levels","when":{"value":"level","equals":"O"},"key":"number",
     "value":{"carrier":{"$pick":"/levels","by":{"level":"S"},"value":"carrier"},
              "lines":{"$each":"/levels","where":{"value":"order","same":"../number"},
                       "value":"item"}}}]})");
  std::string levels = R"({"level":"S","carrier":"DHL"},{"level":"O","number":"7"})";
  for (int i = 0; i < 5'000; ++i)
    levels += R"(,{"level":"P"},{"level":"I","order":"7","item":"A"})";
  const auto made = run(*notice, R"({"levels":[)" + levels + R"(,{"level":"I","carrier":"x"}]})");
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_EQ(made->records.at(0).value.find("lines")->items().size(), 5'000U);
  EXPECT_THAT(made->unmapped, ElementsAre("/levels/10002/carrier"));
}

// --- Property tests ---

json::Value any_document(int depth) {
  const int kind = *rc::gen::inRange(0, depth == 0 ? 4 : 6);
  if (kind == 0) return json::Value::string(*rc::gen::string<std::string>());
  if (kind == 1) return json::Value::number(std::to_string(*rc::gen::arbitrary<int>()) + ".50");
  if (kind == 2) return json::Value::boolean(*rc::gen::arbitrary<bool>());
  if (kind == 3) return {};
  json::Value value = kind == 4 ? json::Value::array() : json::Value::object();
  for (int i = *rc::gen::inRange(0, 4); i > 0; --i) {
    if (kind == 4)
      value.items().push_back(any_document(depth - 1));
    else
      value.set(*rc::gen::elementOf(std::vector<std::string>{"number", "lines", "state", "q~/"}),
                any_document(depth - 1));
  }
  return value;
}

TEST(MappingProperties, IsPure) {
  const auto rules = mapping(R"({"mapping":"m","version":1,"records":[
    {"collection":"c","key":{"$uuid":[{"$hash":"."}]},"value":{"all":".","n":"number",
     "l":{"$each":{"path":"lines","single":true},"value":["state",{"$index":0}]}}}]})");
  EXPECT_TRUE(rc::check([&rules] {
    const json::Value document = any_document(3);
    const std::string before = json::to_text(document);
    const auto once = rules->apply(document, context);
    const auto again = rules->apply(document, context);
    RC_ASSERT(once.has_value() == again.has_value());
    RC_ASSERT(json::to_text(document) == before);
    if (!once) return;
    RC_ASSERT(once->unmapped.empty());  // The rule "." reads the whole document.
    RC_ASSERT(once->records[0].key == again->records[0].key);
    RC_ASSERT(json::to_text(once->records[0].value) == json::to_text(again->records[0].value));
    // The copy preserves every digit of the document's numbers.
    const json::Value* all = once->records[0].value.find("all");
    const bool kept = document.is(json::Type::null)
                          ? all == nullptr
                          : json::to_text(*all) == json::to_text(document);
    RC_ASSERT(kept);
  }));
}

void scalars_of(const json::Value& value, const std::string& at, std::vector<std::string>& out) {
  if (value.is(json::Type::array)) {
    for (std::size_t i = 0; i < value.items().size(); ++i)
      scalars_of(value.items()[i], at + "/" + std::to_string(i), out);
  } else if (value.is(json::Type::object)) {
    for (const auto& [name, member] : value.members())
      scalars_of(member, at + "/" + (name == "q~/" ? "q~0~1" : name), out);
  } else {
    out.push_back(at);
  }
}

TEST(MappingProperties, WhatIsReadAndWhatIsNotIsTheWholeDocument) {
  const auto rules = mapping(R"({"mapping":"m","version":1,"records":[
    {"collection":"c","key":{"$const":"k"},"value":{"n":"number","s":"/lines/0/state"}}]})");
  EXPECT_TRUE(rc::check([&rules] {
    const json::Value document = any_document(3);
    const auto made = rules->apply(document, context);
    RC_ASSERT(made.has_value());
    std::vector<std::string> all;
    scalars_of(document, "", all);
    std::vector<std::string> expected;
    for (const std::string& pointer : all) {
      const auto below = [&pointer](const std::string& read) {
        return pointer == read || pointer.substr(0, read.size() + 1) == read + "/";
      };
      if (!below("/number") && !below("/lines/0/state")) expected.push_back(pointer);
    }
    const bool right = made->unmapped == expected;
    RC_ASSERT(right);
  }));
}

}  // namespace
}  // namespace mainstay::integration
