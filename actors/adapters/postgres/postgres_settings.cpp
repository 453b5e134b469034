#include "actors/adapters/postgres/postgres_settings.hpp"

#include <algorithm>
#include <optional>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/sql/documents.hpp"
#include "actors/adapters/sql/timeouts.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::adapters::postgres {

namespace {

constexpr Millis second{1000};

// Returns true for letters, digits and underscores that do not start with a digit. PostgreSQL's
// identifiers have at most 63 bytes.
bool is_identifier(std::string_view text) {
  const auto is_inner = [](char c) { return is_alphanumeric(c) || c == '_'; };
  return !text.empty() && text.size() <= 63 && !is_digit(text[0]) &&
         std::ranges::all_of(text, is_inner);
}

bool is_table(std::string_view text) {
  const auto dot = text.find('.');
  if (dot == std::string_view::npos) return is_identifier(text);
  return is_identifier(text.substr(0, dot)) && is_identifier(text.substr(dot + 1));
}

std::string table_name(Settings& from) {
  std::string name = from.required_text("table");
  if (!name.empty() && !is_table(name))
    from.wrong("table",
               "'" + name +
                   "' is not a valid table name. Expected a name such as orders or public.orders");
  return name;
}

// Reads a setting that holds a column name. With `optional`, it may be "".
std::string column(Settings& from, std::string_view setting, const char* fallback,
                   bool optional = false) {
  std::string name = from.text(setting, fallback);
  if (!is_identifier(name) && !(optional && name.empty()))
    from.wrong(setting, "'" + name + "' is not a valid column name");
  return name;
}

OutboxTable read_outbox(Settings& from) {
  OutboxTable outbox;
  outbox.type = from.required_text("type");
  outbox.table = table_name(from);
  outbox.id = column(from, "id", "id");
  outbox.transaction = column(from, "transaction", "xid");
  outbox.message = column(from, "message", "message_id");
  outbox.version = column(from, "version", "version", true);
  outbox.subject = column(from, "subject", "subject", true);
  outbox.document = from.text("document", "document");
  if (outbox.document != "*" && !is_identifier(outbox.document))
    from.wrong("document", "expected a column name or \"*\"");
  outbox.created = column(from, "created", "created_at");
  outbox.consumed = column(from, "consumed", "consumed_at");
  return outbox;
}

InboxTable read_inbox(Settings& from) {
  InboxTable inbox;
  inbox.type = from.required_text("type");
  inbox.table = table_name(from);
  inbox.message = column(from, "message", "message_id");
  inbox.subject = column(from, "subject", "subject", true);
  inbox.document = column(from, "document", "document", true);
  inbox.receipt = column(from, "receipt", "id");
  inbox.columns = take_texts(from, "columns");
  for (const auto& [name, pointer] : inbox.columns) {
    if (!is_identifier(name)) from.wrong("columns", "'" + name + "' is not a valid column name");
    if (const auto checked = json::check_pointer(pointer); !checked)
      from.wrong("columns", name + ": " + checked.error().message);
  }
  if (inbox.document.empty() && inbox.columns.empty())
    from.wrong("document",
               "is empty and 'columns' is not set, so the adapter would store nothing. Set "
               "'document', 'columns' or both");
  return inbox;
}

Consumed consumed_of(const std::string& word) {
  if (word == "delete") return Consumed::erase;
  return word == "keep" ? Consumed::keep : Consumed::mark;
}

}  // namespace

Result<PostgresSettings> read_settings(const integration::AdapterContext& context) {
  Settings from{context.settings};
  PostgresSettings settings;
  settings.connection = from.required_text("connection");
  settings.tests_login = from.boolean("test_login", false);
  settings.channel = column(from, "notify", "wms_out", true);
  const sql::Timeouts timeouts = sql::take_timeouts(from, context.call_timeout);
  settings.connect_timeout = timeouts.connect;
  settings.statement_timeout = timeouts.statement;
  settings.late_after =
      sql::take_duration(from, "late_after", 60 * second, second, 86'400 * second);
  settings.consumed = consumed_of(from.choice("consumed", "mark", {"mark", "delete", "keep"}));
  for (Settings& table : from.tables("outbox")) settings.outboxes.push_back(read_outbox(table));
  const ZonePtr zone = sql::take_zone(from);
  for (Settings& table : from.tables("inbox"))
    settings.inboxes.emplace_back(read_inbox(table)).zone = zone;
  settings.observe = take_texts(from, "observe");
  TRY(from.done());
  return settings;
}

}  // namespace mainstay::adapters::postgres
