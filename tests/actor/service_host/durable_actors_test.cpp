// Tests how a service sends messages to durable actors and calls them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/service_host/sandbox.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::service {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Passes each order's key to the actor of its customer. With the setting `calls`, it stores the
// actor's reply in the collection `replies`.
class Forwarder {
 public:
  explicit Forwarder(Self& self) : self_{self} {}
  caf::behavior make_behavior() {
    self_.follow({"orders"});
    return {[this](const Changes& changes) {
      record::Command command;
      for (const Change& change : changes.changes) record::append(command, forward(change));
      must_accept(self_.finish(changes, std::move(command)));
    }};
  }

 private:
  record::Command forward(const Change& change) {
    const ActorMessage message{"credit", json::text_of(change.value, "customer"), "check",
                               json::Value::string(change.key)};
    if (self_.settings().find("calls") == nullptr) return must(self_.command_to_send(message));
    Result<json::Value> reply = self_.call(message);
    if (!reply && reply.error().code == Errc::conflict &&
        flag_at(self_.settings(), "stores_refusals"))
      reply = json::Value::string("refused");
    return record::single(record::put_action("replies", change.key, must(reply)));
  }

  Self& self_;
};

class DurableActorsTest : public ::testing::Test {
 protected:
  DurableActorsTest() {
    for (const char* name : {"orders", "replies"}) sandbox.declare(name);
  }
  void order(const std::string& key, const std::string& customer = "Acme") {
    sandbox.put("orders", key, R"({"customer":")" + customer + R"("})");
  }
  std::vector<std::string> received() {
    std::vector<std::string> orders;
    for (const ActorMessage& message : sandbox.messages_for("credit", "Acme"))
      orders.push_back(message.body.text());
    return orders;
  }

  Sandbox sandbox;
};

TEST_F(DurableActorsTest, MessagesAreSentOnceAndInOrderAcrossARestart) {
  sandbox.fake_actors("credit");
  sandbox.start<Forwarder>();
  for (const char* key : {"C", "A", "B"}) order(key);
  sandbox.run();
  order("0");
  sandbox.start<Forwarder>();
  EXPECT_THAT(received(), ElementsAre("C", "A", "B", "0"));
  record::scan_rows(sandbox.view(), "hub-mail-credit", "", [](auto name, const json::Value& row) {
    EXPECT_TRUE(cluster::mail::is_sent(name));
    EXPECT_EQ(json::to_text(*row.find("caller")), R"({"kind":"service","name":"test"})");
    return true;
  });
}

TEST_F(DurableActorsTest, AMessageWaitsForItsKindAndAnInvalidOneBecomesADeadLetter) {
  sandbox.start<Forwarder>();
  order("A");
  sandbox.run(Millis{10'000});
  EXPECT_THAT(sandbox.problem(), HasSubstr("credit"));
  sandbox.fake_actors("credit");
  order("B", "");
  sandbox.run(Millis{10'000});
  EXPECT_THAT(received(), ElementsAre("A"));
  ASSERT_EQ(sandbox.dead_letters().size(), 1U);
  EXPECT_EQ(sandbox.dead_letters()[0].change.key, "B");
}

TEST_F(DurableActorsTest, ACallIsRepeatedUntilItsKindRunsButARefusalIsFinal) {
  sandbox.start<Forwarder>(R"({"calls": true})");
  order("A");
  order("B", "Bankrupt");
  sandbox.run(Millis{120'000});
  EXPECT_THAT(sandbox.problem(), HasSubstr("the actor kind 'credit' did not take the call"));
  EXPECT_TRUE(sandbox.dead_letters().empty());
  sandbox.fake_actors("credit", [](const ActorMessage& call) -> Result<json::Value> {
    if (call.key == "Bankrupt") return fail(Errc::conflict, "no credit");
    return json::Value::string(call.method + " " + call.body.text());
  });
  sandbox.run(Millis{60'000});
  EXPECT_EQ(sandbox.get("replies", "A"), R"("check A")");
  ASSERT_EQ(sandbox.dead_letters().size(), 1U);
  EXPECT_THAT(sandbox.dead_letters()[0].error, HasSubstr("no credit"));
}

TEST_F(DurableActorsTest, AFailureOfTheActorIsNoRefusal) {
  bool is_fixed = false;
  sandbox.fake_actors("credit", [&is_fixed](const ActorMessage& call) -> Result<json::Value> {
    if (call.key == "Bankrupt") return fail(Errc::conflict, "no credit");
    if (!is_fixed) return fail(Errc::internal, "KeyError");
    return json::Value::string("granted");
  });
  sandbox.start<Forwarder>(R"({"calls": true, "stores_refusals": true})");
  order("A");
  order("B", "Bankrupt");
  sandbox.run(Millis{10'000});
  EXPECT_EQ(sandbox.get("replies", "B"), R"("refused")");
  ASSERT_EQ(sandbox.dead_letters().size(), 1U);
  EXPECT_THAT(sandbox.dead_letters()[0].error, HasSubstr("KeyError"));
  is_fixed = true;
  sandbox.retry_dead_letters();
  sandbox.run(Millis{10'000});
  EXPECT_EQ(sandbox.get("replies", "A"), R"("granted")");
}

}  // namespace
}  // namespace mainstay::service
