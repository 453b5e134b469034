// Tests the parts of the postgres adapter that need no database. The other tests are in
// tests/system/integration.
#include <gtest/gtest.h>

#include "actors/adapters/postgres/connection.hpp"
#include "actors/adapters/postgres/outbox_history.hpp"
#include "actors/adapters/postgres/outbox_order.hpp"
#include "actors/adapters/postgres/postgres_adapter.hpp"
#include "actors/adapters/postgres/statements.hpp"

namespace mainstay::adapters::postgres {
namespace {

using integration::Verdict;
using sql::error_of;

TEST(OutboxPosition, ReadsWhatItWrites) {
  const OutboxPosition position{18'446'744'073'709'551'615ULL, -3, 2};
  EXPECT_EQ(parse_position(to_string(position)).value(), position);
  EXPECT_EQ(parse_position("").value(), OutboxPosition{});
  for (const char* wrong : {"1", "1:2", "1:2:", "1:2:3:4", "a:2:3", "1:2:3 ", "-1:2:3"})
    EXPECT_EQ(parse_position(wrong).error().code, Errc::invalid_argument) << wrong;
}

TEST(OutboxPosition, TheTransactionComesFirst) {
  EXPECT_LT((OutboxPosition{7, 900, 3}), (OutboxPosition{8, 1, 0}));
  EXPECT_LT((OutboxPosition{7, 1, 3}), (OutboxPosition{7, 2, 0}));
  EXPECT_LT((OutboxPosition{7, 1, 0}), (OutboxPosition{7, 1, 1}));
}

TEST(ReadPosition, KeepsTheReleasedFormatInFrontOfItsHistory) {
  const ReadPosition position{{9, 4, 1}, {7, 2, 0}, {"73", "00000002", "17.5"}, "55", true, "9f"};
  const std::string text = to_string(position);
  EXPECT_TRUE(text.starts_with("9:4:1#extension:"));
  EXPECT_EQ(to_string(parse_read_position(text).value()), text);
  EXPECT_EQ(parse_read_position(text).value().last_row, "9f");
  EXPECT_EQ(parse_read_position(text).value().history.started, "17.5");
  EXPECT_TRUE(parse_read_position(text).value().stopped);
  const ReadPosition plain = parse_read_position("9:4:1").value();
  EXPECT_FALSE(plain.has_history());
  EXPECT_EQ(plain.unacknowledged_after, plain.at) << "it proves nothing about any row";
  EXPECT_FALSE(parse_read_position("9:4:1#extension:73"));
}

OutboxRow row_of(std::uint64_t transaction, std::int64_t id, const char* subject,
                 const char* version = "1.hash", std::uint64_t table = 0) {
  OutboxRow row{{transaction, id, table}, {}};
  row.message.subject = subject;
  row.message.version = version;
  return row;
}

std::string ids_in_order(std::vector<OutboxRow> page, std::vector<OutboxRow> later = {}) {
  std::string ids;
  for (const OutboxRow& row : in_order_of_events(std::move(page), std::move(later)))
    ids += std::to_string(row.at.id);
  return ids;
}

TEST(OutboxOrder, RowsOfOneOrderingKeyFollowTheirIds) {
  EXPECT_EQ(ids_in_order({row_of(7, 3, "a"), row_of(8, 4, "b"), row_of(9, 1, "a")}), "134");
  EXPECT_EQ(
      ids_in_order({row_of(7, 3, "a")}, {row_of(8, 2, "a"), row_of(9, 1, "a"), row_of(9, 5, "a")}),
      "123");
}

TEST(OutboxOrder, OtherKeysOtherTablesAndEditsDoNotOvertake) {
  EXPECT_EQ(ids_in_order({row_of(7, 3, ""), row_of(8, 1, "")}), "31");
  EXPECT_EQ(ids_in_order({row_of(7, 3, "a")}, {row_of(8, 1, "b")}), "3");
  EXPECT_EQ(ids_in_order({row_of(7, 3, "a"), row_of(8, 1, "a", "1.hash", 1)}), "31");
  EXPECT_EQ(ids_in_order({row_of(7, 3, "a", "9.hash"), row_of(8, 1, "a", "10.hash")}), "31");
}

struct Case {
  const char* sqlstate;
  Verdict before;
  Verdict after;
  Errc reading;
};

TEST(Sqlstate, SaysWhatAFailureMeans) {
  for (const Case& expected : {
           Case{"", Verdict::transient, Verdict::unknown, Errc::unavailable},
           Case{"08006", Verdict::transient, Verdict::unknown, Errc::unavailable},
           Case{"57P01", Verdict::transient, Verdict::unknown, Errc::unavailable},
           Case{"57P03", Verdict::transient, Verdict::unknown, Errc::unavailable},
           Case{"57014", Verdict::transient, Verdict::transient, Errc::unavailable},
           Case{"40001", Verdict::transient, Verdict::transient, Errc::unavailable},
           Case{"40P01", Verdict::transient, Verdict::transient, Errc::unavailable},
           Case{"53300", Verdict::transient, Verdict::transient, Errc::unavailable},
           Case{"25006", Verdict::transient, Verdict::transient, Errc::unavailable},
           Case{"28P01", Verdict::transient, Verdict::transient, Errc::unauthorized},
           Case{"42501", Verdict::refused, Verdict::refused, Errc::unauthorized},
           Case{"42P01", Verdict::refused, Verdict::refused, Errc::invalid_argument},
           Case{"23514", Verdict::refused, Verdict::refused, Errc::invalid_argument},
           Case{"22P02", Verdict::refused, Verdict::refused, Errc::invalid_argument},
           Case{"P0001", Verdict::refused, Verdict::refused, Errc::invalid_argument},
       }) {
    const SqlFailure failure{expected.sqlstate, "no", false};
    EXPECT_EQ(verdict_of(failure, Stage::before_commit), expected.before) << expected.sqlstate;
    EXPECT_EQ(verdict_of(failure, Stage::commit_sent), expected.after) << expected.sqlstate;
    EXPECT_EQ(error_of(failure).code, expected.reading) << expected.sqlstate;
  }
  EXPECT_EQ(error_of({"", "silence", true}).code, Errc::deadline_exceeded);
  EXPECT_EQ(to_string(SqlFailure{"42P01", "no table\n", false}), "no table (SQLSTATE 42P01)");
}

integration::AdapterContext context(std::string_view settings) {
  integration::AdapterContext result;
  result.name = "wms";
  result.settings = json::parse(settings).value();
  return result;
}

TEST(PostgresSettings, HaveDefaultsForTheShippedSchema) {
  const auto settings = read_settings(context(
      R"({"connection":"dbname=wms","outbox":[{"type":"move","table":"wms_out.moves"}],
          "inbox":[{"type":"order","table":"wms_in.orders"}],"observe":{"levels":"select 1"}})"));
  ASSERT_TRUE(settings) << settings.error().message;
  EXPECT_EQ(settings->outboxes.at(0).transaction, "xid");
  EXPECT_EQ(settings->outboxes.at(0).version, "version");
  EXPECT_EQ(settings->inboxes.at(0).message, "message_id");
  EXPECT_EQ(settings->consumed, Consumed::mark);
  EXPECT_EQ(settings->statement_timeout, Millis{10'000});
  const auto adapter = make_postgres_adapter(context(R"({"connection":"dbname=wms"})"));
  ASSERT_TRUE(adapter);
  EXPECT_FALSE((*adapter)->traits().has_source);
  EXPECT_TRUE((*adapter)->traits().idempotent);
}

TEST(PostgresSettings, RefuseWhatIsNotAName) {
  const auto message = [](std::string_view text) {
    const auto settings = read_settings(context(text));
    return settings ? std::string{} : settings.error().message;
  };
  EXPECT_EQ(message("{}"), "settings.connection: is required and must be a non-empty string");
  EXPECT_EQ(
      message(R"({"connection":"dbname=wms","outbox":[{"type":"a","table":"a; drop table b"}]})"),
      "settings.outbox[0].table: 'a; drop table b' is not a valid table name. Expected a name such "
      "as orders or public.orders");
  EXPECT_EQ(
      message(
          R"({"connection":"dbname=wms","inbox":[{"type":"a","table":"t","columns":{"x":"y"}}]})")
          .substr(0, 29),
      "settings.inbox[0].columns: x:");
  EXPECT_EQ(message(R"({"connection":"dbname=wms","consumed":"burn"})"),
            "settings.consumed: expected one of mark delete keep, not burn");
}

TEST(Statements, ReadBelowTheHorizonInOrderOfTransactions) {
  const auto settings = read_settings(context(
      R"({"connection":"dbname=wms","outbox":[{"type":"a","table":"s.a"},{"type":"b","table":"s.b"}]})"));
  const Statement read = read_outboxes(settings->outboxes, {7, 3, 0}, "9", 10);
  EXPECT_NE(read.sql.find(R"(order by u.xid, u.id, u.place fetch first 10 rows with ties)"),
            std::string::npos);
  EXPECT_NE(read.sql.find(R"(from "s"."a" o where (o."xid", o."id"::bigint) > )"),
            std::string::npos);
  EXPECT_NE(read.sql.find(R"(from "s"."b" o where (o."xid", o."id"::bigint) >= )"),
            std::string::npos);
  EXPECT_EQ(read.values, (std::vector<std::optional<std::string>>{"7", "3", "9"}));
}

TEST(Statements, InsertTheDocumentAndItsColumns) {
  const auto settings = read_settings(context(
      R"({"connection":"dbname=wms","inbox":[{"type":"order","table":"t","columns":{"number":"/no","amount":"/sum","note":"/x"}}]})"));
  integration::Effect effect;
  effect.key = "order/1";
  effect.subject = "1";
  effect.document = json::parse(R"({"no":"SO-1","sum":12.50})").value();
  const Statement sql = insert(settings->inboxes.at(0), effect);
  EXPECT_EQ(sql.sql,
            R"(insert into "t" ("message_id", "subject", "document", "number", "amount", "note") )"
            R"(values ($1, $2, $3, $4, $5, $6) on conflict ("message_id") do nothing )"
            R"(returning "id"::text)");
  EXPECT_EQ(sql.values,
            (std::vector<std::optional<std::string>>{"order/1", "1", R"({"no":"SO-1","sum":12.50})",
                                                     "SO-1", "12.50", std::nullopt}));
}

}  // namespace
}  // namespace mainstay::adapters::postgres
