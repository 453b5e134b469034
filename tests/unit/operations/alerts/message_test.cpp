#include "runtime/operations/alerts/message.hpp"

#include <algorithm>
#include <set>

#include <gmock/gmock.h>

#include "runtime/base/random.hpp"
#include "runtime/operations/alerts/formats.hpp"

namespace mainstay::alerts {
namespace {

using ::testing::HasSubstr;

Channel channel_of(ChannelKind kind) {
  Channel channel;
  channel.kind = kind;
  channel.from = "a@example.org";
  channel.to = {"b@example.org"};
  return channel;
}

TEST(AlertMessage, EveryFindingOfANodeHasChineseWording) {
  const std::set<std::string_view> only_in_the_tool{"nobody-answers",    "token-refused",
                                                    "node-not-trusted",  "token-missing",
                                                    "permission-denied", "time-differs"};
  for (const doctor::Condition* condition : doctor::catalogue())
    EXPECT_TRUE(only_in_the_tool.contains(condition->name) ||
                std::ranges::count(chinese_findings(), condition->name, &ChineseFinding::code) == 1)
        << "add " << condition->name << " to clients/console/src/pages/overview/chinese.ts";
}

TEST(AlertMessage, ChineseParametersHaveUnits) {
  doctor::Problem problem;
  problem.code = "disk-forecast";
  problem.params = to_json(doctor::Params{{"node", 2}, {"seconds", 36'000}, {"free_bytes", 2'048}});
  EXPECT_EQ(summary_of(problem, true),
            "按当前速度，节点 2 的磁盘将在 10 小时后写满，目前剩余 2.0 KiB");
}

TEST(AlertMessage, TheRunbookIsTheProcedureInTheLanguageOfTheMessage) {
  doctor::Problem problem;
  problem.code = "no-leader";
  problem.params = to_json(doctor::Params{});
  Message message;
  EXPECT_EQ(runbook_link(message, problem), "docs/troubleshooting.md#the-cluster-has-no-leader");
  message.chinese = true;
  EXPECT_EQ(runbook_link(message, problem), "docs/zh-CN/troubleshooting.md#集群没有-leader");
  message.console_url = "https://plant.example";
  EXPECT_EQ(runbook_link(message, problem),
            "https://plant.example/#/manual/troubleshooting/the-cluster-has-no-leader");
}

Message odd_message(Random& random) {
  const std::vector<std::string> pieces{"\r\nBcc: c", "<at user_id=\"all\">",
                                        "<@all>",     "仓库",
                                        "[a](b)",     "\xff",
                                        "\"\\",       "{token}",
                                        "=?",         "\n.\n"};
  Message message{"plant\r\nBcc: c", NodeId{1}, "", random.between(0, 1) == 1, {}, {}};
  for (auto count = random.between(1, 25); count > 0; --count) {
    std::string text;
    for (auto length = random.between(1, 60); length > 0; --length)
      text += pieces[random.between(0, pieces.size() - 1)];
    const doctor::Problem problem{"token-expired",
                                  doctor::Severity::warning,
                                  text,
                                  to_json(doctor::Params{{"token", text}}),
                                  "",
                                  text,
                                  "",
                                  text,
                                  ""};
    message.notices.push_back({{}, "id", summary_of(problem, message.chinese), problem});
  }
  return message;
}

TEST(AlertMessage, UsersTextStaysTextAndFitsEachService) {
  SeededRandom random{1};
  for (int round = 0; round < 20; ++round) {
    const Message message = odd_message(random);
    for (const auto kind : {ChannelKind::dingtalk, ChannelKind::wecom, ChannelKind::feishu}) {
      const std::string body = request_of(channel_of(kind), message).body;
      EXPECT_LT(body.size(), 20'000U);
      const json::Value document = json::parse(body).value();
      const std::string text =
          find(document, kind == ChannelKind::feishu ? "/content/text" : "/text/content")->text();
      EXPECT_TRUE(kind != ChannelKind::wecom || text.size() <= 2'048) << text.size();
      EXPECT_THAT(text, ::testing::Not(::testing::ContainsRegex("<|@|]\\(|\nBcc")));
      EXPECT_THAT(text, HasSubstr("1970-01-01T00:00:00Z"));
    }
    const std::string mail = mail_of(channel_of(ChannelKind::email), message);
    EXPECT_EQ(mail.find("\nBcc"), std::string::npos);
    EXPECT_TRUE(std::ranges::all_of(mail, [](unsigned char c) { return c < 0x80; }));
  }
}

TEST(AlertMessage, OnlyAChatServicesOwnConfirmationCounts) {
  const Channel wecom = channel_of(ChannelKind::wecom), feishu = channel_of(ChannelKind::feishu);
  EXPECT_EQ(rejection_in(wecom, 200, R"({"errcode":0})"), "");
  EXPECT_EQ(rejection_in(feishu, 200, R"({"StatusCode":0})"), "");
  EXPECT_EQ(rejection_in(channel_of(ChannelKind::webhook), 204, ""), "");
  EXPECT_THAT(rejection_in(wecom, 200, R"({"errcode":-1,"errmsg":"busy"})"), HasSubstr("-1: busy"));
  EXPECT_THAT(rejection_in(feishu, 429, R"({"code":11232,"msg":"m"})"), HasSubstr("11232: m"));
  EXPECT_THAT(rejection_in(wecom, 200, "<html>Sign in"), HasSubstr("no result code"));
  EXPECT_THAT(rejection_in(channel_of(ChannelKind::webhook), 302, ""), HasSubstr("302"));
}

}  // namespace
}  // namespace mainstay::alerts
