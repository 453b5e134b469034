// The text of clients/actor/python/mainstay_actor.py, which the build embeds in the sandbox.
#pragma once

#include <string_view>

namespace mainstay::actor {

std::string_view python_library_text();

}  // namespace mainstay::actor
