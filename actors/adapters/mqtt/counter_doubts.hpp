// Handles the counter totals that the adapter cannot know.
//
// A counter that falls may have been reset or corrected. Until the setting `falls` says which, each
// message of that machine carries the totals for both meanings, and the hub holds it. Other unknown
// totals become dead letters. The functions have no side effects.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/mqtt/mqtt_settings.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::mqtt {

// The type of a message whose only purpose is to become a dead letter. Its body is the reason.
inline constexpr std::string_view doubt_type = "counter_doubt";
// Returns such a message. The hub drops further ones with the same ID as duplicates.
integration::RawMessage doubt_message(std::string id, std::string reason);

// The field of a message or a saved series that has its counterpart for the meaning "reset". The
// other fields assume a correction.
inline constexpr const char* if_reset_field = "if_reset";

// Returns the name of a rule, such as "production" or, for the second rule of that type,
// "production#2".
std::string name_of_rule(const std::vector<CounterRule>& rules, std::size_t number);

// Adds the totals of `if_reset` to the message, which the named rule has produced.
void add_second_meaning(integration::RawMessage& message, const integration::RawMessage& if_reset,
                        const std::string& rule_name);
// Returns the missing fact if the message has two meanings, and its rule declares neither.
std::optional<integration::MissingFact> missing_meaning(const std::vector<CounterRule>& rules,
                                                        const integration::RawMessage& message);
// Returns the document with the declared meaning. A document with one meaning stays as it is.
json::Value with_declared_meaning(const std::vector<CounterRule>& rules, json::Value document);

}  // namespace mainstay::adapters::mqtt
