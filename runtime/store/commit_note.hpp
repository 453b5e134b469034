// After a crash the records return to their last checkpoint, and the log does not say which later
// entries were committed. A leader that lacks these entries could then replace them unnoticed. The
// file commit-note.txt therefore names the last applied entry:
//
//   note := incarnation " " index " " term " " crc32c "\n"     All numbers are hexadecimal.
//
// The file is never synced, and it is used only if it matches the log. A node works without it.
#pragma once

#include <optional>

#include "runtime/store/node_store.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

// Used by the applying thread.
class CommitNote {
 public:
  explicit CommitNote(const NodeStore& store);

  void write(consensus::Index index, consensus::Term term);

 private:
  Incarnation incarnation_;
  std::optional<sys::File> file_;  // Empty if the file cannot be opened.
};

// Whether this incarnation has ever applied a committed entry. The store need not open.
bool has_noted_commit(const sys::Path& directory, Incarnation incarnation);

// Applies the log up to the noted entry, durably. REQUIRES: nothing else applies entries yet.
Result<void> apply_noted_commits(NodeStore& store);

}  // namespace mainstay::store
