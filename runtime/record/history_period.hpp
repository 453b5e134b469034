// Applies a changed history period to the versions that already wait in the expiry queue. Private
// to the apply step.
#pragma once

#include "runtime/record/draft.hpp"

namespace mainstay::record {

// Before this version, a queued version expires at the time with which it was queued.
inline constexpr ClusterVersion history_period_version = 4;

// A row of the expiry queue that marks how far the review of a collection has come. The versions of
// its record up to its revision come next, and then the following records. Earlier cluster versions
// and releases drop such a row without any effect.
inline constexpr Expiry::Kind history_review{3};

// Call this after shortening a period. The review queues each old version again for its new time.
void begin_history_review(ApplyContext& context, std::string_view collection);
// Does one short step and queues the next one. Returns the step's cost in rows.
std::size_t continue_history_review(ApplyContext& context, const Expiry& review);

struct KeptUntil {
  std::uint64_t millis = 0;  // 0 if the version is gone already
  std::size_t rows = 0;      // the cost of finding out
};
// How long the current settings keep the old version or tombstone that `expiry` names.
KeptUntil kept_until(ApplyContext& context, const Expiry& expiry);

}  // namespace mainstay::record
