#include "actors/adapters/http/http_calls.hpp"

#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using integration::Verdict;
using testing::ElementsAre;
using testing::HasSubstr;

const integration::Effect& order() {
  static const integration::Effect effect{"order/1", "order", "1", json_of(R"({"n":"1"})")};
  return effect;
}

class SessionTest : public HttpAdapterTest {
 protected:
  SessionTest() { write("password", "hush\n"); }
  std::unique_ptr<integration::Adapter> logged_in(const std::string& login) const {
    return make(R"({"url":")" + erp_.url() + R"(","idempotent":true,
      "answers":{"session_lost":{"/code":1001}},"login":{"path":"/login",
      "password_file":"password",)" +
                login + R"(},"out":[{"type":"order","path":"/orders","form":"plain"}]})");
  }
  http::Response answer(const http::Request& request) {
    if (request.target == "/api/login") {
      ++logins_;
      http::Response response =
          http::json_response(200, refuses_ ? R"({"success":false,"message":"wrong password"})"
                                            : R"({"token":"t)" + std::to_string(logins_) + "\"}");
      response.headers = {{"Set-Cookie", "a=1; Path=/; HttpOnly"},
                          {"Set-Cookie", "b=" + std::to_string(logins_)}};
      return response;
    }
    if (header(request, "Cookie") != "a=1; b=" + std::to_string(valid_))
      return lost_by_status_ ? http::Response{.status = 401}
                             : http::json_response(200, R"({"code":1001})");
    return http::json_response(200, R"({"code":0})");
  }

  std::atomic<int> logins_ = 0;
  std::atomic<int> valid_ = 1;  // The number of the only session that the server accepts.
  std::atomic<bool> refuses_ = false;
  std::atomic<bool> lost_by_status_ = false;
  Counterpart erp_{[this](const http::Request& request) { return answer(request); }};
};

TEST_F(SessionTest, IsBegunWithTheFirstCallAndRenewedWhenItIsLost) {
  const auto adapter = logged_in(R"("body":{"user":"hub","password":"{password}"},
    "token":"/token")");
  EXPECT_EQ(adapter->apply(order()).verdict, Verdict::done);
  EXPECT_EQ(adapter->apply(order()).verdict, Verdict::done);
  EXPECT_EQ(header(erp_.last(), "Authorization"), "Bearer t1");
  EXPECT_THAT(erp_.targets(), ElementsAre("/api/login", "/api/orders", "/api/orders"));
  for (const bool by_status : {false, true}) {
    lost_by_status_ = by_status;
    ++valid_;
    EXPECT_EQ(adapter->apply(order()).verdict, Verdict::done);
    EXPECT_EQ(logins_, valid_);
  }
  // The server rejects even a fresh session. The operation was not applied, so it can be retried.
  valid_ = 99;
  EXPECT_EQ(adapter->apply(order()).verdict, Verdict::transient);
}

TEST_F(SessionTest, ALoginMayBeAForm) {
  http::Request login;
  Counterpart erp{[&](const http::Request& request) {
    if (request.target == "/api/token") login = request;
    return http::json_response(200, R"({"access_token":"x"})");
  }};
  write("password", "a&b");
  const auto adapter = make(R"({"url":")" + erp.url() + R"(","idempotent":true,"login":{
    "path":"/token","form":"form","body":{"grant_type":"client_credentials","client_id":"hub",
    "client_secret":"{password}"},"password_file":"password","token":"/access_token"},
    "out":[{"type":"order","path":"/orders"}]})");
  EXPECT_EQ(adapter->apply(order()).verdict, Verdict::done);
  EXPECT_EQ(login.body.view(), "grant_type=client_credentials&client_id=hub&client_secret=a%26b");
  EXPECT_EQ(header(erp.last(), "Authorization"), "Bearer x");
}

// Many systems lock an account after a few wrong passwords.
TEST_F(SessionTest, ARefusedLoginIsNotRepeatedWithTheSamePassword) {
  refuses_ = true;
  const auto adapter = logged_in(R"("body":{"password":"{password}"})");
  for (int i = 0; i < 3; ++i) {
    const auto result = adapter->apply(order());
    EXPECT_EQ(result.verdict, Verdict::transient);
    EXPECT_THAT(result.detail, HasSubstr("wrong password"));
  }
  EXPECT_EQ(logins_, 1);
  write("password", "right");
  refuses_ = false;
  valid_ = 2;
  EXPECT_EQ(adapter->apply(order()).verdict, Verdict::done);
}

TEST_F(SessionTest, ATokenMayHaveAHeaderOfItsOwn) {
  Counterpart erp{[](const http::Request&) { return http::json_response(200, "{}"); }};
  const auto adapter = make(R"({"url":")" + erp.url() + R"(","idempotent":true,
    "token_file":"password","token_header":"X-Api-Key","out":[{"type":"order","path":"/orders"}]})");
  EXPECT_EQ(adapter->apply(order()).verdict, Verdict::done);
  EXPECT_EQ(header(erp.last(), "X-Api-Key"), "hush");
}

// Some servers do not report an expired session with 401. They send the login page or redirect to
// it.
TEST_F(SessionTest, MayEndInTheMiddleOfAListWithoutAWord) {
  for (const int status : {200, 302, 403, 419}) {
    std::atomic<int> logins = 0;
    Counterpart shop{[&](const http::Request& request) {
      if (request.target == "/api/login")
        return http::json_response(200, "{\"token\":\"" + std::to_string(++logins) + "\"}");
      const bool last = request.target.ends_with("page=2");
      if (header(request, "Authorization") != (last ? "Bearer 2" : "Bearer 1"))
        return http::Response{.status = status, .body = Bytes{std::string{"<html>Sign in"}}};
      http::Response page = http::json_response(200, last ? R"([{"id":2}])" : R"([{"id":1}])");
      if (!last) page.headers.emplace_back("Link", R"(<?page=2>; rel="next")");
      return page;
    }};
    const auto adapter = make(R"({"url":")" + shop.url() + R"(","login":{"path":"/login",
      "body":{},"token":"/token"},"poll":[{"type":"order","path":"/orders"}]})");
    inbox_ = {};
    for (int i = 0; i < 2; ++i) {
      const auto page = adapter->fetch(inbox_.position, 10);
      ASSERT_TRUE(page) << status << ": " << page.error().message;
      inbox_.commit(*page);
    }
    EXPECT_THAT(inbox_.order, ElementsAre("1", "2")) << status;
    // The request is also rejected in a fresh session. The adapter must not log in again for every
    // request.
    for (int i = 0; i < 5; ++i) EXPECT_FALSE(adapter->fetch("", 10));
    EXPECT_EQ(logins, 3) << status;
  }
}

TEST_F(SessionTest, AnEffectIsNotRepeatedBehindAPage) {
  std::atomic<int> made = 0;
  Counterpart shop{[&](const http::Request& request) {
    if (request.target == "/api/orders") ++made;
    return request.target == "/api/orders" ? http::Response{.status = 302}
                                           : http::json_response(200, R"({"token":"x"})");
  }};
  const auto adapter = make(R"({"url":")" + shop.url() + R"(","login":{"path":"/login","body":{},
    "token":"/token"},"out":[{"type":"order","path":"/orders","lookup":"/orders/{key}"}]})");
  EXPECT_EQ(adapter->apply(order()).verdict, Verdict::unknown) << "it is looked up";
  EXPECT_EQ(made, 1);
  EXPECT_EQ(adapter->apply(order()).verdict, Verdict::unparsable) << "it was not the session";
}

TEST(HttpLinks, StayAtTheCounterpart) {
  HttpEndpoint endpoint;
  endpoint.url = "https://ERP.example/api";
  HttpCalls calls{endpoint, sys::system_clock()};
  const auto path = [&](const std::string& link) {
    return calls.path_of_link(link, "/orders?a=1").value_or("elsewhere");
  };
  EXPECT_EQ(path("https://erp.example/api/orders?page=2"), "/orders?page=2");
  EXPECT_EQ(path("http://erp.example/api/orders?page=2"), "/orders?page=2")
      << "as a server behind a proxy writes it, which does not know of https";
  EXPECT_EQ(path("https://erp.example/api/./订单?$filter=a eq 1#2"), "/./订单?$filter=a eq 1#2");
  EXPECT_EQ(path("//erp.example/api/orders"), "/orders");
  EXPECT_EQ(path("/api/orders?page=2"), "/orders?page=2");
  EXPECT_EQ(path("?page=2"), "/orders?page=2");
  for (const char* link : {"https://other.example/api/x", "https://erp.example:8443/api/x",
                           "//other.example/api/x", "/apis/x", "/other"})
    EXPECT_EQ(path(link), "elsewhere") << link;
}

}  // namespace
}  // namespace mainstay::adapters
