// A snapshot as a stream of rows: read from one node's records, and written straight into
// the staged records of another. The format is in docs/formats/snapshot.md. Each object is used by
// one thread, and must be destroyed before its store.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "runtime/store/node_store.hpp"

namespace mainstay::store {

class RowSender {
 public:
  // Sends everything that is applied now. Errors: busy; conflict: the node has nothing to send yet;
  // corrupt.
  static Result<std::unique_ptr<RowSender>> open(NodeStore& node);
  ~RowSender();
  RowSender(const RowSender&) = delete;
  RowSender& operator=(const RowSender&) = delete;

  // The next `bytes` bytes, or fewer at the end. Errors: those of FrozenRows.
  Result<std::string> read(std::size_t bytes);

 private:
  struct Impl;
  explicit RowSender(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

class RowReceiver {
 public:
  // A state older than `index_min` is rejected. Nothing else may be staged while this object lives.
  RowReceiver(RecordStore& records, consensus::Index index_min);
  // Removes what it wrote, unless the stream is complete.
  ~RowReceiver();
  RowReceiver(const RowReceiver&) = delete;
  RowReceiver& operator=(const RowReceiver&) = delete;

  // Takes the next bytes of the stream. After an error only the destructor may follow. Errors:
  // corrupt; conflict: the state is too old; storage_full; wrong_cluster; wrong_version; io_error.
  Result<void> write(std::string_view bytes);
  // The rows are verified and durable, and RecordStore::install() can switch to them.
  bool complete() const;
  // The index, term and membership of the state. REQUIRES: complete().
  const consensus::SnapshotMeta& snapshot() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
