// Shrinks the rows of old outbound operations. Such a row prevents a second delivery, so it is
// never deleted. Instead, its document is replaced by a digest. If its source record cannot change
// any more, because it is a ledger entry or was purged, the fields that traces use are dropped too.
//
// A shrunk row names its source collection in "source.in" instead of "source.collection". This
// hides the row from release 0.6, whose reconciliation repair would send it again with an empty
// document. The functions only read the view and return writes.
#pragma once

#include <optional>
#include <string>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

inline bool is_shrunk(const json::Value& row) {
  return row.find("document") == nullptr;
}
// Returns whether the row, shrunk or not, was created with this document.
bool has_document(const json::Value& row, const json::Value& document);
// Rebuilds the document of a shrunk row by mapping the current record. Returns nothing unless the
// result matches the document that was sent.
std::optional<json::Value> remade_document(const record::StateReader& view,
                                           const AdapterDefinition& definition,
                                           const json::Value& row);

// Returns an operation's row reduced in size. If `is_of_ledger` is set, the fields that traces use
// are dropped too.
json::Value shrunk_row(const record::StateReader& view, const json::Value& row, bool is_of_ledger);

// Returns the age at which an adapter's acknowledged operations are shrunk, or 0 for never. The age
// is stored in a row instead of the definition, so that both regions share it and an older release
// can still parse the definition.
std::chrono::seconds shrink_age(const record::StateReader& view, const std::string& adapter);
record::Action put_shrink_age(const std::string& adapter, std::chrono::seconds age);

// Returns a command that shrinks a batch of rows that are old enough. Advances `cursor`, and clears
// it after the last row.
record::Command shrink_some(const record::StateReader& view, const std::string& adapter,
                            WallTime now, std::string& cursor);

}  // namespace mainstay::integration
