// NodeStore manages all data that one node keeps on disk. The data directory contains:
//
//   identity.json   the cluster id (zero until the cluster is formed), node id, incarnation and
//                   format version, replaced atomically by write, sync and rename
//   log/            LMDB with the entries, the hard state and the log's start (log_store.hpp)
//   records/        LMDB with the state machine's tables (record_store.hpp)
//   records.next/   a received snapshot, while it is being installed
//   snapshots/      <id>.snap for a local snapshot, <id>.part for an incomplete download
//   backups/, served.json   files of the node's services
//   rehearsal/      a copy of data that another release applies as a test (rehearsal.hpp)
//   evidence/       the data that this node set aside after it diverged or was corrupted
//   lock            locked while a process uses the directory
//
// open() checks the format version, cluster, node and incarnation of every part. It rejects data
// that belongs to another node, is too new or is corrupted, with an error that gives the cause and
// the remedy. The daemon or the simulator owns the NodeStore. The owner passes log() to the log
// writer and records() to the applier.
#pragma once

#include <filesystem>
#include <memory>

#include "runtime/base/limits.hpp"
#include "runtime/base/random.hpp"
#include "runtime/replication/consensus/core.hpp"
#include "runtime/replication/store/fatal.hpp"
#include "runtime/replication/store/log_store.hpp"
#include "runtime/replication/store/record_store.hpp"

namespace mainstay::store {

struct Identity {
  ClusterId cluster;  // Zero if the node has not joined a cluster yet.
  NodeId node;
  Incarnation incarnation;

  bool operator==(const Identity&) const = default;
};

struct StoreOptions {
  std::filesystem::path directory;
  NodeId node;  // The node id, which must match the id stored in an existing directory.
  // The map sizes reserve address space, not disk space.
  std::uint64_t log_map_bytes = 16ULL << 30;
  std::uint64_t record_map_bytes = 1ULL << 40;
  // Below this much free space, inserts fail with `storage_full`.
  std::uint64_t free_bytes_min = 256ULL << 20;
  // Above this much free space, inserts are accepted again (hysteresis).
  std::uint64_t free_bytes_resume = 384ULL << 20;
  // Set this if other nodes hold the data. If open() then finds the log or the records corrupted,
  // the node moves them to evidence/ and starts over as a new member. That deletes the previous
  // evidence, so a node starts over a second time only after it has rejoined the cluster.
  bool starts_over = false;
  // Whether to lock the directory. The simulator sets this to false, because it restarts a node
  // several times within one process.
  bool locked = true;
  // Whether background threads flush the checkpoints. The simulator sets this to false, because it
  // has only one thread.
  bool background = true;
  // The size of each of the log's two journal files. This much data is written between two
  // checkpoints of the log.
  std::uint64_t journal_bytes = limits::journal_bytes;
  // The number of bytes that a scrub (a background check of all data) reads in one transaction.
  // Only tests change it.
  std::size_t scrub_piece_bytes = limits::scrub_piece_bytes;
  FatalHandler fatal = stop_process();
  // Returns the free bytes of the disk that holds a path. The default queries the operating system.
  // Tests and the simulator override it.
  FreeBytes free_bytes;
  // These options must be equal on all nodes. Only the simulator changes them.
  record::ApplyOptions apply{.window_ms = limits::retention_window_ms};
  // How long RecordStore::install() waits for open views.
  std::uint64_t view_wait_ms = limits::view_wait_ms_max;
  // Applied rows are written to LMDB when they take this much memory. Only tests change it.
  std::size_t memory_table_bytes = memory_table_bytes_default;
};

class NodeStore {
 public:
  // Opens the data directory. An empty or missing directory is initialised with a fresh
  // incarnation. A snapshot installation that a crash interrupted is either finished or discarded,
  // so the store has the complete old state or the complete new state.
  static Result<std::unique_ptr<NodeStore>> open(const StoreOptions& options, Random& random);
  ~NodeStore();

  const Identity& identity() const;
  const StoreOptions& options() const;
  const std::filesystem::path& directory() const;

  // Durably binds a fresh node to its cluster. The initial membership becomes the log's start
  // (index 0, term 0). Fails with `conflict` if the node already belongs to another cluster.
  Result<void> form(ClusterId cluster, const consensus::Membership& initial);

  // Resets a node whose state cannot be trusted, so that it rejoins as a new member. Moves the log
  // and the records to evidence/ and picks a new incarnation, but keeps the cluster id. Call it
  // only at startup, before log() and records() are in use.
  Result<void> start_over(Random& random);
  // Durably records that the next open() must perform start_over().
  Result<void> mark_for_start_over(const std::string& reason);

  // Returns true if an earlier process stopped because it found corrupted data (fatal.hpp). The
  // result stays true until the node starts over or forget_damage() is called.
  bool met_damage() const;
  Result<void> forget_damage();

  LogStore& log();
  RecordStore& records();

  // Returns the highest cluster version of any data in this directory. After a clean shutdown, any
  // release that supports this version can start with the directory. Thread-safe.
  record::ClusterVersion needed_version() const;

  // Returns the stored state that the constructor of consensus::Core needs.
  consensus::InitialState initial_state() const;

  struct Space {
    std::uint64_t free_bytes = 0;
    std::uint64_t total_bytes = 0;  // The size of the file system.
    bool low = false;               // True if the free space is below the reserve.
  };
  // Measures the free space. The call is cheap enough to be made once per second.
  Space space();

 private:
  struct Impl;
  explicit NodeStore(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
