// The runner is the built-in service that runs one shard of a kind of durable actors. Its messages
// are in actors/router/router_api.hpp.
#pragma once

#include "actors/kit/service.hpp"

namespace mainstay::runner {

void add_kind(service::Kinds& kinds);

}  // namespace mainstay::runner
