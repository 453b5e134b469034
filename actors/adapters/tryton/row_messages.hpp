// Converts Tryton rows to hub messages, and builds the parts that all row searches share. This code
// does no I/O.
#pragma once

#include <string>

#include "actors/adapters/tryton/models.hpp"
#include "actors/adapters/tryton/values.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::tryton {

json::Object everything();  // Returns a Tryton context that makes a call include archived rows.
// Restricts the search filter `domain` to the model's configured states, if it has any.
void add_states(const ReadModel& model, json::Value& domain);

// Builds the message for a row, and appends a checksum of the content to its version. The hub
// requires that messages with the same version have the same content. The row's own version cannot
// ensure that, because a document also contains data from other rows, such as the customer's name.
integration::RawMessage document_message(const ReadModel& model, Id id, const std::string& version,
                                         const json::Value& document);
integration::RawMessage deletion_message(const ReadModel& model, Id id);

}  // namespace mainstay::adapters::tryton
