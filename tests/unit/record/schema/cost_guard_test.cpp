#include "runtime/record/schema/cost_guard.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"

namespace mainstay::record {
namespace {

const std::string costly = R"({"schema":{"properties":{"note":{"pattern":"[a-z]{1,500} [0-9]"}}}})";

std::string noted(std::size_t bytes) {
  return R"({"note":")" + std::string(bytes, 'a') + "\"}";
}

// Simulates a node whose records are stored in a std::map.
class CostGuardTest : public ::testing::Test {
 protected:
  void hold(const std::string& collection, const std::string& key, std::string value) {
    Record& record = records[{collection, key}];
    record.value = Bytes{std::move(value)};
    record.revision = ++revision;
  }
  void declare(const std::string& name, const std::string& declaration) {
    hold(system_collection::collections, name, to_json(*parse_declaration(declaration)));
  }

  Forecast forecast(const std::vector<Action>& actions) {
    Command command;
    command.operation = "operation";
    command.actions = actions;
    const auto look_up = [this](const auto& collection, const auto& key) {
      ++lookups;
      Lookup found;
      if (const auto at = records.find({collection, key}); at != records.end())
        found.record = at->second;
      return Result<Lookup>{found};
    };
    const auto is_known = [this](const auto&) { return carried_out; };
    const auto made = guard.forecast(command, {look_up, is_known});
    EXPECT_TRUE(made);
    return made.value_or(Forecast{});
  }
  // Returns "ok" if the write may be proposed to the log, and otherwise the reason for its
  // rejection.
  std::string write(ActionKind kind, const std::string& collection, std::string value) {
    const Forecast made = forecast({{kind, collection, "A-1", Bytes{std::move(value)}}});
    return made.refused ? made.refused->detail : "ok";
  }
  std::string declares(const std::string& name, const std::string& declaration) {
    const Forecast made =
        forecast({{ActionKind::declare, system_collection::collections, name, Bytes{declaration}}});
    return made.refused ? made.refused->detail : "ok";
  }

  CostGuard guard;
  std::map<std::pair<std::string, std::string>, Record> records;
  Revision revision = 0;
  bool carried_out = false;
  int lookups = 0;
};

TEST_F(CostGuardTest, ATextThatIsTooMuchWorkForAStoredPatternIsNotProposed) {
  declare("notes", costly);
  EXPECT_EQ(write(ActionKind::put, "notes", noted(10'000)), "ok");
  EXPECT_EQ(write(ActionKind::put, "notes", noted(1'000'000)),
            "at '/note': checking a string of 1000000 bytes is too expensive with the pattern "
            "[a-z]{1,500} [0-9]. Shorten the string, or start the schema's pattern with ^");
  EXPECT_EQ(write(ActionKind::put, "others", noted(1'000'000)), "ok") << "not declared";
  EXPECT_EQ(write(ActionKind::remove, "notes", ""), "ok");
}

TEST_F(CostGuardTest, ACommandReadsEachDeclarationOnce) {
  declare("notes", costly);
  declare("others", "{}");
  const Action small{ActionKind::put, "notes", "A-1", Bytes{noted(10)}};
  const Action unchecked{ActionKind::put, "others", "A-1", Bytes{noted(1'000'000)}};
  const Action large{ActionKind::put, "notes", "A-2", Bytes{noted(1'000'000)}};
  EXPECT_EQ(forecast({small, unchecked, unchecked, large}).refused.value().position, 3U);
  EXPECT_EQ(lookups, 2);
}

TEST_F(CostGuardTest, APatchIsJudgedByWhatItMakes) {
  declare("notes", costly);
  hold("notes", "A-1", noted(1'000'000));
  EXPECT_THAT(write(ActionKind::patch, "notes", R"({"seen":true})"),
              testing::HasSubstr("too expensive"));
  EXPECT_EQ(write(ActionKind::patch, "notes", R"({"note":"short"})"), "ok");
}

TEST_F(CostGuardTest, AnEntryIsJudgedByItsData) {
  declare("moves", R"({"kind":"ledger","ledger":{"dimensions":["item"]},)" + costly.substr(1));
  const std::string ends = R"({"quantity":"1","from":{"item":"a"},"to":{"item":"b"},"data":)";
  EXPECT_EQ(write(ActionKind::post, "moves", ends + noted(100) + "}"), "ok");
  EXPECT_THAT(write(ActionKind::post, "moves", ends + noted(1'000'000) + "}"),
              testing::HasSubstr("too expensive"));
}

TEST_F(CostGuardTest, TheActionsOfATransactionCountTogether) {
  declare("notes", costly);
  std::vector<Action> actions;
  actions.reserve(3);
  for (int i = 0; i < 3; ++i)
    actions.push_back({ActionKind::put, "notes", std::to_string(i), Bytes{noted(8'000)}});
  const Forecast made = forecast(actions);
  ASSERT_TRUE(made.refused);
  EXPECT_EQ(made.refused->refused, Errc::too_large);
  EXPECT_EQ(made.refused->part, Part::action);
  EXPECT_EQ(made.refused->position, 2u);
  actions.pop_back();
  EXPECT_GT(forecast(actions).steps, 2 * 8'000u * 1'000u);
}

TEST_F(CostGuardTest, ANewPatternThatIsTooMuchWorkIsNotDeclared) {
  EXPECT_THAT(declares("notes", costly), testing::HasSubstr("Start the pattern with ^"));
  EXPECT_THAT(declares("notes", R"({"schema":{"patternProperties":{"a.{900}0":true}}})"),
              testing::HasSubstr("a.{900}0"));
  EXPECT_EQ(declares("notes", R"({"schema":{"pattern":"^[a-z]{1,500} [0-9]"}})"), "ok");
  EXPECT_EQ(declares("notes", R"({"schema":{"pattern":"[a-z]{1,500} [0-9]","maxLength":600}})"),
            "ok");
}

// A program that declares its collections at every start must keep working, and may add an index.
TEST_F(CostGuardTest, APatternInForceMayBeDeclaredAgain) {
  declare("notes", costly);
  EXPECT_EQ(declares("notes", costly), "ok");
  EXPECT_EQ(declares("notes", R"({"description":"d",)" + costly.substr(1)), "ok");
  EXPECT_NE(declares("others", costly), "ok");
}

TEST_F(CostGuardTest, APatchedDeclarationIsJudgedByItsResult) {
  declare("notes", R"({"schema":{"pattern":"[a-z]{1,500} [0-9]","maxLength":600}})");
  EXPECT_EQ(declares("notes", R"({"patch":{"description":"d"}})"), "ok");
  EXPECT_THAT(declares("notes", R"({"patch":{"schema":{"maxLength":null}}})"),
              testing::HasSubstr("Start the pattern with ^"));
}

TEST_F(CostGuardTest, ADeclarationThatChangedIsLookedUpAnew) {
  declare("notes", costly);
  EXPECT_NE(write(ActionKind::put, "notes", noted(1'000'000)), "ok");
  declare("notes", "{}");
  EXPECT_EQ(write(ActionKind::put, "notes", noted(1'000'000)), "ok");
}

TEST_F(CostGuardTest, ACheckThatGivesUpIsNotLeftToTheApplyStep) {
  std::string branches = R"({"schema":{"$ref":"#/$defs/a24","$defs":{"a0":{"type":"string"})";
  for (int i = 0; i < 24; ++i) {
    const std::string ref = R"({"$ref":"#/$defs/a)" + std::to_string(i) + "\"}";
    branches.append(",\"a").append(std::to_string(i + 1)).append(R"(":{"allOf":[)");
    branches.append(ref).append(",").append(ref).append("]}");
  }
  declare("notes", branches + "}}}");
  const auto schema = parse_declaration(branches + "}}}")->schema;
  const std::string gives_up = schema->check(json::Value::string("x")).value().message;
  EXPECT_EQ(write(ActionKind::put, "notes", "\"x\""), "at '': " + gives_up);
}

TEST_F(CostGuardTest, WhatWasCarriedOutBeforeCostsNothing) {
  declare("notes", costly);
  const std::vector<Action> write{{ActionKind::put, "notes", "A-1", Bytes{noted(8'000)}}};
  EXPECT_GT(forecast(write).steps, 8'000u * 1'000u);
  carried_out = true;
  EXPECT_EQ(forecast(write).steps, 0u);
  const std::vector<Action> refused{{ActionKind::put, "notes", "A-1", Bytes{noted(1'000'000)}}};
  EXPECT_FALSE(forecast(refused).refused) << "an older release took it: its answer stays";
}

TEST_F(CostGuardTest, WhatCannotBeLookedUpIsNotProposedEither) {
  Command command;
  command.actions.push_back({ActionKind::put, "notes", "A-1", Bytes{std::string{"1"}}});
  const auto held_up = [](const auto&, const auto&) -> Result<Lookup> {
    return fail(Errc::busy, "the records are being replaced by a snapshot");
  };
  const auto made = guard.forecast(command, {held_up, [](const auto&) { return false; }});
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().code, Errc::busy);
}

}  // namespace
}  // namespace mainstay::record
