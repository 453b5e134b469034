#include "runtime/record/author.hpp"

#include <array>
#include <string>

#include "runtime/base/utf8.hpp"

namespace mainstay::record {

namespace {

constexpr std::array<std::string_view, 6> author_kinds{"token",   "person",  "anonymous",
                                                       "adapter", "service", "actor"};

// Returns the length to which `text` is truncated. A byte of the form 10xxxxxx continues a UTF-8
// character, so the text is never cut before such a byte.
std::size_t kept_bytes_of(std::string_view text) {
  if (text.size() <= author_text_bytes_max) return text.size();
  std::size_t end = author_text_bytes_max;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
  return end;
}

}  // namespace

std::string_view to_string(AuthorKind kind) {
  return author_kinds.at(static_cast<std::size_t>(kind) - 1);
}

Result<void> check_note(std::string_view note) {
  if (note.size() > author_text_bytes_max)
    return fail(Errc::invalid_argument, "the note has " + std::to_string(note.size()) +
                                            " bytes, but the limit is " +
                                            std::to_string(author_text_bytes_max));
  for (std::size_t at = 0; at < note.size();) {
    const CodePoint point = code_point_at(note, at);
    if (point.bytes == 0 || point.is_control())
      return fail(Errc::invalid_argument,
                  "the note must be one line of UTF-8 text, without control characters");
    at += point.bytes;
  }
  return {};
}

Bytes encode_author(const Author& author) {
  std::array<char, author_bytes_max> bytes;
  bytes[0] = static_cast<char>(author.kind);
  // `end` follows the last text that is not empty, so that trailing empty texts are omitted.
  std::size_t at = 1, end = 1;
  for (const std::string_view text : {author.name, author.token, author.note, author.via}) {
    const std::size_t size = kept_bytes_of(text);
    bytes[at++] = static_cast<char>(size);
    at += text.copy(&bytes[at], size);
    if (size != 0) end = at;
  }
  return Bytes{std::string{bytes.data(), end}};
}

std::optional<Author> decode_author(std::string_view bytes) {
  const std::size_t kind = bytes.empty() ? 0 : static_cast<unsigned char>(bytes.front());
  if (kind == 0 || kind > author_kinds.size()) return std::nullopt;
  bytes.remove_prefix(1);
  Author author{static_cast<AuthorKind>(kind), {}};
  for (std::string_view* text : {&author.name, &author.token, &author.note, &author.via}) {
    if (bytes.empty()) break;
    const std::size_t size = static_cast<unsigned char>(bytes.front());
    if (size >= bytes.size()) return std::nullopt;
    *text = bytes.substr(1, size);
    bytes.remove_prefix(1 + size);
  }
  return author;
}

}  // namespace mainstay::record
