// Converts between EDI segments and JSON documents according to a guide. DocumentReader converts
// segments to JSON, and DocumentWriter does the reverse.
//
// A Segment (segments.hpp) has a tag and elements, whose positions count from 1. An Element has one
// or more repetitions (`repeats`), and each repetition is a list of strings (Components). For
// example, QTY+21:5' has one element with one repetition, whose components are 21 and 5.
//
// Each segment becomes a JSON object. A "loop" is the list of segments that may follow a segment
// and belong to it, such as the descriptions of an order line. They become fields of that segment's
// object. Data without a name in the guide is represented as follows:
//
//   "element_7"            the seventh element of a segment
//   "part_3"               the third component of a composite element
//   {"components": [...]}  an element with several components that is not declared as composite
//
// An element that is repeated becomes an array.
#include "runtime/integration/edi/guide.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "runtime/base/ascii.hpp"

namespace mainstay::edi {

namespace {

using json::Type;
using json::Value;
using Kind = ElementRule::Kind;

constexpr std::size_t elements_max = 200;  // The maximum number of elements in an outgoing segment.

// --- Reading ---

Value value_of(const Components& components) {
  if (components.size() == 1) return Value::string(components[0]);
  json::Array parts;
  for (const std::string& each : components) parts.push_back(Value::string(each));
  return Value::object({{"components", Value::array(std::move(parts))}});
}

// The standards number the components of an element with two digits.
constexpr std::size_t element_parts_max = 99;

std::string part_name(std::size_t index) {
  return "part_" + std::to_string(index + 1);
}

// Converts the text of an element to JSON. A decimal comma becomes a point if the guide marks the
// value as a number.
class ElementConverter {
 public:
  ElementConverter(const ElementRule& rule, char decimal) : rule_{rule}, decimal_{decimal} {}

  // Converts the text of the element or component that the guide calls `name`.
  Value of(const std::string& text, const std::string& name) const {
    const std::size_t comma = decimal_ == ',' ? text.find(',') : std::string::npos;
    if (comma == std::string::npos ||
        std::find(rule_.numbers.begin(), rule_.numbers.end(), name) == rule_.numbers.end())
      return Value::string(text);
    return Value::string(std::string{text}.replace(comma, 1, "."));
  }
  // Converts a composite element to an object with one field per non-empty component.
  Value of_parts(const Components& components) const {
    Value value = Value::object();
    for (std::size_t i = 0; i < components.size(); ++i) {
      if (components[i].empty()) continue;
      const bool named = i < rule_.parts.size() && rule_.parts[i] != "-";
      const std::string name = named ? rule_.parts[i] : part_name(i);
      value.set(name, of(components[i], name));
    }
    return value;
  }

 private:
  const ElementRule& rule_;
  const char decimal_;
};

// Converts each repetition of an element with `make`. Returns an array only if there are several
// repetitions.
template <class Make>
Value repeated(const Element& element, const Make& make) {
  if (element.repeats.size() == 1) return make(element.repeats[0]);
  json::Array items;
  for (const Components& each : element.repeats) items.push_back(make(each));
  return Value::array(std::move(items));
}

Value plain_value(const Element& element) {
  return repeated(element, [](const Components& each) { return value_of(each); });
}

std::string unnamed_element_field(std::size_t position) {
  return "element_" + std::to_string(position);
}

// Reads a repeating group of elements into an array. With the rule ids[qualifier,value], the
// elements VN*A1*UP*123 become two {qualifier, value} objects. Returns the position of the first
// element after the groups.
std::size_t read_groups(const Segment& segment, std::size_t position, const ElementRule& rule,
                        Value& object) {
  json::Array groups;
  const std::size_t size = rule.parts.size();
  const std::size_t end =
      rule.groups_max == 0 ? segment.elements.size() + 1 : position + rule.groups_max * size;
  for (; position < end; position += size) {
    Value group = Value::object();
    for (std::size_t i = 0; i < size; ++i) {
      const Element* element = segment.at(position + i);
      if (element != nullptr && !element->is_empty())
        group.set(rule.parts[i], plain_value(*element));
    }
    groups.push_back(std::move(group));
  }
  while (!groups.empty() && groups.back().members().empty()) groups.pop_back();
  if (!groups.empty()) object.set(rule.name, Value::array(std::move(groups)));
  return position;
}

// Converts the elements of one segment to an object, without the segments of its loop. The element
// 21:5 gives {"qty": {"a": "21", "b": "5"}} with the composite rule qty(a,b), and {"a": "21", "b":
// "5"} with the inlined rule (a,b).
Result<Value> read_segment(const SegmentRule& rule, const Segment& segment, char decimal) {
  Value object = Value::object();
  std::size_t position = 1;
  for (const ElementRule& element : rule.elements) {
    if (element.kind == Kind::groups) {
      position = read_groups(segment, position, element, object);
      continue;
    }
    const Element* found = segment.at(position);
    const bool there = found != nullptr && !found->is_empty();
    if (element.required && !there)
      return wrong(segment, "element " + std::to_string(position) + " (" +
                                (element.name.empty() ? element.parts[0] : element.name) +
                                ") is missing");
    if (there) {
      const ElementConverter texts{element, decimal};
      if (element.kind == Kind::simple) {
        object.set(element.name, repeated(*found, [&](const Components& each) {
                     return each.size() == 1 ? texts.of(each[0], element.name) : value_of(each);
                   }));
      } else if (element.kind == Kind::composite) {
        object.set(element.name, repeated(*found, [&texts](const Components& each) {
                     return texts.of_parts(each);
                   }));
      } else if (element.kind == Kind::inlined && found->repeats.size() == 1 &&
                 found->repeats[0].size() <= element.parts.size()) {
        const Value inner = texts.of_parts(found->repeats[0]);
        for (const auto& [name, value] : inner.members()) object.set(name, value);
      } else {
        // The guide marks the element as unused, or the element does not fit its inlined composite.
        object.set(unnamed_element_field(position), plain_value(*found));
      }
    }
    ++position;
  }
  for (; position <= segment.elements.size(); ++position)
    if (!segment.elements[position - 1].is_empty())
      object.set(unnamed_element_field(position), plain_value(segment.elements[position - 1]));
  return object;
}

// Converts the segments of one transaction to JSON, in order. `at_` is the index of the next
// segment.
class DocumentReader {
 public:
  DocumentReader(const std::vector<Segment>& segments, char decimal)
      : segments_{segments}, decimal_{decimal} {}

  // Reads the segments of one loop into `object`. Stops at the first segment that belongs to an
  // enclosing loop.
  Result<void> loop(const std::vector<SegmentRule>& rules, Value& object) {
    outer_.push_back(&rules);
    while (at_ < segments_.size()) {
      const Segment& segment = segments_[at_];
      const SegmentRule* rule = find(rules, segment.tag);
      // `full` means that the segment may occur only once, and that `object` already contains it.
      const bool full = rule != nullptr && !rule->many && object.find(rule->name) != nullptr;
      if (rule == nullptr || full) {
        if (belongs_outside(segment.tag)) break;
        if (full) return wrong(segment, "the segment may occur only once");
        keep(segment, object);
        ++at_;
        continue;
      }
      TRY_ASSIGN(Value inner, read_segment(*rule, segment, decimal_));
      ++at_;
      if (!rule->inner.empty()) TRY(loop(rule->inner, inner));
      store(*rule, std::move(inner), object);
    }
    outer_.pop_back();
    for (const SegmentRule& rule : rules)
      if (rule.required && object.find(rule.name) == nullptr)
        return at_ < segments_.size()
                   ? wrong(segments_[at_], "expected " + rule.tag + " before this segment")
                   : fail(Errc::invalid_argument, "the segment " + rule.tag + " is missing");
    return {};
  }

 private:
  static const SegmentRule* find(const std::vector<SegmentRule>& rules, const std::string& tag) {
    const auto at = std::find_if(rules.begin(), rules.end(),
                                 [&tag](const SegmentRule& rule) { return rule.tag == tag; });
    return at == rules.end() ? nullptr : &*at;
  }
  // Returns whether an enclosing loop has a rule for `tag`.
  bool belongs_outside(const std::string& tag) const {
    return std::any_of(outer_.begin(), outer_.end() - 1,
                       [&tag](const auto* rules) { return find(*rules, tag) != nullptr; });
  }
  // Stores a segment that the guide does not define in the array "unexpected".
  static void keep(const Segment& segment, Value& object) {
    if (object.find("unexpected") == nullptr) object.set("unexpected", Value::array());
    json::Array elements;
    for (const Element& element : segment.elements) elements.push_back(plain_value(element));
    object.find("unexpected")
        ->items()
        .push_back(Value::object({{"segment", Value::string(segment.tag)},
                                  {"elements", Value::array(std::move(elements))}}));
  }
  static void store(const SegmentRule& rule, Value inner, Value& object) {
    if (!rule.many) {
      object.set(rule.name, std::move(inner));
      return;
    }
    if (object.find(rule.name) == nullptr) object.set(rule.name, Value::array());
    object.find(rule.name)->items().push_back(std::move(inner));
  }

  const std::vector<Segment>& segments_;
  const char decimal_;
  std::size_t at_ = 0;
  // The rules of all open loops, from the outermost to the current one.
  std::vector<const std::vector<SegmentRule>*> outer_;
};

// --- Writing ---

// Appends a step to a JSON pointer, for use in error messages.
std::string below(std::string where, std::string_view member) {
  where += '/';
  return where.append(member);
}

class DocumentWriter {
 public:
  // Appends the segments for `object`, in the order of `rules`. `where` is the JSON pointer of
  // `object`, for error messages.
  Result<void> loop(const std::vector<SegmentRule>& rules, const Value& object,
                    const std::string& where) {
    for (const SegmentRule& rule : rules) {
      const Value* value = object.find(rule.name);
      const std::string path = below(where, rule.name);
      const bool none = value == nullptr || (value->is(Type::array) && value->items().empty());
      if (none && rule.required)
        return fail(Errc::invalid_argument,
                    path + " is missing. It is required for the segment " + rule.tag);
      if (none) continue;
      if (!value->is(Type::array)) {
        TRY(segment(rule, *value, path));
        continue;
      }
      if (!rule.many)
        return fail(Errc::invalid_argument, path + ": " + rule.tag + " may occur only once");
      for (std::size_t i = 0; i < value->items().size(); ++i)
        TRY(segment(rule, value->items()[i], below(path, std::to_string(i))));
    }
    return {};
  }

  std::vector<Segment> take() { return std::move(out_); }

 private:
  // Appends the segment for the object `value`, followed by the segments of its loop.
  Result<void> segment(const SegmentRule& rule, const Value& value, const std::string& where) {
    if (!value.is(Type::object))
      return fail(Errc::invalid_argument, where + ": expected an object");
    TRY(check_members(rule, value, where));
    Segment made;
    made.tag = rule.tag;
    for (const ElementRule& element : rule.elements) {
      if (element.kind == Kind::groups) {
        TRY(write_groups(element, value, where, made));
        continue;
      }
      TRY_ASSIGN(Element one, make(element, value, where));
      if (element.required && one.is_empty())
        return fail(Errc::invalid_argument,
                    below(where, element.name.empty() ? element.parts[0] : element.name) +
                        " is missing in " + rule.tag);
      made.elements.push_back(std::move(one));
    }
    // A field such as "element_7" sets the element at that position. check_members() has already
    // validated the number.
    for (const auto& [name, extra] : value.members()) {
      if (!name.starts_with("element_")) continue;
      TRY_ASSIGN(Element one, element_of(extra, below(where, name)));
      const std::size_t position = std::stoul(name.substr(8));
      if (made.elements.size() < position) made.elements.resize(position);
      made.elements[position - 1] = std::move(one);
    }
    if (std::all_of(made.elements.begin(), made.elements.end(),
                    [](const Element& each) { return each.is_empty(); }))
      return fail(Errc::invalid_argument,
                  where + " must contain at least one value for the EDI segment " + rule.tag);
    out_.push_back(std::move(made));
    return loop(rule.inner, value, where);
  }

  // Rejects a field of the segment's object unless the guide defines it or it is "element_<n>". The
  // fields inside a composite element are checked by components_of().
  static Result<void> check_members(const SegmentRule& rule, const Value& value,
                                    const std::string& where) {
    for (const auto& [name, unused] : value.members()) {
      const auto is = [&name = name](const auto& each) { return each.name == name; };
      bool known = std::any_of(rule.inner.begin(), rule.inner.end(), is) || is_extra(name);
      for (const ElementRule& element : rule.elements) {
        known = known || (element.kind != Kind::unused && element.name == name);
        if (element.kind == Kind::inlined)
          known = known || std::find(element.parts.begin(), element.parts.end(), name) !=
                               element.parts.end();
      }
      if (!known)
        return fail(Errc::invalid_argument,
                    below(where, name) + " is not a known field of the segment " + rule.tag);
    }
    return {};
  }
  // Returns whether `name` is "element_<n>" with a position from 1 to `elements_max`.
  static bool is_extra(const std::string& name) {
    if (!name.starts_with("element_") || name.size() < 9 || name.size() > 11) return false;
    const int position = digits_at(name, 8, name.size() - 8);
    return position >= 1 && std::cmp_less_equal(position, elements_max);
  }

  static Result<std::string> text_of(const Value* value, const std::string& where) {
    if (value == nullptr || value->is(Type::null)) return std::string{};
    if (value->is(Type::string) || value->is(Type::number)) return value->text();
    return fail(Errc::invalid_argument, where + ": expected a string or a number");
  }

  // Converts a JSON value to the components of an element for which the guide names no components.
  // The value is either a scalar or {"components": [...]}.
  static Result<Components> components_of(const Value& value, const std::string& where) {
    Components components;
    const Value* parts = value.is(Type::object) ? value.find("components") : nullptr;
    if (parts == nullptr || !parts->is(Type::array)) {
      TRY_ASSIGN(std::string text, text_of(&value, where));
      return Components{std::move(text)};
    }
    for (const Value& part : parts->items()) {
      TRY_ASSIGN(std::string text, text_of(&part, where));
      components.push_back(std::move(text));
    }
    return components;
  }

  // Converts an object to a composite element whose components are called `names`.
  static Result<Components> components_of(const Value& value, const std::vector<std::string>& names,
                                          const std::string& where) {
    if (!value.is(Type::object))
      return fail(Errc::invalid_argument, where + ": expected an object");
    for (const auto& [member, unused] : value.members())
      if (!member.starts_with("part_") && std::count(names.begin(), names.end(), member) == 0)
        return fail(Errc::invalid_argument,
                    below(where, member) + " is not a known component of this element");
    Components components;
    for (std::size_t i = 0; i < names.size(); ++i) {
      const std::string name = names[i] == "-" ? part_name(i) : names[i];
      TRY_ASSIGN(std::string text, text_of(value.find(name), below(where, name)));
      components.push_back(std::move(text));
    }
    // The object may have more components than the guide names. Their fields are called "part_<n>",
    // where n is the 1-based position in the element.
    const bool has_unnamed = std::ranges::any_of(value.members(), [](const json::Member& member) {
      return member.first.starts_with("part_");
    });
    for (std::size_t i = names.size(); has_unnamed && i < element_parts_max; ++i) {
      TRY_ASSIGN(std::string text, text_of(value.find(part_name(i)), where));
      components.push_back(std::move(text));
    }
    return components;
  }

  // Converts a value without named parts to an element. An array gives one repetition per item.
  static Result<Element> element_of(const Value& value, const std::string& where) {
    Element element;
    for (const Value& item :
         value.is(Type::array) ? std::span{value.items()} : std::span{&value, 1}) {
      TRY_ASSIGN(Components components, components_of(item, where));
      element.repeats.push_back(std::move(components));
    }
    return element;
  }

  // Builds the element for `rule` from `value`, which is the object of the whole segment.
  static Result<Element> make(const ElementRule& rule, const Value& value,
                              const std::string& where) {
    Element element;
    if (rule.kind == Kind::inlined) {
      Components components;
      for (const std::string& part : rule.parts) {
        TRY_ASSIGN(std::string text, text_of(value.find(part), below(where, part)));
        components.push_back(std::move(text));
      }
      element.repeats.push_back(std::move(components));
      return element;
    }
    const Value* found = rule.kind == Kind::unused ? nullptr : value.find(rule.name);
    if (found == nullptr || found->is(Type::null)) return element;
    const std::string path = below(where, rule.name);
    if (rule.kind == Kind::simple) return element_of(*found, path);
    // The element is a composite. Its value is one object, or an array with one object per
    // repetition.
    const json::Array one{*found};
    for (const Value& item : found->is(Type::array) ? found->items() : one) {
      TRY_ASSIGN(Components components, components_of(item, rule.parts, path));
      element.repeats.push_back(std::move(components));
    }
    return element;
  }

  // Appends a repeating group of elements. A group with a maximum count is padded to its full
  // length, so that the following elements keep their positions.
  static Result<void> write_groups(const ElementRule& rule, const Value& value,
                                   const std::string& where, Segment& made) {
    const std::size_t end = made.elements.size() + rule.groups_max * rule.parts.size();
    const Value* groups = value.find(rule.name);
    const std::string path = below(where, rule.name);
    if (groups != nullptr) TRY(add_groups(rule, *groups, path, made));
    if (rule.groups_max == 0) return {};
    if (made.elements.size() > end)
      return fail(Errc::invalid_argument,
                  path + " has more than " + std::to_string(rule.groups_max) + " items");
    made.elements.resize(end);
    return {};
  }

  static Result<void> add_groups(const ElementRule& rule, const Value& groups,
                                 const std::string& path, Segment& made) {
    if (!groups.is(Type::array)) return fail(Errc::invalid_argument, path + ": expected an array");
    for (const Value& group : groups.items()) {
      if (!group.is(Type::object) || made.elements.size() > elements_max)
        return fail(
            Errc::invalid_argument,
            path +
                ": expected an array of objects that is short enough to fit into one EDI segment");
      for (const auto& [member, unused] : group.members())
        if (std::count(rule.parts.begin(), rule.parts.end(), member) == 0)
          return fail(Errc::invalid_argument,
                      below(path, member) + " is not a known component of this element");
      for (const std::string& part : rule.parts) {
        const Value* found = group.find(part);
        if (found == nullptr) {
          made.elements.emplace_back();
          continue;
        }
        TRY_ASSIGN(Element element, element_of(*found, below(path, part)));
        made.elements.push_back(std::move(element));
      }
    }
    return {};
  }

  std::vector<Segment> out_;
};

}  // namespace

Result<Value> read_document(const Guide& guide, const std::vector<Segment>& segments,
                            char decimal) {
  Value document = Value::object();
  DocumentReader reader{segments, decimal};
  TRY(reader.loop(guide.segments, document));
  return document;
}

Result<std::vector<Segment>> write_document(const Guide& guide, const Value& document) {
  if (!document.is(Type::object))
    return fail(Errc::invalid_argument, "the document must be a JSON object");
  for (const auto& [name, unused] : document.members()) {
    const auto is = [&name = name](const SegmentRule& rule) { return rule.name == name; };
    if (name != "envelope" && std::none_of(guide.segments.begin(), guide.segments.end(), is))
      return fail(Errc::invalid_argument,
                  "/" + name + " is not a known field of the transaction set " + guide.set);
  }
  DocumentWriter writer;
  TRY(writer.loop(guide.segments, document, ""));
  return writer.take();
}

}  // namespace mainstay::edi
