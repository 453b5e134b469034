#include "runtime/integration/hub/rows.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"

namespace mainstay::integration {
namespace {

template <class Parse>
void expect_same_bytes(Parse parse, const std::string& stored) {
  EXPECT_EQ(json::to_text(to_value(parse(json::parse(stored).value()).value())), stored);
}

TEST(RowsTest, EachFieldKeepsItsStoredForm) {
  expect_same_bytes(
      [](const json::Value& value) { return std::optional{inbox_row(value)}; },
      R"({"adapter":"a","id":"i","version":"v","type":"t","subject":"s","trace":"r","at":"1",)"
      R"("mapping":"m","hash":"h","first_hash":"f","topic":"o","remark":"e",)"
      R"("records":[{"collection":"c","key":"k"}]})");
  expect_same_bytes(
      effect_row,
      R"({"adapter":"a","key":"k","type":"t","subject":"s","trace":"r","state":"sent",)"
      R"("attempt":1,"document":{},"mapping":"m","source":{"collection":"c","key":"y",)"
      R"("version":2,"revision":3,"region":1,"millis":4,"counter":0},"position":5,)"
      R"("content":"o","written":"w","created":"6","sent":"7","finished":"8","receipt":{},)"
      R"("results":"u","detail":"d","open":"a"})");
  expect_same_bytes(
      command_row,
      R"({"adapter":"a","id":"i","command":"c","arguments":{},"asked_by":"b","at":"1",)"
      R"("state":"running","progress":{},"detail":"d","open":"a"})");
  expect_same_bytes(
      letter_row,
      R"({"adapter":"a","direction":"in","id":"i","version":"v","type":"t","subject":"s",)"
      R"("trace":"r","class":"c","reason":"e","body":"b","body_bytes":1,"body_hash":"h",)"
      R"("content_type":"y","mapping":"m","attempts":2,"first":"3","last":"4","state":"replay",)"
      R"("barrier":"x","missing":"g","definition":"d","edited":true,"revision":5,"open":"a"})");
  expect_same_bytes(
      path_row,
      R"({"adapter":"a","path":"p","every_ms":1,"since":"2","next":"3","sent":"4",)"
      R"("arrived":"5","reached":"r","breaker":"b","trouble":"t","files":{"count":6,)"
      R"("overdue":7,"names":["n"],"since":"8"},"target":"g","progressed":"9","waiting":0})");
  expect_same_bytes(
      discrepancy_row,
      R"({"adapter":"a","name":"n","key":"k","kind":"unexpected","id":"i",)"
      R"("fields":[{"pointer":"/p","here":null,"there":1.50}],"first":"1","last":"2",)"
      R"("state":"open","explained_by":"b","explained_at":"3","explanation":"e","open":"a"})");
  expect_same_bytes(
      reconciliation_row,
      R"({"adapter":"a","name":"n","cut":"1","verified_through":"2","compared":3,"equal":4,)"
      R"("pending":5,"open":6,"explained":7,"accuracy":"8","last_run":"9","passed":true,)"
      R"("every_ms":10,"detail":"d","pending_hashes":["h"],"undecided":["u"],"advanced":true})");
}

TEST(RowsTest, EmptyFieldsAreOmitted) {
  expect_same_bytes(
      effect_row,
      R"({"adapter":"a","key":"k","type":"t","subject":"","state":"refused","attempt":0,)"
      R"("document":null,"source":{"collection":"","key":"","version":0,"revision":0},)"
      R"("created":""})");
  expect_same_bytes(letter_row,
                    R"({"adapter":"a","direction":"in","id":"i","type":"","subject":"","class":"",)"
                    R"("reason":"","body":"","attempts":0,"first":"","last":"","state":"resolved",)"
                    R"("edited":false,"revision":1})");
  expect_same_bytes(command_row,
                    R"({"adapter":"a","id":"i","command":"c","at":"","state":"done"})");
  expect_same_bytes(path_row, R"({"adapter":"a","path":"p","every_ms":0,"since":""})");
}

TEST(RowsTest, RowsComeBackAsTheyWere) {
  EffectRow effect;
  effect.adapter = "erp";
  effect.key = "k";
  effect.type = "t";
  effect.state = EffectState::unknown;
  effect.attempt = 3;
  effect.document = json::parse(R"({"a":1.50})").value();
  effect.source_version = 9;
  effect.content = "abc";
  effect.mapping = "ship@3";
  EXPECT_EQ(json::to_text(to_value(effect_row(to_value(effect)).value())),
            json::to_text(to_value(effect)));
}

TEST(RowsTest, AnEffectThatWasWrittenBeforeItsMappingWasKeptIsRead) {
  const auto old = effect_row(json::parse(R"({"adapter":"a","key":"k","type":"t","subject":"s",
    "state":"parked","attempt":1,"document":{},"created":"","source":{"collection":"orders",
    "key":"A","version":1,"revision":2}})")
                                  .value());
  ASSERT_TRUE(old) << old.error().message;
  EXPECT_EQ(old->mapping, "");
}

TEST(RowsTest, OnlyOpenRowsAreMarkedSo) {
  EffectRow effect;
  effect.adapter = "erp";
  for (const auto state : {EffectState::intent, EffectState::sent, EffectState::unknown}) {
    effect.state = state;
    EXPECT_NE(to_value(effect).find("open"), nullptr);
  }
  for (const auto state : {EffectState::acknowledged, EffectState::refused, EffectState::parked}) {
    effect.state = state;
    EXPECT_EQ(to_value(effect).find("open"), nullptr);
  }
}

TEST(RowsTest, WhatIsMissingIsNamed) {
  EXPECT_THAT(effect_row(json::parse(R"({"adapter":"a"})").value()).error().message,
              testing::HasSubstr("'key'"));
}

}  // namespace
}  // namespace mainstay::integration
