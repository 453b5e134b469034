// What a cluster stores about its pairing with another region, and which region may write what.
// Pure. The design is in docs/decisions/0018-merging-regions.md.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/record/declaration.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::record {

inline constexpr ClusterVersion regions_version = 3;
// From this version on, a pair can change its times, and a merge reports what may have run twice.
inline constexpr ClusterVersion region_times_version = 5;

using RegionNumber = std::uint32_t;  // 0: none. A number is never used again

namespace system_collection {
inline constexpr const char* regions = "_regions";      // local: the pairing and the link
inline constexpr const char* homes = "_homes";          // replicated, by collection name
inline constexpr const char* conflicts = "_conflicts";  // replicated, see conflicts.hpp
}  // namespace system_collection

inline bool is_region_collection(std::string_view name) {
  return name == system_collection::regions || name == system_collection::homes ||
         name == system_collection::conflicts;
}

// The records of system_collection::regions that only the state machine writes. The second changes
// with every page and heartbeat. Ordinary transactions may write other keys.
inline constexpr const char* pairing_key = "pairing";
inline constexpr const char* progress_key = "progress";
// The key of the default home in system_collection::homes.
inline constexpr const char* default_home = "_default";

// These numbers decide what replicas store, so only a new cluster version may change them.
inline constexpr std::uint64_t peer_clock_ahead_ms_max = 3'600'000;
// Leaders of one region may differ by this much. A longer step back ends the lease.
inline constexpr std::uint64_t lease_step_back_ms_max = 2'500;
// The values that one transaction of a paired cluster may write, so that it fits into a page.
inline constexpr std::size_t paired_commit_bytes_max = std::size_t{1} << 20;

// The same in both regions, except while they change (see WantedTimes).
struct PairingTimes {
  std::uint64_t hold_ms = 7ULL * 24 * 3'600'000;  // how long unacknowledged commits are kept
  std::uint64_t lease_ms = 15'000;
  std::uint64_t silence_ms = 30'000;  // before a take-over; at least twice the lease

  bool operator==(const PairingTimes&) const = default;
};

// The default times of a pair with an arbiter.
inline constexpr std::uint64_t arbiter_lease_ms = 7'000;
inline constexpr std::uint64_t arbiter_silence_ms = 14'000;

// The times that both regions are to use. Each region shortens its lease and lengthens its silence
// at once, but does the opposite only when the peer is known to have done that.
struct WantedTimes {
  std::uint64_t lease_ms = 0;  // 0: the pair keeps its times
  std::uint64_t silence_ms = 0;
  // No operator chose them, so they depend on whether there is an arbiter.
  bool are_defaults = false;

  bool operator==(const WantedTimes&) const = default;
};

struct TakeOver {
  RegionNumber region = 0;   // 0: there was none
  HlcStamp stamp;            // less than that of every version which `region` wrote afterwards
  std::uint64_t millis = 0;  // the cluster time of `region`

  bool operator==(const TakeOver&) const = default;
};

// Times are this region's cluster time, and revisions are this region's, unless stated otherwise.
// After the pairing has ended, `peer` is 0 and the other members keep their last values.
struct Pairing {
  std::string id;  // the same in both regions, and new for each pairing
  RegionNumber self = 0;
  RegionNumber peer = 0;
  RegionNumber last_number = 0;  // the greatest that was ever given out
  std::string self_name;
  std::string peer_name;
  PairingTimes times;
  Revision paired_at = 0;   // the commit of `region add`; the same in both regions
  Revision started_at = 0;  // the commit that paired or joined this region
  // A region that joined shares the timeline of region `source` up to `shared_until`.
  RegionNumber source = 0;
  Revision shared_until = 0;

  std::string peer_cluster;  // its cluster id; empty until the join or the first page
  ClusterVersion peer_version = 0;
  ClusterVersion peer_newest_version = 0;  // that its release knows
  bool peer_has_merged = false;            // it has merged a page of this region
  std::string arbiter;                     // as given with the last heartbeat; empty: none
  std::string peer_arbiter;                // the same of the peer
  std::uint64_t paused_until_millis = 0;   // no page is merged before then

  Revision taken_at = 0;       // the last take-over by this region, or a removal that promoted it
  Revision returned_at = 0;    // the first merge after `taken_at`; 0: there was none yet
  Revision primary_since = 0;  // when this region last received or took the default home
  std::uint64_t primary_since_millis = 0;
  TakeOver taken_before_removal;  // see last_take_over()

  // --- the record `progress` ---
  Revision position = 0;                // the peer's revision up to which its commits are merged
  std::uint64_t position_millis = 0;    // the peer's time of that revision, or earlier
  Revision acknowledged = 0;            // up to which the peer has merged this region's commits
  std::uint64_t heard_millis = 0;       // when the last page was merged; 0: never
  std::uint64_t peer_clock_millis = 0;  // the peer's time in that page
  std::uint64_t peer_floor_millis = 0;  // the peer's `stamp_floor` in that page
  std::uint64_t beat_millis = 0;        // the last heartbeat or merge
  std::uint64_t lease_until_millis = 0;
  Revision stepped_back_at = 0;  // earlier heartbeats renew no lease, because the clock went back
  // The clock that orders versions. It stood at `stamp_floor` at revision `floor_revision`, and
  // ticks once for each later commit. Unlike the cluster time, it is raised by the peer's versions.
  HlcStamp stamp_floor;
  Revision floor_revision = 0;

  bool is_paired() const { return peer != 0; }
  // Whether this region was made from the peer's backup in this pairing.
  bool has_joined() const { return started_at != paired_at; }
  bool has_heard_peer() const { return heard_millis != 0; }
  // The peer cannot take over before this region has merged a page, so no lease is needed so far.
  bool has_lease(std::uint64_t now_millis) const;
  bool is_peer_silent(std::uint64_t now_millis) const;
  // The peer may still have commits from before the take-over that have not arrived.
  bool awaits_return() const { return is_paired() && taken_at > acknowledged; }
  // The name of a region of this pair, or else "region N".
  std::string name_of(RegionNumber number) const;
  // 0 if neither region has this name.
  RegionNumber number_of(std::string_view name) const;

  bool operator==(const Pairing&) const = default;
};

// A cluster that was never paired gives Pairing{}.
Pairing read_pairing(const StateReader& view);
// The pairing as it was at a revision. Empty if that revision is not held.
std::optional<Pairing> pairing_at(const StateReader& view, Revision revision);

// The last take-over by either region that is known here. A removal that promotes this region
// counts as one. It stays readable after the pairing has ended.
TakeOver last_take_over(const StateReader& view);

struct Home {
  RegionNumber belongs = 0;  // where `hand-over --back` returns it
  RegionNumber holder = 0;
  TakeOver taken = {};     // only of the default home
  WantedTimes times = {};  // only of the default home

  bool operator==(const Home&) const = default;
};
// By collection name, and `default_home` for all others. Empty unless the cluster is paired.
using Homes = std::map<std::string, Home, std::less<>>;
Homes read_homes(const StateReader& view);
Home home_of(const Homes& homes, std::string_view collection);

// The record of system_collection::regions that an automatic take-over writes in its own commit.
inline constexpr const char* automatic_key = "automatic";
// Whether this region's last take-over was decided at the arbiter.
bool took_over_automatically(const StateReader& view, const Pairing& pairing);

// Whether the cluster is unpaired or holds the default home, with or without a lease.
bool is_primary(const StateReader& view);
// The same, and its lease is valid.
bool is_acting_primary(const StateReader& view, std::uint64_t now_millis);

// Whether a record crosses the link. The key matters only for declarations.
bool is_replicated(std::string_view collection, std::string_view key = {});
// Whether only the holder of its home may write to a declared collection.
bool follows_home(std::string_view collection, const Declaration& declaration);

// Whether the pairing allows the cluster to change to this version. Errors: conflict.
Result<void> check_regions_allow(const StateReader& view, ClusterVersion version);

// A position in the change feed that the other region can continue from.
struct FeedMark {
  RegionNumber region = 0;  // 0: the cluster had never been paired
  Revision revision = 0;
  RegionNumber peer = 0;
  Revision peer_revision = 0;  // how far the peer's commits had been merged at `revision`

  bool operator==(const FeedMark&) const = default;
};
// The mark of a reader that has seen all commits up to `revision`.
FeedMark mark_at(const StateReader& view, Revision revision);
// The local revision after which to read, so that no change that the mark's reader has not seen is
// missed. In the other region, some changes may be read again.
Revision resume_after(const StateReader& view, const FeedMark& mark);

}  // namespace mainstay::record
