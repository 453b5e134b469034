#include "runtime/integration/canonical/lookup.hpp"

#include "runtime/integration/canonical/usable_index.hpp"
#include "runtime/record/index_key.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

void scan_by(const record::StateReader& view, std::string_view collection, std::string_view name,
             const std::string& wanted, const std::string& prefix,
             const std::function<bool(std::string_view key, const Value& value,
                                      const record::Record& record)>& visit,
             std::string_view after) {
  // The index truncates long values, so each record's field is compared again.
  const auto examine = [&](std::string_view key, const record::Record& record) {
    if (record.tombstone) return true;
    const auto value = json::parse(record.value.view());
    const Value* found = value && value->is(Type::object) ? value->find(name) : nullptr;
    const bool fits = found != nullptr && found->is(Type::string) && found->text() == wanted;
    return !fits || visit(key, *value, record);
  };
  const auto row = view.find_collection(collection);
  if (!row) return;
  const record::IndexState* index =
      usable_index(view, collection, *row, std::string{name}, "/" + std::string{name});
  if (index == nullptr) return view.scan_records(collection, prefix, after, examine);
  const auto indexed = record::index_key(Value::string(wanted));
  if (!indexed) return;
  view.scan_index(row->id, index->id, *indexed, after,
                  [&](std::string_view value, std::string_view key) {
                    if (value != *indexed) return false;
                    const auto record = view.find_record(collection, key);
                    return !record || examine(key, *record);
                  });
}

}  // namespace mainstay::integration
