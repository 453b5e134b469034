// Exports every row of a stopped node's records, for a backup. Only one thread may use a RowExport.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string_view>

#include "runtime/replication/store/node_store.hpp"

namespace mainstay::store {

// A row in its stored encoding, which docs/formats/records.md describes.
struct StoredRow {
  std::uint8_t table = 0;  // The numeric value of a store::Table.
  std::string_view key;
  std::string_view value;
};

// The oldest format of keys and values that this release supports.
inline constexpr std::uint32_t oldest_data_format = 2;
std::uint32_t data_format();  // Returns the newest supported format.

// Returns the row's contribution to the state hash, or zero if its table is not hashed. Fails with
// `corrupt`, or with `wrong_version` if this release does not support the table or the row's
// format.
Result<Hash128> hash_of(const StoredRow& row);

class RowExport {
 public:
  // Opens the data directory of a stopped node. It changes the directory only in the ways that
  // starting the node would. Log entries that the records do not include yet are applied in a
  // transaction that is never committed.
  //
  // Fails with `not_found` if the path is not a node's data directory. Fails with `conflict` if the
  // directory is in use, has no usable records, or is partly converted to another cluster version.
  // May also fail with `corrupt`, `wrong_version` or `io_error`.
  static Result<std::unique_ptr<RowExport>> open(const std::filesystem::path& directory);
  ~RowExport();
  RowExport(const RowExport&) = delete;
  RowExport& operator=(const RowExport&) = delete;

  const Identity& identity() const;
  // Returns the counters as of the last entry in the node's log. That entry counts as committed,
  // because no other node is left to contradict it.
  const record::Counters& counters() const;
  const consensus::Membership& membership() const;
  // Returns the records as of counters(). REQUIRES: this object was made by open().
  const record::StateReader& stopped_state() const;
  std::uint32_t data_format() const;
  std::uint64_t rows() const;  // Returns the number of rows in all tables.

  // Passes every row to `take`, table by table and in key order. A row is valid only during that
  // call. Returns any error of `take`. Fails with `corrupt` if a row is corrupted or if the rows do
  // not match the state hash.
  Result<void> read(const std::function<Result<void>(const StoredRow&)>& take) const;

 private:
  struct Impl;
  explicit RowExport(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
