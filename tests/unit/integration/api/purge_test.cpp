// Tests the route that purges records.
#include <gmock/gmock.h>

#include "runtime/net/tls/digest.hpp"
#include "tests/unit/api/fake_backend.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {
namespace {

class PurgeRouteTest : public testing::Test, protected ApiFixture {
 protected:
  PurgeRouteTest() {
    backend.declare("notes");
    fill_hub(backend);
    ask(http::Method::put, note, "1");
  }
  http::Response purge(const std::string& more = "") {
    return ask(http::Method::post, "/v1/collections/notes/purge", R"({"key":"a")" + more + "}");
  }
  std::string proof() {
    const std::string lines{body_of(purge()).at("parts").at(0).at("lines").as_string()};
    return R"(,"archived":")" + tls::sha256_hex(lines) + '"';
  }

  const std::string note = "/v1/collections/notes/records/a";
};

TEST_F(PurgeRouteTest, OnlyTheArchivedVersionIsDeleted) {
  const std::string outdated = proof();
  ask(http::Method::put, note, "2");
  EXPECT_EQ(purge(outdated).status, 412);
  EXPECT_EQ(ask(http::Method::get, note).status, 200);
  EXPECT_EQ(purge(proof()).status, 200);
  EXPECT_EQ(ask(http::Method::get, note).status, 404);
}

}  // namespace
}  // namespace mainstay::api
