// Purge marks record that a record was purged. A purge deletes a record that the external systems
// still have, so the hub must not import it again or export its deletion. The purge's commit also
// writes the mark hub-purged/<collection>/<key>. Every backup and region therefore has both the
// deletion and the mark, at the same revision, or neither. Marks never expire. The functions only
// read the view and return writes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

namespace hub {
inline constexpr const char* purged = "hub-purged";  // The first purge declares it.
}  // namespace hub

// Returns the write for the mark of a record with this value.
record::Action put_purge_mark(std::string_view collection, std::string_view key,
                              const json::Value& value);

// Returns whether this revision of the record was removed by a purge, or is the purge's own
// deletion.
bool is_purged_at(const record::StateReader& view, std::string_view collection,
                  std::string_view key, record::Revision revision);
// Returns the mark of a record that was purged and has not been written since.
std::optional<record::Record> purge_mark(const record::StateReader& view,
                                         std::string_view collection, std::string_view key);

// Returns whether an inbound update only repeats the purged record, because it is older or has the
// same content. Age is judged by the sequence, which is the external system's version of the
// record. `may_be_known` means that the message may have been read before. An update with an equal
// sequence then also counts as a repetition.
bool repeats_purged(const record::Record& mark, const MappedRecord& update, bool may_be_known);

}  // namespace mainstay::integration
