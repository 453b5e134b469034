#include "runtime/integration/edi/levels.hpp"

#include <gtest/gtest.h>

#include "runtime/integration/edi/acknowledgement.hpp"

namespace mainstay::edi {
namespace {

const Guide& guide_with_levels(Standard standard, std::string_view set) {
  return *find_guide(usual_guides(), standard, set);
}

std::string numbered(std::string_view document, Standard standard = Standard::x12) {
  json::Value value = json::parse(document).value();
  const auto done = number_levels(
      guide_with_levels(standard, standard == Standard::x12 ? "856" : "DESADV"), value);
  return done ? json::to_text(value) : done.error().message;
}

TEST(EdiLevels, LinesFindTheirOrderAndPackage) {
  EXPECT_EQ(numbered(R"({"levels":[{"level":"S","levels":[
      {"level":"O","order":"1","levels":[{"level":"P","marks":"a","levels":[{"level":"I","n":1}]}]},
      {"level":"O","order":"2","levels":[{"level":"I","n":2}]},
      {"level":"O","order":"1","levels":[{"level":"P","marks":"a","levels":[{"level":"I","n":1}]}]}]}]})"),
            R"({"levels":[{"level":"S","id":"1","has_children":"1"},)"
            R"({"level":"O","order":"1","id":"2","parent":"1","has_children":"1"},)"
            R"({"level":"P","marks":"a","id":"3","parent":"2","has_children":"1"},)"
            R"({"level":"I","n":1,"id":"4","parent":"3","has_children":"0"},)"
            R"({"level":"I","n":1,"id":"5","parent":"3","has_children":"0"},)"
            R"({"level":"O","order":"2","id":"6","parent":"1","has_children":"1"},)"
            R"({"level":"I","n":2,"id":"7","parent":"6","has_children":"0"}]})");
}

TEST(EdiLevels, PackagesOfADespatchAdviceHoldTheirLines) {
  EXPECT_EQ(numbered(R"({"levels":[{"levels":[{"packages":"a","lines":[1]},
      {"packages":"b","lines":[2]},{"packages":"a","lines":[3]}]}]})",
                     Standard::edifact),
            R"({"levels":[{"id":"1"},{"packages":"a","lines":[1,3],"id":"2","parent":"1"},)"
            R"({"packages":"b","lines":[2],"id":"3","parent":"1"}]})");
}

TEST(EdiLevels, WhatIsNumberedStaysAsItIs) {
  const std::string flat =
      R"({"levels":[{"id":1,"level":"S"},{"id":2,"parent":1,"level":"O"},{"id":3,"level":"O"}]})";
  EXPECT_EQ(numbered(flat), flat);
  EXPECT_EQ(numbered(R"({"header":{}})"), R"({"header":{}})");
}

TEST(EdiLevels, TooDeepIsRefused) {
  std::string text = R"({"level":"I"})";
  for (int i = 0; i < 14; ++i) text.insert(0, R"({"level":"P","levels":[)").append("]}");
  EXPECT_EQ(numbered(R"({"levels":[)" + text + "]}"),
            "the document's hierarchical levels (HL or CPS segments) are nested more than 12 "
            "levels deep");
  EXPECT_EQ(numbered(R"({"levels":[{"levels":["S"]}]})"), "/levels: expected objects");
}

std::string above_last(std::string_view levels) {
  json::Value value = json::Value::object();
  value.set("levels", json::parse(levels).value());
  add_parent_levels(guide_with_levels(Standard::x12, "856"), value);
  const json::Value* above = value.find("levels")->items().back().find("above");
  return above == nullptr ? "nothing" : json::to_text(*above);
}

TEST(EdiLevels, AnItemKnowsWhatItIsIn) {
  const std::string around = R"({"P":{"id":"3","parent":"2","level":"P"},)"
                             R"("O":{"id":"2","parent":"1","level":"O"}})";
  EXPECT_EQ(above_last(R"([{"id":"1","level":"S"},{"id":"2","parent":"1","level":"O"},
      {"id":"3","parent":"2","level":"P"},{"id":"4","parent":"3","level":"I"}])"),
            around);
  // If the parent IDs are omitted, the hierarchy follows from the order of the levels.
  EXPECT_EQ(above_last(R"([{"id":"1","level":"S"},{"id":"2","level":"O"},{"id":"3","level":"I"},
      {"id":"4","level":"O"},{"id":"5","level":"I"},{"id":"6","level":"I"}])"),
            R"({"O":{"id":"4","level":"O"}})");
  EXPECT_EQ(above_last(R"([{"id":"1","level":"S"}])"), "nothing");
  EXPECT_EQ(above_last(R"([{"id":"1","parent":"1","level":"S"}])"), "nothing");
}

}  // namespace
}  // namespace mainstay::edi
