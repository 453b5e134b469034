// Copies this node's applied log entries to the backup repository, in order, as files called
// "segments". It writes only the entries that the repository lacks. After a failure, another
// Archiver on any node finds the end of the archived log from the file names. The class starts no
// threads, and is not thread-safe.
//
// Archiving proceeds in "rounds". A round saves all entries that the node had applied when the
// round began, and may take several calls of save().
//
// A round writes nothing if its entries are only bookkeeping, such as heartbeats. They go into the
// file of the next user write, or into a file of their own after a few minutes.
//
// Entries may be archived twice: first in small segments, and later again in one large segment that
// makes a restore faster. For example, after the segments 1-10, 11-20, … 91-100, the archiver also
// writes 1-100. Only then may the node discard these entries from its log (SavedLog::needed_from).
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/format/segment.hpp"
#include "runtime/operations/backup/format/set_name.hpp"
#include "runtime/operations/backup/storage/storage.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::backup {

// A range of entries that the repository lacks, and that this node's log no longer has.
struct LogHole {
  consensus::Index first = 0, last = 0;
};

// The part of the log that the repository holds.
struct SavedLog {
  consensus::Index first = 0;  // No entry is missing from `first` to `end`.
  LogPoint end;
  // The first entry that the node's log must keep for the archiver.
  consensus::Index needed_from = 0;
  std::optional<LogHole> hole;  // A gap before `first`, if this archiver found one.

  // Returns true if the archived log continues from the backup `set` without a gap, or will once it
  // reaches that backup's entry.
  bool goes_on_from(const SetName& set) const { return set.entry + 1 >= first; }
};

struct ArchiverParts {
  std::shared_ptr<Storage> storage;
  store::NodeStore* node = nullptr;
  ClusterId cluster;
  std::vector<Recipient> recipients;
  // If this flag becomes true, Archiver::save() returns after the current file.
  const std::atomic<bool>* stopping = nullptr;
  std::size_t file_bytes = 4 * limits::mib;
  // A restore reads the files one by one, so many small files make it slow. Their entries are
  // therefore written again as one large file, after this many bytes or this much time.
  std::size_t large_file_bytes = 32 * limits::mib;
  Millis large_file_every{600'000};
  // It is called before an entry that lowers the cluster version is archived.
  std::function<Result<void>(consensus::Index entry)> before_downgrade;
};

// After an error, discard the Archiver and continue with a fresh one.
class Archiver {
 public:
  explicit Archiver(ArchiverParts parts) : parts_{std::move(parts)} {}

  // Sets the position to continue from, given the repository's contents. Call it before save(). It
  // may be called again later. `segments` must be sorted by first entry, and `sets` (the backups)
  // newest first.
  void continue_after(const std::vector<SegmentName>& segments, const std::vector<SetName>& sets);

  struct Saved {
    // True if the round is finished, so the repository has all user writes that were applied when
    // it began. If it is false, call save() again to continue the round. The round's goal is fixed,
    // so the caller need not wait for the node to catch up with the leader again.
    bool complete = false;
    consensus::Index entry = 0;     // The last applied entry, except for postponed bookkeeping.
    record::Revision revision = 0;  // The revision of the last commit up to that entry.
  };
  // Archives a limited number of files. REQUIRES: the log in the repository belongs to this
  // cluster. Errors: those of Storage.
  Result<Saved> save();

  const SavedLog& log() const { return log_; }

  // Returns the Mark for the end of the log, which is a fingerprint of the last commit and the
  // revision of the last user write. It is valid after a complete save().
  const Mark& mark() const { return mark_; }
  // Supplies an earlier Mark (see mark()) of this cluster. The first save() then searches only the
  // later commits for the last user write.
  void learn(const Mark& own) {
    if (mark_.revision == 0) mark_ = own;
  }

  struct Written {
    SegmentName name;
    // The file's size and checksum. It is unset if another writer had already stored the segment.
    std::optional<FileEntry> file;
    // True if the segment merges the entries of several small ones.
    bool is_large = false;
  };
  // Returns the segments that were written since the last call.
  std::vector<Written> take_written() { return std::exchange(written_, {}); }

 private:
  // The entry up to which the current round of save() calls archives.
  struct Goal {
    consensus::Index entry = 0;
    Hash128 hash{};
    record::Revision revision = 0;
    std::uint64_t millis = 0;  // The cluster time at that entry.
  };

  // Starts a round. Its goal is the node's last applied entry, unless the new entries can wait.
  Result<Goal> begin();
  // Returns true if the entries after `reached_` and up to `applied` need no file yet.
  bool can_wait(const record::StateReader& view, const Goal& applied) const;
  // Calls ArchiverParts::before_downgrade for each entry that lowers the cluster version.
  Result<void> announce_downgrades(const std::vector<consensus::Entry>& entries) const;
  // Writes one file, and returns true if there is more to save.
  Result<bool> save_piece(const Goal& goal);
  // Writes `entries`, which follow the point `before`, as one segment, and sets `end` to its end.
  Result<void> write(const LogPoint& before, std::vector<consensus::Entry> entries,
                     const Goal& goal, LogPoint& end);
  // Merges the recent small segments into a large one if that is due.
  Result<void> write_large(const Goal& goal);
  std::vector<consensus::Entry> entries_after(consensus::Index entry) const;
  // Skips the entries that the node has already discarded, and records them in `log_.hole`.
  void pass_hole();

  const ArchiverParts parts_;
  SavedLog log_;
  Mark mark_;
  std::vector<Written> written_;
  std::optional<Goal> goal_;
  // The goal of the last finished round, if the repository still ends there.
  std::optional<Goal> reached_;
  Goal examined_;  // The entries after `reached_` and up to this point are only bookkeeping.

  LogPoint large_end_;                             // The end of the last large file.
  std::size_t small_bytes_ = 0, small_files_ = 0;  // The totals of the small files since then.
};

}  // namespace mainstay::backup
