#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

class ServiceLettersTest : public testing::Test, protected ApiFixture {
 protected:
  ServiceLettersTest() {
    backend.declare(placement::services.placed);
    placement::Placement placed;
    placed.name = "a";
    put_row(backend, placement::services.placed, "a", to_value(placement::services, placed));
    for (const record::Revision revision : {9, 10}) {
      cluster::dead_letters::Letter letter;
      letter.service = "a";
      letter.change = {"orders", "A", 1, false, json::Value::object(), {}, revision};
      for (record::Command& command : creation(*backend.state, letter)) {
        command.operation = backend.make_operation_id();
        backend.apply(std::move(command));
      }
    }
  }
  boost::json::array listed(const std::string& query = "") {
    return items_of(ask(http::Method::get, "/v1/services/a/letters" + query), "letters");
  }
};

TEST_F(ServiceLettersTest, AreListedInPagesAndCounted) {
  EXPECT_EQ(text_of(ask(http::Method::get, "/v1/services/a/letters?limit=1"), "next"), "9-0");
  EXPECT_EQ(listed("?after=9-0").at(0).at("id"), "10-0");
  EXPECT_EQ(listed().at(0).at("body"), "{}");
  EXPECT_EQ(items_of(ask(http::Method::get, "/v1/services"), "services").at(0).at("dead_letters"),
            2);
  EXPECT_EQ(problem_of(ask(http::Method::get, "/v1/services/b/letters")), "not_found");
  EXPECT_EQ(problem_of(ask(http::Method::get, "/v1/services/a/letters?after=x")),
            "invalid_argument");
}

TEST_F(ServiceLettersTest, AreRetriedAndDiscarded) {
  EXPECT_EQ(ask(http::Method::post, "/v1/services/a/letters/10-0/retry").status, 200);
  const auto discard = [this](const std::string& key) {
    return ask(http::Method::post, "/v1/services/a/letters/9-0/discard", "",
               {{"Idempotency-Key", key}})
        .status;
  };
  EXPECT_EQ(discard("first"), 200);
  EXPECT_EQ(discard("first"), 200) << "a repeated request gets the same response";
  EXPECT_EQ(discard("second"), 404);
  ASSERT_EQ(listed().size(), 1U);
  EXPECT_EQ(listed().at(0).at("state"), "retrying");
}

}  // namespace
}  // namespace mainstay::api
