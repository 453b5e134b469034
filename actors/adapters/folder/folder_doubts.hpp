// Raises notices (reports that an operator should check) about inbound files whose documents may be
// missing or incomplete. These are quarantined files, symbolic links and uploads that may have been
// interrupted. The class is not thread-safe.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/adapters/folder/folder_source.hpp"

namespace mainstay::adapters {

// The functions fail only if accessing the folder or storing a notice fails.
class FolderDoubts {
 public:
  // The objects passed by reference must outlive this object.
  FolderDoubts(Folder& folder, const sys::Clock& clock, const FolderSource& source,
               const integration::ReportsNotices& notices, FolderSource::TypeOf type_of,
               FolderSource::HasLines has_lines)
      : folder_{folder},
        clock_{clock},
        source_{source},
        notices_{notices},
        type_of_{std::move(type_of)},
        has_lines_{std::move(has_lines)} {}

  // Reports the symbolic links and special files in the input directory, and withdraws the notices
  // of files that have left the quarantine. Call this after each listing of the input directory.
  Result<void> review();
  // Reports a quarantined file until it leaves the quarantine directory. `name` is its name there.
  Result<void> quarantine(const std::string& name);
  // Returns the time from which a file that has stopped changing may be read. This is normally
  // `unchanged_since`. It is later if the file ends in the middle of a line.
  Result<MonotonicTime> readable_at(const FolderEntry& entry, MonotonicTime unchanged_since);

 private:
  // review() calls these two functions. The first reports links and special files, and the second
  // withdraws the notices of files that have left the quarantine.
  Result<void> review_links();
  Result<void> review_quarantine();
  // Returns true if the sender of this message type routinely omits the final line break.
  Result<bool> never_ends_lines(const std::string& type);
  std::string path_of(const std::string& name) const;

  Folder& folder_;
  const sys::Clock& clock_;
  const FolderSource& source_;
  const integration::ReportsNotices& notices_;
  // Returns the message type for a file name.
  const FolderSource::TypeOf type_of_;
  // Returns true if a complete file of this name usually ends with a line break. It may be null.
  const FolderSource::HasLines has_lines_;
  // The notices about links that were last reported.
  std::optional<std::vector<integration::Notice>> links_;
  MonotonicTime next_review_{};       // The time of the next check of the quarantine directory.
  std::set<std::string> open_ended_;  // The message types whose sender writes no final line break.
  FolderEntry held_;  // The last file that was delayed because it ended in the middle of a line.
  // The hash of the content of `held_`.
  std::string held_hash_;
};

}  // namespace mainstay::adapters
