#include "runtime/operations/doctor/findings.hpp"
#include "tests/unit/operations/doctor/survey_fixture.hpp"

namespace mainstay::doctor {
namespace {

class ZoneConditionsTest : public SurveyFixture {
 protected:
  // Returns the name and parameters of each finding as one string.
  std::string found() const {
    std::vector<const Condition*> conditions;
    for (const Condition& condition : zone_conditions()) conditions.push_back(&condition);
    std::string text;
    for (const Finding& finding : find_problems(evidence(), conditions))
      text += std::string{finding.condition->name} + json::to_text(to_json(finding.params));
    return text;
  }
  void use_three_zones() { label_reports(reports, {"east", "west", "third"}); }
  void change_member(std::uint64_t observer, std::uint64_t id,
                     const std::function<void(MemberView&)>& change) {
    change_report(reports, observer,
                  [&](cluster::NodeReport& own) { change(own.view.members[id - 1]); });
  }
  void disconnect(std::uint64_t observer, std::uint64_t id) {
    change_member(observer, id, [](MemberView& member) { member.connected = false; });
  }
};

TEST_F(ZoneConditionsTest, Layouts) {
  EXPECT_EQ(found(), "") << "no labels";
  use_three_zones();
  EXPECT_EQ(found(), "");
  label_reports(reports, {"east", "east", "west"});
  EXPECT_EQ(found(), R"(zone-holds-majority{"zone":"east","voters":2,"total":3})");
  label_reports(reports, {"east", "east", "east"});
  EXPECT_EQ(found(), R"(single-zone{"zone":"east"})");
  label_reports(reports, {"east", "west", ""});
  EXPECT_EQ(found(), R"(zone-label-missing{"node":3})");
}

TEST_F(ZoneConditionsTest, ACutLinkIsNoLostZone) {
  use_three_zones();
  reports[NodeId{3}].linked = false;
  disconnect(2, 3);
  EXPECT_EQ(found(), R"(zone-link-down{"zone":"third","other_zone":"west"})");
  disconnect(1, 3);
  EXPECT_EQ(found(), R"(zone-down{"zone":"third","nodes":[3]})");
}

TEST_F(ZoneConditionsTest, ADrillIsNoLostLink) {
  use_three_zones();
  change_report(reports, 3, [](cluster::NodeReport& own) { own.view.isolated_ms = 41'500; });
  for (const std::uint64_t other : {1U, 2U}) disconnect(other, 3), disconnect(3, other);
  EXPECT_EQ(found(), R"(zone-isolated{"zone":"third","seconds":42})");
}

TEST_F(ZoneConditionsTest, ARoundTripMayTakeAFifthOfTheElectionTimeout) {
  use_three_zones();
  change_member(1, 2, [](MemberView& member) { member.rtt_us = 40'000; });
  EXPECT_EQ(found(), "");
  change_member(1, 2, [](MemberView& member) { member.rtt_us = 40'500; });
  EXPECT_EQ(found(),
            R"(zone-link-slow{"zone":"east","other_zone":"west","rtt_ms":40.5,"limit_ms":40})");
}

}  // namespace
}  // namespace mainstay::doctor
