// Compares a new message with the stored records, which its mapping cannot see. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

using RecordNames = std::set<std::pair<std::string, std::string>>;  // Collections and keys.

struct RecordUpdate {
  const record::StateReader& view;
  const AdapterDefinition& definition;
  const std::string& message_id;
  const MappedRecord& mapped;
  const json::Value& stored;  // Null for a new record.
};

// Why the update may belong to another document than the stored one, or "". A replay overrides it.
std::string doubt_of_identity(const RecordUpdate& update);
// Whether both describe the same test of the same lot, and the update has the higher sequence.
bool is_later_result(const MappedRecord& mapped, const json::Value& stored);
// Why a line of an order change does not fit the stored lines, or "". A mapping states the meaning
// of a line in `extension.new_quantity` and `extension.added`.
std::string doubt_of_lines(const RecordUpdate& update);
// Why an original EDI order would undo later messages, or "". `mapping` is the name of its mapping.
std::string doubt_of_original(const RecordUpdate& update, const std::string& mapping);
// One notice for each kind of segment in a loop that the mapping of an EDI message has not read.
std::vector<Notice> notices_of_unmapped(const RawMessage& message, const Mapped& mapped);
// What people should know about an update that is applied.
std::vector<Notice> notices_of_update(const RecordUpdate& update);
// A ship notice becomes one receipt for each order, so its replacement can leave some behind.
Notice notice_of_left_receipts(const record::StateReader& view, const std::string& system,
                               const std::string& number, const RecordNames& written);
// The notice for a counter reading that is newer than the stored one, but far lower.
std::optional<Notice> notice_of_skipped_count(const RecordUpdate& update);
// If the update only repeats what the sender said before a client edited the record, returns the
// stored record. Its `origin.hash` then remembers that content for longer than the history does.
std::optional<json::Value> edited_since_same_content(const RecordUpdate& update);

}  // namespace mainstay::integration
