// An application may have used a canonical name, such as `orders`, for records of another form. The
// hub leaves that collection alone, so an adapter that would write to it cannot run.
#pragma once

#include <functional>
#include <memory>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

using LookAtRecords = std::function<Result<std::shared_ptr<const record::StateReader>>()>;

// The same definitions, except that such an adapter has a configuration error while the clash
// lasts. Only a declaration that can hold no canonical record clashes, so that operators can
// customize the standard collections. Use the result on one thread.
LookAtDefinitions with_name_clashes(LookAtDefinitions definitions, LookAtRecords records);

}  // namespace mainstay::integration
