// Raises notices (reports that an operator should check) about inbound files whose documents may be
// missing. These are quarantined files and symbolic links. The class is not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/adapters/folder/folder_source.hpp"

namespace mainstay::adapters {

// The functions fail only if accessing the folder or storing a notice fails.
class FolderDoubts {
 public:
  // The objects passed by reference must outlive this object.
  FolderDoubts(Folder& folder, const sys::Clock& clock, const FolderSource& source,
               const integration::NoticeBoard& notices)
      : folder_{folder}, clock_{clock}, source_{source}, notices_{notices} {}

  // Reports the symbolic links and special files in the input directory, and withdraws the notices
  // of files that have left the quarantine. Call this after each listing of the input directory.
  Result<void> review();
  // Reports a quarantined file until it leaves the quarantine directory. `name` is its name there.
  Result<void> quarantine(const std::string& name);

 private:
  // review() calls these two functions. The first reports links and special files, and the second
  // withdraws the notices of files that have left the quarantine.
  Result<void> review_links();
  Result<void> review_quarantine();

  Folder& folder_;
  const sys::Clock& clock_;
  const FolderSource& source_;
  const integration::NoticeBoard& notices_;
  // The notices about links that were last reported.
  std::optional<std::vector<integration::Notice>> links_;
  MonotonicTime next_review_{};  // The time of the next check of the quarantine directory.
};

}  // namespace mainstay::adapters
