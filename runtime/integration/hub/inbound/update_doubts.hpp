// Checks the plausibility of an incoming update against the stored records, which its mapping
// cannot read. A failed check yields a "doubt", which is the reason for a dead letter, or a notice,
// which informs an operator without blocking anything. The functions only read the view.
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

// EDI partners send documents again under new control numbers, so a later arrival does not prove a
// return to an earlier status. Returns why such an update is held, or "".
std::string doubt_of_status(const RecordUpdate& update, const Contract& contract);
// Returns why a line of an order change conflicts with the stored lines, or "". A mapping states
// the kind of line change in `extension.new_quantity` and `extension.added`.
std::string doubt_of_lines(const RecordUpdate& update);
// An EDI partner first sends an original order and then changes to it. Returns why this update, if
// it repeats the original, would undo later messages, or "". `mapping` is the name of the update's
// mapping.
std::string doubt_of_original(const RecordUpdate& update, const std::string& mapping);
// Returns one notice for each kind of EDI segment that the mapping has ignored inside a repeating
// group, such as the order lines.
std::vector<Notice> notices_of_unmapped(const RawMessage& message, const Mapped& mapped);
// Returns the notices for the operator about an update that is applied. A notice with an empty
// detail withdraws an earlier one.
std::vector<Notice> notices_of_update(const RecordUpdate& update);
// Detects a sender that repeats its earlier content after a client has edited the record. In that
// case, it returns the stored record, and otherwise nothing. The result has the hash of the
// sender's content in `origin.hash`, so that the content is still recognized after the history has
// expired.
std::optional<json::Value> edited_since_same_content(const RecordUpdate& update);

}  // namespace mainstay::integration
