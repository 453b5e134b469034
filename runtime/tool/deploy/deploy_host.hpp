// Sets up a host by running config/deploy/host.sh on it over SSH. A "parcel" is the directory of
// files that is sent to the host.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "runtime/tool/deploy/deploy_folder.hpp"

namespace mainstay::tool {

enum class DeployMode : std::uint8_t { plan, apply };

// Returns the arguments of host.sh for this host, quoted for a shell.
std::string arguments_of(const DeployHost& host, const config::Config& configuration);

// Returns true if these steps of host.sh start a node that is stopped or not ready.
bool repairs_node(const std::vector<std::string>& steps);
// Returns true if these steps restart a node that is ready, and thus serving clients.
bool restarts_ready_node(const std::vector<std::string>& steps);

// Sends the directory of files `parcel` to the host, runs host.sh in it, and returns the steps that
// the script reports. `scratch` is a directory for the output of ssh. Each error names the host:
//
//   unavailable    the host is unreachable or cannot store the files
//   conflict       the script rejects the deployment
//   wrong_cluster  the host has another CA
//   not_ready      the host's node is not safe to stop
//   internal       a step failed
Result<std::vector<std::string>> set_up(const DeployHost& host, DeployMode mode,
                                        const std::string& arguments,
                                        const std::filesystem::path& parcel,
                                        const std::filesystem::path& scratch);

// Runs config/deploy/data.sh with these arguments, and returns the lines that it prints. If `input`
// names a directory, the script receives it as a tar archive on standard input. The errors are
// those of set_up().
Result<std::vector<std::string>> run_data_script(const DeployHost& host,
                                                 const std::vector<std::string>& arguments,
                                                 const std::filesystem::path& input = {});

}  // namespace mainstay::tool
