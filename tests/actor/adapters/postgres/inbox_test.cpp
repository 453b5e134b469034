// Tests the outbound operations of the postgres adapter against a scripted server.
#include <gmock/gmock.h>

#include "actors/adapters/postgres/postgres_adapter.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "tests/actor/adapters/postgres/fake_postgres.hpp"

namespace mainstay::adapters::postgres {
namespace {

using integration::Verdict;
using testing::Contains;
using testing::HasSubstr;
using testing::Not;

class InboxTest : public testing::Test {
 protected:
  integration::EffectResult apply(std::string_view document) {
    integration::AdapterContext context;
    context.name = "wms";
    context.settings = json::parse(R"({"connection":"host=127.0.0.1 port=)" + server_.port() +
                                   R"( dbname=wms user=hub sslmode=disable gssencmode=disable",)"
                                   R"("inbox":[{"type":"order","table":"t","columns":)"
                                   R"({"amount":"/sum","pieces":"/count","left_at":"/at"}}]})")
                           .value();
    integration::Effect effect;
    effect.type = "order";
    effect.key = "order/1";
    effect.document = json::parse(document).value();
    return make_postgres_adapter(context).value()->apply(effect);
  }

  FakePostgres server_{[](const std::string& sql) -> FakePostgres::Rows {
    if (sql.find("format_type") == std::string::npos) return {{"17"}};
    return {{"amount", "numeric(10,2)"},
            {"pieces", "integer"},
            {"left_at", "timestamp without time zone"}};
  }};
};

TEST_F(InboxTest, WhatAColumnWouldRoundIsRefusedByItsName) {
  const auto result = apply(R"({"sum":12.345,"count":3})");
  EXPECT_EQ(result.verdict, Verdict::refused);
  EXPECT_EQ(result.detail,
            "column amount of table t cannot store the exact value of the document field /sum, "
            "12.345: the column's type "
            "numeric(10,2) would round the value");
  EXPECT_THAT(server_.statements(), Not(Contains(HasSubstr("insert"))));
}

TEST_F(InboxTest, UtcForAColumnWithoutAZoneIsHeld) {
  EXPECT_EQ(missing_setting_of(apply(R"({"at":"2026-02-28T23:05:00Z"})")), "settings.zone");
  EXPECT_THAT(server_.statements(), Not(Contains(HasSubstr("insert"))));
}

TEST_F(InboxTest, WhatFitsIsStored) {
  const auto result = apply(R"({"sum":"12.340000","count":"3.000"})");
  EXPECT_EQ(result.verdict, Verdict::done) << result.detail;
  EXPECT_THAT(server_.statements(), Contains(HasSubstr("insert")));
}

}  // namespace
}  // namespace mainstay::adapters::postgres
