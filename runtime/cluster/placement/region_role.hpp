// Determines whether this region may run adapters and services. In a pair of regions, they run only
// in the primary region, and only while its lease is valid. The other region is the standby.
//
// A home is the right to write to a collection. The default home covers all collections without a
// home of their own, and the region that holds it is the primary. The role moves by a hand-over
// (planned) or by a take-over (forced). Does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/time.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::placement {

// The most recent take-over (forced failover) by either region. The lost region may have done work
// that the records do not show.
struct TakeOver {
  HlcStamp stamp;  // The time of the take-over, which is the same in both regions.
  // This region learned of the take-over at this local revision or earlier.
  record::Revision revision = 0;
  std::uint32_t region = 0;  // The region that took over.
  // The remaining fields are known only in the region that took over. In the other region, they
  // keep their default values.
  std::optional<WallTime> at = {};
  bool is_peer_back = false;  // Whether changes from the peer have arrived since the take-over.
  // Whether the peer has seen the take-over and has sent all its earlier changes.
  bool is_acknowledged = true;
};

// The default values describe a cluster that was never paired.
struct RegionRole {
  std::uint32_t number = 0;  // This region's number, or 0 without a peer.
  // The revision at which the regions were paired. Both regions share the revisions up to this one.
  record::Revision paired_at = 0;
  bool is_standby = false;
  std::string primary;  // The name of the primary region.
  // The version of the stored record that names the primary region (the default home's record). It
  // changes with every hand-over and take-over, and is unrelated to the Raft term.
  record::Version term = 0;
  // The revision at which a hand-over or take-over last made this region the primary, or 0.
  record::Revision moved_at = 0;
  std::optional<TakeOver> take_over;

  bool is_paired() const { return number != 0; }
};

RegionRole region_role(const record::StateReader& view);
// Returns whether this region may run adapters and services at the time `now`.
bool may_act(const record::StateReader& view, WallTime now);

// Returns a write condition that holds until the next hand-over or take-over. REQUIRES: term != 0.
record::RecordCheck check_of_term(record::Version term);
// Returns whether the command was rejected because a check_of_term() condition failed.
bool is_term_over(const record::Outcome& outcome, const record::Command& command);

// Returns whether services of this kind, such as backups, concern only the region in which they
// run. Each region therefore runs its own instance.
bool runs_in_both_regions(std::string_view kind);

// Returns the detail text that is shown with the state "standby".
std::string standby_detail(const RegionRole& role);

}  // namespace mainstay::placement
