#include "actors/adapters/file/xml_tags.hpp"

#include <algorithm>
#include <charconv>
#include <string>

#include "runtime/base/ascii.hpp"

namespace mainstay::adapters {

namespace {

constexpr std::string_view blanks = " \t\r\n";
constexpr std::size_t entity_name_bytes_max = 64;

// Returns the entity name between the '&' at `at` and its ';'. Returns "" if the '&' is just an
// unescaped ampersand.
std::string_view entity_at(std::string_view text, std::size_t at) {
  std::size_t end = at + 1;
  const std::size_t last = std::min(text.size(), at + entity_name_bytes_max);
  if (end < last && text[end] == '#') ++end;
  while (end < last && is_xml_name_byte(text[end])) ++end;
  return end < last && text[end] == ';' ? text.substr(at + 1, end - at - 1) : std::string_view{};
}

// Returns true for a bare ampersand, a character reference, and the five entities that XML
// predefines.
bool is_known(std::string_view entity) {
  return entity.empty() || entity.front() == '#' || entity == "amp" || entity == "lt" ||
         entity == "gt" || entity == "quot" || entity == "apos";
}

// Returns false if a reference such as "#65" or "#x41" names an invalid character. A reference that
// is not a number is accepted as literal text.
bool is_character(std::string_view entity) {
  const bool hex = entity.starts_with("#x");
  const char* const end = entity.data() + entity.size();
  std::uint32_t value = 0;
  const auto [read, error] =
      std::from_chars(entity.data() + (hex ? 2 : 1), end, value, hex ? 16 : 10);
  if (error == std::errc::invalid_argument || read != end) return true;
  // A valid code point is not 0, is within the Unicode range, and is not a surrogate.
  return error == std::errc{} && value != 0 && value <= 0x10ffff &&
         (value < 0xd800 || value > 0xdfff);
}

}  // namespace

bool is_xml_name_byte(char c) {
  return is_alphanumeric(c) || std::string_view{"_-.:"}.contains(c) ||
         static_cast<unsigned char>(c) >= 0x80;
}

Failure XmlTags::wrong(std::size_t at, std::string_view what) const {
  const auto lines =
      std::count(text_.begin(), text_.begin() + static_cast<std::ptrdiff_t>(at), '\n');
  return fail(Errc::invalid_argument,
              "line " + std::to_string(lines + 1) + ": invalid XML: " + std::string{what});
}

Result<void> XmlTags::pass_reference() {
  const std::string_view entity = entity_at(text_, at_);
  if (!is_known(entity))
    return wrong(at_, "&" + std::string{entity} +
                          "; is an entity from a DTD, and DTDs are not supported. Replace the "
                          "entity with its text");
  if (entity.starts_with('#') && !is_character(entity))
    return wrong(at_, "&" + std::string{entity} + "; is not a valid character reference");
  ++at_;
  return {};
}

Result<void> XmlTags::pass_text() {
  for (;;) {
    const std::size_t found = std::min(text_.find_first_of("<&", at_), text_.size());
    if (open_.empty() && text_.find_first_not_of(blanks, at_) < found)
      return wrong(at_, has_root_ ? "there is text after the root element"
                                  : "there is text before the root element");
    at_ = found;
    if (at_ == text_.size() || text_[at_] == '<') return {};
    TRY(pass_reference());
  }
}

// Skips a DTD declaration, which may contain nested angle brackets, comments and quoted strings.
Result<void> XmlTags::pass_definition() {
  const std::size_t begin = at_;
  std::size_t depth = 0;
  for (;;) {
    at_ = text_.find_first_of("<>\"'", at_);
    if (at_ == std::string_view::npos) return wrong(begin, "a DTD declaration is not closed");
    const char c = text_[at_++];
    if (c == '<' && text_.substr(at_, 3) == "!--") {
      at_ = text_.find("-->", at_);
      if (at_ != std::string_view::npos) at_ += 3;
    } else if (c == '<') {
      ++depth;
    } else if (c == '>') {
      if (--depth == 0) return {};
    } else {
      at_ = text_.find(c, at_);
      if (at_ != std::string_view::npos) ++at_;
    }
    if (at_ == std::string_view::npos) return wrong(begin, "a DTD declaration is not closed");
  }
}

Result<bool> XmlTags::pass_markup() {
  struct Markup {
    std::string_view begin, end;
  };
  for (const auto& [begin, end] :
       {Markup{"<!--", "-->"}, Markup{"<![CDATA[", "]]>"}, Markup{"<?", "?>"}}) {
    if (!text_.substr(at_).starts_with(begin)) continue;
    const std::size_t found = text_.find(end, at_ + begin.size());
    if (found == std::string_view::npos)
      return wrong(at_, "'" + std::string{begin} + "' is not closed");
    at_ = found + end.size();
    return true;
  }
  if (!text_.substr(at_).starts_with("<!")) return false;
  TRY(pass_definition());
  return true;
}

// Parses the tag that starts at `at_`, and moves `at_` past its end.
Result<XmlTag> XmlTags::tag() {
  XmlTag tag;
  tag.begin = at_++;
  tag.closes = at_ < text_.size() && text_[at_] == '/';
  tag.opens = !tag.closes;
  if (tag.closes) ++at_;
  const std::size_t named = std::min(text_.find_first_of(" \t\r\n/>", at_), text_.size());
  tag.name = text_.substr(at_, named - at_);
  if (tag.name.empty()) return wrong(tag.begin, "'<' is not followed by an element name");
  at_ = named;
  // Skips the attributes, and counts them by their quoted values. A '>' inside quotes does not end
  // the tag.
  for (;;) {
    at_ = text_.find_first_of("\"'>", at_);
    if (at_ == std::string_view::npos)
      return wrong(tag.begin, "the tag '" + std::string{tag.name} + "' is not closed");
    const char quote = text_[at_];
    if (quote == '>') break;
    ++tag.attributes;
    const std::string_view stops = quote == '"' ? "\"&" : "'&";
    for (++at_;;) {
      at_ = text_.find_first_of(stops, at_);
      if (at_ == std::string_view::npos)
        return wrong(tag.begin, "a quoted value has no closing quote");
      if (text_[at_] == quote) break;
      TRY(pass_reference());
    }
    ++at_;
  }
  if (tag.opens && text_[at_ - 1] == '/') tag.closes = true;
  tag.end = ++at_;
  return tag;
}

Result<std::optional<XmlTag>> XmlTags::next() {
  for (;;) {
    TRY(pass_text());
    if (at_ == text_.size()) break;
    TRY_ASSIGN(const bool passed, pass_markup());
    if (passed) continue;
    TRY_ASSIGN(XmlTag found, tag());
    if (found.opens) {
      if (open_.empty() && has_root_)
        return wrong(
            found.begin,
            "an XML file must have only one root element, but this file has a second one named '" +
                std::string{found.name} + "'");
      has_root_ = true;
      open_.push_back(found.name);
    } else if (open_.empty() || open_.back() != found.name) {
      return wrong(found.begin,
                   "'" + std::string{found.name} +
                       "' has a closing tag here, but the element that must be closed next is '" +
                       (open_.empty() ? "" : std::string{open_.back()}) + "'");
    }
    found.depth = open_.size();
    if (found.closes) open_.pop_back();
    return std::optional{found};
  }
  if (!open_.empty())
    return wrong(at_, "the file ends inside the element '" + std::string{open_.back()} +
                          "'. The file may be truncated");
  if (!has_root_) return wrong(at_, "there is no root element");
  return std::optional<XmlTag>{};
}

}  // namespace mainstay::adapters
