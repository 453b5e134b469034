// Which files of a repository lead to a moment: a set, and the log behind it. Pure; judges by names
// alone, so no key is needed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/backup/format/segment.hpp"
#include "runtime/backup/repository.hpp"

namespace mainstay::backup {

// Of one cluster.
struct Archive {
  std::vector<SetName> sets;
  std::vector<SegmentName> segments;  // in any order
  // What there was, too, and cannot be used: so it is known that the log goes on there.
  std::vector<SegmentName> lost = {};
  std::vector<SetName> lost_sets = {};
  // The last entry that two clusters with this ID have in common, if the catalogue records a fork.
  std::optional<consensus::Index> fork = {};
};
void sort(std::vector<SegmentName>& segments);  // by their first entries

// What is wanted, one of them. Nothing: as far as the archive goes.
struct Moment {
  std::optional<WallTime> at;             // by the cluster's time; what was written then is in it
  std::optional<consensus::Index> entry;  // that one is in it
  // The moment before this operation was carried out: its id (Idempotency-Key). Not for
  // make_plan(): names do not tell it.
  std::string before;

  // Beside `at`: this entry and what follows are known to be later. Names tell a set's entry, and
  // when it was taken, but not the time of that entry.
  std::optional<consensus::Index> later = {};
  // In a forked archive: the last term of the history to follow.
  std::optional<consensus::Term> history = {};
  // Beside `at`: the present. An entry with a later timestamp cannot be placed.
  std::optional<WallTime> now = {};
};

// The archive goes on, but not where it ended.
struct Hole {
  LogPoint until;             // everything up to here is there
  consensus::Index next = 0;  // the first entry behind it that is there, or is in a set
  // "the log is missing between entry 12 and entry 40; until 2026-… everything is there"
  std::string text() const;

  bool operator==(const Hole&) const = default;
};

// A set, and the segments that go on from there.
struct Plan {
  SetName set;
  std::vector<SegmentName> segments;  // each begins where the one before ends, or earlier
  // Where they end by their names: at the wanted moment, or behind it within the last one.
  LogPoint end;
  std::optional<Hole> hole;  // only without a wanted moment: why they end there
};

// Two clusters with the same ID, such as a host and its copy, have archived different logs.
struct Fork {
  consensus::Index common = 0;      // they agree up to this entry
  std::vector<LogPoint> histories;  // the end of each history that the archive holds
  std::string text() const;
};
// Within one history, terms never decrease. `points`: more entries that the files are known to
// hold.
std::optional<Fork> find_fork(const Archive& archive, const std::vector<LogPoint>& points = {});

// Errors: conflict: the moment is after a fork, and Moment::history is empty; not_found: nothing
// leads to that moment; what does is named. The set of a plan for a time
// may turn out to be later: then with Moment::later once more.
Result<Plan> make_plan(const Archive& archive, const Moment& moment);

// The fewest segments that have every entry behind `behind` and up to `to` that any has, in order.
// `segments`: in the order of their first entries.
std::vector<SegmentName> fewest(const std::vector<SegmentName>& segments, consensus::Index behind,
                                consensus::Index to);

// A part of the log without a hole.
struct Stretch {
  consensus::Index first = 0;
  LogPoint end;

  bool operator==(const Stretch&) const = default;
};
// In order; what overlaps or touches is one. `segments`: in the order of their first entries.
std::vector<Stretch> stretches_of(const std::vector<SegmentName>& segments);

// As far as the log goes on from each set of the archive: any moment from the set until there can
// be rebuilt.
std::vector<LogPoint> reach_of_sets(const Archive& archive);

}  // namespace mainstay::backup
