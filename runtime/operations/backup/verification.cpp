#include "runtime/operations/backup/verification.hpp"

#include <algorithm>
#include <set>

#include "runtime/operations/backup/survey.hpp"

namespace mainstay::backup {

namespace {

// Storage providers also charge for requests, so small files and listings count for more than their
// size.
constexpr std::uint64_t reread_file_bytes_min = 16 * limits::kib;
constexpr std::uint64_t listed_name_bytes = 256;

// Lists the days of the log that can hold the entries between two backups. A further day at each
// end allows for files that span midnight, and for clocks that differ.
Result<std::vector<SegmentName>> list_log_between(Storage& storage, const SetName& set,
                                                  const std::optional<SetName>& next) {
  constexpr std::chrono::days margin{1};
  std::vector<SegmentName> segments;
  TRY_ASSIGN(const auto days, list_log_days(storage, set.cluster));
  for (const std::string& day : days) {
    if (day < log_day_of(set.taken_at - margin)) continue;
    if (next && day > log_day_of(next->taken_at + margin)) break;
    TRY_ASSIGN(const auto more, list_segments(storage, set.cluster, day));
    segments.insert(segments.end(), more.begin(), more.end());
  }
  sort(segments);
  return segments;
}

// Counts the segments that have an entry from `first` to `last` which no stretch holds.
std::uint64_t count_needed(const std::vector<SegmentName>& segments,
                           const std::vector<Stretch>& stretches, consensus::Index first,
                           consensus::Index last) {
  std::uint64_t count = 0;
  for (const SegmentName& segment : segments) {
    const consensus::Index from = std::max(first, segment.first);
    const consensus::Index to = std::min(last, segment.end.entry);
    const auto holds_them = [from, to](const Stretch& stretch) {
      return stretch.first <= from && stretch.end.entry >= to;
    };
    if (from <= to && std::ranges::none_of(stretches, holds_them)) ++count;
  }
  return count;
}

}  // namespace

std::string damage_of(const SetName& set, const Verifications& known) {
  for (const auto& [name, verification] : known) {
    if (verification.damage.empty()) continue;
    const auto damaged = SetName::parse(set.cluster, name);
    if (damaged && (*damaged == set || damaged->is_full_of(set))) return verification.damage;
  }
  return {};
}

Result<std::optional<Verification>> Rereader::verify(const SetName& set,
                                                     const std::optional<SetName>& next,
                                                     WallTime now) {
  using Found = std::optional<Verification>;
  const auto contents = read_contents(storage_, set);
  if (!contents && contents.error().code != Errc::corrupt) return Failure{contents.error()};
  if (!contents) return Found{Verification{now, contents.error().message}};
  if (!*contents) return Found{};
  Verification found{now};
  for (const auto& [name, expected] : (*contents)->files) {
    TRY(count_file(expected.bytes));
    const auto damage = read_back(storage_, set.folder() + "/" + name, expected);
    if (!damage && damage.error().code == Errc::not_found) return Found{};
    TRY_ASSIGN(found.damage, damage);
    if (!found.damage.empty()) break;
  }
  TRY(check_log(set, next, found));
  return Found{std::move(found)};
}

Result<void> Rereader::count_file(std::uint64_t bytes) {
  if (stopping_) return fail(Errc::busy, "the service is stopping");
  bytes_ += std::max(bytes, reread_file_bytes_min);
  return {};
}

// Reads the files that a restore would read. If one is damaged, a restore falls back on other files
// with the same entries, so those are read too. They can also stand in for a file without a
// checksum.
Result<void> Rereader::check_log(const SetName& set, const std::optional<SetName>& next,
                                 Verification& found) {
  // The head is read first. A running service is yet to record the checksums of later files.
  TRY_ASSIGN(const auto head, read_head(storage_, set.cluster));
  TRY_ASSIGN(std::vector<SegmentName> segments, list_log_between(storage_, set, next));
  bytes_ += listed_name_bytes * segments.size();
  const consensus::Index last = next ? next->entry : UINT64_MAX;
  std::set<std::string> seen, damaged, unproven;
  std::vector<SegmentName> unchecked;
  const auto is_unproven = [&unproven](const SegmentName& one) {
    return unproven.contains(one.path());
  };
  do {
    for (const SegmentName& segment : fewest(segments, set.entry, last)) {
      if (segment.first > last || !seen.insert(segment.path()).second) continue;
      TRY_ASSIGN(const auto expected, read_receipt(storage_, segment));
      TRY(count_file(expected ? expected->bytes : 0));
      if (!expected) {
        unchecked.push_back(segment);
        unproven.insert(segment.path());
        continue;
      }
      const auto damage = read_back(storage_, segment.path(), *expected);
      if (!damage && damage.error().code != Errc::not_found) return Failure{damage.error()};
      if (!damage || damage->empty()) continue;
      damaged.insert(segment.path());
      unproven.insert(segment.path());
    }
  } while (std::erase_if(segments, is_unproven) != 0);
  found.damaged_log.assign(damaged.begin(), damaged.end());
  const consensus::Index confirmed = std::min(last, head ? head->end.entry : 0);
  found.unchecked_log = count_needed(unchecked, stretches_of(segments), set.entry + 1, confirmed);
  return {};
}

}  // namespace mainstay::backup
