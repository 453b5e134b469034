// What came of a drill, kept in the repository for who has nothing else: <cluster>/evidence/
// <time>.json, and its signature beside it. docs/formats/backup.md.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "runtime/backup/places/place.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"

namespace mainstay::backup {

// Gives the signature of a text; "": nobody signs it.
using Sign = std::function<Result<std::string>(std::string_view text)>;

// Its name in the repository. `sign` may be empty. Errors: of Place::put() and of `sign`.
Result<std::string> keep_evidence(Place& place, ClusterId cluster, WallTime at,
                                  const json::Value& evidence, const Sign& sign);

}  // namespace mainstay::backup
