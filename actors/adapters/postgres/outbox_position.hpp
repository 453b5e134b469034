// The position up to which the adapter has read the outbox tables of an external system.
//
// Rows are read in the order (transaction, id, table). The transaction comes first because ids are
// assigned before transactions commit, so a row with a smaller id may become visible later. In
// contrast, no further row can appear for a transaction that is older than the oldest running
// transaction.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay::adapters::postgres {

struct OutboxPosition {
  std::uint64_t transaction = 0;  // A 64-bit PostgreSQL transaction ID (xid8).
  std::int64_t id = 0;
  std::uint64_t table = 0;  // The table's zero-based index in the settings.

  auto operator<=>(const OutboxPosition&) const = default;
};

// Parses "transaction:id:table". An empty text means the position before the first row. Errors:
// invalid_argument.
Result<OutboxPosition> parse_position(std::string_view text);
std::string to_string(const OutboxPosition& position);  // For example, "734:12:0".

}  // namespace mainstay::adapters::postgres
