// Adds the standard indexes to a ledger `stock_moves` that lacks them, such as one that an earlier
// release has declared. Without them, the stock and order queries scan the whole ledger.
#pragma once

#include <optional>

#include "runtime/record/state.hpp"

namespace mainstay::integration {

// Returns the command that adds the missing indexes, if there are any. It is an ordinary patch of
// the declaration, so the operator's settings and indexes stay.
// A ledger whose schema lacks the standard `$id` belongs to an application, and is left alone.
std::optional<record::Command> add_ledger_indexes(const record::StateReader& view);

}  // namespace mainstay::integration
