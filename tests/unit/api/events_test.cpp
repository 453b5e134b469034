#include <gmock/gmock.h>

#include "runtime/operations/events/event_log.hpp"
#include "tests/unit/api/callers.hpp"

namespace mainstay::api {
namespace {

class EventRouteTest : public testing::Test {
 protected:
  EventRouteTest() {
    const WallTime now = node_.clock.wall();
    log_->add({{now - Millis{5'000}, "a", events::Severity::info, {}, ""},
               {now, "b", events::Severity::info, {}, "", "hub-letters"},
               {now, "c", events::Severity::error, {{"node", json::Value::number(2)}}, "Text"}});
    node_.backend.refusal = Error{Errc::deadline_exceeded, "no quorum"};
  }

  ApiOptions options() const {
    ApiOptions made = with_auth("bootstrap");
    made.events = log_;
    return made;
  }
  http::Response list(const std::string& query) {
    return node_.ask(http::Method::get, "/v1/events?" + query, "", caller_);
  }
  static std::string codes(const http::Response& page) {
    std::string all;
    for (const auto& event : ApiFixture::items_of(page, "events"))
      all += event.at("code").as_string().c_str();
    return all;
  }

  const std::shared_ptr<events::EventLog> log_ = std::make_shared<events::EventLog>();
  ApiFixture node_{options()};
  ApiFixture::Fields caller_ = new_caller(node_.backend, Role::reader);
};

TEST_F(EventRouteTest, PagesAreNewestFirstAndNeedNoQuorum) {
  const http::Response first = list("limit=1");
  EXPECT_EQ(ApiFixture::items_of(first, "events").at(0),
            boost::json::parse(R"({"id":3,"time":"2023-11-14T22:13:20.000Z","code":"c",
                "severity":"error","parameters":{"node":2},"message":"Text"})"));
  const http::Response rest = list("limit=2&after=" + ApiFixture::text_of(first, "next"));
  EXPECT_EQ(codes(rest), "ba");
  EXPECT_TRUE(ApiFixture::body_of(rest).at("next").is_null());
  EXPECT_EQ(codes(list("since=2023-11-14T22:13:20Z")), "cb");
  for (const char* query : {"after=7", "after=7-", "after=7-1x", "since=now", "limit=0"})
    EXPECT_EQ(list(query).status, 400) << query;
}

TEST_F(EventRouteTest, ALimitedTokenSeesNoEventsOfOtherCollections) {
  caller_ = new_caller(node_.backend, Role::reader, {{"orders"}});
  EXPECT_EQ(codes(list("limit=10")), "ca");
}

}  // namespace
}  // namespace mainstay::api
