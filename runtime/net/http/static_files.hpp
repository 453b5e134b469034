// Serves the files of a web page that is built into the program.
#pragma once

#include <span>
#include <string_view>

#include "runtime/net/http/router.hpp"

namespace mainstay::http {

struct StaticFile {
  std::string_view name;     // Its extension determines the media type.
  std::string_view gzipped;  // The content, compressed with gzip.
};

// Serves index.html at "/", and the other files at `directory`/NAME, such as "/console/app.js". The
// page may load only these files and the same server's API. Browsers revalidate each file on every
// load, so they never mix cached files from different releases.
void add_static_files(Router& router, std::string_view directory,
                      std::span<const StaticFile> files);

}  // namespace mainstay::http
