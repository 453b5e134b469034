#include "actors/adapters/folder/folder_doubts.hpp"

#include <set>

#include "actors/adapters/folder/names.hpp"

namespace mainstay::adapters {

namespace {

using integration::Notice;

constexpr const char* quarantined_notice = "quarantined";
constexpr const char* link_notice = "not_a_file";
constexpr Millis quarantine_review_pause{5'000};

}  // namespace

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
      links.push_back({link_notice, source_.options().directory + "/" + utf8_name(name),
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

}  // namespace mainstay::adapters
