// Reports the inbound files whose documents may be missing or incomplete: quarantined files,
// symbolic links, and uploads that may have broken off. One thread.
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

// All errors are those of the folder or of the notices.
class FolderDoubts {
 public:
  // The first four must outlive this.
  FolderDoubts(Folder& folder, const sys::Clock& clock, const FolderSource& source,
               const integration::ReportsNotices& notices, FolderSource::TypeOf type_of,
               FolderSource::HasLines has_lines)
      : folder_{folder},
        clock_{clock},
        source_{source},
        notices_{notices},
        type_of_{std::move(type_of)},
        has_lines_{std::move(has_lines)} {}

  // Call this after each listing of the input directory.
  Result<void> review();
  // `name` is the file's name in the quarantine. It is reported until it leaves that directory.
  Result<void> quarantine(const std::string& name);
  // Returns `unchanged_since` if a settled file may be read now. A file that ends in the middle of
  // a line must wait until the returned time.
  Result<MonotonicTime> readable_at(const FolderEntry& entry, MonotonicTime unchanged_since);

 private:
  Result<void> review_links();
  Result<void> review_quarantine();
  Result<bool> never_ends_lines(const std::string& type);
  std::string path_of(const std::string& name) const;

  Folder& folder_;
  const sys::Clock& clock_;
  const FolderSource& source_;
  const integration::ReportsNotices& notices_;
  const FolderSource::TypeOf type_of_;
  const FolderSource::HasLines has_lines_;
  std::optional<std::vector<integration::Notice>> links_;  // As they were last reported.
  MonotonicTime next_review_{};                            // Of the quarantine.
  std::set<std::string> open_ended_;  // The types whose sender writes no final line break.
  FolderEntry held_;                  // The last file that had to wait.
  std::string held_hash_;
};

}  // namespace mainstay::adapters
