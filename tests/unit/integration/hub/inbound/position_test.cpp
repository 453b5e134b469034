#include "runtime/integration/hub/inbound/position.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

// An adapter whose every fetch fails with the given error code.
class FailingTrial final : public ExtendedAdapter {
 public:
  explicit FailingTrial(Errc code) : code_{code} {}
  AdapterTraits traits() const override { return {}; }
  Result<Page> fetch(const std::string&, std::size_t) override { return fail(code_, "no good"); }
  Result<std::vector<json::Value>> decode(const RawMessage&) override { return fail(code_, ""); }

 private:
  Errc code_;
};

struct PositionTest : SourceTest {
  PositionTest() {
    for (int i = 0; i < 3; ++i) give(order_message("A-" + std::to_string(i), "1"));
  }
  Step set(const std::string& position, ExtendedAdapter& trial) {
    CommandRow command;
    command.adapter = "erp", command.id = "p", command.command = position_command;
    command.arguments = json::Value::object({{"position", json::Value::string(position)}});
    return change_position(cluster, epoch, command, trial).value();
  }
  Step set(const std::string& position) {
    LabAdapter trial{counterpart, executioner};
    return set(position, trial);
  }
  std::string saved() { return saved_position(cluster.state, "erp").position; }
};

TEST_F(PositionTest, AResetReadsEverythingAgainAndDuplicatesAreDropped) {
  run();
  set("");
  EXPECT_EQ(cluster.text(hub::commands, "erp/p", "/progress/previous"), "3");
  run();
  EXPECT_EQ(counts.duplicates, 3U);
  EXPECT_EQ(saved(), "3");
  EXPECT_FALSE(saved_position(cluster.state, "erp").set_by);
}

TEST_F(PositionTest, APositionThatAnOperatorSetIsNotAcknowledged) {
  set("3");
  run();
  EXPECT_EQ(counterpart.asked_from, "3");
  EXPECT_EQ(counterpart.acknowledged, "");
  EXPECT_EQ(cluster.count("orders"), 0U);
}

TEST_F(PositionTest, ARejectedPositionChangesNothing) {
  run();
  FailingTrial rejects{Errc::invalid_argument};
  set("x", rejects);
  EXPECT_EQ(saved(), "3");
  EXPECT_EQ(cluster.text(hub::commands, "erp/p", "/state"), "failed");
  EXPECT_THAT(cluster.text(hub::commands, "erp/p", "/detail"), testing::HasSubstr("no good"));
  set("", rejects);
  EXPECT_EQ(saved(), "") << "a reset is always possible";
  FailingTrial is_down{Errc::unavailable};
  set("2", is_down);
  EXPECT_EQ(saved(), "2");
}

TEST_F(PositionTest, AReplacedWorkerCannotChangeIt) {
  run();
  cluster.begin("erp");
  EXPECT_EQ(set("1"), Step::ended);
  EXPECT_EQ(saved(), "3");
}

TEST_F(PositionTest, AnExtensionIsHiddenFromOlderReleasesAndCannotBeSet) {
  const record::Action put = put_position("erp", {"2#extension:server-7", "now", {}});
  cluster.put(hub::positions, put.key, std::string{put.value.view()});
  EXPECT_EQ(cluster.text(hub::positions, "erp/source", "/position"), "2");
  EXPECT_EQ(saved(), "2#extension:server-7");
  set("1#extension:server-7");
  EXPECT_EQ(saved(), "1");
}

}  // namespace
}  // namespace mainstay::integration
