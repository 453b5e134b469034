// A reference model for the tests of restore plans. It generates a random backup archive whose log
// segments have gaps and overlaps, and computes which entries a restore can reach. A set is a
// backup.
#pragma once

#include <algorithm>
#include <vector>

#include <gtest/gtest.h>

#include "runtime/base/assert.hpp"
#include "runtime/base/random.hpp"
#include "runtime/operations/backup/restore/rebuild_plan.hpp"

namespace mainstay::backup {

class ArchiveModel {
 public:
  using Index = consensus::Index;

  // Consecutive log entries are at most three times `unit` apart.
  explicit ArchiveModel(std::uint64_t seed, std::chrono::seconds unit = std::chrono::seconds{1})
      : random_{seed}, last_{random_.between(1, 60)} {
    const auto some = [&](std::uint64_t most) {
      return unit * static_cast<std::int64_t>(random_.between(0, most));
    };
    WallTime at{std::chrono::hours{24 * 365}};
    consensus::Term term = 1;
    for (Index entry = 1; entry <= last_; ++entry) {
      at += some(3);
      term += random_.between(0, 20) / 20;
      log_.push_back({entry, term, at});
    }
    ASSERT(last_ != 0);  // Without this, clang-tidy warns of a division by zero.
    for (std::uint64_t i = random_.between(0, 25); i > 0; --i) {
      const Index first = random_.between(1, last_);
      const Index end = std::min(last_, first + random_.between(0, 12));
      const SegmentName one{{}, first, point(end)};
      std::erase(archive.segments, one);  // Segment names must be unique.
      archive.segments.push_back(one);
    }
    for (std::uint64_t i = random_.between(1, 5); i > 0; --i) {
      const LogPoint& of = point(random_.between(1, last_));
      SetName& set = archive.sets.emplace_back();
      set.entry = of.entry;
      set.term = of.term;
      set.taken_at = of.at + some(2);
    }
  }

  Index last() const { return last_; }
  const LogPoint& point(Index entry) const { return log_[entry - 1]; }

  bool is_archived(Index entry) const {
    return std::any_of(archive.segments.begin(), archive.segments.end(), [&](const auto& one) {
      return one.first <= entry && entry <= one.end.entry;
    });
  }
  // Returns the last entry of the gapless archived log that follows `entry`.
  Index reach(Index entry) const {
    while (entry < last_ && is_archived(entry + 1)) ++entry;
    return entry;
  }
  // Returns whether `entry` can be reached from some backup by replaying the archived log.
  bool leads_to(Index entry) const {
    return std::any_of(archive.sets.begin(), archive.sets.end(), [&](const SetName& set) {
      return set.entry <= entry && reach(set.entry) >= entry;
    });
  }
  // Returns whether the archive contains no entry after `entry`.
  bool ends_at(Index entry) const {
    return std::all_of(archive.sets.begin(), archive.sets.end(),
                       [entry](const SetName& set) { return set.entry <= entry; }) &&
           std::all_of(archive.segments.begin(), archive.segments.end(),
                       [entry](const SegmentName& one) { return one.end.entry <= entry; });
  }

  Archive archive;

 private:
  SeededRandom random_;
  const Index last_;
  std::vector<LogPoint> log_;
};

// Returns the entry at which a plan ends. Checks that each segment continues from the previous one
// without a gap.
inline consensus::Index follow(const Plan& plan) {
  consensus::Index entry = plan.set.entry;
  for (const SegmentName& one : plan.segments) {
    EXPECT_LE(one.first, entry + 1);
    EXPECT_GT(one.end.entry, entry) << "it leads nowhere";
    entry = one.end.entry;
  }
  return entry;
}

}  // namespace mainstay::backup
