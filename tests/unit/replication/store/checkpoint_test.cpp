// Tests power cuts on a simulated disk. An LMDB environment that does not sync its commits must
// reopen at its last checkpoint, regardless of which later writes reached the disk.
#include "runtime/replication/store/checkpoint.hpp"

#include <cerrno>
#include <chrono>
#include <thread>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/harness/sim_disk.hpp"
#include "tests/unit/replication/store/disk_directory.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

constexpr SealedFile::FileId file_id{77, 3};

lmdb::EnvOptions options_in(const std::filesystem::path& directory) {
  lmdb::EnvOptions options;
  options.directory = directory;
  options.map_bytes = 64 << 20;
  return options;
}

// A table of numbered rows. Each commit rewrites many rows, so that LMDB has freed pages to reuse.
class NumberedRows {
 public:
  static constexpr int rows = 300;

  explicit NumberedRows(const std::filesystem::path& directory, bool background = false) {
    auto opened = CheckpointedEnv::open(options_in(directory), file_id, background);
    if (!opened) {
      error = to_string(opened.error());
      return;
    }
    env = std::move(*opened);
  }

  void write(int value) {
    auto txn = lmdb::Txn::begin(env.env(), lmdb::Txn::Kind::write);
    ASSERT_TRUE(txn);
    auto table = txn->open_table("rows", MDB_CREATE);
    ASSERT_TRUE(table);
    for (int row = value % 3; row < rows; row += 3)
      ASSERT_TRUE(txn->put(*table, fmt::format("{:05}", row), fmt::format("{:0200}", value)));
    ASSERT_TRUE(txn->put(*table, "value", std::to_string(value)));
    ASSERT_TRUE(txn->commit());
  }

  // Writes the values 1 to 14, and takes checkpoints after 4 and 9.
  void write_past_two_checkpoints() {
    for (int value = 1; value <= 14; ++value) {
      write(value);
      if (value == 4 || value == 9) {
        ASSERT_TRUE(env.checkpoint(std::to_string(value)));
      }
    }
  }

  // Reads the last value written, checks that every row matches the writes up to it, and returns
  // it.
  int check() {
    auto txn = lmdb::Txn::begin(env.env(), lmdb::Txn::Kind::write);
    auto table = txn->open_table("rows", MDB_CREATE);
    const auto found = txn->get(*table, "value");
    if (!found || !*found) return 0;
    const int value = std::stoi(std::string{**found});
    for (int row = 0; row < rows; ++row) {
      int last = value;  // the newest write that touched this row
      while (last > 0 && last % 3 != row % 3) --last;
      const auto text = txn->get(*table, fmt::format("{:05}", row));
      EXPECT_TRUE(text);
      if (last == 0) {
        EXPECT_FALSE(*text);
      } else {
        EXPECT_TRUE(*text);
        if (*text) {
          EXPECT_EQ(std::stoi(std::string{**text}), last) << "row " << row;
        }
      }
    }
    return value;
  }

  CheckpointedEnv env;
  std::string error;
};

TEST(Checkpoint, OpensAsOfTheLastOneAfterEveryPowerCut) {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    SeededRandom random{seed};
    harness::SimDisk disk{fresh_directory("checkpoint")};
    int checkpointed = 0;
    for (int life = 0; life < 4; ++life) {
      {
        NumberedRows rows{disk.directory()};
        ASSERT_EQ(rows.error, "") << "seed " << seed;
        const int found = rows.check();
        ASSERT_EQ(found, checkpointed) << "seed " << seed << ", life " << life;
        if (found > 0) {
          ASSERT_EQ(rows.env.note(), std::to_string(found));
        }
        int value = found;
        for (std::uint64_t step = random.between(3, 25); step > 0; --step) {
          rows.write(++value);
          if (random.between(0, 5) != 0) continue;
          ASSERT_TRUE(rows.env.checkpoint(std::to_string(value)));
          checkpointed = value;
        }
        if (checkpointed == 0) {
          ASSERT_TRUE(rows.env.checkpoint(std::to_string(value)));
          checkpointed = value;
        }
      }
      disk.power_cut(random);
    }
  }
}

TEST(Checkpoint, APowerCutInTheMiddleOfOneLeavesTheOldOrTheNew) {
  for (std::uint64_t seed = 1; seed <= 80; ++seed) {
    SeededRandom random{seed};
    harness::SimDisk disk{fresh_directory("checkpoint")};
    {
      NumberedRows rows{disk.directory()};
      rows.write_past_two_checkpoints();
      disk.cut_after(random.between(0, 12));
      static_cast<void>(rows.env.checkpoint("14"));
      disk.disarm_cut();
    }
    disk.power_cut(random);
    disk.clear_cut();
    NumberedRows rows{disk.directory()};
    ASSERT_EQ(rows.error, "") << "seed " << seed;
    const int found = rows.check();
    EXPECT_TRUE(found == 9 || found == 14) << "seed " << seed << ": " << found;
    EXPECT_EQ(rows.env.note(), std::to_string(found));
  }
}

TEST(Checkpoint, CommitsGoOnWhileOneIsFlushed) {
  const auto directory = fresh_directory("checkpoint");
  std::filesystem::create_directories(directory);
  {
    NumberedRows rows{directory, true};
    rows.write(1);
    ASSERT_TRUE(rows.env.checkpoint("1"));
    rows.write(2);
    ASSERT_TRUE(rows.env.start("2"));
    for (int value = 3; value <= 50; ++value) rows.write(value);
    ASSERT_TRUE(rows.env.finish());
    EXPECT_EQ(rows.env.note(), "2");
    EXPECT_EQ(rows.check(), 50);
  }
  {
    NumberedRows rows{directory, true};
    EXPECT_EQ(rows.check(), 2) << "what came after the checkpoint is the owner's to replay";
  }
  std::filesystem::remove_all(directory);
}

TEST(Checkpoint, AFailedFlushIsReported) {
  harness::SimDisk disk{fresh_directory("checkpoint")};
  NumberedRows rows{disk.directory()};
  rows.write(1);
  ASSERT_TRUE(rows.env.checkpoint("1"));
  rows.write(2);
  disk.fail_after(0, EIO);
  const auto failed = rows.env.checkpoint("2");
  ASSERT_FALSE(failed);
  EXPECT_EQ(failed.error().code, Errc::io_error);
  EXPECT_EQ(rows.env.note(), "1");
  disk.clear_failure();
}

// Writes that the log acknowledges during a checkpoint go to a journal file that depends on this
// checkpoint. If its sync fails, the very next write must fail and so stop the process. It is not
// enough to fail when the older journal file is about to be reused.
TEST(Checkpoint, TheNextWriteOfTheLogMeetsAFailedFlush) {
  harness::SimDisk disk{fresh_directory("checkpoint")};
  SeededRandom random{1};
  StoreOptions options = test_options(disk.directory());
  options.journal_bytes = 8 << 20;
  const auto node = NodeStore::open(options, random);
  ASSERT_TRUE(node);
  ASSERT_TRUE((*node)->form(test_cluster, members({1, 2, 3})));
  disk.fail_syncs_of("log/data.mdb", EIO);
  consensus::Index last = 0;
  const auto write = [&](std::size_t bytes) {
    const auto persist = appends({opaque(++last, 1, std::string(bytes, 'x'))});
    return (*node)->log().write({&persist});
  };
  // The eighth write switches to the second journal file, which starts the checkpoint's sync. That
  // file has room for all the writes below.
  for (int i = 0; i < 8; ++i) ASSERT_TRUE(write(1 << 20));
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{10};
  Result<void> written;
  for (int i = 0; written && i < 30'000 && std::chrono::steady_clock::now() < deadline; ++i) {
    written = write(1);
    // Pause, so that the loop does not finish before the syncing thread has been scheduled.
    const auto next = std::chrono::steady_clock::now() + std::chrono::milliseconds{1};
    while (std::chrono::steady_clock::now() < next) std::this_thread::yield();
  }
  ASSERT_FALSE(written) << last << " entries";
  EXPECT_EQ(written.error().code, Errc::io_error);
}

// The test makes the checkpoint's sync fail. The first failed write then reveals the entry at which
// each node takes its checkpoint.
TEST(Checkpoint, NodesTakeThoseOfTheSameLogAtDifferentEntries) {
  std::vector<consensus::Index> at;
  for (const NodeId id : {NodeId{1}, NodeId{2}, NodeId{3}}) {
    harness::SimDisk disk{fresh_directory("checkpoint")};
    SeededRandom random{1};
    StoreOptions options = test_options(disk.directory());
    options.node = id;
    options.background = false;
    const auto node = NodeStore::open(options, random);
    ASSERT_TRUE(node);
    ASSERT_TRUE((*node)->form(test_cluster, members({1, 2, 3})));
    disk.fail_syncs_of("log/data.mdb", EIO);
    consensus::Index last = 1;
    for (; last < 100; ++last) {
      const auto persist = appends({opaque(last, 1, std::string(4096, 'x'))});
      if (!(*node)->log().write({&persist})) break;
    }
    at.push_back(last);
  }
  EXPECT_LT(at[0], 100U);
  EXPECT_GT(at[0], at[1] + 10);
  EXPECT_GT(at[1], at[2] + 10);
}

// The sync of a checkpoint fails, and the process stops. After a restart, the unsynced checkpoint
// is still readable from the page cache. It must be written again, so that it survives a later
// power cut.
TEST(Checkpoint, WhatAFailedFlushLeftIsWrittenAgain) {
  for (std::uint64_t seed = 1; seed <= 160; ++seed) {
    SeededRandom random{seed};
    harness::SimDisk disk{fresh_directory("checkpoint")};
    {
      NumberedRows rows{disk.directory()};
      rows.write_past_two_checkpoints();
      disk.fail_after(seed % 4, EIO);  // With 2, the sync of the checkpoint's slot fails.
      static_cast<void>(rows.env.checkpoint("14"));
    }
    disk.clear_failure();
    int begun = 0;
    {
      NumberedRows rows{disk.directory()};
      ASSERT_EQ(rows.error, "") << "seed " << seed;
      begun = rows.check();
      for (int value = begun + 1; value <= begun + 10; ++value) rows.write(value);
      disk.cut_after(random.between(0, 3));
      static_cast<void>(rows.env.checkpoint(std::to_string(begun + 10)));
      disk.disarm_cut();
    }
    disk.power_cut(random);
    disk.clear_cut();
    NumberedRows rows{disk.directory()};
    ASSERT_EQ(rows.error, "") << "seed " << seed;
    const int found = rows.check();
    EXPECT_TRUE(found == begun || found == begun + 10)
        << "seed " << seed << ": " << found << " instead of " << begun;
  }
}

// The checkpoint file has two slots. Falling back to the older slot after corruption is unsafe,
// because its pages may have been reused since the newer checkpoint.
TEST(Checkpoint, AnyDamageIsRefused) {
  const auto directory = fresh_directory("checkpoint");
  std::filesystem::create_directories(directory);
  {
    NumberedRows rows{directory};
    for (int value = 1; value <= 2; ++value) {
      rows.write(value);
      ASSERT_TRUE(rows.env.checkpoint(std::to_string(value)));
    }
  }
  const std::filesystem::path path = directory / "checkpoint";
  const std::string whole = sys::File::open(path, sys::File::Mode::read)
                                ->read_at(0, std::filesystem::file_size(path))
                                .value();
  const auto put = [&path](const std::string& bytes) {
    ASSERT_TRUE(sys::write_file_durably(path, bytes));
  };
  constexpr std::size_t slot = checkpoint_slot_sectors * SealedFile::sector_bytes;
  for (const std::size_t at : {std::size_t{30}, std::size_t{5000}, slot + 30, slot + 5000}) {
    std::string damaged = whole;
    damaged[at] = static_cast<char>(damaged[at] ^ 1);
    put(damaged);
    const NumberedRows refused{directory};
    EXPECT_NE(refused.error.find("does not match its checksum"), std::string::npos)
        << at << ": " << refused.error;
  }
  for (const std::string& bytes : {whole.substr(0, whole.size() / 2), std::string{}, whole + "x"}) {
    put(bytes);
    EXPECT_NE(NumberedRows{directory}.error, "") << bytes.size();
  }
  put(whole);
  EXPECT_EQ(NumberedRows{directory}.check(), 2);
  EXPECT_FALSE(CheckpointedEnv::open(options_in(directory), {78, 3}, false)) << "another node's";
  std::filesystem::remove_all(directory);
}

// A power cut can leave the newer slot partly written, with a mix of new and old sectors.
TEST(Checkpoint, ATornSlotFallsBackToTheOlderOne) {
  const auto directory = fresh_directory("checkpoint");
  std::filesystem::create_directories(directory);
  const std::filesystem::path path = directory / "checkpoint";
  const auto bytes_now = [&path] {
    return sys::File::open(path, sys::File::Mode::read)
        ->read_at(0, std::filesystem::file_size(path))
        .value();
  };
  std::string before;
  {
    NumberedRows rows{directory};
    rows.write(1);
    ASSERT_TRUE(rows.env.checkpoint("1"));
    before = bytes_now();
    rows.write(2);
    ASSERT_TRUE(rows.env.checkpoint("2"));
  }
  std::string torn = bytes_now();
  constexpr std::size_t second = checkpoint_slot_sectors * SealedFile::sector_bytes;
  std::size_t last = torn.size() - 512;  // the last sector that the checkpoint changed
  while (torn.compare(last, 512, before, last, 512) == 0) last -= 512;
  ASSERT_GT(last, second);
  torn.replace(last, 512, before, last, 512);
  ASSERT_TRUE(sys::write_file_durably(path, torn));
  NumberedRows rows{directory};
  EXPECT_EQ(rows.error, "");
  EXPECT_EQ(rows.env.note(), "1");
  EXPECT_EQ(rows.check(), 1);
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace mainstay::store
