// Recognizes duplicate messages after their inbox rows have expired. A source can deliver a message
// again years later, so the hub keeps a digest of each one, which is a small row whose key consists
// of hashes. The rows are in `hub-states`:
//
//   %read/<adapter>/<hashes>   the digest of one message
//   %file/<adapter>/<name>     an archived file that an earlier release has read
//   <adapter>/%memory          the struct Memory below
//
// Releases before 0.7.0 keep no digests. They ignore the first two kinds of rows, but delete the
// third as expired, so its absence shows that such a release has run. The functions only read the
// view and return writes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

struct Incoming;

// Returns the writes for an expired row of `hub-inbox`, `hub-states` or `hub-removals`. An inbox
// row is replaced by its digest.
std::vector<record::Action> expire_row(const char* collection, std::string_view key,
                                       const json::Value& row);

enum class Recall : std::uint8_t {
  unknown,
  duplicate,
  // The message was read before, but only its content identifies it. The sender may therefore
  // really have returned to that earlier content.
  recurring,
};
// Looks a message up in the digests. `message.hash` must be set.
Recall recall(const record::StateReader& view, const InboxRow& message, const Incoming& incoming,
              const SourceDefinition& source);

// Whether the message has a dead letter that is open or discarded.
bool has_unresolved_letter(const record::StateReader& view, const InboxRow& message);

// Returns whether the message's version is only a hash of its content.
bool has_hash_version(const InboxRow& message);

// Looks a message up in the inbox, like remembered(), but also counts a digest or a dead letter as
// proof that the message was received.
Remembered remembered_ever(const record::StateReader& view, const AdapterDefinition& definition,
                           const RawMessage& message);

record::Action put_read_file(const std::string& adapter, const std::string& name);
bool is_read_file(const record::StateReader& view, const std::string& adapter,
                  const std::string& name);

// Describes how complete the hub's record of an adapter's past messages is.
struct Memory {
  bool has_gaps = false;  // An earlier release has expired messages without keeping digests.
  // Whether the "%file" rows have been written for the files that were already in the archive.
  bool knows_archive = false;
  bool is_reset = false;  // The source is catching up from a position that an operator set.

  bool operator==(const Memory&) const = default;
};
Memory memory_of(const record::StateReader& view, const std::string& adapter);
// Returns whether the `Memory` row exists. It is written at the latest when an inbox row expires.
bool has_memory(const record::StateReader& view, const std::string& adapter);
// Returns the write that stores `memory`, or no writes if the row is up to date.
std::vector<record::Action> save_memory(const record::StateReader& view, const std::string& adapter,
                                        const Memory& memory);

// Returns the age limit for reading archived files again after a restore. The saved read position
// already covers older files. The limit is the age of that position, adjusted by a wide safety
// margin.
Millis age_of_read_files(const record::StateReader& view, const AdapterDefinition& definition,
                         WallTime now);

}  // namespace mainstay::integration
