// Converts between XML and JSON. Only this module uses pugixml. The conversion follows this
// example:
//
//   <order no="7">               {"order": {"@no": "7",
//     <customer>C1</customer>               "customer": "C1",
//     <line><sku>A</sku></line>             "line": [{"sku": "A"},
//     <line>B<note/></line>                          {"#text": "B", "note": ""}]}}
//   </order>
//
// An attribute becomes a field "@name". An element with only text becomes a string, which is "" for
// an empty element. Repeated elements become an array. Text next to attributes or child elements
// becomes the field "#text".
//
// Namespace prefixes remain part of the names. The order of elements with different names is lost.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/file/xml_tags.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::adapters {

struct XmlForm {
  // The names of elements that always become an array, even if they occur only once.
  std::vector<std::string> arrays;
};

// Returns an object whose only field is the root element. Errors: invalid_argument, with the
// position, if the text is not XML, is nested too deeply for JSON, or has more than
// json::document_values_max elements and attributes.
Result<json::Value> xml_to_json(std::string_view text, const XmlForm& form);

// Iterates over the elements at a path such as "orders/order".
class XmlItems {
 public:
  // Validates the text in a first pass. The text must outlive the result. Errors: those of
  // xml_to_json(), and invalid_argument if the text has other data but no element at the path.
  static Result<XmlItems> of(std::string_view text, std::string_view path);
  // Returns the next element as standalone XML text, or nullopt at the end.
  std::optional<std::string> next();

 private:
  // An element that find() has scanned. With the path "orders/order", each <order> in <orders> is a
  // row. An element such as <date> in <orders> is also an item, but not a row. Such items are used
  // only to explain a wrong path.
  struct Item {
    std::string_view name, text;
    bool is_row = false;
    bool is_outermost = false;
    // The number of elements and attributes in the item.
    std::size_t values = 0;
  };
  XmlItems(std::string_view text, std::string_view path);
  // Scans to the end of the next item. Returns nullopt at the end of the text.
  Result<std::optional<Item>> find();

  std::string_view text_;
  // The element names in the path.
  std::vector<std::string_view> steps_;
  XmlTags tags_;
  std::size_t matched_ = 0;  // The number of open elements that match the start of the path.
};

// Converts a document to XML. Unless the document is an object with a single field, it is wrapped
// in an element named `root`. The result is UTF-8. If `encoding` is not empty, the XML declaration
// names it, and the caller must convert the text. Errors: invalid_argument, for example for an
// invalid XML name.
Result<std::string> json_to_xml(const json::Value& value, std::string_view root,
                                const std::string& encoding);

}  // namespace mainstay::adapters
