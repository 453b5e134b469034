#include "runtime/operations/upgrade/answers.hpp"

#include <set>

#include <gtest/gtest.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/restored.hpp"

namespace mainstay::upgrade {
namespace {

Answers page_of(std::string_view body) {
  return json::read<Answers>(
      json::write(Answers{{"list", parts_of({"list", "/", "salt"}, "", body)}}));
}

Answers record_of(std::string_view etag, std::string_view body, const std::string& salt = "salt") {
  return {{"record", parts_of({"record", "/", salt, true}, etag, body)}};
}

std::string difference_of(const Answers& earlier, const Answers& later) {
  return first_difference(earlier, later, earlier);
}

// Returns a state that contains one commit for each of these revisions.
record::MemoryState timeline_of(const std::vector<record::Revision>& revisions) {
  record::MemoryState state;
  for (const record::Revision revision : revisions)
    state.append_commit({revision, {1'000}, "op/1", {{record::ChangeKind::put, "orders", "A 1"}}});
  record::Counters counters;
  counters.revision = revisions.back();
  state.set_counters(counters);
  return state;
}

constexpr const char* two_records =
    R"({"records":[{"key":"A","value":{"price":1.50}},{"key":"B","value":2}],"next":"B"})";

TEST(Answers, ALaterReleaseMaySayMore) {
  const Answers later =
      page_of(R"({"records":[{"value":{"price":1.50},"key":"A","size":14},{"key":"B","value":2}],)"
              R"("next":null,"count":2})");
  EXPECT_EQ(difference_of(page_of(two_records), later), "");
  EXPECT_EQ(difference_of(later, page_of(two_records)), "list /count");
}

TEST(Answers, ButNothingElse) {
  const auto difference = [](const std::string& records) {
    return difference_of(page_of(two_records), page_of(R"({"records":[)" + records + "]}"));
  };
  EXPECT_EQ(difference(R"({"key":"A","value":{"price":1.5}},{"key":"B","value":2})"),
            "list /records/value");
  EXPECT_EQ(difference(R"({"key":"A","value":{"price":1.50,"more":1}},{"key":"B","value":2})"),
            "list /records/value");
  EXPECT_EQ(difference(R"({"key":"B","value":2},{"key":"A","value":{"price":1.50}})"),
            "list /records/key");
  EXPECT_EQ(difference(""), "list /records/key");
}

TEST(Answers, AValueAloneCountsByteForByteWithItsTag) {
  EXPECT_EQ(difference_of(record_of("1", "[1]"), record_of("1", "[1]")), "");
  EXPECT_EQ(difference_of(record_of("1", "[1]"), record_of("1", "[ 1]")), "record /value");
  EXPECT_EQ(difference_of(record_of("1", "[1]"), record_of("2", "[1]")), "record ETag");
}

TEST(Answers, AReadThatChangesMeanwhileIsLeftOutAndHidesNoOther) {
  const auto both = [](Answers page, Answers record) {
    page.merge(record);
    return page;
  };
  const Answers before = both(page_of(two_records), record_of("1", "7"));
  EXPECT_EQ(first_difference(before, both(page_of(two_records), record_of("2", "8")),
                             both(page_of(two_records), record_of("3", "7"))),
            "");
  EXPECT_EQ(first_difference(before, both(page_of("{}"), record_of("1", "8")),
                             both(page_of("{}"), record_of("1", "7"))),
            "record /value");
}

TEST(Answers, ShowNoNamesOfUsersAndDependOnTheSalt) {
  EXPECT_EQ(json::to_text(json::write(page_of(two_records))).find("price"), std::string::npos);
  EXPECT_NE(record_of("", "7", "one"), record_of("", "7", "another"));
}

// During an upgrade, different releases compare these digests. A change to them would make every
// upgrade roll back.
TEST(Answers, AreComputedTheSameByEveryRelease) {
  EXPECT_EQ(json::to_text(json::write(page_of(two_records))),
            R"({"list":{"/records/key":"cf4572b7898a650c","/records/value":"0bdddf554886c607"}})");
  EXPECT_EQ(json::to_text(json::write(record_of("1", "[1]"))),
            R"({"record":{"/value":"5cd77dbac0802efb","ETag":"e8f3b39a2678c67c"}})");
  record::MemoryState state = timeline_of({5});
  state.put_record("orders", "A 1", {});
  std::string all;
  for (const ShadowRead& read : shadow_reads(state, 5)) {
    all.append(read.name).append(" ").append(read.target).append("\n");
    EXPECT_EQ(read.salt, "op/1 A%201 1000");
  }
  EXPECT_EQ(all,
            "record /v1/collections/orders/records/A%201?level=local\n"
            "revision /v1/collections/orders/records/A%201?level=local&revision=5\n"
            "history /v1/collections/orders/records/A%201/history?level=local&limit=1&before=6\n"
            "changes /v1/changes?level=local&limit=1&collection=orders&after=4\n"
            "operation /v1/operations/op%2F1\n"
            "list /v1/collections/orders/records?level=local&limit=1&prefix=A%201\n");
}

TEST(Answers, ACommitIsDrawnAlsoBehindTheLeapOfARestore) {
  constexpr record::Revision leap = record::restored_revisions;
  const record::MemoryState state = timeline_of({1, 2, leap + 1, leap + 2, leap + 3});
  std::set<record::Revision> drawn;
  for (std::uint64_t chance = 1; chance < 50; ++chance)
    drawn.insert(draw_commit(state, chance * 0x9e3779b97f4a7c15));
  EXPECT_EQ(drawn, (std::set<record::Revision>{leap + 1, leap + 2, leap + 3}));
  EXPECT_EQ(draw_commit(record::MemoryState{}, 7), 0U);
}

}  // namespace
}  // namespace mainstay::upgrade
