// Tests several backup services in one cluster, each with its own repository.
#include <gmock/gmock.h>

#include "actors/backup/backup.hpp"
#include "actors/backup/drill.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/backups.hpp"
#include "tests/actor/backup/service_fixture.hpp"

namespace mainstay::services {
namespace {

namespace backups = cluster::backups;
using json::Value;
using ::testing::HasSubstr;

// Returns the settings for the bucket "backups" on `server`. No test connects to that server.
json::Object bucket_at(const std::string& server) {
  return {{"repository", Value::string("s3://backups")},
          {"s3_endpoint", Value::string("https://" + server)},
          {"s3_credentials", Value::string("/nowhere")}};
}

class RepositoriesTest : public ServiceTest {
 protected:
  RepositoriesTest() : key_file{(cluster.directory.path() / "proof.key").string()} {
    EXPECT_TRUE(backup::write_key_file(key_file, proof));
    for (const char* name : {"near", "far"}) {
      json::Object settings = bucket_at(name);
      settings.emplace_back("recipients", Value::array({Value::string(proof.recipient().text())}));
      run_service<Backup>("backup", name, std::move(settings));
    }
    write(5);
  }

  // Writes one order per second.
  void write(int orders) {
    for (int i = 0; i < orders; ++i) {
      order("A-" + std::to_string(i));
      pass(Millis{1'000});
    }
  }
  std::string reported(const std::string& service, const std::string& member) {
    return reported_in(backups::states, service, member);
  }
  WallTime until(const std::string& service) {
    return time_of(reported(service, "restorable_until")).value();
  }
  std::uint64_t held_for(const std::string& service) const {
    for (const auto& [name, from] : holds.all())
      if (name == service) return from;
    return 0;
  }

  const backup::SecretKey proof = backup::SecretKey::generate();
  const std::string key_file;
  Repository& far = repositories["https://far/s3://backups"];
};

TEST_F(RepositoriesTest, EachHasAPositionAHoldAndAnAlarm) {
  far.trouble = Error{Errc::unavailable, "nobody there"};
  const WallTime gone = clock.wall();
  write(5);
  // After this time, the small log files are merged, and the archived log may be discarded.
  clock.passed += Millis{700'000};
  write(5);
  EXPECT_LE(until("far"), gone);
  EXPECT_GE(until("near"), clock.wall() - Millis{3'100});
  EXPECT_THAT(reported("far", "problem"), HasSubstr("nobody there"));
  EXPECT_EQ(reported("near", "problem"), "");
  EXPECT_LT(held_for("far"), held_for("near"));
  EXPECT_EQ(holds.first(0), held_for("far"));
  far.trouble.reset();
  pass(Millis{61'000});
  EXPECT_EQ(reported("far", "problem"), "");
  EXPECT_GE(until("far"), clock.wall() - Millis{61'000});
}

TEST_F(RepositoriesTest, ADrillHoldsItsRepositoryToWhatWasPromisedThere) {
  far.refused = "/log/";
  write(5);
  ASSERT_NE(reported("far", "revision"), reported("near", "revision"));
  for (const std::string name : {"near", "far"}) {
    json::Object settings = bucket_at(name);
    settings.emplace_back("identity", Value::string(key_file));
    run_service<Drill>("drill", "night-" + name, std::move(settings));
    pass(Millis{5'000});
    const auto last = json::parse(reported_in(backups::drills, "night-" + name, "last"));
    ASSERT_TRUE(last);
    EXPECT_TRUE(json::flag_at(*last, "passed")) << json::to_text(*last);
  }
}

}  // namespace
}  // namespace mainstay::services
