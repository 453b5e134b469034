// Determines what wrote a version of a record: a client, a message from an external system, or the
// hub itself.
//
// A restore or a region take-over can lose the latest changes of the former cluster or region,
// which is called "lost" below. The hub then reads their messages again. It uses the author to
// distinguish such a replay from a fresh change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// A boolean field of an inbox row, which is the hub's stored entry for one received message. The
// field states whether the lost cluster or region had already read the message. It is absent if the
// source cannot determine that.
inline constexpr const char* read_again_member = "read_again";

struct RecordVersion {
  std::string collection;
  std::string key;
  record::Record record;

  json::Value value() const;  // Null for a deletion.
};

// Returns the newest version at or before `revision`, if the history still has it.
std::optional<RecordVersion> version_at(const record::StateReader& view,
                                        const std::string& collection, const std::string& key,
                                        record::Revision revision = UINT64_MAX);
std::optional<RecordVersion> version_before(const record::StateReader& view,
                                            const RecordVersion& version);

enum class Author : std::uint8_t {
  client,      // A client or a service. Also used if the commit is no longer in the change feed.
  derivation,  // The hub itself: only fields that it computes from other records have changed.
  message,     // A message that may or may not have been read before.
  // A message that the lost cluster or region had not read.
  new_message,
  // A message that the lost cluster or region had already read.
  recovered_message,
};
Author author_of(const record::StateReader& view, const RecordVersion& version);

}  // namespace mainstay::integration
