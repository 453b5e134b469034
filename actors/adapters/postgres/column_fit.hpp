// Keeps the released include path of exact_text() working. The function is declared in
// actors/adapters/sql/column_fit.hpp, which the SQL adapters share.
#pragma once

#include "actors/adapters/sql/column_fit.hpp"

namespace mainstay::adapters::postgres {

using sql::exact_text;

}  // namespace mainstay::adapters::postgres
