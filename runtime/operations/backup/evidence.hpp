// Stores the report of a restore drill in the backup repository, so that it is available even if
// the cluster is lost. The file is <cluster>/evidence/<time>.json, with its signature next to it.
// See docs/formats/backup.md.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

// A function that returns the signature of a text, or "" if signing is not configured.
using Sign = std::function<Result<std::string>(std::string_view text)>;

// Writes the report, and returns its file name in the repository. `sign` may be empty. Errors:
// those of Storage::put() and of `sign`.
Result<std::string> keep_evidence(Storage& storage, ClusterId cluster, WallTime at,
                                  const json::Value& evidence, const Sign& sign);

}  // namespace mainstay::backup
