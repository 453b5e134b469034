// Tests the lines below the node table of `status`, and what the tool prints only at a terminal.
#include "tests/unit/tool/scripted_node.hpp"
#include "tests/unit/tool/three_voters.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;

Ran run_at_terminal(const std::vector<std::string>& arguments, const std::string& endpoint) {
  std::stringstream in, out, err;
  SeededRandom random{1};
  const World world{
      in,   out,  err,          {{"MAINSTAY_ENDPOINTS", endpoint}}, sys::system_clock(), random,
      true, true, [](Millis) {}};
  const int code = run(arguments, world, "1.2.3");
  return {code, out.str(), err.str()};
}

class StatusSummaryTest : public ScriptedNodeTest {
 protected:
  StatusSummaryTest() {
    api::ClusterView& view = node_.backend.cluster_view;
    view.formed = true;
    view.leader = view.self = NodeId{1};
    view.members = {member_view(1, 1, true, "p:1", address(), true)};
    script("GET /v1/doctor", {reply(R"({"findings":[],"unchecked":[]})")});
  }
};

TEST_F(StatusSummaryTest, EachPartOfTheClusterGetsALine) {
  script("GET /v1/recovery", {reply(R"({"services":[{}],"exposure":
      {"state":"protected","text":"a disaster would lose nothing right now"}})")});
  script("GET /v1/region", {reply(R"({"paired":true,"is_primary":true,"region":"north",
      "peer":{"region":"south"},"link":{"state":"up","lag_ms":100}})")});
  script("GET /v1/adapters", {reply(R"({"adapters":[{"adapter":"erp","state":"breaker_open"},
      {"adapter":"mes","state":"running"},{"adapter":"wms","state":"running"}]})")});
  script("GET /v1/services", {reply(R"({"services":[
      {"service":"backup","kind":"backup","state":"running"},
      {"service":"credit","kind":"actor","state":"running"},
      {"service":"order","kind":"actor","state":"running"},
      {"service":"order.1","kind":"actor","state":"stuck"},
      {"service":"order.2","kind":"actor","state":"running"}]})")});
  script("GET /v1/upgrade", {reply(R"({"upgrade":
      {"from":"1.0.0","to":"1.1.0","state":"moving","moved":1,"order":[2,3,1]}})")});
  const Ran ran = exits(0, {"status"});
  EXPECT_THAT(ran.out, EndsWith("\n\nbackups: protected; a disaster would lose nothing right now\n"
                                "region north (primary), paired with south: link up, lag 0.1 s\n"
                                "adapters: 2 running, 1 breaker open (erp)\n"
                                "actors: 1 running, 1 stuck (order)\n"
                                "upgrade from 1.0.0 to 1.1.0: moving, 1 of 3 nodes\n"
                                "findings: none\n"));
  EXPECT_EQ(ran.err, "");
}

TEST_F(StatusSummaryTest, AClusterWithoutAnyPartIsSummarizedOnlyAtATerminal) {
  script("GET /v1/upgrade", {reply(R"({"upgrade":{"state":"ended"}})")});
  const std::string notices =
      "\nbackups: none, so a disaster would lose all data\n"
      "regions: not paired with another region\nadapters: none\nactors: none\nfindings: none\n";
  const Ran piped = exits(0, {"status"});
  EXPECT_EQ(piped.err, "");
  EXPECT_THAT(piped.out, AllOf(Not(HasSubstr("none")), Not(EndsWith("\n\n"))));
  EXPECT_THAT(run_at_terminal({"status"}, address()).out, EndsWith(notices));
  EXPECT_EQ(exits(0, {"status", "--json"}).err, "");
}

TEST_F(StatusSummaryTest, FindingsComeLastAndKeepTheExitCode) {
  script("GET /v1/doctor", {reply(R"({"summary":"It needs attention.",
      "findings":[{"code":"dead-letters","severity":"warning",
      "subject":"adapter erp","evidence":"2 dead\nletters"}]})")});
  script("GET /v1/adapters", {reply(R"({"adapters":[{"adapter":"erp","state":"running"}]})")});
  EXPECT_THAT(exits(0, {"status"}).out,
              EndsWith("\nverdict: It needs attention.\n"
                       "findings: 1. Run `mainstay doctor` for details and fixes.\n"
                       " warning: dead-letters: adapter erp\n 2 dead\\nletters\n"));
}

TEST_F(StatusSummaryTest, WhatCannotBeReadIsUnknown) {
  script("GET /v1/recovery", {refusal(Errc::unavailable)});
  script("GET /v1/adapters", {refusal(Errc::forbidden)});
  script("GET /v1/services", {refusal(Errc::not_found)});
  script("GET /v1/doctor", {reply(R"({"findings":[],"unchecked":[{"what":"node 2"}]})")});
  EXPECT_THAT(run_at_terminal({"status"}, address()).out,
              AllOf(HasSubstr("backups: unknown (planted)\n"),
                    HasSubstr("adapters: unknown (the token may not read this)\n"),
                    HasSubstr("actors: unknown (planted)\n"),
                    HasSubstr("findings: none, but some checks could not be made")));
}

TEST_F(StatusSummaryTest, NoRequestWaitsForAMissingLeader) {
  node_.backend.cluster_view.leader = NodeId{};
  script("GET /v1/recovery", {refusal(Errc::unavailable)});
  script("GET /v1/recovery?level=local",
         {reply(R"({"services":[{}],"exposure":{"state":"unknown","text":"stale"}})")});
  EXPECT_THAT(run_at_terminal({"status"}, address()).out, HasSubstr("backups: unknown; stale\n"));
}

using DoctorAtTerminalTest = ThreeVotersTest;

TEST_F(DoctorAtTerminalTest, OnlyATerminalIsToldThatAllIsWell) {
  EXPECT_THAT(run_at_terminal({"doctor"}, node_.address()).out,
              EndsWith(" is well. Checked: 3 nodes.\n"));
  EXPECT_THAT(ok({"doctor"}), Not(HasSubstr("is well")));
  EXPECT_THAT(run_at_terminal({"doctor", "--json"}, node_.address()).out,
              Not(HasSubstr("is well")));
  EXPECT_THAT(run_at_terminal({"doctor"}, closed_address()).out,
              AllOf(HasSubstr("\n  fix:      "), Not(HasSubstr("is well"))));
}

}  // namespace
}  // namespace mainstay::tool
