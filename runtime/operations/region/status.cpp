// status_of() combines two stored inputs. record::Pairing is the state machine's record of the
// pair, with the lease and the progress of the replication. The Report (rows.hpp) holds the faults
// that only the region service, which runs the link, can observe. ProblemFinder then turns the
// status into problems, each with a remedy.
//
// In the pairing, `beat_millis` is the time of this region's last heartbeat, and `heard_millis` is
// the time of the last merge of the peer's commits. awaits_return() is true from a take-over until
// the peer has acknowledged it.
#include "runtime/operations/region/status.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/region/keeper.hpp"
#include "runtime/operations/region/receiver.hpp"

namespace mainstay::region {

namespace {

std::uint64_t millis_between(std::uint64_t earlier, std::uint64_t later) {
  return later - std::min(later, earlier);
}

// Returns whether the region service has committed a heartbeat within the last lease period.
bool is_service_running(const Status& status) {
  return millis_between(status.pairing.beat_millis, status.now_millis) <
         status.pairing.times.lease_ms;
}

// Returns the reason why replication from the other region does not work, or nullopt if it works.
// The link counts as up only if the peer's commits have arrived recently. The region service's
// stored `report` supplies the reason if they have not.
std::optional<Fault> link_fault_of(const Status& status, const Report& report) {
  const record::Pairing& pairing = status.pairing;
  if (status.now_millis < pairing.paused_until_millis) return Fault{Cause::paused};
  if (!is_service_running(status)) return Fault{Cause::service_not_running};
  // An unreachable peer is not a fault until the peer is known to exist.
  if (report.link && (peer_exists(pairing) || report.link->cause != Cause::unreachable))
    return report.link;
  if (!pairing.has_heard_peer())
    return Fault{Cause::not_joined, report.link ? report.link->detail : ""};
  if (millis_between(pairing.heard_millis, status.now_millis) >= pairing.times.lease_ms)
    return Fault{Cause::silent};
  return std::nullopt;
}

LinkState link_state_of(const std::optional<Fault>& fault) {
  if (!fault) return LinkState::up;
  if (fault->cause == Cause::not_joined) return LinkState::waiting;
  if (fault->cause == Cause::paused || fault->cause == Cause::peer_paused) return LinkState::paused;
  return needs_operator(fault->cause) ? LinkState::stopped : LinkState::down;
}

// Returns the reason why this region could not take over automatically, if there is one. A region
// is enrolled once its heartbeats name the arbiter.
std::optional<Fault> arbiter_fault_of(const Status& status, const Report& report) {
  const record::Pairing& pairing = status.pairing;
  if (!is_service_running(status)) return Fault{Cause::service_not_running};
  if (report.arbiter) return report.arbiter;
  if (!report.has_arbiter || pairing.arbiter.empty() || pairing.arbiter == changing_arbiter)
    return Fault{Cause::not_enrolled};
  if (pairing.peer_arbiter != pairing.arbiter) return Fault{Cause::peer_not_enrolled};
  // Unless an operator has set the lease and silence times, the pair switches to shorter defaults
  // once both regions use the arbiter. The standby region counts as enrolled (using the arbiter)
  // only when it has these shorter times.
  const bool awaits_times =
      record::home_of(status.homes, record::default_home).times.are_defaults &&
      pairing.times.silence_ms != record::arbiter_silence_ms;
  if (awaits_times && !status.is_primary()) return Fault{Cause::not_enrolled};
  return std::nullopt;
}

// Returns the age of the oldest commit that the peer has not acknowledged. If that commit has
// already been discarded (it is at or below `floor`), the result is at least `hold_ms`, the time
// for which such commits are kept.
std::uint64_t unacknowledged_ms_of(const record::StateReader& view, const Status& status) {
  const record::Revision after = std::max(status.pairing.acknowledged, status.pairing.started_at);
  std::uint64_t age = 0;
  view.scan_commits(after, [&](const record::Commit& commit) {
    age = millis_between(commit.stamp.millis, status.now_millis);
    return false;
  });
  return view.counters().floor > after ? std::max(age, status.pairing.times.hold_ms) : age;
}

// Collects the problems of a status.
class ProblemFinder {
 public:
  explicit ProblemFinder(const Status& status) : status_{status}, peer_{status.pairing.peer_name} {}

  std::vector<Problem> find(const record::StateReader& view) && {
    check_link();
    check_lag();
    check_acknowledgements();
    check_homes();
    check_take_over(view);
    check_standby(view);
    check_access(view);
    check_conflicts();
    check_clock();
    check_version_clock();
    if (status_.arbiter_fault && status_.arbiter_fault->cause != Cause::service_not_running &&
        status_.link != LinkState::waiting)
      add_fault("region-arbiter", false, "", *status_.arbiter_fault);
    check_arbiter_certificate(view);
    return std::move(problems_);
  }

 private:
  void add(const char* code, bool is_critical, json::Object params, std::string text,
           std::string remedy) {
    params.emplace_back("peer", json::Value::string(peer_));
    problems_.push_back(
        {{code, std::move(params), std::move(text)}, is_critical, std::move(remedy)});
  }

  void add_fault(const char* code, bool is_critical, const char* lead, const Fault& fault,
                 json::Object params = {}) {
    const cluster::CodedText words = describe(fault, peer_);
    params.emplace_back("reason", json::Value::string(words.code));
    params.emplace_back("detail", json::Value::string(fault.detail));
    add(code, is_critical, std::move(params), lead + words.text,
        remedy_of(fault.cause, peer_, status_.homes_held_by(status_.pairing.peer) != 0));
  }

  void check_link() {
    if (!status_.link_fault) return;
    const Fault& fault = *status_.link_fault;
    if (status_.link == LinkState::stopped)
      return add_fault("region-link-stopped", true, "the link has stopped because ", fault);
    if (status_.link == LinkState::down)
      return add_fault("region-link-down", true, "the link is down because ", fault);
    if (status_.link == LinkState::waiting) return add_fault("region-not-joined", false, "", fault);
    const WallTime until = WallTime{} + Millis{status_.pairing.paused_until_millis};
    add_fault(
        "region-link-paused", false, "", fault,
        {{"until", cluster::string_or_null(fault.cause == Cause::paused ? time_text(until) : "")}});
  }

  void check_lag() {
    if (status_.lag_ms > lag_ms_max) {
      const std::uint64_t seconds = *status_.lag_ms / 1000;
      add("region-lag", true, {{"seconds", json::Value::number(seconds)}},
          fmt::format("this region may lack the last {} s of the writes of region {}", seconds,
                      peer_),
          "Run `mainstay region status`. If the link is up, check its bandwidth and the load of "
          "this region");
    }
    const std::uint64_t remaining_ms = status_.hold_remaining_ms();
    if (remaining_ms >= status_.pairing.times.hold_ms / 2) return;
    if (remaining_ms == 0)
      return add("region-hold-low", true, {{"seconds", json::Value::number(remaining_ms)}},
                 fmt::format("region {} has not acknowledged this region's changes within the "
                             "hold, so they can be discarded at any time",
                             peer_),
                 "Restore the link now. If it then stops, one region must join again");
    add("region-hold-low", true, {{"seconds", json::Value::number(remaining_ms / 1000)}},
        fmt::format("region {} has not acknowledged this region's changes for a long time, and "
                    "they are kept for another {} min",
                    peer_, (remaining_ms + 59'999) / 60'000),
        "Restore the link before the hold ends. Afterwards, one region must join again");
  }

  // Reports a peer that has stopped acknowledging this region's writes, although its own writes
  // still arrive. check_link() has already reported a link that is not up.
  void check_acknowledgements() {
    if (status_.link != LinkState::up || status_.unacknowledged_ms <= lag_ms_max) return;
    const std::uint64_t seconds = status_.unacknowledged_ms / 1000;
    add("region-unacknowledged", true, {{"seconds", json::Value::number(seconds)}},
        fmt::format("region {} has not acknowledged the last {} s of this region's writes", peer_,
                    seconds),
        fmt::format("Run `mainstay region status` in region {}, and check that its nodes can "
                    "connect to this region",
                    peer_));
  }

  void check_homes() {
    if (!status_.has_lease() && status_.homes_held_by(status_.pairing.self) != 0)
      add("region-lease-expired", true, {},
          "this region's lease has expired, so it runs no adapters and rejects writes to "
          "collections that have a home",
          fmt::format("Restore the link to region {0} in both directions, and check it there with "
                      "`mainstay region status`. If you are sure that region {0} has not "
                      "taken over, run `mainstay region resume`",
                      peer_));
    const std::size_t borrowed = status_.borrowed_homes();
    // A borrowed home is a right to write that belongs to the peer, but that this region holds. It
    // is a problem only if it comes from a take-over, and the peer has returned since.
    const bool is_from_take_over = status_.pairing.taken_at != 0 && status_.is_primary() &&
                                   status_.pairing.taken_at >= status_.pairing.primary_since;
    if (borrowed == 0 || !is_from_take_over || status_.pairing.awaits_return()) return;
    add("region-homes-away", false, {{"count", json::Value::number(borrowed)}},
        fmt::format("region {} has returned after a take-over, and this region still holds {} of "
                    "its homes",
                    peer_, borrowed),
        "Run `mainstay region hand-over --back` in this region");
  }

  // Reports a take-over that the peer has not acknowledged yet. An automatic take-over is always
  // reported. A manual one is reported until this region has marked the peer as lost at the
  // arbiter, because the peer can become a second primary until then.
  void check_take_over(const record::StateReader& view) {
    const record::Pairing& pairing = status_.pairing;
    if (!pairing.awaits_return() || !status_.taken_over_millis) return;
    if (record::took_over_automatically(view, pairing)) {
      const std::string time = time_text(WallTime{} + Millis{*status_.taken_over_millis});
      add("region-taken-over", true, {{"time", json::Value::string(time)}},
          fmt::format("this region took over automatically from region {} at {}", peer_, time),
          fmt::format("Send the applications to this region. Then start region {} again, or repair "
                      "its network",
                      peer_));
    } else if (status_.has_arbiter &&
               (pairing.arbiter.empty() || read_override(view, pairing) == Override::take_over)) {
      add("region-arbiter-unmarked", true, {},
          fmt::format("the arbiter has not confirmed the take-over, so region {} can become a "
                      "second primary",
                      peer_),
          fmt::format("Keep region {} stopped, and restore the connection from this region to the "
                      "arbiter. This region keeps trying to reach it",
                      peer_));
    }
  }

  // Checks that the region that is not the primary could run the same adapters and services.
  void check_standby(const record::StateReader& view) {
    const record::Pairing& pairing = status_.pairing;
    if (const auto fault =
            check_receiver(view, pairing, {status_.is_primary() ? pairing.peer : pairing.self}))
      add_fault("region-definitions-missing", false, "", *fault);
    const std::vector<std::string> differences = differences_from_peer(view, pairing);
    if (differences.empty() || status_.link != LinkState::up) return;
    const std::string detail = fmt::to_string(fmt::join(differences, "; "));
    add("region-code-differs", false,
        {{"count", json::Value::number(differences.size())},
         {"detail", json::Value::string(detail)}},
        detail, "Deploy the same definitions, mappings and programs in both regions");
  }

  void check_access(const record::StateReader& view) {
    if (status_.link != LinkState::up) return;
    const WallTime now = WallTime{} + Millis{status_.now_millis};
    for (const FailedAccess& failed : regions_at_fault(view, status_.pairing, now))
      add("node-cannot-run", false, failed.params(), failed.text(),
          fmt::format("The other region can run it, so check the mounts, the credential files and "
                      "the network of the hosts in region {}",
                      failed.region));
  }

  void check_conflicts() {
    const std::uint64_t count = status_.conflicts.open;
    if (count == 0) return;
    add("region-conflicts", false, {{"count", json::Value::number(count)}},
        fmt::format("{} {} with region {} {} a decision", count,
                    count == 1 ? "conflict" : "conflicts", peer_, count == 1 ? "needs" : "need"),
        "Run `mainstay conflict list`, and settle each conflict with `mainstay conflict take` or "
        "`mainstay conflict drop`");
  }

  void check_clock() {
    const std::int64_t offset = status_.clock_offset_ms.value_or(0);
    if (std::abs(offset) <= clock_offset_ms_max) return;
    add("region-clock-offset", false, {{"offset_ms", json::Value::number(offset)}},
        fmt::format(
            "the clock of region {} is {:.1f} s {} this region's clock, so an earlier write "
            "can win a conflict",
            peer_, static_cast<double>(std::abs(offset)) / 1000,
            offset > 0 ? "ahead of" : "behind"),
        "Synchronize the clocks of both regions with NTP");
  }

  // Versions of records are dated by a clock that never goes back (`stamp_floor`). It stays ahead
  // of the cluster time after a clock of either region was ahead.
  void check_version_clock() {
    constexpr std::uint64_t ahead_seconds_max = 5;
    const std::uint64_t seconds =
        millis_between(status_.now_millis, status_.pairing.stamp_floor.millis) / 1000;
    if (seconds <= ahead_seconds_max) return;
    add("region-writes-ahead", false, {{"seconds", json::Value::number(seconds)}},
        fmt::format("new writes are dated {} s in the future because a clock is or was ahead, so "
                    "an earlier write can win a conflict",
                    seconds),
        "Check the clocks of both regions with `mainstay time status`. Once they are correct, this "
        "ends when the cluster time has caught up");
  }

  // Nobody runs the doctor at the arbiter, so the regions warn as early as a node does for itself.
  void check_arbiter_certificate(const record::StateReader& view) {
    constexpr std::chrono::days notice{30};
    const std::uint64_t expires = read_report(view, status_.pairing).arbiter_expires_millis;
    if (expires == 0 || Millis{millis_between(status_.now_millis, expires)} >= notice) return;
    const std::string time = time_text(WallTime{} + Millis{expires});
    add("region-arbiter-certificate", false, {{"expires", json::Value::string(time)}},
        "a certificate of the arbiter is valid only until " + time,
        "Follow 'Renew the arbiter's certificates' in docs/security.md");
  }

  const Status& status_;
  const std::string& peer_;
  std::vector<Problem> problems_;
};

}  // namespace

std::string_view to_string(LinkState state) {
  constexpr std::array<std::string_view, 6> names{"up",      "waiting", "down",
                                                  "stopped", "paused",  "unknown"};
  return names.at(static_cast<std::size_t>(state));
}

bool Status::is_primary() const {
  return record::home_of(homes, record::default_home).holder == pairing.self;
}

std::size_t Status::homes_held_by(record::RegionNumber region) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      homes, [region](const auto& entry) { return entry.second.holder == region; }));
}

std::size_t Status::borrowed_homes() const {
  return static_cast<std::size_t>(std::ranges::count_if(homes, [this](const auto& entry) {
    return entry.second.holder == pairing.self && entry.second.belongs == pairing.peer;
  }));
}

std::uint64_t Status::hold_remaining_ms() const {
  return millis_between(unacknowledged_ms, pairing.times.hold_ms);
}

Status status_of(const record::StateReader& view, std::uint64_t now_millis, bool is_current) {
  Status status;
  status.now_millis = now_millis;
  status.revision = view.counters().revision;
  status.pairing = record::read_pairing(view);
  const record::Pairing& pairing = status.pairing;
  if (!pairing.is_paired()) return status;
  // The caller's time may be slightly earlier than the last heartbeat, whose time came from the
  // leader's clock. The heartbeat's time is used in that case.
  if (millis_between(now_millis, pairing.beat_millis) <= record::lease_step_back_ms_max)
    status.now_millis = std::max(now_millis, pairing.beat_millis);
  status.homes = record::read_homes(view);
  const Report report = read_report(view, pairing);
  if (pairing.beat_millis != 0)
    status.report_age_ms = millis_between(pairing.beat_millis, status.now_millis);
  if (pairing.has_heard_peer()) status.lag_ms = lag_ms_of(pairing, status.now_millis);
  status.unacknowledged_ms = unacknowledged_ms_of(view, status);
  status.clock_offset_ms = report.clock_offset_ms;
  status.has_arbiter = report.has_arbiter || !pairing.arbiter.empty();
  if (status.has_arbiter) status.arbiter_fault = arbiter_fault_of(status, report);
  if (const record::TakeOver taken = record::last_take_over(view);
      taken.region == pairing.self && pairing.taken_at > pairing.started_at)
    status.taken_over_millis = taken.millis;
  status.conflicts = record::count_conflicts(view, counted_conflicts_max);
  if (!is_current) {
    status.link = LinkState::unknown;
    status.cause = "stale";
    return status;
  }
  status.link_fault = link_fault_of(status, report);
  status.link = link_state_of(status.link_fault);
  status.problems = ProblemFinder{status}.find(view);
  if (!status.problems.empty())
    // Selects the first critical problem, or the first problem if none is critical.
    status.cause = std::ranges::max_element(status.problems, {}, &Problem::is_critical)->what.code;
  return status;
}

}  // namespace mainstay::region
