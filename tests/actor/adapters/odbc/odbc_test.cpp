// Tests the parts of the odbc adapter that need no database.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/adapters/odbc/exact_cell.hpp"
#include "actors/adapters/odbc/odbc_adapter.hpp"
#include "actors/adapters/odbc/odbc_settings.hpp"
#include "actors/adapters/odbc/relation.hpp"

namespace mainstay::adapters::odbc {
namespace {

using testing::HasSubstr;

integration::AdapterContext context_with(const std::string& more) {
  integration::AdapterContext context;
  context.name = "mes";
  context.settings = json::parse(R"({"connection":"Driver=No such driver")" + more + "}").value();
  return context;
}

std::string mistake_in(const std::string& more) {
  const auto settings = read_settings(context_with(more));
  return settings ? "" : settings.error().message;
}

TEST(OdbcSettings, NameWhatIsWrong) {
  const std::string poll = R"(,"poll":[{"type":"a","key":"id","table":)";
  EXPECT_EQ(mistake_in(poll + R"("dbo.[Order Lines]","version_column":"v"}])"), "");
  EXPECT_EQ(mistake_in(poll + R"("工单","status_column":"s","pending":[0,""],"done":1}])"), "");
  EXPECT_THAT(mistake_in(poll + R"("a; drop table b","version_column":"v"}])"),
              HasSubstr("poll[0].table"));
  EXPECT_THAT(mistake_in(poll + R"("a"}])"), HasSubstr("exactly one of 'version_column'"));
  EXPECT_THAT(mistake_in(poll + R"("a","status_column":"s","pending":"N","done":"N"}])"),
              HasSubstr("poll[0].done"));
  EXPECT_THAT(mistake_in(poll + R"("a","version_column":"v","lines":[{"table":"b","key":"n"}]}])"),
              HasSubstr("lines[0].join"));
  const std::string flagged = poll + R"("a","status_column":"s","pending":0,"done":1,)";
  EXPECT_THAT(mistake_in(flagged + R"("rejected":0}])"), HasSubstr("poll[0].rejected"));
  EXPECT_THAT(mistake_in(flagged + R"("reason_column":"r"}])"), HasSubstr("requires 'rejected'"));
  EXPECT_THAT(mistake_in(flagged + R"("rejected":2,"reason_column":"r","columns":["R"]}])"),
              HasSubstr("poll[0].reason_column"));
  const std::string write = R"(,"write":[{"type":"a",)";
  EXPECT_THAT(mistake_in(write + R"("table":"t","columns":{"a":"/a"}}])"),
              HasSubstr("exactly one of 'key_column', 'lookup' and 'marker_table'"));
  EXPECT_THAT(mistake_in(write + R"("procedure":"p","key_column":"k"}])"),
              HasSubstr("requires 'table'"));
  EXPECT_THAT(mistake_in(write + R"("procedure":"p","lookup":"select 1"}])"), HasSubstr("a ?"));
  EXPECT_THAT(mistake_in(write + R"("procedure":"p","parameters":["a"],"marker_table":"m"}])"),
              HasSubstr("not a valid source"));
  EXPECT_THAT(mistake_in(write + R"("table":"t","columns":{"a":"/a"},"key_column":"k","lines":)"
                                 R"([{"table":"l","each":"/l","columns":{"h":"$id"}}]}])"),
              HasSubstr("id_column"));
}

TEST(OdbcAdapter, AMissingDriverIsNamedAndParksNothing) {
  const auto adapter =
      make_odbc_adapter(
          context_with(R"(,"write":[{"type":"a","procedure":"p","marker_table":"m"}])"))
          .value();
  integration::Effect effect;
  effect.type = "a";
  const integration::EffectResult result = adapter->apply(effect);
  EXPECT_EQ(result.verdict, integration::Verdict::transient);
  EXPECT_THAT(result.detail, HasSubstr("odbcinst -q -d"));
}

std::string read_as(std::string_view type, const char* text) {
  const Column column = column_of("c", type);
  return json::to_text(to_json(column, canonical(column, text)));
}

TEST(OdbcColumn, ValuesKeepTheirDigits) {
  EXPECT_EQ(read_as("decimal(38,10)", "1234567890123456789012345678.0123456780"),
            "1234567890123456789012345678.0123456780");
  EXPECT_EQ(read_as("NUMBER", "-.5"), "-0.5");
  EXPECT_EQ(read_as("int(5) unsigned zerofill", "00070"), "70");
  EXPECT_EQ(read_as("varchar(5)", "007 "), R"("007 ")");
  EXPECT_EQ(read_as("char(5)", "007  "), R"("007")");
  EXPECT_EQ(read_as("bit", "1"), "true");
  EXPECT_EQ(read_as("real", "12345.669921875"), "12345.67");
  EXPECT_EQ(read_as("real", "NaN"), R"("NaN")");
  EXPECT_EQ(read_as("uuid", "AB-CD"), R"("ab-cd")");
  EXPECT_EQ(read_as("timestamptz", "-infinityZ"), R"("-infinity")");
  EXPECT_EQ(read_as("timestamptz", "0044-03-15 00:00:00 BCZ"), R"("0044-03-15T00:00:00Z BC")");
  EXPECT_EQ(read_as("datetime2(7)", "2026-01-02 03:04:10.1200000"), R"("2026-01-02T03:04:10.12")");
  EXPECT_EQ(read_as("timestamp(6) with time zone", "2026-01-02 03:04:10.000Z"),
            R"("2026-01-02T03:04:10Z")");
}

TEST(OdbcColumn, AStoredValueIsComparedByItsMeaning) {
  EXPECT_TRUE(holds_value(column_of("c", "numeric(9,3)"), "12.500", "12.5"));
  EXPECT_FALSE(holds_value(column_of("c", "numeric(9,3)"), "12.501", "12.5"));
  EXPECT_FALSE(holds_value(column_of("c", "varchar"), "12.500", "12.5"));
  EXPECT_TRUE(holds_value(column_of("c", "varchar"), std::nullopt, ""));
  EXPECT_TRUE(holds_value(column_of("c", "boolean"), "1", "true"));
  EXPECT_TRUE(holds_value(column_of("c", "datetime"), "2026-01-02T00:00:00", "2026-01-02"));
  EXPECT_TRUE(holds_value(column_of("c", "datetimeoffset"), "2026-01-02T00:00:00Z",
                          "2026-01-02T08:00:00+08:00"));
}

std::string after_clause(const char* product, const char* type) {
  return Filter{*find_dialect(product)}
      .after({column_of("V", type), column_of("No]", "nvarchar")}, {"1", "x' or 1=1"})
      .clause();
}

TEST(OdbcFilter, MySqlComparesAFloatWithItsExactValue) {
  const auto bound = [](const char* product, const char* type) {
    Filter filter{*find_dialect(product)};
    return filter.compare(column_of("k", type), "=", "0.1").parameters().at(0).value;
  };
  EXPECT_EQ(bound("MariaDB", "real"), "0.10000000149011612");
  EXPECT_EQ(bound("MariaDB", "double"), "0.1");
  EXPECT_EQ(bound("PostgreSQL", "real"), "0.1");
}

TEST(OdbcFilter, OracleComparesAFixedLengthColumnWithPadding) {
  const auto clause = [](const char* type) {
    return Filter{*find_dialect("Oracle")}.one_of(column_of("S", type), {"N"}).clause();
  };
  EXPECT_THAT(clause("char"), HasSubstr("= cast(? as char("));
  EXPECT_THAT(clause("varchar"), HasSubstr("= ?"));
}

TEST(OdbcColumn, SmalldatetimeTakesWholeMinutes) {
  Connection unused{ConnectionOptions{}};
  Column column = column_of("c", "timestamp(0)");
  column.declared = "smalldatetime";
  const auto zone = find_zone("+08:00").value();
  const auto fits = [&](const char* time) {
    return exact_cell(unused, "c", column, "/t", json::Value::string(time), zone.get()).has_value();
  };
  EXPECT_TRUE(fits("2026-03-04"));
  EXPECT_TRUE(fits("2026-03-04T08:15:00.000Z"));
  EXPECT_FALSE(fits("2026-03-04T08:15:30"));
  EXPECT_FALSE(fits("2026-03-04T08:15:30+08:00"));
}

TEST(OdbcFilter, APageContinuesAfterBoundValues) {
  EXPECT_EQ(after_clause("PostgreSQL", "int"), R"( where ((t."V", t."No]") > (?, ?)))");
  const std::string version = "cast(cast(? as bigint) as binary(8))";
  EXPECT_EQ(after_clause("Microsoft SQL Server", "rowversion"),
            " where (t.[V] >= " + version + ") and (t.[V] > " + version +
                " or (t.[V] = " + version + " and (t.[No]]] > ?)))");
  EXPECT_THAT(after_clause("Oracle", "timestamp(0)"), HasSubstr(R"(t."V" >= to_date(?, )"));
  EXPECT_THAT(after_clause("MariaDB", "bigint"), HasSubstr("t.`V` > cast(? as decimal(65,30))"));
  EXPECT_EQ(find_dialect("Firebird"), nullptr);
}

}  // namespace
}  // namespace mainstay::adapters::odbc
