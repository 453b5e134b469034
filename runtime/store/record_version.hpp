// The version of the cluster as the records hold it, in the table `meta`, and how far the rows
// follow it. Private to runtime/store.
//
//   "format"      environment_format for version 1, and one more for each later one: the newest
//                 that any row has the form of. An older release refuses to start with it.
//   "converting"  while rows are given another form: the version in force u32 ∙ the one before u32
//                 ∙ table u8 ∙ the next key
#pragma once

#include <string>

#include "runtime/record/versions/version.hpp"
#include "runtime/store/record_tables.hpp"
#include "runtime/store/sealed_meta.hpp"

namespace mainstay::store {

struct RecordVersion {
  record::ClusterVersion in_force = 1;
  record::ClusterVersion before = 1;  // the same, unless rows are being converted
  Table table = Table::records;       // then the history: a record goes there as it is
  std::string next_key;

  bool converts() const { return before != in_force; }
  record::ClusterVersion newest() const { return std::max(before, in_force); }
};

inline std::uint32_t format_of(record::ClusterVersion version) {
  return environment_format + version - 1;
}

Result<void> put_version(lmdb::Txn& txn, MDB_dbi meta, const RecordVersion& version);
// Errors: wrong_version, when a row may have the form of a later one than `known`; corrupt.
Result<RecordVersion> get_version(const lmdb::Txn& txn, MDB_dbi meta, record::ClusterVersion known);

// With `to` in force, and what has to be done for it; also where rows are half converted.
RecordVersion begin_conversion(const RecordVersion& from, record::ClusterVersion to,
                               record::RecordForms forms);
// Converts the next rows: so many that one entry stays short. REQUIRES: version.converts().
void convert_some(TableWriter& writer, RecordVersion& version, record::RecordForms forms);

}  // namespace mainstay::store
