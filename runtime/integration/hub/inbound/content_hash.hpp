// Lets a record remember what its sender said, in the field `origin.hash`. The hub can then tell a
// person's edit from the sender's data without the record's history. All functions are pure.
//
// The field holds the hash of the content that the last message wrote. The message's own statement
// can differ from that content, for example if it was merged. Its hash then follows after a colon.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

// Returns the hash of a record without its origin and without the fields that the hub can derive.
std::string content_hash(std::string_view collection, const json::Value& record);

// Sets `origin.hash` in the record that `mapped` is about to write. The record must have an origin.
void set_content_hash(const MappedRecord& mapped, json::Value& record);

// Returns whether the content differs from what the last message wrote. Returns nothing if the
// record has no hash.
std::optional<bool> is_edited(std::string_view collection, const json::Value& stored);

// Returns whether `mapped` states exactly what the message that last wrote the record stated.
bool repeats_statement(const MappedRecord& mapped, const json::Value& stored);

}  // namespace mainstay::integration
