#include "runtime/integration/answers/code_names.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/json_raw.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::answers {

namespace {

// Returns the distinct key prefixes of the collection, followed by "" for keys without a prefix. A
// key is a code, optionally preceded by the name of an external system and a slash, as in
// "erp/M-17".
//
// Each step reads one key. After "erp/M-17", the next step skips all keys that start with "erp/".
// Keys without a prefix would cost one step each. After `single_steps_max` steps, such a key is
// therefore cut after its first character that cannot occur in a system's name, and all keys with
// that beginning are skipped. For example, "M-17" skips all keys that start with "M".
std::vector<std::string> key_prefixes_of(const record::StateReader& view, const char* collection) {
  constexpr int single_steps_max = 32, steps_max = 1000;
  std::vector<std::string> prefixes;
  bool has_keys = false;
  std::string after;
  for (int step = 0; step < steps_max; ++step) {
    view.scan_records(collection, "", std::exchange(after, {}),
                      [&after](std::string_view key, const record::Record&) {
                        after = key;
                        return false;
                      });
    if (after.empty()) break;
    has_keys = true;
    const std::size_t first_non_name_character =
        after.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-");
    const std::size_t slash = after.find('/');
    const bool skips =
        step > single_steps_max && (first_non_name_character == 0 || slash == std::string::npos);
    const std::size_t last = skips ? first_non_name_character : slash;
    // If the key has no position at which to cut it (`last` is npos or too large), no keys are
    // skipped and the next step reads the following key.
    if (last >= limits::record_key_bytes_max - 1) continue;
    after.resize(last + 1);
    if (!skips) prefixes.push_back(after);
    after += '\xff';  // No key contains this byte.
  }
  if (has_keys) prefixes.emplace_back();
  return prefixes;
}

}  // namespace

CodeNames::Collection* CodeNames::collection_of(std::string_view field) {
  if (field == "item") return &collections_.at(0);
  if (field == "customer" || field == "supplier") return &collections_.at(1);
  return field == "location" ? &collections_.at(2) : nullptr;
}

const std::string& CodeNames::name_of(const record::StateReader& view, Collection& collection,
                                      const std::string& code) {
  static const std::string none;
  if (!collection.key_prefixes)
    collection.key_prefixes = may_see_(collection.name) ? key_prefixes_of(view, collection.name)
                                                        : std::vector<std::string>{};
  if (code.empty() || collection.key_prefixes->empty()) return none;
  const auto [at, is_new] = collection.names.try_emplace(code);
  std::string& name = at->second;
  if (!is_new) return name;
  for (const std::string& prefix : *collection.key_prefixes) {
    const std::string key = prefix.empty() ? code : prefix + integration::key_part(code);
    if (key.size() > limits::record_key_bytes_max) continue;
    const auto record = view.find_record(collection.name, key);
    if (!record || record->tombstone) continue;
    const std::string given = json::Raw{record->value.view()}[collection.field].text();
    if (name.empty()) name = given;
    // Two external systems can use the same code for different parties. The name is then ambiguous,
    // so none is returned.
    if (!given.empty() && given != name && &collection == collection_of("customer"))
      return name.erase();
  }
  return name;
}

void CodeNames::note(const record::StateReader& view, const json::Value& row) {
  if (row.is(json::Type::array))
    for (const json::Value& line : row.items()) note(view, line);
  if (!row.is(json::Type::object)) return;
  for (const auto& [field, value] : row.members()) {
    if (!value.is(json::Type::string)) {
      if (field == "lines" || field == "value") note(view, value);
    } else if (Collection* collection = collection_of(field)) {
      name_of(view, *collection, value.text());
    }
  }
}

json::Value CodeNames::beside_codes(const record::StateReader& view, const json::Value& row) {
  json::Value named = row;
  for (const auto& [field, value] : row.members())
    if (Collection* collection = collection_of(field))
      named.set(field + "_name", json::Value::string(name_of(view, *collection, value.text())));
  return named;
}

json::Value CodeNames::found() const {
  json::Value all = json::Value::object();
  bool has_any = false;
  for (const Collection& collection : collections_) {
    json::Object names;
    for (const auto& [code, name] : collection.names)
      if (!name.empty()) names.emplace_back(code, json::Value::string(name));
    std::ranges::sort(names, {}, [](const auto& one) { return std::string_view{one.first}; });
    has_any = has_any || !names.empty();
    all.set(collection.name, json::Value::object(std::move(names)));
  }
  return has_any ? all : json::Value{};
}

}  // namespace mainstay::answers
