#include "actors/adapters/http/signature.hpp"

#include <gmock/gmock.h>

#include "runtime/net/tls/digest.hpp"

namespace mainstay::adapters {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

const WallTime signed_at = WallTime{} + std::chrono::seconds{1'614'265'330};

class SignatureTest : public testing::Test {
 protected:
  void asks(std::string_view body,
            std::initializer_list<std::pair<std::string_view, std::string_view>> fields) {
    request_ = {};
    request_.body = Bytes{std::string{body}};
    for (const auto& [name, value] : fields) request_.headers.add(name, value);
  }
  std::string wrong(WallTime now = signed_at) const {
    return wrong_signature(request_, rules_, now).value_or("");
  }
  http::Request request_;
  SignatureRules rules_;
};

// The values are from the example in Standard Webhooks 1.0.0, section "Signature scheme".
TEST_F(SignatureTest, OfIdTimeAndBodyWithAKeyInBase64) {
  rules_.keys = keys_in("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw\n");
  rules_.header = "webhook-signature";
  rules_.prefix = "v1,";
  rules_.timestamp_header = "webhook-timestamp";
  rules_.text = "{webhook-id}.{timestamp}.{body}";
  const auto with = [this](const char* signatures) {
    asks(R"({"test": 2432232314})", {{"webhook-id", "msg_p5jXN8AQM9LWM0D4loKWxJek"},
                                     {"webhook-timestamp", "1614265330"},
                                     {"webhook-signature", signatures}});
  };
  with("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
  EXPECT_EQ(wrong(), "");
  with("v1,AAAA v1a,BBBB v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
  EXPECT_EQ(wrong(), "") << "a sender that changes its key signs with both";
  with("v1a,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
  EXPECT_THAT(wrong(), HasSubstr("does not contain a valid signature"));
}

TEST_F(SignatureTest, WithTheTimeInTheSameField) {
  rules_.keys = {"whsec_old", "whsec_new"};
  rules_.header = rules_.timestamp_header = "Stripe-Signature";
  rules_.prefix = "v1=";
  for (const std::string& key : rules_.keys) {
    const std::string good = tls::hmac_sha256_hex(key, "1614265330.{}");
    asks("{}", {{"Stripe-Signature", "t=1614265330,v1=00ff,v1=" + good + ",v0=1"}});
    EXPECT_EQ(wrong(), "");
    EXPECT_THAT(wrong(signed_at + std::chrono::minutes{6}), HasSubstr("may be a replay"));
    EXPECT_THAT(wrong(signed_at - std::chrono::minutes{6}), HasSubstr("may be a replay"));
  }
}

TEST_F(SignatureTest, OfAnyTextThatASenderMakes) {
  rules_.keys = {"key"};
  rules_.header = "X-Slack-Signature";
  rules_.prefix = "v0=";
  rules_.timestamp_header = "X-Slack-Request-Timestamp";
  rules_.text = "v0:{timestamp}:{body}";
  const std::string good = "v0=" + tls::hmac_sha256_hex("key", "v0:1614265330:{a}{body}");
  asks("{a}{body}", {{"X-Slack-Signature", good}, {"X-Slack-Request-Timestamp", "1614265330"}});
  EXPECT_EQ(wrong(), "") << "what stands in braces in the body is not filled in";
  for (const char* same : {"1614265330000", "2021-02-25T15:02:10Z", "2021-02-25T16:02:10+01:00"}) {
    const std::string text = std::string{"v0:"} + same + ":x";
    asks("x", {{"X-Slack-Signature", "v0=" + tls::hmac_sha256_hex("key", text)},
               {"X-Slack-Request-Timestamp", same}});
    EXPECT_EQ(wrong(), "") << same;
  }
}

TEST_F(SignatureTest, WithoutOneNobodyIsBelieved) {
  rules_.keys = {"key"};
  asks("{}", {});
  EXPECT_THAT(wrong(), HasSubstr("does not contain a valid signature"));
  asks("{}", {{"X-Signature", "sha256="}});
  EXPECT_THAT(wrong(), HasSubstr("does not contain a valid signature"));
}

TEST(Keys, AreWhatTheFileHolds) {
  EXPECT_THAT(keys_in("\xEF\xBB\xBFhush\r\n"), ElementsAre("hush"));
  EXPECT_THAT(keys_in("a\nb\n"), ElementsAre("a\nb")) << "a line of a key is no key";
  EXPECT_THAT(keys_in("whsec_"), ElementsAre("whsec_")) << "an empty key would be everybody's";
  EXPECT_THAT(keys_in("\n"), ElementsAre());
}

}  // namespace
}  // namespace mainstay::adapters
