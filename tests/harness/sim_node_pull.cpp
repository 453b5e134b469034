// The part of SimNode that fetches snapshots from other nodes and serves its own, as the snapshots
// actor does in the daemon.
#include "runtime/replication/consensus/row_offer.hpp"
#include "tests/harness/sim_node.hpp"

namespace mainstay::harness {

using consensus::SnapshotMeta;

void SimNode::pull(const SnapshotMeta& snapshot, NodeId source) {
  replica::ChunkWindowOptions options;
  options.chunk_bytes = settings_.chunk_bytes;
  options.silence = Millis{300};
  options.give_up = Millis{1'000};
  rows_.reset();
  window_.reset();
  if (consensus::is_row_stream(snapshot.id))
    rows_.emplace(store_->records(), snapshot, source, now(), options);
  else
    window_.emplace(snapshot, source, store_->records().staged_bytes(snapshot.id), now(), options);
  world_.trace.print(id_.value, "pulls snapshot {} from n{}{}", snapshot.index, source.value,
                     !rows_                      ? ""
                     : source == core().leader() ? " as rows"
                                                 : " as a follower's rows");
  if (on_receiving_) on_receiving_(*this);
  after(0, [this] { fetch(); });
}

void SimNode::end_transfers() {
  rows_.reset();
  row_server_.reset();
}

void SimNode::fetch() {
  if (rows_)
    for (wire::SnapshotRequest& request : rows_->requests())
      world_.network.send(id_, rows_->source(), std::move(request));
  if (!window_) return;
  if (window_->complete()) {
    const Result<void> finished = store_->records().finish_staging(window_->snapshot());
    const Errc why = finished ? Errc::internal : finished.error().code;
    if (why == Errc::io_error || why == Errc::wrong_version) demand(finished, "finish staging");
    if (!disk_.cut_happened()) fetched(finished.has_value());
    return;
  }
  for (wire::SnapshotRequest& request : window_->requests())
    world_.network.send(id_, window_->source(), std::move(request));
}

void SimNode::give_rows(NodeId to, const wire::SnapshotRequest& request) {
  if (is_altered(applied_) || differs() || quarantined_ || core().conflict()) {
    row_server_->close_all();
    return world_.network.send(id_, to, replica::refusal_of(request));
  }
  if (request.offset == 0 && !flush_records()) return;
  if (auto chunk = row_server_->answer(to, request, now()))
    world_.network.send(id_, to, *std::move(chunk));
}

void SimNode::on_rows(NodeId from, const wire::SnapshotChunk& chunk) {
  const Result<std::size_t> taken = rows_->take(from, chunk, now());
  if (disk_.cut_happened()) return;
  if (taken) return rows_->complete() ? fetched(true) : fetch();
  const Errc why = taken.error().code;
  if (why == Errc::io_error || why == Errc::wrong_version || disk_.failure_happened())
    throw NodeStopped{taken.error()};
  world_.trace.print(id_.value, "{}", taken.error().message);
  fetched(false);
}

void SimNode::give_chunk(NodeId to, const wire::SnapshotRequest& request) {
  if (consensus::is_row_stream(request.id)) return give_rows(to, request);
  wire::SnapshotChunk chunk{request.id, request.offset, 0, {}, true};
  Result<std::string> data =
      store_->records().read_snapshot_chunk(request.id, request.offset, request.bytes_max);
  if (data && !is_altered(applied_)) {
    chunk.data = Bytes{std::move(*data)};
    chunk.refused = false;
  }
  world_.network.send(id_, to, std::move(chunk));
}

void SimNode::on_chunk(NodeId from, const wire::SnapshotChunk& chunk) {
  if (rows_) return on_rows(from, chunk);
  if (!window_ || chunk.id != window_->snapshot().id) return;
  if (chunk.refused) return fetched(false);
  if (!window_->expects(from, chunk)) return;
  demand(store_->records().stage_chunk(window_->snapshot(), chunk.offset, chunk.data.view()),
         "stage chunk");
  window_->staged(chunk.data.size(), now());
  fetch();
}

void SimNode::fetched(bool ok) {
  const SnapshotMeta snapshot = rows_ ? rows_->snapshot() : window_->snapshot();
  if (rows_) world_.network.send(id_, rows_->source(), rows_->farewell());
  rows_.reset();
  window_.reset();
  world_.trace.mark("pulled", id_.value, snapshot.index, ok ? 1 : 0);
  world_.trace.print(id_.value, "snapshot {} {}", snapshot.index,
                     ok ? "is staged" : "could not be had");
  const bool lacks_writes =
      ok && !was_altered() && store_->records().staged_lacks_writes().value_or(false);
  if (lacks_writes)
    driver_->snapshot_lacks_writes(snapshot);
  else
    driver_->snapshot_received(snapshot, ok);
  run();
}

}  // namespace mainstay::harness
