// This file inspects the first header of an interchange before the text is parsed. The headers are:
//
//   ISA  X12. It has 106 characters, with the delimiters at fixed offsets.
//   UNA  EDIFACT, optional. It has 9 characters and declares the delimiters, as in UNA:+.? '
//   UNB  EDIFACT. It starts with the character set, as in UNB+UNOC:3.
//
// A "record" in this file is one line of a file that was wrapped at a fixed width.
#include "runtime/integration/edi/charset.hpp"

#include <algorithm>
#include <ranges>
#include <utility>
#include <vector>

#include "runtime/base/utf8.hpp"
#include "runtime/integration/text/decoder.hpp"
#include "runtime/integration/text/encoding.hpp"

namespace mainstay::edi {

namespace {

constexpr std::size_t isa_characters = 106;  // This includes the segment terminator.
constexpr std::size_t una_characters = 9;
constexpr std::string_view line_ends = "\r\n";

// The character set of UNOA (upper case only) and UNOB.
constexpr std::string_view basic_set = "us-ascii";

// The syntax identifiers and their character sets, from ISO 9735, data element 0001.
constexpr std::pair<std::string_view, std::string_view> sets[] = {
    {"UNOA", "us-ascii"},    {"UNOB", "us-ascii"},   {"UNOC", "iso-8859-1"}, {"UNOD", "iso-8859-2"},
    {"UNOE", "iso-8859-5"},  {"UNOF", "iso-8859-7"}, {"UNOG", "iso-8859-3"}, {"UNOH", "iso-8859-4"},
    {"UNOI", "iso-8859-6"},  {"UNOJ", "iso-8859-8"}, {"UNOK", "iso-8859-9"}, {"UNOW", "utf-8"},
    {"UNOX", "iso-2022-jp"}, {"UNOY", "utf-8"},
};

std::string_view without_space(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
}

// Returns the syntax identifier, such as "UNOC", or "" if the text is not EDIFACT.
std::string_view syntax_identifier_of(std::string_view text) {
  text = without_space(text);
  if (text.starts_with("UNA"))
    text = without_space(text.substr(std::min(una_characters, text.size())));
  return text.starts_with("UNB") && text.size() >= 8 ? text.substr(4, 4) : std::string_view{};
}

// Returns the segment terminator, or '\0' if the text does not begin with an EDI header.
char terminator_of(std::string_view text) {
  if (text.starts_with("UNB")) return '\'';
  if (text.starts_with("UNA"))
    return text.size() >= una_characters ? text[una_characters - 1] : '\0';
  if (!text.starts_with("ISA")) return '\0';
  // The terminator is the last character of ISA. It can itself be a line break. Any earlier line
  // breaks come from wrapping and are not counted.
  const std::size_t first = text.find_first_of(line_ends);
  if (first == isa_characters - 1) return text[first];
  for (std::size_t at = 0, characters = 0; at < text.size(); ++at)
    if (line_ends.find(text[at]) == std::string_view::npos && ++characters == isa_characters)
      return text[at];
  return '\0';
}

std::vector<std::string_view> records_in(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    lines.push_back(line);
  }
  return lines;
}

// Rejoins text that a mainframe or an EDI network has split into fixed-length records, which can
// end in the middle of a segment. Trailing blanks of a record are sometimes lost in transit, so
// short records are padded again.
std::string without_records(std::string_view text) {
  const std::string_view begin = without_space(text);
  const char terminator = terminator_of(begin);
  std::string_view first = begin.substr(0, begin.find_first_of(line_ends));
  const std::size_t size = first.size();
  while (first.ends_with(' ')) first.remove_suffix(1);
  // The text counts as wrapped if its first line ends in the middle of a segment. That cannot be
  // detected if the terminator is itself a line break.
  const bool is_wrapped = terminator != '\0' &&
                          line_ends.find(terminator) == std::string_view::npos &&
                          size < begin.size() && !first.ends_with(terminator);
  if (!is_wrapped) return std::string{text};
  const std::vector<std::string_view> lines = records_in(begin);
  // Pad only if the width is evidently fixed: at least half of the lines are as long as the first,
  // and none is longer.
  const auto full_width_lines = static_cast<std::size_t>(
      std::count_if(lines.begin(), lines.end(), [&](auto line) { return line.size() == size; }));
  const bool has_fixed_width =
      2 * full_width_lines >= lines.size() &&
      std::all_of(lines.begin(), lines.end(), [&](auto line) { return line.size() <= size; });
  std::string out;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    out += lines[i];
    if (has_fixed_width && i + 1 < lines.size()) out.append(size - lines[i].size(), ' ');
  }
  return out;
}

// Returns the delimiters that the first header declares, each paired with the conventional
// character for that delimiter.
std::vector<std::pair<std::string, char>> declared_delimiters(std::string_view text) {
  constexpr std::size_t header_bytes_max = 4 * isa_characters;
  text = without_space(text).substr(0, header_bytes_max);
  // One entry per character, which may take several bytes. Line breaks are skipped.
  std::vector<std::string> header;
  for (std::size_t at = 0, bytes = 0; at < text.size(); at += bytes) {
    bytes = std::max<std::size_t>(code_point_at(text, at).bytes, 1);
    if (line_ends.find(text[at]) == std::string_view::npos)
      header.emplace_back(text.substr(at, bytes));
  }
  // The offsets in UNA are: 3 component, 4 element, 6 escape, 7 repetition, 8 segment.
  if (text.starts_with("UNA") && header.size() >= una_characters)
    return {
        {header[3], ':'}, {header[4], '+'}, {header[6], '?'}, {header[7], '*'}, {header[8], '\''}};
  // The offsets in ISA are: 3 element, 82 repetition, 104 component, 105 segment. A well-formed ISA
  // has another element separator at 103.
  if (!text.starts_with("ISA") || header.size() < isa_characters || header[103] != header[3])
    return {};
  return {{header[3], '*'}, {header[82], '^'}, {header[104], '>'}, {header[105], '~'}};
}

// Replaces each non-ASCII delimiter with an ASCII character that does not occur in the file. Such a
// delimiter takes several bytes in UTF-8, but segments are parsed byte by byte.
std::string with_ascii_delimiters(std::string text) {
  for (const auto& [delimiter, usual] : declared_delimiters(text)) {
    if (static_cast<unsigned char>(delimiter[0]) < 0x80) continue;
    const std::string candidates = usual + std::string{"|!{}`\\\x1c\x1d\x1e\x1f"};
    const std::size_t unused = candidates.find_first_not_of(text);
    if (unused == std::string::npos) continue;
    text = text | std::views::split(delimiter) | std::views::join_with(candidates[unused]) |
           std::ranges::to<std::string>();
  }
  return text;
}

std::string in_capitals(std::string text) {
  for (char& c : text)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  return text;
}

}  // namespace

std::string encoding_of(std::string_view syntax_identifier) {
  for (const auto& [identifier, encoding] : sets)
    if (identifier == syntax_identifier) return std::string{encoding};
  return {};
}

Result<std::string> text_of(std::string_view file, const std::string& encoding) {
  const std::string bytes = without_records(with_ascii_delimiters(std::string{file}));
  const std::string_view identifier = syntax_identifier_of(bytes);
  text::EncodingHints hints{encoding_of(identifier), encoding};
  // UNOA and UNOB state nothing about the non-ASCII letters that many senders use nevertheless.
  if (hints.declared == basic_set) hints.declared.clear();
  TRY_ASSIGN(text::Decoded decoded, text::to_utf8(bytes, hints));
  // In a two-byte encoding such as UTF-16, records and delimiters can be recognized only after
  // decoding. Both steps are therefore repeated if decoding has changed the size.
  return decoded.text.size() == bytes.size()
             ? std::move(decoded.text)
             : without_records(with_ascii_delimiters(std::move(decoded.text)));
}

Result<std::string> bytes_of(std::string_view interchange, const std::string& encoding) {
  const std::string_view identifier = syntax_identifier_of(interchange);
  const std::string set = identifier.empty() ? encoding : encoding_of(identifier);
  if (set.empty() || set == "utf-8") return std::string{interchange};
  if (set != basic_set) return text::from_utf8(interchange, set);
  for (std::size_t at = 0; at < interchange.size(); ++at)
    if (static_cast<unsigned char>(interchange[at]) >= 0x80)
      return fail(Errc::invalid_argument,
                  "the character set " + std::string{identifier} + " cannot represent '" +
                      std::string{interchange.substr(at, code_point_at(interchange, at).bytes)} +
                      "'. Choose a different character set with the setting 'charset'");
  return identifier == "UNOA" ? in_capitals(std::string{interchange}) : std::string{interchange};
}

}  // namespace mainstay::edi
