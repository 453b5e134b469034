// Tests how the tool handles nodes with untrusted certificates, and endpoints that specify plain
// HTTP.
#include "runtime/net/tls/certificates.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

class TrustTest : public ToolTest {
 protected:
  // Starts a TLS server for the API, with a certificate for `host`.
  std::unique_ptr<http::Server> serve(const std::string& host) {
    const WallTime now = sys::system_clock().wall();
    const std::string name = "api-" + std::to_string(++made_);
    if (made_ == 1) {
      EXPECT_TRUE(tls::make_authority(path("certs"), "plant", now));
    }
    EXPECT_TRUE(tls::make_api_certificate(path("certs"), name, {host}, now));
    http::ServerOptions options;
    options.listen = {"127.0.0.1", 0};
    options.threads = 1;
    options.tls_certificate = path("certs/" + name + ".pem");
    options.tls_key = path("certs/" + name + ".key");
    return std::move(
        http::Server::start(options, sys::system_clock(),
                            [this](http::Request request, const http::Responder& responder) {
                              node_.router(std::move(request), responder);
                            })
            .value());
  }
  Ran get(std::vector<std::string> endpoints, const std::string& ca) {
    std::vector<std::string> arguments{"get", "c", "k", "--ca", ca};
    for (const std::string& endpoint : endpoints)
      arguments.insert(arguments.end(), {"--endpoint", endpoint});
    return run_tool(arguments);
  }

  int made_ = 0;
};

TEST_F(TrustTest, ACertificateThatIsNotTrustedEndsTheCallAndSaysWhy) {
  const auto good = serve("127.0.0.1");
  const auto wrong = serve("plant-a");
  const std::string ca = path("certs/ca.pem");
  ASSERT_TRUE(tls::make_authority(path("other"), "other", sys::system_clock().wall()));
  ok({"put", "c", "k", "1"});
  EXPECT_EQ(get({to_string(good->endpoint())}, ca).code, 0);

  const Ran name = get({to_string(wrong->endpoint())}, ca);
  EXPECT_EQ(name.code, 7);
  EXPECT_THAT(name.err, HasSubstr("its certificate is for plant-a, not for 127.0.0.1"));
  const Ran authority = get({to_string(good->endpoint())}, path("other/ca.pem"));
  EXPECT_EQ(authority.code, 7);
  EXPECT_THAT(authority.err, HasSubstr("signed by the untrusted CA 'cluster plant'"));
  EXPECT_THAT(authority.err, HasSubstr("set --ca or MAINSTAY_CA to"));
  EXPECT_EQ(get({to_string(wrong->endpoint()), to_string(good->endpoint())}, ca).code, 0)
      << "another node is well";
  EXPECT_THAT(run_tool({"status", "--ca", ca, "--endpoint", to_string(wrong->endpoint())}).out,
              HasSubstr("not trusted"));
}

TEST_F(TrustTest, AnEndpointThatSaysHttpIsSpokenToSo) {
  ok({"put", "c", "k", "1"});
  EXPECT_EQ(get({"http://" + node_.address()}, path("none.pem")).code, 0);
}

}  // namespace
}  // namespace mainstay::tool
