// A streaming parser for one XML part of a workbook. Only xml_stream.cpp uses Expat. Names are
// passed without their namespace prefix, because different programs use different prefixes. Not
// thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/integration/workbook/package.hpp"

struct XML_ParserStruct;

namespace mainstay::workbook {

class Attributes {
 public:
  explicit Attributes(const char** pairs) : pairs_{pairs} {}
  // Returns "" if the element has no such attribute.
  std::string_view text(std::string_view name) const;
  std::optional<std::uint64_t> number(std::string_view name) const;
  bool is_true(std::string_view name) const { return text(name) == "1" || text(name) == "true"; }

 private:
  const char** pairs_;
};

// Returns nullopt unless the whole text is an unsigned integer.
std::optional<std::uint64_t> unsigned_of(std::string_view text);

// A derived class receives the elements through the on_* functions. The first error that it returns
// ends the parsing.
class XmlStream {
 public:
  XmlStream(const XmlStream&) = delete;
  XmlStream& operator=(const XmlStream&) = delete;
  virtual ~XmlStream();

  Result<void> open(Package& package, const std::string& part);
  // Parses the next piece of the part. Returns false at the end. Fails with `invalid_argument` for
  // malformed XML, or with the error from reading the part.
  Result<bool> parse_more();
  Result<void> parse_all(Package& package, const std::string& part);

 protected:
  XmlStream();

  virtual Result<void> on_start(std::string_view name, const Attributes& attributes) = 0;
  virtual Result<void> on_end(std::string_view) { return {}; }
  virtual Result<void> on_text(std::string_view) { return {}; }

 private:
  // Stores the first error, and stops the parser. It must be called after every parser event,
  // because it also resets `bytes_without_event_`.
  void stop_at_error(const Result<void>& outcome);
  Failure malformed(const std::string& cause) const;

  XML_ParserStruct* parser_;
  std::string part_;
  PartReader read_;
  std::optional<Error> error_;
  std::size_t depth_ = 0;
  // The bytes that were passed to the parser since its last event. A limit on this count stops an
  // overlong tag.
  std::size_t bytes_without_event_ = 0;
  bool has_ended_ = false;
};

}  // namespace mainstay::workbook
