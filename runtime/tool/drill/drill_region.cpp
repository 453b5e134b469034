// Implements `mainstay drill region`, which tests a switchover, a paused link and a write conflict
// on a running pair of regions.
//
// A "home" is a region's exclusive right to write to certain collections, and a hand-over moves it
// to the other region. The "link" replicates writes between the regions. A "probe" is a test
// record. A "duty" is an adapter or service that runs only in the primary region, and so moves with
// the homes.
//
// A Side is the connection to one region. RegionPair holds both sides, and waits until a region's
// status meets a condition. Drilled collects the measurements (`figures`) and the problems for the
// report.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "runtime/base/ids.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/drill/drill.hpp"
#include "runtime/tool/held_signals.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/region/region_compare.hpp"

namespace mainstay::tool {

namespace {

// A test collection with the conflict rule `home_region`. Only the region that holds the default
// home (the right to write) may write to it.
constexpr const char* home_probes = "drill-home-probes";
// The body of the request that pauses replication between the regions. If the tool is killed,
// replication resumes by itself after these 60 seconds.
constexpr const char* drill_pause_body = R"({"seconds":60})";

struct RegionDrillOptions {
  DrillOptions common;
  PeerOptions peer;
};

// Checks that the link is up and that each region holds its own homes. Otherwise `hand-over --back`
// could not restore the original state.
Result<void> check_ready_for_drill(const RegionStatus& status) {
  const std::string start = "cannot start the drill, because ";
  if (status.link != "up" || !status.has_lease)
    return fail(
        Errc::not_ready,
        fmt::format("{}region {} has {}. Run `mainstay region status` there", start, status.name,
                    status.link == "up" ? "no valid lease" : "a link that is " + status.link));
  for (const RegionStatus::Home& one : status.homes)
    // `home` is the region that normally has the right to write, and `holder` has it at present.
    if (one.home != one.holder)
      return fail(Errc::conflict,
                  fmt::format("{}region {} holds a home of region {}. Run `mainstay region "
                              "hand-over --back` in region {} first",
                              start, one.holder, one.home, one.holder));
  return {};
}

Result<void> check_hand_over(const Side& primary) {
  TRY_ASSIGN(const json::Value plan,
             post_json(*primary.run, "/v1/region/hand-over?dry_run=true", "{}"));
  const json::Value* refusal = json::find(plan, "refusal", json::Type::object);
  if (refusal == nullptr) return {};
  return fail(Errc::conflict, text_of(*refusal, "detail"));
}

Result<void> drill_write(const Side& side, http::Method method, const std::string& target,
                         const std::string& body = {}) {
  TRY(send_write(*side.run, {method, target, body, body.empty() ? "" : "application/json"}));
  return {};
}

// The adapters and services that a region runs when it is the primary, keyed by names such as
// "adapter shop".
using DrilledDuties = std::map<std::string, json::Value>;

Result<DrilledDuties> drilled_duties(const Side& side) {
  DrilledDuties duties;
  for (const std::string noun : {"adapter", "service"})
    TRY(each_item(*side.run, "/v1/" + noun + "s", noun + "s", "", [&](const json::Value& one) {
      // `candidates` lists the nodes that have a definition of the adapter or service.
      if (!flag_at(one, "paused") && !items_at(one, "candidates").empty() &&
          !placement::runs_in_both_regions(text_of(one, "kind")))
        duties.emplace(noun + " " + text_of(one, noun), one);
      return true;
    }));
  return duties;
}

// Returns true if the adapter or service is running, and each of its paths has had a heartbeat
// within `age_max`. A path is an adapter's source or one of its destinations.
bool shows_life(const json::Value& duty, Millis age_max) {
  const std::string state = text_of(duty, "state");
  return (state == "running" || state == "verifying" || state == "misconfigured") &&
         std::ranges::all_of(items_at(duty, "paths"), [age_max](const json::Value& path) {
           return path.find("arrived") != nullptr && Millis{number_at(path, "age_ms")} <= age_max;
         });
}

// Runs one drill in these steps:
//
//   1. Check that both regions can run the same duties.
//   2. Hand the homes over to the standby, and wait until the duties work there.
//   3. Pause the link, and write the same test record in both regions.
//   4. Resume the link, and check that both regions keep the same version and list the conflict.
//   5. Hand the homes back, and delete the test records.
//
// rehearse() does steps 1 to 4, and stops at the first failure. `is_handed_over_` and `is_paused_`
// record what it has changed, so that run() can undo that in any case. The caller then calls
// compare() if the drill has passed so far.
class RegionDrill {
 public:
  RegionDrill(RegionPair& pair, bool is_primary_here, std::string key)
      : pair_{pair},
        primary_{is_primary_here ? pair.here() : pair.there()},
        standby_{is_primary_here ? pair.there() : pair.here()},
        key_{std::move(key)} {
    drilled_.figures.set("primary", text(primary_.name));
    drilled_.figures.set("standby", text(standby_.name));
  }

  // Runs the drill, and restores the pair's original state even if a step fails.
  Drilled run() {
    note(rehearse());
    pair_.ignore_signals();
    if (is_paused_) note(resume_link());
    if (is_handed_over_) note(timed("hand_back_seconds", &RegionDrill::hand_back));
    if (drilled_.problem.empty()) note(await_duties(primary_));
    remove_probes();
    return drilled_;
  }

  // Compares the data of the two regions. Any difference fails the drill.
  void compare() {
    const auto result = compare_regions(pair_, {});
    if (!result) return note(Failure{result.error()});
    drilled_.figures.set("compared", number(result->items));
    drilled_.figures.set("differences", number(result->differences.size()));
    drilled_.figures.set("changing", number(result->changing.size()));
    if (!result->differences.empty())
      note(fail(Errc::corrupt,
                "the regions hold different data. Run `mainstay region compare` to list it"));
    else if (!result->changing.empty())
      note(
          fail(Errc::busy, count_text(result->changing.size(), "item") +
                               " could not be compared. Run `mainstay region compare` for a list"));
  }

  const Drilled& drilled() const { return drilled_; }

 private:
  // Adds the error of a failed step to the drill's report.
  void note(const Result<void>& step) {
    if (!step) drilled_.problem += (drilled_.problem.empty() ? "" : "; ") + step.error().message;
  }

  // Runs the step, and records its duration under the name `figure` if it succeeds.
  Result<void> timed(const char* figure, Result<void> (RegionDrill::*step)()) {
    const sys::Clock& clock = primary_.run->world.clock;
    const MonotonicTime began = clock.monotonic();
    TRY((this->*step)());
    drilled_.figures.set(figure, seconds_value(clock.monotonic() - began));
    return {};
  }

  MonotonicTime now() const { return primary_.run->world.clock.monotonic(); }

  // Checks that both regions can run the same adapters and services, because the homes must move in
  // both directions. A hand-over itself checks only the receiving region.
  Result<void> find_duties() {
    TRY_ASSIGN(duties_, drilled_duties(primary_));
    TRY_ASSIGN(const DrilledDuties others, drilled_duties(standby_));
    for (const DrilledDuties* list : {&std::as_const(duties_), &others})
      for (const auto& [name, duty] : *list)
        if (duties_.contains(name) != others.contains(name))
          return fail(Errc::conflict,
                      fmt::format("region {} cannot run {}. Copy its definition there, or pause it",
                                  others.contains(name) ? primary_.name : standby_.name, name));
    drilled_.figures.set("adapters_and_services", number(duties_.size()));
    return await_duties(primary_);
  }

  // Waits until all adapters and services in `duties_` work in the region `side`. After a hand-over
  // has moved them there, only heartbeats since the start of that hand-over count, because older
  // heartbeats came from the other region.
  Result<void> await_duties(const Side& side) const {
    std::string obstacle;
    const auto all_work = [&](const RegionStatus&) {
      const auto found = drilled_duties(side);
      const Millis age_max =
          moved_at_ ? std::chrono::ceil<Millis>(now() - *moved_at_) : Millis::max();
      obstacle = found ? "" : found.error().message;
      for (auto duty = duties_.begin(); duty != duties_.end() && obstacle.empty(); ++duty) {
        const auto seen = found->find(duty->first);
        // An adapter that reported `paths` (its source and destinations) before the drill must also
        // report some in this region.
        if (seen == found->end() || !shows_life(seen->second, age_max) ||
            (items_at(seen->second, "paths").empty() && !items_at(duty->second, "paths").empty()))
          obstacle = fmt::format("{} did not work in region {} within --wait-max: {}", duty->first,
                                 side.name,
                                 seen == found->end() || text_of(seen->second, "detail").empty()
                                     ? "it has no new heartbeat"
                                     : text_of(seen->second, "detail"));
      }
      return obstacle.empty();
    };
    auto waited = pair_.wait_for(side, "run its adapters and services", all_work);
    if (waited || waited.error().code != Errc::deadline_exceeded || obstacle.empty()) return waited;
    return fail(Errc::not_ready, obstacle);
  }

  Result<void> rehearse() {
    TRY(find_duties());
    TRY(declare_probes(*primary_.run));
    TRY(drill_write(primary_, http::Method::put, collection_target(home_probes),
                    R"({"conflict":"home_region"})"));
    TRY(timed("hand_over_seconds", &RegionDrill::hand_over));
    TRY(await_duties(standby_));
    TRY(write_on_both_sides());
    TRY(timed("converge_seconds", &RegionDrill::converge));
    return settle_probe_conflict();
  }

  Result<void> put_probe_in(const Side& side, const char* collection) const {
    return drill_write(side, http::Method::put, record_target(collection, key_),
                       json::to_text(json::Value::object({{"region", text(side.name)}})));
  }

  // Returns the region that wrote the test record, according to the copy in `side`.
  Result<std::string> probe_writer(const Side& side) const {
    TRY_ASSIGN(const json::Value probe, side.run->get(record_target(probes, key_)));
    return text_of(probe, "region");
  }

  // Confirms a hand-over. Waits until the region `to` is the primary, and checks that it accepts a
  // write that only the primary may make. The region `from` must reject the same write.
  Result<void> confirm_move(const Side& from, const Side& to) const {
    TRY(pair_.wait_for(to, "become the primary",
                       [](const RegionStatus& now) { return now.is_primary && now.has_lease; }));
    TRY(put_probe_in(to, home_probes));
    const auto late = put_probe_in(from, home_probes);
    if (late)
      return fail(Errc::corrupt,
                  "region " + from.name + " accepted a write to a home that it had handed over");
    if (late.error().code != Errc::wrong_region) return Failure{late.error()};
    return {};
  }

  Result<void> hand_over() {
    moved_at_ = now();
    const auto sent = drill_write(primary_, http::Method::post, "/v1/region/hand-over", "{}");
    // A request with an unknown outcome may have taken effect, so it must be undone too.
    is_handed_over_ = sent || sent.error().code == Errc::outcome_unknown;
    TRY(sent);
    return confirm_move(primary_, standby_);
  }

  Result<void> hand_back() {
    auto done = pair_.wait_for(standby_, "receive the homes", [](const RegionStatus& status) {
      return status.is_primary && status.has_lease && status.link == "up";
    });
    moved_at_ = now();
    if (done)
      done = drill_write(standby_, http::Method::post, "/v1/region/hand-over", R"({"back":true})");
    if (done) return confirm_move(standby_, primary_);
    return fail(done.error().code,
                fmt::format("the homes were not returned: {}. Run `mainstay region hand-over "
                            "--back` in region {}",
                            done.error().message, standby_.name));
  }

  // Pauses the link and writes the same test record in both regions. Both records are read back
  // afterwards, to show that neither write was replicated.
  Result<void> write_on_both_sides() {
    const auto paused =
        drill_write(primary_, http::Method::post, "/v1/region/link/pause", drill_pause_body);
    is_paused_ = paused || paused.error().code == Errc::outcome_unknown;
    TRY(paused);
    for (const Side* side : {&primary_, &standby_}) TRY(put_probe_in(*side, probes));
    for (const Side* side : {&primary_, &standby_}) {
      TRY_ASSIGN(const std::string writer, probe_writer(*side));
      if (writer != side->name)
        return fail(Errc::corrupt,
                    "a test record reached region " + side->name + " although the link was paused");
    }
    return {};
  }

  Result<void> resume_link() {
    TRY(drill_write(primary_, http::Method::post, "/v1/region/link/resume", "{}"));
    is_paused_ = false;
    return {};
  }

  // Resumes the link, and checks that both regions keep the same one of the conflicting writes.
  Result<void> converge() {
    TRY(resume_link());
    TRY(pair_.catch_up());
    TRY_ASSIGN(const std::string first, probe_writer(primary_));
    TRY_ASSIGN(const std::string second, probe_writer(standby_));
    if (first != second)
      return fail(Errc::corrupt, "the regions kept different versions of the test record");
    drilled_.figures.set("winner", text(first));
    return {};
  }

  Result<std::string> find_probe_conflict(const Side& side) const {
    std::string id;
    TRY(each_item(*side.run, std::string{"/v1/conflicts?collection="} + probes, "conflicts", "",
                  [&](const json::Value& conflict) {
                    if (text_of(conflict, "key") == key_) id = text_of(conflict, "id");
                    return id.empty();
                  }));
    if (!id.empty()) return id;
    return fail(Errc::corrupt,
                "region " + side.name + " does not list the conflict of the test record");
  }

  // Checks that both regions list the conflict of the test record, and then drops the losing
  // version.
  Result<void> settle_probe_conflict() {
    TRY(pair_.catch_up());
    TRY(find_probe_conflict(primary_));
    TRY_ASSIGN(const std::string id, find_probe_conflict(standby_));
    return drill_write(standby_, http::Method::post,
                       "/v1/conflicts/" + http::percent_encode(id) + "/drop", "{}");
  }

  // Deletes the test records. If an earlier step of the drill has failed, the records may be
  // missing or unreachable, so errors are then ignored.
  void remove_probes() {
    const bool has_passed = drilled_.problem.empty();
    for (const char* collection : {probes, home_probes}) {
      const auto removed =
          drill_write(primary_, http::Method::remove, record_target(collection, key_));
      if (has_passed) note(removed);
    }
  }

  RegionPair& pair_;
  const Side &primary_, &standby_;  // The regions in their roles before and after the drill.
  const std::string key_;
  Drilled drilled_;
  DrilledDuties duties_;
  std::optional<MonotonicTime> moved_at_;  // The time at which the homes last began to move.
  bool is_handed_over_ = false;
  bool is_paused_ = false;
};

std::string region_drill_text(const json::Value& figures) {
  return fmt::format(
      "region {} took the homes in {} s and returned them in {} s\nconflicting writes converged in "
      "{} s, and the losing version was kept\nthe regions show no difference in {} compared "
      "items",
      text_of(figures, "standby"), cell_of(figures.find("hand_over_seconds")),
      cell_of(figures.find("hand_back_seconds")), cell_of(figures.find("converge_seconds")),
      number_at(figures, "compared"));
}

Result<int> drill_region(Run& run, RegionDrillOptions options) {
  TRY_ASSIGN(RegionPair pair, RegionPair::open(run, options.peer));
  TRY_ASSIGN(const RegionStatus here, pair.here().status());
  TRY_ASSIGN(const RegionStatus there, pair.there().status());
  TRY(check_ready_for_drill(here));
  TRY(check_ready_for_drill(there));
  TRY(prepare_evidence(run, options.common));
  if (run.plan) TRY(check_hand_over(here.is_primary ? pair.here() : pair.there()));
  if (run.plan)
    return print_plan(
        run,
        fmt::format("hand the homes and adapters of region {0} to region {1}, pause the link, "
                    "write conflicting test records, resume the link, hand the homes back, and "
                    "compare the regions. Region {0} would reject writes to its homes meanwhile",
                    here.is_primary ? here.name : there.name,
                    here.is_primary ? there.name : here.name));
  const WallTime began = run.world.clock.wall();
  RegionDrill drill{pair, here.is_primary,
                    hex_of({run.world.random.next(), run.world.random.next()})};
  {
    // Ctrl-C is deferred until the end of this block, so that the drill can undo its changes. The
    // process then ends without a report, so the problem is printed here.
    const HeldSignals signals;
    const std::string problem = drill.run().problem;
    if (is_ended()) print_notice(run, problem);
  }
  // Comparing the regions' data is the slowest step, so it runs only after the original primary has
  // got its write rights back.
  if (drill.drilled().problem.empty()) drill.compare();
  return end_drill(run, options.common, "region", began, drill.drilled(),
                   region_drill_text(drill.drilled().figures));
}

}  // namespace

void add_region_drill(CLI::App& drill, Run& run) {
  const auto options = std::make_shared<RegionDrillOptions>();
  CLI::App* command = drill.add_subcommand(
      "region",
      "Test a switchover between two regions. The command moves the primary region's homes (write "
      "rights) and adapters to the other region. It pauses replication to write conflicting test "
      "records, then moves the homes back and compares the regions. For some seconds, the primary "
      "rejects writes to collections with the conflict rule `home_region`. The exit code is 1 if "
      "the drill fails.");
  add_peer_options(command, options->peer);
  add_evidence_options(command, options->common);
  add_plan(run, command);
  on(run, command, [&run, options] { return drill_region(run, *options); });
}

}  // namespace mainstay::tool
