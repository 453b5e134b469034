#include "actors/adapters/folder/folder_files.hpp"

#include <algorithm>
#include <tuple>

#include "actors/adapters/folder/names.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::adapters {

using integration::LeftFiles;

namespace {

// A file that matches no pattern is overdue only after this time, because a sender may upload under
// any name and rename the file afterwards.
constexpr std::chrono::seconds misnamed_wait_max{5};
// A file with a temporary upload name is reported only after it has been unchanged for this time.
constexpr std::chrono::hours upload_pause_max{1};
// The maximum number of file timestamps that one call fetches from a server. Each needs a request.
constexpr std::size_t server_dates_max = 20;
// The pause between two listings of the outbound directories is this time multiplied by the number
// of files, so a large directory is listed less often.
constexpr Millis listing_pause_per_file{10};

}  // namespace

FolderFiles::FolderFiles(Folder& folder, const sys::Clock& clock, const FolderSource& source,
                         const std::vector<FolderSink>& sinks, BeforeReplay before_replay)
    : folder_{folder}, clock_{clock}, source_{source}, before_replay_{std::move(before_replay)} {
  for (const FolderSink& sink : sinks) {
    std::optional<Millis>& within = outbound_[sink.directory];
    if (!sink.done.empty()) within = std::max(within.value_or(Millis{0}), sink.collect_within);
  }
}

// Converts a file time from the folder to WallTime. A local folder counts nanoseconds, and an SFTP
// server counts seconds.
WallTime FolderFiles::wall_time(const std::string& directory, std::int64_t time) const {
  if (folder_.local_path(directory)) return WallTime{std::chrono::nanoseconds{time}};
  return WallTime{std::chrono::seconds{std::clamp<std::int64_t>(time, 0, UINT32_MAX)}};
}

// Returns the files with their write times. A file whose time is not known yet gets the current
// time.
Result<std::vector<FolderFiles::WaitingFile>> FolderFiles::dated(
    const std::string& directory, const std::vector<FolderEntry>& files) {
  std::size_t requests = folder_.local_path(directory) ? SIZE_MAX : server_dates_max;
  Times& times = times_[directory];
  Times known = std::exchange(times, {});
  std::vector<WaitingFile> all;
  for (const FolderEntry& file : files) {
    const std::pair name{file.name, file.stamp};
    const std::string path = directory + "/" + file.name;
    times.insert(known.extract(name));
    if (!times.contains(name) && requests > 0) {
      --requests;
      const auto written =
          outbound_.contains(directory) ? folder_.modified_at(path) : folder_.written_at(path);
      if (!written && written.error().code == Errc::not_found) continue;
      if (!written && written.error().code != Errc::io_error) return Failure{written.error()};
      times[name] = written ? wall_time(directory, *written) : clock_.wall();
    }
    all.push_back({utf8_name(path), times.contains(name) ? times[name] : clock_.wall()});
  }
  return all;
}

LeftFiles FolderFiles::summary_of(std::vector<WaitingFile> files) {
  // Sorts overdue files first, and then oldest first.
  std::sort(files.begin(), files.end(), [](const WaitingFile& a, const WaitingFile& b) {
    return std::tie(b.is_overdue, a.written, a.path) < std::tie(a.is_overdue, b.written, b.path);
  });
  LeftFiles summary;
  for (WaitingFile& file : files) {
    if (++summary.count == 1) summary.since = time_text(file.written);
    if (file.is_overdue) ++summary.overdue;
    if (summary.names.size() < LeftFiles::names_max) summary.names.push_back(std::move(file.path));
  }
  return summary;
}

Result<LeftFiles> FolderFiles::unread() {
  const std::string& directory = source_.options().directory;
  TRY_ASSIGN(std::vector<WaitingFile> files, dated(directory, source_.passed_over()));
  const WallTime now = clock_.wall();
  std::erase_if(files, [&](const WaitingFile& file) {
    return is_unfinished(file.path.substr(directory.size() + 1)) &&
           now - file.written < upload_pause_max;
  });
  for (WaitingFile& file : files)
    file.is_overdue = std::chrono::abs(now - file.written) >= misnamed_wait_max;
  return summary_of(std::move(files));
}

Result<LeftFiles> FolderFiles::uncollected() {
  if (clock_.monotonic() < next_listing_) return uncollected_;
  std::vector<WaitingFile> all;
  for (const auto& [directory, within] : outbound_) {
    TRY_ASSIGN(const bool exists, folder_.exists(directory + "/"));
    if (!exists) continue;
    TRY_ASSIGN(std::vector<FolderEntry> entries, folder_.list(directory));
    std::erase_if(entries, [](const FolderEntry& entry) { return is_unfinished(entry.name); });
    TRY_ASSIGN(std::vector<WaitingFile> files, dated(directory, entries));
    for (WaitingFile& file : files) {
      file.is_overdue = within && clock_.wall() - file.written >= *within;
      all.push_back(std::move(file));
    }
  }
  next_listing_ =
      clock_.monotonic() + listing_pause_per_file * static_cast<Millis::rep>(all.size());
  return uncollected_ = summary_of(std::move(all));
}

Result<std::vector<std::string>> FolderFiles::archived(std::optional<Millis> age) {
  const std::string& archive = source_.options().archive;
  TRY(folder_.make_directory(archive));
  TRY_ASSIGN(const auto files, source_.archived());
  WallTime before;
  if (age) {
    // The file server's clock may differ from this node's clock. The time of a freshly written
    // probe file gives the current time on the clock that dated the archived files.
    const std::string probe = archive + "/.mainstay-clock";
    TRY(folder_.write(probe, "\n"));
    TRY_ASSIGN(const std::int64_t now, folder_.there_since(probe));
    before = wall_time(archive, now) - *age;
  }
  std::vector<std::string> names;
  for (const Archive::Archived& file : files) {
    if (age) {
      const auto since = folder_.there_since(archive + "/" + file.entry.name);
      if (!since && since.error().code != Errc::not_found && since.error().code != Errc::io_error)
        return Failure{since.error()};
      if (!since || wall_time(archive, *since) > before) continue;
    }
    names.push_back(file.entry.name);
  }
  return names;
}

}  // namespace mainstay::adapters
