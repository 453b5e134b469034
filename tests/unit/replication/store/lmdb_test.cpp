#include "runtime/replication/store/lmdb.hpp"

#include <cerrno>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/sys/file.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store::lmdb {
namespace {

using testing::HasSubstr;
using testing::Not;

// LMDB reports a short write during a commit as EIO, even if the cause is a full disk.
TEST(LmdbErrors, TellAFullDiskFromABrokenOne) {
  const TemporaryDirectory with_room;
  const std::filesystem::path without_a_byte{"/proc"};
  const Error full = error_of(EIO, "commit", without_a_byte);
  EXPECT_THAT(full.message, HasSubstr("the disk is full: free some space on it"));
  EXPECT_EQ(full.code, Errc::io_error) << "what was written is not certain all the same";
  EXPECT_THAT(error_of(ENOSPC, "commit", with_room.path()).message,
              HasSubstr("free some space on it"));
  EXPECT_THAT(error_of(EIO, "commit", with_room.path()).message, Not(HasSubstr("full")));
  EXPECT_THAT(error_of(MDB_CORRUPTED, "commit", without_a_byte).message, Not(HasSubstr("full")));
}

// After a failed write, LMDB returns MDB_PANIC. This indicates a disk error, not corrupted data.
TEST(LmdbErrors, AnEarlierFailedWriteIsNoDamage) {
  EXPECT_EQ(error_of(MDB_PANIC, "commit", "/proc").code, Errc::io_error);
  EXPECT_EQ(error_of(MDB_CORRUPTED, "commit", "/proc").code, Errc::corrupt);
}

TEST(LmdbErrors, AMapThatExceedsTheAddressSpaceNamesItsSetting) {
  const TemporaryDirectory directory;
  const auto env = Env::open({.directory = directory.path(), .map_bytes = 1ULL << 60});
  ASSERT_FALSE(env);
  EXPECT_THAT(env.error().message, HasSubstr("lower storage.record_map_max"));
}

TEST(LmdbEnv, FindsItsMapping) {
  const TemporaryDirectory directory;
  const Env env = *Env::open({.directory = directory.path(), .map_bytes = 16 << 20});
  EXPECT_FALSE(env.mapping()) << "it has no table yet";
  Txn txn = *Txn::begin(env, Txn::Kind::write);
  ASSERT_TRUE(txn.put(*txn.open_table("table", MDB_CREATE), "key", std::string(100'000, 'v')));
  ASSERT_TRUE(txn.commit());

  const auto mapping = env.mapping();
  ASSERT_TRUE(mapping);
  EXPECT_EQ(mapping->size(), 16U << 20);
  const std::string file = *sys::read_file(directory.path() / "data.mdb", mapping->size());
  EXPECT_TRUE(std::string_view(mapping->data(), file.size()) == file);
}

}  // namespace
}  // namespace mainstay::store::lmdb
