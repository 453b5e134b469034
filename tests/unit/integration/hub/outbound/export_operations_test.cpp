// Tests that a record which cannot be exported becomes a dead letter, and stops nothing else.
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct BadRecordTest : ExportLab {
  static std::string nested(std::size_t levels) {
    return std::string(levels, '[') + std::string(levels, ']');
  }
};

TEST_F(BadRecordTest, ARecordAtTheLimitOfNestingIsADeadLetter) {
  cluster.declare("notes");
  start_own("notes", "");
  put("notes", "array", nested(json::depth_max));
  put("notes", "object", R"({"a":)" + nested(json::depth_max - 1) + "}");
  put("notes", "sendable", R"({"a":)" + nested(json::depth_max - 2) + "}");
  EXPECT_THAT(sent(), ElementsAre(StartsWith("notes/sendable/1")));
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("31 levels"), HasSubstr("31 levels")));
}

TEST_F(BadRecordTest, NoStepOfAPostingIsSentIfOneCannotBeStored) {
  cluster.declare("notes");
  start_own("notes", R"({"mapping":"m","version":1,"effects":[
    {"type":"t","key":{"$const":"1"},"document":{}},{"type":"t","key":{"$const":"2"},"document":"."},
    {"type":"t","key":{"$const":"3"},"document":{}}]})");
  put("notes", "N", R"({"a":)" + nested(json::depth_max - 1) + "}");
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), SizeIs(1));
}

TEST_F(BadRecordTest, AFieldThatFillsTheRecordDoesNotOverfillItsDeadLetter) {
  cluster.declare("notes");
  start_own("notes", R"({"mapping":"m","version":1,"tables":{"t":{}},"effects":[
    {"type":"t","key":"/_record/key","document":{"$lookup":"/order","table":"t"}}]})",
            "input='instruction'");
  put("notes", "N", R"({"order":")" + std::string(700'000, 'x') + R"("})");
  EXPECT_THAT(letters(), SizeIs(1));
}

TEST_F(BadRecordTest, RecordsOfAnyShapeAreSentOrReported) {
  for (const std::string collection :
       {"orders", "purchase_orders", "production_orders", "shipments", "receipts"}) {
    cluster.declare(collection, R"({"schema":true})");
    start_own(collection, "", "",
              std::string{collection.front()} + std::to_string(collection.size()));
    int key = 0;
    for (const char* status : {"confirmed", "closed", "shipped"})
      for (const char* lines : {"7", R"([7,null,[]])", R"([{"quantity":{},"extension":7}])",
                                R"([{"quantity":"9e99","shipped":"1","received":"1"},"x"])"}) {
        put(collection, std::to_string(++key),
            fmt::format(R"({{"order":[],"status":"{}","orders":7,"origin":7,"extension":[],
              "lines":{}}})",
                        status, lines));
        remove(collection, std::to_string(key));
      }
    sent();
    put(collection, "last", "7");
    EXPECT_THAT(sent(), SizeIs(1)) << collection;
  }
}

}  // namespace
}  // namespace mainstay::integration
