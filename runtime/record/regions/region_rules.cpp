// The rules ensure that two regions never use the same home at the same time. A region may take
// over the peer's homes only after the peer has been silent for `silence_ms`. That is at least
// twice the lease, so the peer's lease has ended by then.
//
// There are two entry points, and both start with advance_clocks(). after_command() runs the
// function of RegionRules that the command names. after_page() records the progress of a merge.
//
// The life cycle of a lease (`lease_until_millis`):
//
// 1. The first region needs no lease until it merges its first page, which starts the lease.
// 2. The lease is renewed, even after it has expired, when the peer acknowledges a heartbeat or the
// arbiter confirms it. Without an arbiter, each heartbeat also extends a valid lease.
// 3. advance_clocks() sets the lease to 0 once it has expired, or if the clock goes back too far.
// 4. A take-over or an operator's `region resume` starts a lease without the peer.
//
// Terms used in this file:
// - The hold is how long a region keeps commits that the peer has not acknowledged.
// - The second region joins by being restored from a backup of the first.
// - An arbiter is an optional third party that confirms leases and allows automatic take-overs.
// - `stamp_floor` is the version clock, which gives record versions their timestamps. When both
//   regions write a record, the greater timestamp wins.
// - `beat_millis` is the time of this region's last region command, such as a heartbeat.
// - `heard_millis` is when the last page was merged, or 0 if none has been. `peer_clock_millis` is
//   the peer's time in that page.
// - `position` is the peer's revision up to which this region has merged. `acknowledged` is this
//   region's revision up to which the peer has merged.
// - A home's `holder` may write at present. `belongs` is the region to which `hand-over --back`
//   returns the home.
// - MUTANT(name) is false except in tests that inject the named bug.
#include "runtime/record/regions/region_rules.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

namespace {

constexpr std::size_t arbiter_bytes_max = 128;
constexpr std::uint64_t lease_ms_min = 100;
constexpr std::uint64_t pairing_time_ms_max = 366ULL * 24 * 3'600'000;
// The version clock (`stamp_floor`) gives record versions their timestamps. If it is ahead of the
// cluster time by more than this, a wrong clock has advanced it, and it is reset.
constexpr std::uint64_t version_clock_ahead_ms_max = 2 * peer_clock_ahead_ms_max;

Failure region_conflict(std::string message) {
  return fail(Errc::conflict, std::move(message));
}

// Returns the time against which the lease is checked, which is the log entry's time.
std::uint64_t lease_time(const Pairing& pairing, const RegionMoment& now) {
  if (MUTANT(region_lease_in_replicated_time))
    return std::max({now.millis, now.stamp.millis, pairing.stamp_floor.millis});
  return now.millis;
}

// Runs at the start of every region command. It advances the clock for record versions
// (`stamp_floor`) and the time of the last command (`beat_millis`). An expired lease is cleared, so
// that it stays expired even if the clock later goes back. If most nodes' clocks do not confirm the
// time, only `stamp_floor` advances.
void advance_clocks(Pairing& pairing, const RegionMoment& now) {
  pairing.stamp_floor = version_stamp(pairing, now.revision, now.stamp);
  if (pairing.stamp_floor.millis > now.stamp.millis + version_clock_ahead_ms_max)
    pairing.stamp_floor = now.stamp;
  pairing.floor_revision = now.revision;
  if (!now.is_confirmed) return;
  const std::uint64_t millis = lease_time(pairing, now);
  if (!pairing.has_lease(millis)) pairing.lease_until_millis = 0;
  // The clock has gone back too far, so stored times may lie in the future. The lease and any pause
  // end, and the peer's silence is measured again from the current time.
  if (millis + lease_step_back_ms_max < pairing.beat_millis) {
    // Until the peer's first page has been merged, has_lease() is always true in the first region.
    // The check above may therefore have kept the lease, so it is ended here.
    if (!MUTANT(region_lease_survives_step_back)) pairing.lease_until_millis = 0;
    pairing.stepped_back_at = now.revision;
    pairing.paused_until_millis = 0;
    if (pairing.has_heard_peer()) {
      // A take-over estimates the peer's current time as `peer_clock_millis` plus the time since
      // `heard_millis`. `heard_millis` is about to be reset, so the time that has passed since the
      // last page is added to `peer_clock_millis`. The estimate then stays correct.
      pairing.peer_clock_millis +=
          pairing.beat_millis - std::min(pairing.beat_millis, pairing.heard_millis);
      pairing.heard_millis = std::max<std::uint64_t>(millis, 1);
    }
    pairing.beat_millis = millis;
  }
  pairing.beat_millis = std::max(pairing.beat_millis, millis);
}

// Extends the lease to one lease length after `since`, unless the time is unconfirmed or that end
// has already passed.
void extend_lease(Pairing& pairing, std::uint64_t since, const RegionMoment& now) {
  const std::uint64_t until = since + pairing.times.lease_ms;
  if (now.is_confirmed && until > lease_time(pairing, now))
    pairing.lease_until_millis = std::max(pairing.lease_until_millis, until);
}

// Renews the lease after the peer or the arbiter has confirmed that it saw this region alive at
// `revision`. That party allows no take-over until the silence time has passed after that. The
// lease can therefore run from this region's last heartbeat as of that revision, which pairing_at()
// reads from the history. For example, with a lease of 15 s, a heartbeat at second 100 that is
// confirmed at second 104 extends the lease to second 115.
//
// A revision from before this pairing, or from before the clock last went back, is ignored.
void extend_lease_from(const StateReader& view, Pairing& pairing, Revision revision,
                       const RegionMoment& now) {
  if (revision < std::max(pairing.started_at, pairing.stepped_back_at)) return;
  const auto then = pairing_at(view, revision);
  if (then) extend_lease(pairing, then->beat_millis, now);
}

void become_primary(Pairing& pairing, const RegionMoment& now) {
  pairing.primary_since = now.revision;
  pairing.primary_since_millis = now.millis;
}

// Records a take-over, and advances the version clock beyond the peer's estimated clock. Versions
// written after the take-over then win against versions that the peer has not sent yet.
TakeOver begin_take_over(Pairing& pairing, const RegionMoment& now) {
  if (pairing.has_heard_peer() && !MUTANT(region_take_over_keeps_time)) {
    const std::uint64_t since = now.millis - std::min(now.millis, pairing.heard_millis);
    const std::uint64_t passed = std::max(
        {pairing.peer_clock_millis + since, pairing.peer_floor_millis, pairing.stamp_floor.millis});
    pairing.stamp_floor = {passed + 1, 0};
  }
  pairing.taken_at = now.revision;
  pairing.returned_at = 0;
  become_primary(pairing, now);
  return {pairing.self, pairing.stamp_floor, now.millis};
}

Result<void> check_times(const PairingTimes& times) {
  if (times.hold_ms == 0 ||
      std::max({times.hold_ms, times.lease_ms, times.silence_ms}) > pairing_time_ms_max)
    return fail(Errc::invalid_argument,
                "the hold, the lease and the silence must be longer than 0 and at most 366 days");
  if (times.lease_ms < lease_ms_min || times.silence_ms < 2 * times.lease_ms)
    return fail(Errc::invalid_argument,
                "the lease must last at least 100 ms, and the silence before a take-over at least "
                "twice as long");
  return {};
}

// Applies a requested change of the pair's lease length and silence time (the wait before a
// take-over), but only the part that is safe regardless of the peer's settings: a longer silence
// time and a shorter lease.
void tighten_times(RegionState& state, const RegionMoment& now) {
  const WantedTimes wanted = home_of(state.homes, default_home).times;
  Pairing& pairing = state.pairing;
  if (wanted.lease_ms == 0 || now.version < region_times_version) return;
  pairing.times.silence_ms = std::max(pairing.times.silence_ms, wanted.silence_ms);
  if (wanted.lease_ms >= pairing.times.lease_ms) return;
  pairing.times.lease_ms = wanted.lease_ms;
  pairing.lease_until_millis = std::min(pairing.lease_until_millis, now.millis + wanted.lease_ms);
}

// Applies a requested change of the lease length and silence time completely, once the peer has
// applied its safe part (tighten_times()). The requested times are stored in the default home's
// record. The peer knows them if it wrote that record or has acknowledged it.
void adopt_times(const StateReader& view, RegionState& state, const RegionMoment& now) {
  tighten_times(state, now);
  const WantedTimes wanted = home_of(state.homes, default_home).times;
  Pairing& pairing = state.pairing;
  if (wanted.lease_ms == 0 || std::min(now.version, pairing.peer_version) < region_times_version)
    return;
  const Record home = view.find_record(system_collection::homes, default_home).value_or(Record{});
  if (home.origin_region == pairing.self && home.revision > pairing.acknowledged &&
      !MUTANT(region_times_not_acknowledged))
    return;
  pairing.times.lease_ms = wanted.lease_ms;
  pairing.times.silence_ms = wanted.silence_ms;
}

// Applies one command to `state`. `given` holds the command's parameters. After an error, the
// caller must discard `state`.
class RegionRules {
 public:
  RegionRules(const StateReader& view, RegionState& state, const json::Value& given,
              const RegionMoment& now)
      : view_{view}, state_{state}, pairing_{state.pairing}, given_{given}, now_{now} {}

  Result<void> run(std::string_view verb, const std::string& operation) {
    if (verb == region_verb::pair) return pair(operation);
    if (verb == region_verb::join) return join();
    if (!pairing_.is_paired())
      return region_conflict(
          "this cluster is not paired with a region. Run `mainstay region add` to pair it");
    if (verb == region_verb::remove) return remove(true);
    if (verb == region_verb::unpair_copy) return remove(false);
    if (verb == region_verb::heartbeat) return heartbeat();
    if (verb == region_verb::resume) return resume();
    if (verb == region_verb::move_home) return move_home();
    if (verb == region_verb::hand_over) return hand_over();
    if (verb == region_verb::take_over) return take_over();
    if (verb == region_verb::pause) return pause();
    if (verb == region_verb::set_times && now_.version >= region_times_version) return set_times();
    return fail(Errc::unsupported, "this release does not know the region command");
  }

 private:
  std::string text(const char* name) const { return json::text_of(given_, name); }
  std::uint64_t number(const char* name) const { return json::number_at(given_, name); }
  std::string peer() const { return "region '" + pairing_.peer_name + "'"; }

  // Returns a new Pairing with only the fields that carry over from the previous pairing.
  Pairing lineage() const {
    Pairing next;
    next.self = pairing_.self;
    next.last_number = pairing_.last_number;
    next.source = pairing_.source;
    next.shared_until = pairing_.shared_until;
    next.stamp_floor = pairing_.stamp_floor;
    next.floor_revision = next.started_at = next.acknowledged = now_.revision;
    return next;
  }

  Result<void> pair(const std::string& operation) {
    if (pairing_.is_paired())
      return region_conflict("this cluster is already paired with " + peer() +
                             ", and there can be only two regions. To replace that region, run "
                             "`mainstay region remove` first");
    Pairing next = lineage();
    next.self_name = text("self");
    next.peer_name = text("peer");
    next.times = {number("hold_ms"), number("lease_ms"), number("silence_ms")};
    TRY(check_region_name(next.self_name));
    TRY(check_region_name(next.peer_name));
    if (next.self_name == next.peer_name)
      return fail(Errc::invalid_argument, "the two regions must have different names");
    TRY(check_times(next.times));
    next.id = hex_of(xxh3_128(operation + " " + std::to_string(now_.millis), now_.revision));
    if (next.self == 0) next.self = ++next.last_number;
    next.peer = ++next.last_number;
    next.paired_at = now_.revision;
    next.beat_millis = pairing_.beat_millis;
    next.primary_since = pairing_.primary_since;
    next.primary_since_millis = pairing_.primary_since_millis;
    // The default home belongs to this region and is held by it.
    state_.homes = {{default_home, {next.self, next.self, pairing_.taken_before_removal}}};
    if (json::flag_at(given_, "default_times"))
      state_.homes[default_home].times = {next.times.lease_ms, next.times.silence_ms, true};
    pairing_ = std::move(next);
    return {};
  }

  Result<void> check_join(const std::string& name, Revision copied_until) const {
    if (!pairing_.is_paired())
      return region_conflict("the backup is not from a paired cluster. Run `mainstay region add " +
                             name + "` in the first region, and then use a newer backup");
    if (name != pairing_.peer_name)
      return region_conflict("the backup is from region '" + pairing_.self_name +
                             "', which was paired with '" + pairing_.peer_name + "', not with '" +
                             name + "'. Check `--as-region` and `--from`");
    if (pairing_.has_joined() || pairing_.has_heard_peer())
      return region_conflict(peer() + " exists already. To replace it, run `mainstay region " +
                             "remove` and `mainstay region add` in '" + pairing_.self_name +
                             "', and then use a newer backup");
    if (copied_until < pairing_.paired_at || copied_until >= now_.revision)
      return fail(Errc::invalid_argument, "the copy does not end at the given revision");
    return {};
  }

  // Turns this cluster into the second region of the pair. It runs on a restored backup of the
  // first region, so `pairing_` is still that region's view. The roles of self and peer are swapped
  // here.
  Result<void> join() {
    TRY(check_join(text("name"), number("copied_until")));
    Pairing next = lineage();
    next.id = pairing_.id;
    next.self = pairing_.peer;
    next.peer = next.source = pairing_.self;
    next.self_name = pairing_.peer_name;
    next.peer_name = pairing_.self_name;
    next.peer_cluster = text("peer_cluster");
    next.times = pairing_.times;
    next.paired_at = pairing_.paired_at;
    next.position = next.shared_until = number("copied_until");
    next.position_millis = now_.stamp.millis;
    pairing_ = std::move(next);
    return {};
  }

  // Ends the pairing. With `may_promote`, this counts as a take-over unless this region is the
  // primary and has a valid lease. A restored backup passes false, and never takes over.
  Result<void> remove(bool may_promote) {
    if (!may_promote && MUTANT(region_restore_stays_paired)) return {};
    const Home home = home_of(state_.homes, default_home);
    // If a primary's lease has expired, the peer may have taken over unnoticed.
    const bool is_acting =
        home.holder == pairing_.self &&
        (pairing_.has_lease(lease_time(pairing_, now_)) || MUTANT(region_removal_ignores_lease));
    const bool promotes = may_promote && !is_acting;
    pairing_.taken_before_removal =
        promotes ? begin_take_over(pairing_, now_) : last_take_over(view_);
    pairing_.peer = 0;
    state_.homes.clear();
    return {};
  }

  Result<void> heartbeat() {
    pairing_.arbiter = text("arbiter");
    if (pairing_.arbiter.size() > arbiter_bytes_max)
      return fail(Errc::invalid_argument, "the name of the arbiter is longer than 128 bytes");
    // Without an arbiter, a heartbeat extends only a lease that has not expired. After an expiry,
    // the peer may have taken over. `asked_at` is set if the arbiter has confirmed this region.
    const bool is_valid = pairing_.lease_until_millis != 0 || MUTANT(region_lease_renewed_alone);
    if (pairing_.arbiter.empty() && is_valid)
      extend_lease(pairing_, lease_time(pairing_, now_), now_);
    if (const Revision asked_at = number("asked_at"); asked_at != 0)
      extend_lease_from(view_, pairing_, asked_at, now_);
    return {};
  }

  Result<void> check_time() const {
    if (now_.is_confirmed) return {};
    return region_conflict(
        "the clocks of this region's nodes do not agree, so it cannot hold a lease. Run `mainstay "
        "doctor`, and correct the clocks");
  }

  Result<void> resume() {
    TRY(check_time());
    extend_lease(pairing_, lease_time(pairing_, now_), now_);
    return {};
  }

  // Checks that the peer is reachable before it gets a home (a right to write). Otherwise neither
  // region could write to the home's collections.
  Result<void> check_peer_can_receive() const {
    if (pairing_.peer_has_merged && !pairing_.is_peer_silent(now_.millis)) return {};
    return region_conflict("cannot give a home to " + peer() +
                           " while the link is down. Run `mainstay region status` to see why");
  }

  Result<void> check_may_have_home(const std::string& collection) const {
    if (collection == default_home) return {};
    if (is_internal(collection))
      return fail(Errc::invalid_argument,
                  "Mainstay's own collections cannot have a home of their own. To move them, run "
                  "`mainstay region hand-over`");
    TRY(check_collection_name(collection));
    if (!find_value(view_, system_collection::collections, collection))
      return fail(Errc::not_found, "there is no collection '" + collection + "'");
    if (state_.homes.contains(collection) || state_.homes.size() <= own_homes_max) return {};
    return region_conflict("at most " + std::to_string(own_homes_max) +
                           " collections can have a home of their own");
  }

  Result<void> move_home() {
    const std::string collection = text("collection");
    const RegionNumber region = pairing_.number_of(text("region"));
    if (region == 0)
      return fail(Errc::not_found, "there is no such region. The regions are '" +
                                       pairing_.self_name + "' and '" + pairing_.peer_name + "'");
    TRY(check_may_have_home(collection));
    TRY(check_holder(state_, collection, now_, "move the home of '" + collection + "'"));
    if (region != pairing_.self) TRY(check_peer_can_receive());
    Home& home = state_.homes[collection];
    home.belongs = home.holder = region;
    if (collection == default_home) home.taken = last_take_over(view_);
    return {};
  }

  // Gives the peer all homes that this region holds. With "back", it gives only the homes that
  // belong to the peer.
  Result<void> hand_over() {
    const bool back = json::flag_at(given_, "back");
    bool gave = false;
    for (auto& [name, home] : state_.homes) {
      if (home.holder != pairing_.self || (back && home.belongs != pairing_.peer)) continue;
      TRY(check_holder(state_, name, now_, "hand over"));
      home.holder = pairing_.peer;
      if (name == default_home) home.taken = last_take_over(view_);
      gave = true;
    }
    if (gave) return check_peer_can_receive();
    return region_conflict("there is nothing to hand over: region '" + pairing_.self_name +
                           "' holds no home" + (back ? " that belongs to " + peer() : ""));
  }

  Result<void> check_take_over() const {
    TRY(check_time());
    if (!pairing_.has_heard_peer() || !pairing_.peer_has_merged)
      return region_conflict("cannot take over, because the link to " + peer() +
                             " has never worked in both directions. To go on without that "
                             "region, run `mainstay region remove`");
    if (now_.millis < pairing_.paused_until_millis)
      return region_conflict("cannot take over while the link is paused, because " + peer() +
                             " may be running. End the pause first");
    if (pairing_.is_peer_silent(now_.millis)) return {};
    const std::uint64_t left = pairing_.heard_millis + pairing_.times.silence_ms - now_.millis;
    return region_conflict("cannot take over, because " + peer() +
                           " answered recently. If it has stopped, try again in " +
                           std::to_string(left / 1000 + 1) +
                           " s. If it is running, run `mainstay region hand-over` there");
  }

  Result<void> take_over() {
    TRY(check_take_over());
    // The take-over is also stored in the local pairing row, which the peer cannot overwrite.
    pairing_.taken_before_removal = begin_take_over(pairing_, now_);
    state_.homes[default_home].taken = pairing_.taken_before_removal;
    for (auto& [name, home] : state_.homes) home.holder = pairing_.self;
    extend_lease(pairing_, lease_time(pairing_, now_), now_);
    return {};
  }

  Result<void> pause() {
    const std::uint64_t duration = number("duration_ms");
    if (duration >= pairing_.times.hold_ms)
      return fail(Errc::invalid_argument, "a pause of the link must be shorter than the hold");
    pairing_.paused_until_millis = duration == 0 ? 0 : now_.millis + duration;
    return {};
  }

  Result<void> set_times() {
    const WantedTimes wanted{number("lease_ms"), number("silence_ms"),
                             json::flag_at(given_, "default_times")};
    TRY(check_times({pairing_.times.hold_ms, wanted.lease_ms, wanted.silence_ms}));
    TRY(check_holder(state_, default_home, now_, "change the times of the pair"));
    WantedTimes& stored = state_.homes[default_home].times;
    // A switch to the default lease and silence times never replaces times that an operator has
    // chosen.
    if (wanted.are_defaults && !stored.are_defaults)
      return region_conflict("an operator has set the times of this pair");
    stored = wanted;
    return {};
  }

  const StateReader& view_;
  RegionState& state_;
  Pairing& pairing_;
  const json::Value& given_;
  const RegionMoment& now_;
};

}  // namespace

Result<RegionState> after_command(const StateReader& view, RegionState state,
                                  const Command& command, const RegionMoment& now) {
  if (command.actions.empty()) return fail(Errc::invalid_argument, "the region command is empty");
  TRY_ASSIGN(const json::Value given, json::parse(command.actions[0].value.view()));
  advance_clocks(state.pairing, now);
  TRY(RegionRules(view, state, given, now).run(command.actions[0].key, command.operation));
  tighten_times(state, now);
  return state;
}

RegionState after_page(const StateReader& view, RegionState state, const Page& page,
                       const Merged& merged, const RegionMoment& now) {
  Pairing& pairing = state.pairing;
  advance_clocks(pairing, now);
  if (!MUTANT(region_merge_keeps_time))
    pairing.stamp_floor = std::max(pairing.stamp_floor, merged.newest_stamp);
  // Until this first page, the region that created the pairing needed no lease. Its peer cannot
  // have taken over yet, so the lease starts here.
  if ((!pairing.has_joined() && !pairing.has_heard_peer()) || MUTANT(region_lease_from_any_page))
    extend_lease(pairing, lease_time(pairing, now), now);
  // `page.acknowledged` says how far the peer has merged this region's commits. It is accepted only
  // if the whole page was merged, because only then have all commits arrived that the peer made
  // before that acknowledgement.
  if (merged.position == page.end) {
    pairing.acknowledged = std::max(pairing.acknowledged, page.acknowledged);
    pairing.position_millis = std::max(pairing.position_millis, page.end_millis);
    pairing.peer_has_merged = pairing.peer_has_merged || page.acknowledged != 0;
    extend_lease_from(view, pairing, page.acknowledged, now);
  }
  pairing.position = merged.position;
  pairing.peer_cluster = page.cluster;
  pairing.peer_version = page.version;
  pairing.peer_newest_version = page.newest_version;
  pairing.peer_arbiter = page.arbiter;
  pairing.heard_millis = std::max<std::uint64_t>(now.millis, 1);
  pairing.peer_clock_millis = page.clock_millis;
  pairing.peer_floor_millis = page.floor_millis;
  // Records the first merge after a take-over, which shows that the lost peer is back.
  if (pairing.taken_at != 0 && pairing.returned_at == 0) pairing.returned_at = now.revision;
  if (merged.has_default_home && home_of(state.homes, default_home).holder == pairing.self)
    become_primary(pairing, now);
  adopt_times(view, state, now);
  return state;
}

Result<void> check_holder(const RegionState& state, std::string_view collection,
                          const RegionMoment& now, std::string_view deed) {
  const Pairing& pairing = state.pairing;
  const RegionNumber holder = home_of(state.homes, collection).holder;
  // The first region needs no lease until it has merged a page, because the peer cannot take over
  // before then.
  const bool is_unopposed = !pairing.has_joined() && !pairing.has_heard_peer();
  const bool has_lease =
      (now.is_confirmed || is_unopposed) && pairing.has_lease(lease_time(pairing, now));
  if (holder == pairing.self && has_lease) return {};
  const std::string cannot = "region '" + pairing.self_name + "' cannot " + std::string{deed};
  if (holder != pairing.self)
    return fail(Errc::wrong_region, cannot + ", because region '" + pairing.name_of(holder) +
                                        "' holds the home. Send the request there");
  return fail(Errc::wrong_region,
              cannot + (now.is_confirmed
                            ? ", because its lease has expired. Run `mainstay region status`"
                            : ", because its nodes' clocks do not agree. Run `mainstay doctor`"));
}

}  // namespace mainstay::record
