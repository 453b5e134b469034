// Flow control for downloading one snapshot file in chunks. It keeps a few requests in flight,
// accepts chunks in order and limits the rate. After a lost message, it resumes from the bytes
// already staged on disk. It gives up after a long time without progress. It does no I/O, so the
// caller stages the chunks and sends the requests.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time.hpp"
#include "runtime/replication/consensus/types.hpp"
#include "runtime/replication/wire/frame.hpp"

namespace mainstay::replica {

struct ChunkWindowOptions {
  std::size_t chunk_bytes = limits::snapshot_chunk_bytes;
  std::size_t in_flight_max = limits::snapshot_chunks_in_flight_max;
  Millis silence{1000};    // After this long without a chunk, the requests are repeated.
  Millis give_up{15'000};  // The download fails after this long without progress.
  // The rate limit, as the average number of bytes requested between two calls of wake().
  std::uint64_t bytes_per_wake = 1024 * limits::mib;
};

class ChunkWindow {
 public:
  ChunkWindow(consensus::SnapshotMeta snapshot, NodeId source, std::uint64_t staged,
              MonotonicTime now, const ChunkWindowOptions& options = {})
      : options_{options},
        snapshot_{std::move(snapshot)},
        source_{source},
        staged_{staged},
        asked_{staged},
        heard_{now},
        progressed_{now} {}

  const consensus::SnapshotMeta& snapshot() const { return snapshot_; }
  NodeId source() const { return source_; }
  bool complete() const { return staged_ >= snapshot_.bytes; }

  // Returns the requests to send to the source next.
  std::vector<wire::SnapshotRequest> requests() {
    std::vector<wire::SnapshotRequest> wanted;
    while (asked_ < snapshot_.bytes &&
           asked_ - staged_ < options_.in_flight_max * options_.chunk_bytes && allowed_ > 0) {
      wanted.push_back({snapshot_.id, asked_, static_cast<std::uint32_t>(options_.chunk_bytes)});
      asked_ += options_.chunk_bytes;
      allowed_ -= static_cast<std::int64_t>(options_.chunk_bytes);
    }
    return wanted;
  }

  // Returns whether this is the next chunk to stage.
  bool expects(NodeId from, const wire::SnapshotChunk& chunk) const {
    return from == source_ && chunk.id == snapshot_.id && chunk.offset == staged_ &&
           !chunk.data.empty();
  }
  // Records that the caller has written the expected chunk, of size `bytes`, to disk.
  void staged(std::size_t bytes, MonotonicTime now) {
    staged_ += bytes;
    // Normally, only the last chunk is short. After any other short chunk, request again from its
    // end.
    if (!complete() && staged_ % options_.chunk_bytes != 0) asked_ = staged_;
    heard_ = progressed_ = now;
  }

  // Must be called at regular intervals. Refills the rate limit, and restarts the requests after a
  // silence. Returns false if the download should be abandoned.
  bool wake(MonotonicTime now) {
    const auto more = static_cast<std::int64_t>(options_.bytes_per_wake);
    allowed_ = std::min(allowed_ + more, more);
    if (now - progressed_ >= options_.give_up) return false;
    if (now - heard_ >= options_.silence) {
      asked_ = staged_;
      heard_ = now;
    }
    return true;
  }

 private:
  ChunkWindowOptions options_;
  consensus::SnapshotMeta snapshot_;
  NodeId source_;
  // The offsets up to which the file has been staged and requested.
  std::uint64_t staged_;
  std::uint64_t asked_;
  // The bytes that the rate limit still allows before the next wake(). It can be negative.
  std::int64_t allowed_ = static_cast<std::int64_t>(options_.bytes_per_wake);
  // The time of the last chunk or repeated request, and the time of the last chunk.
  MonotonicTime heard_;
  MonotonicTime progressed_;
};

}  // namespace mainstay::replica
