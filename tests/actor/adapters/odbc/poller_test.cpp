// Tests how the odbc adapter polls tables that change.
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "runtime/integration/extended_adapter.hpp"
#include "tests/actor/adapters/odbc/database_fixture.hpp"

namespace mainstay::adapters::odbc {
namespace {

class OdbcPoll : public DatabaseTest {
 protected:
  static constexpr const char* by_version = "version_column = 'v'\noverlap = 10\n";
  static constexpr const char* by_status = "status_column = 'v'\npending = 'N'\ndone = 'D'\n";
  static constexpr const char* with_lines =
      "lines = [{table = 'lines', join = {head = 'id'}, key = 'n', columns = 'n', where = 'n > "
      "0'}]";

  void create(const std::string& columns, const std::string& rows) {
    database_.run("create table lines (head int, n int); create table orders (" + columns + ")");
    add(rows);
  }
  void add(const std::string& rows) { database_.run("insert into orders values " + rows); }
  void poll(const std::string& mode, const std::string& more = "",
            const std::string& key = "'id'") {
    start("[[poll]]\ntype = 'o'\ntable = 'orders'\nkey = " + key + "\n" + mode + more);
  }
  // Reads everything in pages of two, and returns the IDs of the messages that the hub had not seen
  // before.
  std::string news() {
    inbox_.drain(*adapter_, 2);
    std::string ids;
    for (const std::string& id : std::exchange(inbox_.order, {}))
      ids.append(ids.empty() ? "" : " ").append(id);
    return ids;
  }
  // Fetches and commits one page, without acknowledging it.
  Result<integration::Page> fetch() {
    auto page = adapter_->fetch(inbox_.position, 10);
    if (page) inbox_.commit(*page);
    return page;
  }
  std::string bodies() {
    const auto page = fetch();
    if (!page) return page.error().message;
    std::string text;
    for (const auto& message : page->messages) text += message.body;
    return text;
  }
  std::string statuses() { return database_.run("select v from orders order by id"); }

  Inbox inbox_;
};

using OdbcPollEach = OnEveryProduct<OdbcPoll>;
INSTANTIATE_TEST_SUITE_P(Products, OdbcPollEach, every_product());

TEST_P(OdbcPollEach, ReadsEachChangeOnceIncludingLateCommits) {
  create("id int, v int", "(1, 100), (2, 50), (3, 50), (4, 50), (5, null)");
  poll(by_version);
  EXPECT_EQ(news(), "o/5 o/2 o/3 o/4 o/1");
  add("(6, 90)");
  database_.run("update orders set v = 101 where id = 3");
  EXPECT_EQ(news(), "o/6 o/3");
  EXPECT_EQ(news(), "");
  EXPECT_EQ(inbox_.duplicates, 0U);
  add("(7, 102)");
  poll(by_version);
  EXPECT_EQ(news(), "o/7");
}

TEST_P(OdbcPollEach, ATimestampInTheFutureHidesNoRow) {
  create("id int, v datetime(3)", "(1, '2026-01-15T11:00:00'), (2, '2099-01-01T00:00:00')");
  poll("timestamp_column = 'v'");
  EXPECT_EQ(news(), "o/1 o/2");
  add("(3, '2026-01-15T10:55:00'), (4, '2026-01-15T11:30:00')");
  EXPECT_EQ(news(), "o/3 o/4");
  add("(5, '1900-01-01T00:00:00')");
  EXPECT_EQ(news(), "o/5");
}

TEST_P(OdbcPollEach, DocumentsKeepDigitsAndTextStaysText) {
  create(
      "id int, v int, price text decimal(30,4), code char(6), note text, flag bit, raw blob, "
      "day date, at datetime(3), mass real, tag uuid, absent text",
      "(9007199254740993, 1, '12345678901234567890.1230', '007   ', '中𠀀\"', 1, x'00ff', "
      "'2026-01-31', '2026-01-31 08:00:00.500', 0.1, 'ABCDEF00-0000-0000-0000-000000000000', "
      "null)");
  poll(by_version, "subject = 'NOTE'");
  const integration::RawMessage message = fetch().value().messages.at(0);
  EXPECT_EQ(message.subject, "中𠀀\"");
  EXPECT_EQ(json::to_text(adapter_->decode(message).value().at(0)),
            R"({"id":9007199254740993,"v":1,"price":12345678901234567890.1230,"code":"007",)"
            R"("note":"中𠀀\"","flag":true,"raw":"00ff","day":"2026-01-31",)"
            R"("at":"2026-01-31T08:00:00.5","mass":0.1,)"
            R"("tag":"abcdef00-0000-0000-0000-000000000000","absent":null})");
}

TEST_P(OdbcPollEach, MarksOnlyRowsThatTheHubHasStoredAsTheyAre) {
  create("id int, v text, n int", "(1, 'N', 5), (2, 'N', 6), (3, 'draft', 7)");
  poll(by_status);
  EXPECT_EQ(bodies(), R"({"id":1,"n":5}{"id":2,"n":6})");
  EXPECT_EQ(statuses(), "N;N;draft;");
  database_.run("update orders set n = 8 where id = 2");
  poll(by_status);
  ASSERT_TRUE(adapter_->acknowledge(inbox_.position));
  EXPECT_EQ(statuses(), "D;N;draft;");
  EXPECT_EQ(bodies(), R"({"id":2,"n":8})");
}

TEST_P(OdbcPollEach, AHeaderHasItsSortedLinesAndStaysPendingIfTheyChange) {
  create("id int, v text", "(1, 'N'), (2, 'N')");
  database_.run("insert into lines values (1, 10), (1, 9), (1, 0), (3, 1)");
  poll(by_status, with_lines);
  EXPECT_EQ(bodies(), R"({"id":1,"lines":[{"n":9},{"n":10}]}{"id":2,"lines":[]})");
  database_.run("insert into lines values (2, 4)");
  ASSERT_TRUE(adapter_->acknowledge(inbox_.position));
  EXPECT_EQ(statuses(), "D;N;");
  EXPECT_EQ(bodies(), R"({"id":2,"lines":[{"n":4}]})");
}

TEST_P(OdbcPollEach, ADoneHeaderIsReadAgainIfItGainsALine) {
  create("id int, v text", "(1, 'N'), (2, 'N')");
  database_.run("insert into lines values (1, 1), (2, 1)");
  poll(by_status, with_lines);
  ASSERT_TRUE(fetch() && adapter_->acknowledge(inbox_.position));
  database_.run("insert into lines values (1, 2); delete from lines where head = 2");
  ASSERT_TRUE(adapter_->fetch(inbox_.position, 10));  // The hub fails to store this page.
  EXPECT_EQ(bodies(), R"({"id":1,"lines":[{"n":1},{"n":2}]})");
  EXPECT_EQ(bodies(), "");
}

TEST_P(OdbcPollEach, NeverJoinsAHeaderWithTheLinesOfAnotherVersion) {
  create("id int, v int", "(1, 1)");
  poll(by_version, with_lines);
  database_.on_step = [this](const std::string& step) {
    if (step.find("left join") != std::string::npos)
      database_.run("update orders set v = 2; insert into lines values (1, 7)");
    return DriverFailure{};
  };
  EXPECT_EQ(bodies(), database_.product == "Microsoft SQL Server"
                          ? "the row (1) of orders changed while its lines were read"
                          : R"({"id":1,"v":1,"lines":[]})");
  database_.on_step = nullptr;
  EXPECT_EQ(bodies(), R"({"id":1,"v":2,"lines":[{"n":7}]})");
}

TEST_F(OdbcPoll, LosesNoRowWhereverTheLinkBreaks) {
  create("id int, v text", "(1, 'N'), (2, 'N')");
  int steps = 0;
  for (bool broke = true; broke; ++steps) {
    SCOPED_TRACE(steps);
    database_.run("update orders set v = 'N'");
    inbox_ = {};
    poll(by_status, with_lines);
    bool succeeded = false;
    broke = loses_link_after(
        steps, [&] { succeeded = fetch() && adapter_->acknowledge(inbox_.position); });
    ASSERT_NE(succeeded, broke);
    poll(by_status, with_lines);
    ASSERT_EQ(news(), "o/1 o/2");
    ASSERT_EQ(statuses(), "D;D;");
  }
  EXPECT_GT(steps, 10);
}

TEST_F(OdbcPoll, ReadsAgainWhenARowAppearsBehindTheOverlap) {
  create("id int, v int", "(1, 20), (2, 100)");
  poll(by_version);
  EXPECT_EQ(news(), "o/1 o/2");
  add("(3, 50)");
  EXPECT_EQ(news(), "o/3");
  add("(4, 0)");  // The version 0 is a placeholder, and does not mean that the counter was reset.
  EXPECT_EQ(news(), "o/4");
}

TEST_F(OdbcPoll, ReadsAgainAfterARestore) {
  create("id int, v int", "(1, 20), (2, 50), (3, 95), (4, 100)");
  poll(by_version);
  EXPECT_EQ(news(), "o/1 o/2 o/3 o/4");
  database_.run("update orders set v = 30 where id = 4");
  EXPECT_EQ(news(), "o/4");
}

TEST_F(OdbcPoll, StopsAfterACounterResetUntilThePositionIsReset) {
  create("id int, v int", "(1, 20), (2, 100)");
  poll(by_version);
  EXPECT_EQ(news(), "o/1 o/2");
  add("(3, 1)");
  EXPECT_EQ(bodies(), "");
  poll(by_version);
  EXPECT_THAT(error_in(fetch()), HasSubstr("mainstay flow position wms --reset"));
  inbox_.position.clear();
  EXPECT_EQ(news(), "o/3");
  poll("version_column = 'id'");
  EXPECT_THAT(error_in(fetch()), HasSubstr("belongs to orders by v"));
}

class OdbcPollRace : public OdbcPoll {
 protected:
  // Makes `change` before each query of a pass in turn. The output of that pass and of the next two
  // must match `expected`.
  void race(const std::string& change, const testing::Matcher<std::string>& expected) {
    create("id int, v int", "(1, 1)");
    for (const std::string highest : {"100", "200"}) {  // The second one moves the window.
      int steps = 0;
      for (int left = -1; left < 0; ++steps) {
        database_.run("delete from orders; insert into orders values (1, 1), (2, 50), (3, 100)");
        inbox_ = {};
        poll(by_version);
        ASSERT_EQ(news(), "o/1 o/2 o/3");
        database_.run("update orders set v = " + highest + " where id = 3");
        left = steps;
        database_.on_step = [this, &left, &change](const std::string&) {
          if (left-- == 0) database_.run(change);
          return DriverFailure{};
        };
        std::string seen = bodies();
        database_.on_step = nullptr;
        if (left >= 0) break;
        seen += bodies();
        seen += bodies();
        EXPECT_THAT(seen, expected) << "highest version " << highest << ", step " << steps;
      }
      EXPECT_GT(steps, 5);
    }
  }

  const testing::Matcher<std::string> arrives_ = HasSubstr(R"("id":4)"),
                                      stops_ = HasSubstr("--reset");
};

TEST_F(OdbcPollRace, AReloadWithLowerVersionsIsNoticed) {
  race("delete from orders; insert into orders values (4, 1)", testing::AnyOf(arrives_, stops_));
}

TEST_F(OdbcPollRace, AReloadWithARepeatedVersionIsNoticed) {
  race("delete from orders; insert into orders values (4, 1), (5, 50), (6, 50)",
       testing::AnyOf(arrives_, stops_));
}

TEST_F(OdbcPollRace, AnOrdinaryChangeStopsNothing) {
  race("delete from orders where id = 2; insert into orders values (4, 300)",
       testing::AllOf(arrives_, testing::Not(stops_)));
}

TEST_F(OdbcPoll, ARowversionIsReadHoweverLateItCommits) {
  database_.product = "Microsoft SQL Server";
  database_.rewrites = {{"@@dbts", "900"}, {R"(min_active_rowversion\(\))", "30"}};
  create("id int, v rowversion", "(1, 20), (2, 50), (3, 900)");
  poll(by_version);
  EXPECT_EQ(news(), "o/1 o/2 o/3");
  add("(4, 30)");
  EXPECT_EQ(news(), "o/4");
}

TEST_F(OdbcPoll, NamesWhatMakesATableUnreadable) {
  create("id int, v int, lines text", "(1, 1, null), (1, 1, null)");
  poll(by_version);
  EXPECT_THAT(error_in(fetch()), HasSubstr("several rows with the key (id) = (1)"));
  poll(by_version, "", "'lines'");
  EXPECT_THAT(error_in(fetch()), HasSubstr("key column lines is NULL"));
  poll(by_version, "columns = 'x'");
  EXPECT_THAT(error_in(fetch()), HasSubstr("no column 'x'. Its columns are: id, v, lines"));
  poll(by_version, with_lines);
  EXPECT_THAT(error_in(fetch()), HasSubstr("already has a column 'lines'"));
  poll("timestamp_column = 'v'");
  EXPECT_THAT(error_in(fetch()), HasSubstr("requires a date or a timestamp"));
}

TEST_F(OdbcPoll, AMissingTableIsReportedAndBlocksNoOther) {
  create("id int, v int", "(1, 1)");
  start(
      "poll = [{type = 'i', table = 'items', key = 'id', version_column = 'v'},"
      "{type = 'o', table = 'orders', key = 'id', version_column = 'v'}]");
  const auto& source = dynamic_cast<integration::ExtendedAdapter&>(*adapter_);
  EXPECT_EQ(news(), "o/1");
  EXPECT_THAT(source.unreadable(), HasSubstr("cannot read table items"));
  database_.run("create table items as select * from orders");
  EXPECT_EQ(news(), "i/1");
  EXPECT_EQ(source.unreadable(), "");
}

TEST_F(OdbcPoll, ReportsARowThatCannotBeMarked) {
  create("id int, v text", "(1, 'N')");
  database_.run("create trigger veto before update on orders begin select raise(ignore); end");
  poll(by_status);
  ASSERT_TRUE(fetch());
  EXPECT_FALSE(adapter_->acknowledge(inbox_.position));
  EXPECT_THAT(error_in(fetch()), HasSubstr("did not update column v of the row (1)"));
}

TEST_F(OdbcPoll, ARowWithATruncatedDeadLetterStaysPending) {
  create("id int, v text", "(1, 'N'), (2, 'N')");
  poll(by_status);
  const std::string version = fetch().value().messages.at(0).version;
  dynamic_cast<integration::ExtendedAdapter&>(*adapter_).keep_truncated({{"o/1@" + version}, {}});
  ASSERT_TRUE(adapter_->acknowledge(inbox_.position));
  EXPECT_EQ(statuses(), "N;D;");
}

TEST_P(OdbcPollEach, AGroupIsOneMessageWithAllItsRows) {
  create("id int, head int, v text",
         "(1, 7, 'N'), (2, 8, 'N'), (3, 7, 'N'), (4, 7, 'N'), (5, 8, 'X')");
  poll(by_status, "group_by = 'head'\ncolumns = 'id'");
  EXPECT_EQ(news(), "o/7");
  EXPECT_EQ(statuses(), "D;N;D;D;X;");
  database_.run("update orders set v = 'N' where id = 3");
  EXPECT_EQ(bodies(), R"({"rows":[{"id":1},{"id":3},{"id":4}]})");
  add("(6, 7, 'N')");
  ASSERT_TRUE(adapter_->acknowledge(inbox_.position));
  EXPECT_EQ(statuses(), "D;N;N;D;X;N;");
  database_.run("update orders set v = 'N' where id = 5");
  EXPECT_EQ(news(), "o/7 o/8");
  EXPECT_EQ(statuses(), "D;D;D;D;D;D;");
}

TEST_F(OdbcPoll, OneNewVersionDeliversItsWholeGroup) {
  create("id int, head int, v int", "(1, 7, 100), (2, 7, 200), (3, 8, 300)");
  poll(by_version, "group_by = 'head'\ncolumns = 'id'");
  EXPECT_EQ(news(), "o/7 o/8");
  add("(4, 7, 400)");
  EXPECT_EQ(bodies(), R"({"rows":[{"id":1},{"id":2},{"id":4}]})");
  add("(4, 7, 401)");
  EXPECT_THAT(bodies(), HasSubstr("several rows with the key (id) = (4)"));
}

// Stands in for the hub, which rejects each message with a negative number.
class OdbcRejections : public OdbcPoll {
 protected:
  void begin(const std::string& more = "", const std::string& pending = "'N'") {
    poll("status_column = 'v'\npending = " + pending +
             "\ndone = 'D'\nrejected = 'E'\nreason_column = 'why'\n",
         more);
    announce();
  }
  void announce() {
    dynamic_cast<integration::ExtendedAdapter&>(*adapter_).take_rejections(
        [this](const integration::RawMessage& message)
            -> Result<std::optional<integration::Rejection>> {
          const auto found = letters_.find(message.version);
          if (found == letters_.end()) return std::optional<integration::Rejection>{};
          return std::optional{found->second};
        });
  }
  void receive() {
    const integration::Page page = fetch().value();
    for (const auto& message : page.messages)
      if (message.body.contains('-')) letters_[message.version] = {"too small a number"};
  }
  // Reads one page, and returns the rows as they are afterwards.
  std::string exchange() {
    receive();
    EXPECT_TRUE(adapter_->acknowledge(inbox_.position));
    return database_.run("select v || coalesce(':' || why, '') from orders order by id");
  }
  void resolve() {
    for (auto& [version, letter] : letters_) letter.is_resolved = true;
  }

  static constexpr const char* columns = "id int, n int, v text, why varchar(9), head int";
  std::map<std::string, integration::Rejection> letters_;
};

using OdbcRejectionsEach = OnEveryProduct<OdbcRejections>;
INSTANTIATE_TEST_SUITE_P(Products, OdbcRejectionsEach, every_product());

TEST_P(OdbcRejectionsEach, ARowShowsItsReasonUntilItIsCorrected) {
  create(columns, "(1, 1, 'N', null, 7), (2, -1, 'N', null, 7)");
  begin();
  EXPECT_EQ(exchange(), "D;E:too small;");
  database_.run("update orders set n = 2 where id = 2");
  resolve();
  announce();
  EXPECT_EQ(exchange(), "D;E:too small;") << "the row is not flagged yet";
  database_.run("update orders set v = 'N' where id = 2");
  EXPECT_EQ(exchange(), "D;D;");
}

TEST_F(OdbcRejections, ARowFollowsItsDeadLetterAcrossRestarts) {
  create(columns, "(1, -1, 'U', null, 7)");
  begin("", "['N', 'U']");
  EXPECT_EQ(exchange(), "E:too small;");
  letters_.begin()->second.reason = "other";
  announce();
  EXPECT_EQ(exchange(), "E:other;");
  resolve();
  begin("", "['N', 'U']");
  EXPECT_EQ(exchange(), "D;");
}

TEST_F(OdbcRejections, ARowIsNeverDoneWhereverTheLinkBreaks) {
  create(columns, "(1, -1, 'N', null, 7)");
  bool is_broken = true;
  for (int steps = 0; is_broken; ++steps) {
    database_.run("update orders set v = 'N', why = null");
    begin();
    receive();
    is_broken = loses_link_after(
        steps, [this] { static_cast<void>(adapter_->acknowledge(inbox_.position)); });
    begin();
    EXPECT_EQ(exchange(), "E:too small;") << steps;
  }
}

TEST_F(OdbcRejections, ARepeatedAcknowledgementLeavesARowThatIsFlaggedAgain) {
  create(columns, "(1, -1, 'N', null, 7)");
  begin();
  EXPECT_EQ(exchange(), "E:too small;");
  database_.run("update orders set v = 'N'");
  ASSERT_TRUE(adapter_->acknowledge(inbox_.position));
  begin();
  ASSERT_TRUE(adapter_->acknowledge(inbox_.position));
  EXPECT_EQ(statuses(), "N;");
  EXPECT_EQ(exchange(), "E:too small;");
}

TEST_F(OdbcRejections, OneCorrectedRowSettlesItsGroup) {
  create(columns, "(1, 1, 'N', null, 7), (2, -1, 'N', null, 7)");
  begin("group_by = 'head'");
  EXPECT_EQ(exchange(), "E:too small;E:too small;");
  database_.run("update orders set n = 2, v = 'N' where id = 2");
  EXPECT_EQ(exchange(), "D;D;");
}

TEST_F(OdbcRejections, AReasonLosesOnlyTheCharactersThatItsColumnRejects) {
  create("id int, n int, v text, why varchar(9) check (length(why) = length(cast(why as blob)))",
         "(1, -1, 'N', null)");
  begin();
  receive();
  letters_.begin()->second.reason = "no 中文 x";
  ASSERT_TRUE(adapter_->acknowledge(inbox_.position));
  EXPECT_EQ(database_.run("select v, why from orders"), "E|no ? x;");
}

TEST_P(OdbcPollEach, BackfillsARangeOrOneRowOfACompositeKey) {
  create("a text, b text, v int", "('x/y', '%', 1), ('x', 'y/%', 2), ('x', 'z', 3), ('z', 'z', 4)");
  poll(by_version, "", "['a', 'b']");
  const auto ids = [this](const std::string& from, const std::string& to) {
    Inbox past;
    for (bool more = true; more;) {
      const auto page = adapter_->backfill({"o", from, to}, past.position, 1).value();
      past.commit(page);
      more = page.more;
    }
    return past.order;
  };
  EXPECT_THAT(ids("2", "3"), testing::ElementsAre("o/x/y%2F%25", "o/x/z"));
  EXPECT_THAT(ids("o/x%2Fy/%25", "o/x%2Fy/%25"), testing::ElementsAre("o/x%2Fy/%25"));
  EXPECT_THAT(error_in(adapter_->backfill({"other", "", ""}, "", 1)), HasSubstr("'other'"));
}

TEST_P(OdbcPollEach, ObservesTablesWithoutDraftsAndQueries) {
  create("id int, v text, n int", "(1, 'N', 5), (2, 'D', 6), (3, 'draft', 7)");
  poll(by_status, "columns = 'n'\n[observe]\nbig = 'select id, n from orders where n > 6;'");
  const auto observed = [this](const std::string& kind) {
    const auto page = adapter_->observe(kind, "").value();
    std::string text = page.next;
    for (const auto& item : page.items) text.append(item.id).append(json::to_text(item.document));
    return text;
  };
  EXPECT_EQ(observed("o"), R"(o/1{"n":5}o/2{"n":6})");
  EXPECT_EQ(observed("big"), R"(big/3{"id":3,"n":7})");
  EXPECT_THAT(error_in(adapter_->observe("other", "")), HasSubstr("'other' is neither"));
}

}  // namespace
}  // namespace mainstay::adapters::odbc
