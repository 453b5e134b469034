// Gives a backup a consistent view of a running node's rows, as of one applied log entry. The view
// is built on FrozenRows (frozen_rows.hpp). Only one thread may use it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "runtime/replication/store/go_on.hpp"
#include "runtime/replication/store/row_export.hpp"

namespace mainstay::store {

// get() and read() fail with `busy` if a snapshot is about to be installed, if the node stops, or
// if `go_on` returns false. The old values of rows that change during the backup are saved on disk.
// If they do not fit, both functions fail with `storage_full`.
class LiveRows {
 public:
  // Loads the data file into the page cache if it fits, so that read() takes less time.
  static void prefetch(NodeStore& node, const GoOn& go_on);

  // Opens a view of the rows as of the last applied entry. `node` must outlive the result. Fails
  // with `conflict` if no entry has been applied yet, and with `busy` if the caller should retry
  // later.
  static Result<std::unique_ptr<LiveRows>> open(NodeStore& node, GoOn go_on);
  ~LiveRows();
  LiveRows(const LiveRows&) = delete;
  LiveRows& operator=(const LiveRows&) = delete;

  const record::Counters& counters() const;
  const consensus::Membership& membership() const;
  std::uint32_t data_format() const;
  Result<std::uint64_t> count(std::uint8_t table) const;

  // Returns the value of a row, if the row exists. The value stays valid until the next call.
  Result<std::optional<std::string_view>> get(std::uint8_t table, std::string_view key);
  // Passes every row to `take`, table by table and in key order. Fails with `corrupt` if the rows
  // do not match the stored state hash. Neither get() nor read() may be called afterwards.
  Result<void> read(const std::function<Result<void>(const StoredRow&)>& take);

 private:
  struct Impl;
  explicit LiveRows(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
