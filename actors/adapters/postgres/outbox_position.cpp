#include "actors/adapters/postgres/outbox_position.hpp"

#include <charconv>

namespace mainstay::adapters::postgres {

namespace {

// Removes a number and the `separator` after it from the front of `text`.
template <class T>
bool take_number(std::string_view& text, T& number, std::string_view separator) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  if (error != std::errc{} || !text.starts_with(separator)) return false;
  text.remove_prefix(separator.size());
  return true;
}

}  // namespace

Result<OutboxPosition> parse_position(std::string_view text) {
  OutboxPosition position;
  if (text.empty()) return position;
  std::string_view rest = text;
  if (take_number(rest, position.transaction, ":") && take_number(rest, position.id, ":") &&
      take_number(rest, position.table, "") && rest.empty())
    return position;
  return fail(Errc::invalid_argument,
              "'" + std::string{text} +
                  "' is not a valid read position. Expected the form transaction:id:table");
}

std::string to_string(const OutboxPosition& position) {
  return std::to_string(position.transaction) + ":" + std::to_string(position.id) + ":" +
         std::to_string(position.table);
}

}  // namespace mainstay::adapters::postgres
