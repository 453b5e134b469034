// Keeps a late message from recreating a record that an external system has deleted. The row
// hub-removals/<collection>/<key> stores the deletion's sequence value, which is the sender's
// counter or timestamp that orders the record's versions. The row expires after the source's
// setting `inbox_kept`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::integration {

// Returns whether `mapped` is older than the deletion of its record. It compares the sequence with
// the row in `hub-removals`, and with the record's last version if the history still has it. The
// latter also covers deletions by clients.
bool is_older_than_removal(const record::StateReader& view, const MappedRecord& mapped);

// Returns the write that records a deletion in `hub-removals`. `stored` is the record being
// deleted, if it exists. Returns nothing if neither `mapped` nor `stored` has a sequence value.
std::optional<record::Action> note_removal(const std::string& adapter, const MappedRecord& mapped,
                                           const std::optional<json::Value>& stored,
                                           const std::string& now);

}  // namespace mainstay::integration
