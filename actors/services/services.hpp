// Registers the service kinds that are built into every node.
#pragma once

#include "actors/kit/service.hpp"

namespace mainstay::services {

void add_built_in_kinds(service::Kinds& kinds);

}  // namespace mainstay::services
