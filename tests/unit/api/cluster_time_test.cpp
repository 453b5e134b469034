#include <gmock/gmock.h>

#include "runtime/record/time_state.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

using http::Method;

class ClusterTimeTest : public testing::Test, protected ApiFixture {
 protected:
  ClusterTimeTest() {
    backend.declare("orders");
    backend.cluster_view.clock = {.millis = sys::millis_of(clock.wall()), .confirmed = true};
  }
  http::Response reset() { return ask(Method::post, "/v1/cluster/time/reset"); }
};

TEST_F(ClusterTimeTest, AStoredTimeThatIsAheadMakesThePresentUncertain) {
  EXPECT_THAT(ask(Method::get, "/v1/cluster/time").body.view(),
              testing::HasSubstr(R"("stored_ahead_ms":0,"retention_delay_ms":0,"uncertain":[])"));
  clock.passed += Millis{3'600'000};
  backend.declare("parts");
  const auto answer = ask(Method::get, "/v1/cluster/time");
  EXPECT_EQ(body_of(answer).at("stored_ahead_ms"), 3'600'000);
  EXPECT_THAT(answer.body.view(),
              testing::HasSubstr(R"([{"from":"2023-11-14T22:13:20.000Z","until":null}])"));
}

TEST_F(ClusterTimeTest, AResetNeedsAConfirmedTime) {
  backend.cluster_view.clock.confirmed = false;
  EXPECT_EQ(reset().status, 409);
  EXPECT_THAT(backend.commands, testing::IsEmpty());
  backend.cluster_view.clock.confirmed = true;
  EXPECT_EQ(reset().status, 200);
  EXPECT_TRUE(backend.state->find_record(record::system_collection::time, record::time_reset_key));
}

TEST_F(ClusterTimeTest, ClientsCannotWriteTheTimeState) {
  EXPECT_EQ(ask(Method::put, "/v1/collections/_time/records/reset", "{}").status, 403);
}

}  // namespace
}  // namespace mainstay::api
