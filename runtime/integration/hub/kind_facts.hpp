// Describes the behavior of the built-in kinds of adapters. These properties are not in
// AdapterTraits, because released adapter libraries depend on that struct's layout. For any other
// kind, the predicates return false.
#pragma once

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// Returns whether reading changes nothing in the external system. An old position is then enough to
// read all changes since that position again. An ODBC poll with the setting `done` does not
// qualify, because it marks the rows that it has read.
inline bool only_polls(const AdapterDefinition& definition) {
  if (definition.kind != "odbc") return definition.kind == "http" || definition.kind == "tryton";
  const json::Array& polls = json::items_at(definition.settings, "poll");
  return std::none_of(polls.begin(), polls.end(),
                      [](const json::Value& poll) { return poll.find("done") != nullptr; });
}

// The [[settings.poll]] table of a message type, or null.
inline const json::Value* poll_of(const AdapterDefinition& definition, const std::string& type) {
  if (definition.kind != "odbc" && definition.kind != "http") return nullptr;
  for (const json::Value& poll : json::items_at(definition.settings, "poll"))
    if (text_of(poll, "type") == type) return &poll;
  return nullptr;
}

// Whether the adapter fetches only the pending rows of a type, and marks them as done.
inline bool marks_rows(const AdapterDefinition& definition, const std::string& type) {
  const json::Value* poll = poll_of(definition, type);
  return poll != nullptr && poll->find("done") != nullptr;
}

// Whether the adapter reads files. A message's ID is then only a file name, a row number or an EDI
// control number, which senders reuse.
inline bool reads_files(const AdapterDefinition& definition) {
  return definition.kind == "file" || definition.kind == "edi";
}

// Returns whether the adapter writes files of this type, and cannot see that one was collected.
// This is the case without the setting `done_directory`, which names the directory to which the
// receiver moves collected files.
inline bool loses_collected_files(const AdapterDefinition& definition, const std::string& type) {
  if (definition.kind != "file" && definition.kind != "edi") return false;
  for (const json::Value& out : json::items_at(definition.settings, "out"))
    if (text_of(out, "type") == type && out.find("done_directory") != nullptr)
      return text_of(out, "done_directory").empty();
  return text_of(definition.settings, "done_directory").empty();
}

// Whether a message of this type is gone from the external system once the hub has stored it.
inline bool consumes_messages(const AdapterDefinition& definition, const std::string& type) {
  if (definition.kind == "http") return poll_of(definition, type) == nullptr;
  return definition.kind == "postgres" && text_of(definition.settings, "consumed") == "delete";
}

// Whether the adapter detects that the external system already has an outbound operation with the
// same key but different content.
inline bool compares_content(const AdapterDefinition& definition) {
  const std::string& kind = definition.kind;
  return kind == "file" || kind == "edi" || kind == "odbc" || kind == "postgres";
}

}  // namespace mainstay::integration
