// Each plan function proposes one command to a Planner, and then adds its own rejections, effects
// and warnings. It relies on these functions:
//
//   status_of()             derives the Status of the pair from the records (status.hpp)
//   check_region_command()  tells whether the state machine would accept the command
//   check_receiver()        tells whether a region can run the duties that would move to it
//
// check_region_command() returns an error without a reason code. Each plan function therefore
// predicts the code from the status, and passes it along with the command.
//
// The link is the replication between the regions, which sends commits in batches called pages. The
// arbiter is an optional third cluster, whose consent allows an automatic take-over. A region's
// duties are its adapters and services. A home `belongs` to one region, but its `holder` can be the
// other region, for example after a take-over.
#include "runtime/operations/region/actions.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/operations/region/receiver.hpp"
#include "runtime/operations/region/status.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::region {

namespace {

json::Object number_param(const char* name, std::uint64_t number) {
  return {{name, json::Value::number(number)}};
}

std::string homes_text(std::size_t count) {
  return fmt::format("{} {}", count, count == 1 ? "home" : "homes");
}

// Returns whether any node has a definition of the region service, which runs the link.
bool has_link_service(const record::StateReader& view) {
  bool found = false;
  record::scan_rows(view, placement::services.nodes, "",
                    [&found](std::string_view, const json::Value& row) {
                      const auto node = placement::node_of(placement::services, row);
                      found = node && std::ranges::count(node->candidates, service_kind,
                                                         &placement::Candidate::kind) != 0;
                      return !found;
                    });
  return found;
}

// Returns whether the peer acknowledges this region's writes. The link state "up" proves only that
// the peer's changes arrive here.
bool peer_is_receiving(const Status& status) {
  return status.unacknowledged_ms < status.pairing.times.lease_ms;
}

// Returns whether the region service is discarding the other region's commits to prepare an
// automatic take-over. The service then reports the cause `silent` with a detail. A `silent` fault
// that the status derives from the records has no detail.
bool is_cut_off(const Fault& fault) {
  return fault.cause == Cause::silent && !fault.detail.empty();
}

// Returns the message that explains why a peer that still responds cannot be taken over, and what
// to do instead. It suggests a hand-over only if the link works in both directions.
std::string early_take_over_text(const Status& status) {
  const record::Pairing& pairing = status.pairing;
  const std::string& peer = pairing.peer_name;
  const std::uint64_t seconds_until_silent =
      (pairing.heard_millis + pairing.times.silence_ms - status.now_millis) / 1000 + 1;
  if (status.homes_held_by(pairing.peer) == 0)
    return fmt::format(
        "there is nothing to take over, because region {} already holds all homes{}",
        pairing.self_name,
        status.link == LinkState::up && peer_is_receiving(status)
            ? ""
            : ". Send writes to this region, and restore the link in both directions");
  const bool is_automatic = status.has_arbiter && !status.arbiter_fault;
  if (is_automatic && status.link_fault && is_cut_off(*status.link_fault))
    return fmt::format(
        "cannot take over yet. Region {} cannot connect to this region or the arbiter, so this "
        "region will take over automatically in about {} s. Wait, and then check with `mainstay "
        "region status`",
        peer, seconds_until_silent);
  if (status.link != LinkState::up)
    return fmt::format(
        "cannot take over, because region {} responded recently. If it has stopped, try again in "
        "{} s. If it is running, restore the link",
        peer, seconds_until_silent);
  if (peer_is_receiving(status))
    return fmt::format(
        "cannot take over, because region {} responded recently. If it has stopped, try again in "
        "{} s. If it is running, run `mainstay region hand-over` there",
        peer, seconds_until_silent);
  return fmt::format(
      "cannot take over, because region {0} is running. It has not acknowledged the last {1} s of "
      "this region's writes, so restore its connections to this region. If you cannot, stop all "
      "nodes of region {0}, and {2} after {3} s",
      peer, status.unacknowledged_ms / 1000,
      is_automatic ? "this region takes over automatically" : "run this command again",
      (pairing.times.silence_ms + 999) / 1000);
}

// Builds one Plan. If there are several reasons to reject the action, the first is kept.
class Planner {
 public:
  Planner(const record::StateReader& view, std::uint64_t now_millis)
      : view_{view}, status_{status_of(view, now_millis)} {
    name_regions(pairing().self_name, pairing().peer_name);
  }

  const Status& status() const { return status_; }
  const record::Pairing& pairing() const { return status_.pairing; }
  const std::string& self() const { return self_; }
  const std::string& peer() const { return peer_; }
  void name_regions(const std::string& self, const std::string& peer) {
    self_ = self;
    peer_ = peer;
  }

  void refuse(const char* reason, Errc code, std::string message) {
    if (!plan_.refusal) plan_.refusal = Refusal{reason, {code, std::move(message)}};
  }
  // Replaces the message of a rejection for `reason`. The state machine's own messages cannot take
  // the state of the link and the arbiter into account.
  void explain_refusal(std::string_view reason, std::string message) {
    if (plan_.refusal && plan_.refusal->reason == reason)
      plan_.refusal->error.message = std::move(message);
  }
  // Sets the plan's command. If the state machine would reject the command, the plan is rejected
  // with the code `reason`.
  void propose(record::Command command, const char* reason) {
    const auto checked = record::check_region_command(view_, command, status_.now_millis);
    if (!checked) refuse(reason, checked.error().code, checked.error().message);
    plan_.change = std::move(command);
  }
  // Works like propose() for an action that requires a paired cluster. Returns false if the cluster
  // is not paired.
  bool propose_for_pair(record::Command command, const char* reason) {
    propose(std::move(command), pairing().is_paired() ? reason : "not_paired");
    return pairing().is_paired();
  }

  // Adds a step to the description of what the action would do.
  void effect(const char* code, std::string text, json::Object params = {}) {
    plan_.effects.push_back(coded(code, std::move(text), std::move(params)));
  }
  void warn(const char* code, std::string text, json::Object params = {}) {
    plan_.warnings.push_back(coded(code, std::move(text), std::move(params)));
  }
  Plan finish(std::string result = {}) {
    plan_.result = std::move(result);
    return std::move(plan_);
  }

  // Adds a step to the plan which says that the adapters and services move to `region`. Also warns
  // about the nodes that fail an access test there, and about each adapter that has a different
  // directory in the two regions.
  void describe_adapter_move(const std::string& region) {
    effect("adapters_move", "run the adapters and services in region " + region,
           {{"to", json::Value::string(region)}});
    for (const FailedAccess& failed :
         failed_tests_in(view_, pairing(), pairing().number_of(region)))
      warn("cannot_run", failed.text(), failed.params());
    // Two different paths can lead to the same network share, so different directories do not
    // reject the action.
    const Duties peer_duties_by_name = read_report(view_, pairing()).peer_duties.value_or(Duties{});
    for (const auto& [name, own] : duties_of(view_)) {
      const std::string other =
          peer_duties_by_name.contains(name) ? peer_duties_by_name.at(name).directory : "";
      if (own.directory.empty() || other.empty() || own.directory == other) continue;
      warn("directory_differs",
           fmt::format("{} uses the directory {} here, but {} in region {}. Unless both are the "
                       "same share, its files will stay unread",
                       name, own.directory, other, peer_),
           // `name` has the form "adapter shop", and the parameter is the part after the space.
           {{"adapter", json::Value::string(name.substr(name.find(' ') + 1))},
            {"own", json::Value::string(own.directory)},
            {"other", json::Value::string(other)}});
    }
  }
  // Describes what happens when this region becomes the acting primary, unless it already is.
  void describe_promotion() {
    if (status_.is_primary() && status_.has_lease()) return;
    describe_adapter_move(self_);
    effect("adapters_verify",
           "look up each pending outbound operation in the external system before sending it");
  }
  // Finds durable actors that may process the records they follow a second time after the
  // move. An actor kind stores its position in the change feed in two rows: a local row in
  // "hub-service-positions", and a replicated row in "hub-follows"
  // (runtime/actor/follow_position.hpp). The peer can continue from that position only if the
  // replicated row exists.
  void check_followers() {
    for (const std::string& kind : cluster::mail::stored_kinds(view_))
      if (record::find_value(view_, "hub-service-positions", kind) &&
          !record::find_value(view_, "hub-follows", kind))
        warn("follower_repeats",
             fmt::format("the actor kind '{}' may get all followed records again, and repeat its "
                         "postings. To avoid that, first finalize the upgrade in both regions",
                         kind),
             {{"kind", json::Value::string(kind)}});
  }
  // Rejects giving homes to the peer unless the link works in both directions. If the default home
  // moves, the peer must also be able to run all adapters and services.
  void require_able_peer(bool has_default_home) {
    if (has_default_home) describe_adapter_move(peer_);
    const bool is_linked = status_.link == LinkState::up && peer_is_receiving(status_);
    // The four fields are the receiving region, whether the adapters and services move, whether
    // the receiver is up to date, and whether the move is planned. A planned move is rejected
    // if an adapter or service cannot start in the receiver.
    const auto fault =
        check_receiver(view_, pairing(), {pairing().peer, has_default_home, is_linked, true});
    if (fault && fault->cause == Cause::outdated)
      refuse("link_down", Errc::conflict,
             fmt::format("cannot give a home to region {} while the link is down in either "
                         "direction. Run `mainstay region status` in both regions to see why",
                         peer_));
    else if (fault)
      refuse("definitions_missing", Errc::conflict,
             "cannot hand over, because " + fault->detail + ". " + remedy_of(fault->cause, peer_));
    else if (has_default_home && !read_report(view_, pairing()).peer_duties &&
             !duties_of(view_).empty())
      warn("peer_unchecked",
           fmt::format("region {} has not reported yet which adapters and services it can run. "
                       "Check `mainstay flow status` and `mainstay service list` there",
                       peer_));
    if (has_default_home) check_followers();
  }
  // Warns if this region cannot run all adapters and services. This is not a rejection, because
  // running some of them is better than none when the peer is lost.
  void warn_unless_able() {
    if (const auto fault =
            check_receiver(view_, pairing(), {pairing().self, !status_.is_primary()}))
      warn("definitions_missing", fault->detail, {{"detail", json::Value::string(fault->detail)}});
  }
  // Replaces the message of a rejected hand-over with a more specific one if this region reaches
  // neither the peer nor the arbiter.
  void explain_isolation() {
    if (status_.link != LinkState::down || !status_.arbiter_fault ||
        status_.arbiter_fault->cause != Cause::arbiter_unreachable)
      return;
    explain_refusal(
        "lease_expired",
        fmt::format("region {0} cannot hand over, because its lease has expired, and it reaches "
                    "neither region {1} nor the arbiter. If region {1} reaches the arbiter, it "
                    "takes over automatically. Run `mainstay region status` there to see whether "
                    "it is the primary",
                    self_, peer_));
  }
  void warn_if_arbiter_is_overridden() {
    if (!status_.has_arbiter) return;
    warn("arbiter_overridden",
         fmt::format("this overrides the arbiter only in region {0}. Until region {0} has reached "
                     "the arbiter or region {1} again, keep region {1} stopped or away from the "
                     "arbiter. Otherwise both regions can become the primary",
                     self_, peer_));
  }
  // Returns the most likely reason code for the case that the state machine rejects moving a home
  // from this region to the peer.
  const char* giving_obstacle() const {
    if (!status_.has_lease()) return "lease_expired";
    return pairing().peer_has_merged ? "link_down" : "not_joined";
  }
  // Returns the row that records an operator's override of the arbiter. The row keeps the
  // operator's decision in effect beyond the next heartbeat, even if the arbiter is unreachable.
  std::vector<record::Action> override_rows(Override kind) const {
    if (pairing().arbiter.empty()) return {};
    return {put_override(pairing(), kind)};
  }

 private:
  cluster::CodedText coded(const char* code, std::string text, json::Object params) const {
    params.emplace_back("region", json::Value::string(self_));
    params.emplace_back("peer", json::Value::string(peer_));
    return {code, std::move(params), std::move(text)};
  }

  const record::StateReader& view_;
  const Status status_;
  std::string self_;
  std::string peer_;
  Plan plan_;
};

}  // namespace

Plan plan_add(const record::StateReader& view, std::uint64_t now_millis, const NewPair& pair) {
  Planner planner{view, now_millis};
  planner.name_regions(pair.self, pair.peer);
  planner.propose(record::pair_regions(pair.self, pair.peer, pair.times, pair.are_default_times),
                  planner.pairing().is_paired() ? "already_paired" : "invalid");
  planner.effect("pair", fmt::format("pair this cluster, as the primary region {}, with region {}",
                                     pair.self, pair.peer));
  const std::uint64_t hours = pair.times.hold_ms / 3'600'000;
  planner.effect("hold_timeline",
                 fmt::format("keep each commit until region {} has it, for at most {}", pair.peer,
                             hours > 1 ? fmt::format("{} hours", hours)
                                       : fmt::format("{} s", pair.times.hold_ms / 1000)),
                 number_param("seconds", pair.times.hold_ms / 1000));
  if (!has_link_service(view))
    planner.warn("no_link_service",
                 fmt::format("no node has a service with kind = \"region\" yet. Without it, this "
                             "region receives nothing from region {}",
                             pair.peer));
  return planner.finish(
      fmt::format("this cluster is now region {0}. Make a backup, and restore it at the other site "
                  "with `mainstay restore cluster --as-region {1}`",
                  pair.self, pair.peer));
}

Plan plan_times(const record::StateReader& view, std::uint64_t now_millis,
                const record::WantedTimes& times) {
  Planner planner{view, now_millis};
  const Status& status = planner.status();
  if (!planner.propose_for_pair(record::set_times(times),
                                status.is_primary() ? "lease_expired" : "not_holder"))
    return planner.finish();
  const std::string both = fmt::format("a lease of {:g} s and a silence of {:g} s",
                                       static_cast<double>(times.lease_ms) / 1000,
                                       static_cast<double>(times.silence_ms) / 1000);
  planner.effect("set_times",
                 "use " + both + " in both regions, and restart the adapters and services");
  return planner.finish(
      fmt::format("the pair uses {} as soon as region {} has acknowledged the change. Check with "
                  "`mainstay region status --json`",
                  both, planner.peer()));
}

Plan plan_remove(const record::StateReader& view, std::uint64_t now_millis) {
  Planner planner{view, now_millis};
  if (!planner.propose_for_pair(record::remove_region(), "invalid")) return planner.finish();
  const std::string& peer = planner.peer();
  planner.effect("unpair", "end the pairing with region " + peer);
  planner.describe_promotion();
  if (peer_exists(planner.pairing())) {
    planner.warn(
        "remove_in_peer",
        fmt::format("region {} is not told. Stop it, or make sure that its adapters cannot "
                    "run, because both clusters could send the same operations",
                    peer));
    const std::uint64_t seconds = planner.status().unacknowledged_ms / 1000;
    planner.warn("unsent_writes",
                 fmt::format("writes that have not crossed the link yet never will. Region {} may "
                             "lack this region's last {} s",
                             peer, seconds),
                 number_param("seconds", seconds));
  }
  return planner.finish("this cluster is no longer paired with region " + peer);
}

Plan plan_home(const record::StateReader& view, std::uint64_t now_millis,
               const std::string& collection, const std::string& region) {
  Planner planner{view, now_millis};
  const record::Pairing& pairing = planner.pairing();
  const bool is_default = collection == record::default_home;
  const char* reason = planner.giving_obstacle();
  // `reason` is the code to report if the state machine rejects the move. Each later test overrides
  // the earlier ones, so the most basic mistake determines the code. Collections named "hub-…" are
  // internal, and cannot have their own home.
  if (record::home_of(planner.status().homes, collection).holder != pairing.self)
    reason = "not_holder";
  if (!is_default && (collection.starts_with("hub-") || !view.find_collection(collection)))
    reason = "unknown_collection";
  if (pairing.number_of(region) == 0) reason = "unknown_region";
  if (!planner.propose_for_pair(record::move_home(collection, region), reason))
    return planner.finish();
  const std::string home = is_default ? "the default home" : "the home of " + collection;
  planner.effect(
      "move_home", fmt::format("move {} to region {}", home, region),
      {{"collection", json::Value::string(collection)}, {"to", json::Value::string(region)}});
  if (region == planner.peer()) planner.require_able_peer(is_default);
  return planner.finish(fmt::format("{} is now region {}", home, region));
}

Plan plan_hand_over(const record::StateReader& view, std::uint64_t now_millis, bool back) {
  Planner planner{view, now_millis};
  const Status& status = planner.status();
  const std::size_t count =
      back ? status.borrowed_homes() : status.homes_held_by(status.pairing.self);
  if (!planner.propose_for_pair(record::hand_over(back),
                                count == 0 ? "nothing_to_move" : planner.giving_obstacle()))
    return planner.finish();
  planner.explain_isolation();
  const std::string& peer = planner.peer();
  planner.effect("give_homes", fmt::format("give {} to region {}", homes_text(count), peer),
                 number_param("count", count));
  const record::Home home = record::home_of(status.homes, record::default_home);
  // The argument states whether the default home is among the homes that are given away.
  planner.require_able_peer(status.is_primary() && (!back || home.belongs == status.pairing.peer));
  return planner.finish(fmt::format("handed {} over to region {}", homes_text(count), peer));
}

Plan plan_take_over(const record::StateReader& view, std::uint64_t now_millis, bool is_confirmed) {
  Planner planner{view, now_millis};
  const Status& status = planner.status();
  const record::Pairing& pairing = planner.pairing();
  const std::string& peer = planner.peer();
  const std::uint64_t seconds = (pairing.times.lease_ms + 999) / 1000;
  const char* reason = pairing.peer_has_merged ? "peer_not_silent" : "not_joined";
  if (!planner.propose_for_pair(record::take_over(planner.override_rows(Override::take_over)),
                                reason))
    return planner.finish();
  if (!pairing.is_peer_silent(status.now_millis) &&
      status.now_millis >= pairing.paused_until_millis)
    planner.explain_refusal("peer_not_silent", early_take_over_text(status));
  if (!is_confirmed)
    planner.refuse(
        "not_confirmed", Errc::invalid_argument,
        fmt::format("a take-over is safe only if all nodes of region {} have been stopped "
                    "for {} s. Confirm this with --peer-is-stopped, or with the field "
                    "'peer_is_stopped'",
                    peer, seconds));
  const std::size_t count = status.homes_held_by(pairing.peer);
  planner.effect("take_homes", fmt::format("take {} from region {}", homes_text(count), peer),
                 number_param("count", count));
  planner.describe_promotion();
  planner.warn(
      "peer_must_be_stopped",
      fmt::format("all nodes of region {} must have been stopped for {} s. Otherwise stock "
                  "can fall below its bound, and outbound operations can be sent twice",
                  peer, seconds),
      number_param("seconds", seconds));
  planner.warn_if_arbiter_is_overridden();
  planner.warn_unless_able();
  if (status.link == LinkState::stopped || status.link == LinkState::paused)
    planner.warn("peer_responds",
                 fmt::format("region {} may be running, because the link is {} and not down", peer,
                             to_string(status.link)));
  planner.warn(
      "peer_writes_missing",
      fmt::format("writes that region {} has not sent are missing until it returns. They can be up "
                  "to {} s old",
                  peer, status.lag_ms.value_or(0) / 1000));
  return planner.finish(fmt::format("region {} has taken over from region {} and is the primary",
                                    planner.self(), peer));
}

Plan plan_resume(const record::StateReader& view, std::uint64_t now_millis) {
  Planner planner{view, now_millis};
  const Status& status = planner.status();
  const std::string& peer = planner.peer();
  if (!planner.propose_for_pair(record::resume_lease(planner.override_rows(Override::resume)),
                                "invalid"))
    return planner.finish();
  if (status.has_lease())
    planner.refuse("lease_valid", Errc::conflict,
                   "there is nothing to resume, because this region's lease is valid");
  if (status.arbiter_fault && status.arbiter_fault->cause == Cause::marked_lost)
    planner.refuse("marked_lost", Errc::conflict,
                   fmt::format("region {0} has taken over with the arbiter's consent. Restore the "
                               "link. If region {0} has been lost since, run `mainstay region "
                               "take-over --peer-is-stopped`",
                               peer));
  if (status.arbiter_fault && status.arbiter_fault->cause == Cause::history_changed)
    planner.refuse("history_changed", Errc::conflict,
                   fmt::format("this region has gone back to an older copy of its data, so region "
                               "{0} may hold its homes. Let this region join again. If region {0} "
                               "is lost, run `mainstay region take-over --peer-is-stopped`",
                               peer));
  planner.effect("renew_lease", "renew the lease without region " + peer);
  planner.warn("peer_must_not_be_primary",
               fmt::format("make sure that region {} has not taken over. Otherwise both regions "
                           "write to the same homes and run the adapters",
                           peer));
  planner.warn_if_arbiter_is_overridden();
  if (status.link_fault && status.link_fault->cause == Cause::service_not_running)
    planner.warn(
        "no_link_service",
        "the service with kind = \"region\" is not running, so the lease will expire again");
  return planner.finish(fmt::format("region {} has its lease again", planner.self()));
}

Plan plan_pause(const record::StateReader& view, std::uint64_t now_millis, Millis duration) {
  Planner planner{view, now_millis};
  const auto millis = static_cast<std::uint64_t>(duration.count());
  if (!planner.propose_for_pair(record::pause_link(millis), "invalid")) return planner.finish();
  const std::string& peer = planner.peer();
  if (millis == 0) {
    const std::optional<Fault>& fault = planner.status().link_fault;
    if (fault && fault->cause == Cause::peer_paused)
      planner.warn("paused_in_peer",
                   fmt::format("the link is paused in region {}. Resume it there", peer));
    planner.effect("resume_link", "resume the link to region " + peer);
    return planner.finish("this region no longer pauses the link to region " + peer);
  }
  planner.effect(
      "pause_link",
      fmt::format("pause the link to region {} in both directions for {} s", peer, millis / 1000),
      number_param("seconds", millis / 1000));
  planner.warn(
      "writes_diverge",
      "both regions keep accepting writes. Those writes can conflict, and they are lost if "
      "their region is lost");
  return planner.finish(
      fmt::format("the link to region {} is paused for {} s", peer, millis / 1000));
}

}  // namespace mainstay::region
