// The records that the region service stores in the local collection `_regions`, in addition to the
// state machine's records. Does no I/O.
//
// The region service runs the replication link to the other region of a pair, the peer. It also
// renews this region's lease (its permission to write), optionally through a third cluster, the
// arbiter.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/operations/region/fault.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::region {

inline constexpr const char* service_kind = "region";

// Returns the time between two heartbeats, for example 2 s for a lease of 15 s. A request for the
// peer's commits also waits this long for changes.
inline Millis heartbeat_interval(const record::Pairing& pairing) {
  return Millis{static_cast<Millis::rep>(pairing.times.lease_ms * 2 / 15)};
}

// Returns whether the peer is known to exist. Until then, an unreachable peer is not a fault.
inline bool peer_exists(const record::Pairing& pairing) {
  return pairing.has_heard_peer() || pairing.has_joined();
}

// Returns whether the peer has already acknowledged a later revision than `position`. Before the
// first acknowledgement, Pairing::acknowledged holds only the start of the pairing, which does not
// count.
inline bool is_before_acknowledged(const record::Pairing& pairing, record::Revision position) {
  return pairing.acknowledged > pairing.started_at && position < pairing.acknowledged;
}

// Returns the replication lag. This region has all writes of the peer that are older than this.
// REQUIRES: has_heard_peer().
std::uint64_t lag_ms_of(const record::Pairing& pairing, std::uint64_t now_millis);

// An adapter or a service that the primary region must run, with the hashes of its code.
struct Duty : placement::Content {
  bool is_paused = false;  // A paused duty is still compared between the regions, but need not run.
  // The nodes that fail the duty's access test. `access` is the result of its assigned node.
  std::map<std::uint64_t, std::string> failing_nodes = {};  // The values are the problems.

  bool operator==(const Duty&) const = default;
};
// The duties by type and name, such as "adapter shop".
using Duties = std::map<std::string, Duty>;
// These functions write and read two JSON fields. `duties` lists the names of the duties that are
// not paused. `contents` maps the name of every duty to its hashes. A row of release 0.7 has only
// `duties`.
void set_duties(json::Value& object, const Duties& duties);
std::optional<Duties> duties_in(const json::Value& object);

// The peer's heartbeat counter at the arbiter, at the last time when this region was up to date
// with the peer's writes. `arbiter` is the ID of the arbiter's record.
struct InStep {
  std::string arbiter;
  std::uint64_t counter = 0;

  bool operator==(const InStep&) const = default;
};

// The state that only the region service can observe. It is stored so that every node can show it.
struct Report {
  // The reason why the link does not work, if there is one.
  std::optional<Fault> link;
  std::optional<std::int64_t> clock_offset_ms;  // The peer's time minus this region's time.
  bool has_arbiter = false;                     // Whether the service's settings name an arbiter.
  // The reason why the arbiter cannot be used or would allow no automatic take-over, if there is
  // one.
  std::optional<Fault> arbiter;
  // The peer's adapters and services, as the peer last reported them.
  std::optional<Duties> peer_duties = {};
  InStep in_step = {};
  // When the first of the arbiter's certificates expires, in Unix milliseconds, or 0 if unknown.
  std::uint64_t arbiter_expires_millis = 0;

  bool operator==(const Report&) const = default;
};
// Reads the stored Report. Returns an empty Report if the stored one is from an earlier pairing, or
// was copied from the peer.
Report read_report(const record::StateReader& view, const record::Pairing& pairing);
record::Action put_report(const record::Pairing& pairing, const Report& report);

// Records that an operator has granted the lease to a region that normally depends on an arbiter.
// While this record exists, the region extends its own lease, because the arbiter may be
// unreachable.
enum class Override : std::uint8_t { none, resume, take_over };
inline constexpr const char* override_key = "override";
Override read_override(const record::StateReader& view, const record::Pairing& pairing);
record::Action put_override(const record::Pairing& pairing, Override kind);

}  // namespace mainstay::region
