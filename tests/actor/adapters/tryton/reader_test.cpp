#include "actors/adapters/tryton/reader.hpp"

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "tests/actor/adapters/tryton/fake_tryton.hpp"

namespace mainstay::adapters::tryton {
namespace {

using integration::Page;
using testing::ElementsAre;
using testing::IsEmpty;

// Returns the time 2026-11-28 06:<minute> in the ERP's wire format.
std::string at(int minute) {
  return fmt::format(
      R"({{"__class__":"datetime","year":2026,"month":11,"day":28,"hour":6,"minute":{},"second":0,"microsecond":0}})",
      minute);
}

class TrytonReaderTest : public testing::Test {
 protected:
  void order(Id id, int minute, const std::string& lines = "[]", const std::string& stamp = "") {
    erp_.put(
        "sale.sale",
        fmt::format(
            R"({{"id":{},"number":"{}","state":"confirmed","create_date":{},"write_date":null,"lines":{},)"
            R"("_timestamp":"{}","total_amount":{{"__class__":"Decimal","decimal":"690.00"}}}})",
            id, id, at(minute), lines, stamp.empty() ? std::to_string(minute) : stamp));
  }
  void line(Id id, int minute) {
    erp_.put("sale.line",
             fmt::format(
                 R"({{"id":{},"quantity":0.30000000000000004,"unit.":{{"digits":2,"symbol":"kg"}},)"
                 R"("create_date":{},"write_date":null,"_timestamp":"{}"}})",
                 id, at(minute), minute));
  }
  ReaderOptions options(std::initializer_list<const char*> models = {"sale.sale"}) {
    ReaderOptions some;
    for (const char* model : models) some.models.push_back(*known_model(model));
    some.sweep = Millis{0};
    return some;
  }
  Page fetch(Reader& reader, std::size_t most = 100) {
    auto page = reader.fetch(position_, most);
    EXPECT_TRUE(page) << to_string(page.error());
    if (!page) return {};
    position_ = page->position;
    return *page;
  }
  static std::vector<std::string> ids(const Page& page) {
    std::vector<std::string> all;
    all.reserve(page.messages.size());
    for (const auto& message : page.messages)
      all.push_back(message.id.substr(message.id.find(',') + 1));
    return all;
  }

  FakeTryton erp_;
  ManualClock clock_;
  JsonRpc rpc_{erp_.options(), clock_};
  std::string position_;
};

TEST_F(TrytonReaderTest, ARowOfTheFutureDoesNotHideLaterChanges) {
  order(1, 1);
  erp_.set("sale.sale", 1, "write_date", moment("2199-01-01T00:00:00.000000Z"));
  Reader reader{rpc_, clock_, options()};
  EXPECT_THAT(ids(fetch(reader)), ElementsAre("1"));
  order(2, 1);
  erp_.set("sale.sale", 2, "write_date",
           moment(time_text(sys::system_clock().wall()).substr(0, 23) + "000Z"));
  EXPECT_THAT(ids(fetch(reader)), ElementsAre("2"));
  Position saved;
  saved.models["sale.sale"].watermark = "2199-01-01T00:00:00.000000Z";
  position_ = to_text(saved);
  EXPECT_THAT(ids(fetch(reader)), ElementsAre("1", "2")) << "as an earlier release saved it";
}

TEST_F(TrytonReaderTest, ARestoredDatabaseStopsTheReading) {
  order(1, 30, "[]", "1800");
  Reader reader{rpc_, clock_, options()};
  fetch(reader);
  order(1, 1, "[]", "60");
  for (int i = 0; i < 2; ++i) {
    const auto page = reader.fetch(position_, 100);
    ASSERT_FALSE(page);
    EXPECT_THAT(page.error().message, testing::HasSubstr("restored or replaced"));
  }
  position_.clear();
  EXPECT_THAT(ids(fetch(reader)), ElementsAre("1"));
}

TEST_F(TrytonReaderTest, AnOrderComesOnceWithItsLines) {
  line(5, 1);
  order(1, 1, "[5]");
  Reader reader{rpc_, clock_, options()};
  const Page page = fetch(reader);
  ASSERT_EQ(page.messages.size(), 1U);
  EXPECT_EQ(page.messages[0].id, "sale.sale,1");
  EXPECT_EQ(page.messages[0].type, "order");
  EXPECT_THAT(page.messages[0].version, testing::StartsWith("1/1/1-"));
  const Value document = json_of(page.messages[0].body);
  EXPECT_EQ(text_at(document, "/total_amount"), "690.00");
  EXPECT_EQ(text_at(document, "/lines/0/quantity"), "0.30");
  EXPECT_EQ(text_at(document, "/modified"), "2026-11-28T06:01:00.000000Z");
  EXPECT_FALSE(page.more);
  EXPECT_THAT(fetch(reader).messages, IsEmpty());
}

TEST_F(TrytonReaderTest, OneVersionMeansOneContent) {
  order(1, 1);
  Reader reader{rpc_, clock_, options()};
  const std::string before = reader.fetch("", 100)->messages.at(0).version;
  erp_.set("sale.sale", 1, "party.", json_of(R"({"code":"3","name":"Renamed"})"));
  EXPECT_NE(reader.fetch("", 100)->messages.at(0).version, before);
}

TEST_F(TrytonReaderTest, TheSamePositionBringsTheSame) {
  order(1, 1);
  Reader reader{rpc_, clock_, options()};
  EXPECT_EQ(reader.fetch("", 100)->messages.size(), 1U);
  EXPECT_EQ(reader.fetch("", 100)->messages.size(), 1U);
}

TEST_F(TrytonReaderTest, ALateCommitWithinTheOverlapIsFound) {
  order(2, 10);
  Reader reader{rpc_, clock_, options()};
  fetch(reader);
  order(1, 9);  // This transaction commits late, so its timestamp is earlier than the watermark.
  EXPECT_THAT(ids(fetch(reader)), ElementsAre("1"));
  EXPECT_THAT(fetch(reader).messages, IsEmpty());
}

TEST_F(TrytonReaderTest, ALaterCommitThanThatIsFoundByTheSweep) {
  ReaderOptions some = options();
  some.sweep = Millis{1'000};
  order(2, 30);
  Reader reader{rpc_, clock_, some};
  fetch(reader);
  order(1, 3);
  EXPECT_THAT(fetch(reader).messages, IsEmpty());
  clock_.millis += 1'000;
  // The hub's inbox would skip order 2 as a duplicate.
  EXPECT_THAT(ids(fetch(reader)), ElementsAre("1", "2"));
  EXPECT_THAT(fetch(reader).messages, IsEmpty());
}

TEST_F(TrytonReaderTest, AnIgnoredQuantityIsAlwaysTold) {
  for (const Id id : {1, 2}) {
    line(id, 1);
    order(id, 1, fmt::format("[{}]", id));
    erp_.set("sale.sale", id, "shipment_state", text("waiting"));
  }
  erp_.set("sale.line", 1, "unit.", json_of(R"({"digits":2,"factor":1.0})"));
  erp_.set("sale.line", 1, "moves.", json_of(R"([{"state":"done","quantity":2,"uom.":{"factor":1}},
    {"state":"draft","quantity":3,"uom.":{"factor":1}}])"));
  erp_.set("sale.line", 1, "moves_ignored.", json_of(R"([{"quantity":150.0,"uom.":{"factor":0.001}},
                       {"quantity":0.1,"uom.":{"factor":1.0}}])"));
  ReaderOptions some = options();
  Reader plain{rpc_, clock_, some};
  const Page few = fetch(plain);
  EXPECT_EQ(text_at(json_of(few.messages.at(0).body), "/lines/0/related/ignored"), "0.25");
  EXPECT_THAT(few.messages.at(1).body, testing::Not(testing::HasSubstr("related")));
  some.related = true;
  Reader related{rpc_, clock_, some};
  position_.clear();
  const Page page = fetch(related);
  EXPECT_EQ(text_at(json_of(page.messages.at(0).body), "/lines/0/related/ignored"), "0.25");
  EXPECT_EQ(text_at(json_of(page.messages.at(0).body), "/lines/0/related/done"), "2.00");
  EXPECT_THAT(page.messages.at(1).body, testing::HasSubstr(R"("ignored":null)"));
}

TEST_F(TrytonReaderTest, AnItemHasTheExactSizesOfItsOtherUnits) {
  erp_.put("product.product", R"({"id":1,"default_uom.":{"id":2,"factor":12.0,"category.":{"uoms.":[
    {"id":1,"symbol":"u","factor":1.0},{"id":2,"symbol":"bx","factor":12.0},
    {"id":3,"symbol":"pal","factor":1200.0},{"id":4,"symbol":"pk","factor":3.0},
    {"id":5,"symbol":"bad","factor":0}]}}})");
  ReaderOptions some = options({"product.product"});
  some.related = true;
  Reader reader{rpc_, clock_, some};
  EXPECT_THAT(fetch(reader).messages.at(0).body,
              testing::HasSubstr(
                  R"("units":[{"symbol":"pal","quantity":100},{"symbol":"pk","quantity":0.25}])"));
}

TEST_F(TrytonReaderTest, TheSweepTellsWhatWasDeleted) {
  ReaderOptions some = options();
  some.sweep = Millis{1'000};
  for (Id id = 1; id <= 3; ++id) order(id, 3);
  Reader reader{rpc_, clock_, some};
  fetch(reader);
  clock_.millis += 1'000;
  fetch(reader);  // The full resync reads all orders again and records their IDs.
  erp_.remove("sale.sale", 2);
  clock_.millis += 1'000;
  const Page page = fetch(reader);
  ASSERT_FALSE(page.messages.empty());
  EXPECT_EQ(page.messages[0].id, "sale.sale,2");
  EXPECT_EQ(page.messages[0].version, "deleted");
  EXPECT_TRUE(is_true(*json_of(page.messages[0].body).find("deleted")));
  clock_.millis += 1'000;
  EXPECT_THAT(fetch(reader).messages, IsEmpty());
}

TEST_F(TrytonReaderTest, ARowThatLeavesTheStatesIsNotDeleted) {
  ReaderOptions some = options();
  some.models[0].states = {"confirmed"};
  some.sweep = Millis{1'000};
  for (Id id = 1; id <= 3; ++id) order(id, 3);
  Reader reader{rpc_, clock_, some};
  fetch(reader);
  const auto deletions = [&] {
    clock_.millis += 1'000;
    std::vector<std::string> all;
    for (const auto& message : fetch(reader).messages)
      if (message.version == "deleted") all.push_back(message.id);
    return all;
  };
  EXPECT_THAT(deletions(), IsEmpty());
  erp_.set("sale.sale", 2, "state", Value::string("done"));
  EXPECT_THAT(deletions(), IsEmpty());
  EXPECT_THAT(deletions(), IsEmpty());
  erp_.remove("sale.sale", 2);
  EXPECT_THAT(deletions(), ElementsAre("sale.sale,2")) << "it was still known";
}

TEST_F(TrytonReaderTest, WhatAllIsGoneAtOnceIsALostRightAndNotDeleted) {
  ReaderOptions some = options();
  some.sweep = Millis{1'000};
  for (Id id = 1; id <= 3; ++id) order(id, 3);
  Reader reader{rpc_, clock_, some};
  fetch(reader);
  clock_.millis += 1'000;
  fetch(reader);
  bool hidden = true;
  erp_.on("model.sale.sale.search_read", [&](const json::Array& given, const Value&) {
    return hidden ? std::string{"[]"} : json::to_text(erp_.found_unlocked("sale.sale", given));
  });
  clock_.millis += 1'000;
  auto page = reader.fetch(position_, 100);
  ASSERT_FALSE(page) << page->messages.size() << " rows were told as deleted";
  EXPECT_EQ(page.error().code, Errc::unauthorized);
  EXPECT_THAT(
      page.error().message,
      testing::HasSubstr("3 of the 3 rows that the adapter has read from the model sale.sale"));
  hidden = false;
  EXPECT_THAT(fetch(reader).messages, IsEmpty()) << "the right is back, and nothing happened";
}

TEST_F(TrytonReaderTest, RowsThatGoWithARightOfTheUserAreNotDeleted) {
  ReaderOptions some = options();
  some.sweep = Millis{1'000};
  for (Id id = 1; id <= 9; ++id) order(id, 3);
  erp_.preferences = R"({"company":1,"groups":[1,2]})";
  erp_.put("ir.rule", R"({"id":1,"_timestamp":"1"})");
  Reader reader{rpc_, clock_, some};
  const auto sweep = [&] {
    clock_.millis += 1'000;
    auto page = reader.fetch(position_, 100);
    if (page) position_ = page->position;
    return page;
  };
  fetch(reader);
  ASSERT_TRUE(sweep());
  const std::string before = erp_.preferences;
  Id gone = 0;
  for (const char* others :
       {R"({"company":2,"groups":[1,2]})", R"({"company":1,"groups":[1]})", ""}) {
    if (std::string{others}.empty())
      erp_.set("ir.rule", 1, "_timestamp", Value::string("2"));
    else
      erp_.preferences = others;
    erp_.remove("sale.sale", ++gone);
    const auto page = sweep();
    ASSERT_FALSE(page) << others;
    EXPECT_THAT(page.error().message,
                testing::HasSubstr("the access rights of the adapter's user have changed"));
    erp_.preferences = before;
    erp_.set("ir.rule", 1, "_timestamp", Value::string("1"));
    EXPECT_EQ(sweep().value().messages.at(0).version, "deleted") << "it was";
  }
}

// The reader has checked some rows before it loses an access right. In the next full resync
// (sweep), it must not report the rows that have become invisible as deleted.
TEST_F(TrytonReaderTest, ARightMayBeLostInTheMiddleOfASweep) {
  ReaderOptions some = options({"sale.sale", "party.party"});
  some.sweep = Millis{1'000};
  for (Id id = 1; id <= 9; ++id) order(id, 3);
  erp_.put("party.party", R"({"id":7,"name":"N","_timestamp":"1","create_date":)" + at(1) + "}");
  Reader reader{rpc_, clock_, some};
  const auto sweeps = [&] { return parse_position(position_).value().sweep.model; };
  while (position_.empty() || sweeps() != "party.party") {
    clock_.millis += 1'000;
    fetch(reader);
  }
  erp_.preferences = R"({"company":1,"groups":[1]})";
  erp_.remove("sale.sale", 1);
  bool has_failed = false;
  for (int i = 0; i < 10 && !has_failed; ++i) {
    clock_.millis += 1'000;
    const auto page = reader.fetch(position_, 100);
    has_failed = !page;
    if (!page) break;
    for (const auto& message : page->messages) ASSERT_NE(message.version, "deleted");
    position_ = page->position;
  }
  EXPECT_TRUE(has_failed);
}

TEST_F(TrytonReaderTest, ManyDeletionsAreToldOnlyIfThatIsSaid) {
  ReaderOptions some = options();
  some.sweep = Millis{1'000};
  for (Id id = 1; id <= 50; ++id) order(id, 3);
  Reader careful{rpc_, clock_, some};
  fetch(careful);
  clock_.millis += 1'000;
  fetch(careful);
  for (Id id = 1; id <= 40; ++id) erp_.remove("sale.sale", id);
  clock_.millis += 1'000;
  EXPECT_FALSE(careful.fetch(position_, 100));
  some.deletions_max = 0;
  Reader permissive{rpc_, clock_, some};
  std::set<std::string> deletions;
  for (int i = 0; i < 10; ++i)  // The deletions do not fit in one page.
    for (const auto& message : fetch(permissive, 15).messages)
      if (message.version == "deleted") deletions.insert(message.id);
  EXPECT_EQ(deletions.size(), 40U);
}

TEST_F(TrytonReaderTest, TheSweepGoesThroughAllBlocksALittleAtATime) {
  ReaderOptions some = options({"sale.sale", "party.party"});
  some.sweep = Millis{1'000};
  for (Id id = 150; id < 650; id += 50) order(id, 3);
  erp_.put("party.party", R"({"id":7,"name":"N","_timestamp":"1","create_date":)" + at(1) + "}");
  Reader reader{rpc_, clock_, some};
  while (fetch(reader, 4).more) {
  }
  clock_.millis += 1'000;
  std::set<std::string> all;
  for (int i = 0; i < 20; ++i) {
    const Page page = fetch(reader, 4);
    EXPECT_LE(page.messages.size(), 4U);
    for (const auto& message : page.messages) all.insert(message.id);
  }
  EXPECT_EQ(all.size(), 11U);
}

TEST_F(TrytonReaderTest, AChangedLineIsANewVersionOfItsOrder) {
  line(5, 1);
  order(1, 1, "[5]");
  Reader reader{rpc_, clock_, options()};
  fetch(reader);
  line(5, 2);
  // The fake ERP's search finds the added line through this field.
  erp_.set("sale.sale", 1, "lines.create_date", json_of(at(2)));
  const Page page = fetch(reader);
  ASSERT_EQ(page.messages.size(), 1U);
  EXPECT_THAT(page.messages[0].version, testing::StartsWith("1/1/2-"));
}

TEST_F(TrytonReaderTest, PagesGoById) {
  for (Id id = 1; id <= 7; ++id) order(id, static_cast<int>(id));
  Reader reader{rpc_, clock_, options()};
  std::vector<std::string> all;
  for (Page page{.messages = {}, .position = {}, .more = true}; page.more;) {
    page = fetch(reader, 3);
    EXPECT_LE(page.messages.size(), 3U);
    for (const std::string& id : ids(page)) all.push_back(id);
  }
  EXPECT_THAT(all, ElementsAre("1", "2", "3", "4", "5", "6", "7"));
}

// During a long pass, rows that were already read may change. The watermark must not advance beyond
// those changes.
TEST_F(TrytonReaderTest, WhatChangesBehindALongPassIsFound) {
  for (Id id = 1; id <= 6; ++id) order(id, 1);
  Reader reader{rpc_, clock_, options()};
  EXPECT_THAT(ids(fetch(reader, 3)), ElementsAre("1", "2", "3"));
  order(2, 20);  // This row was in the page that has been read.
  order(6, 40);  // This row is still unread, and changes much later.
  std::vector<std::string> all;
  for (int i = 0; i < 6; ++i)
    for (const std::string& id : ids(fetch(reader, 3))) all.push_back(id);
  EXPECT_THAT(all, testing::IsSupersetOf({"2", "4", "5", "6"}));
}

TEST_F(TrytonReaderTest, OnlyDoneMovesOfTheLedger) {
  const auto move = [&](Id id, const char* state) {
    erp_.put("stock.move",
             fmt::format(R"({{"id":{},"state":"{}","_timestamp":"1","create_date":{}}})", id, state,
                         at(1)));
  };
  move(1, "draft");
  move(2, "done");
  Reader reader{rpc_, clock_, options({"stock.move"})};
  EXPECT_THAT(ids(fetch(reader)), ElementsAre("2"));
  move(1, "done");
  EXPECT_THAT(ids(fetch(reader)), ElementsAre("1"));
}

TEST_F(TrytonReaderTest, ABackfillReadsARangeWithTheSameVersions) {
  for (Id id = 1; id <= 5; ++id) order(id, static_cast<int>(id));
  Reader reader{rpc_, clock_, options()};
  const Page live = fetch(reader);
  auto page = reader.backfill({.type = "order", .from = "2", .to = "4"}, "", 2);
  ASSERT_TRUE(page);
  EXPECT_THAT(ids(*page), ElementsAre("2", "3"));
  EXPECT_TRUE(page->more);
  EXPECT_EQ(page->messages[0].version, live.messages[1].version);
  page = reader.backfill({.type = "order", .from = "2", .to = "4"}, page->position, 2);
  ASSERT_TRUE(page);
  EXPECT_THAT(ids(*page), ElementsAre("4"));
  EXPECT_FALSE(page->more);
  EXPECT_EQ(reader.backfill({.type = "order", .from = "2026-11-28", .to = "2026-11-29"}, "", 9)
                ->messages.size(),
            5U);
  EXPECT_FALSE(reader.backfill({.type = "order", .from = "x", .to = ""}, "", 9));
  EXPECT_FALSE(reader.backfill({.type = "order", .from = std::string(20, '9'), .to = ""}, "", 9));
  EXPECT_FALSE(reader.backfill({.type = "nothing", .from = "", .to = ""}, "", 9));
}

TEST_F(TrytonReaderTest, ObservesWhatTheErpHolds) {
  for (Id id = 1; id <= 5; ++id) order(id, 1);
  ReaderOptions some = options();
  some.page_rows = 2;
  Reader reader{rpc_, clock_, some};
  std::vector<std::string> all;
  std::string after;
  do {
    const auto page = reader.observe("orders", after);
    ASSERT_TRUE(page);
    for (const auto& item : page->items) all.push_back(item.id);
    after = page->next;
  } while (!after.empty());
  EXPECT_EQ(all.size(), 5U);
  EXPECT_FALSE(reader.observe("nonsense", ""));
}

TEST_F(TrytonReaderTest, StockIsReadBinByBin) {
  erp_.put("stock.location", R"({"id":4,"type":"storage","code":"A-01","name":"Bin"})");
  erp_.put("stock.location", R"({"id":5,"type":"storage","code":null,"name":"Output Zone"})");
  erp_.on(
      "model.product.product.search_read",
      [](const json::Array&, const Value& context) -> std::string {
        if (text_at(context, "/locations/0") == "5") return "[]";
        return R"([{"id":9,"code":"BRASS-1","quantity":250.50000000000003,"default_uom.":{"symbol":"kg","digits":2}}])";
      });
  Reader reader{rpc_, clock_, options()};
  const auto page = reader.observe("stock", "");
  ASSERT_TRUE(page) << to_string(page.error());
  ASSERT_EQ(page->items.size(), 1U);
  EXPECT_EQ(json::to_text(page->items[0].document),
            R"({"item":"BRASS-1","location":"A-01","quantity":250.50,"unit":"kg"})");
}

TEST_F(TrytonReaderTest, AServerThatIsAwayIsUnavailable) {
  Reader reader{rpc_, clock_, options()};
  erp_.next(503, "");
  const auto page = reader.fetch("", 10);
  ASSERT_FALSE(page);
  EXPECT_EQ(page.error().code, Errc::unavailable);
}

}  // namespace
}  // namespace mainstay::adapters::tryton
