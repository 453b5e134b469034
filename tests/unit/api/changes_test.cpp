#include <gmock/gmock.h>
#include <rapidcheck.h>

#include "runtime/api/access.hpp"
#include "runtime/api/request_parts.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

using http::Method;
using testing::HasSubstr;
using testing::StartsWith;

class ChangesTest : public testing::Test, protected ApiFixture {
 protected:
  ChangesTest() {
    backend.declare("orders");  // This creates revision 1.
    backend.declare("other");   // This creates revision 2.
  }

  void put(const std::string& key, const std::string& value = "1",
           const std::string& collection = "orders") {
    ask(Method::put, "/v1/collections/" + collection + "/records/" + key, value);
  }
  static std::string put_json(const std::string& collection, const std::string& key) {
    return R"({"put":{"collection":")" + collection + R"(","key":")" + key + R"(","value":1}})";
  }
  void commit(const std::vector<std::pair<std::string, std::string>>& records) {
    std::string body;
    for (const auto& [collection, key] : records)
      body.append(body.empty() ? "" : ",").append(put_json(collection, key));
    ASSERT_EQ(ask(Method::post, "/v1/transactions", "{\"operations\":[" + body + "]}").status, 200);
  }
  std::shared_ptr<Recorder> watch(const std::string& parameters, const char* type,
                                  Fields fields = {}) {
    fields.emplace_back("Accept", type);
    return begin(Method::get, "/v1/changes?" + parameters, "", fields);
  }
  std::shared_ptr<Recorder> lines(const std::string& parameters) {
    return watch(parameters, "application/x-ndjson");
  }
  void pass(std::int64_t millis, Recorder& recorder) {
    clock.passed += Millis{millis};
    backend.wake();
    recorder.run();
  }
};

TEST_F(ChangesTest, APageHasEveryChangeInOrder) {
  put("a", "{\n \"n\": 1}");
  commit({{"orders", "b"}, {"other", "c"}});
  ask(Method::remove, "/v1/collections/orders/records/a");
  const auto page = ask(Method::get, "/v1/changes");
  EXPECT_EQ(header(page, session_header), "r5");
  EXPECT_EQ(
      page.body.view(),
      R"({"changes":[{"revision":3,"position":0,"of":1,"collection":"orders","key":"a","type":"put",)"
      R"("version":1,"time":"2023-11-14T22:13:20.000Z","operation":"made-1",)"
      R"("author":{"kind":"anonymous","name":"anybody"},"value":{  "n": 1}},)"
      R"({"revision":4,"position":0,"of":2,"collection":"orders","key":"b","type":"put",)"
      R"("version":1,"time":"2023-11-14T22:13:20.000Z","operation":"made-2",)"
      R"("author":{"kind":"anonymous","name":"anybody"},"value":1},)"
      R"({"revision":4,"position":1,"of":2,"collection":"other","key":"c","type":"put",)"
      R"("version":1,"time":"2023-11-14T22:13:20.000Z","operation":"made-2",)"
      R"("author":{"kind":"anonymous","name":"anybody"},"value":1},)"
      R"({"revision":5,"position":0,"of":1,"collection":"orders","key":"a","type":"delete",)"
      R"("version":2,"time":"2023-11-14T22:13:20.000Z","operation":"made-3",)"
      R"("author":{"kind":"anonymous","name":"anybody"}}],"next":5})");
  EXPECT_EQ(ask(Method::get, "/v1/changes?after=5").body.view(), R"({"changes":[],"next":5})");
  EXPECT_EQ(ask(Method::get, "/v1/changes?after=now").body.view(), R"({"changes":[],"next":5})");
}

TEST_F(ChangesTest, ACommitIsNotCutByAPage) {
  commit({{"orders", "a"}, {"orders", "b"}, {"orders", "c"}});
  put("d");
  const auto page = body_of(ask(Method::get, "/v1/changes?limit=2"));
  EXPECT_EQ(page.at("changes").as_array().size(), 3U);
  EXPECT_EQ(page.at("next"), 3);
  const auto rest = body_of(ask(Method::get, "/v1/changes?limit=2&after=3"));
  EXPECT_EQ(rest.at("changes").at(0).at("key"), "d");
}

TEST_F(ChangesTest, PlacesCountWhatTheFeedShows) {
  commit({{"other", "x"}, {"orders", "a"}, {"other", "y"}, {"orders", "b"}});
  const auto page = body_of(ask(Method::get, "/v1/changes?collection=orders"));
  ASSERT_EQ(page.at("changes").as_array().size(), 2U);
  EXPECT_EQ(page.at("changes").at(0).at("position"), 0);
  EXPECT_EQ(page.at("changes").at(1).at("position"), 1);
  EXPECT_EQ(page.at("changes").at(1).at("of"), 2);
  const auto both = body_of(ask(Method::get, "/v1/changes?collection=orders,other"));
  EXPECT_EQ(both.at("changes").as_array().size(), 4U);
}

// The feed mixes a writer's own text with data from other collections. If it were compressed, its
// length would leak that data to an eavesdropper.
TEST_F(ChangesTest, AFeedIsNeverCompressedAndAListMayBe) {
  put("a");
  EXPECT_FALSE(ask(Method::get, "/v1/changes").compressible);
  EXPECT_FALSE(ask(Method::get, "/v1/collections/orders/records/a").compressible);
  EXPECT_TRUE(ask(Method::get, "/v1/collections/orders/records").compressible);
}

TEST_F(ChangesTest, SystemCollectionsAreSeenWhenNamed) {
  EXPECT_EQ(body_of(ask(Method::get, "/v1/changes")).at("changes").as_array().size(), 0U);
  const auto page = body_of(ask(Method::get, "/v1/changes?collection=_collections"));
  EXPECT_EQ(page.at("changes").at(0).at("key"), "orders");
}

TEST_F(ChangesTest, ALongPollWaitsForTheFirstChange) {
  const auto waiting = begin(Method::get, "/v1/changes?after=2&wait=30000");
  EXPECT_TRUE(waiting->answers.empty());
  put("a");
  waiting->run();
  ASSERT_EQ(waiting->answers.size(), 1U);
  EXPECT_EQ(body_of(waiting->answers[0]).at("next"), 3);
  const auto idle = begin(Method::get, "/v1/changes?after=3&wait=30000");
  pass(29'999, *idle);
  EXPECT_TRUE(idle->answers.empty());
  pass(1, *idle);
  ASSERT_EQ(idle->answers.size(), 1U);
  EXPECT_EQ(idle->answers[0].body.view(), R"({"changes":[],"next":3})");
}

// A poll that is filtered to one collection skips the changes of other collections, without
// responding to each of them.
TEST_F(ChangesTest, AFilteredPollGoesOnPastOtherChanges) {
  const auto waiting = begin(Method::get, "/v1/changes?after=2&collection=orders&wait=30000");
  put("x", "1", "other");
  waiting->run();
  EXPECT_TRUE(waiting->answers.empty());
  put("a");
  pass(20, *waiting);
  ASSERT_EQ(waiting->answers.size(), 1U);
  EXPECT_EQ(body_of(waiting->answers[0]).at("changes").at(0).at("revision"), 4);
}

TEST_F(ChangesTest, LinesAreStreamedAsTheyHappen) {
  put("a");
  const auto stream = lines("");
  ASSERT_EQ(stream->answers.size(), 1U);
  EXPECT_EQ(stream->answers[0].content_type, "application/x-ndjson");
  stream->pull();
  ASSERT_EQ(stream->pieces.size(), 1U);
  EXPECT_THAT(stream->pieces[0], StartsWith(R"({"revision":3,)"));
  EXPECT_EQ(stream->pieces[0].back(), '\n');
  stream->pull();
  EXPECT_EQ(stream->pieces.size(), 1U) << "waits";
  put("b");
  stream->run();
  ASSERT_EQ(stream->pieces.size(), 2U);
  EXPECT_THAT(stream->pieces[1], HasSubstr(R"("key":"b")"));
}

TEST_F(ChangesTest, AnIdleStreamSaysHowFarItIs) {
  const auto stream = lines("collection=orders");
  stream->pull();
  put("x", "1", "other");
  for (int i = 0; i < 600 && stream->pieces.empty(); ++i) pass(10, *stream);
  ASSERT_EQ(stream->pieces.size(), 1U);
  EXPECT_EQ(stream->pieces[0], "{\"revision\":3,\"heartbeat\":true}\n");
  EXPECT_EQ(clock.passed, Millis{5000});
}

TEST_F(ChangesTest, AStreamWithWaitEndsWhenNothingComes) {
  put("a");
  const auto stream = lines("wait=0");
  stream->pull();
  stream->pull();
  ASSERT_EQ(stream->pieces.size(), 2U);
  EXPECT_EQ(stream->pieces[1], "");
  const auto patient = lines("after=3&wait=7000");
  patient->pull();
  pass(5000, *patient);
  EXPECT_THAT(patient->pieces[0], HasSubstr("heartbeat"));
  patient->pull();
  pass(2000, *patient);
  EXPECT_EQ(patient->pieces[1], "");
}

TEST_F(ChangesTest, EventsCarryTheRevisionAtTheEndOfACommit) {
  commit({{"orders", "a"}, {"orders", "b"}});
  const auto stream = watch("after=2", "text/event-stream");
  EXPECT_EQ(stream->answers[0].content_type, "text/event-stream");
  stream->pull();
  EXPECT_THAT(stream->pieces[0], StartsWith("data: {\"revision\":3,\"position\":0,"));
  EXPECT_THAT(stream->pieces[0], HasSubstr("}\n\nid: 3\ndata: {\"revision\":3,\"position\":1,"));
  EXPECT_THAT(stream->pieces[0], testing::EndsWith("}\n\n"));
  const auto again = watch("after=0", "text/event-stream", {{"Last-Event-ID", "3"}});
  again->pull();
  pass(5000, *again);
  EXPECT_EQ(again->pieces[0], ": heartbeat\nid: 3\n\n");
}

TEST_F(ChangesTest, AClientThatHasGoneIsForgotten) {
  const auto stream = lines("");
  stream->pull();
  stream->source.reset();
  put("a");
  pass(5000, *stream);
  EXPECT_TRUE(stream->pieces.empty());
  EXPECT_TRUE(backend.waiters.empty());
}

TEST_F(ChangesTest, WhoComesTooLateIsHandedOver) {
  for (int i = 0; i < 3; ++i) put("a" + std::to_string(i));
  const auto stream = lines("after=2");
  clock.passed = Millis{3LL * 24 * 3600 * 1000};
  put("z");
  put("z");
  const record::Counters counters = backend.state->counters();
  ASSERT_GE(counters.floor, 5U);
  const auto late = ask(Method::get, "/v1/changes?after=2");
  EXPECT_EQ(late.status, 410);
  EXPECT_EQ(problem_of(late), "compacted");
  EXPECT_EQ(body_of(late).at("floor"), counters.floor);
  EXPECT_EQ(body_of(late).at("snapshot").at("revision"), counters.revision);
  EXPECT_EQ(lines("after=2")->answers[0].status, 410);
  EXPECT_EQ(ask(Method::get, "/v1/changes?after=" + std::to_string(counters.floor)).status, 200);
  // A stream that has fallen too far behind ends with the same error.
  stream->pull();
  ASSERT_EQ(stream->pieces.size(), 1U);
  EXPECT_THAT(stream->pieces[0], StartsWith(R"({"problem":{"type":"/errors/compacted")"));
  EXPECT_THAT(stream->pieces[0], HasSubstr(R"("snapshot":{"revision":)"));
  EXPECT_THAT(stream->pieces[0], HasSubstr(R"("orders":"/v1/collections/orders/records")"));
  stream->pull();
  EXPECT_EQ(stream->pieces[1], "");
}

TEST_F(ChangesTest, ALongPollThatFallsBehindLearnsTheHistoryToResumeIn) {
  backend.cluster_view.cluster = ClusterId{{1, 2}};
  const auto waiting = begin(Method::get, "/v1/changes?after=2&wait=1000");
  ASSERT_EQ(backend.waiters.size(), 1U);
  ASSERT_EQ(backend.waiters.front().after, 2U) << "the position has been accepted";
  put("a");
  clock.passed = Millis{3LL * 24 * 3600 * 1000};
  put("z");
  put("z");
  waiting->run();
  ASSERT_EQ(waiting->answers.size(), 1U);
  EXPECT_EQ(waiting->answers[0].status, 410);
  EXPECT_EQ(header(waiting->answers[0], "Mainstay-History"), "00000000000000010000000000000002");
}

// When the requested changes have been compacted, the error gives a URL for reading the records of
// each collection that the feed would have covered.
TEST_F(ChangesTest, WhoIsHandedOverLearnsWhereTheRecordsAre) {
  backend.declare("stock", R"({"kind":"ledger","ledger":{"dimensions":["location"]}})");
  const std::string entry =
      R"({"id":"e","quantity":1,"from":{"location":"A"},"to":{"location":"B"}})";
  ASSERT_EQ(ask(Method::post, "/v1/collections/stock/entries", entry).status, 201);
  clock.passed = Millis{3LL * 24 * 3600 * 1000};
  put("a");
  put("a");
  const auto positions_of = [&](const std::string& filter) {
    const auto late = ask(Method::get, "/v1/changes?after=2" + filter);
    EXPECT_EQ(problem_of(late), "compacted");
    return body_of(late).at("snapshot").at("records").as_object();
  };
  const auto all = positions_of("");
  EXPECT_EQ(all.size(), 3U);
  for (const char* collection : {"orders", "other", "stock"}) {
    const auto page = ask(Method::get, std::string{all.at(collection).as_string()});
    EXPECT_EQ(items_of(page, "records").size(), collection == std::string{"other"} ? 0U : 1U);
  }
  EXPECT_EQ(positions_of("&collection=stock,stock").size(), 1U);
  const auto system = positions_of("&collection=other,_collections");
  EXPECT_EQ(system.size(), 2U);
  const auto page = ask(Method::get, std::string{system.at("_collections").as_string()});
  EXPECT_EQ(items_of(page, "records").size(), 3U);
}

// A re-created cluster's revision may already have passed a client's old position. Without the
// history ID, the cluster would accept that position, and the client would miss the earlier
// changes.
TEST_F(ChangesTest, APositionFromBeforeTheClusterWasMadeAnewBeginsAgain) {
  backend.cluster_view.cluster = ClusterId{{1, 2}};
  const std::string old = header(ask(Method::get, "/v1/changes"), "Mainstay-History");
  EXPECT_EQ(old, "00000000000000010000000000000002");
  EXPECT_EQ(ask(Method::get, "/v1/changes?after=2&history=" + old).status, 200);
  backend.cluster_view.cluster = ClusterId{{3, 4}};
  put("a");
  const auto refused = ask(Method::get, "/v1/changes?after=2&history=" + old);
  EXPECT_EQ(problem_of(refused), "compacted");
  EXPECT_THAT(text_of(refused, "detail"),
              HasSubstr("restored or recreated after that revision. Read the current records"));
  EXPECT_EQ(body_of(refused).at("snapshot").at("revision"), 3);
  const std::string history = header(refused, "Mainstay-History");
  EXPECT_EQ(history, "00000000000000030000000000000004");
  const std::string cursor = "after=2&history=" + old;
  EXPECT_EQ(problem_of(lines(cursor)->answers[0]), "compacted");
  EXPECT_EQ(problem_of(
                watch("history=" + old, "text/event-stream", {{"Last-Event-ID", "2"}})->answers[0]),
            "compacted");
  EXPECT_EQ(problem_of(ask(Method::get, "/v1/changes?after=9&history=" + old)), "compacted")
      << "not a revision that has not been yet";
  // These requests succeed: `after=now`, the current history ID, and no history ID at all.
  EXPECT_EQ(ask(Method::get, "/v1/changes?after=now&history=" + old).status, 200);
  EXPECT_EQ(header(lines("after=3&history=" + history)->answers[0], "Mainstay-History"), history);
  EXPECT_EQ(ask(Method::get, "/v1/changes?after=2").status, 200);
}

TEST_F(ChangesTest, BadRequestsAreRefused) {
  for (const char* parameters :
       {"after=x", "after=-1", "wait=60001", "wait=x", "limit=0",
        "collection=", "collection=orders,", "collection=A", "x=1", "level=often", "after=3"})
    EXPECT_EQ(problem_of(ask(Method::get, std::string{"/v1/changes?"} + parameters)),
              "invalid_argument")
        << parameters;
  EXPECT_EQ(problem_of(lines("limit=5")->answers[0]), "invalid_argument");
  EXPECT_EQ(problem_of(watch("", "text/event-stream", {{"Last-Event-ID", "x"}})->answers[0]),
            "invalid_argument");
  EXPECT_EQ(problem_of(ask(Method::get, "/v1/changes?collection=none")), "not_found");
  backend.refusal = Error{Errc::not_ready, "stopping"};
  EXPECT_EQ(problem_of(lines("")->answers[0]), "not_ready");
}

// A client may pass a revision from another node to a lagging node. The lagging node then waits.
TEST_F(ChangesTest, ALocalReaderMayBeAheadOfTheNode) {
  const auto waiting = begin(Method::get, "/v1/changes?after=3&level=local&wait=1000");
  EXPECT_TRUE(waiting->answers.empty());
  put("a");
  waiting->run();
  EXPECT_TRUE(waiting->answers.empty());
  put("b");
  waiting->run();
  ASSERT_EQ(waiting->answers.size(), 1U);
  EXPECT_EQ(body_of(waiting->answers[0]).at("changes").at(0).at("key"), "b");
}

// Random commits are read from any revision in pieces of any size. Each change must arrive once and
// in order.
TEST_F(ChangesTest, NothingIsLostOrDoubled) {
  EXPECT_TRUE(rc::check("pages and streams agree with the timeline", [this] {
    backend.state = std::make_shared<record::MemoryState>();
    backend.declarations = {};
    backend.declare("orders");
    backend.declare("other");
    std::vector<std::string> wanted;
    const auto commits = *rc::gen::container<std::vector<int>>(rc::gen::inRange(1, 6));
    for (std::size_t i = 0; i < commits.size(); ++i) {
      std::vector<std::pair<std::string, std::string>> records;
      for (int n = 0; n < commits[i]; ++n) {
        const bool mine = *rc::gen::arbitrary<bool>();
        const std::string key = std::to_string(i) + "-" + std::to_string(n);
        records.emplace_back(mine ? "orders" : "other", key);
        if (mine) wanted.push_back(key);
      }
      commit(records);
    }
    const std::string limit = std::to_string(*rc::gen::inRange(1, 8));
    const std::string first = "/v1/changes?collection=orders&limit=" + limit + "&after=";
    std::vector<std::string> paged;
    std::string after = "0";
    for (std::size_t pages = 0; pages <= commits.size() + 1; ++pages) {
      const auto page = body_of(ask(Method::get, first + after));
      for (const auto& change : page.at("changes").as_array())
        paged.emplace_back(change.at("key").as_string());
      after = std::to_string(page.at("next").to_number<std::uint64_t>());
    }
    RC_ASSERT(paged == wanted);
    const auto stream = lines("collection=orders&wait=0");
    while (stream->pieces.empty() || !stream->pieces.back().empty()) stream->pull();
    std::string text;
    for (const std::string& piece : stream->pieces) text += piece;
    std::vector<std::string> streamed;
    std::istringstream rows{text};
    for (std::string row; std::getline(rows, row);)
      streamed.emplace_back(boost::json::parse(row).at("key").as_string());
    RC_ASSERT(streamed == wanted);
  }));
}

// Even with large values, the pieces of a stream stay small. A commit may span several pieces.
TEST_F(ChangesTest, PiecesAreBounded) {
  const std::string value = "\"" + std::string(100'000, 'x') + "\"";
  for (int i = 0; i < 20; ++i) put("k" + std::to_string(i), value);
  const auto stream = lines("wait=0");
  std::size_t whole = 0;
  while (stream->pieces.empty() || !stream->pieces.back().empty()) {
    stream->pull();
    EXPECT_LT(stream->pieces.back().size(), 512U * 1024);
    whole += stream->pieces.back().size();
  }
  EXPECT_GT(whole, 2'000'000U);
}

class ProtectedChangesTest : public testing::Test, protected ApiFixture {
 protected:
  ProtectedChangesTest() : ApiFixture{with_auth("root")} { backend.declare("orders"); }
};

TEST_F(ProtectedChangesTest, AStreamEndsWhenItsTokenIsTakenBack) {
  const Fields root{{"Authorization", "Bearer root"}};
  const auto made = ask(Method::post, "/v1/tokens", R"({"name":"n","role":"reader"})", root);
  const auto stream = begin(
      Method::get, "/v1/changes", "",
      {{"Authorization", "Bearer " + text_of(made, "token")}, {"Accept", "application/x-ndjson"}});
  ASSERT_EQ(stream->answers[0].status, 200);
  stream->pull();
  ask(Method::remove, "/v1/tokens/" + text_of(made, "id"), "", root);
  for (int i = 0; i < 1000 && stream->pieces.empty(); ++i) {
    clock.passed += Millis{10};
    backend.wake();
    stream->run();
  }
  ASSERT_EQ(stream->pieces.size(), 1U);
  EXPECT_THAT(stream->pieces[0], StartsWith(R"({"problem":{"type":"/errors/unauthorized")"));
}

TEST_F(ProtectedChangesTest, AWaitingPageGivesARevokedTokenNothing) {
  const Fields root{{"Authorization", "Bearer root"}};
  const auto made = ask(Method::post, "/v1/tokens", R"({"name":"n","role":"reader"})", root);
  const auto page = begin(Method::get, "/v1/changes?wait=9000", "",
                          {{"Authorization", "Bearer " + text_of(made, "token")}});
  ask(Method::remove, "/v1/tokens/" + text_of(made, "id"), "", root);
  ask(Method::put, "/v1/collections/orders/records/a", "1", root);
  clock.passed += Millis{100};
  backend.wake();
  page->run();
  ASSERT_EQ(page->answers.size(), 1U);
  EXPECT_EQ(page->answers[0].status, 401);
}

TEST_F(ProtectedChangesTest, AHandOverNamesWhatTheTokenMaySee) {
  backend.declare("secret");
  const Fields root{{"Authorization", "Bearer root"}};
  const auto made = ask(Method::post, "/v1/tokens",
                        R"({"name":"n","role":"reader","collections":["orders"]})", root);
  clock.passed = Millis{3LL * 24 * 3600 * 1000};
  for (int i = 0; i < 2; ++i) ask(Method::put, "/v1/collections/orders/records/a", "1", root);
  const auto late = ask(Method::get, "/v1/changes?after=1", "",
                        {{"Authorization", "Bearer " + text_of(made, "token")}});
  ASSERT_EQ(problem_of(late), "compacted") << late.body.view();
  const auto records = body_of(late).at("snapshot").at("records").as_object();
  EXPECT_EQ(records.size(), 1U);
  EXPECT_TRUE(records.contains("orders"));
}

TEST_F(ChangesTest, ANodeThatIsCutOffEndsItsFeedsUnlessTheyAreLocal) {
  const auto stream = lines("after=now"), local = lines("after=now&level=local");
  const auto poll = watch("after=now&wait=20000", "application/json");
  stream->pull();
  local->pull();
  backend.is_cut_off = true;
  pass(5'000, *stream);
  local->run();
  poll->run();
  EXPECT_THAT(stream->pieces, testing::ElementsAre(HasSubstr("/errors/not_ready")));
  EXPECT_THAT(local->pieces, testing::ElementsAre(HasSubstr("heartbeat")));
  ASSERT_EQ(poll->answers.size(), 1U);
  EXPECT_EQ(problem_of(poll->answers[0]), "not_ready");
}

TEST_F(ChangesTest, AStreamAsksProxiesNotToBufferIt) {
  for (const char* type : {"application/x-ndjson", "text/event-stream"})
    EXPECT_EQ(header(watch("after=now", type)->answers.at(0), "X-Accel-Buffering"), "no");
}

TEST_F(ChangesTest, APositionLastsUntilAChangeOfItsCollectionsExpires) {
  const auto position = [this] { return std::to_string(backend.state->counters().revision); };
  const auto resume = [this](const std::string& after, const std::string& names = "orders") {
    return ask(Method::get, "/v1/changes?after=" + after + "&collection=" + names);
  };
  const auto weekend = [this](record::ClusterVersion version) {
    backend.cluster_view.cluster_version = version;
    put("tick", "1", "other");
    for (const auto last = backend.state->counters().revision;
         backend.state->counters().floor < last;) {
      clock.passed += Millis{3'600'000};
      put("tick", "1", "other");
    }
  };
  put("a");
  const std::string friday = position();
  weekend(5);
  EXPECT_EQ(resume("2").status, 410);
  EXPECT_EQ(resume(friday, "orders,other").status, 410);
  ask(Method::remove, "/v1/collections/orders/records/a");
  const std::string monday = position();
  EXPECT_THAT(resume(friday).body.view(), HasSubstr(R"("type":"delete")"));
  weekend(5);
  EXPECT_EQ(resume(friday).status, 410);
  EXPECT_EQ(resume(monday).status, 200);
  put("b");
  weekend(4);  // An older cluster has not recorded which collections the expired changes had.
  EXPECT_EQ(resume(monday).status, 410);
  const std::string upgraded = position();
  weekend(5);
  EXPECT_EQ(resume(monday).status, 410);
  EXPECT_EQ(resume(upgraded).status, 200);
}

}  // namespace
}  // namespace mainstay::api
