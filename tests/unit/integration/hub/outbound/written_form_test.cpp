// Tests that an export compares only the fields that its adapter writes.
#include "runtime/integration/hub/outbound/postings.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/restored.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/outbound/export_lab.hpp"

namespace mainstay::integration {
namespace {

struct WrittenFormTest : ExportLab {
  // The settings that write the number and the quantities of a shipment.
  struct Form {
    const char* kind;
    const char* list;
    const char* table;
  };

  // Starts another adapter, which ignores the records that earlier ones have sent.
  void start_form(const Form& form, const std::string& collection = "shipments",
                  const std::string& mapping = "", const std::string& input = "instruction") {
    cluster.advance(Millis{1'000});
    const std::string more =
        fmt::format("since='{}'\nwhere={{'/order'='A'}}\n{}\n{}", time_text(cluster.wall()),
                    declaration, mapping.empty() ? "" : "mapping='m'\ninput='" + input + "'");
    start(fmt::format("erp{}", ++adapters),
          fmt::format("kind='{0}'\n[[export]]\ncollection='{1}'\n{2}\n[[settings.{3}]]\n"
                      "type='{1}'\n{4}",
                      form.kind, collection, more, form.list, form.table),
          [&mapping](const std::string&) { return mapping; });
  }
  // Exports a shipment of 3 bolts.
  void start_shipped(const Form& form, const std::string& mapping = "",
                     const std::string& input = "instruction") {
    exporter.reset();
    remove("shipments", "wms/S");
    start_form(form, "shipments", mapping, input);
    put_order("erp", "A");
    ship({bolts});
    ASSERT_THAT(sent(), SizeIs(1));
  }
  void expect_quiet() {
    EXPECT_THAT(sent(), IsEmpty());
    EXPECT_THAT(letters(), IsEmpty());
    EXPECT_THAT(notices(), IsEmpty());
  }
  void track_and_deliver(const std::string& lines) {
    ship({lines}, "shipped", R"(,"tracking":"T")");
    ship({lines}, "delivered", R"(,"tracking":"T")");
  }
  void discard() {
    const std::string id = letters(true).at(0).substr(definition.name.size() + 1);
    cluster.run(discard_letter(cluster.state, {definition.name, id}, "ann", "now").value());
  }
  // Makes the first operation look like one that an earlier release has stored.
  void forget_written_hash() {
    patch(hub::effects, effect_key(definition.name, "shipments/wms/S/1"), R"({"written":null})");
  }
  static std::string mapping_with(const std::string& mark) {
    return R"({"mapping":"m","version":1,"effects":[{"type":"shipments","revisions":true,
      "key":"/_record/key","document":{"tracking":"/tracking",)" +
           mark + R"("order_lines":{"$each":"/lines",
      "value":{"item":"item","quantity":"shipped","unit":"unit"}}}}]})";
  }

  static constexpr Form csv{"file", "out",
                            "format='csv'\nrows='/order_lines'\ncolumns=['item','quantity']"};
  static constexpr Form calls[] = {
      {"odbc", "write", "procedure='book'\nparameters=['/lines/0/quantity']"},
      {"odbc", "write", "statement='call insert_it(?)'\nparameters=['/lines/0/quantity']"},
      {"http", "out", "path='/s'\nbody={lines='{/order_lines}'}"}};
  std::string declaration;  // Further settings of the export.
  const std::string more_bolts = line("BOLT", "4", "C62");
  int adapters = 0;
};

TEST_F(WrittenFormTest, ABookingThatCannotBeRevisedIsSentOnce) {
  for (const Form& form : std::initializer_list<Form>{
           csv,
           {"file", "out", "format='ndjson'\nrows='/order_lines'"},
           {"odbc", "write",
            "columns={k='$key',no='/shipment'}\nlines=[{each='/lines',columns={n='quantity'}}]"},
           {"odbc", "write", "procedure='book'\nparameters=['/lines/0/quantity']"},
           {"odbc", "write",
            "statement=\"insert into t (last_update, a) values (?, replace('update', 'a', 'b'))\"\n"
            "parameters=['/lines/0/quantity']"},
           {"postgres", "inbox", "document=''\ncolumns={n='/lines/0/quantity'}"},
           {"http", "out", "path='/s'\nbody={no='{/shipment}',lines='{/order_lines}'}"},
           {"http", "out", "method='PUT'\npath='/s/{key}'\nbody={lines='{/order_lines}'}"},
           {"http", "out", "path='/s?n={/lines/0/quantity}'\nform='empty'"}}) {
    SCOPED_TRACE(form.table);
    start_shipped(form);
    track_and_deliver(bolts);
    expect_quiet();
    ship({more_bolts});
    replay();
    track_and_deliver(more_bolts);
    EXPECT_THAT(letters(), ElementsAre(HasSubstr("a second time")));
    ship({bolts});
    expect_quiet();
  }
}

TEST_F(WrittenFormTest, ARestoreDoesNotSendAnUnchangedBookingAgain) {
  const auto deliver_after_restore = [this](const Form& form) {
    start_shipped(form);
    patch(hub::effects, effect_key(definition.name, "shipments/wms/S/1"),
          R"({"state":"acknowledged"})");
    record::Counters counters = cluster.state.counters();
    counters.revision = record::last_restore(counters.revision) + record::restored_revisions;
    cluster.state.set_counters(counters);
    for (record::Action& action : begin_verification(cluster.state, {definition.name}))
      cluster.run(record::single(std::move(action)));
    ship({bolts}, "delivered");
  };
  deliver_after_restore(csv);
  expect_quiet();
  deliver_after_restore(
      {"file", "out", "format='csv'\nrows='/order_lines'\ncolumns=['/action','quantity']"});
  expect_quiet();
}

TEST_F(WrittenFormTest, AFormThatReplacesOrMarksARevisionGetsOnlyVisibleChanges) {
  for (const Form& form : std::initializer_list<Form>{
           {"file", "out", "format='csv'\nrows='/order_lines'\ncolumns=['/action','quantity']"},
           {"file", "out", "format='csv'\nrows='/order_lines'\ncolumns=['/revision','quantity']"},
           {"file", "out", "name='{/action}{key}'\nformat='ndjson'\nrows='/order_lines'"},
           {"odbc", "write", "columns={no='/shipment',n='/lines/0/quantity'}\nreplace='no'"},
           {"odbc", "write",
            "statement='insert into t values (?) ON CONFLICT (no) DO UPDATE set n = excluded.n'\n"
            "parameters=['/lines/0/quantity']"},
           {"odbc", "write", "statement='merge into t'\nparameters=['/lines/0/quantity']"},
           {"http", "out", "method='PUT'\npath='/s/{/shipment}'\nbody={l='{/order_lines}'}"}}) {
    SCOPED_TRACE(form.table);
    start_shipped(form);
    track_and_deliver(bolts);
    expect_quiet();
    ship({more_bolts});
    EXPECT_THAT(sent(), ElementsAre(StartsWith("shipments/wms/S/2 ")));
    track_and_deliver(more_bolts);
    expect_quiet();
  }
}

TEST_F(WrittenFormTest, ADeclaredReplacementGetsVisibleChanges) {
  declaration = "changed_bookings='send'";
  for (const Form& form : {csv, calls[0], calls[2]}) {
    SCOPED_TRACE(form.table);
    start_shipped(form);
    track_and_deliver(bolts);
    expect_quiet();
    ship({more_bolts});
    EXPECT_THAT(sent(), SizeIs(1));
    expect_quiet();
  }
}

TEST_F(WrittenFormTest, ADeclarationHoldsChangesWhateverTheForm) {
  declaration = "changed_bookings='hold'";
  for (const Form& form : {calls[0], Form{"http", "out", "method='PUT'\npath='/s'"}}) {
    SCOPED_TRACE(form.table);
    start_shipped(form);
    forget_written_hash();
    ship({more_bolts});
    EXPECT_THAT(sent(), IsEmpty());
    EXPECT_THAT(letters(), ElementsAre(HasSubstr("a second time")));
    definition.exports[0].changed_bookings = ChangedBookings::send;
    replay();
    EXPECT_THAT(sent(), SizeIs(1));
    expect_quiet();
  }
}

TEST_F(WrittenFormTest, AChangeOfACallWaitsForTheDeclaration) {
  for (const Form& form : calls) {
    SCOPED_TRACE(form.table);
    start_shipped(form);
    forget_written_hash();
    track_and_deliver(bolts);
    expect_quiet();
    ship({more_bolts});
    EXPECT_THAT(sent(), IsEmpty());
    EXPECT_EQ(cluster.text(hub::letters, letters(true).at(0), "/missing"),
              "export.changed_bookings");
    definition.exports[0].changed_bookings = ChangedBookings::send;
    definition.hash = "declared";
    exporter.emplace(definition, epoch, cluster);
    settle();
    EXPECT_THAT(sent(), SizeIs(1));
    expect_quiet();
  }
  start_shipped(csv);
  forget_written_hash();
  ship({more_bolts});
  EXPECT_THAT(sent(), IsEmpty());
  EXPECT_THAT(letters(), SizeIs(1));
}

TEST_F(WrittenFormTest, AReplayedCallIsNotTakenForOneOfAnEarlierRelease) {
  start_shipped(calls[2]);
  const std::string key = effect_key(definition.name, "shipments/wms/S/1");
  const EffectRow first = effect_row(find_value(cluster.state, hub::effects, key).value()).value();
  std::vector<EffectRow> steps{first};
  steps[0].written = "outdated";
  map_again(cluster.state, definition, steps);
  EXPECT_NE(first.written, "");
  EXPECT_EQ(steps[0].written, first.written);
}

TEST_F(WrittenFormTest, AReceiverOfTheWholeDocumentGetsEveryChange) {
  for (const Form& form : std::initializer_list<Form>{{"file", "out", "format='json'"},
                                                      {"file", "out", "format='xml'"},
                                                      {"odbc", "write", "columns={d='$document'}"},
                                                      {"postgres", "inbox", "columns={n='/order'}"},
                                                      {"http", "out", "path='/s'"},
                                                      {"mqtt", "dispatch", "topic='s'"},
                                                      {"own", "out", "format='csv'"}}) {
    SCOPED_TRACE(form.table);
    start_shipped(form);
    track_and_deliver(bolts);
    EXPECT_THAT(sent(), SizeIs(2));
    expect_quiet();
  }
}

TEST_F(WrittenFormTest, ASparkplugCommandHasNoLines) {
  start_shipped({"mqtt", "dispatch", "topic='s'\nform='command'"});
  ship({more_bolts});
  expect_quiet();
}

TEST_F(WrittenFormTest, AMappingIsComparedInTheSameWay) {
  for (const char* input : {"instruction", "record"}) {
    SCOPED_TRACE(input);
    start_shipped(csv, mapping_with(R"("revision":{"$context":"revision"},)"), input);
    track_and_deliver(bolts);
    expect_quiet();
    ship({more_bolts});
    EXPECT_THAT(letters(), ElementsAre(HasSubstr("a second time")));
    discard();
    track_and_deliver(more_bolts);
    expect_quiet();
    // Revisions without any mark declare that the receiver recognizes them.
    start_shipped(csv, mapping_with(""), input);
    track_and_deliver(bolts);
    ship({more_bolts});
    EXPECT_THAT(sent(), SizeIs(1));
    expect_quiet();
  }
}

TEST_F(WrittenFormTest, AnUnwrittenFieldOfAnEventIsNoConflict) {
  std::string event = mapping_with("");
  event.replace(event.find("true"), 4, "false");
  for (const char* input : {"instruction", "record"}) {
    start_shipped(csv, event, input);
    track_and_deliver(bolts);
    expect_quiet();
    ship({more_bolts});
    EXPECT_THAT(letters(), ElementsAre(HasSubstr("already used")));
  }
}

TEST_F(WrittenFormTest, EachChangeOfABookingIsReportedOnce) {
  start_shipped(csv);
  ship({more_bolts});
  discard();
  track_and_deliver(more_bolts);
  expect_quiet();
  ship({line("BOLT", "5", "C62")});
  EXPECT_THAT(letters(), SizeIs(1));
  definition.settings.find("out")->items()[0].set("name", json::Value::string("{/action}{key}"));
  definition.capabilities = built_in_kinds().capabilities_of("file", definition.settings);
  replay();
  EXPECT_THAT(sent(), ElementsAre(HasSubstr(R"("action":"change")")));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(WrittenFormTest, ABookingThatWasDiscardedCanBeCorrected) {
  start_shipped(csv);
  patch(hub::effects, effect_key(definition.name, "shipments/wms/S/1"), R"({"state":"refused"})");
  ship({more_bolts});
  EXPECT_THAT(sent(), SizeIs(1));
  expect_quiet();
}

TEST_F(WrittenFormTest, RowsWithoutTheHashOrTheDocumentSendNothingAgain) {
  for (const auto& [has_hash, is_shrunk] : {std::pair{false, false}, {true, true}, {false, true}}) {
    start_shipped(csv);
    const std::string key = effect_key(definition.name, "shipments/wms/S/1");
    json::Value row = cluster.value(hub::effects, key).value();
    ASSERT_TRUE(has_hash || row.erase("written"));
    if (is_shrunk) row = shrunk_row(cluster.state, row, false);
    put(hub::effects, key, json::to_text(row));
    track_and_deliver(bolts);
    expect_quiet();
  }
}

TEST_F(WrittenFormTest, AnOrderIsAmendedButNotForItsPrice) {
  start_form(csv, "orders");
  put_order("erp", "A");
  patch("orders", "erp/A", R"({"total":"9"})");
  EXPECT_THAT(sent(), SizeIs(1));
  patch("orders", "erp/A", R"({"lines":[{"line":"1","item":"A","quantity":"1","unit":"C62"}]})");
  EXPECT_THAT(sent(), SizeIs(1));
  expect_quiet();
}

TEST_F(WrittenFormTest, OnlyAWrittenUnitNeedsASymbol) {
  put("items", "erp/PALLET", R"({"item":"PALLET","unit":"PF"})");
  put_box();
  start_shipped({"file", "out",
                 "format='csv'\nrows='/order_lines'\ncolumns=['quantity','unit']\n"
                 "[units]\npcs='C62'"});
  ship({bolts, line("PALLET", "1", "PF")});
  expect_quiet();
  ship({bolts, line("GLUE", "1", "KGM")});
  EXPECT_THAT(letters(), ElementsAre(HasSubstr("no symbol for KGM")));
}

TEST_F(WrittenFormTest, AWithdrawalIsWrittenOnlyIfTheReceiverCanSeeIt) {
  const std::pair<Form, bool> forms[] = {
      {{"odbc", "write", "columns={no='/order'}"}, false},
      {{"odbc", "write", "columns={no='/order'}\nreplace='no'"}, false},
      {{"odbc", "write", "lines=[{each='/lines',columns={n='quantity'}}]"}, false},
      {{"odbc", "write", "columns={no='/order',what='/action'}"}, true},
      {{"odbc", "write", "parameters=['$document']"}, true},
      {{"odbc", "write", "replace='no'\nlines=[{each='/lines',columns={n='quantity'}}]"}, true},
      {{"http", "out", "body={lines='{/lines}'}"}, false},
      {{"http", "out", "path='/{/action}'\nform='empty'"}, true},
      {csv, false},
      {{"file", "out", "format='csv'\nrows='/lines'\ncolumns=['action','item']"}, false},
      {{"file", "out", "format='csv'\nrows='/lines'\ncolumns=['/action','item']"}, true},
      {{"file", "out", "format='csv'\ncolumns=['action','order']"}, true},
      {{"file", "out", "format='ndjson'\nrows='/lines'"}, false}};
  for (const auto& [form, is_visible] : forms) {
    SCOPED_TRACE(form.table);
    start_form(form, "orders");
    put_order("erp", "A");
    EXPECT_THAT(sent(), SizeIs(1));
    patch("orders", "erp/A", R"({"status":"cancelled"})");
    EXPECT_THAT(sent(), SizeIs(is_visible ? 1 : 0));
    EXPECT_THAT(letters(), SizeIs(is_visible ? 0 : 1));
  }
}

}  // namespace
}  // namespace mainstay::integration
