// States the capabilities of the `odbc` adapter.
#include <algorithm>

#include "actors/adapters/common/describe.hpp"
#include "actors/adapters/odbc/odbc_adapter.hpp"
#include "actors/adapters/sql/sql_capabilities.hpp"
#include "runtime/base/ascii.hpp"

namespace mainstay::adapters {

namespace {

// Returns whether the SQL statement has one of these keywords. Comments and quoted texts have none,
// and neither does a call of the function replace().
bool has_sql_keyword(std::string_view statement, std::initializer_list<std::string_view> keywords) {
  const auto skip_past = [&statement](std::string_view end, std::size_t from) {
    const std::size_t at = statement.find(end, from);
    statement.remove_prefix(at == statement.npos ? statement.size() : at + end.size());
  };
  while (!statement.empty()) {
    std::size_t length = 0;
    while (length < statement.size() &&
           (is_alphanumeric(statement[length]) || statement[length] == '_'))
      ++length;
    const std::string word = lower(statement.substr(0, length));
    const bool is_function = word == "replace" && statement.substr(length).starts_with('(');
    if (!is_function && std::ranges::count(keywords, word) != 0) return true;
    if (statement.starts_with("--"))
      skip_past("\n", 2);
    else if (statement.starts_with("/*"))
      skip_past("*/", 2);
    else if (statement.starts_with('\'') || statement.starts_with('"'))
      skip_past(statement.substr(0, 1), 1);
    else
      statement.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return false;
}

integration::Repetition odbc_repetition(const json::Value& table) {
  using integration::Repetition;
  const std::string statement = text_of(table, "statement");
  if (table.find("replace") != nullptr ||
      has_sql_keyword(statement, {"update", "merge", "delete", "replace"}))
    return Repetition::replaces;
  const bool calls_procedure = table.find("procedure") != nullptr ||
                               (!statement.empty() && !has_sql_keyword(statement, {"insert"}));
  return calls_procedure ? Repetition::unknown : Repetition::adds;
}

integration::MessageCapabilities odbc_poll_capabilities(const json::Value& poll) {
  using integration::Reading;
  const bool selects_by_status = poll.find("status_column") != nullptr;
  const bool has_lines = !items_at(poll, "lines").empty() || poll.find("group_by") != nullptr;
  return {.reading = poll.find("done") != nullptr ? Reading::marks : Reading::lists,
          .lists_skipped = true,
          .selects_by_status = selects_by_status,
          // A poll by status reads all lines each time, or reads a row only once if it marks it.
          .can_miss_lines = !selects_by_status && has_lines,
          .can_be_sampled = true,
          .takes_rejections = poll.find("rejected") != nullptr};
}

void state_odbc_write(integration::Capabilities& stated, const json::Value& table) {
  const std::string type = text_of(table, "type");
  for (const char* part : {"procedure", "statement", "lookup"})
    if (table.find(part) != nullptr) stated.unchecked_parts.push_back({type, part});
  if (std::ranges::contains(strings_within(table), std::string_view{"$document"})) return;
  integration::OperationCapabilities& operation = stated.operations[type];
  operation.repetition = odbc_repetition(table);
  operation.replaces_lines = table.find("replace") != nullptr && table.find("lines") != nullptr;
  // Without columns, all fields of the document's rows are written.
  if (table.find("table") != nullptr && table.find("columns") == nullptr) {
    stated.new_settings.emplace_back("settings.write without columns");
    return;
  }
  operation.written_part = [table](const json::Value& document) {
    return sql::database_fields(table, document);
  };
}

}  // namespace

integration::Capabilities describe_odbc_adapter(const json::Value& settings) {
  integration::Capabilities stated = sql::database_capabilities(settings, "poll", "write");
  stated.polls = stated.reads_types_apart = stated.backfills_by_id = true;
  stated.marker_name = text_of(settings, "marker_name");
  stated.secrets->emplace("connection", integration::Secrecy::connection);
  if (const json::Value* polls = settings.find("poll")) stated.poll_settings = *polls;
  for (const json::Value& poll : items_at(settings, "poll")) {
    stated.messages.emplace(text_of(poll, "type"), odbc_poll_capabilities(poll));
    for (const char* name : {"group_by", "rejected", "reason_column"})
      if (poll.find(name) != nullptr)
        stated.new_settings.push_back(std::string{"settings.poll."} + name);
  }
  for (const json::Value& table : items_at(settings, "write")) state_odbc_write(stated, table);
  stated.event_settings = [settings](const integration::AdapterUse& use) {
    return sql::zone_event_setting(settings, use.has_exports);
  };
  return stated;
}

}  // namespace mainstay::adapters
