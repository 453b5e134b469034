// The records that the link keeps in the local collection `_regions`, beside those of the state
// machine. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "runtime/placement/rows.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/region/fault.hpp"

namespace mainstay::region {

inline constexpr const char* service_kind = "region";

// The time between two heartbeats, which is also how long a page request waits for changes.
inline Millis heartbeat_interval(const record::Pairing& pairing) {
  return Millis{static_cast<Millis::rep>(pairing.times.lease_ms * 2 / 15)};
}

// Whether the peer has shown that it exists. Until then, it is no fault that it is unreachable.
inline bool peer_exists(const record::Pairing& pairing) {
  return pairing.has_heard_peer() || pairing.has_joined();
}

// Whether the peer had merged more of this region's commits than `position`. Until the peer
// acknowledges one, Pairing::acknowledged is only the start of the pairing.
inline bool is_before_acknowledged(const record::Pairing& pairing, record::Revision position) {
  return pairing.acknowledged > pairing.started_at && position < pairing.acknowledged;
}

// This region has every write that the peer made up to this long ago. REQUIRES: has_heard_peer().
std::uint64_t lag_ms_of(const record::Pairing& pairing, std::uint64_t now_millis);

struct Duty : placement::Content {
  bool is_paused = false;  // Its content is compared, but no region has to run it.

  bool operator==(const Duty&) const = default;
};
// Adapters and services, such as "adapter shop".
using Duties = std::map<std::string, Duty>;
// These write and read the fields `duties` and `contents`. Release 0.7 has only the former.
void set_duties(json::Value& object, const Duties& duties);
std::optional<Duties> duties_in(const json::Value& object);

// The peer's counter in a record at the arbiter, at a time when this region had the peer's writes.
struct InStep {
  std::string arbiter;
  std::uint64_t counter = 0;

  bool operator==(const InStep&) const = default;
};

// What only the service knows. It is stored so that every node can show it.
struct Report {
  std::optional<Fault> link;
  std::optional<std::int64_t> clock_offset_ms;  // the peer's time minus this region's
  bool has_arbiter = false;                     // in the settings of the service
  std::optional<Fault> arbiter;
  std::optional<Duties> peer_duties = {};  // as last reported; release 0.6 reports none
  InStep in_step = {};

  bool operator==(const Report&) const = default;
};
// A report of the peer or of an earlier pairing counts as empty.
Report read_report(const record::StateReader& view, const record::Pairing& pairing);
record::Action put_report(const record::Pairing& pairing, const Report& report);

// An operator has given the lease to a region that depends on an arbiter. While this record exists,
// the region extends its own lease, because the arbiter may be unreachable.
enum class Override : std::uint8_t { none, resume, take_over };
inline constexpr const char* override_key = "override";
Override read_override(const record::StateReader& view, const record::Pairing& pairing);
record::Action put_override(const record::Pairing& pairing, Override kind);

}  // namespace mainstay::region
