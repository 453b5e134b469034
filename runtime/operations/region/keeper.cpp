// Every heartbeat names the arbiter on which the lease depends, and that name is stored as
// Pairing::arbiter. The name is the ID of the pair's record at the arbiter. The name determines how
// the lease is renewed:
//
//   empty       The heartbeat itself extends a lease that is still valid.
//   an ID       Each committed heartbeat starts a round (ArbiterRounds), which reads and updates
//               the arbiter's record. Its result, the verdict, lets the next heartbeat renew.
//   "changing"  Only the peer's acknowledgements renew the lease.
//
// next_command() returns the first of these commands that is due: an automatic take-over, the
// removal of an override, a switch to the default times, and a heartbeat.
//
// An override is a row that an operator's `region resume` or `region take-over` writes. While it
// exists, the heartbeats name no arbiter.
#include "runtime/operations/region/keeper.hpp"

#include <utility>

#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::region {

namespace {

bool had_lease_at_heartbeat(const record::Pairing& pairing) {
  return pairing.has_lease(pairing.beat_millis);
}

// Returns whether the verdict allows this region to renew its lease. A peer that takes over marks
// this region as lost only at the arbiter that the peer itself uses. Unless both regions use the
// same arbiter, a granted verdict therefore does not rule out a take-over. It may then extend a
// valid lease, but not revive an expired lease.
bool renews_lease(const Verdict& verdict, const record::Pairing& pairing) {
  const bool is_shared =
      pairing.arbiter == verdict.arbiter && pairing.peer_arbiter == verdict.arbiter;
  return verdict.is_granted && (is_shared || had_lease_at_heartbeat(pairing));
}

// Returns the command for a take-over that the arbiter has confirmed. The command also writes a row
// that marks the take-over as automatic. The integration hub's delivery workers read that row to
// determine how long to wait for the peer's outstanding calls to external systems.
record::Command automatic_take_over(const record::Pairing& pairing) {
  using json::Value;
  return record::take_over(
      {record::put_action(record::system_collection::regions, record::automatic_key,
                          Value::object({{"silence_ms", Value::number(pairing.times.silence_ms)},
                                         {"peer_version", Value::number(pairing.peer_version)}}))});
}

}  // namespace

std::optional<record::Command> Keeper::next_command(const Moment& moment) {
  const record::Pairing& pairing = moment.pairing;
  if (auto verdict = rounds_.take_verdict()) {
    verdict_ = std::move(verdict);
    if (verdict_->must_take_over) return automatic_take_over(pairing);
  }
  if (std::exchange(may_end_override_, false))
    if (auto command = end_override(moment)) return command;
  if (std::exchange(may_set_times_, false))
    if (auto command = follow_defaults(moment)) return command;
  // Bring the next heartbeat forward if the lease, and with it the heartbeat interval, has become
  // shorter.
  heartbeat_at_ = std::min(heartbeat_at_, moment.now + heartbeat_interval(pairing));
  if (moment.now < heartbeat_at_) return std::nullopt;
  heartbeat_at_ = moment.now + heartbeat_interval(pairing);
  is_beating_ = true;
  const std::optional<Verdict> verdict = std::exchange(verdict_, std::nullopt);
  if (read_override(moment.view, pairing) == Override::none) return heartbeat(moment, verdict);
  // While an operator overrides the arbiter, the heartbeat names no arbiter. The arbiter's verdict
  // is kept only if it allows the override to end, because end_override() waits for such a verdict.
  if (verdict && verdict->ends_override) verdict_ = verdict;
  return record::region_heartbeat();
}

// After a committed heartbeat, starts a round, in which this region reports to the arbiter that it
// is alive. The round waits for the commit, so that a region that cannot commit does not appear
// alive.
void Keeper::on_committed(const Result<record::Outcome>& outcome) {
  if (!std::exchange(is_beating_, false) || !outcome || outcome->refused) return;
  may_end_override_ = may_set_times_ = true;
  if (has_arbiter_) rounds_.begin();
}

// Returns the command that removes an operator's override of the arbiter, once the region has
// stopped using the arbiter. An override from a forced take-over stays longer, until the region has
// used it to clear its own "lost" mark at the arbiter.
std::optional<record::Command> Keeper::end_override(const Moment& moment) const {
  const Override kind = read_override(moment.view, moment.pairing);
  if (kind == Override::none || !moment.pairing.arbiter.empty()) return std::nullopt;
  const bool awaits_arbiter = kind == Override::take_over && has_arbiter_ &&
                              had_lease_at_heartbeat(moment.pairing) &&
                              !(verdict_ && verdict_->ends_override);
  if (awaits_arbiter) return std::nullopt;
  return record::guarded_remove(moment.view, record::system_collection::regions, override_key);
}

// Returns the command that switches to the default times for a pair with or without an arbiter.
// Without an arbiter, the lease is longer, because renewing an expired lease can require an
// operator.
std::optional<record::Command> Keeper::follow_defaults(const Moment& moment) const {
  const record::Pairing& pairing = moment.pairing;
  const record::Home home = record::home_of(record::read_homes(moment.view), record::default_home);
  if (!home.times.are_defaults || home.holder != pairing.self || !had_lease_at_heartbeat(pairing) ||
      !pairing.has_heard_peer())
    return std::nullopt;
  record::WantedTimes wanted = home.times;
  if (!has_arbiter_)
    wanted = {record::PairingTimes{}.lease_ms, record::PairingTimes{}.silence_ms, true};
  else if (!pairing.arbiter.empty() && pairing.arbiter == pairing.peer_arbiter)
    wanted = {record::arbiter_lease_ms, record::arbiter_silence_ms, true};
  if (wanted == home.times) return std::nullopt;
  return record::set_times(wanted);
}

// Returns the next heartbeat while no override exists. If the settings no longer name the arbiter
// that the region uses, the region first leaves that arbiter.
record::Command Keeper::heartbeat(const Moment& moment, const std::optional<Verdict>& verdict) {
  const record::Pairing& pairing = moment.pairing;
  const std::string& configured = rounds_.last_arbiter();
  const bool must_leave_arbiter =
      !has_arbiter_ || (!configured.empty() && configured != pairing.arbiter);
  if (pairing.arbiter == changing_arbiter || (!pairing.arbiter.empty() && must_leave_arbiter))
    return leave_arbiter(moment);
  changing_at_ = 0;
  if (verdict && renews_lease(*verdict, pairing))
    return record::renew_lease(verdict->arbiter, verdict->asked_at);
  // A region that is marked as lost must stop extending its own lease. A heartbeat extends the
  // lease only if it names no arbiter, so this heartbeat names one.
  if (verdict && !verdict->is_granted) return record::region_heartbeat(verdict->arbiter);
  return record::region_heartbeat(pairing.arbiter);
}

// Returns a heartbeat that names `changing_arbiter` until the peer has acknowledged that value, and
// then a heartbeat that names no arbiter.
record::Command Keeper::leave_arbiter(const Moment& moment) {
  if (moment.pairing.arbiter != changing_arbiter)
    changing_at_ = 0;
  else if (changing_at_ == 0)
    changing_at_ = moment.view.counters().revision;
  const bool peer_knows = changing_at_ != 0 && moment.pairing.acknowledged >= changing_at_;
  return record::region_heartbeat(peer_knows ? "" : std::string{changing_arbiter});
}

void Keeper::fill(Report& report, const record::Pairing& pairing) const {
  report.has_arbiter = has_arbiter_;
  report.in_step = rounds_.in_step().value_or(report.in_step);
  if (!has_arbiter_)
    report.arbiter.reset();
  else if (rounds_.fault())
    report.arbiter = rounds_.fault();
  else if (rounds_.has_result())
    // The last exchange with the configured arbiter succeeded. If the lease still depends on
    // another arbiter, the fault is `not_enrolled`. Otherwise, the report names any obstacle to an
    // automatic take-over.
    report.arbiter = pairing.arbiter.empty() || pairing.arbiter == rounds_.last_arbiter()
                         ? rounds_.obstacle()
                         : std::optional{Fault{Cause::not_enrolled}};
}

}  // namespace mainstay::region
