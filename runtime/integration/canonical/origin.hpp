// Reads and writes the field `origin` of a record. It names the system and message that last wrote
// the record, and holds a sequence value that orders the record's versions. The field is metadata,
// and is not part of the record's content. All functions are pure.
#pragma once

#include <string>

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

inline constexpr const char* origin_member = "origin";

// Returns the sequence value that the sender gave to the stored version, or "" if there is none.
std::string sequence_of(const json::Value& stored);

// The contents of the field `origin`.
struct Origin {
  std::string system, id, version, sequence, mapping;
};
// Writes `origin` into the record. If the record already names a system, that name is kept.
void set_origin(json::Value& record, const Origin& origin);

// Returns the record's content as canonical text, so that equal contents give equal strings.
std::string without_origin(json::Value value);

// Returns whether the incoming record is older than the stored one. The sequence values decide. If
// they are equal or missing, the order of the statuses decides.
bool is_stale(const MappedRecord& mapped, const json::Value& stored);

// Returns whether the incoming record has a newer sequence than the stored one. That sequence must
// be stored even if the content is unchanged, because an older version may still arrive.
bool moves_on(const MappedRecord& mapped, const json::Value& stored);

}  // namespace mainstay::integration
