#include "runtime/operations/backup/storage/s3_listing.hpp"

#include <algorithm>
#include <utility>

#include <pugixml.hpp>

#include "runtime/base/ascii.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::backup {

namespace {

constexpr unsigned s3_page_keys_default = 1'000;

Failure invalid_listing(const std::string& why) {
  return fail(Errc::unavailable, "the server's listing is invalid or incomplete: " + why);
}

Result<pugi::xml_node> root_of_page(pugi::xml_document& document, std::string_view xml,
                                    const char* name) {
  if (document.load_buffer(xml.data(), xml.size()) && document.child(name))
    return document.child(name);
  return invalid_listing(std::string{"the response is not a complete "} + name + " document");
}

// Returns true if another page follows. A page without IsTruncated counts as the last page only if
// it is not full and offers no continuation.
bool is_truncated(const pugi::xml_node& page, std::size_t entries, std::string_view continuation) {
  const std::string flag = lower(trimmed(page.child_value("IsTruncated"), " \t\r\n"));
  if (!flag.empty()) return flag != "false";
  return !continuation.empty() ||
         entries >= std::max(1U, page.child("MaxKeys").text().as_uint(s3_page_keys_default));
}

// Returns the object key without `prefix`. Fails if the key lies outside the prefix.
Result<std::string> name_after(const std::string& prefix, std::string_view key) {
  if (!key.empty() && key.starts_with(prefix)) return std::string{key.substr(prefix.size())};
  return invalid_listing("'" + std::string{key} + "' is not below '" + prefix + "'");
}

Result<std::uint64_t> size_of_object(const pugi::xml_node& object) {
  if (is_whole_number(trimmed(object.child_value("Size"), " \t\r\n")))
    return object.child("Size").text().as_ullong();
  return invalid_listing("'" + std::string{object.child_value("Key")} + "' has no size");
}

// Parses LastModified. Servers send between zero and nine decimal places of a second.
Result<WallTime> time_of_object(const pugi::xml_node& object) {
  const std::string text = object.child_value("LastModified");
  if (text.size() >= 20 && text.ends_with('Z')) {
    // The text is "2026-12-21T00:25:00[.fraction]Z". The fraction is padded or cut to three digits.
    const std::string places = text.size() > 21 ? text.substr(20, text.size() - 21) : "";
    if (const auto time = time_of(text.substr(0, 19) + "." + (places + "000").substr(0, 3) + "Z"))
      return *time;
  }
  return invalid_listing("'" + std::string{object.child_value("Key")} +
                         "' has no valid time of last modification");
}

// Adds `name` to a folder listing. If the name lies in a subfolder, only that subfolder is added.
void add_to_folder(std::map<std::string, std::uint64_t>& sizes, const std::string& name,
                   std::uint64_t bytes) {
  const std::size_t slash = name.find('/');
  if (name.empty() || slash == 0) return;  // This is the placeholder object of the folder itself.
  if (slash == std::string::npos)
    sizes[name] = bytes;
  else
    sizes[name.substr(0, slash + 1)] = 0;
}

std::vector<StorageEntry> entries_of_listing(const std::map<std::string, std::uint64_t>& sizes) {
  std::vector<StorageEntry> files;
  files.reserve(sizes.size());
  for (const auto& [name, bytes] : sizes)
    files.push_back({name.substr(0, name.find('/')), bytes, name.ends_with('/')});
  std::stable_sort(files.begin(), files.end(),
                   [](const StorageEntry& a, const StorageEntry& b) { return a.name < b.name; });
  return files;
}

}  // namespace

Result<void> S3Pages::continue_with(std::optional<S3Query> next) {
  is_complete_ = !next;
  if (!next) return {};
  if (*next == query_ || requested_.contains(*next))
    return invalid_listing(
        "the listing is truncated, and the server does not return its next page");
  requested_.insert(std::exchange(query_, *std::move(next)));
  return {};
}

S3FolderListing::S3FolderListing(std::string prefix)
    : S3Pages{{{"delimiter", "/"}, {"list-type", "2"}, {"prefix", prefix}}},
      prefix_{std::move(prefix)} {}

Result<void> S3FolderListing::add_page(std::string_view xml) {
  pugi::xml_document document;
  TRY_ASSIGN(const pugi::xml_node page, root_of_page(document, xml, "ListBucketResult"));
  std::string last_key;
  std::size_t entries = 0;
  for (const pugi::xml_node entry : page.children()) {
    const bool is_folder = std::string_view{entry.name()} == "CommonPrefixes";
    if (!is_folder && std::string_view{entry.name()} != "Contents") continue;
    const std::string key = entry.child_value(is_folder ? "Prefix" : "Key");
    TRY_ASSIGN(const std::string name, name_after(prefix_, key));
    TRY_ASSIGN(const std::uint64_t bytes,
               is_folder ? Result<std::uint64_t>{0U} : size_of_object(entry));
    add_to_folder(sizes_, name, bytes);
    last_key = std::max(last_key, key);
    ++entries;
  }
  const std::string token = page.child_value("NextContinuationToken");
  std::string marker = page.child_value("NextMarker");
  if (!is_truncated(page, entries, token + marker) ||
      (token.empty() && MUTANT(s3_listing_needs_token)))
    return continue_with(std::nullopt);
  // ListObjectsV2 continues with a token. Without a token, the listing falls back to ListObjects,
  // which continues after a marker. The last key of this page serves if the server names no marker.
  S3Query next{{"delimiter", "/"}, {"prefix", prefix_}};
  if (marker.empty()) marker = last_key;
  if (!token.empty())
    next.insert({{"list-type", "2"}, {"continuation-token", token}});
  else if (!marker.empty())
    next["marker"] = marker;
  else
    return invalid_listing(
        "the listing is truncated, and the server does not say where the next page starts");
  return continue_with(std::move(next));
}

std::vector<StorageEntry> S3FolderListing::files() const {
  return entries_of_listing(sizes_);
}

S3VersionListing::S3VersionListing(std::string prefix, std::optional<WallTime> as_of)
    : S3Pages{{{"prefix", prefix}, {"versions", ""}}}, prefix_{std::move(prefix)}, as_of_{as_of} {}

Result<void> S3VersionListing::add_page(std::string_view xml) {
  pugi::xml_document document;
  TRY_ASSIGN(const pugi::xml_node page, root_of_page(document, xml, "ListVersionsResult"));
  std::size_t entries = 0;
  for (const pugi::xml_node entry : page.children()) {
    const bool is_marker = std::string_view{entry.name()} == "DeleteMarker";
    if (!is_marker && std::string_view{entry.name()} != "Version") continue;
    TRY_ASSIGN(const std::string name, name_after(prefix_, entry.child_value("Key")));
    TRY_ASSIGN(const WallTime time, time_of_object(entry));
    TRY_ASSIGN(const std::uint64_t bytes,
               is_marker ? Result<std::uint64_t>{0U} : size_of_object(entry));
    consider(name, {entry.child_value("VersionId"), time, bytes, is_marker},
             entry.child("IsLatest").text().as_bool());
    ++entries;
  }
  const std::string key = page.child_value("NextKeyMarker");
  if (!is_truncated(page, entries, key)) return continue_with(std::nullopt);
  if (key.empty())
    return invalid_listing(
        "the listing is truncated, and the server does not say where the next page starts");
  S3Query next{{"prefix", prefix_}, {"versions", ""}, {"key-marker", key}};
  if (const std::string id = page.child_value("NextVersionIdMarker"); !id.empty())
    next["version-id-marker"] = id;
  return continue_with(std::move(next));
}

// Chooses `version` if it fits better than the version chosen so far. Timestamps may have a
// resolution of one second. If two versions have equal times, the server lists the newer version
// first.
void S3VersionListing::consider(const std::string& name, Version version, bool is_latest) {
  const auto before = chosen_.find(name);
  const bool is_first = before == chosen_.end();
  // A delete marker or a second version shows that the object was deleted or overwritten.
  // `last_replaced_at_` keeps the latest time at which that happened to any object.
  if (version.is_delete_marker || !is_first) {
    const WallTime at =
        is_first ? version.written_at : std::max(version.written_at, before->second.written_at);
    last_replaced_at_ = std::max(last_replaced_at_.value_or(at), at);
  }
  // With `as_of_`, the listing shows the bucket at that time, so later versions are ignored.
  // Without it, the listing shows each object's first version, so delete markers are ignored.
  if (as_of_ ? version.written_at > *as_of_ : version.is_delete_marker) return;
  if (!is_first) {
    const WallTime other = before->second.written_at;
    const bool is_newer = version.written_at > other || (version.written_at == other && is_latest);
    // Keeps the version chosen earlier unless this one fits better. With `as_of_`, the newer
    // version fits better. Without it, the older one does.
    if (is_newer != as_of_.has_value() || MUTANT(s3_first_listed_version_wins)) return;
  }
  chosen_[name] = std::move(version);
}

std::vector<StorageEntry> S3VersionListing::files_in(const std::string& folder) const {
  std::map<std::string, std::uint64_t> sizes;
  for (auto at = chosen_.lower_bound(folder); at != chosen_.end() && at->first.starts_with(folder);
       ++at)
    if (!at->second.is_delete_marker)
      add_to_folder(sizes, at->first.substr(folder.size()), at->second.bytes);
  return entries_of_listing(sizes);
}

const S3VersionListing::Version* S3VersionListing::find(const std::string& name) const {
  const auto found = chosen_.find(name);
  return found == chosen_.end() || found->second.is_delete_marker ? nullptr : &found->second;
}

}  // namespace mainstay::backup
