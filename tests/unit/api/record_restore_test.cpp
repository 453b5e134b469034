// Tests reading a record at a point in time, restoring it, and the other routes for browsing
// records and ledgers.
#include "tests/unit/api/flow_fixture.hpp"

namespace mainstay::api {
namespace {

class RecordRestoreTest : public FlowFixture {
 protected:
  // Writes the record, and returns a time at which it has this value.
  std::string write(const std::string& value) {
    clock.passed += Millis{1'000};
    EXPECT_LT(ask(http::Method::put, path + key, value).status, 300);
    return now();
  }
  http::Response read_at(const std::string& time) { return get(path + key + "&at=" + time); }
  http::Response restore(const std::string& time, const Fields& fields,
                         const std::string& more = "") {
    return post(path + "/restore" + key + more, R"({"at":")" + time + "\"}", fields);
  }

  const std::string path = "/v1/collections/orders/records/-";
  const std::string key = "?key=..%2F%E4%BB%B6";
  const std::string exact = R"({"b": 12345678901234567890, "a":1.50})";
};

TEST_F(RecordRestoreTest, ARecordIsReadAsItWasAtATime) {
  const std::string before = now(), first = write("1"), second = write("2");
  EXPECT_EQ(read_at(before).status, 404);
  EXPECT_EQ(read_at("2001-01-01T00:00:00Z").status, 404);
  EXPECT_EQ(read_at(first).body.view(), "1");
  EXPECT_EQ(read_at(second).body.view(), "2");
  EXPECT_EQ(read_at("noon").status, 400);
  EXPECT_EQ(read_at(first + "&revision=1").status, 400);
  EXPECT_TRUE(backend.state->find_record("orders", "../件"));
}

TEST_F(RecordRestoreTest, ATimeBeforeTheHistoryIsNotTakenForAMissingRecord) {
  const std::string first = write("1"), second = write("2");
  clock.passed += std::chrono::hours{50};
  write("3");
  backend.tick();  // A write expires only a few rows.
  ASSERT_NE(backend.state->counters().floor, 0U);
  EXPECT_EQ(problem_of(read_at(first)), "compacted");
  EXPECT_EQ(read_at(second).body.view(), "2");
}

TEST_F(RecordRestoreTest, ATimeWithWrongClocksIsRefused) {
  const std::string first = write("1");
  backend.cluster_view.clock.millis = sys::millis_of(clock.wall() - std::chrono::hours{1});
  EXPECT_EQ(problem_of(read_at(first)), "conflict");
}

TEST_F(RecordRestoreTest, ARestoreIsPlannedCheckedExactAndAudited) {
  const std::string first = write(exact);
  write("{}");
  const auto plan = restore(first, {}, "&dry_run=true");
  EXPECT_EQ(at(plan, "/action"), "replace");
  EXPECT_EQ(at(plan, "/current/version"), "2");
  EXPECT_EQ(at(plan, "/target/body"), exact);
  EXPECT_EQ(at(plan, "/effects/1/code"), "exported");
  EXPECT_EQ(at(plan, "/command"),
            "mainstay restore record orders '../件' --revision " + at(plan, "/target/revision"));
  EXPECT_EQ(restore(first, {}).status, 400);
  EXPECT_EQ(restore(first, {{"If-Match", "\"1\""}}).status, 412);
  EXPECT_EQ(get(path + key).body.view(), "{}");
  EXPECT_EQ(at(restore(first, {{"If-Match", "\"2\""}}), "/version"), "3");
  EXPECT_EQ(get(path + key).body.view(), exact);
  EXPECT_THAT(audit_trail(), testing::HasSubstr("restore record"));
  EXPECT_EQ(at(restore(first, {}, "&dry_run=true"), "/action"), "none");
  EXPECT_EQ(
      post("/v1/collections/hub-nodes/records/1/restore?dry_run=true", R"({"revision":1})").status,
      403);
}

TEST_F(RecordRestoreTest, ADeletedRecordIsFoundAndCreatedAgain) {
  const std::string first = write(exact), deleted = "/v1/collections/orders/records?deleted=true";
  ask(http::Method::put, "/v1/collections/orders/records/live", "1");
  EXPECT_EQ(at(get(deleted), "/records"), "[]");
  clock.passed += Millis{1'000};
  ask(http::Method::remove, path + key);
  EXPECT_EQ(items_of(get(deleted), "records").size(), 1U);
  EXPECT_EQ(at(get(deleted), "/records/0/key"), "../件");
  EXPECT_EQ(restore(now(), {}, "&dry_run=true").status, 404);
  EXPECT_EQ(at(restore(first, {}, "&dry_run=true"), "/action"), "create");
  EXPECT_EQ(restore(first, {{"If-None-Match", "*"}}).status, 201);
}

TEST_F(RecordRestoreTest, CollectionsTellWhetherClientsCanWriteToThem) {
  EXPECT_EQ(at(get("/v1/collections/orders"), "/managed"), "false");
  EXPECT_EQ(at(get("/v1/collections/hub-letters"), "/managed"), "true");
}

TEST_F(RecordRestoreTest, TheEntriesBehindABalanceAddUpToIt) {
  backend.declare("stock", R"({"kind":"ledger","ledger":{"dimensions":["item","bin"],"scale":1}})");
  const std::string entries = "/v1/collections/stock/entries";
  post(entries, R"({"entries":[
      {"id":"1","quantity":"5","item":"A","from":{"bin":"IN"},"to":{"bin":"件\""}},
      {"id":"2","quantity":"2","item":"A","from":{"bin":"件\""},"to":{"bin":"OUT"}},
      {"id":"3","quantity":"9","item":"件\"","from":{"bin":"A"},"to":{"bin":"OUT"}}]})");
  const auto found = get(entries + "?dimensions%5Bitem%5D=A&dimensions%5Bbin%5D=%E4%BB%B6%22");
  EXPECT_EQ(items_of(found, "entries").size(), 2U);
  EXPECT_EQ(at(found, "/entries/0/change"), "5.0");
  EXPECT_EQ(at(found, "/entries/1/change"), "-2.0");
  EXPECT_EQ(at(get(entries + "?dimensions%5Bitem%5D=A"), "/entries/0/change"), "0.0");
  EXPECT_EQ(get(entries + "?dimensions%5Blot%5D=A").status, 400);
}

}  // namespace
}  // namespace mainstay::api
