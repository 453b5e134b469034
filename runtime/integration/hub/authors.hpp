// Who wrote a version of a record. After a restore or a take-over, this tells a new change from the
// repetition of a lost one. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Set in an inbox row if the source knows whether a lost cluster or region had read the message.
inline constexpr const char* read_again_member = "read_again";

struct RecordVersion {
  std::string collection;
  std::string key;
  record::Record record;

  json::Value value() const;  // Null for a deletion.
};

// The newest version up to a revision, if the history still has it.
std::optional<RecordVersion> version_at(const record::StateReader& view,
                                        const std::string& collection, const std::string& key,
                                        record::Revision revision = UINT64_MAX);
std::optional<RecordVersion> version_before(const record::StateReader& view,
                                            const RecordVersion& version);

enum class Author : std::uint8_t {
  client,      // Also a service, or anybody whose commit has left the change feed.
  derivation,  // Only derived fields have changed.
  message,     // It may or may not have been read before.
  new_message,
  recovered_message,
};
Author author_of(const record::StateReader& view, const RecordVersion& version);

}  // namespace mainstay::integration
