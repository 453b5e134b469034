// The `odbc` adapter reads and writes the tables of an SQL database through an ODBC driver, without
// changing the schema. See docs/integration/adapters/odbc.md.
#pragma once

#include <memory>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/capabilities.hpp"

namespace mainstay::adapters {

// Creates the adapter without connecting to the database. Errors: invalid_argument.
Result<std::unique_ptr<integration::Adapter>> make_odbc_adapter(
    const integration::AdapterContext& context);
integration::Capabilities describe_odbc_adapter(const json::Value& settings);

}  // namespace mainstay::adapters
