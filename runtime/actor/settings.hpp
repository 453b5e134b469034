// The table [settings] in the definition of a kind of actors. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::actor {

struct FollowRule {
  std::string collection;
  std::string key;  // A JSON pointer to the actor's key. If it is empty, the record's key is used.
  std::string method;
  std::string deleted;  // The method for deletions, which are ignored if it is empty.
};

inline std::string id_of(const FollowRule& rule) {
  return rule.collection + " " + rule.method + " " + rule.key;
}

struct Settings {
  std::vector<std::string> program;
  std::vector<FollowRule> follow;
  Millis turn_within{2'000};
  // The limit counts each thread's whole stack, which usually has 8 MiB.
  std::uint64_t memory_bytes = std::uint64_t{1} << 30;
  json::Value values = json::Value::object();  // The program's own settings.
};

// Errors: invalid_argument, naming the setting.
Result<Settings> parse_settings(const json::Value& table);

}  // namespace mainstay::actor
