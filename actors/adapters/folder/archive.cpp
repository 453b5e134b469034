#include "actors/adapters/folder/archive.hpp"

#include <algorithm>
#include <utility>

#include "actors/adapters/folder/names.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::adapters {

// A Folder gives access to the files, locally or on an SFTP server. Its local_path() is set only
// for a local folder, and there_since() returns the time at which a file arrived at its path.
//
// archive_name() turns "orders.csv" and a version into "orders.<16 digits>.csv". name_of_archived()
// and digits_of_archived() extract the original name and the digits again.
namespace {

constexpr std::size_t half = 16;  // Half the number of digits in a version.
// An archived file is checked for changes for this long, at increasing intervals.
constexpr std::chrono::hours watched_for{1};
constexpr std::size_t watched_max = 1'000;
constexpr std::size_t names_max = 10'000;

constexpr std::size_t equal_deliveries_max = 1'000;

// Searches the versions that identical deliveries of a file can have. With the option
// `stamp_in_version`, every delivery needs its own version. However, a file's stamp (its size and
// time) on an SFTP server is accurate only to the minute. Identical deliveries within one minute
// therefore get the versions v, hash(v), hash(hash(v)) and so on, where v is `version`.
//
// Returns the first version in this chain that satisfies `is_it`, or "".
template <class Predicate>
std::string find_delivery(std::string version, const Predicate& is_it) {
  for (std::size_t i = 0; i < equal_deliveries_max; ++i, version = content_hash(version))
    if (is_it(version)) return version;
  return {};
}

// Returns the version for a file whose content was delivered under its name before, with other
// content in between (A, B, A). The first half is made unique with the file's stamp, and the second
// half remains that of the content hash.
std::string later_version(const std::string& hash, const std::string& stamp) {
  return content_hash(hash + stamp).substr(0, half) + hash.substr(half);
}

}  // namespace

Archive::Archive(Folder& folder, const sys::Clock& clock, const FolderSourceOptions& options)
    : folder_{folder}, clock_{clock}, options_{options} {}

Result<std::vector<Archive::Archived>> Archive::in_order(
    const std::function<bool(std::string_view name)>& wanted) const {
  TRY_ASSIGN(std::vector<Archived> files, by_name(wanted));
  TRY(sort_deliveries(files, SIZE_MAX));
  return files;
}

Result<std::vector<Archive::Archived>> Archive::by_name(
    const std::function<bool(std::string_view name)>& wanted) const {
  TRY_ASSIGN(std::vector<FolderEntry> all, folder_.list(options_.archive));
  std::map<std::string, std::int64_t> still_there;
  std::vector<Archived> files;
  for (FolderEntry& entry : all) {
    // Keeps only the cached times of files that still exist.
    still_there.insert(archived_at_.extract(entry.name));
    auto name = name_of_archived(entry.name);
    if (name && wanted(*name)) files.push_back({std::move(entry), std::move(*name)});
  }
  archived_at_ = std::move(still_there);
  std::ranges::stable_sort(files, {}, &Archived::name);
  return files;
}

Result<bool> Archive::sort_deliveries(std::vector<Archived>& files, std::size_t asked_max) const {
  // The cached times only save requests to a server, so a local folder is always queried again.
  if (folder_.local_path(options_.archive)) archived_at_.clear();
  for (std::size_t i = 0; i < files.size(); ++i) {
    const Archived& file = files[i];
    const bool shares_name = (i > 0 && files[i - 1].name == file.name) ||
                             (i + 1 < files.size() && files[i + 1].name == file.name);
    if (!shares_name || archived_at_.contains(file.entry.name)) continue;
    if (asked_max-- == 0) return false;
    const auto since = folder_.there_since(options_.archive + "/" + file.entry.name);
    if (!since && fails_the_folder(since.error())) return Failure{since.error()};
    archived_at_[file.entry.name] = since.value_or(0);
  }
  std::stable_sort(files.begin(), files.end(), [this](const Archived& a, const Archived& b) {
    if (a.name != b.name || a.entry.name == b.entry.name) return a.name < b.name;
    return archived_at_.at(a.entry.name) < archived_at_.at(b.entry.name);
  });
  return true;
}

Result<std::vector<Archive::Archived>> Archive::quarantined() const {
  TRY(folder_.make_directory(options_.quarantine));
  TRY_ASSIGN(std::vector<FolderEntry> all, folder_.list(options_.quarantine));
  std::map<std::string, std::multimap<std::int64_t, FolderEntry>, std::less<>> by_time;
  for (FolderEntry& entry : all) {
    const auto name = name_of_archived(entry.name);
    if (!name || is_unfinished(entry.name)) continue;
    const auto since = folder_.there_since(options_.quarantine + "/" + entry.name);
    if (!since && fails_the_folder(since.error())) return Failure{since.error()};
    by_time[*name].emplace(since.value_or(INT64_MAX), std::move(entry));
  }
  // Drops each quarantined file that is older than a successfully archived file of the same name.
  TRY_ASSIGN(const auto read,
             by_name([&by_time](std::string_view name) { return by_time.contains(name); }));
  for (const Archived& file : read) {
    auto& failed = by_time.at(file.name);
    if (failed.empty()) continue;
    const auto since = folder_.there_since(options_.archive + "/" + file.entry.name);
    if (!since && fails_the_folder(since.error())) return Failure{since.error()};
    failed.erase(failed.begin(), failed.lower_bound(since.value_or(0)));
  }
  std::vector<Archived> files;
  for (auto& [name, failed] : by_time)
    for (auto& [since, entry] : failed) files.push_back({std::move(entry), name});
  return files;
}

Result<std::string> Archive::version_of(const FolderEntry& entry, std::string_view content) const {
  std::string hash = content_hash(content);
  if (options_.stamp_in_version) {
    // Identical deliveries get the versions `first`, hash(first) and so on. This takes the first of
    // those versions that no archived file has.
    Result<bool> is_used = false;
    const std::string first = content_hash(hash + entry.stamp);
    const std::string unused = find_delivery(first, [&](const std::string& version) {
      is_used = folder_.exists(path_of(entry.name, version, ""));
      return !is_used.value_or(false);
    });
    TRY(is_used);
    return unused.empty() ? first : unused;
  }
  TRY_ASSIGN(const bool was_here,
             folder_.exists(options_.archive + "/" + archive_name(entry.name, hash)));
  if (!was_here) return hash;
  TRY_ASSIGN(std::string last, last_version(entry.name));
  // This content was archived before. If the last delivery under this name had the same content,
  // the file gets that delivery's version.
  if (last.empty() || last.substr(half) == hash.substr(half)) return last.empty() ? hash : last;
  return later_version(hash, entry.stamp);
}

// Returns the version of the last file that was archived under this name. Returns "" if there is no
// such file or it is unreadable.
Result<std::string> Archive::last_version(const std::string& name) const {
  if (const auto known = last_.find(name); known != last_.end()) return known->second;
  // Archiving may truncate a long name. A round trip with a dummy version gives the name as the
  // archive shows it.
  const auto archived_as = name_of_archived(archive_name(name, content_hash("")));
  TRY_ASSIGN(const auto files,
             in_order([&archived_as](std::string_view each) { return each == archived_as; }));
  if (files.empty()) return std::string{};
  const FolderEntry& last = files.back().entry;
  const auto content = folder_.read(options_.archive + "/" + last.name, options_.file_bytes_max);
  return content ? version_of_archived(last, *content) : std::string{};
}

std::string Archive::version_of_archived(const FolderEntry& entry, std::string_view content) const {
  const std::string hash = content_hash(content);
  const std::string digits = digits_of_archived(entry.name);
  // Without `stamp_in_version`, the version consists of the digits in the archived name and the
  // second half of the content hash. A file that was archived before the option was set has the
  // content's own digits in its name, and keeps that version.
  if (!options_.stamp_in_version || hash.starts_with(digits)) return digits + hash.substr(half);
  const std::string first = content_hash(hash + entry.stamp);
  const std::string found =
      find_delivery(first, [&digits](const std::string& each) { return each.starts_with(digits); });
  return found.empty() ? first : found;
}

bool Archive::is_version(std::string_view version, const std::string& stamp,
                         std::string_view content) const {
  const std::string hash = content_hash(content);
  if (options_.stamp_in_version)
    return !find_delivery(content_hash(hash + stamp), [version](const std::string& each) {
              return each == version;
            }).empty();
  return version.size() == hash.size() &&
         version.substr(half) == std::string_view{hash}.substr(half);
}

std::string Archive::path_of(const std::string& name, const std::string& version,
                             const std::string& reason) const {
  return (reason.empty() ? options_.archive : options_.quarantine) + "/" +
         archive_name(name, version);
}

Result<bool> Archive::is_waiting(const std::string& name, const std::string& stamp,
                                 const std::string& version, std::string& content) const {
  // A file whose content could not be read has the hash of its stamp as its version.
  const bool was_read = version != content_hash(stamp);
  if (options_.stamp_in_version && was_read) {
    TRY_ASSIGN(const bool is_archived, folder_.exists(path_of(name, version, "")));
    if (is_archived) return false;
  }
  auto read = folder_.read(options_.directory + "/" + name, options_.file_bytes_max);
  if (read) {
    content = *std::move(read);
    return is_version(version, stamp, content);
  }
  if (read.error().code == Errc::not_found) return false;
  if (fails_the_folder(read.error())) return Failure{read.error()};
  // The file cannot be read. If it was unreadable before too, it counts as the same file. If it was
  // readable before and is too large at present, it has been replaced.
  if (!was_read || read.error().code == Errc::too_large) return !was_read;
  return Failure{read.error()};
}

Result<void> Archive::return_if_other(const std::string& name, const std::string& stamp,
                                      const std::string& version, const std::string& reason) {
  constexpr int other_names_max = 100;
  const Watched file{name, path_of(name, version, reason), version, stamp, "", {}, {}};
  const auto is_other = has_grown(file);
  if (!is_other && fails_the_folder(is_other.error())) return Failure{is_other.error()};
  if (!is_other.value_or(false)) return {};
  last_.erase(name);
  // If the original name is taken, the file is moved back as "orders~1.csv", "orders~2.csv" and so
  // on.
  const std::filesystem::path plain{name};
  for (int i = 0; i < other_names_max; ++i) {
    const std::string back =
        options_.directory + "/" +
        (i == 0 ? name
                : plain.stem().string() + "~" + std::to_string(i) + plain.extension().string());
    TRY_ASSIGN(const bool is_taken, folder_.exists(back));
    if (is_taken) continue;
    TRY_ASSIGN(const std::string now, folder_.stamp_at(file.path));
    TRY(folder_.move(file.path, now, back));
    log_warn("adapter",
             "{}: the sender replaced the file while it was being archived. The new file was moved "
             "back to {}",
             name, back);
    return {};
  }
  return fail(Errc::io_error, "cannot move the unread file '" + file.path + "' back to '" +
                                  options_.directory + "'. Move it there yourself");
}

Result<void> Archive::put(const std::string& name, const std::string& stamp,
                          const std::string& version, const std::string& reason) {
  const std::string to = path_of(name, version, reason);
  if (!reason.empty()) TRY(folder_.write(to + ".reason", reason + "\n"));
  TRY_ASSIGN(std::string left, folder_.move(options_.directory + "/" + name, stamp, to));
  if (reason.empty()) {
    if (last_.size() == names_max) last_.clear();
    last_.insert_or_assign(name, version);
    archived_at_.erase(archive_name(name, version));
  }
  if (!options_.by_rename) add({name, to, version, stamp, std::move(left), {}, {}});
  return {};
}

void Archive::watch(const std::string& name, const std::string& stamp, const std::string& version,
                    const std::string& reason) {
  // On an SFTP server, the stamp from a directory listing is not comparable with the result of
  // `stamp_at()`. The last known stamp is left empty there, so that the first check for changes
  // reads the file.
  const bool is_local = folder_.local_path(options_.archive).has_value();
  add({name, path_of(name, version, reason), version, stamp, is_local ? stamp : "", {}, {}});
}

void Archive::add(Watched file) {
  // An equal path means an equal name and version. The file has overwritten any earlier file at
  // that path, so the earlier entry is dropped.
  std::erase_if(watched_, [&file](const Watched& each) { return each.path == file.path; });
  file.since = clock_.monotonic();
  file.next = file.since + options_.settle / 4;
  watched_.push_back(std::move(file));
  if (watched_.size() > watched_max) watched_.pop_front();
}

void Archive::return_what_grew() {
  const MonotonicTime now = clock_.monotonic();
  const bool is_local = folder_.local_path(options_.archive).has_value();
  std::deque<Watched> still;
  for (Watched& file : std::exchange(watched_, {})) {
    bool is_over = now - file.since > watched_for;
    if (file.next <= now) {
      auto stamp = folder_.stamp_at(file.path);
      // The file is read only if its stamp has changed. If the content is the same, the stamp is
      // updated.
      const auto grown = stamp && *stamp != file.stamp ? has_grown(file) : Result<bool>{false};
      if (!stamp)
        is_over = is_over || stamp.error().code == Errc::not_found;
      else if (grown && *grown)
        is_over = go_back(file, *stamp);
      else if (grown)
        file.stamp = std::move(*stamp);
      // Schedules the next check of this file. The interval grows with the time since watching
      // began, and grows faster on an SFTP server.
      file.next = now + std::max<MonotonicTime::duration>((now - file.since) / (is_local ? 4 : 1),
                                                          options_.settle / 4);
    }
    if (!is_over) still.push_back(std::move(file));
  }
  watched_ = std::move(still);
}

// Returns true if the file's content has changed. A changed timestamp alone, as after a restore
// from a backup, does not count. Returns an error if the file cannot be read.
Result<bool> Archive::has_grown(const Watched& file) const {
  const auto content = folder_.read(file.path, options_.file_bytes_max);
  if (content) return !is_version(file.version, file.taken, *content);
  if (content.error().code != Errc::too_large) return Failure{content.error()};
  // The file is too large to read. That is a change only if it could be read before. A file that
  // was never read has the hash of its stamp as its version.
  return file.version != content_hash(file.taken);
}

// Moves a file back to the input directory. Returns false if it must be tried again later, for
// example because another file has its name.
bool Archive::go_back(const Watched& file, const std::string& stamp) {
  const std::string to = options_.directory + "/" + file.name;
  const auto taken = folder_.exists(to);
  if (!taken || *taken) return false;
  const auto moved = folder_.move(file.path, stamp, to);
  if (!moved) return moved.error().code == Errc::not_found;
  log_warn(
      "adapter",
      "{}: the file changed after it was read, so the adapter reads the whole file again. "
      "Configure the sender to rename each file when it is complete (see the setting 'arrival')",
      file.name);
  return true;
}

}  // namespace mainstay::adapters
