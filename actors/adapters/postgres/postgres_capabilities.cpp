// States the capabilities of the `postgres` adapter.
#include "actors/adapters/common/describe.hpp"
#include "actors/adapters/postgres/postgres_adapter.hpp"
#include "actors/adapters/sql/sql_capabilities.hpp"

namespace mainstay::adapters {

integration::Capabilities describe_postgres_adapter(const json::Value& settings) {
  using integration::Reading;
  integration::Capabilities stated = sql::database_capabilities(settings, "outbox", "inbox");
  stated.other_messages.reading =
      text_of(settings, "consumed") == "delete" ? Reading::consumes : Reading::keeps;
  stated.other_messages.lists_skipped = true;
  for (const json::Value& outbox : items_at(settings, "outbox")) {
    integration::MessageCapabilities& message = stated.messages[text_of(outbox, "type")];
    message = stated.other_messages;
    message.can_be_sampled = true;
  }
  bool writes_columns = false;
  for (const json::Value& inbox : items_at(settings, "inbox")) {
    writes_columns = writes_columns || inbox.find("columns") != nullptr;
    // Only `document = ""` removes the column that holds the whole document.
    if (inbox.find("document") == nullptr || !text_of(inbox, "document").empty()) continue;
    integration::OperationCapabilities& operation = stated.operations[text_of(inbox, "type")];
    operation.repetition = integration::Repetition::adds;
    operation.written_part = [inbox](const json::Value& document) {
      return sql::database_fields(inbox, document);
    };
  }
  stated.event_settings = [settings, writes_columns](const integration::AdapterUse&) {
    return sql::zone_event_setting(settings, writes_columns);
  };
  return stated;
}

}  // namespace mainstay::adapters
