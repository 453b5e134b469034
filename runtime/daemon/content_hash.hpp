// Computes the hash by which nodes and regions compare the definition of an adapter, a service or
// an actor kind. The hash ignores everything that may legitimately differ: secrets, site addresses,
// comments, spacing and line endings. Nodes of different releases compare these hashes, so a change
// to the rules would make the doctor report false differences. The function does no I/O.
#pragma once

#include <map>
#include <string>

#include "runtime/base/json.hpp"

namespace mainstay::daemon {

// `files` holds the text of the mappings and EDI guides, keyed by their names in the definition.
// `library` identifies the build of the definition's shared library as "FILE@RELEASE"
// (Libraries::version_of()), and is "" if there is none. Returns 16 hexadecimal digits, followed by
// "@RELEASE" if there is a library.
std::string content_hash(json::Value definition,
                         const std::map<std::string, std::string>& files = {},
                         const std::string& library = {});

}  // namespace mainstay::daemon
