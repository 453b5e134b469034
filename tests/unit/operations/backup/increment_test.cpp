// Tests differential backups (increments): what they store, how they are read back, and when a full
// backup is made instead.
#include <map>

#include <gmock/gmock.h>

#include "runtime/operations/backup/format/set.hpp"
#include "tests/unit/operations/backup/backup_fixture.hpp"
#include "tests/unit/operations/backup/manifest_fixture.hpp"

namespace mainstay::backup {
namespace {

using State = std::map<std::pair<std::uint8_t, std::string>, std::string>;

class IncrementTest : public BackupTest {
 protected:
  // Returns a manifest for log entry `entry`. Its time advances by one hour per entry.
  static Manifest about(std::uint64_t entry) {
    Manifest manifest = some_manifest();
    manifest.counters.applied_index = entry;
    manifest.taken_at += std::chrono::hours{entry};
    return manifest;
  }

  Result<Manifest> write(SetWriter& writer, const State& state) {
    for (const auto& [key, value] : state) TRY(writer.add({key.first, key.second, value}));
    return writer.finish();
  }
  Result<Manifest> write_full(const State& state, std::uint64_t entry) {
    TRY_ASSIGN(const auto writer,
               SetWriter::create(storage_, about(entry), {key_.recipient()}, file("digest")));
    return write(*writer, state);
  }
  Result<std::unique_ptr<SetWriter>> begin_increment(const Manifest& about,
                                                     std::vector<Recipient> recipients) {
    TRY_ASSIGN(auto full, SetWriter::find_full(storage_, file("digest")));
    return SetWriter::begin(storage_, about, std::move(recipients),
                            {file("digest"), std::move(full), {}});
  }
  Result<Manifest> write_increment(const State& state, const Manifest& about) {
    TRY_ASSIGN(const auto writer, begin_increment(about, {key_.recipient()}));
    return write(*writer, state);
  }

  Result<State> read(const Manifest& manifest) {
    TRY_ASSIGN(SetReader reader, SetReader::open(storage_, SetName::of(manifest), {key_}));
    State state;
    std::pair<std::uint8_t, std::string> last;
    while (true) {
      TRY_ASSIGN(const auto row, reader.next());
      if (!row) return state;
      std::pair<std::uint8_t, std::string> key{row->table, row->key};
      EXPECT_TRUE(state.empty() || last < key) << "rows come in order";
      state[key] = row->value;
      last = std::move(key);
    }
  }
};

State some_state(Random& random) {
  State state;
  for (std::uint64_t i = random.between(0, 300); i > 0; --i)
    state[{static_cast<std::uint8_t>(random.between(0, 7)), noise(random, random.between(1, 3))}] =
        noise(random, random.between(0, 2000));
  return state;
}

TEST_F(IncrementTest, ReadsAsIfItWereAFullSet) {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    SeededRandom random{seed};
    State state = some_state(random);
    ASSERT_TRUE(write_full(state, 2 * seed));
    std::uint64_t changed = 0;
    std::uint64_t removed = 0;
    for (auto at = state.begin(); at != state.end();) {
      const std::uint64_t what = random.between(0, 5);
      if (what == 0) ++removed;
      if (what == 1) {
        at->second += 'x';
        ++changed;
      }
      at = what == 0 ? state.erase(at) : std::next(at);
    }
    for (const auto& [key, value] : some_state(random))
      if (seed % 4 != 0 && state.try_emplace({key.first, key.second + "new"}, value).second)
        ++changed;
    const auto written = write_increment(state, about(2 * seed + 1));
    ASSERT_TRUE(written) << written.error().message;
    ASSERT_EQ(written->full->entry, 2 * seed);
    ASSERT_EQ(written->written, changed);
    ASSERT_EQ(written->removed, removed);
    ASSERT_EQ(read(*written).value(), state) << "seed " << seed;
  }
  EXPECT_EQ(list_sets(storage_).value().size(), 80U);
}

TEST_F(IncrementTest, IsAFullSetWhereNoDigestFits) {
  const State state{{{0, "a"}, "1"}, {{1, "b"}, "2"}};
  const auto is_full = [&](const Manifest& about) {
    const auto written = write_increment(state, about);
    EXPECT_EQ(read(written.value()).value(), state);
    return !written->full;
  };
  EXPECT_TRUE(is_full(about(1))) << "there is none";
  EXPECT_FALSE(is_full(about(2)));
  Manifest other = about(3);
  other.cluster = ClusterId{{1, 2}};
  EXPECT_TRUE(is_full(other));
  EXPECT_TRUE(is_full(about(4))) << "the digest is the other cluster's";
  EXPECT_FALSE(is_full(about(5)));
  other = about(6);
  ++other.data_format;
  EXPECT_TRUE(is_full(other));
  EXPECT_TRUE(is_full(about(7)));
  EXPECT_TRUE(is_full(about(5))) << "the records went back to before the full set";
  EXPECT_FALSE(is_full(about(8)));
  std::filesystem::remove_all(directory_.path() / SetName::of(about(5)).folder());
  EXPECT_TRUE(is_full(about(9))) << "its full set was deleted";
  const SecretKey second = SecretKey::generate();
  const auto writer = begin_increment(about(10), {key_.recipient(), second.recipient()});
  EXPECT_FALSE(writer.value()->manifest().full) << "the second key could not open the full set";
}

TEST_F(IncrementTest, ADamagedDigestMakesNoSet) {
  SeededRandom random{5};
  State state;
  for (int i = 0; i < 3000; ++i) state[{0, noise(random, 20)}] = "x";
  ASSERT_TRUE(write_full(state, 1));
  const std::string digest = read_whole(file("digest"));
  std::uint64_t entry = 2;
  for (int i = 0; i < 50; ++i, ++entry) {
    std::string damaged = digest;
    if (i % 2 == 0) damaged.resize(random.between(0, digest.size() - 1));
    if (i % 2 == 1) damaged[random.between(0, digest.size() - 1)] ^= 1;
    write_whole(file("digest"), damaged);
    const auto written = write_increment(state, about(entry));
    if (written) {
      ASSERT_EQ(written->full, std::nullopt);
    } else {
      ASSERT_EQ(written.error().code, Errc::corrupt);
      ASSERT_FALSE(std::filesystem::exists(file("digest"))) << "the next set is a full one";
      ASSERT_FALSE(std::filesystem::exists(directory_.path() / SetName::of(about(entry)).folder()));
    }
  }
}

TEST_F(IncrementTest, WithoutItsFullSetIsRefusedByName) {
  const Manifest full = write_full({{{0, "a"}, "1"}}, 1).value();
  const Manifest increment = write_increment({{{0, "a"}, "2"}}, about(2)).value();
  const sys::Path folder = directory_.path() / SetName::of(full).folder();
  std::filesystem::rename(folder, folder.parent_path() / "elsewhere");
  const auto without_full = read(increment);
  ASSERT_FALSE(without_full);
  const Error& missing = without_full.error();
  EXPECT_EQ(missing.code, Errc::not_found);
  EXPECT_THAT(missing.message, ::testing::HasSubstr(SetName::of(full).text()));
  // A different full backup is put in the folder of the missing one.
  const Manifest other = write_full({{{0, "a"}, "3"}}, 3).value();
  std::filesystem::rename(directory_.path() / SetName::of(other).folder(), folder);
  EXPECT_EQ(read(increment).error().code, Errc::corrupt);
}

// An interrupted full backup leaves the digest of the previous full backup in place.
TEST_F(IncrementTest, OnlyAFinishedFullSetLeavesADigest) {
  const State state{{{0, "a"}, "1"}};
  ASSERT_TRUE(write_full(state, 1));
  { ASSERT_TRUE(SetWriter::create(storage_, about(2), {key_.recipient()}, file("digest"))); }
  EXPECT_FALSE(std::filesystem::exists(file("digest.new")));
  EXPECT_EQ(write_increment(state, about(3)).value().full->entry, 1U);
}

}  // namespace
}  // namespace mainstay::backup
