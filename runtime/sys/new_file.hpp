// Creates files without overwriting existing ones, as is needed for keys, for example.
#pragma once

#include <string_view>

#include <sys/types.h>

#include "runtime/sys/file.hpp"

namespace mainstay::sys {

// Durably creates a file that has the permissions `mode` from the start. A failed write leaves no
// file. Fails with `already_exists` if the file exists, or with `io_error`.
Result<void> write_new_file(const Path& path, std::string_view content, ::mode_t mode);

// Creates a file atomically, so that no reader ever sees partial content. The content is written
// and synced as "<path>.<digits>.part", and then gets its final name. Fails with `unauthorized` if
// this process may not write there, and with `not_found` if the directory is missing. May also fail
// with `already_exists`, `storage_full` or `io_error`.
Result<void> publish_new_file(const Path& path, std::string_view content);

}  // namespace mainstay::sys
