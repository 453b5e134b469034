#include "runtime/record/declaration_change.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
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

// Applies a merge patch to the JSON of a declaration that has the field `indexes`.
void patch_settings(json::Value& settings, json::Value patch) {
  json::Value* indexes = patch.find("indexes");
  if (indexes != nullptr && indexes->is(json::Type::object))
    *indexes = patched_indexes(*settings.find("indexes"), *indexes);
  json::merge(settings, patch);
}

Result<Declaration> declaration_of_settings(const json::Value& settings) {
  TRY_ASSIGN(Declaration declaration, parse_declaration(json::to_text(settings)));
  if (to_json(declaration).size() > limits::declaration_bytes_max)
    return fail(Errc::too_large, "the patched declaration would exceed " +
                                     std::to_string(limits::declaration_bytes_max) + " bytes");
  return declaration;
}

// Returns the settings of an existing collection after the result of declaration_patch().
Result<json::Value> patched_settings(const std::optional<Record>& stored, std::string_view change) {
  TRY_ASSIGN(const json::Value given, json::parse(change));
  if (!stored || stored->tombstone)
    return fail(Errc::not_found, "the collection does not exist. Declare it before you patch it");
  TRY_ASSIGN(json::Value settings, json::parse(stored->value.view()));
  patch_settings(settings, *given.find("patch"));
  return settings;
}

// Checks that the declaration, apart from its removals, would be valid for a new collection.
Result<void> check_by_itself(const json::Value& given) {
  json::Value alone;
  json::merge(alone, given);
  if (const json::Value* schema = given.find("schema")) alone.set("schema", *schema);
  if (json::Value* indexes = alone.find("indexes"); indexes && indexes->is(json::Type::array))
    std::erase_if(indexes->items(), [](const json::Value& index) {
      return json::find(index, "name", json::Type::string) != nullptr &&
             json::find(index, "pointer", json::Type::null) != nullptr;
    });
  TRY(parse_declaration(json::to_text(alone)));
  return {};
}

// Returns the settings of a new or existing collection after a declaration.
Result<json::Value> declared_settings(const std::optional<Record>& stored,
                                      std::string_view change) {
  TRY_ASSIGN(json::Value given, json::parse(change));
  TRY(check_by_itself(given));
  TRY_ASSIGN(json::Value settings, json::parse(stored && !stored->tombstone ? stored->value.view()
                                                                            : R"({"indexes":[]})"));
  if (json::Value* indexes = given.find("indexes"); indexes && indexes->is(json::Type::array)) {
    json::Value pointers = json::Value::object();
    for (const json::Value& index : indexes->items())
      pointers.set(text_of(index, "name"), *index.find("pointer"));
    *indexes = std::move(pointers);
  }
  // A declaration that is valid by itself names a kind without ledger settings only for documents.
  if (given.find("kind") != nullptr && given.find("ledger") == nullptr) settings.erase("ledger");
  patch_settings(settings, given);
  // Merging two schemas would give one that nobody has written, and would lose the nulls in it.
  if (const json::Value* schema = given.find("schema")) settings.set("schema", *schema);
  return settings;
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
  TRY_ASSIGN(json::Value settings, is_declaration_patch(change)
                                       ? patched_settings(stored, change)
                                       : declared_settings(stored, change));
  if (settings.is(json::Type::object) && settings.find("conflict") == nullptr)
    settings.set("conflict", json::Value::string(std::string{to_string(ConflictRule::keep_both)}));
  return declaration_of_settings(settings);
}

Result<Declaration> replaced_declaration(const std::optional<Record>& stored,
                                         std::string_view change) {
  if (is_declaration_patch(change)) {
    TRY_ASSIGN(const json::Value settings, patched_settings(stored, change));
    return declaration_of_settings(settings);
  }
  TRY_ASSIGN(const json::Value given, json::parse(change));
  TRY_ASSIGN(Declaration declaration, parse_declaration(change));
  if (!stored || stored->tombstone) return declaration;
  TRY_ASSIGN(const Declaration before, parse_declaration(stored->value.view()));
  if (json::find(given, "/retention/history_hours") == nullptr)
    declaration.history_ms = before.history_ms;
  if (given.find("conflict") == nullptr) declaration.conflict = before.conflict;
  return declaration;
}

}  // namespace mainstay::record
