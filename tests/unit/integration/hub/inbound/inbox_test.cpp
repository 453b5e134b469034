// Tests how the inbox identifies a message, also across an upgrade from release 0.5 and a rollback
// to it.
#include "runtime/integration/hub/inbound/inbox.hpp"

#include <gtest/gtest.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

struct IdentityTest : SourceTest {
  IdentityTest() {
    cluster.declare("customers");
    map_states(definition, "customer", R"({"mapping":"customer","version":1,
        "records":[{"collection":"customers","key":"/id","value":{"state":"/state"}}]})");
  }
  static RawMessage customer(const std::string& state = "confirmed") {
    RawMessage message = order_message("17", "1", state);
    message.type = "customer";
    return message;
  }
  static RawMessage on_topic(const std::string& topic, const std::string& state) {
    RawMessage message = order_message("17", "1", state);
    set_topic(message, topic);
    return message;
  }
  void take(RawMessage message) {
    give(std::move(message));
    run();
  }
  // Writes the inbox row as release 0.5 does.
  void store_old_row(const RawMessage& message, const std::string& first_hash = "") {
    InboxRow row;
    row.adapter = "erp", row.id = row.subject = message.id, row.version = message.version;
    row.type = message.type, row.at = time_text(cluster.wall()), row.mapping = "old@1";
    row.hash = hex_of(xxh3_128(message.body)), row.first_hash = first_hash;
    cluster.put(hub::inbox, inbox_key("erp", row.id, row.version), json::to_text(to_value(row)));
  }
};

TEST_F(IdentityTest, MessagesThatDifferOnlyInTheirTypeAreEachTakenOnce) {
  for (const std::uint64_t duplicates : {0, 2}) {
    give(order_message("17", "1"));
    take(customer());
    EXPECT_EQ(counts.duplicates, duplicates);
  }
  EXPECT_EQ(cluster.count("orders") + cluster.count("customers"), 2u);
  EXPECT_EQ(cluster.text(hub::inbox, inbox_key("erp", "17", "1"), "/type"), "order")
      << "where release 0.5 looks after a rollback";
  take(customer("other"));
  EXPECT_EQ(conflicts(), 1u);
}

TEST_F(IdentityTest, RowsOfAnEarlierReleaseStillSuppressDuplicates) {
  store_old_row(order_message("17", "1"));
  take(on_topic("line/1", "confirmed"));
  EXPECT_EQ(counts.duplicates, 1u);
  take(customer());
  EXPECT_EQ(cluster.count("customers"), 1u);
  EXPECT_EQ(cluster.count("orders"), 0u);
}

TEST_F(IdentityTest, AConflictThatAnEarlierReleaseReplayedIsKnownOnBothSides) {
  store_old_row(customer("second"), hex_of(xxh3_128(order_message("17", "1").body)));
  give(order_message("17", "1"));
  take(customer("second"));
  EXPECT_EQ(counts.duplicates, 2u);
}

TEST_F(IdentityTest, ARenamedTypeStillSuppressesDuplicates) {
  RawMessage before = customer();
  before.type = "client";
  store_old_row(before);
  take(customer());
  EXPECT_EQ(counts.duplicates, 1u);
}

TEST_F(IdentityTest, EachTypeHasItsOwnLastState) {
  for (const std::uint64_t duplicates : {0, 2}) {
    for (RawMessage message : {order_message("17", "1"), customer("other")}) {
      message.version = state_version(message.body);
      give(message);
    }
    run();
    EXPECT_EQ(counts.duplicates, duplicates);
  }
}

TEST_F(IdentityTest, DeadLettersNeverOverwriteEachOther) {
  for (RawMessage message : {order_message("17", "1"), customer(), order_message("17@1", "")}) {
    message.body = "?";
    give(message);
  }
  run();
  EXPECT_EQ(cluster.count(hub::letters), 3u);
}

TEST_F(IdentityTest, AMappingCanKeepTopicsApart) {
  map_states(definition, "order", R"({"mapping":"order","version":1,"records":[
      {"collection":"orders","key":{"$key":[{"$context":"topic"},"/id"]},
       "value":{"state":"/state"}}]})");
  for (const char* topic : {"a", "b", "b"}) give(on_topic(topic, "same"));
  run();
  EXPECT_EQ(state_of("a/17") + state_of("b/17"), "samesame");
  EXPECT_EQ(counts.duplicates, 1u);
}

TEST_F(IdentityTest, AMessageDoesNotOverwriteTheRecordOfAnotherTopic) {
  take(on_topic("a", "first"));
  take(on_topic("b", "second"));
  EXPECT_EQ(state_of("17"), "first");
  EXPECT_EQ(conflicts(), 1u);
}

TEST_F(IdentityTest, AVersionThatCoversTheContentNeverConflicts) {
  store_old_row(order_message("17", "1", "earlier"));
  RawMessage again = on_topic("a \"b\"; c", "later");
  EXPECT_FALSE(version_covers_content(again));
  set_version_covers_content(again);
  EXPECT_EQ(topic_in(again.content_type), "a \"b\"; c");
  take(again);
  EXPECT_EQ(counts.duplicates, 1u);
  EXPECT_EQ(conflicts(), 0u);
}

}  // namespace
}  // namespace mainstay::integration
