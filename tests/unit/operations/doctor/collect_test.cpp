#include "runtime/operations/doctor/collect.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <regex>

#include <gmock/gmock.h>

#include "runtime/base/json_members.hpp"
#include "runtime/operations/doctor/findings.hpp"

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

// Returns the names of the findings. Each is followed by "?" for an early warning, which leaves the
// doctor's exit code at 0, and otherwise by "!".
std::string verdicts_of(const Evidence& evidence, std::span<const Condition> table) {
  std::string verdicts;
  for (const Condition& condition : table)
    for (const Finding& finding : find_problems(evidence, {&condition}))
      verdicts.append(condition.name)
          .append(flag_at(to_json(finding.params), "early_warning") ? "?" : "!");
  return verdicts;
}

TEST(CollectStoredState, TheAgeOfCopiedRowsBlamesNoAdapter) {
  for (const std::string state : {"running", "standby", "unknown"}) {
    Evidence evidence;
    evidence.now = WallTime{} + std::chrono::days{3};
    collect_stored_state(
        [&state](const std::string&) {
          return json::parse(R"({"adapters":[{"adapter":"erp","state":")" + state + R"(",
            "out":{"pending":1,"oldest_pending":"1970-01-02T00:00:00Z"}}],
            "reconciliations":[{"every_ms":1000,"last_run":"1970-01-02T00:00:00Z"}]})");
        },
        evidence);
    EXPECT_EQ(verdicts_of(evidence, flow_conditions()),
              state == "running" ? "lane-stuck!reconciliation-old!" : "");
  }
}

TEST(EarlyWarnings, AFailingSourceIsFoundBeforeItsRareHeartbeatsAreOverdue) {
  Evidence evidence;
  PathSeen& path = evidence.adapters.emplace_back().paths.emplace_back();
  path = {"source", 61'000, 3'600'000, false, false, ""};
  EXPECT_EQ(verdicts_of(evidence, flow_conditions()), "");
  path.trouble = "refused";
  EXPECT_EQ(verdicts_of(evidence, flow_conditions()), "heartbeat-overdue?");
  path.overdue = true;
  EXPECT_EQ(verdicts_of(evidence, flow_conditions()), "heartbeat-overdue!");
}

TEST(EarlyWarnings, TheCaIsReportedAsEarlyAsByPrometheus) {
  Evidence evidence;
  NodeSeen& node = evidence.nodes.emplace_back();
  node.view.emplace();
  for (const auto& [days, verdict] :
       {std::pair{91, ""}, {89, "certificate-expiring?"}, {29, "certificate-expiring!"}}) {
    node.metrics["mainstay_ca_certificate_expires_timestamp_seconds"] = days * 86'400.0;
    EXPECT_EQ(verdicts_of(evidence, node_conditions()), verdict);
  }
}

// Nodes send each other only the metrics in metrics_for_conditions(). A metric that is missing
// there would read as 0, so a node would never detect the condition that uses it.
TEST(SamplesForConditions, IncludeEveryMetricThatAConditionNames) {
  const auto is_sent = [](std::string_view name) {
    return std::ranges::count(metrics_for_conditions(), name) != 0;
  };
  const std::regex metric{"\"(mainstay_\\w+)"};
  std::size_t found = 0;
  for (const auto& file : std::filesystem::directory_iterator{"runtime/operations/doctor"}) {
    if (file.path().extension() != ".cpp") continue;
    std::ifstream source{file.path()};
    std::smatch match;
    for (std::string line; std::getline(source, line);) {
      if (!std::regex_search(line, match, metric)) continue;
      const std::string name = match[1];
      // The name is only part of a message.
      if (line.find(name + " ") != std::string::npos) continue;
      ++found;
      EXPECT_TRUE(is_sent(name) || is_sent(name + "_sum")) << name;
    }
  }
  EXPECT_GT(found, 30U);
  EXPECT_FALSE(is_sent("mainstay_revision"));
}

}  // namespace
}  // namespace mainstay::doctor
