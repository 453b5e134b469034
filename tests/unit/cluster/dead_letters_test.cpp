#include "runtime/cluster/dead_letters.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/cluster/mail.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::cluster::dead_letters {
namespace {

struct DeadLettersTest : testing::Test {
  std::optional<Errc> refusal_of(record::Command command) {
    command.operation = node.make_operation_id();
    return node.apply(std::move(command)).refused;
  }
  void store(const std::string& service, record::Revision revision, std::uint64_t position,
             const json::Value& value = {}) {
    Letter letter;
    letter.service = service;
    letter.change = {"orders", "A", 2, false, value, value, revision, position, clock.wall()};
    for (const record::Command& command : creation(*node.state, letter))
      ASSERT_FALSE(refusal_of(command));
  }
  std::vector<std::string> ids_after(const std::string& after) {
    std::vector<std::string> ids;
    scan(*node.state, "a", after, [&ids](const Letter& letter) {
      ids.push_back(letter.id());
      return true;
    });
    return ids;
  }

  api::ManualClock clock;
  api::FakeBackend node{clock};
};

TEST_F(DeadLettersTest, AreListedByServiceInTheOrderOfTheirChanges) {
  store("a", 100, 0);
  store("a", 99, 10);
  store("a", 99, 2);
  store("a-b", 1, 0);
  EXPECT_THAT(ids_after(""), testing::ElementsAre("99-2", "99-10", "100-0"));
  EXPECT_THAT(ids_after("99-10"), testing::ElementsAre("100-0"));
  EXPECT_EQ(count(*node.state, "a"), 3U);
  for (const char* id : {"", "-", "99", "099-2", "99-2-", "1-0", "x"})
    EXPECT_FALSE(find(*node.state, "a", id)) << id;
}

TEST_F(DeadLettersTest, KeepValuesOfAnySizeAndDepthAndLeaveNothingBehind) {
  const std::string deep(json::depth_max, '['), end(json::depth_max, ']');
  const json::Value value =
      json::parse(deep + '"' + std::string(limits::record_value_bytes_max - 100, 'x') + '"' + end)
          .value();
  store("a", 7, 0, value);
  const Letter letter = with_values(*node.state, find(*node.state, "a", "7-0").value());
  EXPECT_TRUE(letter.change.value == value && letter.change.previous == value);
  EXPECT_EQ(letter.change.time, clock.wall());
  ASSERT_FALSE(refusal_of(removal(*node.state, letter)));
  EXPECT_EQ(node.state->find_collection(collection)->live, 0U);
  EXPECT_EQ(refusal_of(retry(letter)), Errc::precondition_failed) << "it does not come back";
}

TEST(MailLetter, ATimeThatIsTooLateDoesNotOverflow) {
  const json::Value shown = mail::letter_value("order", {.name = "", .queue = "d/99999999999999"});
  EXPECT_EQ(shown.find("failed_at")->text(), "2262-04-11T23:47:16.854Z");
}

}  // namespace
}  // namespace mainstay::cluster::dead_letters
