// Checks the files that a configuration refers to, by reading them as a starting node would
// (--check-config).
#pragma once

#include <string>
#include <vector>

#include "runtime/base/config/config.hpp"

namespace mainstay::daemon {

// Returns one line for each problem with the certificates, the keys, and the definitions of
// adapters and services. It starts the program of each actor kind once. `notes` gets one line for
// each setting that an adapter lacks, but that only some events need.
std::vector<std::string> check_files(const config::Config& config,
                                     std::vector<std::string>* notes = nullptr);

// Returns the errors of the adapter definitions that lack required settings.
std::vector<std::string> missing_declarations(const config::Config& config);

// Fails with `invalid_argument` if the API would be served as plain HTTP outside loopback, and
// api.plain_http does not declare that. Config::validate() leaves this out, because the starter and
// the tool also read the configurations of earlier releases.
Result<void> check_api_encryption(const config::Config& config);

// Like check_files() with check_api_encryption(), but uses the permissions of the node's user if
// root runs the check. It also checks that the node can read the configuration file `file` ("" if
// there is none) and write to its data directory.
std::vector<std::string> check_as_node(const config::Config& config, const std::string& file,
                                       std::vector<std::string>* notes = nullptr);

}  // namespace mainstay::daemon
