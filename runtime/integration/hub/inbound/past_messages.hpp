// What the hub remembers of messages after their inbox rows have expired. A source can offer a
// message again years later, so a digest of each one stays. The rows are in hub-states:
//
//   %read/<adapter>/<hashes>   a message
//   %file/<adapter>/<name>     an archived file that an earlier release has read
//   <adapter>/%memory          the Memory below
//
// Releases before 0.7.0 keep no digests. They leave the first two kinds of rows alone, but delete
// the third as expired, which shows that they have run. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

struct Incoming;

// The actions for an expired row of hub-inbox, hub-states or hub-removals.
std::vector<record::Action> expire_row(const char* collection, std::string_view key,
                                       const json::Value& row);

enum class Recall : std::uint8_t {
  unknown,
  duplicate,
  recurring,  // It was read, but its identity is only its content, which may be true again.
};
// REQUIRES: the message has its hash.
Recall recall(const record::StateReader& view, const InboxRow& message, const Incoming& incoming,
              const SourceDefinition& source);

// How a message that the inbox takes for new reuses the ID of the one that wrote a record.
enum class Reuse : std::uint8_t {
  none,
  version,  // Its version has come before with other content, and has left the inbox.
  topic,    // The record came from another topic, under another version.
};
Reuse reuse_of(const record::StateReader& view, const InboxRow& message, const MappedRecord& mapped,
               const std::string& stored_version, const SourceDefinition& source);

// Whether the message has a dead letter that is open or discarded.
bool has_unresolved_letter(const record::StateReader& view, const InboxRow& message);

// Whether the message has no other version than a hash of its content.
bool has_hash_version(const InboxRow& message);

// As remembered(), but a digest or a dead letter also counts as having received the message.
Remembered remembered_ever(const record::StateReader& view, const AdapterDefinition& definition,
                           const RawMessage& message);

record::Action put_read_file(const std::string& adapter, const std::string& name);
bool is_read_file(const record::StateReader& view, const std::string& adapter,
                  const std::string& name);

struct Memory {
  bool has_gaps = false;       // An earlier release has forgotten messages.
  bool knows_archive = false;  // The files that it has certainly read have their rows.
  bool is_reset = false;       // The source is catching up from a position that an operator set.

  bool operator==(const Memory&) const = default;
};
Memory memory_of(const record::StateReader& view, const std::string& adapter);
// Returns nothing if the row already says so.
std::vector<record::Action> save_memory(const record::StateReader& view, const std::string& adapter,
                                        const Memory& memory);

// An archived file of this age was read before the stored position, with a wide margin.
Millis age_of_read_files(const record::StateReader& view, const AdapterDefinition& definition,
                         WallTime now);

}  // namespace mainstay::integration
