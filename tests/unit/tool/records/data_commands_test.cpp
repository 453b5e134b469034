// Tests the commands described in docs/purge.md and docs/answers.md. The node's clock is set to
// 2023-11-14T22:13:20Z.
#include <filesystem>

#include <gmock/gmock.h>

#include "runtime/tool/records/purge_archive.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

class DataCommandTest : public ToolTest {
 protected:
  DataCommandTest() {
    node_.backend.declare("stock_moves",
                          R"({"kind":"ledger","ledger":{"dimensions":["item","location"]}})");
    node_.backend.declare("shipments");
    api::fill_hub(node_.backend);
    node_.backend.cluster_view.cluster_version = 5;
  }

  void put(const char* collection, const std::string& key, const std::string& value) {
    api::put_row(node_.backend, collection, key, json::parse(value).value());
  }
  void close_letter() { put("hub-letters", "wms/in/order-17", R"({"state":"discarded"})"); }
  std::string count(const char* collection) { return ok({"list", collection, "--count"}); }
  // Runs the tool, expects the exit code, and returns the error output.
  std::string fails(int code, const std::vector<std::string>& arguments) {
    const Ran ran = tool(arguments);
    EXPECT_EQ(ran.code, code) << testing::PrintToString(arguments) << ": " << ran.err;
    return ran.err;
  }
  std::vector<std::string> purge(const char* collection,
                                 std::vector<std::string> more = {"--before", "2023-11-17"}) const {
    more.insert(more.begin(), {"purge", collection, "--archive", directory_});
    return more;
  }
};

TEST_F(DataCommandTest, AFinishedOrderIsPurgedWithItsShipmentAndCanBeImportedAgain) {
  const std::string shipment = R"({"order":"1","status":"shipped","note":"a\nb"})";
  put("orders", "1", R"({"order":"1","status":"closed"})");
  put("orders", "2", R"({"order":"2","status":"confirmed"})");
  put("shipments", "wms/S", shipment);
  EXPECT_THAT(ok(purge("orders", {"--before", "0s", "--dry-run"})),
              HasSubstr("would purge 2 records: 1 of orders, 1 of shipments\nkept 1 record"));
  EXPECT_TRUE(std::filesystem::is_empty(directory_));
  EXPECT_THAT(ok(purge("orders")), HasSubstr("archived and purged 2 records"));
  EXPECT_EQ(count("shipments"), "0\n");
  EXPECT_THAT(fails(4, purge("orders", {"--key", "2"})), HasSubstr("--any-status"));
  ok(purge("orders", {"--key", "2", "--any-status"}));
  EXPECT_EQ(count("orders"), "0\n");
  ok({"import", "shipments", path("shipments.ndjson")});
  EXPECT_THAT(ok({"get", "shipments", "wms/S", "--json"}), HasSubstr(shipment));
}

TEST_F(DataCommandTest, APreviewWithoutAResponseHasNoUnknownOutcome) {
  put("c", "a", "{}");
  // The first read is that of the collection, and the later ones get no response.
  node_.backend.on_barrier = [this, reads = 0]() mutable {
    node_.backend.hold_barriers = ++reads > 1;
  };
  const std::string error =
      fails(5, purge("c", {"--before", "0s", "--dry-run", "--deadline", "1s"}));
  EXPECT_THAT(error, HasSubstr("none of them was changed"));
  node_.backend.end_barriers();
}

TEST_F(DataCommandTest, APurgeSelectsByFilterAndExcludesTheCutOffItself) {
  put("c", "a", R"({"status":"x=1"})");
  put("c", "b", R"({"status":"x"})");
  ok(purge("c", {"--before", "2023-11-15T06:13:20+08:00"}));
  EXPECT_EQ(count("c"), "2\n");
  ok(purge("c", {"--before", "2023-11-15T06:13:21+08:00", "--where", "status=x=1"}));
  fails(3, {"get", "c", "a"});
  ok({"get", "c", "b"});
}

TEST_F(DataCommandTest, AnUnclearOrUnsafePurgeDeletesNothing) {
  put("c", "A-1", "{}");
  EXPECT_THAT(fails(2, purge("c", {})), HasSubstr("--before or --key"));
  EXPECT_THAT(fails(2, {"purge", "c", "--key", "A-1"}), HasSubstr("--archive"));
  EXPECT_THAT(fails(2, purge("c", {"--before", "6m"})), HasSubstr("400d"));
  EXPECT_THAT(fails(2, purge("c", {"--before", "2199-01-01"})), HasSubstr("future"));
  EXPECT_THAT(fails(2, purge("c", {"--key", ""})), HasSubstr("must have 1 to"));
  EXPECT_THAT(fails(2, purge("c", {"--key", "A-1", "--where", "done"})), HasSubstr("status=done"));
  EXPECT_THAT(fails(3, purge("c", {"--key", "A"})), HasSubstr("no record 'A'"));
  EXPECT_THAT(fails(4, purge("stock_moves")), HasSubstr("permanent"));
  EXPECT_THAT(fails(4, purge("c")), HasSubstr("A-1 stays, because adapter wms has an open"));
  EXPECT_EQ(count("c"), "1\n");
}

TEST_F(DataCommandTest, APurgeStopsAtAForeignFileAndContinuesWhenItIsRepeated) {
  for (int i = 0; i < 130; ++i) put("orders", std::to_string(i), R"({"status":"closed"})");
  put("orders", "last", R"({"order":"O","status":"closed"})");
  put("shipments", "S", R"({"order":"O","status":"shipped"})");
  const std::string foreign = write_file("shipments.ndjson", "my notes\n");
  EXPECT_THAT(fails(4, purge("orders")), HasSubstr("To continue, repeat the command"));
  EXPECT_EQ(read_file(foreign), "my notes\n");
  EXPECT_EQ(count("shipments"), "1\n");
  std::filesystem::remove(foreign);
  ok(purge("orders"));
  EXPECT_EQ(count("orders"), "0\n");
  ok({"import", "orders", path("orders.ndjson")});
  EXPECT_EQ(count("orders"), "131\n");
}

TEST_F(DataCommandTest, AnArchiveThatWasCutAtAnyByteKeepsItsWholeLines) {
  const std::string line = "{\"key\":\"a\"}\n", added = "{\"key\":\"b\"}\n";
  const auto continued = [&](const std::string& tail) {
    const std::string file = write_file("c.ndjson", line + tail);
    EXPECT_EQ(append_to_archive(directory_, "c", added).value_or(""), added);
    return read_file(file);
  };
  for (std::size_t bytes = 0; bytes < line.size() - 1; ++bytes)
    EXPECT_EQ(continued(line.substr(0, bytes)), line + added) << bytes;
  EXPECT_EQ(continued(std::string(100, '\0')), line + added);
  EXPECT_EQ(continued(line.substr(0, line.size() - 1)), line + line + added);
}

TEST_F(DataCommandTest, EraseRemovesTheHubsCopyAndFailsWhileARecordHasTheText) {
  auto sent = api::effect_named("sent", "B", integration::EffectState::acknowledged);
  sent.document = json::parse(R"({"name":"O&apos;NEIL"})").value();
  api::put_effect(node_.backend, sent);
  put("c", "a", R"({"name":"O'Neil"})");
  EXPECT_THAT(fails(2, {"erase", " O'N "}), HasSubstr("at least 4 bytes"));
  EXPECT_EQ(ok({"erase", "o'neil", "--dry-run"}),
            "c a: remains\nhub-effects wms/sent: would be erased\n");
  EXPECT_THAT(fails(4, {"erase", "o'neil"}), HasSubstr("remains in 1 record"));
  EXPECT_EQ(ok({"erase", "o'neil", "--dry-run"}), "c a: remains\n");
  ok(purge("c"));
  EXPECT_EQ(ok({"erase", "o'neil"}), "no current record contains the text\n");
}

TEST_F(DataCommandTest, OnlyAValidAgeOutsideADryRunChangesTheShrinking) {
  ok({"flow", "shrink", "wms", "--after", "48h"});
  ok({"flow", "shrink", "wms", "--after", "1s", "--dry-run"});
  for (const char* age : {"0d", "3m", "90", "1.5d"})
    fails(2, {"flow", "shrink", "wms", "--after", age});
  EXPECT_THAT(ok({"flow", "shrink", "wms"}), HasSubstr("shrink after 2 days"));
  ok({"flow", "shrink", "wms", "--after", "never"});
  EXPECT_THAT(ok({"flow", "shrink", "wms"}), HasSubstr("stay complete"));
}

TEST_F(DataCommandTest, APartialAnswerIsPrintedAndExitsWith1) {
  close_letter();
  record::Command entry = record::single(
      {record::ActionKind::post, "stock_moves", "m",
       Bytes{std::string{
           R"({"quantity":7,"item":"A&B","from":{"location":"SUPPLIER"},"to":{"location":"W"}})"}}});
  entry.operation = "m";
  ASSERT_FALSE(node_.backend.apply(entry).refused);
  const Ran past = tool({"stock", "A&B", "--by", "item", "--at", "2023-12", "--zone", "UTC"});
  EXPECT_EQ(past.code, 1);
  EXPECT_THAT(past.out, testing::MatchesRegex("ITEM +QUANTITY\nA&B +7\n"));
  EXPECT_THAT(past.err, HasSubstr("stock before 2024-01-01T00:00:00.000Z"));
  EXPECT_THAT(past.err, HasSubstr("incomplete"));
  EXPECT_THAT(fails(1, {"stock", "--csv"}), HasSubstr("incomplete"));
  EXPECT_EQ(ok({"stock", "--location", "W", "--by", "item", "--csv"}),
            "\xEF\xBB\xBFitem,quantity\r\nA&B,7\r\n");
}

TEST_F(DataCommandTest, AnUnknownLotIsAnErrorButAnEmptyListIsNot) {
  EXPECT_THAT(fails(3, {"recall", "L"}), HasSubstr("Check its spelling"));
  EXPECT_THAT(fails(1, {"orders", "--open"}), HasSubstr("wms/in/order-17"));
  close_letter();
  EXPECT_EQ(ok({"orders", "--open"}), "");
  EXPECT_EQ(ok({"orders", "--count"}), "0\n");
}

}  // namespace
}  // namespace mainstay::tool
