// The files of the web console. The build generates this function from clients/console, and links
// it into mainstayd only.
#pragma once

#include <span>

#include "runtime/net/http/static_files.hpp"

namespace mainstay::daemon {

std::span<const http::StaticFile> console_files();

}  // namespace mainstay::daemon
