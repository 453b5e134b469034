#include "runtime/operations/backup/survey.hpp"

#include "runtime/operations/backup/archive/retention.hpp"
#include "runtime/operations/backup/format/set.hpp"
#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

class SurveyTest : public BackupTest {
 protected:
  static WallTime ago(int days) { return WallTime{std::chrono::days{20'000 - days}}; }

  SetName full(consensus::Index entry, int days_ago, bool is_rescue = false) {
    Manifest about;
    about.cluster = cluster_;
    about.counters.applied_index = entry;
    about.counters.applied_term = 1;
    about.taken_at = ago(days_ago);
    const auto writer = SetWriter::create(storage_, about, {key_.recipient()}).value();
    if (is_rescue) writer->mark_as_rescue();
    EXPECT_TRUE(writer->add({0, "key", "value"}) && writer->finish());
    return SetName::of(about);
  }
  SegmentName segment(consensus::Index first, consensus::Index last, int days_ago = 0,
                      consensus::Term term = 1) {
    const SegmentName name{cluster_, first, {last, term, ago(days_ago)}};
    EXPECT_TRUE(storage_.put(name.path(), "entries"));
    return name;
  }
  Archive archive() {
    return read_archive(storage_, cluster_, list_sets(storage_).value()).value();
  }
  std::size_t gaps() { return find_gaps(storage_, archive()).value().size(); }
  Pruning pruning() {
    return plan_pruning(storage_, cluster_, list_sets(storage_).value(), ago(0),
                        std::chrono::days{5})
        .value();
  }
  void flip(const std::string& name) {
    std::string content = read_whole(file(name));
    content.back() ^= 1;
    write_whole(file(name), content);
  }

  const ClusterId cluster_{{3, 4}};
};

TEST_F(SurveyTest, ARescueIsAsOldAsItsLastWrite) {
  full(3, 2);
  EXPECT_EQ(current_until(storage_, archive(), {key_}).value(), ago(2));
  full(4, 1, true);
  EXPECT_EQ(current_until(storage_, archive(), {key_}).value(), WallTime{});
}

TEST_F(SurveyTest, TheLogMustConnectToABackupAndReachItsHead) {
  full(3, 9, true);
  full(10, 2);
  const SegmentName first = segment(11, 12);
  segment(13, 14);
  const SegmentName last = segment(15, 16);
  ASSERT_TRUE(write_receipt(storage_, last, std::nullopt));
  EXPECT_EQ(gaps(), 0U) << "no log follows a rescue";
  ASSERT_TRUE(storage_.remove(last.path()));
  EXPECT_EQ(gaps(), 1U);
  segment(15, 16);
  ASSERT_TRUE(storage_.remove(first.path()));
  EXPECT_EQ(gaps(), 1U);
  full(16, 0);
  EXPECT_EQ(gaps(), 1U) << "a later backup does not bring these moments back";
}

TEST_F(SurveyTest, AForkIsRefusedUntilAHistoryIsChosen) {
  full(10, 2);
  segment(11, 12);
  segment(13, 15, 0, 2);
  EXPECT_EQ(make_plan(archive(), {}).value().end.entry, 15U);
  segment(13, 14);
  segment(15, 20);
  const auto refused = make_plan(archive(), {});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::conflict);
  Moment moment;
  moment.history = 1;
  EXPECT_EQ(make_plan(archive(), moment).value().end.entry, 20U);
  moment.history = 2;
  EXPECT_EQ(make_plan(archive(), moment).value().end.entry, 15U);
  EXPECT_TRUE(make_plan(archive(), {{}, 12, {}}));
  EXPECT_FALSE(make_plan(archive(), {{}, 13, {}}));
}

TEST_F(SurveyTest, ABackupThatCannotBeOpenedIsALoss) {
  Archive found{{full(10, 2)}, {segment(11, 12)}};
  found.lost_sets = {full(12, 0, true)};
  EXPECT_FALSE(make_plan(found, {}).value().hole) << "the log has all of it";
  found.lost_sets = {full(13, 0, true)};
  EXPECT_TRUE(make_plan(found, {}).value().hole);
}

TEST_F(SurveyTest, PruningReliesOnlyOnABackupThatIsProvenIntact) {
  full(10, 20);
  const SetName newer = full(20, 10);
  EXPECT_EQ(pruning().sets, 1U);
  flip(newer.folder() + "/rows-0001.age");
  EXPECT_EQ(pruning().sets, 0U);
  EXPECT_EQ(pruning().damage.size(), 1U);
  ASSERT_TRUE(storage_.remove(newer.folder() + "/contents.json"));
  EXPECT_EQ(pruning().sets, 0U) << "an older release leaves nothing to compare with";
  full(30, 8, true);
  EXPECT_EQ(pruning().sets, 0U) << "a rescue may have other keys";
}

TEST_F(SurveyTest, SmallSegmentsGoOnlyIfTheLargeOneIsProvenIntact) {
  full(10, 4);
  segment(11, 12, 3);
  segment(13, 14, 3);
  const SegmentName large = segment(11, 14, 3);
  EXPECT_EQ(pruning().segments, 0U);
  ASSERT_TRUE(write_receipt(storage_, large, FileEntry::of("entries")));
  EXPECT_EQ(pruning().segments, 2U);
  flip(large.path());
  EXPECT_EQ(pruning().segments, 0U);
}

TEST_F(SurveyTest, ABackupThatWasEncryptedAgainOpensWithTheNewKey) {
  const SetName set = full(10, 1);
  const SecretKey next = SecretKey::generate();
  for (const char* name : {"/rows-0001.age", "/manifest.age"}) {
    const auto path = file(set.folder() + name);
    Sealer sealer = Sealer::begin({next.recipient(), SecretKey::generate().recipient()}).value();
    sealer.write(open_sealed(read_whole(path), {key_}, limits::mib, name).value());
    write_whole(path, sealer.finish());
  }
  SetReader reader = SetReader::open(storage_, set, {next}).value();
  EXPECT_EQ(reader.next().value().value().value, "value");
  EXPECT_FALSE(reader.next().value());
}

TEST_F(SurveyTest, ASuccessorIsFoundEvenIfItsBackupsAreMissing) {
  const auto is_found = [this](const ClusterSeen& own) {
    return find_successor_without_backup(survey_clusters(storage_).value(), own) != nullptr;
  };
  const ClusterSeen earlier{ClusterId{{1, 2}}, {}, ago(9), ago(5)};
  ASSERT_TRUE(write_receipt(storage_, segment(11, 12, 1), std::nullopt));
  EXPECT_FALSE(is_found(earlier)) << "it is unrelated";
  ASSERT_TRUE(write_ancestors(storage_, cluster_, {{earlier.cluster}}));
  EXPECT_TRUE(is_found(earlier));
  EXPECT_FALSE(is_found({earlier.cluster, {}, ago(9), ago(0)})) << "it still runs";
  full(10, 2);
  EXPECT_FALSE(is_found(earlier));
}

TEST(ClusterSeenTest, TimesDecideOnlyForARestoreOfAnOlderRelease) {
  const auto day = [](int number) { return WallTime{std::chrono::days{number}}; };
  ClusterSeen first{ClusterId{{1, 1}}, {}, day(1), day(4), true, 10};
  ClusterSeen second{ClusterId{{2, 2}}, {{first.cluster}}, day(5), day(6), true, 20};
  EXPECT_TRUE(second.replaces(first));
  EXPECT_FALSE(first.replaces(second));
  first.last_activity = day(7);
  EXPECT_FALSE(second.replaces(first));
  second.ancestry.inherited[first.cluster] = {10, 8};
  EXPECT_TRUE(second.replaces(first));
  first.end = 11;
  EXPECT_FALSE(second.replaces(first)) << "without a mark, any entry may be a write";
}

TEST(ClusterSeenTest, ACopyThatStoppedWhileItsSourceTookWritesIsNoSuccessor) {
  const auto day = [](int number) { return WallTime{std::chrono::days{number}}; };
  ClusterSeen plant{ClusterId{{1, 1}}, {}, day(1), day(90), true, 10};
  ClusterSeen copy{ClusterId{{2, 2}}, {{plant.cluster}}, day(5), day(6), true, 20};
  copy.ancestry.inherited[plant.cluster] = {10, 8};
  EXPECT_TRUE(copy.succeeds(plant)) << "the old site has only booted";
  plant.end = 500;
  EXPECT_FALSE(copy.succeeds(plant));
  copy.last_activity = day(90);
  EXPECT_TRUE(copy.succeeds(plant)) << "both are running";
}

}  // namespace
}  // namespace mainstay::backup
