// Each state has one function, which next() calls. The function returns the changed plan, or
// nullopt if the plan must wait. Times are Unix times in milliseconds.
//
// A node "moves" when it switches to the new release. The first `plan.moved` nodes of `plan.order`
// have been told to move. With the order 2, 3, 1 and `moved` = 2, node 2 is done, node 3 is being
// monitored, and node 1 is next. A rollback counts `moved` down again. A Host is the status that a
// node reports about itself.
#include "runtime/operations/upgrade/plan.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/cluster/safe_stop.hpp"
#include "runtime/operations/upgrade/releases.hpp"

namespace mainstay::upgrade {

namespace {

// Releases from `first_without_long_return` on run only beside `oldest_return` or later, and
// prepare their data only for a return to such a release.
constexpr const char *oldest_return = "0.9.0", *first_without_long_return = "0.10.0";
// The time that each node has to report whether the new release would start.
constexpr Millis answer_max{30'000};
// The first node's windows begin only after its restart, so they end a little after `Plan::watch`.
// The plan waits for them for at most this many such periods.
constexpr int watch_periods_max = 2;
// The time limit for one node's switch. It exceeds the time limit of a trial (releases.hpp), and
// the time that a node needs to rebuild its records.
constexpr Millis step_max{180'000};
// A rehearsal that takes longer than this raises an alert.
constexpr Millis rehearses_max{3'600'000};
// A node needs a snapshot before it switches, so that it can roll back. Waiting for that snapshot
// raises an alert after 15 minutes, and ends the upgrade after two hours.
constexpr Millis snapshot_alert_after{15 * 60'000}, snapshot_wait_max{2 * 3'600'000};
constexpr const char* snapshot_wait = "waiting for the snapshot that a rollback would need on ";
// An upgrade that is not finalized raises an alert after `soaks_max`. A rollback is reported only
// for the period `reported_for`.
constexpr Millis soaks_max{7 * 24 * 3'600'000}, reported_for{24 * 3'600'000};

const Host* find_host(const Facts& facts, std::uint64_t node) {
  const auto at = std::find_if(facts.hosts.begin(), facts.hosts.end(),
                               [node](const Host& host) { return host.node == node; });
  return at == facts.hosts.end() ? nullptr : &*at;
}

template <class List, class Item>
bool has(const List& list, const Item& item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

std::string upgrade_node_text(std::uint64_t node) {
  return "node " + std::to_string(node);
}

// Returns the plan in another state.
Plan in_state(Plan plan, State state, std::uint64_t now, std::string why,
              Plan::Cause cause = Plan::Cause::other) {
  if (plan.state == State::rehearsing && (state == State::returning || state == State::ended))
    plan.rehearsal_note.clear();
  plan.state = state;
  plan.since = now;
  plan.why = std::move(why);
  plan.cause = cause;
  if (state == State::returning || state == State::ended) plan.paused = false;
  return plan;
}

// Returns true if `time` has passed since the plan's last step.
bool is_over(const Plan& plan, Millis time, std::uint64_t now) {
  return now >= plan.since + static_cast<std::uint64_t>(time.count());
}

bool serves(const Facts& facts, std::uint64_t node) {
  const Host* host = find_host(facts, node);
  return host != nullptr && host->ready_since != 0 && !has(facts.silent, node);
}

// Returns true if every voter is serving again, except for those that are lost or stay unready.
bool has_recovered(const Facts& facts) {
  return std::all_of(facts.voters.begin(), facts.voters.end(), [&facts](std::uint64_t node) {
    return serves(facts, node) || has(facts.lost, node) || has(facts.unready, node);
  });
}

// Returns true if the node is safe to stop. That holds if a quorum keeps serving without it, or if
// it is not serving anyway.
bool can_stop_safely(const Plan& plan, const Facts& facts, std::uint64_t node) {
  if (plan.accept_gap || !serves(facts, node)) return true;
  if (has(facts.needed, node)) return false;
  const auto others =
      std::count_if(facts.voters.begin(), facts.voters.end(),
                    [&](std::uint64_t one) { return one != node && serves(facts, one); });
  return static_cast<std::size_t>(others) > facts.voters.size() / 2;
}

bool waits_for_snapshot(const Plan& plan) {
  return plan.cause == Plan::Cause::snapshot;
}

// Returns a node that still has to switch but cannot yet, or null. A node with a problem takes
// precedence over a node that is still creating its snapshot.
const Host* find_unprepared(const Plan& plan, const Facts& facts) {
  const Host* preparing = nullptr;
  for (const Host& host : facts.hosts) {
    if (plan.release_for(host.node) != plan.from || !serves(facts, host.node)) continue;
    if (!host.problem.empty()) return &host;
    if (host.preparing && preparing == nullptr) preparing = &host;
  }
  return preparing;
}

// Returns the reason why the node has not switched to the new release.
std::string why_not_moved(std::uint64_t node, const Host* host) {
  if (host != nullptr && !host->problem.empty())
    return upgrade_node_text(node) + ": " + host->problem;
  if (host != nullptr && host->preparing)
    return upgrade_node_text(node) +
           " took too long to create the snapshot that a rollback would need. Check its log and "
           "its disk, and run the upgrade again";
  return upgrade_node_text(node) + " did not become ready with the new release";
}

// Waits for a node's snapshot, or gives up if the node has a problem. This wait has its own time
// limit, because copying a large store can take longer than `step_max`.
std::optional<Plan> await_node(const Plan& plan, const Host& host, std::uint64_t now) {
  if (plan.paused) return std::nullopt;
  const bool waits = waits_for_snapshot(plan);
  if (!host.problem.empty() || (waits && is_over(plan, snapshot_wait_max, now)))
    return in_state(plan, plan.state == State::moving ? State::returning : State::ended, now,
                    why_not_moved(host.node, &host));
  // A wait that has already begun keeps its start time, so that its time limit can expire.
  Plan waiting = in_state(plan, plan.state, waits ? plan.since : now,
                          snapshot_wait + upgrade_node_text(host.node), Plan::Cause::snapshot);
  return waiting == plan ? std::nullopt : std::optional{std::move(waiting)};
}

// Clears the plan's note about waiting for a snapshot. Returns nullopt if it has none.
std::optional<Plan> end_snapshot_wait(const Plan& plan) {
  if (!waits_for_snapshot(plan)) return std::nullopt;
  return in_state(plan, plan.state, plan.since, "");
}

// Tells the next node to switch, unless the plan is paused, a node is unprepared, or stopping the
// next node is unsafe.
std::optional<Plan> next_node(const Plan& plan, const Facts& facts, std::uint64_t now) {
  if (const Host* host = find_unprepared(plan, facts)) return await_node(plan, *host, now);
  if (plan.paused || !can_stop_safely(plan, facts, plan.order[plan.moved]))
    return end_snapshot_wait(plan);
  Plan further = in_state(plan, State::moving, now, "");
  further.moved += 1;
  return further;
}

// Returns the reason why the nodes on the new release must roll back, or "" if there is none.
std::string fault(const Plan& plan, const Facts& facts) {
  if (!facts.hashes_agree) return "the nodes' records have diverged";
  for (const Host& host : facts.hosts)
    // The last node still runs the old release, and reports if a switched node responds
    // differently.
    if (host.node == plan.order.back() && !host.differs.empty()) return host.differs;
  for (std::uint64_t i = 0; i < plan.moved; ++i) {
    const Host* host = find_host(facts, plan.order[i]);
    if (host == nullptr) continue;
    if (host->failed == plan.to) return upgrade_node_text(host->node) + ": " + host->why;
    if (host->release == plan.to && host->lost_starts > 0)
      return upgrade_node_text(host->node) + ": the process of release " + plan.to +
             " crashed, was killed or otherwise stopped unexpectedly";
  }
  return "";
}

// The state `lowering` waits until all stored data is readable by the older release. After
// `step_max`, it keeps waiting but sets `why`, which alerts the operator.
std::optional<Plan> lower(const Plan& plan, const Facts& facts, std::uint64_t now) {
  if (!version_needed_by(plan.to, facts)) return next_node(plan, facts, now);
  if (!plan.why.empty() || !is_over(plan, step_max, now)) return std::nullopt;
  return in_state(plan, State::lowering, now,
                  "the downgrade is waiting for a node to convert its data to the older format");
}

// The state `checking` waits until every node has confirmed that the new release would start.
std::optional<Plan> check(const Plan& plan, const Facts& facts, std::uint64_t now) {
  for (const std::uint64_t node : plan.order) {
    const Host* host = find_host(facts, node);
    if (host != nullptr && host->answered == plan.number) {
      if (host->problem.empty()) continue;
      return in_state(plan, State::ended, now, upgrade_node_text(node) + ": " + host->problem);
    }
    if (!is_over(plan, answer_max, now)) return std::nullopt;
    return in_state(plan, State::ended, now,
                    upgrade_node_text(node) + " did not report in time whether release " + plan.to +
                        " would start");
  }
  // If latencies are compared, the plan waits for one `watch` period, so that the nodes are
  // measured with the old release as a baseline.
  if (plan.window() != Millis{} && !waits_for_snapshot(plan) && !is_over(plan, plan.watch, now))
    return std::nullopt;
  if (version_needed_by(plan.to, facts)) return in_state(plan, State::lowering, now, "");
  if (plan.rehearse) return in_state(plan, State::rehearsing, now, "");
  return next_node(plan, facts, now);
}

// The state `rehearsing` waits for the result of the rehearsal on the node that is to switch next.
// It has no timeout here, because the rehearsing node enforces its own.
std::optional<Plan> rehearse(const Plan& plan, const Facts& facts, std::uint64_t now) {
  const std::uint64_t node = plan.order[plan.moved];
  if (!has(facts.voters, node))
    return in_state(plan, State::ended, now, upgrade_node_text(node) + " has left the cluster");
  if (has(facts.lost, node))
    return in_state(plan, State::ended, now, upgrade_node_text(node) + " stopped responding");
  const Host* host = find_host(facts, node);
  if (host == nullptr) return std::nullopt;
  if (host->rehearsal_note != plan.rehearsal_note) {
    Plan noted = plan;
    noted.rehearsal_note = host->rehearsal_note;
    return noted;
  }
  if (host->rehearsed != plan.number) {
    const Host* unprepared = find_unprepared(plan, facts);
    return unprepared != nullptr ? await_node(plan, *unprepared, now) : end_snapshot_wait(plan);
  }
  if (host->problem.empty()) return next_node(plan, facts, now);
  return in_state(plan, State::ended, now, upgrade_node_text(node) + ": " + host->problem);
}

// The state `moving` monitors the node that switched last, in these steps:
//
//   1. A fault or a lost node starts the rollback.
//   2. The node must run the new release within `step_max`, and must not stay unready.
//   3. The node is monitored for the period `watch`.
//   4. If nodes are compared, a leak starts the rollback, and so does a slower first node. Only the
//      first node can be compared with a follower that has run the old release all the time.
//   5. The next node switches. After the last node, an upgrade becomes `soaking`, and a downgrade
//      ends.
std::optional<Plan> move(const Plan& plan, const Facts& facts, std::uint64_t now) {
  if (std::string why = fault(plan, facts); !why.empty())
    return in_state(plan, State::returning, now, std::move(why));
  const std::uint64_t node = plan.order[plan.moved - 1];
  if (has(facts.lost, node))
    return in_state(plan, State::returning, now, upgrade_node_text(node) + " stopped responding");
  const Host* host = find_host(facts, node);
  if (host == nullptr || host->release != plan.to) {
    if (!is_over(plan, step_max, now)) return std::nullopt;
    return in_state(plan, State::returning, now, why_not_moved(node, host));
  }
  if (has(facts.unready, node))
    return in_state(plan, State::returning, now, upgrade_node_text(node) + " is no longer ready");
  if (host->ready_since == 0 || has(facts.silent, node) || plan.paused) return std::nullopt;
  const auto watched = [&](int times) {
    return now >= std::max(host->ready_since, plan.since) +
                      static_cast<std::uint64_t>((times * plan.watch).count());
  };
  if (!watched(1)) return std::nullopt;
  if (plan.window() != Millis{}) {
    const Judgement judgement = judge(facts.hosts, node, plan.to);
    const bool is_first = plan.moved == 1;
    if (judgement.verdict == Verdict::leaking || (is_first && judgement.verdict == Verdict::slower))
      return in_state(plan, State::returning, now, upgrade_node_text(node) + " " + judgement.why);
    if (is_first && judgement.verdict == Verdict::unknown && !watched(watch_periods_max))
      return std::nullopt;
  }
  if (plan.moved == plan.order.size())
    return in_state(plan, plan.is_downgrade() ? State::ended : State::soaking, now, "");
  return next_node(plan, facts, now);
}

std::optional<Plan> soak(const Plan& plan, const Facts& facts, std::uint64_t now) {
  std::string why = fault(plan, facts);
  if (why.empty()) return std::nullopt;
  return in_state(plan, State::returning, now, std::move(why));
}

// The upgrade ends when the cluster version has reached the highest one that every member supports.
std::optional<Plan> finalize(const Plan& plan, const Facts& facts, std::uint64_t now) {
  if (facts.version_max != 0 && facts.version >= facts.version_max)
    return in_state(plan, State::ended, now, "");
  if (facts.version_max != 0 || !plan.why.empty()) return std::nullopt;
  return in_state(plan, State::finalizing, now,
                  "the upgrade cannot be finalized until every node responds");
}

// Rolls the nodes back one at a time, in reverse order. A node that does not respond or cannot roll
// back does not block the others. It follows the plan later, when it can.
std::optional<Plan> go_back(const Plan& plan, const Facts& facts, std::uint64_t now) {
  if (plan.moved < plan.order.size()) {
    // `order[moved]` is the node that was most recently told to roll back. Wait until it has done
    // so.
    const std::uint64_t node = plan.order[plan.moved];
    const Host* host = find_host(facts, node);
    const bool back = host == nullptr || host->release == plan.from || has(facts.lost, node);
    if (!back && !is_over(plan, step_max, now)) return std::nullopt;
  }
  if (plan.moved == 0) {
    if (!has_recovered(facts) && !is_over(plan, step_max, now)) return std::nullopt;
    return in_state(plan, State::ended, now, plan.why, plan.cause);
  }
  // The next node rolls back only when it is safe to stop. That wait ends after `step_max`, because
  // the release that is being rolled back may be the reason why other nodes do not serve.
  if (!can_stop_safely(plan, facts, plan.order[plan.moved - 1]) && !is_over(plan, step_max, now))
    return std::nullopt;
  Plan further = in_state(plan, State::returning, now, plan.why, plan.cause);
  further.moved -= 1;
  return further;
}

// Fails if the two releases cannot run side by side. The host's release counts, and not that of
// this program, because the tool also makes dry runs for a cluster of the previous release.
Result<void> check_distance(const std::string& from, const std::string& to) {
  if (is_older(to, oldest_return) && !is_older(from, first_without_long_return))
    return fail(Errc::conflict,
                fmt::format("release {0} cannot return to release {1}, which would misread its "
                            "data. First run `mainstay downgrade --to {2}`, and then follow the "
                            "upgrade notes of {2}",
                            from, to, oldest_return));
  if (is_older(from, oldest_return) && !is_older(to, first_without_long_return))
    return fail(Errc::conflict,
                fmt::format("release {1} cannot run beside release {0}. First run `mainstay "
                            "upgrade run --to {2}`, and finalize that upgrade",
                            from, to, oldest_return));
  return {};
}

}  // namespace

Millis Plan::window() const {
  const Millis length = watch / windows_needed;
  return compare && length >= window_min ? length : Millis{};
}

bool Plan::is_downgrade() const {
  return is_older(to, from);
}

std::string Plan::release_for(std::uint64_t node) const {
  const auto at = std::find(order.begin(), order.end(), node);
  if (at == order.end()) return "";
  return static_cast<std::uint64_t>(at - order.begin()) < moved ? to : from;
}

Judgement judge(const std::vector<Host>& hosts, std::uint64_t node, const std::string& release) {
  std::vector<Window> own;
  std::vector<std::vector<Window>> others;
  for (const Host& host : hosts)
    host.node == node ? own = host.windows : others.emplace_back(host.windows);
  return judge(own, others, release);
}

Facts facts_of(const cluster::ClusterView& view, std::vector<Host> hosts) {
  Facts facts;
  facts.hosts = std::move(hosts);
  facts.hashes_agree = view.hashes_agree;
  for (const cluster::MemberView& member : view.members) {
    if (member.voter) facts.voters.push_back(member.id.value);
    if (!member.connected) facts.silent.push_back(member.id.value);
    if (cluster::can_stop_safely(view, member.id).reason ==
        cluster::StopSafetyReason::quorum_at_risk)
      facts.needed.push_back(member.id.value);
  }
  facts.version = view.cluster_version;
  facts.version_max = 0;
  if (facts.silent.empty())
    for (const cluster::MemberView& member : view.members)
      facts.version_max = facts.version_max == 0
                              ? member.cluster_version_max
                              : std::min(facts.version_max, member.cluster_version_max);
  return facts;
}

std::optional<record::ClusterVersion> version_needed_by(const std::string& release,
                                                        const Facts& facts) {
  const record::ClusterVersion known = version_known_by(release);
  // This program may be a tool that is older than the cluster. It then does not know the cluster
  // versions of newer releases, so `known` may be too low. In that case, the cluster version is
  // lowered only if some node runs a release that is newer than `release`.
  if (facts.version > record::newest_version() &&
      std::none_of(facts.hosts.begin(), facts.hosts.end(),
                   [&release](const Host& host) { return is_older(release, host.release); }))
    return std::nullopt;
  const bool all_can_read = std::all_of(facts.hosts.begin(), facts.hosts.end(),
                                        [known](const Host& host) { return host.stored <= known; });
  return all_can_read && facts.version <= known ? std::nullopt
                                                : std::optional{std::min(known, facts.version)};
}

std::optional<record::ClusterVersion> next_version(const Plan& plan, const Facts& facts) {
  const auto needed = plan.state == State::lowering     ? version_needed_by(plan.to, facts)
                      : plan.state == State::finalizing ? std::optional{facts.version_max}
                                                        : std::nullopt;
  // A `version_max` of 0 means that a member does not respond, so the target is unknown.
  return needed == 0U || needed == facts.version ? std::nullopt : needed;
}

std::optional<record::ClusterVersion> unfinalized_version(const std::optional<Plan>& last,
                                                          const Facts& facts) {
  if ((last && last->is_open()) || facts.version_max <= facts.version) return std::nullopt;
  return facts.version_max;
}

Result<void> check_ended(const json::Value& last) {
  const auto plan = plan_of(last);
  if (!plan || !plan->is_open()) return {};
  return fail(Errc::conflict, "an upgrade to release " + plan->to +
                                  " is in progress. Finalize it or roll it back first");
}

Result<Plan> make_plan(const UpgradeRequest& wish, const Facts& facts, std::uint64_t leader) {
  const std::string& to = wish.to;
  for (const Host& host : facts.hosts)
    if (has(facts.voters, host.node)) TRY(check_distance(host.release, to));
  if (facts.voters.size() < 3 && !wish.accept_gap)
    return fail(Errc::conflict,
                !facts.needed.empty()
                    ? "a new or replaced node has not become a voter yet. Wait until `mainstay "
                      "status` shows that it is ready"
                    : "the cluster has fewer than three voters, so requests must wait while a node "
                      "restarts. To allow this, use --accept-gap");
  if (!facts.hashes_agree)
    return fail(Errc::conflict, "the nodes' records have diverged. Run `mainstay doctor`");
  Plan plan;
  plan.to = to;
  plan.watch = wish.watch;
  plan.accept_gap = wish.accept_gap;
  plan.accept_loss = wish.accept_loss;
  // The nodes that must switch, except for the leader.
  std::vector<std::uint64_t> others;
  for (const std::uint64_t node : facts.voters) {
    const Host* host = find_host(facts, node);
    if (has(facts.silent, node))
      return fail(Errc::conflict, upgrade_node_text(node) + " does not respond");
    if (host == nullptr || host->installed.empty())
      return fail(Errc::conflict, upgrade_node_text(node) +
                                      " cannot switch releases, because its mainstayd was not "
                                      "started from an installed package");
    if (!has(host->installed, to))
      return fail(Errc::conflict,
                  fmt::format("{} does not have release {}. Its installed releases are: {}",
                              upgrade_node_text(node), to, fmt::join(host->installed, ", ")));
    if (host->ready_since == 0)
      return fail(Errc::conflict, upgrade_node_text(node) + " is not ready");
    if (host->release == to) {
      plan.order.push_back(node);
      continue;
    }
    if (!plan.from.empty() && plan.from != host->release)
      return fail(Errc::conflict, "the nodes run different releases, " + plan.from + " and " +
                                      host->release +
                                      ". Move all nodes to one of these releases first");
    plan.from = host->release;
    if (node != leader) others.push_back(node);
  }
  if (plan.from.empty())
    return fail(Errc::conflict,
                "all nodes run release " + to + " already" +
                    (unfinalized_version(std::nullopt, facts)
                         ? ". To raise the cluster version, run `mainstay upgrade finalize`"
                         : ""));
  // A downgrade gets neither a rehearsal (a trial run on a copy of the data) nor shadow reads (a
  // comparison of both releases' responses), and its speed is not judged. The older release has
  // already run in this cluster, and it may lack features that a later release added.
  plan.compare = !plan.is_downgrade();
  const bool is_later = is_older(plan.from, to) && !version_needed_by(to, facts);
  plan.rehearse = is_later && !wish.skip_rehearsal;
  plan.shadow_reads = is_later && !wish.skip_shadow_reads;
  // The nodes that already run release `to` come first and count as moved. The leader comes last.
  plan.moved = plan.order.size();
  plan.order.insert(plan.order.end(), others.begin(), others.end());
  if (has(facts.voters, leader) && !has(plan.order, leader)) plan.order.push_back(leader);
  return plan;
}

Result<Plan> steer(Plan plan, Ask ask, const std::string& who, std::uint64_t now) {
  if (ask == Ask::finalize && plan.is_finished_downgrade()) return plan;
  if (!plan.is_open()) return fail(Errc::conflict, "no upgrade is in progress");
  switch (ask) {
    case Ask::pause:
    case Ask::resume:
      if (plan.state == State::returning)
        return fail(Errc::conflict,
                    "cannot pause or resume a rollback. Reason for the rollback: " + plan.why);
      if (ask == Ask::resume) plan = in_state(plan, plan.state, plan.since, "");
      plan.paused = ask == Ask::pause;
      return plan;
    case Ask::back:
      if (plan.state == State::returning) return plan;
      if (plan.state == State::finalizing)
        return fail(Errc::conflict,
                    "cannot roll back an upgrade that is being finalized. When it has finished, "
                    "run: mainstay downgrade --to " +
                        plan.from);
      return in_state(plan, State::returning, now, "rollback requested by " + who,
                      Plan::Cause::requested);
    case Ask::finalize:
      break;
  }
  if (plan.state != State::soaking)
    return fail(Errc::conflict,
                "cannot finalize until all nodes have passed their checks on release " + plan.to +
                    ". The state of the upgrade is " + std::string{to_string(plan.state)});
  plan.paused = false;
  return in_state(std::move(plan), State::finalizing, now, "");
}

std::string question_of(const Plan& plan, std::uint64_t now) {
  if (plan.state == State::ended)
    // An upgrade that a fault has ended is reported for a day. A requested rollback is not
    // reported.
    return plan.why.empty() || plan.cause == Plan::Cause::requested ||
                   is_over(plan, reported_for, now)
               ? ""
               : "rolled back: " + plan.why;
  if (plan.paused)
    return plan.why.empty() || waits_for_snapshot(plan) ? "an operator paused the upgrade"
                                                        : plan.why;
  if (waits_for_snapshot(plan)) return is_over(plan, snapshot_alert_after, now) ? plan.why : "";
  if (plan.state == State::rehearsing && is_over(plan, rehearses_max, now))
    return "the rehearsal (a trial run of the new release) has been running for more than an hour";
  if (plan.state == State::soaking && is_over(plan, soaks_max, now))
    return "all nodes have run the new release for more than a week, but the upgrade is not "
           "finalized";
  return plan.state == State::returning ? "" : plan.why;
}

std::optional<Plan> next(const Plan& plan, const Facts& facts, std::uint64_t now) {
  switch (plan.state) {
    case State::checking:
      return check(plan, facts, now);
    case State::rehearsing:
      return rehearse(plan, facts, now);
    case State::lowering:
      return lower(plan, facts, now);
    case State::moving:
      return move(plan, facts, now);
    case State::soaking:
      return soak(plan, facts, now);
    case State::finalizing:
      return finalize(plan, facts, now);
    case State::returning:
      return go_back(plan, facts, now);
    case State::ended:
      break;
  }
  return std::nullopt;
}

}  // namespace mainstay::upgrade
