// Tests the overview of message flows between adapters and collections, and the summary of a trace.
#include "tests/unit/api/flow_fixture.hpp"

namespace mainstay::api {
namespace {

class FlowPictureTest : public FlowFixture {
 protected:
  using EffectState = integration::EffectState;

  // Writes the record and its inbox row in one commit, as the hub does for an inbound message.
  void receive(const std::string& id, const std::string& order) {
    clock.passed += Millis{10};
    integration::InboxRow row;
    row.adapter = "wms", row.id = row.subject = id, row.type = "order", row.trace = order;
    row.version = std::to_string(backend.revision()), row.at = now();
    row.records = {{"orders", order}};
    record::Command command;
    command.operation = backend.make_operation_id();
    command.actions = {
        record::put_action("orders", order, json::Value::object()),
        record::put_action(integration::hub::inbox, integration::inbox_key("wms", id, row.version),
                           to_value(row))};
    ASSERT_FALSE(backend.apply(std::move(command)).refused);
  }
  void send(const std::string& order, EffectState state) {
    integration::EffectRow row = effect_named(order + "/1", order, state);
    row.adapter = "erp", row.type = "sale", row.created = now();
    row.source_revision = backend.state->find_record("orders", order)->revision;
    clock.passed += Millis{25};
    row.finished = is_open(state) ? "" : now();
    put_effect(backend, row);
  }
  void heartbeat(const std::string& path, const std::string& breaker = "") {
    clock.passed += Millis{10};
    integration::PathRow row;
    row.adapter = "erp", row.path = path, row.every_ms = 10'000, row.breaker = breaker;
    row.since = row.sent = now();
    clock.passed += Millis{40};
    row.arrived = now();
    put_row(backend, integration::hub::paths, "erp/" + path, to_value(row));
  }
  std::string erp(const std::string& pointer) {
    return at(get("/v1/flows"), "/adapters/0" + pointer);
  }
  std::string traced(const std::string& pointer) {
    return at(get("/v1/trace/-/summary?key=SO-417"), pointer);
  }
  std::string verdict() { return traced("/status") + " " + traced("/verdict/code"); }
};

TEST_F(FlowPictureTest, TheShapeComesFromTheDefinitionsAndTheRatesFromTheLastMinute) {
  receive("old", "SO-1");
  clock.passed += Millis{61'000};
  for (const char* order : {"SO-2", "SO-3", "SO-4"}) {
    receive(order, order);
    send(order, EffectState::intent);
  }
  send("SO-2", EffectState::acknowledged);
  send("SO-3", EffectState::unknown);
  park("m1", "{}", "failed");
  const auto flows = get("/v1/flows");
  EXPECT_EQ(
      at(flows, "/adapters/1/in"),
      R"({"types":["order"],"collections":["orders"],"per_minute":3,"pending":0,"unknown":0,"parked":1,"complete":true})");
  EXPECT_EQ(at(flows, "/adapters/1/out"), "null");
  EXPECT_EQ(erp("/out/types"), R"(["sale"])");
  EXPECT_EQ(erp("/out/per_minute"), "1");
  EXPECT_EQ(erp("/out/pending"), "2");
  EXPECT_EQ(erp("/out/unknown"), "1");
  EXPECT_EQ(erp("/discrepancies"), "null");
  const auto page = get("/v1/adapters/erp/operations?limit=1");
  EXPECT_EQ(at(page, "/operations/0/state"), "unknown");
  EXPECT_EQ(at(get("/v1/adapters/erp/operations?after=" + http::percent_encode(at(page, "/next"))),
               "/operations/0/state"),
            "waiting");
}

TEST_F(FlowPictureTest, ALongQueueIsCountedUpToALimitAndMarked) {
  const auto queue = [this](const std::string& key, EffectState state) {
    integration::EffectRow effect = effect_named(key, key, state);
    effect.adapter = "erp";
    put_effect(backend, effect);
  };
  const auto warning = [this] {
    return at(post("/v1/adapters/erp/pause?dry_run=true"), "/effects/1/text");
  };
  for (int i = 0; i < 1000; ++i) queue("a" + std::to_string(i), EffectState::intent);
  EXPECT_EQ(erp("/out/complete"), "true");
  EXPECT_EQ(warning(), "1000 outbound operations are waiting to be sent");
  queue("z", EffectState::unknown);
  put_effect(backend, effect_named("of-wms", "A", EffectState::unknown));
  EXPECT_EQ(erp("/out/complete"), "false");
  EXPECT_EQ(erp("/out/pending"), "1000");
  EXPECT_EQ(erp("/out/unknown"), "1");
  EXPECT_EQ(erp("/out/oldest_pending"), "");
  EXPECT_EQ(warning(), "more than 1000 outbound operations are waiting to be sent");
}

TEST_F(FlowPictureTest, TheWorstStateIsShown) {
  heartbeat("lane-0");
  EXPECT_EQ(erp("/state"), "running");
  EXPECT_EQ(erp("/delay_ms"), "40");
  clock.passed += Millis{120'000};
  EXPECT_EQ(erp("/state"), "overdue");
  EXPECT_EQ(erp("/delay_ms"), "120040");
  heartbeat("lane-0", "open");
  EXPECT_EQ(erp("/state"), "breaker_open");
  backend.cluster_view.members.emplace_back().id = NodeId{1};
  backend.cluster_view.members.back().connected = false;
  EXPECT_EQ(erp("/state"), "no_node");
  post("/v1/adapters/erp/pause");
  EXPECT_EQ(erp("/state"), "paused");
  EXPECT_EQ(at(get("/v1/adapters/erp"), "/state"), "paused");
}

TEST_F(FlowPictureTest, ATraceFollowsAnOrderUntilItIsDelivered) {
  EXPECT_EQ(get("/v1/trace/SO-417/summary").status, 404);
  receive("m1", "SO-417");
  receive("m1", "SO-417");
  EXPECT_EQ(verdict(), "in_progress waiting");
  post("/v1/adapters/erp/pause");
  EXPECT_EQ(verdict(), "blocked waiting") << "a paused adapter has no operation that waits";
  EXPECT_EQ(traced("/verdict/params/why"), "paused");
  post("/v1/adapters/erp/resume");
  send("SO-417", EffectState::unknown);
  EXPECT_EQ(verdict(), "in_progress outcome_unknown");
  send("SO-417", EffectState::acknowledged);
  EXPECT_EQ(verdict(), "done delivered");
  EXPECT_EQ(traced("/steps/0/text"), "received 2 × order from wms");
  EXPECT_EQ(traced("/steps/1/text"), "sent sale to erp");
  EXPECT_EQ(traced("/steps/1/items/0/took_ms"), "25");
  EXPECT_EQ(traced("/steps/2"), "");
}

TEST_F(FlowPictureTest, AChangeThatTheExportHasPassedOverWaitsForNothing) {
  ask(http::Method::put, "/v1/collections/orders/records/SO-417", "{}");
  heartbeat("export");
  EXPECT_EQ(verdict(), "done stored");
  EXPECT_EQ(traced("/steps/0/kind"), "written");
}

TEST_F(FlowPictureTest, ASystemThatGotOnlyTheProductionOrderOfAShippedLotIsNoReceiver) {
  for (const char* name : {"shipments", "production_orders"}) backend.declare(name);
  ask(http::Method::put, "/v1/collections/orders/records/SO-417", R"({"order":"SO-417"})");
  ask(http::Method::put, "/v1/collections/production_orders/records/M",
      R"({"order":"M","lot":"L"})");
  ask(http::Method::put, "/v1/collections/shipments/records/S",
      R"({"order":"SO-417","lines":[{"lot":"L"}]})");
  send("SO-417", EffectState::acknowledged);
  integration::EffectRow job = effect_named("job/M", "M", EffectState::acknowledged);
  job.source_collection = "production_orders";
  put_effect(backend, job);
  EXPECT_THAT(traced("/steps"), testing::HasSubstr("sent order to wms"));
  EXPECT_EQ(traced("/verdict/params/adapters"), R"(["erp"])");
}

TEST_F(FlowPictureTest, AnOperationIsFoundByItsRecordWhateverItsSubject) {
  ask(http::Method::put, "/v1/collections/orders/records/SO-417", "{}");
  heartbeat("export");
  integration::EffectRow effect = effect_named("sale/1", "SO-417", EffectState::intent);
  effect.adapter = "erp", effect.subject = effect.trace = effect.key;
  put_effect(backend, effect);
  EXPECT_EQ(verdict(), "in_progress waiting");
  effect.state = EffectState::parked;
  put_effect(backend, effect);
  integration::LetterRow letter;
  letter.adapter = "erp", letter.direction = "out", letter.id = letter.subject = effect.key;
  letter.type = "sale", letter.kind = "refused", letter.first = letter.last = now();
  save(letter);
  EXPECT_EQ(verdict(), "blocked dead_letter");
}

TEST_F(FlowPictureTest, ADiscardedOperationIsFoundByItsRecordWhateverItsSubject) {
  receive("m1", "SO-417");
  heartbeat("export");
  integration::EffectRow effect = effect_named("sale/1", "SO-417", EffectState::refused);
  effect.adapter = "erp", effect.subject = effect.trace = "unrelated", effect.created = now();
  put_effect(backend, effect);
  EXPECT_EQ(verdict(), "discarded discarded");
  send("SO-417", EffectState::acknowledged);
  EXPECT_EQ(verdict(), "discarded discarded") << "another operation does not replace it";
  effect.key = "sale/2", effect.state = EffectState::acknowledged, effect.created = now();
  put_effect(backend, effect);
  EXPECT_EQ(verdict(), "done delivered");
}

TEST_F(FlowPictureTest, TheVerdictIsUnknownIfTheDeadLettersAreTooLargeToSearch) {
  const std::string body = "SO-4170 " + std::string(60'000, 'x');
  for (int i = 0; i < 120; ++i) park("big" + std::to_string(i), body, "failed");
  EXPECT_EQ(verdict(), "unknown incomplete") << "it may be in a letter that was not searched";
  receive("m1", "SO-417");
  send("SO-417", EffectState::acknowledged);
  EXPECT_EQ(verdict(), "unknown incomplete");
}

TEST_F(FlowPictureTest, AFailedExportIsFoundFromTheMessageThatWroteTheRecord) {
  receive("m1", "SO-417");
  heartbeat("export");
  EXPECT_EQ(at(get("/v1/trace/m1/summary"), "/status"), "done");
  integration::LetterRow letter;
  letter.adapter = "erp", letter.direction = "export", letter.id = "orders/SO-417";
  letter.type = "orders", letter.subject = "SO-417", letter.kind = "refused";
  letter.first = letter.last = now();
  save(letter);
  EXPECT_EQ(at(get("/v1/trace/m1/summary"), "/status"), "blocked");
}

TEST_F(FlowPictureTest, AFailedChangeBlocksTheOrderAlthoughItHasNoTraceId) {
  receive("m1", "SO-417");
  send("SO-417", EffectState::acknowledged);
  park("m1", "unreadable", "not JSON");
  EXPECT_EQ(verdict(), "blocked dead_letter");
  EXPECT_EQ(traced("/steps/2/not_sent_to"), R"(["erp"])");
  post("/v1/adapters/wms/letters/in%2Fm1/replay");
  EXPECT_EQ(verdict(), "in_progress replaying");
  park("m1", "unreadable", "not JSON");
  post("/v1/adapters/wms/letters/in%2Fm1/discard");
  EXPECT_EQ(verdict(), "discarded discarded");
}

TEST_F(FlowPictureTest, AnOrderThatNeverArrivedIsFoundInTheBodyOfItsDeadLetter) {
  park("m1", R"({"number":"SO-4170"})", "failed");
  EXPECT_EQ(get("/v1/trace/SO-417/summary").status, 404);
  park("m2", R"({"number":"SO-417"})", "failed");
  EXPECT_EQ(verdict(), "blocked mentioned_in_dead_letter");
  EXPECT_EQ(traced("/verdict/params/letter"), "in/m2");
}

TEST_F(FlowPictureTest, ADiscardCountsUntilALaterMessageGetsThrough) {
  park("SO-417", "{}", "failed");
  post("/v1/adapters/wms/letters/in%2FSO-417/discard");
  EXPECT_EQ(verdict(), "discarded discarded");
  receive("SO-417", "SO-417");
  send("SO-417", EffectState::acknowledged);
  EXPECT_EQ(verdict(), "done delivered");
}

class FlowsWithoutDefinitionsTest : public FlowFixture {
 protected:
  FlowsWithoutDefinitionsTest() : FlowFixture{without_auth()} {}
};

TEST_F(FlowsWithoutDefinitionsTest, NothingIsClaimedThatOnlyTheDefinitionsCanTell) {
  ask(http::Method::put, "/v1/collections/orders/records/SO-417", "{}");
  EXPECT_EQ(at(get("/v1/trace/SO-417/summary"), "/status"), "unknown");
  EXPECT_EQ(at(get("/v1/flows"), "/adapters/0/defined_here"), "false");
  park("m1", "{}", "failed");
  EXPECT_EQ(post("/v1/adapters/wms/letters/in%2Fm1/preview").status, 409);
}

}  // namespace
}  // namespace mainstay::api
