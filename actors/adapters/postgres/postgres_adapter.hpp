// The adapter that exchanges data with an external system through staging tables in a PostgreSQL
// database. The adapter reads outbox tables that the external system fills, and it writes to inbox
// tables. For reconciliation, it runs configured queries. See
// docs/integration/adapters/postgres.md.
#pragma once

#include <memory>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/capabilities.hpp"

namespace mainstay::adapters {

// Creates the adapter without connecting to the database. Errors: invalid_argument.
Result<std::unique_ptr<integration::Adapter>> make_postgres_adapter(
    const integration::AdapterContext& context);
integration::Capabilities describe_postgres_adapter(const json::Value& settings);

}  // namespace mainstay::adapters
