// Both ends of a snapshot transfer that streams the record store's rows instead of a file
// (docs/formats/snapshot.md). It uses the messages of a file transfer, with an ID that no file has.
// The caller sends the messages and supplies the time. The classes are not thread-safe.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/replication/replica/chunk_window.hpp"
#include "runtime/replication/store/row_stream.hpp"

namespace mainstay::replica {

// Returns the response that rejects a request.
wire::SnapshotChunk refusal_of(const wire::SnapshotRequest& request);

// Serves this node's rows to the members that ask for them.
class RowServer {
 public:
  // A stream is closed when its receiver has sent no request for the duration `patience`.
  RowServer(store::NodeStore& store, Millis patience) : store_{store}, patience_{patience} {}

  // Returns the chunk for a request, or nullopt if the request needs no response. A request for
  // offset 0 opens a stream.
  std::optional<wire::SnapshotChunk> answer(NodeId to, const wire::SnapshotRequest& request,
                                            MonotonicTime now);
  bool is_idle() const { return streams_.empty(); }
  // Returns whether this node's rows were found to be corrupted since the last call.
  bool take_doubt() { return std::exchange(doubted_, false); }

  // Closes the streams that have timed out.
  void expire(MonotonicTime now);
  void close(NodeId receiver);
  void close_all() { streams_.clear(); }

 private:
  struct Stream {
    std::unique_ptr<store::RowSender> rows;
    std::size_t chunk_bytes = 0;
    std::deque<Bytes> recent;  // The last chunks that were read, in case one is lost.
    std::uint64_t chunks_read = 0;
    MonotonicTime asked_at;
  };
  // The receiver and the ID in its requests.
  using Key = std::pair<NodeId, std::string>;

  Result<void> open(const Key& key, std::size_t chunk_bytes);
  static Result<Bytes> read(Stream& stream, std::uint64_t offset);
  wire::SnapshotChunk refuse(const Key& key, const wire::SnapshotRequest& request,
                             const Error& why);

  store::NodeStore& store_;
  const Millis patience_;
  std::map<Key, Stream> streams_;
  bool doubted_ = false;
};

// Fetches the rows that a leader has offered, and stages them. A broken transfer is not resumed.
class RowFetch {
 public:
  RowFetch(store::RecordStore& records, consensus::SnapshotMeta offer, NodeId source,
           MonotonicTime now, const ChunkWindowOptions& options);

  NodeId source() const { return window_.source(); }
  std::vector<wire::SnapshotRequest> requests() { return window_.requests(); }
  // Must be called at regular intervals. Refills the rate limit, and repeats unanswered requests.
  // Returns false if the transfer has made no progress for too long.
  bool wake(MonotonicTime now) { return window_.wake(now); }
  // Stages a received chunk, and returns the number of bytes used. An error ends the transfer.
  // Errors: unavailable (the source rejected the request), and those of
  // store::RowReceiver::write().
  Result<std::size_t> take(NodeId from, const wire::SnapshotChunk& chunk, MonotonicTime now);

  bool complete() const { return rows_.complete(); }
  // Returns the leader's offer. Once complete() is true, it describes the received state instead,
  // but keeps the offer's ID.
  const consensus::SnapshotMeta& snapshot() const { return snapshot_; }
  // Returns the final request, which lets the source close its stream. It also reports whether the
  // source's rows were corrupted.
  wire::SnapshotRequest farewell() const;

 private:
  consensus::SnapshotMeta snapshot_;
  ChunkWindow window_;
  store::RowReceiver rows_;
  bool corrupted_ = false;
};

}  // namespace mainstay::replica
