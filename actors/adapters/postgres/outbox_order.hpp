// Sorts outbox rows into the order in which they are delivered as messages. This code does no I/O.
//
// Rows are read in the order of their transaction IDs, which is not always the order of events. For
// example, transaction 10 starts first but waits for a lock on an order, which transaction 11
// holds. Transaction 11 inserts outbox row 1 and commits, and then transaction 10 inserts row 2.
// Row 2 is read first, although row 1 is the earlier event. The row ids show the true order, and
// row 1 is already visible when row 2 is read.
#pragma once

#include <vector>

#include "actors/adapters/postgres/outbox_position.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::postgres {

struct OutboxRow {
  OutboxPosition at;
  integration::RawMessage message;
};

// Returns the rows of `page`, reordered so that each row follows the rows that have the same table
// and ordering key (RawMessage::subject) and a lower id. Such rows may be taken from `later`, which
// holds rows after the page.
//
// The external system may also edit a row, which keeps its id and increases its edit counter. The
// id does not show when the edit happened, so a row is never moved ahead of a row with fewer edits.
std::vector<OutboxRow> in_order_of_events(std::vector<OutboxRow> page,
                                          std::vector<OutboxRow> later);

}  // namespace mainstay::adapters::postgres
