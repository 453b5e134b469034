// Sorts outbox rows into the order in which they are delivered as messages. This code does no I/O.
//
// Rows are read in the order in which their transactions began, which is not the order of events.
// If two transactions change the same entity under a lock, the second inserts its outbox row after
// the first has committed. The second row therefore has the higher id, and the first row is already
// visible by then.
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
// holds rows after the page. A row is not moved ahead of a row with fewer edits, because an id does
// not show when a row was edited.
std::vector<OutboxRow> in_order_of_events(std::vector<OutboxRow> page,
                                          std::vector<OutboxRow> later);

}  // namespace mainstay::adapters::postgres
