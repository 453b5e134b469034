#include "runtime/operations/backup/format/catalogue.hpp"

#include <algorithm>
#include <charconv>
#include <set>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/operations/backup/format/json_forms.hpp"

namespace mainstay::backup {

using consensus::Index;

namespace {

constexpr std::size_t catalogue_file_bytes_max = 16 * limits::mib;
constexpr std::string_view json_suffix = ".json";
// Receipts (the files that confirm a log segment) are stored in this many levels of folders. The
// folders are named by log entry rather than by date, because the cluster's time can be set back.
constexpr int receipt_folder_levels = 2;

std::string catalogue_folder(ClusterId cluster) {
  return to_string(cluster) + "/catalogue";
}

std::string ancestors_path(ClusterId cluster) {
  return catalogue_folder(cluster) + "/ancestors.json";
}

std::string numbered_path(ClusterId cluster, std::string_view prefix, std::uint64_t number) {
  return fmt::format("{}/{}{:016x}.json", catalogue_folder(cluster), prefix, number);
}

// Returns the middle part of a name of the form "<prefix><middle>.json".
std::optional<std::string_view> middle_of(std::string_view name, std::string_view prefix) {
  if (!name.starts_with(prefix)) return std::nullopt;
  name.remove_prefix(prefix.size());
  if (!name.ends_with(json_suffix)) return std::nullopt;
  name.remove_suffix(json_suffix.size());
  return name;
}

// Returns the numbers of the cluster's files "<prefix><16 hexadecimal digits>.json", in ascending
// order.
Result<std::vector<std::uint64_t>> numbered_files(Storage& storage, ClusterId cluster,
                                                  const std::string& prefix) {
  TRY_ASSIGN(const auto files, storage.list(catalogue_folder(cluster)));
  std::vector<std::uint64_t> numbers;
  for (const StorageEntry& file : files) {
    const auto digits = middle_of(file.name, prefix);
    if (!digits || digits->size() != 16) continue;
    std::uint64_t number = 0;
    const char* const end = digits->data() + digits->size();
    if (std::from_chars(digits->data(), end, number, 16).ptr == end) numbers.push_back(number);
  }
  return numbers;
}

// Returns the services that have a claim file, whose name is "claim-<service>-<number>.json".
Result<std::set<std::string>> claiming_services(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto files, storage.list(catalogue_folder(cluster)));
  std::set<std::string> services;
  for (const StorageEntry& file : files)
    if (const auto rest = middle_of(file.name, "claim-"))
      services.emplace(rest->substr(0, rest->rfind('-')));
  return services;
}

Result<void> put_document(Storage& storage, const std::string& path, const json::Value& document) {
  return storage.put(path, json::to_text(document) + "\n");
}

Result<void> put_unless_present(Storage& storage, const std::string& path,
                                const json::Value& document) {
  Result<void> put = put_document(storage, path, document);
  if (!put && put.error().code == Errc::already_exists) return {};
  return put;
}

// Returns nullopt if the file does not exist. A file that is not a JSON object is returned as an
// empty object.
Result<std::optional<json::Value>> get_document(Storage& storage, const std::string& path) {
  const auto text = storage.get(path, catalogue_file_bytes_max);
  if (!text && text.error().code == Errc::not_found) return std::optional<json::Value>{};
  if (!text) return Failure{text.error()};
  auto document = json::parse(*text);
  if (document && document->is(json::Type::object)) return std::optional{*std::move(document)};
  return std::optional{json::Value::object()};
}

auto contents_form(ClusterId cluster) {
  return [cluster](json::Fields& f, SetContents& contents) {
    f("recipients", contents.recipients);
    f("rescue", contents.is_rescue);
    std::string full = contents.full ? contents.full->text() : "";
    f("full", full);
    if (f.is_reading()) contents.full = SetName::parse(cluster, full);
    f("files", contents.files, [](json::Fields& item, std::pair<std::string, FileEntry>& file) {
      file_entry_fields(item, file.second);
      item("name", file.first);
    });
  };
}

// The claim's number is in the name of its file.
void claim_fields(json::Fields& f, Claim& claim) {
  f("writer", claim.writer);
  f("recipients", claim.recipients);
  f("backups_from", claim.sets_from);
  f("members", claim.members);
}

void cluster_position_fields(json::Fields& f, ClusterId& cluster, Position& position) {
  f("cluster", cluster.words, as_hex_words);
  f("entry", position.entry);
  f("revision", position.revision);
}

constexpr json::Form<ClusterId> as_cluster_id{
    [](const ClusterId& id) { return as_hex_words.write(id.words); },
    [](const json::Value& value, ClusterId& id) { return as_hex_words.read(value, id.words); }};

void ancestry_fields(json::Fields& f, Ancestry& ancestry) {
  f("ancestors", ancestry.clusters, as_cluster_id);
  f("inherited", ancestry.inherited, cluster_position_fields);
  f("offered", ancestry.offered, cluster_position_fields);
}

void receipt_mark_fields(json::Fields& f, Mark& mark) {
  f("revision", mark.revision);
  f("commit", mark.commit);
  f("last_write", mark.last_write);
}

// Adds the receipts below `folder` to `found`, starting with the newest subfolder. `levels` is the
// number of folder levels that remain. With `only_newest`, it stops after the first folder that has
// receipts.
Result<void> collect_receipts(Storage& storage, ClusterId cluster, const std::string& folder,
                              int levels, bool only_newest, std::vector<SegmentName>& found) {
  TRY_ASSIGN(const auto files, storage.list(folder));
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    if (levels > 0 && file->is_folder) {
      TRY(collect_receipts(storage, cluster, folder + "/" + file->name, levels - 1, only_newest,
                           found));
      if (only_newest && !found.empty()) break;
    } else if (const auto text = middle_of(file->name, "")) {
      if (const auto name = SegmentName::parse(cluster, *text)) found.push_back(*name);
    }
  }
  return {};
}

Result<std::vector<SegmentName>> sorted_receipts(Storage& storage, ClusterId cluster,
                                                 bool only_newest) {
  std::vector<SegmentName> found;
  TRY(collect_receipts(storage, cluster, catalogue_folder(cluster) + "/receipts",
                       receipt_folder_levels, only_newest, found));
  std::sort(found.begin(), found.end(), [](const SegmentName& a, const SegmentName& b) {
    return std::pair{a.end.entry, a.first} < std::pair{b.end.entry, b.first};
  });
  return found;
}

}  // namespace

std::vector<std::string> recipient_names(const std::vector<Recipient>& recipients) {
  std::vector<std::string> names;
  names.reserve(recipients.size());
  for (const Recipient& each : recipients) names.push_back(each.text());
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

std::vector<std::string> repository_ids(const std::vector<StorageEntry>& root) {
  std::vector<std::string> ids;
  for (const StorageEntry& file : root)
    if (const auto id = middle_of(file.name, "repository-"); id && words_of_hex(*id))
      ids.emplace_back(*id);
  return ids;
}

Result<void> write_repository_id(Storage& storage, const std::string& id) {
  return put_unless_present(storage, "repository-" + id + ".json",
                            json::Value::object({{"repository", json::Value::string(id)}}));
}

Result<void> write_contents(Storage& storage, const SetName& set, const SetContents& contents) {
  return put_document(storage, set.folder() + "/" + std::string{contents_file},
                      json::write(contents, contents_form(set.cluster)));
}

Result<std::optional<SetContents>> read_contents(Storage& storage, const SetName& set) {
  const std::string path = set.folder() + "/" + std::string{contents_file};
  TRY_ASSIGN(const auto document, get_document(storage, path));
  if (!document) return std::optional<SetContents>{};
  auto contents = json::read_strictly<SetContents>(*document, path, contents_form(set.cluster));
  // Only a differential backup, whose name has a `full_entry`, must name a full backup.
  if (!contents || contents->files.empty() ||
      contents->full.has_value() != set.full_entry.has_value())
    return fail(Errc::corrupt, "'" + path + "' is corrupted");
  return std::optional{*std::move(contents)};
}

std::string claim_path(ClusterId cluster, const std::string& service, std::uint64_t number) {
  return fmt::format("{}/claim-{}-{:016x}.json", catalogue_folder(cluster), service, number);
}

Result<void> write_claim(Storage& storage, ClusterId cluster, const std::string& service,
                         const Claim& claim) {
  return put_document(storage, claim_path(cluster, service, claim.number),
                      json::write(claim, claim_fields));
}

Result<std::optional<Claim>> read_last_claim(Storage& storage, ClusterId cluster,
                                             const std::string& service) {
  TRY_ASSIGN(const auto numbers, numbered_files(storage, cluster, "claim-" + service + "-"));
  if (numbers.empty()) return std::optional<Claim>{};
  TRY_ASSIGN(const auto read, get_document(storage, claim_path(cluster, service, numbers.back())));
  Claim claim;
  claim.number = numbers.back();
  if (read) json::read_into(*read, claim, claim_fields);
  return std::optional{std::move(claim)};
}

Result<ClaimsByService> read_other_claims(Storage& storage, ClusterId cluster,
                                          const std::string& service) {
  TRY_ASSIGN(const auto services, claiming_services(storage, cluster));
  ClaimsByService claims;
  for (const std::string& other : services) {
    if (other == service) continue;
    TRY_ASSIGN(const auto claim, read_last_claim(storage, cluster, other));
    if (claim) claims.emplace(other, *claim);
  }
  return claims;
}

Result<std::vector<std::string>> list_old_claims(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto services, claiming_services(storage, cluster));
  std::vector<std::string> paths;
  for (const std::string& service : services) {
    TRY_ASSIGN(const auto numbers, numbered_files(storage, cluster, "claim-" + service + "-"));
    for (std::size_t i = 0; i + 2 < numbers.size(); ++i)
      paths.push_back(claim_path(cluster, service, numbers[i]));
  }
  return paths;
}

Result<Index> sets_required_from(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto services, claiming_services(storage, cluster));
  Index from = 0;
  for (const std::string& service : services) {
    TRY_ASSIGN(const auto claim, read_last_claim(storage, cluster, service));
    if (claim) from = std::max(from, claim->sets_from);
  }
  return from;
}

Result<void> write_fork(Storage& storage, ClusterId cluster, Index common) {
  return put_unless_present(storage, numbered_path(cluster, "fork-", common),
                            json::Value::object({{"common_entry", json::Value::number(common)}}));
}

Result<std::optional<Index>> read_fork(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto numbers, numbered_files(storage, cluster, "fork-"));
  return numbers.empty() ? std::optional<Index>{} : std::optional{numbers.front()};
}

Result<void> write_refusal(Storage& storage, ClusterId cluster, Index entry) {
  return put_unless_present(storage, numbered_path(cluster, "refused-", entry),
                            json::Value::object());
}

Result<std::optional<Index>> read_refusal(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto numbers, numbered_files(storage, cluster, "refused-"));
  return numbers.empty() ? std::optional<Index>{} : std::optional{numbers.back()};
}

Result<void> write_pruned(Storage& storage, ClusterId cluster, Index entry) {
  TRY(put_unless_present(storage, numbered_path(cluster, "pruned-", entry), json::Value::object()));
  TRY_ASSIGN(const auto numbers, numbered_files(storage, cluster, "pruned-"));
  for (const Index earlier : numbers)
    if (earlier < entry) TRY(storage.remove(numbered_path(cluster, "pruned-", earlier)));
  return {};
}

Result<Index> read_pruned(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto numbers, numbered_files(storage, cluster, "pruned-"));
  return numbers.empty() ? Index{0} : numbers.back();
}

json::Value to_value(const Positions& positions) {
  return json::write(positions, cluster_position_fields);
}

void add_positions(const json::Value& object, const char* name, Positions& positions) {
  const json::Value* items = object.find(name);
  if (items == nullptr) return;
  for (const auto& [cluster, position] : json::read<Positions>(*items, cluster_position_fields))
    if (cluster) positions[cluster] = position;
}

Result<void> write_ancestors(Storage& storage, ClusterId cluster, const Ancestry& ancestry) {
  if (ancestry.clusters.empty()) return {};
  TRY_ASSIGN(const bool is_written, has_file(storage, ancestors_path(cluster)));
  if (is_written) return {};
  return put_unless_present(storage, ancestors_path(cluster),
                            json::write(ancestry, ancestry_fields));
}

Result<Ancestry> read_ancestors(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto document, get_document(storage, ancestors_path(cluster)));
  return document ? json::read<Ancestry>(*document, ancestry_fields) : Ancestry{};
}

Result<void> write_copy(Storage& storage, ClusterId cluster, ClusterId copy) {
  return put_unless_present(storage,
                            catalogue_folder(cluster) + "/copy-" + to_string(copy) + ".json",
                            json::Value::object());
}

Result<std::vector<ClusterId>> read_copies(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto files, storage.list(catalogue_folder(cluster)));
  std::vector<ClusterId> copies;
  for (const StorageEntry& file : files)
    if (const auto words = words_of_hex(middle_of(file.name, "copy-").value_or("")))
      copies.push_back(ClusterId{*words});
  return copies;
}

Result<void> write_retirement(Storage& storage, ClusterId cluster, const Position& end) {
  return put_unless_present(storage, numbered_path(cluster, "retired-", end.entry),
                            json::Value::object({{"revision", json::Value::number(end.revision)}}));
}

Result<std::optional<Position>> read_retirement(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto entries, numbered_files(storage, cluster, "retired-"));
  if (entries.empty()) return std::optional<Position>{};
  TRY_ASSIGN(const auto document,
             get_document(storage, numbered_path(cluster, "retired-", entries.back())));
  return std::optional{
      Position{entries.back(), document ? json::number_at(*document, "revision") : 0}};
}

std::string receipt_path(const SegmentName& segment) {
  const Index entry = segment.end.entry;
  // The two folders are the upper bits of the entry, so each inner folder covers 65,536 entries.
  return fmt::format("{}/receipts/{:010x}/{:02x}/{}.json", catalogue_folder(segment.cluster),
                     entry >> 24, (entry >> 16) & 0xff, segment.text());
}

Result<void> write_receipt(Storage& storage, const SegmentName& segment,
                           const std::optional<FileEntry>& file, const std::optional<Mark>& mark) {
  json::Value document = json::Value::object();
  if (file) json::write_into(document, *file, file_entry_fields);
  if (mark) json::write_into(document, *mark, receipt_mark_fields);
  return put_unless_present(storage, receipt_path(segment), document);
}

Result<std::optional<Mark>> read_mark(Storage& storage, const SegmentName& segment) {
  TRY_ASSIGN(const auto document, get_document(storage, receipt_path(segment)));
  if (!document || json::find(*document, "last_write", json::Type::number) == nullptr)
    return std::optional<Mark>{};
  return std::optional{json::read<Mark>(*document, receipt_mark_fields)};
}

Result<std::optional<FileEntry>> read_receipt(Storage& storage, const SegmentName& segment) {
  TRY_ASSIGN(const auto document, get_document(storage, receipt_path(segment)));
  const auto file = json::read_strictly<FileEntry>(document.value_or(json::Value{}), "a receipt",
                                                   file_entry_fields);
  return file ? std::optional{*file} : std::optional<FileEntry>{};
}

Result<std::optional<SegmentName>> read_head(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const auto receipts, sorted_receipts(storage, cluster, true));
  return receipts.empty() ? std::optional<SegmentName>{} : std::optional{receipts.back()};
}

Result<std::vector<SegmentName>> list_receipts(Storage& storage, ClusterId cluster) {
  return sorted_receipts(storage, cluster, false);
}

Result<bool> has_file(Storage& storage, const std::string& path) {
  TRY_ASSIGN(const auto document, get_document(storage, path));
  return document.has_value();
}

}  // namespace mainstay::backup
