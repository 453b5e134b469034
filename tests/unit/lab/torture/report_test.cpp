#include "runtime/lab/torture/report.hpp"

#include <gtest/gtest.h>

namespace mainstay::torture {
namespace {

Outcome outcome() {
  Outcome made;
  made.version = "0.5.0";
  made.machine = "Linux, 2 cores";
  made.seed = 42;
  made.nodes = 3;
  made.ran = Millis{10'000};
  made.replay = "mainstay torture --replay 42 --nodes 3 --minutes 0.5";
  made.directory = "torture-42";
  made.requests = made.served_requests = 1000;
  made.late = made.served_late = 1;
  made.seconds.resize(10);
  for (auto& second : made.seconds)
    for (int i = 0; i < 100; ++i) second.latency.add(Micros{1500});
  Check check{"no acknowledged write missing", "rows", 77, 0, {}, {}};
  made.checks.push_back(check);
  InjectedFault struck;
  struck.fault = {FaultKind::freeze, 0, Millis{2000}, Millis{1500}, 0};
  struck.node = 2;
  struck.from = Millis{2000};
  struck.healed = Millis{3500};
  struck.well = Millis{3600};
  made.struck.push_back(struck);
  made.effects.push_back({Millis{310}, Millis{640}});
  struck.fault.kind = FaultKind::loss;
  struck.left_out = "namespaces are <not> permitted";
  made.struck.push_back(struck);
  made.effects.push_back({});
  made.abilities.no_network = struck.left_out;
  return made;
}

TEST(ReportTest, TheVerdictNamesEachCheckWithItsNumbers) {
  const std::string text = verdict_text(outcome());
  EXPECT_NE(text.find("0.5.0: PASS"), std::string::npos) << text;
  EXPECT_NE(text.find("PASS  no acknowledged write missing"), std::string::npos) << text;
  EXPECT_NE(text.find("77 rows"), std::string::npos) << text;
  EXPECT_NE(text.find("99.900% (1 late)"), std::string::npos) << text;
  EXPECT_NE(text.find("left out: network faults, because namespaces"), std::string::npos) << text;
  EXPECT_EQ(text.find("--replay"), std::string::npos) << "nothing to run again";
}

TEST(ReportTest, OneFindingFailsTheWholeAndTellsHowToRunItAgain) {
  Outcome failed = outcome();
  failed.checks[0].wrong = 1;
  failed.checks[0].findings = {"s1-000000004 at node 2"};
  EXPECT_FALSE(failed.passed());
  const std::string text = verdict_text(failed);
  EXPECT_NE(text.find("0.5.0: FAIL"), std::string::npos) << text;
  EXPECT_NE(text.find("s1-000000004 at node 2"), std::string::npos) << text;
  EXPECT_NE(text.find("again: mainstay torture --replay 42"), std::string::npos) << text;
  EXPECT_NE(text.find("missing: Every node has every write"), std::string::npos) << text;
  EXPECT_NE(verdict_page(failed).find("<small>Every node has every write"), std::string::npos);
}

TEST(ReportTest, ACheckThatLookedAtNothingFailsTheWhole) {
  Outcome idle = outcome();
  idle.checks[0].examined = 0;
  EXPECT_FALSE(idle.passed());
  const std::string text = verdict_text(idle);
  EXPECT_NE(text.find("NONE  no acknowledged write missing"), std::string::npos) << text;
}

TEST(ReportTest, AFaultThatDidNotComeOffIsNamedWithItsReason) {
  Outcome refused = outcome();
  refused.struck[0].left_out = "the cluster did not remove it";
  const std::string text = verdict_text(refused);
  EXPECT_NE(text.find("left out: freeze, because the cluster did not remove it"), std::string::npos)
      << text;
  EXPECT_EQ(text.find("left out: loss"), std::string::npos) << "told for all network faults";
}

TEST(ReportTest, AnExerciseShowsItsStepsAndBothReleases) {
  Outcome exercise = outcome();
  exercise.exercise = true;
  exercise.releases = {"0.5.1", "0.5.1", "0.5.1"};
  InjectedFault step;
  step.fault = {FaultKind::other_release, 1, Millis{2000}, Millis{500}};
  step.node = 1;
  step.from = Millis{2000};
  step.well = Millis{3200};
  step.releases = {"0.5.1", "0.5.0", "0.5.0"};
  exercise.struck.push_back(step);
  exercise.effects.push_back({Millis{68}, Millis{90}, Millis{0}, 2});
  step.fault.kind = FaultKind::finalize;
  exercise.struck.push_back(step);
  exercise.effects.push_back({Millis{70}, Millis{90}, Millis{51}, 0});
  step.fault.kind = FaultKind::downgrade;
  step.left_out = "no release here knows a later version";
  exercise.struck.push_back(step);
  exercise.effects.push_back({});
  for (const char* release : {"0.5.0", "0.5.1"}) {
    Speed& speed = exercise.speeds.emplace_back();
    speed.release = release;
    speed.lasted = Millis{2000};
    for (int i = 0; i < 100; ++i) speed.writes.add(Micros{1500});
  }
  const std::string text = verdict_text(exercise);
  EXPECT_NE(text.find("mainstay upgrade exercise 0.5.0: PASS"), std::string::npos) << text;
  EXPECT_NE(text.find("0.5.1 0.5.0 0.5.0               68 ms      < 50 ms       2     1200 ms\n"),
            std::string::npos)
      << text;
  EXPECT_NE(
      text.find("\nfinalize                        70 ms        51 ms       0     1200 ms\n\n"),
      std::string::npos)
      << text;
  EXPECT_NE(text.find("left out: downgrade, because no release here knows a later version\n"),
            std::string::npos)
      << text;
  EXPECT_NE(text.find("ALL NODES ON                  0.5.0      0.5.1\n"
                      "writes/s                       50.0       50.0\n"
                      "  half within, ms               1.5        1.5\n"),
            std::string::npos)
      << text;
  EXPECT_NE(text.find("at the end the nodes run 0.5.1 0.5.1 0.5.1\n"), std::string::npos) << text;
  const json::Value document = verdict_document(exercise);
  EXPECT_EQ(json::to_text(*document.find("speeds")->items()[1].find("writes")),
            R"({"per_second":50.0,"p50_us":1500,"p99_us":1500})");
  EXPECT_EQ(json::to_text(*document.find("faults")->items()[2].find("releases")),
            R"(["0.5.1","0.5.0","0.5.0"])");
  exercise.speeds[1].lasted = Millis{2300};
  EXPECT_NE(verdict_text(exercise).find(
                "0.5.1 beside 0.5.0: writes are slower, reads are not surely different\n"),
            std::string::npos);
  // Add a measurement of the earlier release that is just as slow.
  exercise.speeds.push_back(exercise.speeds[1]);
  EXPECT_NE(verdict_text(exercise).find("writes are not surely different"), std::string::npos);
}

TEST(ReportTest, AnInterruptedRunHasNotPassed) {
  Outcome ended = outcome();
  ended.interrupted = true;
  EXPECT_FALSE(ended.passed());
  EXPECT_NE(verdict_text(ended).find("INTERRUPTED"), std::string::npos);
}

TEST(ReportTest, TheDocumentHoldsEachFaultWithItsGap) {
  const json::Value document = verdict_document(outcome());
  EXPECT_TRUE(document.find("passed")->as_boolean());
  const json::Array& faults = document.find("faults")->items();
  ASSERT_EQ(faults.size(), 2U);
  EXPECT_EQ(faults[0].find("kind")->text(), "freeze");
  EXPECT_EQ(faults[0].find("gap_ms")->text(), "310");
  EXPECT_EQ(faults[1].find("left_out")->text(), "namespaces are <not> permitted");
  EXPECT_TRUE(json::parse(json::to_text(document)));
}

TEST(ReportTest, TheLineOfAClusterCountsOnlyFaultsThatHappened) {
  const std::string line =
      "PASS  seed 42: 1000 requests, 99.9000% within 1 s, 1 faults, longest gap 0 ms";
  Outcome run = outcome();
  EXPECT_EQ(verdict_line(verdict_document(run)), line + "; faults left out: 1");
  run.struck.pop_back();
  run.effects.pop_back();
  EXPECT_EQ(verdict_line(verdict_document(run)), line);
  run.checks[0].wrong = 1;
  EXPECT_EQ(verdict_line(verdict_document(run)), "FAIL" + line.substr(4));
}

TEST(ReportTest, TheSummaryHasARowForEachCluster) {
  const json::Value nothing = json::Value::object(
      {{"seed", json::Value::number(43)}, {"error", json::Value::string("no verdict")}});
  EXPECT_EQ(verdict_line(nothing), R"(FAIL  seed 43: "no verdict")");
  const std::string text = summary_text({nothing, verdict_document(outcome())});
  EXPECT_NE(text.find("| 0.5.0 | Linux, 2 cores | 42 | 3 | 0.2 |"), std::string::npos) << text;
  EXPECT_NE(text.find("| seed 43 | | | | | | | no verdict |\n"), std::string::npos) << text;
  EXPECT_NE(text.find("| 10 s | 1000 | 1 | 1 (99.9000 % in time) | 0 ms |  | PASS |\n"),
            std::string::npos)
      << text;
}

TEST(ReportTest, ThePageIsWholeAndNeedsNothingElse) {
  const std::string page = verdict_page(outcome());
  EXPECT_NE(page.find("<svg"), std::string::npos);
  EXPECT_NE(page.find("polyline"), std::string::npos);
  EXPECT_EQ(page.find("http"), std::string::npos) << "nothing is loaded from elsewhere";
  EXPECT_EQ(page.find("<not>"), std::string::npos) << "text is escaped";
  EXPECT_NE(page.find("</html>"), std::string::npos);
}

}  // namespace
}  // namespace mainstay::torture
