#include "runtime/doctor/collect.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <regex>

#include <gmock/gmock.h>

namespace mainstay::doctor {
namespace {

TEST(CollectStoredState, FollowsPagesAndNotesWhatItCannotRead) {
  Evidence evidence;
  collect_stored_state(
      [](const std::string& target) -> Result<json::Value> {
        if (target.starts_with("/v1/backups")) return fail(Errc::forbidden, "no");
        if (!target.starts_with("/v1/services")) return fail(Errc::not_found, "an old release");
        return json::parse(target.ends_with("&after=a")
                               ? R"({"services":[{"service":"b"}],"next":null})"
                               : R"({"services":[{"service":"a"}],"next":"a"})");
      },
      evidence);
  EXPECT_EQ(evidence.services.size(), 2U);
  ASSERT_EQ(evidence.unseen.size(), 1U);
  EXPECT_TRUE(evidence.unseen[0].forbidden);
  EXPECT_FALSE(evidence.reported) << "an unread list proves no service missing";
}

// A metric that is not exchanged would read as 0, and its condition would never be found by a node.
TEST(SamplesForConditions, IncludeEveryMetricThatAConditionNames) {
  const auto is_sent = [](std::string_view name) {
    return std::ranges::count(metrics_for_conditions(), name) != 0;
  };
  const std::regex metric{"\"(mainstay_\\w+)"};
  std::size_t found = 0;
  for (const auto& file : std::filesystem::directory_iterator{"runtime/doctor"}) {
    if (file.path().extension() != ".cpp") continue;
    std::ifstream source{file.path()};
    std::smatch match;
    for (std::string line; std::getline(source, line);) {
      if (!std::regex_search(line, match, metric)) continue;
      const std::string name = match[1];
      if (line.find(name + " ") != std::string::npos) continue;  // It is part of a sentence.
      ++found;
      EXPECT_TRUE(is_sent(name) || is_sent(name + "_sum")) << name;
    }
  }
  EXPECT_GT(found, 30U);
  EXPECT_FALSE(is_sent("mainstay_revision"));
}

}  // namespace
}  // namespace mainstay::doctor
