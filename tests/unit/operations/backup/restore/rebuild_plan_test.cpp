#include "runtime/operations/backup/restore/rebuild_plan.hpp"

#include <algorithm>

#include "tests/unit/operations/backup/archive_model.hpp"

namespace mainstay::backup {
namespace {

using consensus::Index;

WallTime second(std::uint64_t seconds) {
  return WallTime{std::chrono::seconds{seconds}};
}

SetName set(Index entry, consensus::Term term = 1) {
  SetName name;
  name.entry = entry;
  name.term = term;
  name.taken_at = second(10 * entry);
  return name;
}

// Returns the name of a log segment whose entries are ten seconds apart.
SegmentName segment(Index first, Index last, consensus::Term term = 1) {
  return {{}, first, {last, term, second(10 * last)}};
}

std::string why_not(const Archive& archive, const Moment& moment) {
  const auto plan = make_plan(archive, moment);
  return plan ? "there is a plan" : plan.error().message;
}

TEST(RebuildPlanTest, TakesTheLastSetAndTheFewestSegments) {
  const Archive archive{{set(10), set(20), set(40)},
                        {segment(21, 22), segment(23, 24), segment(15, 24), segment(25, 60),
                         segment(5, 14), segment(25, 30), segment(31, 60)}};
  const Plan plan = make_plan(archive, {{}, 30, {}}).value();
  EXPECT_EQ(plan.set, set(20));
  EXPECT_EQ(plan.segments, (std::vector{segment(15, 24), segment(25, 60)}));
  EXPECT_EQ(make_plan(archive, {{}, 20, {}})->segments.size(), 0U);
  const Plan last = make_plan(archive, {}).value();
  EXPECT_EQ(last.set, set(40));
  EXPECT_EQ(last.end, (LogPoint{60, 1, second(600)}));
  EXPECT_EQ(last.hole, std::nullopt);
}

TEST(RebuildPlanTest, NamesAHoleAndWhatCanBeReached) {
  const Archive archive{{set(10), set(40)}, {segment(11, 20), segment(26, 35), segment(41, 50)}};
  const std::string hole =
      "the archived log has a gap between entry 20 and entry 26. You can restore to any time up to "
      "1970-01-01T00:03:20.000Z";
  EXPECT_EQ(why_not(archive, {{}, 25, {}}), hole);
  EXPECT_EQ(why_not(archive, {second(305), {}, {}}), hole);
  EXPECT_EQ(make_plan(archive, {{}, 45, {}})->set, set(40));
  EXPECT_EQ(why_not(archive, {{}, 51, {}}),
            "the requested log entry is not in the repository. The archived log ends with entry 50 "
            "at 1970-01-01T00:08:20.000Z");
  EXPECT_EQ(why_not(archive, {{}, 9, {}}),
            "the requested restore point is before the oldest backup, which is from entry 10 at "
            "1970-01-01T00:01:40.000Z");
  EXPECT_EQ(why_not({}, {}), "there is no completed backup");
  const Plan plan = make_plan({{set(10)}, archive.segments}, {}).value();
  EXPECT_EQ(plan.hole, (Hole{{20, 1, second(200)}, 26}));
  EXPECT_EQ(reach_of_sets(archive),
            (std::vector<LogPoint>{{20, 1, second(200)}, {50, 1, second(500)}}));
}

TEST(RebuildPlanTest, OfSeveralDisksTheOneThatWouldWinAnElectionCounts) {
  EXPECT_EQ(make_plan({{set(4, 1), set(3, 2)}, {}}, {})->set, set(3, 2));
  // Entries 11 to 15 of the second backup were never committed, because a later leader wrote
  // different ones.
  const std::vector<SegmentName> log{segment(5, 12, 3), segment(13, 20, 3)};
  EXPECT_EQ(make_plan({{set(4, 2), set(15, 2)}, log}, {})->set, set(4, 2));
  // Entries after the end of the archived log may have been committed, so that backup is used.
  EXPECT_EQ(make_plan({{set(4, 2), set(25, 3)}, log}, {})->set, set(25, 3));
}

TEST(RebuildPlanTest, ASetMayBeOfAnyTimeBeforeItWasTaken) {
  SetName late = set(20);
  late.taken_at = second(900);
  const Archive archive{{set(10), late}, {segment(11, 30)}};
  EXPECT_EQ(make_plan(archive, {second(205), {}, {}, {}})->set, late);
  EXPECT_EQ(make_plan(archive, {second(195), {}, {}, 20})->set, set(10));
  EXPECT_EQ(why_not({{set(10), late}, {}}, {second(195), {}, {}, 20}),
            "the archived log has a gap between entry 10 and entry 20. You can restore to any time "
            "up to 1970-01-01T00:01:40.000Z");
}

TEST(RebuildPlanTest, AnyEntryThatIsCoveredIsPlannedRight) {
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    SCOPED_TRACE(seed);
    const ArchiveModel model{seed};
    for (Index entry = 1; entry <= model.last(); ++entry) {
      const auto plan = make_plan(model.archive, {{}, entry, {}});
      ASSERT_EQ(plan.has_value(), model.leads_to(entry)) << entry;
      if (!plan) continue;
      ASSERT_LE(plan->set.entry, entry);
      ASSERT_GE(follow(*plan), entry);
      ASSERT_EQ(plan->hole, std::nullopt);
    }
    const Plan plan = make_plan(model.archive, {}).value();
    Index furthest = 0;
    for (const SetName& set : model.archive.sets)
      furthest = std::max(furthest, model.reach(set.entry));
    ASSERT_EQ(follow(plan), furthest);
    const std::vector<LogPoint> reached = reach_of_sets(model.archive);
    for (std::size_t i = 0; i < reached.size(); ++i)
      ASSERT_EQ(reached[i].entry, model.reach(model.archive.sets[i].entry));
  }
}

TEST(RebuildPlanTest, AnyTimeIsReachedOrRefused) {
  std::uint64_t planned = 0;
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    SCOPED_TRACE(seed);
    const ArchiveModel model{seed};
    for (Index entry = 1; entry < model.last(); ++entry) {
      Moment moment;
      moment.at = model.point(entry).at;
      if (model.point(entry + 1).at == *moment.at) continue;
      auto plan = make_plan(model.archive, moment);
      while (plan && plan->set.entry > entry) {
        moment.later = plan->set.entry;
        plan = make_plan(model.archive, moment);
      }
      if (plan) {
        ++planned;
        const Index end = follow(*plan);
        ASSERT_TRUE(end >= entry || model.ends_at(end)) << entry;
      } else {
        ASSERT_FALSE(model.leads_to(entry) && model.is_archived(entry + 1))
            << entry << ": " << plan.error().message;
      }
    }
  }
  EXPECT_GT(planned, 10'000U);
}

}  // namespace
}  // namespace mainstay::backup
