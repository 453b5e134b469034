// Finds the ledger entries and messages that one durable actor has created. Their IDs begin with a
// hash of the actor's kind and key. The IDs do not contain the key itself, because it could
// identify a person, and ledger entries cannot be erased.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/state.hpp"

namespace mainstay::cluster {

// Returns the twelve hexadecimal digits that begin the ID of every ledger entry and message that
// this actor creates.
std::string effect_prefix(std::string_view kind, std::string_view key);

struct ActorEffect {
  // For a ledger entry, the ledger and the entry's ID. For a message, the receiver's kind and key.
  std::string collection, key;
  std::string method;  // Empty for a ledger entry.
  record::Record version;
};

// Returns the ledger entries that the actor has posted and the messages that it has sent, at most
// `most` in total. The result is empty if `kind` is not an actor kind. A message that was already
// handled is found only within the retention window.
std::vector<ActorEffect> effects_of_actor(const record::StateReader& view, std::string_view kind,
                                          std::string_view key, std::size_t most);

}  // namespace mainstay::cluster
