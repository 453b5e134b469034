#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/operations/doctor/collect.hpp"
#include "runtime/tool/doctor/findings.hpp"

namespace mainstay::tool::doctor {
namespace {

Evidence evidence_with_region(const Result<json::Value>& response) {
  Evidence evidence;
  collect_stored_state(
      [&response](const std::string& target) -> Result<json::Value> {
        return target.starts_with("/v1/region?") ? response : json::Value::object();
      },
      evidence);
  return evidence;
}

Evidence evidence_with_region_problem(std::string_view code) {
  return evidence_with_region(
      json::parse(R"({"region":"north","problems":[{"code":")" + std::string{code} +
                  R"(","params":{"peer":"south"},"text":"seen","mend":"fix"}]})"));
}

TEST(RegionConditions, EachProblemOfTheNodesIsOneFinding) {
  for (const Condition& condition : region_conditions()) {
    const auto findings = examine(evidence_with_region_problem(condition.name));
    ASSERT_EQ(findings.size(), 1U) << condition.name;
    EXPECT_EQ(findings[0].condition->name, condition.name);
    EXPECT_EQ(findings[0].subject + findings[0].evidence + findings[0].mend, "region northseenfix");
    EXPECT_EQ(json::to_text(to_json(findings[0].params)), R"({"peer":"south"})");
  }
}

TEST(RegionConditions, AnUnknownStateIsNotHealthy) {
  EXPECT_EQ(evidence_with_region_problem("region-of-a-later-release").unseen.size(), 1U);
  EXPECT_EQ(evidence_with_region(fail(Errc::busy, "planted")).unseen.size(), 1U);
  EXPECT_THAT(evidence_with_region(fail(Errc::not_found, "release 0.5")).unseen,
              testing::IsEmpty());
}

}  // namespace
}  // namespace mainstay::tool::doctor
