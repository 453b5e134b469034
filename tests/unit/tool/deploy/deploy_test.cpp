// Tests the `deploy` command with a fake ssh that records its input and responds for the hosts. The
// tests in tests/system/containers use real hosts.
#include <cstdlib>

#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;

// The fake ssh, called as: ssh -o X -o Y LOGIN COMMAND. It prints the file LOGIN to stdout and
// LOGIN.problem to stderr, and exits with the code in LOGIN.code.
constexpr const char* stand_in = R"sh(#!/bin/sh
place=$(dirname "$0")
case $6 in *' plan '*) mode=plan ;; *) mode=apply ;; esac
echo "$5" >>"$place/$mode.order"
mkdir -p "$place/$5-$mode" && tar -C "$place/$5-$mode" -x
[ ! -e "$place/$5.problem" ] || cat "$place/$5.problem" >&2
[ ! -e "$place/$5" ] || cat "$place/$5"
exit "$(cat "$place/$5.code" 2>/dev/null || echo 0)"
)sh";

constexpr const char* hosts = "127.0.0.1,root@127.0.0.2,127.0.0.3";

class DeployTest : public ToolTest {
 protected:
  DeployTest() : path_{std::getenv("PATH")} {
    const std::string ssh = write_file("ssh", stand_in);
    std::filesystem::permissions(ssh, std::filesystem::perms::owner_all);
    ::setenv("PATH", (directory_ + ":" + path_).c_str(), 1);
  }
  ~DeployTest() override { ::setenv("PATH", path_.c_str(), 1); }

  Ran deploy(std::vector<std::string> more) {
    std::vector<std::string> words{"deploy", "--hosts", hosts, "--directory", path("plant")};
    words.insert(words.end(), more.begin(), more.end());
    return tool(words);
  }
  // Generates a deployment folder whose nodes have an API port on which nothing listens.
  void make_folder() {
    const std::string closed = closed_address();
    ok({"deploy", "--hosts", hosts, "--output", path("plant")});
    for (const char* name : {"plant/node-1.toml", "plant/node-2.toml", "plant/node-3.toml"}) {
      std::string text = read_file(path(name));
      for (std::size_t at = 0; (at = text.find(":7400\"}", at)) != std::string::npos;)
        text.replace(at, 5, closed.substr(closed.find(':')));
      write_file(name, text);
    }
  }
  std::string sent(const std::string& name) const { return read_file(path(name)); }

 private:
  const std::string path_;
};

TEST_F(DeployTest, APlanTellsTheStepsAndChangesNothing) {
  write_file("127.0.0.1", "install mainstay\nstart the node\n");
  const Ran ran = deploy({"--plan"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_THAT(ran.out, AllOf(HasSubstr("would write " + path("plant/ca.pem") + "\n"),
                             HasSubstr("on 127.0.0.1, node 1:\n  install mainstay\n  start the "
                                       "node\nwould do on root@127.0.0.2, node 2: nothing\n")));
  EXPECT_FALSE(std::filesystem::exists(path("plant")));
  EXPECT_FALSE(std::filesystem::exists(path("127.0.0.1-apply")));
}

TEST_F(DeployTest, AHostGetsItsOwnKeysAndAValidConfiguration) {
  deploy({"--plan"});
  const std::filesystem::path settings = path("root@127.0.0.2-plan/etc");
  const std::string configuration = read_file(settings / "mainstayd.toml");
  EXPECT_THAT(configuration,
              AllOf(HasSubstr("id = 2\n"), HasSubstr("{id = 2, peer = \"127.0.0.2:7401\"")));
  config::Sources sources;
  sources.file_text = configuration;
  const auto loaded = config::load(sources);
  ASSERT_TRUE(loaded) << loaded.error().message;
  EXPECT_EQ(loaded->warnings, std::vector<std::string>{});
  std::vector<std::string> files;
  for (const auto& file : std::filesystem::directory_iterator{settings})
    files.push_back(file.path().filename());
  EXPECT_THAT(files, testing::UnorderedElementsAre("ca.pem", "api.pem", "api.key", "node-2.pem",
                                                   "node-2.key", "mainstayd.toml"));
}

TEST_F(DeployTest, ZonesAreAddedToExistingConfigurations) {
  make_folder();
  const std::string before = "# Our comment\n" + sent("plant/node-3.toml");
  write_file("plant/node-3.toml", before);
  const Ran plan = deploy({"--zones", "east,east,west", "--plan"});
  EXPECT_THAT(plan.err, HasSubstr("zone east holds 2 of the 3 voters"));
  EXPECT_EQ(sent("plant/node-3.toml"), before);
  deploy({"--zones", "east,east,west"});
  EXPECT_THAT(deploy({"--zones", "east,west,third", "--priorities", "100,90,0"}).err,
              testing::Not(HasSubstr("warning")));
  EXPECT_THAT(
      sent("127.0.0.3-plan/etc/mainstayd.toml"),
      testing::StartsWith("# Our comment\n[node]\nzone = \"third\"\npriority = 0\nid = 3\n"));
  EXPECT_THAT(deploy({"--zones", "east,west"}).err, HasSubstr("--zones has 2 values"));
  EXPECT_THAT(deploy({"--zones", "a,b,c d"}).err, HasSubstr("'c d' is not a valid zone"));
}

TEST_F(DeployTest, ARegionLinkIsDefinedOnEveryHost) {
  const std::string ca = write_file("south.pem", "-----BEGIN CERTIFICATE-----\n");
  const std::string token = write_file("link.token", "mst_link\n");
  const auto link = [&](const char* endpoints, const std::string& ca_file, const char* last) {
    return deploy({"--region-endpoints", endpoints, "--region-ca", ca_file, "--region-token-file",
                   token, last});
  };
  EXPECT_EQ(link("127.0.1.1,127.0.1.2:7500", ca, "--plan").code, 0);
  EXPECT_FALSE(std::filesystem::exists(path("plant")));
  EXPECT_EQ(sent("127.0.0.3-plan/etc/services/region.toml"), R"(kind = "region"

[settings]
endpoints = ["127.0.1.1:7400", "127.0.1.2:7500"]
ca = "/etc/mainstay/services/region-ca.pem"
token_file = "/etc/mainstay/services/region.token"
)");
  EXPECT_EQ(sent("127.0.0.3-plan/etc/services/region.token"), "mst_link\n");
  EXPECT_THAT(link("127.0.1.1", token, "--plan").err, HasSubstr("must contain only certificates"));

  make_folder();
  std::filesystem::create_directory(path("plant/services"));
  write_file("plant/services/region.toml",
             "kind = \"region\"\n[settings]\nendpoints = [\n  \"[::1]:1\",\n]\n"
             "[settings.arbiter]\nca = \"own\"\n");
  link("127.0.1.3", ca, "--json");
  EXPECT_THAT(sent("plant/services/region.toml"),
              AllOf(HasSubstr("[settings]\nendpoints = [\"127.0.1.3:7400\"]\n"),
                    testing::EndsWith("region.token\"\n[settings.arbiter]\nca = \"own\"\n")));
  EXPECT_EQ(std::filesystem::status(path("plant/services/region.token")).permissions(),
            std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
}

TEST_F(DeployTest, NoHostIsChangedWhenOneRefuses) {
  write_file("127.0.0.1", "start the node\n");
  write_file("root@127.0.0.2.code", "3");
  write_file("root@127.0.0.2.problem", "a banner\nthis is debian 11\n");
  write_file("127.0.0.3.code", "255");
  write_file("127.0.0.3.problem", "Connection refused\n");
  const Ran ran = deploy({});
  EXPECT_NE(ran.code, 0);
  EXPECT_THAT(ran.err, AllOf(HasSubstr("root@127.0.0.2: this is debian 11\n"),
                             HasSubstr("127.0.0.3 cannot be reached: Connection refused\n")));
  EXPECT_FALSE(std::filesystem::exists(path("127.0.0.1-apply")));
}

TEST_F(DeployTest, OnlyHostsThatDifferAreSetUp) {
  make_folder();
  write_file("127.0.0.1", "write /etc/mainstay/api.pem\n");
  const Ran ran = deploy({});
  EXPECT_EQ(ran.code, 5) << "no node is there";
  EXPECT_TRUE(std::filesystem::exists(path("127.0.0.1-apply/etc/node-1.key")));
  EXPECT_FALSE(std::filesystem::exists(path("root@127.0.0.2-apply")));
}

TEST_F(DeployTest, WhatIsInTheFolderIsKept) {
  make_folder();
  const std::string file = path("plant/node-1.toml");
  const std::string changed = read_file(file) + "\n[storage]\nfree_min = \"1GiB\"\n";
  write_file("plant/node-1.toml", changed);
  const std::string token = read_file(path("plant/token"));
  deploy({});
  EXPECT_EQ(read_file(path("127.0.0.1-plan/etc/mainstayd.toml")), changed);
  EXPECT_EQ(read_file(path("plant/token")), token);
  const Ran others = tool({"deploy", "--hosts", "a,b,c", "--directory", path("plant")});
  EXPECT_EQ(others.code, 4);
  EXPECT_THAT(others.err,
              HasSubstr("belongs to an existing cluster whose hosts do not match --hosts"));
}

TEST_F(DeployTest, PackagesAreNamedFirstAndSentToWhoLacksThem) {
  std::filesystem::create_directory(path("packages"));
  write_file("packages/mainstay_1_amd64.deb", "tool");
  write_file("packages/mainstay-0.5.1_1_amd64.deb", "daemon");
  write_file("packages/mainstay-dev_1_amd64.deb", "headers");
  make_folder();
  write_file("127.0.0.1", "install mainstay\n");
  deploy({"--packages", path("packages")});
  EXPECT_EQ(sent("127.0.0.1-apply/packages/mainstay-0.5.1_1_amd64.deb"), "daemon");
  EXPECT_TRUE(std::filesystem::is_empty(path("127.0.0.1-plan/packages/mainstay_1_amd64.deb")));
  EXPECT_FALSE(std::filesystem::exists(path("127.0.0.1-apply/packages/mainstay-dev_1_amd64.deb")));
  const Ran none = deploy({"--packages", path("plant")});
  EXPECT_THAT(none.err, HasSubstr("release/make"));
}

TEST_F(DeployTest, AnsibleGetsTheSameFiles) {
  const Ran ran = tool({"deploy", "--hosts", hosts, "--output", path("out")});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_THAT(
      read_file(path("out/hosts")),
      AllOf(HasSubstr("127.0.0.1 node=1 arguments=\"1 /var/lib/mainstay 127.0.0.1:7400\"\n"),
            HasSubstr("127.0.0.2 node=2"), HasSubstr("ansible_user=root\n")));
  EXPECT_EQ(read_file(path("out/node-1/host.sh")), read_file("config/deploy/host.sh"));
  EXPECT_EQ(read_file(path("out/playbook.yaml")), read_file("config/deploy/playbook.yaml"));
  EXPECT_FALSE(std::filesystem::exists(path("127.0.0.1-plan")));
}

TEST_F(DeployTest, TheInventoryEscapesTheDataDirectory) {
  ok({"deploy", "--hosts", hosts, "--output", path("out")});
  const std::string directory = R"(directory = "/srv/a\"b\\c'd{%e")";
  write_file("out/node-1.toml",
             read_file(path("out/node-1.toml")) + "\n[data]\n" + directory + "\n");
  ok({"deploy", "--hosts", hosts, "--output", path("out")});
  const std::string expected = R"(arguments="1 '/srv/a\"b\\c'\\''d{''%e' 127.0.0.1:7400")";
  EXPECT_THAT(read_file(path("out/hosts")), HasSubstr(expected));
}

TEST_F(DeployTest, NodesThatAreDownComeFirst) {
  make_folder();
  write_file("127.0.0.1", "write /etc/mainstay/mainstayd.toml\nrestart the node\n");
  write_file("root@127.0.0.2", "restart the node, which is not ready\n");
  write_file("127.0.0.3", "start the node\n");
  deploy({});
  EXPECT_EQ(sent("apply.order"), "root@127.0.0.2\n127.0.0.3\n127.0.0.1\n");
}

TEST_F(DeployTest, AHostWithAFullDiskIsLeftOut) {
  make_folder();
  write_file("127.0.0.1", "write /etc/mainstay/api.pem\n");
  write_file("127.0.0.3.code", "6");
  write_file("127.0.0.3.problem", "tar: No space left on device\ntar: Exiting\n");
  const Ran ran = deploy({});
  EXPECT_EQ(ran.code, 5);
  EXPECT_THAT(ran.err, HasSubstr("127.0.0.3 cannot store temporary files: tar: No space left"));
  EXPECT_EQ(sent("apply.order"), "127.0.0.1\n");
}

TEST_F(DeployTest, AClusterThatIsNotReadyFailsARunWithoutSteps) {
  make_folder();
  const Ran ran = deploy({});
  EXPECT_EQ(ran.code, 5);
  EXPECT_THAT(ran.err, HasSubstr("not all nodes are ready"));
}

TEST_F(DeployTest, AFailedStepIsShownWithItsOutput) {
  write_file("127.0.0.1.code", "1");
  write_file("127.0.0.1.problem",
             " mainstay : Depends: libfoo1\nE: broken packages\nthis step failed: install\n");
  EXPECT_THAT(deploy({}).err,
              AllOf(HasSubstr("127.0.0.1: this step failed: install\n"), HasSubstr("libfoo1")));
}

TEST_F(DeployTest, DefinitionsGoToTheNodesThatNameTheirDirectory) {
  make_folder();
  std::filesystem::create_directories(path("plant/adapters/maps"));
  for (const char* name : {"shop.toml", "shop.toml~", ".shop.toml.swp", "maps/an order.json"})
    write_file(std::string{"plant/adapters/"} + name, name);
  write_file("plant/node-1.toml",
             sent("plant/node-1.toml") + "[adapters]\ndirectory = \"/etc/mainstay/hub/\"\n");
  write_file("plant/node-3.toml",
             sent("plant/node-3.toml") + "[adapters]\ndirectory = \"/etc/mainstay/../hub\"\n");
  const Ran ran = deploy({"--plan"});
  EXPECT_EQ(sent("127.0.0.1-plan/etc/hub/shop.toml"), "shop.toml");
  EXPECT_EQ(sent("127.0.0.1-plan/etc/hub/maps/an order.json"), "maps/an order.json");
  for (const char* name :
       {"127.0.0.1-plan/etc/hub/shop.toml~", "127.0.0.1-plan/etc/hub/.shop.toml.swp",
        "root@127.0.0.2-plan/etc/adapters", "127.0.0.3-plan/hub"})
    EXPECT_FALSE(std::filesystem::exists(path(name))) << name;
  EXPECT_THAT(ran.err, AllOf(HasSubstr("not copied to node 2"), HasSubstr("not copied to node 3")));

  ok({"deploy", "--hosts", hosts, "--output", path("plant")});
  std::filesystem::remove(path("plant/adapters/shop.toml"));
  ok({"deploy", "--hosts", hosts, "--output", path("plant")});
  EXPECT_TRUE(std::filesystem::exists(path("plant/node-1/etc/hub/maps/an order.json")));
  EXPECT_FALSE(std::filesystem::exists(path("plant/node-1/etc/hub/shop.toml")));
}

TEST_F(DeployTest, WrongHostsAreRefusedAtOnce) {
  for (const char* hosts : {"a,b", "a,b,a", "a,b,-oProxyCommand=x", "a,b,c d", "a,b,x@"}) {
    const Ran ran = tool({"deploy", "--hosts", hosts, "--directory", path("plant")});
    EXPECT_EQ(ran.code, 2) << hosts;
  }
  EXPECT_FALSE(std::filesystem::exists(path("plant")));
}

TEST_F(DeployTest, APlaybookNeverGetsASecondAuthority) {
  const Ran other = deploy({"--output", path("out")});
  EXPECT_EQ(other.code, 2);
  EXPECT_THAT(other.err, HasSubstr("use only --output"));
  EXPECT_FALSE(std::filesystem::exists(path("out")));
  EXPECT_EQ(deploy({"--output", path("plant")}).code, 0);
  EXPECT_THAT(deploy({"--output", path("plant"), "--cluster", "other"}).err,
              HasSubstr("--cluster other is ignored"));
}

}  // namespace
}  // namespace mainstay::tool
