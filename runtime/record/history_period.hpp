// A collection's history period is how long it keeps the old versions of its records. Each such
// version waits in the expiry queue, which is sorted by due time. This header applies a changed
// period to the versions that are already queued.
//
// If the period is lengthened, kept_until() gives the later time when a version comes due. If it is
// shortened, a review goes through the collection in small steps and queues each old version again.
// This header is private to the state machine's apply step.
#pragma once

#include "runtime/record/draft.hpp"

namespace mainstay::record {

// Before this cluster version, a queued version always expires at the time for which it was queued.
inline constexpr ClusterVersion history_period_version = 4;

// After a history period is shortened, a review queues the collection's old versions again. It
// stores its progress as an entry of this kind in the expiry queue. The entry's key and revision
// name the record version at which the next step starts. Earlier cluster versions and releases drop
// such an entry without any effect.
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
