#include <gmock/gmock.h>

#include "runtime/cluster/placement/pause.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

using http::Method;
using testing::HasSubstr;
namespace hub = integration::hub;

class AdaptersTest : public testing::Test, protected ApiFixture {
 protected:
  void SetUp() override {
    fill_hub(backend);
    backend.commands.clear();
  }
};

TEST_F(AdaptersTest, AreListedWhetherPlacedOrOnlyDefined) {
  const auto page = body_of(ask(Method::get, "/v1/adapters"));
  const auto& adapters = page.at("adapters").as_array();
  ASSERT_EQ(adapters.size(), 2U);
  EXPECT_EQ(adapters[0].at("adapter"), "erp");
  EXPECT_TRUE(adapters[0].at("node").is_null());
  EXPECT_EQ(adapters[1].at("adapter"), "wms");
  EXPECT_EQ(adapters[1].at("node"), 3);
  EXPECT_EQ(adapters[1].at("kind"), "postgres");
  EXPECT_EQ(adapters[1].at("candidates").at(0).at("hash"), "h2");
  EXPECT_TRUE(page.at("next").is_null());
  const auto first = body_of(ask(Method::get, "/v1/adapters?limit=1"));
  EXPECT_EQ(first.at("next"), "erp");
  EXPECT_EQ(items_of(ask(Method::get, "/v1/adapters?limit=1&after=erp"), "adapters").size(), 1U);
}

TEST_F(AdaptersTest, EverythingThatCameOrGoesIsCounted) {
  put_letter(backend, "in", "gone", "refused", integration::LetterState::discarded);
  put_letter(backend, "in", "again", "refused", integration::LetterState::replay);
  put_letter(backend, "in", "later", "behind");
  put_letter(backend, "out", "order/A-2", "refused", integration::LetterState::released);
  const auto body = body_of(ask(Method::get, "/v1/adapters/wms"));
  const auto& in = body.at("in");
  EXPECT_EQ(in.at("acknowledged"), 1);
  EXPECT_EQ(in.at("refused"), 1);
  EXPECT_EQ(in.at("parked"), 1);
  EXPECT_EQ(in.at("pending"), 2);
  EXPECT_EQ(in.at("total"), 5) << "in = acknowledged + refused + parked + pending";
  const auto& out = body.at("out");
  EXPECT_EQ(out.at("total"), 3);
  EXPECT_EQ(out.at("acknowledged"), 1);
  EXPECT_EQ(out.at("parked"), 1);
  EXPECT_EQ(out.at("pending"), 1);
  EXPECT_EQ(out.at("oldest_pending"), "2026-01-01T00:00:02.000Z");
  EXPECT_EQ(out.at("last_success"), "2026-01-01T00:00:04.000Z");
  EXPECT_EQ(body.at("positions").at("source").at("position"), "17");
  EXPECT_EQ(body.at("complete"), true);
}

TEST_F(AdaptersTest, WhatWasNotTakenCountsOnceThoughTheInboxKnowsIt) {
  const auto put_inbox = [this](const std::string& id) {
    integration::InboxRow row;
    row.adapter = "wms", row.id = id, row.type = "order", row.hash = "h";
    put_row(backend, hub::inbox, integration::inbox_key("wms", id, ""), to_value(row));
  };
  put_inbox("order-17");  // This message is a dead letter.
  put_inbox("gone");
  put_letter(backend, "in", "gone", "refused", integration::LetterState::discarded);
  put_inbox("mended");
  put_letter(backend, "in", "mended", "refused", integration::LetterState::resolved);
  put_inbox("first");  // A message with the same ID but different content arrived later.
  put_letter(backend, "in", "first@othercontent", "conflict");
  const auto in = body_of(ask(Method::get, "/v1/adapters/wms")).at("in").as_object();
  EXPECT_EQ(in.at("acknowledged"), 3);
  EXPECT_EQ(in.at("refused"), 1);
  EXPECT_EQ(in.at("parked"), 2);
  EXPECT_EQ(in.at("total"), 6);
}

TEST_F(AdaptersTest, MistakesInDefinitionsAreShownWithTheirNode) {
  placement::Node row;
  row.node = 2, row.boot = "b2", row.mistakes = {{"shop", "shop.toml:1: kind is missing"}};
  put_row(backend, hub::nodes, "2", to_value(placement::adapters, row));
  const auto shop = body_of(ask(Method::get, "/v1/adapters/shop"));
  EXPECT_EQ(shop.at("mistakes").at(0).at("node"), 2);
  EXPECT_EQ(shop.at("mistakes").at(0).at("mistake"), "shop.toml:1: kind is missing");
  EXPECT_TRUE(shop.at("candidates").as_array().empty());
  EXPECT_FALSE(body_of(ask(Method::get, "/v1/adapters/wms")).contains("mistakes"));
}

TEST_F(AdaptersTest, PathsTellOfTheirNewestHeartbeat) {
  const auto sent = integration::time_of("2023-11-14T22:00:10.000Z").value();
  const auto age = std::chrono::duration_cast<Millis>(clock.wall() - sent).count();
  ASSERT_GT(age, 60'000);
  const auto listed = body_of(ask(Method::get, "/v1/adapters")).at("adapters").at(1).as_object();
  const auto shown = body_of(ask(Method::get, "/v1/adapters/wms"));
  for (const auto& adapter : {listed, shown}) {
    const auto& path = adapter.at("paths").at(0);
    EXPECT_EQ(path.at("path"), "lane-0");
    EXPECT_EQ(path.at("age_ms"), age);
    EXPECT_EQ(path.at("delay_ms"), 2'000);
    EXPECT_EQ(path.at("overdue"), true);
    EXPECT_EQ(path.at("breaker"), "open");
    EXPECT_EQ(path.at("trouble"), "refused");
  }
}

TEST_F(AdaptersTest, UnknownOnesAreNamed) {
  for (const char* target :
       {"/v1/adapters/none", "/v1/adapters/none/letters", "/v1/adapters/none/reconciliations",
        "/v1/adapters/none/discrepancies"})
    EXPECT_EQ(problem_of(ask(Method::get, target)), "not_found") << target;
  for (const char* change : {"pause", "resume", "reconcile", "replay"})
    EXPECT_EQ(problem_of(ask(Method::post, std::string{"/v1/adapters/none/"} + change)),
              "not_found")
        << change;
  EXPECT_EQ(problem_of(ask(Method::get, "/v1/adapters/A%2FB")), "invalid_argument");
}

TEST_F(AdaptersTest, ArePausedResumedAndMoved) {
  EXPECT_EQ(ask(Method::post, "/v1/adapters/wms/pause").status, 200);
  auto row =
      placement::placement_of(placement::adapters, row_of(backend, hub::adapters, "wms")).value();
  EXPECT_TRUE(row.paused);
  EXPECT_EQ(row.epoch, 7U) << "the placement is the cluster's business";
  EXPECT_EQ(ask(Method::post, "/v1/adapters/wms/resume").status, 200);
  EXPECT_EQ(ask(Method::post, "/v1/adapters/wms/move", R"({"to":2})").status, 200);
  row = placement::placement_of(placement::adapters, row_of(backend, hub::adapters, "wms")).value();
  EXPECT_FALSE(row.paused);
  EXPECT_EQ(row.prefer, 2U);
  EXPECT_EQ(row.node, 3U);
  EXPECT_EQ(ask(Method::post, "/v1/adapters/wms/move", R"({"to":0})").status, 200);
  row = placement::placement_of(placement::adapters, row_of(backend, hub::adapters, "wms")).value();
  EXPECT_EQ(row.prefer, 0U);
  const auto nowhere = ask(Method::post, "/v1/adapters/erp/move", R"({"to":2})");
  EXPECT_EQ(problem_of(nowhere), "conflict");
  EXPECT_EQ(ask(Method::post, "/v1/adapters/erp/pause").status, 201) << "before it is placed";
  row = placement::placement_of(placement::adapters, row_of(backend, hub::adapters, "erp")).value();
  EXPECT_TRUE(row.paused);
  for (const char* body : {"", "{}", R"({"to":-1})", R"({"to":1,"x":1})"})
    EXPECT_EQ(problem_of(ask(Method::post, "/v1/adapters/wms/move", body)), "invalid_argument");
}

TEST_F(AdaptersTest, WhatRestsSinceARestoreSaysSoUntilItGoesOn) {
  for (const record::Action& row : placement::pause_all(*backend.state, placement::adapters, {}))
    put_row(backend, hub::adapters, row.key, json::parse(row.value.view()).value());
  EXPECT_EQ(body_of(ask(Method::get, "/v1/adapters/wms")).at("paused_by"), "restore");
  ask(Method::post, "/v1/adapters/wms/resume");
  EXPECT_FALSE(body_of(ask(Method::get, "/v1/adapters/wms")).contains("paused_by"));
}

TEST_F(AdaptersTest, VerificationIsShownAndEnded) {
  const char* trust = "/v1/adapters/wms/trust";
  EXPECT_FALSE(body_of(ask(Method::get, "/v1/adapters/wms")).contains("doubt"));
  EXPECT_EQ(problem_of(ask(Method::post, trust)), "conflict");
  begin_hub_verification(backend);
  put_row(backend, hub::commands, "wms/restore/doubt",
          json::parse(R"({"adapter":"wms","id":"restore/doubt","command":"doubt","state":"running",
              "at":"2026-01-01T00:00:00.000Z","detail":"nothing","open":"wms"})")
              .value());
  const auto verification = body_of(ask(Method::get, "/v1/adapters/wms")).at("doubt");
  EXPECT_EQ(verification.at("since"), "2026-01-01T00:00:00.000Z");
  EXPECT_EQ(verification.at("waits_for"), "nothing");
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(ask(Method::post, trust, "", {{"Idempotency-Key", "t"}}).status, 200) << "repeated";
  EXPECT_FALSE(body_of(ask(Method::get, "/v1/adapters/wms")).contains("doubt"));
  EXPECT_EQ(problem_of(ask(Method::post, trust)), "precondition_failed");
}

TEST_F(AdaptersTest, CommandsAreAskedOnceAndAudited) {
  for (int i = 0; i < 2; ++i) {
    const auto asked = ask(Method::post, "/v1/adapters/wms/backfill",
                           R"({"type":"order","from":"1","to":"9"})", {{"Idempotency-Key", "b/1"}});
    EXPECT_EQ(asked.status, 201) << asked.body.view();
    EXPECT_EQ(body_of(asked).at("command"), "b%2F1");
    EXPECT_EQ(header(asked, "Mainstay-Replayed"), i == 0 ? "" : "true");
  }
  const auto row = integration::command_row(row_of(backend, hub::commands, "wms/b%2F1")).value();
  EXPECT_EQ(row.command, "backfill");
  EXPECT_EQ(row.id, "b%2F1") << "its key and its id are one";
  EXPECT_EQ(row.state, "asked");
  EXPECT_EQ(row.asked_by, "anybody");
  EXPECT_EQ(json::to_text(row.arguments), R"({"type":"order","from":"1","to":"9"})");
  ask(Method::post, "/v1/adapters/wms/reconcile", R"({"name":"orders","repair":true,"key":"A"})",
      {{"Idempotency-Key", "r1"}});
  EXPECT_EQ(integration::command_row(row_of(backend, hub::commands, "wms/r1")).value().command,
            "repair");
  ask(Method::post, "/v1/adapters/wms/reconcile", "", {{"Idempotency-Key", "r2"}});
  EXPECT_EQ(integration::command_row(row_of(backend, hub::commands, "wms/r2")).value().command,
            "reconcile");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/adapters/wms/reconcile", R"({"key":"A"})")),
            "invalid_argument");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/adapters/wms/backfill", R"({"type":1})")),
            "invalid_argument");
  std::string trail;
  backend.state->scan_records(record::system_collection::audit, "", "",
                              [&](std::string_view, const record::Record& record) {
                                trail += record.value.view();
                                return true;
                              });
  EXPECT_THAT(trail, HasSubstr(R"("what":"backfill")"));
  EXPECT_THAT(trail, HasSubstr(R"("what":"repair")"));
}

TEST_F(AdaptersTest, ThePositionIsShownAndTheLastRequestForANewOneWins) {
  const std::string target = "/v1/adapters/wms/position";
  EXPECT_EQ(body_of(ask(Method::get, target)).at("position"), "17");
  EXPECT_EQ(body_of(ask(Method::get, "/v1/adapters/erp/position")).at("position"), "");
  EXPECT_EQ(problem_of(ask(Method::get, "/v1/adapters/none/position")), "not_found");
  for (const char* wrong : {"{}", R"({"position":""})", R"({"position":"3","reset":true})"})
    EXPECT_EQ(problem_of(ask(Method::post, target, wrong)), "invalid_argument") << wrong;
  EXPECT_EQ(ask(Method::post, target, R"({"reset":true})", {{"Idempotency-Key", "a"}}).status, 201);
  EXPECT_EQ(ask(Method::post, target, R"({"position":"3"})", {{"Idempotency-Key", "b"}}).status,
            201);
  EXPECT_EQ(json::text_of(row_of(backend, hub::commands, "wms/a"), "state"), "failed");
  const auto shown = body_of(ask(Method::get, target));
  EXPECT_EQ(shown.at("position"), "17") << "only the adapter's own worker changes it";
  EXPECT_EQ(shown.at("pending"), "3");
}

TEST_F(AdaptersTest, ARemapIsAskedOfARunningAdapter) {
  const auto remap = [this](const char* body, const char* key) {
    return ask(Method::post, "/v1/adapters/wms/remap", body, {{"Idempotency-Key", key}});
  };
  EXPECT_EQ(remap(R"({"collection":"orders","dry_run":true})", "r1").status, 201);
  const auto row = integration::command_row(row_of(backend, hub::commands, "wms/r1")).value();
  EXPECT_EQ(row.command, "remap-exports");
  EXPECT_EQ(json::to_text(row.arguments), R"({"collection":"orders","dry_run":true})");
  for (const char* wrong : {R"({"collection":"orders","type":"order"})", R"({"type":""})"})
    EXPECT_EQ(problem_of(remap(wrong, "r2")), "invalid_argument");
  ask(Method::post, "/v1/adapters/wms/pause");
  EXPECT_EQ(problem_of(remap("", "r3")), "conflict");
}

TEST_F(AdaptersTest, ASweepIsAskedForAndCommandsAreBounded) {
  EXPECT_EQ(ask(Method::post, "/v1/adapters/wms/sweep", "", {{"Idempotency-Key", "s1"}}).status,
            201);
  const auto row = integration::command_row(row_of(backend, hub::commands, "wms/s1")).value();
  EXPECT_EQ(row.command, "sweep");
  EXPECT_EQ(ask(Method::post, "/v1/adapters/wms/sweep", R"({"type":"order"})").status, 201);
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/adapters/wms/sweep", R"({"from":"1"})")),
            "invalid_argument");
  int asked = 2;
  while (asked < 200 && ask(Method::post, "/v1/adapters/wms/replay").status == 201) ++asked;
  EXPECT_EQ(asked, static_cast<int>(integration::commands_open_max));
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/adapters/wms/replay")), "busy");
  EXPECT_EQ(ask(Method::post, "/v1/adapters/erp/replay").status, 201) << "others have their own";
}

}  // namespace
}  // namespace mainstay::api
