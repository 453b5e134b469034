#include "actors/adapters/http/webhook.hpp"

#include <future>

#include "runtime/base/base64.hpp"
#include "runtime/net/http/gzip.hpp"
#include "runtime/net/tls/digest.hpp"
#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::IsEmpty;
using testing::SizeIs;

class WebhookTest : public HttpAdapterTest {
 protected:
  void start(const std::string& more = "") {
    write("secret", "key\n");
    adapter_ = make(R"({"webhook":{"listen":"127.0.0.1:0","path":"/hook","type":"order",
      "id":"/id","subject":"/id","secret_file":"secret","timestamp_header":"X-Time")" +
                    more + "}}");
    ASSERT_TRUE(adapter_->acknowledge(""));
    ASSERT_TRUE(static_cast<HttpAdapter&>(*adapter_).open());
    EXPECT_FALSE(adapter_->wait_for_news(Millis{1}).value());
  }
  integration::Page fetch_news() {
    EXPECT_TRUE(adapter_->wait_for_news(Millis{20'000}).value());
    return adapter_->fetch(inbox_.position, 10).value();
  }
  std::optional<config::Endpoint> listens() const {
    return static_cast<HttpAdapter&>(*adapter_).listens();
  }
  static std::string now() {
    return std::to_string(sys::millis_of(sys::system_clock().wall()) / 1000);
  }
  http::Call call(const std::string& body, const std::string& time, const std::string& key) const {
    http::Call call{.method = http::Method::post, .target = "/hook"};
    call.headers = {{"X-Time", time},
                    {"X-Signature", "sha256=" + tls::hmac_sha256_hex(key, time + "." + body)}};
    call.body = Bytes{body};
    return call;
  }
  std::future<int> send(const http::Call& call) {
    return std::async(std::launch::async, [this, call] {
      const auto reply =
          client_.call(*listens(), call, sys::system_clock().monotonic() + Millis{20'000});
      return reply ? reply->status : -1;
    });
  }

  std::unique_ptr<integration::Adapter> adapter_;
  http::Client client_;
};

TEST_F(WebhookTest, IsAnsweredOnceItIsCommitted) {
  start();
  auto answer = send(call(R"({"id":"A"})", now(), "key"));
  const auto page = fetch_news();
  ASSERT_THAT(page.messages, SizeIs(1));
  EXPECT_EQ(page.messages[0].id, "A");
  EXPECT_EQ(page.messages[0].type, "order");
  EXPECT_EQ(page.messages[0].subject, "A");
  EXPECT_EQ(answer.wait_for(Millis{50}), std::future_status::timeout);
  // The message has not been acknowledged, so the adapter returns it again.
  EXPECT_THAT(adapter_->fetch("", 10).value().messages, SizeIs(1));
  ASSERT_TRUE(adapter_->acknowledge(page.position));
  EXPECT_EQ(answer.get(), 202);
}

TEST_F(WebhookTest, IsSentAwayWhenTheCommitTakesTooLong) {
  start(R"(,"answer_within":"200ms")");
  auto answer = send(call(R"({"id":"A"})", now(), "key"));
  const auto page = fetch_news();
  EXPECT_EQ(answer.get(), 503);
  // The message may still be committed after the 503. The sender's retry is then a duplicate, and
  // gets a success response.
  inbox_.commit(page);
  ASSERT_TRUE(adapter_->acknowledge(page.position));
  answer = send(call(R"({"id":"A"})", now(), "key"));
  const auto again = fetch_news();
  inbox_.commit(again);
  EXPECT_EQ(inbox_.duplicates, 1u);
  ASSERT_TRUE(adapter_->acknowledge(again.position));
  EXPECT_EQ(answer.get(), 202);
}

TEST_F(WebhookTest, OthersAreRefused) {
  start();
  EXPECT_EQ(send(call("{}", now(), "wrong")).get(), 401);
  EXPECT_EQ(send(call("{}", "1000", "key")).get(), 401);
  EXPECT_EQ(send(call("{}", "99999999999999999", "key")).get(), 401);
  http::Call other = call("{}", now(), "key");
  other.target = "/other";
  EXPECT_EQ(send(other).get(), 404);
  other = call("{}", now(), "key");
  other.method = http::Method::put;
  EXPECT_EQ(send(other).get(), 405);
  other = call("{}", now(), "key");
  other.body = Bytes{std::string{"{ }"}};
  EXPECT_EQ(send(other).get(), 401);
  EXPECT_THAT(adapter_->fetch("", 10).value().messages, IsEmpty());
}

TEST_F(WebhookTest, ARequestWithoutItsDeclaredIdIsRefused) {
  start();
  EXPECT_EQ(send(call(R"({"sku":"A"})", now(), "key")).get(), 400);
  EXPECT_THAT(adapter_->fetch("", 10).value().messages, IsEmpty());
}

TEST_F(WebhookTest, TooManyAreSentAway) {
  start(R"(,"waiting_max":1)");
  auto first = send(call(R"({"id":"A"})", now(), "key"));
  const auto page = fetch_news();
  EXPECT_EQ(send(call(R"({"id":"B"})", now(), "key")).get(), 503);
  ASSERT_TRUE(adapter_->acknowledge(page.position));
  EXPECT_EQ(first.get(), 202);
}

TEST_F(WebhookTest, ThoseWhoWaitAreSentAwayAtTheEnd) {
  start();
  auto answer = send(call(R"({"id":"A"})", now(), "key"));
  static_cast<void>(fetch_news());
  adapter_.reset();
  const int status = answer.get();
  EXPECT_TRUE(status == 503 || status == -1) << status;
}

TEST_F(WebhookTest, TakesCloudEvents) {
  adapter_ = make(R"({"webhook":{"listen":"127.0.0.1:0","path":"/hook","unsigned":true}})");
  ASSERT_TRUE(static_cast<HttpAdapter&>(*adapter_).open());
  http::Call binary{.method = http::Method::post, .target = "/hook"};
  binary.headers = {{"ce-specversion", "1.0"},
                    {"ce-id", "7"},
                    {"ce-source", "/shop"},
                    {"ce-type", "com.example.order"},
                    {"ce-subject", "O-1"}};
  binary.body = Bytes{std::string{R"({"n":1.50})"}};
  auto answer = send(binary);
  const auto page = fetch_news();
  ASSERT_THAT(page.messages, SizeIs(1));
  EXPECT_EQ(page.messages[0].id, "/shop/7");
  EXPECT_EQ(page.messages[0].version, "");
  EXPECT_EQ(page.messages[0].type, "com.example.order");
  EXPECT_EQ(page.messages[0].subject, "O-1");
  EXPECT_EQ(json::find(adapter_->decode(page.messages[0]).value()[0], "/data/n")->text(), "1.50");
  ASSERT_TRUE(adapter_->acknowledge(page.position));
  EXPECT_EQ(answer.get(), 202);
}

TEST_F(WebhookTest, AttributesInHeadersAreDecoded) {
  adapter_ = make(R"({"webhook":{"listen":"127.0.0.1:0","path":"/hook","unsigned":true}})");
  ASSERT_TRUE(static_cast<HttpAdapter&>(*adapter_).open());
  http::Call binary{.method = http::Method::post, .target = "/hook"};
  binary.headers = {{"ce-specversion", "1.0"},
                    {"ce-id", "%e2%82%AC 7"},
                    {"ce-source", "\"/shop \\\"a\\\"\""},
                    {"ce-type", "100%"}};
  binary.body = Bytes{std::string{"{}"}};
  auto answer = send(binary);
  const auto page = fetch_news();
  ASSERT_THAT(page.messages, SizeIs(1));
  EXPECT_EQ(page.messages[0].id, "/shop \"a\"/\xe2\x82\xac 7");
  EXPECT_EQ(page.messages[0].type, "100%");
  ASSERT_TRUE(adapter_->acknowledge(page.position));
  EXPECT_EQ(answer.get(), 202);
  binary.headers[1].second = "%C0%A0";  // This is an overlong UTF-8 encoding of a space.
  EXPECT_EQ(send(binary).get(), 400);
}

class SenderTest : public WebhookTest {
 protected:
  void start_for(const std::string& sender) {
    write("secret", "hush");
    adapter_ = make(R"({"webhook":{"listen":"127.0.0.1:0","path":"/hook","secret_file":"secret",
      "sender":")" + sender +
                    R"("}})");
    ASSERT_TRUE(static_cast<HttpAdapter&>(*adapter_).open());
  }
  http::Call from(const std::string& body,
                  std::vector<std::pair<std::string, std::string>> headers) const {
    http::Call call{.method = http::Method::post, .target = "/hook"};
    call.headers = std::move(headers);
    call.body = Bytes{body};
    return call;
  }
  integration::RawMessage taken(const http::Call& call, int status) {
    auto answer = send(call);
    const auto page = fetch_news();
    EXPECT_THAT(page.messages, SizeIs(1));
    inbox_.commit(page);
    EXPECT_TRUE(adapter_->acknowledge(page.position));
    EXPECT_EQ(answer.get(), status);
    return page.messages.empty() ? integration::RawMessage{} : page.messages[0];
  }
  // A request body and its signature. In base64, the signature equals the output of `openssl dgst
  // -sha256 -hmac hush -binary | base64`.
  const std::string body_ = R"({"id": 1017})";
  const std::string hex_ = tls::hmac_sha256_hex("hush", body_);
  std::string base64_of_hex() const {
    std::string bytes;
    for (std::size_t i = 0; i < hex_.size(); i += 2)
      bytes += static_cast<char>(std::stoi(hex_.substr(i, 2), nullptr, 16));
    return base64(bytes);
  }
};

TEST_F(SenderTest, Shopify) {
  start_for("shopify");
  const auto message = taken(from(body_, {{"X-Shopify-Hmac-Sha256", base64_of_hex()},
                                          {"X-Shopify-Topic", "orders/create"},
                                          {"X-Shopify-Webhook-Id", "w-1"}}),
                             200);
  EXPECT_EQ(message.type, "orders/create");
  EXPECT_EQ(message.id, "1017");
  EXPECT_EQ(send(from(body_, {{"X-Shopify-Hmac-Sha256", "wrong"}})).get(), 401);
}

TEST_F(SenderTest, WooCommerceWithItsPing) {
  start_for("woocommerce");
  EXPECT_EQ(
      send(from("webhook_id=3", {{"Content-Type", "application/x-www-form-urlencoded"}})).get(),
      200);
  const auto delivered = [&](const std::string& delivery) {
    return taken(from(body_, {{"X-WC-Webhook-Signature", base64_of_hex()},
                              {"X-WC-Webhook-Topic", "order.updated"},
                              {"X-WC-Webhook-Delivery-ID", delivery}}),
                 200);
  };
  EXPECT_EQ(delivered("d1").type, "order.updated");
  // The same body with another delivery ID is accepted, because a record may return to an earlier
  // state. Only a repeated delivery ID is a duplicate.
  delivered("d2");
  EXPECT_EQ(inbox_.duplicates, 0U);
  delivered("d2");
  EXPECT_EQ(inbox_.duplicates, 1U);
}

TEST_F(SenderTest, GitHubWithItsPingAndItsForm) {
  start_for("github");
  EXPECT_EQ(send(from("{}", {{"X-GitHub-Event", "ping"}})).get(), 200);
  const std::string form = "payload=%7B%22n%22%3A1%7D";
  const auto message =
      taken(from(form, {{"X-Hub-Signature-256", "sha256=" + tls::hmac_sha256_hex("hush", form)},
                        {"Content-Type", "application/x-www-form-urlencoded"},
                        {"X-GitHub-Event", "push"},
                        {"X-GitHub-Delivery", "g-1"}}),
            200);
  EXPECT_EQ(message.body, R"({"n":1})");
  EXPECT_EQ(message.type, "push");
  EXPECT_EQ(message.id, "g-1");
}

TEST_F(SenderTest, StandardWebhooksTellTheirTypeInTheBody) {
  start_for("standard");
  const std::string body = R"({"type":"invoice.paid","data":{"id":"i-1"}})";
  const std::string time = now();
  const std::string hex = tls::hmac_sha256_hex("hush", "m-1." + time + "." + body);
  const auto message = taken(from(body, {{"webhook-id", "m-1"},
                                         {"webhook-timestamp", time},
                                         {"webhook-signature", "v1,00 v1," + hex}}),
                             202);
  EXPECT_EQ(message.type, "invoice.paid");
  EXPECT_EQ(message.id, "m-1");
}

// Many senders first verify the endpoint with a challenge value, which the receiver must echo.
TEST_F(SenderTest, WhoAsksWhetherAnybodyListensHearsHisOwnWord) {
  start_for("plain");
  const auto ask = [this](http::Method method, const std::string& target, const std::string& body) {
    http::Call question = from(body, {{"Content-Type", "application/json"}});
    question.method = method;
    question.target = target;
    const auto reply =
        client_.call(*listens(), question, sys::system_clock().monotonic() + Millis{20'000});
    return reply ? std::to_string(reply->status) + " " + reply->body : "";
  };
  EXPECT_EQ(ask(http::Method::post, "/hook?validationToken=a%20b%2B", ""), "200 a b+");
  EXPECT_EQ(ask(http::Method::get, "/hook?hub.mode=subscribe&hub.challenge=17", ""), "200 17");
  EXPECT_EQ(ask(http::Method::post, "/hook", R"({"type":"url_verification","challenge":"x"})"),
            R"(200 {"challenge":"x"})");
  EXPECT_EQ(ask(http::Method::post, "/hook", R"({"type":"order","challenge":"x"})").substr(0, 3),
            "401");
}

TEST_F(SenderTest, AnOldAndANewSecretMayBeGoodAtOnce) {
  write("old", "hush");
  write("new", "hist");
  adapter_ = make(R"({"webhook":{"listen":"127.0.0.1:0","path":"/hook","type":"/event",
    "secret_file":["old","new"]}})");
  ASSERT_TRUE(static_cast<HttpAdapter&>(*adapter_).open());
  for (const char* key : {"hush", "hist"}) {
    const std::string body = R"({"event":")" + std::string{key} + "\"}";
    const auto signature = "sha256=" + tls::hmac_sha256_hex(key, body);
    EXPECT_EQ(taken(from(body, {{"X-Signature", signature}}), 202).type, key);
  }
  EXPECT_EQ(send(from("{}", {{"X-Signature", "sha256=" + tls::hmac_sha256_hex("", "{}")}})).get(),
            401);
}

TEST_F(SenderTest, CloudEventsAskWhetherTheyAreWanted) {
  start_for("cloudevents");
  http::Call question{.method = http::Method::options, .target = "/hook"};
  question.headers = {{"WebHook-Request-Origin", "events.example"}};
  const auto reply =
      client_.call(*listens(), question, sys::system_clock().monotonic() + Millis{20'000});
  ASSERT_TRUE(reply);
  EXPECT_EQ(reply->status, 200);
  EXPECT_EQ(reply->headers.find("WebHook-Allowed-Origin"), "events.example");
  EXPECT_EQ(reply->headers.find("WebHook-Allowed-Rate"), "*");
}

TEST_F(SenderTest, APlainSenderMaySignInBase64AndPack) {
  start_for("plain");
  const std::string packed = http::gzip(body_);
  const auto message =
      taken(from(packed, {{"X-Signature", "sha256=" + tls::hmac_sha256_hex("hush", packed)},
                          {"Content-Encoding", "gzip"}}),
            202);
  EXPECT_EQ(message.body, body_);
  taken(from(body_, {{"X-Signature", "sha256=" + base64_of_hex()}}), 202);
}

}  // namespace
}  // namespace mainstay::adapters
