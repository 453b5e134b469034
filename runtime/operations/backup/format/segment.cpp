#include "runtime/operations/backup/format/segment.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/format/sealed_file.hpp"
#include "runtime/operations/backup/format/short_time.hpp"
#include "runtime/record/time_state.hpp"
#include "runtime/replication/consensus/log_order.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::backup {

using consensus::Entry;
using consensus::Index;
using consensus::Term;

namespace {

// The format of a segment, before it is compressed and encrypted:
//
//   content := format:u64 = 1 ∙ previous term:u64 ∙ state hash:2×u64 (0 if unknown) ∙ entry …
//   entry   := bytes:u64 ∙ wire::encode(Entry)
//
// All parts are multiples of 8 bytes, so that the entries can be decoded in place.
constexpr std::uint64_t segment_format = 1;
constexpr std::size_t segment_header_bytes = 32;

constexpr std::string_view segment_suffix = ".age";
constexpr std::size_t short_day_bytes = 8;

Result<void> check_entries(Index before, Term term, const std::vector<Entry>& entries) {
  if (entries.empty())
    return fail(Errc::corrupt, "the log archive file is invalid because it contains no entries");
  return consensus::check_order(before, term, entries);
}

std::string content_of(const Segment& segment) {
  std::string content;
  store::append_little(content, segment_format);
  store::append_little(content, segment.term_before);
  store::append_hash(content, segment.state_hash.value_or(Hash128{}));
  for (const Entry& entry : segment.entries) {
    const std::string encoded = wire::encode(entry);
    store::append_little(content, std::uint64_t{encoded.size()});
    content += encoded;
  }
  return content;
}

// Decodes the decrypted and decompressed `content` of a segment file, and checks it against `name`.
Result<Segment> segment_of(const SegmentName& name, const Bytes& content) {
  std::string_view rest = content.view();
  if (rest.size() < segment_header_bytes) return fail(Errc::corrupt, "the file is truncated");
  const auto format = store::get_little<std::uint64_t>(rest.data());
  if (format != segment_format)
    return fail(Errc::wrong_version,
                fmt::format("the file has format {}, but this release supports only format {}",
                            format, segment_format));
  Segment segment;
  segment.name = name;
  segment.term_before = store::get_little<std::uint64_t>(rest.data() + 8);
  const Hash128 hash = store::get_hash(rest.data() + 16);
  if (hash != Hash128{}) segment.state_hash = hash;
  rest.remove_prefix(segment_header_bytes);
  while (!rest.empty()) {
    // If even the 8-byte length is cut off, UINT64_MAX makes the next check fail.
    const std::uint64_t bytes =
        rest.size() < 8 ? UINT64_MAX : store::get_little<std::uint64_t>(rest.data());
    if (bytes > rest.size() - std::min<std::size_t>(8, rest.size()))
      return fail(Errc::corrupt, "the last entry in the file is truncated");
    TRY_ASSIGN(segment.entries.emplace_back(),
               wire::decode_entry(content.slice(rest.substr(8, bytes))));
    rest.remove_prefix(8 + bytes);
  }
  TRY(check_entries(name.first - 1, segment.term_before, segment.entries));
  const Entry& last = segment.entries.back();
  if (last.index != name.end.entry || last.term != name.end.term)
    return fail(Errc::corrupt,
                "the file does not contain the range of log entries that its name indicates");
  return segment;
}

}  // namespace

std::string SegmentName::text() const {
  return fmt::format("{:016x}-{:016x}-{:x}-{}", first, end.entry, end.term, short_millis(end.at));
}

std::optional<SegmentName> SegmentName::parse(ClusterId cluster, std::string_view text) {
  // The name is FIRST-LAST-TERM-TIME. FIRST and LAST have 16 hex digits each and start at offsets 0
  // and 17. TERM starts at offset 34 and has a variable length.
  const std::size_t dash = text.rfind('-');
  if (text.size() < 36 || dash < 34 || dash == std::string_view::npos) return std::nullopt;
  SegmentName name;
  name.cluster = cluster;
  const char* begin = text.data();
  std::from_chars(begin, begin + 16, name.first, 16);
  std::from_chars(begin + 17, begin + 33, name.end.entry, 16);
  std::from_chars(begin + 34, begin + dash, name.end.term, 16);
  const auto at = time_of_short(text.substr(dash + 1));
  if (at) name.end.at = *at;
  // Formatting the name again detects any parse error.
  const bool good = name.text() == text && name.first != 0 && name.first <= name.end.entry;
  return good ? std::optional{name} : std::nullopt;
}

std::string SegmentName::path() const {
  return fmt::format("{}/{}/{}{}", log_folder(cluster), log_day_of(end.at), text(), segment_suffix);
}

Result<WallTime> time_behind(const Entry& entry, WallTime before) {
  // Only batch entries, which hold writes, have a timestamp.
  if (entry.kind != consensus::EntryKind::batch) return before;
  TRY_ASSIGN(const record::LogBatch batch, wire::decode_log_batch(entry.payload));
  // A time beyond the range of WallTime comes from a broken clock, and is ignored.
  const auto proposed = Millis{static_cast<Millis::rep>(batch.wall_millis)};
  if (proposed > std::chrono::floor<Millis>(WallTime::max()).time_since_epoch()) return before;
  const auto stored = std::chrono::floor<Millis>(before).time_since_epoch().count();
  // The cluster time goes backwards only for an entry that resets it after the clocks were wrong.
  if (record::sets_time_back(batch, static_cast<std::uint64_t>(stored))) return WallTime{proposed};
  return std::max(before, WallTime{proposed});
}

Result<Segment> segment_behind(ClusterId cluster, const LogPoint& before,
                               std::vector<Entry> entries, std::optional<Hash128> state_hash) {
  TRY(check_entries(before.entry, before.term, entries));
  WallTime at = std::chrono::floor<Millis>(before.at);
  for (const Entry& entry : entries) {
    TRY_ASSIGN(at, time_behind(entry, at));
  }
  const Entry& last = entries.back();
  return Segment{SegmentName{cluster, before.entry + 1, {last.index, last.term, at}}, before.term,
                 std::move(entries), state_hash};
}

Result<std::optional<FileEntry>> write_segment(Storage& storage, const Segment& segment,
                                               const std::vector<Recipient>& recipients) {
  const std::string content = content_of(segment);
  if (content.size() > segment_bytes_max)
    return fail(Errc::too_large, fmt::format("cannot archive log entries {} to {}: they need {} "
                                             "bytes, but the limit for one file is {} bytes",
                                             segment.name.first, segment.name.end.entry,
                                             content.size(), segment_bytes_max));
  TRY_ASSIGN(Sealer sealer, Sealer::begin(recipients));
  sealer.write(content);
  const std::string sealed = sealer.finish();
  const Result<void> written = storage.put(segment.name.path(), sealed);
  if (written) return std::optional{FileEntry::of(sealed)};
  if (written.error().code == Errc::already_exists) return std::optional<FileEntry>{};
  return Failure{written.error()};
}

Result<Segment> read_segment(Storage& storage, const SegmentName& name,
                             const std::vector<SecretKey>& keys) {
  const std::string path = name.path();
  TRY_ASSIGN(std::string sealed, storage.get(path, 2 * segment_bytes_max));
  TRY_ASSIGN(std::string content, open_sealed(std::move(sealed), keys, segment_bytes_max, path));
  auto segment = segment_of(name, Bytes{std::move(content)});
  if (!segment)
    return fail(segment.error().code,
                "cannot read the archived log in '" + path + "': " + segment.error().message);
  return segment;
}

std::string log_folder(ClusterId cluster) {
  return to_string(cluster) + "/log";
}

std::string log_day_of(WallTime time) {
  return short_millis(time).substr(0, short_day_bytes);
}

Result<std::vector<std::string>> list_log_days(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const std::vector<StorageEntry> found, storage.list(log_folder(cluster)));
  std::vector<std::string> days;
  for (const StorageEntry& one : found)
    if (one.is_folder && one.name.size() == short_day_bytes) days.push_back(one.name);
  return days;
}

Result<std::vector<SegmentName>> list_segments(Storage& storage, ClusterId cluster,
                                               const std::string& day, SegmentSizes* sizes) {
  TRY_ASSIGN(const std::vector<StorageEntry> found, storage.list(log_folder(cluster) + "/" + day));
  std::vector<SegmentName> segments;
  for (const StorageEntry& one : found) {
    std::string_view text = one.name;
    if (!text.ends_with(segment_suffix)) continue;
    text.remove_suffix(segment_suffix.size());
    const auto name = SegmentName::parse(cluster, text);
    if (!name) continue;
    segments.push_back(*name);
    if (sizes != nullptr) sizes->emplace(text, one.bytes);
  }
  return segments;
}

Result<std::vector<SegmentName>> list_segments(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const std::vector<std::string> days, list_log_days(storage, cluster));
  std::vector<SegmentName> segments;
  for (const std::string& day : days) {
    TRY_ASSIGN(const std::vector<SegmentName> more, list_segments(storage, cluster, day));
    segments.insert(segments.end(), more.begin(), more.end());
  }
  return segments;
}

Result<std::optional<SegmentName>> newest_segment(Storage& storage, ClusterId cluster) {
  TRY_ASSIGN(const std::vector<std::string> days, list_log_days(storage, cluster));
  for (auto day = days.rbegin(); day != days.rend(); ++day) {
    TRY_ASSIGN(const std::vector<SegmentName> segments, list_segments(storage, cluster, *day));
    const auto newest = std::max_element(
        segments.begin(), segments.end(),
        [](const SegmentName& a, const SegmentName& b) { return a.end.entry < b.end.entry; });
    if (newest != segments.end()) return std::optional{*newest};
  }
  return std::optional<SegmentName>{};
}

}  // namespace mainstay::backup
