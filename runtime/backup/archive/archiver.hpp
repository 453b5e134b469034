// Writes the log of this node, as far as it is applied, into the repository: each entry that the
// repository lacks, in order. Whoever goes on after a failure, here or at another node, finds the
// end by the names there. Passive; one thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "runtime/backup/format/catalogue.hpp"
#include "runtime/backup/format/keys.hpp"
#include "runtime/backup/format/segment.hpp"
#include "runtime/backup/format/set_name.hpp"
#include "runtime/backup/places/place.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/store/node_store.hpp"

namespace mainstay::backup {

// Entries that are lost to the repository.
struct LogHole {
  consensus::Index first = 0, last = 0;
};

// What the repository has of the log.
struct SavedLog {
  consensus::Index first = 0;  // from here to `end` nothing is missing
  LogPoint end;
  consensus::Index needed_from = 0;  // what the archiver still wants of this node's log
  std::optional<LogHole> hole;       // before `first`, if it was found by this archiver

  // Whether it leads on from that set, now or as soon as it is saved so far.
  bool goes_on_from(const SetName& set) const { return set.entry + 1 >= first; }
};

struct ArchiverParts {
  std::shared_ptr<Place> place;
  store::NodeStore* node = nullptr;
  ClusterId cluster;
  std::vector<Recipient> recipients;
  const std::atomic<bool>* stopping = nullptr;  // save() ends behind the file under way
  std::size_t file_bytes = 4 * limits::mib;
  // A restore reads one file after the other. So what is in many small ones is written once more,
  // in one.
  std::size_t large_file_bytes = 32 * limits::mib;
  Millis large_file_every{600'000};
  // Is called before an entry that lowers the cluster version is archived.
  std::function<Result<void>(consensus::Index entry)> before_downgrade;
};

// After an error another one goes on.
class Archiver {
 public:
  explicit Archiver(ArchiverParts parts) : parts_{std::move(parts)} {}

  // The first call, which may be repeated: what the repository has. `segments`: in the order of
  // their first entries; `sets`: newest first.
  void continue_after(const std::vector<SegmentName>& segments, const std::vector<SetName>& sets);

  struct Saved {
    // Everything is there that was applied when the first of these calls began. Else it goes on
    // with another one, for which no new read point is needed.
    bool complete = false;
    consensus::Index entry = 0;     // the last one that was applied then
    record::Revision revision = 0;  // the last commit
  };
  // REQUIRES: the repository holds the log of this cluster. Errors: those of the place.
  Result<Saved> save();

  const SavedLog& log() const { return log_; }

  // Describes the end of the log after a complete save().
  const Mark& mark() const { return mark_; }
  // Spares the first save() from reading the commits before a mark of this cluster.
  void learn(const Mark& own) {
    if (mark_.revision == 0) mark_ = own;
  }

  struct Written {
    SegmentName name;
    std::optional<FileEntry> file;  // as write_segment() returns it
    bool is_large = false;
  };
  // The segments that were written since the last call.
  std::vector<Written> take_written() { return std::exchange(written_, {}); }

 private:
  // Up to where a call, and those that go on with it, save.
  struct Goal {
    consensus::Index entry = 0;
    Hash128 hash{};
    record::Revision revision = 0;
  };

  Result<Goal> begin();
  Result<void> announce_downgrades(const std::vector<consensus::Entry>& entries) const;
  // Returns whether there is more to save.
  Result<bool> save_piece(const Goal& goal);
  Result<void> write(const LogPoint& before, std::vector<consensus::Entry> entries,
                     const Goal& goal, LogPoint& end);
  Result<void> write_large(const Goal& goal);
  std::vector<consensus::Entry> entries_behind(consensus::Index entry) const;
  void pass_hole();

  const ArchiverParts parts_;
  SavedLog log_;
  Mark mark_;
  std::vector<Written> written_;
  std::optional<Goal> goal_;

  LogPoint large_end_;                             // of the last large file
  std::size_t small_bytes_ = 0, small_files_ = 0;  // behind it
};

}  // namespace mainstay::backup
