#include "runtime/record/retention.hpp"

#include <gmock/gmock.h>

#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

class RetentionRouteTest : public testing::Test, protected ApiFixture {
 protected:
  http::Response set(const std::string& body, const Fields& fields = {}) {
    return ask(http::Method::put, "/v1/cluster/retention", body, fields);
  }
  std::uint64_t hours() const {
    return record::retention_window_ms(*backend.state) / record::retention_hour_ms;
  }
};

TEST_F(RetentionRouteTest, OnlyAShorterWindowNeedsConsent) {
  EXPECT_EQ(set(R"({"window_hours":72})").status, 200);
  EXPECT_EQ(set(R"({"window_hours":71})").status, 409);
  EXPECT_EQ(set(R"({"window_hours":71,"accept_loss":false})").status, 409);
  EXPECT_EQ(hours(), 72U);
  EXPECT_EQ(set(R"({"window_hours":2,"accept_loss":true})").status, 200);
  EXPECT_EQ(ask(http::Method::get, "/v1/cluster/retention").body.view(),
            R"({"window_hours":2,"oldest_change":"2023-11-14T22:13:20.000Z"})");
}

TEST_F(RetentionRouteTest, ALateRetryDoesNotUndoANewerSetting) {
  const Fields key{{"Idempotency-Key", "first"}};
  EXPECT_EQ(set(R"({"window_hours":72})", key).status, 200);
  EXPECT_EQ(set(R"({"window_hours":96})").status, 200);
  EXPECT_EQ(set(R"({"window_hours":72})", key).status, 200);
  EXPECT_EQ(hours(), 96U);
}

TEST_F(RetentionRouteTest, BadValuesAreRejected) {
  for (const std::string value : {"1", "721", "2.5", "-4", "\"12\"", "null"})
    EXPECT_EQ(set(R"({"accept_loss":true,"window_hours":)" + value + "}").status, 400) << value;
  EXPECT_EQ(set("{}").status, 400);
  EXPECT_THAT(backend.commands, testing::IsEmpty());
}

}  // namespace
}  // namespace mainstay::api
