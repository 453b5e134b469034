#include "runtime/operations/backup/restore/rebuild_plan.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>

#include "runtime/base/mutant.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/restore/log_time.hpp"

namespace mainstay::backup {

using consensus::Index;

namespace {

constexpr Index no_end = UINT64_MAX;

LogPoint point_of(const SetName& set) {
  return {set.entry, set.term, set.taken_at};
}

std::string text_of(const LogPoint& point) {
  return fmt::format("entry {} at {}", point.entry, time_text(point.at));
}

// Chooses a backup and segments within one history of the log. It first merges the segments into
// stretches, which are ranges of entries without a gap. The "reach" of a backup is the end of the
// stretch that continues directly after it.
//
// For example, the segments 1-50, 51-80 and 101-120 form the stretches 1-80 and 101-120. A backup
// at entry 30 has the reach 80, and a backup at entry 100 has the reach 120. A restore to entry 70
// uses the first backup and two segments. A restore to entry 90 fails because of the gap.
class Planner {
 public:
  explicit Planner(Archive archive)
      : sets_{std::move(archive.sets)},
        segments_{std::move(archive.segments)},
        lost_{std::move(archive.lost)},
        lost_sets_{std::move(archive.lost_sets)} {
    sort(segments_);
    stretches_ = stretches_of(segments_);
    for (auto* sets : {&sets_, &lost_sets_})
      std::erase_if(*sets, [this](const SetName& set) { return is_superseded(set); });
  }

  // Returns true if the backup ends with uncommitted entries that another leader overwrote. This
  // shows in the archive as a later term at or before the backup's entry, or as a different term at
  // that entry.
  bool is_superseded(const SetName& set) const {
    return std::any_of(segments_.begin(), segments_.end(), [&set](const SegmentName& one) {
      return (one.end.entry <= set.entry && one.end.term > set.term) ||
             (one.end.entry == set.entry && one.end.term != set.term);
    });
  }

  // Returns the point up to which the log continues from the backup without a gap.
  LogPoint reach(const SetName& set) const {
    for (const Stretch& one : stretches_)
      if (one.first <= set.entry + 1 && set.entry < one.end.entry) return one.end;
    return point_of(set);
  }

  Result<Plan> plan(const Moment& moment) const;

 private:
  // Returns the first entry that is known to be later than the requested time.
  Index first_later(const Moment& moment) const {
    // Entries up to `earlier` count as early enough, even if a wrong clock gave them later times.
    const Index earlier = last_entry_by({{}, segments_, lost_}, *moment.at);
    Index first = moment.later.value_or(no_end);
    for (const auto* segments : {&segments_, &lost_})
      for (const SegmentName& one : *segments)
        if (one.end.at > *moment.at && one.end.entry > earlier)
          first = std::min(first, one.end.entry);
    return first;
  }

  // Returns the index at which the data continues after a gap that starts at `point`. This is the
  // first later entry that is archived, is in a backup, or directly follows a lost file. Returns
  // nullopt if nothing is known after `point`.
  std::optional<Index> next_known(const LogPoint& point) const {
    Index next = no_end;
    for (const Stretch& one : stretches_)
      if (one.first > point.entry) next = std::min(next, one.first);
    for (const SetName& one : sets_)
      if (one.entry > point.entry && one.term >= point.term) next = std::min(next, one.entry);
    for (const SetName& one : lost_sets_)
      if (one.entry > point.entry && one.term >= point.term && !MUTANT(lost_set_ignored))
        next = std::min(next, one.entry + 1);
    for (const SegmentName& one : lost_)
      if (one.end.entry > point.entry) next = std::min(next, one.end.entry + 1);
    return next == no_end ? std::nullopt : std::optional{next};
  }

  std::vector<SetName> sets_;
  std::vector<SegmentName> segments_, lost_;
  std::vector<SetName> lost_sets_;
  std::vector<Stretch> stretches_;
};

// Chooses the backup and the segments for a restore to `moment`. It prefers the backup that leads
// to the most up-to-date log, compared by term and then by index as in a Raft election. Among
// backups that lead to the same log end, it prefers the latest.
Result<Plan> Planner::plan(const Moment& moment) const {
  // `to` is the last entry that the files must cover. For a time, it is the first entry known to be
  // too late, so a usable backup must end before it.
  const Index to = moment.at ? first_later(moment) : moment.entry.value_or(no_end);
  const auto is_before = [&](const SetName& set) {
    return moment.at ? set.entry < to : set.entry <= to;
  };
  const auto rank = [this](const SetName& set) {
    const LogPoint end = reach(set);
    return std::tuple(end.term, end.entry, set.entry, set.taken_at);
  };
  const SetName* best = nullptr;
  const SetName* oldest = nullptr;
  for (const SetName& set : sets_) {
    if (oldest == nullptr || set.entry < oldest->entry) oldest = &set;
    if (is_before(set) && (best == nullptr || rank(set) > rank(*best))) best = &set;
  }
  if (oldest == nullptr) return fail(Errc::not_found, "there is no completed backup");
  if (best == nullptr)
    return fail(Errc::not_found,
                "the requested restore point is before the oldest backup, which is from " +
                    text_of(point_of(*oldest)));
  Plan plan{*best, {}, reach(*best), {}};
  plan.segments = fewest(segments_, best->entry, std::min(to, plan.end.entry));
  // The log reaches the restore point, so the plan ends with the last file that is needed.
  if (plan.end.entry >= to) {
    if (!plan.segments.empty()) plan.end = plan.segments.back().end;
    if (plan.segments.empty()) plan.end = point_of(*best);
    return plan;
  }
  // The log ends before `to`. If later entries are known to exist, the log has a gap here.
  if (const auto next = next_known(plan.end)) plan.hole = Hole{plan.end, *next};
  if (plan.hole && (moment.at || moment.entry)) return fail(Errc::not_found, plan.hole->text());
  if (moment.entry)
    return fail(Errc::not_found,
                "the requested log entry is not in the repository. The archived log ends with " +
                    text_of(plan.end));
  return plan;
}

// Returns the archive without the files of histories other than the one that ends in `term`. In
// that history, the earlier terms end where the first file of `term` begins.
Archive history_of(Archive archive, consensus::Term term) {
  Index begin = no_end;
  for (const SegmentName& one : archive.segments)
    if (one.end.term == term) begin = std::min(begin, one.first);
  for (auto* segments : {&archive.segments, &archive.lost})
    std::erase_if(*segments, [term, begin](const SegmentName& one) {
      return one.end.term > term || (one.end.term < term && one.first >= begin);
    });
  for (auto* sets : {&archive.sets, &archive.lost_sets})
    std::erase_if(*sets, [term](const SetName& set) { return set.term > term; });
  return archive;
}

}  // namespace

std::string Fork::text() const {
  std::string text = fmt::format(
      "two clusters with the same ID, such as a host and its copy, have written to this "
      "repository. Their logs are the same only up to entry {0}. To restore that state, use "
      "--entry "
      "{0}",
      common);
  for (const LogPoint& end : histories)
    text += fmt::format(". To restore the log that ends with {}, use --history {}", text_of(end),
                        end.term);
  return text;
}

std::optional<Fork> find_fork(const Archive& archive, const std::vector<LogPoint>& points) {
  // The lowest and the highest entry that are known to belong to one term.
  struct Span {
    Index first = no_end;
    LogPoint last;
  };
  std::map<consensus::Term, Span> terms;
  const auto add = [&terms](const LogPoint& point) {
    Span& span = terms[point.term];
    span.first = std::min(span.first, point.entry);
    if (point.entry > span.last.entry) span.last = point;
  };
  for (const SegmentName& one : archive.segments) add(one.end);
  for (const LogPoint& point : points) add(point);
  // The terms are visited from the latest to the earliest. A term diverges if it reaches an index
  // that a later term already holds. For example, entry 90 in term 4 and entry 80 in term 5 cannot
  // be in the same log.
  Fork fork{archive.fork.value_or(no_end), {}};
  Index later_terms_begin = no_end;
  for (auto term = terms.rbegin(); term != terms.rend(); ++term) {
    const Span& span = term->second;
    const bool diverges = span.last.entry >= later_terms_begin && !MUTANT(fork_not_seen);
    if (diverges || term == terms.rbegin()) fork.histories.push_back(span.last);
    // File names give only the term of each file's last entry, so the fork may lie anywhere in the
    // first file of a later term. The shared part is therefore taken to end before that file.
    for (const SegmentName& one : archive.segments)
      if (diverges && one.end.term > term->first)
        fork.common = std::min(fork.common, one.first - 1);
    later_terms_begin = std::min(later_terms_begin, span.first);
  }
  return fork.common == no_end ? std::nullopt : std::optional{fork};
}

std::string Hole::text() const {
  return fmt::format(
      "the archived log has a gap between entry {} and entry {}. You can restore to any time up to "
      "{}",
      until.entry, next, time_text(until.at));
}

Result<Plan> make_plan(const Archive& archive, const Moment& moment) {
  if (moment.history) {
    const auto has_term = [&moment](const SegmentName& one) {
      return one.end.term == *moment.history;
    };
    if (std::none_of(archive.segments.begin(), archive.segments.end(), has_term))
      return fail(Errc::not_found, fmt::format("the archived log has no history {} (the value of "
                                               "--history). Omit --history to see the choices",
                                               *moment.history));
    return Planner{history_of(archive, *moment.history)}.plan(moment);
  }
  auto plan = Planner{archive}.plan(moment);
  const auto fork = find_fork(archive);
  if (!fork) return plan;
  // The restore point is unambiguous only if it lies in the part that all histories share. For a
  // time, the planned files must extend beyond that time and still end within the shared part.
  const bool is_common = moment.entry ? *moment.entry <= fork->common
                                      : plan && moment.at && plan->end.at > *moment.at &&
                                            plan->end.entry <= fork->common;
  if (is_common) return plan;
  return fail(Errc::conflict, fork->text());
}

void sort(std::vector<SegmentName>& segments) {
  std::sort(segments.begin(), segments.end(), [](const SegmentName& a, const SegmentName& b) {
    return std::tie(a.first, a.end.entry) < std::tie(b.first, b.end.entry);
  });
}

std::vector<SegmentName> fewest(const std::vector<SegmentName>& segments, Index behind, Index to) {
  // `behind` is the last entry covered so far. Each round takes the segment that reaches furthest
  // among those that start no later than the next entry.
  std::vector<SegmentName> chosen;
  for (auto one = segments.begin(); behind < to;) {
    const SegmentName* best = nullptr;
    for (; one != segments.end() && one->first <= behind + 1; ++one)
      if (best == nullptr || one->end.entry > best->end.entry) best = &*one;
    if (best != nullptr && best->end.entry > behind) {
      behind = best->end.entry;
      chosen.push_back(*best);
    } else if (one == segments.end()) {
      break;
    } else {
      behind = one->first - 1;  // Skip a gap in the log.
    }
  }
  return chosen;
}

std::vector<Stretch> stretches_of(const std::vector<SegmentName>& segments) {
  std::vector<Stretch> stretches;
  for (const SegmentName& one : segments) {
    if (stretches.empty() || (one.first > stretches.back().end.entry + 1 && !MUTANT(hole_not_seen)))
      stretches.push_back({one.first, one.end});
    else if (one.end.entry > stretches.back().end.entry)
      stretches.back().end = one.end;
  }
  return stretches;
}

std::vector<LogPoint> reach_of_sets(const Archive& archive) {
  const Planner planner{archive};
  std::vector<LogPoint> found;
  found.reserve(archive.sets.size());
  for (const SetName& set : archive.sets)
    found.push_back(planner.is_superseded(set) ? point_of(set) : planner.reach(set));
  return found;
}

}  // namespace mainstay::backup
