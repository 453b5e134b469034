// The rows of a running node at one moment, for a backup (frozen_rows.hpp). One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "runtime/store/go_on.hpp"
#include "runtime/store/row_export.hpp"

namespace mainstay::store {

// get() and read() fail with busy if a snapshot is to be installed, the node stops or `go_on` says
// no. They fail with storage_full if the rows that change meanwhile do not fit on the disk.
class LiveRows {
 public:
  // Loads the data file into the page cache if it fits, so that read() takes less time.
  static void prefetch(NodeStore& node, const GoOn& go_on);

  // As of the last applied entry. `node` must outlive the result. Errors: conflict: nothing is
  // applied yet; busy: try again later.
  static Result<std::unique_ptr<LiveRows>> open(NodeStore& node, GoOn go_on);
  ~LiveRows();
  LiveRows(const LiveRows&) = delete;
  LiveRows& operator=(const LiveRows&) = delete;

  const record::Counters& counters() const;
  const consensus::Membership& membership() const;
  std::uint32_t data_format() const;
  Result<std::uint64_t> count(std::uint8_t table) const;

  // The value stays valid until the next call.
  Result<std::optional<std::string_view>> get(std::uint8_t table, std::string_view key);
  // As RowExport::read(). No call of get() or read() may follow.
  Result<void> read(const std::function<Result<void>(const StoredRow&)>& take);

 private:
  struct Impl;
  explicit LiveRows(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
