#include "runtime/cluster/cluster_view.hpp"

#include <gmock/gmock.h>

namespace mainstay::cluster {
namespace {

// Users depend on these field names and formats, so none of them may change.
constexpr const char* view_json =
    R"({"cluster":"00000000000000010000000000000002","formed":true,"node":1,)"
    R"("incarnation":"18446744073709551615","role":"leader","leader":1,"term":7,"commit":12,)"
    R"("applied":11,"revision":9,"cluster_version":2,"cluster_version_stored":3,)"
    R"("checked_index":10,"hashes_agree":false,"quarantined":true,)"
    R"("lost_writes":"why","log_conflict":true,)"
    R"("draining":true,"release":"0.5.0","disk_free_bytes":100,"disk_total_bytes":200,)"
    R"("disk_low":true,"fsync_ms":2.0,"log_bytes":3,"record_bytes":4,"apply_lag":1,)"
    R"("queue_depth":5,"peer_certificate_expires":"2023-11-14T22:13:20.000Z",)"
    R"("api_certificate_expires":"9999-12-31T23:59:59.000Z","members":[{"id":2,)"
    R"("incarnation":"3","role":"learner","peer_address":"p:1","api_address":"a:1",)"
    R"("connected":false,"match":8,"applied":6,"release":"0.4.0","protocol":1,)"
    R"("clock_offset_ms":-250,"cluster_version_max":3,"takes_part":true,"space_needed":true,)"
    R"("labels_known":true,"zone":"west","priority":0,"rtt_us":9000}],)"
    R"("actors":[{"name":"storage","state":"ended","restarts":4,)"
    R"("last_end":"\"planted\""}],"log_holds":[{"name":"erp","from":5}],"boot":"9",)"
    R"("behind_leader":2,"voters":3,"voters_taking_part":2,"takes_part":true,"space_needed":true,)"
    R"("zone":"east","priority":100,"election_min_ms":200,"isolated_ms":3000})";

ClusterView view_of_text(const std::string& text) {
  return view_of(json::parse(text).value()).value();
}

TEST(ClusterViewTest, EveryFieldIsReadAsItWasWritten) {
  const ClusterView view = view_of_text(view_json);
  EXPECT_EQ(view.cluster.words, (std::array<std::uint64_t, 2>{1, 2}));
  EXPECT_EQ(view.incarnation.value, ~0ULL);
  EXPECT_EQ(view.fsync_ms, 2);
  EXPECT_EQ(view.peer_certificate_expires, 1'700'000'000);
  ASSERT_EQ(view.members.size(), 1U);
  EXPECT_FALSE(view.members[0].voter);
  EXPECT_EQ(view.members[0].clock_offset_ms, -250);
  EXPECT_EQ(view.members[0].cluster_version_max, 3U);
  EXPECT_EQ(json::to_text(to_json(view)), view_json);
}

TEST(ClusterViewTest, WhatIsNotKnownIsNull) {
  const json::Value empty = to_json({});
  for (const char* name : {"leader", "peer_certificate_expires", "api_certificate_expires"})
    EXPECT_TRUE(empty.find(name)->is(json::Type::null)) << name;
}

TEST(ClusterViewTest, NodesOfOtherReleasesTellLessOrMore) {
  const ClusterView view = view_of_text(
      R"({"node":3,"leader":null,"term":"x","fsync_ms":1.5E0,"new":{"a":[1]},"members":[{"id":1,"mood":"good"}]})");
  EXPECT_EQ(view.self, NodeId{3});
  EXPECT_FALSE(view.leader);
  EXPECT_EQ(view.term, 0U);
  EXPECT_EQ(view.fsync_ms, 1.5);
  EXPECT_TRUE(view.hashes_agree) << "it does not say that they differ";
  ASSERT_EQ(view.members.size(), 1U);
  EXPECT_TRUE(view.members[0].voter && view.members[0].connected);
  EXPECT_EQ(view.members[0].cluster_version_max, 1U) << "release 0.5.0 does not say so";
}

TEST(ClusterViewTest, AnotherAnswerIsNoView) {
  for (const char* text : {"{}", "[]", "7", R"({"status":"ok"})"})
    EXPECT_FALSE(view_of(json::parse(text).value())) << text;
}

}  // namespace
}  // namespace mainstay::cluster
