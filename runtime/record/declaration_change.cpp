#include "runtime/record/declaration_change.hpp"

#include "runtime/base/limits.hpp"

namespace mainstay::record {

namespace {

// Applies an object of index names and pointers to the stored array of indexes. The array is
// converted to such an object, merged with the patch and converted back.
json::Value patched_indexes(const json::Value& indexes, const json::Value& patch) {
  json::Value pointers = json::Value::object();
  for (const json::Value& index : indexes.items())
    pointers.set(text_of(index, "name"), *index.find("pointer"));
  json::merge(pointers, patch);
  json::Array list;
  for (const auto& [name, pointer] : pointers.members())
    list.push_back(
        json::Value::object({{"name", json::Value::string(name)}, {"pointer", pointer}}));
  return json::Value::array(std::move(list));
}

Result<Declaration> patched_declaration(const Record& stored, json::Value patch) {
  TRY_ASSIGN(json::Value value, json::parse(stored.value.view()));
  json::Value* indexes = patch.find("indexes");
  if (indexes != nullptr && indexes->is(json::Type::object))
    *indexes = patched_indexes(*value.find("indexes"), *indexes);
  json::merge(value, patch);
  TRY_ASSIGN(Declaration declaration, parse_declaration(json::to_text(value)));
  if (to_json(declaration).size() > limits::declaration_bytes_max)
    return fail(Errc::too_large, "the patched declaration would exceed " +
                                     std::to_string(limits::declaration_bytes_max) + " bytes");
  return declaration;
}

}  // namespace

std::string declaration_patch(json::Value patch) {
  return json::to_text(json::Value::object({{"patch", std::move(patch)}}));
}

bool is_declaration_patch(std::string_view change) {
  return change.starts_with(R"({"patch":)");
}

Result<Declaration> changed_declaration(const std::optional<Record>& stored,
                                        std::string_view change) {
  const bool exists = stored && !stored->tombstone;
  TRY_ASSIGN(const json::Value given, json::parse(change));
  if (is_declaration_patch(change)) {
    if (!exists)
      return fail(Errc::not_found, "the collection does not exist. Declare it before you patch it");
    return patched_declaration(*stored, *given.find("patch"));
  }
  TRY_ASSIGN(Declaration declaration, parse_declaration(change));
  if (!exists) return declaration;
  TRY_ASSIGN(const Declaration before, parse_declaration(stored->value.view()));
  if (json::find(given, history_pointer) == nullptr) declaration.history_ms = before.history_ms;
  if (json::find(given, conflict_pointer) == nullptr) declaration.conflict = before.conflict;
  return declaration;
}

}  // namespace mainstay::record
