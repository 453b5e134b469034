// Checks that the outbox and inbox tables are set up as the adapter requires. The checks change
// nothing. A problem with a table is returned in the SetupCheck, and an error means that the server
// could not be queried.
#pragma once

#include "actors/adapters/postgres/connection.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::postgres {

Result<integration::SetupCheck> check_table(Connection& connection, const OutboxTable& outbox);
Result<integration::SetupCheck> check_table(Connection& connection, const InboxTable& inbox);

}  // namespace mainstay::adapters::postgres
