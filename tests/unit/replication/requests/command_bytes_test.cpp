#include "runtime/replication/requests/command_bytes.hpp"

#include <string>

#include <gtest/gtest.h>

namespace mainstay::requests {
namespace {

TEST(CommandBytes, EverythingThatAClientSendsCounts) {
  const std::string text(1'000, 'x');
  record::Command command;
  std::size_t before = bytes_of(command);
  const auto grows = [&] {
    const std::size_t more = bytes_of(command) - before;
    before += more;
    return more >= text.size();
  };
  command.operation = text;
  EXPECT_TRUE(grows());
  command.actions.push_back({record::ActionKind::put, "orders", "key", Bytes{text}});
  EXPECT_TRUE(grows());
  command.actions.push_back({record::ActionKind::remove, "orders", text, {}});
  EXPECT_TRUE(grows());
  command.checks.emplace_back().key = text;
  EXPECT_TRUE(grows());
  command.checks.emplace_back().condition.fields.emplace_back().pointer = text;
  EXPECT_TRUE(grows());
  command.checks.emplace_back().condition.version_is_not.resize(200);
  EXPECT_TRUE(grows());
  command.balances.emplace_back().dimensions.emplace_back("item", text);
  EXPECT_TRUE(grows());
}

}  // namespace
}  // namespace mainstay::requests
