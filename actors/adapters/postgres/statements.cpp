// The comments show SQL for a table `outbox` with the default column names. `xid` holds the ID of
// the transaction that wrote the row (type xid8), and `id` is an increasing integer. In the format
// strings, {} is filled in here, and $1, $2 and so on are parameters for the server.
#include "actors/adapters/postgres/statements.hpp"

#include <ranges>

#include <fmt/format.h>

#include "actors/adapters/sql/documents.hpp"
#include "runtime/base/ascii.hpp"

namespace mainstay::adapters::postgres {

namespace {

using sql::value_at;

// read_overtaken() searches at most this many rows after a page.
constexpr std::size_t lookahead_rows_max = 50'000;

// Returns the SQL expression for the JSON body of the row "o". The body is either one column, or
// the entire row without its transaction, version and consumed columns.
std::string body_of(const OutboxTable& outbox) {
  if (outbox.document != "*") return fmt::format("o.{}::text", quoted_name(outbox.document));
  // The operator "-" removes the listed keys from the JSON object. Without a version column, the
  // transaction column is simply listed twice.
  return fmt::format("(to_jsonb(o) - '{{{},{},{}}}'::text[])::text", outbox.transaction,
                     outbox.version.empty() ? outbox.transaction : outbox.version, outbox.consumed);
}

// Returns the SQL expression for a message's version. The edit counter distinguishes edits even if
// the content returns to an earlier value. The hash distinguishes two rows that have the same
// message ID but different content.
std::string version_of(const OutboxTable& outbox) {
  std::string hash = fmt::format("left(md5({}), 16)", body_of(outbox));
  if (outbox.version.empty()) return hash;
  return fmt::format("coalesce(o.{}::text, '') || '.' || {}", quoted_name(outbox.version), hash);
}

// Returns the SQL expression for the message ID. A row without one is named after its id column, so
// that two such rows with the same content remain separate messages.
std::string message_id_of(const OutboxTable& outbox) {
  return fmt::format("coalesce(o.{}::text, 'row ' || o.{}::text)", quoted_name(outbox.message),
                     quoted_name(outbox.id));
}

// Returns the select list for the message ID, version, ordering key (`subject`) and body.
std::string message_columns(const OutboxTable& outbox) {
  return fmt::format("{} as message, {} as version, {} as subject, {} as body",
                     message_id_of(outbox), version_of(outbox),
                     outbox.subject.empty()
                         ? std::string{"''"}
                         : fmt::format("coalesce(o.{}::text, '')", quoted_name(outbox.subject)),
                     body_of(outbox));
}

// Returns a condition that matches the unconsumed rows whose (transaction, id) is after ($1, $2)
// and at most ($3, $4).
std::string unconsumed_range(const OutboxTable& outbox, Consumed how) {
  return fmt::format(
      "{0}({1}, {2}::bigint) > ($1::xid8, $2::bigint) and ({1}, {2}::bigint) <= ($3::xid8, "
      "$4::bigint)",
      how == Consumed::mark ? quoted_name(outbox.consumed) + " is null and " : "",
      quoted_name(outbox.transaction), quoted_name(outbox.id));
}

// Returns a condition that excludes the row "o" if it is in `kept`. Appends the condition's
// parameter to `values`.
std::string is_not_kept(const OutboxTable& outbox, const KeptMessages& kept,
                        std::vector<std::optional<std::string>>& values) {
  if (kept.empty()) return "true";
  json::Array names;
  for (const std::string& name : kept) names.push_back(json::Value::string(name));
  values.emplace_back(json::to_text(json::Value::array(std::move(names))));
  return fmt::format("concat({}, '@', {}) not in (select jsonb_array_elements_text(${}::jsonb))",
                     message_id_of(outbox), version_of(outbox), values.size());
}

std::vector<std::optional<std::string>> range_values(const OutboxPosition& after,
                                                     const OutboxPosition& last) {
  return {std::to_string(after.transaction), std::to_string(after.id),
          std::to_string(last.transaction), std::to_string(last.id)};
}

// A column that an outbound operation (Effect) fills in addition to its key, with the column's
// value.
struct ColumnValue {
  std::string column;
  bool json = false;
  std::optional<std::string> value;
};

std::vector<ColumnValue> column_values(const InboxTable& inbox, const integration::Effect& effect,
                                       const ColumnTypes& types) {
  std::vector<ColumnValue> filled;
  if (!inbox.subject.empty()) filled.push_back({inbox.subject, false, effect.subject});
  if (!inbox.document.empty())
    filled.push_back({inbox.document, true, json::to_text(effect.document)});
  for (const auto& [column, pointer] : inbox.columns) {
    auto value = value_at(effect.document, pointer);
    const auto type = types.find(column);
    if (value && type != types.end())
      value = sql::exact_text(type->second, *value, inbox.zone.get()).value_or(*value);
    filled.push_back({column, false, std::move(value)});
  }
  return filled;
}

}  // namespace

std::string quoted_name(std::string_view name) {
  const auto parts = name | std::views::split('.') | std::ranges::to<std::vector<std::string>>();
  return fmt::format(R"("{}")", fmt::join(parts, R"(".")"));
}

Statement read_outboxes(const std::vector<OutboxTable>& outboxes, const OutboxPosition& position,
                        const std::string& horizon, std::size_t rows_max) {
  // Each table contributes its first rows with a query of this form, and the outer query merges
  // them:
  //
  //   select 0 as place, xid, id, <message columns> from outbox o
  //   where (xid, id) > (<position>) and xid < <horizon>
  //   order by xid, id fetch first <rows_max> rows with ties
  //
  // `place` is the table's index, which breaks ties. A table with a higher index than the
  // position's has not been read at the position's own (transaction, id) yet, so it is compared
  // with ">=".
  std::string parts;
  for (std::size_t i = 0; i < outboxes.size(); ++i) {
    const OutboxTable& outbox = outboxes[i];
    const std::string transaction = quoted_name(outbox.transaction);
    const std::string id = quoted_name(outbox.id);
    if (i > 0) parts += " union all ";
    parts += fmt::format(
        "(select {} as place, o.{} as xid, o.{}::bigint as id, {} from {} o where (o.{}, "
        "o.{}::bigint) {} ($1::xid8, $2::bigint) and o.{} < $3::xid8 order by o.{}, o.{} fetch "
        "first {} rows with ties)",
        i, transaction, id, message_columns(outbox), quoted_name(outbox.table), transaction, id,
        i > position.table ? ">=" : ">", transaction, transaction, id, rows_max);
  }
  return {fmt::format("select place, xid::text, id, message, version, subject, body from ({}) u "
                      "order by u.xid, u.id, u.place fetch first {} rows with ties",
                      parts, rows_max),
          {std::to_string(position.transaction), std::to_string(position.id), horizon}};
}

Statement rows_wait(const std::vector<OutboxTable>& outboxes, const std::string& horizon) {
  std::string tests;
  for (const OutboxTable& outbox : outboxes)
    tests += fmt::format("{}exists (select 1 from {} o where o.{} >= $1::xid8)",
                         tests.empty() ? "" : " or ", quoted_name(outbox.table),
                         quoted_name(outbox.transaction));
  return {"select " + tests, {horizon}};
}

Statement read_overtaken(const OutboxTable& outbox, std::size_t outbox_index,
                         const OutboxPosition& after, std::int64_t below,
                         const std::set<std::string>& subjects) {
  json::Array names;
  for (const std::string& subject : subjects) names.push_back(json::Value::string(subject));
  // The columns are listed explicitly, because the database user may be allowed to read only these.
  std::set<std::string> columns;
  for (const std::string& name : {outbox.transaction, outbox.id, outbox.message, outbox.version,
                                  outbox.subject, outbox.document})
    if (!name.empty()) columns.insert(quoted_name(name));
  if (outbox.document == "*") columns = {"*"};
  // The statement has this form:
  //
  //   select <outbox_index>, xid, id, <message columns>
  //   from (select <columns> from outbox where (xid, id) > (<after>)
  //         order by xid, id limit <lookahead_rows_max>) o
  //   where id < <below> and subject in (<subjects, passed as a JSON array>)
  return {fmt::format("select {0}, o.{1}::text, o.{2}::bigint, {3} from (select {7} from {4} where "
                      "({1}, {2}::bigint) > ($1::xid8, $2::bigint) order by {1}, {2} limit {5}) o "
                      "where o.{2}::bigint < $3::bigint and o.{6}::text in (select "
                      "jsonb_array_elements_text($4::jsonb))",
                      outbox_index, quoted_name(outbox.transaction), quoted_name(outbox.id),
                      message_columns(outbox), quoted_name(outbox.table), lookahead_rows_max,
                      quoted_name(outbox.subject), fmt::join(columns, ", ")),
          {std::to_string(after.transaction), std::to_string(after.id), std::to_string(below),
           json::to_text(json::Value::array(std::move(names)))}};
}

Statement consume(const OutboxTable& outbox, Consumed how, const OutboxPosition& after,
                  const OutboxPosition& last, std::size_t rows_max, const KeptMessages& kept) {
  const std::string table = quoted_name(outbox.table);
  auto values = range_values(after, last);
  // The condition has this form, where <range> ({0}) selects the unconsumed rows that are not kept:
  //
  //   <range> and (xid, id) in (select xid, id from outbox o where <range>
  //                             order by xid, id limit <rows_max> for update skip locked)
  //
  // A row that another transaction has locked is skipped. It is either delivered again as an edit,
  // or consumed next time.
  //
  // The outer statement repeats <range> for two reasons. The repetition lets it use an index too,
  // and excludes a row in another partition that has the same (transaction, id).
  const std::string rows = fmt::format(
      "{0} and ({1}, {2}) in (select {1}, {2} from {3} o where {0} order by {1}, {2} limit {4} for "
      "update skip locked)",
      unconsumed_range(outbox, how) + " and " + is_not_kept(outbox, kept, values),
      quoted_name(outbox.transaction), quoted_name(outbox.id), table, rows_max);
  if (how != Consumed::mark) return {fmt::format("delete from {} o where {}", table, rows), values};
  return {
      fmt::format("update {} o set {} = now() where {}", table, quoted_name(outbox.consumed), rows),
      values};
}

Statement any_unconsumed(const OutboxTable& outbox, Consumed how, const OutboxPosition& after,
                         const OutboxPosition& last, const KeptMessages& kept) {
  auto values = range_values(after, last);
  const std::string condition = is_not_kept(outbox, kept, values);
  return {fmt::format("select exists (select 1 from {} o where {} and {})",
                      quoted_name(outbox.table), unconsumed_range(outbox, how), condition),
          values};
}

Statement any_unreachable(const OutboxTable& outbox, Consumed how, const OutboxPosition& last,
                          const KeptMessages& kept) {
  Statement statement{"select false", {}};
  if (how != Consumed::keep) statement = any_unconsumed(outbox, how, {}, last, kept);
  statement.sql += fmt::format(" or exists (select 1 from {} where {} is null)",
                               quoted_name(outbox.table), quoted_name(outbox.transaction));
  return statement;
}

Statement read_past(const OutboxTable& outbox, const PastRange& range, std::size_t rows_max) {
  const std::string id = quoted_name(outbox.id);
  Statement statement;
  statement.values.emplace_back(std::to_string(range.after));
  const bool by_id = all_digits(range.from) && all_digits(range.to);
  const std::string compared =
      by_id ? fmt::format("o.{}::bigint", id) : fmt::format("o.{}", quoted_name(outbox.created));
  std::string bounds;
  for (const auto& [bound, sign] : {std::pair{range.from, ">="}, std::pair{range.to, "<="}}) {
    if (bound.empty()) continue;
    statement.values.emplace_back(bound);
    bounds += fmt::format(" and {} {} ${}::{}", compared, sign, statement.values.size(),
                          by_id ? "bigint" : "timestamptz");
  }
  // The statement has this form:
  //
  //   select id, <message columns> from outbox o where id > <range.after> <bounds>
  //   order by 1 fetch first <rows_max> rows with ties
  statement.sql = fmt::format(
      "select o.{}::bigint as id, {} from {} o where o.{}::bigint > $1::bigint{} order by 1 "
      "fetch first {} rows with ties",
      id, message_columns(outbox), quoted_name(outbox.table), id, bounds, rows_max);
  return statement;
}

Statement column_types(const InboxTable& inbox) {
  // The recursion resolves a domain (typtype 'd') to its base type.
  return {
      "with recursive held as (select attname, atttypid as type, atttypmod as modifier from "
      "pg_catalog.pg_attribute where attrelid = to_regclass($1) and attnum > 0 and not "
      "attisdropped union all select h.attname, t.typbasetype, t.typtypmod from held h join "
      "pg_catalog.pg_type t on t.oid = h.type where t.typtype = 'd') select h.attname::text, "
      "format_type(h.type, h.modifier) from held h join pg_catalog.pg_type t on t.oid = h.type "
      "where t.typtype <> 'd'",
      {quoted_name(inbox.table)}};
}

Result<void> check_exact(const InboxTable& inbox, const integration::Effect& effect,
                         const ColumnTypes& types) {
  for (const auto& [column, pointer] : inbox.columns) {
    const auto type = types.find(column);
    const auto value = value_at(effect.document, pointer);
    if (type == types.end() || !value) continue;
    TRY(sql::exact_value(fmt::format("column {} of table {}", column, inbox.table), type->second,
                         pointer, *value, inbox.zone.get()));
  }
  return {};
}

Statement insert(const InboxTable& inbox, const integration::Effect& effect,
                 const ColumnTypes& types) {
  std::string columns = quoted_name(inbox.message);
  std::string placeholders = "$1";
  std::vector<std::optional<std::string>> values{effect.key};
  for (const ColumnValue& filled : column_values(inbox, effect, types)) {
    values.push_back(filled.value);
    columns += ", " + quoted_name(filled.column);
    placeholders += fmt::format(", ${}", values.size());
  }
  // The statement has this form, where $1 is the idempotency key:
  //
  //   insert into inbox (message_id, ...) values ($1, ...)
  //   on conflict (message_id) do nothing returning <receipt column>
  return {
      fmt::format("insert into {} ({}) values ({}) on conflict ({}) do nothing returning {}::text",
                  quoted_name(inbox.table), columns, placeholders, quoted_name(inbox.message),
                  quoted_name(inbox.receipt)),
      values};
}

Statement find_same(const InboxTable& inbox, const integration::Effect& effect,
                    const ColumnTypes& types) {
  std::string same = "true";
  std::vector<std::optional<std::string>> values{effect.key};
  for (const ColumnValue& filled : column_values(inbox, effect, types)) {
    values.push_back(filled.value);
    const std::string column = quoted_name(filled.column);
    same += filled.json ? fmt::format(" and {}::jsonb = ${}::jsonb", column, values.size())
                        : fmt::format(" and {} is not distinct from ${}", column, values.size());
  }
  return {fmt::format("select {}::text, {} from {} where {} = $1", quoted_name(inbox.receipt), same,
                      quoted_name(inbox.table), quoted_name(inbox.message)),
          values};
}

Statement find_key(const InboxTable& inbox, const std::string& key) {
  return {fmt::format("select 1 from {} where {} = $1", quoted_name(inbox.table),
                      quoted_name(inbox.message)),
          {key}};
}

std::string observe_cursor(const std::string& query) {
  return fmt::format(
      "declare observed cursor for select q.id::text, coalesce(to_jsonb(q) -> 'document', "
      "to_jsonb(q))::text from ({}) q",
      query);
}

}  // namespace mainstay::adapters::postgres
