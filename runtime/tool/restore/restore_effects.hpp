// What restoring a record means for the integration hub, whose own rows stay as they are.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Whether a purge has removed a record under this key.
Result<bool> was_purged(Run& run, const std::string& collection, const std::string& key);

// Names the message and the conversion factors that replacing `now` by `then` undoes.
void tell_undone(const Run& run, const std::string& collection, const std::string& key,
                 const json::Value& now, const json::Value& then);

}  // namespace mainstay::tool
