#include "actors/adapters/folder/sftp_folder.hpp"

#include "runtime/base/log.hpp"

namespace mainstay::adapters {

Result<std::vector<FolderEntry>> SftpFolder::list(const std::string& directory) {
  std::vector<std::string> others;
  auto files = sftp_.list(directory, &others);
  if (!files)
    return fail(files.error().code == Errc::not_found ? Errc::unavailable : files.error().code,
                files.error().message);
  ignored_.report(directory, others);
  std::vector<FolderEntry> entries;
  for (remote::SftpFile& file : *files)
    if (!file.is_folder)
      entries.push_back({std::move(file.name), file.size, std::move(file.stamp)});
  return entries;
}

Result<std::string> SftpFolder::read(const std::string& path, std::size_t bytes_max) {
  TRY_ASSIGN(const std::int64_t before, sftp_.changed(path));
  auto content = sftp_.read(path, bytes_max);
  if (content) read_ = {path, before};
  if (!content && content.error().code == Errc::too_large)
    return fail(Errc::too_large, content.error().message + " (file_bytes_max)");
  return content;
}

Result<void> SftpFolder::write(const std::string& path, std::string_view content) {
  auto done = sftp_.write(path, content, path + ".tmp");
  // An earlier attempt has already written the file.
  if (!done && done.error().code == Errc::already_exists) return {};
  if (!done) made_.clear();  // The directory may have been removed.
  if (!done && done.error().code == Errc::storage_full)
    return fail(Errc::io_error, done.error().message);
  return done;
}

Result<std::string> SftpFolder::move(const std::string& from, const std::string&,
                                     const std::string& to) {
  TRY_ASSIGN(const std::int64_t now, sftp_.changed(from));
  if (read_.first == from && read_.second != now)
    return fail(Errc::not_found, "'" + from + "' was changed or replaced after it was read");
  read_ = {};
  const auto done = sftp_.rename(from, to);
  if (done) return std::to_string(now);
  // SFTP reports an existing target only as a general failure, so the target is checked.
  if (done.error().code != Errc::io_error) return Failure{done.error()};
  TRY_ASSIGN(const bool is_taken, exists(to));
  if (!is_taken) return Failure{done.error()};
  TRY(replace(from, to));
  return std::to_string(now);
}

// Renames `from` to an existing `to`, which SFTP cannot do in one step. If both files have the same
// content, the target is removed first. Otherwise, it is renamed to "<to>.<modification time>". The
// source is never removed instead, because its sender could just have replaced it with a new file.
Result<void> SftpFolder::replace(const std::string& from, const std::string& to) {
  constexpr std::uint64_t compared_bytes_max = 256U << 20;
  TRY_ASSIGN(const std::uint64_t size, sftp_.size(from));
  TRY_ASSIGN(const std::uint64_t other_size, sftp_.size(to));
  bool is_same = size == other_size && size <= compared_bytes_max;
  if (is_same) {
    TRY_ASSIGN(const std::string source, sftp_.read(from, size + 1));
    TRY_ASSIGN(const std::string target, sftp_.read(to, size + 1));
    is_same = source == target;
  }
  if (is_same) {
    TRY(sftp_.remove(to));
  } else {
    TRY_ASSIGN(const std::int64_t changed, sftp_.changed(to));
    const std::string aside = to + "." + std::to_string(changed);
    TRY(sftp_.rename(to, aside));
    log_warn("adapter", "{}: another file needs this name, so the file was renamed to {}", to,
             aside);
  }
  return sftp_.rename(from, to);
}

Result<std::string> SftpFolder::stamp_at(const std::string& path) {
  TRY_ASSIGN(const std::int64_t now, sftp_.changed(path));
  return std::to_string(now);
}

Result<void> SftpFolder::make_directory(const std::string& directory) {
  if (made_.contains(directory)) return {};
  TRY(sftp_.make_directory(directory));
  made_.insert(directory);
  return {};
}

}  // namespace mainstay::adapters
