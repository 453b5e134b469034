// The durable Raft log of one group, stored in LMDB. The top of log_open.cpp and
// docs/formats/log.md describe its tables.
//
// One writer thread calls write() and compact(). The consensus core's thread calls the LogReader
// methods. Methods marked as thread-safe may be called from any thread. All of these calls may run
// concurrently.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "runtime/replication/consensus/core.hpp"
#include "runtime/replication/consensus/log_reader.hpp"
#include "runtime/replication/store/go_on.hpp"
#include "runtime/replication/store/usage.hpp"

namespace mainstay::store {

class LogStore final : public consensus::LogReader {
 public:
  struct Impl;
  explicit LogStore(std::unique_ptr<Impl> impl);
  ~LogStore() override;

  // Makes all `persists` durable with a single flush. For group commit, the caller should pass all
  // queued writes, in order. After a successful return, they survive a power failure. After any
  // error the process must stop, and nothing is retried.
  Result<void> write(const std::vector<const consensus::Persist*>& persists);
  // Commits the writer thread's open LMDB transaction. Appended entries are already durable in the
  // journal, but they accumulate in that transaction before they reach the tables. Every write
  // other than a plain append also commits it.
  Result<void> settle();

  // Discards the entries up to and including `to`, and keeps the last discarded term as part of the
  // log's start. The caller guarantees that the record store has synced an applied index >= `to`.
  // One call removes only a limited number of entries and bytes. Returns the new first index.
  Result<consensus::Index> compact(consensus::Index to);

  // Publishes a snapshot that other nodes may download. Its file must already be durable. A
  // snapshot with index 0 withdraws the published snapshot.
  Result<void> set_snapshot(const consensus::SnapshotMeta& snapshot);

  // Binds an empty log to its cluster when the cluster is formed. `initial` becomes the membership
  // at the log's start. NodeStore::form() calls this method.
  Result<void> form(ClusterId cluster, const consensus::Membership& initial);

  consensus::HardState hard_state() const;
  // Returns the membership just before the log's first entry.
  consensus::Membership start_membership() const;

  consensus::Index first_index() const override;
  consensus::Index last_index() const override;
  std::optional<consensus::Term> term(consensus::Index index) const override;
  // May return fewer entries than requested. If the range starts before the cached entries, the
  // result stops at the last entry that is committed to the tables, and a second call returns the
  // rest.
  std::vector<consensus::Entry> entries(consensus::Index low, consensus::Index high,
                                        std::size_t bytes_max) const override;
  // A thread-safe form of entries(), which may run while the log is written and compacted. As in
  // entries(), corruption stops the process. Returns an empty vector if the log has not reached
  // `low` yet. Fails with `not_found` if the log begins after `low`.
  // REQUIRES: all entries below `high` that the log holds are committed.
  Result<std::vector<consensus::Entry>> read(consensus::Index low, consensus::Index high,
                                             std::size_t bytes_max) const;
  // Returns the membership as of a committed entry, or nullopt if `index` is before the log's
  // start. Thread-safe.
  std::optional<consensus::Membership> membership_at(consensus::Index index) const;
  consensus::SnapshotMeta snapshot() const override;
  std::vector<consensus::Entry> membership_entries() const override;
  // Returns an upper bound for the index of the last entry that changed the cluster version.
  // Thread-safe.
  consensus::Index version_changed() const;

  // Reads every record again, and verifies the checksums, the hash chain and the absence of gaps.
  // The scrub and the tests use this method. It is thread-safe and may run while the log is
  // written. Each of its transactions reads only about limits::scrub_piece_bytes. Fails with
  // `corrupt`, or with `busy` if `go_on` returns false before the end.
  Result<void> verify(const GoOn& go_on = always) const;

  StoreUsage usage() const;
  // Returns the number of commits since the log was opened. Each write() counts once, and so does
  // each other change to the log.
  std::uint64_t commits() const;

 private:
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
