// Tests the commands that show the problems and dead letters of services.
#include <string>

#include "tests/unit/tool/scripted_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class ServiceLettersTest : public ScriptedNodeTest {
 protected:
  ServiceLettersTest() { script("POST /v1/services/tally/", {reply("{}")}); }
  void set_letters(const std::string& letters) {
    script("GET /v1/services/tally/letters", {reply(R"({"letters":[)" + letters + "]}")});
  }
  static std::string post(const std::string& rest) {
    return "POST /v1/services/tally/letters/" + rest;
  }

  const std::string three_letters_ = R"({"id":"1","key":"A","method":"add"},
      {"id":"2","key":"B","method":"add","timer":"nightly"},{"id":"3","key":"A","method":"add"})";
};

TEST_F(ServiceLettersTest, TheListOfServicesExplainsTheirProblems) {
  script("GET /v1/services", {reply(R"({"services":[
      {"service":"a","state":"running","detail":"crash","dead_letters":2,"lag_seconds":9},
      {"service":"b","state":"failed","mistakes":[{"node":3,"mistake":"no program"}]}]})")});
  EXPECT_THAT(exits(0, {"service", "list"}).out,
              AllOf(HasSubstr("running 2 dead letters; lag 9 s; restarted after: crash\n"),
                    HasSubstr("failed node 3: no program\n")));
}

TEST_F(ServiceLettersTest, ARemovedServiceIsForgotten) {
  EXPECT_EQ(exits(0, {"service", "forget", "tally"}).out, "forgot service tally\n");
  EXPECT_THAT(take_writes(), ElementsAre("POST /v1/services/tally/forget"));
}

TEST_F(ServiceLettersTest, OnlyLettersOfActorsHaveAMethodAndASender) {
  set_letters(R"({"id":"1","state":"dead","collection":"c","key":"A","version":4,"error":"bad"})");
  EXPECT_EQ(exits(0, {"service", "dead-letters", "tally"}).out,
            "ID STATE COLLECTION KEY VERSION ERROR\n1 dead c A 4 bad\n");
  set_letters(R"({"id":"2","key":"*","method":"add","sender":"shop","body":"[1]","error":"bad"})");
  const Ran ran = exits(0, {"service", "dead-letters", "tally"});
  EXPECT_EQ(ran.out,
            "ID STATE COLLECTION KEY VERSION METHOD SENDER ERROR\n2 - - * - add shop bad\n");
  EXPECT_THAT(ran.err, HasSubstr("add --json"));
}

TEST_F(ServiceLettersTest, ARetryNeedsEitherAnIdOrAll) {
  exits(2, {"service", "retry", "tally"});
  exits(2, {"service", "retry", "tally", "1", "--all"});
  exits(2, {"service", "retry", "tally", "--all", "--operation", "once"});
  set_letters("");
  EXPECT_THAT(exits(0, {"service", "retry", "tally", "--all"}).err, HasSubstr("no dead letters"));
  EXPECT_THAT(take_writes(), IsEmpty());
  exits(0, {"service", "retry", "tally", "1"});
  EXPECT_THAT(take_writes(), ElementsAre(post("1/retry")));
}

TEST_F(ServiceLettersTest, RetryingAllSkipsLettersThatWouldUndoLaterWork) {
  set_letters(R"({"id":"1","key":"*","method":""},
      {"id":"2","key":"A","method":"add","superseded":true},
      {"id":"3","key":"B","method":"add","overtaken":true})");
  EXPECT_THAT(exits(0, {"service", "retry", "tally", "--all"}).err,
              AllOf(HasSubstr("letter 1 stays, because it is a report"),
                    HasSubstr("letter 2 stays, because it may undo"),
                    HasSubstr("letter 3 may undo later turns of the actor B")));
  EXPECT_THAT(take_writes(), ElementsAre(post("3/retry")));
}

TEST_F(ServiceLettersTest, TheLettersOfAnActorReturnInOneCommit) {
  set_letters(three_letters_);
  EXPECT_THAT(exits(0, {"service", "retry", "tally", "--all"}).out,
              HasSubstr("dead letter 3 of service tally will be retried\n"));
  EXPECT_THAT(take_writes(), ElementsAre(post("1,3/retry"), post("2/retry")));
  script(post("1,3"), {refusal(Errc::forbidden)});
  exits(7, {"service", "retry", "tally", "--all"});
  EXPECT_THAT(take_writes(), ElementsAre(post("1,3/retry")));
}

TEST_F(ServiceLettersTest, ALetterThatIsGoneDoesNotHoldUpTheOthers) {
  set_letters(three_letters_);
  script(post("1"), {refusal(Errc::not_found)});
  exits(0, {"service", "retry", "tally", "--all"});
  EXPECT_THAT(take_writes(),
              ElementsAre(post("1,3/retry"), post("1/retry"), post("3/retry"), post("2/retry")));
}

TEST_F(ServiceLettersTest, DiscardingTheLetterOfATimerWarnsThatItEnds) {
  set_letters(three_letters_);
  EXPECT_EQ(exits(0, {"service", "discard", "tally", "1"}).err, "");
  EXPECT_THAT(take_writes(), ElementsAre(post("1/discard")));
  EXPECT_THAT(exits(0, {"service", "discard", "tally", "--all"}).err,
              HasSubstr("the timer 'nightly' of the actor B does not repeat"));
  EXPECT_THAT(take_writes(), ElementsAre(post("1/discard"), post("2/discard"), post("3/discard")));
}

}  // namespace
}  // namespace mainstay::tool
