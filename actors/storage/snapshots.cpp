// The actor has a sending side and a fetching side. Each side handles both forms of snapshot:
//
//                     snapshot file             row stream
//   send a chunk      serve(), read_piece()     serve_rows()
//   store a chunk     take()                    take_rows()
//   check timeouts    on_snapshot_tick()        wake_rows()
//   end the fetch     finish()                  finish_rows()
//
// A fetch starts in begin_pull(). ask() requests chunks, and is called again after each chunk and
// on each tick. Every finished fetch ends in report(), which tells the replica (the actor that runs
// Raft) the result.
//
// ChunkWindow (`window_`) tracks which chunks of a file to request next. RowFetch (`rows_`) does
// the same for a row stream, and also stages the rows. RowServer reads this node's rows for the
// peers' streams.
#include "actors/storage/snapshots.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "actors/kit/deadline.hpp"
#include "actors/kit/errors.hpp"
#include "runtime/base/backoff.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/log.hpp"
#include "runtime/replication/consensus/row_offer.hpp"
#include "runtime/replication/replica/row_transfer.hpp"

namespace mainstay::storage {

namespace {

constexpr Millis tick{200};
// The tick interval while a snapshot is being fetched. The rate limit applies per tick, so short
// ticks avoid bursts.
constexpr Millis fetch_tick{20};
// A snapshot counts as being fetched for this long after its last chunk was sent. This is twice the
// time after which a fetching node gives up.
constexpr Millis served_for{30'000};
constexpr Millis space_check_every{1000};
// How long a fetch waits for a connection to its source. The leader chooses the source without
// knowing which nodes this node can reach. A node that has just started needs this long, because a
// peer pauses for up to 2 s between connection attempts.
constexpr Millis source_connects_within{2500};
// The backoff after failed transfers. The first retry has no delay, because the leader chooses
// another source.
constexpr Millis retry_delay_min{250}, retry_delay_max{10'000};
// If a transfer is requested this long after the backoff has ended, the backoff is reset.
constexpr Millis failures_count_for{60'000};

}  // namespace

Snapshots::Snapshots(caf::actor_config& config, store::NodeStore& store,
                     metrics::NodeMetrics& metrics, std::shared_ptr<SharedState> shared,
                     std::shared_ptr<const Listeners> listeners, store::FatalHandler fatal,
                     std::uint64_t rate_bytes, ShowProblem show_problem)
    : caf::event_based_actor{config},
      store_{store},
      metrics_{metrics},
      shared_{std::move(shared)},
      listeners_{std::move(listeners)},
      fatal_{std::move(fatal)},
      show_problem_{std::move(show_problem)},
      row_server_{std::make_unique<replica::RowServer>(store, served_for)} {
  window_options_.bytes_per_wake = rate_bytes / (Millis{1000} / fetch_tick);
}

Snapshots::~Snapshots() = default;

caf::behavior Snapshots::make_behavior() {
  kit::route_errors(*this, "snapshots");
  watch_space();
  tick_within(tick);
  return {
      [this](const PullSnapshot& request) { on_pull_snapshot(request); },
      [this](const peer_link::FrameReceived& received) { on_frame(received); },
      [this](SnapshotTick) { on_snapshot_tick(); },
      [this](const peer_link::PeerUp& up) { connected_.insert(up.node); },
      [this](const peer_link::PeerDown& down) { on_peer_down(down.node); },
      [](const peer_link::PeerCongested&) {},
  };
}

// Closes the incoming and outgoing snapshot streams, because they must not outlive the store.
void Snapshots::on_exit() {
  rows_.reset();
  row_server_->close_all();
}

// Starts the fetch, or postpones it until the backoff after a failure has passed. The backoff is
// applied here, because the leader would otherwise cause a retry one heartbeat after each failure.
void Snapshots::on_pull_snapshot(const PullSnapshot& request) {
  const MonotonicTime now = kit::now_of(*this);
  if (now > next_pull_ + failures_count_for) {
    retry_delay_ = {};
    show_outcome({});
  }
  delayed_.reset();
  tick_within(tick);
  if (now < next_pull_)
    delayed_ = request;
  else
    begin_pull(request);
}

void Snapshots::back_off() {
  next_pull_ = kit::now_of(*this) + retry_delay_;
  retry_delay_ = next_backoff(retry_delay_, retry_delay_min, retry_delay_max);
}

void Snapshots::show_outcome(const Result<void>& outcome) {
  const bool lacks_space = !outcome && outcome.error().code == Errc::storage_full;
  if (show_problem_) show_problem_(lacks_space ? outcome.error().message : std::string{});
}

void Snapshots::begin_pull(const PullSnapshot& request) {
  // The farewell is a last request, which lets the source close its stream.
  if (rows_) listeners_->send(rows_->source(), rows_->farewell());
  rows_.reset();
  if (consensus::is_row_stream(request.snapshot.id)) {
    window_.reset();
    log_info("snapshots", "fetching a snapshot from node {}, which streams its records",
             request.source.value);
    rows_began_ = kit::now_of(*this);
    rows_ = std::make_unique<replica::RowFetch>(store_.records(), request.snapshot, request.source,
                                                rows_began_, window_options_);
    return ask();
  }
  if (window_ && window_->snapshot().id == request.snapshot.id &&
      window_->source() == request.source)
    return;
  if (const auto made = make_room(request.snapshot); !made) {
    if (made.error().code == Errc::io_error) return fatal_(made.error());
    log_warn("snapshots", "cannot make room for snapshot {}, so the transfer will be retried: {}",
             request.snapshot.id, to_string(made.error()));
    window_.reset();
    return report(request.snapshot, false);
  }
  const std::uint64_t staged = store_.records().staged_bytes(request.snapshot.id);
  log_info("snapshots", "fetching snapshot {} ({} MiB) from node {} ({} bytes already received)",
           request.snapshot.id, request.snapshot.bytes >> 20, request.source.value, staged);
  window_.emplace(request.snapshot, request.source, staged, kit::now_of(*this), window_options_);
  if (window_->complete()) return finish(true);
  ask();
}

// Frees disk space for an incoming snapshot by removing this node's own, older snapshot files. The
// snapshot that this node offers to peers is removed last, and only if necessary.
Result<void> Snapshots::make_room(const consensus::SnapshotMeta& wanted) {
  store::RecordStore& records = store_.records();
  // The loop has two rounds. The first keeps the offered snapshot, and the second does not. Both
  // keep the files that peers are fetching.
  for (const auto& kept :
       {std::vector{store_.log().snapshot().index}, std::vector<consensus::Index>{}}) {
    TRY_ASSIGN(const std::uint64_t lacking, records.lacking_for(wanted));
    if (lacking == 0) break;
    TRY(records.prune_snapshots(shared_->served.with(kept)));
  }
  return {};
}

void Snapshots::on_frame(const peer_link::FrameReceived& received) {
  if (const auto* request = std::get_if<wire::SnapshotRequest>(&received.frame.body))
    serve(received.frame.from, *request);
  else if (const auto* chunk = std::get_if<wire::SnapshotChunk>(&received.frame.body))
    take(received.frame.from, *chunk);
}

// Handles a lost connection. A transfer of a snapshot file resumes when the peer reconnects. A
// transfer that streams the peer's rows directly is abandoned, because the peer may have discarded
// its state.
void Snapshots::on_peer_down(NodeId peer) {
  connected_.erase(peer);
  row_server_->close(peer);
  if (rows_ && rows_->source() == peer)
    finish_rows(fail(Errc::unavailable, "the connection was lost"));
}

void Snapshots::serve_rows(NodeId to, const wire::SnapshotRequest& request) {
  // A node whose data may be wrong sends no rows. A request for zero bytes only closes a stream,
  // and needs no refusal.
  if (shared_->suspect || shared_->records_doubted) {
    row_server_->close_all();
    if (request.bytes_max != 0) listeners_->send(to, replica::refusal_of(request));
    return;
  }
  // Overlapping transfers share this thread, and therefore one rate limit.
  if (row_server_->is_idle()) serving_pace_ = store::CopyPace::for_replica();
  auto chunk = row_server_->answer(to, request, kit::now_of(*this));
  // If the rows turned out to be corrupted, ask the scrubber to verify the stored data.
  if (row_server_->take_doubt()) listeners_->check(CheckSnapshot{});
  if (!chunk) return;
  metrics_.snapshot_bytes_sent.add(static_cast<double>(chunk->data.size()));
  listeners_->send(to, *std::move(chunk));
  // Only an actor with its own thread may sleep.
  if (getf(is_detached_flag)) serving_pace_.rest_if_busy(shared_->applied);
}

void Snapshots::take_rows(NodeId from, const wire::SnapshotChunk& chunk) {
  const Result<std::size_t> taken = rows_->take(from, chunk, kit::now_of(*this));
  if (!taken) return finish_rows(Failure{taken.error()});
  metrics_.snapshot_bytes_received.add(static_cast<double>(*taken));
  if (rows_->complete()) return finish_rows({});
  ask();
}

void Snapshots::finish_rows(const Result<void>& outcome) {
  const NodeId source = rows_->source();
  const consensus::SnapshotMeta snapshot = rows_->snapshot();
  listeners_->send(source, rows_->farewell());
  rows_.reset();
  show_outcome(outcome);
  if (!outcome) {
    const Errc why = outcome.error().code;
    if (why == Errc::io_error || why == Errc::wrong_version) return fatal_(outcome.error());
    log_warn("snapshots", "the snapshot transfer from node {} failed and will be retried: {}",
             source.value, outcome.error().message);
  }
  report(snapshot, outcome.has_value());
}

void Snapshots::wake_rows() {
  const MonotonicTime now = kit::now_of(*this);
  if (rows_->snapshot().index <= shared_->applied)
    finish_rows(fail(Errc::conflict, "this node has meanwhile caught up from the log"));
  else if (!connected_.contains(rows_->source()) && now >= rows_began_ + source_connects_within)
    finish_rows(fail(Errc::unavailable, "this node has no connection to that node"));
  else if (!rows_->wake(now))
    finish_rows(fail(Errc::unavailable, "that node is not responding"));
  else
    ask();
}

void Snapshots::serve(NodeId to, const wire::SnapshotRequest& request) {
  if (consensus::is_row_stream(request.id)) return serve_rows(to, request);
  const std::size_t bytes = std::min<std::size_t>(request.bytes_max, limits::snapshot_chunk_bytes);
  auto data = read_piece(to, request, bytes);
  // The last field marks the request as refused if the chunk cannot be read.
  wire::SnapshotChunk chunk{request.id, request.offset, 0, {}, !data};
  if (data) {
    chunk.crc32c = crc32c(*data);
    note_served(request.id);
    metrics_.snapshot_bytes_sent.add(static_cast<double>(data->size()));
    chunk.data = Bytes{std::move(*data)};
  }
  listeners_->send(to, std::move(chunk));
}

// Reads a chunk of a snapshot file. A file that cannot be read is no longer offered.
//
// Corruption in the file shows only when the receiver verifies the complete snapshot, and the
// receiver then starts again at offset 0. If a peer that already got the whole file starts again,
// the file may therefore be corrupted. There can be other causes too, so the scrubber checks the
// file before it is withdrawn.
Result<std::string> Snapshots::read_piece(NodeId to, const wire::SnapshotRequest& request,
                                          std::size_t bytes) {
  const consensus::SnapshotMeta offered = store_.log().snapshot();
  const auto whole = sent_whole_.find(to);
  if (request.offset == 0 && whole != sent_whole_.end()) {
    if (whole->second == request.id) listeners_->check(CheckSnapshot{request.id});
    sent_whole_.erase(whole);
  }
  auto data = store_.records().read_snapshot_chunk(request.id, request.offset, bytes);
  if (request.id != offered.id) return data;
  if (data && request.offset + data->size() >= offered.bytes) sent_whole_[to] = request.id;
  if (data || data.error().code == Errc::invalid_argument) return data;
  log_warn("snapshots", "cannot send snapshot {} to node {}: {}", request.id, to.value,
           to_string(data.error()));
  listeners_->lost(SnapshotLost{request.id});
  return data;
}

// Keeps the file while a peer is fetching it. A snapshot ID begins with its log index in
// hexadecimal.
void Snapshots::note_served(const std::string& id) {
  std::uint64_t index = 0;
  std::from_chars(id.data(), id.data() + id.size(), index, 16);
  shared_->served.note(index, kit::now_of(*this));
}

void Snapshots::take(NodeId from, const wire::SnapshotChunk& chunk) {
  if (rows_) return take_rows(from, chunk);
  if (!window_ || chunk.id != window_->snapshot().id || from != window_->source()) return;
  if (chunk.refused) {
    log_warn("snapshots",
             "the snapshot transfer was cancelled because node {} no longer has snapshot {}",
             from.value, chunk.id);
    return finish(false);
  }
  if (!window_->expects(from, chunk) || crc32c(chunk.data.view()) != chunk.crc32c) return;
  if (const auto staged =
          store_.records().stage_chunk(window_->snapshot(), chunk.offset, chunk.data.view());
      !staged) {
    if (staged.error().code == Errc::io_error) return fatal_(staged.error());
    log_error("snapshots", "cannot write the received snapshot {} to disk: {}", chunk.id,
              to_string(staged.error()));
    show_outcome(Failure{staged.error()});
    return finish(false);
  }
  metrics_.snapshot_bytes_received.add(static_cast<double>(chunk.data.size()));
  window_->staged(chunk.data.size(), kit::now_of(*this));
  if (window_->complete()) return finish(true);
  ask();
}

void Snapshots::ask() {
  const NodeId source = rows_ ? rows_->source() : window_->source();
  for (wire::SnapshotRequest& request : rows_ ? rows_->requests() : window_->requests())
    listeners_->send(source, std::move(request));
}

// Ends a file transfer. `ok` means that all bytes have been written, and the file is then verified.
void Snapshots::finish(bool ok) {
  const consensus::SnapshotMeta snapshot = window_->snapshot();
  window_.reset();
  if (ok) {
    show_outcome({});
    const auto finished = store_.records().finish_staging(snapshot);
    // An I/O error is fatal and never retried, because a successful sync after a failed one does
    // not prove that the data is on disk.
    const Errc why = finished ? Errc::internal : finished.error().code;
    if (why == Errc::io_error || why == Errc::wrong_version) return fatal_(finished.error());
    if (!finished)
      log_error("snapshots", "the received snapshot {} failed verification: {}", snapshot.id,
                to_string(finished.error()));
    ok = finished.has_value();
  }
  report(snapshot, ok);
}

void Snapshots::report(const consensus::SnapshotMeta& snapshot, bool ok) {
  if (ok) {
    // A snapshot must not be installed if it lacks writes that this node has applied. That case is
    // reported as a failure with the flag `lacks_writes`.
    const Result<bool> lacks = store_.records().staged_lacks_writes();
    if (lacks && *lacks) return listeners_->pulled(SnapshotPulled{snapshot, false, true});
    if (!lacks)
      log_error("snapshots", "cannot compare the received snapshot {} with this node's data: {}",
                snapshot.id, to_string(lacks.error()));
    ok = lacks.has_value();
  }
  if (ok)
    retry_delay_ = {};
  else
    back_off();
  listeners_->pulled(SnapshotPulled{snapshot, ok});
}

void Snapshots::tick_within(Millis delay) {
  const MonotonicTime due = kit::now_of(*this) + delay;
  if (due >= next_tick_) return;
  next_tick_ = due;
  delayed_send(this, delay, SnapshotTick{});
}

void Snapshots::on_snapshot_tick() {
  const MonotonicTime now = kit::now_of(*this);
  if (now < next_tick_) return;  // tick_within() has superseded this timer with an earlier one.
  next_tick_ = MonotonicTime::max();
  // Tick fastest during a fetch, more slowly while a fetch is postponed, and slowest when idle.
  tick_within(window_ || rows_ ? fetch_tick : delayed_ ? tick : space_check_every);
  shared_->served.forget_before(now - served_for);
  row_server_->expire(now);
  if (now >= next_space_check_) {
    next_space_check_ = now + space_check_every;
    watch_space();
    // Remove partly fetched snapshots that the applied index has overtaken. Nothing depends on
    // them, so a failure, for example for lack of file descriptors, is left to the next check.
    if (const auto dropped = store_.records().drop_staged(shared_->applied); !dropped)
      log_warn("snapshots", "cannot remove an outdated part of a snapshot: {}",
               to_string(dropped.error()));
  }
  if (delayed_ && now >= next_pull_) return begin_pull(*std::exchange(delayed_, std::nullopt));
  if (rows_) return wake_rows();
  if (!window_) return;
  if (window_->snapshot().index <= shared_->applied) return finish(false);
  if (window_->wake(kit::now_of(*this))) return ask();
  log_warn("snapshots", "node {} is not responding, so the transfer of snapshot {} was cancelled",
           window_->source().value, window_->snapshot().id);
  finish(false);
}

void Snapshots::watch_space() {
  const store::NodeStore::Space space = store_.space();
  if (space.low != shared_->disk_low.load())
    log_warn("snapshots", "{} ({} MiB free)",
             space.low ? "the node has reached storage.free_min or nearly storage.record_map_max"
                       : "free disk space is sufficient again",
             space.free_bytes >> 20);
  shared_->disk_free = space.free_bytes;
  shared_->disk_total = space.total_bytes;
  const store::StoreUsage log = store_.log().usage();
  shared_->log_bytes = log.file_bytes;
  shared_->log_used = log.used_bytes;
  shared_->record_bytes = store_.records().usage().file_bytes;
  shared_->disk_low = space.low;
  metrics_.disk_free.set(static_cast<double>(space.free_bytes));
  metrics_.disk_size.set(static_cast<double>(space.total_bytes));
  metrics_.log_used.set(static_cast<double>(log.used_bytes));
  metrics_.records_map.set(static_cast<double>(store_.records().usage().map_bytes));
  metrics_.disk_low.set(space.low ? 1 : 0);
}

}  // namespace mainstay::storage
