// The parsed [settings] table in the definition of a durable actor kind.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::actor {

// A rule that calls `method` of an actor whenever a record in `collection` changes.
struct FollowRule {
  std::string collection;
  // A JSON pointer to the field that holds the actor's key. If it is empty, the record's key is
  // used.
  std::string key;
  std::string method;
  std::string deleted;  // The method to call for a deletion. If it is empty, deletions are ignored.
};

// Returns the ID under which the rule's progress is stored. It does not include `deleted`.
inline std::string id_of(const FollowRule& rule) {
  return rule.collection + " " + rule.method + " " + rule.key;
}

struct Settings {
  std::vector<std::string> program;
  std::vector<FollowRule> follow;
  Millis turn_within{2'000};
  // The worker's memory limit. It counts the entire stack of each thread, which is usually 8 MiB.
  std::uint64_t memory_bytes = std::uint64_t{1} << 30;
  json::Value values = json::Value::object();  // The program's own settings.
};

// Errors: invalid_argument, with a message that names the setting.
Result<Settings> parse_settings(const json::Value& table);

}  // namespace mainstay::actor
