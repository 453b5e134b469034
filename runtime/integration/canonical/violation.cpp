#include "runtime/integration/canonical/violation.hpp"

#include <fmt/format.h>

namespace mainstay::integration {

namespace {

constexpr std::size_t violating_bytes_max = 64;

// Returns whether the value at `pointer` is rejected only because it is negative. Quantities are
// strings, so a schema forbids a minus sign with a regular expression, which gives an unclear
// message.
bool fails_by_sign(const record::Schema& schema, json::Value record, const std::string& pointer) {
  auto& value = const_cast<json::Value&>(*json::find(record, pointer));
  if (!value.is(json::Type::string) || !value.text().starts_with('-') ||
      !json::is_number(value.text()))
    return false;
  // Remove the minus sign in this copy of the record, and test whether the field then passes.
  value = json::Value::string(value.text().substr(1));
  const auto next = schema.check(record);
  return !next || next->pointer != pointer;
}

}  // namespace

std::optional<std::string> explain_violation(const record::Schema& schema, const json::Value& value,
                                             std::string_view under) {
  const auto violation = schema.check(value);
  if (!violation) return std::nullopt;
  const json::Value* part = json::find(value, violation->pointer);
  std::string why = violation->message;
  if (part != nullptr && (part->is(json::Type::string) || part->is(json::Type::number)) &&
      part->text().size() <= violating_bytes_max)
    why =
        fmt::format("{}. The value is '{}'",
                    fails_by_sign(schema, value, violation->pointer) ? "must not be negative" : why,
                    part->text());
  return fmt::format("at '{}{}': {}", under, violation->pointer, why);
}

}  // namespace mainstay::integration
