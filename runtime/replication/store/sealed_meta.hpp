// The `meta` table of an LMDB environment. It stores the format version, the owner and a few other
// single rows. Every value has a checksum, which seal() adds and unseal() verifies. This header is
// private to runtime/replication/store.
//
//   key         body
//   "format"    the environment's format version, u32 (for the records, see record_version.hpp)
//   "identity"  cluster (2×u64), group u64, node u64, incarnation u64
//   other keys  see log_open.cpp and record_store.cpp
//
//   value := crc32c:u32 ∙ version:u16 = 1 ∙ zero:u16 ∙ body
//
// The checksum covers the key and then the rest of the value. Numbers are little-endian.
#pragma once

#include "runtime/base/ids.hpp"
#include "runtime/replication/store/lmdb.hpp"

namespace mainstay::store {

inline constexpr std::uint32_t environment_format = 2;

// Identifies the owner of an environment's data. The cluster id is zero until the cluster is
// formed.
struct Ownership {
  ClusterId cluster;
  GroupId group = first_group;
  NodeId node;
  Incarnation incarnation;

  bool operator==(const Ownership&) const = default;
};

// Returns the value to store for `body`, which is the body with its checksum and version.
std::string seal(std::string_view key, std::string_view body);
// Verifies the value's checksum and returns its body. Fails with `corrupt` or `wrong_version`.
Result<std::string_view> unseal(std::string_view key, std::string_view value);

Result<void> put_meta(lmdb::Txn& txn, MDB_dbi meta, std::string_view key, std::string_view body);
// Returns the row's body. Fails with `corrupt` if the row is missing or corrupted.
Result<std::string_view> get_meta(const lmdb::Txn& txn, MDB_dbi meta, std::string_view key);

Result<void> put_format(lmdb::Txn& txn, MDB_dbi meta, std::uint32_t format = environment_format);
// Returns the format version. Fails with `wrong_version` if it is below environment_format or above
// `newest`, and the message then gives the remedy. May also fail with `corrupt`.
Result<std::uint32_t> get_format(const lmdb::Txn& txn, MDB_dbi meta,
                                 std::uint32_t newest = environment_format);

Result<void> put_ownership(lmdb::Txn& txn, MDB_dbi meta, const Ownership& ownership);
Result<Ownership> get_ownership(const lmdb::Txn& txn, MDB_dbi meta);
// Fails with `wrong_cluster` if the owners differ. The message names the field that differs.
Result<void> check_ownership(const Ownership& found, const Ownership& expected,
                             const std::filesystem::path& where);

}  // namespace mainstay::store
