#include "tests/sim/regions/run.hpp"

#include <array>
#include <memory>

#include "runtime/base/json_members.hpp"
#include "runtime/operations/region/actions.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/rows.hpp"
#include "tests/harness/violation.hpp"
#include "tests/sim/regions/clients.hpp"
#include "tests/sim/regions/history.hpp"
#include "tests/sim/regions/hub_host.hpp"
#include "tests/sim/regions/link_host.hpp"
#include "tests/sim/regions/tables.hpp"

namespace mainstay::sim::regions {

using harness::require;
using std::chrono::minutes;
using std::chrono::seconds;

namespace {

enum class Scenario : std::uint8_t {
  planned,   // Only planned hand-overs occur.
  manual,    // The operator takes over from a region that has stopped.
  careless,  // The operator takes over from any region that does not respond.
  arbiter,   // An arbiter allows automatic take-overs.
  // Like `manual`, but changes are kept for the peer only briefly. A region is then destroyed and
  // joins again.
  rejoin,
};
constexpr std::array scenario_names{"planned", "manual", "careless", "arbiter", "rejoin"};

constexpr Millis lease{record::PairingTimes{}.lease_ms};
constexpr Millis silence{record::PairingTimes{}.silence_ms};
// This is longer than the time that a new primary waits for the old primary's outbound calls.
constexpr Millis send_time_max = seconds{30};
// This is longer than any outage. A stopped region could not detect a backward clock step that only
// cancels out its downtime.
constexpr Millis clock_step = minutes{20};
constexpr Millis catch_up_time_max = minutes{4};
constexpr Millis short_tick{250};
constexpr Millis take_over_time_max = seconds{20};

enum class Outage : std::uint8_t { stop, freeze, isolation, one_way_cut };

// The settings that a seed chooses for its whole run.
struct Setup {
  Setup(Stage& stage, Scenario chosen)
      : scenario{chosen},
        has_arbiter{scenario == Scenario::arbiter ||
                    (scenario == Scenario::careless && stage.chance(40))},
        has_clock_steps{stage.chance(30)},
        has_clock_errors{stage.chance(60)},
        uses_revisions{stage.chance(50)},
        window_ms{stage.chance(50) ? 20'000 : limits::retention_window_ms} {}

  Scenario scenario;
  bool has_arbiter;
  bool has_clock_steps;
  bool has_clock_errors;
  bool uses_revisions;
  std::uint64_t window_ms;
};

struct Region {
  Region(Stage& stage, const std::string& name, Millis clock_error, std::uint64_t window_ms,
         Arbiter* arbiter)
      : site{stage, name, clock_error, window_ms}, link{stage, site, arbiter} {}

  Site site;
  LinkHost link;
  std::optional<HubHost> hub;
  Millis starts_at{};  // The time at which a stopped region restarts.
  bool is_clock_stepped = false;
  Millis last_clock_step{};
  Millis frozen_until{};
  Millis hub_frozen_until{};
};

class World {
 public:
  World(Stage& stage, Scenario scenario)
      : stage_{stage},
        setup_{stage, scenario},
        clients_{stage},
        counterpart_{stage, setup_.uses_revisions} {
    stage_.has_two_primaries = scenario == Scenario::careless;
    stage_.has_short_window = setup_.window_ms < limits::retention_window_ms;
    stage_.has_freezes = stage_.chance(50);
    stage_.has_clock_steps = setup_.has_clock_steps;
  }

  void run(Millis storm) {
    found_first_region();
    const bool rejoins = setup_.scenario == Scenario::rejoin;
    pair("south", rejoins);
    storm_for(rejoins ? storm / 2 : storm);
    if (rejoins) {
      if (stage_.chance(50)) std::swap(regions_[0], regions_[1]);
      pair(destroy_second_region(), false);
      storm_for(storm / 2);
    }
    if (stage_.chance(10)) check_plain_restore(regions_[stage_.below(2)]->site);
    calm_down();
    judge();
    if (setup_.scenario == Scenario::planned && !setup_.has_clock_steps) lose_primary();
    if (setup_.scenario == Scenario::arbiter && !setup_.has_clock_steps) {
      shorten_times();
      take_over_quickly(static_cast<Outage>(stage_.below(4)));
    }
  }

 private:
  // --- pairing ---

  std::unique_ptr<Region> make_region(const std::string& name) {
    // With clock steps added to these errors, the two clocks differ by up to 58 minutes.
    const std::array<Millis, 4> errors{seconds{0}, seconds{3}, minutes{9}, -minutes{9}};
    const Millis error = setup_.has_clock_errors ? errors[stage_.below(errors.size())] : Millis{0};
    return std::make_unique<Region>(stage_, name, error, setup_.window_ms,
                                    setup_.has_arbiter ? &arbiter_ : nullptr);
  }

  void found_first_region() {
    regions_[0] = make_region("north");
    Site& site = regions_[0]->site;
    Clients::declare(site);
    HubHost::declare(site);
    regions_[0]->hub.emplace(stage_, site, counterpart_);
    pass(2);
  }

  void pair(const std::string& name, bool has_short_hold) {
    Site& first = regions_[0]->site;
    record::PairingTimes times;
    if (has_short_hold) times.hold_ms = 45'000;
    first.must_run(record::pair_regions(first.name(), name, times));
    history_.emplace(stage_, first);
    pass(stage_.below(3));
    const record::MemoryState backup = first.state();
    history_->back_up();
    pass(stage_.below(3));
    regions_[1] = make_region(name);
    Site& second = regions_[1]->site;
    second.load(backup);
    second.must_run(record::join_region(name, backup.counters().revision, first.facts().cluster));
    history_->join(second);
    clients_.forget_requests();
    regions_[1]->hub.emplace(stage_, second, counterpart_);
    stage_.count("joins");
    pass(2);
  }

  // Returns the name of the region.
  std::string destroy_second_region() {
    Region& survivor = *regions_[0];
    if (!survivor.site.is_up()) survivor.site.start();
    survivor.link.is_peer_cut = false;
    history_.reset();
    std::string name = regions_[1]->site.name();
    stage_.note(name, "is destroyed");
    regions_[1].reset();
    stage_.has_take_over = stage_.has_lost_region = true;
    pass_time(lease);
    survivor.site.must_run(record::remove_region());
    pass(2);
    return name;
  }

  void check_plain_restore(const Site& original) {
    Site copy{stage_, "copy", original.clock_error(), setup_.window_ms};
    copy.load(original.state());
    copy.must_run(record::unpair_copy());
    const record::PageRequest request{.after = original.state().counters().revision, .pairing = {}};
    require(!record::make_page(copy.state(), copy.facts(), request),
            "a restored cluster is not paired", "a copy of {} serves pages", original.name());
    copy.must_run(record::guarded_put(copy.state(), counters, "restored", json::Value::object()));
    stage_.count("plain restores");
  }

  // --- time ---

  // Runs the given number of ticks without injecting faults.
  void pass(std::uint64_t ticks) {
    for (; ticks > 0; --ticks) tick(false);
  }

  void pass_time(Millis duration) {
    for (const Millis until = stage_.now + duration; stage_.now < until;) tick(false);
  }

  void storm_for(Millis duration) {
    for (const Millis until = stage_.now + duration; stage_.now < until;) tick(true);
  }

  void tick(bool has_faults) {
    stage_.now += has_short_ticks_ ? short_tick : Millis{stage_.random.between(2'000, 4'500)};
    stage_.count("ticks");
    counterpart_.finish_late_calls();
    if (has_faults) {
      for (const auto& region : regions_) disturb(*region);
      // A region that has just started has had no contact with its peer yet.
      check_single_holder();
      if (are_both_up() && stage_.chance(8)) clients_.collide(regions_[0]->site, regions_[1]->site);
    }
    const std::size_t first = stage_.below(2);
    for (const std::size_t index : {first, 1 - first})
      if (regions_[index] && regions_[index]->site.is_up())
        run_region(*regions_[index], regions_[1 - index].get(), has_faults);
  }

  bool are_both_up() const {
    return regions_[1] && regions_[0]->site.is_up() && regions_[1]->site.is_up();
  }

  void run_region(Region& region, Region* peer, bool has_faults) {
    if (stage_.now < region.frozen_until) return;
    region.link.step(peer != nullptr && stage_.now >= peer->frozen_until ? &peer->site : nullptr);
    if (peer != nullptr) clients_.retry_in(region.site);
    if (has_faults) operate(region, *peer);
    check_single_holder();
    if (stage_.is_stormy) clients_.act(region.site);
    if (stage_.is_stormy && stage_.chance(25)) return;
    if (stage_.now < region.hub_frozen_until) return;
    if (region.hub->step() || !has_faults) return;
    // A worker has died during a call, which is the worst moment to move the adapters.
    if (stage_.chance(25))
      hand_over(region.site);
    else if (stage_.chance(25))
      stop(region);
  }

  // --- faults ---

  void stop(Region& region) {
    stage_.note(region.site.name(), "stops");
    stage_.count("stops");
    region.site.stop();
    region.link.stop();
    region.hub->stop();
    region.starts_at = stage_.now + seconds{stage_.chance(30) ? stage_.random.between(1, 20)
                                                              : stage_.random.between(30, 60)};
  }

  void disturb(Region& region) {
    Site& site = region.site;
    LinkHost& link = region.link;
    if (site.is_up() && stage_.below(1000) < 12) stop(region);
    if (setup_.has_clock_steps && stage_.chance(site.is_up() ? 2 : 8)) step_clock(region);
    if (!site.is_up() && stage_.now >= region.starts_at) {
      stage_.note(site.name(), "starts");
      site.start();
    }
    if (stage_.chance(1)) link.restart();
    if (stage_.has_old_versions && stage_.chance(10))
      site.set_version(static_cast<record::ClusterVersion>(
          stage_.random.between(record::version_floor, record::newest_version())));
    if (stage_.chance(link.is_peer_cut ? 10 : 2)) {
      link.is_peer_cut = !link.is_peer_cut;
      stage_.note(site.name(), "can fetch pages: {}", !link.is_peer_cut);
    }
    if (setup_.has_arbiter && stage_.chance(link.is_arbiter_cut ? 10 : 2)) {
      link.is_arbiter_cut = !link.is_arbiter_cut;
      stage_.note(site.name(), "can reach the arbiter: {}", !link.is_arbiter_cut);
    }
  }

  // The clock is not stepped while delayed calls are pending. A delivery worker uses the wall clock
  // to measure how long a call can still take effect.
  void step_clock(Region& region) {
    if (counterpart_.has_late_calls()) return;
    const Millis any_step = stage_.chance(50) ? clock_step : -clock_step;
    region.last_clock_step = region.is_clock_stepped ? -region.last_clock_step : any_step;
    region.is_clock_stepped = !region.is_clock_stepped;
    region.site.step_clock(region.last_clock_step);
    stage_.note(region.site.name(), "steps its clock by {} ms", region.last_clock_step.count());
    stage_.count("clock steps");
  }

  // --- the operator ---

  void hand_over(Site& site) {
    if (!site.run(record::hand_over(stage_.chance(30))).refused) stage_.count("hand-overs");
  }

  bool carry_out(Site& site, const region::Plan& plan) {
    return !plan.refusal && !site.run(plan.change).refused;
  }

  void operate(Region& region, const Region& peer) {
    Site& site = region.site;
    const std::uint64_t choice = stage_.below(100);
    if (choice < 4) {
      hand_over(site);
    } else if (choice < 8) {
      site.run(record::move_home(stage_.chance(80) ? stock : moves, peer.site.name()));
    } else if (choice < 9) {
      site.run(record::pause_link(stage_.below(15'000)));
    } else if (choice < 15) {
      // An operator ends the verification after a take-over only when the hub has looked up every
      // outbound operation.
      if (stage_.has_take_over && region.hub->is_idle() && region.hub->is_verifying() &&
          region.hub->step() && region.hub->is_idle())
        region.hub->end_verification();
    } else if (choice < 30) {
      if (may_resume(site, peer.site) &&
          carry_out(site, region::plan_resume(site.state(), site.now_millis())))
        stage_.count("resumed leases");
    } else if (choice < 80 && may_take_over(site, peer.site)) {
      carry_out(site, region::plan_take_over(site.state(), site.now_millis(), true));
    }
  }

  static bool holds_all_homes(const Site& site) {
    const record::RegionNumber self = record::read_pairing(site.state()).self;
    return std::ranges::all_of(record::read_homes(site.state()),
                               [self](const auto& home) { return home.second.holder == self; });
  }

  bool may_take_over(const Site& site, const Site& peer) const {
    if (setup_.scenario == Scenario::planned || setup_.scenario == Scenario::arbiter) return false;
    if (setup_.scenario != Scenario::careless && peer.downtime() < lease) return false;
    return record::read_pairing(site.state()).is_peer_silent(site.now_millis()) &&
           !holds_all_homes(site);
  }

  // Returns whether the operator may resume this site's expired lease. A careful operator first
  // makes sure that the peer has stopped and has not taken over.
  bool may_resume(const Site& site, const Site& peer) const {
    if (setup_.scenario == Scenario::arbiter) return false;
    if (setup_.scenario != Scenario::careless && peer.is_up()) return false;
    const record::Pairing pairing = record::read_pairing(site.state());
    if (pairing.has_lease(site.now_millis())) return false;
    return setup_.scenario == Scenario::careless ||
           record::read_pairing(peer.state()).taken_at <= pairing.position;
  }

  // --- the loss of a primary with unfinished work, which random faults seldom produce ---

  static void put_last(Site& site, const char* collection, const char* state) {
    const json::Value value = json::Value::object(
        {{"id", json::Value::string("last")}, {"state", json::Value::string(state)}});
    site.must_run(record::guarded_put(site.state(), collection, "last", value));
  }

  // Runs the links until both regions have merged all commits. The hub does not run meanwhile.
  void replicate() {
    for (const Millis deadline = stage_.now + catch_up_time_max; !history_->is_merged();) {
      require(stage_.now < deadline, "the regions catch up", "{}", "commits are not merged");
      stage_.now += seconds{1};
      regions_[0]->link.step(&regions_[1]->site);
      regions_[1]->link.step(&regions_[0]->site);
    }
  }

  // The primary stops with an order that it has replicated but not exported, and a write that it
  // has not replicated. The standby takes over. REQUIRES: the regions have caught up.
  void lose_primary() {
    if (!record::is_primary(regions_[0]->site.state())) std::swap(regions_[0], regions_[1]);
    Site& standby = regions_[1]->site;
    clients_.forget_requests();
    put_last(regions_[0]->site, orders, "replicated");
    replicate();
    stage_.now += seconds{1};
    put_last(regions_[0]->site, counters, "before the take-over");
    stop(*regions_[0]);
    pass(1);
    pass_time(silence);
    require(carry_out(standby, region::plan_take_over(standby.state(), standby.now_millis(), true)),
            "a standby can take over from a silent primary", "in {}", standby.name());
    put_last(standby, counters, "after the take-over");
    pass_time(send_time_max);
    counterpart_.check_last_versions(standby);
    if (stage_.chance(50))
      return_to_new_primary();
    else
      return_alone();
  }

  void return_to_new_primary() {
    calm_down();
    judge();
    const json::Value last =
        record::find_value(regions_[0]->site.state(), counters, "last").value();
    const std::string state = json::text_of(last, "state");
    require(state == "after the take-over", "the later holder's write wins",
            "the regions end with the write from {}", state);
    stage_.count("returns with unsent writes");
  }

  // The old primary returns, never learns of the take-over, and removes its peer. The simulated
  // external system checks that the order does not arrive a second time.
  void return_alone() {
    destroy_second_region();
    pass_time(send_time_max);
    require(regions_[0]->hub->is_idle(), "the hub works after a removal", "in {}",
            regions_[0]->site.name());
    stage_.count("removals after an unseen take-over");
  }

  // --- a take-over with an arbiter and a short lease ---

  // Shortens the lease and the silence timeout. The change reaches the standby late. REQUIRES: the
  // regions have caught up.
  void shorten_times() {
    if (!record::is_primary(regions_[0]->site.state())) std::swap(regions_[0], regions_[1]);
    Site& primary = regions_[0]->site;
    clients_.forget_requests();
    for (const auto& region : regions_) region->site.set_version(record::newest_version());
    // This drops any responses that are still in flight from the fault phase.
    for (const auto& region : regions_) region->link.stop();
    pass(4);
    has_short_ticks_ = true;
    primary.must_run(record::set_times({record::arbiter_lease_ms, record::arbiter_silence_ms}));
    for (const Millis began = stage_.now; stage_.now < began + seconds{9};) {
      regions_[1]->link.is_peer_cut = stage_.now < began + seconds{2};
      tick(false);
      const auto one = record::read_pairing(primary.state()).times;
      const auto other = record::read_pairing(regions_[1]->site.state()).times;
      require(
          std::min(one.silence_ms, other.silence_ms) >= 2 * std::max(one.lease_ms, other.lease_ms),
          "each silence is twice the peer's lease", "{} ms and {} ms", one.silence_ms,
          other.silence_ms);
    }
  }

  // The primary has an outage while both regions hold an unsent order. The primary sends the order
  // late, if at all, and in a very slow call. The simulated external system checks that the order
  // arrives only once.
  void take_over_quickly(Outage outage) {
    Region &primary = *regions_[0], &standby = *regions_[1];
    primary.hub_frozen_until = Millis::max();
    put_last(primary.site, orders, "replicated");
    pass(2 + stage_.below(4));
    stage_.note(primary.site.name(), "has outage {}", static_cast<int>(outage));
    primary.hub_frozen_until =
        stage_.now +
        Millis{stage_.chance(50) ? stage_.below(4'000) : stage_.random.between(5'000, 6'750)};
    if (outage == Outage::stop) stop(primary);
    if (outage == Outage::freeze) primary.frozen_until = stage_.now + Millis{stage_.below(22'000)};
    primary.link.is_peer_cut = primary.link.is_arbiter_cut = outage >= Outage::isolation;
    standby.link.is_peer_cut = outage == Outage::isolation;
    counterpart_.delay_next_call(true);
    const Millis first_part{record::arbiter_lease_ms};
    pass_time(first_part);
    counterpart_.delay_next_call(false);
    pass_time(take_over_time_max - first_part);
    // If the primary's changes still arrive, the standby waits one more lease before it takes over.
    if (outage == Outage::one_way_cut) pass_time(first_part + seconds{2});
    if (outage != Outage::freeze) {
      require(record::is_primary(standby.site.state()) && standby.hub->is_idle(),
              "the standby takes over and sends in time", "in {}", standby.site.name());
      stage_.count("quick take-overs");
    }
    calm_down();
    judge();
  }

  // --- checks ---

  static bool claims(const Site& site, const record::Homes& homes, const char* collection) {
    return record::home_of(homes, collection).holder == record::read_pairing(site.state()).self;
  }

  // Both regions can have a state in which they are a collection's home. At most one of them may
  // accept a write to that collection.
  void check_single_holder() {
    if (!stage_.has_take_over || stage_.has_two_primaries || !are_both_up()) return;
    Site& one = regions_[0]->site;
    Site& other = regions_[1]->site;
    const record::Homes its = record::read_homes(one.state());
    const record::Homes others = record::read_homes(other.state());
    if (its == others) return;
    for (const char* collection : {counters, stock})
      if (claims(one, its, collection) && claims(other, others, collection)) {
        stage_.count("contested homes");
        require(!(clients_.can_write(one, collection) && clients_.can_write(other, collection)),
                "one holder at a time", "both regions accept writes to {}", collection);
      }
  }

  // Returns a description of the regions' unfinished work, or null if there is none.
  const char* pending_work() const {
    if (!history_->is_merged()) return "commits are not merged";
    for (const auto& region : regions_) {
      if (!record::read_pairing(region->site.state()).has_lease(region->site.now_millis()))
        return "a lease has not been renewed";
      if (!record::is_primary(region->site.state())) continue;
      if (!region->hub->is_idle() || counterpart_.has_late_calls()) return "the hub is busy";
      if (region->hub->is_verifying()) return "the adapter is in doubt";
    }
    return nullptr;
  }

  // The verification after a take-over ends automatically only when the clock has passed its start
  // time. That can take long after a backward clock step, or a hand-over to a region whose clock is
  // slow. The operator then ends the verification instead of waiting.
  void end_stalled_verification() {
    if (!stage_.has_take_over || !(setup_.has_clock_errors || setup_.has_clock_steps)) return;
    for (const auto& region : regions_)
      if (region->hub->is_idle() && region->hub->is_verifying() &&
          !record::read_pairing(region->site.state()).awaits_return())
        region->hub->end_verification();
  }

  void calm_down() {
    stage_.note("", "the faults end");
    stage_.is_stormy = false;
    for (const auto& region : regions_) {
      if (!region->site.is_up()) region->site.start();
      region->link.is_peer_cut = region->link.is_arbiter_cut = false;
      if (record::read_pairing(region->site.state()).paused_until_millis != 0)
        region->site.must_run(record::pause_link(0));
    }
    const Millis deadline = stage_.now + catch_up_time_max;
    for (int quiet_ticks = 0; quiet_ticks < 2;) {
      tick(false);
      end_stalled_verification();
      if (stage_.has_take_over || stage_.has_two_primaries)
        for (const auto& region : regions_) region->hub->resolve_key_conflicts();
      const char* const pending = pending_work();
      quiet_ticks = pending == nullptr ? quiet_ticks + 1 : 0;
      require(pending == nullptr || stage_.now < deadline, "the regions catch up", "{}",
              pending == nullptr ? "" : pending);
    }
  }

  void check_conflicts() const {
    if (stage_.has_take_over) return;
    for (const record::Conflict& conflict : history_->conflicts())
      require(conflict.reason == record::ConflictReason::concurrent_write &&
                  (conflict.collection == orders || conflict.collection == parts ||
                   conflict.collection == moves || conflict.collection.starts_with("extra-")),
              "a collection with a home has no conflicts without a take-over", "{}/{}",
              conflict.collection, conflict.key);
  }

  void judge() {
    history_->check_convergence();
    check_conflicts();
    for (const auto& region : regions_) check_tables(region->site, stage_);
    Site& one = regions_[0]->site;
    Site& other = regions_[1]->site;
    clients_.check_counter(one);
    counterpart_.check_last_versions(one);
    for (const char* collection : {counters, stock})
      require(clients_.can_write(one, collection) != clients_.can_write(other, collection),
              "every home ends with one holder", "{}", collection);
    if (setup_.scenario == Scenario::arbiter && stage_.has_take_over)
      stage_.count("runs with an automatic take-over");
  }

  Stage& stage_;
  const Setup setup_;
  Arbiter arbiter_;
  bool has_short_ticks_ = false;
  Clients clients_;
  Counterpart counterpart_;
  // The second region is null until it has joined.
  std::array<std::unique_ptr<Region>, 2> regions_;
  std::optional<History> history_;  // The reference model for the current pairing.
};

}  // namespace

RunResult run_seed(std::uint64_t seed, const RunOptions& options) {
  const std::size_t scenario = seed % scenario_names.size();
  Stage stage{seed, options.transcript};
  stage.has_old_versions = seed % 4 == 0;
  RunResult result;
  try {
    World{stage, static_cast<Scenario>(scenario)}.run(options.storm);
  } catch (const harness::Violation& violation) {
    result.failure = fmt::format("{} ({})", violation.what(), scenario_names[scenario]);
  }
  result.tally = std::move(stage.tally);
  return result;
}

}  // namespace mainstay::sim::regions
