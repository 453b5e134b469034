#include "runtime/integration/hub/letters/letter_replay.hpp"

#include <gtest/gtest.h>

#include "runtime/integration/hub/commands.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::integration {
namespace {

TEST_F(LaneTest, ManyReplayedLettersAreLostNowhere) {
  bool refuse = true;
  counterpart.answer = [&](const Effect& effect) {
    if (refuse) return EffectResult::failed(Verdict::refused, "no");
    counterpart.effects.push_back(effect.key);
    return EffectResult::done();
  };
  for (int i = 0; i < 250; ++i) order("A-" + std::to_string(i), std::string(20'000, 'x'));
  run();
  ASSERT_EQ(cluster.count(hub::letters), 250u);
  CommandRow command;
  command.adapter = "erp", command.id = "all", command.command = "replay";
  command.at = time_text(cluster.wall() + Millis{1});
  cluster.put(hub::commands, "erp/all", json::to_text(to_value(command)));
  cluster.advance(Millis{1'000});
  for (Step step = Step::worked; step == Step::worked;) {
    const auto next = find_command(cluster.state, epoch, {"replay"});
    step = next ? replay_letters(cluster, epoch, *next).value() : Step::idle;
  }
  EXPECT_EQ(cluster.text(hub::commands, "erp/all", "/progress/released"), "250");
  refuse = false;
  run(Millis{60'000});
  EXPECT_EQ(counterpart.effects.size(), 250u);
  std::size_t resolved = 0;
  cluster.state.scan_records(hub::letters, "", "", [&](std::string_view, const auto& record) {
    const auto row = letter_row(json::parse(record.value.view()).value()).value();
    resolved += row.state == LetterState::resolved ? 1 : 0;
    return true;
  });
  EXPECT_EQ(resolved, 250u);
}

}  // namespace
}  // namespace mainstay::integration
