// Tests the checks that hold back an update, or raise a notice, when a message changes a stored
// record.
#include "runtime/integration/hub/inbound/update_doubts.hpp"

#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/base/json_members.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/memory_state.hpp"
#include "tests/unit/integration/hub/authored_lab.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"

namespace mainstay::integration {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct UpdateDoubtsTest : AuthoredLab {
  UpdateDoubtsTest() { use_kind(definition, "edi"); }

  // Builds an update of the record "erp/K". The result is valid until the next call.
  RecordUpdate update(const std::string& collection, const std::string& value) {
    mapped.collection = collection;
    mapped.key = "erp/K";
    mapped.value = parsed(value);
    stored = cluster.value(collection, mapped.key).value_or(json::Value{});
    return {cluster.state, definition, message_id, mapped, stored};
  }
  // Returns the kind and document of each notice that the update raises. A notice with an empty
  // detail withdraws an earlier notice, and is left out.
  std::vector<std::string> raised(const std::string& collection, const std::string& value) {
    std::vector<std::string> names;
    for (const Notice& one : notices_of_update(update(collection, value)))
      if (!one.detail.empty()) names.push_back(one.kind + " " + one.document);
    return names;
  }
  static std::string order_with(const std::string& line, const std::string& more = "") {
    return fmt::format(R"({{"order":"K","status":"confirmed","lines":[{{"line":"1",{}}}]{}}})",
                       line, more);
  }
  static std::string from(const std::string& message, const char* mapping = "order@1") {
    return fmt::format(R"(,"origin":{{"system":"erp","id":"{}","mapping":"{}"}})", message,
                       mapping);
  }
  void expect_order_changes() {
    mapped.operation = MappedRecord::Operation::merge;
    mapped.lists = {{"lines", "line"}};
  }

  const std::string five = R"("item":"BOLT","quantity":"5","unit":"C62")";
  const std::string nine = R"("item":"BOLT","quantity":"9","unit":"C62")";
  std::string message_id = "ACME/7";
  MappedRecord mapped;
  json::Value stored;
};

TEST_F(UpdateDoubtsTest, AnAnnouncedQuantityMustDifferFromTheStoredOne) {
  expect_order_changes();
  put("orders", "erp/K", order_with(five));
  const auto doubt = [this](const std::string& fields) {
    return doubt_of_lines(
        update("orders", order_with(fields + R"(,"extension":{"new_quantity":true})")));
  };
  EXPECT_THAT(doubt(R"("quantity":"5.0")"), HasSubstr("new quantity for line '1'"));
  EXPECT_THAT(doubt(R"("item":"BOLT")"), HasSubstr("new quantity for line '1'"));
  EXPECT_EQ(doubt(nine), "");
}

TEST_F(UpdateDoubtsTest, AnAddedLineMustNotReplaceAnExistingOne) {
  expect_order_changes();
  const std::string added = R"(,"extension":{"added":true})";
  put("orders", "erp/K", order_with(five));
  EXPECT_THAT(doubt_of_lines(update("orders", order_with(nine + added))),
              HasSubstr("adds line '1'"));
  put("orders", "erp/K", order_with(nine + added));
  EXPECT_EQ(doubt_of_lines(update("orders", order_with(nine + added))), "") << "a repetition";
}

TEST_F(UpdateDoubtsTest, AResentEdiDocumentDoesNotUndoAStatus) {
  const Contract contract{Contract::Messages::states, Contract::Newer::arrival, {}};
  put("orders", "erp/K", R"({"order":"K","status":"cancelled"})");
  EXPECT_THAT(doubt_of_status(update("orders", order_with(five)), contract), HasSubstr("undo"));
  use_kind(definition, "file");
  EXPECT_EQ(doubt_of_status(update("orders", order_with(five)), contract), "");
}

TEST_F(UpdateDoubtsTest, AnOriginalMustNotUndoAChange) {
  mapped.operation = MappedRecord::Operation::merge;
  put("orders", "erp/K", order_with(five, from("ACME/1")));
  put("orders", "erp/K", order_with(nine, from("ACME/2", "order-change@1")));
  EXPECT_THAT(doubt_of_original(update("orders", order_with(five)), "order"), HasSubstr("undo"));
  EXPECT_EQ(doubt_of_original(update("orders", order_with(nine)), "order"), "");
}

TEST_F(UpdateDoubtsTest, AnOriginalMayReplaceAnOrderButNotUndoItsReplacement) {
  mapped.operation = MappedRecord::Operation::merge;
  put("orders", "erp/K", order_with(five, from("ACME/1")));
  EXPECT_EQ(doubt_of_original(update("orders", order_with(nine)), "order"), "");
  put("orders", "erp/K", order_with(nine, from("ACME/2")));
  EXPECT_THAT(doubt_of_original(update("orders", order_with(five)), "order"), HasSubstr("undo"));
}

TEST_F(UpdateDoubtsTest, EachUnmappedSegmentInsideALoopGetsOneNotice) {
  RawMessage message;
  message.id = "ACME/7";
  message.type = "850";
  Mapped result;
  result.unmapped = {"/REF/02", "/PO1/0/SAC/01", "/PO1/0/SAC/05", "/PO1/12/SAC/01",
                     "/PO1/3/TD5/02"};
  const auto notice = [](const char* document) {
    return AllOf(testing::Field(&Notice::kind, "unmapped_segment"),
                 testing::Field(&Notice::document, document),
                 testing::Field(&Notice::detail, HasSubstr("ACME/7")));
  };
  EXPECT_THAT(notices_of_unmapped(message, result),
              ElementsAre(notice("850 /PO1/*/SAC"), notice("850 /PO1/*/TD5")));
}

TEST_F(UpdateDoubtsTest, OnlyAnAnswerThatDisagreesIsNoticed) {
  const auto answer = [](const char* text) {
    return fmt::format(R"({{"order":"A","answer":"{}"}})", text);
  };
  EXPECT_THAT(raised("order_responses", answer("refused")), ElementsAre("refused_order A"));
  EXPECT_THAT(raised("order_responses", answer("accepted")), IsEmpty());
  EXPECT_THAT(raised("supplier_answers", answer("refused")), ElementsAre("refused_purchase A"));
  EXPECT_THAT(raised("supplier_answers", answer("changed")), ElementsAre("refused_purchase A"));
  EXPECT_THAT(raised("supplier_answers", answer("accepted")), IsEmpty());
}

TEST_F(UpdateDoubtsTest, OutputForAnUnknownProductionOrderIsNoticed) {
  put("production_orders", "erp/J1",
      R"({"order":"J1","item":"BOLT","quantity":"9","unit":"C62","status":"firm"})");
  EXPECT_THAT(raised("production_reports", R"({"order":"J1","good":"3"})"), IsEmpty());
  EXPECT_THAT(raised("production_reports", R"({"order":"J2","good":"3"})"),
              ElementsAre("unknown_order J2"));
}

TEST_F(UpdateDoubtsTest, AnUnchangedDocumentKeepsAClientsEditEvenWithoutTheHistory) {
  put("orders", "erp/K", order_with(five, from("file")));
  put("orders", "erp/K", order_with(nine, from("file")), record::AuthorKind::person);
  EXPECT_FALSE(edited_since_same_content(update("orders", order_with(R"("item":"NUT")"))));
  const auto kept = edited_since_same_content(update("orders", order_with(five)));
  ASSERT_TRUE(kept);
  EXPECT_EQ(text_of(json::items_at(*kept, "lines").at(0), "quantity"), "9");

  const record::MemoryState no_history;
  EXPECT_EQ(edited_since_same_content({no_history, definition, message_id, mapped, *kept}), kept);
}

}  // namespace
}  // namespace mainstay::integration
