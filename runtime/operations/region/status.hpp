// Derives the status and the problems of a pair of regions from one region's records. The API, the
// metrics and `mainstay doctor` all show this status. Does no I/O.
//
// The link replicates commits, in batches called pages, between this region and its peer. A home is
// the right to write to a collection, and a region can use its homes only while it has a lease. The
// hold is how long a region keeps commits that the peer has not acknowledged. The arbiter is an
// optional third cluster that allows an automatic take-over.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/region/rows.hpp"
#include "runtime/record/regions/conflicts.hpp"

namespace mainstay::region {

// A lag or a clock offset above these limits is reported as a problem.
inline constexpr std::uint64_t lag_ms_max = 60'000;
inline constexpr std::int64_t clock_offset_ms_max = 500;
inline constexpr std::uint64_t counted_conflicts_max = 10'000;

// `waiting` means that the peer has not joined yet. A link that is `down` recovers by itself,
// whereas a `stopped` link needs an operator. The state is `unknown` if this node's records may be
// outdated.
enum class LinkState : std::uint8_t { up, waiting, down, stopped, paused, unknown };
std::string_view to_string(LinkState state);

struct Problem {
  cluster::CodedText what;
  bool is_critical = false;
  std::string remedy;
};

// If the cluster is not paired, all fields after `pairing` keep their defaults.
struct Status {
  std::uint64_t now_millis = 0;
  record::Revision revision = 0;
  record::Pairing pairing;
  record::Homes homes;

  LinkState link = LinkState::waiting;
  std::optional<Fault> link_fault;  // Set unless the link is up or unknown.
  // The replication lag. This region has all writes of the peer that are older than this. Empty
  // before the first page has arrived.
  std::optional<std::uint64_t> lag_ms;
  std::uint64_t unacknowledged_ms = 0;  // The age of the oldest commit that the peer may lack.
  std::optional<std::int64_t> clock_offset_ms;

  bool has_arbiter = false;
  std::optional<Fault> arbiter_fault;  // Set if this region could not take over automatically.

  std::optional<std::uint64_t> taken_over_millis;  // The time of this region's last take-over.
  record::ConflictCounts conflicts;
  std::vector<Problem> problems;
  std::string cause = "none";  // "none", "stale", or the code of the worst problem.
  // The time since the region service's last heartbeat.
  std::optional<std::uint64_t> report_age_ms;

  bool is_primary() const;
  bool has_lease() const { return pairing.has_lease(now_millis); }
  std::size_t homes_held_by(record::RegionNumber region) const;
  // Returns the number of homes (rights to write) that this region holds although they belong to
  // the peer.
  std::size_t borrowed_homes() const;
  std::uint64_t hold_remaining_ms() const;
};

// `now_millis` is the cluster time. `is_current` is false if the view may lack recent changes.
Status status_of(const record::StateReader& view, std::uint64_t now_millis, bool is_current = true);

// Returns the response of GET /v1/region. `cluster` is this cluster's ID.
json::Value to_json(const Status& status, const std::string& cluster = {});

}  // namespace mainstay::region
