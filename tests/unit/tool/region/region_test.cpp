// Tests the tool's commands for regions, against two real state machines. The regions replicate
// whenever the tool waits.
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/record/regions/conflicts.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/tool/document.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using Words = std::vector<std::string>;

// A ledger entry whose dimension `by` has the same name as a query parameter of the API.
constexpr const char* region_test_entry =
    R"({"id":"M","quantity":"2","item":"A","from":{"by":"x"},"to":{"by":"y"}})";

class RegionCommandTest : public ToolTest {
 protected:
  RegionCommandTest() {
    for (FakeNode* node : {&north_, &south_}) {
      node->backend.cluster_view.formed = true;
      node->backend.cluster_view.cluster_version = 5;
      node->backend.cluster_view.cluster = ClusterId{{1, node == &north_ ? 1U : 2U}};
    }
    north_.backend.declare("kept", R"({"conflict":"keep_both"})");
    north_.backend.declare("moves", R"({"kind":"ledger","ledger":{"dimensions":["item","by"]}})");
  }

  void pair() {
    in(north_, {"region", "add", "south", "--this", "north"});
    *south_.backend.state = *north_.backend.state;
    south_.backend.declarations = {};
    record::Counters counters = south_.backend.state->counters();
    const record::Revision copied = std::exchange(counters.revision, record::restored_revisions);
    south_.backend.state->set_counters(counters);
    commit(south_, record::join_region("south", copied, facts_of(north_).cluster));
    replicate();
  }

  record::Outcome commit(FakeNode& node, record::Command command) {
    command.operation = "test-" + std::to_string(++operations_);
    return node.backend.apply(std::move(command));
  }
  static record::RegionFacts facts_of(const FakeNode& node) {
    return {.cluster = to_string(node.backend.cluster_view.cluster),
            .now_millis = sys::millis_of(node.clock.wall())};
  }
  void send_page(FakeNode& from, FakeNode& to) {
    const record::Pairing pairing = record::read_pairing(*to.backend.state);
    const auto page = record::make_page(*from.backend.state, facts_of(from),
                                        {.after = pairing.position, .pairing = pairing.id});
    ASSERT_TRUE(page) << page.error().message;
    commit(to, record::merge_page(*page));
  }
  void replicate() {
    if (is_cut_ || record::read_pairing(*north_.backend.state).paused_until_millis >
                       facts_of(north_).now_millis)
      return;
    for (int round = 0; round < 3; ++round) {
      for (FakeNode* node : {&north_, &south_}) commit(*node, record::region_heartbeat());
      send_page(north_, south_);
      send_page(south_, north_);
    }
  }

  Ran run_in(const FakeNode& node, const Words& words) {
    return run_tool(words, {{"MAINSTAY_ENDPOINTS", node.address()}}, "", false,
                    [this](Millis) { replicate(); });
  }
  std::string in(const FakeNode& node, const Words& words) {
    const Ran ran = run_in(node, words);
    EXPECT_EQ(ran.code, 0) << testing::PrintToString(words) << ran.out << ran.err;
    return ran.out;
  }
  Ran with_peer(Words words) {
    words.insert(words.end(), {"--peer-endpoint", south_.address(), "--wait-max", "20s"});
    return run_in(north_, words);
  }
  // Corrupts a record in south by changing it directly, bypassing the state machine.
  void damage(const std::string& collection, const std::string& key, const char* value) {
    record::Record record = south_.backend.state->find_record(collection, key).value();
    record.value = Bytes{std::string{value}};
    south_.backend.state->put_record(collection, key, record);
  }
  std::string make_conflict() {
    in(north_, {"put", "kept", "K", R"("north")"});
    in(south_, {"put", "kept", "K", R"("south")"});
    replicate();
    return text_of(json::parse(in(north_, {"conflict", "list", "--json"})).value(), "id");
  }

  // Defines an adapter on the node. If `works` is set, the adapter also has a heartbeat.
  void define_adapter(FakeNode& node, bool works) {
    const auto put = [&](const char* collection, const char* key, const json::Value& row) {
      node.backend.declare(collection, "{}");
      commit(node, record::single(record::put_action(collection, key, row)));
    };
    put("hub-nodes", "1",
        to_value(placement::adapters,
                 placement::Node{1, "b", false, {{"shop", "file", "h", false, "", ""}}, {}}));
    put("hub-adapters", "shop",
        to_value(placement::adapters, placement::Placement{"shop", 1, "b", 1, false, 0, ""}));
    const json::Value now = text(mainstay::time_text(node.clock.wall()));
    if (works)
      put("hub-paths", "shop/source",
          json::Value::object({{"adapter", text("shop")},
                               {"path", text("source")},
                               {"every_ms", number(10'000)},
                               {"sent", now},
                               {"arrived", now}}));
  }
  // Runs the tool while north changes a record and a balance after each replication, so that south
  // always lags.
  Ran with_load(Words words) {
    words.insert(words.end(), {"--peer-endpoint", south_.address()});
    const auto load = [this](Millis) {
      replicate();
      const std::string count = std::to_string(operations_);
      commit(north_, record::single({record::ActionKind::put, "orders", "busy", Bytes{count}}));
      json::Value entry = json::parse(region_test_entry).value();
      entry.erase("id");
      commit(north_, record::single(record::post_action("moves", count, entry)));
    };
    load({});
    return run_tool(words, {{"MAINSTAY_ENDPOINTS", north_.address()}}, "", false, load);
  }

  FakeNode& north_ = node_;
  FakeNode south_;
  bool is_cut_ = false;
  int operations_ = 0;
};

TEST_F(RegionCommandTest, StatusFailsUntilThePeerHasJoined) {
  EXPECT_THAT(in(north_, {"region", "status"}), HasSubstr("not paired"));
  EXPECT_THAT(in(north_, {"region", "add", "south", "--this", "north", "--dry-run"}),
              testing::StartsWith("would "));
  EXPECT_THAT(run_in(north_, {"region", "add", "south", "--this", "north", "--hold", "long"}).err,
              HasSubstr("--hold"));
  in(north_, {"region", "add", "south", "--this", "north", "--hold", "2d"});
  EXPECT_EQ(record::read_pairing(*north_.backend.state).times.hold_ms, 48U * 3'600'000);
  const Ran waiting = run_in(north_, {"region", "status"});
  EXPECT_EQ(waiting.code, 5);
  EXPECT_THAT(waiting.out, AllOf(HasSubstr("region north (primary)"), HasSubstr("warning: ")));
}

TEST_F(RegionCommandTest, HomesMoveAndReturn) {
  pair();
  in(north_, {"region", "home", "orders", "south"});
  in(north_, {"region", "hand-over"});
  replicate();
  EXPECT_THAT(in(south_, {"region", "status"}), HasSubstr("region south (primary)"));
  in(south_, {"region", "hand-over", "--back"});
  replicate();
  EXPECT_THAT(in(north_, {"region", "status"}),
              AllOf(HasSubstr("(default)   north  north"), HasSubstr("orders      south  south")));
}

TEST_F(RegionCommandTest, TakeOverNeedsConfirmationAndSilence) {
  pair();
  EXPECT_THAT(run_in(south_, {"region", "take-over"}).err, HasSubstr("--peer-is-stopped"));
  EXPECT_EQ(run_in(south_, {"region", "take-over", "--dry-run"}).code, 4);
  EXPECT_EQ(run_in(south_, {"region", "take-over", "--peer-is-stopped"}).code, 4);
  for (int second = 0; second < 31; ++second) {
    south_.clock.passed += Millis{1'000};
    commit(south_, record::region_heartbeat());
  }
  in(south_, {"region", "take-over", "--dry-run"});
  EXPECT_FALSE(record::is_primary(*south_.backend.state));
  in(south_, {"region", "take-over", "--peer-is-stopped"});
  EXPECT_TRUE(record::is_primary(*south_.backend.state));
}

TEST_F(RegionCommandTest, ALosingVersionIsShownAndTaken) {
  pair();
  const std::string id = make_conflict();
  const std::string loser{record::losing_value(*north_.backend.state, id).view()};
  EXPECT_THAT(in(south_, {"conflict", "list", "--undecided"}), HasSubstr(id));
  EXPECT_THAT(in(south_, {"conflict", "list", "--collection", "orders"}), Not(HasSubstr(id)));
  EXPECT_THAT(in(south_, {"conflict", "show", id}),
              AllOf(HasSubstr(R"("north")"), HasSubstr(R"("south")")));
  EXPECT_EQ(run_in(north_, {"conflict", "take", id, "--if-version", "99"}).code, 4);
  in(north_, {"conflict", "take", id});
  replicate();
  EXPECT_EQ(in(south_, {"get", "kept", "K"}), loser + "\n");
  EXPECT_EQ(run_in(south_, {"conflict", "drop", id}).code, 3);
}

TEST_F(RegionCommandTest, CompareDoesNotTakeLagForADifference) {
  pair();
  in(north_, {"put", "orders", "A/1", "1"});
  in(south_, {"put", "orders", "B", "2"});
  in(north_, {"collection", "declare", "later"});
  in(south_, {"ledger", "post", "moves", region_test_entry});
  const Ran ran = with_peer({"region", "compare"});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("hold the same data"));
}

TEST_F(RegionCommandTest, CompareFindsRecordsAndBalancesThatDiverged) {
  pair();
  for (const char* key : {"A", "AB", "C"}) in(north_, {"put", "orders", key, "1"});
  in(north_, {"ledger", "post", "moves", region_test_entry});
  replicate();
  damage("orders", "C", "2");
  south_.backend.state->erase_record("orders", "A");
  std::string position;
  south_.backend.state->scan_balances("moves", "", "", [&](std::string_view at, const auto&) {
    position = at;
    return false;
  });
  south_.backend.state->erase_balance("moves", position);
  const Ran ran = with_peer({"region", "compare"});
  EXPECT_EQ(ran.code, 1) << ran.err;
  EXPECT_THAT(ran.out, AllOf(testing::ContainsRegex("orders +record +A +only in north"),
                             testing::ContainsRegex("orders +record +C +the values differ"),
                             testing::ContainsRegex("moves +balance .* only in north"),
                             HasSubstr("differ in 3 items")));
  EXPECT_EQ(with_peer({"region", "compare", "kept"}).code, 0);
  EXPECT_EQ(with_peer({"region", "compare", "missing"}).code, 3);
}

TEST_F(RegionCommandTest, CompareReadsACollectionWhoseDeclarationArrivesLate) {
  pair();
  in(north_, {"collection", "declare", "later"});
  in(north_, {"put", "later", "A", "1"});
  const Ran ran = run_tool({"region", "compare", "--peer-endpoint", south_.address()},
                           {{"MAINSTAY_ENDPOINTS", north_.address()}}, "", false, [this](Millis) {
                             replicate();
                             damage("later", "A", "2");
                           });
  EXPECT_EQ(ran.code, 1) << ran.out << ran.err;
  EXPECT_THAT(ran.out, testing::ContainsRegex("later +record +A +the values differ"));
}

// Serves the API of `node` on a second address, at which requests need a token.
class GuardedAddress {
 public:
  explicit GuardedAddress(FakeNode& node) {
    api::ApiOptions options = api::with_hub();
    options.auth_enabled = true;
    api::add_routes(router_, node.backend, node.clock, options);
    http::ServerOptions server_options;
    server_options.listen = {"127.0.0.1", 0};
    server_options.threads = 1;
    auto started =
        http::Server::start(server_options, sys::system_clock(),
                            [this](http::Request request, const http::Responder& responder) {
                              router_(std::move(request), responder);
                            });
    server_ = std::move(started.value());
  }
  std::string address() const { return to_string(server_->endpoint()); }

 private:
  http::Router router_;
  std::unique_ptr<http::Server> server_;
};

TEST_F(RegionCommandTest, CompareWithALimitedTokenNeedsTheNamesOfTheCollections) {
  pair();
  const auto token_for = [this](const char* name, const char* grant) {
    const std::string made =
        in(north_, {"token", "create", name, "--role", "reader", "--collection", grant, "--json"});
    return text_of(json::parse(made).value(), "token");
  };
  const std::string some = token_for("some", "orders");
  const std::string none = token_for("none", "absent");
  const std::string all = token_for("all", "*");
  replicate();
  const GuardedAddress north{north_}, south{south_};
  const auto compare = [&](const std::string& here, const std::string& there, Words words) {
    words.insert(words.begin(), {"region", "compare"});
    words.insert(words.end(), {"--peer-endpoint", south.address(), "--peer-token-file",
                               write_file("peer.token", there)});
    return run_tool(words, {{"MAINSTAY_ENDPOINTS", north.address()}, {"MAINSTAY_TOKEN", here}}, "",
                    false, [this](Millis) { replicate(); });
  };
  for (const Ran& ran :
       {compare(some, some, {}), compare(none, none, {}), compare(all, some, {})}) {
    EXPECT_EQ(ran.code, 7) << ran.out << ran.err;
    EXPECT_THAT(ran.err, HasSubstr("the comparison would be partial"));
  }
  for (const Ran& ran : {compare(some, some, {"orders"}), compare(all, all, {})})
    EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
}

TEST_F(RegionCommandTest, CompareProvesNothingWithoutTheLinkOrWithTheWrongPeer) {
  pair();
  in(north_, {"put", "orders", "A", "1"});
  is_cut_ = true;
  EXPECT_THAT(with_peer({"region", "compare"}).err, HasSubstr("did not catch up"));
  EXPECT_THAT(run_in(north_, {"region", "compare", "--peer-endpoint", north_.address()}).err,
              HasSubstr("region north itself"));
  EXPECT_THAT(run_in(north_, {"region", "compare"}).err, HasSubstr("--peer-endpoint"));
}

TEST_F(RegionCommandTest, APeerContextIsNotOverriddenByTheEnvironment) {
  pair();
  const std::string file =
      write_file("context.toml", "[south]\nendpoints = \"" + south_.address() + "\"\n");
  const Ran ran =
      run_tool({"region", "compare", "--peer-context", "south"},
               {{"MAINSTAY_ENDPOINTS", north_.address()}, {"MAINSTAY_CONTEXT_FILE", file}});
  EXPECT_EQ(ran.code, 0) << ran.err;
}

TEST_F(RegionCommandTest, APeerContextWithoutATokenUsesTheOwnOne) {
  pair();
  const std::string made = in(north_, {"token", "create", "own", "--role", "reader", "--json"});
  replicate();
  const GuardedAddress south{south_};
  const Ran ran = run_tool(
      {"region", "compare", "--peer-context", "south"},
      {{"MAINSTAY_ENDPOINTS", north_.address()},
       {"MAINSTAY_TOKEN", text_of(json::parse(made).value(), "token")},
       {"MAINSTAY_CONTEXT_FILE",
        write_file("context.toml", "[south]\nendpoints = \"" + south.address() + "\"\n")}});
  EXPECT_EQ(ran.code, 0) << ran.err;
}

TEST_F(RegionCommandTest, UnsentListsOwnUnacknowledgedWritesAlsoAfterRemoval) {
  EXPECT_THAT(run_in(north_, {"region", "unsent"}).err, HasSubstr("never been paired"));
  pair();
  in(north_, {"put", "orders", "sent", "1"});
  in(north_, {"put", "orders", "gone", "1"});
  replicate();
  in(south_, {"put", "orders", "merged", "1"});
  send_page(south_, north_);
  in(north_, {"delete", "orders", "gone"});
  const std::string after = std::to_string(north_.backend.revision());
  in(north_, {"put", "c", "x/y", R"({"n":2})"});
  const std::string unsent = in(north_, {"region", "unsent"});
  EXPECT_EQ(std::ranges::count(unsent, '\n'), 2) << unsent;
  EXPECT_THAT(unsent, AllOf(HasSubstr(R"("value":{"n":2})"), HasSubstr(R"("deleted":true)")));
  EXPECT_THAT(in(north_, {"region", "unsent", "--after", after}), Not(HasSubstr("gone")));
  in(north_, {"region", "remove"});
  EXPECT_EQ(in(north_, {"region", "unsent"}), unsent);
}

TEST_F(RegionCommandTest, UnsentNamesTokensAndDeclarationsWithoutHashes) {
  pair();
  const Bytes token{std::string{R"({"hash":"sha256:abc","name":"wms","role":"reader"})"}};
  commit(north_, record::single({record::ActionKind::put, "_tokens", "aaaaaaaa", token}));
  replicate();
  commit(north_, record::single({record::ActionKind::remove, "_tokens", "aaaaaaaa", Bytes{}}));
  commit(north_, record::single({record::ActionKind::put, "_tokens", "bbbbbbbb", token}));
  in(north_, {"collection", "declare", "fresh"});
  const Ran ran = run_in(north_, {"region", "unsent"});
  EXPECT_THAT(ran.out, AllOf(HasSubstr(R"("key":"aaaaaaaa")"), HasSubstr(R"("name":"wms")"),
                             HasSubstr(R"("key":"fresh")"), Not(HasSubstr("sha256"))));
  EXPECT_THAT(ran.err, AllOf(HasSubstr("token revoke aaaaaaaa"), HasSubstr("1 declaration"),
                             Not(HasSubstr("bbbbbbbb"))));
}

TEST_F(RegionCommandTest, UnsentRejectsARevisionOfTheOtherRegion) {
  pair();
  for (FakeNode* node : {&north_, &south_}) {
    FakeNode& other = node == &north_ ? south_ : north_;
    in(*node, {"region", "unsent", "--after", std::to_string(node->backend.revision())});
    const Ran ran =
        run_in(*node, {"region", "unsent", "--after", std::to_string(other.backend.revision())});
    EXPECT_NE(ran.code, 0);
    EXPECT_THAT(ran.err, HasSubstr("is not in the history of region"));
  }
}

TEST_F(RegionCommandTest, UnsentContinuesAcrossPagesAndCollections) {
  pair();
  for (const char* collection : {"c", "orders"})
    for (int i = 0; i < 700; ++i)
      commit(north_, record::single({record::ActionKind::put, collection, "k/" + std::to_string(i),
                                     Bytes{std::string{"1"}}}));
  EXPECT_EQ(std::ranges::count(in(north_, {"region", "unsent"}), '\n'), 1400);
}

TEST_F(RegionCommandTest, TheDrillLeavesThePairAsItWas) {
  pair();
  const record::Revision before = north_.backend.revision();
  EXPECT_THAT(with_peer({"drill", "region", "--dry-run"}).out, HasSubstr("would hand the homes"));
  EXPECT_EQ(north_.backend.revision(), before);
  const Ran ran = with_peer({"drill", "region", "--json"});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_THAT(ran.out, AllOf(HasSubstr(R"("passed":true)"), HasSubstr("hand_back_seconds")));
  replicate();
  EXPECT_TRUE(record::is_primary(*north_.backend.state));
  EXPECT_EQ(in(north_, {"conflict", "list", "--json"}), "");
  EXPECT_EQ(in(south_, {"list", "drill-probes", "--json"}), "");
}

TEST_F(RegionCommandTest, AFailedDrillResumesTheLinkAndReturnsTheHomes) {
  pair();
  south_.backend.lost_collection = "drill-probes";
  const Ran ran = with_peer({"drill", "region", "--deadline", "1s"});
  EXPECT_EQ(ran.code, 1) << ran.out << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("the drill has failed"));
  replicate();
  EXPECT_THAT(in(north_, {"region", "status"}), HasSubstr("region north (primary)"));
}

TEST_F(RegionCommandTest, TheDrillFailsOnDivergedDataAndRefusesHomesThatAreAway) {
  pair();
  in(north_, {"put", "orders", "A", "1"});
  replicate();
  damage("orders", "A", "2");
  EXPECT_THAT(with_peer({"drill", "region"}).out, HasSubstr("hold different data"));
  in(north_, {"region", "hand-over"});
  replicate();
  EXPECT_THAT(with_peer({"drill", "region"}).err, HasSubstr("hand-over --back` in region south"));
}

TEST_F(RegionCommandTest, TheDrillNeedsAHeartbeatOfEachAdapterInTheStandby) {
  pair();
  define_adapter(north_, true);
  EXPECT_THAT(with_peer({"drill", "region"}).out, HasSubstr("south cannot run adapter shop"));
  define_adapter(south_, false);
  EXPECT_THAT(with_peer({"drill", "region"}).out, HasSubstr("shop did not work in region south"));
  replicate();
  EXPECT_TRUE(record::is_primary(*north_.backend.state));
  define_adapter(south_, true);
  const Ran ran = with_peer({"drill", "region"});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
}

TEST_F(RegionCommandTest, TheDrillComparesItemsThatKeepChanging) {
  pair();
  const Ran busy = with_load({"drill", "region", "--json"});
  EXPECT_EQ(busy.code, 0) << busy.out << busy.err;
  EXPECT_THAT(busy.out, HasSubstr(R"("changing":0)"));
  south_.backend.state->erase_balance("moves", std::string{"A\0x\0", 4});
  const Ran damaged = with_load({"drill", "region"});
  EXPECT_EQ(damaged.code, 1);
  EXPECT_THAT(damaged.out, HasSubstr("1 item could not be compared"));
}

TEST_F(RegionCommandTest, AHandOverWaitsForAPeerThatHasOnlyJustStopped) {
  pair();
  const Ran ran = run_tool({"region", "hand-over"}, {{"MAINSTAY_ENDPOINTS", north_.address()}}, "",
                           false, [this](Millis pause) {
                             north_.clock.passed += pause;
                             commit(north_, record::region_heartbeat());
                           });
  EXPECT_THAT(ran.err, HasSubstr("while the link is down"));
  EXPECT_TRUE(record::is_primary(*north_.backend.state));
}

TEST_F(RegionCommandTest, OneDecisionSettlesAllConflictsOfARecord) {
  pair();
  for (const char* key : {"K", "K", "K", "other"}) in(north_, {"put", "kept", key, "1"});
  south_.clock.passed += Millis{100};
  for (const char* key : {"K", "other"}) in(south_, {"put", "kept", key, "2"});
  replicate();
  std::string id;
  record::scan_conflicts(*north_.backend.state, "", [&id](const record::Conflict& conflict) {
    if (conflict.key == "K") id = conflict.id;
    return true;
  });
  in(north_, {"conflict", "drop", id, "--whole-record", "--dry-run"});
  EXPECT_EQ(run_in(north_, {"conflict", "take", id, "--whole-record", "--if-version", "99"}).code,
            4);
  EXPECT_EQ(record::count_conflicts(*north_.backend.state).open, 4U);
  in(north_, {"conflict", "take", id, "--whole-record"});
  EXPECT_EQ(record::count_conflicts(*north_.backend.state).open, 1U);
  EXPECT_EQ(in(north_, {"get", "kept", "K"}), "1\n");
}

TEST_F(RegionCommandTest, UnsentWarnsIfDeletionsMayHaveExpired) {
  pair();
  EXPECT_THAT(run_in(north_, {"region", "unsent"}).err, Not(HasSubstr("incomplete")));
  record::Counters counters = north_.backend.state->counters();
  counters.floor = counters.revision;
  north_.backend.state->set_counters(counters);
  EXPECT_THAT(run_in(north_, {"region", "unsent"}).err, HasSubstr("may be incomplete"));
}

}  // namespace
}  // namespace mainstay::tool
