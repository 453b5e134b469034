// The snapshots actor transfers snapshots between nodes. It serves this node's data to peers, and
// fetches (pulls) a peer's snapshot when the Raft core requests it. It also monitors the free disk
// space. It has its own thread, because it blocks on the disk.
//
// A snapshot travels in chunks that the receiver requests, in one of two forms. A file transfer
// copies a snapshot file and can be resumed. A row stream sends the rows directly from the sender's
// record store and cannot be resumed. The receiver stages the data, which means that it stores it
// on disk for a later installation.
//
// A disk failure stops the process. So does a failure of this actor, because the core requests a
// fetch only once, and a restarted actor would have lost that request.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include <caf/event_based_actor.hpp>

#include "actors/peer_link/peer_link_api.hpp"
#include "actors/storage/storage_api.hpp"
#include "runtime/base/metrics/node_metrics.hpp"
#include "runtime/replication/replica/chunk_window.hpp"
#include "runtime/replication/store/copy_pace.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::replica {
class RowFetch;
class RowServer;
}  // namespace mainstay::replica

namespace mainstay::storage {

class Snapshots final : public caf::event_based_actor {
 public:
  // Receives the reason why a snapshot does not fit on the disk, or "" once the problem is gone.
  using ShowProblem = std::function<void(const std::string&)>;

  // `store` and `metrics` must outlive the actor. `rate_bytes` limits the bytes fetched per second.
  Snapshots(caf::actor_config& config, store::NodeStore& store, metrics::NodeMetrics& metrics,
            std::shared_ptr<SharedState> shared, std::shared_ptr<const Listeners> listeners,
            store::FatalHandler fatal, std::uint64_t rate_bytes,
            ShowProblem show_problem = nullptr);
  ~Snapshots() override;

  caf::behavior make_behavior() override;
  const char* name() const override { return "snapshots"; }
  void on_exit() override;

 private:
  void on_pull_snapshot(const PullSnapshot& request);
  void on_frame(const peer_link::FrameReceived& received);
  void on_peer_down(NodeId peer);
  void on_snapshot_tick();
  // Makes sure that the next SnapshotTick arrives within `delay`.
  void tick_within(Millis delay);

  // Starts a fetch at once. It replaces a running fetch, unless that is the same file transfer.
  void begin_pull(const PullSnapshot& request);
  // Postpones the next fetch after a failure, and lengthens the delay for the next failure.
  void back_off();
  // Publishes a lack of disk space through `show_problem_`. Any other outcome clears the problem.
  void show_outcome(const Result<void>& outcome);

  // These four functions handle row streams. They answer a request, store a chunk, end the fetch,
  // and check the fetch on each tick.
  void serve_rows(NodeId to, const wire::SnapshotRequest& request);
  void take_rows(NodeId from, const wire::SnapshotChunk& chunk);
  void finish_rows(const Result<void>& outcome);
  void wake_rows();
  // Tells the replica how a fetch has ended.
  void report(const consensus::SnapshotMeta& snapshot, bool ok);

  // Removes this node's own snapshot files if the disk has no room for `wanted`.
  Result<void> make_room(const consensus::SnapshotMeta& wanted);
  // serve() answers a peer's request for a chunk, and take() stores a received chunk.
  void serve(NodeId to, const wire::SnapshotRequest& request);
  Result<std::string> read_piece(NodeId to, const wire::SnapshotRequest& request,
                                 std::size_t bytes);
  void take(NodeId from, const wire::SnapshotChunk& chunk);
  // Sends the next chunk requests of the running fetch.
  void ask();
  // Ends the fetch of a snapshot file. `ok` means that all bytes have arrived.
  void finish(bool ok);
  // Records that a peer is fetching the file, so that the file is not removed.
  void note_served(const std::string& id);
  // Publishes the disk usage, and whether free space is low.
  void watch_space();

  store::NodeStore& store_;
  metrics::NodeMetrics& metrics_;
  const std::shared_ptr<SharedState> shared_;
  const std::shared_ptr<const Listeners> listeners_;
  const store::FatalHandler fatal_;
  const ShowProblem show_problem_;
  replica::ChunkWindowOptions window_options_;
  // The running fetch of a snapshot file.
  std::optional<replica::ChunkWindow> window_;
  // The running fetch of a row stream. At most one of `window_` and `rows_` is set.
  std::unique_ptr<replica::RowFetch> rows_;
  MonotonicTime rows_began_;
  std::set<NodeId> connected_;
  std::unique_ptr<replica::RowServer> row_server_;
  // Slows down the sending of rows while this node is busy applying entries.
  store::CopyPace serving_pace_;
  std::optional<PullSnapshot> delayed_;  // A fetch that is postponed until `next_pull_`.
  MonotonicTime next_pull_;
  Millis retry_delay_{0};  // The delay that will follow the next failure.
  MonotonicTime next_tick_ = MonotonicTime::max();
  MonotonicTime next_space_check_;
  // For each member, the last snapshot whose final chunk was sent to it.
  std::map<NodeId, std::string> sent_whole_;
};

}  // namespace mainstay::storage
