// Converts C++ values to and from JSON. A struct is described once, as in CAF:
//
//   struct Line {
//     std::string item;
//     Decimal quantity;
//     int priority = 0;
//   };
//   bool inspect(auto& f, Line& x) {
//     return f.object(x).fields(f.field("item", x.item), f.field("quantity", x.quantity),
//                               f.field("priority", x.priority).fallback(0));
//   }
//
// The function must be in the namespace of the struct, or be its friend. docs/cpp-actors.md lists
// the supported types and their JSON forms. typed.hpp includes this header. Nothing here has shared
// state.
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <functional>
#include <initializer_list>
#include <limits>
#include <optional>
#include <ranges>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "runtime/actor/json.hpp"

namespace mainstay::actor {

namespace inspection {

// The categories of supported types.
template <class T, class Inspector>
concept Described = requires(Inspector& f, T& x) {
  inspect(f, x);
};
template <class T>
concept Optional = std::same_as<T, std::optional<typename T::value_type>>;
template <class T>
concept Duration = std::same_as<T, std::chrono::duration<typename T::rep, typename T::period>>;
template <class T>
concept Time = std::same_as<T, std::chrono::sys_time<typename T::duration>>;
template <class T>
concept Map = std::ranges::range<T> && requires(T& x) {
  x[std::declval<typename T::key_type>()];
};
template <class T>
concept Sequence = requires(T& x, typename T::value_type item) {
  x.insert(x.end(), std::move(item));
};
template <class T>
concept Tuple = requires {
  std::tuple_size<T>::value;
};

template <class T>
constexpr bool is_missing_inspect = false;
template <class T>
void reject_type() {
  static_assert(is_missing_inspect<T>,
                "this type has no JSON form. Describe it in its own namespace with a function "
                "`bool inspect(auto& f, T& x)`");
}

// One field of a struct.
template <class T>
struct Field {
  // Sets the value for stored data that lacks the field, such as the states of earlier code.
  Field&& fallback(T given) && {
    default_value.emplace(std::move(given));
    return std::move(*this);
  }
  // Sets a condition that each value must meet when it is read.
  Field&& invariant(std::function<bool(const T&)> given) && {
    is_valid = std::move(given);
    return std::move(*this);
  }

  // Internal. An empty optional is not written, unless it would then be read as its fallback.
  bool is_left_out() const {
    if constexpr (Optional<T>)
      return !value && !default_value.value_or(T{});
    else
      return false;
  }

  std::string_view name;
  T& value;
  std::optional<T> default_value = {};
  std::function<bool(const T&)> is_valid = {};
};

template <class Enum>
using Names = std::initializer_list<std::pair<std::type_identity_t<Enum>, std::string_view>>;

// The part of the parameter `f` that is the same for reading and writing.
template <class Derived>
class Inspector {
  Inspector() = default;
  friend Derived;

 public:
  template <class T>
  Derived& object(T&) {
    return static_cast<Derived&>(*this);
  }
  template <class T>
  static Field<T> field(std::string_view name, T& value) {
    return {name, value};
  }
};

class Writer : public Inspector<Writer> {
 public:
  static constexpr bool is_loading = false;

  // A value that could not be read back is written as null, and `problem` gets the reason.
  explicit Writer(std::string& problem) : problem_{problem} {}

  template <class T>
  json::Value write(const T& x) {
    Writer inner{problem_};
    // An inspect function takes a mutable reference, because it also serves for reading.
    if (!inner.apply(const_cast<T&>(x))) return invalid("an inspect function has returned false");
    return std::move(inner.written_);
  }

  // A further call adds more fields, for example after those of a base class.
  template <class... T>
  bool fields(const Field<T>&... all) {
    if (!written_.is(json::Type::object)) written_ = json::Value::object();
    (add(all), ...);
    return true;
  }

  template <class Enum>
  bool enumeration(Enum& x, Names<Enum> names) {
    for (const auto& [value, name] : names)
      if (value == x) return store(std::string{name});
    return store(invalid("the inspect function of an enum has no name for the value " +
                         std::to_string(static_cast<long long>(x))));
  }

  // Describes a type by another one. `get` returns that value, and `set` takes it.
  template <class Get, class Set>
  bool apply(Get get, Set) {
    return store(write(get()));
  }

  template <class T>
  bool apply(T& x) {
    if constexpr (Described<T, Writer>)
      return inspect(*this, x);
    else
      return store(standard_form(std::as_const(x)));
  }

 private:
  template <class T>
  json::Value standard_form(const T& x) {
    if constexpr (std::same_as<T, float>) {
      return real_form(x);
    } else if constexpr (std::floating_point<T>) {
      return real_form(static_cast<double>(x));
    } else if constexpr (std::integral<T> || std::same_as<T, std::string> ||
                         std::same_as<T, Decimal> || std::derived_from<T, json::Value>) {
      return Json(x);
    } else if constexpr (std::same_as<T, std::monostate>) {
      return {};
    } else if constexpr (std::same_as<T, std::chrono::year_month_day>) {
      return date_form(x);
    } else if constexpr (Time<T>) {
      return time_form(std::chrono::floor<Millis>(x));
    } else if constexpr (Duration<T>) {
      return duration_form(std::chrono::floor<std::chrono::seconds>(x),
                           std::chrono::duration_cast<std::chrono::nanoseconds>(
                               x - std::chrono::floor<std::chrono::seconds>(x)));
    } else if constexpr (Optional<T>) {
      return x ? write(*x) : json::Value{};
    } else if constexpr (Map<T>) {
      json::Object members;
      for (const auto& [key, value] : x) members.emplace_back(write(key).text(), write(value));
      return json::Value::object(std::move(members));
    } else if constexpr (Sequence<T>) {
      json::Array items;
      for (const typename T::value_type& item : x) items.push_back(write(item));
      return json::Value::array(std::move(items));
    } else if constexpr (Tuple<T>) {
      return std::apply(
          [this](const auto&... item) { return json::Value::array({this->write(item)...}); }, x);
    } else {
      reject_type<T>();
      return {};
    }
  }

  template <class T>
  void add(const Field<T>& one) {
    if (!one.is_left_out()) written_.set(std::string{one.name}, write(one.value));
  }

  bool store(Json value) {
    written_ = std::move(value);
    return true;
  }

  json::Value real_form(double number);
  json::Value real_form(float number);
  json::Value date_form(std::chrono::year_month_day date);
  json::Value time_form(std::chrono::sys_time<Millis> time);
  json::Value duration_form(std::chrono::seconds whole, std::chrono::nanoseconds fraction);
  json::Value invalid(std::string problem);

  std::string& problem_;
  json::Value written_;
};

// What a Reader has taken from a document.
struct Taken {
  // The fields that were read, in the form in which a Writer would write them. It does not show
  // what the inspect functions then do with them, such as converting an old field to a new one.
  json::Value form = json::Value::object();
  // The paths of the objects that were read as maps, and not as structs.
  std::set<std::vector<std::string>> maps;
};

// Returns the document that replaces `stored` when a value that was read from it has the form
// `after`. The document has every field of `after`. Other fields may belong to newer code or to
// another program. They stay at the top level and in unchanged parts. A changed struct or array
// loses them, because it may now describe something else.
json::Value stored_form(const json::Value& stored, const Taken& taken, const json::Value& after);

// Reads one value within a document. It throws FieldError, with the value's path.
class Reader : public Inspector<Reader> {
 public:
  static constexpr bool is_loading = true;

  // `subject` names the document in errors, as in "the body". `taken` may be null.
  Reader(const Json& document, const char* subject, Taken* taken = nullptr)
      : document_{document},
        subject_{subject},
        value_{document},
        taken_{taken == nullptr ? nullptr : &taken->form},
        whole_{taken} {}

  template <class T>
  void read(T& x) {
    if (!apply(x)) reject("is not valid");
  }

  template <class... T>
  bool fields(const Field<T>&... all) {
    members();
    if (taken_ != nullptr && !taken_->is(json::Type::object)) *taken_ = json::Value::object();
    (take(all), ...);
    return true;
  }

  template <class Enum>
  bool enumeration(Enum& x, Names<Enum> names) {
    if (taken_ != nullptr) *taken_ = value_;
    std::string known;
    for (const auto& [value, name] : names) {
      x = value;
      if (value_.is(json::Type::string) && value_.text() == name) return true;
      known.append(known.empty() ? "" : ", ").append(name);
    }
    expected("one of " + known);
  }

  // `set` may return false to reject the value.
  template <class Get, class Set>
  bool apply(Get get, Set set) {
    std::decay_t<decltype(get())> value{};
    read(value);
    if constexpr (std::is_void_v<decltype(set(std::move(value)))>) {
      set(std::move(value));
      return true;
    } else {
      return set(std::move(value));
    }
  }

  template <class T>
  bool apply(T& x) {
    if constexpr (Described<T, Reader>) {
      return inspect(*this, x);
    } else {
      if constexpr (Map<T> || (Sequence<T> && !std::same_as<T, std::string>) || Tuple<T>)
        read_container(x);
      else
        read_single(x);
      return true;
    }
  }

 private:
  Reader(const Reader& parent, const json::Value& value, std::string step, json::Value* taken)
      : document_{parent.document_},
        subject_{parent.subject_},
        value_{value},
        taken_{parent.taken_ == nullptr ? nullptr : taken},
        whole_{parent.whole_},
        parent_{&parent},
        step_{std::move(step)} {}

  template <class T>
  void read_single(T& x) {
    if constexpr (std::same_as<T, bool>) {
      x = flag();
    } else if constexpr (std::integral<T>) {
      x = static_cast<T>(integer(std::numeric_limits<T>::min(), std::numeric_limits<T>::max()));
    } else if constexpr (std::floating_point<T>) {
      x = static_cast<T>(real());
    } else if constexpr (std::same_as<T, std::string>) {
      x = text();
    } else if constexpr (std::same_as<T, Decimal>) {
      x = decimal();
    } else if constexpr (std::derived_from<T, json::Value>) {
      x = document_.copy_of(value_);
    } else if constexpr (std::same_as<T, std::chrono::year_month_day>) {
      x = date();
    } else if constexpr (Time<T>) {
      x = T{exactly<typename T::duration>(time().time_since_epoch())};
    } else if constexpr (Duration<T>) {
      x = exactly<T>(duration());
    } else if constexpr (Optional<T>) {
      x.reset();
      if (!value_.is(json::Type::null)) read(x.emplace());
    } else if constexpr (!std::same_as<T, std::monostate>) {
      reject_type<T>();
    }
    if constexpr (!Optional<T>) note(x);
  }

  template <class T>
  void note(const T& x) {
    if (std::string ignored; taken_ != nullptr) *taken_ = Writer{ignored}.write(x);
  }

  template <class T>
  void read_container(T& x) {
    if (taken_ != nullptr) *taken_ = Map<T> ? json::Value::object() : json::Value::array();
    if constexpr (Map<T>) {
      if (taken_ != nullptr) whole_->maps.insert(path());
      x.clear();
      for (const auto& [name, value] : members()) {
        typename T::key_type key{};
        const json::Value key_text = json::Value::string(name);
        Reader{*this, key_text, name, nullptr}.read(key);
        json::Value part;
        Reader{*this, value, name, &part}.read(x[std::move(key)]);
        if (taken_ != nullptr) taken_->members().emplace_back(name, std::move(part));
      }
    } else if constexpr (Sequence<T>) {
      x.clear();
      for (std::size_t at = 0; at < items().size(); ++at) {
        typename T::value_type one{};
        read_item(at, one);
        x.insert(x.end(), std::move(one));
      }
    } else {
      if (items().size() != std::tuple_size_v<T>)
        expected("an array with the length " + std::to_string(std::tuple_size_v<T>));
      std::size_t at = 0;
      std::apply([&](auto&... one) { (this->read_item(at++, one), ...); }, x);
    }
  }

  template <class T>
  void read_item(std::size_t at, T& x) {
    json::Value part;
    Reader{*this, items()[at], std::to_string(at), &part}.read(x);
    if (taken_ != nullptr) taken_->items().push_back(std::move(part));
  }

  // Null counts as missing, except in a type that can hold it.
  template <class T>
  void take(const Field<T>& one) {
    constexpr bool holds_null = Optional<T> || std::derived_from<T, json::Value>;
    const json::Value* found = value_.find(one.name);
    const json::Value null;
    json::Value part;
    Reader reader{*this, found != nullptr ? *found : null, std::string{one.name}, &part};
    const bool is_missing = found == nullptr || (!holds_null && found->is(json::Type::null));
    if (is_missing && one.default_value) {
      one.value = *one.default_value;
      reader.note(one.value);
    } else if (found == nullptr && !holds_null) {
      reader.reject("is missing");
    } else {
      reader.read(one.value);
    }
    if (one.is_valid && !one.is_valid(one.value)) reader.reject("is not valid");
    if (taken_ != nullptr && !one.is_left_out())
      taken_->set(std::string{one.name}, std::move(part));
  }

  template <class To>
  To exactly(std::chrono::nanoseconds value) const {
    const auto converted = std::chrono::duration_cast<To>(value);
    if (std::integral<typename To::rep> && converted != value)
      reject("is too precise for its type");
    return converted;
  }

  std::vector<std::string> path() const;
  const json::Array& items() const;
  const json::Object& members() const;
  bool flag() const;
  Decimal::Units integer(Decimal::Units min, Decimal::Units max) const;
  double real() const;
  const std::string& text() const;
  Decimal decimal() const;
  std::chrono::year_month_day date() const;
  WallTime time() const;
  std::chrono::nanoseconds duration() const;
  [[noreturn]] void expected(const std::string& what) const;
  [[noreturn]] void reject(const std::string& problem) const;

  const Json& document_;
  const char* const subject_;
  const json::Value& value_;
  json::Value* const taken_;  // This value's part of `whole_`. It is null if nothing is noted.
  Taken* const whole_;
  const Reader* const parent_ = nullptr;
  const std::string step_;  // The field or index that leads here from the parent.
};

}  // namespace inspection

// Throws std::domain_error if the value could not be read back, such as an enum without a name.
template <class T>
Json to_json(const T& value) {
  std::string problem;
  Json written = inspection::Writer{problem}.write(value);
  if (!problem.empty()) throw std::domain_error{problem};
  return written;
}

// Throws FieldError. It ignores fields that the type does not describe. `subject` names the value
// in the error.
template <class T>
T from_json(const Json& value, const char* subject = "the value") {
  T result{};
  inspection::Reader{value, subject}.read(result);
  return result;
}

}  // namespace mainstay::actor
