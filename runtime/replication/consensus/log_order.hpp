// Checks that entries read from a file form a valid part of a log.
#pragma once

#include <span>

#include "runtime/base/result.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::consensus {

// Fails with `corrupt` unless the entries have consecutive indexes after `before`, and their terms
// never decrease. `term` is the term of the entry `before`.
Result<void> check_order(Index before, Term term, std::span<const Entry> entries);

}  // namespace mainstay::consensus
