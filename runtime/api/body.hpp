// Reads the JSON objects in a request body field by field. Unknown fields are rejected, and each
// error records the JSON pointer of the value that caused it. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::api {

// A location in the request body, as a JSON pointer. When an error is created through this class,
// the pointer is stored in the caller's string `wrong_at`.
class BodyLocation {
 public:
  explicit BodyLocation(std::string& wrong_at) : wrong_at_{&wrong_at} {}

  BodyLocation at(std::string_view member) const;  // The name is escaped as in a JSON pointer.
  BodyLocation at(std::size_t position) const;
  const std::string& pointer() const { return pointer_; }

  // Returns the error for an invalid value at this location. The default code is invalid_argument.
  Failure wrong(std::string message) const {
    return wrong(Errc::invalid_argument, std::move(message));
  }
  Failure wrong(Errc code, std::string message) const;
  // Returns `result` unchanged. If it is an error, this location is recorded as its cause.
  template <class T>
  Result<T> check(Result<T> result) const {
    if (!result) *wrong_at_ = pointer_;
    return result;
  }

 private:
  std::string pointer_;
  std::string* wrong_at_;
};

// Reads the fields of one JSON object, and remembers which of them were read. It points into the
// value, which must outlive it.
class Members {
 public:
  static Result<Members> of(const json::Value& value, BodyLocation location);

  const BodyLocation& location() const { return location_; }
  BodyLocation at(std::string_view name) const { return location_.at(name); }
  bool has(std::string_view name) const { return value_->find(name) != nullptr; }

  const json::Value* take(std::string_view name);  // Returns null if the field is absent.
  // These read a field. need(), text() and array() fail if it is absent. An array must have from 1
  // to `most` items.
  Result<const json::Value*> need(std::string_view name);
  Result<std::string> text(std::string_view name);
  Result<std::optional<std::string>> optional_text(std::string_view name);
  Result<std::optional<std::uint64_t>> optional_number(std::string_view name, std::uint64_t low,
                                                       std::uint64_t high);
  Result<bool> flag(std::string_view name);  // The field must be true or absent.
  Result<const json::Array*> array(std::string_view name, std::size_t most);
  // Fails if the object has a field that was not read, and names that field in the error.
  Result<void> finish() const;

 private:
  Members(const json::Value& value, BodyLocation location)
      : value_{&value}, location_{std::move(location)} {}

  const json::Value* value_;
  BodyLocation location_;
  std::vector<std::string_view> taken_;
};

// Parses the request body as JSON. Besides the errors for an invalid body, it fails with
// unsupported if the media type is wrong.
Result<json::Value> body_of(const http::Request& request);
// Works like body_of(), for a body that carries record values and may therefore nest deeper.
// record::validate() checks the depth of the values.
Result<json::Value> envelope_of(const http::Request& request);
// Checks that the body is absent or an empty object. `wrong_at` receives the JSON pointer of an
// error.
Result<void> check_no_members(const http::Request& request, std::string& wrong_at);

}  // namespace mainstay::api
