#include "runtime/operations/backup/format/set_name.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "runtime/operations/backup/format/manifest.hpp"
#include "runtime/operations/backup/format/short_time.hpp"

namespace mainstay::backup {

namespace {

// The name is "full-ENTRY-TERM-TIME-HASH". parse() reads these fields at offsets 5, 22, 39 and 56.
constexpr std::size_t full_name_bytes = 5 + 16 + 1 + 16 + 1 + 16 + 1 + 8;
constexpr std::size_t increment_name_bytes = full_name_bytes + 1 + 16;

template <class Number>
Number hex_at(std::string_view text, std::size_t begin) {
  Number number = 0;
  const char* digits = text.data() + begin;
  std::from_chars(digits, digits + 2 * sizeof number, number, 16);
  return number;
}

}  // namespace

SetName SetName::of(const Manifest& manifest) {
  SetName name{manifest.cluster,
               manifest.counters.applied_index,
               manifest.counters.applied_term,
               std::chrono::floor<std::chrono::seconds>(manifest.taken_at),
               static_cast<std::uint32_t>(manifest.counters.hash[0] >> 32),
               std::nullopt};
  if (manifest.full) name.full_entry = manifest.full->entry;
  return name;
}

std::string SetName::text() const {
  const std::string what =
      fmt::format("{:016x}-{:016x}-{}-{:08x}", entry, term, short_time(taken_at), hash);
  return full_entry ? fmt::format("part-{}-{:016x}", what, *full_entry) : "full-" + what;
}

std::optional<SetName> SetName::parse(ClusterId cluster, std::string_view text) {
  const bool is_increment = text.size() == increment_name_bytes;
  if (!is_increment && text.size() != full_name_bytes) return std::nullopt;
  SetName name;
  name.cluster = cluster;
  name.entry = hex_at<std::uint64_t>(text, 5);
  name.term = hex_at<std::uint64_t>(text, 22);
  if (const auto taken_at = time_of_short(text.substr(39, 16))) name.taken_at = *taken_at;
  name.hash = hex_at<std::uint32_t>(text, 56);
  if (is_increment) name.full_entry = hex_at<std::uint64_t>(text, full_name_bytes + 1);
  // Formatting the name again detects any parse error.
  return name.text() == text ? std::optional{name} : std::nullopt;
}

}  // namespace mainstay::backup
