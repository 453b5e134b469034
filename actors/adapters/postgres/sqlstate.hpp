// Makes the declarations of actors/adapters/sql/sqlstate.hpp, which both SQL adapters share,
// available in the namespace postgres. Earlier releases declared them here, and code that uses
// those names must keep compiling.
#pragma once

#include "actors/adapters/sql/sqlstate.hpp"

namespace mainstay::adapters::postgres {

using sql::error_of;
using sql::SqlFailure;
using sql::Stage;
using sql::to_string;
using sql::verdict_of;

}  // namespace mainstay::adapters::postgres
