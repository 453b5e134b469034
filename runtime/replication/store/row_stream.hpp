// Transfers a snapshot as a stream of rows. RowSender reads the rows from one node's records, and
// RowReceiver writes them directly into the staged records of another node.
// docs/formats/snapshot.md describes the format. Each object is used by one thread, and must be
// destroyed before its store.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "runtime/replication/store/node_store.hpp"

namespace mainstay::store {

class RowSender {
 public:
  // Starts a stream of the state that is currently applied. Fails with `conflict` if the node has
  // no state to send yet. May also fail with `busy` or `corrupt`.
  static Result<std::unique_ptr<RowSender>> open(NodeStore& node);
  ~RowSender();
  RowSender(const RowSender&) = delete;
  RowSender& operator=(const RowSender&) = delete;

  // Returns the next `bytes` bytes, or fewer at the end of the stream. Passes on any error of
  // FrozenRows.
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
  // Removes the received data, unless the stream is complete.
  ~RowReceiver();
  RowReceiver(const RowReceiver&) = delete;
  RowReceiver& operator=(const RowReceiver&) = delete;

  // Consumes the next bytes of the stream. After an error, only the destructor may be called. Fails
  // with `conflict` if the state is older than `index_min`. May also fail with `corrupt`,
  // `storage_full`, `wrong_cluster`, `wrong_version` or `io_error`.
  Result<void> write(std::string_view bytes);
  // Returns true once all rows are verified and durable, so that RecordStore::install() can switch
  // to them.
  bool complete() const;
  // Returns the index, term and membership of the received state. REQUIRES: complete().
  const consensus::SnapshotMeta& snapshot() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
