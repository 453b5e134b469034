#include "runtime/replication/store/log_store.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <thread>
#include <utility>

#include <dlfcn.h>
#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/lmdb.hpp"
#include "runtime/sys/file.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

// A hook that runs once, just before the next LMDB transaction begins, to simulate another thread.
// The linker prefers the following mdb_txn_begin to LMDB's own.
static std::function<void()> at_next_transaction;

extern "C" int mdb_txn_begin(MDB_env* env, MDB_txn* parent, unsigned flags, MDB_txn** txn) {
  if (at_next_transaction) std::exchange(at_next_transaction, nullptr)();
  static const auto begin =
      reinterpret_cast<decltype(&mdb_txn_begin)>(::dlsym(RTLD_NEXT, "mdb_txn_begin"));
  return begin(env, parent, flags, txn);
}

namespace mainstay::store {
namespace {

using consensus::Entry;
using consensus::HardState;
using consensus::Index;
using consensus::Persist;
using consensus::SnapshotMeta;

constexpr std::size_t no_limit = 1 << 30;

class LogStoreTest : public StoreTest {
 protected:
  LogStoreTest() { formed(); }

  std::string data_file() const { return options_.directory / "log" / "data.mdb"; }

  // Flips one bit of the data file at offset `at`, and expects that opening the store fails.
  void expect_refused_with_flip_at(const std::string& whole, std::size_t at) {
    std::string damaged = whole;
    damaged[at] = static_cast<char>(damaged[at] ^ 0x40);
    close();
    write_whole(data_file(), damaged);
    auto node = NodeStore::open(options_, random_);
    ASSERT_FALSE(node) << "a flip at byte " << at << " went unseen";
    EXPECT_TRUE(node.error().code == Errc::corrupt || node.error().code == Errc::wrong_version)
        << to_string(node.error());
  }
};

TEST_F(LogStoreTest, StartsEmptyBehindItsFormation) {
  EXPECT_EQ(log().first_index(), 1U);
  EXPECT_EQ(log().last_index(), 0U);
  EXPECT_EQ(log().term(0), 0U);
  EXPECT_EQ(log().term(1), std::nullopt);
  EXPECT_EQ(log().start_membership(), members({1, 2, 3}));
  EXPECT_EQ(log().hard_state(), HardState{});
  EXPECT_EQ(log().snapshot(), SnapshotMeta{});
  EXPECT_TRUE(log().membership_entries().empty());
}

TEST_F(LogStoreTest, EverythingOfAPersistSurvivesReopening) {
  Persist persist = appends({noop(1, 1), opaque(2, 1, "payload"),
                             membership_entry(3, 2, members({1, 2})), check_entry(4, 2)});
  persist.hard_state = HardState{2, NodeId{3}};
  ASSERT_TRUE(write(persist));
  for (int life = 0; life < 2; ++life) {
    EXPECT_EQ(log().last_index(), 4U);
    EXPECT_EQ(log().hard_state(), (HardState{2, NodeId{3}}));
    EXPECT_EQ(log().term(2), 1U);
    EXPECT_EQ(log().term(3), 2U);
    EXPECT_EQ(log().term(5), std::nullopt);
    const auto entries = log().entries(1, 5, no_limit);
    ASSERT_EQ(entries.size(), 4U);
    for (std::size_t i = 0; i < 4; ++i) EXPECT_TRUE(same(entries[i], persist.entries[i])) << i;
    ASSERT_EQ(log().membership_entries().size(), 1U);
    EXPECT_TRUE(same(log().membership_entries()[0], persist.entries[2]));
    EXPECT_EQ(log().membership_at(2), members({1, 2, 3}));
    EXPECT_EQ(log().membership_at(3), members({1, 2}));
    reopen();
  }
}

TEST_F(LogStoreTest, ManyPersistsAreOneCommit) {
  Persist first = appends({noop(1, 1), noop(2, 1)});
  first.hard_state = HardState{1, NodeId{1}};
  Persist second = appends({noop(2, 2)});
  second.truncate_from = 2;
  second.hard_state = HardState{2, NodeId{2}};
  Persist third = appends({noop(3, 2)});
  const std::uint64_t before = log().commits();
  ASSERT_TRUE(log().write({&first, &second, &third}));
  EXPECT_EQ(log().commits(), before + 1);
  reopen();
  EXPECT_EQ(log().last_index(), 3U);
  EXPECT_EQ(log().term(2), 2U);
  EXPECT_EQ(log().hard_state(), (HardState{2, NodeId{2}}));
}

TEST_F(LogStoreTest, TruncationRemovesTheWholeTail) {
  ASSERT_TRUE(write(appends({noop(1, 1), membership_entry(2, 1, members({1})), noop(3, 1)})));
  Persist cut;
  cut.truncate_from = 2;
  ASSERT_TRUE(write(cut));
  for (int life = 0; life < 2; ++life) {
    EXPECT_EQ(log().last_index(), 1U);
    EXPECT_EQ(log().term(2), std::nullopt);
    EXPECT_TRUE(log().membership_entries().empty());
    reopen();
  }
  ASSERT_TRUE(write(appends({noop(2, 3)})));
  reopen();
  EXPECT_EQ(log().term(2), 3U);
  EXPECT_TRUE(log().verify());
}

TEST_F(LogStoreTest, ReadsStopAtTheByteLimitButGiveOneEntry) {
  ASSERT_TRUE(
      write(appends({opaque(1, 1, std::string(1000, 'a')), opaque(2, 1, std::string(1000, 'b')),
                     opaque(3, 1, std::string(1000, 'c'))})));
  for (int life = 0; life < 2; ++life) {
    EXPECT_EQ(log().entries(1, 4, 1).size(), 1U);
    EXPECT_EQ(log().entries(1, 4, 2200).size(), 2U);
    EXPECT_EQ(log().entries(2, 4, no_limit).size(), 2U);
    EXPECT_EQ(log().entries(2, 3, no_limit).size(), 1U);
    reopen();
  }
}

// The reader meets entries that are cached in memory, buffered for a commit or on the disk, and
// entries that are compacted away while it reads them.
TEST_F(LogStoreTest, AnyThreadReadsWhileTheLogIsWrittenAndCompacted) {
  constexpr Index on_disk = 1500, all = 3000;
  const auto payload_of = [](Index index) { return std::to_string(index) + std::string(500, 'x'); };
  const auto append = [&](Index from, Index to) {
    std::vector<Entry> entries;
    for (Index index = from; index <= to; ++index)
      entries.push_back(opaque(index, 1, payload_of(index)));
    EXPECT_TRUE(write(appends(std::move(entries))));
  };
  for (Index index = 1; index <= on_disk; index += 50) append(index, index + 49);
  reopen();
  std::atomic<Index> committed{on_disk};
  std::atomic<Index> next{1};
  int lost = 0;
  std::thread reader{[&] {
    while (next <= all) {
      const Index from = next;
      const Index until = committed;
      const auto found = log().read(from, until + 1, 5000);
      if (!found) {
        ASSERT_EQ(found.error().code, Errc::not_found) << to_string(found.error());
        next = log().first_index();
        ++lost;
        continue;
      }
      for (const Entry& entry : *found) {
        ASSERT_EQ(entry.index, next);
        ASSERT_EQ(entry.payload, Bytes{payload_of(entry.index)});
        ++next;
      }
      ASSERT_EQ(found->empty(), from > until);
    }
  }};
  for (Index index = on_disk + 1; index <= all; index += 3) {
    append(index, index + 2);
    committed = index + 2;
    // Compact slightly past the reader's position, so that some of its reads fail.
    EXPECT_TRUE(log().compact(std::min<Index>(next + 20, index)));
  }
  reader.join();
  EXPECT_EQ(next, all + 1);
  EXPECT_GT(lost, 0);
}

TEST_F(LogStoreTest, CompactionKeepsTermChainAndMembership) {
  ASSERT_TRUE(write(
      appends({noop(1, 1), membership_entry(2, 1, members({1, 2})), noop(3, 2), noop(4, 2)})));
  EXPECT_EQ(log().compact(3).value(), 4U);
  for (int life = 0; life < 2; ++life) {
    EXPECT_EQ(log().first_index(), 4U);
    EXPECT_EQ(log().last_index(), 4U);
    EXPECT_EQ(log().term(3), 2U);
    EXPECT_EQ(log().term(2), std::nullopt);
    EXPECT_TRUE(log().entries(3, 5, no_limit).empty());
    EXPECT_EQ(log().entries(4, 5, no_limit).size(), 1U);
    EXPECT_EQ(log().membership_at(2), std::nullopt);
    EXPECT_EQ(log().membership_at(4), members({1, 2}));
    EXPECT_EQ(log().start_membership(), members({1, 2}));
    EXPECT_TRUE(log().membership_entries().empty());
    EXPECT_TRUE(log().verify());
    if (life == 1) break;
    // The record store must have applied the entries that the log discards.
    ASSERT_TRUE(records().apply(std::vector<Entry>{noop(1, 1), noop(2, 1), noop(3, 2)}));
    reopen();
  }
  EXPECT_EQ(log().compact(2).value(), 4U);
  EXPECT_EQ(log().compact(100).value(), 5U);
  EXPECT_EQ(log().term(4), 2U);
  ASSERT_TRUE(write(appends({noop(5, 3)})));
  EXPECT_TRUE(log().verify());
}

TEST_F(LogStoreTest, NoKillBringsAForgottenChangeOfTheVersionBack) {
  Entry change = noop(2, 1);
  change.kind = consensus::EntryKind::version;
  ASSERT_TRUE(write(appends({noop(1, 1), change, noop(3, 1)})));
  // The record store must have applied the entries that the log discards.
  ASSERT_TRUE(records().apply(std::vector<Entry>{noop(1, 1), noop(2, 1)}));
  ASSERT_TRUE(records().sync());
  ASSERT_TRUE(log().compact(2));
  const auto killed = options_.directory.parent_path() / "killed";
  std::filesystem::copy(options_.directory, killed, std::filesystem::copy_options::recursive);
  close();
  std::filesystem::remove_all(options_.directory);
  std::filesystem::rename(killed, options_.directory);
  reopen();
  EXPECT_EQ(log().first_index(), 3U);
  EXPECT_EQ(log().last_index(), 3U);
}

TEST_F(LogStoreTest, WhatIsForgottenJustBeforeItIsReadIsNotMissed) {
  ASSERT_TRUE(write(
      appends({noop(1, 1), membership_entry(2, 1, members({1, 2})), noop(3, 1), noop(4, 1)})));
  reopen();  // Otherwise the entries would be read from memory.
  at_next_transaction = [this] { EXPECT_TRUE(log().compact(1)); };
  const auto found = log().read(1, 5, no_limit);
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code, Errc::not_found);
  at_next_transaction = [this] { EXPECT_TRUE(log().compact(2)); };
  EXPECT_EQ(log().membership_at(3), members({1, 2}));
  at_next_transaction = [this] { EXPECT_TRUE(log().compact(4)); };
  EXPECT_EQ(log().membership_at(3), std::nullopt);
}

TEST_F(LogStoreTest, CompactionTakesBoundedSteps) {
  std::vector<Entry> entries;
  for (Index index = 1; index <= limits::compact_entries_max + 10; ++index)
    entries.push_back(noop(index, 1));
  ASSERT_TRUE(write(appends(entries)));
  EXPECT_EQ(log().compact(limits::compact_entries_max + 5).value(),
            limits::compact_entries_max + 1);
  EXPECT_EQ(log().compact(limits::compact_entries_max + 5).value(),
            limits::compact_entries_max + 6);
}

TEST_F(LogStoreTest, AStepOfCompactionIsBoundedByBytes) {
  for (Index index = 1; index <= 10; ++index)
    ASSERT_TRUE(write(appends({opaque(index, 1, std::string(300 * limits::kib, 'x'))})));
  EXPECT_EQ(log().compact(10).value(), 5U);
  EXPECT_EQ(log().compact(10).value(), 9U);
  EXPECT_TRUE(log().verify());
}

TEST_F(LogStoreTest, ASnapshotSwitchRestartsTheLog) {
  ASSERT_TRUE(write(appends({noop(1, 1), noop(2, 1)})));
  Persist persist = appends({noop(11, 5)});
  persist.snapshot = SnapshotMeta{10, 4, members({2, 3}), "10-4", 100, {}};
  persist.hard_state = HardState{5, {}};
  ASSERT_TRUE(write(persist));
  EXPECT_EQ(log().first_index(), 11U);
  EXPECT_EQ(log().last_index(), 11U);
  EXPECT_EQ(log().term(10), 4U);
  EXPECT_EQ(log().term(11), 5U);
  EXPECT_EQ(log().start_membership(), members({2, 3}));
  EXPECT_EQ(log().entries(11, 12, no_limit).size(), 1U);
  EXPECT_TRUE(log().verify());
}

TEST_F(LogStoreTest, RemembersTheSnapshotItOffers) {
  ASSERT_TRUE(write(appends({noop(1, 1), noop(2, 1)})));
  const SnapshotMeta offered{2, 1, members({1}), "2-1", 5, {7, 8}};
  ASSERT_TRUE(log().set_snapshot(offered));
  EXPECT_EQ(log().snapshot(), offered);
  Persist persist;
  persist.snapshot = SnapshotMeta{10, 4, members({2, 3}), "10-4", 100, {}};
  ASSERT_TRUE(write(persist));
  EXPECT_EQ(log().snapshot(), SnapshotMeta{}) << "entries behind an older snapshot are gone";
}

TEST_F(LogStoreTest, RefusesWhatTheCoreMustNeverAsk) {
  ASSERT_TRUE(write(appends({noop(1, 1)})));
  EXPECT_EQ(write(appends({noop(3, 1)})).error().code, Errc::internal);
  EXPECT_EQ(write(appends({noop(2, 1)})).error().code, Errc::io_error)
      << "after a failed write nothing may follow";
  reopen();
  Persist cut;
  cut.truncate_from = 0;
  EXPECT_EQ(write(cut).error().code, Errc::internal);
}

TEST_F(LogStoreTest, AFailedCommitLeavesTheOldState) {
  options_.log_map_bytes = 1 << 20;
  reopen();
  ASSERT_TRUE(write(appends({noop(1, 1)})));
  const auto full = write(appends({opaque(2, 1, std::string(2 << 20, 'x'))}));
  ASSERT_FALSE(full);
  EXPECT_EQ(full.error().code, Errc::storage_full);
  EXPECT_EQ(log().last_index(), 1U);
  EXPECT_EQ(log().compact(1).error().code, Errc::io_error);
  reopen();
  EXPECT_EQ(log().last_index(), 1U);
}

// The first write that does not fit in LMDB's map must fail before it reaches the journal.
// Otherwise the replay after every restart would fail to commit it too.
TEST_F(LogStoreTest, AFullMapIsMetBeforeAWriteIsPromised) {
  for (const std::size_t bytes : {900u, 5'000u, 40'000u}) {
    options_.directory = directory_.path() / std::to_string(bytes);
    options_.log_map_bytes = 1 << 20;
    open();
    Index written = 0;
    Result<void> last;
    while (last) {
      last = write(appends({opaque(written + 1, 1, std::string(bytes, 'x'))}));
      if (last) ++written;
    }
    EXPECT_EQ(last.error().code, Errc::storage_full) << bytes;
    reopen();
    EXPECT_EQ(log().last_index(), written) << bytes;
    close();
  }
}

TEST_F(LogStoreTest, EveryDamagedByteOfARecordIsRefused) {
  const std::string payload = "a payload that is found again in the file";
  ASSERT_TRUE(write(appends({noop(1, 1), opaque(2, 1, payload), noop(3, 1)})));
  close();
  const std::string whole = read_whole(data_file());
  const auto offsets = find_all(whole, payload);
  ASSERT_EQ(offsets.size(), 1U);
  // Corrupt each byte of the stored record before the payload (a 40-byte header and Cap'n Proto's
  // own data), and the first bytes of the payload.
  const std::size_t begin = whole.rfind(std::string{"\x01\x01\0\0", 4}, offsets[0]) - 4;
  ASSERT_LT(offsets[0] - begin, 200U);
  for (std::size_t at = begin; at < offsets[0] + 4; ++at) expect_refused_with_flip_at(whole, at);
  expect_refused_with_flip_at(whole, offsets[0] + payload.size() - 1);
  write_whole(data_file(), whole);
  open();
  EXPECT_EQ(log().last_index(), 3U);
}

TEST_F(LogStoreTest, DamageMetWhileRunningStopsTheProcess) {
  std::vector<Entry> entries;
  const std::string payload = "met while running";
  entries.push_back(opaque(1, 1, payload));
  entries.push_back(noop(2, 1));
  ASSERT_TRUE(write(appends(entries)));
  reopen();  // Reopening empties the cache of entries.
  std::string whole = read_whole(data_file());
  const auto offsets = find_all(whole, payload);
  ASSERT_EQ(offsets.size(), 1U);
  sys::File file = sys::File::open(data_file(), sys::File::Mode::write).value();
  ASSERT_TRUE(file.write_at(offsets[0], "M"));
  EXPECT_THROW(log().entries(1, 2, no_limit), Stopped);
  EXPECT_EQ(log().verify().error().code, Errc::corrupt);
}

// The verification runs in pieces. Between them, the test compacts, truncates and appends to the
// log.
TEST_F(LogStoreTest, VerifyFollowsWhatIsWrittenMeanwhile) {
  options_.scrub_piece_bytes = 1;
  reopen();
  std::vector<Entry> entries;
  for (Index index = 1; index <= 40; ++index) entries.push_back(noop(index, 1));
  ASSERT_TRUE(write(appends(entries)));
  ASSERT_TRUE(log().settle());
  Index pieces = 0;
  const auto verified = log().verify([&] {
    ++pieces;
    if (pieces == 5) {
      EXPECT_EQ(log().compact(20).value(), 21U);
    }
    if (pieces == 15) {
      Persist other = appends({noop(26, 2), noop(27, 2)});
      other.truncate_from = 26;
      EXPECT_TRUE(write(other));
    }
    return true;
  });
  EXPECT_TRUE(verified) << to_string(verified.error());
  EXPECT_GT(pieces, 20U);
}

// Replaying each write in its own LMDB commit would need twenty times the size of the map.
TEST_F(LogStoreTest, AReplayNeedsNoMoreRoomThanTheWritesDid) {
  options_.log_map_bytes = 4 << 20;
  options_.journal_bytes = 4 << 20;
  reopen();
  for (Index index = 1; index <= 2000; ++index) ASSERT_TRUE(write(appends({noop(index, 1)})));
  const auto killed = options_.directory.parent_path() / "killed";
  std::filesystem::copy(options_.directory, killed, std::filesystem::copy_options::recursive);
  close();
  std::filesystem::remove_all(options_.directory);
  std::filesystem::rename(killed, options_.directory);
  open();
  EXPECT_EQ(log().last_index(), 2000U);
}

// Simulates a day of appends while only the last 200 entries are kept. From the third hour on,
// neither the used space nor the file may grow. Freed pages are reused after two more checkpoints.
TEST_F(LogStoreTest, ADayOfEntriesDoesNotGrow) {
  // With a background thread, the end of a checkpoint would depend on the machine's speed.
  options_.background = false;
  reopen();
  constexpr Index kept = 200;
  Index last = 0;
  const auto hour = [&](bool forgets) {
    for (int minute = 0; minute < 60; ++minute) {
      std::vector<Entry> entries(20);
      for (Entry& entry : entries) entry = opaque(++last, 1, std::string(1000, 'x'));
      EXPECT_TRUE(write(appends(entries)));
      if (!forgets || last <= kept) continue;
      EXPECT_EQ(log().compact(last - kept).value(), last - kept + 1);
    }
    EXPECT_TRUE(log().settle());
    return log().usage();
  };
  StoreUsage warm;
  for (int i = 0; i < 3; ++i) warm = hour(true);
  StoreUsage usage;
  for (int i = 3; i < 24; ++i) usage = hour(true);
  EXPECT_LT(usage.used_bytes, warm.used_bytes * 5 / 4);
  EXPECT_LT(usage.file_bytes, warm.file_bytes * 5 / 4);
  for (int i = 0; i < 6; ++i) usage = hour(false);
  EXPECT_GT(usage.file_bytes, warm.file_bytes * 2) << "this test would notice";
}

TEST_F(LogStoreTest, VerifyEndsWhenToldTo) {
  options_.scrub_piece_bytes = 1;
  reopen();
  ASSERT_TRUE(write(appends({noop(1, 1), noop(2, 1), noop(3, 1)})));
  ASSERT_TRUE(log().settle());
  int pieces = 0;
  EXPECT_EQ(log().verify([&pieces] { return ++pieces < 3; }).error().code, Errc::busy);
  EXPECT_EQ(pieces, 3);
}

TEST_F(LogStoreTest, ACutDataFileIsRefusedNotASignal) {
  std::vector<Entry> entries;
  for (Index index = 1; index <= 50; ++index)
    entries.push_back(opaque(index, 1, std::string(5000, 'x')));
  ASSERT_TRUE(write(appends(entries)));
  close();
  const auto size = std::filesystem::file_size(data_file());
  for (const std::uint64_t kept : {size / 2, std::uintmax_t{3 * 4096}, std::uintmax_t{4096},
                                   std::uintmax_t{100}, std::uintmax_t{0}}) {
    std::filesystem::resize_file(data_file(), kept);
    EXPECT_EQ(refused().code, Errc::corrupt) << kept;
  }
}

TEST_F(LogStoreTest, TheTailAndTheDiskTellTheSame) {
  std::vector<Entry> entries;
  for (Index index = 1; index <= 200; ++index)
    entries.push_back(opaque(index, index / 50 + 1, std::string(1 << 20, 'x')));
  for (Index index = 1; index <= 200; index += 20)
    ASSERT_TRUE(write(appends({entries.begin() + static_cast<long>(index) - 1,
                               entries.begin() + static_cast<long>(index) + 19})));
  // The entries far exceed the in-memory cache, so old ones come from disk and recent ones from
  // memory.
  for (const Index low : {Index{1}, Index{100}, Index{165}, Index{195}}) {
    const auto found = log().entries(low, 201, 3 << 20);
    ASSERT_GE(found.size(), 2U);
    for (const Entry& entry : found) EXPECT_TRUE(same(entry, entries[entry.index - 1]));
  }
}

TEST_F(LogStoreTest, OneWriterAndReadersTogether) {
  constexpr Index last = 2000;
  std::atomic<bool> done{false};
  std::thread writer{[this, &done] {
    for (Index index = 1; index <= last; ++index) {
      Persist persist = appends({opaque(index, 1, std::to_string(index))});
      persist.hard_state = HardState{1, NodeId{index}};
      ASSERT_TRUE(write(persist));
      if (index % 100 == 0) {
        ASSERT_TRUE(log().compact(index - 50));
      }
    }
    done = true;
  }};
  std::thread verifier{[this, &done] {
    while (!done) EXPECT_TRUE(log().verify());
  }};
  while (!done) {
    const Index end = log().last_index();
    const Index low = std::max(log().first_index(), end > 30 ? end - 30 : 1);
    if (low > end) continue;
    for (const Entry& entry : log().entries(low, end + 1, no_limit))
      EXPECT_EQ(entry.payload.view(), std::to_string(entry.index));
    (void)log().term(low);
    (void)log().hard_state();
  }
  writer.join();
  verifier.join();
  EXPECT_EQ(log().last_index(), last);
}

}  // namespace
}  // namespace mainstay::store
