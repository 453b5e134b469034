#include "runtime/api/body.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/api/request_parts.hpp"
#include "runtime/base/json_envelope.hpp"
#include "runtime/base/json_pointer.hpp"

namespace mainstay::api {

using json::Type;

namespace {

Result<json::Value> parsed_body(const http::Request& request,
                                Result<json::Value> (*parse)(std::string_view)) {
  TRY(check_media(request));
  if (request.body.empty())
    return fail(Errc::invalid_argument, "the request body is empty. Send a JSON object");
  auto value = parse(request.body.view());
  if (!value) return fail(value.error().code, "invalid request body: " + value.error().message);
  return value;
}

}  // namespace

BodyLocation BodyLocation::at(std::string_view member) const {
  BodyLocation location = *this;
  location.pointer_ += json::step_to(member);
  return location;
}

BodyLocation BodyLocation::at(std::size_t position) const {
  BodyLocation location = *this;
  location.pointer_ += '/' + std::to_string(position);
  return location;
}

Failure BodyLocation::wrong(Errc code, std::string message) const {
  *wrong_at_ = pointer_;
  return fail(code, pointer_.empty() ? "the body " + message : "at '" + pointer_ + "': " + message);
}

Result<Members> Members::of(const json::Value& value, BodyLocation location) {
  if (!value.is(Type::object)) return location.wrong("must be an object");
  return Members{value, std::move(location)};
}

const json::Value* Members::take(std::string_view name) {
  const json::Value* value = value_->find(name);
  if (value != nullptr) taken_.push_back(name);
  return value;
}

Result<const json::Value*> Members::need(std::string_view name) {
  const json::Value* value = take(name);
  if (value == nullptr) return location_.wrong("requires the field \"" + std::string{name} + "\"");
  return value;
}

Result<std::string> Members::text(std::string_view name) {
  TRY_ASSIGN(const json::Value* value, need(name));
  if (!value->is(Type::string)) return at(name).wrong("must be a string");
  return value->text();
}

Result<std::optional<std::string>> Members::optional_text(std::string_view name) {
  if (!has(name)) return std::optional<std::string>{};
  TRY_ASSIGN(std::string value, text(name));
  return std::optional{std::move(value)};
}

Result<std::optional<std::uint64_t>> Members::optional_number(std::string_view name,
                                                              std::uint64_t low,
                                                              std::uint64_t high) {
  const json::Value* value = take(name);
  if (value == nullptr) return std::optional<std::uint64_t>{};
  std::uint64_t number = 0;
  bool whole = value->is(Type::number);
  if (whole) {
    const char* end = value->text().data() + value->text().size();
    auto [rest, error] = std::from_chars(value->text().data(), end, number);
    whole = error == std::errc{} && rest == end;
  }
  if (!whole || number < low || number > high)
    return at(name).wrong("must be a whole number from " + std::to_string(low) + " to " +
                          std::to_string(high));
  return std::optional{number};
}

Result<bool> Members::flag(std::string_view name) {
  const json::Value* value = take(name);
  if (value == nullptr) return false;
  if (!value->is(Type::boolean) || !value->as_boolean())
    return at(name).wrong("must be true or omitted");
  return true;
}

Result<const json::Array*> Members::array(std::string_view name, std::size_t most) {
  TRY_ASSIGN(const json::Value* value, need(name));
  if (!value->is(Type::array)) return at(name).wrong("must be an array");
  if (value->items().empty()) return at(name).wrong("must not be empty");
  if (value->items().size() > most)
    return at(name).wrong("has " + std::to_string(value->items().size()) + " items, but at most " +
                          std::to_string(most) + " are allowed");
  return &value->items();
}

Result<void> Members::finish() const {
  for (const auto& [name, value] : value_->members())
    if (std::find(taken_.begin(), taken_.end(), name) == taken_.end())
      return location_.wrong("has an unknown field: \"" + name + "\"");
  return {};
}

Result<json::Value> body_of(const http::Request& request) {
  return parsed_body(request, json::parse);
}

Result<json::Value> envelope_of(const http::Request& request) {
  return parsed_body(request, json::parse_envelope);
}

Result<void> check_no_members(const http::Request& request, std::string& wrong_at) {
  if (request.body.empty()) return {};
  TRY_ASSIGN(const json::Value body, body_of(request));
  TRY_ASSIGN(const Members members, Members::of(body, BodyLocation{wrong_at}));
  return members.finish();
}

}  // namespace mainstay::api
