#include "runtime/operations/doctor/action_plan.hpp"

#include "tests/unit/operations/doctor/survey_fixture.hpp"

namespace mainstay::doctor {
namespace {

class ActionPlanTest : public SurveyFixture {
 protected:
  using Kind = wire::AdminRequest::Kind;

  // Plans the action. Returns the codes of the plan's steps, or the name of the error that rejects
  // it.
  std::string outcome(Kind kind, std::uint64_t node) const {
    wire::AdminRequest request;
    request.kind = kind;
    request.member.id = NodeId{node};
    request.member.incarnation = Incarnation{77};
    request.member.peer_address = "10.0.0.9:7401";
    const ActionPlan plan = plan_action(evidence(), request);
    if (plan.refusal) return std::string{to_string(plan.refusal->code)};
    std::string codes;
    for (const ActionEffect& effect : plan.effects)
      codes += (codes.empty() ? "" : " ") + effect.code;
    return codes;
  }
};

TEST_F(ActionPlanTest, Zones) {
  label_reports(reports, {"east", "west", "third"});
  EXPECT_EQ(outcome(Kind::remove_member, 3),
            "no-fault-tolerance zone-holds-majority zone-holds-majority");
  EXPECT_EQ(outcome(Kind::add_member, 4), "joins-as-learner even-voters zone-unknown");
  EXPECT_EQ(outcome(Kind::transfer, 3), "leadership-moves");
  change_report(reports, 1, [](cluster::NodeReport& own) { own.view.members[2].priority = 0; });
  EXPECT_EQ(outcome(Kind::transfer, 3), "leadership-moves leadership-returns");
  EXPECT_EQ(outcome(Kind::transfer, 0), "leadership-moves");
  label_reports(reports, {"east", "east", "east"});
  EXPECT_EQ(outcome(Kind::remove_member, 3), "no-fault-tolerance");
}

TEST_F(ActionPlanTest, Drain) {
  EXPECT_EQ(outcome(Kind::drain, 1), "leadership-moves work-moves");
  EXPECT_EQ(outcome(Kind::drain, 2), "work-moves");
  EXPECT_EQ(outcome(Kind::drain, 9), "not_found");
  EXPECT_EQ(outcome(Kind::end_drain, 2), "no-change");
  cut_off(3);
  EXPECT_EQ(outcome(Kind::drain, 2), "work-moves unsafe-to-stop");
  EXPECT_EQ(outcome(Kind::drain, 3), "state-unknown work-moves");
  change_report(reports, 1, [](cluster::NodeReport& own) { own.checks[0].ok = false; });
  EXPECT_EQ(outcome(Kind::drain, 2), "no-other-ready-node unsafe-to-stop");
}

TEST_F(ActionPlanTest, Transfer) {
  EXPECT_EQ(outcome(Kind::transfer, 0), "leadership-moves");
  EXPECT_EQ(outcome(Kind::transfer, 1), "no-change");
  EXPECT_EQ(outcome(Kind::transfer, 9), "invalid_argument");
  change_report(reports, 3, [](cluster::NodeReport& own) { own.checks[0].ok = false; });
  EXPECT_EQ(outcome(Kind::transfer, 3), "leadership-moves target-not-ready");
  drain(3);
  EXPECT_EQ(outcome(Kind::transfer, 3), "invalid_argument");
  EXPECT_EQ(outcome(Kind::transfer, 0), "leadership-moves");
  drain(2);
  EXPECT_EQ(outcome(Kind::transfer, 0), "invalid_argument");
}

TEST_F(ActionPlanTest, Membership) {
  EXPECT_EQ(outcome(Kind::add_member, 4), "joins-as-learner even-voters");
  EXPECT_EQ(outcome(Kind::add_member, 3), "replaces-member joins-as-learner");
  EXPECT_EQ(outcome(Kind::promote_member, 3), "no-change");
  EXPECT_EQ(outcome(Kind::remove_member, 1), "leadership-moves no-fault-tolerance");
  cut_off(3);
  EXPECT_EQ(outcome(Kind::remove_member, 2), "conflict");
  reports[NodeId{1}].linked = false;
  EXPECT_EQ(outcome(Kind::remove_member, 3), "not_ready");
}

}  // namespace
}  // namespace mainstay::doctor
