#include "actors/adapters/folder/arrival_order.hpp"

#include <algorithm>

#include "runtime/base/ascii.hpp"

namespace mainstay::adapters {

namespace {

// Removes the leading digits from `name`, and returns them without leading zeros.
std::string_view take_number(std::string_view& name) {
  std::string_view digits = name.substr(0, name.find_first_not_of("0123456789"));
  name.remove_prefix(digits.size());
  digits.remove_prefix(std::min(digits.find_first_not_of('0'), digits.size()));
  return digits;
}

// Sorts by time, then by name. Items of the same time and name keep their order.
template <class Item>
void sort_by_time(std::vector<std::pair<std::int64_t, Item>> timed, std::vector<Item>& items) {
  std::stable_sort(timed.begin(), timed.end(), [](const auto& a, const auto& b) {
    return a.first != b.first ? a.first < b.first
                              : is_naturally_before(a.second.name, b.second.name);
  });
  items.clear();
  for (auto& each : timed) items.push_back(std::move(each.second));
}

}  // namespace

bool is_naturally_before(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty()) {
    if (is_digit(a.front()) && is_digit(b.front())) {
      const std::string_view x = take_number(a), y = take_number(b);
      if (x != y) return x.size() != y.size() ? x.size() < y.size() : x < y;
    } else if (a.front() != b.front()) {
      return a < b;
    } else {
      a.remove_prefix(1);
      b.remove_prefix(1);
    }
  }
  return a.empty() && !b.empty();
}

// Updates `times_` to hold the write times of exactly these files, except those that have vanished.
// Returns false if that needs more than `asked_max` queries.
Result<bool> ArrivalOrder::learn_times(const std::string& directory,
                                       const std::vector<FolderEntry>& files,
                                       std::size_t asked_max) {
  std::map<std::string, Written> current;
  for (const FolderEntry& file : files)
    if (auto known = times_.extract(file.name); known && known.mapped().stamp == file.stamp)
      current.insert(std::move(known));
  times_ = std::move(current);
  for (const FolderEntry& file : files) {
    if (times_.contains(file.name)) continue;
    if (asked_max-- == 0) return false;
    const auto at = folder_.written_at(directory + "/" + file.name);
    // An I/O error on a single file is ignored here. It is reported when the file is read.
    if (at || at.error().code == Errc::io_error)
      times_[file.name] = {file.stamp, at.value_or(0)};
    else if (at.error().code != Errc::not_found)
      return Failure{at.error()};
  }
  return true;
}

Result<bool> ArrivalOrder::sort(const std::string& directory, std::vector<FolderEntry>& files,
                                std::size_t asked_max) {
  if (files.size() < 2) return true;
  TRY_ASSIGN(const bool knows_all, learn_times(directory, files, asked_max));
  if (!knows_all) return false;
  std::vector<std::pair<std::int64_t, FolderEntry>> timed;
  for (FolderEntry& file : files)
    if (const auto known = times_.find(file.name); known != times_.end())
      timed.emplace_back(known->second.at, std::move(file));
  sort_by_time(std::move(timed), files);
  return true;
}

Result<bool> ArrivalOrder::sort_archived(const std::string& directory,
                                         std::vector<Archive::Archived>& files,
                                         std::size_t asked_max) {
  std::vector<FolderEntry> entries;
  entries.reserve(files.size());
  for (const Archive::Archived& file : files) entries.push_back(file.entry);
  TRY_ASSIGN(const bool knows_all, learn_times(directory, entries, asked_max));
  if (!knows_all) return false;
  std::vector<std::pair<std::int64_t, Archive::Archived>> timed;
  for (Archive::Archived& file : files) {
    const auto known = times_.find(file.entry.name);
    if (known == times_.end()) continue;
    std::int64_t at = known->second.at;
    // A later delivery of the same name must not sort first, even if its write time is older.
    if (!timed.empty() && timed.back().second.name == file.name)
      at = std::max(at, timed.back().first);
    timed.emplace_back(at, std::move(file));
  }
  sort_by_time(std::move(timed), files);
  return true;
}

}  // namespace mainstay::adapters
