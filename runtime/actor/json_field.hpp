// The result of Json::find(), through which a handler changes a nested value. json.hpp includes
// this header.
//
// An object keeps its fields in a vector, so adding or erasing a field moves the others. The
// classes below therefore hold no address. They look their field up again for each access, and
// throw std::logic_error if it is gone. The turn owns them, and only its thread may use them. They
// cannot be copied. To copy the value, write `Json copy = *field`.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "runtime/base/json.hpp"

namespace mainstay::actor {

class Json;

// It has the functions of json::Value.
class JsonField {
 public:
  // The items or the members of a field, with the functions of their std::vector.
  template <class Vector>
  class Parts {
   public:
    using value_type = typename Vector::value_type;
    using iterator = typename Vector::iterator;
    using const_iterator = typename Vector::const_iterator;

    Parts(const Parts&) = delete;
    Parts& operator=(const Parts& other) { return *this = Vector(other.vector()); }
    Parts& operator=(Vector other) {
      vector() = std::move(other);
      return *this;
    }
    operator const Vector&() const { return vector(); }

    iterator begin() const { return vector().begin(); }
    iterator end() const { return vector().end(); }
    std::size_t size() const { return vector().size(); }
    bool empty() const { return vector().empty(); }
    value_type& operator[](std::size_t place) const { return vector()[place]; }
    value_type& at(std::size_t place) const { return vector().at(place); }
    value_type& front() const { return vector().front(); }
    value_type& back() const { return vector().back(); }

    void push_back(value_type part) { vector().push_back(std::move(part)); }
    template <class... Arguments>
    value_type& emplace_back(Arguments&&... arguments) {
      return vector().emplace_back(std::forward<Arguments>(arguments)...);
    }
    iterator insert(const_iterator before, value_type part) {
      return vector().insert(before, std::move(part));
    }
    template <class Iterator>
    iterator insert(const_iterator before, Iterator first, Iterator last) {
      return vector().insert(before, first, last);
    }
    iterator erase(const_iterator part) { return vector().erase(part); }
    iterator erase(const_iterator first, const_iterator last) {
      return vector().erase(first, last);
    }
    void pop_back() { vector().pop_back(); }
    void resize(std::size_t count) { vector().resize(count); }
    void clear() { vector().clear(); }

   private:
    friend JsonField;
    explicit Parts(const JsonField& field) : field_{field} {}

    Vector& vector() const {
      if constexpr (std::is_same_v<Vector, json::Array>)
        return field_.current().items();
      else
        return field_.current().members();
    }

    const JsonField& field_;
  };

  // Internal. It stands for the whole value.
  explicit JsonField(json::Value& root) : root_{root} {}
  JsonField(const JsonField&) = delete;

  JsonField& operator=(const Json& other);
  JsonField& operator=(const JsonField& other);
  const json::Value& value() const { return current(); }
  operator const json::Value&() const { return current(); }
  bool operator==(const json::Value& other) const { return value() == other; }
  bool operator==(const JsonField& other) const { return value() == other.value(); }

  json::Type type() const { return value().type(); }
  bool is(json::Type wanted) const { return value().is(wanted); }
  bool as_boolean() const { return value().as_boolean(); }
  const std::string& text() const { return value().text(); }
  const json::Array& items() const { return value().items(); }
  Parts<json::Array>& items() { return items_; }
  const json::Object& members() const { return value().members(); }
  Parts<json::Object>& members() { return members_; }

  const json::Value* find(std::string_view name) const { return value().find(name); }
  JsonField* find(std::string_view name);
  void set(std::string name, const Json& field);
  bool erase(std::string_view name) { return current().erase(name); }

 private:
  JsonField(const JsonField& parent, std::string name)
      : root_{parent.root_}, parent_{&parent}, name_{std::move(name)} {}
  json::Value& current() const;

  json::Value& root_;
  const JsonField* const parent_ = nullptr;
  const std::string name_;
  std::map<std::string, std::unique_ptr<JsonField>, std::less<>> found_;
  Parts<json::Array> items_{*this};
  Parts<json::Object> members_{*this};
};

}  // namespace mainstay::actor
