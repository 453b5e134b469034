#include "runtime/integration/hub/name_clashes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/log.hpp"
#include "runtime/integration/canonical/collections.hpp"
#include "runtime/record/declaration.hpp"

namespace mainstay::integration {

namespace {

// Returns a field that the first schema requires and the second forbids, or "".
std::string contested_field(const json::Value& requiring, const json::Value& forbidding) {
  const json::Value* additional = forbidding.find("additionalProperties");
  if (additional == nullptr || *additional != json::Value::boolean(false) ||
      forbidding.find("patternProperties") != nullptr)
    return {};
  const json::Value* allowed = forbidding.find("properties");
  for (const json::Value& field : items_at(requiring, "required"))
    if (allowed == nullptr || allowed->find(field.text()) == nullptr) return field.text();
  return {};
}

// Returns the reason why the stored collection cannot hold canonical records, or "".
std::string clash_of(const record::Declaration& stored, const record::Declaration& standard) {
  if (stored.kind != standard.kind) return fmt::format("its kind is '{}'", to_string(stored.kind));
  if (stored.ledger &&
      !std::ranges::is_permutation(stored.ledger->dimensions, standard.ledger->dimensions))
    return "it has other dimensions";
  if (!stored.schema) return {};
  const json::Value &theirs = stored.schema->source(), &ours = standard.schema->source();
  // An operator has extended the standard schema.
  if (text_of(theirs, "$id") == text_of(ours, "$id")) return {};
  if (const std::string field = contested_field(theirs, ours); !field.empty())
    return fmt::format("its schema requires the field '{}'", field);
  if (const std::string field = contested_field(ours, theirs); !field.empty())
    return fmt::format("its schema forbids the field '{}'", field);
  return {};
}

bool writes_into(const AdapterDefinition& adapter, const std::string& collection) {
  return adapter.source && std::ranges::any_of(adapter.source->types, [&](const auto& type) {
           return std::ranges::binary_search(type.second->collections(), collection);
         });
}

void warn_of_missing_indexes(const std::string& name, const record::Declaration& stored,
                             const record::Declaration& standard) {
  for (const record::IndexDeclaration& index : standard.indexes)
    if (std::ranges::count(stored.indexes, index) == 0)
      log_warn("adapter",
               "the collection '{}' lacks the standard index '{}' on {}, which can slow down "
               "adapters and traces. Add it with `mainstay collection patch`",
               name, index.name, index.pointer);
}

DefinitionsPtr without_clashing(const DefinitionsPtr& given, const record::StateReader& view) {
  auto checked = std::make_shared<Definitions>(*given);
  for (const DeclaredCollection& canonical : canonical_collections()) {
    auto writers = given->usable;
    std::erase_if(writers, [&](const auto& one) { return !writes_into(*one, canonical.name); });
    const auto row = view.find_record(record::system_collection::collections, canonical.name);
    if (writers.empty() || !row || row->tombstone) continue;
    const record::Declaration stored = record::parse_declaration(row->value.view()).value();
    const record::Declaration standard = record::parse_declaration(canonical.declaration).value();
    const std::string clash = clash_of(stored, standard);
    if (clash.empty()) {
      // No adapter needs the ledger's indexes, and the leader adds them by itself.
      if (!standard.ledger) warn_of_missing_indexes(canonical.name, stored, standard);
      continue;
    }
    const std::string error = fmt::format(
        "the collection '{}' cannot hold the canonical records of that name, because {}. Change "
        "its declaration, or let the adapter's mappings write to another collection",
        canonical.name, clash);
    for (const auto& adapter : writers) {
      log_warn("adapter", "{} cannot run: {}", adapter->name, error);
      checked->mistakes.emplace(adapter->name, error);
      std::erase(checked->usable, adapter);
    }
  }
  return checked->usable == given->usable ? given : checked;
}

std::vector<record::Revision> canonical_revisions(const record::StateReader& view) {
  std::vector<record::Revision> revisions;
  for (const DeclaredCollection& canonical : canonical_collections())
    revisions.push_back(
        view.find_collection(canonical.name).value_or(record::Collection{}).declared);
  return revisions;
}

}  // namespace

// The result is cached until the definitions or the declaration of a canonical collection change.
DefinitionsProvider with_name_clashes(DefinitionsProvider definitions, RecordsProvider records) {
  struct Known {
    DefinitionsPtr given, checked;
    std::vector<record::Revision> revisions;
  };
  return [definitions = std::move(definitions), records = std::move(records),
          known = std::make_shared<Known>()]() -> DefinitionsPtr {
    DefinitionsPtr given = definitions();
    if (given->usable.empty()) return given;
    const auto view = records();
    if (!view) return known->checked ? known->checked : given;
    auto revisions = canonical_revisions(**view);
    if (given != known->given || revisions != known->revisions)
      *known = {given, without_clashing(given, **view), std::move(revisions)};
    return known->checked;
  };
}

}  // namespace mainstay::integration
