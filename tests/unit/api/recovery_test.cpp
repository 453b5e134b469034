#include "runtime/cluster/recovery.hpp"

#include "tests/unit/api/flow_fixture.hpp"

namespace mainstay::api {
namespace {

class RecoveryTest : public FlowFixture {
 protected:
  // Stores a status in which the backup service has saved all writes so far.
  void save_all(const std::string& more = "") {
    put_row(backend, cluster::backups::drills, "drill", json::Value::object());
    put_row(
        backend, cluster::backups::states, "backup",
        json::parse(R"({"repository":"/mnt","full":{"entry":9,"at":"2023-01-01T00:00:00Z"},)"
                    R"("restorable_until":")" +
                    now() + R"(","revision":)" + std::to_string(backend.revision()) + more + "}")
            .value());
  }
  // Stores a listing with one backup, one restorable period and the given losses.
  void list(std::vector<cluster::backups::Listing::Loss> losses = {}, const char* set = "full-1") {
    cluster::backups::Listing listing;
    listing.repository = "/mnt";
    listing.at = now();
    listing.windows = {{now(), now()}};
    listing.sets = {{set, now(), now(), true, 9}};
    listing.sets_total = 1;
    listing.losses = std::move(losses);
    put_row(backend, cluster::backups::listings, "backup", to_value(listing));
  }
  void drill(bool passed) {
    const std::string last = R"({"at":")" + now() + R"(","passed":)" + (passed ? "true" : "false") +
                             R"(,"problem":"cut off","newest":{"set":"full-1"}})";
    put_row(backend, cluster::backups::drills, "drill",
            json::parse(R"({"repository":"/mnt/","last":)" + last + "}").value());
  }
  void report_cause(const std::string& cause) {
    const std::string since = R"(")" + now() + R"(")";
    save_all(R"(,"problem":"planted","problem_since":)" + since + R"(,"problem_cause":{"code":")" +
             cause + R"(","since":)" + since + "}");
  }
  std::string shown(const std::string& pointer) {
    return at(get("/v1/recovery"), "/services/0" + pointer);
  }
  bool has_finding(const char* condition) {
    return get("/v1/doctor").body.view().find(condition) != std::string::npos;
  }
  void write_order() {
    clock.passed += Millis{1'000};
    ask(http::Method::put, "/v1/collections/orders/records/A", "{}");
  }
  std::string exposure(const std::string& query = "") {
    const auto answer = get("/v1/recovery" + query);
    return at(answer, "/exposure/state") + " " + at(answer, "/exposure/lost_commits") + " " +
           at(answer, "/exposure/lost_ms");
  }
};

TEST_F(RecoveryTest, WithoutABackupNoFigureIsGiven) {
  EXPECT_EQ(exposure(), "no_backup null null");
  fill_services(backend);
  put_row(backend, cluster::backups::states, "backup", json::Value::object());
  EXPECT_EQ(exposure(), "no_backup null null");
  save_all(R"(,"cluster":"0123456789abcdef0123456789abcdef")");
  EXPECT_EQ(exposure(), "no_backup null null") << "the row of the cluster before a restore";
}

TEST_F(RecoveryTest, TheLossIsWhatWasWrittenSinceTheLastSavedCommit) {
  fill_services(backend);
  save_all();
  clock.passed += std::chrono::hours{1};
  EXPECT_EQ(exposure(), "protected 0 0") << "an idle cluster";
  EXPECT_EQ(exposure("?level=local"), "unknown null null");
  write_order();
  write_order();
  EXPECT_EQ(exposure(), "protected 2 1000");
  clock.passed += Millis{60'000};
  EXPECT_EQ(exposure(), "behind 2 61000");
  save_all(R"(,"problem":"the disk is full")");
  EXPECT_EQ(exposure(), "failing 0 0");
  save_all();
  post("/v1/services/backup/pause");
  EXPECT_THAT(exposure(), testing::StartsWith("failing"));
  clock.passed += std::chrono::hours{50};
  write_order();
  backend.tick();  // A write expires only a few rows.
  EXPECT_EQ(exposure(), "failing null null") << "the unsaved commits can no longer be counted";
}

TEST_F(RecoveryTest, TheLossIsUnknownIfTheRepositoryIsNotTheOneThatWasWritten) {
  fill_services(backend);
  const auto report = [this](const std::string& problem, const std::string& coded_at) {
    save_all(R"(,"problem":")" + problem + R"(","problem_since":")" + now() +
             R"(","problem_cause":{"code":"repository_wrong","since":")" + coded_at + R"("})");
    return exposure() + " " + at(get("/v1/recovery"), "/exposure/cause");
  };
  EXPECT_EQ(report("any words", now()), "failing null null repository_wrong");
  EXPECT_THAT(at(get("/v1/recovery"), "/exposure/text"), testing::HasSubstr("lose is unknown"));
  // Release 0.6.0 has run the service since, and has left an outdated problem code in the status.
  EXPECT_EQ(report("the disk is full", "earlier"), "failing 0 0 repository_error");
  EXPECT_EQ(report("cannot use it: conflict: empty", "earlier"),
            "failing null null repository_wrong");
}

TEST_F(RecoveryTest, AFailedDrillWithdrawsEveryPromise) {
  fill_services(backend);
  save_all();
  list();
  drill(false);
  EXPECT_EQ(exposure(), "failing null null");
  EXPECT_EQ(shown("/exposure/cause"), "drill_failed");
  EXPECT_EQ(shown("/exposure/damaged"), "true");
  EXPECT_THAT(shown("/exposure/text"), testing::HasSubstr("lose is unknown"));
  EXPECT_EQ(shown("/windows/0/from"), "");
  EXPECT_EQ(shown("/unconfirmed/0/from"), now());
  drill(true);
  EXPECT_EQ(exposure(), "protected 0 0");
  EXPECT_EQ(shown("/exposure/damaged"), "false");
  EXPECT_EQ(shown("/windows/0/from"), now());
}

TEST_F(RecoveryTest, AnEmptiedOrMissingRepositoryPromisesNothing) {
  fill_services(backend);
  list();
  for (const char* cause : {"repository_wrong", "repository_missing"}) {
    report_cause(cause);
    drill(true);
    EXPECT_EQ(exposure(), "failing null null") << cause;
    EXPECT_EQ(shown("/windows/0/from"), "") << cause;
    EXPECT_EQ(shown("/sets/0/set"), "") << cause;
    EXPECT_EQ(at(get("/v1/drills"), "/drills/0/outdated"), "true") << cause;
  }
}

TEST_F(RecoveryTest, AListingFromBeforeTheDamagePromisesNothing) {
  fill_services(backend);
  list();
  clock.passed += Millis{1'000};
  report_cause("files_lost");
  EXPECT_EQ(shown("/windows/0/from"), "");
  EXPECT_TRUE(has_finding("backup-damaged"));
  list();
  EXPECT_EQ(shown("/windows/0/from"), now());
}

TEST_F(RecoveryTest, ADrillCountsOnlyWhileItsBackupIsThere) {
  fill_services(backend);
  save_all();
  const auto outdated = [this] { return at(get("/v1/drills"), "/drills/0/outdated"); };
  list({}, "full-0");
  clock.passed += Millis{1'000};
  drill(true);
  EXPECT_EQ(outdated(), "") << "the listing is older than the backup";
  clock.passed += Millis{1'000};
  list();
  EXPECT_EQ(outdated(), "");
  list({}, "full-2");
  EXPECT_EQ(outdated(), "true");
}

TEST_F(RecoveryTest, ALossIsAFindingUntilItIsAcknowledged) {
  fill_services(backend);
  save_all();
  list({{{now(), now(), 1, 2}, 1}, {{now(), now(), 5, 6}, 2}});
  EXPECT_EQ(exposure(), "protected 0 0");
  EXPECT_EQ(shown("/exposure/damaged"), "true");
  const char* acknowledge = "/v1/backups/backup/acknowledge";
  EXPECT_LT(ask(http::Method::post, acknowledge, R"({"number":1})").status, 300);
  EXPECT_EQ(shown("/lost_restore_points/0/number"), "2") << "the operator has not seen this one";
  EXPECT_TRUE(has_finding("backup-points-lost"));
  EXPECT_LT(ask(http::Method::post, acknowledge).status, 300);
  EXPECT_FALSE(has_finding("backup-points-lost"));
  EXPECT_EQ(shown("/exposure/damaged"), "false");
}

TEST_F(RecoveryTest, AListedBackupCanBeVerified) {
  fill_services(backend);
  save_all();
  list();
  const char* verify = "/v1/backups/backup/verify";
  EXPECT_EQ(ask(http::Method::post, verify, R"({"set":"full-7"})").status, 404);
  EXPECT_EQ(shown("/verifying"), "false");
  EXPECT_EQ(ask(http::Method::post, verify, R"({"set":"full-1"})").status, 201);
  EXPECT_EQ(shown("/verifying"), "true");
}

TEST_F(RecoveryTest, AWriteToTheStatusRowsIsReferredToTheirOwner) {
  const auto refused = ask(http::Method::put, "/v1/collections/hub-backups/records/a", "{}");
  EXPECT_EQ(refused.status, 403);
  EXPECT_THAT(at(refused, "/detail"), testing::EndsWith("Use /v1/backups"));
}

TEST_F(RecoveryTest, TheReportOfASilentNodeProvesNothing) {
  fill_services(backend);
  save_all();
  backend.cluster_view.members.resize(1);
  backend.cluster_view.members[0].id = NodeId{3};
  backend.cluster_view.members[0].connected = false;
  EXPECT_EQ(exposure(), "unknown null null");
  EXPECT_EQ(at(get("/v1/services"), "/services/0/state"), "unknown");
}

TEST_F(RecoveryTest, DoctorAgreesOnWhenABackupIsLate) {
  fill_services(backend);
  save_all();
  const auto is_reported = [this] {
    return get("/v1/doctor").body.view().find("backup-stands-still") != std::string::npos;
  };
  clock.passed += std::chrono::minutes{30};
  write_order();
  clock.passed += Millis{60'000};
  EXPECT_EQ(exposure(), "protected 1 60000");
  EXPECT_FALSE(is_reported()) << "the idle time before the write does not count";
  clock.passed += Millis{1};
  EXPECT_EQ(exposure(), "behind 1 60001");
  EXPECT_TRUE(is_reported());
  clock.passed += Millis{239'999};
  EXPECT_THAT(get("/v1/doctor").body.view(), testing::HasSubstr(R"("early_warning":true)"));
  clock.passed += Millis{1};
  EXPECT_THAT(get("/v1/doctor").body.view(), testing::HasSubstr(R"("early_warning":false)"));
}

TEST_F(RecoveryTest, TheStrictDiagnosisNamesABackupThatHasJustStopped) {
  fill_services(backend);
  save_all();
  const auto strict = [this] { return std::string{get("/v1/doctor?strict=true").body.view()}; };
  EXPECT_THAT(strict(), testing::Not(testing::HasSubstr("backup_pending")));
  post("/v1/services/backup/pause");
  EXPECT_THAT(strict(), testing::HasSubstr("backup_pending"));
}

TEST_F(RecoveryTest, TheNewestWindowGrowsOnlyWhileTheListingIsCurrent) {
  fill_services(backend);
  const std::string listed = now();
  const auto until_with = [this, &listed](std::uint64_t entry, const std::string& repository) {
    cluster::backups::Listing listing;
    listing.repository = repository, listing.at = listed;
    listing.windows = {{listed, listed}};
    listing.sets = {{"full-1", listed, listed, true, entry}};
    put_row(backend, cluster::backups::listings, "backup", to_value(listing));
    return at(get("/v1/recovery"), "/services/0/windows/0/until");
  };
  write_order();
  save_all();
  EXPECT_EQ(at(get("/v1/recovery"), "/services/0/listed_at"), "null");
  EXPECT_EQ(until_with(9, "/mnt"), now());
  EXPECT_EQ(until_with(5, "/mnt"), listed);
  EXPECT_EQ(until_with(9, "/former"), "");
}

}  // namespace
}  // namespace mainstay::api
