#include "runtime/operations/backup/format/segment.hpp"

#include "runtime/operations/backup/format/sealed_file.hpp"
#include "tests/unit/operations/backup/backup_fixture.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::backup {
namespace {

using consensus::Entry;

constexpr ClusterId cluster{{0x0123456789abcdef, 0xfedcba9876543210}};
constexpr std::uint64_t then_millis = 1'797'812'700'250;

WallTime at(std::uint64_t millis) {
  return WallTime{Millis{static_cast<Millis::rep>(millis)}};
}

class SegmentTest : public BackupTest {
 protected:
  // Returns the three entries that follow entry 7.
  static std::vector<Entry> entries() {
    return {store::noop(8, 3),
            store::batch_entry(9, 3, {store::put("op1", "A", "{\"a\":1}")}, then_millis),
            store::membership_entry(10, 4, store::members({1, 2}))};
  }
  static Segment segment(std::optional<Hash128> hash = Hash128{5, 6}) {
    return segment_behind(cluster, {7, 2, at(1000)}, entries(), hash).value();
  }
  Result<Segment> read(const SegmentName& name) { return read_segment(storage_, name, {key_}); }
};

TEST_F(SegmentTest, IsNamedByWhatItHolds) {
  const SegmentName name = segment().name;
  EXPECT_EQ(name.first, 8U);
  EXPECT_EQ(name.end, (LogPoint{10, 4, at(then_millis)}));
  EXPECT_EQ(name.text(), "0000000000000008-000000000000000a-4-20261221T002500.250Z");
  EXPECT_EQ(name.path(), to_string(cluster) + "/log/20261221/" + name.text() + ".age");
  EXPECT_EQ(SegmentName::parse(cluster, name.text()), name);
  for (std::size_t i = 0; i < name.text().size(); ++i)
    for (const char other : {'x', '-', 'F', ' '}) {
      std::string bad = name.text();
      bad[i] = other;
      EXPECT_TRUE(bad == name.text() || SegmentName::parse(cluster, bad) != name) << bad;
      EXPECT_EQ(SegmentName::parse(cluster, name.text().substr(0, i)), std::nullopt);
    }
  EXPECT_EQ(SegmentName::parse(cluster, "000000000000000b" + name.text().substr(16)), std::nullopt);
}

TEST_F(SegmentTest, ItsTimeNeverGoesBack) {
  EXPECT_EQ(segment_behind(cluster, {7, 2, at(then_millis + 1)}, entries(), {})->name.end.at,
            at(then_millis + 1));
  EXPECT_EQ(time_behind(store::batch_entry(1, 1, {}, UINT64_MAX), at(3)), at(3)) << "no such time";
}

TEST_F(SegmentTest, EntriesThatDoNotFollowAreRefused) {
  const auto error_of = [](const LogPoint& before, std::vector<Entry> entries) {
    return segment_behind(cluster, before, std::move(entries), {}).error().code;
  };
  EXPECT_EQ(error_of({7, 2, {}}, {}), Errc::corrupt);
  EXPECT_EQ(error_of({6, 2, {}}, entries()), Errc::corrupt);
  EXPECT_EQ(error_of({7, 4, {}}, entries()), Errc::corrupt) << "terms do not go back";
  EXPECT_EQ(error_of({7, 2, {}}, {store::noop(8, 2), store::noop(10, 2)}), Errc::corrupt);
}

TEST_F(SegmentTest, GivesBackWhatWasWritten) {
  for (const std::optional<Hash128> hash : {std::optional<Hash128>{}, {Hash128{5, 6}}}) {
    const Segment written = segment(hash);
    ASSERT_TRUE(storage_.remove(written.name.path()));
    ASSERT_TRUE(write_segment(storage_, written, {key_.recipient()}));
    const auto read = this->read(written.name);
    ASSERT_TRUE(read) << to_string(read.error());
    EXPECT_EQ(read->name, written.name);
    EXPECT_EQ(read->term_before, 2U);
    EXPECT_EQ(read->state_hash, hash);
    ASSERT_EQ(read->entries.size(), written.entries.size());
    for (std::size_t i = 0; i < written.entries.size(); ++i)
      EXPECT_TRUE(store::same(read->entries[i], written.entries[i])) << i;
  }
  EXPECT_TRUE(write_segment(storage_, segment(), {key_.recipient()})) << "another archiver's";
}

TEST_F(SegmentTest, ListsDaysAndFindsWhereTheLogEnds) {
  EXPECT_TRUE(list_segments(storage_, cluster)->empty());
  EXPECT_EQ(newest_segment(storage_, cluster).value(), std::nullopt);
  const Segment first = segment();
  const Segment next =
      segment_behind(cluster, first.name.end,
                     {store::batch_entry(11, 4, {}, then_millis + 24 * 3'600'000)}, {})
          .value();
  ASSERT_TRUE(write_segment(storage_, next, {key_.recipient()}));
  ASSERT_TRUE(write_segment(storage_, first, {key_.recipient()}));
  ASSERT_TRUE(storage_.put(log_folder(cluster) + "/20261223/notes", "somebody's"));
  EXPECT_EQ(list_segments(storage_, cluster).value(), (std::vector{first.name, next.name}));
  EXPECT_EQ(newest_segment(storage_, cluster).value(), next.name);
  EXPECT_TRUE(list_segments(storage_, ClusterId{{1, 1}})->empty());
}

TEST_F(SegmentTest, DamageAndStrangersAreRefused) {
  const SegmentName name = segment().name;
  EXPECT_EQ(read(name).error().code, Errc::not_found);
  ASSERT_TRUE(write_segment(storage_, segment(), {key_.recipient()}));
  EXPECT_EQ(read_segment(storage_, name, {SecretKey::generate()}).error().code, Errc::unauthorized);
  SegmentName other = name;
  other.end.entry += 1;
  const std::string sealed = storage_.get(name.path(), limits::mib).value();
  ASSERT_TRUE(storage_.put(other.path(), sealed));
  EXPECT_EQ(read(other).error().code, Errc::corrupt) << "under another name";
}

// Anyone who has the public key can encrypt arbitrary content, so the reader must validate it.
TEST_F(SegmentTest, WhatIsNoSegmentIsRefused) {
  const SegmentName name = segment().name;
  ASSERT_TRUE(write_segment(storage_, segment(), {key_.recipient()}));
  const std::string content =
      open_sealed(storage_.get(name.path(), limits::mib).value(), {key_}, limits::mib, name.path())
          .value();
  const auto error_of = [&](const std::string& changed) {
    EXPECT_TRUE(storage_.remove(name.path()));
    Sealer sealer = Sealer::begin({key_.recipient()}).value();
    sealer.write(changed);
    EXPECT_TRUE(storage_.put(name.path(), sealer.finish()));
    const auto read = this->read(name);
    return read ? std::nullopt : std::optional{read.error().code};
  };
  EXPECT_EQ(error_of(content), std::nullopt);
  for (const std::size_t bytes : {std::size_t{0}, std::size_t{31}, std::size_t{32}, std::size_t{35},
                                  std::size_t{41}, content.size() - 1})
    EXPECT_EQ(error_of(content.substr(0, bytes)), Errc::corrupt) << bytes;
  std::string huge = content;
  huge.replace(32, 8, 8, '\xff');
  EXPECT_EQ(error_of(huge), Errc::corrupt) << "an entry as long as a number can say";
  std::string newer = content;
  newer[0] = 2;
  EXPECT_EQ(error_of(newer), Errc::wrong_version);
}

}  // namespace
}  // namespace mainstay::backup
