// What the hub knows about the built-in kinds of adapters. These facts are not in AdapterTraits,
// because released adapter libraries depend on its layout. For any other kind, they are false.
#pragma once

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

// Whether reading leaves no mark in the external system, so that an old position is enough to get
// everything that has changed since.
inline bool only_polls(const AdapterDefinition& definition) {
  if (definition.kind != "odbc") return definition.kind == "http" || definition.kind == "tryton";
  const json::Array& polls = json::items_at(definition.settings, "poll");
  return std::none_of(polls.begin(), polls.end(),
                      [](const json::Value& poll) { return poll.find("done") != nullptr; });
}

// Whether the adapter notices that the external system has other content under an operation's key.
inline bool compares_content(const AdapterDefinition& definition) {
  const std::string& kind = definition.kind;
  return kind == "file" || kind == "edi" || kind == "odbc" || kind == "postgres";
}

}  // namespace mainstay::integration
