#include "runtime/integration/hub/inbound/fingerprint.hpp"

#include <algorithm>
#include <charconv>
#include <set>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::integration {

namespace {

using json::Type;
using json::Value;
using Field = Fingerprint::Field;

constexpr Type all_types[] = {Type::null,   Type::boolean, Type::number,
                              Type::string, Type::array,   Type::object};

std::uint8_t bit_of(Type type) {
  return static_cast<std::uint8_t>(1u << static_cast<unsigned>(type));
}

// Some systems, such as Odoo, write false for an empty field of any type. The value false therefore
// sets only this bit. The value true sets both this bit and the bit of Type::boolean.
constexpr std::uint8_t false_bit = 1u << 7;
// Marks a field that first appeared with the same value as a sibling field. A sender that renames a
// field may send both names for a while, so such a field keeps counting as added.
constexpr std::uint8_t twin_bit = 1u << 6;

bool has_twin(const Value& object, const Value& member) {
  return (member.is(Type::string) || member.is(Type::number)) && !member.text().empty() &&
         std::ranges::count(object.members(), member, &json::Member::second) > 1;
}

std::uint8_t bits_of(const Value& value) {
  if (!value.is(Type::boolean)) return bit_of(value.type());
  return value.as_boolean() ? false_bit | bit_of(Type::boolean) : false_bit;
}

// Returns only the bits that indicate a real type, without those for null, false and `twin_bit`.
std::uint8_t significant_types(std::uint8_t types) {
  return types & static_cast<std::uint8_t>(~(bit_of(Type::null) | false_bit | twin_bit));
}

bool has_type(std::uint8_t types, Type type) {
  return (types & (type == Type::boolean ? false_bit | bit_of(type) : bit_of(type))) != 0;
}

bool is_never_true(std::uint8_t types) {
  return (types & false_bit) != 0 && (types & bit_of(Type::boolean)) == 0;
}

std::string names_of(std::uint8_t types) {
  std::string names;
  for (const Type type : all_types)
    if (has_type(types, type))
      names += (names.empty() ? "" : " or ") + std::string{json::to_string(type)};
  return names;
}

void append_step(std::string& pointer, std::string_view name) {
  // A field named "*" is escaped, to distinguish it from array items.
  pointer += name == "*" ? "/~2" : json::step_to(name);
}

// The structure of one document: the types and number of occurrences of each field, and the number
// of objects at each pointer.
struct Shape {
  struct Seen {
    std::uint8_t types = 0;
    std::uint64_t times = 0;
    // The field's first value in the document, and the object that contains it.
    const Value* first = nullptr;
    const Value* parent = nullptr;
  };
  std::map<std::string, Seen, std::less<>> fields;
  std::map<std::string, std::uint64_t, std::less<>> objects;
  // Whether fields were left out because the document has too many.
  bool full = false;

  // Adds `value` and its descendants. `at` is the pointer of `value`, and is restored on return.
  void add(const Value& value, std::string& at, const Value* parent = nullptr) {
    const bool known = fields.find(at) != fields.end();
    if (!known && fields.size() >= limits::fingerprint_fields_max) {
      full = true;
      return;
    }
    Seen& seen = fields[at];
    seen.types |= bits_of(value);
    if (seen.times++ == 0) {
      seen.first = &value;
      seen.parent = parent;
    }
    const std::size_t length = at.size();
    if (value.is(Type::object)) {
      ++objects[at];
      for (const auto& [name, member] : value.members()) {
        append_step(at, name);
        add(member, at, &value);
        at.resize(length);
      }
    } else if (value.is(Type::array)) {
      at += "/*";
      for (const Value& item : value.items()) add(item, at);
      at.resize(length);
    }
  }
};

std::string_view parent_of(std::string_view pointer) {
  return pointer.substr(0, std::min(pointer.rfind('/'), pointer.size()));
}

// Returns whether the pointer refers to an array item or to the whole document.
bool is_item(std::string_view pointer) {
  return pointer.empty() || pointer.substr(pointer.rfind('/')) == "/*";
}

}  // namespace

// Compares the Shape of one document with the known fingerprint. It first checks each field of the
// document for being added or having another type. It then checks each known field for being
// missing.
class FingerprintUpdate {
 public:
  FingerprintUpdate(const Fingerprint& known, const Shape& shape)
      : known_{known}, shape_{shape}, first_{known.documents_ == 0} {}

  Compared run() {
    compared_.next = known_;
    for (const auto& [pointer, seen] : shape_.fields) check_seen_field(pointer, seen);
    for (const auto& [pointer, field] : known_.fields_) check_known_field(pointer, field);
    if (compared_.next.documents_ < limits::fingerprint_documents) ++compared_.next.documents_;
    return std::move(compared_);
  }

  // Returns whether run() would find no drift and leave the fingerprint unchanged.
  bool changes_nothing() const {
    if (known_.documents_ < limits::fingerprint_documents) return false;
    for (const auto& [pointer, seen] : shape_.fields) {
      const auto field = known_.fields_.find(pointer);
      if (field == known_.fields_.end() || (seen.types & ~field->second.types) != 0) return false;
    }
    for (const auto& [pointer, field] : known_.fields_) {
      if (!field.always) continue;
      const auto seen = shape_.fields.find(pointer);
      if (!everywhere(pointer, seen == shape_.fields.end() ? 0 : seen->second.times)) return false;
    }
    return true;
  }

 private:
  // Returns whether a field that occurs `times` times is present in every parent object of this
  // document.
  bool everywhere(std::string_view pointer, std::uint64_t times) const {
    if (is_item(pointer)) return true;  // An array may be empty.
    const auto parents = shape_.objects.find(parent_of(pointer));
    return parents == shape_.objects.end() || parents->second == times;
  }

  // Checks whether a field of the document was added or has another type, and updates its entry in
  // the next fingerprint.
  void check_seen_field(const std::string& pointer, const Shape::Seen& seen) {
    auto& fields = compared_.next.fields_;
    const auto at = fields.find(pointer);
    if (at == fields.end()) {
      if (fields.size() >= limits::fingerprint_fields_max) return;
      // An added field is optional if earlier documents had its parent without it.
      const bool had_parent = known_.fields_.count(std::string{parent_of(pointer)}) != 0;
      fields.emplace(pointer,
                     Field{seen.types, (first_ || !had_parent) && everywhere(pointer, seen.times)});
      if (had_parent && seen.parent != nullptr && has_twin(*seen.parent, *seen.first))
        fields.at(pointer).types |= twin_bit;
      compared_.added.push_back(pointer);
      if (!first_) note(Drift::grew, pointer, "is a new field of type " + names_of(seen.types));
      return;
    }
    Field& field = at->second;
    if ((field.types & twin_bit) != 0) compared_.added.push_back(pointer);
    const std::uint8_t before = significant_types(field.types), now = significant_types(seen.types);
    // Whether a field has been false, but never true, and has also had a value of another type.
    const auto mixes_false = [](std::uint8_t types) {
      return is_never_true(types) && significant_types(types) != 0;
    };
    const std::uint8_t both = field.types | seen.types;
    const bool is_retyped = before != 0 && (now & ~before) != 0;
    if (is_retyped) compared_.retyped.push_back(pointer);
    if (is_retyped)
      note(Drift::breaking, pointer,
           "is of type " + names_of(now) + ", but was previously of type " + names_of(before));
    else if (mixes_false(both) && !mixes_false(field.types))
      note(Drift::grew, pointer,
           "is false in some messages and of type " + names_of(significant_types(both)) +
               " in others. If false means empty, the mapping must handle it, or set "
               "false_is_null = true in the HTTP adapter");
    else if (before == 0 && now != 0 && (field.types & false_bit) == 0)
      note(Drift::grew, pointer,
           "is of type " + names_of(now) + ", but was null in earlier messages");
    field.types = both;
  }

  // Checks whether a known field is missing from the document. If so, the field becomes optional in
  // the next fingerprint.
  void check_known_field(const std::string& pointer, const Field& field) {
    const auto seen = shape_.fields.find(pointer);
    if (everywhere(pointer, seen == shape_.fields.end() ? 0 : seen->second.times)) return;
    if (field.always && known_.documents_ >= limits::fingerprint_documents) {
      compared_.missing.push_back(pointer);
      note(Drift::breaking, pointer, "is missing, but was present in all earlier messages");
    }
    compared_.next.fields_.find(pointer)->second.always = false;
  }

  void note(Drift drift, const std::string& pointer, const std::string& what) {
    compared_.drift = std::max(compared_.drift, drift);
    if (compared_.changes.size() < limits::fingerprint_changes_max)
      compared_.changes.push_back(pointer + ": " + what);
  }

  const Fingerprint& known_;
  const Shape& shape_;
  const bool first_;
  Compared compared_;
};

Compared compare(const Fingerprint& known, const Value& document) {
  Shape shape;
  std::string at;
  shape.add(document, at);
  return FingerprintUpdate{known, shape}.run();
}

bool teaches_nothing(const Fingerprint& known, const Value& document) {
  Shape shape;
  std::string at;
  shape.add(document, at);
  return FingerprintUpdate{known, shape}.changes_nothing();
}

std::string_view to_string(Drift drift) {
  switch (drift) {
    case Drift::unchanged:
      return "unchanged";
    case Drift::grew:
      return "grew";
    case Drift::breaking:
      return "breaking";
  }
  UNREACHABLE();
}

// The stored form is:
//
//   {"documents":50,"fields":{"/lines/*/quantity":{"types":["number"],"always":true}}}
Value Fingerprint::to_json() const {
  Value fields = Value::object();
  for (const auto& [pointer, field] : fields_) {
    Value types = Value::array();
    for (const Type type : all_types)
      if (has_type(field.types, type))
        types.items().push_back(Value::string(std::string{json::to_string(type)}));
    fields.members().emplace_back(
        pointer,
        Value::object({{"types", std::move(types)}, {"always", Value::boolean(field.always)}}));
    if ((field.types & twin_bit) != 0)
      fields.members().back().second.set("twin", Value::boolean(true));
    if (is_never_true(field.types))
      fields.members().back().second.set("never_true", Value::boolean(true));
  }
  return Value::object({{"documents", Value::number(documents_)}, {"fields", std::move(fields)}});
}

Result<Fingerprint> Fingerprint::parse(const Value& value) {
  const auto wrong = [](const std::string& what) {
    return fail(
        Errc::invalid_argument,
        "cannot read the stored structure of earlier messages (the schema fingerprint): " + what);
  };
  const Value* documents = value.find("documents");
  const Value* fields = value.find("fields");
  if (documents == nullptr || !documents->is(Type::number) || fields == nullptr ||
      !fields->is(Type::object))
    return wrong("'documents' or 'fields' is missing");
  Fingerprint fingerprint;
  const std::string& count = documents->text();
  const auto [rest, error] =
      std::from_chars(count.data(), count.data() + count.size(), fingerprint.documents_);
  if (error != std::errc{} || rest != count.data() + count.size()) return wrong("documents");
  for (const auto& [pointer, text] : fields->members()) {
    const Value* types = text.find("types");
    const Value* always = text.find("always");
    if (types == nullptr || !types->is(Type::array) || always == nullptr ||
        !always->is(Type::boolean))
      return wrong("invalid entry for the field " + pointer.substr(0, 64));
    Field field{0, always->as_boolean()};
    for (const Value& name : types->items())
      for (const Type type : all_types)
        if (name.is(Type::string) && name.text() == json::to_string(type))
          field.types |= bit_of(type);
    if (has_type(field.types, Type::boolean)) field.types |= false_bit;
    if (text.find("twin") != nullptr) field.types |= twin_bit;
    if (text.find("never_true") != nullptr)
      field.types &= static_cast<std::uint8_t>(~bit_of(Type::boolean));
    fingerprint.fields_.emplace(pointer, field);
  }
  return fingerprint;
}

std::string Fingerprint::hash() const {
  return hex_of(xxh3_128(json::canonical_text(*to_json().find("fields"))));
}

}  // namespace mainstay::integration
