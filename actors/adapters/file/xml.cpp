#include "actors/adapters/file/xml.hpp"

#include <algorithm>
#include <ranges>
#include <sstream>
#include <unordered_map>

#include <pugixml.hpp>

#include "runtime/base/json_items.hpp"

namespace mainstay::adapters {

namespace {

using json::Type;
using json::Value;

constexpr std::size_t depth_max = json::depth_max - 2;

Result<void> load(pugi::xml_document& document, std::string_view text) {
  const pugi::xml_parse_result outcome =
      document.load_buffer(text.data(), text.size(), pugi::parse_default, pugi::encoding_utf8);
  if (!outcome)
    return fail(Errc::invalid_argument, "invalid XML: " + std::string{outcome.description()} +
                                            " at byte " + std::to_string(outcome.offset));
  return {};
}

Failure too_many(std::string_view element) {
  return fail(Errc::invalid_argument, "'" + std::string{element} + "' contains more than " +
                                          std::to_string(json::document_values_max) +
                                          " elements and attributes");
}

bool is_text(const pugi::xml_node& node) {
  return node.type() == pugi::node_pcdata || node.type() == pugi::node_cdata;
}

// Collects the JSON fields for an element's attributes and children. Repeated names become an
// array.
class Members {
 public:
  // With `listed`, the field is an array even if the name occurs only once.
  void add(std::string name, Value value, bool listed) {
    const auto [at, first] = indexes_.try_emplace(name, members_.size());
    if (first) {
      members_.emplace_back(std::move(name),
                            listed ? Value::array({std::move(value)}) : std::move(value));
      return;
    }
    Value& before = members_[at->second].second;
    if (!before.is(Type::array)) before = Value::array({std::move(before)});
    before.items().push_back(std::move(value));
  }
  json::Object take() { return std::move(members_); }

 private:
  json::Object members_;
  std::unordered_map<std::string, std::size_t> indexes_;
};

Result<Value> value_of(const pugi::xml_node& node, const XmlForm& form, std::size_t depth) {
  if (depth > depth_max)
    return fail(Errc::invalid_argument,
                "XML elements are nested more than " + std::to_string(depth_max) + " levels deep");
  Members members;
  std::string text;
  for (const pugi::xml_attribute& attribute : node.attributes())
    members.add("@" + std::string{attribute.name()}, Value::string(attribute.value()), false);
  for (const pugi::xml_node& child : node.children()) {
    if (is_text(child)) text += child.value();
    if (child.type() != pugi::node_element) continue;
    TRY_ASSIGN(Value inner, value_of(child, form, depth + 1));
    std::string name = child.name();
    const bool listed = std::ranges::contains(form.arrays, name);
    members.add(std::move(name), std::move(inner), listed);
  }
  json::Object all = members.take();
  if (all.empty()) return Value::string(std::move(text));
  if (!text.empty()) all.emplace_back("#text", Value::string(std::move(text)));
  return Value::object(std::move(all));
}

bool is_name(std::string_view name) {
  if (name.empty() || (name[0] >= '0' && name[0] <= '9') || name[0] == '-' || name[0] == '.')
    return false;
  return std::ranges::all_of(name, is_xml_name_byte);
}

// Fails for a character that XML 1.0 cannot hold, even as a character reference.
Result<std::string> xml_text(const Value& value, const std::string& field) {
  if (value.is(Type::null)) return "";
  std::string text = value.is(Type::boolean) ? json::to_text(value) : value.text();
  const auto is_forbidden = [](unsigned char c) {
    return c < 0x20 && c != '\t' && c != '\n' && c != '\r';
  };
  if (std::ranges::any_of(text, is_forbidden) || text.contains("\uFFFE") || text.contains("\uFFFF"))
    return fail(Errc::invalid_argument,
                "XML cannot represent a control character. Change the field " + field);
  return text;
}

// Appends the JSON field `name` to `parent`. An array becomes repeated elements, and a name that
// starts with '@' becomes an attribute.
Result<void> add(pugi::xml_node parent, const std::string& name, const Value& value) {
  if (value.is(Type::array)) {
    for (const Value& item : value.items()) {
      if (item.is(Type::array))
        return fail(Errc::invalid_argument,
                    "XML cannot represent an array inside an array. Change the field " + name);
      TRY(add(parent, name, item));
    }
    return {};
  }
  const bool attribute = name.starts_with('@');
  if (!is_name(attribute ? std::string_view{name}.substr(1) : std::string_view{name}))
    return fail(Errc::invalid_argument, "'" + name + "' is not a valid XML name");
  if (attribute) {
    if (value.is(Type::object))
      return fail(Errc::invalid_argument,
                  "an XML attribute cannot contain an object. Change the field " + name);
    TRY_ASSIGN(const std::string text, xml_text(value, name));
    parent.append_attribute(name.c_str() + 1).set_value(text.c_str());
    return {};
  }
  pugi::xml_node node = parent.append_child(name.c_str());
  if (!value.is(Type::object)) {
    TRY_ASSIGN(const std::string text, xml_text(value, name));
    if (!text.empty()) node.append_child(pugi::node_pcdata).set_value(text.c_str());
    return {};
  }
  for (const auto& [member, inner] : value.members()) {
    if (member == "#text" && !inner.is(Type::object) && !inner.is(Type::array)) {
      TRY_ASSIGN(const std::string text, xml_text(inner, name));
      node.append_child(pugi::node_pcdata).set_value(text.c_str());
    } else {
      TRY(add(node, member, inner));
    }
  }
  return {};
}

}  // namespace

Result<Value> xml_to_json(std::string_view text, const XmlForm& form) {
  XmlTags tags{text};
  std::size_t values = 0;
  for (;;) {
    TRY_ASSIGN(const auto tag, tags.next());
    if (!tag) break;
    if (tag->opens) values += 1 + tag->attributes;
    if (values > json::document_values_max) return too_many("the document");
  }
  pugi::xml_document document;
  TRY(load(document, text));
  const pugi::xml_node root = document.document_element();
  TRY_ASSIGN(Value inner, value_of(root, form, 1));
  Value value = Value::object();
  value.set(root.name(), std::move(inner));
  return value;
}

XmlItems::XmlItems(std::string_view text, std::string_view path) : text_{text}, tags_{text} {
  while (!path.empty()) {
    steps_.push_back(path.substr(0, path.find('/')));
    path.remove_prefix(std::min(path.size(), steps_.back().size() + 1));
  }
}

Result<std::optional<XmlItems::Item>> XmlItems::find() {
  Item item;
  std::size_t begin = 0;
  for (;;) {
    TRY_ASSIGN(const auto tag, tags_.next());
    if (!tag) return std::optional<Item>{};
    // With the path "orders/order", the elements of a file are classified as follows:
    //
    //   element                     above  fits  is_item
    //   <orders>                    yes    yes   no
    //   <order> in <orders>         yes    yes   yes, and it is a row
    //   <date> in <orders>          yes    no    yes, but it is not a row
    //   <line> in <order>           no     no    no
    //
    // `above` is true if all ancestors of the element match the start of the path, and `fits` is
    // true if the element matches too.
    const bool above = tag->depth <= steps_.size() && matched_ + 1 >= tag->depth;
    const bool fits = above && tag->name == steps_[tag->depth - 1];
    const bool is_item = above && (!fits || tag->depth == steps_.size());
    if (tag->opens && fits) matched_ = tag->depth;
    if (tag->opens && is_item) {
      item = {tag->name, {}, fits, tag->depth == 1, 0};
      begin = tag->begin;
    }
    if (tag->opens) item.values += 1 + tag->attributes;
    if (item.is_row && item.values > json::document_values_max) return too_many(item.name);
    if (!tag->closes) continue;
    matched_ = std::min(matched_, tag->depth - 1);
    if (!is_item) continue;
    item.text = text_.substr(begin, tag->end - begin);
    return std::optional{item};
  }
}

Result<XmlItems> XmlItems::of(std::string_view text, std::string_view path) {
  XmlItems items{text, path};
  std::string_view other;
  bool found = false;
  for (;;) {
    TRY_ASSIGN(const auto item, items.find());
    if (!item) break;
    found = found || item->is_row;
    // Remembers the first element that does not match the path, for the error message. An element
    // that holds only text, such as a date, is ignored, because a valid file with no rows may
    // contain it.
    if (!item->is_row && (item->values > 1 || item->is_outermost) && other.empty())
      other = item->name;
  }
  if (!found && !other.empty())
    return fail(Errc::invalid_argument, "the file has no XML element at '" + std::string{path} +
                                            "' (the path in the setting 'rows'). The file has '" +
                                            std::string{other} + "' instead");
  return XmlItems{text, path};
}

std::optional<std::string> XmlItems::next() {
  for (;;) {
    const auto item = find();
    if (!item || !*item) return std::nullopt;
    if (!(*item)->is_row) continue;
    pugi::xml_document document;
    // A parse error affects only this element. It is passed on unchanged, and decoding its message
    // reports the error.
    if (!load(document, (*item)->text)) return std::string{(*item)->text};
    std::ostringstream out;
    document.document_element().print(out, "", pugi::format_raw);
    return out.str();
  }
}

Result<std::string> json_to_xml(const Value& value, std::string_view root,
                                const std::string& encoding) {
  pugi::xml_document document;
  if (!encoding.empty()) {
    pugi::xml_node declaration = document.append_child(pugi::node_declaration);
    declaration.append_attribute("version").set_value("1.0");
    declaration.append_attribute("encoding").set_value(encoding.c_str());
  }
  const bool has_root = value.is(Type::object) && value.members().size() == 1 &&
                        !value.members()[0].second.is(Type::array) &&
                        !value.members()[0].first.starts_with('@') &&
                        value.members()[0].first != "#text";
  if (has_root)
    TRY(add(document, value.members()[0].first, value.members()[0].second));
  else if (value.is(Type::array))
    return fail(Errc::invalid_argument,
                "cannot write a top-level array as XML. Wrap the array in an object");
  else
    TRY(add(document, std::string{root}, value));
  std::ostringstream out;
  document.save(out, " ", pugi::format_indent, pugi::encoding_utf8);
  // pugixml leaves a carriage return in text as it is, and a reader would turn it into a line feed.
  return out.view() | std::views::split('\r') | std::views::join_with(std::string_view{"&#13;"}) |
         std::ranges::to<std::string>();
}

}  // namespace mainstay::adapters
