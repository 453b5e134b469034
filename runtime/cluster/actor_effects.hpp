// Finds the ledger entries and messages that one durable actor has made. Their IDs begin with a
// hash of its kind and key. The key itself could name a person, and no entry can be erased. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/state.hpp"

namespace mainstay::cluster {

// Twelve hexadecimal digits.
std::string effect_prefix(std::string_view kind, std::string_view key);

struct ActorEffect {
  // The ledger and the entry's ID, or the receiver's kind and key.
  std::string collection, key;
  std::string method;  // Only a message has one.
  record::Record version;
};

// Returns at most `most`, and none unless `kind` is a kind of actors. A message that was handled is
// found only within the retention window.
std::vector<ActorEffect> effects_of_actor(const record::StateReader& view, std::string_view kind,
                                          std::string_view key, std::size_t most);

}  // namespace mainstay::cluster
