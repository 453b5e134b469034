// Tests the tool's commands for records, members and status, against HTTP servers that serve the
// API from a fake backend.
#include <thread>

#include "runtime/net/tls/certificates.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "tests/unit/net/client/skipping_clock.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

TEST_F(ToolTest, PutsGetsAndDeletes) {
  const Ran put = tool({"put", "orders", "A/1", R"({"n":1})"});
  EXPECT_EQ(put.code, 0) << put.err;
  EXPECT_EQ(put.out, "created orders/A/1: version 1, revision 3\n");
  EXPECT_EQ(tool({"get", "orders", "A/1"}).out, "{\"n\":1}\n");
  EXPECT_EQ(tool({"get", "orders", "A/1", "--json"}).out,
            R"({"key":"A/1","version":1,"revision":3,)"
            R"("author":{"kind":"anonymous","name":"anybody"},"value":{"n":1}})"
            "\n");
  EXPECT_EQ(tool({"put", "orders", "A/1", "-"}, "2").out,
            "replaced orders/A/1: version 2, revision 4\n");
  EXPECT_EQ(tool({"delete", "orders", "A/1"}).out, "deleted orders/A/1: version 3, revision 5\n");
  const Ran gone = tool({"get", "orders", "A/1"});
  EXPECT_EQ(gone.code, 3);
  EXPECT_THAT(gone.err, HasSubstr("has no record 'A/1' (not_found)"));
  EXPECT_EQ(gone.out, "");
}

TEST_F(ToolTest, ConditionsAndOperationIdsAreSent) {
  EXPECT_EQ(tool({"put", "c", "k", "1", "--if-exists"}).code, 4);
  EXPECT_EQ(tool({"put", "c", "k", "1", "--if-absent", "--operation", "op"}).code, 0);
  const Ran again = tool({"put", "c", "k", "1", "--if-absent", "--operation", "op", "--json"});
  EXPECT_EQ(again.code, 0);
  EXPECT_THAT(again.out, HasSubstr("\"replayed\":true"));
  EXPECT_EQ(tool({"put", "c", "k", "2", "--operation", "op"}).code, 4);
  EXPECT_EQ(tool({"put", "c", "k", "2", "--if-version", "7"}).code, 4);
  EXPECT_EQ(tool({"delete", "c", "k", "--if-version", "1"}).code, 0);
  EXPECT_EQ(tool({"operation", "op"}).out, "committed: version 1, revision 3\n");
  EXPECT_EQ(tool({"operation", "none"}).code, 3);
}

TEST_F(ToolTest, ListsPageByPage) {
  for (int i = 0; i < 5; ++i) tool({"put", "c", "k" + std::to_string(i), std::to_string(i)});
  const Ran some = tool({"list", "c", "--limit", "2"});
  EXPECT_EQ(some.out, "KEY\tVERSION\tREVISION\tVALUE\nk0\t1\t3\t0\nk1\t1\t4\t1\n");
  EXPECT_THAT(some.err, HasSubstr("--after 'k1'"));
  const Ran rest = tool({"list", "c", "--after", "k1", "--all", "--json"});
  EXPECT_EQ(rest.out,
            "{\"key\":\"k2\",\"version\":1,\"revision\":5,\"value\":2}\n"
            "{\"key\":\"k3\",\"version\":1,\"revision\":6,\"value\":3}\n"
            "{\"key\":\"k4\",\"version\":1,\"revision\":7,\"value\":4}\n");
  EXPECT_EQ(rest.err, "");
  EXPECT_EQ(tool({"list", "c", "--prefix", "k3", "--level", "local", "--json"}).out,
            "{\"key\":\"k3\",\"version\":1,\"revision\":6,\"value\":3}\n");
}

TEST_F(ToolTest, AWriteGoesToTheNextEndpointUnderTheSameOperationId) {
  FakeNode second;
  node_.backend.refusal = Error{Errc::outcome_unknown, "planted"};
  const Ran put = run_tool({"put", "c", "k", "1", "--endpoint", closed_address(), "--endpoint",
                            "http://" + node_.address() + "/", "--endpoint", second.address()});
  EXPECT_EQ(put.code, 0) << put.err;
  ASSERT_EQ(node_.backend.commands.size(), 1U);
  ASSERT_EQ(second.backend.commands.size(), 1U);
  EXPECT_EQ(node_.backend.commands[0].operation, second.backend.commands[0].operation);
  EXPECT_EQ(node_.backend.commands[0].request_hash, second.backend.commands[0].request_hash);
}

TEST_F(ToolTest, OptionsMayStandAnywhere) {
  EXPECT_EQ(run_tool({"--endpoint", node_.address(), "put", "c", "k", "1"}).code, 0);
  EXPECT_EQ(run_tool({"put", "--endpoint", node_.address(), "--json", "c", "k", "2"}).code, 0);
  EXPECT_EQ(run_tool({"get", "c", "k", "--endpoint=" + node_.address()}).out, "2\n");
  EXPECT_EQ(tool({"put", "c", "k", "--", "-3"}).code, 0) << "a negative number";
}

// Runs a command whose deadline expires in the pause after its second attempt. If it expired during
// an attempt, the tool could report an unknown outcome regardless of the node's response.
Ran run_two_attempts(const std::string& address, std::vector<std::string> arguments) {
  arguments.insert(arguments.end(), {"--endpoint", address, "--deadline", "30s"});
  client::SkippingClock clock;
  const auto pause = [&clock](Millis) { clock.skipped += Millis{15'000}; };
  return run_tool(arguments, {}, "", false, pause, clock);
}

TEST_F(ToolTest, AnUnknownOutcomeNamesTheOperation) {
  node_.backend.refusal = Error{Errc::outcome_unknown, "planted"};
  const Ran put = run_two_attempts(node_.address(), {"put", "c", "k", "1", "--operation", "op-5"});
  EXPECT_EQ(put.code, 6);
  EXPECT_THAT(put.err, HasSubstr("mainstay op status op-5"));
  EXPECT_EQ(node_.backend.commands.size(), 2U) << "repeated until the deadline";
}

TEST_F(ToolTest, NobodyThereAndNotReadyAreToldApartFromRefusals) {
  const Ran nobody = run_two_attempts(closed_address(), {"get", "c", "k"});
  EXPECT_EQ(nobody.code, 5);
  EXPECT_THAT(nobody.err, HasSubstr("cannot be reached"));
  node_.backend.refusal = Error{Errc::not_ready, "no leader yet"};
  const Ran waiting = run_two_attempts(node_.address(), {"put", "c", "k", "1", "--json"});
  EXPECT_EQ(waiting.code, 5);
  EXPECT_EQ(waiting.out, "");
  EXPECT_EQ(boost::json::parse(waiting.err).at("error"), "not_ready");
  node_.backend.refusal = Error{Errc::storage_full, "planted"};
  const auto before = node_.backend.commands.size();
  EXPECT_EQ(tool({"put", "c", "k", "1"}).code, 5);
  EXPECT_EQ(node_.backend.commands.size(), before + 1) << "a definite refusal is not repeated";
}

TEST_F(ToolTest, MembersAndLeadership) {
  node_.backend.cluster_view.members = {member_view(1, 9, true, "p:1", "a:1", true)};
  EXPECT_EQ(tool({"member", "list"}).out,
            "NODE  ROLE   PEER  API  INCARNATION\n1     voter  p:1   a:1  9\n");
  EXPECT_THAT(tool({"member", "list", "--json"}).out, StartsWith("[{\"id\":1,"));
  FakeNode fourth;
  fourth.backend.cluster_view.incarnation = Incarnation{77};
  fourth.backend.cluster_view.self = NodeId{4};
  EXPECT_EQ(tool({"member", "add", "3", "h:1", fourth.address()}).code, 4) << "another node's";
  EXPECT_EQ(tool({"member", "add", "4", "h:1", fourth.address()}).out, "done \"so\"\n");
  EXPECT_EQ(tool({"member", "add", "4", "h:1", closed_address(), "--deadline", "50ms"}).code, 5);
  EXPECT_EQ(tool({"member", "promote", "4"}).code, 0);
  EXPECT_EQ(tool({"member", "remove", "4", "--json"}).out, "{\"result\":\"done \\\"so\\\"\"}\n");
  EXPECT_EQ(tool({"transfer", "--to", "2"}).code, 0);
  EXPECT_EQ(tool({"transfer"}).code, 0);
  EXPECT_EQ(tool({"drain", "3"}).code, 0);
  const auto& admin = node_.backend.admin;
  ASSERT_EQ(admin.size(), 6U);
  EXPECT_EQ(admin[0].node, NodeId{4});
  EXPECT_EQ(admin[0].peer_address, "h:1");
  EXPECT_EQ(admin[0].incarnation, Incarnation{77}) << "as the node itself says";
  EXPECT_EQ(admin[2].kind, api::AdminCommand::Kind::remove_member);
  EXPECT_EQ(admin[3].node, NodeId{2});
  EXPECT_FALSE(admin[4].node);
  EXPECT_EQ(admin[5].kind, api::AdminCommand::Kind::drain);
  EXPECT_EQ(admin[5].node, NodeId{3});
}

TEST_F(ToolTest, ADrainIsEndedByTheNodeItself) {
  FakeNode drained;
  node_.backend.cluster_view.members = {member_view(1, 1, true, "p:1", node_.address(), true),
                                        member_view(2, 2, true, "p:2", drained.address(), true)};
  EXPECT_EQ(ok({"drain", "2", "--end", "--plan"}),
            "would let node 2 serve clients and become leader again\n");
  ok({"drain", "2", "--end"});
  EXPECT_TRUE(node_.backend.admin.empty());
  ASSERT_EQ(drained.backend.admin.size(), 1U);
  EXPECT_EQ(drained.backend.admin[0].kind, api::AdminCommand::Kind::end_drain);
  EXPECT_EQ(tool({"drain", "3", "--end"}).code, 3);
  node_.backend.cluster_view.members[1].api_address = closed_address();
  ok({"drain", "2", "--end"});
  EXPECT_EQ(node_.backend.admin.size(), 1U) << "another node forwards it";
}

TEST_F(ToolTest, ACommandWhoseAnswerIsLostIsNotRepeated) {
  node_.backend.refusal = Error{Errc::deadline_exceeded, "planted"};
  const Ran removed = tool({"member", "remove", "4"});
  EXPECT_EQ(removed.code, 6);
  EXPECT_EQ(node_.backend.admin.size(), 1U);
  node_.backend.refusal = Error{Errc::conflict, "planted"};
  EXPECT_EQ(tool({"member", "remove", "4"}).code, 4);
}

TEST_F(ToolTest, StatusFindsTheOtherNodes) {
  FakeNode second;
  const std::string gone = closed_address();
  api::ClusterView view;
  view.cluster.words = {1, 2};
  view.formed = true;
  view.leader = NodeId{2};
  view.term = 3;
  view.commit = view.revision = 10;
  view.checked_index = 6;
  view.members = {member_view(1, 1, true, "p:1", node_.address(), true),
                  member_view(2, 2, true, "p:2", second.address(), true)};
  view.self = NodeId{1};
  view.role = "follower";
  view.applied = 7;
  node_.backend.cluster_view = view;
  view.self = NodeId{2};
  view.role = "leader";
  view.applied = 10;
  second.backend.cluster_view = view;
  const Ran whole = tool({"status"});
  EXPECT_EQ(whole.code, 0) << whole.out;
  EXPECT_THAT(whole.out, HasSubstr("leader node 2, term 3, revision 10, 2 of 2 nodes ready"));
  EXPECT_THAT(whole.out,
              HasSubstr("1     follower  ready  " + node_.address() + "  3       agree"));
  EXPECT_THAT(whole.out, HasSubstr("2     leader    ready  " + second.address()));

  node_.backend.cluster_view.members.push_back(member_view(3, 3, false, "p:3", gone, false));
  second.backend.ready_checks[1].ok = false;
  const Ran degraded = tool({"status", "--watch", "--count", "2", "--interval", "1ms"});
  EXPECT_EQ(degraded.code, 5);
  EXPECT_THAT(degraded.out, HasSubstr("1 of 3 nodes ready"));
  EXPECT_THAT(degraded.out, HasSubstr("not ready: disk\n"
                                      "  the check 'disk' fails"));
  EXPECT_THAT(degraded.out, HasSubstr("unreachable"));
  EXPECT_THAT(degraded.out, Not(HasSubstr("\x1b"))) << "not a terminal";

  const auto document = boost::json::parse(tool({"status", "--json"}).out).as_object();
  EXPECT_EQ(document.at("leader"), 2);
  EXPECT_EQ(document.at("nodes").as_array().size(), 3U);
  EXPECT_EQ(document.at("nodes").as_array()[2].at("state"), "unreachable");
}

TEST_F(ToolTest, StatusOfNobodySaysSo) {
  const Ran status = run_tool({"status", "--endpoint", closed_address()});
  EXPECT_EQ(status.code, 5);
  EXPECT_THAT(status.out, HasSubstr("cannot be reached"));
}

TEST_F(ToolTest, PlansChangeNothing) {
  EXPECT_EQ(ok({"put", "orders", "A", "1", "--plan"}), "would create orders/A\n");
  EXPECT_EQ(tool({"delete", "orders", "A", "--plan"}).code, 3);
  ok({"put", "orders", "A", "1"});
  EXPECT_EQ(ok({"delete", "orders", "A", "--plan", "--json"}),
            "{\"plan\":\"delete orders/A, which is at version \\\"1\\\"\"}\n");
  node_.backend.cluster_view.self = node_.backend.cluster_view.leader = NodeId{1};
  node_.backend.cluster_view.members = {member_view(1, 9, true, "p:1", node_.address(), true)};
  for (const std::vector<std::string>& arguments :
       {std::vector<std::string>{"member", "add", "4", "h:1", "h:2"},
        {"member", "remove", "4"},
        {"member", "promote", "1"},
        {"transfer", "--to", "1"},
        {"drain", "1"},
        {"collection", "declare", "new"},
        {"token", "create", "x"},
        {"op", "fence", "nobody"},
        {"txn", R"({"operations":[]})"},
        {"ledger", "post", "stock", R"({"id":"x"})"},
        {"bench", "orders"}}) {
    auto with_plan = arguments;
    with_plan.emplace_back("--plan");
    EXPECT_THAT(ok(with_plan), StartsWith("would ")) << testing::PrintToString(arguments);
  }
  EXPECT_THAT(ok({"member", "remove", "4", "--plan"}),
              HasSubstr("because node 4 is not a member; members now: 1 (voter)"));
  EXPECT_EQ(tool({"member", "remove", "1", "--plan"}).code, 4) << "the only voter";
  EXPECT_EQ(node_.backend.admin.size(), 0U);
  EXPECT_EQ(node_.backend.commands.size(), 1U) << "the one put";
}

TEST_F(ToolTest, APlanOfAnActionThatWouldBeRejectedFails) {
  node_.backend.cluster_view.self = node_.backend.cluster_view.leader = NodeId{1};
  node_.backend.cluster_view.members = {member_view(1, 9, true, "p:1", node_.address(), true)};
  EXPECT_EQ(tool({"transfer", "--to", "2", "--plan"}).code, 2);
  EXPECT_EQ(tool({"drain", "2", "--plan"}).code, 3);
  EXPECT_EQ(tool({"member", "add", "4", "h:1", "h:2", "--incarnation", "x", "--plan"}).code, 2);
  EXPECT_EQ(tool({"backup", "run", "nope", "--dry-run"}).code, 3);
  EXPECT_EQ(tool({"backup", "forget", "nope", "--dry-run"}).code, 3);
  EXPECT_EQ(tool({"drain", "2", "--end", "--plan"}).code, 3) << "as in release 0.5";
}

TEST_F(ToolTest, ThePlanToAddAMemberAgainWarnsIfItsDiskWasReplaced) {
  FakeNode second;
  node_.backend.cluster_view.self = node_.backend.cluster_view.leader = NodeId{1};
  node_.backend.cluster_view.members = {member_view(1, 9, true, "p:1", node_.address(), true),
                                        member_view(2, 7, true, "p:2", second.address(), true)};
  second.backend.cluster_view = node_.backend.cluster_view;
  second.backend.cluster_view.self = NodeId{2};
  second.backend.cluster_view.incarnation = Incarnation{7};
  const std::vector<std::string> plan{"member", "add", "2", "p:2", second.address(), "--plan"};
  EXPECT_EQ(tool(plan).err, "");
  second.backend.cluster_view.incarnation = Incarnation{8};
  EXPECT_THAT(tool(plan).err, HasSubstr("The new data directory replaces the old one"));
}

TEST_F(ToolTest, StatusWaitsForASlowNodeAsLongAsTheDeadlineSays) {
  node_.backend.cluster_view.self = NodeId{1};
  node_.backend.cluster_view.release = "7.7.7";
  http::ServerOptions options;
  options.listen = {"127.0.0.1", 0};
  options.threads = 1;
  const auto slow =
      http::Server::start(options, sys::system_clock(),
                          [this](http::Request request, const http::Responder& responder) {
                            if (request.target == "/v1/cluster")
                              std::this_thread::sleep_for(status_wait_max + Millis{200});
                            node_.router(std::move(request), responder);
                          });
  const std::string address = to_string(slow.value()->endpoint());
  EXPECT_THAT(run_tool({"status", "--json", "--endpoint", address, "--deadline", "60s"}).out,
              HasSubstr("7.7.7"));
}

TEST(ToolUsage, MistakesAreExitCode2) {
  for (const std::vector<std::string>& arguments :
       {std::vector<std::string>{},
        {"nonsense"},
        {"get", "c"},
        {"put", "c", "k"},
        {"get", "c", "k", "--level", "eventual"},
        {"get", "c", "k", "--endpoint", "nowhere"},
        {"get", "c", "k", "--deadline", "soon"},
        {"member"},
        {"member", "remove", "0"},
        {"drain", "x"},
        {"put", "c", "k", "--file", "/nonexistent/file"},
        {"put", "c", "k", "1", "--file", "x"},
        {"patch", "c", "k"},
        {"collection"},
        {"ledger", "balances", "c", "item"},
        {"import", "c", "f", "--format", "xml"},
        {"bench", "c", "--rate", "0"},
        {"completion", "fish"},
        {"debug", "bundle", "--unit", "a'; b"}}) {
    const Ran ran = run_tool(arguments);
    EXPECT_EQ(ran.code, 2) << testing::PrintToString(arguments) << ran.out << ran.err;
    EXPECT_NE(ran.err, "") << testing::PrintToString(arguments);
  }
}

TEST(ToolUsage, MistakesAreJsonForWhoAskedForIt) {
  const Ran ran = run_tool({"get", "c", "--json"});
  EXPECT_EQ(ran.code, 2);
  EXPECT_EQ(boost::json::parse(ran.err).at("error"), "invalid_argument");
}

TEST(ToolUsage, VersionAndHelp) {
  EXPECT_EQ(run_tool({"--version"}).out, "1.2.3\n");
  const Ran help = run_tool({"help", "--all"});
  EXPECT_EQ(help.code, 0);
  for (const char* command :
       {"status", "doctor",  "collection", "get",       "put",    "patch", "delete",
        "list",   "history", "watch",      "txn",       "ledger", "op",    "operation",
        "import", "export",  "member",     "transfer",  "drain",  "token", "audit",
        "certs",  "bench",   "debug",      "completion"})
    EXPECT_THAT(help.out, HasSubstr(command));
}

class CertsTest : public ToolTest {};

TEST_F(CertsTest, MakesAnAuthorityAndNodes) {
  const Ran init =
      run_tool({"certs", "init-ca", "--directory", path("certs"), "--cluster", "plant"});
  EXPECT_EQ(init.code, 0) << init.err;
  EXPECT_TRUE(std::filesystem::exists(path("certs/ca.pem")));
  EXPECT_TRUE(std::filesystem::exists(path("certs/ca.key")));
  const Ran node = run_tool({"certs", "node", "2", "--directory", path("certs"), "--cluster",
                             "plant", "--host", "localhost", "--host", "127.0.0.1", "--json"});
  EXPECT_EQ(node.code, 0) << node.err;
  const boost::json::value made = boost::json::parse(node.out);
  for (const auto& file : made.at("files").as_array())
    EXPECT_TRUE(std::filesystem::exists(file.as_string().c_str())) << file;
  EXPECT_THAT(run_tool({"certs", "show", path("certs/node-2.pem")}).out,
              StartsWith("cluster plant, node 2, valid "));
  EXPECT_EQ(run_tool({"certs", "init-ca", "--directory", path("certs"), "--cluster", "plant"}).code,
            4)
      << "nothing is overwritten";
  EXPECT_NE(
      run_tool({"certs", "node", "3", "--directory", path("certs"), "--cluster", "other"}).code, 0);
  EXPECT_EQ(run_tool({"certs", "show", path("none.pem")}).code, 3);
}

TEST_F(CertsTest, WarnsWhenTheCaExpiresBeforeANewCertificate) {
  const std::string certs = path("certs");
  ASSERT_TRUE(tls::make_authority(
      certs, "mainstay", sys::system_clock().wall() - std::chrono::days{tls::authority_days - 9}));
  EXPECT_EQ(run_tool({"certs", "node", "1", "--directory", certs, "--days", "5"}).err, "");
  for (const Ran& ran : {run_tool({"certs", "rotate", "1", "--directory", certs}),
                         run_tool({"certs", "node", "2", "--directory", certs}),
                         run_tool({"certs", "api", "api", "--directory", certs, "--host", "a"})}) {
    EXPECT_EQ(ran.code, 0);
    EXPECT_THAT(ran.err, HasSubstr("ca.pem expires at "));
  }
}

TEST_F(CertsTest, AHostIsTakenOutOfWhatPeopleHaveAtHand) {
  const std::string certs = path("certs");
  ok({"certs", "init-ca", "--directory", certs});
  const std::vector<std::pair<std::string, std::string>> hosts{
      {"127.0.0.1:7400", "127.0.0.1"}, {"https://plant-a:7400/", "plant-a"},
      {"[::1]:7400", "::1"},           {"[::1]", "::1"},
      {"fe80::2", "fe80::2"},          {"plant-a.example", "plant-a.example"}};
  for (const auto& [given, host] : hosts) {
    ok({"certs", "api", "api", "--directory", certs, "--host", given});
    EXPECT_THAT(ok({"certs", "show", certs + "/api.pem"}),
                testing::EndsWith("hosts " + host + "\n"));
    std::filesystem::remove(certs + "/api.pem");
    std::filesystem::remove(certs + "/api.key");
  }
  for (const char* wrong : {"plant a", "plant,b", "https://", "plänt"})
    EXPECT_EQ(run_tool({"certs", "api", "api", "--directory", certs, "--host", wrong}).code, 2)
        << wrong;
  ok({"certs", "node", "2", "--directory", certs, "--host", "https://10.0.0.2:7400"});
  EXPECT_THAT(ok({"certs", "show", certs + "/node-2.pem"}), HasSubstr("hosts 10.0.0.2"));
}

TEST_F(CertsTest, RotatesAndMakesThoseOfAnApi) {
  const std::string certs = path("certs");
  ok({"certs", "init-ca", "--directory", certs});
  ok({"certs", "node", "2", "--directory", certs, "--host", "a.example"});
  const std::string before = read_file(certs + "/node-2.pem");
  EXPECT_THAT(ok({"certs", "rotate", "2", "--directory", certs, "--plan"}),
              HasSubstr("would replace"));
  EXPECT_EQ(read_file(certs + "/node-2.pem"), before);
  ok({"certs", "rotate", "2", "--directory", certs, "--days", "30"});
  EXPECT_NE(read_file(certs + "/node-2.pem"), before);
  EXPECT_THAT(
      ok({"certs", "show", certs + "/node-2.pem"}),
      testing::AllOf(StartsWith("cluster mainstay, node 2, valid "), HasSubstr("hosts a.example")));
  EXPECT_EQ(run_tool({"certs", "rotate", "3", "--directory", certs}).code, 3);

  ok({"certs", "api", "api", "--directory", certs, "--host", "api.example"});
  EXPECT_THAT(ok({"certs", "show", certs + "/api.pem"}),
              testing::AllOf(StartsWith("no node, valid "), HasSubstr("hosts api.example")));
  EXPECT_EQ(run_tool({"certs", "api", "api", "--directory", certs, "--host", "x"}).code, 4);
  ok({"certs", "api", "api", "--directory", certs, "--renew"});
  EXPECT_THAT(ok({"certs", "show", certs + "/api.pem"}), HasSubstr("hosts api.example"));
}

}  // namespace
}  // namespace mainstay::tool
