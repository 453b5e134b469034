#include "actors/adapters/tryton/row_messages.hpp"

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"

namespace mainstay::adapters::tryton {

using integration::RawMessage;
using json::Value;

namespace {

RawMessage message_of(const ReadModel& model, Id id, std::string version, const Value& document) {
  RawMessage message;
  message.id = model.model + "," + std::to_string(id);
  message.version = std::move(version);
  message.type = model.type;
  message.body = json::to_text(document);
  return message;
}

}  // namespace

json::Object everything() {
  return {{"active_test", Value::boolean(false)}};
}

void add_states(const ReadModel& model, Value& domain) {
  if (!model.states.empty()) domain.items().push_back(clause("state", "in", texts(model.states)));
}

RawMessage document_message(const ReadModel& model, Id id, const std::string& version,
                            const Value& document) {
  RawMessage message = message_of(model, id, version, document);
  message.version += fmt::format("-{:08x}", crc32c(message.body));
  return message;
}

RawMessage deletion_message(const ReadModel& model, Id id) {
  return message_of(
      model, id, "deleted",
      object(
          {{"model", text(model.model)}, {"id", integer(id)}, {"deleted", Value::boolean(true)}}));
}

}  // namespace mainstay::adapters::tryton
