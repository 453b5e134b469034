// Keeps the released postgres:: names of the declarations in actors/adapters/sql/sqlstate.hpp
// working. Both SQL adapters share those declarations.
#pragma once

#include "actors/adapters/sql/sqlstate.hpp"

namespace mainstay::adapters::postgres {

using sql::error_of;
using sql::SqlFailure;
using sql::Stage;
using sql::to_string;
using sql::verdict_of;

}  // namespace mainstay::adapters::postgres
