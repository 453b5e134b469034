// In doubt: an adapter after a restore, whose counterpart may know more than the records do, namely
// what was sent in the lost time. Its effects are made with an unknown outcome, so that the lanes
// ask the counterpart before they call it, and its source is swept, so that the messages of the
// lost time come again. Two rows that only a restore makes, as commands are:
//
//   hub-commands/<adapter>/restore/sweep   as people ask for one
//   hub-commands/<adapter>/restore/doubt   open for as long as the adapter is in doubt
//
// Doubt ends when people say so, or by itself: every adapter's sweep is done, and all
// reconciliations of this one have passed since. If its source cannot read the lost messages again,
// only people can end it.
//
// A take-over between regions has the same consequences. It writes no rows of the hub: an adapter
// is in doubt as long as its row does not name the last take-over. That doubt ends by itself only
// when the peer has acknowledged the take-over, and it opens again when the peer returns. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// The rows that put every adapter in doubt that was placed, and `defined`: those that nodes have.
std::vector<record::Action> begin_doubt(const record::StateReader& view,
                                        const std::set<std::string>& defined);

// `at`: when the adapter went on; `detail`: what its doubt waits for. Nothing: it is not in doubt.
std::optional<CommandRow> doubt_of(const record::StateReader& view, std::string_view adapter);

// What is written before the workers of an adapter start: its paths, and its doubt after a
// take-over.
std::vector<record::Action> prepare_adapter(const record::StateReader& view,
                                            const AdapterDefinition& definition, WallTime now);

// Now and then, of an adapter that runs: what its doubt waits for, or that it is over.
std::vector<record::Action> tend_doubt(const record::StateReader& view,
                                       const AdapterDefinition& definition, WallTime now);

// People end it: they know that nothing which is still to be sent was sent in the lost time.
// Errors: conflict: there was no restore.
Result<record::Command> end_doubt(const record::StateReader& view, const std::string& adapter,
                                  const std::string& who);

// Whether the adapter ran when the region that was lost last returned. Both regions know this.
bool has_seen_peer_return(const record::StateReader& view, std::string_view adapter);

// Whether the command is the sweep that follows a restore or a take-over, and whether one is open.
bool is_recovery(const CommandRow& command);
bool is_recovering(const record::StateReader& view, std::string_view adapter);

// The last recovery, if it could not read some messages that are still missing.
std::optional<CommandRow> incomplete_recovery(const record::StateReader& view,
                                              const std::string& adapter);
// The notices for the message types that a recovery could not read.
std::vector<record::Action> name_lost_period(const record::StateReader& view,
                                             const CommandRow& sweep, WallTime now);

// Whether the adapter is in doubt, and may have sent operations that the records do not show.
bool is_verifying_loss(const record::StateReader& view, const std::string& adapter);
// The same, and the lost cluster or region may have had the change that made this effect.
bool may_repeat_lost_operation(const record::StateReader& view, const EffectRow& effect);

// Whether an effect with revisions cannot have been made in the lost time: if the counterpart knows
// its number, then for another state of the thing.
bool is_news(const record::StateReader& view, const EffectRow& effect);

}  // namespace mainstay::integration
