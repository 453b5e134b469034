// Implements the actions that declare and delete collections. The functions are declared in
// actions.hpp.
//
// A collection is stored in two parts. Its declaration is a JSON record in the system collection
// `_collections`, with the collection's name as the key. Its row holds the ID, the index states and
// the number of records (`live`). Both actions stage changes to both parts in the Draft, which
// holds a command's changes until they are committed.
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/actions.hpp"
#include "runtime/record/declaration_change.hpp"
#include "runtime/record/indexing.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/region_apply.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::record {

namespace {

// Returns the collection's declaration after the action, by the rules of the cluster version.
Result<Declaration> declaration_after(Draft& draft, const Action& action) {
  const ClusterVersion version = draft.context().options.version;
  if (version < declaration_change_version) return parse_declaration(action.value.view());
  const auto& stored = draft.found(action.collection, action.key);
  const bool keeps_settings = (version >= kept_settings_version || MUTANT(settings_kept_early)) &&
                              !MUTANT(omitted_settings_dropped);
  if (!keeps_settings || is_internal(action.key))
    return replaced_declaration(stored, action.value.view());
  return changed_declaration(stored, action.value.view());
}

}  // namespace

Result<void> stage_declaration(Draft& draft, OpenCollection& collection, Declaration declaration) {
  Draft::StagedCollection change;
  change.collection = &collection;
  change.row = collection.row;
  change.is_new = !collection.has_row;
  if (change.is_new) change.row.id = draft.context().counters.next_collection;
  TRY(redeclare_indexes(change.row, collection.declaration(), declaration));
  change.declaration = std::make_shared<const Declaration>(std::move(declaration));
  draft.stage_collection(std::move(change));
  return {};
}

Result<ActionResult> declare(Draft& draft, const Action& action) {
  const std::string& name = action.key;
  if (name.starts_with('_'))
    return fail(Errc::invalid_argument, "collections whose names start with '_' are the system's");
  if (action.value.size() > limits::declaration_bytes_max)
    return fail(Errc::too_large, "a declaration has at most " +
                                     std::to_string(limits::declaration_bytes_max) + " bytes");
  ApplyContext& context = draft.context();
  TRY_ASSIGN(Declaration declaration, declaration_after(draft, action));
  Bytes text{to_json(declaration)};
  const auto& before = draft.found(action.collection, name);
  OpenCollection& collection = context.collections.find(name);
  // An identical declaration changes nothing. The two `false` values are the result's flags
  // `created` and `changed`.
  if (collection.has_row && is_live(before) && before->value == text)
    return ActionResult{before->version, false, false};
  // In a pair of regions, only the primary region may declare a replicated collection.
  TRY(check_may_declare(context, collection, &declaration));
  if (collection.has_row && collection.row.live > 0)
    TRY(check_change(*collection.declaration(), declaration));
  if (!collection.has_row && context.declarations.count() >= limits::collections_max)
    return fail(Errc::conflict, "there are " + std::to_string(limits::collections_max) +
                                    " collections, and no more are allowed");
  TRY(stage_declaration(draft, collection, std::move(declaration)));
  OpenCollection& declarations_collection =
      context.collections.find(system_collection::collections);
  return draft.stage(declarations_collection, action, before, std::move(text), std::nullopt);
}

Result<ActionResult> undeclare(Draft& draft, const Action& action) {
  ApplyContext& context = draft.context();
  OpenCollection& collection = context.collections.find(action.key);
  const auto& before = draft.found(action.collection, action.key);
  if (!collection.has_row || !is_live(before))
    return fail(Errc::not_found, "there is no collection '" + action.key + "'");
  TRY(check_may_declare(context, collection, nullptr));
  // A ledger with entries gets its own error message, but only from `declaration_change_version`
  // on. In earlier cluster versions, the text of a rejection is part of the state hash that
  // replicas compare, so they must keep using the general message below.
  if (collection.row.live > 0 && collection.declaration()->ledger &&
      context.options.version >= declaration_change_version)
    return fail(Errc::conflict,
                "the ledger '" + action.key +
                    "' cannot be deleted, because it has entries and entries are permanent");
  // MUTANT(name) is false except in tests that inject the named bug.
  if (collection.row.live > 0 && !MUTANT(undeclared_with_records))
    return fail(Errc::conflict, "'" + action.key + "' holds " +
                                    std::to_string(collection.row.live) +
                                    " records; delete them first");
  // A change without a declaration deletes the collection.
  Draft::StagedCollection change;
  change.collection = &collection;
  draft.stage_collection(std::move(change));
  OpenCollection& declarations_collection =
      context.collections.find(system_collection::collections);
  draft.stage_removal(declarations_collection, action, *before);
  return ActionResult{version_after(context, action.collection, before), false, true};
}

}  // namespace mainstay::record
