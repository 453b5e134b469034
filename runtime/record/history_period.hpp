// Applies a changed history period to the old versions that are already in the expiry queue. When a
// period is shortened, a review goes through the collection in small steps and queues each old
// version again. This header is private to the state machine's apply step.
#pragma once

#include "runtime/record/draft.hpp"

namespace mainstay::record {

// Before this cluster version, a queued version always expires at the time for which it was queued.
inline constexpr ClusterVersion history_period_version = 4;

// The kind of the expiry queue entry that stores the progress of a review. The review continues
// with that entry's record, at versions up to the entry's revision, and then with the following
// records. Earlier cluster versions and releases drop such an entry without any effect.
inline constexpr Expiry::Kind history_review{3};

// Starts a review. Must be called after a collection's history period has been shortened.
void begin_history_review(ApplyContext& context, std::string_view collection);
// Runs one short step of a review, and queues the next step. Returns the step's cost in rows.
std::size_t continue_history_review(ApplyContext& context, const Expiry& review);

struct KeptUntil {
  std::uint64_t millis = 0;  // 0 if the version has already been removed.
  std::size_t rows = 0;      // The cost of the lookup, in rows.
};
// Returns until when the current settings keep the old version or tombstone that `expiry` names.
KeptUntil kept_until(ApplyContext& context, const Expiry& expiry);

}  // namespace mainstay::record
