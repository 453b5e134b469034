// Determines which commands need disk space, and are therefore rejected while the disks of a
// majority of the nodes are nearly full. Removals and fences (which cancel a pending write) are
// still accepted, as are writes to Mainstay's control and status rows (internal_collections.hpp).
// All functions are pure.
#pragma once

#include <algorithm>

#include "runtime/record/internal_collections.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

// The key of a region command's first action names the command. This name stands for merging the
// other region's commits, which is the only region command that needs space.
inline constexpr const char* merge_verb = "merge";

inline bool needs_space(const Command& command) {
  if (command.kind == CommandKind::region)
    return !command.actions.empty() && command.actions.front().key == merge_verb;
  return std::any_of(command.actions.begin(), command.actions.end(), [](const Action& action) {
    const InternalCollection* internal = find_internal(action.collection);
    return action.kind != ActionKind::remove &&
           (internal == nullptr || internal->low_disk == InternalCollection::LowDisk::refused);
  });
}
inline bool needs_space(const Batch& batch) {
  return std::any_of(batch.commands.begin(), batch.commands.end(),
                     [](const Command& command) { return needs_space(command); });
}

}  // namespace mainstay::record
