#include "runtime/integration/hub/outbound/call_window.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::integration {

namespace {

// For how long after a renewal of its lease a region may start calls to an external system. Both
// regions rely on this value, so increasing it requires a higher cluster version.
constexpr Millis call_window{4'000};
constexpr Millis call_window_margin{1'000};

bool has_call_window(const record::Pairing& pairing) {
  return pairing.is_paired() && pairing.has_heard_peer() && !pairing.arbiter.empty() &&
         pairing.times.lease_ms <= record::arbiter_lease_ms;
}

std::string calls_key(const std::string& adapter, record::RegionNumber region) {
  return "%calls/" + adapter + "/" + std::to_string(region);
}

json::Value calls_row(Millis lasts) {
  return json::Value::object({{"lasts_ms", json::Value::number(lasts.count())}});
}

}  // namespace

std::vector<record::Action> announce_calls(const record::StateReader& view,
                                           const std::string& adapter, Millis lasts) {
  const record::Pairing pairing = record::read_pairing(view);
  if (!pairing.is_paired() || pairing.arbiter.empty()) return {};
  // The call duration is announced if the regions use a call window. It is also announced if they
  // still have the default lease times, because they are then about to switch to the short lease.
  if (!has_call_window(pairing) &&
      !record::home_of(record::read_homes(view), record::default_home).times.are_defaults)
    return {};
  std::string key = calls_key(adapter, pairing.self);
  if (record::find_value(view, hub::states, key) == calls_row(lasts)) return {};
  return {record::put_action(hub::states, std::move(key), calls_row(lasts))};
}

Millis calls_of_peer(const record::StateReader& view, const std::string& adapter) {
  const auto row =
      record::find_value(view, hub::states, calls_key(adapter, record::read_pairing(view).peer));
  return Millis{row ? json::number_at(*row, "lasts_ms") : 0};
}

// The call window is the period after a lease renewal in which a call may start. The last renewal
// was at `until` minus the lease time, and the window ends `call_window` later.
//
// The current time is taken from the newest commit, because this node's clock could lag the clock
// that measures the lease. If a clock has been set back, commit timestamps stand still beyond the
// end of the lease, and the wall clock is used instead.
std::optional<Millis> call_window_left(const record::StateReader& view, WallTime now) {
  const record::Pairing pairing = record::read_pairing(view);
  if (!has_call_window(pairing) || MUTANT(region_call_window_ignored)) return std::nullopt;
  const Millis until{pairing.lease_until_millis};
  Millis time{view.counters().stamp.millis};
  if (time >= until)
    time = std::max(Millis{pairing.beat_millis}, std::chrono::ceil<Millis>(now.time_since_epoch()));
  return until - Millis{pairing.times.lease_ms} + call_window - time;
}

// The peer's last call ends at most `call_window` + `lasts` after the peer last renewed its lease.
// The take-over came at least `silence_ms` after that renewal, because it waits that long after the
// contact is lost. `silence_ms` can therefore be subtracted from the wait.
std::optional<Millis> short_wait_for_peer(const record::StateReader& view,
                                          const AdapterDefinition& definition, Millis lasts) {
  const record::Pairing pairing = record::read_pairing(view);
  if (!record::took_over_automatically(view, pairing) || pairing.primary_since != pairing.taken_at)
    return std::nullopt;
  const json::Value taken =
      record::find_value(view, record::system_collection::regions, record::automatic_key)
          .value_or(json::Value{});
  const std::uint64_t silence_ms = json::number_at(taken, "silence_ms");
  // The short wait is safe only if the peer certainly started its calls within `call_window` of a
  // lease renewal. That requires the short failover times of a pair with an arbiter, a peer release
  // that supports them, a call timeout of at most the default, and the same maximum call duration
  // in both regions.
  if (silence_ms > record::arbiter_silence_ms || silence_ms != pairing.times.silence_ms ||
      json::number_at(taken, "peer_version") < record::version_floor ||
      definition.effects.call_timeout > EffectsDefinition{}.call_timeout ||
      calls_of_peer(view, definition.name) != lasts)
    return std::nullopt;
  if (MUTANT(region_peer_calls_not_awaited)) return Millis{0};
  return std::max(Millis{0}, call_window + lasts + call_window_margin - Millis{silence_ms});
}

}  // namespace mainstay::integration
