#include "actors/adapters/postgres/outbox_history.hpp"

#include <sstream>

#include <fmt/format.h>

#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::postgres {

Result<ReadPosition> parse_read_position(std::string_view text) {
  const integration::PositionParts parts = integration::split_position(text);
  ReadPosition position;
  TRY_ASSIGN(position.at, parse_position(parts.position));
  position.unacknowledged_after = position.at;
  if (parts.extension.empty()) return position;
  std::istringstream words{parts.extension};
  std::string after;
  words >> position.history.system >> position.history.timeline >> position.tables >> after;
  if (after.empty())
    return fail(Errc::invalid_argument, fmt::format("'{}' is not a valid read position", text));
  TRY_ASSIGN(position.unacknowledged_after, parse_position(after));
  for (std::string word; words >> word;) {
    if (word == "stopped") position.stopped = true;
    if (word.starts_with("row=")) position.last_row = word.substr(4);
    if (word.starts_with("read=")) position.recent_rows = word.substr(5);
    if (word.starts_with("started=")) position.history.started = word.substr(8);
  }
  return position;
}

std::string to_string(const ReadPosition& position) {
  if (position.at == OutboxPosition{}) return "";
  if (!position.has_history()) return to_string(position.at);
  return integration::join_position(
      {to_string(position.at),
       fmt::format("{} {} {} {}{}{}{}{}", position.history.system, position.history.timeline,
                   position.tables, to_string(position.unacknowledged_after),
                   position.last_row.empty() ? "" : " row=" + position.last_row,
                   position.recent_rows.empty() ? "" : " read=" + position.recent_rows,
                   position.history.started == "-" ? "" : " started=" + position.history.started,
                   position.stopped ? " stopped" : "")});
}

bool has_changed(const std::string& saved, const std::string& current) {
  return saved != current && saved != "-" && current != "-";
}

}  // namespace mainstay::adapters::postgres
