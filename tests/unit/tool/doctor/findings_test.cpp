// Tests every condition that the doctor reports, each by changing one thing in a healthy cluster.
#include "runtime/tool/doctor/findings.hpp"

#include <functional>
#include <set>

#include <gmock/gmock.h>

#include "runtime/base/limits.hpp"
#include "tests/unit/tool/doctor/cases.hpp"

namespace mainstay::tool::doctor {
namespace {

using testing::ElementsAreArray;
using testing::HasSubstr;
using testing::IsEmpty;

// Gives the leader healthy clock metrics, and then sets the metric `name` to `value`.
void clock_metric(Evidence& evidence, const char* name, std::int64_t value) {
  Metrics& metrics = evidence.nodes[0].metrics;
  metrics["mainstay_cluster_time_seconds"] = now_seconds;
  metrics["mainstay_clock_confirmed"] = 1;
  metrics[name] = static_cast<double>(value);
}

std::vector<Case> cases() {
  std::vector<Case> all{
      {"an index that is being built",
       [](Evidence& e) { e.collections[0].unready_indexes = {"by-item"}; },
       {"index-not-ready"},
       "index by-item"},
      {"services that are no longer defined",
       [](Evidence& e) {
         e.reported.emplace().backups.emplace_back("offsite");
         e.reported->drills.emplace_back("monthly");
       },
       {"backup-gone", "drill-gone"},
       "the service ran before, but no node defines it now"},
      {"a cluster without backups, examined strictly",
       [](Evidence& e) {
         e.backups.clear();
         e.drills.clear();
         e.reported.emplace();
         e.strict = true;
       },
       {"backup-none", "drill-none"},
       "no node defines a backup service"},
      {"a drill of an abandoned repository",
       [](Evidence& e) {
         for (BackupSeen& backup : e.backups) backup.repository = "/mnt/new";
         e.drills.resize(1);
         e.drills[0].repository = "/mnt/old";
         e.reported.emplace();
         e.strict = true;
       },
       {"drill-none"},
       "the drill tests /mnt/old, but no backup service writes there"},
      {"a backup service that has no set",
       [](Evidence& e) {
         e.backups[0] = BackupSeen{};
         e.backups[0].state = "failed";
       },
       {"backup-missing"},
       "no full backup has finished yet: the service is failed"},
      {"a log that is not saved any more",
       [](Evidence& e) { e.backups[0].restorable_until = e.now - std::chrono::seconds{61}; },
       {"backup-stands-still"},
       "restore the data only up to 2027-01-15T07:58:59Z. Reason: the service is running"},
      {"a repository that is full, while nobody writes",
       [](Evidence& e) {
         e.backups[0].unsaved_commits = 0;
         e.backups[0].restorable_until = e.now - std::chrono::seconds{day};
         e.backups[0].problem = "no space left";
         e.backups[0].problem_since = e.now - std::chrono::seconds{61};
       },
       {"backup-stands-still"},
       "no space left"},
      {"nodes that are older than their backups",
       [](Evidence& e) {
         e.backups[0].problem = "any words";
         e.backups[0].cause = cluster::backups::Cause::repository_diverged;
       },
       {"backup-diverged"},
       "any words"},
      {"a key that was changed on one node only",
       [](Evidence& e) { e.backups[0].definitions_differ = true; },
       {"backup-definitions-differ"},
       "different definitions"},
      {"an old site that runs again",
       [](Evidence& e) { e.backups[0].rivals = {"0abc"}; },
       {"backup-rivals"},
       "the related cluster 0abc"},
      {"a full set that nobody makes",
       [](Evidence& e) { e.backups[0].next_full = e.now - std::chrono::seconds{day + 1}; },
       {"backup-overdue"},
       "the next one was due at 2027-01-14T07:59:59Z"},
      {"a backup that cannot be restored",
       [](Evidence& e) {
         e.drills[0].passed = false;
         e.drills[0].problem = "rows-0001.age is cut off";
       },
       {"drill-failed"},
       "2027-01-14T08:00:00Z: rows-0001.age is cut off"},
      {"a drill that nobody makes any more",
       [](Evidence& e) {
         e.drills[0].next = now_seconds - 2 * 3600 - 1;
         e.drills[0].state = "paused";
       },
       {"drill-old"},
       "due at 2027-01-15T05:59:59Z (last run: 2027-01-14T08:00:00Z). The state of the drill "
       "service is 'paused'"},
      {"a drill that was never made",
       [](Evidence& e) {
         e.drills[0].last = 0;
         e.drills[0].next -= day;
       },
       {"drill-old"},
       "last run: never"},
      {"a drain that nobody ended",
       [](Evidence& e) {
         e.nodes[1].view->draining = true;
         e.nodes[1].ready = false;
       },
       {"forgotten-drain"},
       "the node is draining"},
      {"drains of all nodes",
       [](Evidence& e) {
         for (NodeSeen& node : e.nodes) {
           node.view->draining = true;
           node.ready = false;
         }
       },
       {"no-ready-node", "forgotten-drain", "forgotten-drain", "forgotten-drain"},
       "every running node is draining"},
      {"a clock ahead",
       [](Evidence& e) {
         each_view(e, [](ClusterView& view) { view.members[2].clock_offset_ms = 2500; });
       },
       {"clock-skew"},
       "the node's clock is 2500 ms ahead of the clock of node 1"},
      {"stored time a year ahead",
       [](Evidence& e) { clock_metric(e, "mainstay_stored_time_ahead_seconds", 365 * day); },
       {"stored-time-ahead"},
       "365 days ahead of the nodes' clocks"},
      {"most clocks jump",
       [](Evidence& e) { clock_metric(e, "mainstay_clock_jump_seconds", -3 * day); },
       {"clocks-jumped"},
       "jump back by 3 days"},
      {"two clocks disagree",
       [](Evidence& e) { clock_metric(e, "mainstay_clock_confirmed", 0); },
       {"time-unconfirmed"},
       "since node 1 started"},
      {"all nodes started with a wrong clock",
       [](Evidence& e) { clock_metric(e, "mainstay_cluster_time_seconds", now_seconds + day); },
       {"time-differs"},
       "24 hours ahead of this machine's clock"},
      {"slow flushes",
       [](Evidence& e) { e.nodes[2].metrics["mainstay_log_write_seconds_sum"] += 30; },
       {"slow-disk"},
       "302 ms on average\n"},  // No maximum follows, because it is below the mean.
      {"two slow seconds",
       [](Evidence& e) { e.nodes[2].view->fsync_ms = e.nodes[2].before->fsync_ms = 250; },
       {"slow-disk"},
       "up to 250 ms"},
      {"a full disk",
       [](Evidence& e) {
         e.nodes[2].view->disk_low = true;
         e.nodes[2].view->disk_free_bytes = 100ULL << 20;
       },
       {"disk-low"},
       "100.0 MiB free"},
      {"a disk that fills up",
       [](Evidence& e) { e.nodes[2].view->disk_free_bytes = 2ULL << 30; },
       {"disk-filling"},
       "2.0 GiB free of 100.0 GiB"},
      {"an expiring certificate",
       [](Evidence& e) { e.nodes[1].view->peer_certificate_expires = now_seconds + 5 * day + 60; },
       {"certificate-expiring"},
       "expires in 5 days, at 2027-01-20T08:01:00Z"},
      {"tokens around their expiry",
       [](Evidence& e) {
         for (const int days : {-8, -6, 29, 31})
           e.tokens.push_back({"abcd1234", "scanner", e.now + std::chrono::days{days}});
       },
       {"token-expired", "token-expiring"},
       "the token expired at 2027-01-09"},
      {"an expiring CA",
       [](Evidence& e) {
         const std::int64_t expires = now_seconds + 9 * day + 60;
         e.nodes[1].view->peer_certificate_expires = expires;
         e.nodes[1].metrics["mainstay_ca_certificate_expires_timestamp_seconds"] =
             static_cast<double>(expires);
       },
       {"certificate-expiring"},
       "the cluster's CA certificate expires in 9 days"},
      {"an expired certificate",
       [](Evidence& e) { e.nodes[1].view->api_certificate_expires = now_seconds - 1; },
       {"certificate-expired"},
       "the node's API certificate expired at 2027-01-15T07:59:59Z"},
      {"an expired certificate on a dead host",
       [](Evidence& e) { host(e).certificates[1].expires = now_seconds - day; },
       {"certificate-expired"},
       "tls.certificate (node-2.pem) expired"},
      {"a full queue",
       [](Evidence& e) {
         e.nodes[0].metrics["mainstay_gateway_requests_waiting"] =
             static_cast<double>(limits::gateway_requests_max);
       },
       {"queue-saturated"},
       "overloaded: 65536 requests"},
      {"requests refused with busy",
       [](Evidence& e) { e.nodes[0].metrics["mainstay_requests_busy_total"] = 7; },
       {"queue-saturated"},
       "rejected 7 requests with the error 'busy'"},
      {"a minute of overload",
       [](Evidence& e) {
         e.nodes[0].metrics["mainstay_overload_seconds"] = 61;
         e.nodes[0].metrics["mainstay_requests_busy_total"] = 7;
       },
       {"lasting-overload"},
       "rejecting excess writes for 61 s"},
      {"writes without an outcome",
       [](Evidence& e) { e.nodes[0].metrics["mainstay_writes_unknown_total"] = 2; },
       {"writes-unknown"},
       "writes timed out (count: 2). Their clients do not know"},
      {"damage found by a scrub",
       [](Evidence& e) { e.nodes[0].metrics["mainstay_storage_damaged"] = 1; },
       {"scrub-damage"},
       "wrong checksums"},
      {"an actor that fails",
       [](Evidence& e) {
         e.nodes[0].view->actors[0] = {"metrics", "running", 4, "planted"};
       },
       {"actor-restarting"},
       "actor metrics is running (restarts: 4), last error: planted"},
      {"apply that lags",
       [](Evidence& e) { e.nodes[2].view->apply_lag = e.nodes[2].before->apply_lag = 20000; },
       {"apply-lag"},
       "20000 committed log entries"},
      {"a host without processor time",
       [](Evidence& e) { e.nodes[2].metrics["mainstay_ticks_late_total"] += 100; },
       {"starved-host"},
       "100 of 300 timer ticks"},
      {"strangers",
       [](Evidence& e) {
         e.nodes[2].metrics["mainstay_links_refused_total{reason=\"stranger\"}"] = 9;
       },
       {"strangers-at-the-door"},
       "rejected incoming connections on its node-to-node port (count: 9,"},
      {"not ready for another reason",
       [](Evidence& e) {
         e.nodes[2].ready = false;
         e.nodes[2].checks = {{"applied", false, "99 entries behind"}};
       },
       {"not-ready"},
       "the readiness check /readyz fails: applied: 99 entries behind"},
      {"a misspelt option",
       [](Evidence& e) {
         host(e).config.reset();
         host(e).problems = {"a.toml:3:1: there is no option api.lisen; did you mean api.listen?"};
       },
       {"configuration-wrong"},
       "did you mean api.listen?"},
      {"a file that is not there",
       [](Evidence& e) {
         host(e).missing = {{"tls.key", "node-2.key", "no such file"}};
       },
       {"file-missing"},
       "tls.key is set to node-2.key: no such file"},
      {"the certificate of another node",
       [](Evidence& e) { host(e).identity_problem = "the certificate is of node 3"; },
       {"certificate-mismatch"},
       "of node 3"},
      {"a taken port",
       [](Evidence& e) {
         stop_the_node(e);
         host(e).taken = {{"api.listen", "10.0.0.2:7400", "pid 17 (nginx)"}};
       },
       {"port-taken", "not-running"},
       "api.listen 10.0.0.2:7400 is in use by pid 17 (nginx)"},
      {"a node that is down", stop_the_node, {"not-running"}, "node 2 is not running"},
      {"the directory of another node",
       [](Evidence& e) { host(e).directory->node = 3; },
       {"directory-of-another-node"},
       "is the data directory of node 3"},
      {"the directory of another cluster",
       [](Evidence& e) { host(e).directory->cluster = "c2"; },
       {"directory-of-another-cluster"},
       "belongs to cluster c2, but the nodes that doctor contacted belong to 0000"},
      {"a damaged directory",
       [](Evidence& e) { host(e).directory->damage = "identity.json fails its check value"; },
       {"directory-damaged"},
       "identity.json fails"},
      {"a directory that a hanging process holds",
       [](Evidence& e) { host(e).answers = 0; },
       {"directory-locked"},
       "17 (mainstayd) has locked the data directory /var/lib/mainstay, but no node responds"},
      {"too few open files",
       [](Evidence& e) { host(e).files_max = 1024; },
       {"open-file-limit"},
       "the open file limit is 1024, but 20000 client connections need a limit of 20256"},
      {"authentication off on a network",
       [](Evidence& e) { config_of(e).auth_enabled = false; },
       {"auth-off"},
       "(auth.enabled is false) and listens on 10.0.0.2:7400"},
      {"no TLS on a network",
       [](Evidence& e) { config_of(e).api_tls_certificate.clear(); },
       {"tls-off"},
       "api.tls_certificate is not set"},
      {"two directories on one disk",
       [](Evidence& e) { e.hosts.push_back(healthy_host()); },
       {"shared-disk"},
       "are on the same disk"},
      {"a network disk",
       [](Evidence& e) { host(e).directory->network_disk = "nfs"; },
       {"network-disk"},
       "/var/lib/mainstay is on nfs"},
      {"evidence of a former life",
       [](Evidence& e) { host(e).directory->evidence = true; },
       {"evidence-kept"},
       "/evidence contains a copy of this node's data"},
  };
  for (Case& each : adapter_cases()) all.push_back(std::move(each));
  for (Case& each : cluster_cases()) all.push_back(std::move(each));
  return all;
}

std::vector<std::string> names_of(const std::vector<Finding>& findings) {
  std::vector<std::string> names;
  names.reserve(findings.size());
  for (const Finding& finding : findings) names.emplace_back(finding.condition->name);
  return names;
}

TEST(Findings, AHealthyClusterHasNone) {
  EXPECT_THAT(names_of(examine(healthy())), IsEmpty());
  EXPECT_THAT(names_of(examine(Evidence{})), IsEmpty()) << "nothing asked, nothing found";
}

TEST(Findings, EachConditionIsFoundAloneWithItsEvidence) {
  for (const Case& each : cases()) {
    Evidence evidence = healthy();
    each.change(evidence);
    const auto findings = examine(evidence);
    EXPECT_THAT(names_of(findings), ElementsAreArray(each.conditions)) << each.title;
    if (findings.empty()) continue;
    EXPECT_THAT(findings[0].evidence + "\n", HasSubstr(each.evidence)) << each.title;
    for (const Finding& finding : findings) {
      EXPECT_NE(finding.subject, "") << each.title;
      EXPECT_NE(finding.mend, "") << each.title;
    }
  }
}

TEST(Findings, NoConditionIsWithoutACase) {
  std::set<std::string> shown;
  for (const Case& each : cases()) shown.insert(each.conditions.begin(), each.conditions.end());
  // These have their cases in conditions_services_test.cpp.
  for (const Condition& condition : service_conditions()) shown.emplace(condition.name);
  // These have their cases in conditions_regions_test.cpp.
  for (const Condition& condition : region_conditions()) shown.emplace(condition.name);
  // These have their cases in tests/unit/operations/doctor/conditions_zones_test.cpp.
  for (const Condition& condition : mainstay::doctor::zone_conditions())
    shown.emplace(condition.name);
  // These have their cases in tests/unit/operations/alerts/notifier_test.cpp.
  for (const Condition& condition : mainstay::doctor::alert_conditions())
    shown.emplace(condition.name);
  // These have their cases in tests/unit/operations/doctor/conditions_work_test.cpp.
  for (const Condition& condition : mainstay::doctor::work_conditions())
    shown.emplace(condition.name);
  shown.emplace("verification-waits");
  std::set<std::string> names;
  for (const Condition* condition : conditions()) {
    EXPECT_TRUE(names.insert(std::string{condition->name}).second) << "twice: " << condition->name;
    EXPECT_FALSE(condition->means.empty() || condition->risk.empty()) << condition->name;
  }
  EXPECT_EQ(shown, names);
  EXPECT_GE(names.size(), 20U);
}

TEST(Findings, NoAdviceStopsANodeWithoutACheck) {
  for (const Case& each : cases()) {
    Evidence evidence = healthy();
    each.change(evidence);
    for (const Finding& finding : examine(evidence)) {
      // A diverged node has already left the quorum.
      if (finding.condition->name == "replica-differs" ||
          !testing::Value(finding.mend,
                          testing::ContainsRegex("systemctl (restart|stop)|kill |stop this node")))
        continue;
      EXPECT_THAT(finding.mend, testing::ContainsRegex("can-stop|shows a quorum")) << each.title;
    }
  }
}

TEST(Findings, TheWorstComesFirst) {
  Evidence evidence = healthy();
  lose(evidence, 3);
  evidence.nodes[0].view->disk_low = true;
  evidence.collections[0].unready_indexes = {"by-item"};
  EXPECT_THAT(names_of(examine(evidence)),
              testing::ElementsAre("disk-low", "one-failure-from-no-quorum", "unreachable-node",
                                   "index-not-ready"));
}

TEST(Findings, AClusterOnLoopbackIsNotBlamedForIt) {
  Evidence evidence = healthy();
  each_view(evidence, [](ClusterView& view) {
    for (MemberView& member : view.members) member.peer_address = "127.0.0.1:7401";
  });
  config_of(evidence).api_listen = "127.0.0.1:7400";
  config_of(evidence).peer_listen = "127.0.0.1:7401";
  config_of(evidence).api_tls_certificate.clear();
  config_of(evidence).auth_enabled = false;
  evidence.hosts.push_back(evidence.hosts[0]);
  EXPECT_THAT(names_of(examine(evidence)), IsEmpty());
}

// Returns each finding of one condition as "subject: evidence; fix".
std::vector<std::string> reports_of(const Evidence& evidence, std::string_view condition) {
  std::vector<std::string> reports;
  for (const Finding& finding : examine(evidence))
    if (finding.condition->name == condition)
      reports.push_back(finding.subject + ": " + finding.evidence + "; " + finding.mend);
  return reports;
}

TEST(Findings, ALeaderWithAWrongClockIsNamed) {
  Evidence evidence = healthy();
  auto& members = evidence.nodes[0].view->members;
  members[1].clock_offset_ms = members[2].clock_offset_ms = -9000;
  EXPECT_THAT(reports_of(evidence, "clock-skew"),
              testing::ElementsAre(HasSubstr("node 1: the node's clock is 9000 ms ahead of")));
}

TEST(Findings, ACloneIsSuggestedAndAFrozenMemberIsNoStranger) {
  Evidence evidence = healthy();
  evidence.nodes[0].metrics["mainstay_links_refused_total{reason=\"handshake\"}"] = 2;
  EXPECT_EQ(reports_of(evidence, "strangers-at-the-door").size(), 1U);
  lose(evidence, 3);
  evidence.nodes[0].metrics["mainstay_links_refused_total{reason=\"wrong_node\"}"] = 1;
  EXPECT_THAT(reports_of(evidence, "strangers-at-the-door"),
              testing::ElementsAre(HasSubstr("clone")));
}

TEST(Findings, ANodeThatMovedNeedsMemberAdd) {
  Evidence evidence = healthy();
  evidence.nodes[0].view->members[2].connected = false;
  EXPECT_THAT(reports_of(evidence, "stuck-peer"),
              testing::ElementsAre(testing::ContainsRegex("nc -vz [0-9.]+ [0-9]+ .*node's clock")));
  evidence.nodes[2].address = "10.0.0.13:7400";
  EXPECT_THAT(reports_of(evidence, "stuck-peer"),
              testing::ElementsAre(HasSubstr("member add 3 PEER-ADDRESS 10.0.0.13:7400")));
}

TEST(Findings, ANodeWithoutSpaceForASnapshotNeedsNoRestart) {
  Evidence evidence = healthy();
  evidence.nodes[0].view->members[2].match = evidence.nodes[0].before->members[2].match = 400;
  evidence.nodes[2].checks = {{"snapshot", false, "any words"}};
  EXPECT_THAT(reports_of(evidence, "stuck-peer"),
              testing::ElementsAre(HasSubstr("; free space on the disk of node 3")));
}

TEST(Findings, NoLeaderIsQuotedIfThereIsNone) {
  Evidence evidence = healthy();
  lose(evidence, 1);
  lose(evidence, 2);
  evidence.nodes[2].view->leader = NodeId{};
  EXPECT_THAT(
      reports_of(evidence, "unreachable-node"),
      testing::ElementsAre(testing::Not(HasSubstr("leader")), testing::Not(HasSubstr("leader"))));
}

TEST(Findings, AnInvalidServiceDefinitionIsNamed) {
  Evidence evidence = healthy();
  evidence.nodes[0].view->actors.push_back({"low (definition)", "failed", 0, "gone.so"});
  EXPECT_THAT(reports_of(evidence, "actor-restarting"),
              testing::ElementsAre(HasSubstr("low (definition) is invalid: gone.so; correct")));
}

TEST(Findings, TheClockOfAnIsolatedNodeIsReadFromItsDateHeader) {
  Evidence evidence = healthy();
  evidence.nodes[0].view->members[2].connected = false;
  evidence.nodes[0].metrics["http_date_seconds"] = now_seconds;
  evidence.nodes[2].metrics["http_date_seconds"] = now_seconds - 2;
  EXPECT_THAT(reports_of(evidence, "clock-skew"), IsEmpty());
  evidence.nodes[2].metrics["http_date_seconds"] = now_seconds - day;
  EXPECT_THAT(reports_of(evidence, "clock-skew"),
              testing::ElementsAre(HasSubstr("node 3: the node's clock is 86400000 ms behind")));
}

TEST(Findings, ANodeThatAppliesNothingMayNeedARestart) {
  Evidence evidence = healthy();
  NodeSeen& node = evidence.nodes[0];
  node.ready = false;
  node.view->applied = node.before->applied = 990;
  EXPECT_THAT(reports_of(evidence, "not-ready"), testing::ElementsAre(HasSubstr("/livez")));
}

TEST(Findings, AdviceConsidersAnOpenUpgrade) {
  Evidence evidence = healthy();
  evidence.upgrade.emplace().state = upgrade::State::returning;
  lose(evidence, 3);
  EXPECT_THAT(reports_of(evidence, "unreachable-node"),
              testing::ElementsAre(HasSubstr("a rollback is restarting")));
}

}  // namespace
}  // namespace mainstay::tool::doctor
