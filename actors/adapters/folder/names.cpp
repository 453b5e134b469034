#include "actors/adapters/folder/names.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::adapters {

namespace {

constexpr std::size_t archive_digits = 16;
// File systems allow 255 bytes, and the suffix ".reason.tmp" needs 11 of them.
constexpr std::size_t archive_name_bytes_max = 244;
constexpr std::size_t part_bytes_max = 120;

bool is_hex(std::string_view text) {
  return text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

bool is_plain(char c) {
  return is_alphanumeric(c) || c == '.' || c == '-';
}

// Returns the offset of the extension, or the name's size if there is none.
std::size_t extension_at(std::string_view name) {
  const std::size_t dot = name.rfind('.');
  return dot == std::string_view::npos || dot == 0 ? name.size() : dot;
}

// Returns the offset of the hash digits in an archived name. They precede the extension, or end the
// name if the original had no extension.
std::optional<std::size_t> digits_at(std::string_view archived) {
  for (const std::size_t end : {extension_at(archived), archived.size()}) {
    if (end <= archive_digits) continue;
    const std::size_t begin = end - archive_digits;
    if (archived[begin - 1] == '.' && is_hex(archived.substr(begin, archive_digits))) return begin;
  }
  return std::nullopt;
}

// Expands a template. The callback receives the name of each placeholder and returns its
// replacement.
template <class Expand>
Result<std::string> walk_template(std::string_view text, const Expand& expand) {
  std::string out;
  while (!text.empty()) {
    const std::size_t open = text.find('{');
    out += text.substr(0, open);
    if (open == std::string_view::npos) break;
    const std::size_t close = text.find('}', open);
    if (close == std::string_view::npos)
      return fail(Errc::invalid_argument, "every '{' must have a closing '}'");
    TRY_ASSIGN(const std::string part, expand(text.substr(open + 1, close - open - 1)));
    out += part;
    text.remove_prefix(close + 1);
  }
  return out;
}

}  // namespace

bool matches(std::string_view pattern, std::string_view name, bool with_case) {
  const auto same = [with_case](char a, char b) {
    return a == b || (!with_case && lower(a) == lower(b));
  };
  // `p` and `n` are positions in the pattern and the name. After a mismatch, the last '*' (at
  // `star`) takes one more character, and matching resumes at `retry`.
  std::size_t p = 0;
  std::size_t n = 0;
  std::size_t star = std::string_view::npos;
  std::size_t retry = 0;
  while (n < name.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = p++;
      retry = n;
    } else if (p < pattern.size() && (pattern[p] == '?' || same(pattern[p], name[n]))) {
      ++p;
      ++n;
    } else if (star != std::string_view::npos) {
      p = star + 1;
      n = ++retry;
    } else {
      return false;
    }
  }
  while (p < pattern.size() && pattern[p] == '*') ++p;
  return p == pattern.size();
}

bool is_unfinished(std::string_view name) {
  return name.starts_with('.') || name.starts_with("~$") || matches("*.tmp", name) ||
         matches("*.part", name) || matches("*.filepart", name) || name.ends_with(".reason");
}

std::string utf8_name(std::string name) {
  for (std::size_t at = 0; at < name.size();) {
    const std::size_t bytes = code_point_at(name, at).bytes;
    if (bytes == 0) name[at] = '_';
    at += std::max<std::size_t>(bytes, 1);
  }
  return name;
}

std::string archive_name(std::string_view name, std::string_view hash) {
  const std::size_t extension = extension_at(name);
  const std::string end =
      "." + std::string{hash.substr(0, archive_digits)} + std::string{name.substr(extension)};
  const std::size_t room = archive_name_bytes_max - std::min(archive_name_bytes_max, end.size());
  return beginning_of(name.substr(0, extension), room) + end;
}

std::optional<std::string> name_of_archived(std::string_view archived) {
  const auto digits = digits_at(archived);
  if (!digits) return std::nullopt;
  return std::string{archived.substr(0, *digits - 1)} +
         std::string{archived.substr(*digits + archive_digits)};
}

std::string digits_of_archived(std::string_view archived) {
  const auto digits = digits_at(archived);
  ASSERT(digits);
  return std::string{archived.substr(*digits, archive_digits)};
}

std::string file_name_part(std::string_view text) {
  std::string part;
  for (const char c : text) {
    if (c == '/')
      part += '_';
    else if (is_plain(c) && !(c == '.' && part.empty()))
      part += c;
    else
      part += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  if (part.size() <= part_bytes_max) return part;
  // The 33 bytes hold '=' and the hash. An untruncated result never contains '=', so the two forms
  // cannot collide.
  return part.substr(0, part_bytes_max - 33) + "=" + content_hash(text);
}

Result<void> check_template(std::string_view text) {
  bool key = false;
  if (text.find('/') < text.find('{') || text.empty() || text.front() == '.')
    return fail(Errc::invalid_argument, "expected a file name, such as {key}.json");
  TRY_ASSIGN(const std::string unused,
             walk_template(text, [&key](std::string_view name) -> Result<std::string> {
               key = key || name == "key";
               if (name == "key" || name == "type" || name == "subject") return std::string{"x"};
               if (name.starts_with('/') && json::check_pointer(name)) return std::string{"x"};
               return fail(Errc::invalid_argument,
                           "{" + std::string{name} +
                               "}: expected {key}, {type}, {subject} or a JSON pointer into the "
                               "document, such as {/number}");
             }));
  if (std::count(unused.begin(), unused.end(), '/') != 0)
    return fail(Errc::invalid_argument, "expected a file name without a directory part (no '/')");
  if (unused.ends_with(".tmp") || unused.ends_with(".part"))
    return fail(
        Errc::invalid_argument,
        "the name must not end in .tmp or .part, because these endings mark unfinished files");
  if (!key)
    return fail(Errc::invalid_argument,
                "the name must contain {key}, so that every file gets a unique name");
  return {};
}

Result<std::string> fill_template(std::string_view text, const integration::Effect& effect) {
  return walk_template(text, [&effect](std::string_view name) -> Result<std::string> {
    if (name == "key") return file_name_part(effect.key);
    if (name == "type") return file_name_part(effect.type);
    if (name == "subject") return file_name_part(effect.subject);
    const json::Value* found = json::find(effect.document, name);
    if (found == nullptr || found->is(json::Type::object) || found->is(json::Type::array) ||
        found->is(json::Type::null))
      return fail(Errc::invalid_argument,
                  "the document must contain a string or a number at the JSON pointer " +
                      std::string{name});
    return file_name_part(found->is(json::Type::boolean) ? json::to_text(*found) : found->text());
  });
}

std::string content_hash(std::string_view content) {
  return hex_of(xxh3_128(content));
}

}  // namespace mainstay::adapters
