// Tests the export setting `begun_orders`, for orders that are partly delivered before a go-live.
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/hub/way_down.hpp"
#include "runtime/record/restored.hpp"
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct BegunOrdersTest : ExportLab {
  void declare(const std::string& choice, const std::string& more = "") {
    start_own("orders", "", "begun_orders='" + choice + "'\n" + more);
  }
  // Writes the ERP's order. Its second line is delivered in full as soon as the first has begun.
  void sell(const char* status, int quantity, int shipped, const char* number = "1") {
    put("orders", "erp/A",
        fmt::format(R"({{"order":"A","origin":{{"system":"erp"}},"status":"{}","lines":[
      {{"line":"{}","item":"BOLT","quantity":"{}","unit":"C62","extension":{{"shipped":"{}"}}}},
      {{"line":"2","item":"NUT","quantity":"2","unit":"C62","extension":{{"shipped":"{}"}}}}]}})",
                    status, number, quantity, shipped, shipped == 0 ? 0 : 2));
  }
  // Describes what the receiver has got since the last call, as in "new 1=6 2=2".
  std::string received() {
    std::string text;
    scan_rows(cluster.state, hub::effects, "shop/", [&](auto key, const json::Value& value) {
      const EffectRow row = effect_row(value).value();
      if (!is_open(row.state) || !seen.emplace(key).second) return true;
      text += text_of(row.document, "action");
      for (const json::Value& one : json::items_at(row.document, "order_lines"))
        text += " " + text_of(one, "line") + "=" + text_of(one, "quantity");
      return true;
    });
    return text;
  }
  void restore() {
    record::Counters counters = cluster.state.counters();
    counters.revision = record::last_restore(counters.revision) + record::restored_revisions;
    cluster.state.set_counters(counters);
    for (record::Action& action : begin_verification(cluster.state, {definition.name}))
      cluster.run(record::single(std::move(action)));
  }
};

TEST_F(BegunOrdersTest, TheRestKeepsItsDeductionWhateverHappensLater) {
  declare("rest");
  sell("partial", 10, 4);
  EXPECT_EQ(received(), "new 1=6");
  sell("partial", 10, 7);
  EXPECT_EQ(received(), "");
  expire_history();
  declare("rest");
  sell("partial", 12, 7);
  EXPECT_EQ(received(), "change 1=8");
  start_own("orders", "");
  sell("closed", 12, 9);
  EXPECT_EQ(received(), "change 1=5");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(BegunOrdersTest, ARestThatClosesWithoutADeliveryIsWithdrawn) {
  declare("rest");
  sell("partial", 10, 4);
  EXPECT_EQ(received(), "new 1=6");
  sell("closed", 10, 4);
  EXPECT_EQ(received(), "withdraw");
}

TEST_F(BegunOrdersTest, AnOrderThatHasNotBegunIsSentInFull) {
  declare("known");
  sell("confirmed", 10, 0);
  sell("partial", 10, 4);
  EXPECT_EQ(received(), "new 1=10 2=2");
}

TEST_F(BegunOrdersTest, TheHistoryOfABegunOrderIsNotSent) {
  sell("confirmed", 10, 0);
  sell("confirmed", 11, 0);
  sell("partial", 11, 4);
  declare("rest");
  EXPECT_EQ(received(), "new 1=7");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(BegunOrdersTest, WithoutTheSettingTheHistoryIsNotSentEither) {
  sell("confirmed", 10, 0);
  sell("partial", 10, 4);
  start_own("orders", "");
  EXPECT_EQ(received(), "");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("add begun_orders")));
}

TEST_F(BegunOrdersTest, AnOrderThatBeginsWhileTheExportIsBehindIsNotKnown) {
  declare("known");
  exporter.reset();
  sell("confirmed", 10, 0);
  sell("partial", 10, 4);
  declare("known");
  EXPECT_EQ(received(), "new 1=10 2=2");
}

TEST_F(BegunOrdersTest, AnOrderThatIsPlacedAfterTheGoLiveIsNotKnown) {
  declare("known");
  put("orders", "erp/C", R"({"order":"C","status":"partial","ordered":"2099-01-01","lines":[
      {"line":"1","item":"BOLT","quantity":"3","unit":"C62"}]})");
  EXPECT_EQ(received(), "");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot tell what")));
}

TEST_F(BegunOrdersTest, ShipmentsCountIfTheErpStatesLess) {
  sell("confirmed", 10, 0);
  ship({bolts});
  declare("rest");
  EXPECT_EQ(received(), "new 1=7 2=2");
  ship({line("BOLT", "5", "C62")});
  EXPECT_EQ(received(), "");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(BegunOrdersTest, APurchaseIsExpectedWithoutWhatHasArrived) {
  start_own("purchase_orders", "", "begun_orders='rest'");
  put("purchase_orders", "erp/A", R"({"order":"A","status":"released","lines":[
      {"line":"1","item":"BOLT","quantity":"3","unit":"C62","received":"2"}]})");
  EXPECT_EQ(received(), "new 1=1");
}

TEST_F(BegunOrdersTest, ARestThatCannotBeComputedIsNotSent) {
  declare("rest");
  sell("partial", 10, 0);
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("how much of it")));
  sell("partial", 10, 4);
  EXPECT_EQ(received(), "");
  replay();
  EXPECT_EQ(received(), "new 1=6");
  sell("partial", 10, 4, "3");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("another number")));
  sell("partial", 10, 1);
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("states less")));
  EXPECT_EQ(received(), "");
}

TEST_F(BegunOrdersTest, AKnownOrderGetsOnlyItsChanges) {
  declare("known");
  sell("partial", 10, 4);
  sell("partial", 10, 7);
  EXPECT_EQ(received(), "");
  start_own("orders", "");
  sell("partial", 12, 7);
  EXPECT_EQ(received(), "change 1=12 2=2");
  sell("cancelled", 12, 7);
  EXPECT_EQ(received(), "withdraw");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(BegunOrdersTest, AKnownOrderFromBeforeSinceIsWithdrawn) {
  sell("partial", 10, 4);
  cluster.advance(Millis{1'000});
  declare("known", fmt::format("since='{}'", time_text(cluster.wall())));
  sell("cancelled", 10, 4);
  EXPECT_EQ(received(), "withdraw");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(BegunOrdersTest, OnlyTheDeclarationReleasesAHeldOrder) {
  start_own("orders", "");
  sell("partial", 10, 4);
  replay();
  start_own("orders", "", "where={}");
  EXPECT_EQ(received(), "");
  EXPECT_EQ(cluster.text(hub::letters, letters(true).at(0), "/missing"), "export.begun_orders");
  EXPECT_THAT(settings_of_version_six(definition), Not(testing::Contains("export.begun_orders")));
  declare("rest");
  EXPECT_EQ(received(), "new 1=6");
  EXPECT_THAT(letters(), IsEmpty());
  EXPECT_THAT(settings_of_version_six(definition), testing::Contains("export.begun_orders"));
}

TEST_F(BegunOrdersTest, AHeldOrderThatIsKnownNeedsNothing) {
  start_own("orders", "");
  sell("partial", 10, 4);
  declare("known");
  EXPECT_EQ(received(), "");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(BegunOrdersTest, AnAmendmentOfAHeldOrderIsNotLost) {
  start_own("orders", "");
  sell("partial", 10, 4);
  sell("partial", 12, 4);
  declare("known");
  EXPECT_EQ(received(), "change 1=12 2=2");
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(BegunOrdersTest, AnEditedFilterDoesNotGiveTheRestToASecondReceiver) {
  declare("rest", "where={'/customer'='X'}");
  sell("partial", 10, 4);
  cluster.advance(Millis{20'000});
  settle();
  declare("rest");
  sell("partial", 10, 5);
  EXPECT_EQ(received(), "");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot tell what")));
}

TEST_F(BegunOrdersTest, ARestoreKeepsTheDeduction) {
  declare("rest");
  sell("partial", 10, 4);
  EXPECT_EQ(received(), "new 1=6");
  restore();
  sell("partial", 12, 7);
  EXPECT_EQ(received(), "change 1=8");
}

TEST_F(BegunOrdersTest, ARestThatARestoreMayHaveLostIsNotCountedAgain) {
  declare("rest");
  restore();
  sell("partial", 10, 7);
  EXPECT_EQ(received(), "");
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("cannot tell what")));
}

TEST_F(BegunOrdersTest, AKnownOrderThatARestoreHasLostIsBroughtUpToDate) {
  declare("known");
  restore();
  sell("partial", 12, 7);
  EXPECT_EQ(received(), "change 1=12 2=2");
}

TEST_F(BegunOrdersTest, TheSettingIsRejectedWhereItWouldMislead) {
  const auto fails_with = [](const char* text) {
    return testing::ThrowsMessage<std::runtime_error>(HasSubstr(text));
  };
  EXPECT_THAT([this] { declare("all"); }, fails_with(R"("known" or "rest")"));
  EXPECT_THAT([this] { declare("rest", "since='2026-01-01T00:00:00Z'"); }, fails_with("'since'"));
  EXPECT_THAT([this] { start_own("shipments", "", "begun_orders='rest'"); },
              fails_with("applies only"));
}

}  // namespace
}  // namespace mainstay::integration
