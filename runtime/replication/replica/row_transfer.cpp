// The source reads its rows as one sequential stream of bytes, and cuts it into chunks of equal
// size. The receiver requests a few chunks ahead by their offsets. A stream cannot be rewound, so
// the source keeps as many recent chunks as can be in flight, in order to answer a repeated
// request.
#include "runtime/replication/replica/row_transfer.hpp"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"

namespace mainstay::replica {

namespace {

constexpr std::size_t row_streams_max = 16;
constexpr std::size_t chunks_kept = limits::snapshot_chunks_in_flight_max;
// The receiver's final request (the farewell) asks for 0 bytes. Its offset is one of these values,
// and tells the source whether the received rows were corrupted.
constexpr std::uint64_t farewell_plain = 0, farewell_corrupted = 1;

// Describes the stream for ChunkWindow. Its size is unknown, and its ID is unique to this attempt.
consensus::SnapshotMeta stream_for(const consensus::SnapshotMeta& offer, MonotonicTime now) {
  consensus::SnapshotMeta stream;
  stream.id = fmt::format("{}-{:x}", offer.id, now.time_since_epoch().count());
  stream.bytes = std::numeric_limits<std::uint64_t>::max();
  return stream;
}

}  // namespace

wire::SnapshotChunk refusal_of(const wire::SnapshotRequest& request) {
  return {request.id, request.offset, 0, {}, true};
}

// --- the source ---

std::optional<wire::SnapshotChunk> RowServer::answer(NodeId to,
                                                     const wire::SnapshotRequest& request,
                                                     MonotonicTime now) {
  const Key key{to, request.id};
  if (request.bytes_max == 0) {
    if (streams_.erase(key) != 0 && request.offset == farewell_corrupted) doubted_ = true;
    return std::nullopt;
  }
  const std::size_t bytes = std::min<std::size_t>(request.bytes_max, limits::snapshot_chunk_bytes);
  if (!streams_.contains(key)) {
    // There is no stream for this request. An offset beyond the first chunks means that the stream
    // was closed during the transfer, and it cannot be resumed.
    if (request.offset >= chunks_kept * bytes) return refusal_of(request);
    // This is one of the first requests, but the request for offset 0 was lost. It will be
    // repeated.
    if (request.offset != 0) return std::nullopt;
    if (const auto opened = open(key, bytes); !opened) return refuse(key, request, opened.error());
  }
  Stream& stream = streams_.at(key);
  stream.asked_at = now;
  Result<Bytes> data = read(stream, request.offset);
  if (!data) return refuse(key, request, data.error());
  if (data->empty()) return std::nullopt;
  return wire::SnapshotChunk{request.id, request.offset, crc32c(data->view()), *std::move(data)};
}

Result<void> RowServer::open(const Key& key, std::size_t chunk_bytes) {
  if (streams_.size() >= row_streams_max)
    return fail(Errc::busy, "too many transfers are in progress");
  Stream stream;
  TRY_ASSIGN(stream.rows, store::RowSender::open(store_));
  stream.chunk_bytes = chunk_bytes;
  streams_.emplace(key, std::move(stream));
  log_info("snapshots", "streaming this node's records to node {}", key.first.value);
  return {};
}

// Returns the chunk at `offset`. It is empty if the offset is past the end or outside the
// receiver's window.
Result<Bytes> RowServer::read(Stream& stream, std::uint64_t offset) {
  const std::uint64_t number = offset / stream.chunk_bytes;
  if (offset % stream.chunk_bytes != 0 || number >= stream.chunks_read + chunks_kept)
    return Bytes{};
  for (; stream.chunks_read <= number; ++stream.chunks_read) {
    TRY_ASSIGN(std::string chunk, stream.rows->read(stream.chunk_bytes));
    stream.recent.emplace_back(std::move(chunk));
    if (stream.recent.size() > chunks_kept) stream.recent.pop_front();
  }
  // The chunk that was read last has the age 1.
  const std::uint64_t age = stream.chunks_read - number;
  return age > stream.recent.size() ? Bytes{} : stream.recent[stream.recent.size() - age];
}

wire::SnapshotChunk RowServer::refuse(const Key& key, const wire::SnapshotRequest& request,
                                      const Error& why) {
  log_warn("snapshots", "cannot stream this node's records to node {}: {}", key.first.value,
           why.message);
  if (why.code == Errc::corrupt) doubted_ = true;
  streams_.erase(key);
  return refusal_of(request);
}

void RowServer::expire(MonotonicTime now) {
  std::erase_if(streams_,
                [this, now](const auto& one) { return now - one.second.asked_at > patience_; });
}

void RowServer::close(NodeId receiver) {
  std::erase_if(streams_, [receiver](const auto& one) { return one.first.first == receiver; });
}

// --- the receiver ---

RowFetch::RowFetch(store::RecordStore& records, consensus::SnapshotMeta offer, NodeId source,
                   MonotonicTime now, const ChunkWindowOptions& options)
    : snapshot_{std::move(offer)},
      window_{stream_for(snapshot_, now), source, 0, now, options},
      rows_{records, snapshot_.index} {}

Result<std::size_t> RowFetch::take(NodeId from, const wire::SnapshotChunk& chunk,
                                   MonotonicTime now) {
  if (chunk.refused && from == source() && chunk.id == window_.snapshot().id)
    return fail(Errc::unavailable, "that node cannot send its records at the moment");
  if (!window_.expects(from, chunk) || crc32c(chunk.data.view()) != chunk.crc32c)
    return std::size_t{0};
  if (auto written = rows_.write(chunk.data.view()); !written) {
    corrupted_ = written.error().code == Errc::corrupt;
    return Failure{std::move(written).error()};
  }
  window_.staged(chunk.data.size(), now);
  if (complete()) {
    snapshot_.index = rows_.snapshot().index;
    if (!MUTANT(rows_keep_offered_term)) snapshot_.term = rows_.snapshot().term;
    snapshot_.membership = rows_.snapshot().membership;
  }
  return chunk.data.size();
}

wire::SnapshotRequest RowFetch::farewell() const {
  return {window_.snapshot().id, corrupted_ ? farewell_corrupted : farewell_plain, 0};
}

}  // namespace mainstay::replica
