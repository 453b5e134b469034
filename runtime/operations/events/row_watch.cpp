// placement::Tables names the collections of either the adapters or the services:
//
//   placed  one Placement per adapter or service: its node, and whether it is paused
//   nodes   one row per node, which lists the adapters or services that the node can run
//   one     not a collection, but the word "adapter" or "service"
//
// An upgrade::Plan is the stored state of the latest rolling upgrade. Its field `moved` counts the
// upgraded nodes, and the state `returning` is a rollback. A backups::SavedState is the stored
// status of a backup service. The last field of an Event names the collection that a caller must be
// allowed to read in order to see the event.
#include "runtime/operations/events/row_watch.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/operations/upgrade/progress.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::events {

namespace {

using json::Value;
namespace backups = cluster::backups;

// Returns true if `tables` names the collections of the adapters, and false for those of the
// services.
bool holds_adapters(const placement::Tables& tables) {
  return std::string_view{tables.placed} == placement::adapters.placed;
}

// Builds an event whose code is "adapter_" or "service_", followed by `change`.
Event worker_event(const placement::Tables& tables, const std::string& name, WallTime time,
                   const char* change, const std::string& what) {
  return {time,
          fmt::format("{}_{}", tables.one, change),
          Severity::info,
          {{"name", Value::string(name)}},
          fmt::format("{} '{}' {}", holds_adapters(tables) ? "Adapter" : "Service", name, what),
          tables.placed};
}

Event upgrade_event(const upgrade::Plan& plan, WallTime time, const char* code,
                    const std::string& what) {
  return {time,
          code,
          Severity::info,
          {{"from", Value::string(plan.from)}, {"to", Value::string(plan.to)}},
          fmt::format("The upgrade from {} to {} {}", plan.from, plan.to, what),
          upgrade::rows};
}

// Returns the event for the step that the upgrade has reached.
Event upgrade_step(const upgrade::Plan& plan, WallTime time) {
  const bool ended = plan.state == upgrade::State::ended;
  if (upgrade::health_of(plan, {}, plan.since).state == upgrade::Health::State::done)
    return upgrade_event(plan, time, "upgrade_completed", "completed");
  if (ended || plan.state == upgrade::State::returning) {
    Event event = upgrade_event(plan, time, ended ? "upgrade_aborted" : "upgrade_rolling_back",
                                (ended ? "was aborted: " : "is rolling back: ") + plan.why);
    event.severity = Severity::warning;
    event.parameters.emplace_back("reason", Value::string(plan.why));
    return event;
  }
  Event event = upgrade_event(plan, time, "upgrade_progressed",
                              fmt::format("is in the state '{}' ({} of {} nodes)",
                                          to_string(plan.state), plan.moved, plan.order.size()));
  event.parameters.emplace_back("state", Value::string(std::string{to_string(plan.state)}));
  event.parameters.emplace_back("moved", Value::number(plan.moved));
  event.parameters.emplace_back("nodes", Value::number(plan.order.size()));
  return event;
}

}  // namespace

RowWatch::RowWatch(AdapterLetters letters) : adapter_letters_{std::move(letters)} {}

Events RowWatch::observe(const record::StateReader& view, WallTime now) {
  now_ = now;
  watch_workers(view, placement::services, services_);
  watch_workers(view, placement::adapters, adapters_);
  record::scan_rows(view, backups::states, "", [this](std::string_view name, const Value& row) {
    watch_backup(std::string{name}, backups::saved_state_of(row));
    return true;
  });
  record::scan_rows(view, backups::drills, "", [this](std::string_view name, const Value& row) {
    watch_drill(std::string{name}, row);
    return true;
  });
  if (const auto row = record::find_value(view, upgrade::rows, upgrade::plan_key))
    if (const auto plan = upgrade::plan_of(*row)) watch_upgrade(*plan);
  const auto millis = std::chrono::floor<Millis>(now).time_since_epoch().count();
  for (Event& event : region_.observe(region::status_of(view, static_cast<std::uint64_t>(millis)),
                                      record::last_take_over(view), now))
    found_.push_back(std::move(event));
  is_first_ = false;
  return std::exchange(found_, {});
}

std::map<std::string, std::size_t> RowWatch::adapter_letters() const {
  std::map<std::string, std::size_t> counts;
  for (const auto& [name, worker] : adapters_) counts[name] = worker.letters;
  return counts;
}

void RowWatch::watch_workers(const record::StateReader& view, const placement::Tables& tables,
                             Workers& workers) {
  record::scan_rows(view, tables.placed, "", [&](std::string_view name, const Value& row) {
    if (auto placed = placement::placement_of(tables, row))
      watch_placement(tables, workers[std::string{name}].placed, *std::move(placed));
    return true;
  });
  // `tables.placed` assigns each adapter or service to one node. A service that runs on every node
  // has no such placement, but can have dead letters. It is found in `tables.nodes`, which lists
  // what each node can run.
  record::scan_rows(view, tables.nodes, "", [&](std::string_view, const Value& row) {
    if (const auto node = placement::node_of(tables, row))
      for (const placement::Candidate& one : node->candidates) workers.try_emplace(one.name);
    return true;
  });
  const bool have_changed = have_letters_changed(view, letters_collection(tables));
  for (auto& [name, worker] : workers) {
    // Counting dead letters is costly, so the previous count is reused if their collection is
    // unchanged. A kind of durable actor also keeps dead letters in its own mail collection, and is
    // therefore always counted again.
    if (!have_changed && !view.find_collection(cluster::mail::collection_of(name))) {
      watch_letters(tables, name, worker, worker.letters);
    } else if (holds_adapters(tables)) {
      watch_letters(tables, name, worker, adapter_letters_.count(view, name));
    } else {
      watch_letters(tables, name, worker, cluster::dead_letters::count(view, name));
    }
  }
}

const char* RowWatch::letters_collection(const placement::Tables& tables) const {
  return holds_adapters(tables) ? adapter_letters_.collection : cluster::dead_letters::collection;
}

// Returns true if the collection's metadata, which includes its totals, has changed since the last
// call. This cheap test avoids needless counting of an adapter's dead letters, which reads every
// commit since the last count.
bool RowWatch::have_letters_changed(const record::StateReader& view, const char* collection) {
  const std::optional<record::Collection> totals = view.find_collection(collection);
  return std::exchange(letter_totals_[collection], totals) != totals;
}

// Reports the differences between the previous placement (`known`) and the current one (`placed`).
void RowWatch::watch_placement(const placement::Tables& tables, placement::Placement& known,
                               placement::Placement placed) {
  const std::string& name = placed.name;
  if (!is_first_ && quarantine_of(placed) && !quarantine_of(known)) {
    found_.push_back(worker_event(tables, name, now_, "quarantined",
                                  "was quarantined because it crashed a node"));
    found_.back().severity = Severity::error;
  } else if (!is_first_ && placed.paused != known.paused) {
    const char* change = placed.paused ? "paused" : "resumed";
    found_.push_back(worker_event(tables, name, now_, change, std::string{"was "} + change));
  }
  // `placed.node` is 0 while no node is assigned. The previous node is then remembered, so that an
  // assignment to a different node is later reported as a move and not as a start.
  if (placed.node == 0) {
    placed.node = known.node;
  } else if (placed.node != known.node) {
    const bool moved = known.node != 0;
    found_.push_back(
        worker_event(tables, name, time_or_now(placed.since), moved ? "moved" : "started",
                     moved ? fmt::format("moved from node {} to node {}", known.node, placed.node)
                           : fmt::format("started on node {}", placed.node)));
    found_.back().parameters.emplace_back("node", Value::number(placed.node));
    if (moved) found_.back().parameters.emplace_back("previous", Value::number(known.node));
  }
  known = std::move(placed);
}

// Records the current number of open dead letters. Increases are added up, and are reported at most
// once per `letters_reported_every`.
void RowWatch::watch_letters(const placement::Tables& tables, const std::string& name,
                             Worker& worker, std::size_t letters) {
  if (!is_first_ && letters > worker.letters) worker.letters_unreported += letters - worker.letters;
  worker.letters = letters;
  // A report is also due if the wall clock has been set back.
  const bool is_due =
      now_ < worker.letters_reported || now_ - worker.letters_reported >= letters_reported_every;
  if (worker.letters_unreported == 0 || !is_due) return;
  const std::size_t count = std::exchange(worker.letters_unreported, 0);
  worker.letters_reported = now_;
  Event event = worker_event(tables, name, now_, "dead_letters",
                             fmt::format("has {} new dead letter{}", count, count == 1 ? "" : "s"));
  event.severity = Severity::warning;
  event.parameters.emplace_back("count", Value::number(count));
  event.collection = letters_collection(tables);
  found_.push_back(std::move(event));
}

void RowWatch::watch_backup(const std::string& name, const backups::SavedState& saved) {
  Backup& known = backups_[name];
  const auto report = [&](WallTime time, const char* code, const std::string& what) -> Event& {
    found_.push_back({time,
                      code,
                      Severity::info,
                      {{"name", Value::string(name)}},
                      fmt::format("Service '{}' {}", name, what),
                      backups::states});
    return found_.back();
  };
  // An "increment" is a differential backup. A backup is new if its name has changed.
  for (const std::string type : {"full", "increment"}) {
    const backups::SavedState::Set& set = type == "full" ? saved.full : saved.increment;
    if (set.name.empty() || std::exchange(known.sets[type], set.name) == set.name) continue;
    report(std::min(set.at.value_or(now_), now_), "backup_completed",
           type == "full" ? "completed a full backup" : "completed a differential backup")
        .parameters.emplace_back("type", Value::string(type));
  }
  const std::string& problem = saved.problem;
  if (!problem.empty() && !known.failing_since) {
    known.failing_since = std::min(saved.problem_since.value_or(now_), now_);
    Event& event = report(*known.failing_since, "backup_failed", "cannot back up: " + problem);
    event.severity = Severity::error;
    event.parameters.emplace_back("problem", Value::string(problem));
  }
  // An empty `problem` does not prove a recovery, because a service that has just started reports
  // no problem yet. The backup must also cover a time after the start of the failure.
  if (problem.empty() && known.failing_since && saved.restorable_until > known.failing_since) {
    known.failing_since.reset();
    report(now_, "backup_recovered", "is backing up again");
  }
}

void RowWatch::watch_drill(const std::string& name, const Value& row) {
  const Value* last = row.find("last");
  if (last == nullptr || drills_[name] == text_of(*last, "at")) return;
  drills_[name] = text_of(*last, "at");
  Event event{time_or_now(drills_[name]),
              "drill_passed",
              Severity::info,
              {{"name", Value::string(name)}},
              fmt::format("The restore drill '{}' passed", name),
              backups::drills};
  if (!json::flag_at(*last, "passed")) {
    const std::string problem = text_of(*last, "problem");
    event.code = "drill_failed";
    event.severity = Severity::error;
    event.parameters.emplace_back("problem", Value::string(problem));
    event.message = fmt::format("The restore drill '{}' failed: {}", name, problem);
  }
  found_.push_back(std::move(event));
}

void RowWatch::watch_upgrade(const upgrade::Plan& plan) {
  const std::optional<upgrade::Plan> known = std::exchange(upgrade_, plan);
  const WallTime since{Millis{plan.since}};
  const bool is_new = !known || known->number != plan.number;
  // A new upgrade is reported as started. The exception is an upgrade that is already past its
  // first state (`checking`) at the first call to observe(), because it began before this node was
  // watching.
  const bool is_at_first_step = plan.state == upgrade::State::checking;
  if (is_new && (is_at_first_step || !is_first_))
    found_.push_back(upgrade_event(plan, since, "upgrade_started", "started"));
  if (!is_at_first_step && (is_new || known->state != plan.state || known->moved != plan.moved))
    found_.push_back(upgrade_step(plan, since));
  const bool goes_forward = plan.is_open() && plan.state != upgrade::State::returning;
  // Report that the upgrade was paused or resumed. For a new upgrade, the previous state counts as
  // not paused.
  if (!is_first_ && goes_forward && plan.paused != (!is_new && known->paused))
    found_.push_back(upgrade_event(plan, now_, plan.paused ? "upgrade_paused" : "upgrade_resumed",
                                   plan.paused ? "was paused" : "was resumed"));
}

// Parses a stored time. Returns the current time if the text is invalid or lies in the future.
WallTime RowWatch::time_or_now(const std::string& text) const {
  return std::min(time_of(text).value_or(now_), now_);
}

}  // namespace mainstay::events
