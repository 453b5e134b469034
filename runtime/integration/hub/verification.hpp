// Implements verification, which is a mode that an adapter enters after a restore. The lost period
// is the time between the restored state and the failure. The external system may have received
// operations in that period, which the restored records do not show. During verification, outbound
// operations (effects) are therefore created with an unknown outcome, so that the delivery workers
// look them up before sending them. A full resync (sweep) of the source recovers the lost messages.
// A restore creates two command rows for this:
//
//   hub-commands/<adapter>/restore/sweep   an ordinary full resync command
//   hub-commands/<adapter>/restore/doubt   open for as long as the verification lasts
//
// An operator can end the verification. It also ends automatically once every adapter's resync is
// done and all reconciliations of this adapter have passed afterwards. If the source cannot read
// the lost messages again, only an operator can end it.
//
// A take-over (forced failover) between regions has the same consequences, but writes no hub rows.
// Instead, an adapter is under verification as long as its row restore/doubt does not name the last
// take-over. That verification ends automatically only after the peer region has acknowledged the
// take-over, and it reopens when the peer returns. Since the peer's return leaves no operation
// unknown, an adapter without a reconciliation then needs no operator. The functions only read the
// view and return writes.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// Returns the writes that start verification for every adapter that has been placed on a node or is
// in `defined`. `defined` lists the adapters whose definitions the nodes have.
std::vector<record::Action> begin_verification(const record::StateReader& view,
                                               const std::set<std::string>& defined);

// Returns the adapter's verification row, or nothing if it is not under verification. In the row,
// `at` is the time at which the adapter resumed, and `detail` is the condition that is still
// awaited.
std::optional<CommandRow> verification_of(const record::StateReader& view,
                                          std::string_view adapter);

// Returns the writes that must be committed before an adapter's workers start: its heartbeat rows,
// and its verification rows after a restore or a take-over.
std::vector<record::Action> prepare_adapter(const record::StateReader& view,
                                            const AdapterDefinition& definition, WallTime now);

// Returns the writes that record which condition the verification still waits for, or that end the
// verification. It is called periodically while the adapter runs.
std::vector<record::Action> update_verification(const record::StateReader& view,
                                                const AdapterDefinition& definition, WallTime now);

// Returns the command with which the operator `who` ends the verification. The operator thereby
// confirms that no pending operation was already sent during the lost period. Errors: conflict, if
// there was no restore or take-over.
Result<record::Command> end_verification(const record::StateReader& view,
                                         const std::string& adapter, const std::string& who);

// Returns whether the adapter's verification row records that the failed region has reconnected
// since the last take-over. The result is the same in both regions.
bool has_seen_peer_return(const record::StateReader& view, std::string_view adapter);

// A recovery is the full resync that follows a restore or a take-over. is_recovery() tests a
// command, and is_recovering() returns whether the adapter has an unfinished recovery.
bool is_recovery(const CommandRow& command);
bool is_recovering(const record::StateReader& view, std::string_view adapter);

// Returns the last recovery if it failed to read some messages and these are still missing.
std::optional<CommandRow> incomplete_recovery(const record::StateReader& view,
                                              const std::string& adapter);
// `sweep` is the full resync after a restore or a take-over. Returns the writes that add a notice
// for each message type that it could not read.
std::vector<record::Action> name_lost_period(const record::StateReader& view,
                                             const CommandRow& sweep, WallTime now);

// Returns whether the adapter is under verification and may have sent operations that the records
// do not show.
bool is_verifying_loss(const record::StateReader& view, const std::string& adapter);
// Returns whether is_verifying_loss() holds and the lost cluster or region may also have had the
// change that caused this operation.
bool may_repeat_lost_operation(const record::StateReader& view, const EffectRow& effect);

// Applies to an operation whose key ends in a counter, such as "order-7/2". Returns true if its
// content certainly does not repeat an operation that was lost in a restore or a take-over. If the
// external system already knows the key, it then received different content under that key.
bool is_news(const record::StateReader& view, const EffectRow& effect);

}  // namespace mainstay::integration
