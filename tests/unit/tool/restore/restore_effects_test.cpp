// Tests the warnings about the hub, actors and the other region that the tool prints when it
// restores records from their history.
#include <cstdint>
#include <string>

#include "runtime/record/types.hpp"
#include "runtime/tool/commands.hpp"
#include "tests/unit/tool/scripted_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class RestoreEffectsTest : public ScriptedNodeTest {
 protected:
  static http::Response row_at(std::uint64_t revision) {
    http::Response row = reply("{}");
    row.headers.emplace_back("Mainstay-Revision", std::to_string(revision));
    return row;
  }
  // Writes the record c/A, and overwrites it with an operation whose ID is "bad".
  void make_bad_write() {
    ok({"put", "c", "A", "1"});
    ok({"put", "c", "A", "2", "--operation", "bad"});
  }
  std::string notices() {
    return exits(0, {"restore", "record", "c", "A", "--before", "bad", "--dry-run"}).err;
  }
  // Scripts a conflict between the regions. The write of the value 5 at the time `lost` has lost
  // against a write that is dated far in the future.
  void lose_write(const std::string& lost) {
    script("GET /v1/conflicts?", {reply(R"({"conflicts":[{"id":"k1","collection":"c","key":"A",
        "winner":{"time":"2200-01-01T00:00:00Z"},"loser":{"time":")" +
                                        lost + "\"}}]}")});
    script("GET /v1/conflicts/k1", {reply(R"({"loser":{"value":5}})")});
    script("GET /v1/collections/c/records/A/history",
           {reply(R"({"versions":[{"time":"2000-01-01T00:00:00Z","value":1}]})")});
  }
};

TEST_F(RestoreEffectsTest, AnUndoneMessageAndItsFactorsAreNamed) {
  node_.backend.declare("items");
  ok({"put", "items", "BOLT", R"({"conversions":[{"unit":"bag","quantity":5}]})"});
  ok({"put", "items", "BOLT", R"({"origin":{"mapping":"in","system":"erp","id":"items.csv#4"},
      "conversions":[{"unit":"bag","quantity":5},{"unit":"box","quantity":12}]})",
      "--operation", "bad"});
  EXPECT_THAT(exits(0, {"restore", "collection", "items", "--before", "bad"}).err,
              AllOf(HasSubstr("undoes 'items.csv' from erp"), HasSubstr("Keys: BOLT"),
                    HasSubstr("mainstay flow factors BOLT --drop"), HasSubstr("box=12"),
                    Not(HasSubstr("bag"))));
}

TEST_F(RestoreEffectsTest, ARecordThatWasPurgedAfterTheRestorePointStaysDeleted) {
  for (const char* key : {"A", "B", "C"}) ok({"put", "c", key, "1"});
  ok({"delete", "c", "A", "--operation", "bad"});
  for (const char* key : {"B", "C"}) ok({"delete", "c", key});
  const std::string marks = "GET /v1/collections/hub-purged/records/c%2F";
  script(marks + "A", {row_at(1'000'000)});
  script(marks + "B", {row_at(1)});
  script(marks + "C", {refusal(Errc::forbidden)});
  EXPECT_THAT(exits(0, {"restore", "collection", "c", "--before", "bad"}).err,
              AllOf(HasSubstr("purged records are not restored. Keys: A\n"),
                    HasSubstr("purge them again after the restore. Keys: C\n")));
  exits(3, {"get", "c", "A"});
  for (const char* key : {"B", "C"}) EXPECT_EQ(ok({"get", "c", key}), "1\n");
}

TEST_F(RestoreEffectsTest, ActorsThatFollowTheCollectionAreNamed) {
  make_bad_write();
  script("GET /v1/collections/hub-follows/records",
         {reply(R"({"records":[{"key":"tally","value":{"loaded":["c add"]}},
                               {"key":"other","value":{"loaded":["cars add"]}}]})"),
          refusal(Errc::forbidden)});
  EXPECT_THAT(notices(), AllOf(HasSubstr("actor kind 'tally'"), Not(HasSubstr("'other'"))));
  EXPECT_THAT(notices(), HasSubstr("cannot tell whether actors follow"));
}

TEST_F(RestoreEffectsTest, OnlyAnErasureAfterTheRestorePointMustBeRepeated) {
  make_bad_write();
  script("GET /v1/audit?", {reply(R"({"entries":[{"id":"e2","what":"other","time":"T2"},
                                                 {"id":"e1","what":"erase text","time":"T1"}]})")});
  script("GET " + record_target(record::system_collection::audit, "e1"),
         {row_at(1'000'000), row_at(1)});
  EXPECT_THAT(notices(), HasSubstr("personal data was erased at T1"));
  EXPECT_EQ(notices(), "");
}

TEST_F(RestoreEffectsTest, ARestoreByTimeUsesAWriteThatLostAConflict) {
  make_bad_write();
  lose_write("2020-01-01T00:00:00Z");
  script("GET /v1/cluster/time", {reply("{}")});
  EXPECT_THAT(exits(0, {"restore", "record", "c", "A", "--at", "2020-01-02T00:00:00Z"}).err,
              HasSubstr("lost in conflict k1. The restore uses it"));
  EXPECT_EQ(ok({"get", "c", "A"}), "5\n");
}

TEST_F(RestoreEffectsTest, ARestoreByOperationOnlyNamesTheConflict) {
  make_bad_write();
  lose_write("2001-01-01T00:00:00Z");
  EXPECT_THAT(exits(0, {"restore", "record", "c", "A", "--before", "bad"}).err,
              HasSubstr("`mainstay conflict take k1`"));
  EXPECT_EQ(ok({"get", "c", "A"}), "1\n");
}

TEST_F(RestoreEffectsTest, ASilentRegionCausesAWarning) {
  make_bad_write();
  script("GET /v1/region",
         {reply(R"({"link":{"lag_ms":1500000000000},"lease":{"duration_ms":9000}})"),
          reply(R"({"link":{"lag_ms":20},"lease":{"duration_ms":9000}})")});
  EXPECT_THAT(notices(), HasSubstr("have not arrived, and the restore may overwrite them"));
  EXPECT_EQ(notices(), "");
}

TEST_F(RestoreEffectsTest, ADryRunFailsIfTheRegionMayNotWrite) {
  make_bad_write();
  script("POST /v1/collections/c/records/A/restore?dry_run=true", {refusal(Errc::wrong_region)});
  EXPECT_THAT(exits(4, {"restore", "record", "c", "A", "--before", "bad", "--dry-run"}).err,
              HasSubstr("wrong_region"));
}

TEST_F(RestoreEffectsTest, AnUnusableRestorePointChangesNothing) {
  make_bad_write();
  script("GET /v1/operations/idle", {reply(R"({"state":"refused"})")});
  EXPECT_THAT(exits(4, {"restore", "record", "c", "A", "--before", "idle"}).err,
              HasSubstr("did not change any record. Its state is refused"));
  script("GET /v1/cluster/time", {reply(R"({"time":"2020-02-01T00:00:00Z",
      "uncertain":[{"from":"2020-01-01T00:00:00Z","until":"2020-01-03T00:00:00Z"}]})")});
  EXPECT_THAT(exits(4, {"restore", "record", "c", "A", "--at", "2020-01-02T00:00:00Z"}).err,
              HasSubstr("clocks were wrong"));
  script("GET /v1/collections/c/records/A?at=", {refusal(Errc::compacted)});
  EXPECT_THAT(exits(4, {"restore", "record", "c", "A", "--at", "2020-01-04T00:00:00Z"}).err,
              HasSubstr("give the repository with --from"));
  EXPECT_THAT(take_writes(), testing::IsEmpty());
}

}  // namespace
}  // namespace mainstay::tool
