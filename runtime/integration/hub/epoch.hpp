// Fences the workers of an adapter with an epoch, which is a number that increases each time the
// adapter is assigned to a node. The replicated state names that node and the current epoch. Every
// commit of a worker checks the epoch, so a replaced worker can no longer write. It cannot start a
// call to the external system either, because each call begins with a commit.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::integration {

struct AdapterEpoch {
  std::string adapter;
  std::uint64_t number = 0;
};

// Returns a check that succeeds only while the adapter still has this epoch.
record::RecordCheck check_of(const AdapterEpoch& epoch);
// Returns whether the commit was rejected because a later epoch has begun.
bool is_over(const record::Outcome& outcome, const record::Command& command);

// The result of one step of a worker.
enum class Step : std::uint8_t {
  idle,    // There is no work. Call again after a change or a pause.
  worked,  // Call again immediately.
  ended,   // The adapter's epoch has ended.
};

}  // namespace mainstay::integration
