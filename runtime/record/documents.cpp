// Implements the put, patch and remove actions on documents, and the checks of a collection's
// limits and schema. The functions are declared in actions.hpp.
//
// The actions stage their changes in the Draft, which holds a command's changes until they are
// committed. `before` is the record as it was before the command. A record is live if it exists and
// is not deleted. MUTANT(name) is false except in tests that inject the named bug.
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/actions.hpp"
#include "runtime/record/regions/region_apply.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::record {

namespace {

// Returns whether a written value must be parsed, for a schema check or for indexing.
bool needs_value(const OpenCollection& collection) {
  return collection.declaration()->schema != nullptr || !collection.row.indexes.empty();
}

Failure no_record(const Action& action) {
  return fail(Errc::not_found,
              "collection '" + action.collection + "' holds no record '" + action.key + "'");
}

// Checks a put or patched value against the collection's limits and schema, and stages it.
Result<ActionResult> write(Draft& draft, OpenCollection& collection, const Action& action,
                           const std::optional<Record>& before, Bytes value,
                           std::optional<json::Value> parsed) {
  const Declaration& declaration = *collection.declaration();
  TRY(check_size(declaration, value.size()));
  TRY(check_room(draft, collection, before));
  if (parsed) TRY(check_schema(declaration, *parsed, ""));
  return draft.stage(collection, action, before, std::move(value), std::move(parsed));
}

}  // namespace

Result<OpenCollection*> collection_for(Draft& draft, const Action& action, Kind kind) {
  const std::string& name = action.collection;
  if (name == system_collection::collections)
    return fail(Errc::forbidden, "declarations are written by declaring");
  OpenCollection& collection = draft.context().collections.find(name);
  if (collection.declaration() == nullptr)
    return fail(Errc::not_found, "there is no collection '" + name +
                                     "'; declare it with PUT /v1/collections/" + name);
  // Some records of the system collections may be written only by commands that manage regions.
  if (name.starts_with('_')) TRY(check_not_region_row(action));
  if (collection.declaration()->kind == kind) return &collection;
  if (kind == Kind::document)
    return fail(Errc::conflict, "'" + name +
                                    "' is a ledger, whose entries are never changed; post a "
                                    "reversal");
  return fail(Errc::conflict, "'" + name + "' holds documents; entries are posted to a ledger");
}

Result<void> check_size(const Declaration& declaration, std::size_t bytes) {
  const std::uint64_t most = declaration.value_bytes_max == 0 ? limits::record_value_bytes_max
                                                              : declaration.value_bytes_max;
  if (bytes <= most) return {};
  return fail(Errc::too_large, "the value has " + std::to_string(bytes) +
                                   " bytes; this collection allows " + std::to_string(most));
}

// Checks the limit on the number of records, including the records that this command has already
// staged. Replacing a live record needs no room, and a limit of 0 means no limit.
Result<void> check_room(Draft& draft, const OpenCollection& collection,
                        const std::optional<Record>& before) {
  const std::uint64_t most = collection.declaration()->records_max;
  if (most == 0 || is_live(before) || !collection.has_row) return {};
  const auto live = static_cast<std::int64_t>(collection.row.live) + draft.staged_live(collection);
  if (live < static_cast<std::int64_t>(most)) return {};
  return fail(Errc::conflict,
              "the collection is full: it may hold " + std::to_string(most) + " records");
}

// `under` is the JSON pointer of `value` within the record, for the error message.
Result<void> check_schema(const Declaration& declaration, const json::Value& value,
                          std::string_view under) {
  if (declaration.schema == nullptr || MUTANT(schema_ignored)) return {};
  const auto violation = declaration.schema->check(value);
  if (!violation) return {};
  return fail(Errc::invalid_argument,
              "at '" + std::string{under} + violation->pointer + "': " + violation->message);
}

Result<ActionResult> put_document(Draft& draft, const Action& action) {
  TRY_ASSIGN(OpenCollection* const collection, collection_for(draft, action, Kind::document));
  const auto& before = draft.found(action.collection, action.key);
  std::optional<json::Value> parsed;
  if (needs_value(*collection)) {
    TRY_ASSIGN(parsed, json::parse(action.value.view()));
  }
  return write(draft, *collection, action, before, action.value, std::move(parsed));
}

Result<ActionResult> patch_document(Draft& draft, const Action& action) {
  TRY_ASSIGN(OpenCollection* const collection, collection_for(draft, action, Kind::document));
  const auto& before = draft.found(action.collection, action.key);
  if (!is_live(before)) return no_record(action);
  TRY_ASSIGN(const json::Value patch, json::parse(action.value.view()));
  const json::Value* old = draft.found_value(action.collection, action.key);
  if (old == nullptr) return fail(Errc::invalid_argument, "the record's value is not JSON");
  json::Value value = *old;
  json::merge(value, patch);
  Bytes text{json::to_text(value)};
  // The patched value counts against the limit on the bytes that one command may process.
  draft.charge(text.size());
  if (MUTANT(patch_escapes_schema))
    return write(draft, *collection, action, before, std::move(text), std::nullopt);
  return write(draft, *collection, action, before, std::move(text), std::move(value));
}

Result<ActionResult> remove_document(Draft& draft, const Action& action) {
  TRY_ASSIGN(OpenCollection* const collection, collection_for(draft, action, Kind::document));
  const auto& before = draft.found(action.collection, action.key);
  if (!is_live(before)) return no_record(action);
  draft.stage_removal(*collection, action, *before);
  // The result has the deletion's version number and the flags `created` and `changed`.
  return ActionResult{version_after(draft.context(), action.collection, before), false, true};
}

}  // namespace mainstay::record
