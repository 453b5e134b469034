// The routes that preview the integration hub's reaction to a change, without changing anything.
#pragma once

#include "runtime/api/context.hpp"
#include "runtime/base/json.hpp"
#include "runtime/integration/hub/letters/replay_preview.hpp"

namespace mainstay::api {

json::Value replay_preview_value(const integration::ReplayPreview& preview);

// add_letter_routes() calls these functions.
void add_preview_routes(Routes& routes);
void add_definition_routes(Routes& routes);

}  // namespace mainstay::api
