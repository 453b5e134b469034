// What an adapter of the integration hub was asked to do goes on after the request: this looks how
// it begins, so that what fails at once, or is taken by nobody, does not pass for under way.
#pragma once

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// `asked` is the API's answer: which command of which adapter. Prints how far it came within a few
// seconds; `look` says where to see the rest. Errors: conflict with the adapter's reason: it
// failed.
Result<int> tell_begin(Run& run, json::Value asked, const std::string& look);

}  // namespace mainstay::tool
