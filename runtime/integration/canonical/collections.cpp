#include "runtime/integration/canonical/collections.hpp"

#include "runtime/integration/canonical/violation.hpp"
#include "runtime/integration/mapping/column_table.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/entry_wording.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::integration {

namespace {

using Operation = MappedRecord::Operation;

std::optional<std::string> violation_of(const record::Declaration& declaration,
                                        const json::Value& value, const std::string& path) {
  if (declaration.schema == nullptr) return std::nullopt;
  return explain_violation(*declaration.schema, value, path);
}

}  // namespace

std::optional<std::string> canonical_violation(const MappedRecord& record) {
  const record::Declaration* declaration = canonical_declaration(record.collection);
  const bool whole = record.operation == Operation::put || record.operation == Operation::post;
  if (declaration == nullptr) return std::nullopt;
  if (!declaration->ledger) {
    if (!whole) return std::nullopt;
    return violation_of(*declaration, record.value, "");
  }
  // A ledger is an append-only collection of entries. Its schema applies to an entry's field
  // `data`.
  if (record.operation != Operation::post)
    return record.collection + " is a ledger, so the mapping must use the operation \"post\"";
  const auto entry =
      record::parse_entry(*declaration->ledger, record.key, json::to_text(record.value));
  if (!entry) return record::worded_as_rule(entry.error().message);
  const json::Value* data = record.value.find("data");
  if (data == nullptr) return std::nullopt;
  return violation_of(*declaration, *data, "/data");
}

}  // namespace mainstay::integration
