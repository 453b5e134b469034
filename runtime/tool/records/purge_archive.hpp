// Writes the archive of `mainstay purge`. The archive is a directory with one append-only NDJSON
// file for each collection.
#pragma once

#include <string>
#include <string_view>

#include "runtime/sys/file.hpp"

namespace mainstay::tool {

// Appends the lines to the collection's file and flushes them to disk. Returns the lines as read
// back from the disk. Fails with `io_error`, or with `conflict` if the file is not a purge archive.
Result<std::string> append_to_archive(const sys::Path& directory, const std::string& collection,
                                      std::string_view lines);

}  // namespace mainstay::tool
