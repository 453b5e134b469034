// Sorts the files of one directory by the time at which they were written. Their names do not give
// that order, since orders_10.csv sorts before orders_9.csv. The class is not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/folder/archive.hpp"
#include "actors/adapters/folder/folder.hpp"

namespace mainstay::adapters {

// Compares names, treating runs of digits as numbers. This orders files that have the same time.
bool is_naturally_before(std::string_view a, std::string_view b);

class ArrivalOrder {
 public:
  // `folder` must outlive this.
  explicit ArrivalOrder(Folder& folder) : folder_{folder} {}

  // Sorts the files oldest first, and drops files that no longer exist. It queries the times of at
  // most `asked_max` files. If that is not enough, it returns false, and the next call continues.
  Result<bool> sort(const std::string& directory, std::vector<FolderEntry>& files,
                    std::size_t asked_max = SIZE_MAX);
  // Works like sort() for archived files, and keeps the order of files with the same name.
  // REQUIRES: `files` is sorted by original name, and then by the time of archiving.
  Result<bool> sort_archived(const std::string& directory, std::vector<Archive::Archived>& files,
                             std::size_t asked_max);
  // Drops the cached write time of a file. The cache recognizes a file by its name and stamp (a
  // fingerprint of its size and time), but the next upload with this name may have the same stamp.
  void forget(const std::string& name) { times_.erase(name); }

 private:
  struct Written {
    std::string stamp;
    std::int64_t at = 0;
  };

  Result<bool> learn_times(const std::string& directory, const std::vector<FolderEntry>& files,
                           std::size_t asked_max);

  Folder& folder_;
  // The cached write times of the files that were last sorted, by file name.
  std::map<std::string, Written> times_;
};

}  // namespace mainstay::adapters
