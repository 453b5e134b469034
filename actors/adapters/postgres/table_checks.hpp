// Compares the outbox and inbox tables with what the adapter relies on. Changes nothing.
// Errors: the server cannot be asked.
#pragma once

#include "actors/adapters/postgres/connection.hpp"
#include "runtime/integration/hub/status/setup.hpp"

namespace mainstay::adapters::postgres {

Result<integration::SetupCheck> check_table(Connection& connection, const OutboxTable& outbox);
Result<integration::SetupCheck> check_table(Connection& connection, const InboxTable& inbox);

}  // namespace mainstay::adapters::postgres
