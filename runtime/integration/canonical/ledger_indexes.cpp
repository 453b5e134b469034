#include "runtime/integration/canonical/ledger_indexes.hpp"

#include <algorithm>
#include <string>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/mapping/declared_collections.hpp"
#include "runtime/record/declaration_change.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

std::optional<record::Command> add_ledger_indexes(const record::StateReader& view) {
  const std::string name = "stock_moves";
  const auto row = view.find_record(record::system_collection::collections, name);
  if (!row || row->tombstone) return std::nullopt;
  const auto& all = canonical_collections();
  const auto standard = record::parse_declaration(
      std::ranges::find(all, name, &DeclaredCollection::name)->declaration);
  const auto stored = record::parse_declaration(row->value.view());
  if (!stored || !stored->ledger || !stored->schema ||
      text_of(stored->schema->source(), "$id") != text_of(standard->schema->source(), "$id"))
    return std::nullopt;
  json::Value missing = json::Value::object();
  for (const record::IndexDeclaration& index : standard->indexes)
    if (std::ranges::count(stored->indexes, index.name, &record::IndexDeclaration::name) == 0)
      missing.set(index.name, json::string_value(index.pointer));
  if (missing.members().empty()) return std::nullopt;
  const std::string patch = record::declaration_patch(json::Value::object({{"indexes", missing}}));
  // The patch is invalid if the operator's own indexes leave no room.
  if (!record::changed_declaration(row, patch)) return std::nullopt;
  return record::declare_rows(name, patch);
}

}  // namespace mainstay::integration
