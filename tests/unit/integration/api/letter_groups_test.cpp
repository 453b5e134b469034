// Tests the grouping of dead letters and the preview of a replay.
#include "runtime/integration/hub/letters/letter_groups.hpp"

#include "tests/unit/api/flow_fixture.hpp"
#include "tests/unit/integration/hub/counting_view.hpp"

namespace mainstay::api {
namespace {

using testing::HasSubstr;

class LetterGroupsTest : public FlowFixture {
 protected:
  void park_many(int from, int count) {
    for (int i = from; i < from + count; ++i)
      park("m" + std::to_string(i), "{}", "line " + std::to_string(i) + ": no unit 'Karton'");
  }
  std::string largest_group(const std::string& verb) {
    return "/v1/adapters/wms/letter-groups/" + at(get("/v1/letter-groups"), "/groups/0/group") +
           "/" + verb;
  }
  std::string planned_body(const std::string& target) {
    return R"({"revision":)" + at(post(target + "?dry_run=true"), "/revision") + "}";
  }
  std::string state_of(const std::string& id) {
    return at(get("/v1/adapters/wms/letters/-?letter=in%2F" + id), "/state");
  }
  http::Response preview(const std::string& body) {
    return post("/v1/adapters/wms/letters/in%2Fm1/preview",
                json::to_text(json::Value::object({{"body", json::Value::string(body)}})));
  }
};

TEST(ReasonPattern, LeavesOutNumbersAndTheLettersOwnName) {
  integration::LetterRow letter;
  letter.id = "abc", letter.subject = "";
  letter.reason = "at '/lines/12/unit': 1.5 of F-03 in 'abc' is no 'abcd' (件7件)";
  EXPECT_EQ(reason_pattern(letter), "at '/lines/…/unit': … of … in '…' is no 'abcd' (件…件)");
}

TEST_F(LetterGroupsTest, AreCountedByReasonLargestFirstAndPaged) {
  park("other", "{}", "no unit 'Sack'");
  park_many(0, 3);
  const auto first = get("/v1/letter-groups?limit=1");
  EXPECT_EQ(at(first, "/total"), "4");
  EXPECT_EQ(at(first, "/groups/0/count"), "3");
  EXPECT_EQ(at(first, "/groups/0/pattern"), "line …: no unit 'Karton'");
  const auto second = get("/v1/letter-groups?limit=1&after=" + at(first, "/next"));
  EXPECT_EQ(at(second, "/groups/0/letter"), "in/other");
  EXPECT_EQ(at(second, "/next"), "null");
  const std::string members = "/v1/adapters/wms/letters?group=" + at(first, "/groups/0/group");
  EXPECT_EQ(items_of(get(members), "letters").size(), 3U);
  EXPECT_EQ(at(get(members + "&after=in%2Fm1"), "/letters/0/letter"), "in/m2");
  EXPECT_EQ(items_of(get("/v1/adapters/wms/letters?q=Sack"), "letters").size(), 1U);
  EXPECT_EQ(at(get("/v1/letter-groups?adapter=erp"), "/total"), "0");
  EXPECT_EQ(get("/v1/letter-groups?adapter=none").status, 404);
}

TEST_F(LetterGroupsTest, TheIndexReadsOnlyWhatHasChanged) {
  park_many(0, 50);
  integration::LetterIndex index;
  const record::MemoryState earlier = *backend.state;
  EXPECT_EQ(index.open_letters(earlier, "wms").size(), 50U);
  park_many(50, 1);
  const integration::CountingView later{*backend.state}, stale{earlier};
  EXPECT_EQ(index.open_letters(later, "wms").size(), 51U);
  EXPECT_EQ(later.letters(), 1U);
  EXPECT_EQ(index.open_letters(stale, "wms").size(), 51U);
  EXPECT_EQ(stale.letters(), 0U);
}

TEST_F(LetterGroupsTest, ADiscardTouchesOnlyWhatThePlanCounted) {
  park_many(0, 230);
  park("other", "{}", "no unit 'Sack'");
  const std::string target = largest_group("discard");
  EXPECT_EQ(at(post(target + "?dry_run=true"), "/plan"), "discard 230 dead letters of adapter wms");
  const std::string body = planned_body(target);
  EXPECT_TRUE(backend.commands.empty());
  park_many(230, 1);
  EXPECT_EQ(post(target, "{}").status, 400) << "without the plan's revision";
  EXPECT_EQ(post(target, body).body.view(), R"({"changed":230,"remaining":0})");
  EXPECT_EQ(state_of("m229"), "discarded");
  EXPECT_EQ(state_of("m230"), "parked");
  EXPECT_EQ(state_of("other"), "parked");
  EXPECT_THAT(audit_trail(),
              testing::AllOf(HasSubstr("discard letters"), HasSubstr("230 changed")));
  EXPECT_EQ(at(post(target, body), "/changed"), "0");
}

TEST_F(LetterGroupsTest, AReplayContinuesInTheNextRequestAndSkipsWhatFailedAgain) {
  park_many(100, 150);
  const std::string target = largest_group("replay"), body = planned_body(target);
  backend.on_submit = [this] { clock.passed += Millis{60'000}; };
  EXPECT_EQ(post(target, body).body.view(), R"({"changed":100,"remaining":50})");
  park_many(100, 1);
  EXPECT_EQ(post(target, body).body.view(), R"({"changed":50,"remaining":0})");
  EXPECT_EQ(state_of("m100"), "parked");
  EXPECT_EQ(state_of("m249"), "replay");
}

TEST_F(LetterGroupsTest, ALetterThatIsEditedDuringADiscardIsKept) {
  park_many(0, 3);
  const std::string target = largest_group("discard"), body = planned_body(target);
  bool is_edited = false;
  backend.on_submit = [this, &is_edited] {
    if (!std::exchange(is_edited, true)) park("m1", "corrected", "line 1: no unit 'Karton'");
  };
  EXPECT_EQ(at(post(target, body), "/changed"), "2");
  EXPECT_EQ(state_of("m1"), "parked");
}

TEST_F(LetterGroupsTest, AnEditCanRequireTheRevisionThatItIsBasedOn) {
  park_many(1, 1);
  const std::string letter = "/v1/adapters/wms/letters/in%2Fm1";
  EXPECT_EQ(ask(http::Method::put, letter, R"({"body":"a","revision":1})").status, 200);
  EXPECT_EQ(ask(http::Method::put, letter, R"({"body":"b","revision":1})").status, 412);
}

TEST_F(LetterGroupsTest, APreviewShowsTheFailureOrTheWritesAndChangesNothing) {
  park("m1", R"({"number":"SO-1","unit":"Karton"})", "at '/unit': no row");
  const record::Revision before = backend.revision();
  EXPECT_EQ(at(get("/v1/adapters/wms/letters/in%2Fm1"), "/pointer"), "/unit");
  const auto stored = post("/v1/adapters/wms/letters/in%2Fm1/preview");
  EXPECT_EQ(at(stored, "/outcome"), "fails");
  EXPECT_THAT(at(stored, "/reason"), HasSubstr("Karton"));
  EXPECT_EQ(at(stored, "/pointer"), "/unit");
  const auto edited = preview(R"({"number":"SO-1","unit":"EA"})");
  EXPECT_EQ(at(edited, "/outcome"), "accepted") << edited.body.view();
  EXPECT_EQ(at(edited, "/writes/0/action"), "create");
  EXPECT_THAT(at(edited, "/writes/0/after"), HasSubstr(R"("unit":"piece")"));
  EXPECT_EQ(at(edited, "/sends/0/adapter"), "erp");
  EXPECT_EQ(at(edited, "/sends/0/body"), R"({"unit":"piece"})");
  EXPECT_EQ(at(edited, "/warnings"), "[]");
  EXPECT_EQ(at(preview("{"), "/class"), "unparsable");
  EXPECT_THAT(at(preview("throw"), "/detail"), HasSubstr("threw an exception: planted"));
  EXPECT_EQ(backend.revision(), before);
}

TEST_F(LetterGroupsTest, APreviewComparesWithTheStoredRecordAndAppliesTheSchema) {
  ask(http::Method::put, "/v1/collections/orders/records/SO-1", R"({"unit":"piece"})");
  park_many(1, 1);
  const auto same = preview(R"({"number":"SO-1","unit":"EA"})");
  EXPECT_EQ(at(same, "/writes/0/action"), "unchanged");
  EXPECT_EQ(at(same, "/sends"), "[]");
  const std::string in_kilos = R"({"number":"SO-1","unit":"KG"})";
  EXPECT_EQ(at(preview(in_kilos), "/writes/0/action"), "update");
  EXPECT_EQ(at(preview(in_kilos), "/writes/0/before"), R"({"unit":"piece"})");
  backend.declare("orders", R"({"schema":{"properties":{"unit":{"const":"piece"}}}})");
  EXPECT_EQ(at(preview(in_kilos), "/outcome"), "fails");
}

TEST_F(LetterGroupsTest, APreviewSaysThatAReplayWouldOverwriteALaterChange) {
  park_many(1, 1);
  ask(http::Method::put, "/v1/collections/orders/records/SO-1", R"({"unit":"piece"})");
  const auto result = preview(R"({"number":"SO-1","unit":"KG"})");
  EXPECT_EQ(at(result, "/outcome"), "fails");
  EXPECT_NE(at(result, "/reason").find("a later change to the record 'SO-1'"), std::string::npos);
}

class LetterGrantsTest : public FlowFixture {
 protected:
  LetterGrantsTest() : FlowFixture{with_definitions(with_auth("root"))} {}

  Fields token(const std::string& role, const std::string& collections) {
    const auto made = post("/v1/tokens",
                           R"({"name":"t)" + std::to_string(++backend.declared) + R"(","role":")" +
                               role + R"(","collections":)" + collections + "}",
                           {{"Authorization", "Bearer root"}});
    return {{"Authorization", "Bearer " + at(made, "/token")}};
  }
};

TEST_F(LetterGrantsTest, ATraceIsNotDoneForATokenThatCannotSeeAnExportedCollection) {
  integration::InboxRow row;
  row.adapter = "wms", row.id = row.subject = "m1", row.version = "1", row.type = "order";
  row.at = now(), row.records = {{"orders", "SO-1"}};
  put_row(backend, integration::hub::inbox, integration::inbox_key("wms", "m1", "1"),
          to_value(row));
  const Fields limited = token("reader", R"(["hub-*"])");
  const Fields full = token("reader", R"(["hub-*","orders"])");
  const auto trace = [this](const Fields& fields) {
    return ask(http::Method::get, "/v1/trace/m1/summary", "", fields);
  };
  EXPECT_EQ(at(trace(full), "/status"), "done");
  const std::string before = at(trace(limited), "");
  put_row(backend, "orders", "SO-1", json::Value::object());
  EXPECT_EQ(at(trace(full), "/status"), "in_progress");
  EXPECT_EQ(at(trace(limited), "/status"), "unknown");
  EXPECT_EQ(at(trace(limited), "/verdict/code"), "access_limited");
  EXPECT_EQ(at(trace(limited), ""), before) << "the hidden record must not show";
}

TEST_F(LetterGrantsTest, PreviewsAndPlansNeedTheRoleAndTheGrants) {
  park("m1", R"({"number":"SO-1","unit":"EA"})", "failed");
  const std::string preview = "/v1/adapters/wms/letters/in%2Fm1/preview";
  EXPECT_EQ(post(preview, "", token("operator", R"(["hub-*","orders"])")).status, 200);
  EXPECT_EQ(post(preview, "", token("operator", R"(["hub-*"])")).status, 403);
  const Fields writer = token("writer", R"(["hub-*","orders"])");
  const Fields limited = token("operator", R"(["orders"])");
  for (const std::string& target :
       {preview, std::string{"/v1/adapters/wms/pause?dry_run=true"},
        std::string{"/v1/adapters/wms/letter-groups/g/discard?dry_run=true"}}) {
    EXPECT_EQ(post(target, "", writer).status, 403) << target;
    EXPECT_EQ(post(target, "", limited).status, 403) << target;
  }
  for (const char* target : {"/v1/letter-groups", "/v1/flows", "/v1/adapters/wms/operations",
                             "/v1/trace/SO-1/summary", "/v1/recovery", "/v1/upgrade/progress"})
    EXPECT_EQ(ask(http::Method::get, target, "", limited).status, 403) << target;
  EXPECT_EQ(
      post("/v1/collections/other/records/A/restore?dry_run=true", R"({"revision":1})", limited)
          .status,
      403);
}

}  // namespace
}  // namespace mainstay::api
