#include "runtime/tool/local_node.hpp"

#include <filesystem>
#include <fstream>

#include "runtime/tool/configuration.hpp"
#include "runtime/tool/context.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

class LocalNodeTest : public ToolTest {
 protected:
  std::string node_file(const std::string& api) {
    return write_file(
        "node.toml", "[node]\nid = 1\n[data]\ndirectory = \"" + path("data") + "\"\n[api]\n" + api);
  }

  // Returns the local API endpoints of a node that listens on all interfaces and has a certificate
  // for `host`.
  LocalApi api_with_certificate_for(const std::string& host) {
    const std::string certs = path("for-" + host);
    ok({"certs", "init-ca", "--directory", certs});
    ok({"certs", "api", "api", "--directory", certs, "--host", host});
    return find_local_api({}, {{"MAINSTAY_NODE_ID", "1"},
                               {"MAINSTAY_API_LISTEN", "[::]:8400"},
                               {"MAINSTAY_API_ADVERTISE", "plant.invalid:443"},
                               {"MAINSTAY_API_TLS_CERTIFICATE", certs + "/api.pem"},
                               {"MAINSTAY_API_TLS_KEY", certs + "/api.key"},
                               {"MAINSTAY_TLS_CA", "ca.pem"},
                               {"MAINSTAY_TLS_CERTIFICATE", "node.pem"},
                               {"MAINSTAY_TLS_KEY", "node.key"}});
  }
};

TEST_F(LocalNodeTest, TheAddressIsOneThatTheCertificateNames) {
  EXPECT_EQ(api_with_certificate_for("127.0.0.1").endpoints, "https://127.0.0.1:8400");
  EXPECT_EQ(api_with_certificate_for("localhost").endpoints, "https://localhost:8400");
  const LocalApi api = api_with_certificate_for("plant.invalid");
  EXPECT_EQ(api.endpoints, "https://plant.invalid:443");
  EXPECT_EQ(api.ca, "ca.pem");
}

TEST_F(LocalNodeTest, DoctorFindsARepositoryOnTheDataDisk) {
  for (const char* folder : {"data", "services", "vault"})
    std::filesystem::create_directory(path(folder));
  const std::string file = node_file("listen = \"" + node_.address() +
                                     "\"\n[services]\ndirectory = \"" + path("services") + "\"\n");
  const auto findings_with = [&](const std::string& repository) {
    std::ofstream{path("services/a.toml")} << "kind = 'backup'\n[settings]\nrepository = '"
                                           << repository << "'\n";
    return run_tool({"doctor", "--offline", "--config", file}).out;
  };
  EXPECT_THAT(findings_with(path("vault")), testing::HasSubstr("shared-disk"));
  EXPECT_THAT(findings_with("/proc"), testing::Not(testing::HasSubstr("shared-disk")));
}

TEST_F(LocalNodeTest, DoctorAndTheBundleAskTheNodeOfTheFile) {
  const std::string file = node_file("listen = \"" + node_.address() + "\"\n");
  EXPECT_THAT(run_tool({"doctor", "--config", file}).out,
              testing::AllOf(testing::Not(testing::HasSubstr("nobody-answers")),
                             testing::Not(testing::HasSubstr("127.0.0.1:7400"))));
  EXPECT_THAT(
      run_tool({"debug", "bundle", "--config", file, "--output", path("bundle"), "--json"}).out,
      testing::HasSubstr("/cluster.json"));
}

TEST_F(LocalNodeTest, AGivenEndpointWins) {
  ContextFlags flags;
  flags.configurations = {node_file("listen = \"" + node_.address() + "\"\n")};
  EXPECT_EQ(to_string(find_context(flags, {})->endpoints.at(0)), node_.address());
  EXPECT_EQ(to_string(find_context(flags, {{"MAINSTAY_ENDPOINTS", "a:1"}})->endpoints.at(0)),
            "a:1");
}

TEST_F(LocalNodeTest, ThePeersOfAStoppedNodeAreAsked) {
  const std::string closed = closed_address();
  const std::string file = node_file(
      "listen = \"" + closed + "\"\n[tls]\nca = \"a\"\ncertificate = \"b\"\nkey = \"c\"\n" +
      "[cluster]\npeers = [{id = 1, peer = \"a:1\"}, {id = 2, peer = \"b:1\", api = \"b:2\"}]\n");
  EXPECT_EQ(find_local_api({file}, {}).endpoints, "http://" + closed + ",http://b:2");
}

TEST_F(LocalNodeTest, TheEnvironmentMayReplaceOrNameTheFile) {
  EXPECT_THAT(read_configuration("", {}).error().message, testing::HasSubstr("--config"));
  EXPECT_EQ(read_configuration("", {{"MAINSTAY_NODE_ID", "4"}})->node_id, 4U);
  EXPECT_EQ(read_configuration("", {{"MAINSTAY_CONFIG", node_file("")}})->node_id, 1U);
  const Ran restore =
      run_tool({"restore", "cluster", "--from", path("share"), "--identity", path("key")},
               {{"MAINSTAY_NODE_ID", "4"}});
  EXPECT_THAT(restore.err, testing::HasSubstr("'cluster.peers' is empty"));
}

}  // namespace
}  // namespace mainstay::tool
