#include "actors/adapters/folder/folder_doubts.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "actors/adapters/folder/names.hpp"

namespace mainstay::adapters {

namespace {

using integration::Notice;

constexpr const char* quarantined_notice = "quarantined";
constexpr const char* link_notice = "not_a_file";
constexpr const char* cut_notice = "maybe_incomplete";
constexpr Millis quarantine_review_pause{5'000};
// A file that ends within a line may be a stalled upload. It is delayed for this many times the
// setting `settle`, but at most for `cut_upload_wait_max`. Then it is read and reported.
constexpr int cut_upload_settle_periods = 15;
constexpr Millis cut_upload_wait_max{600'000};
// The maximum number of archived files to examine when checking whether a sender habitually omits
// the final line break.
constexpr std::size_t habit_files_max = 3;

// Returns true if the content does not end with a line break. Trailing zero bytes (from UTF-16),
// spaces and the end-of-file mark of old programs are ignored.
bool ends_within_line(std::string_view content) {
  const std::size_t last = content.find_last_not_of(std::string_view{"\0\x1a ", 3});
  return last != std::string_view::npos && content[last] != '\n' && content[last] != '\r';
}

}  // namespace

std::string FolderDoubts::path_of(const std::string& name) const {
  return source_.options().directory + "/" + name;
}

Result<void> FolderDoubts::review() {
  TRY(review_links());
  if (clock_.monotonic() < next_review_) return {};
  next_review_ = clock_.monotonic() + quarantine_review_pause;
  return review_quarantine();
}

Result<void> FolderDoubts::review_links() {
  std::vector<Notice> links;
  for (const std::string& name : folder_.ignored(source_.options().directory))
    if (!is_unfinished(name))
      links.push_back({link_notice, path_of(utf8_name(name)),
                       "the adapter does not read symbolic links or special files. Deliver a "
                       "regular file instead"});
  if (links_ != links) TRY(notices_.report(links, link_notice));
  links_ = std::move(links);
  return {};
}

Result<void> FolderDoubts::quarantine(const std::string& name) {
  return notices_.report(
      {{quarantined_notice, source_.options().quarantine + "/" + name,
        "the file could not be read, as its .reason file explains. Correct it and move it back, or "
        "remove it if its documents have arrived in another file"}});
}

Result<void> FolderDoubts::review_quarantine() {
  TRY_ASSIGN(const std::vector<std::string> reported, notices_.reported(quarantined_notice));
  if (reported.empty()) return {};
  const std::string directory = source_.options().quarantine + "/";
  std::set<std::string> present;
  TRY_ASSIGN(const bool exists, folder_.exists(directory));
  if (exists) {
    TRY_ASSIGN(const auto entries, folder_.list(source_.options().quarantine));
    for (const FolderEntry& entry : entries) present.insert(directory + entry.name);
  }
  // Reporting a notice without a text withdraws it.
  std::vector<Notice> withdrawn;
  for (const std::string& path : reported)
    if (!present.contains(path)) withdrawn.push_back({quarantined_notice, path});
  return withdrawn.empty() ? Result<void>{} : notices_.report(withdrawn);
}

// Returns true if the sender routinely omits the final line break. The evidence comes from archived
// files, so it survives a restart.
Result<bool> FolderDoubts::never_ends_lines(const std::string& type) {
  if (open_ended_.contains(type)) return true;
  TRY_ASSIGN(const auto files, source_.archived());
  const FolderSourceOptions& options = source_.options();
  std::size_t seen = 0;
  for (auto file = files.rbegin(); file != files.rend() && seen < habit_files_max; ++file) {
    if (type_of_(file->name) != type || !has_lines_(file->name) || file->entry.size == 0) continue;
    const auto content =
        folder_.read(options.archive + "/" + file->entry.name, options.file_bytes_max);
    if (!content || !ends_within_line(*content)) return false;
    ++seen;
  }
  // At least two such files are required, because a single file may itself have been a broken
  // upload.
  if (seen > 1) open_ended_.insert(type);
  return seen > 1;
}

// Returns the time from which the file may be read: `unchanged_since` if it can be read at once, or
// else the end of a delay. A file without a final line break may be a stalled upload, so there are
// four cases:
//
//   1. The file ends with a line break. It can be read.
//   2. The line break is missing, but this sender always omits it. The file can be read.
//   3. The line break is missing, and the delay is not over. The file must wait until `end`.
//   4. The line break is still missing after the delay. The file is read, and gets a notice.
Result<MonotonicTime> FolderDoubts::readable_at(const FolderEntry& entry,
                                                MonotonicTime unchanged_since) {
  if (!has_lines_ || !has_lines_(entry.name)) return unchanged_since;
  const FolderSourceOptions& options = source_.options();
  const std::string path = path_of(entry.name), type = type_of_(entry.name).value_or("");
  const MonotonicTime end =
      unchanged_since + std::min(options.settle * cut_upload_settle_periods, cut_upload_wait_max);
  const bool is_over = end <= clock_.monotonic();
  // The file is already being delayed and has not changed, so it need not be read again.
  if (!is_over && held_.name == entry.name && held_.stamp == entry.stamp) return end;
  const auto content = folder_.read(path, options.file_bytes_max);
  if (!content && (content.error().code == Errc::unavailable ||
                   content.error().code == Errc::deadline_exceeded))
    return Failure{content.error()};
  if (!content) return unchanged_since;  // The error is reported when the source reads the file.
  if (!ends_within_line(*content)) {
    open_ended_.erase(type);
    // `held_` is the last file that was delayed as a possible partial upload. If this file starts
    // with the same content, it completes that upload, and the notice about it is withdrawn. The
    // name is not enough, because the next day's file may have the same name.
    if (held_.name == entry.name &&
        content_hash(std::string_view{*content}.substr(0, held_.size)) == held_hash_)
      TRY(notices_.report({{cut_notice, archive_name(entry.name, held_hash_)}}));
    return unchanged_since;
  }
  TRY_ASSIGN(const bool is_habit, never_ends_lines(type));
  if (is_habit) return unchanged_since;
  held_ = entry;
  held_hash_ = content_hash(*content);
  if (!is_over) return end;
  TRY(notices_.report(
      {{cut_notice, archive_name(entry.name, held_hash_),
        fmt::format("'{}' ends without a line break, so its upload may have broken off. The hub "
                    "has applied it. Check its last row with the sender",
                    entry.name)}}));
  return unchanged_since;
}

}  // namespace mainstay::adapters
