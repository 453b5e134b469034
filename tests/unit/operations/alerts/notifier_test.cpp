// Three notifiers with the default times, the real doctor, and a clock that the test advances.
#include "runtime/operations/alerts/notifier.hpp"

#include <algorithm>
#include <memory>
#include <set>

#include <gmock/gmock.h>

#include "runtime/operations/alerts/causes.hpp"
#include "tests/unit/operations/doctor/three_nodes.hpp"

namespace mainstay::alerts {
namespace {

using namespace std::chrono_literals;
using Cause = doctor::StoppedWork::Cause;
using Texts = std::vector<std::string>;
constexpr std::uint64_t gibibyte = 1ULL << 30;

class Notifiers : public ::testing::Test, public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return MonotonicTime{} + passed; }
  WallTime wall() const override { return WallTime{} + passed + skipped; }

 protected:
  void SetUp() override {
    shop.name = "shop";
    definition.hash = "same";
    definition.channels.resize(2);
    definition.channels[0].name = "hook";
    definition.channels[1].name = "beat";
    definition.channels[1].kind = ChannelKind::heartbeat;
    for (std::uint64_t id = 1; id <= 3; ++id) start(id);
    ASSERT_EQ(run(140), Texts{});
  }

  void start(std::uint64_t id) {
    NotifierParts parts;
    parts.node = NodeId{id};
    parts.clock = this;
    parts.saved = disks[id];
    parts.save = [this, id](const std::string& text) {
      if (has_disks) disks[id] = text;
      return has_disks;
    };
    if (id == 1) parts.registry = &registry;
    if (id == 3) parts.faults = [this] { return faults_on_3; };
    parts.load = [this, id]() -> Result<DefinitionPtr> {
      if (own_files.contains(id)) return own_files.at(id);
      return std::make_shared<const Definition>(definition);
    };
    parts.survey = [this, id] { return survey(id); };
    parts.diagnose = [this, id] {
      doctor::Evidence evidence = doctor::evidence_of(survey(id), wall());
      if (id != lagging) evidence.tokens = tokens;
      evidence.adapters = {shop};
      evidence.stopped = stopped;
      return doctor::diagnose(survey(id), evidence);
    };
    parts.is_current = [this, id] { return nodes.size() > 1 && id != lagging; };
    parts.send = [this](const Channel& channel, const Message& message, const std::stop_token&) {
      std::promise<Delivery> result;
      result.set_value(receive(channel, message));
      return result.get_future();
    };
    nodes[id] = std::make_unique<Notifier>(parts);
  }

  Delivery receive(const Channel& channel, const Message& message) {
    if (channel.kind == ChannelKind::heartbeat) {
      ++heartbeats;
      return {true, ""};
    }
    if (blocked.contains(message.node.value)) return {false, "no route"};
    last_url = channel.url;
    std::string& text = received.emplace_back();
    for (const Notice& notice : message.notices)
      text += "+!-"[static_cast<int>(notice.status)] + notice.problem.code;
    return {true, ""};
  }

  doctor::Survey survey(std::uint64_t id) const {
    const cluster::NodeReport& own = *reports.at(NodeId{id}).latest;
    return doctor::survey_of(own.view, own.checks, reports, monotonic());
  }

  void exchange_reports() {
    reports.clear();
    for (const auto& [id, notifier] : nodes) {
      auto report = std::make_shared<cluster::NodeReport>(doctor::healthy_report(id));
      cluster::ClusterView& view = report->view;
      view.leader = NodeId{nodes.size() > 1 ? nodes.begin()->first : 0};
      view.role = view.leader == view.self ? "leader" : "follower";
      for (cluster::MemberView& member : view.members) {
        member.connected = member.takes_part = nodes.contains(member.id.value);
        member.match = member.applied = view.commit;
      }
      view.disk_total_bytes = 100 * gibibyte;
      view.disk_free_bytes = id == 3 ? free_on_3 : view.disk_total_bytes;
      view.disk_low = view.disk_free_bytes == 0;
      report->alerts = notifier->status();
      reports[view.self] = {true, view.release, report, monotonic(), report};
    }
  }

  // Advances the clock by `seconds` and returns the messages that were sent meanwhile. The prefix
  // "+" marks a firing alert, "!" a reminder, and "-" a resolved alert.
  Texts run(int seconds) {
    received.clear();
    for (; seconds > 0; seconds -= 2) {
      passed += Millis{2'000};
      free_on_3 -= 2 * growth_per_second;
      exchange_reports();
      for (const auto& [id, notifier] : nodes) {
        if (!disks_stall) notifier->read();
        notifier->notify();
      }
    }
    return received;
  }

  Texts run_after(Millis gap) {
    skipped += gap;
    return run(100);
  }

  void restart_all() {
    has_disks = true;
    for (const auto& [id, notifier] : nodes) notifier->stop();
    for (std::uint64_t id = 1; id <= 3; ++id) start(id);
  }

  void announce_token() {
    tokens.push_back({"id", "scanner", wall() + std::chrono::days{3}});
    ASSERT_EQ(run(90), Texts{"+token-expiring"});
  }

  Millis passed{1'700'000'000'000}, skipped{};
  std::string last_url;
  Definition definition;
  metrics::Registry registry;
  bool has_disks = false;
  std::map<std::uint64_t, std::string> disks;
  doctor::AdapterSeen shop;
  std::vector<doctor::StoppedWork> stopped;
  doctor::LocalFaults faults_on_3;
  std::map<std::uint64_t, Result<DefinitionPtr>> own_files;
  std::map<std::uint64_t, std::unique_ptr<Notifier>> nodes;
  cluster::NodeReports reports;
  std::vector<doctor::TokenSeen> tokens;
  std::set<std::uint64_t> blocked;
  std::uint64_t free_on_3 = 50 * gibibyte, growth_per_second = 0;
  std::uint64_t lagging = 0;
  bool disks_stall = false;
  Texts received;
  int heartbeats = 0;
};

TEST_F(Notifiers, ALostNodeGivesOneMessageAndItsReturnAnother) {
  for (std::uint64_t id = 1; id <= 3; ++id) {
    nodes.erase(id);
    EXPECT_EQ(run(200), Texts{"+unreachable-node+one-failure-from-no-quorum"});
    start(id);
    EXPECT_EQ(run(200), Texts{"-unreachable-node-one-failure-from-no-quorum"});
  }
}

TEST_F(Notifiers, FaultToleranceDoesNotReturnWhileAnotherNodeIsDown) {
  nodes.erase(3);
  run(200);
  start(3);
  nodes.erase(2);
  ASSERT_FALSE(run(200).empty());
  for (const std::string& text : received) EXPECT_EQ(text.find("-one-failure"), std::string::npos);
}

TEST_F(Notifiers, ARollingRestartNeitherSendsNorForgets) {
  announce_token();
  for (std::uint64_t id = 1; id <= 3; ++id) {
    nodes.erase(id);
    EXPECT_EQ(run(58), Texts{});
    start(id);
  }
  EXPECT_EQ(run(200), Texts{});
  tokens.clear();
  EXPECT_EQ(run(90), Texts{"-token-expiring"});
}

TEST_F(Notifiers, AChangedReceiverHearsOfTheOpenAlertsOnce) {
  announce_token();
  for (const auto& order : {std::vector<std::uint64_t>{1, 2, 3}, {3, 2, 1}}) {
    for (const std::uint64_t id : order)
      own_files.emplace(id, std::make_shared<const Definition>(definition));
    definition.channels[0].url += "/hidden";
    Texts all;
    for (const std::uint64_t id : order) {
      own_files.erase(id);
      for (const std::string& text : run(30)) all.push_back(text);
    }
    EXPECT_EQ(all, Texts{"+token-expiring"});
  }
  EXPECT_EQ(nodes.at(1)->status().find("hidden"), std::string::npos);
  definition.channels[0].to = {"night@example.org"};
  EXPECT_EQ(run(2), Texts{"+token-expiring"});
  // The recipient changes again before the last delivery has been recorded.
  definition.channels[0].to = {"day@example.org"};
  EXPECT_EQ(run(30), Texts{"+token-expiring"});
  definition.channels[0].secret = "rotated";
  start(1);
  EXPECT_EQ(run(200), Texts{});
  tokens.clear();
  EXPECT_EQ(run(90), Texts{"-token-expiring"});
}

TEST_F(Notifiers, ANodeThatKeepsCrashingIsReportedOnce) {
  std::size_t messages = 0;
  for (int round = 0; round < 30; ++round) {
    nodes.erase(1);
    messages += run(12).size();
    start(1);
    messages += run(4).size();
  }
  EXPECT_EQ(messages, 1U);
}

TEST_F(Notifiers, ALoneNodeReportsTheQuorumWithinAMinuteAndReminds) {
  nodes.clear();
  tokens.push_back({"id", "in outdated records", wall() + std::chrono::days{3}});
  definition.repeat = std::chrono::minutes{5};
  start(3);
  EXPECT_EQ(run(50), Texts{"+no-quorum"});
  EXPECT_EQ(run(400), Texts{"!no-quorum"});
}

TEST_F(Notifiers, MissingEvidenceAndWorseFindingsResolveNothing) {
  free_on_3 = gibibyte;
  EXPECT_EQ(run(90), Texts{"+disk-filling"});
  free_on_3 = 0;
  EXPECT_EQ(run(200), Texts{"+disk-low"});
  nodes.erase(3);
  EXPECT_EQ(run(200), Texts{"+unreachable-node+one-failure-from-no-quorum"});
  nodes.erase(2);
  EXPECT_EQ(run(200), Texts{"+no-quorum"});
}

TEST_F(Notifiers, StalledReadsAreReportedAndStopNoAlert) {
  announce_token();
  disks_stall = true;
  EXPECT_EQ(run(200), Texts{"+not-seen"});
  nodes.erase(1);
  EXPECT_EQ(run(90), Texts{"+unreachable-node+one-failure-from-no-quorum"});
}

TEST_F(Notifiers, AnotherNodeSendsIfTheFirstCannot) {
  blocked = {1};
  announce_token();
  EXPECT_EQ(run(200), Texts{});
}

TEST_F(Notifiers, AFailedDeliveryIsRetriedAndStopsTheHeartbeat) {
  blocked = {1, 2, 3};
  free_on_3 = 0;
  run(100);
  heartbeats = 0;
  run(200);
  EXPECT_EQ(heartbeats, 0);
  blocked = {1, 2};
  EXPECT_EQ(run(200), (Texts{"+disk-low+alerts-failing", "-alerts-failing"}));
  EXPECT_GE(heartbeats, 6);
}

TEST_F(Notifiers, AnAlertThatEndsUndeliveredIsSentAsResolved) {
  definition.ignore = {"alerts-failing"};
  for (int round = 0; round < 2; ++round) {
    blocked = {1, 2, 3};
    tokens.push_back({"id", "scanner", wall() + std::chrono::days{3}});
    run(100);
    tokens.clear();
    run(200);
    blocked.clear();
    EXPECT_EQ(run(200), Texts{"-token-expiring"});
  }
  EXPECT_EQ(run(4'000), Texts{});
}

TEST_F(Notifiers, ALaggingNodeTakesATurn) {
  lagging = 3;
  blocked = {1, 2};
  free_on_3 = 0;
  EXPECT_THAT(run(100), ::testing::Contains(::testing::StartsWith("+disk-low")));
}

TEST_F(Notifiers, ANodeThatMissesTheFindingStopsItsHeartbeatAndBlocksNoRetry) {
  definition.ignore = {"alerts-failing"};
  lagging = 3;
  blocked = {1, 2, 3};
  tokens.push_back({"id", "scanner", wall() + std::chrono::days{3}});
  run(120);
  heartbeats = 0;
  run(200);
  EXPECT_EQ(heartbeats, 0);
  blocked.clear();
  EXPECT_EQ(run(100), Texts{"+token-expiring"});
  EXPECT_GT(heartbeats, 0);
}

TEST_F(Notifiers, InvalidAndMissingDefinitionsAreReported) {
  own_files.emplace(1, fail(Errc::invalid_argument, "a typo"));
  EXPECT_EQ(run(90), Texts{"+alerts-invalid"});
  own_files.at(1) = DefinitionPtr{};
  EXPECT_EQ(run(90), Texts{"+alerts-differ-alerts-invalid"});
  definition.ignore = {"alerts-differ"};
  EXPECT_EQ(run(90), Texts{});
}

TEST_F(Notifiers, ANodeWithAnOutdatedUrlIsReportedToTheCurrentOne) {
  own_files.emplace(1, std::make_shared<const Definition>(definition));
  definition.channels[1].url = "another heartbeat";
  EXPECT_EQ(run(90), Texts{});
  definition.channels[0].url = "new";
  EXPECT_EQ(run(630), Texts{"+alerts-differ"});
  EXPECT_EQ(last_url, "new");
  own_files.clear();
  EXPECT_EQ(run(140), Texts{"-alerts-differ"});
}

TEST_F(Notifiers, SteadyGrowthIsForecastButASingleDropIsNot) {
  free_on_3 = 20 * gibibyte;
  EXPECT_EQ(run(1'300), Texts{});
  growth_per_second = free_on_3 / 7'200;
  EXPECT_EQ(run(1'300), Texts{"+disk-full-soon"});
  growth_per_second = 0;
  EXPECT_EQ(run(400), Texts{"-disk-full-soon"});
}

TEST_F(Notifiers, WarningsAreRepeatedDailyInOneMessage) {
  announce_token();
  shop.parked = 1;
  EXPECT_EQ(run_after(2h), Texts{"+dead-letters"});
  for (int day = 0; day < 2; ++day) {
    EXPECT_EQ(run_after(21h), Texts{});
    EXPECT_EQ(run_after(3h), Texts{"!dead-letters!token-expiring"});
  }
}

TEST_F(Notifiers, ClocksThatAreSetBackRepeatAnAlertOnlyOnce) {
  announce_token();
  EXPECT_EQ(run_after(-48h), Texts{"!token-expiring"});
  EXPECT_EQ(run_after(21h), Texts{});
  EXPECT_EQ(run_after(3h), Texts{"!token-expiring"});
  tokens.clear();
  EXPECT_EQ(run(200), Texts{"-token-expiring"});
}

TEST_F(Notifiers, EachNewDeadLetterIsSentEvenAfterOthersWereSettled) {
  for (const auto& [count, is_sent] :
       {std::pair{1U, true}, {6U, true}, {2U, false}, {3U, true}, {3U, false}}) {
    shop.parked = count;
    EXPECT_EQ(run_after(3h), is_sent ? Texts{"+dead-letters"} : Texts{}) << count;
  }
  start(1);
  EXPECT_EQ(run(200), Texts{});
}

TEST_F(Notifiers, SteadyGrowthDoesNotFlood) {
  std::size_t messages = 0;
  for (shop.parked = 1; shop.parked <= 30; ++shop.parked) messages += run(60).size();
  EXPECT_EQ(messages, 4U);
  EXPECT_EQ(run_after(1h), Texts{"+dead-letters"});
}

TEST_F(Notifiers, AnOutageGivesOneNoticeWhichAPauseDoesNotResolve) {
  for (const char* path : {"source", "lane-0"})
    shop.paths.push_back({path, 0, 0, true, false, "gone"});
  EXPECT_EQ(run(100), Texts{"+heartbeat-overdue"});
  shop.paths = {{"lane-1", 0, 0, false, true, "gone"}};
  shop.oldest_pending = 1;
  EXPECT_EQ(run(200), Texts{});
  shop.paused = true;
  stopped = {{"adapter", "shop", Cause::paused}};
  EXPECT_EQ(run(200), Texts{});
  shop = {};
  stopped.clear();
  EXPECT_EQ(run(200), Texts{"-heartbeat-overdue"});
}

TEST_F(Notifiers, AnOutageIsSentAgainWhenItsBacklogDoubles) {
  shop.paths = {{"lane-0", 0, 0, false, true, "gone"}};
  for (const unsigned pending : {16U, 20U, 32U}) {
    shop.pending = pending;
    EXPECT_EQ(run(200), pending == 20 ? Texts{} : Texts{"+counterpart-left-alone"});
  }
}

TEST_F(Notifiers, AWarningOfTheLastReleaseIsRepeatedADayAfterTheUpgrade) {
  announce_token();
  restart_all();
  for (auto& [id, text] : disks) text.replace(text.find("extent"), 6, "unused");
  skipped += 30h;
  for (std::uint64_t id = 1; id <= 3; ++id) start(id);
  EXPECT_EQ(run(200), Texts{});
  EXPECT_EQ(run_after(24h), Texts{"!token-expiring"});
}

TEST_F(Notifiers, AnEffectThatOutlastsItsCauseIsSent) {
  shop.paths = {{"lane-0", 0, 0, false, true, "gone"}};
  shop.oldest_pending = 1;
  EXPECT_EQ(run(100), Texts{"+counterpart-left-alone"});
  shop.paths.clear();
  EXPECT_EQ(run(200), (Texts{"-counterpart-left-alone", "+lane-stuck"}));
}

TEST_F(Notifiers, StoppedWorkIsSentAfterAnHourDespiteRestarts) {
  for (const Cause cause : {Cause::paused, Cause::restored, Cause::removed, Cause::failed}) {
    stopped = {{"service", "order", cause}};
    run(20);
    EXPECT_EQ(run_after(50min), Texts{});
    restart_all();
    EXPECT_EQ(run(200), Texts{});
    EXPECT_EQ(run_after(10min), Texts{"+work-stopped"});
    stopped.clear();
    EXPECT_EQ(run(100), Texts{"-work-stopped"});
  }
}

TEST_F(Notifiers, WorkThatWasRemovedBeforeTheUpgradeIsNotSent) {
  stopped = {{"adapter", "old", Cause::removed}};
  for (std::uint64_t id = 1; id <= 3; ++id) start(id);
  EXPECT_EQ(run(200), Texts{});
  restart_all();
  EXPECT_EQ(run(200), Texts{});
  EXPECT_EQ(run_after(48h), Texts{});
}

TEST_F(Notifiers, OpenAlertsSurviveARestartOfAllNodes) {
  announce_token();
  restart_all();
  EXPECT_EQ(run(200), Texts{});
  tokens.clear();
  restart_all();
  EXPECT_EQ(run(200), Texts{"-token-expiring"});
}

TEST_F(Notifiers, AReturningNodeDoesNotReviveAnEndedAlert) {
  has_disks = true;
  announce_token();
  const std::string old = disks[1];
  ASSERT_THAT(old, ::testing::HasSubstr("token-expiring"));
  tokens.clear();
  run(100);
  run_after(2h);
  disks[1] = old;
  start(1);
  EXPECT_EQ(run(300), Texts{});
}

TEST_F(Notifiers, TheThirdCrashIsAWarningForADay) {
  restart_all();
  for (int crash = 1; crash <= 3; ++crash) {
    start(3);
    EXPECT_EQ(run(200), crash == 3 ? Texts{"+node-crashing"} : Texts{});
  }
  EXPECT_EQ(run_after(23h + 55min), Texts{"-node-crashing"});
}

TEST_F(Notifiers, EachRepairAndABrokenSignInAreSent) {
  faults_on_3 = {"wrong checksum", 1, "invalid_client"};
  EXPECT_EQ(run(100), Texts{"+node-repaired+sign-in-failing"});
  ++faults_on_3.repair_time_ms;
  EXPECT_EQ(run(100), Texts{"+node-repaired"});
}

TEST_F(Notifiers, UnusableCertificateFilesAreSent) {
  faults_on_3.certificate = "there is no file 'node-3.key'";
  EXPECT_EQ(run(100), Texts{"+certificate-unusable"});
}

TEST_F(Notifiers, OnlyRevokingResolvesAnExpiredToken) {
  definition.repeat = std::chrono::days{365};
  announce_token();
  EXPECT_EQ(run_after(96h), Texts{"+token-expired"});
  EXPECT_EQ(run_after(240h), Texts{});
  tokens.clear();
  EXPECT_EQ(run(100), Texts{"-token-expired-token-expiring"});
}

TEST_F(Notifiers, TheMetricNeedsNoDefinitionAndNamesNoToken) {
  own_files.emplace(1, DefinitionPtr{});
  tokens.push_back({"id", "scanner", wall() + 1h});
  run(20);
  EXPECT_THAT(
      registry.text(),
      ::testing::HasSubstr(
          R"(mainstay_finding{code="token-expiring",severity="warning",subject="token id"} 1)"));
  tokens.clear();
  run(20);
  EXPECT_EQ(registry.text().find("token"), std::string::npos);
}

TEST_F(Notifiers, FurtherUncollectedFilesGiveNoFurtherMessage) {
  shop.paths = {{"lane-0", 0, 0, false, false, "", 1, "out/1.json"}};
  ASSERT_EQ(run(90), Texts{"+files-uncollected"});
  shop.paths[0].overdue_files = 9;
  EXPECT_EQ(run_after(2h), Texts{});
}

TEST(Causes, ShardsAndNodesShareANoticeOnlyForTheSameThing) {
  const auto finding = [](const char* code, const char* subject,
                          const doctor::Params& params = {}) {
    return doctor::Problem{
        code, doctor::Severity::warning, subject, to_json(params), "", "", "", "", ""};
  };
  const auto stuck = finding("service-stuck", "service order");
  EXPECT_TRUE(explains(stuck, finding("service-stuck", "service order.2")));
  EXPECT_FALSE(explains(stuck, finding("service-stuck", "service orders")));
  EXPECT_TRUE(
      explains(stuck, finding("actor-restarting", "node 2", {{"actor", "order.1/worker"}})));
  EXPECT_FALSE(explains(stuck, finding("actor-restarting", "node 2", {{"actor", "applier"}})));
  const auto broken = finding("program-cannot-start", "service order", {{"stopped", false}});
  const auto down = finding("program-cannot-start", "service order", {{"stopped", true}});
  EXPECT_FALSE(explains(broken, stuck));
  EXPECT_TRUE(explains(down, stuck));
  EXPECT_GT(extent_of(down), extent_of(broken));
  for (const std::string kind : {"api", "ca", "peer"})
    EXPECT_EQ(explains(finding("certificate-expiring", "node 1", {{"certificate", kind}}),
                       finding("certificate-expiring", "node 2", {{"certificate", kind}})),
              kind != "peer");
}

TEST(MailGreeting, AlwaysHasADomain) {
  EXPECT_EQ(greeting_name("node1.plant.example\n", "a@example.org"), "node1.plant.example");
  EXPECT_EQ(greeting_name("node_1\n", "a@example.org"), "node1.example.org");
  EXPECT_EQ(greeting_name("", "a@example.org"), "mainstay.example.org");
}

TEST(DiskForecast, SlowGrowthNeedsALongTrendAndIsAWarning) {
  DiskTrend trend;
  for (std::uint64_t minute = 0; minute <= 4 * 1'440; ++minute) {
    ASSERT_FALSE(trend.seconds_left());
    trend.observe(MonotonicTime{} + std::chrono::minutes{minute}, (10 * 1'440 - minute) * 60);
  }
  doctor::AlertStatus status;
  status.disk_seconds_left = trend.seconds_left();
  doctor::Evidence evidence;
  doctor::NodeSeen& node = evidence.nodes.emplace_back();
  node.id = NodeId{1};
  node.view.emplace();
  node.alerts = encode(status);
  const auto* forecast = &*std::ranges::find(
      doctor::alert_conditions(), std::string_view{"disk-forecast"}, &doctor::Condition::name);
  EXPECT_THAT(find_problems(evidence, {forecast}).at(0).evidence, ::testing::EndsWith("in 6 days"));
}

}  // namespace
}  // namespace mainstay::alerts
