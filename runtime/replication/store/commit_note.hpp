// Records the last applied log entry in the file commit-note.txt. After a crash, the records return
// to their last checkpoint, and the log does not show which later entries were committed. Without
// the note, a leader that lacks these entries could replace them undetected.
//
//   note := incarnation " " index " " term " " crc32c newline     All numbers are hexadecimal.
//
// The file is never synced, and it is used only if it matches the log. A node also works without
// it.
#pragma once

#include <optional>

#include "runtime/replication/store/node_store.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

// Writes the note. Only the applying thread uses this class.
class CommitNote {
 public:
  explicit CommitNote(const NodeStore& store);

  void write(consensus::Index index, consensus::Term term);

 private:
  Incarnation incarnation_;
  std::optional<sys::File> file_;  // Empty if the file cannot be opened.
};

// Returns true if the directory has a note from this incarnation, which shows that it has applied a
// committed entry. False does not prove the opposite, because the note may be lost or unreadable.
// The function works without opening the store.
bool has_noted_commit(const sys::Path& directory, Incarnation incarnation);

// Applies the log up to the noted entry, durably. REQUIRES: nothing else applies entries yet.
Result<void> apply_noted_commits(NodeStore& store);

}  // namespace mainstay::store
