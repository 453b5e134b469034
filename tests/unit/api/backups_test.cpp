#include "runtime/cluster/backups.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

namespace backups = cluster::backups;
using http::Method;

constexpr const char* saved_at = "2023-11-14T22:13:20.000Z";

class BackupsTest : public testing::Test, protected ApiFixture {
 protected:
  BackupsTest() {
    backend.declare("orders");
    fill_services(backend);
  }
  // Returns the only entry of the response to GET /v1/backups.
  boost::json::object backup_status(const std::string& query = "") {
    return items_of(ask(Method::get, "/v1/backups" + query), "backups").at(0).as_object();
  }
  void save_all(const std::string& problem = "") {
    const auto revision = backend.revision();
    json::Value row = json::Value::object({{"revision", json::Value::number(revision)},
                                           {"restorable_until", json::Value::string(saved_at)}});
    record::set_if_any(row, "problem", problem);
    put_row(backend, backups::states, "backup", row);
  }
};

TEST_F(BackupsTest, EachServiceThatMakesThemIsShownWithWhatItTells) {
  const auto all = items_of(ask(Method::get, "/v1/backups"), "backups");
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].at("service"), "backup");
  EXPECT_EQ(all[0].at("state"), "running");
  EXPECT_EQ(all[0].at("node"), 3);
  EXPECT_EQ(all[0].at("full").at("set"), "full-1");
}

TEST_F(BackupsTest, DefinitionsThatDifferBetweenNodesAreReported) {
  EXPECT_FALSE(backup_status().contains("definitions_differ"));
  const placement::Node row{2, "b2", false, {{"backup", "backup", "other", false, "", ""}}, {}};
  put_row(backend, placement::services.nodes, "2", to_value(placement::services, row));
  backend.cluster_view.members.resize(2);
  backend.cluster_view.members[0].id = NodeId{3};
  backend.cluster_view.members[1].id = NodeId{2};
  EXPECT_EQ(backup_status().at("definitions_differ"), true);
  backend.cluster_view.members.pop_back();
  EXPECT_FALSE(backup_status().contains("definitions_differ")) << "node 2 was removed";
}

// The backup service does not update its status while the cluster has no writes.
TEST_F(BackupsTest, WhatIsSavedWhileNobodyWritesIsRestorableUntilNow) {
  save_all();
  clock.passed += Millis{3'600'000};
  EXPECT_EQ(backup_status().at("behind"), false);
  EXPECT_EQ(backup_status().at("restorable_until"), "2023-11-14T23:13:20.000Z");
  EXPECT_EQ(backup_status("?level=local").at("restorable_until"), saved_at)
      << "the view may be an old one";
  put_row(backend, "orders", "A-1", json::Value::object());
  EXPECT_EQ(backup_status().at("behind"), true);
  EXPECT_EQ(backup_status().at("restorable_until"), saved_at);
}

TEST_F(BackupsTest, AServiceThatCannotSaveDoesNotPromiseThePresent) {
  save_all("the repository is gone");
  EXPECT_EQ(backup_status().at("behind"), false);
  EXPECT_EQ(backup_status().at("restorable_until"), saved_at);
  EXPECT_EQ(ask(Method::post, "/v1/services/backup/pause").status, 200);
  save_all();
  EXPECT_EQ(backup_status().at("state"), "paused");
  EXPECT_EQ(backup_status().at("behind"), false);
  EXPECT_EQ(backup_status().at("restorable_until"), saved_at);
}

TEST_F(BackupsTest, DrillsAreShownWithWhatCameOfTheLastOne) {
  const auto all = items_of(ask(Method::get, "/v1/drills"), "drills");
  ASSERT_EQ(all.size(), 1U);
  EXPECT_EQ(all[0].at("service"), "drill");
  EXPECT_EQ(all[0].at("state"), "running");
  EXPECT_EQ(all[0].at("last").at("problem"), "cut off");
}

TEST_F(BackupsTest, TheBackupsOfTheClusterBeforeARestoreAreNotShown) {
  json::Value row = row_of(backend, backups::states, "backup");
  row.set("cluster", json::Value::string(to_string(ClusterId{{8, 9}})));
  put_row(backend, backups::states, "backup", row);
  EXPECT_FALSE(backup_status().contains("full"));
  EXPECT_EQ(backup_status().at("behind"), true);
}

TEST_F(BackupsTest, OnlyAServiceThatIsGoneCanBeForgotten) {
  put_row(backend, backups::states, "offsite", json::Value::object());
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/backups/backup/forget")), "conflict");
  EXPECT_EQ(ask(Method::post, "/v1/backups/offsite/forget?dry_run=true").status, 200);
  EXPECT_EQ(ask(Method::post, "/v1/backups/offsite/forget").status, 200);
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/backups/offsite/forget")), "not_found");
}

TEST_F(BackupsTest, ASetIsAskedFor) {
  const char* run = "/v1/backups/backup/run";
  EXPECT_EQ(ask(Method::post, run, "", {{"Idempotency-Key", "op-1"}}).status, 201);
  const auto request = backups::request_of(row_of(backend, backups::requests, "backup"));
  EXPECT_EQ(request.operation, "op-1");
  EXPECT_EQ(request.what, "full");
  EXPECT_EQ(request.asked_by, "anybody");
  EXPECT_EQ(ask(Method::post, run, R"({"what":"increment"})").status, 200);
  EXPECT_EQ(backups::request_of(row_of(backend, backups::requests, "backup")).what, "increment");
  EXPECT_EQ(problem_of(ask(Method::post, run, R"({"what":"half"})")), "invalid_argument");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/backups/low-stock/run")), "conflict");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/backups/none/run")), "not_found");
}

}  // namespace
}  // namespace mainstay::api
