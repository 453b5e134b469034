// Tests deleting, purging and restoring durable actors. These commands must handle an actor's
// timers and messages as well as its record.
#include <gmock/gmock.h>

#include "runtime/api/undone_turns.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

namespace mail = cluster::mail;
using http::Method;
using testing::HasSubstr;

class ActorDeletionTest : public testing::Test, protected ApiFixture {
 protected:
  ActorDeletionTest() {
    backend.cluster_view.cluster_version = 5;
    backend.declare("order", R"({"conflict":"home_region"})");
    backend.declare("notes");
    backend.declare("stock", R"({"kind":"ledger","ledger":{"dimensions":["at"]}})");
    for (const char* kind : {"order", "credit"})
      backend.declare(mail::collection_of(kind), mail::declaration);
  }

  static record::Action stored(const char* kind, const mail::Row& row) {
    return {record::ActionKind::put, mail::collection_of(kind), row.name, Bytes{to_text(row)}};
  }
  static record::Action timer(const std::string& key, const std::string& name = "expire") {
    return stored("order", {mail::timer_name(key, name), mail::timer_queue(key, 1)});
  }
  static record::Action request(const char* kind, const char* key, const char* sender) {
    return stored(kind, {.name = mail::message_name(key, sender),
                         .queue = mail::message_queue(key, {}),
                         .sender = sender,
                         .reply_to = "done"});
  }
  static record::Action receipt(const char* reply) {
    return stored("order",
                  mail::receipt_of({.name = mail::call_name("A", "1"), .hash = "h"}, reply, 1));
  }
  record::Revision turn(const std::string& key, std::vector<record::Action> effects = {}) {
    record::Command command;
    command.operation = backend.make_operation_id();
    command.author = Bytes{mail::caller_for("order")};
    command.actions = std::move(effects);
    command.actions.push_back(
        record::put_action("order", key, json::Value::string(command.operation)));
    const record::Outcome outcome = backend.apply(std::move(command));
    EXPECT_FALSE(outcome.refused) << outcome.detail;
    return outcome.revision;
  }
  std::uint64_t live(const char* collection) {
    return backend.state->find_collection(collection).value().live;
  }
  void remove(const std::string& target) {
    for (int pages = 0; body_of(ask(Method::remove, target)).at("more").as_bool(); ++pages)
      ASSERT_LT(pages, 9);
  }
  void purge_all(const std::string& more = "") {
    const std::string target = "/v1/collections/order/purge";
    for (int pages = 0; pages < 9; ++pages) {
      std::string body = R"({"before":"2099-01-01T00:00:00Z")" + more;
      const auto parts = items_of(ask(Method::post, target, body + "}"), "parts");
      if (parts.empty()) return;
      body += R"(,"archived":")" + tls::sha256_hex(parts.at(0).at("lines").as_string().c_str());
      ASSERT_EQ(text_of(ask(Method::post, target, body + "\"}"), "detail"), "");
    }
  }
  std::string objection(record::Revision revision, const std::string& more = "") {
    return text_of(ask(Method::post, "/v1/collections/order/records/A/restore?dry_run=true",
                       R"({"revision":)" + std::to_string(revision) + more + "}"),
                   "detail");
  }
};

TEST_F(ActorDeletionTest, AnActorLosesItsMailButKeepsItsReceipts) {
  turn("A", {receipt("1"), request("credit", "C", "order/A"), request("order", "A", "credit/D"),
             request("order", "A", "order/A")});
  for (int number = 0; number < 300; ++number) turn("A", {timer("A", std::to_string(number))});
  turn("AB", {timer("AB")});
  EXPECT_EQ(body_of(ask(Method::remove, "/v1/actors/order/A?dry_run=true")).at("timers"), 300);
  remove("/v1/actors/order/A");
  EXPECT_EQ(live("order"), 1);
  EXPECT_EQ(live("hub-mail-order"), 2);
  EXPECT_TRUE(mail::find(*backend.state, "order", mail::call_name("A", "1")));
  EXPECT_EQ(
      mail::find(*backend.state, "credit", mail::message_name("C", "order/A")).value().reply_to,
      "");
  EXPECT_THAT(std::string{ask(Method::get, "/v1/actors/credit/D").body.view()},
              HasSubstr("has deleted the actor"));
}

TEST_F(ActorDeletionTest, AKindGoesCompletelyButAPlainCollectionIsNoKind) {
  for (int key = 0; key < 300; ++key) turn(std::to_string(key), {timer(std::to_string(key))});
  turn("A", {receipt("1"), request("order", "B", "order/A")});
  remove("/v1/actors/order");
  EXPECT_EQ(live("order"), 0);
  EXPECT_FALSE(backend.state->find_collection("hub-mail-order"));
  EXPECT_EQ(ask(Method::remove, "/v1/actors/notes").status, 404);
}

TEST_F(ActorDeletionTest, APurgeLeavesNothingThatRevivesAnActor) {
  for (int key = 0; key < 200; ++key) turn(std::to_string(key), {timer(std::to_string(key))});
  turn("A", {request("order", "B", "order/A")});
  turn("B", {request("order", "A", "order/B")});
  purge_all();
  EXPECT_EQ(live("order"), 2) << "an actor with open mail stays unless it is named";
  for (const char* key : {R"(,"key":"A")", R"(,"key":"B")"}) purge_all(key);
  EXPECT_EQ(live("order"), 0);
  EXPECT_EQ(live("hub-mail-order"), 0);
}

TEST_F(ActorDeletionTest, ARestoreIsRefusedOnlyForTimersMessagesAndOtherWrites) {
  const auto entry = json::parse(R"({"quantity":"1","from":{"at":"X"},"to":{"at":"Y"}})").value();
  for (const auto& [effect, name] :
       {std::pair{timer("A"), "had timers,"},
        {request("credit", "C", "order/A"), "had messages,"},
        {record::put_action("notes", "n", entry), "had writes to other records,"},
        {record::post_action("stock", "E", entry), "had ledger entries,"}}) {
    const record::Revision before = turn("A");
    turn("A", {receipt("1")});
    turn("B", {timer("B")});
    EXPECT_EQ(objection(before), "");
    turn("A", {effect});
    turn("A");
    EXPECT_THAT(objection(before), HasSubstr(name));
    EXPECT_EQ(objection(before, R"(,"state_only":true)"), "");
  }
}

TEST_F(ActorDeletionTest, AnErasedReceiptStillStandsForItsCall) {
  turn("A", {receipt(R"({"phone":"5550100"})")});
  EXPECT_EQ(items_of(ask(Method::post, "/v1/erase", R"({"text":"5550100"})"), "matches")
                .at(0)
                .at("erased"),
            true);
  const mail::Row row = mail::find(*backend.state, "order", mail::call_name("A", "1")).value();
  EXPECT_EQ(row.body, "null");
  EXPECT_EQ(row.hash, "h");
}

TEST_F(ActorDeletionTest, AKindWithoutAPlacementIsListedWhileItsMailWaits) {
  turn("A", {request("credit", "C", "order/A")});
  const auto listed = items_of(ask(Method::get, "/v1/services"), "services");
  ASSERT_EQ(listed.size(), 1U);
  EXPECT_EQ(listed[0].at("service"), "credit");
  EXPECT_EQ(listed[0].at("state"), "not defined");
}

TEST_F(ActorDeletionTest, ALetterIsSupersededUnlessTheNewestChangeHasFailedToo) {
  backend.declare("hub-services");
  turn("A", {record::put_action("hub-services", "order", json::Value::object()),
             record::put_action("notes", "n", json::Value::number(2))});
  const auto fail_at = [this](std::uint64_t millis, const char* body) {
    turn("A", {stored("order", mail::dead_letter_of({.name = mail::message_name("A", body),
                                                     .method = "note",
                                                     .body = body,
                                                     .sender = "notes/n",
                                                     .sent_millis = millis},
                                                    millis))});
    return std::string{ask(Method::get, "/v1/services/order/letters").body.view()};
  };
  const std::uint64_t written = backend.state->find_record("notes", "n").value().stamp.millis;
  EXPECT_THAT(fail_at(written - 1, "1"), HasSubstr("superseded"));
  EXPECT_THAT(fail_at(written, "2"), testing::Not(HasSubstr("superseded")));
}

TEST_F(ActorDeletionTest, TheLetterOfAFormerActorIsNotSupersededByItsOwnChange) {
  backend.declare("hub-services");
  const record::Revision moved =
      turn("A", {record::put_action("hub-services", "order", json::Value::object()),
                 record::put_action("notes", "n", json::Value::number(2))});
  const std::uint64_t millis = backend.state->find_record("notes", "n").value().stamp.millis;
  const mail::Row deletion{.name = mail::message_name("A", "1"),
                           .queue = mail::message_queue("A", {millis, moved, 1}),
                           .method = "note",
                           .body = "1",
                           .sender = "notes/n",
                           .sent_millis = millis};
  turn("A", {stored("order", mail::dead_letter_of(deletion, millis))});
  const auto letters = [this] {
    return std::string{ask(Method::get, "/v1/services/order/letters").body.view()};
  };
  EXPECT_THAT(letters(), testing::Not(HasSubstr("superseded")));
  turn("A", {record::put_action("notes", "n", json::Value::number(3))});
  EXPECT_THAT(letters(), HasSubstr("superseded"));
}

TEST_F(ActorDeletionTest, ALetterStaysOvertakenWhenTheMarkedOneIsDiscarded) {
  backend.declare("hub-services");
  const mail::Row first =
      mail::dead_letter_of({.name = mail::call_name("A", "1"), .method = "hold"}, 1);
  const mail::Row marked = mail::dead_letter_of(
      {.name = mail::call_name("A", "2"), .method = "hold", .is_overtaken = true}, 2);
  turn("A", {record::put_action("hub-services", "order", json::Value::object()),
             stored("order", first), stored("order", marked)});
  ask(Method::post, "/v1/services/order/letters/" + letter_id(marked) + "/discard");
  const auto left = items_of(ask(Method::get, "/v1/services/order/letters"), "letters");
  ASSERT_EQ(left.size(), 1U);
  EXPECT_EQ(left[0].at("overtaken"), true);
}

TEST_F(ActorDeletionTest, APurgeCountsTimersAndKeepsWhatFollowersStillNeed) {
  backend.declare("hub-service-positions");
  turn("7", {record::put_action("hub-service-positions", "order",
                                json::parse(R"({"loaded":["notes add /to"]})").value()),
             record::put_action("notes", "n", json::parse(R"({"to":7.0})").value())});
  turn("B",
       {stored("credit", mail::dead_letter_of(
                             {.name = mail::message_name("C", "1"), .sender = "order/B"}, 1))});
  turn("C", {timer("C")});
  const auto plan = ask(Method::post, "/v1/collections/order/purge",
                        R"({"before":"2099-01-01T00:00:00Z","dry_run":true})");
  EXPECT_EQ(body_of(plan).at("timers"), 1);
  purge_all();
  EXPECT_EQ(live("order"), 2);
  EXPECT_EQ(body_of(ask(Method::remove, "/v1/actors/order/7?dry_run=true")).at("awaits_change"),
            true);
  // From here on, no node defines the actor kind.
  backend.declare(placement::services.nodes);
  turn("7", {record::put_action(placement::services.nodes, "1",
                                to_value(placement::services, placement::Node{}))});
  purge_all();
  EXPECT_EQ(live("order"), 1);
}

TEST_F(ActorDeletionTest, AnOldDeletionMayHaveTakenTimers) {
  const record::Revision before = turn("A");
  remove("/v1/actors/order/A");
  EXPECT_EQ(objection_to_restore(*backend.state, "order", "A", before), "");
  record::Counters counters = backend.state->counters();
  counters.floor = counters.revision;
  backend.state->set_counters(counters);
  EXPECT_THAT(objection_to_restore(*backend.state, "order", "A", before), HasSubstr("timers"));
}

}  // namespace
}  // namespace mainstay::api
