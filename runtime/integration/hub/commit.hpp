// Commits the writes of the hub's workers in batches. An adapter gets a higher epoch number each
// time it is assigned to a node. Every commit checks that number, so it fails once the adapter has
// moved to another node.
#pragma once

#include <cstddef>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/epoch.hpp"

namespace mainstay::integration {

// The limits for combining actions into one commit. The limits of a transaction itself are higher
// (runtime/base/limits.hpp).
inline constexpr std::size_t commit_actions_max = 240;
inline constexpr std::size_t commit_bytes_max = 768 * limits::kib;
std::size_t bytes_of(const record::Action& action);

// Commits the actions in one transaction. Returns Step::ended if the adapter's epoch has ended, for
// example because the adapter has moved to another node. If `author` is empty, the port records the
// adapter as the author. Errors: those of Port::commit(), and internal if the store rejects the
// write.
Result<Step> commit_actions(cluster::Port& port, const AdapterEpoch& epoch,
                            std::vector<record::Action> actions,
                            std::vector<record::RecordCheck> checks = {}, Bytes author = {});

// Returns the error for a commit that the store has rejected for an unexpected reason.
Failure rejected_write(const record::Outcome& outcome);
// Returns a check that fails if the record is written, created or deleted after `view`.
record::RecordCheck unchanged_check(const record::StateReader& view, std::string_view collection,
                                    const std::string& key);

// Groups of actions. The actions of one group must be committed atomically.
using ActionGroups = std::vector<std::vector<record::Action>>;
// Merges consecutive groups into as few commits as the limits allow, keeping their order.
ActionGroups packed(ActionGroups groups);
// Commits all groups, and stops with Step::ended if the adapter's epoch ends. The errors are those
// of commit_actions().
Result<Step> commit_groups(cluster::Port& port, const AdapterEpoch& epoch, ActionGroups groups);

}  // namespace mainstay::integration
