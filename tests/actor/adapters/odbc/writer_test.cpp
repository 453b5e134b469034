// Tests that the odbc adapter writes each outbound operation either once with its exact values, or
// not at all.
#include <string>

#include <fmt/format.h>
#include <re2/re2.h>

#include "runtime/integration/extended_adapter.hpp"
#include "tests/actor/adapters/odbc/database_fixture.hpp"

namespace mainstay::adapters::odbc {
namespace {

class OdbcWrite : public DatabaseTest {
 protected:
  static constexpr const char* to_table = "table = 'moves'\ncolumns = {op = '$key', n = '/n'}";
  static constexpr const char* to_procedure = "procedure = 'book'\nparameters = ['$key', '/n']";
  static constexpr const char* by_key = "key_column = 'op'\nreceipt = 'id'";
  static constexpr const char* by_marker = "marker_table = 'markers'";
  static constexpr const char* by_lookup =
      "lookup = 'select op, id from moves where op = ?'\nreceipt = 'id'";
  static constexpr const char* with_lines =
      "id_column = 'id'\nconstants = {state = 'NEW'}\n"
      "lines = [{table = 'lines', each = '/lines', columns = {head = '$id', n = 'n'}}]";

  OdbcWrite() {
    database_.run(R"(
        create table moves (id integer primary key, op text collate nocase, n decimal(9,2),
                            state text);
        create table lines (head int, n int check (n > 0));
        create table book (op varchar(9), n decimal(9,2) check (n > 0));
        create table markers (operation_id char(32) primary key, operation_key varchar(400),
                              content_hash char(32)))");
  }

  void define(const std::string& target, const std::string& proof, const std::string& more = "") {
    start(fmt::format("[[write]]\ntype = 'move'\n{}\n{}\n{}", target, proof, more));
  }
  static integration::Effect effect(const std::string& key,
                                    const std::string& document = R"({"n":5})") {
    return {key, "move", "dock", json_of(document)};
  }
  // Applies an operation. Returns the verdict, followed by the receipt or the reason for the
  // failure.
  std::string apply(const std::string& key, const std::string& document = R"({"n":5})") {
    const auto result = adapter_->apply(effect(key, document));
    return fmt::format(
        "{} {}", to_string(result.verdict),
        result.verdict == Verdict::done ? json::to_text(result.receipt) : result.detail);
  }
  std::string rows(const std::string& table) { return database_.run("select * from " + table); }
  void create_cell(const std::string& type) {
    database_.run("drop table if exists cells; create table cells (op text, n " + type + ")");
    define("table = 'cells'\ncolumns = {n = '/n'}", "key_column = 'op'");
  }

  using Outcome = testing::Matcher<const std::string&>;
  static Outcome done() {
    return testing::AllOf(testing::StartsWith("done"), testing::Not(HasSubstr("mainstay_warning")));
  }
  static Outcome warned() { return testing::ContainsRegex("^done.*mainstay_warning"); }
  static Outcome refused(const std::string& reason) {
    return testing::AllOf(testing::StartsWith("refused"), HasSubstr(reason));
  }
};

using OdbcWriteEach = OnEveryProduct<OdbcWrite>;
INSTANTIATE_TEST_SUITE_P(Products, OdbcWriteEach, every_product());

TEST_P(OdbcWriteEach, WithoutColumnsEachOfTheDocumentsRowsIsInserted) {
  for (const char* proof : {by_key, by_marker}) {
    database_.run("delete from moves");
    define("table = 'moves'", proof, "constants = {state = 'NEW'}");
    EXPECT_THAT(apply("a"), refused("has no rows"));
    EXPECT_THAT(apply("a", R"({"rows":[{"n":1},{"n":0.001}]})"), refused("exact value"));
    for (int attempt = 0; attempt < 2; ++attempt)
      EXPECT_THAT(apply("a", R"({"rows":[{"n":1},{"n":2}]})"), done());
    EXPECT_THAT(apply("a", R"({"rows":[{"n":3},{"n":4}]})"), testing::StartsWith("conflict"));
    EXPECT_EQ(database_.run("select n, state from moves order by n"), "1|NEW;2|NEW;");
  }
}

TEST_F(OdbcWrite, WritesOnceWhereverTheLinkBreaks) {
  const struct {
    const char *product, *target, *proof;
  } definitions[]{{"Oracle", to_table, by_key},
                  {"Microsoft SQL Server", to_table, by_lookup},
                  {"PostgreSQL", to_table, by_marker},
                  {"MariaDB", to_procedure, by_marker}};
  const std::string written = "select op, n from moves union all select * from book";
  for (const auto& definition : definitions) {
    database_.product = definition.product;
    bool lost_a_reply = false;
    bool broke = true;
    for (int steps = 0; broke; ++steps) {
      SCOPED_TRACE(fmt::format("{} after {} steps", definition.product, steps));
      database_.run("delete from moves; delete from book; delete from markers");
      define(definition.target, definition.proof);
      Verdict verdict{};
      broke = loses_link_after(steps, [&] { verdict = adapter_->apply(effect("a")).verdict; });
      const bool happened = !database_.run(written).empty();
      lost_a_reply = lost_a_reply || (happened && verdict == Verdict::unknown);
      ASSERT_THAT(verdict,
                  testing::AnyOf(Verdict::unknown, happened ? Verdict::done : Verdict::transient));
      ASSERT_EQ(adapter_->lookup(effect("a")).value().has_value(), happened);
      auto other = effect("a");
      other.document.set("n", json::Value::string("no number"));
      ASSERT_EQ(dynamic_cast<integration::ExtendedAdapter&>(*adapter_).has_key(other).value(),
                happened);
      ASSERT_THAT(apply("a"), done());
      ASSERT_EQ(database_.run(written), "a|5;");
    }
    EXPECT_TRUE(lost_a_reply);
  }
}

TEST_P(OdbcWriteEach, AKeyNamesOneOperationWhateverTheCollation) {
  define(to_table, by_key);
  EXPECT_FALSE(adapter_->traits().idempotent);
  EXPECT_EQ(apply("a"), R"(done {"reference":"1"})");
  EXPECT_EQ(apply("A"), R"(done {"reference":"2"})");
  EXPECT_EQ(apply("a", R"({"n":5.00})"), R"(done {"reference":"1","repeated":true})");
  EXPECT_THAT(apply("a", R"({"n":6})"), testing::StartsWith("conflict"));
  EXPECT_EQ(rows("moves"), "1|a|5|NULL;2|A|5|NULL;");
}

TEST_F(OdbcWrite, AMarkerOutlivesTheRow) {
  define(to_table, by_marker);
  EXPECT_TRUE(adapter_->traits().idempotent);
  EXPECT_THAT(apply("a"), done());
  database_.run("delete from moves");
  EXPECT_THAT(apply("a"), done());
  EXPECT_THAT(apply("a", R"({"n":6})"), testing::StartsWith("conflict"));
  EXPECT_EQ(rows("moves"), "");
}

TEST_P(OdbcWriteEach, WritesAHeaderWithAllItsLinesOrNothing) {
  define(to_table, by_key, with_lines);
  EXPECT_THAT(apply("a", R"({"lines":[{"n":7},{"n":0}]})"), refused("CHECK"));
  EXPECT_THAT(apply("a"), refused("no array /lines"));
  EXPECT_EQ(rows("moves") + rows("lines"), "");
  EXPECT_THAT(apply("a", R"({"lines":[{"n":7},{"n":8}]})"), done());
  EXPECT_EQ(rows("moves"), "1|a|NULL|NEW;");
  define(to_table, by_marker, with_lines);
  const bool is_oracle = database_.product == "Oracle";
  EXPECT_THAT(apply("b", R"({"lines":[{"n":9}]})"),
              is_oracle ? refused("requires 'key_column'") : done());
  EXPECT_EQ(rows("lines"), is_oracle ? "1|7;1|8;" : "1|7;1|8;2|9;");
}

TEST_P(OdbcWriteEach, StoresAValueExactlyOrRefusesIt) {
  const struct {
    const char *type, *unfit, *fit, *stored;
  } cases[]{
      {"text decimal(30,2)", "1.005", "12345678901234567890.25", "'12345678901234567890.25';"},
      {"int", R"("12 boxes")", "9007199254740993", "9007199254740993;"},
      {"double", R"("\u0000")", "0.5", "0.5;"},
      {"bit", "2", "true", "1;"},
      {"blob", R"("0g")", R"("00ff")", "X'00FF';"},
      {"date", R"("01/02/2026")", R"("2026-02-01")", "'2026-02-01';"},
      {"time(0)", R"("08:00:00Z")", R"("08:00:00.5")", "'08:00:00';"},
      {"datetime(3)", R"("2026-02-01T08:00:00+01:00")", R"("2026-02-01T08:00:00.25")",
       "'2026-02-01T08:00:00.25';"},
      {"text", R"("a\u0000b")", R"("it's ? -- 中𠀀")", "'it''s ? -- 中𠀀';"}};
  for (const auto& value : cases) {
    SCOPED_TRACE(value.type);
    create_cell(value.type);
    EXPECT_THAT(apply("a", fmt::format(R"({{"n":{}}})", value.unfit)), refused("field /n"));
    const std::string document = fmt::format(R"({{"n":{}}})", value.fit);
    EXPECT_THAT(apply("a", document), done());
    EXPECT_THAT(apply("a", document), HasSubstr("repeated"));
    EXPECT_EQ(database_.run("select quote(n) from cells"), value.stored);
  }
}

TEST_P(OdbcWriteEach, WritesLongTextAndRecognizesIt) {
  std::string text;
  // One of these characters is split between two of the driver's chunks.
  for (int i = 0; i < 5000; ++i) text += "𠀀";
  create_cell("text");
  const std::string document = fmt::format(R"({{"n":"{}"}})", text);
  EXPECT_THAT(apply("a", document), done());
  EXPECT_THAT(apply("a", document), HasSubstr("repeated"));
  EXPECT_EQ(rows("cells"), fmt::format("a|{};", text));
}

TEST_F(OdbcWrite, RefusesCharactersThatTheDatabaseWouldReplace) {
  database_.product = "Microsoft SQL Server";
  create_cell("varchar(9)");
  EXPECT_THAT(apply("a", R"({"n":"中"})"), refused("character set of column n"));
  EXPECT_THAT(apply("a", R"({"n":"é"})"), done());
  define("procedure = 'book'\nparameters = ['/text', '/n']", by_marker);
  EXPECT_THAT(apply("a", R"({"text":"中"})"), refused("character set of parameter 1"));
  EXPECT_THAT(apply("a", R"({"text":"é"})"), done());
  EXPECT_EQ(rows("cells") + rows("book"), "a|é;é|NULL;");
}

TEST_F(OdbcWrite, HoldsAUtcTimeUntilTheZoneOfItsColumnIsDeclared) {
  create_cell("datetime(0)");
  const std::string left = R"({"n":"2026-02-28T23:05:00.678Z"})";
  EXPECT_EQ(missing_setting_of(adapter_->apply(effect("a", left))), "settings.zone");
  EXPECT_FALSE(adapter_->lookup(effect("a", left)).value());
  EXPECT_TRUE(dynamic_cast<integration::ExtendedAdapter&>(*adapter_).locks_keys());
  start(
      "zone = 'Asia/Shanghai'\n[[write]]\ntype = 'move'\ntable = 'cells'\ncolumns = {n = '/n'}\n"
      "key_column = 'op'");
  EXPECT_THAT(apply("a", left), done());
  EXPECT_THAT(apply("a", left), HasSubstr("repeated"));
  EXPECT_EQ(rows("cells"), "a|2026-03-01T07:05:00;");
}

TEST_F(OdbcWrite, RollsBackWhatWasRoundedOrLeftNoProof) {
  database_.run(
      "create trigger edit after insert on moves begin "
      "update moves set n = round(n); delete from moves where n = 9; end");
  define(to_table, by_key);
  EXPECT_THAT(apply("a", R"({"n":1.25})"), refused("would round"));
  EXPECT_THAT(apply("a", R"({"n":9})"), refused("cannot find what it has just written"));
  define(to_table, by_key, "id_column = 'state'");
  EXPECT_THAT(apply("a"), refused("did not generate a value for column state"));
  EXPECT_EQ(rows("moves"), "");
}

TEST_F(OdbcWrite, TellsADroppedRowFromOneThatATriggerStoresElsewhere) {
  database_.run(
      "create trigger route before insert on moves begin "
      "insert into book select new.op, new.n where new.op = 'b'; select raise(ignore); end");
  define(to_table, by_marker);
  EXPECT_THAT(apply("a"), refused("did not insert the row"));
  EXPECT_EQ(rows("markers"), "");
  EXPECT_THAT(apply("b"), warned());
  EXPECT_EQ(rows("book"), "b|5;");
}

TEST_F(OdbcWrite, ALookupProvesOnlyWhatItReturns) {
  define(to_table, by_lookup, "lookup_parameters = '/order'");
  EXPECT_THAT(apply("a"), refused("/order, which is missing or empty"));
  define(to_table, "lookup = 'select op from moves where op = ?'\nreceipt = 'id'");
  EXPECT_THAT(apply("a"), refused("'receipt'"));
  define(to_table, "lookup = 'select count(*) from moves where op = ?'");
  EXPECT_THAT(apply("a"), testing::StartsWith("unparsable"));
  EXPECT_THAT(error_in(adapter_->lookup(effect("a"))), HasSubstr("none of them contains"));
  EXPECT_EQ(rows("moves"), "");
}

TEST_F(OdbcWrite, AStatementThatChangesNoRowIsNoSilentSuccess) {
  const auto run = [this](const char* key, const char* sql, const char* more = "") {
    define(fmt::format("statement = '{}'\nparameters = '/n'", sql), by_marker, more);
    return apply(key);
  };
  EXPECT_THAT(run("a", "update moves set n = n + ?"), refused("changed no row"));
  EXPECT_THAT(run("b", "update moves set n = n + ?", "allow_no_rows = true"), done());
  EXPECT_THAT(run("c", "/* Clean up. */ delete from moves where n = ?"), done());
  EXPECT_THAT(run("d", "insert into lines select id, ? from moves"), warned());
  EXPECT_THAT(apply("d"), warned());
  database_.run("insert into moves (id, n) values (5, 2)");
  EXPECT_THAT(run("e", "insert into moves (id) values (?) on conflict do nothing"), done());
  EXPECT_THAT(run("a", "update moves set n = n + ?"), done());
  EXPECT_THAT(apply("a"), done());
  EXPECT_EQ(rows("moves"), "5|NULL|7|NULL;");
}

TEST_F(OdbcWrite, AProcedureThatCommitsAndFailsIsNotCalledAgainUnasked) {
  database_.product = "MariaDB";
  define(to_procedure, by_marker);
  database_.rewrites["^call .*"] = "rollback; begin";
  EXPECT_THAT(apply("a"), refused("rolled the transaction back"));
  database_.rewrites["^call .*"] = "commit; begin; insert into book values ('a', 0)";
  EXPECT_THAT(apply("a"), refused("CHECK"));
  database_.rewrites.clear();
  const std::string outcome = apply("a");
  EXPECT_THAT(outcome, refused("Check whether the external system has the operation"));
  EXPECT_EQ(rows("book"), "");
  std::string remedy;
  ASSERT_TRUE(RE2::PartialMatch(outcome, "`(.*)`", &remedy));
  database_.run(remedy);
  EXPECT_THAT(apply("a"), done());
  EXPECT_EQ(rows("book"), "a|5;");
}

TEST_F(OdbcWrite, RetriesOnlyFailuresThatPass) {
  database_.product = "MariaDB";
  define(to_table, by_marker);
  database_.rewrites = {{".*get_lock.*", "select 0"}};
  EXPECT_THAT(apply("a"), testing::StartsWith("transient an earlier attempt"));
  database_.rewrites = {{".*information_schema.engines.*", "select 'MyISAM'"}};
  EXPECT_THAT(apply("a"), refused("MyISAM, which cannot roll back"));
  database_.rewrites.clear();
  fail_steps("insert", {"HY000", 1205, "lock timeout"});
  EXPECT_THAT(apply("a"), testing::StartsWith("transient lock timeout"));
  fail_steps("insert", {"01000", 1265, "value truncated"});
  EXPECT_THAT(apply("a"), refused("value truncated"));
  fail_steps("commit", {"23000", 0, "deferred constraint"});
  EXPECT_THAT(apply("a"), refused("deferred constraint"));
  start("");
  EXPECT_THAT(apply("a"), refused("operations of type 'move'"));
  EXPECT_EQ(rows("moves") + rows("markers"), "");
}

constexpr const char* replacing = R"(table = 'moves'
    columns = {op = '/no', n = '/n'}
    replace = 'OP'
    replace_where = "state = 'NEW'"
    lines = [{table = 'lines', each = '/lines', columns = {head = '$id', n = 'n'}}]
    constants = {state = 'NEW'}
    id_column = 'id')";

TEST_P(OdbcWriteEach, ReplacesAHeaderAndItsLinesWhollyOrNotAtAll) {
  database_.run(
      "insert into moves values (1, 'A', 1, 'NEW'), (2, 'B', 1, 'NEW');"
      "insert into lines values (1, 1), (1, 2), (2, 9)");
  define(replacing, by_marker);
  const std::string second = R"({"no":"A","n":2,"lines":[{"n":3}]})";
  EXPECT_THAT(apply("A/2", second), done());
  EXPECT_THAT(apply("A/3", R"({"no":"A","n":3,"lines":[{"n":4},{"n":5}]})"), done());
  EXPECT_THAT(apply("A/2", second), done()) << "a repetition changes nothing";
  EXPECT_THAT(apply("A/4", R"({"no":"A","n":4,"lines":[{"n":6},{"n":-1}]})"), refused(""));
  EXPECT_THAT(apply("a/1", R"({"no":"a","lines":[]})"), refused("spelled differently"));
  EXPECT_THAT(apply("none/1", R"({"lines":[]})"), refused("has no value for column op"));
  database_.run("update moves set state = 'PICKED' where id = 1");
  EXPECT_THAT(apply("A/5", second), refused("replace_where"));
  database_.run("create trigger keep before delete on lines begin select raise(ignore); end");
  EXPECT_THAT(apply("B/2", R"({"no":"B","lines":[{"n":1}]})"), refused("did not replace"));
  EXPECT_EQ(rows("moves"), "1|A|3|PICKED;2|B|1|NEW;");
  EXPECT_EQ(rows("lines"), "2|9;1|4;1|5;");
}

TEST_F(OdbcWrite, ReplacingNeedsMarkersAndLinesThatNameTheirHeader) {
  const auto error_with = [](const std::string& more) {
    return error_in(make_odbc_adapter({"wms",
                                       json_of(R"({"connection":"DSN=wms","write":[{"type":"t",
        "table":"t","columns":{"a":"/a","b":"/b","k":"$key"},)" +
                                               more + "}]}"),
                                       Millis{60'000}, ""}));
  };
  const std::string lines =
      R"("marker_table":"m","lines":[{"table":"l","each":"/l","columns":{"x":"/a"}}],)";
  EXPECT_EQ(error_with(lines + R"("replace":"a")"), "no error");
  EXPECT_THAT(error_with(lines + R"("replace":["a","b"])"), HasSubstr("table l needs a column"));
  EXPECT_THAT(error_with(lines + R"("replace":"k")"), HasSubstr("same value in every revision"));
  EXPECT_THAT(error_with(R"("replace":"a","key_column":"k")"),
              HasSubstr("requires 'marker_table'"));
}

TEST_P(OdbcWriteEach, FindsMissingTablesAndColumnsBeforeAnyOperation) {
  define(replacing, by_marker);
  const auto problem = [this] {
    return dynamic_cast<integration::ExtendedAdapter&>(*adapter_)
        .check_destinations()
        .value()
        .at(0)
        .problem;
  };
  EXPECT_EQ(problem(), "");
  database_.run("drop table markers");
  EXPECT_THAT(problem(), HasSubstr("markers"));
  database_.run("alter table lines rename head to parent");
  EXPECT_THAT(problem(), HasSubstr("has no column 'head'"));
}

TEST_F(OdbcWrite, ReplacesNoOrderThatIsForeignStartedOrArchived) {
  const std::string target = R"(table = 'moves'
      columns = {op = '/no'}
      constants = {state = 'NEW'}
      lines = [{table = 'book', each = '/lines', columns = {op = '/no', n = 'n'}}]
      replace = 'op')";
  const std::string order = R"({"no":"A","lines":[{"n":1}]})";
  define(target, by_marker);
  for (const char* key : {"A/1", "A/2"}) EXPECT_THAT(apply(key, order), done());
  EXPECT_THAT(adapter_->apply({"shop/A/1", "move", "shop", json_of(order)}).detail,
              HasSubstr("another document"));
  database_.run("update moves set state = 'SHIPPED'");
  EXPECT_THAT(apply("A/3", order), refused("replace_where"));
  database_.run("delete from moves");
  EXPECT_THAT(apply("A/3", order), refused("was removed"));
  define(target, by_marker, "allow_no_rows = true");
  EXPECT_THAT(apply("A/3", order), refused("they have no header"));
  EXPECT_EQ(rows("moves") + rows("book"), "A|1;");
  database_.run("delete from book");
  EXPECT_THAT(apply("A/3", order), done());
}

}  // namespace
}  // namespace mainstay::adapters::odbc
