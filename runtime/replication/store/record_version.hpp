// Stores the cluster version in the record store's `meta` table, and converts the rows when that
// version changes. This header is private to runtime/replication/store. It uses two rows of `meta`:
//
//   "format"      environment_format + version - 1, for the highest version whose format any row
//                 has. A release that does not support this format does not start.
//   "converting"  Present only while rows are being converted. Its value is
//                 version in force:u32 ∙ previous version:u32 ∙ table:u8 ∙ next key
#pragma once

#include <string>

#include "runtime/record/versions/version.hpp"
#include "runtime/replication/store/record_tables.hpp"
#include "runtime/replication/store/sealed_meta.hpp"

namespace mainstay::store {

struct RecordVersion {
  record::ClusterVersion in_force = 1;
  record::ClusterVersion before = 1;  // Equal to `in_force` unless rows are being converted.
  // The table that is being converted, and the key at which the conversion continues. `records` is
  // converted before `history`. A client may replace a record before the conversion reaches it. The
  // old version then moves to `history` unconverted, and is converted there later.
  Table table = Table::records;
  std::string next_key;

  bool converts() const { return before != in_force; }
  record::ClusterVersion newest() const { return std::max(before, in_force); }
};

inline std::uint32_t format_of(record::ClusterVersion version) {
  return environment_format + version - 1;
}

Result<void> put_version(lmdb::Txn& txn, MDB_dbi meta, const RecordVersion& version);
// Reads the version. Fails with `wrong_version` if a row may have the format of a version above
// `known`. May also fail with `corrupt`.
Result<RecordVersion> get_version(const lmdb::Txn& txn, MDB_dbi meta, record::ClusterVersion known);

// Returns the state in which version `to` is in force, including any conversion that this requires.
// `from` may be in the middle of another conversion.
RecordVersion begin_conversion(const RecordVersion& from, record::ClusterVersion to,
                               record::RecordForms forms);
// Converts the next batch of rows. The batch is small, so that applying one entry stays fast.
// REQUIRES: version.converts().
void convert_some(TableWriter& writer, RecordVersion& version, record::RecordForms forms);

}  // namespace mainstay::store
