// The commands of CommandKind::region. The caller sets the operation id, and proposes them only
// from cluster version `regions_version` on, because release 0.5 cannot decode them. The state
// machine checks every rule again, so these commands need no conditions, but may have some.
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/record/regions/page.hpp"

namespace mainstay::record {

// Errors: invalid_argument.
Result<void> check_region_name(std::string_view name);

// `region add`. This region becomes the primary, and the hold begins.
Command pair_regions(const std::string& self_name, const std::string& peer_name,
                     const PairingTimes& times = {}, bool are_default_times = false);
// `region set`. Only the primary may run it, and only from `region_times_version` on.
Command set_times(const WantedTimes& times);
// Turns a copy of the peer's records, which end at `copied_until`, into the region `name`. The
// copy's revisions must have been raised first. RowImport::join_as() does both.
Command join_region(const std::string& name, Revision copied_until,
                    const std::string& peer_cluster = {});
// `region remove`. Unless the region is the primary and has its lease, it counts as a take-over.
Command remove_region();
// Ends the pairing in a restored copy, so that the copy never talks to the peer.
Command unpair_copy();

// Merges commits in order and stores the new position. It may stop before the end of the page and
// still succeed, so read Pairing::position afterwards. It is rejected, and changes nothing, if
// check_page() fails, or with `conflict` if the first commit contradicts a local declaration.
Command merge_page(const Page& page);
// The page in such a command. Errors: corrupt, wrong_version, invalid_argument (another command).
Result<Page> page_of(const Command& command);

// Records the time. Without an arbiter, it also extends a lease that is still valid. `arbiter` is
// any text of at most 128 bytes that identifies the arbiter. Pages carry it to the peer.
Command region_heartbeat(const std::string& arbiter = {});
// A heartbeat that also renews the lease, even an expired one, with the arbiter's consent. The
// lease runs from the last heartbeat at or before `asked_at`, which is the revision that this
// region had BEFORE it asked the arbiter.
Command renew_lease(const std::string& arbiter, Revision asked_at);
// `region resume`: renews the lease on the operator's word. `with` are a few puts or removals of
// the caller's own records in system_collection::regions, which go into the same commit.
Command resume_lease(std::vector<Action> with = {});

// `region home`. Only the holder may move a home. `collection` may be `default_home`.
Command move_home(const std::string& collection, const std::string& region_name);
// `region hand-over`: gives the peer all homes held here, or with `back` those that belong to it.
Command hand_over(bool back);
// `region take-over`. For `with`, see resume_lease().
Command take_over(std::vector<Action> with = {});

// No page is merged for this long. 0 ends the pause.
Command pause_link(std::uint64_t duration_ms);

// What a region command would answer now, for plans. It does not look at a page.
Result<void> check_region_command(const StateReader& view, const Command& command,
                                  std::uint64_t now_millis);

}  // namespace mainstay::record
