#include "actors/adapters/http/login.hpp"

#include <algorithm>

#include <openssl/pem.h>
#include <openssl/rsa.h>

#include "runtime/base/base64.hpp"
#include "tests/actor/adapters/http/http_fixture.hpp"

namespace mainstay::adapters {
namespace {

using testing::HasSubstr;

class OAuthTest : public HttpAdapterTest {
 protected:
  OAuthTest() { write("secret", "a+b\r\n"); }
  std::unique_ptr<integration::Adapter> with_oauth(const std::string& more) const {
    return make(erp_, R"("headers":{"X-Tenant":"7"},"poll":[{"type":"a","path":"/a"}],
      "oauth":{"token_url":")" +
                          issuer_.url() + R"(/token/","client_id":"hub",)" + more + "}");
  }
  std::shared_ptr<EVP_PKEY> write_key() const {
    std::shared_ptr<EVP_PKEY> key{EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{2048}),
                                  EVP_PKEY_free};
    const std::shared_ptr<BIO> file{BIO_new_file((root_ / "key.pem").c_str(), "w"), BIO_free};
    PEM_write_bio_PrivateKey(file.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
    return key;
  }

  std::atomic<int> issued_ = 0;
  Counterpart issuer_{[this](const http::Request&) {
    return http::json_response(
        200, R"({"expires_in":"3600","access_token":"t)" + std::to_string(++issued_) + "\"}");
  }};
  Counterpart erp_{[](const http::Request&) { return http::json_response(200, "[]"); }};
};

TEST_F(OAuthTest, TheTokenComesFromAnotherServer) {
  ASSERT_TRUE(with_oauth(R"("client_secret_file":"secret","scope":"a b")")->fetch("", 10));
  EXPECT_EQ(issuer_.last().target, "/api/token/");
  EXPECT_EQ(issuer_.last().body.view(),
            "grant_type=client_credentials&client_id=hub&client_secret=a%2Bb&scope=a%20b");
  EXPECT_EQ(header(issuer_.last(), "X-Tenant"), "");
  EXPECT_EQ(header(erp_.last(), "X-Tenant"), "7");
  EXPECT_EQ(header(erp_.last(), "Authorization"), "Bearer t1");
}

TEST_F(OAuthTest, OnlyARejectionDelaysTheNextTokenRequest) {
  struct Case {
    int status;
    std::string body;
    bool rejects = false;
  };
  for (const Case& first :
       {Case{503, "<html>Down"}, Case{200, "<html>Maintenance"}, Case{404, "Not found"},
        Case{400, R"({"error":"temporarily_unavailable"})"},
        Case{400, R"({"error":"invalid_client"})", true}, Case{401, "<html>No", true}}) {
    std::atomic<int> requests = 0;
    Counterpart issuer{[&](const http::Request&) {
      if (++requests > 1) return http::json_response(200, R"({"access_token":"t"})");
      return http::Response{.status = first.status, .body = Bytes{std::string{first.body}}};
    }};
    const auto adapter =
        make(erp_, R"("poll":[{"type":"a","path":"/a"}],"oauth":{"token_url":")" + issuer.url() +
                       R"(/token","client_id":"hub","client_secret_file":"secret"})");
    const auto failed = adapter->fetch("", 1);
    ASSERT_FALSE(failed) << first.body;
    EXPECT_EQ(failed.error().code, first.rejects ? Errc::unauthorized : Errc::unavailable)
        << first.body;
    EXPECT_EQ(adapter->fetch("", 1).has_value(), !first.rejects) << first.body;
  }
}

TEST_F(OAuthTest, TheSecretMayGoAsBasicAuthentication) {
  ASSERT_TRUE(
      with_oauth(R"("client_secret_file":"secret","authentication":"basic")")->fetch("", 1));
  EXPECT_EQ(header(issuer_.last(), "Authorization"), "Basic " + base64("hub:a%2Bb"));
  EXPECT_EQ(issuer_.last().body.view(), "grant_type=client_credentials");
}

TEST_F(OAuthTest, AnAssertionIsSignedWithThePrivateKey) {
  const auto key = write_key();
  ASSERT_TRUE(with_oauth(R"("private_key_file":"key.pem","key_id":"k1","claims":{"scope":["x"]})")
                  ->fetch("", 1));
  const std::string form{issuer_.last().body.view()};
  const std::string jwt = form.substr(form.rfind('=') + 1);
  const std::size_t first = jwt.find('.'), last = jwt.rfind('.');
  EXPECT_EQ(bytes_of_base64_url(jwt.substr(0, first)), R"({"alg":"RS256","typ":"JWT","kid":"k1"})");
  const json::Value claims = json_of(bytes_of_base64_url(jwt.substr(first + 1, last - first - 1)));
  EXPECT_EQ(text_at(claims, "/aud"), issuer_.url() + "/token/");
  EXPECT_EQ(text_at(claims, "/scope/0"), "x");
  const std::string signature = bytes_of_base64_url(jwt.substr(last + 1));
  const std::shared_ptr<EVP_MD_CTX> check{EVP_MD_CTX_new(), EVP_MD_CTX_free};
  ASSERT_EQ(EVP_DigestVerifyInit(check.get(), nullptr, EVP_sha256(), nullptr, key.get()), 1);
  EXPECT_EQ(
      EVP_DigestVerify(check.get(), reinterpret_cast<const unsigned char*>(signature.data()),
                       signature.size(), reinterpret_cast<const unsigned char*>(jwt.data()), last),
      1);
  EXPECT_THAT(with_oauth(R"("private_key_file":"key.pem","algorithm":"ES256")")
                  ->fetch("", 1)
                  .error()
                  .message,
              HasSubstr("cannot sign with ES256"));
}

class SteppedClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return MonotonicTime{} + passed; }
  WallTime wall() const override { return WallTime{} + passed; }
  std::chrono::seconds passed{1};
};

TEST_F(OAuthTest, ATokenIsRenewedBeforeItExpires) {
  const json::Value table = json_of(
      R"({"client_id":"hub","client_secret_file":"secret","token_url":")" + issuer_.url() + "\"}");
  Settings settings{table};
  HttpEndpoint endpoint;
  endpoint.url = erp_.url();
  endpoint.login = take_oauth(settings, root_.string());
  SteppedClock clock;
  HttpCalls calls{endpoint, clock};
  for (const auto& [seconds, token] :
       {std::pair{1, "Bearer t1"}, {3'000, "Bearer t1"}, {3'590, "Bearer t2"}}) {
    clock.passed = std::chrono::seconds{seconds};
    ASSERT_TRUE(calls.call({.target = "/"}));
    EXPECT_EQ(header(erp_.last(), "Authorization"), token);
  }
}

TEST_F(OAuthTest, ATokenInTheQueryStaysOutOfThePosition) {
  Counterpart erp{[](const http::Request& request) {
    if (!query_value(request, "after").empty()) return http::json_response(200, R"({"value":[]})");
    return http::json_response(
        200, R"({"value":[{"id":1}],"@odata.nextLink":"/a?access_token=t1&after=1"})");
  }};
  const auto adapter =
      make(erp, R"("token_parameter":"access_token","login":{"url":")" + issuer_.url() +
                    R"(","path":"/token","form":"query","body":{"app":"hub","sign":"{signature}"},
      "signed_text":"apphub","password_file":"secret","token":"/access_token"},
      "poll":[{"type":"a","path":"/a","paging":"odata"}])");
  inbox_.commit(adapter->fetch("", 10).value());
  EXPECT_THAT(inbox_.position, testing::Not(HasSubstr("t1")));
  EXPECT_EQ(read_pass(*adapter), "");
  EXPECT_EQ(erp.last().target, "/api/a?after=1&access_token=t1");
  EXPECT_EQ(header(erp.last(), "Authorization"), "");
  EXPECT_EQ(issuer_.last().method, http::Method::get);
  EXPECT_EQ(query_value(issuer_.last(), "sign"), "+fBJIehrWXeQKST574n8z9wbFthCTK1p49GTWqBxgTs=");
}

}  // namespace
}  // namespace mainstay::adapters
