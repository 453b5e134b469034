#include <filesystem>
#include <string>

#include "tests/unit/tool/scripted_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

using ActorCommandTest = ScriptedNodeTest;

TEST_F(ActorCommandTest, ACallWaitsForItsReplyAndAMessageDoesNot) {
  script("POST /v1/actors/", {reply(R"({"total":2})")});
  EXPECT_EQ(exits(0, {"actor", "call", "tally", "A/1", "add", "[2]"}).out, "{\"total\":2}\n");
  EXPECT_EQ(last_header("Prefer"), "");
  EXPECT_EQ(exits(0, {"actor", "send", "tally", "B", "reset", "--operation", "m-1"}).out,
            "stored the message m-1\n");
  EXPECT_EQ(last_header("Prefer"), "respond-async");
  EXPECT_EQ(last_header("Idempotency-Key"), "m-1");
  EXPECT_THAT(take_writes(), ElementsAre("POST /v1/actors/tally/-/add?key=A%2F1 [2]",
                                         "POST /v1/actors/tally/-/reset?key=B null"));
}

TEST_F(ActorCommandTest, APreviewOrAnInvalidCallSendsNothing) {
  EXPECT_EQ(exits(0, {"actor", "call", "tally", "A", "add", "--dry-run"}).out,
            "would send 'add' to tally/A\n");
  exits(2, {"actor", "call", "tally", "A", "add", "{amount"});
  exits(2, {"actor", "call", "no/kind", "A", "add"});
  EXPECT_THAT(take_writes(), IsEmpty());
}

TEST_F(ActorCommandTest, ACallWaitsBrieflyForAKindThatWasJustDeployed) {
  script("POST /v1/actors/", {refusal(Errc::not_found), reply("7"), refusal(Errc::not_found)});
  EXPECT_EQ(exits(0, {"actor", "call", "tally", "A", "add"}).out, "7\n");
  exits(3, {"actor", "call", "other", "A", "add"});
}

TEST_F(ActorCommandTest, AnUnknownOutcomeNamesTheKeyToRepeatTheCallWith) {
  script("POST /v1/actors/", {refusal(Errc::outcome_unknown), refusal(Errc::forbidden)});
  const Ran ran = exits(6, {"actor", "call", "tally", "A", "add"});
  EXPECT_THAT(ran.err, HasSubstr("with --operation " + last_header("Idempotency-Key") + " "));
}

TEST_F(ActorCommandTest, ShowListsTheStateAndTheMail) {
  script("GET /v1/actors/tally/-?key=A", {reply(R"({"version":3,"state":[1],"shard":"tally.1",
      "node":2,"timers":[{"id":"nightly","time":"T1"}],"messages":[{"method":"add","time":"T2"}],
      "dead_letters":[{"id":"9","method":"add","error":"overflow"}],"truncated":true})")});
  const Ran ran = exits(0, {"actor", "show", "tally", "A"});
  EXPECT_EQ(ran.out,
            "state [1]\nshard tally.1 on node 2\ntimer nightly is due at T1\n"
            "message add was sent at T2\ndead letter 9 add: overflow\n");
  EXPECT_THAT(ran.err, HasSubstr("more mail than is shown"));
  script("GET /v1/actors/tally/-?key=B", {reply(R"({"version":0,"shard":"tally"})")});
  EXPECT_EQ(exits(0, {"actor", "show", "tally", "B"}).out, "state none\nshard tally\n");
}

TEST_F(ActorCommandTest, ShowReportsTheResultOfOneCall) {
  script("GET /v1/actors/tally/-/calls/m-1?key=A",
         {reply(R"({"state":"done","reply":[2]})"),
          reply(R"({"state":"failed","error":{"detail":"two\nlines"}})")});
  EXPECT_EQ(exits(0, {"actor", "show", "tally", "A", "--call", "m-1"}).out, "done: [2]\n");
  EXPECT_EQ(exits(0, {"actor", "show", "tally", "A", "--call", "m-1"}).out,
            "failed: two\\nlines\n");
}

TEST_F(ActorCommandTest, TheListHasARowForEachKindAndNode) {
  script("GET /v1/services", {reply(R"({"services":[
      {"service":"backup","kind":"backup","node":1,"state":"running"},
      {"service":"broken","state":"invalid","mistakes":[{"node":3,"mistake":"no program"}]},
      {"service":"removed","state":"missing"},
      {"service":"tally","kind":"actor","node":1,"state":"running","candidates":[
          {"node":1,"installed_hash":"new","content_hash":"old"},{"node":2,"installed_hash":"new"}]},
      {"service":"tally.1","kind":"actor","node":1,"state":"stuck","detail":"slow turn"}]})")});
  script("GET /v1/actors/", {refusal(Errc::not_found)});
  script("GET /v1/actors/broken/-", {reply("{}")});
  EXPECT_EQ(exits(0, {"actor", "list"}).out,
            "KIND NODE STATE SHARDS INSTALLED RUNNING PROBLEM\n"
            "broken 3 invalid 0 - - no program\n"
            "tally 1 stuck 2 new old slow turn\n"
            "tally 2 stuck 0 new - slow turn\n");
}

TEST_F(ActorCommandTest, DeletingAKindVisitsEveryPageAndRepeatsARejectedOne) {
  script("DELETE /v1/actors/tally?dry_run=true",
         {reply(R"({"states":3,"timers":1,"messages":0,"dead_letters":2})")});
  script("DELETE /v1/actors/tally", {reply(R"({"more":true,"after":"B/1"})"),
                                     refusal(Errc::precondition_failed), reply("{}")});
  const std::string counts = " 3 states, 1 timer, 0 messages and 2 dead letters\n";
  EXPECT_EQ(exits(0, {"actor", "delete", "tally", "--dry-run"}).out, "would delete" + counts);
  EXPECT_THAT(take_writes(), ElementsAre("DELETE /v1/actors/tally?dry_run=true"));
  EXPECT_EQ(exits(0, {"actor", "delete", "tally"}).out, "deleted" + counts);
  EXPECT_THAT(
      take_writes(),
      ElementsAre("DELETE /v1/actors/tally?dry_run=true", "DELETE /v1/actors/tally",
                  "DELETE /v1/actors/tally?after=B%2F1", "DELETE /v1/actors/tally?after=B%2F1"));
}

TEST_F(ActorCommandTest, DeletingOneActorWarnsIfItIsStillActive) {
  script("DELETE /v1/actors/tally/-?key=A&dry_run=true", {reply(R"({"awaits_change":true})")});
  script("DELETE /v1/actors/tally/-?key=A", {reply("{}"), refusal(Errc::precondition_failed)});
  EXPECT_THAT(exits(0, {"actor", "delete", "tally", "A"}).err, HasSubstr("bring the actor back"));
  EXPECT_THAT(exits(4, {"actor", "delete", "tally", "A"}).err, HasSubstr("mainstay service pause"));
}

TEST_F(ActorCommandTest, AnEmptyKeyDoesNotDeleteTheWholeKind) {
  exits(2, {"actor", "delete", "tally", ""});
  EXPECT_THAT(take_writes(), IsEmpty());
}

TEST_F(ActorCommandTest, ANewProjectIsNamedAfterItsKind) {
  EXPECT_THAT(exits(0, {"actor", "new", "3d-printer", "--directory", path("p")}).out,
              HasSubstr(path("p/README.md")));
  EXPECT_THAT(read_file(path("p/3d-printer.toml")), HasSubstr("\"kind_3d_printer_actor.py\""));
  EXPECT_TRUE(std::filesystem::exists(path("p/kind_3d_printer_actor.py")));
  exits(0, {"actor", "new", "tally", "--language", "cpp", "--directory", path("c")});
  EXPECT_TRUE(std::filesystem::exists(path("c/handlers.cpp")));
  for (const auto& file : std::filesystem::recursive_directory_iterator{directory_}) {
    if (!file.is_regular_file()) continue;
    EXPECT_THAT(read_file(file.path()), AllOf(Not(HasSubstr("my_kind")), Not(HasSubstr("my-kind"))))
        << file.path();
  }
}

TEST_F(ActorCommandTest, ANewProjectOverwritesNothing) {
  write_file("tally.toml", "mine");
  EXPECT_THAT(exits(4, {"actor", "new", "tally", "--directory", directory_}).err,
              HasSubstr("tally.toml exists"));
  exits(2, {"actor", "new", "mainstay", "--directory", directory_});
  EXPECT_EQ(read_file(path("tally.toml")), "mine");
  EXPECT_FALSE(std::filesystem::exists(path("README.md")));
}

}  // namespace
}  // namespace mainstay::tool
