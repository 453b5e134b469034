// A drill is a trial restore. It runs in these steps, and `part_` says which restore is running:
//
//   1. on_tick() finds that a drill is due, and begin() restores the newest state.
//   2. on_drilled() checks the result, and begin() then restores a random point in time.
//   3. on_drilled() checks that result too, and end() records the outcome of the drill.
//
// backup::Rehearsal performs each restore on the background thread. `report_` is the service's
// status row in the cluster, and `due_` tracks the schedule.
//
// A drill fails if a restore fails or finds corruption, if the repository lacks writes that a
// backup service reported as archived, or if its newest state is too old. It leaves out older
// backups that the backup service already reports as damaged. A "saver" is a backup service that
// writes this cluster to the drill's repository. MUTANT(x) is false in production, and lets a test
// switch on a deliberate bug.
#include "actors/backup/drill.hpp"

#include <algorithm>
#include <map>
#include <stdexcept>
#include <utility>

#include <caf/send.hpp>

#include "actors/kit/deadline.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/backup_listing.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/cluster/repository_name.hpp"
#include "runtime/operations/backup/evidence.hpp"
#include "runtime/operations/backup/repository.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/sys/disk_priority.hpp"

namespace mainstay::services {

namespace {

namespace backups = cluster::backups;
using json::Value;

constexpr Millis schedule_poll_interval{5'000};
// The backoff limits for repeating a failed drill.
constexpr Millis again_min{60'000}, again_max{3'600'000};
// A repository call that takes longer counts as hanging.
constexpr Millis drill_call_max{600'000};
// A drill fails if a write that is older than this is missing from the repository. For comparison,
// the longest allowed archiving interval (`log_every`) is ten minutes.
constexpr std::chrono::minutes unarchived_max{15};
// For this long after the service starts, an outdated repository only postpones the drill. After a
// stop of the cluster, the backup service needs a moment to catch up.
constexpr Millis catch_up_time{120'000};
// How long the first drill waits for the backup service to start using the drill's key. Nodes
// reload changed definitions every second.
constexpr Millis key_wait_time{30'000};

// Returns the status rows of the backup services that write this cluster to the repository.
std::map<std::string, Value> savers_of(const std::string& repository,
                                       const record::StateReader& view, ClusterId cluster) {
  std::map<std::string, Value> rows;
  record::scan_rows(view, backups::states, "",
                    [&repository, cluster, &rows](std::string_view name, const Value& row) {
                      if (backups::is_same_repository(text_of(row, "repository"), repository) &&
                          text_of(row, "cluster") == to_string(cluster))
                        rows.emplace(name, row);
                      return true;
                    });
  return rows;
}

bool is_paused(const record::StateReader& view, const std::string& service) {
  const auto row = record::find_value(view, placement::services.placed, service);
  if (!row) return false;
  const auto placed = placement::placement_of(placement::services, *row);
  return placed && placed->paused;
}

// Returns whether a commit after `revision` was made before `time`.
bool has_commit_before(const record::StateReader& view, record::Revision revision, WallTime time) {
  // The commits up to `floor` are no longer kept, so they are assumed to be old.
  if (revision < view.counters().floor) return true;
  bool found = false;
  view.scan_commits(revision, [&found, time](const record::Commit& commit) {
    found = WallTime{Millis{static_cast<Millis::rep>(commit.stamp.millis)}} < time;
    return false;
  });
  return found;
}

// Returns the last revision that a backup service reports as restorable from the repository, or 0
// if it reports none yet. Returns nothing if no service writes this cluster to the repository.
std::optional<record::Revision> saved_in(const std::string& repository, service::Self& self) {
  const auto view = self.view();
  if (!view) return std::nullopt;
  std::optional<record::Revision> saved;
  for (const auto& [name, row] : savers_of(repository, **view, self.store().identity().cluster))
    saved = std::max(saved.value_or(0), record::Revision{json::number_at(row, "revision")});
  return saved;
}

// Returns what a backup service last found in the repository. It is empty if none writes there.
backups::Listing saver_listing(const std::string& repository, service::Self& self) {
  const auto view = self.view();
  if (!view) return {};
  const auto savers = savers_of(repository, **view, self.store().identity().cluster);
  if (savers.empty()) return {};
  const auto& [name, row] = *savers.begin();
  return backups::listing_in(**view, name, text_of(row, "cluster"), text_of(row, "repository"));
}

std::string newest_set_in(const backups::Listing& listing) {
  return listing.sets.empty() ? "" : listing.sets.front().name;
}

std::set<std::string> damaged_sets_in(const backups::Listing& listing) {
  std::set<std::string> names;
  for (const backups::Listing::Set& set : listing.sets)
    if (!set.is_intact()) names.insert(set.name);
  return names;
}

// Returns whether a backup service for this repository uses only keys that the drill does not have.
bool lacks_key(const DrillSettings& settings, service::Self& self) {
  const auto view = self.view();
  if (!view) return false;
  const auto savers = savers_of(name_of(settings.storage), **view, self.store().identity().cluster);
  return std::ranges::any_of(savers, [&settings](const auto& saver) {
    const Value* keys = saver.second.find("keys");
    return keys != nullptr &&
           std::ranges::none_of(settings.keys, [keys](const backup::SecretKey& key) {
             return std::ranges::count(json::items_at(*keys, "in_use"),
                                       Value::string(key.recipient().text())) != 0;
           });
  });
}

// Returns the history with `result` added at the front, truncated to the newest results.
Value with_newest(const Value& result, const Value* history) {
  constexpr std::size_t results_max = 20;
  json::Array results{result};
  if (history != nullptr && history->is(json::Type::array))
    results.insert(results.end(), history->items().begin(), history->items().end());
  results.resize(std::min(results.size(), results_max));
  return Value::array(std::move(results));
}

// Runs one trial restore, either of the newest state or of a random point in time. `drawn` receives
// the name of the backup that is chosen for that point.
Result<backup::Rehearsed> rehearse(const Outside& outside, const backup::StorageOptions& at,
                                   const backup::CallWatch::Wrap& watched,
                                   backup::Rehearsal::Parts parts, bool newest,
                                   std::string& drawn) {
  sys::let_others_to_the_disk_first();
  TRY_ASSIGN(const auto lock, lock_beside(parts.scratch));
  TRY_ASSIGN(auto opened, outside.open_storage(at));
  const auto storage = watched(std::move(opened));
  parts.storage = storage.get();
  const auto attempt = [&parts, newest, &drawn]() -> Result<backup::Rehearsed> {
    TRY_ASSIGN(backup::Rehearsal rehearsal, backup::Rehearsal::prepare(parts));
    auto rehearsed = newest ? rehearsal.newest() : rehearsal.any();
    drawn = rehearsal.drawn();
    return rehearsed;
  };
  if (newest) return attempt();
  // Pruning may delete the chosen backup while it is being restored, which is not a failure.
  TRY_ASSIGN(const backup::SetListing before, backup::list_sets_of(*storage, parts.cluster));
  auto done = attempt();
  if (done && done->damage.empty()) return done;
  const auto after = backup::list_sets_of(*storage, parts.cluster);
  const bool was_pruned = after && std::ranges::any_of(before.sets, [&after](const auto& set) {
                            return std::ranges::count(after->sets, set) == 0;
                          });
  return was_pruned ? attempt() : done;
}

}  // namespace

Drill::Drill(service::Self& self, Outside outside)
    : self_{self},
      settings_{service::must(DrillSettings::parse(self.settings()))},
      outside_{std::move(outside)},
      due_{settings_.at, {}},
      waits_{again_min, again_max, self.random()},
      started_{kit::now_of(self)},
      report_{self, backups::drills, name_of(settings_.storage)},
      thread_{self, self.service(), outside_.threads} {
  if (const Value* last = report_.find("last")) {
    if (const auto at = time_of(text_of(*last, "at"))) due_.done(*at);
    if (!json::flag_at(*last, "passed")) again_ = kit::now_of(self_) + waits_.next();
  }
  publish_result_times();
}

Result<void> Drill::check(const Value& settings) {
  TRY(DrillSettings::parse(settings));
  return {};
}

caf::behavior Drill::make_behavior() {
  self_.send(&self_, DrillTick{});
  return {
      [this](DrillTick) { on_tick(); },
      [this](const Drilled& drilled) { on_drilled(drilled); },
      [this](const service::Submitted& written) { report_.on_written(written); },
  };
}

void Drill::on_tick() {
  self_.delayed_send(&self_, schedule_poll_interval, DrillTick{});
  const WallTime now = self_.wall();
  watch_thread();
  note_revision();
  if (part_ == Part::none && !hangs_ && is_due(now)) {
    due_.done(now);
    again_ = {};
    result_ = Value::object({{"at", Value::string(time_text(now))}});
    promised_ = saved_in(name_of(settings_.storage), self_).value_or(0);
    const backups::Listing listing = saver_listing(name_of(settings_.storage), self_);
    newest_set_ = newest_set_in(listing);
    damaged_sets_ = damaged_sets_in(listing);
    begin(Part::newest);
  }
  report_.set("next", Value::string(time_text(due_.next(now))));
  report_.write();
}

void Drill::note_revision() {
  const MonotonicTime now = kit::now_of(self_);
  if (const auto view = self_.view()) revisions_.emplace_back(now, (*view)->counters().revision);
  if (part_ != Part::none) return;
  while (revisions_.size() > 1 && now - revisions_[1].first >= unarchived_max)
    revisions_.pop_front();
}

void Drill::watch_thread() {
  if (watch_.waiting(kit::now_of(self_)) < drill_call_max || hangs_) return;
  hangs_ = true;
  result_.set("problem", Value::string("the repository '" + name_of(settings_.storage) +
                                       "' has not answered a request for ten minutes"));
  end();
}

// The first drill ignores the schedule and runs as soon as the first backup is restorable.
bool Drill::is_due(WallTime now) {
  if (kit::now_of(self_) < not_before_) return false;
  // A drill and its key are usually added together, and the backup service may load its changed
  // definition a little later.
  if (kit::now_of(self_) < started_ + key_wait_time && lacks_key(settings_, self_)) return false;
  if (report_.find("last") == nullptr)
    // Before the first drill, wait until a backup service for this repository reports a restorable
    // revision (not 0). If no service writes to the repository, the schedule applies.
    if (const auto saved = saved_in(name_of(settings_.storage), self_)) return *saved != 0;
  // If a wrong clock dated the last drill in the future, run another drill. The old result would
  // otherwise appear recent until that date.
  if (const Value* last = report_.find("last"); last != nullptr && again_ == MonotonicTime{})
    if (time_of(text_of(*last, "at")).value_or(now) > now + std::chrono::hours{1}) return true;
  if (const Value* last = report_.find("last"); last != nullptr && is_last_superseded(*last))
    return true;
  return due_.is_due(now) || (again_ != MonotonicTime{} && kit::now_of(self_) >= again_);
}

// A failed drill is repeated as soon as there is a new backup, or other backups are known to be
// damaged. A passed one is repeated if the backup that it restored is gone.
bool Drill::is_last_superseded(const Value& last) {
  const std::string repository = name_of(settings_.storage);
  if (saved_in(repository, self_).value_or(0) == 0) return false;
  const backups::Listing listing = saver_listing(repository, self_);
  if (newest_set_in(listing) == newest_set_ && damaged_sets_in(listing) == damaged_sets_)
    return false;
  return !json::flag_at(last, "passed") || backups::is_outdated(last, listing);
}

void Drill::begin(Part part) {
  part_ = part;
  began_ = kit::now_of(self_);
  began_wall_ = self_.wall();
  backup::Rehearsal::Parts parts;
  // The key file is read again, because a key can be renewed without any change to the service's
  // definition.
  parts.keys =
      backup::read_key_file(text_of(self_.settings(), "identity")).value_or(settings_.keys);
  parts.cluster = self_.store().identity().cluster;
  parts.scratch = self_.store().directory() / "backups" / (self_.service() + ".scratch");
  parts.left_free_bytes = outside_.left_free_bytes;
  parts.random = &self_.random();
  parts.damaged = damaged_sets_;
  parts.watcher.progress = [&stopping = thread_.stopping()](auto&&...) {
    if (stopping) throw std::runtime_error{"the service is stopping"};
  };
  thread_.give([outside = outside_, at = settings_.storage, watched = watch_.wrapper(),
                parts = std::move(parts), part, done = AnswerTo<Drilled>{self_}] {
    std::string drawn;
    auto rehearsed = rehearse(outside, at, watched, parts, part == Part::newest, drawn);
    done({std::move(rehearsed), std::move(drawn)});
  });
}

std::string Drill::problem_with(const backup::Rehearsed& done) const {
  if (!done.damage.empty()) return done.damage;
  if (part_ != Part::newest || done.counters.revision >= promised_) return {};
  return fmt::format(
      "archived writes are missing: the repository ends at revision {}, but the backup service "
      "reported that it had archived all writes up to revision {}",
      done.counters.revision, promised_);
}

// Checks whether the restored state is too old. The check is skipped if no service writes to the
// repository, because it may then be a copy that is rarely updated.
Drill::Staleness Drill::staleness(const backup::Rehearsed& newest) const {
  const auto view = self_.view();
  if (!view || part_ != Part::newest || MUTANT(stale_backup_passes_drill)) return {};
  const auto savers =
      savers_of(name_of(settings_.storage), **view, self_.store().identity().cluster);
  if (savers.empty()) return {};
  const std::string reach =
      "the backup can be restored only up to " + time_text(backup::last_write_of(newest.counters));
  if (std::all_of(savers.begin(), savers.end(),
                  [&view](const auto& saver) { return is_paused(**view, saver.first); }))
    return {fmt::format(
        "{0}, because the backup service {1} is paused. Run `mainstay service resume {1}`", reach,
        savers.begin()->first)};
  // The state is recent enough if it has the revision that the cluster had about 15 minutes ago.
  // This is checked first, because commit timestamps alone are unreliable. At cluster version 2,
  // they lag behind the real time after a long stop.
  if (!revisions_.empty() && newest.counters.revision >= revisions_.front().second) return {};
  if (!has_commit_before(**view, newest.counters.revision, began_wall_ - unarchived_max)) return {};
  return {fmt::format("{}, and it lacks writes that are more than {} minutes old. Run `mainstay "
                      "backup status` to "
                      "check the backup service",
                      reach, unarchived_max.count()),
          savers.begin()->second.find("problem") == nullptr};
}

void Drill::on_drilled(const Drilled& drilled) {
  // The result of a restore that hung is ignored, because its drill has already been reported as
  // failed.
  if (std::exchange(hangs_, false)) return;
  const Staleness stale = drilled.done ? staleness(*drilled.done) : Staleness{};
  const bool is_too_early = stale.may_catch_up && began_ < started_ + catch_up_time;
  if (is_too_early) not_before_ = started_ + catch_up_time;
  // The backup service may still be catching up, or the restore could not start (Errc::busy).
  // Neither shows a problem with the backups, so the drill is retried without recording a failure.
  if (is_too_early || (!drilled.done && drilled.done.error().code == Errc::busy)) {
    part_ = Part::none;
    again_ = kit::now_of(self_) + waits_.next();
    return;
  }
  std::string problem;
  if (drilled.done) {
    problem = problem_with(*drilled.done);
    if (problem.empty()) problem = stale.reason;
    result_.set(part_ == Part::newest ? "newest" : "moment",
                backup::figures_of(*drilled.done, kit::now_of(self_) - began_));
  } else {
    problem = to_string(drilled.done.error());
  }
  record::set_if_any(result_, "problem", problem);
  // The backup service rereads this backup, and marks it if it is damaged.
  if (!problem.empty()) record::set_if_any(result_, "drawn_set", drilled.drawn_set);
  if (problem.empty() && part_ == Part::newest) return begin(Part::moment);
  end();
}

void Drill::end() {
  part_ = Part::none;
  const std::string problem = text_of(result_, "problem");
  result_.set("passed", Value::boolean(problem.empty()));
  if (problem.empty()) {
    waits_.reset();
    report_.set("passed_at", *result_.find("at"));
  } else {
    again_ = kit::now_of(self_) + waits_.next();
    self_.count("failures_total", "Drills that failed", 1);
    self_.log(LogLevel::error, "the restore drill failed: " + problem);
  }
  report_.set("history", with_newest(result_, report_.find("history")));
  report_.set("last", result_);
  report_.write();
  publish_result_times();
  keep_evidence();
}

void Drill::publish_result_times() {
  const auto show = [this](const std::string& name, const std::string& help, const Value* at) {
    const auto time = at != nullptr ? time_of(at->text()) : std::nullopt;
    self_.show(name, help,
               std::chrono::duration<double>(time.value_or(WallTime{}).time_since_epoch()).count());
  };
  show("passed_timestamp_seconds", "Unix time of the last drill that passed",
       report_.find("passed_at"));
  const Value* last = report_.find("last");
  if (last != nullptr && !json::flag_at(*last, "passed"))
    show("failed_timestamp_seconds", "Unix time of the last drill that failed", last->find("at"));
}

// Stores the signed result in the repository, so that it is available even if the cluster is lost.
void Drill::keep_evidence() {
  Value evidence = result_;
  evidence.set("service", Value::string(self_.service()));
  evidence.set("node", Value::number(self_.store().identity().node.value));
  thread_.give([open = outside_.open_storage, at = settings_.storage, when = self_.wall(),
                cluster = self_.store().identity().cluster, evidence = std::move(evidence),
                &self = self_] {
    const auto sign = [&self](std::string_view text) { return self.sign(text); };
    const auto storage = open(at);
    const auto kept = storage ? backup::keep_evidence(**storage, cluster, when, evidence, sign)
                              : Result<std::string>{Failure{storage.error()}};
    if (!kept)
      log_warn(self.service(), "cannot save the drill report in the repository: {}",
               to_string(kept.error()));
  });
}

}  // namespace mainstay::services
