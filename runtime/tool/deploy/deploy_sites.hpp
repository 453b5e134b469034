// The options of `mainstay deploy` for several sites: zone labels and the link to another region.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "runtime/tool/deploy/deploy_folder.hpp"

namespace mainstay::tool {

struct SiteOptions {
  // `zones` and `priorities` are each either empty or have one value for each host.
  std::vector<std::string> zones;
  std::vector<std::uint32_t> priorities;
  // The API addresses of the other region's nodes, and the files with its CA and its token.
  std::vector<std::string> region_endpoints;
  std::string region_ca, region_token_file;
};
void add_site_options(CLI::App* command, SiteOptions& options);

// Fails with `invalid_argument`, or with an error from reading the files.
Result<void> check_site_options(const SiteOptions& options, std::size_t hosts);

// Writes the options into the files of a complete deployment directory, and keeps their other
// content. Returns the files that were created or changed. Fails with `conflict` or `io_error`.
Result<std::vector<std::string>> apply_site_options(const SiteOptions& options,
                                                    const std::filesystem::path& folder,
                                                    const std::vector<DeployHost>& hosts);

// Returns a warning for each zone whose loss would leave these nodes without a quorum.
std::vector<std::string> layout_warnings(const std::vector<config::Config>& nodes);

}  // namespace mainstay::tool
