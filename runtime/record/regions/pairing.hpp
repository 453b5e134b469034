// The stored state of a cluster's pairing with another region (the peer), and the rules for which
// region may write. Does no I/O. The design is in docs/design.md.
//
// - The second region is created from a backup of the first, which is called joining.
// - Each region fetches the peer's commits in batches called pages, and merges them.
// - A home is the right to write to a collection. The default home covers all collections without
//   their own home, and its holder is the primary region.
// - A region can use its homes only while it has a lease, which it must keep renewing.
// - Homes move by a hand-over (planned), or by a take-over once the peer has been silent for long
//   enough.
// - An arbiter is an optional third party that lets a region take over automatically.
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
// From this cluster version on, a pair can change its lease and silence times, and a merge reports
// work that may have run in both regions.
inline constexpr ClusterVersion region_times_version = 5;

// Identifies a region, or is 0 for no region. Numbers are never reused.
using RegionNumber = std::uint32_t;

namespace system_collection {
// Not replicated. Holds the pairing and the replication progress.
inline constexpr const char* regions = "_regions";
inline constexpr const char* homes = "_homes";          // Replicated. Keyed by collection name.
inline constexpr const char* conflicts = "_conflicts";  // Replicated. See conflicts.hpp.
}  // namespace system_collection

inline bool is_region_collection(std::string_view name) {
  return name == system_collection::regions || name == system_collection::homes ||
         name == system_collection::conflicts;
}

// The two records of system_collection::regions that only the state machine writes. "progress"
// changes with every merged page of commits and every heartbeat. Ordinary transactions may write
// other keys.
inline constexpr const char* pairing_key = "pairing";
inline constexpr const char* progress_key = "progress";
// The key of the default home in system_collection::homes.
inline constexpr const char* default_home = "_default";

// The other region's changes are not merged while its clock is ahead by more than this. This number
// and the next two affect the replicated state, so only a new cluster version may change them.
inline constexpr std::uint64_t peer_clock_ahead_ms_max = 3'600'000;
// The clocks of successive leaders in one region may differ by this much. If the time steps back
// further, the lease ends.
inline constexpr std::uint64_t lease_step_back_ms_max = 2'500;
// The maximum total size of the values that one transaction of a paired cluster writes. It ensures
// that the commit fits into one page for the other region.
inline constexpr std::size_t paired_commit_bytes_max = std::size_t{1} << 20;

// The time settings of a pair. They are the same in both regions, except during a change (see
// WantedTimes).
struct PairingTimes {
  // How long commits that the peer has not acknowledged are kept.
  std::uint64_t hold_ms = 7ULL * 24 * 3'600'000;
  std::uint64_t lease_ms = 15'000;
  // How long the peer must be silent before a take-over is allowed. It is at least twice the lease.
  std::uint64_t silence_ms = 30'000;

  bool operator==(const PairingTimes&) const = default;
};

// The default times of a pair with an arbiter.
inline constexpr std::uint64_t arbiter_lease_ms = 7'000;
inline constexpr std::uint64_t arbiter_silence_ms = 14'000;

// The lease and silence times to which both regions are changing. One region's lease must end
// before the other region may take over. A shorter lease and a longer silence time are thus always
// safe, and a region applies them immediately. It lengthens its lease or shortens its silence time
// only once the peer is known to have received the change.
struct WantedTimes {
  std::uint64_t lease_ms = 0;  // 0 if the pair keeps its current times.
  std::uint64_t silence_ms = 0;
  // True if no operator chose the times. They then depend on whether there is an arbiter.
  bool are_defaults = false;

  bool operator==(const WantedTimes&) const = default;
};

// A forced failover, in which one region took all homes from a silent peer.
struct TakeOver {
  RegionNumber region = 0;  // The region that took over, or 0 if there was no take-over.
  HlcStamp stamp;  // Less than the timestamp of every version that `region` wrote afterwards.
  std::uint64_t millis = 0;  // The cluster time of `region` at the take-over.

  bool operator==(const TakeOver&) const = default;
};

// The state of the pairing. Unless stated otherwise, times are this region's cluster time, and
// revisions are this region's revisions. After the pairing has ended, `peer` is 0 and the other
// fields keep their last values.
struct Pairing {
  std::string id;  // The same in both regions, and unique to each pairing.
  RegionNumber self = 0;
  RegionNumber peer = 0;
  RegionNumber last_number = 0;  // The greatest region number assigned so far.
  std::string self_name;
  std::string peer_name;
  PairingTimes times;
  Revision paired_at = 0;   // The revision of `region add`, which is the same in both regions.
  Revision started_at = 0;  // The revision at which this region was paired or joined.
  // A region that joined from a backup shares the commits of region `source` up to `shared_until`.
  RegionNumber source = 0;
  Revision shared_until = 0;

  std::string peer_cluster;  // The peer's cluster ID. Empty until the join or the first page.
  ClusterVersion peer_version = 0;
  // The newest cluster version that the peer's release supports.
  ClusterVersion peer_newest_version = 0;
  bool peer_has_merged = false;  // Whether the peer has merged a page from this region.
  // The arbiter named in this region's last heartbeat, or empty if there is none.
  std::string arbiter;
  std::string peer_arbiter;               // The arbiter that the peer named in its last page.
  std::uint64_t paused_until_millis = 0;  // No page is merged before this time.

  // The revision of this region's last take-over, or of a `region remove` that made it the primary.
  Revision taken_at = 0;
  // The revision of the first merge after `taken_at`, or 0 if there has been none.
  Revision returned_at = 0;
  // The revision at which this region last received or took the default home.
  Revision primary_since = 0;
  std::uint64_t primary_since_millis = 0;
  // The last take-over known to this region's own records. The default home holds a copy too, but
  // the peer can overwrite that copy, and `region remove` deletes it. This field survives both.
  TakeOver taken_before_removal;

  // --- Stored in the record `progress` ---
  Revision position = 0;  // The peer's revision up to which its commits have been merged.
  std::uint64_t position_millis = 0;  // The peer's time of that revision, or an earlier time.
  Revision acknowledged = 0;  // The revision up to which the peer has merged this region's commits.
  std::uint64_t heard_millis = 0;       // When the last page was merged, or 0 if none has been.
  std::uint64_t peer_clock_millis = 0;  // The peer's time in the last page.
  std::uint64_t peer_floor_millis = 0;  // The peer's `stamp_floor` in the last page.
  std::uint64_t beat_millis = 0;        // The time of the last heartbeat or merge.
  std::uint64_t lease_until_millis = 0;
  // The revision at which this region's clock last went back. The peer or the arbiter renews the
  // lease by confirming a heartbeat, but heartbeats from before this revision no longer count.
  Revision stepped_back_at = 0;
  // The version clock, which gives record versions their timestamps. It had the value `stamp_floor`
  // at revision `floor_revision`, and ticks once for each later commit. Unlike the cluster time, it
  // is also advanced by the timestamps of versions that are merged from the peer.
  HlcStamp stamp_floor;
  Revision floor_revision = 0;

  bool is_paired() const { return peer != 0; }
  // Returns whether this region was created from the peer's backup in this pairing.
  bool has_joined() const { return started_at != paired_at; }
  bool has_heard_peer() const { return heard_millis != 0; }
  // Returns whether the lease is valid. The region that created the pairing needs no lease until it
  // has merged a page, because the peer cannot take over before then.
  bool has_lease(std::uint64_t now_millis) const;
  bool is_peer_silent(std::uint64_t now_millis) const;
  // Returns whether commits that the peer made before this region's take-over may still arrive.
  bool awaits_return() const { return is_paired() && taken_at > acknowledged; }
  // Returns the name of a region of this pair, or "region N" for any other number.
  std::string name_of(RegionNumber number) const;
  // Returns 0 if neither region has this name.
  RegionNumber number_of(std::string_view name) const;

  bool operator==(const Pairing&) const = default;
};

// Returns Pairing{} for a cluster that was never paired.
Pairing read_pairing(const StateReader& view);
// Returns the pairing as it was at a revision, or nullopt if that revision is no longer retained.
std::optional<Pairing> pairing_at(const StateReader& view, Revision revision);

// Returns the last take-over by either region of which this region has a record. A `region remove`
// that makes this region the primary counts as a take-over. The result remains available after the
// pairing has ended.
TakeOver last_take_over(const StateReader& view);

struct Home {
  RegionNumber belongs = 0;  // The region to which `hand-over --back` returns the home.
  RegionNumber holder = 0;
  TakeOver taken = {};     // The last take-over. Set only for the default home.
  WantedTimes times = {};  // The wanted lease and silence times. Set only for the default home.

  bool operator==(const Home&) const = default;
};
// The homes by collection name. The entry `default_home` applies to all other collections. The map
// is empty unless the cluster is paired.
using Homes = std::map<std::string, Home, std::less<>>;
Homes read_homes(const StateReader& view);
Home home_of(const Homes& homes, std::string_view collection);

// An automatic take-over also writes the record with this key to system_collection::regions, in the
// same commit.
inline constexpr const char* automatic_key = "automatic";
// Returns whether this region's last take-over was decided automatically through the arbiter.
bool took_over_automatically(const StateReader& view, const Pairing& pairing);

// Returns whether the cluster is unpaired or holds the default home, regardless of its lease.
bool is_primary(const StateReader& view);
// Returns whether the cluster is the primary and its lease is valid.
bool is_acting_primary(const StateReader& view, std::uint64_t now_millis);

// Returns whether a record is replicated to the other region. `key` matters only if the record is a
// collection's declaration.
bool is_replicated(std::string_view collection, std::string_view key = {});
// Returns whether only the holder of the collection's home may write to it.
bool follows_home(std::string_view collection, const Declaration& declaration);

// Checks that the other region, if there is one, supports this version. Errors: conflict.
Result<void> check_regions_allow(const StateReader& view, ClusterVersion version);

// A position in the change feed from which a reader can continue in either region. Each region
// numbers its own revisions, so the mark holds a revision of each.
struct FeedMark {
  RegionNumber region = 0;  // 0 if the cluster had never been paired.
  Revision revision = 0;
  RegionNumber peer = 0;
  // The peer's revision up to which its commits had been merged at `revision`.
  Revision peer_revision = 0;

  bool operator==(const FeedMark&) const = default;
};
// Returns the mark of a reader that has seen all commits up to `revision`.
FeedMark mark_at(const StateReader& view, Revision revision);
// Returns the local revision after which the mark's reader must continue so that it misses no
// change. If the mark is from the other region, the reader may see some changes again.
Revision resume_after(const StateReader& view, const FeedMark& mark);

}  // namespace mainstay::record
