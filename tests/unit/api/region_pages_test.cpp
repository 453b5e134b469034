#include "tests/unit/api/region_pair.hpp"

namespace mainstay::api {
namespace {

using http::Method;

class RegionPagesTest : public testing::Test, protected ApiFixture {
 protected:
  RegionPagesTest() : ApiFixture{with_auth("bootstrap")} {}
  std::string next_page() const {
    return "/v1/region/changes?after=" + std::to_string(pair.south.pairing().position);
  }
  void advance(Recorder& poll, Millis time) {
    pair.pass(time);
    backend.wake();
    poll.run();
  }
  const Fields link = new_caller(backend, Role::region);
  RegionPair pair{backend, clock};
};

TEST_F(RegionPagesTest, APollIsAnsweredByTheNextWrite) {
  const auto poll = begin(Method::get, next_page() + "&wait_ms=2000", "", link);
  pair.in_north(record::region_heartbeat());
  advance(*poll, Millis{100});
  advance(*poll, Millis{100});
  EXPECT_THAT(poll->answers, testing::IsEmpty());
  pair.in_north(record::writing("drafts", "k", "1"));
  advance(*poll, Millis{20});
  EXPECT_EQ(record::decode_page(poll->answers.at(0).body).value().commits.size(), 1U);
}

TEST_F(RegionPagesTest, APollEndsAfterItsWait) {
  const auto poll = begin(Method::get, next_page() + "&wait_ms=2000", "", link);
  advance(*poll, Millis{2000});
  EXPECT_EQ(record::decode_page(poll->answers.at(0).body).value().end, backend.revision());
}

TEST_F(RegionPagesTest, OnlyTheLinkAndAnUnlimitedAdminReadPages) {
  EXPECT_EQ(ask(Method::get, next_page(), "", new_caller(backend, Role::admin)).status, 200);
  EXPECT_EQ(ask(Method::get, next_page(), "", new_caller(backend, Role::operating)).status, 403);
  EXPECT_EQ(
      ask(Method::get, next_page(), "", new_caller(backend, Role::admin, {{"drafts"}})).status,
      403);
  EXPECT_EQ(problem_of(ask(Method::get, next_page() + "&pairing=other", "", link)),
            "wrong_cluster");
}

TEST_F(RegionPagesTest, TheLinksTokenCanDoNothingElse) {
  for (const Access& access : access_table(*hub_application())) {
    if (access.role == Role::open || access.role == Role::region) continue;
    std::string target{access.pattern};
    std::erase_if(target, [](char c) { return c == '{' || c == '}'; });
    EXPECT_EQ(ask(access.method, target, "", link).status, 403) << target;
  }
}

TEST(RegionToken, IsStoredAsAReaderWithoutCollectionsForOlderReleases) {
  const std::string stored = to_json(TokenRecord{"link", "sha256:00", Role::region, {}, "", {}});
  EXPECT_THAT(stored, testing::HasSubstr(R"("role":"reader","collections":[])"));
  EXPECT_EQ(parse_token_record(stored).value().role, Role::region);
  EXPECT_FALSE(parse_token_record(stored).value().collections);
}

}  // namespace
}  // namespace mainstay::api
