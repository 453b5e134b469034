// Builds the commands of CommandKind::region, which manage a pair of regions. The caller sets the
// idempotency key. It must propose them only from cluster version `regions_version` on, because
// release 0.5 cannot decode them. The state machine checks every rule again, so conditions on these
// commands are optional.
//
// A home is a region's right to write to a collection, and can be used only while the region has a
// lease. The primary is the region that holds the default home. A page is a batch of the other
// region's (the peer's) commits. An arbiter is an optional third party that decides on automatic
// failover.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/regions/page.hpp"

namespace mainstay::record {

// Errors: invalid_argument.
Result<void> check_region_name(std::string_view name);

// Implements `region add`. This region becomes the primary, and starts to keep its commits for the
// peer.
Command pair_regions(const std::string& self_name, const std::string& peer_name,
                     const PairingTimes& times = {}, bool are_default_times = false);
// Implements `region set`, which changes the length of the lease and the time that the peer must be
// silent before a take-over. Only the primary may run it, and only from `region_times_version` on.
Command set_times(const WantedTimes& times);
// Creates the second region. It runs on a cluster that was restored from a backup of the peer, and
// turns that cluster into the region `name`. The backup ends at revision `copied_until`, and the
// cluster's revision counter must already have been raised above it. RowImport::join_as() raises
// the counter and runs this command.
Command join_region(const std::string& name, Revision copied_until,
                    const std::string& peer_cluster = {});
// Implements `region remove`, which ends the pairing. It counts as a take-over unless this region
// is the primary and has a valid lease.
Command remove_region();
// Ends the pairing in a cluster that was restored from a backup of a paired region, so that it
// never connects to that region's peer.
Command unpair_copy();

// Merges a page of the peer's commits in order, and stores the peer's revision up to which it got
// (Pairing::position). The command may stop before the end of the page and still succeed, so read
// that position afterwards. It is rejected without any change if check_page() fails. It is rejected
// with `conflict` if the first commit contradicts a local declaration.
Command merge_page(const Page& page);
// Extracts the page from a merge_page() command. Errors: corrupt, wrong_version, invalid_argument
// (a different command).
Result<Page> page_of(const Command& command);

// Records the current time. Without an arbiter, it also extends a lease that is still valid.
// `arbiter` is any text of at most 128 bytes that identifies the arbiter. It is sent to the peer in
// each page.
Command region_heartbeat(const std::string& arbiter = {});
// A heartbeat that also renews the lease with the arbiter's consent, even if the lease has expired.
// `asked_at` must be this region's revision from before it sent its request to the arbiter. The
// lease runs from the last heartbeat at or before that revision, so a delayed consent cannot
// lengthen it.
Command renew_lease(const std::string& arbiter, Revision asked_at);
// Implements `region resume`, with which an operator renews the lease. `with` holds a few puts or
// removals of the caller's own records in system_collection::regions, which become part of the same
// commit.
Command resume_lease(std::vector<Action> with = {});

// Implements `region home`. Only the region that holds a home may move it. `collection` may be
// `default_home`.
Command move_home(const std::string& collection, const std::string& region_name);
// Implements `region hand-over`. It gives the peer all homes that this region holds. With `back`,
// it gives only the homes that belong to the peer.
Command hand_over(bool back);
// Implements `region take-over`, which takes all homes from a silent peer. `with` holds a few
// writes of the caller's own records in system_collection::regions, which become part of the same
// commit.
Command take_over(std::vector<Action> with = {});

// Stops merging pages for this long. A duration of 0 ends the pause.
Command pause_link(std::uint64_t duration_ms);

// Returns the result that a region command would have at this time, for dry runs. A merge command
// is not checked.
Result<void> check_region_command(const StateReader& view, const Command& command,
                                  std::uint64_t now_millis);

}  // namespace mainstay::record
