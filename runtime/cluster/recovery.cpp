// A backup service writes its status to a row. This file evaluates a service in three steps:
//
//   1. saved_state_of() parses the status row.
//   2. measure_loss() counts the commits that the service has not saved yet.
//   3. exposure_of() derives the state of the protection, and its Cause (a reason code).
//
// "Bookkeeping" commits (is_bookkeeping()) hold no user data, and do not count as a loss.
#include "runtime/cluster/recovery.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/record/by_time.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/time_state.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::cluster::backups {

namespace {

// A service is late if a write stays unsaved for longer than this. The monitoring alert on the last
// restorable time uses the same limit.
constexpr Millis unsaved_time_max{60'000};
// measure_loss() reads at most this many commits. It counts the later ones without reading them.
constexpr std::uint64_t commits_read_max = 2'000;

// Returns the cause of the problem in a service's row. The field "problem_cause" holds a code and
// the start time of the problem that the code describes. If that time differs from "problem_since",
// the code belongs to an earlier problem and is ignored. An unknown code counts as
// `repository_error`.
Cause cause_in(const json::Value& row) {
  const std::string problem = text_of(row, "problem");
  if (problem.empty()) return Cause::none;
  if (const json::Value* stored = row.find("problem_cause");
      stored != nullptr && text_of(*stored, "since") == text_of(row, "problem_since")) {
    const auto* name =
        std::find(cause_names.begin() + 1, cause_names.end(), text_of(*stored, "code"));
    return name == cause_names.end() ? Cause::repository_error
                                     : static_cast<Cause>(name - cause_names.begin());
  }
  // Releases up to 0.6.0 store no code, so the cause is derived from the message.
  for (const auto& [words, cause] :
       {std::pair{"does not match this cluster", Cause::repository_diverged},
        {": conflict: ", Cause::repository_wrong},
        {"the repository has lost files", Cause::files_lost},
        {"the nodes have different definitions", Cause::definitions_differ}})
    if (problem.find(words) != std::string::npos) return cause;
  return Cause::repository_error;
}

void extend_newest_window(Listing& listing, const SavedState& saved, const Exposure& exposure) {
  if (listing.windows.empty() || listing.sets.empty() || !exposure.restorable_until) return;
  Listing::Window& newest = listing.windows.back();
  // The newest restorable period is extended only if the listing has the service's newest backup,
  // undamaged, and no gap follows that period. After a gap in the log, the service continues from
  // another backup, which the listing may not have yet.
  const Listing::Set& base = listing.sets.front();
  if (base.entry != saved.newest_set_entry || !base.damage.empty()) return;
  if (!listing.holes.empty() && listing.holes.back().from >= newest.until) return;
  newest.until = std::max(newest.until, time_text(*exposure.restorable_until));
}

}  // namespace

SavedState saved_state_of(const json::Value& row) {
  SavedState saved;
  saved.cluster = text_of(row, "cluster");
  saved.repository = text_of(row, "repository");
  saved.problem = text_of(row, "problem");
  if (const json::Value* running = row.find("running")) saved.running = text_of(*running, "what");
  saved.cause = cause_in(row);
  saved.at = time_of(text_of(row, "at"));
  saved.problem_since = time_of(text_of(row, "problem_since"));
  saved.restorable_until = time_of(text_of(row, "restorable_until"));
  saved.next_full = time_of(text_of(row, "next_full"));
  saved.revision = json::number_at(row, "revision");
  for (const auto& [type, newest] :
       {std::pair{"full", &saved.full}, {"increment", &saved.increment}})
    if (const json::Value* set = row.find(type)) {
      *newest = {text_of(*set, "set"), time_of(text_of(*set, "at"))};
      saved.newest_set_entry = std::max(saved.newest_set_entry, json::number_at(*set, "entry"));
    }
  for (const json::Value& rival : json::items_at(row, "rivals"))
    saved.rivals.push_back(rival.text());
  if (const json::Value* pruning = row.find("pruning"))
    saved.prune_problem = text_of(*pruning, "problem");
  saved.name = text_of(row, "service");
  saved.state = text_of(row, "state");
  saved.definitions_differ = json::flag_at(row, "definitions_differ");
  // A row that states `"behind": false` has no unsaved commits.
  if (!json::flag_at(row, "behind", true)) saved.unsaved_commits = 0;
  saved.unsaved_since = time_of(text_of(row, "unsaved_since"));
  saved.losses = losses_in(row);
  return saved;
}

// Leaves `unsaved_commits` and `unsaved_since` unchanged if some commits after the last saved one
// have expired (`counters.floor`), because they can no longer be examined.
void measure_loss(const record::StateReader& view, std::uint64_t commits_max, SavedState& saved) {
  if (saved.revision == 0 && !saved.restorable_until) return;
  const auto revision =
      saved.revision != 0 ? saved.revision
                          : record::revision_at_time(view, sys::millis_of(*saved.restorable_until));
  const record::Counters counters = view.counters();
  if (!revision || *revision < counters.floor) return;
  const record::TimeState times = record::read_time_state(view);
  std::uint64_t commits = 0, read = 0;
  // Counts the commits after the last saved one, except bookkeeping commits. The scan stops when it
  // has counted `commits_max` commits, or has read `commits_read_max` commits (`is_last`). All
  // remaining commits are then assumed to hold user data, and are added to the count.
  view.scan_commits(*revision, [&](const record::Commit& commit) {
    const bool is_last = ++read == commits_read_max;
    if (is_bookkeeping(commit) && (!is_last || commit.revision == counters.revision)) return true;
    if (!saved.unsaved_since) saved.unsaved_since = WallTime{Millis{times.time_of(commit)}};
    if (++commits < commits_max && !is_last) return true;
    commits += counters.revision - commit.revision;
    return false;
  });
  saved.unsaved_commits = commits;
}

std::string_view to_string(Exposure::State state) {
  constexpr std::array<std::string_view, 5> names{"protected", "behind", "failing", "unknown",
                                                  "no_backup"};
  return names.at(static_cast<std::size_t>(state));
}

// Ranks two backup services by how well they protect the cluster. A service in the state `safe`
// ranks first. Next, the later restorable time wins, and then the better state.
bool Exposure::is_better_than(const Exposure& other) const {
  if ((state == State::safe) != (other.state == State::safe)) return state == State::safe;
  if (restorable_until != other.restorable_until) return restorable_until > other.restorable_until;
  return state < other.state;
}

std::string Exposure::text() const {
  if (state == State::unknown && reason.empty())
    return "what a disaster would lose is unknown, because this node's data may be out of date";
  if (service.empty())
    return "a disaster would lose all data, because no backup service is configured";
  const std::string why = reason.empty() ? "" : ". Service " + service + ": " + reason;
  if (state == State::unknown) return "what a disaster would lose is unknown" + why;
  // The backups may be intact, for example on a share that only the service's node has lost.
  if (state == State::failing && is_unconfirmed)
    return "what a disaster would lose is unknown, because the backups cannot be confirmed" + why;
  if (!restorable_until)
    return "a disaster could lose all data, because no backup is known to be restorable" + why;
  if (lost_commits == 0) return "a disaster would lose nothing right now" + why;
  if (!lost_commits || !lost_time)
    return "a disaster would lose everything written after " + time_text(*restorable_until) + why;
  return fmt::format("a disaster would lose the writes of the last {:.1f} s ({} commit{}){}",
                     static_cast<double>(lost_time->count()) / 1000, *lost_commits,
                     lost_commits == 1 ? "" : "s", why);
}

// The first rule that applies gives the state:
//
//   unknown    The caller's data may be stale (`now` is empty).
//   no_backup  The service has reported no restorable time.
//   failing    The repository is missing, wrong or has diverged, or its last drill failed.
//   unknown    The state of the service is unknown.
//   failing    The service is not running, or reports a problem.
//   behind     A write has been unsaved for too long, or the last saved commit is unknown.
//   safe       None of the above.
Exposure exposure_of(const SavedState& saved, std::optional<WallTime> now) {
  using State = Exposure::State;
  Exposure exposure;
  const auto judged = [&exposure](State state, Cause cause) {
    exposure.state = state;
    exposure.cause = cause;
    return exposure;
  };
  // If the repository is wrong or has diverged, the data that the service saved earlier may not be
  // in it.
  const bool is_repository_invalid =
      saved.cause == Cause::repository_wrong || saved.cause == Cause::repository_diverged;
  exposure.service = saved.name;
  const bool is_missing = saved.cause == Cause::repository_missing;
  const bool has_failed_drill = !saved.drill_problem.empty();
  exposure.is_unconfirmed = is_repository_invalid || is_missing || has_failed_drill;
  exposure.is_damaged =
      exposure.is_unconfirmed || saved.cause == Cause::files_lost || !saved.losses.empty();
  if (!exposure.is_unconfirmed) exposure.restorable_until = saved.restorable_until;
  if (!now) return judged(State::unknown, Cause::stale);
  const auto age_of = [until = *now](std::optional<WallTime> time) {
    return std::max(Millis{}, std::chrono::floor<Millis>(until - time.value_or(until)));
  };
  if (saved.at) exposure.report_age = age_of(saved.at);
  const bool runs = saved.state == "running";
  // If the service is not running, the cause is `not_running` instead of the problem that it last
  // reported. An invalid repository takes precedence over both.
  Cause fault = runs || is_repository_invalid ? saved.cause : Cause::not_running;
  exposure.reason = fault == Cause::not_running ? "its state is " + saved.state : saved.problem;
  if (fault == Cause::none && has_failed_drill) {
    fault = Cause::drill_failed;
    exposure.reason = "the last restore drill failed: " + saved.drill_problem;
  }
  // The age of the oldest unsaved write. If that is unknown, the age of the last restorable time is
  // used.
  const Millis unsaved =
      saved.unsaved_commits == 0
          ? Millis{}
          : age_of(saved.unsaved_since ? saved.unsaved_since : saved.restorable_until);
  const bool is_late = unsaved > unsaved_time_max;
  // An operator is needed if the repository is invalid, if writes are late, if there is no backup
  // and none is running, or if a problem has lasted too long.
  exposure.needs_attention =
      is_repository_invalid || is_late || (!saved.restorable_until && saved.running.empty()) ||
      (saved.cause != Cause::definitions_differ && age_of(saved.problem_since) > unsaved_time_max);
  if (!saved.restorable_until)
    return judged(State::no_backup, fault == Cause::none ? Cause::not_confirmed : fault);
  if (exposure.is_unconfirmed) return judged(State::failing, fault);
  if (saved.state == "unknown") return judged(State::unknown, Cause::stale);
  exposure.lost_commits = saved.unsaved_commits;
  if (saved.unsaved_commits) exposure.lost_time = unsaved;
  if (fault != Cause::none) return judged(State::failing, fault);
  if (is_late) return judged(State::behind, Cause::late);
  if (saved.revision == 0) return judged(State::behind, Cause::not_confirmed);
  // A service sends no reports while there are no writes. If no commit is unsaved, its backups
  // therefore restore the present state, even if its last report is old.
  if (saved.unsaved_commits == 0) exposure.restorable_until = now;
  return judged(State::safe, Cause::none);
}

void update_listing(Listing& listing, const SavedState& saved, const Exposure& exposure) {
  const bool predates_loss =
      saved.cause == Cause::files_lost && time_of(listing.at) < saved.problem_since;
  if (!exposure.is_unconfirmed && !predates_loss)
    return extend_newest_window(listing, saved, exposure);
  listing.unconfirmed = std::exchange(listing.windows, {});
  // The backups were listed in a repository that is no longer there.
  if (saved.cause == Cause::repository_missing || saved.cause == Cause::repository_wrong) {
    listing.at.clear();
    listing.sets.clear();
    listing.sets_total = 0;
  }
}

}  // namespace mainstay::cluster::backups
