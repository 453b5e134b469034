#include "runtime/integration/workbook/xml_stream.hpp"

#include <charconv>

#include <expat.h>

namespace mainstay::workbook {

namespace {

// These limits bound the memory of the Expat parser, which keeps each open element and the whole of
// an unfinished tag.
constexpr std::size_t xml_depth_max = 64;
constexpr std::size_t xml_tag_bytes_max = 4U << 20;

std::string_view without_prefix(std::string_view name) {
  return name.substr(name.find(':') + 1);
}

}  // namespace

std::optional<std::uint64_t> unsigned_of(std::string_view text) {
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::string_view Attributes::text(std::string_view name) const {
  // Expat passes the attributes as a null-terminated array in which names and values alternate.
  for (const char** pair = pairs_; *pair != nullptr; pair += 2)
    if (without_prefix(pair[0]) == name && !std::string_view{pair[0]}.starts_with("xmlns"))
      return pair[1];
  return {};
}

std::optional<std::uint64_t> Attributes::number(std::string_view name) const {
  return unsigned_of(text(name));
}

XmlStream::XmlStream() : parser_{XML_ParserCreate(nullptr)} {
  XML_SetUserData(parser_, this);
  XML_SetStartElementHandler(parser_, [](void* self, const char* name, const char** pairs) {
    XmlStream& stream = *static_cast<XmlStream*>(self);
    stream.stop_at_error(++stream.depth_ > xml_depth_max
                             ? stream.malformed("elements are nested too deeply")
                             : stream.on_start(without_prefix(name), Attributes{pairs}));
  });
  XML_SetEndElementHandler(parser_, [](void* self, const char* name) {
    XmlStream& stream = *static_cast<XmlStream*>(self);
    --stream.depth_;
    stream.stop_at_error(stream.on_end(without_prefix(name)));
  });
  XML_SetCharacterDataHandler(parser_, [](void* self, const char* text, int size) {
    XmlStream& stream = *static_cast<XmlStream*>(self);
    stream.stop_at_error(stream.on_text({text, static_cast<std::size_t>(size)}));
  });
  // Document type declarations are rejected. The format forbids them, and without them no entities
  // can be defined.
  XML_SetStartDoctypeDeclHandler(
      parser_, [](void* self, const char*, const char*, const char*, int) {
        XmlStream& stream = *static_cast<XmlStream*>(self);
        stream.stop_at_error(stream.malformed("a document type declaration is not allowed"));
      });
}

XmlStream::~XmlStream() {
  XML_ParserFree(parser_);
}

Failure XmlStream::malformed(const std::string& cause) const {
  return damaged(part_ + ": " + cause);
}

// This function is called after every parser event. It stores the first error and stops the parser.
void XmlStream::stop_at_error(const Result<void>& outcome) {
  bytes_without_event_ = 0;
  if (outcome || error_) return;
  error_ = outcome.error();
  XML_StopParser(parser_, XML_FALSE);
}

Result<void> XmlStream::open(Package& package, const std::string& part) {
  part_ = part;
  TRY_ASSIGN(read_, package.read(part));
  return {};
}

Result<bool> XmlStream::parse_more() {
  if (error_) return Failure{*error_};
  if (has_ended_) return false;
  TRY_ASSIGN(const std::string piece, read_());
  has_ended_ = piece.empty();
  bytes_without_event_ += piece.size();
  const XML_Status status =
      XML_Parse(parser_, piece.data(), static_cast<int>(piece.size()), has_ended_ ? 1 : 0);
  if (status != XML_STATUS_OK) stop_at_error(malformed(XML_ErrorString(XML_GetErrorCode(parser_))));
  if (bytes_without_event_ > xml_tag_bytes_max) stop_at_error(malformed("a tag is too long"));
  if (error_) return Failure{*error_};
  return true;
}

Result<void> XmlStream::parse_all(Package& package, const std::string& part) {
  TRY(open(package, part));
  for (bool more = true; more;) {
    TRY_ASSIGN(more, parse_more());
  }
  return {};
}

}  // namespace mainstay::workbook
