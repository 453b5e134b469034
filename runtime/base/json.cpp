// Implements json::Value, parsing, serialization, exact numbers, JSON pointers and merge patches.
//
// Boost.JSON does only the parsing. Reading<Handler> runs its parser over one text and calls the
// handler for each token. Listener is the base class of such handlers, and defines the types `Code`
// (an error code) and `Text` (a string view).
#include "runtime/base/json.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <iterator>
#include <unordered_map>

#include "runtime/base/json_envelope.hpp"
#include "runtime/base/json_escapes.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/base/json_reading.hpp"
#include "runtime/base/mutant.hpp"

namespace mainstay::json {

namespace {

// Objects with at most this many fields are searched linearly. Larger objects are first sorted or
// indexed by name.
constexpr std::size_t few_members = 16;

// Returns a field name that occurs twice, or null if all names are unique.
const std::string* repeated_name(const Object& members) {
  if (members.size() <= few_members) {
    for (std::size_t i = 1; i < members.size(); ++i)
      for (std::size_t j = 0; j < i; ++j)
        if (members[i].first == members[j].first) return &members[i].first;
    return nullptr;
  }
  std::vector<const std::string*> names;
  names.reserve(members.size());
  for (const Member& member : members) names.push_back(&member.first);
  const auto less = [](const std::string* a, const std::string* b) { return *a < *b; };
  std::sort(names.begin(), names.end(), less);
  const auto same = [](const std::string* a, const std::string* b) { return *a == *b; };
  const auto at = std::adjacent_find(names.begin(), names.end(), same);
  return at == names.end() ? nullptr : *at;
}

// Builds a Value from the events of the Boost.JSON parser, which enforces the depth limit. `open_`
// is the stack of unfinished arrays and objects, each of which is already in its parent. The parser
// may deliver a name, a string or a number in several parts, which are collected in `text_`. Each
// handler returns true to continue parsing.
class Builder : public Listener {
 public:
  bool on_object_begin(Code&) { return open(Value::object()); }
  bool on_object_end(std::size_t, Code& code) {
    const std::string* name = repeated_name(parent().members());
    if (name != nullptr) {
      repeated_ = "the name '" + *name + "' stands twice in one object";
      code = boost::json::error::incomplete;  // Any error code stops the parser.
      return false;
    }
    expected_members_[depth_ - 1] = parent().members().size();
    return close();
  }
  bool on_array_begin(Code&) { return open(Value::array()); }
  bool on_array_end(std::size_t, Code&) { return close(); }
  bool on_key_part(Text part, std::size_t, Code&) { return append_part(part); }
  bool on_key(Text part, std::size_t, Code&) {
    Object& members = parent().members();
    if (members.empty()) members.reserve(expected_members_[depth_ - 1]);
    members.emplace_back(take_text(part), Value{});
    return true;
  }
  bool on_string_part(Text part, std::size_t, Code&) { return append_part(part); }
  bool on_string(Text part, std::size_t, Code&) { return add(Value::string(take_text(part))); }
  bool on_number_part(Text part, Code&) { return append_part(part); }
  bool on_int64(std::int64_t, Text part, Code&) { return number(part); }
  bool on_uint64(std::uint64_t, Text part, Code&) { return number(part); }
  bool on_double(double, Text part, Code&) { return number(part); }
  bool on_bool(bool value, Code&) { return add(Value::boolean(value)); }
  bool on_null(Code&) { return add(Value{}); }

  Value take() { return std::move(root_); }
  const std::string& repeated() const { return repeated_; }

 private:
  bool append_part(Text part) {
    text_.append(part.data(), part.size());
    return true;
  }
  std::string take_text(Text last_part) {
    if (text_.empty()) return {last_part.data(), last_part.size()};
    append_part(last_part);
    return std::exchange(text_, {});
  }
  bool number(Text part) { return add(Value::number(take_text(part))); }
  Value& parent() { return *open_[depth_ - 1]; }
  // Stores a value as the root, as the next item, or under the name that was parsed last.
  Value& place(Value&& value) {
    if (depth_ == 0) return root_ = std::move(value);
    if (parent().is(Type::array)) return parent().items().emplace_back(std::move(value));
    return parent().members().back().second = std::move(value);
  }
  bool add(Value&& value) {
    place(std::move(value));
    return true;
  }
  bool open(Value&& value) {
    open_.at(depth_) = &place(std::move(value));
    ++depth_;
    return true;
  }
  bool close() {
    --depth_;
    return true;
  }

  std::array<Value*, envelope_depth_max> open_{};
  // The size of the previous object on each level, which the next one usually shares. The first
  // entry is a guess for the outermost object.
  std::array<std::size_t, envelope_depth_max> expected_members_{8};
  std::size_t depth_ = 0;
  std::string text_;
  Value root_;
  std::string repeated_;
};

// Returns the array item for one step of a JSON pointer. The index must have no leading zero.
const Value* item_at(const Array& items, const std::string& step) {
  if (step.empty() || (step.size() > 1 && step.front() == '0')) return nullptr;
  std::size_t index = 0;
  const char* end = step.data() + step.size();
  const auto [rest, error] = std::from_chars(step.data(), end, index);
  const bool good = error == std::errc{} && rest == end && index < items.size();
  return good ? &items[index] : nullptr;
}

// Appends the canonical text of a JSON number, which is the same for all equal numbers. Very large
// and very small numbers get an exponent, and all others use plain notation.
//
// number_of() splits the number into `digits` and `point`, so that its magnitude is 0.`digits` *
// 10^`point`. These examples show the four branches in order:
//
//   text    digits  point  result
//   1.5e50  15      51     15e49
//   0.050   5       -1     0.05
//   1.2e3   12      4      1200
//   12.50   125     2      12.5
void append_canonical_number(std::string& out, std::string_view text) {
  constexpr std::int64_t plain_max = 40;
  const Number number = number_of(text);
  if (number.is_zero()) {
    out += '0';
    return;
  }
  const auto count = static_cast<std::int64_t>(number.digits.size());
  const auto zeros = [&](std::int64_t n) { out.append(static_cast<std::size_t>(n), '0'); };
  if (number.negative) out += '-';
  if (number.point > plain_max || number.point < -plain_max) {
    out += number.digits + "e" + std::to_string(number.point - count);
  } else if (number.point <= 0) {
    out += "0.";
    zeros(-number.point);
    out += number.digits;
  } else if (number.point >= count) {
    out += number.digits;
    zeros(number.point - count);
  } else {
    const auto whole = static_cast<std::size_t>(number.point);
    out.append(number.digits, 0, whole);
    out += '.';
    out.append(number.digits, whole);
  }
}

void append_scalar(std::string& out, const Value& value) {
  switch (value.type()) {
    case Type::null:
      out += "null";
      return;
    case Type::boolean:
      out += value.as_boolean() ? "true" : "false";
      return;
    case Type::number:
      out += value.text();
      return;
    default:
      append_string(out, value.text());
      return;
  }
}

void append_canonical(std::string& out, const Value& value) {
  if (value.is(Type::number)) return append_canonical_number(out, value.text());
  if (value.is(Type::array)) {
    out += '[';
    for (std::size_t i = 0; i < value.items().size(); ++i) {
      if (i != 0) out += ',';
      append_canonical(out, value.items()[i]);
    }
    out += ']';
    return;
  }
  if (!value.is(Type::object)) return append_scalar(out, value);
  std::vector<const Member*> members;
  members.reserve(value.members().size());
  for (const Member& member : value.members()) members.push_back(&member);
  std::sort(members.begin(), members.end(),
            [](const Member* a, const Member* b) { return a->first < b->first; });
  out += '{';
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (i != 0) out += ',';
    append_string(out, members[i]->first);
    out += ':';
    append_canonical(out, members[i]->second);
  }
  out += '}';
}

bool same_members(const Object& a, const Object& b) {
  if (a.size() != b.size()) return false;
  if (a.size() > few_members) {
    // Sorting both objects avoids a quadratic comparison.
    std::vector<const Member*> left;
    std::vector<const Member*> right;
    for (const Member& member : a) left.push_back(&member);
    for (const Member& member : b) right.push_back(&member);
    const auto less = [](const Member* x, const Member* y) { return x->first < y->first; };
    std::sort(left.begin(), left.end(), less);
    std::sort(right.begin(), right.end(), less);
    return std::equal(left.begin(), left.end(), right.begin(),
                      [](const Member* x, const Member* y) { return *x == *y; });
  }
  return std::all_of(a.begin(), a.end(), [&](const Member& member) {
    const auto at = std::find_if(b.begin(), b.end(),
                                 [&](const Member& other) { return other.first == member.first; });
    return at != b.end() && at->second == member.second;
  });
}

[[noreturn, gnu::cold]] void throw_type_error(const char* expected, Type found) {
  throw TypeError{"expected " + std::string{expected} + ", but the JSON value has the type " +
                  std::string{to_string(found)}};
}

}  // namespace

std::string_view to_string(Type type) {
  constexpr std::string_view names[] = {"null", "boolean", "number", "string", "array", "object"};
  return names[static_cast<std::size_t>(type)];
}

// --- Value ---

Value Value::boolean(bool value) {
  Value result;
  result.type_ = Type::boolean;
  result.boolean_ = value;
  return result;
}

Value Value::number(std::string text) {
  Value result;
  result.type_ = Type::number;
  result.text_ = std::move(text);
  return result;
}

Value Value::string(std::string text) {
  Value result;
  result.type_ = Type::string;
  result.text_ = std::move(text);
  return result;
}

Value Value::array(Array items) {
  Value result;
  result.type_ = Type::array;
  result.items_ = std::move(items);
  return result;
}

Value Value::object(Object members) {
  Value result;
  result.type_ = Type::object;
  result.members_ = std::move(members);
  return result;
}

bool Value::as_boolean() const {
  if (type_ != Type::boolean) throw_type_error("a boolean", type_);
  return boolean_;
}
const std::string& Value::text() const {
  if (type_ != Type::string && type_ != Type::number)
    throw_type_error("a string or a number", type_);
  return text_;
}
const Array& Value::items() const {
  if (type_ != Type::array) throw_type_error("an array", type_);
  return items_;
}
Array& Value::items() {
  if (type_ != Type::array) throw_type_error("an array", type_);
  return items_;
}
const Object& Value::members() const {
  if (type_ != Type::object) throw_type_error("an object", type_);
  return members_;
}
Object& Value::members() {
  if (type_ != Type::object) throw_type_error("an object", type_);
  return members_;
}

const Value* Value::find(std::string_view name) const {
  if (type_ != Type::object) return nullptr;
  for (const Member& member : members_)
    if (member.first == name) return &member.second;
  return nullptr;
}

Value* Value::find(std::string_view name) {
  return const_cast<Value*>(std::as_const(*this).find(name));
}

void Value::set(std::string name, Value value) {
  if (type_ != Type::object) throw_type_error("an object", type_);
  if (Value* old = find(name); old != nullptr)
    *old = std::move(value);
  else
    members_.emplace_back(std::move(name), std::move(value));
}

bool Value::erase(std::string_view name) {
  if (type_ != Type::object) throw_type_error("an object", type_);
  const auto at = std::find_if(members_.begin(), members_.end(),
                               [&](const Member& member) { return member.first == name; });
  if (at == members_.end()) return false;
  members_.erase(at);
  return true;
}

bool Value::operator==(const Value& other) const {
  if (type_ != other.type_) return false;
  switch (type_) {
    case Type::null:
      return true;
    case Type::boolean:
      return boolean_ == other.boolean_;
    case Type::number:
      return text_ == other.text_ || number_of(text_) == number_of(other.text_);
    case Type::string:
      return text_ == other.text_;
    case Type::array:
      return items_ == other.items_;
    case Type::object:
      return same_members(members_, other.members_);
  }
  UNREACHABLE();
}

// --- Parsing and serialization ---

Result<Value> parse(std::string_view text) {
  Reading<Builder> reading{text};
  if (reading.succeeded()) return reading.handler().take();
  return reading.failure(reading.handler().repeated());
}

Result<Value> parse_envelope(std::string_view text) {
  Reading<Builder, envelope_depth_max> reading{text};
  if (reading.succeeded()) return reading.handler().take();
  return reading.failure(reading.handler().repeated());
}

void append_string(std::string& out, std::string_view text) {
  constexpr std::string_view hex = "0123456789abcdef";
  out += '"';
  for (;;) {
    const std::string_view plain = text.substr(0, plain_bytes(text));
    out += plain;
    if (plain.size() == text.size()) break;
    const char c = text[plain.size()];
    text.remove_prefix(plain.size() + 1);
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (c == '\n') {
      out += "\\n";
    } else if (c == '\t') {
      out += "\\t";
    } else if (c == '\r') {
      out += "\\r";
    } else {
      out += "\\u00";
      out += hex[byte >> 4];
      out += hex[byte & 0xf];
    }
  }
  out += '"';
}

void append_text(std::string& out, const Value& value) {
  if (value.is(Type::array)) {
    out += '[';
    for (std::size_t i = 0; i < value.items().size(); ++i) {
      if (i != 0) out += ',';
      append_text(out, value.items()[i]);
    }
    out += ']';
  } else if (value.is(Type::object)) {
    out += '{';
    for (std::size_t i = 0; i < value.members().size(); ++i) {
      if (i != 0) out += ',';
      append_string(out, value.members()[i].first);
      out += ':';
      append_text(out, value.members()[i].second);
    }
    out += '}';
  } else {
    append_scalar(out, value);
  }
}

std::string to_text(const Value& value) {
  std::string out;
  append_text(out, value);
  return out;
}

std::string canonical_text(const Value& value) {
  std::string out;
  append_canonical(out, value);
  return out;
}

// --- numbers ---

bool is_number(std::string_view text) {
  std::size_t at = text.starts_with('-') ? 1 : 0;
  const auto digits = [&] {
    const std::size_t start = at;
    while (at < text.size() && text[at] >= '0' && text[at] <= '9') ++at;
    return at - start;
  };
  const bool zero = at < text.size() && text[at] == '0';
  const std::size_t whole = digits();
  if (whole == 0 || (zero && whole > 1)) return false;
  if (at < text.size() && text[at] == '.') {
    ++at;
    if (digits() == 0) return false;
  }
  if (at < text.size() && (text[at] == 'e' || text[at] == 'E')) {
    ++at;
    if (at < text.size() && (text[at] == '+' || text[at] == '-')) ++at;
    if (digits() == 0) return false;
  }
  return at == text.size();
}

Number number_of(std::string_view text) {
  if (!is_number(text)) throw TypeError{"the text is not a JSON number"};
  // Larger exponents are clamped to this value, so that the arithmetic cannot overflow.
  constexpr std::int64_t exponent_max = 1'000'000'000'000'000;
  Number number;
  number.negative = text.front() == '-';
  if (number.negative) text.remove_prefix(1);
  std::int64_t exponent = 0;
  if (const std::size_t e = text.find_first_of("eE"); e != std::string_view::npos) {
    const bool down = text[e + 1] == '-';
    for (const char c : text.substr(e + 1))
      if (c >= '0' && c <= '9') exponent = std::min(exponent * 10 + (c - '0'), exponent_max);
    if (down) exponent = -exponent;
    text = text.substr(0, e);
  }
  // Joins the digits on both sides of the decimal point, and then strips the leading and trailing
  // zeros. Each leading zero that is removed lowers `point` by one.
  const std::size_t point = std::min(text.find('.'), text.size());
  number.digits = text.substr(0, point);
  if (point < text.size()) number.digits += text.substr(point + 1);
  number.point = static_cast<std::int64_t>(point) + exponent;
  const std::size_t first = std::min(number.digits.find_first_not_of('0'), number.digits.size());
  number.digits.erase(0, first);
  number.point -= static_cast<std::int64_t>(first);
  while (number.digits.ends_with('0')) number.digits.pop_back();
  if (number.digits.empty()) return {};
  return number;
}

std::strong_ordering operator<=>(const Number& a, const Number& b) {
  const auto sign = [](const Number& n) { return n.is_zero() ? 0 : n.negative ? -1 : 1; };
  if (sign(a) != sign(b) || a.is_zero()) return sign(a) <=> sign(b);
  // Compares the magnitudes. The order is reversed if both numbers are negative.
  auto size = a.point <=> b.point;
  if (size == 0) size = a.digits.compare(b.digits) <=> 0;
  if (size == 0 || !a.negative) return size;
  return size < 0 ? std::strong_ordering::greater : std::strong_ordering::less;
}

// --- pointers and patches ---

Result<void> check_pointer(std::string_view pointer) {
  if (!pointer.empty() && pointer.front() != '/')
    return fail(Errc::invalid_argument, "a JSON pointer is empty or starts with '/'");
  for (std::size_t at = 0; at < pointer.size(); ++at) {
    if (pointer[at] != '~') continue;
    const char next = at + 1 < pointer.size() ? pointer[at + 1] : '\0';
    if (next != '0' && next != '1')
      return fail(Errc::invalid_argument, "in a JSON pointer '~' is written ~0, and '/' is ~1");
  }
  return {};
}

const Value* find(const Value& root, std::string_view pointer) {
  const Value* at = &root;
  while (!pointer.empty() && at != nullptr) {
    if (pointer.front() != '/') return nullptr;
    const std::string step = next_step(pointer);
    at = at->is(Type::array) ? item_at(at->items(), step) : at->find(step);
  }
  return at;
}

// Applies a JSON merge patch. A null in the patch deletes a field, an object is merged recursively,
// and any other value replaces the old value.
//
// The time is linear in the sizes of the target and the patch, so that a large patch of a large
// object does not stall the calling thread.
void merge(Value& target, const Value& patch) {
  if (!patch.is(Type::object)) {
    target = patch;
    return;
  }
  if (!target.is(Type::object)) target = Value::object();
  Object& members = target.members();
  // Maps field names to indexes in `members`. It is filled only for large patches.
  std::unordered_map<std::string_view, std::size_t> indexes;
  const bool is_large = patch.members().size() > few_members;
  const std::size_t before = members.size();
  if (is_large)
    for (std::size_t i = 0; i < before; ++i) indexes.emplace(members[i].first, i);
  // Returns the index of the field in `members`, or members.size() if the target lacks the field.
  const auto index_of = [&](std::string_view name) {
    if (!is_large) {
      const auto at = std::find_if(members.begin(), members.end(),
                                   [&](const Member& member) { return member.first == name; });
      return static_cast<std::size_t>(at - members.begin());
    }
    const auto at = indexes.find(name);
    return at == indexes.end() ? members.size() : at->second;
  };
  std::vector<std::size_t> erased;
  // Added fields are collected separately. Appending to `members` could move the names that
  // `indexes` points to.
  Object added;
  for (const auto& [name, change] : patch.members()) {
    const std::size_t at = index_of(name);
    if (change.is(Type::null) && !MUTANT(patch_keeps_null)) {
      if (at < before) erased.push_back(at);
    } else if (at < before) {
      merge(members[at].second, change);
    } else {
      Value fresh;
      merge(fresh, change);
      added.emplace_back(name, std::move(fresh));
    }
  }
  // Removes the erased fields in one pass, and keeps the order of the others.
  std::sort(erased.begin(), erased.end());
  std::size_t kept = 0;
  for (std::size_t i = 0, next = 0; i < before; ++i) {
    if (next < erased.size() && erased[next] == i) {
      ++next;
      continue;
    }
    if (kept != i) members[kept] = std::move(members[i]);
    ++kept;
  }
  members.erase(members.begin() + static_cast<std::ptrdiff_t>(kept), members.end());
  std::move(added.begin(), added.end(), std::back_inserter(members));
}

std::string text_of(const Value& object, std::string_view member) {
  const Value* found = object.is(Type::object) ? object.find(member) : nullptr;
  return found != nullptr && found->is(Type::string) ? found->text() : std::string{};
}

}  // namespace mainstay::json
