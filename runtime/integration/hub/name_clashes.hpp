// Disables adapters whose target collection is incompatible. An application may already use a
// canonical name, such as `orders`, for records of a different form. The hub does not change that
// collection, so an adapter that would write to it cannot run.
#pragma once

#include <functional>
#include <memory>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

using RecordsProvider = std::function<Result<std::shared_ptr<const record::StateReader>>()>;

// Wraps `definitions` so that such an adapter has a configuration error while the clash lasts. A
// collection clashes only if it cannot hold any canonical record, so that operators can customize
// the standard collections. Call the returned function from only one thread.
DefinitionsProvider with_name_clashes(DefinitionsProvider definitions, RecordsProvider records);

}  // namespace mainstay::integration
