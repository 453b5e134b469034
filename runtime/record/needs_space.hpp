// Which commands are refused while the disks of a majority are nearly full. Removals and fences go
// through, and so do Mainstay's control and status rows (internal_collections.hpp). Pure.
#pragma once

#include <algorithm>

#include "runtime/record/internal_collections.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

// The key of the first action of a region command that merges commits.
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
inline bool needed_space_before_0_7(const Command& command) {
  if (command.kind == CommandKind::region) return needs_space(command);
  return std::ranges::any_of(command.actions, [](const Action& action) {
    return action.kind != ActionKind::remove && !action.collection.starts_with('_');
  });
}
inline bool needs_space(const Batch& batch) {
  return std::any_of(batch.commands.begin(), batch.commands.end(),
                     [](const Command& command) { return needs_space(command); });
}

}  // namespace mainstay::record
