// Tests single cases of contracts. contract_model_test.cpp tests long sequences.
#include "runtime/integration/hub/inbound/contract_decision.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/integration/hub/inbound/content_hash.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using ContractOutcome = ContractDecision::Outcome;

ContractDecision decision_for(const Contract& contract, const std::string& stored,
                              const std::string& value, const std::string& sequence = "",
                              Recency recency = Recency::delivered) {
  const MappedRecord mapped{MappedRecord::Operation::put, "shipments", "S",
                            json::parse(value).value(), sequence};
  return decide_by_contract({contract, mapped, json::parse(stored).value(), mapped.value, recency});
}

TEST(ContractDecisionTest, FixedLinesAreMatchedByTheirNumbers) {
  const Contract contract{
      Contract::Messages::states, Contract::Newer::arrival, {"/lines/*/shipped"}};
  const auto reason = [&](const std::string& lines) {
    const char* stored =
        R"({"lines":[{"line":"1","shipped":"60"},{"line":"2","shipped":"5"},{"line":"3"}]})";
    return decision_for(contract, stored, R"({"lines":[)" + lines + "]}").reason;
  };
  EXPECT_EQ(reason(R"({"line":"2","shipped":"5"},{"line":"1","shipped":"60.00"})"), "");
  EXPECT_EQ(reason(R"({"line":"1","shipped":"60"},{"line":"2","shipped":"5"},
                      {"line":"3","shipped":"1"},{"line":"4","shipped":"1"})"),
            "");
  EXPECT_THAT(reason(R"({"line":"2","shipped":"60"},{"line":"1","shipped":"5"})"),
              HasSubstr(R"('/lines/0/shipped' of the record 'S' in 'shipments' from "60" to "5")"));
  EXPECT_THAT(reason(R"({"line":"1","shipped":"60"})"), HasSubstr(R"(from "5" to null)"));
}

TEST(ContractDecisionTest, OnlyAPollNeedsNoSequenceToBeNewer) {
  const Contract contract{Contract::Messages::states, Contract::Newer::sequence, {}};
  const auto outcome = [&](const char* sequence, Recency recency, const char* status) {
    return decision_for(contract, R"({"status":"packed","origin":{"sequence":"5"}})",
                        fmt::format(R"({{"status":"{}"}})", status), sequence, recency)
        .outcome;
  };
  EXPECT_EQ(outcome("", Recency::delivered, "shipped"), ContractOutcome::hold);
  EXPECT_EQ(outcome("", Recency::polled, "shipped"), ContractOutcome::apply);
  EXPECT_EQ(outcome("5", Recency::delivered, "picked"), ContractOutcome::outdated);
  EXPECT_EQ(outcome("5", Recency::polled, "picked"), ContractOutcome::apply);
  EXPECT_EQ(outcome("4", Recency::polled, "shipped"), ContractOutcome::outdated);
}

TEST(ContractDecisionTest, TheArrivalOfABackfillProvesNothing) {
  const Contract contract{Contract::Messages::states, Contract::Newer::arrival, {}};
  const char *stored = R"({"status":"shipped"})", *earlier = R"({"status":"picked"})";
  EXPECT_EQ(decision_for(contract, stored, earlier).outcome, ContractOutcome::apply);
  EXPECT_EQ(decision_for(contract, stored, earlier, "", Recency::past).outcome,
            ContractOutcome::outdated);
}

struct DeclaredTypeTest : SourceTest {
  DeclaredTypeTest() {
    cluster.declare("shipments");
    map_to("shipments");
  }
  void map_to(const std::string& collection) {
    map_states(definition, "order",
               R"({"mapping":"in","version":1,"records":[{"collection":")" + collection +
                   R"(","key":{"$const":"S"},"sequence":"/n","value":"/value"}]})");
  }
  void declare(Contract::Messages messages, Contract::Newer newer,
               std::vector<std::string> fixed = {}) {
    definition.source->contracts["order"] = {messages, newer, std::move(fixed)};
  }
  void send(const std::string& version, const std::string& sequence, const std::string& value) {
    give({"S", version, "order", "", "application/json",
          fmt::format(R"({{"n":"{}","value":{}}})", sequence, value)});
    run();
  }
  static std::string shipment(int pieces, const char* order = "A") {
    return fmt::format(R"({{"status":"shipped","order":"{}",
        "lines":[{{"item":"BOLT","unit":"C62","shipped":"{}"}}]}})",
                       order, pieces);
  }
  std::string shipped() { return cluster.text("shipments", "S", "/lines/0/shipped"); }
  void edit(const std::string& collection) {
    json::Value record = cluster.value(collection, "S").value();
    record.set("note", json::Value::string("edited"));
    cluster.put(collection, "S", to_text(record));
  }
  std::vector<Notice> notices() const { return notices_of(cluster.state, "erp"); }
};

TEST_F(DeclaredTypeTest, ASecondPartIsHeldUntilAPersonReplaysIt) {
  declare(Contract::Messages::states, Contract::Newer::sequence, {"/lines/*/shipped"});
  send("1", "1", shipment(60));
  send("2", "2", shipment(40));
  EXPECT_EQ(shipped(), "60");
  EXPECT_EQ(conflicts(), 1u);
  cluster.run(record::single(
      patch_action(hub::letters, "erp/in/S@2", letter_patch(LetterState::replay, time_text({})))));
  run();
  EXPECT_EQ(shipped(), "40");
  EXPECT_EQ(conflicts(), 0u);
  EXPECT_THAT(notices(), IsEmpty());
}

TEST_F(DeclaredTypeTest, ARepetitionOfTheFirstPartDoesNotResolveTheSecond) {
  declare(Contract::Messages::events, Contract::Newer::arrival);
  for (const auto& [version, pieces] : {std::pair{"1", 60}, {"2", 40}, {"3", 60}})
    send(version, "1", shipment(pieces));
  EXPECT_EQ(conflicts(), 1u);
}

TEST_F(DeclaredTypeTest, SequencesOrderMessagesThatShareAnIdAndAVersion) {
  declare(Contract::Messages::states, Contract::Newer::sequence);
  for (const auto& [sequence, pieces] : {std::pair{"1", 10}, {"3", 30}, {"2", 20}})
    send("", sequence, shipment(pieces));
  EXPECT_EQ(shipped(), "30");
  EXPECT_EQ(conflicts(), 0u);
  send("", "3", shipment(31));
  EXPECT_EQ(shipped(), "30");
  EXPECT_EQ(conflicts(), 1u);
}

TEST_F(DeclaredTypeTest, AClockThatWasAheadDoesNotBlockTheRecord) {
  declare(Contract::Messages::states, Contract::Newer::sequence);
  send("1", "2099-01-01T00:00:00Z", shipment(1));
  send("2", time_text(cluster.wall()), shipment(2));
  EXPECT_EQ(shipped(), "2");
}

TEST_F(DeclaredTypeTest, AddingAContractWritesNothingAndKeepsEarlierEdits) {
  send("1", "1", shipment(60));
  // An earlier release stored no hash for a type without a contract.
  json::Value old = cluster.value("shipments", "S").value();
  old.find("origin")->erase("hash");
  cluster.put("shipments", "S", to_text(old));
  const auto before = cluster.value("shipments", "S");
  declare(Contract::Messages::events, Contract::Newer::arrival);
  send("1", "1", shipment(60));
  EXPECT_EQ(counts.duplicates, 1u);
  send("2", "1", shipment(60));
  EXPECT_EQ(cluster.value("shipments", "S"), before);
  edit("shipments");
  send("3", "1", shipment(60));
  EXPECT_EQ(cluster.text("shipments", "S", "/note"), "edited");
  EXPECT_EQ(conflicts(), 0u);
  EXPECT_THAT(notices(), IsEmpty());
}

TEST_F(DeclaredTypeTest, TheHashShowsEditsAndMissesNoDerivableField) {
  map_to("orders");
  declare(Contract::Messages::states, Contract::Newer::sequence);
  const auto order = [](const char* pieces) {
    return fmt::format(R"({{"order":"S","lines":[{{"quantity":"9","shipped":"{}"}}]}})", pieces);
  };
  const auto shows_edit = [this] { return is_edited("orders", *cluster.value("orders", "S")); };
  send("1", "1", order("0"));
  EXPECT_EQ(shows_edit(), false);
  edit("orders");
  send("2", "2", order("0"));
  EXPECT_EQ(shows_edit(), true);
  send("3", "3", order("4"));
  EXPECT_EQ(cluster.text("orders", "S", "/lines/0/shipped"), "4");
  EXPECT_EQ(shows_edit(), false);
}

// The type "order" is polled, and the type "pushed" arrives by webhook.
struct PollAndWebhookTest : DeclaredTypeTest {
  PollAndWebhookTest() {
    use_kind(definition, "http", R"({"poll":[{"type":"order"}],"webhook":{}})");
    map_like_order(definition, "pushed");
  }
  void poll(const char* sequence, const std::string& value) {
    send(state_version(sequence + value), sequence, value);
  }
  void push(const char* sequence, const std::string& value) {
    give({std::to_string(counterpart.messages.size()), "1", "pushed", "", "application/json",
          fmt::format(R"({{"n":"{}","value":{}}})", sequence, value)});
    run();
  }
};

TEST_F(PollAndWebhookTest, ALateWebhookDoesNotReplaceAPolledStateWithItsSequence) {
  poll("7", shipment(5));
  push("7", shipment(1));
  EXPECT_EQ(shipped(), "5");
  poll("7", shipment(6));
  EXPECT_EQ(shipped(), "6");
  push("8", shipment(2));
  EXPECT_EQ(shipped(), "2");
  EXPECT_EQ(cluster.count(hub::letters), 0u);
}

TEST_F(PollAndWebhookTest, APollThatOnlyConfirmsAStateProtectsItToo) {
  push("7", shipment(4));
  push("7", shipment(5));
  EXPECT_EQ(shipped(), "5");
  poll("7", shipment(5));
  push("7", shipment(1));
  EXPECT_EQ(shipped(), "5");
}

TEST_F(PollAndWebhookTest, AWebhookMayAdvanceThePolledStatus) {
  poll("7", R"({"status":"picked"})");
  push("7", shipment(1));
  EXPECT_EQ(shipped(), "1");
}

TEST_F(DeclaredTypeTest, AStoredNoticeOfAnUnknownKindIsListedAndCanBeDismissed) {
  const Notice old{"replaced_document", "S", "a message has replaced 60 with 40"};
  cluster.run(record::single(notice_changes(cluster.state, "erp", {old}).at(0)));
  EXPECT_THAT(notices(), testing::ElementsAre(old));
  cluster.run(record::single(dismiss_notice("erp", "replaced_document/S", old)));
  EXPECT_THAT(notices(), IsEmpty());
}

}  // namespace
}  // namespace mainstay::integration
