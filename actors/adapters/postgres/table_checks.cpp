#include "actors/adapters/postgres/table_checks.hpp"

#include <fmt/format.h>

namespace mainstay::adapters::postgres {

namespace {

// A query that returns two booleans, each of which is true for a fault. The first is true if no
// enabled update trigger mentions the transaction column. The second is true if the ID column's
// sequence caches values.
//
// $1 is the table, $2 its ID column, and $3 its transaction column. The trigger type 19 stands for
// BEFORE UPDATE FOR EACH ROW. For a view, the query returns no row.
constexpr const char* outbox_faults_query =
    "select not exists (select from pg_catalog.pg_trigger t join pg_catalog.pg_proc p on p.oid = "
    "t.tgfoid where t.tgrelid = c.oid and t.tgtype & 19 = 19 and t.tgenabled in ('O', 'A') and "
    "strpos(lower(p.prosrc), lower($3::text)) > 0), exists (select from pg_catalog.pg_sequence s, "
    "pg_catalog.pg_attribute a where a.attrelid = c.oid and a.attname = $2::text and s.seqcache > "
    "1 and s.seqrelid in (select objid from pg_catalog.pg_depend where refobjid = c.oid and "
    "refobjsubid = a.attnum union all select d.refobjid from pg_catalog.pg_attrdef f join "
    "pg_catalog.pg_depend d on d.objid = f.oid where f.adrelid = c.oid and f.adnum = a.attnum)) "
    "from pg_catalog.pg_class c where c.oid = to_regclass($1) and c.relkind in ('r', 'p')";

}  // namespace

Result<integration::SetupCheck> check_table(Connection& connection, const OutboxTable& outbox) {
  const Statement statement{outbox_faults_query,
                            {quoted_name(outbox.table), outbox.id, outbox.transaction}};
  TRY_ASSIGN(const Table faults, connection.query(statement));
  std::vector<std::string> problems;
  // "t" is PostgreSQL's text for true.
  for (const Table::Row& row : faults.rows) {
    if (row.front() == "t")
      problems.push_back(fmt::format(
          "no trigger sets column {} when a row is edited, so the adapter misses edits. Add the "
          "trigger. If rows are never edited, dismiss the notice instead",
          outbox.transaction));
    if (row.back() == "t")
      problems.push_back(fmt::format(
          "the sequence of column {} caches values, so rows can arrive in the wrong order. Set it "
          "to CACHE 1",
          outbox.id));
  }
  return integration::SetupCheck{outbox.table, fmt::format("{}", fmt::join(problems, "; "))};
}

// Checks an inbox table by running EXPLAIN on the adapter's INSERT. This tests the columns, the
// permissions and the unique index without writing a row. The values are DEFAULT, because the
// planner may test a NULL against the constraints of a domain type.
Result<integration::SetupCheck> check_table(Connection& connection, const InboxTable& inbox) {
  std::vector<std::string> columns;
  for (const std::string& name : {inbox.message, inbox.subject, inbox.document})
    if (!name.empty()) columns.push_back(quoted_name(name));
  for (const auto& [name, pointer] : inbox.columns) columns.push_back(quoted_name(name));
  const std::vector<std::string> values(columns.size(), "default");
  const Answer answer = connection.run(fmt::format(
      "explain insert into {} ({}) values ({}) on conflict ({}) do nothing returning {}",
      quoted_name(inbox.table), fmt::join(columns, ", "), fmt::join(values, ", "),
      quoted_name(inbox.message), quoted_name(inbox.receipt)));
  if (answer) return integration::SetupCheck{inbox.table};
  if (verdict_of(answer.error(), Stage::before_commit) != integration::Verdict::refused)
    return Failure{error_of(answer.error())};
  return integration::SetupCheck{inbox.table, to_string(answer.error())};
}

}  // namespace mainstay::adapters::postgres
