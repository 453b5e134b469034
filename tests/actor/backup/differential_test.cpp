// Tests when a differential backup reads only the changed data, and when it must read everything.
#include <gmock/gmock.h>

#include "tests/actor/backup/plant_fixture.hpp"

namespace mainstay::services {
namespace {

using ::testing::HasSubstr;

class DifferentialTest : public PlantTest {
 protected:
  // Takes a backup of the given kind and checks that it can be restored. Returns the service's
  // status field for that backup.
  std::string take(const std::string& what) {
    write();
    request(what);
    wait(5);
    EXPECT_THAT(reported("request"), HasSubstr(R"("state":"done")"));
    const auto restored = restore(key(0));
    EXPECT_TRUE(is_everything(restored));
    EXPECT_THAT(reported(what),
                HasSubstr(fmt::format(R"("entry":{},)", restored.value().from_set)));
    return reported(what);
  }
};

TEST_F(DifferentialTest, ASecondBackupWaitsUntilItsNameCanDiffer) {
  start();
  wait(3);
  request("full");
  run_for(Millis{1'000});  // This does not advance the wall clock.
  ASSERT_THAT(reported("request"), HasSubstr(R"("state":"done")"));
  const std::string first = reported("full");
  request("full");
  run_for(Millis{1'000});
  EXPECT_EQ(reported("full"), first);
  wait(2);
  EXPECT_NE(reported("full"), first);
  EXPECT_THAT(reported("request"), HasSubstr(R"("state":"done")"));
}

TEST_F(DifferentialTest, OnlyChangedRowsAreReadUntilTheServiceRestarts) {
  start();
  wait(3);
  EXPECT_THAT(take("increment"), HasSubstr(R"("scanned":false)"));
  EXPECT_THAT(take("increment"), HasSubstr(R"("scanned":false)"));
  restart();
  wait(5);
  EXPECT_THAT(take("increment"), HasSubstr(R"("scanned":true)"));
  take("full");
  EXPECT_THAT(take("increment"), HasSubstr(R"("scanned":false)"));
}

TEST_F(DifferentialTest, TooManyChangesAreFoundByReadingEverything) {
  tracked_bytes_max = 100;
  start();
  wait(3);
  EXPECT_THAT(take("increment"), HasSubstr(R"("scanned":true)"));
}

TEST_F(DifferentialTest, AFullBackupThatFailedLeavesThePreviousOneAsTheBase) {
  start();
  wait(3);
  repository.refused = "/full-";
  request("full");
  wait(3);
  repository.refused.clear();
  EXPECT_THAT(take("increment"), HasSubstr(R"("scanned":false)"));
}

TEST_F(DifferentialTest, ARequestDoesNotWaitForTheNextRoundOfTheLog) {
  start();
  pass(Millis{3'100});
  request("increment");
  pass(Millis{400});
  EXPECT_THAT(reported("request"), HasSubstr(R"("state":"done")"));
}

}  // namespace
}  // namespace mainstay::services
