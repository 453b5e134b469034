// A fixture for the doctor's tests. It holds the reports of three healthy nodes, as collected by
// node 2, a follower.
#pragma once

#include <gmock/gmock.h>

#include "runtime/operations/doctor/survey.hpp"
#include "tests/unit/operations/doctor/three_nodes.hpp"

namespace mainstay::doctor {

class SurveyFixture : public ::testing::Test {
 protected:
  Survey survey() const {
    const cluster::NodeReport& own = *reports.at(NodeId{2}).latest;
    return survey_of(own.view, own.checks, reports, now);
  }
  Evidence evidence() const { return evidence_of(survey(), WallTime{}); }

  void cut_off(std::uint64_t id) {
    reports[NodeId{id}].linked = false;
    change_report(reports, 1, [id](cluster::NodeReport& leader) {
      leader.view.members[id - 1].connected = leader.view.members[id - 1].takes_part = false;
      --leader.view.voters_taking_part;
    });
  }
  void drain(std::uint64_t id) {
    change_report(reports, id, [](cluster::NodeReport& own) {
      own.view.draining = true;
      own.checks.push_back({"serving", false, "the node is draining"});
    });
    change_report(reports, 1, [id](cluster::NodeReport& leader) {
      leader.view.members[id - 1].takes_part = false;
      --leader.view.voters_taking_part;
    });
  }

  MonotonicTime now = MonotonicTime{} + Millis{100'000};
  cluster::NodeReports reports = healthy_reports(now);
};

}  // namespace mainstay::doctor
