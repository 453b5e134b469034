#include "runtime/integration/hub/shared_lots.hpp"

#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using json::Value;

bool has_lot_mark(const Value& status, const char* mark) {
  const Value* extension = status.find("extension");
  return extension != nullptr && extension->find(mark) != nullptr;
}

void set_lot_mark(Value& status, const char* mark, Value value) {
  if (status.find("extension") == nullptr) status.set("extension", Value::object());
  Value& extension = *status.find("extension");
  if (extension.is(json::Type::object)) extension.set(mark, std::move(value));
}

void remove_lot_marks(Value& status) {
  for (const char* mark : {item_mark, summary_mark, blocked_item_mark}) {
    if (!has_lot_mark(status, mark)) continue;
    Value& extension = *status.find("extension");
    extension.erase(mark);
    if (extension.members().empty()) status.erase("extension");
  }
}

std::string item_status_key(const std::string& lot, const std::string& item) {
  return key_part(lot) + "/" + key_part(item);
}

bool has_item_status_key(std::string_view key, const Value& status) {
  const std::string item = text_of(status, "item");
  return !item.empty() && key == item_status_key(text_of(status, "lot"), item);
}

Facts item_statuses(const record::StateReader& view, const std::string& lot) {
  Facts statuses;
  record::scan_rows(view, "lot_status", key_part(lot) + "/",
                    [&](std::string_view key, const Value& status) {
                      if (text_of(status, "lot") == lot && has_item_status_key(key, status))
                        statuses.push_back({std::string{key}, status});
                      return true;
                    });
  return statuses;
}

std::string item_of_status(const Value& status) {
  if (status.find("item") != nullptr || !has_lot_mark(status, blocked_item_mark))
    return text_of(status, "item");
  return text_of(*status.find("extension"), blocked_item_mark);
}

}  // namespace mainstay::integration
