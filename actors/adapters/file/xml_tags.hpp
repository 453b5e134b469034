// A streaming scanner for the tags of an XML text. It builds no tree, so a large file can be read
// one element at a time. It checks only the basic structure, and leaves the rest to the parser that
// receives each element.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"

namespace mainstay::adapters {

// Returns true if the byte may occur in an XML name.
bool is_xml_name_byte(char c);

struct XmlTag {
  std::string_view name;
  bool opens = false;   // True for <a> and <a/>.
  bool closes = false;  // True for </a> and <a/>.
  std::size_t attributes = 0;
  std::size_t begin = 0;  // The tag's start and end, as byte offsets in the text.
  std::size_t end = 0;
  std::size_t depth = 1;  // The nesting depth of the element. The root has depth 1.
};

class XmlTags {
 public:
  // `text` is UTF-8 and must outlive the scanner.
  explicit XmlTags(std::string_view text) : text_{text} {}

  // Returns the next tag, or nullopt at the end. Errors: invalid_argument, with the line number,
  // for an unclosed tag, comment or element, a second root, or an unknown entity.
  Result<std::optional<XmlTag>> next();

 private:
  // Each pass_...() function checks one construct at the offset `at_`, and moves `at_` forward:
  //
  //   pass_text()        the text before the next '<'
  //   pass_reference()   an entity reference such as "&amp;"
  //   pass_definition()  a DTD declaration
  Result<void> pass_text();
  Result<void> pass_reference();
  // Skips a comment, CDATA section or declaration. Returns false at a tag.
  Result<bool> pass_markup();
  Result<void> pass_definition();
  Result<XmlTag> tag();
  Failure wrong(std::size_t at, std::string_view what) const;

  std::string_view text_;
  std::size_t at_ = 0;
  // The names of the open elements, from the root inwards.
  std::vector<std::string_view> open_;
  bool has_root_ = false;
};

}  // namespace mainstay::adapters
