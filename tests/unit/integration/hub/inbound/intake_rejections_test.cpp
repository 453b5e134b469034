// Tests the dead letters of a sender that learns of its rejections and submits messages again.
#include <gmock/gmock.h>

#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

struct ResubmissionTest : SourceTest {
  ResubmissionTest() {
    definition.capabilities.other_messages.takes_rejections = true;
    require("/state");
  }

  void require(const std::string& field) {
    map_states(definition, "order",
               R"({"mapping":"m","version":1,"records":[{"collection":"orders","key":"/id",
                   "value":{"state":{"required":true,"$path":")" +
                   field + R"("}}}]})");
  }
  void submit(const RawMessage& row) {
    give(row);
    run();
  }
  static RawMessage row_with(const std::string& body) {
    return {"order/A", state_version(body), "order", "", "application/json", body};
  }
  std::string outcome(const RawMessage& row) const {
    const auto rejection = rejection_of(cluster.state, "erp", row);
    if (!rejection) return "none";
    return rejection->is_resolved ? "resolved" : rejection->reason;
  }

  const RawMessage wrong = row_with(R"({"id":"A"})");
  const RawMessage corrected = row_with(R"({"id":"A","state":"open"})");
};

TEST_F(ResubmissionTest, ACorrectionTakesThePlaceOfTheRejectedMessageEvenInStrictOrder) {
  definition.source->order = SubjectOrder::strict;
  submit(wrong);
  EXPECT_THAT(outcome(wrong), testing::HasSubstr("state"));
  submit(corrected);
  EXPECT_EQ(state_of("A"), "open");
  EXPECT_EQ(outcome(wrong), "resolved");
  EXPECT_EQ(outcome(corrected), "none");
}

TEST_F(ResubmissionTest, AnUnchangedMessageIsTriedAgainUntilItIsAccepted) {
  submit(wrong);
  submit(wrong);
  EXPECT_EQ(counts.parked, 1U);
  require("/id");
  submit(wrong);
  EXPECT_EQ(state_of("A"), "A");
  EXPECT_EQ(outcome(wrong), "resolved");
  submit(wrong);
  EXPECT_EQ(counts.duplicates, 1U);
}

TEST_F(ResubmissionTest, ADiscardedMessageStaysRejectedUntilItIsAccepted) {
  submit(wrong);
  std::string id;
  scan_rows(cluster.state, hub::letters, "erp/", [&id](std::string_view key, const json::Value&) {
    id = key.substr(std::string_view{"erp/"}.size());
    return false;
  });
  cluster.run(discard_letter(cluster.state, {"erp", id}, "ann", "now").value());
  EXPECT_THAT(outcome(wrong), testing::HasSubstr("state"));
  require("/id");
  submit(wrong);
  EXPECT_EQ(outcome(wrong), "resolved");
}

TEST_F(ResubmissionTest, ForAnyOtherSenderARepetitionIsADuplicate) {
  definition.capabilities.other_messages.takes_rejections = false;
  submit(wrong);
  require("/id");
  submit(wrong);
  EXPECT_EQ(counts.duplicates, 1U);
  EXPECT_EQ(state_of("A"), "");
}

}  // namespace
}  // namespace mainstay::integration
